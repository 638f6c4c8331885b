/** Least squares for a few unknowns, fast enough to try thousands of sets of terms. */
import { Memo } from "../../core/collections/memo.ts";

export interface Fit {
  readonly factors: readonly number[];
  /** Sum of the squared, weighted residuals. */
  readonly error: number;
}

/** The augmented matrix of the normal equations, row by row. All fits reuse it. */
let rows = new Float64Array(0);

const NONE: readonly number[] = [];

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

  /**
   * Solves the normal equations for the chosen columns. Returns null if they are linearly dependent.
   *
   * @param plain further columns, whose factors are 1
   */
  fit(chosen: readonly number[], plain: readonly number[] = NONE): Fit | null {
    const size = chosen.length;
    const width = size + 1;
    if (rows.length < size * width) rows = new Float64Array(size * width);
    for (let row = 0; row < size; row++) {
      for (let at = 0; at < size; at++) rows[row * width + at] = this.gram[chosen[row]][chosen[at]];
      rows[row * width + size] = this.momentOf(chosen[row], plain);
    }
    for (let pivot = 0; pivot < size; pivot++) {
      const lead = rows[pivot * width + pivot];
      if (!(lead > 1e-11 * this.gram[chosen[pivot]][chosen[pivot]])) return null;
      for (let row = 0; row < size; row++) {
        if (row === pivot) continue;
        const ratio = rows[row * width + pivot] / lead;
        for (let at = pivot; at <= size; at++) rows[row * width + at] -= ratio * rows[pivot * width + at];
      }
    }
    const factors: number[] = [];
    let explained = 0;
    for (let row = 0; row < size; row++) {
      factors.push(rows[row * width + size] / rows[row * width + row]);
      explained += factors[row] * this.momentOf(chosen[row], plain);
    }
    for (const column of plain) explained += this.moments[column] + this.momentOf(column, plain);
    return { factors, error: Math.max(0, this.total - explained) };
  }

  /** Returns the inner product of a column with the values less the plain columns. */
  private momentOf(column: number, plain: readonly number[]): number {
    let moment = this.moments[column];
    for (const other of plain) moment -= this.gram[column][other];
    return moment;
  }
}

type Subsets = readonly (readonly number[])[];
const knownSubsets = new Memo<Subsets>(16);

/** Lists every set of `size` indexes below `count`, in ascending order. */
export function subsets(count: number, size: number): Subsets {
  if (size === 0) return [[]];
  return knownSubsets.get(`${count} ${size}`, () =>
    subsets(count, size - 1).flatMap((start) => {
      const next = (start.at(-1) ?? -1) + 1;
      return Array.from({ length: count - next }, (_, i) => [...start, next + i]);
    }),
  );
}
