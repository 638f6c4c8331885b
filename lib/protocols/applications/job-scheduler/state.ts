/** Jobs as their scheduler sees them: stages that wait for others, tasks, and attempts at tasks. */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { Fifo } from "../../balancing/fifo.ts";

/** One try of a task in a slot of a worker. */
export interface Attempt {
  readonly ticket: number;
  readonly task: Task;
  readonly worker: NodeId;
  readonly began: number;
}

export interface Task {
  /** Unique in a run of the scheduler. */
  readonly id: number;
  readonly stage: Stage;
  /** Its place in the stage: the part of the data that it works on. */
  readonly number: number;
  /** The number of its output: another one whenever the output was lost. */
  output: number;
  isDone: boolean;
  /** Attempts in hand. */
  attempts: number;
  /** The worker that holds the output, and how long that attempt took. */
  holder: NodeId;
  seconds: number;
  /** When it began to wait for a slot. */
  waitsSince: number;
}

export class Stage {
  readonly job: Job;
  /** Its place in the job. */
  readonly number: number;
  /** Stages whose output it reads, and stages that read its output. */
  readonly after: readonly Stage[];
  readonly readers: Stage[] = [];
  readonly tasks: Task[] = [];
  readonly waiting = new Fifo<Task>();
  /** Attempts in hand, the oldest first. */
  readonly open = new Map<number, Attempt>();
  /** Tasks without an output. */
  left = 0;
  /** When its first task could start; NaN before. */
  startedAt = Number.NaN;
  hasEnded = false;
  /** Times of successful attempts, in ascending order. */
  private readonly times: number[] = [];

  constructor(job: Job, number: number, after: readonly Stage[]) {
    this.job = job;
    this.number = number;
    this.after = after;
    for (const stage of after) stage.readers.push(this);
  }

  /** Whether everything that it reads exists. */
  get canStart(): boolean {
    for (const stage of this.after) if (stage.left > 0) return false;
    return true;
  }

  /** Whether a later stage still needs its outputs. The last stage writes to storage that survives a worker. */
  get isRead(): boolean {
    return this.readers.some(({ left }) => left > 0);
  }

  /** Median time of the successful attempts; NaN before the first. */
  get medianTime(): number {
    return this.times[this.times.length >> 1] ?? Number.NaN;
  }

  addTime(seconds: number): void {
    let [low, high] = [0, this.times.length];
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
  /** When its start-up is over. */
  readonly startsAt: number;
}

/** What the scheduler knows of a worker. */
export interface WorkerRecord {
  /** When its process started, by its own clock: another number means that it was restarted. */
  since: number;
  beatAt: number;
  isUp: boolean;
  free: number;
  readonly open: Set<Attempt>;
}
