/** Runs the `work` steps of one replica, with or without a CPU limit. */
import { hasLanes, type Service } from "../../core/services/graph.ts";
import type { ResourceState } from "../../simulation/capacity.ts";
import { DelayQueue } from "../balancing/pauses.ts";
import type { ServicesContext } from "./services.ts";
import { Slots } from "./slots.ts";
import type { Task } from "./task.ts";

export interface Processor {
  /** Starts `seconds` of work. The timer `worked` fires whenever a task's work is complete. */
  begin(task: Task, seconds: number, context: ServicesContext): void;
  /** Removes and returns the finished task. Its `began` is then the time at which undelayed work would have begun. */
  leave(context: ServicesContext): Task;
  /** Returns the use of the CPU limit, if there is one. */
  state?(now: number): Required<Pick<ResourceState, "busy" | "waiting">>;
}

export function processorOf(service: Service): Processor {
  const { cores, scheduling, workers } = service;
  if (Number.isFinite(cores)) return scheduling === "fifo" ? new FifoCores(cores) : new SharedCores(cores);
  // A request with lanes can run several work steps with one worker.
  return new Workers(hasLanes(service) ? Number.POSITIVE_INFINITY : workers);
}

const slowness = (context: ServicesContext): number => context.slowness();

function setWorkTimer(seconds: number, context: ServicesContext): void {
  context.setWorkTimer("worked", Math.max(0, seconds));
}

/** Runs every step at full speed. */
class Workers implements Processor {
  private readonly workers: number;
  /** The running task, if the replica has a single worker. */
  private only: Task | null = null;
  /** The running tasks by completion time on the process's run-time clock, which stops during pauses. */
  private readonly several = new DelayQueue<Task>();

  constructor(workers: number) {
    this.workers = workers;
  }

  leave(context: ServicesContext): Task {
    if (this.workers === 1) return this.only as Task;
    const task = this.several.shift();
    context.served(task, context.localTime() - task.began, this.workers);
    if (this.several.length > 0) setWorkTimer(this.several.first - context.runTime(), context);
    return task;
  }

  begin(task: Task, seconds: number, context: ServicesContext): void {
    task.began = context.localTime();
    if (this.workers === 1) {
      this.only = task;
      context.work("worked", seconds, task);
      return;
    }
    this.several.push(context.runTime() + seconds * slowness(context), task);
    setWorkTimer(this.several.first - context.runTime(), context);
  }
}

/** Runs steps to completion in the order of their arrival, as an event loop or a pool of threads does. */
class FifoCores implements Processor {
  private readonly cores: Slots;
  private readonly running: Workers;

  constructor(cores: number) {
    this.cores = new Slots(cores);
    this.running = new Workers(cores);
  }

  begin(task: Task, seconds: number, context: ServicesContext): void {
    this.cores.acquire(context, (current) => this.running.begin(task, seconds, current));
  }

  leave(context: ServicesContext): Task {
    const task = this.running.leave(context);
    this.cores.release(context);
    return task;
  }

  state(now: number): ReturnType<Slots["state"]> {
    return this.cores.state(now);
  }
}

/** Processor sharing: each of n running steps advances at the speed min(1, cores / n). */
class SharedCores implements Processor {
  private readonly cores: number;
  /** The running steps by the value of `progress` at which they finish. */
  private readonly running = new DelayQueue<{ readonly task: Task; readonly seconds: number }>();
  /** The work that a step would have received by the run time `since` if it had always been running. */
  private progress = 0;
  private since = 0;
  /** Mean seconds for which a core has been busy, as of the local time `countedAt`. */
  private busy = 0;
  private countedAt = 0;

  constructor(cores: number) {
    this.cores = cores;
  }

  begin(task: Task, work: number, context: ServicesContext): void {
    this.advance(context);
    const seconds = work * slowness(context);
    this.running.push(this.progress + seconds, { task, seconds });
    this.awaitNext(context);
  }

  leave(context: ServicesContext): Task {
    this.advance(context);
    const { task, seconds } = this.running.shift();
    task.began = context.localTime() - seconds;
    context.served(task, seconds, Number.POSITIVE_INFINITY);
    if (this.running.length > 0) this.awaitNext(context);
    return task;
  }

  state(now: number): ReturnType<Slots["state"]> {
    const { length } = this.running;
    return {
      busy: this.busy + Math.min(1, length / this.cores) * (now - this.countedAt),
      waiting: Math.max(0, length - Math.ceil(this.cores)),
    };
  }

  private get speed(): number {
    return Math.min(1, this.cores / this.running.length);
  }

  private advance(context: ServicesContext): void {
    const now = context.localTime();
    const ran = context.runTime();
    this.progress += (ran - this.since) * this.speed;
    const { busy } = this.state(now);
    // Report the work as it is done. Under overload, most of it belongs to steps that have not finished.
    context.served(this, busy - this.busy, 1);
    this.busy = busy;
    this.since = ran;
    this.countedAt = now;
  }

  private awaitNext(context: ServicesContext): void {
    setWorkTimer((this.running.first - this.progress) / this.speed, context);
  }
}
