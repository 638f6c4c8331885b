/**
 * Piecewise Gauss–Legendre quadrature. An n-node rule is exact for polynomials up to degree 2n − 1.
 *
 * The nodes are the roots of the Legendre polynomial, found by Newton's method from Chebyshev starting points
 * (Abramowitz and Stegun 1964, 25.4.29).
 */

/** Quadrature nodes and weights on [0, 1]. */
export interface Rule {
  readonly nodes: Float64Array;
  readonly weights: Float64Array;
}

const known = new Map<number, Rule>();

/** Returns the n-node rule on [0, 1]. Rules are cached. */
export function gaussLegendre(n: number): Rule {
  const found = known.get(n);
  if (found !== undefined) return found;
  const rule = { nodes: new Float64Array(n), weights: new Float64Array(n) };
  for (let i = 0; i < n; i++) {
    let x = Math.cos((Math.PI * (i + 0.75)) / (n + 0.5));
    let slope = 1;
    for (let round = 0; round < 50; round++) {
      let before = 1;
      let value = x;
      for (let k = 2; k <= n; k++)
        [before, value] = [value, ((2 * k - 1) * x * value - (k - 1) * before) / k];
      slope = n === 1 ? 1 : (n * (before - x * value)) / (1 - x * x);
      const step = value / slope;
      x -= step;
      if (Math.abs(step) < 1e-16) break;
    }
    rule.nodes[n - 1 - i] = (1 + x) / 2;
    rule.weights[n - 1 - i] = 1 / ((1 - x * x) * slope * slope);
  }
  known.set(n, rule);
  return rule;
}

/**
 * Returns `low`, the `cuts` inside (low, high) in ascending order, and `high`. Merges points that differ only
 * by rounding error.
 */
export function pieces(low: number, high: number, cuts: readonly number[]): number[] {
  const inside = cuts.filter((cut) => cut > low && cut < high).sort((a, b) => a - b);
  const least = 1e-13 * Math.max(Math.abs(low), Math.abs(high));
  const kept = [low];
  for (const cut of inside) if (cut - kept[kept.length - 1] > least) kept.push(cut);
  if (high - kept[kept.length - 1] > least || kept.length === 1) kept.push(high);
  else kept[kept.length - 1] = high;
  return kept;
}

/** Integrates `f` over [low, high], using n nodes on each interval between `cuts`. */
export function integratePieces(
  f: (x: number) => number,
  low: number,
  high: number,
  cuts: readonly number[],
  n: number,
): number {
  if (!(high > low)) return 0;
  const { nodes, weights } = gaussLegendre(n);
  const ends = pieces(low, high, cuts);
  let sum = 0;
  for (let piece = 1; piece < ends.length; piece++) {
    const from = ends[piece - 1];
    const width = ends[piece] - from;
    for (let i = 0; i < n; i++) sum += width * weights[i] * f(from + width * nodes[i]);
  }
  return sum;
}
