/** The state of one run of processes, apart from the engine's. */

import { groupBy } from "../../core/collections/records.ts";
import { show } from "../../core/errors.ts";
import type { RandomStream } from "../../core/random/random.ts";
import type { ResourceState } from "../capacity.ts";
import type { Operation } from "../context.ts";
import type { Observation } from "../observations.ts";
import { MIN_POOL } from "../timed/load-watch.ts";
import type { Due } from "../timed/timers.ts";
import { type Amount, Draws } from "./draws.ts";
import { type Holds, kindOf } from "./holds.ts";
import { ProcessMistake, type ProcessModel } from "./model.ts";
import { Quantities, type Quantity } from "./quantities.ts";
import { Channel, type Monitored, type QueueHost } from "./resources.ts";
import { type EventSource, NO_NODE, Scheduler, type Task } from "./scheduler.ts";
import { type Process, Race, Signal, type Work } from "./waits.ts";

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
  /** Keeps the current core busy after this job, and then fires `due` on it. */
  holdCore(seconds: number, due: Due): void;
  /** Writes to the current node's disk, and delivers the message to that node once the write is durable. */
  persistThen(bytes: number, message: Envelope): void;
  stop(): void;
}

/** Fraction of a quantity's nonzero values that must be differences of clock readings for it to count as a time. */
const MOSTLY = 0.9;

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
  /** In a probe: the clock readings, and how many values of each quantity were and were not differences of them. */
  readonly readings: Set<number> | null;
  private readonly votes = new Map<Quantity, [times: number, all: number]>();

  constructor(engine: ProcessEngine, model: ProcessModel, observe: Observation | null) {
    this.engine = engine;
    this.model = model;
    this.scheduler = new Scheduler(engine);
    this.quantities = new Quantities(model, observe);
    this.random = new Draws(engine.random);
    this.readings = model.isProbe && !model.hasRounds ? new Set([0]) : null;
  }

  seconds(method: string, amount: Amount): number {
    const seconds = typeof amount === "number" ? amount : this.random.draw(amount);
    if (seconds >= 0) return seconds;
    throw new ProcessMistake(`${method} needs a time >= 0 s, got ${show(seconds)}`);
  }

  /** Reads all queues. Many whose names differ only in a number are one kind of resource, as if they shared a name. */
  queuesAt(now: number): ResourceState[] {
    const states = this.queues.map((one) => one.stateAt(now));
    const kinds = groupBy([...new Set(states.map(({ name }) => name))], kindOf);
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
    const task = scheduler.spawn(scheduler.processOf("arrivals", onArrival(request)), node);
    // V8 allocates a function in the old generation, which is slow, if it is written straight into a property.
    const onEnd = (): unknown => this.isCrashing || this.engine.reply(request, 0);
    task.onEnd = onEnd;
    scheduler.drain();
    scheduler.node = NO_NODE;
  }

  mailbox(node: number): Channel<Received<unknown>> {
    let mailbox = this.mailboxes.get(node);
    if (mailbox === undefined) {
      mailbox = new Channel(this, "mailbox", { label: { node } });
      this.mailboxes.set(node, mailbox);
      this.queues.push(mailbox);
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
    // A `finally` block may spawn another process.
    for (let tasks = own(); tasks.length > 0; tasks = own()) for (const task of tasks) scheduler.kill(task);
    this.isCrashing = false;
    this.mailboxes.get(node)?.drain();
    this.quantities.markKeptLevels(node);
    scheduler.drain();
  }

  /** In a probe, makes a quantity a time if its values, as the user gives them, are differences of clock readings. */
  inferTime(quantity: Quantity, text: string, value: number): void {
    const { readings, scheduler } = this;
    if (readings === null || value === 0) return;
    const hasUnit = text !== quantity.name;
    // A whole number of milliseconds may equal a difference of readings by chance.
    const isTime = readings.has(Math.fround(scheduler.now - value)) && !(hasUnit && Number.isInteger(value));
    const [times, all] = this.votes.get(quantity) ?? [0, 0];
    const votes: [number, number] = [times + Number(isTime), all + 1];
    this.votes.set(quantity, votes);
    if (!hasUnit)
      quantity.info = { ...quantity.info, dimension: votes[0] >= MOSTLY * votes[1] ? "time" : "one" };
  }

  /** After a probe, rejects a quantity that gets seconds although its name has another unit of time. */
  checkUnits(): void {
    for (const [{ name, factor, info }, [times, all]] of this.votes)
      if (factor !== 1 && info.dimension === "time" && times >= MOSTLY * all)
        throw new ProcessMistake(
          `${name} gets differences of sim.now, which are seconds, but its name has another unit; remove that unit`,
        );
  }

  /**
   * Describes a process that waits forever, or that has waited in line for half of the run. That ends the process.
   *
   * @param isOver whether no event is left
   * @param isCut whether the run ended with arrivals in progress. They count only if their queue stands still.
   */
  stuck(isOver: boolean, isCut: boolean): string | undefined {
    const { scheduler } = this;
    const { now, isStopped } = scheduler;
    const isStuck = ({ wait, since, onEnd }: Task): boolean => {
      if (wait === null || (onEnd === null && wait.isIdle)) return false;
      if (isOver || 2 * since >= now) return isOver;
      if (onEnd !== null) return isCut && wait.isStalledSince(since);
      return !(wait instanceof Signal || wait instanceof Race) && wait.isStalledSince(now);
    };
    const tasks = isStopped ? [] : scheduler.tasks.filter(isStuck);
    const task = tasks.find(({ wait }) => !("generator" in Object(wait))) ?? tasks[0];
    if (task === undefined) return undefined;
    const what = task.wait?.what;
    const isForever = isOver || task.onEnd !== null;
    const { stack = "" } = scheduler.located(task, new ProcessMistake(""));
    // The message and the wait's frame come first.
    const [, name] = /^(?:.*\n){2}\s*at (?:\S*\.)?([A-Za-z_$][\w$]*) /.exec(stack) ?? [];
    const who =
      name === undefined || ["waitingFor", "during", "eval"].includes(name)
        ? "a process"
        : `the process ${name}`;
    return isForever
      ? `${who} waits forever for ${what}`
      : `${who} waits for ${what} through the second half of the run, and no sample shows that wait`;
  }
}
