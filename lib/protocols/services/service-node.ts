/** A server of a service: workers that go through the steps of each request. */
import { type Distribution, distributionFrom } from "../../core/distributions.ts";
import { callsOf, type Service, type ServiceStep } from "../../core/service-graph.ts";
import type { ResourceState } from "../../simulation/capacity.ts";
import type { NodeId } from "../../simulation/protocol.ts";
import { Fifo } from "../balancing/fifo.ts";
import type { Part } from "../parts/part.ts";
import { KeyCache } from "./key-cache.ts";
import { type CallUnderWay, NO_ANSWER, ServiceCalls } from "./service-calls.ts";
import type { CallMessage, ServicesContext } from "./services.ts";
import { StoreDoor } from "./store-door.ts";
import { addSpent, KINDS, type Spent, Task } from "./task.ts";
import { Workers } from "./workers.ts";

const [WAITING, WORK, POOL, RETRIES, NETWORK] = KINDS.keys();

/** The ticket of a request that a client has sent. */
export const OF_CLIENT = -1;

const COUNTS = { asked: 0, answered: 0, failed: 0, refused: 0, expired: 0, hits: 0, misses: 0 };

export class ServiceNode {
  readonly service: Service;
  /** Of a store's node; null: it goes through steps. */
  readonly door: StoreDoor | null;
  /** What a store's node runs. */
  readonly parts: readonly Part[];
  readonly index: number;
  readonly counts = { ...COUNTS };
  readonly calls: ServiceCalls;
  /** Seconds by service and kind of all requests that the clients' side has answered. */
  readonly spent: number[];
  readonly queue = new Fifo<Task>();
  /** Requests that have a worker; of an `async` service all that have begun. */
  taken = 0;
  private readonly workers: Workers;
  private readonly laws: readonly (Distribution | null)[];
  private readonly caches: readonly (KeyCache | null)[];
  private held = 0;
  private isFreeing = false;
  private since: number;
  private readonly limit: number;

  constructor(
    services: readonly Service[],
    first: readonly NodeId[],
    index: number,
    context: ServicesContext,
    parts: readonly Part[] = [],
  ) {
    this.parts = parts;
    this.door = parts.length === 0 ? null : new StoreDoor(parts[0], services);
    this.service = services[index];
    this.index = index;
    const { steps, workers, async: isAsync } = this.service;
    this.limit = isAsync ? Number.POSITIVE_INFINITY : workers;
    this.since = context.localTime();
    this.spent = new Array<number>(services.length * KINDS.length).fill(0);
    this.workers = new Workers(workers);
    this.laws = steps.map((step) => (step.kind === "work" ? distributionFrom(step.work) : null));
    this.caches = steps.map((step) =>
      step.kind === "cache" ? new KeyCache(step.entries, step.expires) : null,
    );
    const sites = callsOf(this.service).map((call) => {
      const { servers, store } = services[call.to];
      return { call, first: first[call.to], servers, isStore: store !== null };
    });
    this.calls = new ServiceCalls(sites, context, (under, spent, now) => this.callEnded(under, spent, now));
  }

  /** When a worker was last taken or freed. */
  get now(): number {
    return this.since;
  }

  /** Seconds of workers that were taken, by now. */
  heldSeconds(now: number): number {
    return this.service.async ? this.workers.busySeconds : this.held + this.taken * (now - this.since);
  }

  /** The pools of this server, for the diagnosis. */
  resources(now: number): ResourceState[] {
    const { workers } = this.service;
    const waiting = this.queue.length + Math.max(0, this.workers.length - workers);
    return [{ name: "worker pool", waiting, busy: this.heldSeconds(now) / workers }];
  }

  /** A request comes, from a client or another service; `patience` is −1 where its caller's is not known. */
  take(
    caller: NodeId,
    { ticket, operation, site, patience }: Omit<CallMessage, "kind">,
    context: ServicesContext,
    isPassedOn = false,
  ): void {
    const now = context.localTime();
    this.counts.asked++;
    const deadline = patience < 0 ? Number.POSITIVE_INFINITY : now + patience;
    const task = new Task(caller, ticket, now, deadline, operation, site);
    if (this.door !== null) {
      task.isPassedOn = isPassedOn;
      this.door.ask(task, context);
    } else if (this.isFull()) {
      this.counts.refused++;
      this.send(task, false, context);
    } else if (this.taken < this.limit) this.start(task, context);
    else this.queue.push(task);
  }

  /** The store has answered one of its requests, or has not: then its caller may try again. */
  stored(task: Task | undefined, isOk: boolean, context: ServicesContext): void {
    if (task === undefined) return;
    task.parts[WORK] += context.localTime() - task.came;
    if (isOk) this.counts.answered++;
    else this.counts.failed++;
    this.send(task, isOk, context);
  }

  /** Another node of the store answers: it gets the call as it came. */
  passOn({ caller, ticket, operation, site, deadline }: Task, to: NodeId, context: ServicesContext): void {
    const left = deadline - context.localTime();
    const patience = left < Number.POSITIVE_INFINITY ? Math.max(0, left) : -1;
    context.send(to, { kind: "passedOn", caller, call: { ticket, operation, site, patience } });
  }

  private isFull(): boolean {
    const { async: isAsync, workers, queue } = this.service;
    if (isAsync) return this.workers.length - workers >= queue;
    return this.taken >= this.limit && this.queue.length >= queue;
  }

  /** A piece of work is done. */
  served(context: ServicesContext): void {
    const task = this.workers.leave(context);
    task.parts[WAITING] += task.began - task.since;
    task.parts[WORK] += context.localTime() - task.began;
    this.proceed(task, context);
  }

  private start(task: Task, context: ServicesContext): void {
    const now = context.localTime();
    this.hold(1, now);
    task.parts[WAITING] += now - task.came;
    this.proceed(task, context);
  }

  private hold(change: number, now: number): void {
    this.held = this.heldSeconds(now);
    this.since = now;
    this.taken += change;
  }

  /** Goes on to the next step that takes time, or answers. */
  private proceed(task: Task, context: ServicesContext): void {
    const { steps } = this.service;
    while (task.step < steps.length) {
      const at = task.step++;
      if (this.begins(steps[at], at, task, context)) return;
      if (task.step < 0) break;
    }
    this.finish(task, true, context);
  }

  /** Whether the step takes time; an answer from a cache ends the request. */
  private begins(step: ServiceStep, at: number, task: Task, context: ServicesContext): boolean {
    if (step.kind === "work") {
      task.seconds = (this.laws[at] as Distribution).sample(context.random);
      this.workers.arrive(task, context);
      return true;
    }
    if (step.kind === "queue") {
      for (const call of step.calls) this.calls.leave(task, call, context);
      return false;
    }
    if (step.kind === "calls") {
      task.open = step.calls.length;
      for (const call of step.calls) this.calls.begin(task, call, context);
      return true;
    }
    const cache = this.caches[at] as KeyCache;
    if (cache.has(task.operation.key, context.localTime())) {
      this.counts.hits++;
      task.step = -1;
    } else {
      this.counts.misses++;
      task.fills = cache;
    }
    return false;
  }

  private callEnded(under: CallUnderWay, spent: Spent | null, context: ServicesContext): void {
    const { task, call, began, asked, sent, lost } = under;
    if (spent === null && !call.optional) task.failed = true;
    if (--task.open > 0) return;
    // The last of calls side by side decides when the next step begins.
    const now = context.localTime();
    const { parts } = task;
    if (spent === null) parts[RETRIES] += now - began;
    else {
      task.called(spent);
      parts[RETRIES] += asked - began + lost;
      parts[POOL] += sent - asked;
      parts[NETWORK] += Math.max(0, now - sent - lost - spent.seconds);
    }
    if (task.failed) this.finish(task, false, context);
    else this.proceed(task, context);
  }

  private finish(task: Task, isOk: boolean, context: ServicesContext): void {
    const now = context.localTime();
    if (isOk) {
      this.counts.answered++;
      task.fills?.put(task.operation.key, now);
    } else this.counts.failed++;
    this.send(task, isOk, context);
    this.hold(-1, now);
    // A request that fails at once ends within this loop, which then takes the next one.
    if (this.isFreeing) return;
    this.isFreeing = true;
    while (this.taken < this.limit && this.queue.length > 0) {
      const next = this.queue.shift();
      if (now > next.deadline) this.counts.expired++;
      else if (now - next.came > this.service.shed) {
        this.counts.refused++;
        this.send(next, false, context);
      } else this.start(next, context);
    }
    this.isFreeing = false;
  }

  private send(task: Task, isOk: boolean, context: ServicesContext): void {
    const { operation, ticket } = task;
    if (ticket === NO_ANSWER) return;
    const spent = isOk ? task.spent(this.index, context.localTime()) : null;
    if (ticket !== OF_CLIENT) {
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
