/**
 * Multi-core CPUs, modeled as one FIFO queue per node with `cores` servers.
 *
 * Messages on a stream link reach the protocol in order, because a connection has a single reader. If two are
 * received in parallel and the later one finishes first, it waits for the earlier one but releases its core.
 *
 * Jobs on different cores can overtake each other, so the end of each receive is a separate event. During the
 * receive, the job's event slot has the type `TAKEN_IN`, and this class stores its original type and
 * timestamps.
 */
import {
  CORE_FREE,
  type EventSlots,
  grown,
  INTS,
  MESSAGE,
  NO_INTS,
  NO_REALS,
  PASSED,
  TAKEN_IN,
  TO,
} from "./event-slots.ts";
import { connectionKey, type Lane } from "./network/lanes.ts";

const FIRST_CAPACITY = 256;
const NONE = -1;

export class Cores {
  /**
   * Arrays indexed by event slot. They hold the job's original event type and the times at which the job
   * reached the NIC, entered the CPU queue, and started.
   */
  type = NO_INTS;
  arrived = NO_REALS;
  offered = NO_REALS;
  begun = NO_REALS;
  /** When the job's receive processing ends or, for a `CORE_FREE` slot, when its sends end. */
  ends = NO_REALS;
  /** The CPU seconds that the slot's core has been charged for the time until `ends`. Stalls are not charged. */
  charged = NO_REALS;
  /** By slot: the connection on which the message arrived, as a key of `last`. */
  private link = NO_REALS;
  /** By slot: the previous and the next unhandled message on the same stream link. */
  private before = NO_INTS;
  private after = NO_INTS;
  /** By slot: 1 if the message finished its receive processing before its predecessor on the link. */
  private early = NO_INTS;
  /** By link: the slot of the last message that was queued and has not been handled. */
  private readonly last = new Map<number, number>();
  private readonly nodes: number;
  private readonly perNode: readonly number[];
  private readonly idle: Int32Array;
  private readonly queues: readonly number[][];
  private readonly heads: Int32Array;

  constructor(cores: readonly number[]) {
    const nodes = cores.length;
    this.nodes = nodes;
    this.perNode = cores;
    this.idle = Int32Array.from(cores);
    this.queues = Array.from({ length: nodes }, () => []);
    this.heads = new Int32Array(nodes);
    this.grow(FIRST_CAPACITY - 1);
  }

  /** Records a job's type and timestamps as it enters the CPU queue. */
  note(slot: number, type: number, arrived: number, now: number): void {
    if (slot >= this.type.length) this.grow(slot);
    this.type[slot] = type;
    this.before[slot] = NONE;
    this.after[slot] = NONE;
    this.early[slot] = 0;
    this.arrived[slot] = arrived;
    this.offered[slot] = now;
  }

  /** Orders a message after the unhandled messages on the same stream link. */
  inOrder(slot: number, from: number, to: number, lane: Lane): void {
    if (this.perNode[to] === 1) return; // A single core already preserves order.
    const link = connectionKey(from, lane) * this.nodes + to;
    this.link[slot] = link;
    const previous = this.last.get(link) ?? NONE;
    this.last.set(link, slot);
    this.before[slot] = previous;
    this.after[slot] = NONE;
    this.early[slot] = 0;
    if (previous !== NONE) this.after[previous] = slot;
  }

  /**
   * Called when a message's receive processing ends. Returns whether the message must wait for the previous
   * message on the same link.
   */
  isEarly(slot: number): boolean {
    if (this.before[slot] === NONE) return false;
    this.early[slot] = 1;
    return true;
  }

  /**
   * Called when a message is handled. Returns the next message on the same link if that message was waiting
   * for this one, or -1 otherwise.
   */
  released(slot: number, to: number): number {
    if (this.perNode[to] === 1) return NONE;
    const next = this.after[slot];
    if (next === NONE) {
      const link = this.link[slot];
      if (this.last.get(link) === slot) this.last.delete(link);
      return NONE;
    }
    this.after[slot] = NONE;
    this.before[next] = NONE;
    return this.early[next] === 1 ? next : NONE;
  }

  /** Returns whether a message is waiting for its predecessor, in which case it has no pending event. */
  waitsInOrder(slot: number): boolean {
    return this.before[slot] !== NONE && this.early[slot] === 1;
  }

  /** Records when a core finishes sending its job's messages. */
  sendsUntil(slot: number, end: number, charged: number): void {
    if (slot >= this.type.length) this.grow(slot);
    this.ends[slot] = end;
    this.charged[slot] = charged;
  }

  /** Returns each node's CPU seconds that running jobs have been charged for, but that lie after `time`. */
  chargedAfter(time: number, slots: EventSlots): Float64Array {
    const seconds = new Float64Array(this.nodes);
    for (let slot = 0; slot < this.ends.length; slot++) {
      if (this.ends[slot] <= time) continue;
      const type = slots.type(slot);
      if (type !== TAKEN_IN && type !== CORE_FREE) continue;
      seconds[slots.ints[slot * INTS + TO]] += Math.min(this.charged[slot], this.ends[slot] - time);
    }
    return seconds;
  }

  /** Acquires one of a node's cores. Returns false if all are busy. */
  take(node: number): boolean {
    if (this.idle[node] === 0) return false;
    this.idle[node]--;
    return true;
  }

  /** Returns the number of jobs waiting for a core on a node. */
  waitingAt(node: number): number {
    return this.queues[node].length - this.heads[node];
  }

  wait(node: number, slot: number): void {
    this.queues[node].push(slot);
  }

  /** Releases a core. Returns the next job for it to run, or -1 if the queue is empty. */
  next(node: number): number {
    const queue = this.queues[node];
    const head = this.heads[node];
    if (head === queue.length) {
      this.idle[node]++;
      return -1;
    }
    this.heads[node] = head + 1;
    const slot = queue[head];
    if (head > 1024 && head * 2 > queue.length) {
      queue.splice(0, head + 1);
      this.heads[node] = 0;
    }
    return slot;
  }

  /** Resets a node's CPU after a crash. Returns the jobs that were waiting. */
  reset(node: number): number[] {
    const waited = this.queues[node].slice(this.heads[node]);
    this.queues[node].length = 0;
    this.heads[node] = 0;
    this.idle[node] = this.perNode[node];
    for (const link of this.last.keys()) if (link % this.nodes === node) this.last.delete(link);
    return waited;
  }

  /**
   * Returns whether an event slot holds a message that a core is currently receiving. Returns false for a job
   * that is still waiting for a core, because that job's slot still has the original event type.
   */
  isMessage(type: number, slot: number): boolean {
    return type === TAKEN_IN && (this.type[slot] === MESSAGE || this.type[slot] === PASSED);
  }

  private grow(slot: number): void {
    const size = Math.max(2 * this.type.length, slot + 1);
    this.type = grown(this.type, new Int32Array(size));
    this.link = grown(this.link, new Float64Array(size));
    this.before = grown(this.before, new Int32Array(size));
    this.after = grown(this.after, new Int32Array(size));
    this.early = grown(this.early, new Int32Array(size));
    this.arrived = grown(this.arrived, new Float64Array(size));
    this.offered = grown(this.offered, new Float64Array(size));
    this.begun = grown(this.begun, new Float64Array(size));
    this.ends = grown(this.ends, new Float64Array(size));
    this.charged = grown(this.charged, new Float64Array(size));
  }
}
