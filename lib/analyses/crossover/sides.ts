/** Finds the two sides of a crossover in a study, and the model of each. */
import { checkNames, DomainError, show, UsageError, unknownName } from "../../core/errors.ts";
import { type ComparableModel, type CompareSpec, predict } from "../../measure/comparison/comparison.ts";
import { type MeasureReference, referenceText } from "../../measure/metrics/metrics.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import { derivedFormulas, type Probing } from "../best/formulas.ts";
import type { Axis } from "../where-it-holds/axis.ts";
import { modeledCapacity } from "../where-it-holds/capacity.ts";
import type { Predictor } from "../where-it-holds/subject.ts";
import {
  caseAt,
  defaultModelsFor,
  fixedPoint,
  predictorOf,
  type Subject,
  specOf,
} from "../where-it-holds/subject.ts";

export const WHERE = "crossover";

const CAPACITY: MeasureReference = { measure: "capacity", statistic: "mean" };

/** One of the two systems. */
export interface Side {
  /** A name such as `raft` or `nodes = 5`. */
  readonly name: string;
  /** The value of the parameter `between`, as text. */
  readonly key: string;
  /** The study's parameters for this side, except the searched one. */
  readonly point: PointShape;
}

/** A side's model. */
export interface SideModel {
  /** Null if the side has no model, so that only the simulation is searched. */
  readonly spec: CompareSpec | null;
  /** The output that gives the metric. Absent if a capacity only follows from the model's stability. */
  readonly predictor?: Predictor | undefined;
  /** Whether the model's commit latency is used because it predicts no client latency. */
  readonly usesCommitLatency: boolean;
  /** Returns the predicted metric, or null if the model does not apply. It is Infinity if the model is unstable. */
  valueAt(point: PointShape): number | null;
}

/**
 * Splits a study into two sides.
 * @param between the parameter that tells them apart. Defaults to the only swept parameter.
 */
export function readSides(from: Subject, searched: string, between: string | undefined): [Side, Side] {
  const valuesOf = (name: string): PointValue[] => [...new Set(from.points.map((point) => point[name]))];
  const names = Object.keys(from.points[0] ?? {}).filter((name) => name !== searched);
  const name = between ?? names.find((one) => valuesOf(one).length > 1);
  if (name === undefined || names.length === 0)
    throw new UsageError(
      `${WHERE}: the study must sweep two systems, such as scenario(["raft", "chain"]) or sweep({ nodes: [3, 5] })`,
    );
  if (!names.includes(name)) throw unknownName(WHERE, "swept parameter", String(name), names);
  const values = valuesOf(name);
  if (values.length !== 2)
    throw new UsageError(`${WHERE}: ${name} must have two values, got ${show(values)}`);
  return values.map((value): Side => {
    const points = from.points.filter((point) => point[name] === value);
    return {
      name: typeof value === "string" ? value : `${name} = ${value}`,
      key: String(value),
      point: fixedPoint(WHERE, { ...from, points }, [searched]),
    };
  }) as [Side, Side];
}

export type SideModels = Readonly<Record<string, ComparableModel | string>>;

export function checkModels(sides: readonly Side[], models: SideModels): void {
  const keys = sides.map(({ key }) => key);
  if (models === null || typeof models !== "object" || Array.isArray(models))
    throw new UsageError(`${WHERE}: models must give a model for ${keys.join(" or ")}, got ${show(models)}`);
  checkNames(WHERE, "key of models", Object.keys(models), keys);
}

/**
 * Picks a side's model: the stated one, or the compared model that applies to it, or the scenario's default.
 * @param points points of this side across the range
 * @param reference the metric, or null for capacity
 */
export function modelOf(
  from: Subject,
  side: Side,
  points: readonly PointShape[],
  reference: MeasureReference | null,
  stated: SideModels[string] | undefined,
): SideModel {
  const reasonAt = (spec: CompareSpec, point: PointShape): string | null =>
    predict(spec, caseAt(from, point)).inapplicable;
  const applying = (specs: readonly CompareSpec[]): CompareSpec[] =>
    specs.filter((spec) => points.some((point) => reasonAt(spec, point) === null));
  const named = from.compared.find(({ model }) => model === stated || model.id === stated);
  const own =
    stated === undefined ? from.compared : [named ?? specOf(WHERE, stated, from.units, reference?.measure)];
  const usable = applying(own);
  if (usable.length > 1)
    throw new UsageError(
      `${WHERE}: ${side.name} must have one model, got ${usable.map(({ model }) => model.id).join(" and ")}; pass where to compareWith, or name it in models`,
    );
  const spec = usable[0] ?? (stated === undefined ? defaultModelsFor(from, points, reference)[0] : undefined);
  // Only a model that the call names must predict the metric.
  const isSilent = spec !== undefined && reference !== null && predictorFor(spec, reference) === undefined;
  if ((spec === undefined || isSilent) && stated === undefined)
    return { spec: null, usesCommitLatency: false, valueAt: () => null };
  if (spec === undefined)
    throw new DomainError(
      `${WHERE}: ${side.name} needs a model that applies in this range: ${reasonAt(own[0], points[0])}`,
    );
  return sideModelOf(from, spec, reference);
}

/**
 * Derives a side's formula. It does not apply at values that its traced requests do not describe.
 * @param reference the metric, or null for capacity
 */
export async function derivedModelOf(
  from: Subject,
  { point }: Side,
  { name, grid }: Axis,
  reference: MeasureReference | null,
  probing: Probing,
): Promise<SideModel> {
  const question = { from, name, reference: reference ?? CAPACITY, choices: [{ point, values: grid }] };
  const [specAt] = await derivedFormulas(WHERE, question, probing);
  const [spec] = grid.flatMap((value) => specAt(value) ?? []);
  const model = sideModelOf(from, spec, reference);
  return { ...model, valueAt: (at) => (specAt(Number(at[name])) === spec ? model.valueAt(at) : null) };
}

function sideModelOf(from: Subject, spec: CompareSpec, reference: MeasureReference | null): SideModel {
  if (reference !== null) return metricModel(from, spec, reference);
  const valueAt = (point: PointShape): number | null => {
    const capacity = modeledCapacity(spec, from, point);
    return typeof capacity === "number" ? capacity : null;
  };
  return {
    spec,
    predictor: predictorOf(spec, CAPACITY),
    usesCommitLatency: false,
    valueAt,
  };
}

/** A model of the commit latency stands in for one of the client latency. */
const predictorFor = (spec: CompareSpec, reference: MeasureReference): Predictor | undefined =>
  predictorOf(spec, reference) ??
  (reference.measure === "clientLatency"
    ? predictorOf(spec, { ...reference, measure: "commitLatency" })
    : undefined);

function metricModel(from: Subject, spec: CompareSpec, reference: MeasureReference): SideModel {
  const found = predictorFor(spec, reference);
  if (found === undefined)
    throw new UsageError(
      `${WHERE}: ${spec.model.id} must predict ${referenceText(reference)}, but its outputs are ${Object.keys(spec.model.outputs).join(", ")}`,
    );
  return {
    spec,
    predictor: found,
    usesCommitLatency: predictorOf(spec, reference) === undefined,
    valueAt(point) {
      const { outputs, inapplicable } = predict(found.spec, caseAt(from, point));
      if (inapplicable !== null) return null;
      return outputs === null ? Number.POSITIVE_INFINITY : (outputs[found.output] ?? null);
    },
  };
}
