/** A request for slots of a resource. It has one owner, and gives its slots back once. */
import type { Due } from "../timed/timers.ts";
import type { Queued, Resource } from "./resources.ts";
import type { Task } from "./task.ts";
import { Action, type Waiter } from "./waits.ts";

/** A revoked grant has lost its slots without a call of `release`. Such a call may still come, and then does nothing. */
export type GrantState = "new" | "queued" | "held" | "revoked" | "released";

export class Grant extends Action<boolean> implements Queued<never>, Due {
  readonly resource: Resource;
  readonly job: never;
  /** The time for which it holds its slots, or null if its owner releases them. */
  readonly seconds: number | null;
  readonly amount: number;
  state: GrantState = "new";
  owner = null as unknown as Task;
  /** When it first joined the queue, and when it last got its slots. */
  since = 0;
  grantedAt = 0;
  /** The service that it has had before it was last preempted, and the time at which it will end. */
  served = 0;
  endsAt = 0;
  /** The next grant in its owner's list. */
  earlier: Grant | null = null;
  /** Its neighbors among the holders of the resource. */
  older: Grant | null = null;
  newer: Grant | null = null;

  constructor(resource: Resource, method: string, job: unknown, seconds: number | null, amount: number) {
    super(resource.host.scheduler, method);
    this.resource = resource;
    this.job = job as never;
    this.seconds = seconds;
    this.amount = amount;
  }

  get what(): string {
    return `${this.amount === 1 ? "a slot" : `${this.amount} slots`} of ${this.resource.name}`;
  }

  override get place(): string {
    return this.resource.name;
  }

  override get takes(): boolean {
    return this.seconds === null;
  }

  override isStalledSince(time: number): boolean {
    return this.state === "queued" && this.resource.lastGrant <= time;
  }

  override unused(): Grant {
    return this.state === "new"
      ? this
      : this.scheduler.claim(new Grant(this.resource, this.method, this.job, this.seconds, this.amount));
  }

  begin(waiter: Waiter, task: Task): void {
    this.waiter = waiter;
    this.owner = task;
    this.since = this.scheduler.now;
    this.resource.join(this);
  }

  /** Ends a hold of a known length. The event of a hold that was preempted comes too early. */
  fire(): void {
    if (this.state !== "held" || this.scheduler.now < this.endsAt) return;
    this.resource.end(this, "released");
    this.wake(true);
  }

  override withdraw(waiter: Waiter): void {
    this.waiter = null;
    this.scheduler.longWaits.withdraw(this, this.scheduler.now);
    // A `finally` block may release a slot that its process was still waiting for.
    const mayBeReleased = waiter === this.owner && this.state === "queued" && this.seconds === null;
    if (mayBeReleased) this.owner.own(this);
    this.resource.end(this, mayBeReleased ? "revoked" : "released");
  }

  /** Passes it from the process that stood in for a wait to the one that waited. */
  moveTo(owner: Task): void {
    this.owner.grants = null;
    this.resource.tighten(this);
    owner.own(this);
  }
}
