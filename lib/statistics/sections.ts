/**
 * The implementation of `sectionedQuantile`. It computes several quantiles while merging the histograms only
 * once.
 *
 * Source: S. Asmussen and P. W. Glynn, Stochastic Simulation, 2007, §III.4 and §III.5.
 */
import { DomainError, show } from "../core/errors.ts";
import { normalQuantile } from "../core/math/special.ts";
import { sum } from "../core/math/sum.ts";
import { checkEnough, checkLevel } from "./checks.ts";
import { criticalValue } from "./critical-value.ts";
import type { Interval } from "./interval.ts";
import { Moments } from "./moments.ts";
import { type Counts, SignedCounts } from "./signed-counts.ts";

/** Minimum expected number of observations on each side of the quantile in every run: n·min(p, 1-p) >= 5. */
const MIN_TAIL_COUNT = 5;

/** Factor that moves a value down by a few ulps, which turns the test "> x" into ">= x". */
const JUST_BELOW = 1 - 2 ** -50;

/**
 * Returns how far the true fraction of values that are at least `edge` may lie below and above that of the runs.
 *
 * Few runs hold most of a queue's slow requests, so their fractions are skewed, and a sample that lacks such runs has
 * both a low mean and a low variance. The margin on the side of the long tail therefore gets the first term of the
 * Cornish–Fisher expansion of Student's statistic, γ(2z² + 1)/(6√n) standard errors for a skewness γ. The other margin
 * stays, because few runs estimate γ poorly.
 */
function marginsAt(runs: readonly Counts[], edge: number, level: number): [below: number, above: number] {
  const shares = runs.map((run) => run.fractionAbove(edge < 0 ? edge : edge * JUST_BELOW));
  const { mean, standardDeviation, count: n } = Moments.of(shares);
  const cubes = sum(shares.map((share) => ((share - mean) / standardDeviation) ** 3));
  const skewness = n > 2 && standardDeviation > 0 ? (n * cubes) / ((n - 1) * (n - 2)) : 0;
  const shift = (skewness * (2 * normalQuantile((1 + level) / 2) ** 2 + 1)) / (6 * Math.sqrt(n));
  const margin = (extra: number): number =>
    ((criticalValue(level, n - 1) + Math.max(0, extra)) * standardDeviation) / Math.sqrt(n);
  return [margin(-shift), margin(shift)];
}

function checkSections(where: string, runs: readonly Counts[], p: number): void {
  if (!(p > 0 && p < 1)) throw new DomainError(`${where}: p must be > 0 and < 1, got ${show(p)}`);
  checkEnough(where, runs.length, 2, "runs");
  const least = Math.ceil(MIN_TAIL_COUNT / Math.min(p, 1 - p) - 1e-9);
  for (const [i, part] of runs.entries())
    if (part.count < least)
      throw new DomainError(
        `${where}: run ${i} needs at least ${least} values for p = ${p}, got ${part.count}`,
      );
}

/**
 * Returns a confidence interval for each quantile level in `list`, in order. See `sectionedQuantile`.
 *
 * @param where prefix for error messages
 */
export function sectionedQuantiles(
  where: string,
  runs: readonly Counts[],
  list: readonly number[],
  level: number,
): Interval[] {
  checkLevel(where, level);
  for (const p of list) checkSections(where, runs, p);
  const merged = SignedCounts.merged(runs);
  const n = runs.length;
  return list.map((p) => {
    const bucket = merged.quantileBounds(p);
    // If the quantile's histogram bucket holds many tied values, its edges give different margins. Use the larger ones.
    const margins = [bucket.low, bucket.high].map((edge) => marginsAt(runs, edge, level));
    const [below, above] = [0, 1].map((side) => Math.max(margins[0][side], margins[1][side]));
    const low = p > below ? merged.quantileBounds(p - below).low : Math.min(0, merged.quantileBounds(0).low);
    const { high } = merged.quantileBounds(Math.min(1, p + above));
    return { mean: merged.quantile(p), low, high, halfWidth: (high - low) / 2, level, n };
  });
}
