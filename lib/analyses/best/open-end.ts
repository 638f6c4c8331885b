/** Decides how far to search a count for which the user gave no range. */
import { type Optimum, optimumOf } from "./optimum.ts";

/** The upper end of a range that Protolab chose. */
export interface OpenEnd {
  /** Returns the highest value that the system accepts above a value, up to twice as high. */
  above(value: number): number | undefined;
  /** The highest value to try. */
  readonly ceiling: number;
}

/** The highest value to which the range of a count grows. */
const CEILING = 4096;

/** @param values the present range, in ascending order */
export function openEndOf(
  values: readonly number[],
  accepts: (value: number) => boolean,
  nodesAt: (value: number) => number,
): OpenEnd {
  const top = values[values.length - 1];
  const above = (value: number): number | undefined =>
    Array.from({ length: value }, (_, i) => 2 * value - i).find(accepts);
  // A count that adds nodes can raise the capacity without limit, and makes each run more expensive.
  return { above, ceiling: nodesAt(values[0]) === nodesAt(top) ? CEILING : top };
}

/** A metric has leveled off once higher values gain no more than this fraction of the tolerance. */
export const LEVEL = 0.5;

/** Lists a value and its doublings. */
function doublings(from: number, end: OpenEnd): number[] {
  const next = end.above(from);
  return next === undefined || next > end.ceiling ? [from] : [from, ...doublings(next, end)];
}

export interface Reach {
  /** The lowest doubling beyond which the formula has leveled off. */
  readonly enough: number;
  /** The end of a range that has that value inside, as far as the ceiling allows. */
  readonly highest: number;
}

/**
 * Follows a formula that is best at the end of a range.
 *
 * @param values the range, in ascending order
 * @param costAt the prediction, negated if higher ones are better, or null where there is none
 */
export function reachOf(
  values: readonly number[],
  end: OpenEnd,
  costAt: (value: number) => number | null,
  tolerance: number,
): Reach {
  const top = values[values.length - 1];
  const half = values.filter((value) => value <= top / 2).at(-1) ?? values[0];
  const steps = [half, ...doublings(top, end)];
  const costs = steps.map((value) => costAt(value) ?? Number.POSITIVE_INFINITY);
  const least = Math.min(...costs);
  const level = costs.findIndex((cost) => cost - least <= LEVEL * tolerance * Math.abs(least));
  return { enough: steps[level], highest: steps[level + 1] ?? steps[level] };
}

/** Finds a formula's optimum. At an end that Protolab chose, it is the value from which the formula has leveled off. */
export function optimumIn(
  values: readonly number[],
  end: OpenEnd | undefined,
  costAt: (value: number) => number | null,
  tolerance: number,
): { readonly optimum: Optimum | undefined; readonly needed?: number } {
  const costs = values.map(costAt);
  const optimum = optimumOf(costs);
  const top = values.length - 1;
  if (optimum?.last !== top || end?.above(values[top]) === undefined) return { optimum };
  const { enough, highest } = reachOf(values, end, costAt, tolerance);
  if (highest > values[top]) return { optimum, needed: highest };
  if (optimum.first < top) return { optimum };
  const level = Number(costAt(enough));
  return { optimum: optimumOf(costs.map((cost) => (cost === null ? null : Math.max(cost, level)))) };
}
