/**
 * Approximates the waiting time at a single server by a point mass at 0 plus a gamma distribution, matching
 * two moments.
 *
 * The Pollaczek–Khinchine formulas give E[W²] = 2·E[W]² + λE[S³]/(3(1 − ρ)). With S* = E[S³]/E[S²], the size
 * of the typical job that an arrival waits for, the second term is ⅔·E[W]·S*. The result is exact for M/M/1.
 * For M/D/1, tests show that the 99th percentile is within 2% for 0.2 ≤ ρ ≤ 0.95.
 */
import { incompleteGammaP, logGamma, normalQuantile } from "../../core/math/special.ts";

/**
 * Returns the p-quantile of a gamma distribution with mean 1. Newton's method starts from the Wilson–Hilferty
 * approximation (1931) and falls back to bisection if a step would leave the bracket.
 */
export function gammaQuantile(shape: number, p: number): number {
  if (p <= 0) return 0;
  const z = normalQuantile(p);
  const scale = Math.exp(shape * Math.log(shape) - logGamma(shape));
  let low = 0;
  let high = Number.POSITIVE_INFINITY;
  let x = Math.max(1e-3, (1 - 1 / (9 * shape) + z / (3 * Math.sqrt(shape))) ** 3);
  for (let i = 0; i < 200; i++) {
    const above = incompleteGammaP(shape, shape * x) - p;
    if (above > 0) high = x;
    else low = x;
    const density = scale * x ** (shape - 1) * Math.exp(-shape * x);
    const step = x - above / density;
    const next =
      step > low && step < high ? step : high === Number.POSITIVE_INFINITY ? 2 * x : (low + high) / 2;
    if (Math.abs(next - x) <= 1e-10 * x) return next;
    x = next;
  }
  return x;
}

/** Returns the gamma shape parameter of the wait, given that the wait is nonzero. */
export function waitShape(mean: number, busy: number, typicalJob: number): number {
  const scv = 2 * busy + ((2 / 3) * typicalJob * busy) / mean - 1;
  return 1 / Math.min(4, Math.max(0.05, scv));
}

/**
 * Returns the p-quantile of the wait. It takes the mean wait, the probability of waiting (`busy`), and the
 * size of the typical job that an arrival waits for, E[S³]/E[S²].
 */
export function waitQuantile(p: number, mean: number, busy: number, typicalJob: number): number {
  if (mean === 0 || p <= 1 - busy) return 0;
  return (mean / busy) * gammaQuantile(waitShape(mean, busy, typicalJob), 1 - (1 - p) / busy);
}
