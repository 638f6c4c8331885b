/** Reconstructs a distribution from summary statistics: quantiles, mean, minimum, and maximum. */

import { type Distribution, empirical, lognormal } from "../../core/distributions.ts";
import { bisect } from "../../core/math/bisect.ts";
import { normalQuantile } from "../../core/math/special.ts";
import { formatQuantity } from "../../core/units.ts";

/** Summary statistics of latencies, in seconds. */
export interface LatencySummary {
  /** Pairs of a cumulative probability and the latency at that quantile. */
  readonly quantiles: readonly (readonly [p: number, time: number])[];
  readonly count?: number;
  readonly mean?: number;
  readonly deviation?: number;
  readonly least?: number;
  readonly most?: number;
}

/** Assumed sample size if a summary does not state one. */
const DEFAULT_COUNT = 10_000;
/**
 * Number of points at which the distribution is sampled in each range of percentiles: 0 to 90%, 90 to 99%,
 * and so on.
 */
const STEPS = 180;

/**
 * Builds a distribution that passes through the stated quantiles, with lognormal interpolation between them.
 * If that misses the stated mean, the interpolation is skewed until it does not.
 *
 * If there are too few quantiles, fits a lognormal distribution to the mean and standard deviation instead.
 * Returns undefined if that is not possible either.
 */
export function fromSummary(summary: LatencySummary): Distribution | undefined {
  const { mean, quantiles, least = 0 } = summary;
  const [lowest = 0, ceiling = 0] = quantiles[0] ?? [];
  const plain = interpolated(summary);
  if (plain === undefined || mean === undefined) return plain;
  const keepsMean = (one: Distribution | undefined): boolean =>
    one !== undefined && Math.abs(one.mean - mean) <= MEAN_TOLERANCE * mean;
  // If the quantiles say nothing about the typical request, choose the median that keeps the mean.
  const withMedian = (median: number): Distribution | undefined =>
    interpolated({ ...summary, quantiles: [[0.5, median], ...quantiles] });
  const centered =
    lowest > 0.5 && ceiling > least ? (withMean(withMedian, mean, least, ceiling) ?? plain) : plain;
  if (keepsMean(centered)) return centered;
  const skewed = withMean((skew) => interpolated(summary, Math.exp(-skew)), mean, -MAX_SKEW, MAX_SKEW);
  return keepsMean(skewed) ? skewed : centered;
}

/** The relative difference from a reported mean that its rounding may explain. */
const MEAN_TOLERANCE = 0.02;
/** The logarithm of the largest exponent that moves latencies toward one end of the range between two quantiles. */
const MAX_SKEW = 4;
const BISECTIONS = 24;

/** Finds the distribution with a given mean, in a family whose mean grows with its parameter. */
function withMean(
  family: (parameter: number) => Distribution | undefined,
  mean: number,
  least: number,
  most: number,
): Distribution | undefined {
  const isBelow = (shape: number): boolean => !((family(shape)?.mean ?? 0) > mean);
  return family(bisect(least, most, isBelow, { steps: BISECTIONS }).high);
}

/** @param exponent moves latencies toward the lower of their two quantiles if it exceeds 1 */
function interpolated(summary: LatencySummary, exponent = 1): Distribution | undefined {
  const { mean, deviation, quantiles, least = 0, most = Number.POSITIVE_INFINITY } = summary;
  const known = knots(summary);
  // A single quantile suffices if the minimum and maximum are also known.
  if (quantiles.length < 1 || known.length < (quantiles.length === 1 ? 3 : 2))
    return mean === undefined || deviation === undefined || !(mean > 0)
      ? undefined
      : lognormal({ mean, scv: (deviation / mean) ** 2 });
  const decades = Math.min(6, Math.max(2, Math.ceil(Math.log10(summary.count ?? DEFAULT_COUNT))));
  const whole = 10 ** (decades + 2);
  const values: number[] = [];
  const weights: number[] = [];
  let reached = 0;
  for (let decade = 0; decade < decades; decade++) {
    const step = (0.005 * whole) / 10 ** decade;
    for (let i = 0; i < STEPS; i++) {
      const end = Math.round(reached + step);
      const stated = known.find(([p]) => Math.abs(p - end / whole) < 1e-12);
      const between = (): number =>
        Math.min(most, Math.max(least, timeAt(known, (reached + end) / 2 / whole, exponent)));
      values.push(stated?.[1] ?? between());
      weights.push(end - reached);
      reached = end;
    }
  }
  values.push(summary.most ?? timeAt(known, (reached + whole) / 2 / whole, exponent));
  weights.push(whole - reached);
  // Extrapolating from two quantiles that are close together can overflow.
  return values.every(Number.isFinite) ? empirical({ values, weights }) : undefined;
}

/**
 * Returns the known points of the quantile function in ascending order, including the minimum and maximum.
 */
function knots({
  quantiles,
  count = DEFAULT_COUNT,
  least,
  most,
}: LatencySummary): (readonly [number, number])[] {
  const end = 0.5 / count;
  const inside = quantiles.filter(([p]) => p > end && p < 1 - end);
  return [
    ...(least === undefined ? [] : [[end, least] as const]),
    ...inside,
    ...(most === undefined ? [] : [[1 - end, most] as const]),
  ].sort(([a], [b]) => a - b);
}

/** Interpolates or extrapolates the p-quantile, treating log latency as linear in the normal quantile. */
function timeAt(known: readonly (readonly [number, number])[], p: number, exponent: number): number {
  const next = known.findIndex(([share]) => share >= p);
  const right = Math.max(1, next < 0 ? known.length - 1 : next);
  const [p0, low] = known[right - 1];
  const [p1, high] = known[right];
  const even = (normalQuantile(p) - normalQuantile(p0)) / (normalQuantile(p1) - normalQuantile(p0));
  const part = even > 0 && even < 1 ? even ** exponent : even;
  // Histograms in whole milliseconds can start at 0, which has no logarithm, so interpolate linearly.
  if (low <= 0) return Math.max(0, low + Math.min(1, part) * (high - low));
  return low * (high / low) ** part;
}

/** Returns a note that compares the distribution's mean with the mean that the tool reported. */
export function meanNote({ mean, quantiles }: LatencySummary, { mean: got }: Distribution): string[] {
  if (mean === undefined || quantiles.length === 0) return [];
  const [stated, here] = [mean, got].map((time) => formatQuantity(time, "time"));
  return [`interpolated between the reported quantiles; mean ${here}, reported ${stated}`];
}
