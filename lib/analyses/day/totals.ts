/** Stores a day's counters and latency histogram as one vector, so that pieces can be weighted and summed. */
import type { Counts } from "../../simulation/custom-metrics.ts";
import { LatencyHistogram } from "../../statistics/histogram.ts";
import type { PieceTally, Tally } from "./stretch.ts";

/** A piece misses the SLO if more than this fraction of its requests are late or lost. */
const MAX_LATE_FRACTION = 0.01;

const PIECE_SUMS = {
  pieces: () => 1,
  requests: ({ requests }) => requests,
  answered: ({ answered }) => answered,
  rejected: ({ rejected }) => rejected,
  timedOut: ({ timedOut }) => timedOut,
  inTime: ({ inTime }) => inTime,
  seconds: ({ seconds }) => seconds,
  missedPieces: ({ requests, inTime }) => Number(requests - inTime > MAX_LATE_FRACTION * requests),
} as const satisfies Readonly<Record<string, (piece: PieceTally) => number>>;

/** Maps each counter and latency bucket in a set of tallies to an index in the `Totals` vector. */
export class Layout {
  readonly slots = new Map<string, number>();
  /**
   * Bounds of the non-empty latency histogram buckets, in ascending order. In the `Totals` vector, the bucket
   * counts come after the other counters.
   */
  readonly buckets: readonly { readonly low: number; readonly high: number }[];
  readonly nodes: number;
  private readonly bucketAt: ReadonlyMap<number, number>;

  constructor(tallies: readonly Tally[], nodes: number) {
    this.nodes = nodes;
    for (const key of [...Object.keys(PIECE_SUMS), ...tallies.flatMap(({ sums }) => Object.keys(sums))])
      if (!this.slots.has(key)) this.slots.set(key, this.slots.size);
    const all = new LatencyHistogram();
    for (const { latencies } of tallies) all.merge(LatencyHistogram.fromJSON(latencies));
    this.buckets = all.buckets();
    this.bucketAt = new Map(this.buckets.map(({ low }, i) => [low, this.slots.size + i]));
  }

  /** Sums the tallies into one vector. */
  totalsOf(tallies: readonly Tally[]): Totals {
    const values = new Float64Array(this.slots.size + this.buckets.length);
    const slotOf = (key: string): number => this.slots.get(key) as number;
    for (const { pieces, sums, latencies } of tallies) {
      for (const [key, of] of Object.entries(PIECE_SUMS))
        for (const piece of pieces) values[slotOf(key)] += of(piece);
      for (const [key, value] of Object.entries(sums)) values[slotOf(key)] += value;
      for (const { low, count } of LatencyHistogram.fromJSON(latencies).buckets())
        values[this.bucketAt.get(low) as number] += count;
    }
    return new Totals(this, values);
  }
}

export class Totals {
  readonly layout: Layout;
  private readonly values: Float64Array;
  private cachedCounts: Counts[] | undefined;

  constructor(layout: Layout, values: Float64Array) {
    this.layout = layout;
    this.values = values;
  }

  /** Returns these totals plus `weight` times the other ones. */
  plus(other: Totals, weight = 1): Totals {
    return new Totals(
      this.layout,
      this.values.map((value, i) => value + weight * other.values[i]),
    );
  }

  /** Returns a total by its key in `PIECE_SUMS` or in a tally's `sums`. Unknown keys give 0. */
  get(key: string): number {
    return this.values[this.layout.slots.get(key) ?? -1] ?? 0;
  }

  /** The protocol's counters, by node. */
  get counts(): readonly Counts[] {
    if (this.cachedCounts !== undefined) return this.cachedCounts;
    const counts = Array.from({ length: this.layout.nodes }, (): Record<string, number> => ({}));
    for (const [key, slot] of this.layout.slots) {
      const [kind, node, ...name] = key.split("/");
      if (kind === "count") counts[Number(node)][name.join("/")] = this.values[slot];
    }
    this.cachedCounts = counts;
    return counts;
  }

  /** Returns the fraction of successful requests in latency bucket `first` or above. */
  fractionFrom(first: number): number {
    let count = 0;
    for (let i = this.layout.slots.size + first; i < this.values.length; i++) count += this.values[i];
    return count / this.get("answered");
  }

  /** Returns the p-quantile of latency, in seconds, or NaN if no request succeeded. */
  quantile(p: number): number {
    const { slots, buckets } = this.layout;
    let left = p * this.get("answered");
    for (let i = 0; i < buckets.length && left > 0; i++) {
      const count = this.values[slots.size + i];
      if (count >= left) return buckets[i].low + ((buckets[i].high - buckets[i].low) * left) / count;
      left -= count;
    }
    return Number.NaN;
  }
}
