/** Simulates a formula's optimum against other values, and goes on by simulation wherever the formula proves wrong. */
import type { Warning } from "../../core/warning.ts";
import type { Bounds, Contest } from "../crossover/duel.ts";
import { LEVEL, type OpenEnd } from "./open-end.ts";
import type { Between } from "./optimum.ts";
import { type Goal, leadsIn, signOf } from "./trial.ts";

/** One simulated value of the setting, in SI units. */
export interface TriedValue {
  readonly value: number;
  /** Null if the formula is unstable or does not apply. */
  readonly predicted: number | null;
  /** Null if there is no steady state. */
  readonly simulated: Bounds | null;
  readonly overloaded: boolean;
}

/** The values of the setting at one point, and the formula's view of them. */
export interface Range {
  /** In ascending order. */
  readonly values: readonly number[];
  readonly between: Between;
  readonly end?: OpenEnd;
  predict(value: number): number | null;
}

export interface Finding {
  readonly best: TriedValue;
  /** In ascending order. */
  readonly others: readonly TriedValue[];
  readonly isConfirmed: boolean;
  /** Whether the metric still improves at the highest tried value, although the system accepts higher ones. */
  readonly isCutOff: boolean;
  readonly warnings: readonly Warning[];
}

type Aim = Pick<Goal, "better" | "tolerance">;

/** A search that has simulated this many values gives up. */
const MAX_TRIED = 32;
/** Between two values that are both about the best, bisection ends at this relative distance. */
const LEVEL_GAP = 0.25;

const middleOf = (values: readonly number[]): number | undefined => values[values.length >> 1];

/** Returns the factor by which the simulation exceeds the formula, if both have a value. */
function errorsOf({ predicted, simulated }: TriedValue): number[] {
  if (predicted === null || simulated === null) return [];
  const ratio = simulated.mean === predicted ? 1 : simulated.mean / predicted;
  return Number.isFinite(ratio) && ratio > 0 ? [ratio] : [];
}

/**
 * Returns one value from each gap between simulated values that may hide a better one than `best`.
 *
 * @param tried in ascending order
 */
export function probesOf(range: Range, tried: readonly TriedValue[], best: number, aim: Aim): number[] {
  const { tolerance } = aim;
  const sign = signOf(aim.better);
  const leadOf = (metric: number): number => sign * (best - metric);
  const margin = tolerance * Math.abs(best);
  return tried.slice(1).flatMap((high, i) => {
    const ends = [tried[i], high];
    const [from, to] = ends.map(({ value }) => value);
    const inner = range.values.filter((value) => from < value && value < to);
    const errors = ends.flatMap(errorsOf);
    const drift = Math.max(...errors) / Math.min(...errors);
    const isUncovered = ends.some(({ predicted, simulated }) => predicted === null && simulated !== null);
    // Inside the gap, the formula's error may exceed those at the ends by as much as they differ.
    const hopes = errors.flatMap((error) => [error / drift, error * drift]);
    const promising = inner.filter((value) => {
      const predicted = range.predict(value);
      return predicted === null ? isUncovered : hopes.some((error) => leadOf(predicted * error) > margin);
    });
    if (promising.length > 0) return middleOf(promising) ?? [];
    const isTrusted = errors.length === 2 && drift - 1 <= tolerance;
    const nearBest = ends.filter(({ simulated }) => simulated !== null && leadOf(simulated.mean) >= -margin);
    if (isTrusted || nearBest.length === 0) return [];
    return middleOf(inner) ?? range.between(from, to, nearBest.length === 2 ? LEVEL_GAP : tolerance) ?? [];
  });
}

/** Returns the next value beyond an end that Protolab chose, if the metric still improves there. */
function beyondEnd({ end }: Range, last: TriedValue, best: TriedValue, aim: Aim): number | undefined {
  if (last.simulated === null || best.simulated === null) return undefined;
  const lead = signOf(aim.better) * (best.simulated.mean - last.simulated.mean);
  const improves = last.value === best.value || lead > LEVEL * aim.tolerance * Math.abs(best.simulated.mean);
  return improves ? end?.above(last.value) : undefined;
}

/**
 * @param start the formula's optimum, and then its first rivals
 * @param contestOf simulates some values, and compares each with the first
 */
export async function searchFrom(
  start: readonly number[],
  range: Range,
  aim: Aim,
  contestOf: (values: readonly number[]) => Promise<Contest>,
): Promise<Finding> {
  const tried = new Map<number, TriedValue>();
  const warnings = new Map<number, readonly Warning[]>();
  const at = (value: number): TriedValue => tried.get(value) as TriedValue;
  const inOrder = (): TriedValue[] => [...tried.values()].sort((a, b) => a.value - b.value);
  const costOf = (value: number): number => signOf(aim.better) * Number(at(value).simulated?.mean);
  /** The values that may beat the best one by more than the tolerance. */
  const open = new Set<number>();
  let [best, ...rivals] = start;
  let further: number | undefined;
  for (let size = start.length; rivals.length > 0 && size <= MAX_TRIED;) {
    const values = [best, ...rivals];
    const contest = await contestOf(values);
    for (const [i, value] of values.entries()) {
      const simulated = contest.simulated[i];
      const overloaded = contest.overloaded[i];
      tried.set(value, { value, predicted: range.predict(value), simulated, overloaded });
      warnings.set(value, contest.warnings[i]);
    }
    const leads = leadsIn(contest, aim.better);
    for (const [i, lead] of leads.entries())
      if (lead !== null && lead.high <= aim.tolerance) open.delete(rivals[i]);
      else open.add(rivals[i]);
    const [winner] = rivals
      .filter((value, i) => open.has(value) && Number(leads[i]?.low) > 0)
      .sort((a, b) => costOf(a) - costOf(b));
    // A value that cannot beat the old best one cannot beat the winner either.
    best = winner ?? best;
    open.delete(best);
    const { simulated } = at(best);
    const probes = simulated === null ? [] : probesOf(range, inOrder(), simulated.mean, aim);
    further = beyondEnd(range, at(Math.max(...tried.keys())), at(best), aim);
    if (further !== undefined && further <= Number(range.end?.ceiling)) probes.push(further);
    rivals = [...(winner === undefined ? [] : open), ...probes];
    size = tried.size + probes.length;
  }
  return {
    best: at(best),
    others: inOrder().filter(({ value }) => value !== best),
    isConfirmed: open.size === 0 && rivals.length === 0 && further === undefined,
    isCutOff: further !== undefined,
    warnings: warnings.get(best) ?? [],
  };
}
