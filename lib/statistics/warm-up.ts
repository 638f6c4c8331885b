/**
 * Removes the warm-up from a run: the initial observations that are biased by starting with an empty system.
 *
 * The rule is chosen before the run. It is either a fixed count or MSER-5 (K. P. White, An effective
 * truncation heuristic for bias reduction in simulation output, Simulation 69(6), 1997; K. P. White, M. J.
 * Cobb, and S. C. Spratt, A comparison of five steady-state truncation heuristics for simulation, Winter
 * Simulation Conference 2000).
 */
import { checkEnough, checkInteger, checkSeries, type Series } from "./checks.ts";

/** A rule for removing the warm-up: a fixed number of observations, or the number that MSER-5 selects. */
export type WarmUpRule = { readonly rule: "fixed"; readonly count: number } | { readonly rule: "mser-5" };

/** The truncation point that MSER selects for a series. */
export interface MserResult {
  /**
   * Number of initial observations to drop. It is a multiple of the batch size and at most half of the
   * series.
   */
  readonly count: number;
  /** Minimum of the MSER statistic over the first half, in the square of the values' unit. */
  readonly statistic: number;
  /**
   * True if the statistic has a lower minimum in the second half. The transient has then not ended, and the
   * run must be longer.
   */
  readonly tooShort: boolean;
}

/** Minimum number of batches left after truncation. With fewer, the statistic can be small by coincidence. */
const MIN_REMAINING_BATCHES = 5;

/**
 * Finds the warm-up length with the marginal standard error rule (MSER), on batches of `batchSize`
 * observations.
 *
 * For k batch means y, it picks the truncation d that minimizes Σ (y - mean)²/(k - d)² over the remaining
 * batches. The search stops at d = k - 5, because the last few values are unreliable (K. Hoad, S. Robinson,
 * and R. Davies, Automating warm-up length estimation, J. Oper. Res. Soc. 61, 2010). A minimum beyond k/2 is
 * reported as `tooShort`. Ties go to the smallest d, and an incomplete last batch is ignored. For several
 * runs, pass their observation-by-observation average.
 *
 * @throws DomainError if there are fewer than 10 batches, a value is not finite, or `batchSize` is not an
 *   integer >= 1
 * @example
 * mser(Array.from({ length: 200 }, (_, i) => (i < 20 ? 100 : i % 2)), 10).count; // => 20
 */
export function mser(series: Series, batchSize: number): MserResult {
  const where = batchSize === 5 ? "mser5" : "mser";
  checkInteger(where, "batchSize", batchSize, 1);
  checkSeries(where, "series", series);
  checkEnough(where, series.length, 10 * batchSize, "observations");
  const k = Math.floor(series.length / batchSize);
  const middle = Math.floor(k / 2);
  let best = { d: 0, z: Number.POSITIVE_INFINITY };
  let late = Number.POSITIVE_INFINITY;
  let mean = 0;
  let m2 = 0;
  // Iterate backward, so that one pass of Welford's algorithm covers every truncation point.
  for (let d = k - 1; d >= 0; d--) {
    let sum = 0;
    for (let i = d * batchSize; i < (d + 1) * batchSize; i++) sum += series[i];
    const y = sum / batchSize;
    const left = k - d;
    const delta = y - mean;
    mean += delta / left;
    m2 += delta * (y - mean);
    const z = m2 / (left * left);
    if (d > k - MIN_REMAINING_BATCHES) continue;
    if (d > middle) late = Math.min(late, z);
    else if (z <= best.z) best = { d, z };
  }
  return { count: best.d * batchSize, statistic: best.z, tooShort: late < best.z };
}

/**
 * Finds the number of warm-up observations to drop with MSER-5, and reports whether the run is too short to
 * decide.
 *
 * @param series observations in time order
 * @throws DomainError if there are fewer than 50 observations or a value is not finite
 * @example
 * mser5(Array.from({ length: 200 }, (_, i) => (i < 20 ? 100 : i % 2))).count; // => 20
 */
export function mser5(series: Series): MserResult {
  return mser(series, 5);
}
