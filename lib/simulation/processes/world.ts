/** The state of one run of processes, apart from the engine's. */

import { show } from "../../core/errors.ts";
import type { RandomStream } from "../../core/random/random.ts";
import type { ResourceState } from "../capacity.ts";
import type { Operation } from "../context.ts";
import type { Observation } from "../observations.ts";
import { MIN_POOL } from "../timed/load-watch.ts";
import type { Due } from "../timed/timers.ts";
import { Channel } from "./channel.ts";
import { type Amount, Draws } from "./draws.ts";
import { type Holds, kindOf } from "./holds.ts";
import { type Ability, ProcessMistake, type ProcessModel } from "./model.ts";
import type { Monitored, QueueHost } from "./monitored.ts";
import { Quantities, type Quantity } from "./quantities.ts";
import type { Resource } from "./resources.ts";
import { type EventSource, NO_NODE, Scheduler } from "./scheduler.ts";
import { type Arrival, Task } from "./task.ts";
import type { TimeEvidence } from "./time-evidence.ts";
import type { Process, Work } from "./waits.ts";

/** A message that `sim.send` sent. */
export interface Received<Body> {
  readonly from: number;
  readonly body: Body;
}

/** A message between nodes. `arrives` runs at the receiver. */
export interface Envelope {
  readonly kind: "message" | "call" | "reply" | "durable";
  readonly bytes: number | undefined;
  readonly body: unknown;
  arrives(): void;
}

/** The part of the timed engine that processes use. */
export interface ProcessEngine extends EventSource {
  readonly nodes: number;
  readonly random: RandomStream;
  send(to: number, message: Envelope): void;
  reply(operation: Operation, value: number): void;
  refuse(operation: Operation, leader: null): void;
  isMeasured(operation: Operation): boolean;
  /** Returns when a request reached its node, or NaN if its client has given up. */
  reachedAt(operation: Operation): number;
  /** Keeps the current core busy after this job, and then fires `due` on it. */
  holdCore(seconds: number, due: Due): void;
  /** Writes to the current node's disk, and delivers the message to that node once the write is durable. */
  persistThen(bytes: number, message: Envelope): void;
  stop(): void;
}

const REMEDIES: Readonly<Record<Ability, string>> = {
  hasNodes: 'call sim.uses("nodes") at the start of the simulation',
  hasRounds: 'call sim.uses("rounds") at the start of the simulation',
  hasArrivals: "call it at the start of every run",
};

export class World implements QueueHost {
  readonly engine: ProcessEngine;
  readonly model: ProcessModel;
  readonly scheduler: Scheduler;
  readonly quantities: Quantities;
  readonly random: Draws;
  readonly queues: Monitored[] = [];
  readonly holds: Record<string, Holds> = Object.create(null);
  onArrival: ((request: Operation) => Work<unknown>) | null = null;
  /** The processes that start whenever a node boots. A node of NO_NODE stands for every node. */
  readonly starters: (readonly [node: number, start: (node: number) => Process<unknown>])[] = [];
  /** True while a crash ends a node's processes, whose `finally` blocks can then send nothing. */
  isCrashing = false;
  private readonly mailboxes = new Map<number, Channel<Received<unknown>>>();
  readonly lenders = new Set<Resource>();
  readonly crashes: number[] = [];
  isOpenEnded = true;
  /** The abilities that the run's calls have needed, and the error for one that the simulation was planned without. */
  readonly needed = { hasNodes: false, hasArrivals: false, hasRounds: false };
  unplanned: ProcessMistake | null = null;
  /** Whether the run has called `sim.fail`, and the requests that it was called for. */
  hasFailures = false;
  private readonly failed = new WeakSet<Operation>();
  readonly setbacks: Record<string, number> = {};
  /** What the open requests of the warm-up have reported within the window. */
  private readonly unmeasured = new Map<Arrival, [Quantity, number][]>();
  /** Present in a trial run. */
  evidence: TimeEvidence | null = null;

  constructor(engine: ProcessEngine, model: ProcessModel, observe: Observation | null) {
    this.engine = engine;
    this.model = model;
    this.scheduler = new Scheduler(engine);
    this.quantities = new Quantities(model, observe);
    this.random = new Draws(engine.random);
  }

  /** Records that a call needs an ability. A trial run that lacks it is planned again. */
  needs(ability: Ability, method: string): void {
    this.needed[ability] = true;
    if (this.model[ability]) return;
    this.unplanned = new ProcessMistake(
      `no trial run reached sim.${method}, so this run cannot use it; ${REMEDIES[ability]}`,
    );
    throw this.unplanned;
  }

  counts(task: Task | null): boolean {
    const arrival = task === null ? null : task.arrival;
    return arrival?.isOpen ? this.engine.isMeasured(arrival.operation) : this.quantities.isMeasuring;
  }

  add(quantity: Quantity, value: number, task: Task | null): void {
    const counts = this.counts(task);
    this.quantities.add(quantity, value, counts);
    if (counts || !this.quantities.isMeasuring || !task?.arrival?.isEarly) return;
    const samples = this.unmeasured.get(task.arrival) ?? [];
    samples.push([quantity, value]);
    this.unmeasured.set(task.arrival, samples);
  }

  /** A request that outlasts the whole window works for others, as the leader of a batch does. Its samples count by their time. */
  countLasting(): void {
    for (const samples of this.unmeasured.values())
      for (const sample of samples) this.quantities.readmit(...sample);
  }

  fail(operation: Operation, own?: Arrival | null): void {
    const isOpen = own?.operation === operation ? own.isOpen : this.engine.reachedAt(operation) >= 0;
    if (!isOpen && !this.failed.has(operation))
      this.scheduler.findings.set(
        "late-failure",
        "sim.fail had no effect on requests that had already ended, so they may count as served; make an arrival's process wait for its outcome, such as a signal",
      );
    this.hasFailures = true;
    this.failed.add(operation);
  }

  setback(what: string, task: Task | null): void {
    if (this.counts(task)) this.setbacks[what] = (this.setbacks[what] ?? 0) + 1;
  }

  seconds(method: string, amount: Amount): number {
    const seconds = typeof amount === "number" ? amount : this.random.draw(amount);
    if (seconds >= 0) return seconds;
    throw new ProcessMistake(`${method} needs a time >= 0 s, got ${show(seconds)}`);
  }

  /** Reads all queues. Many whose names differ only in a number are one kind of resource, as if they shared a name. */
  queuesAt(now: number): ResourceState[] {
    const states = this.queues.map((one) => one.stateAt(now));
    const kinds = Map.groupBy([...new Set(states.map(({ name }) => name))], kindOf);
    if ([...kinds.values()].every(({ length }) => length < MIN_POOL)) return states;
    return states.map((state) => {
      const kind = kindOf(state.name);
      return (kinds.get(kind)?.length ?? 0) < MIN_POOL ? state : { ...state, name: kind, label: state.name };
    });
  }

  /** Runs an event, and then the processes that it wakes. */
  handle(node: number, due: Due): void {
    const { scheduler } = this;
    scheduler.node = node;
    if (node !== NO_NODE) scheduler.lastActive = scheduler.now;
    due.fire();
    scheduler.drain();
    scheduler.node = NO_NODE;
  }

  arrive(entry: number, request: Operation): void {
    const { scheduler, onArrival } = this;
    const node = this.model.hasNodes ? entry : NO_NODE;
    if (onArrival === null) throw new ProcessMistake("sim.arrivals must be called at the start of every run");
    scheduler.node = node;
    const task = new Task(scheduler, null as never, node, null);
    scheduler.tracer?.spawned(task, null);
    task.arrival = { operation: request, isOpen: true, isEarly: !this.quantities.isMeasuring };
    task.onEnd = this.answer;
    // A plain function runs at once, and does so on behalf of its request.
    scheduler.current = task;
    task.generator = scheduler.processOf("arrivals", onArrival(request));
    scheduler.start(task);
    scheduler.drain();
    scheduler.node = NO_NODE;
  }

  private readonly answer = (task: Task): void => {
    const { engine } = this;
    const arrival = task.arrival as Arrival;
    const { operation } = arrival;
    const paths = this.scheduler.tracer?.paths;
    const from = paths && engine.isMeasured(operation) ? engine.reachedAt(operation) : Number.NaN;
    arrival.isOpen = false;
    if (arrival.isEarly) this.unmeasured.delete(arrival);
    if (this.isCrashing) return;
    if (this.hasFailures && this.failed.has(operation)) engine.refuse(operation, null);
    else {
      engine.reply(operation, 0);
      if (from >= 0) paths?.add("commitLatency", task, from);
    }
  };

  mailbox(node: number): Channel<Received<unknown>> {
    let mailbox = this.mailboxes.get(node);
    if (mailbox === undefined) {
      mailbox = new Channel(this, "mailbox", { label: { node } });
      this.mailboxes.set(node, mailbox);
    }
    return mailbox;
  }

  /** Starts a node's process in a job of that node. */
  start(node: number, start: (node: number) => Process<unknown>): void {
    const { scheduler } = this;
    scheduler.spawn(
      (function* () {
        yield* scheduler.processOf("onNode", start(node));
      })(),
      null,
      node,
    );
  }

  restart(node: number): void {
    for (const [only, start] of this.starters) if (only === NO_NODE || only === node) this.start(node, start);
  }

  crash(node: number): void {
    const { scheduler } = this;
    const own = (): Task[] => scheduler.tasks.filter((task) => task.node === node);
    this.isCrashing = true;
    this.crashes[node] = (this.crashes[node] ?? 0) + 1;
    // A `finally` block may spawn another process.
    for (let tasks = own(); tasks.length > 0; tasks = own()) for (const task of tasks) scheduler.kill(task);
    this.isCrashing = false;
    this.mailboxes.get(node)?.drain();
    this.quantities.markKeptLevels(node);
    scheduler.drain();
  }
}
