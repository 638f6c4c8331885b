/**
 * Special functions for distributions and confidence intervals: gamma, beta, and Student's t. Also re-exports
 * the functions in `normal.ts`.
 *
 * The relative error is about 1e-14 in both tails. Existing libraries fall short: simple-statistics tabulates
 * the normal CDF in steps of 0.01 and lacks Student's t, and mathjs lacks the inverses and the incomplete
 * beta function.
 *
 * Each incomplete function is a prefactor times a series or a continued fraction. The prefactor uses the
 * saddle-point form of Loader (2000, "Fast and accurate computation of binomial probabilities"), because
 * subtracting log-gamma values loses precision at shapes around 10^6.
 */
import { DomainError, show } from "../errors.ts";
import { normalQuantile, normalSurvival } from "./normal.ts";

export {
  millsRatio,
  normalCdf,
  normalDensity,
  normalQuantile,
  normalSurvival,
} from "./normal.ts";

const HALF_LOG_TWO_PI = 0.9189385332046728;
const INVERSE_SQRT_TWO_PI = 0.3989422804014327;
/** Relative size at which a series is truncated: half an ulp. */
const EPSILON = 1.1e-16;
/** A continued fraction has converged once its next factor is this close to 1. */
const CONVERGED = 1e-15;
/** Replaces a zero denominator in Lentz's method. */
const TINY = 1e-300;
/**
 * Degrees of freedom from which Student's t is computed as a normal distribution with a first-order
 * correction. With this many degrees of freedom or more, that approximation is exact to double precision.
 */
const NEARLY_NORMAL = 1e10;

function throwOutOfRange(where: string, name: string, rule: string, value: number): never {
  throw new DomainError(`${where}: ${name} must be ${rule}, got ${show(value)}`);
}

function checkProbability(where: string, p: number): void {
  if (!(p >= 0 && p <= 1)) throwOutOfRange(where, "p", ">= 0 and <= 1", p);
}

function checkPositive(where: string, name: string, value: number): void {
  if (!(value > 0) || value === Number.POSITIVE_INFINITY)
    throwOutOfRange(where, name, "> 0 and finite", value);
}

/** Returns the error of Stirling's formula, log Γ(a+1) − [(a+½) log a − a + ½ log 2π], for a > 0. */
function stirlingError(a: number): number {
  let sum = 0;
  let x = a;
  // Use δ(x) − δ(x+1) = (x+½) log(1+1/x) − 1 to shift x up until six terms of the asymptotic series suffice.
  while (x < 16) {
    sum += (x + 0.5) * Math.log1p(1 / x) - 1;
    x += 1;
  }
  const y = 1 / (x * x);
  const series =
    1 / 12 - y * (1 / 360 - y * (1 / 1260 - y * (1 / 1680 - y * (1 / 1188 - (y * 691) / 360360))));
  return sum + series / x;
}

/** Returns x log(x/m) + m − x, avoiding cancellation near x = m (Loader 2000, section 4). */
function deviance(x: number, m: number): number {
  if (Math.abs(x - m) >= 0.1 * (x + m)) return x * Math.log(x / m) + m - x;
  const v = (x - m) / (x + m);
  const square = v * v;
  let sum = (x - m) * v;
  let power = 2 * x * v;
  for (let j = 3; ; j += 2) {
    power *= square;
    const next = sum + power / j;
    if (next === sum) return sum;
    sum = next;
  }
}

/**
 * Returns the natural logarithm of the gamma function for x > 0.
 *
 * The absolute or relative error is below 1e-15. Uses Stirling's series after shifting the argument up
 * (Abramowitz & Stegun 1964, 6.1.41 and 6.1.15).
 *
 * @throws DomainError if `x` is not positive and finite
 */
export function logGamma(x: number): number {
  checkPositive("logGamma", "x", x);
  return stirlingError(x) + (x - 0.5) * Math.log(x) - x + HALF_LOG_TWO_PI;
}

/** Returns x^a e^−x / Γ(a), for a > 0 and x > 0. */
function gammaPrefactor(a: number, x: number): number {
  return Math.sqrt(a) * INVERSE_SQRT_TWO_PI * Math.exp(-stirlingError(a) - deviance(a, x));
}

/** Computes P(a, x) for x < a + 1 from its power series (Abramowitz & Stegun 6.5.29). */
function gammaSeries(a: number, x: number): number {
  let term = 1 / a;
  let sum = term;
  for (let n = a + 1; term > sum * EPSILON; n++) {
    term *= x / n;
    sum += term;
  }
  return gammaPrefactor(a, x) * sum;
}

/**
 * Computes Q(a, x) for x ≥ a + 1 from its continued fraction (Abramowitz & Stegun 6.5.31), using the modified
 * Lentz method.
 */
function gammaFraction(a: number, x: number): number {
  let b = x + 1 - a;
  let c = 1 / TINY;
  let d = 1 / b;
  let fraction = d;
  for (let n = 1; ; n++) {
    const numerator = -n * (n - a);
    b += 2;
    d = numerator * d + b;
    if (Math.abs(d) < TINY) d = TINY;
    c = b + numerator / c;
    if (Math.abs(c) < TINY) c = TINY;
    d = 1 / d;
    const factor = d * c;
    fraction *= factor;
    if (!(Math.abs(factor - 1) > CONVERGED)) return gammaPrefactor(a, x) * fraction;
  }
}

function checkGamma(where: string, a: number, x: number): void {
  checkPositive(where, "a", a);
  if (!(x >= 0)) throwOutOfRange(where, "x", ">= 0", x);
}

/**
 * Returns the regularized lower incomplete gamma function, P(a, x).
 *
 * This is the CDF of a gamma distribution with shape `a` and scale 1.
 *
 * @throws DomainError if `a` is not positive or `x` is negative
 */
export function incompleteGammaP(a: number, x: number): number {
  checkGamma("incompleteGammaP", a, x);
  if (x === 0) return 0;
  if (x === Number.POSITIVE_INFINITY) return 1;
  return x < a + 1 ? gammaSeries(a, x) : 1 - gammaFraction(a, x);
}

/**
 * Returns the regularized upper incomplete gamma function, Q(a, x) = 1 − P(a, x).
 *
 * It is accurate even for very small results.
 *
 * @throws DomainError if `a` is not positive or `x` is negative
 */
export function incompleteGammaQ(a: number, x: number): number {
  checkGamma("incompleteGammaQ", a, x);
  if (x === 0) return 1;
  if (x === Number.POSITIVE_INFINITY) return 0;
  return x < a + 1 ? 1 - gammaSeries(a, x) : gammaFraction(a, x);
}

/** Returns x^a y^b / B(a, b), where y = 1 − x and all arguments are positive (Loader 2000, binomial form). */
function betaPrefactor(a: number, b: number, x: number, y: number): number {
  const n = a + b;
  const exponent =
    stirlingError(n) - stirlingError(a) - stirlingError(b) - deviance(a, n * x) - deviance(b, n * y);
  return Math.sqrt((a * b) / n) * INVERSE_SQRT_TWO_PI * Math.exp(exponent);
}

/**
 * Computes I_x(a, b) for x below the mean, using the continued fraction of DiDonato & Morris (1992, ACM TOMS
 * 18(3), section 3). This fraction has only positive terms. The fraction in Abramowitz & Stegun 26.5.8 has
 * terms that cancel if a and b differ greatly.
 */
function betaFraction(a: number, b: number, x: number, y: number): number {
  const lead = a * y - b * x + 1;
  let fraction = (a * lead) / (a + 1);
  let c = fraction;
  let d = 0;
  for (let m = 1; ; m++) {
    const k = a + 2 * m - 1;
    const step = (m * (b - m) * x) / k;
    const numerator = (((a + m - 1) * (a + b + m - 1)) / k) * x * step;
    const denominator = m + step + ((a + m) * (lead + m * (2 - x))) / (k + 2);
    d = 1 / (denominator + numerator * d);
    c = denominator + numerator / c;
    fraction *= c * d;
    if (!(Math.abs(c * d - 1) > CONVERGED)) return betaPrefactor(a, b, x, y) / fraction;
  }
}

/** Computes I_x(a, b). Takes both x and y = 1 − x so that neither tail loses precision. */
function betaRatio(a: number, b: number, x: number, y: number): number {
  if (x <= 0) return 0;
  if (y <= 0) return 1;
  return x < (a + 1) / (a + b + 2) ? betaFraction(a, b, x, y) : 1 - betaFraction(b, a, y, x);
}

/**
 * Returns the regularized incomplete beta function, I_x(a, b), which is the CDF of the beta distribution.
 *
 * @throws DomainError if `a` or `b` is not positive, or `x` is outside [0, 1]
 */
export function incompleteBeta(a: number, b: number, x: number): number {
  checkPositive("incompleteBeta", "a", a);
  checkPositive("incompleteBeta", "b", b);
  if (!(x >= 0 && x <= 1)) throwOutOfRange("incompleteBeta", "x", ">= 0 and <= 1", x);
  return betaRatio(a, b, x, 1 - x);
}

function checkDegreesOfFreedom(where: string, df: number): void {
  if (!(df > 0)) throwOutOfRange(where, "df", "> 0", df);
}

/** Beyond this t, P(T > t) equals its power-law asymptote to double precision, and t² risks overflow. */
const ASYMPTOTIC_T = 1e100;

/**
 * Returns log c, where c t^−df is the asymptote of P(T > t) for large t. The asymptote equals x^(df/2) / (df
 * B(df/2, ½)) with x = df/t².
 */
function logFarConstant(df: number): number {
  const logBeta = logGamma(0.5 * df) + 0.5 * Math.log(Math.PI) - logGamma(0.5 * df + 0.5);
  return (0.5 * df - 1) * Math.log(df) - logBeta;
}

/** Returns P(T > t) for t ≥ 0. */
function studentTail(t: number, df: number): number {
  if (df >= NEARLY_NORMAL) return normalSurvival(t < 100 ? t - (t * t * t + t) / (4 * df) : t);
  if (t > ASYMPTOTIC_T) return Math.exp(logFarConstant(df) - df * Math.log(t));
  const square = t * t;
  return 0.5 * betaRatio(0.5 * df, 0.5, df / (df + square), square / (df + square));
}

/** Returns P(0 < T < t) for t ≥ 0. */
function studentCenter(t: number, df: number): number {
  const square = t * t;
  return 0.5 * betaRatio(0.5, 0.5 * df, square / (df + square), df / (df + square));
}

/** Returns t times the density at t > 0, which is the derivative of the CDF with respect to log t. */
function studentSlope(t: number, df: number): number {
  const square = t * t;
  return betaPrefactor(0.5 * df, 0.5, df / (df + square), square / (df + square));
}

/**
 * Returns the CDF of Student's t distribution.
 *
 * @param df degrees of freedom. May be fractional, or Infinity for the normal distribution.
 * @throws DomainError if `df` is not positive or `t` is NaN
 * @example
 * studentCdf(1, 1); // => 0.75
 */
export function studentCdf(t: number, df: number): number {
  checkDegreesOfFreedom("studentCdf", df);
  if (Number.isNaN(t)) throwOutOfRange("studentCdf", "t", "a number", t);
  return t < 0 ? studentTail(-t, df) : 1 - studentTail(t, df);
}

/**
 * Solves P(T > t) = q for q < ¼ with Newton's method in log-log space.
 *
 * The tail is concave there, so the first step from the normal quantile overshoots and later steps converge
 * from above. The power-law asymptote is an upper bound on t.
 */
function studentFarQuantile(q: number, df: number): number {
  const asymptote = Math.exp((logFarConstant(df) - Math.log(q)) / df);
  if (asymptote > ASYMPTOTIC_T) return asymptote;
  let t = -normalQuantile(q);
  for (let round = 0; round < 60; round++) {
    const tail = studentTail(t, df);
    const step = (Math.log(tail / q) * tail) / studentSlope(t, df);
    t = Math.min(t * Math.exp(step), asymptote);
    if (Math.abs(step) < 1e-9) break;
  }
  return t;
}

/**
 * Solves P(0 < T < t) = p for p ≤ ¼. Newton's method converges from below, as the log-log curve is concave.
 */
function studentNearQuantile(p: number, df: number): number {
  let t = p * Math.sqrt(df * Math.PI) * Math.exp(logGamma(0.5 * df) - logGamma(0.5 * df + 0.5));
  for (let round = 0; round < 60; round++) {
    const center = studentCenter(t, df);
    const step = (Math.log(p / center) * center) / studentSlope(t, df);
    t *= Math.exp(step);
    if (Math.abs(step) < 1e-9) break;
  }
  return t;
}

/**
 * Returns the quantile of Student's t distribution: the t for which P(T ≤ t) = p.
 *
 * The relative error is about 1e-14 in the center and in both tails. For a two-sided 95% confidence interval
 * over n means, use `studentQuantile(0.975, n - 1)`.
 *
 * @returns −Infinity for p = 0 and Infinity for p = 1
 * @throws DomainError if `p` is outside [0, 1] or `df` is not positive
 * @example
 * studentQuantile(0.975, 10); // => 2.228138851986275
 */
export function studentQuantile(p: number, df: number): number {
  checkProbability("studentQuantile", p);
  checkDegreesOfFreedom("studentQuantile", df);
  if (p === 0) return Number.NEGATIVE_INFINITY;
  if (p === 1) return Number.POSITIVE_INFINITY;
  if (p === 0.5) return 0;
  const q = p < 0.5 ? p : 1 - p;
  const sign = p < 0.5 ? -1 : 1;
  if (df >= NEARLY_NORMAL) {
    const z = -normalQuantile(q);
    return sign * (z + (z * z * z + z) / (4 * df));
  }
  return sign * (q < 0.25 ? studentFarQuantile(q, df) : studentNearQuantile(0.5 - q, df));
}
