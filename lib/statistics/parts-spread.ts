/**
 * Estimates the variance between runs by splitting each run into consecutive parts (batches). The means of a
 * few runs can agree by coincidence, but the means of dozens of parts rarely do.
 */
import { average } from "../core/math/sum.ts";
import type { Series } from "./checks.ts";
import { criticalValue } from "./critical-value.ts";
import type { Interval } from "./interval.ts";
import { Moments } from "./moments.ts";

/** Largest lag, in parts, whose autocovariance is included. Longer lags add more noise than information. */
const MAX_LAG = 2;

/**
 * Estimates the variance of one run's mean from the autocovariances of its parts (S. Asmussen and P. W.
 * Glynn, Stochastic Simulation, 2007, §IV.1). The estimate is too small if correlation extends beyond
 * `MAX_LAG`.
 *
 * @param replications for each run, the means of its equal consecutive parts. All runs have the same number
 *   of parts.
 */
function varianceByParts(runs: readonly Series[]): number {
  const parts = runs[0].length;
  const count = runs.length * parts;
  let mean = 0;
  for (const values of runs) for (let i = 0; i < parts; i++) mean += values[i] / count;
  let sum = 0;
  for (const values of runs)
    for (let i = 0; i < parts; i++) {
      sum += (values[i] - mean) ** 2;
      for (let j = i + 1; j <= Math.min(i + MAX_LAG, parts - 1); j++)
        sum += 2 * (values[i] - mean) * (values[j] - mean);
    }
  return Math.max(0, sum / (count - 1) / parts);
}

/**
 * Widens a confidence interval that was computed from run means, if the batch means within the runs imply a
 * wider interval. Otherwise, a study that adds runs until the interval is narrow would tend to stop when a
 * few runs happen to agree.
 *
 * @param replications for each run, the means of its equal consecutive parts
 */
export function widenedByParts(interval: Interval, runs: readonly Series[], level: number): Interval {
  const { mean, n } = interval;
  const halfWidth = criticalValue(level, n - 1) * Math.sqrt(varianceByParts(runs) / n);
  return halfWidth > interval.halfWidth
    ? { ...interval, halfWidth, low: mean - halfWidth, high: mean + halfWidth }
    : interval;
}

/**
 * Returns the variance of one part's mean. Each part is compared with the same part of the other runs, so a trend that
 * all runs share does not count.
 */
export const varianceOfPart = (runs: readonly (readonly number[])[]): number =>
  average(runs[0].map((_, i) => Moments.of(runs.map((run) => run[i])).variance));
