/**
 * Expected maximum load when m balls are thrown into n bins at random.
 *
 * For small m, the result is exact: P(all bins ≤ k) = m!/n^m · [x^m] (Σ x^j/j!, j ≤ k)^n (Johnson and Kotz,
 * Urn Models, 1977, §3.2). For larger m, the bins are treated as independent Poisson variables. That would be
 * exact for a Poisson number of balls. For a fixed number, the error is below 1/(2m) of the excess over m/n.
 */
import { incompleteGammaP, incompleteGammaQ } from "../../core/math/special.ts";

const MAX_EXACT_BALLS = 256;
/** Step in k when summing over a wide distribution, as a fraction of its standard deviation. */
const STRIDE = 1 / 64;

/** Multiplies two polynomials and truncates the product to the degree of `a`. */
function product(a: Float64Array, b: Float64Array): Float64Array {
  const degree = a.length - 1;
  const c = new Float64Array(degree + 1);
  for (let i = 0; i <= degree; i++) {
    if (a[i] === 0) continue;
    for (let j = 0; i + j <= degree; j++) c[i + j] += a[i] * b[j];
  }
  return c;
}

/**
 * Returns the exact probability that none of n bins holds more than k of m balls. All terms of the sum are
 * positive.
 */
export function atMost(m: number, n: number, k: number): number {
  if (k >= m) return 1;
  if (k * n < m) return 0;
  // Poisson weights with mean m/n keep the polynomial's coefficients near 1. With these weights, the bins
  // hold m balls in total with probability e^(−m)·m^m/m!, so the result is divided by that probability.
  const mean = m / n;
  let power: Float64Array = new Float64Array(m + 1);
  power[0] = Math.exp(-mean);
  for (let j = 1; j <= k; j++) power[j] = (power[j - 1] * mean) / j;
  let whole: Float64Array = new Float64Array(m + 1);
  whole[0] = 1;
  for (let bits = n; bits > 0; bits = Math.floor(bits / 2)) {
    if (bits % 2 === 1) whole = product(whole, power);
    if (bits > 1) power = product(power, power);
  }
  let normalizer = Math.exp(-m);
  for (let i = 1; i <= m; i++) normalizer *= m / i;
  return whole[m] / normalizer;
}

/** Returns E[max] = Σ_k P(max > k) for n independent Poisson bins. */
function poissonMaximum(mean: number, n: number): number {
  // P(max > k) = 1 − (1 − Q)^n, where Q = P(one bin > k). This form stays accurate for small Q.
  const above = (k: number): number => -Math.expm1(n * Math.log1p(-incompleteGammaP(k + 1, mean)));
  const step = Math.max(1, Math.floor(Math.sqrt(mean) * STRIDE));
  // Below this k, P(max > k) is 1 to machine precision.
  let k = Math.max(0, Math.floor(mean - 10 * Math.sqrt(mean)));
  let sum = k;
  for (; ; k += step) {
    // Midpoint rule, which is exact if the step is 1.
    const p = above(k + (step - 1) / 2);
    sum += step * p;
    if (p < 1e-16 && k > mean) return sum;
  }
}

/** Returns the expected number of balls in the fullest of n bins, given m balls. */
export function fullestBin(m: number, n: number): number {
  if (n === 1) return m;
  if (m > MAX_EXACT_BALLS) return poissonMaximum(m / n, n);
  let sum = 0;
  for (let k = 0; k < m; k++) {
    const more = 1 - atMost(m, n, k);
    sum += more;
    if (more < 1e-17) break;
  }
  return sum;
}

/** Returns P(X ≥ k) for a Poisson variable X with the given mean. */
export function poissonAtLeast(mean: number, k: number): number {
  return k <= 0 ? 1 : k > 0 && mean === 0 ? 0 : 1 - incompleteGammaQ(k, mean);
}
