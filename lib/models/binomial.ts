/** Returns the binomial coefficient C(n, k), or 0 if k > n. */
export function binomial(n: number, k: number): number {
  let ways = 1;
  for (let i = 0; i < k; i++) ways *= Math.max(0, n - i) / (k - i);
  return ways;
}
