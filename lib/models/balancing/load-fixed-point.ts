/**
 * Solves ρ = a·(1 + g(ρ)), where a is the base load and g(ρ) is the extra load from retries or hedges.
 *
 * Because g is convex and increasing, Newton's method started from below never overshoots the smallest root.
 * A system that starts empty settles at that root.
 */

/**
 * Returns the smallest root below 1, or null if there is none.
 *
 * @param baseLoad utilization from first attempts alone, > 0
 * @param extra returns g(ρ), the extra attempts per request, and its derivative
 */
export function smallestLoad(
  baseLoad: number,
  extra: (rho: number) => readonly [number, number],
): number | null {
  if (baseLoad >= 1) return null;
  let rho = baseLoad;
  for (let i = 0; i < 10_000; i++) {
    const [added, slope] = extra(rho);
    const gap = baseLoad * (1 + added) - rho;
    if (gap <= 1e-16 * rho) return rho;
    // A root is a point where the curve a·(1 + g(ρ)) meets the diagonal. The curve is convex, so once its
    // slope reaches 1, it stays above the diagonal and there is no root.
    const fall = 1 - baseLoad * slope;
    if (fall <= 0) return null;
    const next = rho + gap / fall;
    if (!(next < 1)) return null;
    if (next === rho) return rho;
    rho = next;
  }
  return rho;
}
