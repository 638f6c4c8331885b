/**
 * Order statistics of independent delays, computed by quadrature on the exact distributions.
 *
 * The k-th smallest of m delays exceeds t if fewer than k delays have ended by time t. Integrating that
 * probability over t from 0 gives the mean of the k-th smallest delay. The integration is adaptive
 * (Gauss–Kronrod 7/15, as in QUADPACK) between quantiles of the delays. Past the last quantile, the step
 * doubles until the remainder is negligible, which also handles power-law tails.
 */
import { type Distribution, distributionFrom } from "../../../core/distributions.ts";
import { incompleteBeta } from "../../../core/math/special.ts";

const KRONROD = [
  [0.9914553711208126, 0.02293532201052922, 0],
  [0.9491079123427585, 0.06309209262997854, 0.1294849661688697],
  [0.8648644233597691, 0.1047900103222502, 0],
  [0.7415311855993945, 0.1406532597159271, 0.2797053914892767],
  [0.5860872354676911, 0.1690047266392679, 0],
  [0.4058451513773972, 0.1903505780647854, 0.3818300505051189],
  [0.2077849550078985, 0.2044329400752989, 0],
] as const;
const CENTRE = [0.2094821410847278, 0.4179591836734694] as const;
/** Quantiles used as integration breakpoints. The probability beyond the last one is 1e-12. */
const LEVELS = [
  1e-9,
  1e-6,
  0.001,
  0.01,
  0.1,
  0.3,
  0.5,
  0.7,
  0.9,
  0.99,
  0.999,
  0.9999,
  1 - 1e-6,
  1 - 1e-8,
  1 - 1e-10,
  1 - 1e-12,
];

function panel(f: (t: number) => number, low: number, high: number): readonly [number, number] {
  const half = (high - low) / 2;
  const middle = (low + high) / 2;
  const centre = f(middle);
  let fine = CENTRE[0] * centre;
  let coarse = CENTRE[1] * centre;
  for (const [x, k, g] of KRONROD) {
    const pair = f(middle - half * x) + f(middle + half * x);
    fine += k * pair;
    coarse += g * pair;
  }
  return [fine * half, Math.abs(fine - coarse) * half];
}

/**
 * Integrates `f` over [low, high] to an absolute tolerance. `f` may be discontinuous, at the cost of extra
 * bisections.
 */
function integrate(
  f: (t: number) => number,
  low: number,
  high: number,
  tolerance: number,
  depth = 44,
): number {
  const [value, error] = panel(f, low, high);
  if (error <= tolerance || depth === 0) return value;
  const middle = (low + high) / 2;
  // Give each half of the interval the full tolerance. The error at a discontinuity shrinks only as fast as
  // the interval does, so a tolerance that was also halved might never be met.
  return integrate(f, low, middle, tolerance, depth - 1) + integrate(f, middle, high, tolerance, depth - 1);
}

/** Returns the probability that the k-th smallest of `delays` exceeds `t`. */
export function laterThan(delays: readonly Distribution[], k: number, t: number): number {
  const m = delays.length;
  if (delays.every((delay) => delay === delays[0])) {
    const late = delays[0].survival(t);
    return late <= 0 ? 0 : late >= 1 ? 1 : incompleteBeta(m - k + 1, k, late);
  }
  // Entry r is the probability that exactly r delays have ended by time `t`. All terms are positive, so no
  // precision is lost to cancellation.
  const chances = new Float64Array(k);
  chances[0] = 1;
  for (const delay of delays) {
    const inside = delay.cdf(t);
    const late = delay.survival(t);
    for (let r = k - 1; r >= 1; r--) chances[r] = chances[r] * late + chances[r - 1] * inside;
    chances[0] *= late;
  }
  return Math.min(
    1,
    chances.reduce((sum, p) => sum + p, 0),
  );
}

/**
 * Returns the points at which a delay's CDF may jump or bend. These are the bounds and quantiles of the delay
 * and of each of its mixture components. Integrals are split at these points, because quadrature would miss a
 * jump or kink between the edge of an interval and the nearest sample point.
 */
function breakpoints(delay: Distribution): number[] {
  const { spec } = delay;
  switch (spec.distribution) {
    case "mixture":
      return spec.parts.flatMap((part) => breakpoints(distributionFrom(part.of)));
    case "shifted":
      return breakpoints(distributionFrom(spec.of)).map((t) => t + spec.by);
    case "scaled":
      return breakpoints(distributionFrom(spec.of)).map((t) => t * spec.factor);
    case "deterministic":
      return [delay.minimum];
    default:
      return [delay.minimum, ...LEVELS.map((p) => delay.quantile(p)), delay.maximum].filter(Number.isFinite);
  }
}

/**
 * Returns the mean of the k-th smallest of independent, non-negative delays, to about 1e-10 relative error.
 */
export function kthMean(delays: readonly Distribution[], k: number): number {
  const f = (t: number): number => laterThan(delays, k, t);
  const kinds = [...new Set(delays)];
  const first = Math.min(...kinds.map((delay) => delay.minimum));
  const end = Math.max(...kinds.map((delay) => delay.maximum));
  const knots = kinds.flatMap(breakpoints).sort((a, b) => a - b);
  const tolerance = 1e-13 * Math.max(...kinds.map((delay) => delay.quantile(0.999)));
  let mean = first;
  let at = first;
  for (const knot of knots) {
    if (knot > at) mean += integrate(f, at, knot, tolerance);
    at = Math.max(at, knot);
  }
  // Integrate the tail beyond the last breakpoint. It contributes only if a delay distribution is unbounded.
  let step = at > 0 ? at - first || at : 1;
  for (let i = 0; i < 600 && at < end; i++) {
    const piece = integrate(f, at, at + step, tolerance);
    mean += piece;
    at += step;
    step *= 2;
    if (piece <= 1e-14 * mean && f(at) * at <= 1e-12 * mean) break;
  }
  return mean;
}

/** Returns the p-quantile of the k-th smallest of independent delays, by bisection on its exact CDF. */
export function kthQuantile(delays: readonly Distribution[], k: number, p: number): number {
  let low = Math.min(...delays.map((delay) => delay.minimum));
  let high = Math.max(...delays.map((delay) => delay.quantile(p)));
  if (p === 0) return low;
  // The quantile of an order statistic can exceed that of every single delay, so double `high` until it
  // brackets the result.
  for (let i = 0; i < 200 && laterThan(delays, k, high) > 1 - p; i++) high = low + 2 * (high - low || 1e-9);
  for (let i = 0; i < 200; i++) {
    const middle = (low + high) / 2;
    if (middle <= low || middle >= high) break;
    if (laterThan(delays, k, middle) > 1 - p) low = middle;
    else high = middle;
  }
  return high;
}
