/**
 * Approximates a lognormal distribution by a mixture of Erlang distributions. Some queueing models need a
 * closed-form Laplace transform, which the lognormal lacks.
 *
 * The logarithm of an Erlang variable with many phases is nearly normal, and a normal distribution is a
 * mixture of narrower normals with normally distributed centers. The mixture matches the lognormal's mean and
 * variance. Tests against simulation show that the resulting M/G/1 quantiles are within 2%.
 */
import type { Phases } from "./mg1-wait.ts";

/**
 * The variance of the whole lognormal distribution divided by the variance of one Erlang component of the
 * mixture. Both variances are taken on the log scale.
 */
const VARIANCE_RATIO = 16;
/**
 * On the log scale, the centers of the mixture's components extend this many standard deviations to each side
 * of the mean. Adjacent centers are at most one component's width apart.
 */
const HALF_RANGE = 6;

/**
 * Returns an Erlang mixture that approximates a lognormal distribution.
 *
 * @param scv squared coefficient of variation, > 0
 */
export function lognormalPhases(mean: number, scv: number): Phases[] {
  const variance = Math.log1p(scv);
  const shape = Math.ceil(VARIANCE_RATIO / variance);
  const spread = Math.sqrt(variance - Math.log1p(1 / shape));
  const steps = Math.ceil(2 * HALF_RANGE * spread * Math.sqrt(shape));
  const parts = Array.from({ length: steps + 1 }, (_, i) => {
    const z = HALF_RANGE * ((2 * i) / steps - 1);
    return { weight: Math.exp((-z * z) / 2), mean: Math.exp(spread * z) };
  });
  const total = parts.reduce((sum, { weight }) => sum + weight, 0);
  const size = parts.reduce((sum, part) => sum + part.weight * part.mean, 0) / total;
  return parts.map((part) => ({ weight: part.weight / total, shape, mean: (part.mean / size) * mean }));
}
