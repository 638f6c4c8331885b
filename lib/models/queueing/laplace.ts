/**
 * The complement of a distribution's Laplace transform, 1 − E[e^(−sX)], computed without cancellation when it
 * is small.
 *
 * Families that have a closed form use it. For the others, s∫e^(−st)P(X > t)dt is integrated with the
 * substitution t = minimum + e^y and the trapezoidal rule in y. That rule converges geometrically for smooth
 * distributions (Takahasi and Mori 1974, "Double exponential formulas for numerical integration", §3). Tests
 * against closed forms show a relative error below 1e-10.
 */
import { type Distribution, type DistributionSpec, distributionFrom } from "../../core/distributions.ts";

/** Step size of the trapezoidal rule in y = ln t. */
const STEP = 1 / 32;
/**
 * Width of the integration range on the scale of ln t. The lower limit of integration lies this far below the
 * smaller of two values: the median and the upper limit of integration.
 */
const LOG_RANGE = 42;

function bySurvival(of: Distribution, s: number): number {
  const start = Math.max(0, of.minimum);
  // The integrand is zero beyond the distribution's maximum value, and negligible beyond t = 45/s.
  const last = Math.log(Math.min(of.maximum - start, 45 / s));
  const first = Math.min(last, Math.log(of.quantile(0.5) - start)) - LOG_RANGE;
  let sum = 0;
  for (let y = last; y > first; y -= STEP) {
    const t = Math.exp(y);
    sum += t * Math.exp(-s * t) * of.survival(start + t);
  }
  return -Math.expm1(-s * start) + s * Math.exp(-s * start) * sum * STEP;
}

const exponentialComplement = (mean: number, s: number): number => (s * mean) / (1 + s * mean);

/**
 * Returns 1 − E[e^(−sX)] for a nonnegative random variable X.
 *
 * @param s transform argument, in 1/s. Must be positive.
 */
export function laplaceComplement(spec: DistributionSpec, s: number): number {
  switch (spec.distribution) {
    case "deterministic":
      return -Math.expm1(-s * spec.value);
    case "exponential":
      return exponentialComplement(spec.mean, s);
    case "erlang":
      return -Math.expm1(-spec.shape * Math.log1p((s * spec.mean) / spec.shape));
    case "hyperexponential": {
      const total = spec.p.reduce((a, b) => a + b, 0);
      return spec.p.reduce((sum, p, i) => sum + (p / total) * exponentialComplement(spec.means[i], s), 0);
    }
    case "mixture": {
      const total = spec.parts.reduce((sum, part) => sum + part.weight, 0);
      return spec.parts.reduce((sum, part) => sum + (part.weight / total) * laplaceComplement(part.of, s), 0);
    }
    case "empirical": {
      const { values, weights } = spec;
      const total = weights === undefined ? values.length : weights.reduce((a, b) => a + b, 0);
      return values.reduce((sum, x, i) => sum - ((weights?.[i] ?? 1) / total) * Math.expm1(-s * x), 0);
    }
    case "scaled":
      return laplaceComplement(spec.of, s * spec.factor);
    case "shifted":
      // The shift may be negative, as long as the shifted distribution stays nonnegative.
      return -Math.expm1(-s * spec.by) + Math.exp(-s * spec.by) * laplaceComplement(spec.of, s);
    case "uniform": {
      const width = s * (spec.max - spec.min);
      const rest = width === 0 ? 1 : -Math.expm1(-width) / width;
      return -Math.expm1(-s * spec.min) + Math.exp(-s * spec.min) * (1 - rest);
    }
    default:
      return bySurvival(distributionFrom(spec), s);
  }
}
