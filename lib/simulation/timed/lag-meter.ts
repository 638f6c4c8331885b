/**
 * Integrates the replica lag: the age of the oldest committed write that a running replica has not executed.
 *
 * The lag grows linearly between two changes, so its integral and its peak are exact.
 */
import type { LogProgress } from "../protocol-inspection.ts";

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

export interface LagPeriod {
  readonly all: Lag;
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
  private memberSet: ReadonlySet<number> | undefined;
  /** The position of the replicas that are furthest behind, and their number. Only the last to leave it causes a scan. */
  private least = Number.POSITIVE_INFINITY;
  private laggards = 0;
  private time = 0;
  private all = emptyTrack();
  private readonly tracks: { readonly node: number; track: Track }[];

  /** @param nodes the replicas to measure separately */
  constructor(nodes: readonly number[] = []) {
    this.tracks = nodes.map((node) => ({ node, track: emptyTrack() }));
  }

  /** Records what a node knows to be committed. */
  commit(time: number, { applied, committed = applied, epoch = 0, members }: LogProgress): void {
    this.advance(time);
    if (epoch > this.epoch) this.beginEpoch(epoch, applied);
    const { committedAt } = this;
    if (epoch < this.epoch || committed < committedAt.length) return;
    while (committedAt.length < committed) committedAt.push(this.time);
    if (members === undefined || areSame(members, this.members)) return;
    this.members = [...members];
    this.memberSet = new Set(members);
    this.scan();
  }

  /** Records what a node has executed. The position is null if the node is down or holds no replica. */
  execute(time: number, node: number, position: Position | null): void {
    this.advance(time);
    const replica = this.replicas[node];
    if (position === null) {
      if (!replica?.isRunning) return;
      replica.isRunning = false;
      this.scan();
      return;
    }
    const { applied, epoch = 0 } = position;
    if (replica?.isRunning && replica.epoch === epoch) {
      if (applied <= replica.applied) return;
      const wasLast = this.counts(node) && this.heldBy(replica) === this.least;
      replica.applied = applied;
      if (wasLast && this.heldBy(replica) > this.least && --this.laggards === 0) this.scan();
      return;
    }
    const kept = replica?.epoch === epoch ? replica.applied : 0;
    this.replicas[node] = { applied: Math.max(applied, kept), epoch, isRunning: true };
    this.scan();
  }

  /** Ends a period, and begins the next. */
  cut(time: number): LagPeriod {
    this.advance(time);
    const period = {
      all: this.all,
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
    for (const [ended, count] of survivors) survivors.set(ended, Math.min(count, applied));
    survivors.set(this.epoch, applied);
    this.epoch = epoch;
    this.scan();
  }

  private counts(node: number): boolean {
    return this.replicas[node]?.isRunning === true && (this.memberSet?.has(node) ?? true);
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
