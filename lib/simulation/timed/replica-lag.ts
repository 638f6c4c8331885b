/**
 * Measures the replica lag: the age of the oldest committed write that a running replica has not applied.
 *
 * The watch reads a node's progress after each of its handlers. The lag grows linearly between two changes, so its
 * integral and its peak are exact. It schedules no event and draws no random number, so it does not change a run.
 */
import type { SystemSpec } from "../../core/spec/system.ts";
import { aroundHandlers } from "../around-handlers.ts";
import type { AnyProtocol } from "../protocol.ts";
import type { LogProgress } from "../protocol-inspection.ts";
import type { TimedEngine } from "./engine.ts";

/** The lag during a period. */
export interface LagPeriod {
  readonly seconds: number;
  /** The integral of the lag over the period, in s². */
  readonly area: number;
  readonly peak: number;
}

export const [MEAN_LAG, MAX_LAG] = ["replicaLag", "replicaLag.max"];
export const isLag = (name: string): boolean => name === MEAN_LAG || name === MAX_LAG;

export const hasOneLog = ({ replicatedLog }: AnyProtocol, settings: SystemSpec["settings"]): boolean =>
  replicatedLog !== undefined && (replicatedLog.isSingle?.(settings) ?? true);

/** Returns a watch for one run, unless the system has no replica lag. */
export const lagWatchFor = (...system: Parameters<typeof hasOneLog>): LagWatch | undefined =>
  hasOneLog(...system) ? new LagWatch() : undefined;

/** Returns the metrics of consecutive periods. */
export function lagValues(periods: readonly LagPeriod[]): Record<string, number> {
  const total = (field: keyof LagPeriod): number => periods.reduce((sum, one) => sum + one[field], 0);
  return {
    [MEAN_LAG]: total("area") / total("seconds"),
    [MAX_LAG]: Math.max(...periods.map(({ peak }) => peak)),
  };
}

/** A node's progress from some time on. It is null if the node is down or holds no replica. */
interface Change {
  readonly time: number;
  readonly node: number;
  readonly progress: LogProgress | null;
}

/** Integrates the lag, given the changes of the replicas in the order of their times. */
export class LagMeter {
  /** The time at which each write was committed. */
  private readonly committedAt: number[] = [];
  /** Each node's furthest position in its latest epoch. A restarted node replays its log, but lacks nothing up to there. */
  private readonly replicas: { applied: number; epoch: number; isRunning: boolean }[] = [];
  /** For each epoch that has ended, the number of its writes that survived. */
  private readonly survivors = new Map<number, number>();
  private epoch = 0;
  private members: LogProgress["members"];
  private oldest = Number.POSITIVE_INFINITY;
  private time = 0;
  private period = { seconds: 0, area: 0, peak: 0 };

  change({ time, node, progress }: Change): void {
    this.advance(time);
    const before = this.replicas[node];
    if (progress !== null) {
      const { applied, epoch = 0 } = progress;
      const kept = before?.epoch === epoch ? before.applied : 0;
      this.replicas[node] = { applied: Math.max(applied, kept), epoch, isRunning: true };
      this.commit(progress);
    } else if (before !== undefined) before.isRunning = false;
    let least = Number.POSITIVE_INFINITY;
    for (const [id, replica] of this.replicas.entries())
      if (replica?.isRunning && (this.members?.includes(id) ?? true))
        least = Math.min(least, this.heldBy(replica));
    this.oldest = this.committedAt[least] ?? Number.POSITIVE_INFINITY;
  }

  /** Ends a period, and begins the next. */
  cut(time: number): LagPeriod {
    this.advance(time);
    const { period } = this;
    this.period = { seconds: 0, area: 0, peak: 0 };
    return period;
  }

  private commit({ applied, committed = applied, epoch = 0, members }: LogProgress): void {
    const { committedAt, survivors } = this;
    if (epoch > this.epoch) {
      // A failover drops the writes that the new primary lacks. No replica will ever get them.
      committedAt.length = Math.min(committedAt.length, applied);
      for (const [ended, count] of survivors) survivors.set(ended, Math.min(count, applied));
      survivors.set(this.epoch, applied);
      this.epoch = epoch;
    }
    if (epoch < this.epoch || committed < committedAt.length) return;
    while (committedAt.length < committed) committedAt.push(this.time);
    this.members = members ?? this.members;
  }

  private heldBy({ applied, epoch = 0 }: LogProgress): number {
    return Math.min(applied, this.survivors.get(epoch) ?? applied);
  }

  private advance(time: number): void {
    const { period, oldest } = this;
    const seconds = time - this.time;
    if (seconds <= 0) return;
    this.time = time;
    period.seconds += seconds;
    if (oldest > time) return;
    period.area += seconds * (time - oldest - seconds / 2);
    period.peak = Math.max(period.peak, time - oldest);
  }
}

/** Feeds a meter from a run. */
export class LagWatch {
  private readonly meter = new LagMeter();
  /** The changes that lie ahead of the current event, because their handlers waited for a CPU. Earliest first. */
  private readonly ahead: Change[] = [];
  private engine!: TimedEngine;

  /** Returns the protocol with every handler wrapped. */
  watched(protocol: AnyProtocol): AnyProtocol {
    return aroundHandlers(
      protocol,
      () => {},
      (node) => this.note(this.engine.self, this.engine.reached, protocol.replicatedLog?.progress(node)),
    );
  }

  listenTo(engine: TimedEngine & { crash?(node: number): void }): void {
    this.engine = engine;
    const crash = engine.crash?.bind(engine);
    if (crash === undefined) return;
    engine.crash = (node) => {
      crash(node);
      const last = this.ahead.filter((change) => change.node === node).at(-1);
      this.note(node, Math.max(engine.eventTime, last?.time ?? 0), null);
    };
  }

  /** Ends a period, and begins the next. */
  cut(time: number): LagPeriod {
    this.settle(time);
    return this.meter.cut(time);
  }

  private note(node: number, time: number, progress: LogProgress | null = null): void {
    const { ahead } = this;
    let at = ahead.length;
    while (at > 0 && ahead[at - 1].time > time) at--;
    ahead.splice(at, 0, { time, node, progress });
    this.settle(this.engine.eventTime);
  }

  private settle(time: number): void {
    const { ahead } = this;
    while (ahead.length > 0 && ahead[0].time <= time) this.meter.change(ahead.shift() as Change);
  }
}
