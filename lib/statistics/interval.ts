/**
 * Confidence intervals. Protolab reports one with every simulated result.
 *
 * The interval for a mean over independent runs is Student's t interval, mean ± t(n-1) · s/√n (A. M. Law,
 * Simulation Modeling and Analysis, 5th ed. 2015, §4.5 and §9.4.1). It is computed from run means, never from
 * the autocorrelated observations within a run. For M/M/1 waits at utilization 0.8, the naive s/√n interval
 * has a coverage of about 17% instead of 95% (see coverage.test.ts).
 */
import { DomainError, show } from "../core/errors.ts";
import { normalQuantile } from "../core/math/special.ts";
import { checkEnough, checkFinite, checkInteger, checkLevel, checkSeries, type Series } from "./checks.ts";
import { criticalValue } from "./critical-value.ts";
import { Moments } from "./moments.ts";

/** An estimate and its confidence interval, which contains the true value with probability `level`. */
export interface Interval {
  /** The point estimate of a mean, a proportion, or a quantile. */
  readonly mean: number;
  readonly low: number;
  readonly high: number;
  /** Half of `high` - `low`, before any clamping of the bounds. */
  readonly halfWidth: number;
  /** Confidence level, between 0 and 1. */
  readonly level: number;
  /** Number of independent samples behind the interval: runs, batches, trials, or observations. */
  readonly n: number;
}

/** The default confidence level. */
export const DEFAULT_LEVEL = 0.95;

/**
 * Builds the interval `mean` ± t · `standardError`, where t has the given degrees of freedom. `n` is only
 * copied into the result.
 *
 * @throws DomainError if the level is not in (0, 1), or if the sample overflowed to a value that is not
 *   finite
 */
export function studentInterval(
  where: string,
  estimate: {
    readonly mean: number;
    readonly standardError: number;
    readonly degrees: number;
    readonly n: number;
  },
  level: number,
): Interval {
  checkLevel(where, level);
  const { mean, standardError, degrees, n } = estimate;
  const halfWidth = criticalValue(level, degrees) * standardError;
  checkFinite(where, "mean", mean);
  checkFinite(where, "half-width", halfWidth);
  return { mean, low: mean - halfWidth, high: mean + halfWidth, halfWidth, level, n };
}

/**
 * Computes Student's t confidence interval for the mean of independent runs.
 *
 * @param values one value per run, at least 2
 * @param level confidence level. Defaults to 0.95.
 * @throws DomainError if there are fewer than 2 values, a value is not finite, or the level is not in (0, 1)
 * @example
 * replicationInterval([9, 10, 11]).mean; // => 10
 * replicationInterval([9, 10, 11]).halfWidth; // => 2.484137712
 */
export function replicationInterval(values: Series, level = DEFAULT_LEVEL): Interval {
  const where = "replicationInterval";
  checkSeries(where, "values", values);
  checkEnough(where, values.length, 2, "runs");
  const moments = new Moments();
  for (let i = 0; i < values.length; i++) moments.add(values[i]);
  return momentsInterval(moments, level, where);
}

/**
 * Computes Student's t confidence interval for the mean of the independent values in a `Moments` accumulator.
 *
 * @param where prefix for error messages
 * @throws DomainError if there are fewer than 2 values or the level is not in (0, 1)
 * @example
 * momentsInterval(Moments.of([9, 10, 11])).halfWidth; // => 2.484137712
 */
export function momentsInterval(
  moments: Moments,
  level = DEFAULT_LEVEL,
  where = "momentsInterval",
): Interval {
  checkEnough(where, moments.count, 2, "runs");
  const { mean, count: n } = moments;
  const standardError = Math.sqrt(moments.variance / n);
  return studentInterval(where, { mean, standardError, degrees: n - 1, n }, level);
}

/**
 * Computes the Wilson score confidence interval for a proportion of independent trials.
 *
 * Unlike the textbook interval p ± z√(p(1-p)/n), it stays within [0, 1] and has nonzero width at 0 or n
 * successes. It is not symmetric: `mean` is successes/trials, and `halfWidth` is half the interval's length.
 *
 * Source: E. B. Wilson, JASA 22, 1927; recommended by Brown, Cai, and DasGupta, Statistical Science 16(2),
 * 2001.
 *
 * @param successes an integer from 0 to `trials`
 * @throws DomainError if `trials` is not a positive integer or `successes` is out of range
 * @example
 * proportionInterval(0, 10).low; // => 0
 * proportionInterval(0, 10).high; // => 0.2775327998628892
 */
export function proportionInterval(successes: number, trials: number, level = DEFAULT_LEVEL): Interval {
  const where = "proportionInterval";
  checkInteger(where, "trials", trials, 1);
  checkInteger(where, "successes", successes, 0, trials);
  checkLevel(where, level);
  const mean = successes / trials;
  const z2 = normalQuantile((1 + level) / 2) ** 2;
  const centre = (mean + z2 / (2 * trials)) / (1 + z2 / trials);
  const reach =
    Math.sqrt((z2 * mean * (1 - mean)) / trials + (z2 * z2) / (4 * trials * trials)) / (1 + z2 / trials);
  // Set these bounds to exactly 0 and 1, so that rounding cannot exclude a true value of 0 or 1.
  const low = successes === 0 ? 0 : Math.max(0, centre - reach);
  const high = successes === trials ? 1 : Math.min(1, centre + reach);
  return { mean, low, high, halfWidth: (high - low) / 2, level, n: trials };
}

/** A confidence interval for a mean difference, with the variance reduction achieved by pairing. */
export interface PairedInterval extends Interval {
  /**
   * Fraction of the difference's variance that pairing removed: 1 - Var(a-b)/(Var a + Var b). It is near 1 if
   * common random numbers are effective, near 0 for independent pairs, and negative if pairing hurts. It is 0
   * if both lists are constant.
   */
  readonly varianceReduction: number;
}

/**
 * Computes a paired t confidence interval for mean(a) - mean(b).
 *
 * Use it to compare two designs under common random numbers, where a[i] and b[i] come from runs with the same
 * arrivals, sizes, and faults (Law 2015, §10.2.1 and §11.2). Both lists must use the same unit.
 *
 * @throws DomainError if the lists differ in length, have fewer than 2 values, or contain a value that is not
 *   finite
 * @example
 * pairedDifference([10, 20, 30], [9, 19, 29]).mean; // => 1
 * pairedDifference([10, 20, 30], [9, 19, 29]).halfWidth; // => 0
 * pairedDifference([10, 20, 30], [9, 19, 29]).varianceReduction; // => 1
 */
export function pairedDifference(a: Series, b: Series, level = DEFAULT_LEVEL): PairedInterval {
  const where = "pairedDifference";
  checkSeries(where, "a", a);
  checkSeries(where, "b", b);
  if (a.length !== b.length)
    throw new DomainError(`${where}: a and b must have equal length, got ${a.length} and ${b.length}`);
  checkEnough(where, a.length, 2, "runs");
  const difference = new Moments();
  for (let i = 0; i < a.length; i++) difference.add(a[i] - b[i]);
  const unpairedVariance = Moments.of(Array.from(a)).variance + Moments.of(Array.from(b)).variance;
  const varianceReduction = unpairedVariance === 0 ? 0 : 1 - difference.variance / unpairedVariance;
  return { ...momentsInterval(difference, level, where), varianceReduction };
}

/**
 * Returns the confidence level that each of `count` intervals needs for all to hold jointly with probability
 * at least `level` (Bonferroni correction).
 *
 * @throws DomainError if `level` is not in (0, 1) or `count` is not an integer >= 1
 * @example
 * simultaneousLevel(0.95, 10); // => 0.995
 */
export function simultaneousLevel(level: number, count: number): number {
  checkLevel("simultaneousLevel", level);
  checkInteger("simultaneousLevel", "count", count, 1);
  return 1 - (1 - level) / count;
}

/**
 * Returns the relative precision of a confidence interval, halfWidth/|mean|. It is 0 if the half-width is 0,
 * and otherwise Infinity if the mean is 0.
 *
 * @throws DomainError if the mean or the half-width is not finite
 * @example
 * relativeHalfWidth({ mean: 10, low: 9, high: 11, halfWidth: 1, level: 0.95, n: 20 }); // => 0.1
 */
export function relativeHalfWidth(interval: Interval): number {
  const { mean, halfWidth } = interval;
  if (!Number.isFinite(mean) || !Number.isFinite(halfWidth))
    throw new DomainError(
      `relativeHalfWidth: interval must be finite, got ${show(mean)} ± ${show(halfWidth)}`,
    );
  return halfWidth === 0 ? 0 : halfWidth / Math.abs(mean);
}
