/**
 * A read-only, sparse form of a histogram. Its memory use and query time depend only on the number of
 * nonempty buckets.
 */
import { bucketOf, bucketsIn, type HistogramData, LEAST, lowerEdge } from "./histogram-buckets.ts";
import { quantileRank } from "./rank.ts";

export class BucketCounts {
  readonly count: number;
  /**
   * The nonempty buckets, in ascending order. `above[i]` is the number of values in `buckets[i]` and all
   * later buckets.
   */
  private readonly buckets: Int32Array;
  private readonly above: Float64Array;
  private readonly zeros: number;
  private readonly min: number;
  private readonly max: number;

  private constructor(buckets: Int32Array, counts: ArrayLike<number>, rest: ZerosAndExtremes) {
    const above = new Float64Array(buckets.length + 1);
    for (let i = buckets.length - 1; i >= 0; i--) above[i] = above[i + 1] + counts[i];
    this.buckets = buckets;
    this.above = above;
    this.zeros = rest.zeros;
    this.min = rest.min;
    this.max = rest.max;
    this.count = rest.zeros + above[0];
  }

  /**
   * Reads the output of `LatencyHistogram.toJSON`.
   *
   * @throws DomainError if the data is not a valid histogram
   */
  static fromJSON(data: HistogramData): BucketCounts {
    const { counts, zeros, min, max } = data;
    return new BucketCounts(bucketsIn(data), counts, {
      zeros,
      min: min ?? Number.POSITIVE_INFINITY,
      max: max ?? Number.NEGATIVE_INFINITY,
    });
  }

  /** Returns the sum of several histograms. */
  static merged(parts: readonly BucketCounts[]): BucketCounts {
    let first = Number.POSITIVE_INFINITY;
    let last = -1;
    let zeros = 0;
    let min = Number.POSITIVE_INFINITY;
    let max = Number.NEGATIVE_INFINITY;
    for (const part of parts) {
      const { buckets } = part;
      if (buckets.length > 0) {
        first = Math.min(first, buckets[0]);
        last = Math.max(last, buckets[buckets.length - 1]);
      }
      zeros += part.zeros;
      min = Math.min(min, part.min);
      max = Math.max(max, part.max);
    }
    const table = new Float64Array(last < 0 ? 0 : last - first + 1);
    let used = 0;
    for (const { buckets, above } of parts)
      for (let i = 0; i < buckets.length; i++) {
        const slot = buckets[i] - first;
        if (table[slot] === 0) used++;
        table[slot] += above[i] - above[i + 1];
      }
    const buckets = new Int32Array(used);
    const counts = new Float64Array(used);
    for (let slot = 0, i = 0; i < used; slot++) {
      if (table[slot] === 0) continue;
      buckets[i] = first + slot;
      counts[i++] = table[slot];
    }
    return new BucketCounts(buckets, counts, { zeros, min, max });
  }

  /** Implements `LatencyHistogram.quantileBounds`. The caller validates `p`. */
  quantileBounds(p: number): { readonly low: number; readonly high: number } {
    const { count, zeros, min, max, buckets, above } = this;
    const rank = quantileRank(p, count);
    if (rank === 1) return { low: min, high: min };
    if (rank === count) return { low: max, high: max };
    if (rank <= zeros) return { low: 0, high: 0 };
    // Find the first bucket whose cumulative count reaches the rank.
    let from = 0;
    let to = buckets.length - 1;
    while (from < to) {
      const middle = (from + to) >> 1;
      if (count - above[middle + 1] >= rank) to = middle;
      else from = middle + 1;
    }
    return {
      low: Math.max(lowerEdge(buckets[from]), min),
      high: Math.min(lowerEdge(buckets[from] + 1), max),
    };
  }

  /** Returns the midpoint of `quantileBounds(p)`. */
  quantile(p: number): number {
    const { low, high } = this.quantileBounds(p);
    return low + (high - low) / 2;
  }

  /** Implements `LatencyHistogram.fractionAbove`. */
  fractionAbove(x: number): number {
    const { count, zeros, min, max, buckets, above } = this;
    if (x < min) return 1;
    if (x >= max) return 0;
    if (x < LEAST) return (count - zeros) / count;
    const bucket = bucketOf(x);
    // Find the first nonempty bucket above the one that contains x.
    let from = 0;
    let to = buckets.length;
    while (from < to) {
      const middle = (from + to) >> 1;
      if (buckets[middle] > bucket) to = middle;
      else from = middle + 1;
    }
    let values = above[from];
    if (from > 0 && buckets[from - 1] === bucket) {
      const low = Math.max(lowerEdge(bucket), min);
      const high = Math.min(lowerEdge(bucket + 1), max);
      values += (above[from - 1] - above[from]) * ((high - x) / (high - low));
    }
    return values / count;
  }
}

interface ZerosAndExtremes {
  readonly zeros: number;
  readonly min: number;
  readonly max: number;
}
