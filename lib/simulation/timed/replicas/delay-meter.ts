/** Samples the replication delay: the time from a write's commit until a replica has executed it. */
import type { Observation } from "../../observations.ts";

/** The names under which to report the samples of all replicas, and those of single ones. */
export interface DelayNames {
  readonly all?: string | undefined;
  readonly byNode: Readonly<Record<number, string>>;
}

/** What a run knows about a delay, besides its samples. */
export interface SampledDelays {
  /** The longest delay of each measured write, in the order of their commits. */
  readonly longest: readonly number[];
  /** The number of samples that are only the age of a write that a running replica still lacked. */
  readonly lacking: number;
}

interface Series {
  readonly name: string;
  readonly longest: number[];
  lacking: number;
}

const seriesOf = (name: string): Series => ({ name, longest: [], lacking: 0 });

/** Gives each replica one sample per measured write, unless it has committed that write itself. */
export class DelayMeter {
  private readonly committedAt: number[] = [];
  private readonly committers: number[] = [];
  /** For each replica, the first write that has no sample yet. */
  private readonly next: number[] = [];
  /** The measured writes begin here, and end before `end`. */
  private first = Number.POSITIVE_INFINITY;
  private end = Number.POSITIVE_INFINITY;
  private readonly all: Series | undefined;
  private readonly byNode: (Series | undefined)[] = [];
  private readonly observe: Observation;

  constructor({ all, byNode }: DelayNames, observe: Observation) {
    this.observe = observe;
    this.all = all === undefined ? undefined : seriesOf(all);
    for (const [node, name] of Object.entries(byNode)) this.byNode[Number(node)] = seriesOf(name);
  }

  /** Measures the writes that are committed from now on, unless the measuring has already begun. */
  open(): void {
    this.first = Math.min(this.first, this.committedAt.length);
  }

  /** Measures no further writes. */
  close(): void {
    this.end = this.committedAt.length;
  }

  commit(time: number, node: number): void {
    this.committedAt.push(time);
    this.committers.push(node);
  }

  /** Forgets the writes from a position on, which a failover has dropped. */
  truncate(length: number): void {
    if (length >= this.committedAt.length) return;
    this.committedAt.length = length;
    this.committers.length = length;
    for (const [node, next] of this.next.entries()) this.next[node] = Math.min(next ?? 0, length);
    if (Number.isFinite(this.first)) this.first = Math.min(this.first, length);
    if (Number.isFinite(this.end)) this.end = Math.min(this.end, length);
  }

  /** Takes no samples of the writes so far at a node, because it is no replica of them. */
  skip(node: number): void {
    this.next[node] = this.committedAt.length;
  }

  /** Records that a replica has executed the first `held` writes. One that is ahead of their commit has no delay. */
  reach(time: number, node: number, held: number): void {
    this.sample(time, node, held, 0);
  }

  /** Whether a replica still lacks a measured write. */
  lacks(node: number): boolean {
    const isWatched = this.all !== undefined || this.byNode[node] !== undefined;
    return isWatched && Math.max(this.next[node] ?? 0, this.first) < this.end;
  }

  /** Counts the measured writes that a replica lacks with their age. */
  giveUp(time: number, node: number): void {
    this.sample(time, node, this.end, 1);
  }

  /** Describes each watched delay, by its name. */
  results(): Record<string, SampledDelays> {
    const watched = [this.all, ...this.byNode].flatMap((one) => one ?? []);
    // A write that only its committer has is a hole in the array.
    return Object.fromEntries(
      watched.map(({ name, longest, lacking }) => [name, { longest: longest.filter(() => true), lacking }]),
    );
  }

  private sample(time: number, node: number, held: number, lacking: number): void {
    const { all, committedAt, committers } = this;
    const from = this.next[node] ?? 0;
    const to = Math.min(held, committedAt.length);
    if (to <= from) return;
    this.next[node] = to;
    const own = this.byNode[node];
    for (let write = Math.max(from, this.first); write < Math.min(to, this.end); write++) {
      if (committers[write] === node) continue;
      const delay = Math.max(0, time - committedAt[write]);
      if (all !== undefined) this.add(all, write, delay, lacking);
      if (own !== undefined) this.add(own, write, delay, lacking);
    }
  }

  private add(series: Series, write: number, delay: number, lacking: number): void {
    const index = write - this.first;
    series.longest[index] = Math.max(series.longest[index] ?? 0, delay);
    series.lacking += lacking;
    this.observe(series.name, delay);
  }
}
