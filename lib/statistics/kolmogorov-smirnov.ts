/**
 * One-sample and two-sample Kolmogorov–Smirnov tests.
 *
 * They assume independent values from continuous distributions. With ties, as in discrete data or histograms,
 * the p-values are conservative (too large).
 */
import { DomainError, show } from "../core/errors.ts";
import { logGamma } from "../core/math/special.ts";
import { checkEnough, checkSeries, type Series } from "./checks.ts";

/** The result of a Kolmogorov–Smirnov test: the statistic and its p-value. */
export interface KolmogorovSmirnov {
  /** The largest distance D between the two distribution functions, from 0 to 1. */
  readonly statistic: number;
  readonly pValue: number;
}

/**
 * Returns P(K > x) for the Kolmogorov distribution, using whichever series converges faster:
 *
 * - For x >= 1: 2 · Σ (-1)^(k-1) exp(-2 k² x²).
 * - For x < 1: 1 - √(2π)/x · Σ exp(-(2k-1)² π²/(8x²)).
 */
function limitTail(x: number): number {
  if (x <= 0) return 1;
  let sum = 0;
  if (x < 1) {
    for (let k = 1; k <= 7; k += 2) sum += Math.exp((-k * k * Math.PI * Math.PI) / (8 * x * x));
    return Math.max(0, 1 - (Math.sqrt(2 * Math.PI) / x) * sum);
  }
  for (let k = 1; k <= 5; k++) sum += (k % 2 === 1 ? 2 : -2) * Math.exp(-2 * k * k * x * x);
  return sum;
}

/**
 * Returns the exact P(D+ >= d) for the one-sided statistic, d · Σ_j C(n,j) (d + j/n)^(j-1) (1 - d -
 * j/n)^(n-j). All terms are positive, so there is no cancellation.
 *
 * Source: Z. W. Birnbaum and F. H. Tingey, Annals of Mathematical Statistics 22, 1951.
 */
function oneSidedTail(d: number, n: number): number {
  let sum = 0;
  const logFactorial = logGamma(n + 1);
  for (let j = 0; j <= n * (1 - d); j++) {
    const rest = 1 - d - j / n;
    if (rest <= 0) continue;
    const choose = logFactorial - logGamma(j + 1) - logGamma(n - j + 1);
    sum += Math.exp(choose + (j - 1) * Math.log(d + j / n) + (n - j) * Math.log(rest));
  }
  return Math.min(1, d * sum);
}

/**
 * Returns P(D >= d) for one sample of n values.
 *
 * For n·d² >= 1.2 (p < 0.2) and n <= 10,000, it doubles the exact one-sided tail. This overestimates by a
 * relative error below 1e-3, or below 1e-5 for p < 0.02 (Miller's approximation; R. Simard and P. L'Ecuyer,
 * J. Statistical Software 39(11), 2011).
 *
 * Otherwise, it uses the Kolmogorov distribution with Vrbik's corrected argument (Pioneer J. Theoretical and
 * Applied Statistics 15, 2018). The error is at most about 0.06/n for n >= 4.
 */
function oneSampleTail(d: number, n: number): number {
  if (d <= 1 / (2 * n)) return 1;
  if (d >= 1) return 0;
  if (n * d * d >= 1.2 && n <= 10_000) return Math.min(1, 2 * oneSidedTail(d, n));
  const x = Math.sqrt(n) * d;
  return limitTail(x + 1 / (6 * Math.sqrt(n)) + (x - 1) / (4 * n));
}

function sortedCopy(where: string, name: string, values: Series): Float64Array {
  checkSeries(where, name, values);
  checkEnough(where, values.length, 1, `value in ${name}`);
  return Float64Array.from(values).sort((a, b) => a - b);
}

/**
 * Tests whether independent values come from a given continuous distribution (one-sample Kolmogorov–Smirnov
 * test).
 *
 * @param values the sample, in any order
 * @param cdf the hypothesized distribution function. Its parameters must not be fitted to this sample.
 * @throws DomainError if the sample is empty, a value is not finite, or `cdf` returns a value outside [0, 1]
 * @example
 * kolmogorovSmirnov([0.1, 0.4, 0.7], (x) => x).statistic; // => 0.3
 */
export function kolmogorovSmirnov(values: Series, cdf: (x: number) => number): KolmogorovSmirnov {
  const where = "kolmogorovSmirnov";
  const sorted = sortedCopy(where, "values", values);
  const n = sorted.length;
  let statistic = 0;
  for (let i = 0; i < n; i++) {
    const f = cdf(sorted[i]);
    if (!(f >= 0 && f <= 1))
      throw new DomainError(`${where}: cdf(${show(sorted[i])}) must be >= 0 and <= 1, got ${show(f)}`);
    statistic = Math.max(statistic, f - i / n, (i + 1) / n - f);
  }
  return { statistic, pValue: oneSampleTail(statistic, n) };
}

/** The two-sample p-value is exact if n·m is at most this. */
const EXACT_GRID = 1_000_000;

/**
 * Returns the exact P(D >= steps/(n·m)): the fraction of lattice paths from (0,0) to (n,m) that reach |i·m -
 * j·n| >= steps (J. L. Hodges, Arkiv för Matematik 3, 1958). Path counts would overflow, so each cell holds
 * the probability that a path to it stayed inside the boundary.
 */
function pathTail(n: number, m: number, steps: number): number {
  const safe = new Float64Array(m + 1);
  for (let i = 0; i <= n; i++) {
    for (let j = 0; j <= m; j++) {
      if (Math.abs(i * m - j * n) >= steps) safe[j] = 0;
      else if (i === 0 && j === 0) safe[j] = 1;
      // A random path to (i,j) passes through (i-1,j) with probability i/(i+j).
      else safe[j] = (i * safe[j] + (j === 0 ? 0 : j * safe[j - 1])) / (i + j);
    }
  }
  return Math.max(0, 1 - safe[m]);
}

/**
 * Tests whether two independent samples come from the same continuous distribution (two-sample
 * Kolmogorov–Smirnov test).
 *
 * For sample sizes with n·m <= 10^6, the p-value is exact to an absolute error of 1e-15. Beyond that, it
 * comes from the Kolmogorov distribution at √(nm/(n+m)) · D.
 *
 * @throws DomainError if a sample is empty or a value is not finite
 * @example
 * kolmogorovSmirnovTwo([1, 2, 3], [4, 5, 6]); // => { statistic: 1, pValue: 0.1 }
 */
export function kolmogorovSmirnovTwo(a: Series, b: Series): KolmogorovSmirnov {
  const where = "kolmogorovSmirnovTwo";
  const x = sortedCopy(where, "a", a);
  const y = sortedCopy(where, "b", b);
  const n = x.length;
  const m = y.length;
  let i = 0;
  let j = 0;
  let steps = 0;
  while (i < n && j < m) {
    const value = Math.min(x[i], y[j]);
    while (i < n && x[i] === value) i++;
    while (j < m && y[j] === value) j++;
    steps = Math.max(steps, Math.abs(i * m - j * n));
  }
  const statistic = steps / (n * m);
  const pValue =
    n * m <= EXACT_GRID ? pathTail(n, m, steps) : limitTail(Math.sqrt((n * m) / (n + m)) * statistic);
  return { statistic, pValue };
}
