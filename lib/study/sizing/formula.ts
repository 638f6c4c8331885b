/** What the formula of a system says about a search: a first guess, and its own answer next to the simulated one. */
import { unrepresented } from "../../core/features.ts";
import { type CompareSpec, inputsOf, predict } from "../estimation/comparison.ts";
import { LATENCY_NAMES, quantileOfLabel } from "../estimation/measures.ts";
import type { PointShape, PointValue } from "../points.ts";
import { formulasReading } from "./protocol-formulas.ts";
import type { Requirement } from "./requirements.ts";
import { lowestGood } from "./search.ts";
import type { TrialSystem } from "./trials.ts";

const isLatency = (name: string): boolean => (LATENCY_NAMES as string[]).includes(name);

/** What one formula answers. */
export interface FormulaAnswer {
  readonly model: string;
  readonly title: string;
  /** The lowest value that meets all targets by this formula; null where none does, or where it cannot say. */
  readonly value: PointValue | null;
  /** Why it gives no value, or null. */
  readonly note: string | null;
  /** What the system has and the formula ignores. */
  readonly ignores: readonly string[];
}

/** A formula with the outputs that predict the targets. */
interface Reader {
  readonly spec: CompareSpec;
  /** The same comparison before the quantile of a target was set. */
  readonly stated: CompareSpec;
  /** One for each target. */
  readonly outputs: readonly string[];
  /** Whether each is the target's own measure, and not the mean in place of a quantile. */
  readonly isExact: boolean;
}

/** A mean this far below a limit on the p99 is a fair guess: 4.6 times the mean is the p99 of an exponential law. */
const QUANTILE_TO_MEAN = 4.6;

/**
 * The formulas that can answer, best first: those that a study compares with, then those that read the protocol's systems.
 */
export function formulasFor(
  compared: readonly CompareSpec[],
  protocol: string,
  requirements: readonly Requirement[],
  isBesideServer: boolean,
): Reader[] {
  const specs = formulasReading(protocol).map(
    (model): CompareSpec => ({ model, tolerance: 0, map: [], inputs: null }),
  );
  const readers = [...compared, ...specs].flatMap(
    (spec) => readerOf(spec, requirements, isBesideServer) ?? [],
  );
  return [...readers.filter(({ isExact }) => isExact), ...readers.filter(({ isExact }) => !isExact)];
}

function readerOf(
  spec: CompareSpec,
  requirements: readonly Requirement[],
  isBesideServer: boolean,
): Reader | undefined {
  const found = requirements.map((requirement) => outputFor(spec, requirement, isBesideServer));
  const known = found.flatMap((output) => output ?? []);
  if (known.length < found.length) return undefined;
  const outputs = known.map(({ name }) => name);
  const levels = [...new Set(known.flatMap(({ probability }) => probability ?? []))];
  const isExact = known.every((output) => output.isExact) && levels.length <= 1;
  return { spec: levels.length === 0 ? spec : atLevel(spec, levels[0]), stated: spec, outputs, isExact };
}

/** The same formula, asked for another quantile than by default. */
function atLevel(spec: CompareSpec, probability: number): CompareSpec {
  return {
    ...spec,
    inputs: (point, system, workload) => ({
      ...inputsOf(spec, { point, system, workload }),
      probability,
    }),
  };
}

/** An output that predicts a target. */
interface Output {
  readonly name: string;
  /** false: the mean in place of a quantile. */
  readonly isExact: boolean;
  /** The level that the formula must be asked for; absent where the output has a fixed one. */
  readonly probability?: number;
}

function outputFor(
  { model, map }: CompareSpec,
  { reference }: Requirement,
  isBesideServer: boolean,
): Output | undefined {
  const { measure, statistic } = reference;
  // Clients next to the node that serves them wait for the commit and for nothing else.
  const measures = isBesideServer && isLatency(measure) ? [measure, ...LATENCY_NAMES] : [measure];
  const outputOf = (name: string, of: string): string | undefined => {
    const mapped = map.find((entry) => entry.reference.measure === name && entry.reference.statistic === of);
    const own = of === "mean" ? name : `${name}${of.toUpperCase()}`;
    return mapped?.output ?? (Object.hasOwn(model.outputs, own) ? own : undefined);
  };
  const find = (of: string): string | undefined =>
    measures.map((name) => outputOf(name, of)).find((output) => output !== undefined);
  const exact = find(statistic);
  if (exact !== undefined) return { name: exact, isExact: true };
  const mean = find("mean");
  if (mean === undefined) return undefined;
  // A formula that takes the level of a quantile as an input has an output named after its mean.
  const quantile = `${mean}Quantile`;
  const probability = quantileOfLabel(statistic);
  return Object.hasOwn(model.outputs, quantile) && probability !== undefined
    ? { name: quantile, isExact: true, probability }
    : { name: mean, isExact: false };
}

/** Whether a formula finds the targets met at a point; a text where it does not apply there. */
function meets(
  { spec, outputs, isExact }: Reader,
  requirements: readonly Requirement[],
  from: TrialSystem,
  point: PointShape,
): boolean | string {
  try {
    const prediction = predict(spec, {
      point,
      system: from.systemAt(point),
      workload: from.workloadAt(point),
    });
    if (prediction.inapplicable !== null) return prediction.inapplicable;
    const { outputs: values } = prediction;
    if (values === null) return false;
    return requirements.every(({ isUpper, limit, reference }, i) => {
      const scale = isExact || reference.statistic === "mean" ? 1 : QUANTILE_TO_MEAN;
      return isUpper ? scale * values[outputs[i]] <= limit : values[outputs[i]] >= limit;
    });
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** The lowest candidate by one formula. */
export async function askFormula(
  reader: Reader,
  requirements: readonly Requirement[],
  from: TrialSystem,
  points: readonly PointShape[],
  name: string,
): Promise<FormulaAnswer & { readonly index: number | null; readonly isExact: boolean }> {
  const { model } = reader.spec;
  let refusal: string | null = null;
  const index = await lowestGood(points.length, points.length - 1, async (i) => {
    const answer = meets(reader, requirements, from, points[i]);
    if (typeof answer === "string") refusal = answer;
    return answer === true;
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
