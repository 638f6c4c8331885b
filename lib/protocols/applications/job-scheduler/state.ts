/** The scheduler's view of jobs, stages, tasks, and task attempts. */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { Fifo } from "../../balancing/fifo.ts";

/** One execution of a task in a worker's slot. */
export interface Attempt {
  readonly ticket: number;
  readonly task: Task;
  readonly worker: NodeId;
  readonly began: number;
}

export interface Task {
  /** The attempt's ID. IDs are unique only until the scheduler restarts. */
  readonly id: number;
  readonly stage: Stage;
  /** Index within the stage, which is also the data partition that the task processes. */
  readonly number: number;
  /** ID of the task's output. A new ID is assigned whenever the output is lost. */
  output: number;
  isDone: boolean;
  /** Number of attempts in progress. */
  attempts: number;
  /**
   * The worker that stores the task's output. `seconds` is the duration of the attempt that produced the
   * output.
   */
  holder: NodeId;
  seconds: number;
  /** The time at which the task was last requeued. */
  waitsSince: number;
}

export class Stage {
  readonly job: Job;
  /** Index within the job. */
  readonly number: number;
  /** The stages that this one depends on, and the stages that depend on it. */
  readonly after: readonly Stage[];
  readonly readers: Stage[] = [];
  readonly tasks: Task[] = [];
  readonly waiting = new Fifo<Task>();
  /** Attempts in progress, oldest first. */
  readonly open = new Map<number, Attempt>();
  /** Number of tasks that have no output yet. */
  left = 0;
  /** The time at which the stage became ready to run, or NaN until then. */
  startedAt = Number.NaN;
  hasEnded = false;
  /** Durations of successful attempts, in ascending order. */
  private readonly times: number[] = [];

  constructor(job: Job, number: number, after: readonly Stage[]) {
    this.job = job;
    this.number = number;
    this.after = after;
    for (const stage of after) stage.readers.push(this);
  }

  /** Whether all of the stage's inputs are available. */
  get canStart(): boolean {
    for (const stage of this.after) if (stage.left > 0) return false;
    return true;
  }

  /**
   * Whether a later stage still needs this stage's outputs. A final stage writes to storage that survives
   * worker loss.
   */
  get isRead(): boolean {
    return this.readers.some(({ left }) => left > 0);
  }

  /** Median duration of the successful attempts, or NaN if there are none. */
  get medianTime(): number {
    return this.times[this.times.length >> 1] ?? Number.NaN;
  }

  addTime(seconds: number): void {
    let low = 0;
    let high = this.times.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.times[middle] < seconds) low = middle + 1;
      else high = middle;
    }
    this.times.splice(low, 0, seconds);
  }
}

export interface Job {
  readonly operation: Operation;
  readonly stages: Stage[];
  /** The time at which the start-up delay ends. */
  readonly startsAt: number;
}

/** The scheduler's view of a worker. */
export interface WorkerRecord {
  /** Start time of the worker's process, on its own clock. A change means that the worker restarted. */
  since: number;
  beatAt: number;
  isUp: boolean;
  free: number;
  readonly open: Set<Attempt>;
}
