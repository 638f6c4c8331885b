/**
 * A node's disk, which performs synchronous writes with group commit.
 *
 * Records that arrive during a write are batched into the next write. A handler's local time can be ahead of
 * the event queue's time (see `engine.ts`), so each record carries its submission time and only joins a write
 * that starts at or after that time.
 */
import { type Distribution, distributionFrom } from "../../core/distributions.ts";
import type { RandomStream } from "../../core/random.ts";
import type { DiskSpec } from "../../core/system.ts";

/** The sends and replies that are waiting for a record to become durable, in order. */
export interface Held {
  readonly actions: HeldAction[];
  /** Start time of the write that includes the record. */
  begun: number;
  /** The record itself. Set only in runs with faults, where crash recovery needs it. */
  record?: object;
}

/** A message, reply, or rejection that is waiting for the disk. */
export interface HeldAction {
  readonly what: "send" | "reply" | "refuse";
  readonly to: number;
  readonly value: number;
  readonly body: object;
  /** The tracer step of the handler that issued the action, for latency attribution. */
  readonly trace: number;
  readonly issuedAt: number;
}

interface PendingRecord {
  readonly time: number;
  bytes: number;
  readonly held: Held;
}

export class Disk {
  busy = 0;
  writes = 0;
  /** End time of the write in progress, or -1 if the disk is idle. */
  end = -1;
  /** Slowdown factor for writes. */
  factor = 1;
  /** Seconds spent transferring bytes: in all writes so far, and in the last one. */
  private transfer = 0;
  private lastTransfer = 0;
  private current: Held[] = [];
  private waiting: PendingRecord[] = [];
  private readonly fsync: Distribution;
  readonly perByte: number;
  private readonly random: RandomStream;

  constructor(spec: DiskSpec, random: RandomStream) {
    this.fsync = distributionFrom(spec.fsync);
    this.perByte = spec.bandwidth === null ? 0 : 8 / spec.bandwidth;
    this.random = random;
  }

  /**
   * Submits a record of size `bytes` at `time`. Returns an object that collects the sends that must wait
   * until the record is durable.
   */
  write(time: number, bytes: number): Held {
    const held: Held = { actions: [], begun: time };
    this.waiting.push({ time, bytes, held });
    return held;
  }

  /**
   * Returns the last record that is not yet durable at `time`, or null if all records are durable. A write
   * barrier must wait for this record.
   */
  pending(time: number): Held | null {
    const last = this.waiting[this.waiting.length - 1];
    if (last !== undefined) return last.held;
    if (this.end > time) return this.current[this.current.length - 1] ?? null;
    return null;
  }

  /**
   * Starts the next write if the disk is idle and records are waiting. Returns the write's end time, or -1 if
   * no write was started.
   */
  startNext(now: number): number {
    if (this.end >= 0 || this.waiting.length === 0) return -1;
    const first = this.waiting[0].time;
    const start = first > now ? first : now;
    let count = 0;
    let bytes = 0;
    while (count < this.waiting.length && this.waiting[count].time <= start)
      bytes += this.waiting[count++].bytes;
    this.current = this.waiting.splice(0, count).map((record) => record.held);
    const time = this.factor * (this.fsync.sample(this.random) + bytes * this.perByte);
    for (const held of this.current) held.begun = start;
    this.end = start + time;
    this.busy += time;
    this.lastTransfer = this.factor * bytes * this.perByte;
    this.transfer += this.lastTransfer;
    this.writes++;
    return this.end;
  }

  /**
   * Returns the seconds spent transferring bytes up to `time`. With group commit, only transfer time limits
   * throughput.
   */
  transferredBy(time: number): number {
    return this.transfer - Math.min(this.lastTransfer, Math.max(0, this.end - time));
  }

  /** Returns the seconds of transfer that are still pending at `time`. */
  transferLeft(time: number): number {
    const bytes = this.waiting.reduce((sum, record) => sum + record.bytes, 0);
    return this.transfer - this.transferredBy(time) + this.factor * bytes * this.perByte;
  }

  /** Discards all unfinished writes after a crash. */
  lose(now: number): void {
    this.transfer = this.transferredBy(now);
    if (this.end > now) this.busy -= Math.min(this.end - now, this.busy);
    this.end = -1;
    this.current = [];
    this.waiting = [];
  }

  /** Completes the current write and returns the actions that were waiting for it. */
  finish(): Held[] {
    const done = this.current;
    this.current = [];
    this.end = -1;
    return done;
  }
}
