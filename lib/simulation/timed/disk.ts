/**
 * A node's disk, which performs synchronous writes.
 *
 * With group commit, records that arrive during a write are batched into the next write. A handler's local time
 * can be ahead of the event queue's time (see `engine.ts`), so each record carries its submission time and only
 * joins a write that starts at or after that time.
 */
import { type Distribution, distributionFrom } from "../../core/distributions.ts";
import type { RandomStream } from "../../core/random/random.ts";
import type { DiskSpec } from "../../core/spec/system.ts";

/** A submitted record, with the sends and replies that are waiting for it to become durable, in order. */
export interface Held {
  /** When the record was submitted. It is Infinity while the record waits for a command to execute. */
  time: number;
  readonly bytes: number;
  actions: HeldAction[];
  /** Start time of the write that includes the record. */
  begun: number;
  /** The record itself. Set only in runs with faults, where crash recovery needs it. */
  record?: object;
}

/** A message, reply, or rejection that is waiting for the disk. */
export interface HeldAction {
  /** The body of a "call" is a function. Only commands hold those. */
  readonly what: "send" | "reply" | "refuse" | "call";
  readonly to: number;
  readonly value: number;
  readonly body: object;
  /** The tracer step of the handler that issued the action, for latency attribution. */
  readonly trace: number;
  readonly issuedAt: number;
  /** The command for which the action must also wait. */
  after?: Held | null;
}

/** The resource for which held actions wait. */
export type Holder = "disk" | "cpu";

/**
 * Appends an entry to a list and returns the list. An empty list is replaced, because a first `push` makes V8
 * allocate 17 entries, and most lists here hold only one.
 */
export function appended<Entry>(list: Entry[], entry: Entry): Entry[] {
  if (list.length === 0) return [entry];
  list.push(entry);
  return list;
}

/** Shared empty lists. They stay empty, because only `appended` adds entries. */
const NO_RECORDS: Held[] = [];
const NO_ACTIONS: HeldAction[] = [];

export class Disk {
  busy = 0;
  writes = 0;
  /** End time of the write in progress, or -1 if the disk is idle. */
  end = -1;
  /** Slowdown factor for writes. */
  factor = 1;
  /** Seconds of work that batches cannot save: in all writes so far, and in the last one. */
  private transfer = 0;
  private lastTransfer = 0;
  private current = NO_RECORDS;
  /** The submitted records. The first `started` of them are written already, and at least one is not. */
  private waiting = NO_RECORDS;
  private started = 0;
  private readonly fsync: Distribution;
  readonly perByte: number;
  readonly hasGroupCommit: boolean;
  /** Mean seconds that each record takes besides its bytes. It is 0 with group commit. */
  readonly perRecord: number;
  private readonly random: RandomStream;

  constructor(spec: DiskSpec, random: RandomStream) {
    this.fsync = distributionFrom(spec.fsync);
    this.perByte = spec.bandwidth === null ? 0 : 8 / spec.bandwidth;
    this.hasGroupCommit = spec.groupCommit !== false;
    this.perRecord = this.hasGroupCommit ? 0 : this.fsync.mean;
    this.random = random;
  }

  /**
   * Submits a record of size `bytes` at `time`. Returns an object that collects the sends that must wait
   * until the record is durable.
   */
  write(time: number, bytes: number): Held {
    const held: Held = { time, bytes, actions: NO_ACTIONS, begun: time };
    this.waiting = appended(this.waiting, held);
    return held;
  }

  /**
   * Returns the last record that is not yet durable at `time`, or null if all records are durable. A write
   * barrier must wait for this record.
   */
  pending(time: number): Held | null {
    const { waiting, current } = this;
    if (waiting.length > 0) return waiting[waiting.length - 1];
    return this.end > time ? current[current.length - 1] : null;
  }

  /**
   * Starts the next write if the disk is idle and records are waiting. Returns the write's end time, or -1 if
   * no write was started.
   */
  startNext(now: number): number {
    const { waiting, started } = this;
    if (this.end >= 0 || waiting.length === 0) return -1;
    const first = waiting[started].time;
    if (first === Number.POSITIVE_INFINITY) return -1;
    const start = first > now ? first : now;
    let next = started;
    let bytes = 0;
    for (
      const most = this.hasGroupCommit ? waiting.length : started + 1;
      next < most && waiting[next].time <= start;
      next++
    ) {
      bytes += waiting[next].bytes;
      waiting[next].begun = start;
    }
    this.current = next - started === waiting.length ? waiting : waiting.slice(started, next);
    // Removing records only once they are half of the list keeps the cost constant under a long backlog.
    const isSpent = 2 * next >= waiting.length;
    if (isSpent) this.waiting = next === waiting.length ? NO_RECORDS : waiting.slice(next);
    this.started = isSpent ? 0 : next;
    const time = this.factor * (this.fsync.sample(this.random) + bytes * this.perByte);
    this.end = start + time;
    this.busy += time;
    this.lastTransfer = this.hasGroupCommit ? this.factor * bytes * this.perByte : time;
    this.transfer += this.lastTransfer;
    this.writes++;
    return this.end;
  }

  /**
   * Returns the seconds spent transferring bytes up to `time`. With group commit, only transfer time limits
   * throughput. Without it, the fsyncs count too.
   */
  transferredBy(time: number): number {
    return this.transfer - Math.min(this.lastTransfer, Math.max(0, this.end - time));
  }

  /** Returns the seconds of transfer that are still pending at `time`. */
  transferLeft(time: number): number {
    const waiting = this.waiting.slice(this.started);
    const bytes = waiting.reduce((sum, record) => sum + record.bytes, 0);
    const syncs = this.factor * waiting.length * this.perRecord;
    return this.transfer - this.transferredBy(time) + this.factor * bytes * this.perByte + syncs;
  }

  /** Discards all unfinished writes after a crash. */
  lose(now: number): void {
    this.transfer = this.transferredBy(now);
    if (this.end > now) this.busy -= Math.min(this.end - now, this.busy);
    this.end = -1;
    this.current = NO_RECORDS;
    this.waiting = NO_RECORDS;
    this.started = 0;
  }

  /** Completes the current write and returns the actions that were waiting for it. */
  finish(): Held[] {
    const done = this.current;
    this.current = NO_RECORDS;
    this.end = -1;
    return done;
  }
}
