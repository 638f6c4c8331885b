/**
 * A server's outgoing calls, with connection pools, timeouts, deadlines, retries, hedged requests, and
 * circuit breakers.
 */

import type { ServiceCall } from "../../core/service-graph.ts";
import type { NodeId } from "../../simulation/protocol.ts";
import { Fifo } from "../balancing/fifo.ts";
import { DelayQueue } from "../balancing/pauses.ts";
import { CircuitBreaker } from "./circuit-breaker.ts";
import { NO_REPLY } from "./message-ledger.ts";
import { type Callee, ServerPicker } from "./server-picker.ts";
import type { ServicesContext } from "./services.ts";
import type { LatencyBreakdown, Task } from "./task.ts";

/** Capacity of a retry budget's token bucket. The balancer uses the same value. */
const MAX_RETRY_TOKENS = 10;
const TICKETS = 2 ** 50;
const NEVER = Number.POSITIVE_INFINITY;
/**
 * Rounding tolerance in seconds. A callee that fails at a propagated deadline replies exactly at the caller's
 * timeout, and that reply must count as late.
 */
const CLOCK_ROUNDING = 1e-9;

/** One outgoing call that a request makes, across all attempts of that call. */
export class ActiveCall {
  attempts = 0;
  /**
   * A counter that increases whenever an attempt ends. The increase invalidates that attempt's timers and its
   * entry in the connection pool's queue.
   */
  epoch = 0;
  /**
   * The request IDs (tickets) of the current attempt and of its hedged request. Each is −1 while that request
   * is not in flight.
   */
  ticket = -1;
  hedge = -1;
  /** Whether the attempt is the probe of a half-open circuit breaker. */
  isProbe = false;
  /** The server that the attempt was last sent to, or −1 if none was sent yet. */
  server: NodeId = -1;
  /** The times at which the attempt started, got a connection, sent its hedge, and will time out. */
  attemptStartedAt: number;
  sent: number;
  hedged = 0.5;
  expires = 0.5;
  /**
   * Seconds between sending the attempt and sending its hedged request, if the hedged request produced the
   * result. Otherwise 0.
   */
  lost = 0;
  /**
   * The deadline for the whole call, including retries. If the call's `deadline` option is set, this is the
   * deadline of the request that makes the call.
   */
  readonly deadline: number;
  readonly task: Task;
  readonly call: ServiceCall;
  readonly site: CallSite;
  readonly began: number;

  constructor(task: Task, call: ServiceCall, site: CallSite, now: number) {
    this.task = task;
    this.call = call;
    this.site = site;
    this.deadline = call.deadline ? task.deadline : NEVER;
    this.began = now;
    this.attemptStartedAt = now;
    this.sent = now;
  }
}

/** A reference to an attempt. It is stale once the call's epoch has changed. */
interface AttemptRef {
  readonly under: ActiveCall;
  readonly epoch: number;
}

interface Due extends AttemptRef {
  readonly what: "timeout" | "retry" | "hedge";
}

/** A server's state for one call site in the service description. */
interface CallSite {
  readonly picker: ServerPicker;
  readonly breaker: CircuitBreaker;
  /** Tokens left in the retry budget, which limits how many retries this call site may send. */
  tokens: number;
  /** Number of connections in use, and the attempts that are waiting for one. */
  open: number;
  readonly waiting: Fifo<AttemptRef>;
  /**
   * Total time for which connections have been in use, summed over all connections, as of the time `since`.
   * In seconds.
   */
  held: number;
  since: number;
}

const heldBy = ({ held, open, since }: CallSite, now: number): number => held + open * (now - since);

function changeOpen(site: CallSite, change: number, now: number): void {
  site.held = heldBy(site, now);
  site.since = now;
  site.open += change;
}

export const CALL_COUNTS = { calls: 0, attempts: 0, gaveUp: 0, late: 0, brokenOff: 0 };

/** Receives the result of a call. `spent` is null if the call failed. */
export type Ended = (under: ActiveCall, spent: LatencyBreakdown | null, context: ServicesContext) => void;

export class ServiceCalls {
  readonly counts = { ...CALL_COUNTS };
  private readonly pending = new Map<number, ActiveCall>();
  private readonly due = new DelayQueue<Due>();
  private readonly sites = new Map<number, CallSite>();
  private nextTicket: number;
  private readonly ended: Ended;

  constructor(
    calls: readonly ServiceCall[],
    calleeOf: (service: number) => Callee,
    context: ServicesContext,
    ended: Ended,
  ) {
    this.ended = ended;
    // After a restart, start the request IDs at a random number, so that replies to calls from before the
    // crash do not match new requests.
    this.nextTicket = context.localTime() > 0 ? context.random.integer(TICKETS) : 0;
    const pickers = new Map<number, ServerPicker>();
    for (const call of calls) {
      const picker = pickers.get(call.to) ?? new ServerPicker(calleeOf(call.to), context);
      pickers.set(call.to, picker);
      const breaker = new CircuitBreaker(call);
      this.sites.set(call.id, {
        picker,
        breaker,
        tokens: MAX_RETRY_TOKENS,
        open: 0,
        waiting: new Fifo(),
        held: 0,
        since: 0,
      });
    }
  }

  get length(): number {
    return this.pending.size;
  }

  /**
   * Returns two measures of a call's connection pool: the mean time for which each connection has been busy,
   * in seconds, and the number of attempts waiting for a connection.
   */
  poolOf(call: ServiceCall, now: number): { readonly busy: number; readonly waiting: number } {
    const site = this.sites.get(call.id) as CallSite;
    return { busy: heldBy(site, now) / call.pool, waiting: site.waiting.length };
  }

  begin(task: Task, call: ServiceCall, context: ServicesContext): void {
    const site = this.sites.get(call.id) as CallSite;
    this.counts.calls++;
    if (site.tokens < MAX_RETRY_TOKENS) site.tokens = Math.min(MAX_RETRY_TOKENS, site.tokens + call.budget);
    this.launch(new ActiveCall(task, call, site, context.localTime()), context);
  }

  /** Sends the one-way message of a `queue` step. It counts as neither a call nor an attempt. */
  leave({ operation }: Task, call: ServiceCall, context: ServicesContext): void {
    const server = (this.sites.get(call.id) as CallSite).picker.pick(call, operation.key, context);
    context.send(server, { kind: "call", ticket: NO_REPLY, operation, site: call.id, patience: -1 });
  }

  answered(ticket: number, spent: LatencyBreakdown | null, from: NodeId, context: ServicesContext): void {
    const under = this.pending.get(ticket);
    if (under === undefined || context.localTime() >= under.expires - CLOCK_ROUNDING) {
      this.counts.late++;
      return;
    }
    if (under.hedge >= 0) {
      const hedgeDecides = spent === null ? ticket !== under.hedge : ticket === under.hedge;
      if (hedgeDecides) under.lost = under.hedged - under.sent;
      if (spent === null) {
        this.closeOne(under, ticket, context); // The other copy may still succeed.
        return;
      }
    }
    this.close(under, context);
    if (spent === null) {
      this.failed(under, context);
      return;
    }
    under.site.picker.succeeded(from);
    under.site.breaker.succeeded(under.isProbe);
    this.ended(under, spent, context);
  }

  /** Handles the timeouts, backoffs, and hedge delays that have elapsed. */
  resume(context: ServicesContext): void {
    const now = context.localTime();
    const { due } = this;
    while (due.length > 0 && due.first <= now) {
      const { under, epoch, what } = due.shift();
      if (under.epoch !== epoch) continue;
      if (what === "retry") this.launch(under, context);
      else if (what === "hedge") this.sendHedge(under, context);
      else {
        this.counts.gaveUp++;
        this.close(under, context);
        this.failed(under, context);
      }
    }
    if (due.length > 0) context.setTimer("due", due.first - now);
  }

  /** Starts an attempt. Its timeout includes the wait for a connection. */
  private launch(under: ActiveCall, context: ServicesContext): void {
    const { call, site } = under;
    const now = context.localTime();
    if (now >= under.deadline) {
      this.ended(under, null, context);
      return;
    }
    const verdict = site.breaker.admit(now);
    if (verdict === "reject") {
      this.counts.brokenOff++;
      this.ended(under, null, context);
      return;
    }
    under.attempts++;
    under.isProbe = verdict === "probe";
    under.attemptStartedAt = now;
    under.expires = Math.min(now + call.timeout, under.deadline);
    this.schedule(under.expires, under, "timeout", context);
    if (site.open < call.pool) this.send(under, context);
    else site.waiting.push({ under, epoch: under.epoch });
  }

  private send(under: ActiveCall, context: ServicesContext): void {
    const { call, task, site } = under;
    under.sent = context.localTime();
    under.lost = 0;
    under.ticket = this.dispatch(under, site.picker.pick(call, task.operation.key, context), context);
    this.schedule(under.sent + call.hedge, under, "hedge", context);
  }

  /** Sends a hedged request. It needs its own connection, so it is skipped if the pool is exhausted. */
  private sendHedge(under: ActiveCall, context: ServicesContext): void {
    const { site, call } = under;
    if (site.open >= call.pool) return;
    under.hedged = context.localTime();
    under.hedge = this.dispatch(under, site.picker.pickForHedge(call, under.server), context);
  }

  /** Takes a connection, sends the request, and returns the request's ID. */
  private dispatch(under: ActiveCall, server: NodeId, context: ServicesContext): number {
    const { call, task, site } = under;
    const ticket = this.nextTicket++;
    changeOpen(site, 1, context.localTime());
    under.server = server;
    this.counts.attempts++;
    this.pending.set(ticket, under);
    const patience = call.deadline ? Math.max(0, under.expires - context.localTime()) : -1;
    context.send(server, { kind: "call", ticket, operation: task.operation, site: call.id, patience });
    return ticket;
  }

  /** Ends an attempt and releases its connections. */
  private close(under: ActiveCall, context: ServicesContext): void {
    under.epoch++;
    while (under.ticket >= 0) this.closeOne(under, under.ticket, context);
  }

  /**
   * Stops waiting for the reply to one request, either the original or its hedge. Hands the request's
   * connection to the next waiting attempt.
   */
  private closeOne(under: ActiveCall, ticket: number, context: ServicesContext): void {
    const { site, call } = under;
    this.pending.delete(ticket);
    if (ticket === under.ticket) under.ticket = under.hedge;
    under.hedge = -1;
    changeOpen(site, -1, context.localTime());
    while (site.waiting.length > 0 && site.open < call.pool) {
      const next = site.waiting.shift();
      if (next.under.epoch === next.epoch) this.send(next.under, context);
    }
  }

  /** Retries a failed attempt, or fails the call. */
  private failed(under: ActiveCall, context: ServicesContext): void {
    const { call, attempts, site, deadline } = under;
    const now = context.localTime();
    if (under.server >= 0) site.picker.failed(under.server);
    site.breaker.failed(under.isProbe, now);
    if (attempts > call.retries || site.tokens < 1 || now >= deadline) {
      this.ended(under, null, context);
      return;
    }
    if (call.budget < NEVER) site.tokens--;
    if (call.backoff === 0) {
      this.launch(under, context);
      return;
    }
    const pause = call.backoff * 2 ** (attempts - 1) * context.random.uniform();
    this.schedule(Math.min(now + pause, deadline), under, "retry", context);
  }

  private schedule(at: number, under: ActiveCall, what: Due["what"], context: ServicesContext): void {
    if (at === NEVER) return;
    const isFirst = this.due.length === 0 || at < this.due.first;
    this.due.push(at, { under, epoch: under.epoch, what });
    if (isFirst) context.setTimer("due", at - context.localTime());
  }
}
