/**
 * Feeds a `LagMeter` from a run.
 *
 * The watch reads a node's progress after each of its handlers. A write counts at a replica once its command has been
 * executed there, and once it is stored if the protocol waits for that. The watch schedules no event and draws no random
 * number, so it does not change a run. For the replication delay, it lets the run go on after its results are final.
 */
import type { SystemSpec } from "../../../core/spec/system.ts";
import { aroundHandlers } from "../../around-handlers.ts";
import type { Observation } from "../../observations.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { LogProgress } from "../../protocol-inspection.ts";
import type { Command } from "../command-queue.ts";
import type { Held } from "../disk.ts";
import type { TimedEngine } from "../engine.ts";
import type { DelayNames, SampledDelays } from "./delay-meter.ts";
import { DelayMeter } from "./delay-meter.ts";
import { LagMeter, type LagPeriod, type Position } from "./lag-meter.ts";

export const hasOneLog = ({ replicatedLog }: AnyProtocol, settings: SystemSpec["settings"]): boolean =>
  replicatedLog !== undefined && (replicatedLog.isSingle?.(settings) ?? true);

/** What the meter learns at some time. */
interface Change {
  readonly time: number;
  readonly node: number;
  /** The node's view of the log, if a handler ended then. */
  readonly progress: LogProgress | undefined;
  /** The position that the node has executed, or null if it holds no replica. Undefined if that position still waits. */
  readonly executed: Position | null | undefined | "crashed";
}

/** A position that a node has applied, but that still waits for its command or its record. */
interface Waiting {
  readonly time: number;
  readonly position: Position;
  readonly command: Command | null;
  readonly record: Held | null;
}

/** The positions of one node that wait, in order from `next` on. */
interface Backlog {
  readonly entries: Waiting[];
  next: number;
  /** The time at which the previous position was reached. */
  reached: number;
}

/** A short run may go on for this many events and seconds, which a write needs to cross the world at a high rate. */
const MIN_EXTRA_EVENTS = 200_000;
const MIN_EXTRA_SECONDS = 10;
/** The first step after a run's end, as a fraction of its length, and at least in seconds. Each further step is longer. */
const FIRST_STEP = 1e-3;
const MIN_STEP = 1e-6;
const STEP_GROWTH = 1.3;

/** Most handlers change nothing. A list of members that is built anew counts as a change. */
const isUnchanged = (before: LogProgress | null | undefined, after: LogProgress | null): boolean =>
  before && after
    ? before.applied === after.applied &&
      before.committed === after.committed &&
      before.epoch === after.epoch &&
      before.members === after.members
    : before === after;

export class LagWatch {
  /** The periods that a time plot has not taken yet. The samples of the load also end one, within its intervals. */
  readonly periods: LagPeriod[] = [];
  private readonly meter: LagMeter;
  /** The changes that lie ahead of the current event, because their handlers waited for a CPU. Earliest first. */
  private readonly ahead: Change[] = [];
  private readonly backlogs = new Map<number, Backlog>();
  /** Each node's progress after its last handler. It is undefined before the first, and after a crash. */
  private readonly reported: (LogProgress | null | undefined)[] = [];
  private readonly delays: DelayMeter | undefined;
  private observation: Observation | undefined;
  private readonly storedAt = new WeakMap<Held, number>();
  /** The last command that was queued before the current handler. */
  private lastCommand: Command | null = null;
  private storesFirst = false;
  private engine!: TimedEngine;

  /**
   * @param nodes the replicas whose lag to measure separately
   * @param delays the replication delays to sample
   */
  constructor(nodes: readonly number[] = [], delays?: DelayNames) {
    this.delays = delays && new DelayMeter(delays, (name, value) => this.observation?.(name, value));
    this.meter = new LagMeter(nodes, this.delays);
  }

  /** Returns the protocol with every handler wrapped. */
  watched(protocol: AnyProtocol): AnyProtocol {
    const { replicatedLog } = protocol;
    this.storesFirst = replicatedLog?.storesFirst === true;
    return aroundHandlers(
      protocol,
      () => {
        this.lastCommand = this.engine.commands?.[this.engine.self]?.last ?? null;
      },
      (node) => this.afterHandler(replicatedLog?.progress(node) ?? null),
    );
  }

  /** @param observation receives the samples of the delays */
  listenTo(engine: TimedEngine & { crash?(node: number): void }, observation: Observation | undefined): void {
    this.engine = engine;
    this.observation = observation;
    for (const disk of this.storesFirst ? engine.disks : []) {
      if (disk === null) continue;
      const finish = disk.finish.bind(disk);
      disk.finish = () => {
        const { end } = disk;
        const records = finish();
        for (const record of records) this.storedAt.set(record, end);
        return records;
      };
    }
    const crash = engine.crash?.bind(engine);
    if (crash === undefined) return;
    engine.crash = (node) => {
      crash(node);
      this.afterCrash(node);
    };
  }

  /** Ends a period, and begins the next. The delays are those of the writes after the first cut. */
  cut(time: number): LagPeriod {
    this.settle(time);
    this.delays?.open();
    this.periods.push(this.meter.cut(time));
    return this.periods[this.periods.length - 1];
  }

  /**
   * Completes the delays after the run's end. The run goes on, under the same load, until the running replicas have the
   * measured writes, or for about as long as it has lasted.
   *
   * @param canGoOn false for a run that a limit has ended
   */
  finish(canGoOn: boolean): Record<string, SampledDelays> | undefined {
    const { delays, engine, meter } = this;
    if (delays === undefined) return undefined;
    // The last request's handler may be ahead of the events at other nodes, which must run before the meter gets there.
    const reached = Math.max(engine.eventTime, engine.reached);
    const mostEvents = engine.events + Math.max(engine.events, MIN_EXTRA_EVENTS);
    const end = canGoOn && engine.runOn(reached) ? reached : engine.eventTime;
    const latest = end + Math.max(end, MIN_EXTRA_SECONDS);
    let time = end;
    this.settle(time);
    delays.close();
    const isPending = (): boolean => meter.running.some((node) => delays.lacks(node));
    for (let step = Math.max(MIN_STEP, end * FIRST_STEP); canGoOn && isPending(); step *= STEP_GROWTH) {
      if (time >= latest || engine.events >= mostEvents) break;
      const until = Math.min(latest, time + step);
      if (!engine.runOn(until)) break;
      time = until;
      this.settle(time);
    }
    for (const node of meter.running) delays.giveUp(time, node);
    return delays.results();
  }

  private afterCrash(node: number): void {
    const { eventTime } = this.engine;
    this.settle(eventTime);
    this.backlogs.delete(node);
    this.reported[node] = undefined;
    const last = this.ahead.filter((change) => change.node === node).at(-1);
    this.add({ time: Math.max(eventTime, last?.time ?? 0), node, progress: undefined, executed: "crashed" });
  }

  private afterHandler(progress: LogProgress | null): void {
    const { self: node, reached: time, eventTime } = this.engine;
    const before = this.reported[node];
    this.reported[node] = progress;
    if (!isUnchanged(before, progress)) {
      if (progress === null) this.backlogs.delete(node);
      const waits = progress !== null && this.defer(node, time, before, progress);
      this.add({ time, node, progress: progress ?? undefined, executed: waits ? undefined : progress });
      this.settle(eventTime);
      // A crash at time 0 precedes the first boot.
      if (this.engine.states.length <= node && !this.engine.isNodeUp(node)) this.afterCrash(node);
    }
    this.lastCommand = null;
  }

  /** Adds the writes that the current handler has applied to its node's backlog. Returns false if nothing has to wait. */
  private defer(
    node: number,
    time: number,
    before: Position | null | undefined,
    progress: LogProgress,
  ): boolean {
    const { commands, disks } = this.engine;
    if (commands === null && !this.storesFirst) return false;
    const { applied, committed = applied, epoch = 0 } = progress;
    const backlog = this.backlogs.get(node) ?? { entries: [], next: 0, reached: time };
    const hasBacklog = backlog.entries.length > 0;
    if (!before || (before.applied === applied && (before.epoch ?? 0) === epoch)) return hasBacklog;
    const last = commands?.[node]?.last ?? null;
    // The node that commits a write has stored it before.
    const record = this.storesFirst && committed < applied ? (disks[node]?.pending(time) ?? null) : null;
    if (!hasBacklog && last?.state !== "pending" && record === null) return false;
    // The writes of a batch are executed one after another, each by its own command.
    const queued = last === this.lastCommand ? 0 : Number(last?.index) - Number(this.lastCommand?.index);
    const isOnePerWrite = queued === applied - before.applied && (before.epoch ?? 0) === epoch;
    let command = isOnePerWrite ? (this.lastCommand?.next ?? last) : last;
    for (; command !== last && command !== null; command = command.next) {
      const position = { applied: applied - (Number(last?.index) - command.index), epoch };
      backlog.entries.push({ time, position, command, record });
    }
    backlog.entries.push({ time, position: progress, command: last, record });
    this.backlogs.set(node, backlog);
    return true;
  }

  /** Moves the positions that no longer wait from a node's backlog to the changes. */
  private release(node: number, backlog: Backlog): void {
    for (; backlog.next < backlog.entries.length; backlog.next++) {
      const { time, position, command, record } = backlog.entries[backlog.next];
      const stored = record === null ? 0 : this.storedAt.get(record);
      if (command?.state === "pending" || stored === undefined) return;
      backlog.reached = Math.max(backlog.reached, time, stored, command?.end ?? 0);
      this.add({ time: backlog.reached, node, progress: undefined, executed: position });
    }
    // Until the last of them has been reached, a later position must not overtake it.
    if (backlog.reached <= this.engine.eventTime) this.backlogs.delete(node);
  }

  private add(change: Change): void {
    const { ahead } = this;
    let at = ahead.length;
    while (at > 0 && ahead[at - 1].time > change.time) at--;
    if (at === ahead.length) ahead.push(change);
    else ahead.splice(at, 0, change);
  }

  private settle(until: number): void {
    const { ahead, backlogs, meter } = this;
    if (backlogs.size > 0) for (const [node, backlog] of backlogs) this.release(node, backlog);
    while (ahead.length > 0 && ahead[0].time <= until) {
      const { time, node, progress, executed } = ahead.shift() as Change;
      if (progress !== undefined) meter.commit(time, node, progress);
      if (executed === "crashed") meter.crash(time, node);
      else if (executed !== undefined) meter.execute(time, node, executed);
    }
  }
}

export const lagWatchIn = ({ lag }: { readonly lag?: object | undefined }): LagWatch | undefined =>
  lag instanceof LagWatch ? lag : undefined;
