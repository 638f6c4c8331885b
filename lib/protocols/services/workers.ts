/** Times the `work` steps that are in progress at one server. Each task already holds a worker. */
import type { ServicesContext } from "./services.ts";
import type { Task } from "./task.ts";

interface Served {
  readonly task: Task;
  /** By the time that the process has run. */
  readonly ends: number;
}

export class Workers {
  private readonly workers: number;
  /** The task of a single worker. */
  private only: Task | null = null;
  /** Those of several, the next to end first. */
  private readonly several: Served[] = [];

  constructor(workers: number) {
    this.workers = workers;
  }

  /** The node's timer has fired: the task that is done leaves. */
  leave(context: ServicesContext): Task {
    if (this.workers === 1) return this.only as Task;
    const { task } = this.several.shift() as Served;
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

  /** Several workers have one timer: for the task that ends first. */
  private awaitNext(context: ServicesContext): void {
    const seconds = Math.max(0, this.several[0].ends - runTime(context));
    if (context.setWorkTimer === undefined) context.setTimer("worked", seconds);
    else context.setWorkTimer("worked", seconds);
  }
}

const runTime = (context: ServicesContext): number => context.runTime?.() ?? context.localTime();
