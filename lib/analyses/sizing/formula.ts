/**
 * Solves a sizing problem with an analytical model. The model's estimate is the starting point of the
 * simulated search, and is also reported next to the search's result.
 */

import { messageOf } from "../../core/errors.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import { type CompareSpec, forMetrics, predict } from "../../measure/comparison/comparison.ts";
import { inputsOf } from "../../measure/comparison/model-answer.ts";
import { formulasReading } from "../../measure/comparison/protocol-formulas.ts";
import { isLatency, LATENCY_NAMES, quantileOfLabel } from "../../measure/metrics/metrics.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import { unrepresented } from "../../protocols/declarations.ts";
import { type LoadLevel, loadLevels } from "./loads.ts";
import type { Requirement } from "./requirements.ts";
import { lowestGood } from "./search.ts";
import type { TrialSystem } from "./trials.ts";

/** The size that an analytical model predicts. */
export interface FormulaAnswer {
  readonly model: string;
  readonly title: string;
  /**
   * The first value that meets all targets according to the model. Null if none does or the model does not
   * apply.
   */
  readonly value: PointValue | null;
  /** The reason that `value` is null. Null if there is a value. */
  readonly note: string | null;
  /** Features of the system that the model ignores. */
  readonly ignores: readonly string[];
}

/** A model, together with the outputs that predict the targets. */
interface TargetPredictor {
  readonly spec: CompareSpec;
  /**
   * The model comparison as originally specified, before its `probability` input was set to the target's
   * percentile.
   */
  readonly stated: CompareSpec;
  /** Name of the model output that predicts each target. */
  readonly outputs: readonly string[];
  /**
   * Whether every output predicts its target directly, rather than approximating a percentile from the mean.
   */
  readonly isExact: boolean;
}

/** Ratio of p99 to the mean for an exponential distribution. Used if a model predicts only the mean. */
const P99_TO_MEAN = 4.6;

/**
 * Returns the models that can predict every target, best first. Exact predictions come before approximations.
 * Within each group, the study's own comparisons come before the protocol's built-in models.
 *
 * @param mayImply whether a built-in model counts if it only implies a metric, as it does the utilization
 */
export function formulasFor(
  compared: readonly CompareSpec[],
  protocol: string,
  requirements: readonly Requirement[],
  clientsColocated: boolean,
  mayImply = false,
): TargetPredictor[] {
  const shipped = formulasReading(protocol).map(
    (model): CompareSpec => ({ model, tolerance: 0, map: [], inputs: null, mapsByName: true }),
  );
  const references = requirements.map(({ reference }) => reference);
  const read = (spec: CompareSpec): TargetPredictor | undefined =>
    predictorOf(spec, requirements, clientsColocated);
  const readFor = (spec: CompareSpec): TargetPredictor | undefined =>
    read(spec) ?? read(forMetrics(spec, references));
  const readers = [...compared.map(readFor), ...shipped.map(read)].flatMap((one) => one ?? []);
  if (readers.length === 0 && mayImply) readers.push(...shipped.flatMap((spec) => readFor(spec) ?? []));
  return [...readers.filter(({ isExact }) => isExact), ...readers.filter(({ isExact }) => !isExact)];
}

function predictorOf(
  spec: CompareSpec,
  requirements: readonly Requirement[],
  clientsColocated: boolean,
): TargetPredictor | undefined {
  const found = requirements.map((requirement) => outputFor(spec, requirement, clientsColocated));
  const known = found.flatMap((output) => output ?? []);
  if (known.length < found.length) return undefined;
  const outputs = known.map(({ name }) => name);
  const levels = [...new Set(known.flatMap(({ probability }) => probability ?? []))];
  const isExact = known.every((output) => output.isExact) && levels.length <= 1;
  return { spec: levels.length === 0 ? spec : atQuantile(spec, levels[0]), stated: spec, outputs, isExact };
}

/** Returns a copy of the comparison that evaluates the model at the given quantile. */
function atQuantile(spec: CompareSpec, probability: number): CompareSpec {
  return {
    ...spec,
    inputs: (point, system, workload) => ({
      ...inputsOf(spec, { point, system, workload }),
      probability,
    }),
  };
}

/** A model output that predicts one target. */
interface Output {
  readonly name: string;
  /** False if the output is a mean that approximates a percentile target. */
  readonly isExact: boolean;
  /** The quantile to pass as the model's `probability` input. Absent if the output needs none. */
  readonly probability?: number;
}

function outputFor(
  { model, map }: CompareSpec,
  { reference }: Requirement,
  clientsColocated: boolean,
): Output | undefined {
  const { measure, statistic } = reference;
  // For clients colocated with the leader, client latency equals commit latency, so either output will do.
  const measures = clientsColocated && isLatency(measure) ? [measure, ...LATENCY_NAMES] : [measure];
  const outputOf = (name: string, of: string): string | undefined => {
    const mapped = map.find((entry) => entry.reference.measure === name && entry.reference.statistic === of);
    const own = of === "mean" ? name : `${name}${of.toUpperCase()}`;
    const stated = model.predicts?.[of === "mean" ? name : `${name}.${of}`];
    return mapped?.output ?? stated ?? (Object.hasOwn(model.outputs, own) ? own : undefined);
  };
  const find = (of: string): string | undefined =>
    measures.map((name) => outputOf(name, of)).find((output) => output !== undefined);
  const exact = find(statistic);
  if (exact !== undefined) return { name: exact, isExact: true };
  const mean = find("mean");
  if (mean === undefined) return undefined;
  // By convention, a model with a `probability` input names its quantile output `<mean output>Quantile`.
  const quantile = `${mean}Quantile`;
  const probability = quantileOfLabel(statistic);
  return Object.hasOwn(model.outputs, quantile) && probability !== undefined
    ? { name: quantile, isExact: true, probability }
    : { name: mean, isExact: false };
}

/**
 * Returns whether the model predicts that a candidate meets the targets. If the model does not apply, returns
 * the reason instead.
 * @param levelsOf splits the candidate's workload into the loads at which to evaluate the model
 */
function meets(
  { spec, outputs, isExact }: TargetPredictor,
  requirements: readonly Requirement[],
  from: TrialSystem,
  point: PointShape,
  levelsOf = (workload: WorkloadSpec): readonly LoadLevel[] => [{ workload, weight: 1 }],
): boolean | string {
  try {
    const system = from.systemAt(point);
    const levels: { readonly values: readonly number[]; readonly weight: number }[] = [];
    for (const { workload, weight } of levelsOf(from.workloadAt(point))) {
      const { inapplicable, outputs: values } = predict(spec, { point, system, workload });
      if (inapplicable !== null) return inapplicable;
      if (values === null) return false;
      if (outputs.some((output) => values[output] === undefined))
        return "it does not predict the targets here";
      levels.push({ values: outputs.map((output) => values[output]), weight });
    }
    return requirements.every(({ isUpper, limit, reference }, i) => {
      const scale = isExact || reference.statistic === "mean" ? 1 : P99_TO_MEAN;
      const average = (of: (value: number) => number): number =>
        levels.reduce((sum, { values, weight }) => sum + weight * of(scale * values[i]), 0);
      const p = levels.length > 1 ? quantileOfLabel(reference.statistic) : undefined;
      // Percentiles cannot be averaged, but fractions of late requests can. Assume an exponential tail.
      const [value, bound] =
        p === undefined
          ? [average((mean) => mean), limit]
          : [average((percentile) => (1 - p) ** (limit / percentile)), 1 - p];
      return isUpper ? value <= bound : value >= bound;
    });
  } catch (error) {
    return messageOf(error);
  }
}

/**
 * Guesses the index of the first candidate that meets the targets over a whole schedule. Assumes that the
 * system is in a steady state at every instant (the pointwise stationary approximation). Returns null if the
 * workload is not a schedule, or if the model finds no such candidate.
 */
export async function guessForSchedule(
  reader: TargetPredictor,
  requirements: readonly Requirement[],
  from: TrialSystem,
  points: readonly PointShape[],
): Promise<number | null> {
  if (loadLevels(from.workloadAt(points[0])) === null) return null;
  const levelsOf = (workload: WorkloadSpec): LoadLevel[] => loadLevels(workload) ?? [{ workload, weight: 1 }];
  return lowestGood(
    points.length,
    0,
    async (i) => meets(reader, requirements, from, points[i], levelsOf) === true,
  );
}

/** Finds the first candidate that meets the targets according to one model. */
export async function sizeWithModel(
  reader: TargetPredictor,
  requirements: readonly Requirement[],
  from: TrialSystem,
  points: readonly PointShape[],
  name: string,
): Promise<FormulaAnswer & { readonly index: number | null; readonly isExact: boolean }> {
  const { model } = reader.spec;
  let refusal: string | null = null;
  const index = await lowestGood(points.length, points.length - 1, async (i) => {
    const verdict = meets(reader, requirements, from, points[i]);
    if (typeof verdict === "string") refusal = verdict;
    return verdict === true;
  });
  const at = points[index ?? points.length - 1];
  const plan = { point: at, system: from.systemAt(at), workload: from.workloadAt(at) };
  const unread = index === null ? [] : (predict(reader.stated, plan).ignoredSettings ?? []);
  const known = { model: model.id, title: model.title, index, isExact: reader.isExact };
  return {
    ...known,
    value: index === null ? null : at[name],
    note: index === null ? (refusal ?? "no value meets the targets") : null,
    ignores: [...unrepresented(model, plan.system, plan.workload), ...unread],
  };
}
