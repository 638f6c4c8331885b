/**
 * The alias method: constant-time sampling from any finite distribution.
 *
 * Each of n cells is split between its own outcome and one other outcome, its alias. Source: Walker, ACM
 * Trans. Math. Software 3(3), 1977. The linear-time construction is from Vose, "A linear algorithm for
 * generating random numbers with a given distribution", IEEE Trans. Software Engineering 17(9), 1991.
 */
import { DomainError, show } from "../errors.ts";
import type { RandomStream } from "./random.ts";

/** Samples an index from 0 to n − 1 with the given weights, using one uniform random number per sample. */
export class AliasTable {
  readonly length: number;
  private readonly thresholds: Float64Array;
  private readonly aliases: Int32Array;

  /**
   * @param weights relative probabilities, which need not sum to 1
   * @throws DomainError if a weight is negative or not finite, or if all weights are 0
   */
  constructor(weights: ArrayLike<number>) {
    const n = weights.length;
    let sum = 0;
    for (let i = 0; i < n; i++) {
      if (!(weights[i] >= 0 && weights[i] < Number.POSITIVE_INFINITY))
        throw new DomainError(`AliasTable: weight must be >= 0 and finite, got ${show(weights[i])}`);
      sum += weights[i];
    }
    if (!(sum > 0)) throw new DomainError(`AliasTable: weights must not all be 0, got ${n} of them`);
    this.length = n;
    this.thresholds = Float64Array.from({ length: n }, (_, i) => (weights[i] * n) / sum);
    this.aliases = Int32Array.from({ length: n }, (_, i) => i);
    this.assignAliases();
  }

  /** Pairs each underfull cell (scaled weight below 1) with an overfull cell, which becomes its alias. */
  private assignAliases(): void {
    const { thresholds, aliases, length } = this;
    // One array holds both work lists: underfull cells at the front, overfull cells at the back.
    const cells = new Int32Array(length);
    let small = 0;
    let large = length;
    for (let i = 0; i < length; i++) {
      if (thresholds[i] < 1) cells[small++] = i;
      else cells[--large] = i;
    }
    while (small > 0 && large < length) {
      const less = cells[--small];
      const more = cells[large];
      aliases[less] = more;
      thresholds[more] -= 1 - thresholds[less];
      if (thresholds[more] < 1) {
        large++;
        cells[small++] = more;
      }
    }
    // Any remaining cell differs from 1 only by rounding error, so treat it as full.
    while (small > 0) thresholds[cells[--small]] = 1;
    while (large < length) thresholds[cells[large++]] = 1;
  }

  /** Returns a random index. */
  draw(stream: RandomStream): number {
    const u = stream.uniform() * this.length;
    const cell = Math.floor(u);
    return u - cell < this.thresholds[cell] ? cell : this.aliases[cell];
  }
}
