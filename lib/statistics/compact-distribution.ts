/** Stores the empirical distribution of many values in about 600 characters. Changing this needs a new format of `keptRuns`. */
import { BITS, bucketOf, lowerEdge } from "./histogram-buckets.ts";

export interface CompactDistribution {
  readonly count: number;
  readonly min: number;
  readonly max: number;
  /**
   * The values at the ranks of `ranksAmong`. Each is the histogram bucket of its distance from `min`, written in base 36
   * as the difference from the one before. Commas separate them, and 0 is left out.
   */
  readonly steps: string;
}

const EVEN_STEPS = 200;
/** Ratio between the numbers of values above two neighboring ranks of the tail: the tenth root of 10. */
const TAIL_RATIO = 1.2589254117941673;

/** Lists evenly spaced ranks from 1 to `count`, and more of them in the top 10%. */
function ranksAmong(count: number): number[] {
  const ranks = new Set([1]);
  for (let step = 1; step <= EVEN_STEPS; step++) ranks.add(Math.ceil((count * step) / EVEN_STEPS));
  for (let above = count / 10; above >= 1; above /= TAIL_RATIO) ranks.add(count - Math.floor(above + 1e-6));
  return [...ranks].sort((a, b) => a - b);
}

/** @param valueAt returns the value of a rank from 1 to `count`. It is called in ascending order. */
export function compactDistribution(count: number, valueAt: (rank: number) => number): CompactDistribution {
  const values = ranksAmong(count).map(valueAt);
  const min = values[0];
  const max = values[values.length - 1];
  // Round to a nearby edge. Whole numbers below 1,024 are edges, so they stay exact.
  const buckets = values.map((value) => bucketOf((value - min) * (1 + 2 ** -(BITS + 2))));
  const steps = buckets.map((bucket, i) => (bucket - (buckets[i - 1] ?? 0)).toString(36).replace(/^0/, ""));
  return { count, min, max, steps: steps.join() };
}

/** Returns points of the empirical CDF: a fraction `p` of the values is at most `x`. */
export function stepsOf({ count, min, max, steps }: CompactDistribution): { x: number; p: number }[] {
  const gaps = steps.split(",");
  let bucket = 0;
  return ranksAmong(count).map((rank, i) => {
    bucket += Number.parseInt(`0${gaps[i]}`, 36);
    return { x: rank === count ? max : Math.min(max, min + lowerEdge(bucket)), p: rank / count };
  });
}
