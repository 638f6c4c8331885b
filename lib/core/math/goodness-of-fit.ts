/**
 * Kolmogorov–Smirnov and chi-square goodness-of-fit tests.
 *
 * They are used to test the samplers in this folder and work for any other generator. A small p-value (the
 * tests here usually use 1e-7) means that the sample did not come from the distribution.
 */
import { DomainError, show } from "../errors.ts";
import { incompleteGammaQ } from "./special.ts";

/**
 * Returns the Kolmogorov–Smirnov statistic: the largest gap between a sample's CDF and a reference CDF.
 *
 * @param sorted the sample, in ascending order
 * @param below P(X < x), needed if the distribution has point masses. Defaults to `cdf`.
 * @throws DomainError if the sample is empty
 * @example
 * kolmogorovDistance([0.25, 0.75], (x) => x); // => 0.25
 */
export function kolmogorovDistance(
  sorted: ArrayLike<number>,
  cdf: (x: number) => number,
  below: (x: number) => number = cdf,
): number {
  const n = sorted.length;
  if (n === 0) throw new DomainError("kolmogorovDistance: sorted must have at least 1 value, got 0");
  let distance = 0;
  for (let i = 0; i < n;) {
    let next = i + 1;
    while (next < n && sorted[next] === sorted[i]) next++;
    distance = Math.max(distance, Math.abs(next / n - cdf(sorted[i])), Math.abs(below(sorted[i]) - i / n));
    i = next;
  }
  return distance;
}

/**
 * Returns the p-value of a Kolmogorov–Smirnov statistic for a sample of size `n`.
 *
 * Uses Kolmogorov's limiting distribution with Stephens's correction (1970, J. Royal Stat. Soc. B 32). It is
 * accurate for n ≥ 5, and conservative if the distribution has point masses.
 *
 * @throws DomainError if `n` is not an integer >= 5
 * @example
 * kolmogorovPValue(1.3580986 / 1000, 1_000_000) < 0.05; // => true
 */
export function kolmogorovPValue(distance: number, n: number): number {
  if (!Number.isInteger(n) || n < 5)
    throw new DomainError(`kolmogorovPValue: n must be an integer >= 5, got ${show(n)}`);
  const root = Math.sqrt(n);
  const scaled = (root + 0.12 + 0.11 / root) * distance;
  // Below 0.2, the alternating series converges slowly and its sum is practically 1.
  if (scaled < 0.2) return 1;
  let sum = 0;
  for (let k = 1; k <= 60; k++) sum += (k % 2 === 1 ? 2 : -2) * Math.exp(-2 * k * k * scaled * scaled);
  return Math.min(1, Math.max(0, sum));
}

/**
 * Returns the p-value of Pearson's chi-square test of observed counts against expected counts.
 *
 * @throws DomainError if the lists differ in length or have fewer than 2 cells, or an expected count is below
 *   5
 * @example
 * chiSquarePValue([10, 10], [10, 10]); // => 1
 */
export function chiSquarePValue(counts: ArrayLike<number>, expected: ArrayLike<number>): number {
  if (counts.length !== expected.length || counts.length < 2) {
    throw new DomainError(
      `chiSquarePValue: counts and expected must have the same length >= 2, got ${counts.length} and ${expected.length}`,
    );
  }
  let statistic = 0;
  for (let i = 0; i < counts.length; i++) {
    if (!(expected[i] >= 5))
      throw new DomainError(`chiSquarePValue: expected must be >= 5, got ${show(expected[i])}`);
    const difference = counts[i] - expected[i];
    statistic += (difference * difference) / expected[i];
  }
  return incompleteGammaQ((counts.length - 1) / 2, statistic / 2);
}
