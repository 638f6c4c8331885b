/** A running process, with what it waits for and what it owns. */
import type { Operation } from "../context.ts";
import type { Grant } from "./grant.ts";
import type { Scheduler } from "./scheduler.ts";
import { Alarm, type Process, remove, Signal, Thrown, type Wait, type Waiter } from "./waits.ts";

/** A request of the workload. The processes that it spawns and calls belong to it until it ends. */
export interface Arrival {
  readonly operation: Operation;
  isOpen: boolean;
  /** Whether it arrived before the measured window. */
  readonly isEarly: boolean;
}

/** An interrupt that has yet to be thrown. One for a lost slot lapses if the process releases that slot first. */
interface Interrupt {
  readonly error: Error;
  readonly grant?: Grant;
}

/** Skips the released grants at the start of a list. */
export function firstUnreleased(first: Grant | null): Grant | null {
  let grant = first;
  while (grant?.state === "released") grant = grant.earlier;
  return grant;
}

/** A process that has been started. `yield*` waits for its end, and gives its return value or throws its exception. */
export class Task<Value = unknown> extends Signal<Value> implements Waiter {
  readonly node: number;
  generator: Process<unknown>;
  /** The current wait, and the time of the last step. */
  wait: Wait<unknown> | null = null;
  since = Number.NaN;
  stepsAtOnce = 0;
  /** The last wait that ended, its value, and whether the process has yet to see that. */
  ended: Wait<unknown> | null = null;
  input: unknown = undefined;
  isWoken = false;
  isCanceled = false;
  thrown: Thrown | null = null;
  interrupts: Interrupt[] | null = null;
  arrival: Arrival | null;
  /** Receives the end of an arrival's own process. */
  onEnd: ((task: Task) => void) | null = null;
  /** The slots that it acquired, newest first, and then those that its ancestors had when they spawned it. */
  grants: Grant | null;
  /** Its neighbors in the list of live processes. */
  older: Task | null = null;
  newer: Task | null = null;
  private alarm: Alarm | null = null;

  constructor(scheduler: Scheduler, process: Process<unknown>, node: number, parent: Task | null) {
    super(scheduler);
    this.generator = process;
    this.node = node;
    this.arrival = parent === null ? null : parent.arrival;
    this.grants = parent === null ? null : firstUnreleased(parent.grants);
  }

  override get method(): string {
    return "task";
  }

  override get what(): string {
    return "another process";
  }

  override get isPlain(): boolean {
    return false;
  }

  get isDone(): boolean {
    return this.isFired;
  }

  override begin(waiter: Waiter): void {
    if (this.thrown === null) super.begin(waiter);
    else {
      remove<unknown>(this.scheduler.unhandled, this);
      waiter.wake(this.thrown);
    }
  }

  wake(value: unknown): void {
    this.scheduler.tracer?.wakes(this);
    this.ended = this.wait;
    this.wait = null;
    this.input = value;
    this.isWoken = true;
    this.scheduler.makeReady(this);
  }

  /** Makes the process wait for its alarm, and returns that. */
  sleep(): Alarm {
    this.alarm ??= new Alarm();
    this.wait = this.alarm;
    return this.alarm;
  }

  /** Withdraws the current wait. Returns false if there is none. */
  stopWaiting(): boolean {
    const { wait } = this;
    if (wait === null) return false;
    this.wait = null;
    // The event of a withdrawn sleep must not end a later one.
    this.alarm = null;
    this.scheduler.longWaits.withdraw(wait, this.scheduler.now);
    wait.withdraw(this);
    return true;
  }

  /** Ends the process at its current wait. Its `finally` blocks run, and the slots that it holds are released. */
  cancel(): void {
    if (this.isFired || this.isCanceled) return;
    this.isCanceled = true;
    if (this.stopWaiting()) this.wake(undefined);
  }

  /** Withdraws the process's wait, and throws an error there, with the name `Interrupt` and this `cause`. */
  interrupt(cause?: unknown): void {
    this.throwAtWait("a process was interrupted", cause);
  }

  throwAtWait(event: string, cause: unknown, grant?: Grant): void {
    const error = Object.assign(new Error(`${event}; catch that around its wait`, { cause }), {
      name: "Interrupt",
    });
    this.interrupts = [...(this.interrupts ?? []), { error, ...(grant && { grant }) }];
    this.deliverInterrupt();
  }

  deliverInterrupt(): void {
    if (this.wait === null) return;
    const [first, ...others] = (this.interrupts ?? []).filter(({ grant }) => grant?.state !== "released");
    this.interrupts = others.length > 0 ? others : null;
    if (first !== undefined && this.stopWaiting()) this.wake(new Thrown(first.error));
  }

  /** Lists the slots that it has acquired and still holds, oldest first. */
  get held(): Grant[] {
    const held: Grant[] = [];
    for (
      let grant = firstUnreleased(this.grants);
      grant?.owner === this;
      grant = firstUnreleased(grant.earlier)
    )
      if (grant.state === "held") held.push(grant);
    return held.reverse();
  }

  own(grant: Grant): void {
    grant.owner = this;
    grant.earlier = firstUnreleased(this.grants);
    this.grants = grant;
  }

  /** Records that another process may now release its slots, because it has passed something on or has ended. */
  passOn(): void {
    for (
      let grant = firstUnreleased(this.grants);
      grant?.owner === this;
      grant = firstUnreleased(grant.earlier)
    )
      if (!grant.resource.loosen(grant)) return;
  }

  releaseSlots(): void {
    for (const grant of this.held) grant.resource.end(grant, "revoked");
  }

  finish(value: unknown): void {
    if (this.grants !== null) this.passOn();
    if (value instanceof Thrown) this.thrown = value;
    else this.value = value as Value;
    this.onEnd?.(this);
    this.wakeAll(value);
  }
}
