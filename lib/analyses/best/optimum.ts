/** Decides which value a formula prefers, which others to simulate, and whether the simulation confirms the choice. */
import type { Bounds } from "../crossover/duel.ts";

/** Relative difference below which two predictions count as equal. */
const TIE = 1e-9;
/** A formula can be off by this fraction, so some other values that it puts so close to the best are simulated too. */
const CLOSE = 0.1;
const MAX_RIVALS = 4;

/** Indexes into the values of the setting. */
export interface Optimum {
  /** The first and the last of the adjacent values that share the best prediction. */
  readonly first: number;
  readonly last: number;
  /** The values to simulate, in ascending order: those two, the neighbors of the first, and the best rivals further away. */
  readonly tried: readonly number[];
}

/**
 * Returns nothing if no value has a prediction.
 *
 * @param costs the predictions, negated if higher ones are better, or null where there is none
 */
export function optimumOf(costs: readonly (number | null)[]): Optimum | undefined {
  const costAt = (i: number): number => costs[i] ?? Number.POSITIVE_INFINITY;
  const least = Math.min(...[...costs.keys()].map(costAt));
  if (!Number.isFinite(least)) return undefined;
  const isWithin = (i: number, fraction: number): boolean => costAt(i) - least <= fraction * Math.abs(least);
  const first = costs.findIndex((_, i) => isWithin(i, TIE));
  let last = first;
  while (isWithin(last + 1, TIE)) last++;
  const rivals = [...costs.keys()]
    .filter((i) => (i < first - 1 || i > Math.max(last, first + 1)) && isWithin(i, CLOSE))
    .sort((a, b) => costAt(a) - costAt(b));
  const tried = new Set([first - 1, first, first + 1, last, ...rivals.slice(0, MAX_RIVALS)]);
  return { first, last, tried: [...tried].filter((i) => i in costs).sort((a, b) => a - b) };
}

/**
 * How the simulation relates to the value that a formula prefers.
 *
 * - `confirmed`: no simulated value can be better by more than the tolerance.
 * - `contradicted`: another one is better by more than that, or it serves a load that this value does not.
 * - `undecided`: the confidence intervals allow both, or the formula may hide a better value.
 */
export type BestStatus = "confirmed" | "contradicted" | "undecided";

/**
 * @param leads by how much each other value is better, as a fraction of the metric. It is infinite in either
 *   direction if only one of the two values is overloaded, and null if the runs do not tell.
 */
export function statusOf(
  leads: readonly (Pick<Bounds, "low" | "high"> | null)[],
  tolerance: number,
): BestStatus {
  if (leads.some((lead) => lead !== null && lead.low > tolerance)) return "contradicted";
  return leads.length > 0 && leads.every((lead) => lead !== null && lead.high <= tolerance)
    ? "confirmed"
    : "undecided";
}

/**
 * Whether a formula ranks the simulated values so badly that one which was not simulated may be the best. That is so if
 * its errors differ by more than the tolerance, and it puts such a value within twice that difference of the best.
 *
 * @param simulated the estimate of each simulated value, by its index
 */
export function mayHideOptimum(
  predicted: readonly (number | null)[],
  best: number,
  simulated: ReadonlyMap<number, number | undefined>,
  tolerance: number,
): boolean {
  const ratios = [...simulated]
    .map(([i, mean]) => Number(mean) / Number(predicted[i]))
    .filter(Number.isFinite);
  const spread = Math.max(...ratios) / Math.min(...ratios) - 1;
  const isNear = (value: number | null, i: number): boolean =>
    value !== null && !simulated.has(i) && Math.abs(value / Number(predicted[best]) - 1) <= 2 * spread;
  return spread > tolerance && predicted.some(isNear);
}
