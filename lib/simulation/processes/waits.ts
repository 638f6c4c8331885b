/** The things that a process can wait for with `yield*`. */
import type { Due } from "../timed/timers.ts";
import { ProcessMistake } from "./model.ts";
import type { Scheduler } from "./scheduler.ts";
import type { Task } from "./task.ts";

/** A running generator function. It waits with `yield*`, and may return a value. */
// biome-ignore lint/suspicious/noExplicitAny: only `any` accepts generators whose next value is inferred, and those that declare it
export type Process<Value = void> = Generator<unknown, Value, any>;
/** A process or a wait. `yield*` suspends the running process until it ends, and gives its value. */
export interface Awaitable<Value> {
  [Symbol.iterator](): Iterator<unknown, Value, unknown>;
}
/** A process, a wait, or a function without arguments that returns one. */
export type Work<Value> = Awaitable<Value> | (() => Awaitable<Value>);

export interface Waiter {
  wake(value: unknown): void;
}

/** The value of a wait that ends with an exception. */
export class Thrown {
  readonly error: unknown;

  constructor(error: unknown) {
    this.error = error;
  }
}

/** While a run is traced, `last` has the stack of the latest `yield*`. */
export const sites = { areWanted: false, last: undefined as Error | undefined };

/** Something other than a process to wait for. */
export abstract class Wait<Value> {
  /** The call that made it, such as `sleep`. */
  abstract get method(): string;
  /** Completes the sentence "the process waits for …". */
  abstract get what(): string;
  /** Starts waiting on behalf of `task`. Wakes the waiter once, perhaps at once. */
  abstract begin(waiter: Waiter, task: Task): void;
  /** Stops waiting. If the wait has ended, but its process will never see that, it returns what it took. */
  abstract withdraw(waiter: Waiter): void;

  /** Returns the wait to begin: this one, or a copy if this one can serve only once. */
  unused(): Wait<Value> {
    return this;
  }

  /** Holds back any parts that would start before the wait begins. */
  postpone(): void {}

  /** Gives up a wait that has not begun. */
  abandon(): void {}

  /** The name of the resource, channel, stock, or signal. */
  get place(): string {
    return "";
  }

  /** Whether it consists only of calls, without a generator, a task, or a quorum. */
  get isPlain(): boolean {
    return true;
  }

  /** Whether its work goes on after a timeout. */
  get runsOn(): boolean {
    return false;
  }

  /** Whether it ends with a slot, an item, or an amount in hand. */
  get takes(): boolean {
    return false;
  }

  /** Whether waiting forever is normal, as for a worker that has no items left. */
  get isIdle(): boolean {
    return false;
  }

  /** Whether nothing has brought the end of the wait nearer since a time. */
  isStalledSince(_time: number): boolean {
    return true;
  }

  [Symbol.iterator](): Iterator<unknown, Value, unknown> {
    if (sites.areWanted) sites.last = new Error();
    suspension.pending = this;
    return suspension;
  }
}

/**
 * Yields a wait, and then returns its value. It is also its own result, which is faster than a generator.
 *
 * One instance serves all processes, because `yield*` calls `next` right after it has taken the iterator. An object
 * per wait would outlive the young generation, and the heap of many waiting processes would grow fourfold.
 */
class Suspension {
  /** The wait to yield next. If there is none, `next` resumes a process. */
  pending: Wait<unknown> | null = null;
  value: unknown = undefined;
  done = true;

  next(input?: unknown): IteratorResult<Wait<unknown>, never> {
    const { pending } = this;
    this.pending = null;
    this.done = pending === null;
    this.value = pending ?? input;
    return this as IteratorResult<Wait<unknown>, never>;
  }

  /** Only an error that is created here has the process's frames in its stack. */
  throw(error: unknown): never {
    throw error instanceof ProcessMistake ? new ProcessMistake(error.message) : error;
  }
}

const suspension = new Suspension();

/** A wait that does nothing until a process yields it. The scheduler reports one that is never yielded. */
export abstract class Action<Value> extends Wait<Value> {
  protected readonly scheduler: Scheduler;
  readonly method: string;
  protected waiter: Waiter | null = null;

  constructor(scheduler: Scheduler, method: string) {
    super();
    this.scheduler = scheduler;
    this.method = method;
    scheduler.expect(this);
  }

  withdraw(_waiter: Waiter): void {
    this.waiter = null;
  }

  /** Ends the wait, unless it was withdrawn. */
  wake(value: unknown): void {
    const { waiter } = this;
    this.waiter = null;
    waiter?.wake(value);
  }
}

/** The end of a sleep. A process keeps one for all of its sleeps, so that they leave no long-lived garbage. */
export class Alarm extends Wait<void> implements Due {
  private waiter: Waiter | null = null;

  get method(): string {
    return "sleep";
  }

  get what(): string {
    return "the end of its sleep";
  }

  override get isIdle(): boolean {
    return true;
  }

  override isStalledSince(): boolean {
    return false;
  }

  begin(waiter: Waiter): void {
    this.waiter = waiter;
  }

  withdraw(): void {
    this.waiter = null;
  }

  fire(): void {
    const { waiter } = this;
    this.waiter = null;
    waiter?.wake(undefined);
  }
}

const RESTARTED =
  "a sleep that lost a race was used again, and started anew; for a deadline, write sim.spawn(sim.sleep(…)) once, and for an idle timeout, call sim.sleep(…) each time";

export class Sleep extends Action<void> {
  readonly seconds: number;
  private alarm: Alarm | null = null;
  /** The sleep that the user made, if this is a copy. */
  private original: Sleep | null = null;
  private hasLost = false;

  constructor(scheduler: Scheduler, seconds: number, method = "sleep") {
    super(scheduler, method);
    this.seconds = seconds;
  }

  get what(): string {
    return Alarm.prototype.what;
  }

  override get isIdle(): boolean {
    return true;
  }

  override isStalledSince(): boolean {
    return false;
  }

  override unused(): Sleep {
    if (this.alarm === null) return this;
    const copy = this.scheduler.claim(new Sleep(this.scheduler, this.seconds, this.method));
    copy.original = this;
    return copy;
  }

  begin(waiter: Waiter, task: Task): void {
    if ((this.original ?? this).hasLost) this.scheduler.findings.set("restarted-sleep", RESTARTED);
    // A race may withdraw its sleep, whose event must not end a later one.
    this.alarm = waiter === task ? task.sleep() : new Alarm();
    this.alarm.begin(waiter);
    this.scheduler.afterWait(this.seconds, this.alarm, task);
  }

  override withdraw(): void {
    this.alarm?.withdraw();
    this.scheduler.longWaits.withdraw(this.alarm, this.scheduler.now);
  }

  /** The timeout of `within` is no object of the user's, so it cannot be meant as a deadline. */
  override abandon(): void {
    (this.original ?? this).hasLost = this.method === "sleep";
  }
}

/** Work for a machine or the network. It starts a function, which later calls `wake`. */
export class Callback<Value> extends Action<Value> {
  readonly what: string;
  /** The time that the work takes without a queue, if that is known. */
  seconds = Number.POSITIVE_INFINITY;
  private readonly start: (done: Callback<Value>, task: Task) => void;

  constructor(scheduler: Scheduler, method: string, what: string, start: Callback<Value>["start"]) {
    super(scheduler, method);
    this.what = what;
    this.start = start;
  }

  override get runsOn(): boolean {
    return true;
  }

  get isAwaited(): boolean {
    return this.waiter !== null;
  }

  override unused(): Callback<Value> {
    if (!this.isAwaited) return this;
    const copy = this.scheduler.claim(
      new Callback<Value>(this.scheduler, this.method, this.what, this.start),
    );
    copy.seconds = this.seconds;
    return copy;
  }

  begin(waiter: Waiter, task: Task): void {
    this.waiter = waiter;
    this.start(this, task);
  }
}

/** An event that happens once. Any number of processes can wait for it, also after it has happened. */
export class Signal<Value = void> extends Wait<Value> {
  isFired = false;
  value: Value | undefined = undefined;
  private waiters: Waiter[] | null = null;
  protected readonly scheduler: Scheduler;
  private readonly name: string;

  constructor(scheduler: Scheduler, name = "") {
    super();
    this.scheduler = scheduler;
    this.name = name;
  }

  get method(): string {
    return "signal";
  }

  override get place(): string {
    return this.name;
  }

  get isAwaited(): boolean {
    return this.waiters !== null && this.waiters.length > 0;
  }

  get what(): string {
    return this.name === "" ? "a signal" : `the signal ${this.name}`;
  }

  /** Wakes the processes that wait for the signal. Later calls do nothing. */
  fire(value: Value): void {
    if (this.isFired) return;
    this.scheduler.current?.passOn();
    this.value = value;
    this.wakeAll(value);
  }

  protected wakeAll(value: unknown): void {
    const { waiters } = this;
    this.isFired = true;
    this.waiters = null;
    if (waiters !== null) for (const waiter of waiters) waiter.wake(value);
  }

  begin(waiter: Waiter): void {
    if (this.isFired) waiter.wake(this.value);
    else if (this.waiters === null) this.waiters = [waiter];
    else this.waiters.push(waiter);
  }

  withdraw(waiter: Waiter): void {
    remove(this.waiters ?? [], waiter);
  }
}

/** Removes the first occurrence of an item. Returns false if there is none. */
export function remove<Item>(list: Item[], item: Item): boolean {
  const at = list.indexOf(item);
  if (at >= 0) list.splice(at, 1);
  return at >= 0;
}

/** A wait that has ended: its position in the list, and its value. */
export interface Outcome<Value> {
  readonly index: number;
  readonly value: Value;
}
