/**
 * Tracks the `work` steps in progress at one server. Each request that runs such a step already holds a
 * worker.
 */
import type { ServicesContext } from "./services.ts";
import type { Task } from "./task.ts";

interface RunningTask {
  readonly task: Task;
  /** Completion time on the process's run-time clock, which stops during pauses. */
  readonly ends: number;
}

export class Workers {
  private readonly workers: number;
  /** The running task, if the server has a single worker. */
  private only: Task | null = null;
  /** The running tasks in order of completion, if the server has several workers. */
  private readonly several: RunningTask[] = [];

  constructor(workers: number) {
    this.workers = workers;
  }

  /** Removes and returns the finished task. Called when the node's timer fires. */
  leave(context: ServicesContext): Task {
    if (this.workers === 1) return this.only as Task;
    const { task } = this.several.shift() as RunningTask;
    context.served(task, context.localTime() - task.began, this.workers);
    if (this.several.length > 0) this.awaitNext(context);
    return task;
  }

  begin(task: Task, seconds: number, context: ServicesContext): void {
    task.began = context.localTime();
    if (this.workers === 1) {
      this.only = task;
      context.work("worked", seconds, task);
      return;
    }
    const { several } = this;
    const ends = runTime(context) + seconds * (context.slowness?.() ?? 1);
    let at = several.length;
    while (at > 0 && several[at - 1].ends > ends) at--;
    several.splice(at, 0, { task, ends });
    this.awaitNext(context);
  }

  /** Sets the timer for the task that finishes first. All workers share one timer. */
  private awaitNext(context: ServicesContext): void {
    const seconds = Math.max(0, this.several[0].ends - runTime(context));
    if (context.setWorkTimer === undefined) context.setTimer("worked", seconds);
    else context.setWorkTimer("worked", seconds);
  }
}

const runTime = (context: ServicesContext): number => context.runTime?.() ?? context.localTime();
