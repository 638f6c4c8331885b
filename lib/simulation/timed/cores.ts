/**
 * Processors with several cores: one FIFO queue a node, `cores` servers.
 *
 * What comes over one stream link is handed to the protocol in the order in which it came: of two messages that are taken
 * in side by side, the later one waits for the earlier (a connection has one reader). Its core does not.
 *
 * With more than one core, jobs overtake one another, so taking a job in ends with an event of its own, and its
 * event slot says TAKEN_IN meanwhile. What the job was, and when, stands in columns here, by slot.
 */
import { MESSAGE, PASSED, TAKEN_IN } from "./event-slots.ts";

const FIRST_CAPACITY = 256;
const NONE = -1;

export class Cores {
  /** By slot: the job's own event type, when it reached the port, was offered to the processor, and was begun. */
  type = new Uint8Array(FIRST_CAPACITY);
  arrived = new Float64Array(FIRST_CAPACITY);
  offered = new Float64Array(FIRST_CAPACITY);
  begun = new Float64Array(FIRST_CAPACITY);
  /** When taking it in ends, or sending after it. */
  ends = new Float64Array(FIRST_CAPACITY);
  /** By slot, of messages on a stream link: the one before it that is not handled yet, and the one after it. */
  private before = new Int32Array(FIRST_CAPACITY);
  private after = new Int32Array(FIRST_CAPACITY);
  /** By slot: 1 where taking it in has ended before that of the message before it. */
  private early = new Uint8Array(FIRST_CAPACITY);
  /** By link: the last message that was offered and is not handled yet. */
  private readonly last = new Map<number, number>();
  private readonly nodes: number;
  private readonly perNode: number;
  private readonly idle: Int32Array;
  private readonly queues: readonly number[][];
  private readonly heads: Int32Array;

  constructor(nodes: number, cores: number) {
    this.nodes = nodes;
    this.perNode = cores;
    this.idle = new Int32Array(nodes).fill(cores);
    this.queues = Array.from({ length: nodes }, () => []);
    this.heads = new Int32Array(nodes);
  }

  /** Notes what a slot is when it is offered to a processor. */
  note(slot: number, type: number, arrived: number, now: number): void {
    if (slot >= this.type.length) this.grow(slot);
    this.type[slot] = type;
    this.before[slot] = NONE;
    this.after[slot] = NONE;
    this.early[slot] = 0;
    this.arrived[slot] = arrived;
    this.offered[slot] = now;
  }

  /** A message over a stream link is offered: it comes after those of its link. */
  inOrder(slot: number, from: number, to: number): void {
    if (this.perNode === 1) return; // one core takes in one after the other
    const link = from * this.nodes + to;
    const previous = this.last.get(link) ?? NONE;
    this.last.set(link, slot);
    this.before[slot] = previous;
    this.after[slot] = NONE;
    this.early[slot] = 0;
    if (previous !== NONE) this.after[previous] = slot;
  }

  /** Taking a message in has ended: whether it has to wait for the one before it. */
  isEarly(slot: number): boolean {
    if (this.before[slot] === NONE) return false;
    this.early[slot] = 1;
    return true;
  }

  /** A message is handled now: the one after it, where that has waited for this, or −1. */
  released(slot: number, from: number, to: number): number {
    if (this.perNode === 1) return NONE;
    const next = this.after[slot];
    if (next === NONE) {
      const link = from * this.nodes + to;
      if (this.last.get(link) === slot) this.last.delete(link);
      return NONE;
    }
    this.after[slot] = NONE;
    this.before[next] = NONE;
    return this.early[next] === 1 ? next : NONE;
  }

  /** Whether a slot waits for the one before it, and so for no event. */
  waitsInOrder(slot: number): boolean {
    return this.before[slot] !== NONE && this.early[slot] === 1;
  }

  /** Notes until when a core sends what its job had to send. */
  sendsUntil(slot: number, end: number): void {
    if (slot >= this.type.length) this.grow(slot);
    this.ends[slot] = end;
  }

  /** Takes a core of a node; false when all are busy. */
  take(node: number): boolean {
    if (this.idle[node] === 0) return false;
    this.idle[node]--;
    return true;
  }

  /** Number of jobs that wait for a core of a node. */
  waitingAt(node: number): number {
    return this.queues[node].length - this.heads[node];
  }

  wait(node: number, slot: number): void {
    this.queues[node].push(slot);
  }

  /** A core has come free: the job it turns to, or −1 when none waits. */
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

  /** The processor of a node begins anew, all cores idle; returns the jobs that waited. */
  reset(node: number): number[] {
    const waited = this.queues[node].slice(this.heads[node]);
    this.queues[node].length = 0;
    this.heads[node] = 0;
    this.idle[node] = this.perNode;
    for (const link of this.last.keys()) if (link % this.nodes === node) this.last.delete(link);
    return waited;
  }

  /** Whether a slot of this type holds a message that is being taken in; those still waiting keep their own type. */
  isMessage(type: number, slot: number): boolean {
    return type === TAKEN_IN && (this.type[slot] === MESSAGE || this.type[slot] === PASSED);
  }

  private grow(slot: number): void {
    const wider = <A extends Uint8Array | Int32Array | Float64Array>(from: A, to: A): A => {
      to.set(from);
      return to;
    };
    const size = Math.max(2 * this.type.length, slot + 1);
    this.type = wider(this.type, new Uint8Array(size));
    this.before = wider(this.before, new Int32Array(size));
    this.after = wider(this.after, new Int32Array(size));
    this.early = wider(this.early, new Uint8Array(size));
    this.arrived = wider(this.arrived, new Float64Array(size));
    this.offered = wider(this.offered, new Float64Array(size));
    this.begun = wider(this.begun, new Float64Array(size));
    this.ends = wider(this.ends, new Float64Array(size));
  }
}
