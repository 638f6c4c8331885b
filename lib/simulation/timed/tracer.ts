/**
 * Latency attribution: breaks each operation's latency down along its critical path.
 *
 * Every handler invocation and every message is a step, with a start, an end, a parent step, and a breakdown
 * of its duration. Each step starts when its parent ends, so the steps from a reply back to its request sum
 * to the operation's latency. Steps are stored in a ring buffer, which bounds memory.
 *
 * The critical path runs backward from the client's reply, through the response that completed the quorum and
 * the message that triggered it, to the request. Three cases need special handling:
 *
 * - If the request's own handler did not send the operation, because it waited for a batch or a pipeline
 *   slot, the gap is `batchWait`.
 * - If a node served the operation from its own queue (`work`, `served`), the service time is `cpu`. The rest
 *   of the time in that queue, including processor sharing and preemption, is `cpuWait`.
 * - In the deciding round, the propagation time of the first response is `propagation`. The remainder is
 *   `quorumWait`, the cost of waiting for a more distant node.
 */

import type { Holder } from "./disk.ts";

/** The components into which latency attribution splits an operation's latency, in column order. */
export const PARTS = [
  "clientPropagation",
  "ingress",
  "cpuWait",
  "cpu",
  "egressWait",
  "egressTransmission",
  "propagation",
  "quorumWait",
  "diskWait",
  "disk",
  "batchWait",
] as const;
export type Part = (typeof PARTS)[number];
/** An operation's latency by component, in seconds. The components sum to the client latency. */
export type Attribution = { readonly [P in Part]: number };

/** Initial and maximum size of the ring buffer, in steps. It starts small to keep short runs cheap. */
const FIRST_CAPACITY = 1 << 12;
const MAX_CAPACITY = 1 << 18;
const NONE = -1;
const [CLIENT, INGRESS, CPU_WAIT, CPU, EGRESS_WAIT, TRANSMISSION, PROPAGATION, , DISK_WAIT, DISK] =
  PARTS.keys();
const QUORUM_WAIT = PARTS.indexOf("quorumWait");
const BATCH_WAIT = PARTS.indexOf("batchWait");
const WIDTH = PARTS.length;

/** A job that a node's worker is running, and the step that caused it. */
interface Work {
  readonly timer: number;
  readonly cause: number;
  readonly begun: number;
  readonly ended: number;
}

export class Tracer {
  /** The step of the current handler, which is the parent of the next step. */
  current = NONE;
  /** Number of operations that could not be attributed, usually because their steps had been evicted. */
  lost = 0;
  private next = 0;
  private capacity = FIRST_CAPACITY;
  private id = new Float64Array(FIRST_CAPACITY).fill(NONE);
  private parent = new Float64Array(FIRST_CAPACITY);
  private node = new Int32Array(FIRST_CAPACITY);
  private isHandler = new Uint8Array(FIRST_CAPACITY);
  /**
   * For each handler step, its nearest ancestor that is a message step. For each message step, its nearest
   * ancestor that is a handler step.
   */
  private otherKind = new Float64Array(FIRST_CAPACITY);
  private start = new Float64Array(FIRST_CAPACITY);
  private end = new Float64Array(FIRST_CAPACITY);
  private firstReturn = new Float64Array(FIRST_CAPACITY);
  private parts = new Float64Array(FIRST_CAPACITY * WIDTH);
  /** The latest request step of each operation in flight, by handle. */
  private readonly requestOf = new Map<number, number>();
  /** By node: the step at which each job entered the node's own queue. */
  private readonly queues: WeakMap<object, number>[] = [];
  /** By node: the job that its worker is running. */
  private readonly works: (Work | undefined)[] = [];

  private step(parent: number, node: number, handler: boolean, start: number, end: number): number {
    if (this.next === this.capacity && this.capacity < MAX_CAPACITY) this.grow();
    const id = this.next++;
    const at = id % this.capacity;
    this.id[at] = id;
    this.parent[at] = parent;
    this.node[at] = node;
    this.isHandler[at] = handler ? 1 : 0;
    this.otherKind[at] = this.nearest(parent, !handler);
    this.start[at] = start;
    this.end[at] = end;
    this.firstReturn[at] = Number.NaN;
    this.parts.fill(0, at * WIDTH, (at + 1) * WIDTH);
    return id;
  }

  /** Doubles the ring buffer. It has not wrapped yet, so every step keeps its index. */
  private grow(): void {
    const old = this.capacity;
    this.capacity = 2 * old;
    const wider = <A extends Float64Array | Int32Array | Uint8Array>(from: A, to: A): A => {
      to.set(from);
      return to;
    };
    this.id = wider(this.id, new Float64Array(2 * old).fill(NONE));
    this.parent = wider(this.parent, new Float64Array(2 * old));
    this.node = wider(this.node, new Int32Array(2 * old));
    this.isHandler = wider(this.isHandler, new Uint8Array(2 * old));
    this.otherKind = wider(this.otherKind, new Float64Array(2 * old));
    this.start = wider(this.start, new Float64Array(2 * old));
    this.end = wider(this.end, new Float64Array(2 * old));
    this.firstReturn = wider(this.firstReturn, new Float64Array(2 * old));
    this.parts = wider(this.parts, new Float64Array(2 * old * WIDTH));
  }

  private has(id: number): boolean {
    return id >= 0 && this.id[id % this.capacity] === id;
  }

  private add(id: number, part: number, seconds: number): void {
    this.parts[(id % this.capacity) * WIDTH + part] += seconds;
  }

  /** Returns the end time of the current step, from which the next step is measured. */
  private currentEnd(fallback: number): number {
    return this.has(this.current) ? this.end[this.current % this.capacity] : fallback;
  }

  /**
   * Adds a step for a handler. The handler's message reached the NIC at `arrived`, entered the CPU queue at
   * `passed`, and was processed from `begun` to `takenIn`.
   */
  handler(
    parent: number,
    node: number,
    arrived: number,
    passed: number,
    begun: number,
    takenIn: number,
  ): number {
    const id = this.step(parent, node, true, arrived, takenIn);
    this.add(id, INGRESS, passed - arrived);
    this.add(id, CPU_WAIT, begun - passed);
    this.add(id, CPU, takenIn - begun);
    this.recordFirstResponse(id, node);
    this.current = id;
    return id;
  }

  /**
   * Adds a step for a message that a node sent to itself, handled at `time`. All elapsed time counts as CPU.
   */
  local(parent: number, node: number, time: number): void {
    const since = this.has(parent) ? this.end[parent % this.capacity] : time;
    const id = this.step(parent, node, true, since, time);
    this.add(id, CPU, time - since);
    this.current = id;
  }

  /** Records that a job entered a node's own queue. The handler's time so far counts as CPU. */
  queued(node: number, job: object, time: number): void {
    if (this.currentEnd(time) < time) this.local(this.current, node, time);
    this.queues[node] ??= new WeakMap();
    this.queues[node].set(job, this.current);
  }

  /** Adds a step for a job that left a node's own queue after `seconds` of service, and makes it current. */
  served(node: number, job: object, seconds: number, time: number): void {
    const cause = this.queues[node]?.get(job) ?? NONE;
    if (!this.has(cause)) return;
    const since = this.end[cause % this.capacity];
    const id = this.step(cause, node, true, since, time);
    this.add(id, CPU, seconds);
    this.add(id, CPU_WAIT, time - since - seconds);
    this.current = id;
  }

  /** Records that a node's worker started a job, which may have waited in the node's own queue. */
  work(node: number, timer: number, job: object, begun: number, ended: number): void {
    const cause = this.queues[node]?.get(job) ?? this.current;
    this.works[node] = { timer, cause, begun, ended };
  }

  /**
   * Adds and returns the step for a job whose work timer fired at time `fired`. If the node was paused,
   * `fired` is later than the job's planned end. Returns `NONE` if the timer is not a work timer.
   */
  worked(node: number, timer: number, fired: number): number {
    const work = this.works[node];
    if (work === undefined || work.timer !== timer) return NONE;
    this.works[node] = undefined;
    const { cause, begun, ended } = work;
    const since = this.has(cause) ? this.end[cause % this.capacity] : begun;
    const id = this.step(cause, node, true, since, fired);
    this.add(id, CPU_WAIT, begun - since);
    this.add(id, CPU, ended - begun);
    this.add(id, CPU_WAIT, fired - ended);
    return id;
  }

  /**
   * Adds a step for a send that waited for a disk write or a command. The send was issued at `asked`, that work
   * lasted from `begun` to `written`, and the send resumed at `released`.
   */
  released(
    parent: number,
    node: number,
    asked: number,
    begun: number,
    written: number,
    released: number,
    holder: Holder,
  ): void {
    const since = this.has(parent) ? this.end[parent % this.capacity] : asked;
    const id = this.step(parent, node, false, since, released);
    const wait = begun > asked ? begun - asked : 0;
    this.add(id, CPU, asked - since);
    this.add(id, holder === "disk" ? DISK_WAIT : CPU_WAIT, wait);
    // The write may have completed while the handler was still computing.
    const free = Math.max(written, asked);
    this.add(id, holder === "disk" ? DISK : CPU, free - asked - wait);
    this.add(id, CPU_WAIT, released - free);
    this.current = id;
  }

  /**
   * Adds a step for a message that the current handler sends. Returns that step, which becomes the parent of
   * the receiver's handler step.
   */
  message(
    sent: number,
    egressWait: number,
    transmission: number,
    propagation: number,
    toClient: boolean,
  ): number {
    const start = this.currentEnd(sent);
    const id = this.step(this.current, NONE, false, start, sent + egressWait + transmission + propagation);
    this.add(id, CPU, sent - start);
    this.add(id, EGRESS_WAIT, egressWait);
    this.add(id, TRANSMISSION, transmission);
    this.add(id, toClient ? CLIENT : PROPAGATION, propagation);
    return id;
  }

  /** Lengthens a message's step by `seconds`, because later messages shared the sender's link. */
  lengthen(id: number, seconds: number): void {
    if (!this.has(id)) return;
    this.end[id % this.capacity] += seconds;
    this.add(id, EGRESS_WAIT, seconds);
  }

  /** Shortens a message's step by `seconds`, because Nagle's algorithm released it early. */
  shorten(id: number, seconds: number): void {
    if (!this.has(id)) return;
    this.end[id % this.capacity] -= seconds;
    this.add(id, PROPAGATION, -seconds);
  }

  /**
   * Adds a step for a client request that is sent at `start` and arrives at `end`. A retry's step is appended
   * to the steps of the earlier attempts.
   */
  request(handle: number, start: number, end: number): number {
    const before = this.requestOf.get(handle) ?? NONE;
    const from = this.has(before) ? this.end[before % this.capacity] : start;
    const id = this.step(before, NONE, false, from, end);
    this.add(id, CLIENT, end - from);
    this.requestOf.set(handle, id);
    return id;
  }

  /** Records the handler step that received an operation. */
  setRequestStep(handle: number, id: number): void {
    this.requestOf.set(handle, id);
  }

  forget(handle: number): void {
    this.requestOf.delete(handle);
  }

  /**
   * If this handler receives the first response of a round, records that response's round-trip propagation
   * time.
   */
  private recordFirstResponse(id: number, node: number): void {
    const back = this.parent[id % this.capacity];
    // Walk back from the response to the remote handler, the message that triggered it, and that message's
    // sender. Disk waits and local messages are skipped.
    const far = this.has(back) ? this.nearest(this.parent[back % this.capacity], true) : NONE;
    if (!this.has(far)) return;
    const out = this.otherKind[far % this.capacity];
    const origin = this.has(out) ? this.otherKind[out % this.capacity] : NONE;
    if (!this.has(origin) || this.node[origin % this.capacity] !== node) return;
    if (!Number.isNaN(this.firstReturn[origin % this.capacity])) return;
    this.firstReturn[origin % this.capacity] = this.part(back, PROPAGATION) + this.part(out, PROPAGATION);
  }

  private part(id: number, part: number): number {
    return this.parts[(id % this.capacity) * WIDTH + part];
  }

  /**
   * Returns the nearest step at or before `id` that is a handler step (if `handler` is true) or a message
   * step (if not). The result is precomputed because a search could be unbounded. On a server that is never
   * idle, the chain of handlers goes back to the start of the run.
   */
  private nearest(id: number, handler: boolean): number {
    if (!this.has(id)) return NONE;
    const at = id % this.capacity;
    return (this.isHandler[at] === 1) === handler ? id : this.otherKind[at];
  }

  /**
   * Returns the latency breakdown of an operation whose reply step is `answer`, or null if the operation's
   * critical path can no longer be reconstructed.
   */
  attribute(handle: number, invoked: number, answer: number, end: number): Attribution | null {
    const request = this.requestOf.get(handle) ?? NONE;
    if (!this.has(request)) return this.miss();
    const whole = this.walk(answer, request);
    if (whole === null) return this.miss();
    const sum = whole.sums;
    for (let id = request; this.has(id); id = this.parent[id % this.capacity]) {
      if (this.start[id % this.capacity] < invoked) break;
      for (let part = 0; part < WIDTH; part++) sum[part] += this.part(id, part);
    }
    const first = whole.round >= 0 ? this.firstReturn[whole.round % this.capacity] : Number.NaN;
    if (!Number.isNaN(first) && whole.roundPropagation > first) {
      sum[QUORUM_WAIT] += whole.roundPropagation - first;
      sum[PROPAGATION] -= whole.roundPropagation - first;
    }
    // Discard the breakdown if its components do not sum to the latency.
    const missing = end - invoked - sum.reduce((a, b) => a + b, 0);
    if (Math.abs(missing) > 1e-9 * Math.max(1, end)) return this.miss();
    return Object.fromEntries(PARTS.map((name, part) => [name, sum[part]])) as Attribution;
  }

  private miss(): null {
    this.lost++;
    return null;
  }

  /**
   * Sums the steps from a reply back to the request's handler.
   *
   * If the path does not reach that handler, it is cut at the deciding round, and the time from the request
   * to that round is batch wait. If there was no such round, as when a timer or another operation's message
   * triggered the reply, all time from the request to the first later step is batch wait.
   */
  private walk(
    answer: number,
    request: number,
  ): { sums: number[]; round: number; roundPropagation: number } | null {
    const node = this.node[request % this.capacity];
    const taken = this.end[request % this.capacity];
    const sums = new Array<number>(WIDTH).fill(0);
    let cut: { sums: number[]; end: number; round: number; propagation: number } | null = null;
    let first = true;
    let since = Number.NaN;
    for (let id = answer; ; id = this.parent[id % this.capacity]) {
      if (id === request) {
        const round = cut ?? { round: request, propagation: sums[PROPAGATION] };
        return { sums, round: round.round, roundPropagation: round.propagation };
      }
      if (!this.has(id)) {
        if (id !== NONE) since = Number.NaN;
        break;
      }
      const at = id % this.capacity;
      const comesBack = this.isHandler[at] === 1 && this.node[at] === node && !first && sums[PROPAGATION] > 0;
      if (comesBack && cut === null) {
        cut = { sums: sums.slice(), end: this.end[at], round: id, propagation: sums[PROPAGATION] };
      }
      if (this.end[at] <= taken && id !== answer) break;
      if (this.isHandler[at] === 1) first = false;
      for (let part = 0; part < WIDTH; part++) sums[part] += this.part(id, part);
      since = this.start[at];
      if (since < taken) {
        if (cut === null || cut.end < taken) return this.clipped(sums, since, taken, at);
        break;
      }
    }
    if (cut === null || cut.end < taken) {
      // Earlier steps were evicted from the ring buffer. Give up rather than guess.
      if (Number.isNaN(since)) return null;
      sums[BATCH_WAIT] += since - taken;
      return { sums, round: NONE, roundPropagation: 0 };
    }
    cut.sums[BATCH_WAIT] += cut.end - taken;
    return { sums: cut.sums, round: cut.round, roundPropagation: cut.propagation };
  }

  /**
   * Accounts for a step that started before the request was received. Only the part after that time is
   * counted, and it counts as batch wait.
   */
  private clipped(sums: number[], start: number, taken: number, at: number) {
    const inStep = this.end[at] - start;
    for (let part = 0; part < WIDTH; part++) sums[part] -= this.parts[at * WIDTH + part];
    sums[BATCH_WAIT] += inStep - (taken - start);
    return { sums, round: NONE, roundPropagation: 0 };
  }
}
