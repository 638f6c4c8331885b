/**
 * The worker role. Each slot runs one task attempt at a time, and a canceled attempt frees its slot
 * immediately.
 */
import { drawFrom } from "../../../core/settings/data-settings.ts";
import { Fifo } from "../../balancing/fifo.ts";
import type { JobContext, JobMessage } from "./job-scheduler.ts";

type Run = Extract<JobMessage, { kind: "run" }>;

interface Running {
  readonly run: Run;
  readonly began: number;
}

/** Returns the name of a slot's timer. */
const timer = (slot: number): string => (slot === 0 ? "ended" : `ended/${slot}`);

export class JobWorker {
  readonly role = "worker";
  private readonly since: number;
  private readonly slots: (Running | null)[];
  private readonly waiting = new Fifo<Run>();
  /** Slowdown factor for every attempt on this worker. */
  private readonly slowness: number;
  /** Start time of the scheduler incarnation that this worker follows. */
  private scheduler = Number.NEGATIVE_INFINITY;

  constructor(context: JobContext) {
    const { slots, slowWorkers, slowFactor } = context.settings;
    this.since = context.localTime();
    this.slots = Array.from({ length: slots }, () => null);
    const isSlow = slowWorkers > 0 && context.lots(context.self).uniform() < slowWorkers;
    this.slowness = isSlow ? slowFactor : 1;
    this.beat(context);
    context.setTimer("beat", context.settings.heartbeat * context.random.uniform());
  }

  get running(): number {
    return this.slots.reduce((sum, slot) => sum + (slot === null ? 0 : 1), 0);
  }

  /** Sends a heartbeat that lists the running and queued attempts. */
  beat(context: JobContext): void {
    const held = this.slots.flatMap((slot) => (slot === null ? [] : [slot.run.ticket]));
    for (let left = this.waiting.length; left > 0; left--) {
      const run = this.waiting.shift();
      held.push(run.ticket);
      this.waiting.push(run);
    }
    context.send(0, { kind: "beat", since: this.since, scheduler: this.scheduler, held });
    context.setTimer("beat", context.settings.heartbeat);
  }

  take(run: Run, context: JobContext): void {
    if (run.scheduler < this.scheduler) return;
    if (run.scheduler > this.scheduler) {
      // The scheduler has restarted and no longer knows about the earlier attempts.
      this.stopAll(context);
      this.scheduler = run.scheduler;
    }
    context.queued(run);
    const slot = this.slots.indexOf(null);
    if (slot < 0) this.waiting.push(run);
    else this.start(slot, run, context);
  }

  private start(slot: number, run: Run, context: JobContext): void {
    const { settings, random } = context;
    const { launch, slowTasks, slowFactor } = settings;
    const isSlow = slowTasks > 0 && random.uniform() < slowTasks;
    const work = drawFrom(settings.stages[run.stage].duration, random) * (isSlow ? slowFactor : 1);
    const seconds = (launch + work) * this.slowness * context.slowness();
    this.slots[slot] = { run, began: context.runTime() };
    context.setWorkTimer(timer(slot), seconds);
  }

  /** Ends a finished or canceled attempt, and starts the next one in the queue. */
  end(slot: number, isDone: boolean, context: JobContext): void {
    const running = this.slots[slot];
    if (running === null) return;
    const { run, began } = running;
    this.slots[slot] = null;
    context.served(run, context.runTime() - began, this.slots.length);
    this.report(run, isDone, context);
    if (this.waiting.length > 0) this.start(slot, this.waiting.shift(), context);
  }

  private report({ ticket, task, scheduler }: Run, isDone: boolean, context: JobContext): void {
    context.send(0, { kind: "ran", ticket, task, scheduler, isDone });
  }

  /** Cancels a running or queued attempt. */
  stop(ticket: number, context: JobContext): void {
    const slot = this.slots.findIndex((running) => running?.run.ticket === ticket);
    if (slot >= 0) {
      context.clearTimer(timer(slot));
      this.end(slot, false, context);
      return;
    }
    const run = this.waiting.remove((waits) => waits.ticket === ticket);
    if (run === null) return;
    context.served(run, 0, this.slots.length);
    this.report(run, false, context);
  }

  stopAll(context: JobContext): void {
    while (this.waiting.length > 0) this.stop(this.waiting.first.ticket, context);
    for (const running of this.slots) if (running !== null) this.stop(running.run.ticket, context);
  }
}
