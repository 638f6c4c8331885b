/** Decides which value a formula prefers, and which others to simulate first. */

/** Relative difference below which two predictions count as equal. */
const TIE = 1e-9;
/** A formula can be off by this fraction, so some other values that it puts so close to the best are simulated too. */
const CLOSE = 0.1;
const MAX_RIVALS = 4;
/** The positions in the range that are simulated whatever the formula says, to test its shape. */
const SPREAD = [0, 1 / 3, 2 / 3, 1];

/** Indexes into the values of the setting. */
export interface Optimum {
  /** The first and the last of the adjacent values that share the best prediction. */
  readonly first: number;
  readonly last: number;
  /** The values to simulate, in ascending order: those two, the neighbors of the first, the best rivals, and a spread. */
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
  const spread = SPREAD.map((at) => Math.round(at * (costs.length - 1)));
  const tried = new Set([first - 1, first, first + 1, last, ...rivals.slice(0, MAX_RIVALS), ...spread]);
  return { first, last, tried: [...tried].filter((i) => i in costs).sort((a, b) => a - b) };
}

/** Returns a value near the middle of two others, or nothing if they differ by no more than a fraction. */
export type Between = (low: number, high: number, fraction: number) => number | undefined;

/** A value below this fraction of a range's width is resolved no finer than that one, so that bisection ends near 0. */
const SMALLEST = 0.01;

export function betweenIn(from: number, to: number, isInteger: boolean): Between {
  const floor = from > 0 ? from : SMALLEST * (to - from);
  return (low, high, fraction) => {
    if (high - low <= fraction * Math.max(Math.abs(high), floor)) return undefined;
    // Few digits are easier to read.
    const unit = Math.max(isInteger ? 1 : 0, 10 ** Math.floor(Math.log10((high - low) / 4)));
    const middle = Number((Math.round((low + high) / 2 / unit) * unit).toPrecision(14));
    return low < middle && middle < high ? middle : undefined;
  };
}

/** A formula's optimum is refined until the predictions around it differ by this fraction of the tolerance. */
const FINE = 0.1;

/**
 * Adds a formula's optimum to a grid, if it lies between the best value there and a neighbor.
 *
 * @param costAt the prediction, negated if higher ones are better, or null where there is none
 */
export function withOptimum(
  grid: readonly number[],
  between: Between,
  costAt: (value: number) => number | null,
  tolerance: number,
): readonly number[] {
  const first = optimumOf(grid.map(costAt))?.first;
  if (first === undefined) return grid;
  const cost = (value: number): number => costAt(value) ?? Number.POSITIVE_INFINITY;
  const fraction = FINE * tolerance;
  const narrowed = (values: readonly number[], i: number): number => {
    const best = values[i];
    const low = values[i - 1] ?? best;
    const high = values[i + 1] ?? best;
    const size = Math.abs(cost(best));
    if (Math.max(cost(low), cost(high)) - cost(best) <= fraction * size) return best;
    const middles = [between(low, best, fraction) ?? [], between(best, high, fraction) ?? []].flat();
    if (middles.length === 0) return best;
    const next = middles.reduce((a, b) => (cost(a) - cost(b) > TIE * size ? b : a), best);
    const all = [...new Set([low, best, high, ...middles])].sort((a, b) => a - b);
    return narrowed(all, all.indexOf(next));
  };
  return [...new Set([...grid, narrowed(grid, first)])].sort((a, b) => a - b);
}
