/**
 * Finds quantiles by bisection, for distributions whose inverse CDF has no closed form.
 *
 * Positive doubles sort like their bit patterns, so bisecting the bit pattern finds the smallest double with
 * CDF ≥ p in at most 64 steps. This works at any scale, handles point masses and flat regions, and needs no
 * derivative.
 */

const view = new DataView(new ArrayBuffer(8));
const SIGN = 1n << 63n;

/** Returns the position of `x` in the sorted sequence of all doubles. */
function rank(x: number): bigint {
  view.setFloat64(0, x === 0 ? 0 : x);
  const bits = view.getBigInt64(0);
  return bits < 0n ? -(bits + SIGN) : bits;
}

function atRank(position: bigint): number {
  view.setBigInt64(0, position < 0n ? -position - SIGN : position);
  return view.getFloat64(0);
}

/**
 * Returns the smallest double x in [low, high] with P(X ≤ x) ≥ p, or `high` if there is none.
 *
 * Above the median, the search evaluates the survival function, which is more precise there than the CDF.
 */
export function solveQuantile(
  distribution: { cdf(x: number): number; survival(x: number): number },
  p: number,
  low: number,
  high: number,
): number {
  const q = 1 - p;
  let below = rank(low) - 1n;
  let reached = rank(high);
  while (reached - below > 1n) {
    const middle = (below + reached) >> 1n;
    const x = atRank(middle);
    const enough = p < 0.5 ? distribution.cdf(x) >= p : distribution.survival(x) <= q;
    if (enough) reached = middle;
    else below = middle;
  }
  return atRank(reached);
}
