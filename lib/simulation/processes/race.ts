/** Waits for some of several things: `first`, `within`, `all`, and `quorum`. */
import { processFor, type Scheduler, type Step } from "./scheduler.ts";
import { Script } from "./script.ts";
import type { Task } from "./task.ts";
import { Action, type Outcome, type Process, remove, Signal, Thrown, Wait, type Waiter } from "./waits.ts";

type Method = "first" | "within" | "all" | "quorum";

/** One of the things in a race. */
class Member implements Waiter {
  private readonly race: Race<unknown>;
  readonly index: number;
  readonly step: Step;
  /** The process that runs the step, unless the race waits for it directly. */
  task: Task | null = null;
  /** The wait that the race has begun, and whether it has yet to end. */
  wait: Wait<unknown> | null = null;
  isOpen = false;
  /** Whether it was withdrawn after its process had started. */
  wasCut = false;

  constructor(race: Race<unknown>, index: number, step: Step) {
    this.race = race;
    this.index = index;
    this.step = step;
  }

  wake(value: unknown): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.race.onEnd(this, value);
  }
}

const RESTARTED =
  "a sim.all that lost a race was used again, and its unfinished waits started anew; to let them run on, write sim.spawn(sim.all(…))";

function* nothing(): Process {}

export class Race<Value> extends Action<Value> {
  /** The wait that ended the race. */
  decider: Wait<unknown> | null = null;
  private readonly members: readonly Member[];
  private readonly needed: number;
  private readonly resultOf: (ended: Outcome<never>[]) => Value;
  private ended: Outcome<never>[] = [];
  /** Several processes may wait for one race. The first one owns the slots. */
  private waiters: Waiter[] = [];
  private owner: Task | null = null;
  /** The only waiter that has been given the result. */
  private receiver: Waiter | null = null;
  /** Whether it stays ended, whereas `first` and `within` start again. */
  private readonly endsOnce: boolean;

  constructor(
    scheduler: Scheduler,
    method: Method,
    steps: readonly Step[],
    needed: number,
    resultOf: Race<Value>["resultOf"],
  ) {
    super(scheduler, method);
    this.members = steps.map((step, index) => new Member(this, index, step));
    this.needed = needed;
    this.resultOf = resultOf;
    this.endsOnce = method === "all" || method === "quorum";
    this.launch();
  }

  /** The waits that have begun and not ended. */
  get open(): Wait<unknown>[] {
    return this.members.flatMap(({ isOpen, wait }) => (isOpen && wait ? [wait] : []));
  }

  get places(): string[] {
    const places = this.members.flatMap(({ step }) =>
      step instanceof Race ? step.places : step instanceof Wait ? step.place : [],
    );
    return [...new Set(places)].filter(Boolean);
  }

  /** Number of them that must still end. */
  get missing(): number {
    return this.needed - this.ended.length;
  }

  get what(): string {
    return [...new Set(this.open.map(({ what }) => what))].join(" or ");
  }

  override get isIdle(): boolean {
    return this.open.every(({ isIdle }) => isIdle);
  }

  override get isPlain(): boolean {
    return this.method !== "quorum" && this.members.every(({ step }) => step instanceof Wait && step.isPlain);
  }

  override get takes(): boolean {
    return this.method !== "quorum" && this.members.some(({ step }) => step instanceof Wait && step.takes);
  }

  override isStalledSince(time: number): boolean {
    return this.open.every((wait) => wait.isStalledSince(time));
  }

  /** Starts the steps that need a process. In `all` and `quorum`, waits get one too, so that all start in the list's order. */
  private launch(): void {
    for (const member of this.members) {
      const { step } = member;
      const isDirect =
        step instanceof Signal || (step instanceof Wait && !(this.endsOnce || step instanceof Script));
      if (!isDirect) member.task ??= this.scheduler.spawn(processFor(step));
    }
  }

  override postpone(): void {
    for (const member of this.members) {
      const { task, step } = member;
      if (step instanceof Wait) step.postpone();
      if (task === null || !Number.isNaN(task.since) || this.waiters.length > 0) continue;
      task.generator = nothing();
      member.task = null;
    }
  }

  begin(waiter: Waiter, task: Task): void {
    this.receiver = null;
    if (this.endsOnce && this.missing === 0) {
      waiter.wake(this.resultOf([...this.ended]));
      return;
    }
    if (this.waiters.push(waiter) > 1) return;
    this.owner = task;
    this.ended = [];
    this.decider = null;
    for (const member of this.members) {
      member.wait = null;
      if (member.wasCut) this.scheduler.findings.set("restarted-wait", RESTARTED);
      if (!this.endsOnce && member.task?.isDone && this.canRecall(member.step)) member.task = null;
    }
    this.launch();
    for (const member of this.members) {
      if (this.waiters.length === 0) return;
      member.wait = member.task ?? (member.step as Wait<unknown>).unused();
      member.isOpen = true;
      member.wait.begin(member, task);
    }
  }

  onEnd(member: Member, value: unknown): void {
    const { task, step, index } = member;
    if (task?.grants && step instanceof Wait) for (const grant of task.held) grant.moveTo(this.owner as Task);
    const hasFailed = value instanceof Thrown;
    if (!hasFailed && this.ended.push({ index, value: value as never }) < this.needed) return;
    const { waiters } = this;
    this.waiters = [];
    this.decider = member.wait;
    this.recall(this.members.filter(({ isOpen, wait }) => isOpen || wait === null));
    if (hasFailed) this.giveBack();
    else if (waiters.length === 1) this.receiver = waiters[0];
    const result = hasFailed ? value : this.resultOf(this.ended);
    for (const waiter of waiters) waiter.wake(result);
  }

  override withdraw(waiter: Waiter): void {
    if (remove(this.waiters, waiter)) this.abandon();
    else if (waiter === this.receiver) this.giveBack();
  }

  override abandon(): void {
    if (this.waiters.length > 0 || this.missing === 0) return;
    this.recall(this.members.filter(({ isOpen, wait }) => isOpen || wait === null));
    this.giveBack();
  }

  private canRecall(step: Step): step is Wait<unknown> {
    return this.method !== "quorum" && step instanceof Wait && !step.runsOn;
  }

  /** Stops waiting for some members, and withdraws the plain ones. */
  private recall(members: readonly Member[]): void {
    // Withdrawing one wait can free a slot for another, which must then be ignored.
    for (const member of members) member.isOpen = false;
    for (const member of members) {
      const { wait, task, step } = member;
      wait?.withdraw(member);
      member.wait = null;
      if (!this.canRecall(step) || (task?.isDone && !step.takes)) continue;
      member.task = null;
      member.wasCut ||= this.endsOnce && !step.takes && Number(task?.since) >= 0;
      if (task?.isDone) task.ended?.withdraw(task);
      else {
        if (task !== null) this.scheduler.cancelNow(task);
        step.abandon();
      }
    }
  }

  /** Returns what the ended members took, in reverse, so that items regain their order. */
  private giveBack(): void {
    const takers = this.ended
      .map(({ index }) => this.members[index])
      .filter(({ step }) => step instanceof Wait && step.takes);
    this.ended = [];
    this.receiver = null;
    this.recall(takers.reverse());
  }
}
