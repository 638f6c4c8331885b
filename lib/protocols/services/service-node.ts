/**
 * One server of a service. Its workers run each request through the service's steps.
 *
 * A request needs a worker to start. If the service is `async`, the request releases its worker during calls,
 * and queues for a worker again before its next `work` step. New and resumed requests share one FIFO queue.
 */

import { type Distribution, distributionFrom } from "../../core/distributions.ts";
import { callsOf, type Service, type ServiceStep } from "../../core/service-graph.ts";
import type { ResourceState } from "../../simulation/capacity.ts";
import type { NodeId } from "../../simulation/protocol.ts";
import { Fifo } from "../balancing/fifo.ts";
import type { Part } from "../parts/part.ts";
import { KeyCache } from "./key-cache.ts";
import { MessageLedger, NO_REPLY } from "./message-ledger.ts";
import { type ActiveCall, ServiceCalls } from "./service-calls.ts";
import { callDepth } from "./service-demands.ts";
import type { CallMessage, ServicesContext } from "./services.ts";
import { StoreGateway } from "./store-gateway.ts";
import { addSpent, KINDS, type LatencyBreakdown, Task } from "./task.ts";
import { Workers } from "./workers.ts";

const [WAITING, WORK, POOL, RETRIES, NETWORK] = KINDS.keys();

/** The ticket (request ID) used for a request that came directly from a client. */
export const CLIENT_TICKET = -1;

const COUNTS = { asked: 0, answered: 0, failed: 0, refused: 0, expired: 0, hits: 0, misses: 0 };

export class ServiceNode {
  readonly service: Service;
  /** The gateway to the embedded store if this is a store node, or null for an ordinary service. */
  readonly gateway: StoreGateway | null;
  /** The embedded protocol that a store node runs. Empty for an ordinary service. */
  readonly parts: readonly Part[];
  readonly index: number;
  readonly counts = { ...COUNTS };
  readonly calls: ServiceCalls;
  /**
   * Total latency of the client requests completed here, in seconds, broken down by service and by kind of
   * delay.
   */
  readonly spent: number[];
  /**
   * Tracks lost queue messages across all nodes of a run. Undefined if the simulator provides no state that
   * nodes can share.
   */
  readonly ledger: MessageLedger | undefined;
  readonly queue = new Fifo<Task>();
  /** Number of requests that hold a worker. */
  busyWorkers = 0;
  private readonly services: readonly Service[];
  private readonly workers: Workers;
  private readonly workTimes: readonly (Distribution | null)[];
  readonly caches: readonly (KeyCache | null)[];
  private held = 0;
  private isDraining = false;
  private since: number;

  constructor(
    services: readonly Service[],
    first: readonly NodeId[],
    index: number,
    context: ServicesContext,
    parts: readonly Part[] = [],
  ) {
    const { oracle } = context;
    this.ledger = oracle?.shared(() => new MessageLedger(oracle));
    this.ledger?.boot(context.self);
    this.parts = parts;
    this.gateway = parts.length === 0 ? null : new StoreGateway(parts[0], services);
    this.services = services;
    this.service = services[index];
    this.index = index;
    const { steps, workers } = this.service;
    this.since = context.localTime();
    this.spent = new Array<number>(services.length * KINDS.length).fill(0);
    this.workers = new Workers(workers);
    this.workTimes = steps.map((step) => (step.kind === "work" ? distributionFrom(step.work) : null));
    this.caches = steps.map((step) =>
      step.kind === "cache" ? new KeyCache(step.entries, step.expires) : null,
    );
    this.calls = new ServiceCalls(
      callsOf(this.service),
      (to) => ({ first: first[to], servers: services[to].servers, isStore: services[to].store !== null }),
      context,
      (under, spent, now) => this.callEnded(under, spent, now),
    );
  }

  /** The time at which a worker was last acquired or released. */
  get now(): number {
    return this.since;
  }

  /** Returns the total worker-seconds held up to `now`. */
  heldSeconds(now: number): number {
    return this.held + this.busyWorkers * (now - this.since);
  }

  /** Returns the state of this server's worker and connection pools, for bottleneck diagnosis. */
  resources(now: number): ResourceState[] {
    const busy = this.heldSeconds(now) / this.service.workers;
    const pools = callsOf(this.service)
      .filter(({ pool }) => Number.isFinite(pool))
      .map((call) => ({
        name: `connection pool to ${this.services[call.to].name}`,
        ...this.calls.poolOf(call, now),
        layers: 2 * callDepth(this.services, call.to) + 1,
      }));
    const layers = this.service.async ? 0 : 2 * callDepth(this.services, this.services.indexOf(this.service));
    return [{ name: "worker pool", waiting: this.queue.length, busy, layers }, ...pools];
  }

  /**
   * Accepts a request from a client or another service. `patience` is the seconds until the caller's
   * deadline, or −1 if none was propagated.
   */
  take(
    caller: NodeId,
    { ticket, operation, site, patience }: Omit<CallMessage, "kind">,
    context: ServicesContext,
    isPassedOn = false,
  ): void {
    const now = context.localTime();
    this.counts.asked++;
    if (ticket === NO_REPLY) this.ledger?.arrive(context.self);
    const deadline = patience < 0 ? Number.POSITIVE_INFINITY : now + patience;
    const task = new Task(caller, ticket, now, deadline, operation, site);
    if (this.gateway !== null) {
      task.isPassedOn = isPassedOn;
      this.gateway.ask(task, context);
    } else if (this.hasFreeWorker()) this.start(task, context);
    else if (this.queue.length < this.service.queue) this.enqueue(task, context);
    else this.reject(task, context);
  }

  /** Reports the outcome of a store operation to the caller, which may retry after a failure. */
  stored(task: Task | undefined, isOk: boolean, context: ServicesContext): void {
    if (task === undefined) return;
    task.parts[WORK] += context.localTime() - task.came;
    if (isOk) this.counts.answered++;
    else this.counts.failed++;
    this.send(task, isOk, context);
  }

  /** Forwards a call to another node of the store, which replies directly to the caller. */
  forward({ caller, ticket, operation, site, deadline }: Task, to: NodeId, context: ServicesContext): void {
    if (ticket === NO_REPLY) this.ledger?.leave(context.self, false);
    const left = deadline - context.localTime();
    const patience = left < Number.POSITIVE_INFINITY ? Math.max(0, left) : -1;
    context.send(to, { kind: "passedOn", caller, call: { ticket, operation, site, patience } });
  }

  /** Handles the completion of a `work` step. */
  served(context: ServicesContext): void {
    const task = this.workers.leave(context);
    task.parts[WORK] += context.localTime() - task.began;
    this.proceed(task, context);
  }

  private hasFreeWorker(): boolean {
    return this.busyWorkers < this.service.workers && this.queue.length === 0;
  }

  private enqueue(task: Task, context: ServicesContext): void {
    context.queued(task);
    task.wasQueued = true;
    task.since = context.localTime();
    this.queue.push(task);
  }

  private reject(task: Task, context: ServicesContext): void {
    this.counts.refused++;
    this.send(task, false, context);
  }

  /**
   * Gives a worker to a new request, unless the request's deadline has passed or the request has queued for
   * longer than the load-shedding limit `shed`.
   */
  private start(task: Task, context: ServicesContext): void {
    const now = context.localTime();
    // An expired request needs no reply, because its caller times out at the same deadline.
    if (now >= task.deadline) this.counts.expired++;
    else if (now - task.came > this.service.shed) this.reject(task, context);
    else this.run(task, context);
  }

  /** Gives a worker to a request and runs its next steps. */
  private run(task: Task, context: ServicesContext): void {
    const now = context.localTime();
    this.hold(1, now);
    task.hasWorker = true;
    if (task.wasQueued) task.parts[WAITING] += now - task.since;
    this.proceed(task, context);
  }

  private release(task: Task, now: number): void {
    if (task.hasWorker) this.hold(-1, now);
    task.hasWorker = false;
  }

  /** Hands free workers to waiting requests. */
  private drain(context: ServicesContext): void {
    // Avoid reentrancy. If a request releases its worker during this loop, the loop itself picks up the next
    // request.
    if (this.isDraining) return;
    this.isDraining = true;
    while (this.busyWorkers < this.service.workers && this.queue.length > 0) {
      const next = this.queue.shift();
      if (next.step === 0) this.start(next, context);
      else this.run(next, context);
    }
    this.isDraining = false;
  }

  private hold(change: number, now: number): void {
    this.held = this.heldSeconds(now);
    this.since = now;
    this.busyWorkers += change;
  }

  /** Runs steps until one has to wait, or replies if none are left. */
  private proceed(task: Task, context: ServicesContext): void {
    const { steps } = this.service;
    while (task.step < steps.length) {
      if (!task.hasWorker && steps[task.step].kind === "work") {
        if (this.hasFreeWorker()) this.run(task, context);
        else this.enqueue(task, context);
        return;
      }
      const at = task.step++;
      if (this.startStep(steps[at], at, task, context)) return;
      if (task.step < 0) break;
    }
    this.finish(task, true, context);
  }

  /**
   * Starts a step and returns whether the request must wait for it. A cache hit skips all remaining steps.
   */
  private startStep(step: ServiceStep, at: number, task: Task, context: ServicesContext): boolean {
    if (step.kind === "work") {
      if (!task.wasQueued) context.queued(task);
      task.wasQueued = false;
      this.workers.begin(task, (this.workTimes[at] as Distribution).sample(context.random), context);
      return true;
    }
    if (step.kind === "queue") {
      for (const call of step.calls) {
        this.ledger?.send();
        this.calls.leave(task, call, context);
      }
      return false;
    }
    if (step.kind === "calls") {
      task.open = step.calls.length;
      task.wasQueued = false;
      if (this.service.async) this.release(task, context.localTime());
      for (const call of step.calls) this.calls.begin(task, call, context);
      this.drain(context);
      return true;
    }
    const cache = this.caches[at] as KeyCache;
    if (cache.has(task.operation.key, context.localTime())) {
      this.counts.hits++;
      task.step = -1;
    } else {
      this.counts.misses++;
      task.missed(cache);
    }
    return false;
  }

  private callEnded(under: ActiveCall, spent: LatencyBreakdown | null, context: ServicesContext): void {
    const { task, call, began, attemptStartedAt, sent, lost } = under;
    if (spent === null && !call.optional) task.failed = true;
    if (--task.open > 0) return;
    // Of several parallel calls, only the last to finish is on the critical path, so only its time is
    // recorded.
    const now = context.localTime();
    const { parts } = task;
    if (spent === null) parts[RETRIES] += now - began;
    else {
      task.called(spent);
      parts[RETRIES] += attemptStartedAt - began + lost;
      parts[POOL] += sent - attemptStartedAt;
      parts[NETWORK] += Math.max(0, now - sent - lost - spent.seconds);
    }
    if (task.failed) this.finish(task, false, context);
    else this.proceed(task, context);
  }

  private finish(task: Task, isOk: boolean, context: ServicesContext): void {
    const now = context.localTime();
    if (isOk) {
      this.counts.answered++;
      for (const cache of task.fills) cache.put(task.operation.key, now);
    } else this.counts.failed++;
    this.send(task, isOk, context);
    this.release(task, now);
    this.drain(context);
  }

  private send(task: Task, isOk: boolean, context: ServicesContext): void {
    const { operation, ticket } = task;
    if (ticket === NO_REPLY) {
      this.ledger?.leave(context.self, isOk);
      return;
    }
    const spent = isOk ? task.spent(this.index, context.localTime()) : null;
    if (ticket !== CLIENT_TICKET) {
      context.send(task.caller, { kind: "returned", ticket, spent });
      return;
    }
    if (spent === null) {
      context.refuse(operation, null);
      return;
    }
    addSpent(spent, this.spent);
    context.reply(operation, operation.id);
  }
}
