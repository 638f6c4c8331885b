/** Runs processes. Each runs until it yields a wait, and joins the queue of ready processes when that wait ends. */

import { isRejection, LimitError, show } from "../../core/errors.ts";
import { LongWaits } from "../timed/long-waits.ts";
import type { Due } from "../timed/timers.ts";
import { type FindingCode, ProcessMistake } from "./model.ts";
import { Script, UnstartedScripts } from "./script.ts";
import { Task } from "./task.ts";
import type { Tracer } from "./tracer.ts";
import { type Action, type Process, remove, Thrown, Wait, type Work } from "./waits.ts";

/** The part of the timed engine that the scheduler uses. */
export interface EventSource {
  /** The current time in seconds, including the CPU time of the running job. */
  readonly reached: number;
  /** Fires `due` at a time, without using any node. */
  at(time: number, due: Due): void;
  /** Fires `due` in a job of a node's CPU, unless the node is down. */
  inJob(node: number, due: Due): void;
}

/** The node of a process that runs on none. */
export const NO_NODE = -1;
/** Number of steps of one process at one instant, or of waits made in one step, that indicates an endless loop. */
const MAX_STEPS_AT_ONCE = 250_000;
/** Limit on live processes, which take about 1.5 GB. */
const MAX_PROCESSES = 2e6;

/**
 * The prototype of all generators. Every run makes new generator functions, and each gives its generators a new hidden
 * class. Reading a generator's properties would therefore make V8 compile the event loop again in every run.
 */
const GENERATOR: Process<unknown> = Object.getPrototypeOf(waitingFor).prototype;
const isGenerator = (work: unknown): boolean =>
  Object.prototype.isPrototypeOf.call(GENERATOR, work as object);

const isProcess = (work: unknown): work is Process<unknown> =>
  isGenerator(work) ||
  (typeof (work as Process | undefined)?.next === "function" && Symbol.iterator in (work as object));

export const ASYNC_ADVICE = "must not be async; write function* for async function, and yield* for await";

function* waitingFor(wait: Wait<unknown>): Process<unknown> {
  return yield* wait;
}

/** What work consists of, once any function has been called. */
export type Step<Value = unknown> = Wait<Value> | Process<Value>;

export const processFor = <Value>(step: Step<Value>): Process<Value> =>
  step instanceof Wait ? (waitingFor(step) as Process<Value>) : step;

export class Scheduler {
  readonly source: EventSource;
  /** The running process, and the node whose job is running. */
  current: Task | null = null;
  node = NO_NODE;
  /** When a process or a node's job last ran. */
  lastActive = 0;
  isStopped = false;
  /** Number of times that the running step has read the clock. */
  clockReads = 0;
  count = 0;
  tracer: Tracer | null = null;
  /** What the run did that may not be what the user meant. */
  readonly findings = new Map<FindingCode, string>();
  readonly scripts = new UnstartedScripts();
  readonly longWaits = new LongWaits();
  /** The processes that threw during this event, and that nothing has awaited yet. */
  readonly unhandled: Task[] = [];
  private newest: Task | null = null;
  private readonly ready: (Task | null)[] = [];
  private readyCount = 0;
  /** The actions that the running step has made, and has neither yielded nor passed on. */
  private readonly unclaimed: Action<unknown>[] = [];

  constructor(source: EventSource) {
    this.source = source;
  }

  get now(): number {
    return this.source.reached;
  }

  after(seconds: number, due: Due): void {
    if (seconds < Number.POSITIVE_INFINITY) this.source.at(this.source.reached + seconds, due);
  }

  /** Like `after`, for a wait of a process. A run awaits its requests, so it watches the waits of other processes. */
  afterWait(seconds: number, wait: Wait<unknown> & Due, task: Task): void {
    this.after(seconds, wait);
    if (task.onEnd === null && this.longWaits.isLong(seconds, this.source.reached))
      this.watch(seconds, wait, task);
  }

  private watch(seconds: number, wait: Wait<unknown>, owner: Task): void {
    const mayBeIdle = wait.isIdle && owner.wait?.takes === true;
    const isBare = wait.isIdle && Object.getPrototypeOf(owner.generator) === waitingFor.prototype;
    // A deadline for which nothing waits any longer changes nothing.
    const isVoid = (): boolean => isBare && !owner.isAwaited;
    const what = wait.isIdle ? "a sleep" : `a job at ${wait.place}`;
    this.longWaits.add(wait, { what, owner, from: this.now, seconds, mayBeIdle, isVoid });
  }

  expect(action: Action<unknown>): void {
    if (this.unclaimed.push(action) > MAX_STEPS_AT_ONCE) throw this.forgottenYield();
  }

  /** Records that a wait is in use. */
  claim<Given extends Wait<unknown>>(wait: Given): Given {
    const { unclaimed } = this;
    if (unclaimed.length > 0 && unclaimed[unclaimed.length - 1] === (wait as unknown)) unclaimed.pop();
    else remove<unknown>(unclaimed, wait);
    return wait;
  }

  private forgottenYield(): ProcessMistake {
    const { method } = this.unclaimed[0];
    const advice =
      this.current === null ? "call it in a function* that sim.spawn starts" : `write yield* before it`;
    return new ProcessMistake(`${method}(…) has no effect without yield*; ${advice}`);
  }

  /** Returns the generator of any kind of work. */
  processOf<Value>(method: string, work: Work<Value>): Process<Value> {
    return processFor(this.stepOf(method, work));
  }

  stepOf<Value>(method: string, work: Work<Value>): Step<Value> {
    const made: unknown = typeof work === "function" ? work() : work;
    if (made instanceof Wait) return made instanceof Script ? made.claimed() : this.claim(made);
    if (isProcess(made)) return made as Process<Value>;
    if (made instanceof Promise) made.catch(() => {});
    if (made instanceof Promise || Symbol.asyncIterator in Object(made))
      throw new ProcessMistake(`a process ${ASYNC_ADVICE}`);
    throw new ProcessMistake(`${method} needs a process, such as function* () { … }, got ${show(made)}`);
  }

  /** Starts a process once the running one waits. By default, that one is its parent, and gives it its node. */
  spawn<Value>(process: Process<Value>, parent = this.current, node = parent?.node ?? NO_NODE): Task<Value> {
    const task = new Task<Value>(this, process, node, parent);
    this.tracer?.spawned(task, parent);
    return this.start(task);
  }

  start<Value>(task: Task<Value>): Task<Value> {
    task.older = this.newest;
    if (this.newest !== null) this.newest.newer = task;
    this.newest = task;
    if (++this.count > MAX_PROCESSES)
      throw new LimitError(`live processes must be <= ${MAX_PROCESSES}, got more at ${this.now} s`);
    this.makeReady(task);
    return task;
  }

  /** Lists the live processes, oldest first. */
  get tasks(): Task[] {
    const tasks: Task[] = [];
    for (let task = this.newest; task !== null; task = task.older) tasks.push(task);
    return tasks.reverse();
  }

  makeReady(task: Task): void {
    if (task.node === NO_NODE || task.node === this.node) this.ready[this.readyCount++] = task;
    else this.source.inJob(task.node, { fire: () => this.makeReady(task) });
  }

  /** Runs the ready processes, and those that they wake. */
  drain(): void {
    const { ready } = this;
    if (this.unclaimed.length > 0) throw this.forgottenYield();
    for (let i = 0; i < this.readyCount; i++) {
      const task = ready[i] as Task;
      ready[i] = null;
      if (task.isFired === false && this.isStopped === false) this.step(task);
    }
    this.readyCount = 0;
    this.current = null;
    if (this.unhandled.length > 0) throw this.unhandled[0].thrown?.error;
  }

  private step(task: Task): void {
    const now = this.source.reached;
    this.current = task;
    this.lastActive = now;
    this.clockReads = 0;
    if (task.since !== now) {
      task.since = now;
      task.stepsAtOnce = 0;
    } else if (++task.stepsAtOnce > MAX_STEPS_AT_ONCE) throw this.located(task, endlessLoop(now));
    if (task.isCanceled === true) {
      this.kill(task);
      return;
    }
    const next = this.resume(task);
    if (next === null) return;
    const wait = next.done === true ? null : this.waitOf(task, next.value);
    if (this.unclaimed.length > 0) throw this.located(task, this.forgottenYield());
    if (wait === null) this.end(task, next.value);
    else if (task.isCanceled) {
      wait.abandon();
      this.kill(task);
    } else {
      task.wait = wait;
      this.tracer?.waits(task, wait);
      wait.begin(task, task);
      if (task.interrupts !== null) task.deliverInterrupt();
    }
  }

  /** Runs a process up to its next wait. Returns null if it threw, which ends it. */
  private resume(task: Task): IteratorResult<unknown> | null {
    const { generator, input } = task;
    task.isWoken = false;
    this.tracer?.resumes(task);
    try {
      if (input instanceof Thrown) return generator.throw(input.error);
      return isGenerator(generator) ? GENERATOR.next.call(generator, input) : generator.next(input);
    } catch (error) {
      if (error instanceof ProcessMistake || isRejection(error)) throw error;
      this.unclaimed.length = 0;
      if (!task.isAwaited) this.unhandled.push(task);
      task.releaseSlots();
      this.end(task, new Thrown(error));
      return null;
    }
  }

  /** Reads a yielded value. A plain `yield` works like `yield*`. */
  private waitOf(task: Task, value: unknown): Wait<unknown> {
    if (value instanceof Wait) return this.claim(value).unused();
    if (isProcess(value)) return this.spawn(value);
    const example = typeof value === "number" ? value : 1;
    const message = `a process must wait as in yield* sim.sleep(${example}), got yield ${show(value)}`;
    throw this.located(task, new ProcessMistake(message));
  }

  /** Returns the mistake with the stack of a waiting process. That ends the process. */
  located(task: Task, mistake: ProcessMistake): ProcessMistake {
    try {
      task.generator.throw(mistake);
    } catch (error) {
      if (error instanceof ProcessMistake) return error;
    }
    return mistake;
  }

  /** Cancels a process that stands in for a plain wait. If it is waiting, its slot is free at once, as that wait's would be. */
  cancelNow(task: Task): void {
    const { current } = this;
    if (task.wait === null || task === current) task.cancel();
    else this.kill(task);
    this.current = current;
  }

  /** Ends a process now, runs its `finally` blocks up to their first wait, and releases its slots. */
  kill(task: Task): void {
    this.current = task;
    task.isCanceled = true;
    task.stopWaiting();
    const { done } = task.generator.return(undefined);
    if (!done)
      throw this.located(
        task,
        new ProcessMistake("a canceled process must not wait in finally; spawn that work"),
      );
    if (task.isWoken) task.ended?.withdraw(task);
    task.releaseSlots();
    this.end(task, undefined);
  }

  private end(task: Task, value: unknown): void {
    const { older, newer } = task;
    if (older !== null) older.newer = newer;
    if (newer !== null) newer.older = older;
    else this.newest = older;
    task.older = task.newer = null;
    this.count--;
    this.tracer?.ends(task);
    task.finish(value);
  }
}

export const endlessLoop = (now: number): ProcessMistake =>
  new ProcessMistake(
    `a loop never advances time, which stays at ${now} s; add a wait such as yield* sim.sleep(…)`,
  );
