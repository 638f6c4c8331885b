/** The state of one request at one server, including its latency breakdown. */

import type { Steps } from "../../core/services/graph.ts";
import type { NodeId, Operation } from "../../simulation/protocol.ts";
import type { KeyCache } from "./key-cache.ts";
import type { CallMessage } from "./services.ts";
import type { Slots } from "./slots.ts";

/** The kinds of delay that a request's latency is broken down into at each service. */
export const KINDS = ["waiting", "work", "pool", "retries", "network"] as const;
export const [WAITING, WORK, POOL, RETRIES, NETWORK] = [...KINDS.keys()];

/** The position to which a task returns when a nested list of steps ends. */
export interface Frame {
  readonly steps: Steps;
  readonly step: number;
  readonly round: number;
  readonly outer: Frame | null;
  /** The pool of which the nested list holds a connection. */
  readonly pool: Slots | null;
  /** Number of times that the nested list has yet to run again. */
  repeats: number;
}

/** A prime that keeps the numbers of deeply nested rounds exact. */
const ROUNDS = 2 ** 31 - 1;

/** Numbers the rounds of a loop, given the number of the enclosing round. */
export const roundOf = (outer: number, index: number): number => (10_007 * outer + index + 1) % ROUNDS;

/** The latency breakdown of a completed request, at its service and in the calls on its critical path. */
export interface LatencyBreakdown {
  readonly service: number;
  /** Total seconds, including calls. */
  readonly seconds: number;
  /** Seconds for each kind of delay, excluding time spent in the called services. */
  readonly parts: readonly number[];
  /** The latency breakdown of the request's last downstream call. `earlier` covers the calls before it. */
  readonly call: LatencyBreakdown | null;
  readonly earlier: readonly LatencyBreakdown[];
}

const NONE: readonly never[] = [];
/** Zeros computed from floats, so that V8 keeps copies of the array in its floating-point representation. */
const ZEROS = KINDS.map(() => 0.5).map((half) => half - 0.5);

/**
 * A request at a server, or one parallel branch (lane) of it. This is a class because constructing one is
 * faster than copying an object literal.
 */
export class Task {
  /** The current list of steps, and the index of the next step in it. */
  steps: Steps;
  step = 0;
  frame: Frame | null = null;
  /** Whether the task has run. Deadlines and load shedding apply only before that. */
  isStarted = false;
  /** Whether this task is a lane, and the task that waits for it. Nothing waits for a background lane. */
  isLane = false;
  parent: Task | null = null;
  /** Position of the client's request among the recorded requests, from 0 to 1. */
  draw: number;
  /** Distinguishes the calls that a loop makes from one call site. It is 0 outside loops. */
  round: number;
  /** Number of parallel calls or lanes still in progress. */
  open = 0;
  failed = false;
  hasWorker = false;
  /** Whether the request has queued for a worker since its last work step or call. */
  wasQueued = false;
  /** The caches in which this request missed. They are filled when the request completes successfully. */
  fills: readonly KeyCache[] = NONE;
  /**
   * The time at which the request last queued for a worker. The next field holds the time at which the
   * request last began a `work` step.
   */
  since = 0.5;
  began = 0.5;
  readonly caller: NodeId;
  /**
   * The caller's ID for this request, which the reply must carry. It is −1 for a client's request and −2 for
   * a one-way message.
   */
  readonly ticket: number;
  readonly came: number;
  /** The caller's propagated deadline, or Infinity if there is none. */
  readonly deadline: number;
  /** The client request at the root of the call chain. */
  readonly operation: Operation;
  /** ID of the call site that sent this request. */
  readonly site: number;
  /** Seconds that the request has spent on each kind of delay, in the order of `KINDS`. */
  readonly parts: number[] = ZEROS.slice();
  private call: LatencyBreakdown | null = null;
  private earlier: readonly LatencyBreakdown[] = NONE;

  constructor(caller: NodeId, call: Omit<CallMessage, "kind">, steps: Steps, came: number, deadline: number) {
    this.caller = caller;
    this.ticket = call.ticket;
    this.came = came;
    this.deadline = deadline;
    this.operation = call.operation;
    this.site = call.site;
    this.steps = steps;
    this.draw = call.draw ?? 0;
    this.round = call.round ?? 0;
  }

  /** Returns the message for a call that this task makes. */
  message(ticket: number, site: number, patience: number): CallMessage {
    const { operation, draw, round } = this;
    return { kind: "call", ticket, operation, site, patience, draw, round };
  }

  /** Continues with a nested list of steps, and returns to the current list afterward. */
  enter(steps: Steps, pool: Slots | null = null, repeats = 0): void {
    this.frame = { steps: this.steps, step: this.step, round: this.round, outer: this.frame, pool, repeats };
    this.steps = steps;
    this.step = 0;
  }

  /** Creates a lane of this task. */
  fork(steps: Steps, now: number): Task {
    const lane = new Task(this.caller, this.message(this.ticket, this.site, -1), steps, now, this.deadline);
    lane.isLane = true;
    lane.isStarted = true;
    return lane;
  }

  /** Adds the time of the lane that finished last, which is the one on the critical path. */
  join(lane: Task): void {
    for (let kind = 0; kind < KINDS.length; kind++) this.parts[kind] += lane.parts[kind];
    for (const spent of lane.earlier) this.called(spent);
    if (lane.call !== null) this.called(lane.call);
  }

  missed(cache: KeyCache): void {
    this.fills = [...this.fills, cache];
  }

  /** Records a completed call on the critical path. */
  called(spent: LatencyBreakdown): void {
    if (this.call !== null) this.earlier = [...this.earlier, this.call];
    this.call = spent;
  }

  spent(service: number, now: number): LatencyBreakdown {
    const { parts, call, earlier } = this;
    return { service, seconds: now - this.came, parts, call, earlier };
  }
}

/** Adds a latency breakdown to `sums`, which is indexed by service and then by kind. */
export function addSpent({ service, parts, call, earlier }: LatencyBreakdown, sums: number[]): void {
  const at = service * KINDS.length;
  for (let kind = 0; kind < KINDS.length; kind++) sums[at + kind] += parts[kind];
  if (call !== null) addSpent(call, sums);
  for (const one of earlier) addSpent(one, sums);
}
