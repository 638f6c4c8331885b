/**
 * Generalized harmonic numbers, H(n, s) = Σ i^−s for i = 1 … n, which normalize the Zipf distribution.
 *
 * The first terms are summed directly and the rest with the Euler–Maclaurin formula (Abramowitz & Stegun
 * 1964, 23.1.30), so the cost does not grow with n. The relative error is below 1e-14 for s up to 20.
 */
import { DomainError, show } from "../errors.ts";

/** Number of terms that are summed directly. */
const DIRECT_TERMS = 64;
/**
 * Coefficients of the Euler–Maclaurin formula: B(2k)/(2k)! for k = 1 … 7, where B(n) is a Bernoulli number.
 */
const BERNOULLI = [
  1 / 12,
  -1 / 720,
  1 / 30240,
  -1 / 1209600,
  1 / 47900160,
  -691 / 1307674368000,
  1 / 74724249600,
];

/** Returns ∫ x^−s dx from a to b, in a form that avoids cancellation near s = 1. */
function powerIntegral(a: number, b: number, s: number): number {
  const exponent = (1 - s) * Math.log(b / a);
  const factor = exponent === 0 ? 1 : Math.expm1(exponent) / exponent;
  return a ** (1 - s) * factor * Math.log(b / a);
}

/**
 * Returns the generalized harmonic number H(n, s), the sum of i^−s for i from 1 to n.
 *
 * @throws DomainError if `n` is not an integer >= 0, or `s` is outside [0, 20]
 * @example
 * harmonicNumber(4, 1); // => 1 + 1 / 2 + 1 / 3 + 1 / 4
 * harmonicNumber(1e9, 0); // => 1e9
 */
export function harmonicNumber(n: number, s = 1): number {
  if (!Number.isSafeInteger(n) || n < 0)
    throw new DomainError(`harmonicNumber: n must be an integer >= 0, got ${show(n)}`);
  if (!(s >= 0 && s <= 20)) throw new DomainError(`harmonicNumber: s must be >= 0 and <= 20, got ${show(s)}`);
  const first = Math.min(n, DIRECT_TERMS);
  let sum = 0;
  for (let i = first; i >= 1; i--) sum += i ** -s;
  if (n === first) return sum;
  // Euler–Maclaurin for first < i ≤ n: the integral, an endpoint correction, and the odd-derivative terms.
  let rest = powerIntegral(first, n, s) + (n ** -s - first ** -s) / 2;
  let product = s;
  for (let k = 0; k < BERNOULLI.length; k++) {
    const power = -s - 2 * k - 1;
    rest += BERNOULLI[k] * product * (first ** power - n ** power);
    product *= (s + 2 * k + 1) * (s + 2 * k + 2);
  }
  return sum + rest;
}
