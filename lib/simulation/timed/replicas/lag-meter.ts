/**
 * Integrates the replica lag: the age of the oldest committed write that a running replica has not executed.
 *
 * The lag grows linearly between two changes, so its integral and its peak are exact. The meter also tells a
 * `DelayMeter` which writes each replica has.
 */

import { largest } from "../../../core/general-metrics.ts";
import type { LogProgress } from "../../protocol-inspection.ts";
import type { DelayMeter } from "./delay-meter.ts";

/** The lag of all replicas, or of one, during a period. */
export interface Lag {
  /** The time that it covers. A single replica counts only while it runs. */
  readonly seconds: number;
  /** The integral of the lag, in s². */
  readonly area: number;
  readonly peak: number;
  /** The lag at the end of the period. */
  readonly last: number;
}

/** The lag of all replicas. */
export interface LagPeriod extends Lag {
  /** The replicas that are measured separately. */
  readonly byNode: Readonly<Record<number, Lag>>;
}

/** The number of writes that a replica has executed, in a version of the log. */
export type Position = Pick<LogProgress, "applied" | "epoch">;

type Track = { -readonly [Field in keyof Lag]: number };

const emptyTrack = (): Track => ({ seconds: 0, area: 0, peak: 0, last: 0 });

/** Adds the seconds up to `time`, during which the oldest missing write was committed at `oldest`. */
function extend(track: Track, oldest: number, time: number, seconds: number): void {
  track.seconds += seconds;
  track.last = Math.max(0, time - oldest);
  if (oldest > time) return;
  track.area += seconds * (time - oldest - seconds / 2);
  track.peak = Math.max(track.peak, time - oldest);
}

interface Replica {
  /** Its furthest position in its latest epoch. A restarted node replays its log, but lacks nothing up to there. */
  applied: number;
  epoch: number;
  isRunning: boolean;
  /** False if the node runs, but has given up its copy. */
  hasCopy: boolean;
}

const areSame = (a: readonly number[], b: readonly number[] | undefined): boolean =>
  a.length === b?.length && a.every((id, i) => id === b[i]);

/** Takes the changes of the replicas in the order of their times. */
export class LagMeter {
  /** The time at which each write was committed. */
  private readonly committedAt: number[] = [];
  private readonly replicas: Replica[] = [];
  /** For each epoch that has ended, the number of its writes that survived. */
  private readonly survivors = new Map<number, number>();
  private epoch = 0;
  private members: readonly number[] | undefined;
  /** By node. Without it, every node that has a position is a member. */
  private membership: readonly boolean[] | undefined;
  /** The furthest position that any replica has executed. */
  private furthest = 0;
  /** The position of the replicas that are furthest behind, and their number. Only the last to leave it causes a scan. */
  private least = Number.POSITIVE_INFINITY;
  private laggards = 0;
  private time = 0;
  private all = emptyTrack();
  private readonly tracks: { readonly node: number; track: Track }[];
  private readonly delays: DelayMeter | undefined;

  /** @param nodes the replicas to measure separately */
  constructor(nodes: readonly number[] = [], delays?: DelayMeter) {
    this.delays = delays;
    this.tracks = nodes.map((node) => ({ node, track: emptyTrack() }));
  }

  /** Records what a node knows to be committed. */
  commit(
    time: number,
    node: number,
    { applied, committed = applied, epoch = 0, members }: LogProgress,
  ): void {
    this.advance(time);
    if (epoch > this.epoch) this.beginEpoch(epoch, applied);
    const { committedAt, delays } = this;
    if (epoch < this.epoch || committed < committedAt.length) return;
    if (members !== undefined && !areSame(members, this.members)) this.setMembers(members);
    const known = committedAt.length;
    while (committedAt.length < committed) {
      committedAt.push(this.time);
      delays?.commit(this.time, node);
    }
    // Some replica may have executed these writes before their commit.
    if (committed > known && this.furthest > known) this.reportAll();
  }

  /** Records that a node is down. It keeps its copy. */
  crash(time: number, node: number): void {
    this.advance(time);
    const replica = this.replicas[node];
    if (!replica?.isRunning) return;
    replica.isRunning = false;
    this.scan();
  }

  /** Records what a node has executed. The position is null if the node holds no replica. */
  execute(time: number, node: number, position: Position | null): void {
    this.advance(time);
    const replica = this.replicas[node];
    if (position === null) {
      this.crash(time, node);
      if (replica !== undefined) replica.hasCopy = false;
      return;
    }
    const { applied, epoch = 0 } = position;
    this.furthest = Math.max(this.furthest, applied);
    if (replica?.isRunning && replica.epoch === epoch) {
      if (applied <= replica.applied) return;
      const wasLast = this.counts(node) && this.heldBy(replica) === this.least;
      replica.applied = applied;
      if (wasLast && this.heldBy(replica) > this.least && --this.laggards === 0) this.scan();
    } else {
      if (!replica?.hasCopy) this.delays?.skip(node);
      const kept = replica?.epoch === epoch ? replica.applied : 0;
      this.replicas[node] = { applied: Math.max(applied, kept), epoch, isRunning: true, hasCopy: true };
      this.scan();
    }
    this.report(node);
  }

  /** Lists the running replicas that should have the log. */
  get running(): number[] {
    return this.replicas.flatMap((_, node) => (this.counts(node) ? node : []));
  }

  /** Ends a period, and begins the next. */
  cut(time: number): LagPeriod {
    this.advance(time);
    const period = {
      ...this.all,
      byNode: Object.fromEntries(this.tracks.map(({ node, track }) => [node, track])),
    };
    this.all = emptyTrack();
    for (const one of this.tracks) one.track = emptyTrack();
    return period;
  }

  /** A failover drops the writes that the new primary lacks. No replica will ever get them. */
  private beginEpoch(epoch: number, applied: number): void {
    const { committedAt, survivors } = this;
    committedAt.length = Math.min(committedAt.length, applied);
    this.delays?.truncate(applied);
    for (const [ended, count] of survivors) survivors.set(ended, Math.min(count, applied));
    survivors.set(this.epoch, applied);
    this.epoch = epoch;
    this.scan();
  }

  private setMembers(members: readonly number[]): void {
    // A new member gets no samples of the writes so far.
    this.reportAll();
    const membership = Array.from({ length: largest(members) + 1 }, () => false);
    for (const node of members) membership[node] = true;
    this.members = [...members];
    this.membership = membership;
    this.scan();
  }

  private isMember(node: number): boolean {
    return this.membership === undefined || this.membership[node] === true;
  }

  private reportAll(): void {
    if (this.delays !== undefined) for (let node = 0; node < this.replicas.length; node++) this.report(node);
  }

  private report(node: number): void {
    const { delays } = this;
    const replica = this.replicas[node];
    if (delays === undefined || !replica?.hasCopy) return;
    if (this.isMember(node)) delays.reach(this.time, node, this.heldBy(replica));
    else delays.skip(node);
  }

  private counts(node: number): boolean {
    return this.replicas[node]?.isRunning === true && this.isMember(node);
  }

  private heldBy({ applied, epoch }: Replica): number {
    return epoch === this.epoch ? applied : Math.min(applied, this.survivors.get(epoch) ?? applied);
  }

  private scan(): void {
    this.least = Number.POSITIVE_INFINITY;
    this.laggards = 0;
    for (let node = 0; node < this.replicas.length; node++) {
      if (!this.counts(node)) continue;
      const held = this.heldBy(this.replicas[node]);
      if (held < this.least) this.laggards = 0;
      if (held <= this.least) this.laggards++;
      this.least = Math.min(this.least, held);
    }
  }

  /** Returns the time of the first commit that a position lacks, or Infinity if it lacks none. */
  private oldestAfter(position: number): number {
    return position < this.committedAt.length ? this.committedAt[position] : Number.POSITIVE_INFINITY;
  }

  private advance(time: number): void {
    const seconds = time - this.time;
    if (seconds <= 0) return;
    this.time = time;
    extend(this.all, this.oldestAfter(this.least), time, seconds);
    for (const { node, track } of this.tracks)
      if (this.counts(node)) extend(track, this.oldestAfter(this.heldBy(this.replicas[node])), time, seconds);
      else track.last = 0;
  }
}

/** Joins consecutive periods. */
export const joinedLag = (periods: readonly Lag[]): Lag => ({
  seconds: periods.reduce((sum, one) => sum + one.seconds, 0),
  area: periods.reduce((sum, one) => sum + one.area, 0),
  peak: Math.max(...periods.map(({ peak }) => peak)),
  last: periods.at(-1)?.last ?? 0,
});
