/**
 * The load distribution on a hash ring with n nodes and k virtual nodes each, used by `keyShares`.
 *
 * The nk random points cut the ring into arcs with a flat Dirichlet distribution (David and Nagaraja, Order
 * Statistics, 2003, §6.4). The nodes' fractions of the ring are therefore Dirichlet(k, …, k), and one node's
 * is Beta(k, k(n − 1)). The mean of the largest fraction is exactly the mean maximum of n independent
 * Gamma(k) variables, divided by kn.
 *
 * With c keys per node on average, a node's key count is beta-binomial. Its maximum is computed exactly for
 * few keys. Otherwise, the counts are treated as independent negative binomials, which is within 0.5% for 20
 * or more keys.
 */
import { bisect } from "../../core/math/bisect.ts";
import { incompleteBeta, incompleteGammaP, incompleteGammaQ } from "../../core/math/special.ts";

/** Number of intervals for Simpson's rule in `largestGamma`. This keeps the relative error below 1e-10. */
const INTERVALS = 4096;

/**
 * Returns the probability that a node has more than x keys, for a negative binomial count with shape k and
 * mean c.
 */
const moreThan = (x: number, k: number, c: number): number =>
  x < 0 ? 1 : incompleteBeta(x + 1, k, c / (k + c));

/** Returns the x in [0, high] at which a decreasing function falls to `limit`, by bisection. */
function fallsBelow(f: (x: number) => number, limit: number, high: number): number {
  let low = 0;
  let up = high;
  for (let i = 0; i < 60; i++) {
    const middle = (low + up) / 2;
    if (f(middle) > limit) low = middle;
    else up = middle;
  }
  return up;
}

/** Returns the mean of the maximum of n gamma variables with shape k and scale 1. */
function largestGamma(n: number, k: number): number {
  const far = k + 60 + 12 * Math.sqrt(k) + 2 * Math.log(n);
  const logAtMost = (x: number): number => n * Math.log(incompleteGammaP(k, x));
  // The maximum lies between `from` and `to`, except with negligible probability.
  const from = fallsBelow((x) => -logAtMost(x), 45, far);
  const to = fallsBelow((x) => n * incompleteGammaQ(k, x), 1e-18, far);
  const h = (to - from) / INTERVALS;
  let sum = 0;
  for (let i = 0; i <= INTERVALS; i++) {
    const q = incompleteGammaQ(k, from + i * h);
    const weight = i === 0 || i === INTERVALS ? 1 : i % 2 === 1 ? 4 : 2;
    sum -= weight * Math.expm1(n * Math.log1p(-q));
  }
  return from + (h / 3) * sum;
}

/** Below this total number of keys, the maximum load is computed exactly. */
const FEW_KEYS = 32;

/** Multiplies two power series and truncates the product to the length of `a`. */
function product(a: readonly number[], b: readonly number[]): number[] {
  return a.map((_, i) => a.slice(0, i + 1).reduce((sum, x, j) => sum + x * b[i - j], 0));
}

/**
 * Returns the exact ratio of the expected maximum load to the mean load, for a small total number of keys.
 */
function largestOfFew(n: number, k: number, keys: number): number {
  /** Returns the probability that the counts sum to `keys` and none exceeds x. */
  const probabilityAtMost = (x: number): number => {
    // Model the nodes' key counts as independent negative binomial variables. Conditioned on their sum, they
    // have exactly the same joint distribution as the key counts on the ring.
    const mean = keys / n;
    let power = [(k / (k + mean)) ** k];
    for (let j = 1; j <= keys; j++) power.push((power[j - 1] * (k + j - 1) * mean) / (j * (k + mean)));
    power = power.map((probability, j) => (j > x ? 0 : probability));
    let all = power.map((_, j): number => (j === 0 ? 1 : 0));
    for (let left = n; left > 0; left = Math.floor(left / 2)) {
      if (left % 2 === 1) all = product(all, power);
      power = product(power, power);
    }
    return all[keys];
  };
  const whole = probabilityAtMost(keys);
  let sum = 0;
  for (let x = 0; x < keys; x++) sum += 1 - probabilityAtMost(x) / whole;
  return (sum * n) / keys;
}

/** Returns the ratio of the expected maximum load to the mean load. c = 0 means infinitely many keys. */
export function largestLoad(n: number, k: number, c: number): number {
  if (n === 1) return 1;
  if (c === 0) return largestGamma(n, k) / k;
  if (n * c < FEW_KEYS) return largestOfFew(n, k, Math.max(1, Math.round(n * c)));
  const any = (x: number): number => -Math.expm1(n * Math.log1p(-moreThan(x, k, c)));
  // Below `low`, P(max > x) is 1 to machine precision.
  let low = 0;
  while (any(2 * low + 1) > 1 - 1e-16) low = 2 * low + 1;
  // For a wide distribution, use the midpoint rule. The summand is smooth, so this loses almost no accuracy.
  const step = Math.max(1, Math.floor(Math.sqrt(c * (1 + c / k)) / 64));
  let sum = low;
  for (let x = low; ; x += step) {
    const p = any(x + (step - 1) / 2);
    sum += step * p;
    if (p < 1e-15 && x > c) return sum / c;
  }
}

/** With this many keys per node or more, the key count is treated as continuous. */
const MANY_KEYS = 2000;

/** Returns the p-quantile of one node's load, relative to the mean load. */
export function loadQuantile(n: number, k: number, c: number, p: number): number {
  if (n === 1) return 1;
  if (c > 0 && c < MANY_KEYS) return quantileOfKeys(n, k, Math.max(1, Math.round(n * c)), p);
  // Approximate the load by a beta distribution with the same variance. A finite number of keys adds
  // variance, which has the same effect as using fewer virtual nodes.
  const shape = c === 0 ? k : ((k * n + 1) / (1 + k / c) - 1) / n;
  const isBelow = (fraction: number): boolean => incompleteBeta(shape, shape * (n - 1), fraction) < p;
  return bisect(0, 1, isBelow, { steps: 200, relative: 1e-16 }).middle * n;
}

/**
 * Returns the p-quantile of one node's load, relative to the mean load, for a given total number of keys.
 * Sums the beta-binomial distribution outward from its mean.
 */
function quantileOfKeys(n: number, k: number, keys: number, p: number): number {
  const others = k * (n - 1);
  /** Returns P(x + 1)/P(x), where P(x) is the probability that a node has x keys. */
  const ratio = (x: number): number => ((keys - x) * (k + x)) / ((x + 1) * (others + keys - x - 1));
  const middle = Math.floor(keys / n);
  const weights = new Map([[middle, 1]]);
  let first = middle;
  let last = middle;
  let sum = 1;
  for (let at = 1; first > 0 && at > 1e-18 * sum; sum += at) {
    at /= ratio(--first);
    weights.set(first, at);
  }
  for (let at = 1; last < keys && at > 1e-18 * sum; sum += at) {
    at *= ratio(last++);
    weights.set(last, at);
  }
  let x = first;
  let upTo = weights.get(first) ?? 0;
  // Allow for rounding error when the cumulative probability equals p exactly.
  while (upTo < p * sum * (1 - 1e-12) && x < last) upTo += weights.get(++x) ?? 0;
  return (x * n) / keys;
}
