/** A process's wait to put into a channel or a stock, or to take from it. */
import type { Line } from "./line.ts";
import type { Monitored } from "./monitored.ts";
import type { Task } from "./task.ts";
import { Action, type Waiter } from "./waits.ts";

export interface Store extends Monitored {
  readonly putters: Line<Transfer>;
  readonly takers: Line<Transfer>;
  /** What a taker waits for, as in "an item". */
  readonly unit: "an item" | "an amount";
  /** Adds a transfer to its line, and completes all that can be. */
  join(transfer: Transfer): void;
  settle(): void;
  giveBack(taken: unknown): void;
}

export class Transfer<Value = unknown> extends Action<Value> {
  readonly store: Store;
  /** An item, a filter, or an amount. */
  readonly given: unknown;
  task = null as unknown as Task;
  since = Number.NaN;
  /** What it took, until that is given back. */
  private taken: readonly [unknown] | null = null;

  constructor(store: Store, method: string, given: unknown) {
    super(store.host.scheduler, method);
    this.store = store;
    this.given = given;
  }

  get what(): string {
    return `${this.takes ? `${this.store.unit} of` : "space in"} ${this.store.name}`;
  }

  override get place(): string {
    return this.store.name;
  }

  override get takes(): boolean {
    return this.method === "take";
  }

  override get isIdle(): boolean {
    return this.takes && this.store.unit === "an item";
  }

  get line(): Line<Transfer> {
    return this.takes ? this.store.takers : this.store.putters;
  }

  override unused(): Transfer<Value> {
    return this.task === null
      ? this
      : this.scheduler.claim(new Transfer<Value>(this.store, this.method, this.given));
  }

  begin(waiter: Waiter, task: Task): void {
    this.waiter = waiter;
    this.task = task;
    this.since = this.scheduler.now;
    this.store.join(this);
  }

  receive(value: unknown): void {
    this.taken = [value];
    this.wake(value);
  }

  override withdraw(): void {
    const { taken, waiter } = this;
    this.waiter = this.taken = null;
    if (taken !== null) this.store.giveBack(taken[0]);
    if (waiter === null) return;
    this.line.remove(this);
    // A taker of items is no part of the queue's length, and holds up nothing.
    if (!this.isIdle) this.store.settle();
  }
}
