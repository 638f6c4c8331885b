/** Keeps the system and the models' values at each point that was measured, but not simulated. */

import { orElse, REJECTIONS } from "../core/errors.ts";
import type { Case } from "../measure/comparison/bound-inputs.ts";
import {
  type CompareSpec,
  type Comparison,
  type Prediction,
  predict,
} from "../measure/comparison/comparison.ts";
import { chooseModels } from "../measure/comparison/model-choice.ts";
import { compareAll } from "../measure/comparison/verdicts.ts";
import { type PointShape, pointKey } from "../measure/planning/points.ts";
import type { ResultData } from "./result-data.ts";
import { isHiddenAt } from "./shown-models.ts";
import { buildsSameSystems, predictsAsBefore } from "./unchanged.ts";

/** A model's value of one metric. It is null if the model is unstable. */
export type PredictedValue = Pick<Comparison, "model" | "measure" | "prediction">;

export interface MeasuredPoint {
  /** Absent if the system cannot be built, or would need a search for its capacity. */
  readonly at?: Case | undefined;
  /** The settings that a scenario stated or computed there. */
  readonly settings?: PointShape | undefined;
  readonly predictions: readonly Prediction[];
}

/** The points by key. */
export type MeasuredPoints = Readonly<Record<string, MeasuredPoint>>;

function built(study: ResultData["study"], point: PointShape): Omit<MeasuredPoint, "predictions"> {
  return orElse(REJECTIONS, {}, () => ({
    at: { point, system: study.systemAt(point), workload: study.workloadAt(point) },
    settings: study.settingsAt?.(point),
  }));
}

/** Builds the measured points that are new to a result, and evaluates the models that are new to each. */
export function measuredPoints(
  result: Pick<ResultData, "study" | "rows" | "facts" | "measurements">,
): MeasuredPoints {
  const points = new Map(result.measurements.map(({ point }) => [pointKey(point), point]));
  for (const { key } of result.rows) points.delete(key);
  if (points.size === 0) return {};
  const canBuild = !result.rows.some(({ workload }) => workload.load) && buildsSameSystems(result);
  const usable = result.study.compared.filter((spec) => predictsAsBefore(spec, result.rows));
  const entries = [...points].map(([key, point]) => {
    const known: MeasuredPoint = result.facts.measuredPoints?.[key] ?? {
      ...(canBuild && built(result.study, point)),
      predictions: [],
    };
    const predictions = result.study.compared.flatMap(
      (spec) =>
        known.predictions.find(({ model }) => model === spec.model.id) ??
        (known.at && usable.includes(spec) ? predict(spec, known.at) : []),
    );
    return [key, { ...known, predictions }];
  });
  return Object.fromEntries(entries);
}

/** Returns the system at a point that was only measured, if it is known. */
export const caseAt = ({ facts }: Pick<ResultData, "facts">, point: PointShape): Case | undefined =>
  facts.measuredPoints?.[pointKey(point)]?.at;

const shownValues = (
  { rows }: ResultData,
  compared: readonly CompareSpec[],
  predictions: readonly Prediction[],
): PredictedValue[] =>
  compareAll(compared, predictions, { state: "unstable", estimates: null, unserved: 0 }).filter(
    ({ verdict, model }) => verdict !== null && !rows.some((row) => isHiddenAt(row, model)),
  );

/** Returns the values of the models that apply at a point that has no row. */
export function predictedAt(result: ResultData, point: PointShape): PredictedValue[] {
  const { predictions = [] } = result.facts.measuredPoints?.[pointKey(point)] ?? {};
  const own = ({ model: { id } }: CompareSpec): Prediction[] =>
    predictions.filter(({ model }) => model === id);
  const compared = result.study.compared.filter((spec) => own(spec).length > 0);
  return shownValues(result, compared, compared.flatMap(own));
}

/** Returns the values of the default model of a metric that was measured, but that the study did not compare. */
export function defaultValuesAt(result: ResultData, point: PointShape, metric: string): PredictedValue[] {
  const at = result.rows.find(({ key }) => key === pointKey(point)) ?? caseAt(result, point);
  if (at === undefined) return [];
  const compared = chooseModels([at], () => [metric]);
  return shownValues(
    result,
    compared,
    compared.map((spec) => predict(spec, at)),
  );
}
