/** The rank of a quantile, shared by sorted samples and histograms so that they agree. */

/**
 * Returns the 1-based rank of the p-quantile among n values: the smallest k with k/n >= p, or 1 for p = 0
 * (Hyndman and Fan, The American Statistician 50(4), 1996, definition 1).
 *
 * If p·n is within rounding error of an integer, that integer is used. For example, 0.07 · 100 is
 * 7.000000000000001 in floating point, but the 7% quantile of 100 values is the 7th.
 */
export function quantileRank(p: number, n: number): number {
  const exact = p * n;
  const near = Math.round(exact);
  const k = Math.abs(exact - near) <= exact * 2 ** -51 ? near : Math.ceil(exact);
  return Math.min(Math.max(k, 1), n);
}
