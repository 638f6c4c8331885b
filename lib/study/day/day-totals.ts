/** Everything that adds up over the pieces of a day, as a vector that can be weighted and summed. */
import type { Counts } from "../../simulation/own-measures.ts";
import { LatencyHistogram } from "../../statistics/histogram.ts";
import type { PieceTally, Tally } from "./day-stretch.ts";

/** A piece counts as missed if more than this fraction of its requests is late or lost. */
const MOST_LATE = 0.01;

const PIECE_SUMS = {
  pieces: () => 1,
  requests: ({ requests }) => requests,
  answered: ({ answered }) => answered,
  rejected: ({ rejected }) => rejected,
  timedOut: ({ timedOut }) => timedOut,
  inTime: ({ inTime }) => inTime,
  seconds: ({ seconds }) => seconds,
  missedPieces: ({ requests, inTime }) => Number(requests - inTime > MOST_LATE * requests),
} as const satisfies Readonly<Record<string, (piece: PieceTally) => number>>;

/** Assigns a position in the vector to every sum and latency bucket that occurs in a set of tallies. */
export class Layout {
  readonly slots = new Map<string, number>();
  /** Bounds of the latency buckets in use, in ascending order. Their counts follow the sums in a vector. */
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

  /** Returns the totals of some tallies. */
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

  /** @param key a key of `PIECE_SUMS` or of a tally's `sums` */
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

  /** Fraction of the answered requests that fall into latency bucket `first` or a later one. */
  fractionFrom(first: number): number {
    let count = 0;
    for (let i = this.layout.slots.size + first; i < this.values.length; i++) count += this.values[i];
    return count / this.get("answered");
  }

  /** The p-quantile of the latencies, in seconds. NaN if no request was answered. */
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
