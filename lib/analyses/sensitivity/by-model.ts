/**
 * Evaluates the points of a sensitivity analysis with an analytical model, which is fast and has no sampling
 * noise.
 */

import { DomainError, UsageError } from "../../core/errors.ts";
import { causeOf } from "../../formula/model-point.ts";
import type { Prediction } from "../../measure/comparison/comparison.ts";
import { type CompareSpec, predict } from "../../measure/comparison/comparison.ts";
import { inputsOf } from "../../measure/comparison/model-answer.ts";
import { type MeasureReference, referenceText } from "../../measure/metrics/metrics.ts";
import { errorAtPoint } from "../../measure/planning/point-function.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { Interval } from "../../statistics/interval.ts";
import { SAMPLE_SIZES } from "../../statistics/variance-shares.ts";
import type { Difference, PairedSystems } from "../difference/session.ts";
import { formulasFor } from "../sizing/formula.ts";
import type { Evaluator, Outcomes } from "./evaluator.ts";

/**
 * Evaluates one metric with a model. `valueAt` returns the value, or a string that says why there is none.
 */
interface ModelReader {
  readonly model: string;
  readonly valueAt: (point: PointShape) => number | string;
}

/** Returns an evaluator that uses, for each metric, the first model that predicts it. */
export function modelEvaluator(
  where: string,
  from: PairedSystems & { readonly compared: readonly CompareSpec[] },
  centre: PointShape,
  { settings, references }: Difference,
): Evaluator {
  const readers = references.map((reference) => findModel(where, from, centre, reference));
  return {
    models: [...new Set(readers.map(({ model }) => model))],
    largestSample: SAMPLE_SIZES - 1,
    outcomes: async (points) => readers.map((reader) => outcomesFrom(reader, points, settings.level)),
    async values(groups) {
      const found = groups.map((points) => points.map(readers[0].valueAt));
      const odd = found.flat().find((value) => typeof value === "string");
      return typeof odd === "string" ? odd : found.map((values) => values.map((value) => [value as number]));
    },
    close: async () => {},
  };
}

/**
 * Finds the first model that predicts a metric, among the study's `compareWith` models and the protocol's
 * built-in ones.
 * @throws UsageError if there is no such model
 */
function findModel(
  where: string,
  from: PairedSystems & { readonly compared: readonly CompareSpec[] },
  centre: PointShape,
  reference: MeasureReference,
): ModelReader {
  const { protocol } = from.systemAt(centre);
  const clientsColocated = from.workloadAt(centre).clients.every(({ at }) => at === "leader");
  const wanted = { reference, dimension: "one", isUpper: true, limit: 0 } as const;
  const compared = from.compared.filter((spec) => spec.where?.(centre) !== false);
  const [reader] = formulasFor(compared, protocol, [wanted], clientsColocated, true);
  if (reader === undefined || !reader.isExact)
    throw new UsageError(
      `${where}: no model predicts ${referenceText(reference)} for ${protocol}. Simulate it, or supply a model with compareWith`,
    );
  const { spec, outputs } = reader;
  const { model } = spec;
  if (!(outputs[0] in model.outputs)) {
    const found = predict(spec, {
      point: centre,
      system: from.systemAt(centre),
      workload: from.workloadAt(centre),
    });
    if (found.unstable === null && found.outputs?.[outputs[0]] === undefined)
      throw new UsageError(
        `${where}: no model predicts ${referenceText(reference)} for this ${protocol}. Simulate it, or supply a model with compareWith`,
      );
  }
  return {
    model: model.id,
    valueAt: (point) => {
      const system = from.systemAt(point);
      const workload = from.workloadAt(point);
      if (!(outputs[0] in model.outputs))
        return impliedValue(predict(spec, { point, system, workload }), outputs[0]);
      try {
        const evaluation = model.evaluate(inputsOf(spec, { point, system, workload }) as never);
        return evaluation.stable ? evaluation.outputs[outputs[0]] : causeOf(evaluation.reason);
      } catch (error) {
        if (error instanceof DomainError) return error.message;
        throw errorAtPoint(`inputs of ${model.id}`, point, error);
      }
    },
  };
}

/** Returns a metric that follows from a model's outputs, or the reason why it has none. */
const impliedValue = (
  { model, outputs, unstable, inapplicable }: Prediction,
  output: string,
): number | string =>
  outputs?.[output] ??
  inapplicable ??
  (unstable === null ? `${model} does not predict it here` : causeOf(unstable));

function outcomesFrom({ valueAt }: ModelReader, points: readonly PointShape[], level: number): Outcomes {
  const values = points.map(valueAt);
  const exact = (mean: number): Interval => ({ mean, low: mean, high: mean, halfWidth: 0, level, n: 1 });
  return {
    value: (point) => {
      const value = values[point];
      return typeof value === "number" ? exact(value) : null;
    },
    change: (from, to) => {
      const before = values[from];
      const after = values[to];
      return typeof before === "number" && typeof after === "number" ? exact(after - before) : null;
    },
    reason: (point) => {
      const value = values[point];
      return typeof value === "string" ? value : null;
    },
  };
}
