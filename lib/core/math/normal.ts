/**
 * The normal distribution, accurate to a few ulps in both tails.
 *
 * A series covers the center, and a continued fraction covers the tails. Both methods compute the ratio of a
 * probability to the density φ, so a large exponent appears only in the density. That exponent is split into
 * two parts to preserve precision.
 */
import { DomainError, show } from "../errors.ts";

const INVERSE_SQRT_TWO_PI = 0.3989422804014327;
/** Relative size at which a series is truncated: half an ulp. */
const EPSILON = 1.1e-16;

/**
 * Returns e^−(factor·x²). Splits x² into an exact part and a small remainder so that the error does not grow
 * with x.
 */
function expMinusSquare(x: number, factor: number): number {
  const head = Math.round(x * 16) / 16;
  return Math.exp(-factor * head * head) * Math.exp(-factor * (x - head) * (x + head));
}

/**
 * The value of x at which the computation switches from the series to the continued fraction. By this point,
 * the series has lost one digit of precision.
 */
const TAIL_FROM = 2;
/** Beyond this point, the tail probability underflows to 0. */
const NO_TAIL = 40;

/** Returns (Φ(x) − ½)/φ(x) = x + x³/3 + x⁵/15 + … for |x| < 2 (Abramowitz & Stegun 26.2.11). */
function centralRatio(x: number): number {
  let term = x;
  let sum = x;
  for (let n = 3; Math.abs(term) > Math.abs(sum) * EPSILON; n += 2) {
    term *= (x * x) / n;
    sum += term;
  }
  return sum;
}

/** Returns (1 − Φ(x))/φ(x) = 1/(x + 1/(x + 2/(x + 3/(x + …)))) for x ≥ 2 (Abramowitz & Stegun 26.2.14). */
function tailRatio(x: number): number {
  // The error of the n-th convergent is about e^(−2x√n), so this many terms give full precision.
  let fraction = x;
  for (let n = Math.ceil(380 / (x * x)) + 8; n >= 1; n--) fraction = x + n / fraction;
  return 1 / fraction;
}

/**
 * Returns the Mills ratio of the standard normal distribution, (1 − Φ(x))/φ(x), for x ≥ −30.
 *
 * @throws DomainError if `x` is below −30 or NaN
 */
export function millsRatio(x: number): number {
  if (!(x >= -30)) throw new DomainError(`millsRatio: x must be >= -30, got ${show(x)}`);
  return x < TAIL_FROM ? normalSurvival(x) / normalDensity(x) : tailRatio(x);
}

/**
 * Returns the standard normal density φ(x).
 *
 * @example
 * normalDensity(0); // => 1 / Math.sqrt(2 * Math.PI)
 */
export function normalDensity(x: number): number {
  return Math.abs(x) > NO_TAIL ? 0 : INVERSE_SQRT_TWO_PI * expMinusSquare(x, 0.5);
}

/**
 * Returns the standard normal survival function, 1 − Φ(x), without losing precision in the upper tail.
 *
 * @example
 * normalSurvival(6); // => 9.865876450376981e-10
 */
export function normalSurvival(x: number): number {
  if (Number.isNaN(x)) return x;
  if (x >= TAIL_FROM) return x > NO_TAIL ? 0 : normalDensity(x) * tailRatio(x);
  return x > -TAIL_FROM ? 0.5 - normalDensity(x) * centralRatio(x) : 1 - normalSurvival(-x);
}

/**
 * Returns the standard normal CDF, Φ(x).
 *
 * The relative error is a few times 1e-15, even in the lower tail.
 *
 * @example
 * normalCdf(1.959963984540054); // => 0.975
 */
export function normalCdf(x: number): number {
  return normalSurvival(-x);
}

/**
 * Solves 1 − Φ(z) = q for 0 < q < ½. Starts from Abramowitz & Stegun 26.2.23 and refines with Halley's
 * method.
 */
function normalUpperQuantile(q: number): number {
  const t = Math.sqrt(-2 * Math.log(q));
  let z =
    t - (2.515517 + t * (0.802853 + t * 0.010328)) / (1 + t * (1.432788 + t * (0.189269 + t * 0.001308)));
  for (let round = 0; round < 8; round++) {
    const density = normalDensity(z);
    // Near q = ½, the central series is more precise than the survival function.
    const excess = q > 0.25 ? (0.5 - q) / density - centralRatio(z) : (normalSurvival(z) - q) / density;
    const step = excess / (1 - 0.5 * z * excess);
    z += step;
    if (Math.abs(step) < 1e-7 * z) break;
  }
  return z;
}

/**
 * Returns the standard normal quantile: the x for which Φ(x) = p.
 *
 * It is accurate to about 1e-15 in both tails.
 *
 * @returns −Infinity for p = 0 and Infinity for p = 1
 * @throws DomainError if `p` is outside [0, 1]
 * @example
 * normalQuantile(0.975); // => 1.959963984540054
 */
export function normalQuantile(p: number): number {
  if (!(p >= 0 && p <= 1)) throw new DomainError(`normalQuantile: p must be >= 0 and <= 1, got ${show(p)}`);
  if (p === 0) return Number.NEGATIVE_INFINITY;
  if (p === 1) return Number.POSITIVE_INFINITY;
  if (p === 0.5) return 0;
  return p < 0.5 ? -normalUpperQuantile(p) : normalUpperQuantile(1 - p);
}
