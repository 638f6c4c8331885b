/**
 * Confidence intervals for proportions and rates of events counted in independent runs. They work for common
 * events, rare events, and zero events.
 *
 * Events tend to cluster, so counts vary more between runs than a binomial or Poisson model predicts. The
 * exact interval for a proportion (Clopper and Pearson, Biometrika 26, 1934) or a Poisson rate (Garwood,
 * Biometrika 28, 1936) is therefore applied to an effective sample size. That size matches the observed
 * variance between runs, with an adjustment for the number of runs.
 *
 * Source: E. L. Korn and B. I. Graubard, "Confidence intervals for proportions with small expected number of
 * positive counts estimated from survey data", Survey Methodology 24(2), 1998.
 */

import { Memo } from "../core/collections/memo.ts";
import { DomainError } from "../core/errors.ts";
import { bisect } from "../core/math/bisect.ts";
import { incompleteBeta, incompleteGammaP, normalQuantile } from "../core/math/special.ts";
import { sum } from "../core/math/sum.ts";
import { checkEnough, checkLevel, checkSeries, type Series } from "./checks.ts";
import { criticalValue } from "./critical-value.ts";
import { DEFAULT_LEVEL, type Interval, replicationInterval } from "./interval.ts";

/**
 * Minimum mean number of events per run for the normal approximation to apply. For a proportion, the same
 * minimum also applies to the trials without an event.
 */
const MIN_EVENTS_PER_RUN = 10;
/**
 * Student's interval is used only if its half-width is at most this fraction of the mean's distance from 0
 * (and from 1, for a proportion). Otherwise, skewness matters.
 */
const MAX_RELATIVE_HALF_WIDTH = 0.25;

/** Returns the x in [0, high] at which `cdf` reaches `probability`, by bisection to machine precision. */
function inverse(cdf: (x: number) => number, probability: number, high: number): number {
  return bisect(0, high, (x) => cdf(x) < probability).middle;
}

/**
 * Returns a lower confidence bound that is tighter for small counts without losing coverage.
 *
 * Normally, an interval may miss the true value on either side, each with probability `tail`. If the true
 * value is so small that even a count of zero would not exclude it, only the lower bound can miss. The lower
 * bound may then miss with probability 2 × `tail`.
 *
 * @param bound returns the true value at which the observed count or more has the given probability
 * @param zeroLimit the true value at which zero events have probability 2 × `tail`
 */
const lowerBound = (bound: (probability: number) => number, tail: number, zeroLimit: number): number =>
  Math.max(bound(tail), Math.min(bound(2 * tail), zeroLimit));

type Bounds = readonly [low: number, high: number];

/** Bounds by count, trials, and level. Most points of a sweep count no failures in equally many trials. */
const knownBounds = new Memo<Bounds>(64);

/** Returns confidence bounds on a Poisson mean, given an observed count that may be fractional. */
export const poissonBounds = (events: number, level: number): Bounds =>
  knownBounds.get(`${events} ${level}`, () => solvePoissonBounds(events, level));

function solvePoissonBounds(events: number, level: number): Bounds {
  const tail = (1 - level) / 2;
  const most = 2 * events + 40 - 4 * Math.log(tail);
  const bound = (probability: number): number =>
    inverse((x) => incompleteGammaP(events, x), probability, most);
  const low = events === 0 ? 0 : lowerBound(bound, tail, -Math.log(2 * tail));
  return [low, inverse((x) => incompleteGammaP(events + 1, x), 1 - tail, most)];
}

/** Returns confidence bounds on a proportion. `events` and `trials` may be fractional. */
function binomialBounds(events: number, trials: number, level: number): Bounds {
  return knownBounds.get(`${events} ${trials} ${level}`, () => [
    lowerProportionBound(events, trials, level),
    1 - lowerProportionBound(trials - events, trials, level),
  ]);
}

function lowerProportionBound(events: number, trials: number, level: number): number {
  if (events <= 0) return 0;
  const tail = (1 - level) / 2;
  const rest = Math.max(0, trials - events);
  const bound = (probability: number): number =>
    inverse((x) => incompleteBeta(events, rest + 1, x), probability, 1);
  const zeroLimit = 1 - (2 * tail) ** (1 / trials);
  // With very few trials, every trial can be an event even if the true proportion is small. The interval can
  // then miss on either side, so the tighter lower bound does not apply.
  return zeroLimit < 0.5 ? lowerBound(bound, tail, zeroLimit) : bound(tail);
}

/**
 * Estimates the variance of the pooled ratio, total events divided by the total denominator (`among`), from
 * the variation between runs.
 */
function varianceBetween(
  events: readonly number[],
  among: readonly number[],
  ratio: number,
  total: number,
): number {
  const runs = events.length;
  let squares = 0;
  for (let i = 0; i < runs; i++) squares += (events[i] - ratio * among[i]) ** 2;
  return (squares * runs) / ((runs - 1) * total ** 2);
}

/** Returns Student's interval over the per-run ratios, or null if the normal approximation does not apply. */
function normalInterval(
  events: readonly number[],
  among: readonly number[],
  isShare: boolean,
  level: number,
): Interval | null {
  const seen = sum(events);
  const least = isShare ? Math.min(seen, sum(among) - seen) : seen;
  if (least < MIN_EVENTS_PER_RUN * events.length || among.includes(0)) return null;
  const interval = replicationInterval(
    among.map((all, i) => events[i] / all),
    level,
  );
  const distanceToLimit = isShare ? Math.min(interval.mean, 1 - interval.mean) : interval.mean;
  return interval.halfWidth <= MAX_RELATIVE_HALF_WIDTH * distanceToLimit ? interval : null;
}

/** The counts from one run. */
export interface CountedRun {
  readonly events: number;
  /** The denominator: trials for a proportion, or seconds, operations, or runs for a rate. May be 0. */
  readonly among: number;
}

/** Describes the kind of count. */
export interface CountedKind {
  /** True for a proportion, in which each trial has at most one event. */
  readonly isShare: boolean;
  /** True if the count is a duration in seconds, so the number of independent events is unknown. */
  readonly isTime?: boolean;
  /** Offset added to the result, which is the metric's value with zero events. Defaults to 0. */
  readonly least?: number;
}

/**
 * Returns the confidence interval for a proportion or a rate from at least 2 runs, or undefined if all
 * denominators are 0.
 */
export function countedInterval(
  runs: readonly CountedRun[],
  { isShare, isTime = false, least = 0 }: CountedKind,
  level: number,
): Interval | undefined {
  const n = runs.length;
  const events = runs.map((run) => run.events);
  const among = runs.map((run) => run.among);
  const seen = sum(events);
  const total = sum(among);
  if (total === 0) return undefined;
  const normal = normalInterval(events, among, isShare, level);
  if (normal !== null) return least === 0 ? normal : shifted(normal, least);
  const mean = seen / total;
  const independentVariance = (mean * (isShare ? 1 - mean : 1)) / total;
  const between = varianceBetween(events, among, mean, total);
  // Inflate the variance by (t/z)² to account for the small number of runs.
  const widened = between * (criticalValue(level, n - 1) / normalQuantile((1 + level) / 2)) ** 2;
  // Never use less than the variance of independent events, because a few runs may agree by coincidence.
  const isOverdispersed = between > independentVariance * (1 + 1e-9) || (isTime && between > 0);
  const variance = isOverdispersed ? widened : independentVariance;
  const trials = independentVariance === 0 ? total : total * (independentVariance / variance);
  const [low, high] = isShare
    ? binomialBounds(mean * trials, trials, level)
    : poissonBounds(mean * trials, level).map((bound) => bound / trials);
  return shifted({ mean, low, high, halfWidth: (high - low) / 2, level, n }, least);
}

/** Returns the confidence interval for the fraction of independent runs in which an event occurred. */
export const shareOfRuns = (happened: readonly boolean[], level: number): Interval | undefined =>
  countedInterval(
    happened.map((did) => ({ events: did ? 1 : 0, among: 1 })),
    { isShare: true },
    level,
  );

const shifted = (interval: Interval, by: number): Interval => ({
  ...interval,
  mean: interval.mean + by,
  low: interval.low + by,
  high: interval.high + by,
});

function checkedRuns(where: string, events: Series, among: Series, isShare: boolean): CountedRun[] {
  checkSeries(where, "events", events);
  checkSeries(where, isShare ? "trials" : "exposure", among);
  if (events.length !== among.length)
    throw new DomainError(`${where}: lists must have equal length, got ${events.length} and ${among.length}`);
  checkEnough(where, events.length, 2, "runs");
  return Array.from(events, (seen, i) => {
    const all = among[i];
    if (!(seen >= 0 && all >= 0 && (!isShare || seen <= all)))
      throw new DomainError(
        `${where}: events must be >= 0${isShare ? " and at most the number of trials" : ""}, got ${seen} in ${all}`,
      );
    return { events: seen, among: all };
  });
}

function publicInterval(
  where: string,
  events: Series,
  among: Series,
  isShare: boolean,
  level: number,
): Interval {
  checkLevel(where, level);
  const interval = countedInterval(checkedRuns(where, events, among, isShare), { isShare }, level);
  if (interval !== undefined) return interval;
  throw new DomainError(
    `${where}: ${isShare ? "trials" : "exposure"} must be > 0 in at least one run, got 0 in all runs`,
  );
}

/**
 * Computes a confidence interval for a proportion from the event and trial counts of independent runs.
 *
 * It remains valid for rare events and for none. For example, 0 events in 12,500 trials give an upper bound
 * of 0.03%.
 *
 * @param events number of events in each run
 * @param trials number of trials in each run, which may be 0 for some runs
 * @throws DomainError if there are fewer than 2 runs, a run has more events than trials, or there are no
 *   trials at all
 * @example
 * shareInterval([0, 0], [5000, 7500]).high.toFixed(5); // => "0.00030"
 * shareInterval([0, 0], [5000, 7500]).low; // => 0
 */
export const shareInterval = (events: Series, trials: Series, level = DEFAULT_LEVEL): Interval =>
  publicInterval("shareInterval", events, trials, true, level);

/**
 * Computes a confidence interval for an event rate, such as events per second or per operation, from the
 * counts of independent runs.
 *
 * @param events number of events in each run
 * @param exposure each run's duration in seconds, its number of operations, or 1 for a rate per run
 * @throws DomainError if there are fewer than 2 runs, a number is negative, or the total exposure is 0
 * @example
 * rateInterval([0, 0, 0], [100, 100, 100]).high.toFixed(4); // => "0.0123"
 */
export const rateInterval = (events: Series, exposure: Series, level = DEFAULT_LEVEL): Interval =>
  publicInterval("rateInterval", events, exposure, false, level);
