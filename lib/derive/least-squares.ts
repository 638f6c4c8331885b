/** Least squares for a few unknowns, fast enough to try thousands of sets of terms. */

export interface Fit {
  readonly factors: readonly number[];
  /** Sum of the squared, weighted residuals. */
  readonly error: number;
}

/** Fits subsets of fixed columns to one list of values. Inner products are computed once. */
export class SubsetFits {
  private readonly gram: readonly (readonly number[])[];
  private readonly moments: readonly number[];
  private readonly total: number;

  /** @param weights the factor on each value's residual */
  constructor(
    columns: readonly (readonly number[])[],
    values: readonly number[],
    weights: readonly number[],
  ) {
    const dot = (a: readonly number[], b: readonly number[]): number =>
      weights.reduce((sum, weight, i) => sum + weight * weight * a[i] * b[i], 0);
    this.gram = columns.map((a) => columns.map((b) => dot(a, b)));
    this.moments = columns.map((column) => dot(column, values));
    this.total = dot(values, values);
  }

  /** Solves the normal equations for the chosen columns. Returns null if they are linearly dependent. */
  fit(chosen: readonly number[]): Fit | null {
    const size = chosen.length;
    const rows = chosen.map((i) => [...chosen.map((j) => this.gram[i][j]), this.moments[i]]);
    for (let pivot = 0; pivot < size; pivot++) {
      const lead = rows[pivot][pivot];
      if (!(lead > 1e-11 * this.gram[chosen[pivot]][chosen[pivot]])) return null;
      for (let row = 0; row < size; row++) {
        if (row === pivot) continue;
        const ratio = rows[row][pivot] / lead;
        for (let at = pivot; at <= size; at++) rows[row][at] -= ratio * rows[pivot][at];
      }
    }
    const factors = rows.map((row, i) => row[size] / row[i]);
    const explained = factors.reduce((sum, factor, i) => sum + factor * this.moments[chosen[i]], 0);
    return { factors, error: Math.max(0, this.total - explained) };
  }
}

/** Yields every set of `size` indexes below `count`, in ascending order. */
export function* subsets(count: number, size: number, from = 0): Generator<number[]> {
  if (size === 0) yield [];
  else
    for (let first = from; first <= count - size; first++)
      for (const rest of subsets(count, size - 1, first + 1)) yield [first, ...rest];
}
