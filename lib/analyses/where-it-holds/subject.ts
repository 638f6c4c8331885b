/** The view of a study that a search needs: its fixed parameters, its systems, and its models. */

import { REJECTIONS, show, succeeds, UsageError } from "../../core/errors.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import type { Dimension } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import type { ComparableModel, CompareSpec } from "../../measure/comparison/comparison.ts";
import { predict } from "../../measure/comparison/comparison.ts";
import { firstAccepted, inScope, likelyScopes } from "../../measure/comparison/formula-scope.ts";
import { readCompare } from "../../measure/comparison/read-compare.ts";
import { judgedLoad, statedModel } from "../../measure/comparison/stated-model.ts";
import type { MeasureReference } from "../../measure/metrics/metrics.ts";
import { referenceText } from "../../measure/metrics/metrics.ts";
import type { PointPlan } from "../../measure/planning/plan.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { ownProtocols, withProtocols } from "../../protocols/registry.ts";
import type { PairedSystems } from "../difference/session.ts";
import { formulasFor } from "../sizing/formula.ts";
import type { Requirement } from "../sizing/requirements.ts";
import { type Axis, axisOf, type Fineness, type Span } from "./axis.ts";

export interface Subject extends PairedSystems {
  /** The points of the study's own sweep. */
  readonly points: readonly PointShape[];
  readonly compared: readonly CompareSpec[];
  unitOf(parameter: string): Dimension;
  /** The dimensions of the names that equations can use. */
  readonly units?: Readonly<Record<string, Dimension>>;
  /** Returns the default models of the study's scenario for these points, and for a metric besides the latencies. */
  defaultModels(points: readonly PointShape[], measure?: string): readonly CompareSpec[];
  /** Returns the reasons why a comparison of these points may be unfair. */
  fairness?(points: readonly PointShape[]): readonly Warning[];
}

export type Case = Pick<PointPlan, "point" | "system" | "workload">;

export const caseAt = (from: PairedSystems, point: PointShape): Case => ({
  point,
  system: from.systemAt(point),
  workload: from.workloadAt(point),
});

/**
 * Returns the values of the study's parameters other than `searched`.
 * @throws UsageError if one of them has several values
 */
export function fixedPoint(where: string, { points }: Subject, searched: readonly string[]): PointShape {
  if (points.length === 0) throw new UsageError(`${where}: the study must have at least 1 point, got 0`);
  const fixed = Object.entries(points[0]).filter(([name]) => !searched.includes(name));
  const swept = fixed.find(([name, value]) => points.some((point) => point[name] !== value));
  if (swept !== undefined)
    throw new UsageError(`${where}: ${swept[0]} must have one value or be listed in over, but it is swept`);
  return Object.fromEntries(fixed);
}

/**
 * Builds the axis of a range, with the other parameters at one of `bases`.
 * @throws UsageError if the parameter changes neither the system nor the workload
 */
export function axisAt(
  where: string,
  from: Subject,
  bases: readonly PointShape[],
  span: Span,
  fineness: Fineness,
): Axis {
  const built = (value: number): string =>
    canonicalJson(bases.map((base) => ({ ...caseAt(from, { ...base, [span.name]: value }), point: null })));
  // An invalid end must throw here, so that `accepts` does not mistake it for a rejected fraction.
  for (const value of span.values) built(value);
  const accepts = (value: number): boolean => {
    return succeeds(REJECTIONS, () => built(value));
  };
  const axis = axisOf(span, from.unitOf(span.name), fineness, accepts);
  if (new Set(axis.grid.map(built)).size === 1)
    throw new UsageError(`${where}: ${span.name} changes neither the system nor the workload`);
  return axis;
}

/**
 * Wraps a model, the name of a shipped model, or equations. The inputs come from the system.
 *
 * @param measure the metric in question, which equations then predict even if it is a load
 */
export function specOf(
  where: string,
  given: ComparableModel | string,
  units: Subject["units"] = {},
  measure?: string,
): CompareSpec {
  const model = judgedLoad.during(measure === undefined ? [] : [measure], () =>
    typeof given === "string"
      ? firstAccepted([ownProtocols(), ...likelyScopes(given)], (scope) =>
          withProtocols(scope, () => statedModel(given, units)),
        )
      : inScope(given, {}),
  );
  if (typeof model?.evaluate !== "function" || typeof model.id !== "string")
    throw new UsageError(`${where}: model must be a model or the name of one, got ${show(given)}`);
  if (model.fromSystem === undefined && model.inputs === undefined)
    throw new UsageError(
      `${where}: ${model.id} cannot derive its inputs from a system; give it fromSystem, or use compareWith with inputs`,
    );
  if (model.unknowns?.length)
    throw new UsageError(`${where}: only a sweep fits constants; give ${model.unknowns.join(", ")} a value`);
  const map = model.fromSystem === undefined ? readCompare(model, {}).map : [];
  return { model, tolerance: 0, map, inputs: null, mapsByName: true };
}

/** A model, and the name of its output that predicts a metric. */
export interface Predictor {
  readonly spec: CompareSpec;
  readonly output: string;
}

/** Finds the output that predicts a metric. Returns undefined if the model has none. */
export function predictorOf(spec: CompareSpec, reference: MeasureReference): Predictor | undefined {
  const [found] = formulasFor([spec], "", [{ reference } as Requirement], false);
  return found?.isExact ? { spec: found.spec, output: found.outputs[0] } : undefined;
}

/** Returns the default models that apply at some of the points. Those that predict a metric come first. */
export function defaultModelsFor(
  from: Subject,
  points: readonly PointShape[],
  reference: MeasureReference | null,
): CompareSpec[] {
  const applying = (specs: readonly CompareSpec[]): CompareSpec[] =>
    specs.filter((spec) => points.some((point) => predict(spec, caseAt(from, point)).inapplicable === null));
  const usual = applying(from.defaultModels(points));
  if (reference === null || (usual.length > 0 && predictorOf(usual[0], reference))) return usual;
  const others = applying(from.defaultModels(points, referenceText(reference)));
  return [...others.filter((spec) => predictorOf(spec, reference)), ...usual];
}
