/** The state of one request at one server, including its latency breakdown. */
import type { NodeId, Operation } from "../../simulation/protocol.ts";
import type { KeyCache } from "./key-cache.ts";

/** The kinds of delay that a request's latency is broken down into at each service. */
export const KINDS = ["waiting", "work", "pool", "retries", "network"] as const;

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
 * A request at a server. This is a class because constructing one is faster than copying an object literal.
 */
export class Task {
  step = 0;
  /** Number of parallel calls still in progress. */
  open = 0;
  failed = false;
  /** Whether another node of the store forwarded this request. */
  isPassedOn = false;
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

  constructor(
    caller: NodeId,
    ticket: number,
    came: number,
    deadline: number,
    operation: Operation,
    site: number,
  ) {
    this.caller = caller;
    this.ticket = ticket;
    this.came = came;
    this.deadline = deadline;
    this.operation = operation;
    this.site = site;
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
