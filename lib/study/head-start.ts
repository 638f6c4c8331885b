/** Lets a sweep's runs begin while its formulas are being derived, and hands their results to the sweep. */
import { type Executor, NotDoneError } from "../runs/executor.ts";
import type { Outcomes, Task, Work } from "../runs/task.ts";
import { textOfTask } from "../runs/task-key.ts";

const nameOf = ({ name }: Pick<Work<never, unknown>, "name">, task: Task): string =>
  `${name} ${task.first} ${textOfTask(task)}`;

/** A run depends only on its task, so it makes no difference to a result which runs had a head start. */
export class HeadStart {
  private readonly done = new Map<string, Outcomes<unknown>>();
  private isOver = false;
  private first: number | undefined;
  /** The time from the start of the first kept run to the end of the last. */
  seconds = 0;
  /** The number of kept runs. */
  runs = 0;
  /** Whether the sweep has so far received only kept results. */
  isReplaying = true;

  /** Returns an executor that keeps its results. It queues at most one task per worker, so that probes never wait long. */
  keeping(executor: Executor): Executor {
    let running = 0;
    const waiting: (() => void)[] = [];
    return {
      get workers() {
        return executor.workers;
      },
      run: async (work, task, signal) => {
        if (running < executor.workers) running++;
        else await new Promise<void>((resolve) => waiting.push(resolve));
        try {
          if (this.isOver) throw new NotDoneError("the head start is over");
          this.first ??= performance.now();
          const outcomes = await executor.run(work, task, signal);
          this.done.set(nameOf(work, task), outcomes);
          this.seconds = (performance.now() - this.first) / 1000;
          this.runs += outcomes.length;
          return outcomes;
        } finally {
          const next = waiting.shift();
          if (next) next();
          else running--;
        }
      },
    };
  }

  /** Refuses all tasks that have not begun. */
  end(): void {
    this.isOver = true;
  }

  /** Returns an executor that runs only the tasks that had no head start. */
  resuming(executor: Executor): Executor {
    return {
      get workers() {
        return executor.workers;
      },
      run: async <Given extends Task, Value>(work: Work<Given, Value>, task: Given, signal?: AbortSignal) => {
        signal?.throwIfAborted();
        const name = nameOf(work, task);
        const outcomes = this.done.get(name) as Outcomes<Value> | undefined;
        this.done.delete(name);
        if (outcomes !== undefined) return outcomes;
        const fresh = await executor.run(work, task, signal);
        this.isReplaying = false;
        return fresh;
      },
    };
  }
}
