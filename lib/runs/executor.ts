/**
 * The `Executor` interface that every backend implements, executors for the current thread, and helpers for
 * running tasks.
 */

import { messageOf } from "../core/errors.ts";
import { refuseLockedCode } from "../core/stored-code.ts";
import { allowManyListeners } from "./builtin.ts";
import { runConcurrently } from "./concurrency.ts";
import type { Outcomes, Task, Work } from "./task.ts";
import { yieldToEventLoop } from "./yielding.ts";

/** A backend that runs tasks, possibly in parallel. */
export interface Executor {
  /** Number of tasks that can run at once. It can change as remote workers join and leave. */
  readonly workers: number;
  /** Runs a task. Rejects with the signal's reason on abort, or with another error if the worker is lost. */
  run<Given extends Task, Value>(
    work: Work<Given, Value>,
    task: Given,
    signal?: AbortSignal,
  ): Promise<Outcomes<Value>>;
  /**
   * Returns the stored outcomes of a task that the caller splits into batches, or else calls `run` and stores
   * its outcomes. Absent if results are not reused.
   */
  readonly reuse?:
    | (<Value>(
        work: Work<never, Value>,
        task: Task,
        run: () => Promise<Outcomes<Value>>,
      ) => Promise<Outcomes<Value>>)
    | undefined;
}

/** Thrown when a worker fails twice on the same run, or when the connection to all workers is lost. */
export class WorkerError extends Error {
  override readonly name = "WorkerError";
}

/** Thrown when only stored results may be used and a run has none. */
export class NotDoneError extends Error {
  override readonly name = "NotDoneError";
}

/**
 * Runs tasks on the current thread. Tasks that are submitted together run back to back, and no timer or
 * signal is handled until they finish.
 */
export const inThisThread: Executor = {
  workers: 1,
  async run(work, task, signal) {
    await yieldToEventLoop();
    signal?.throwIfAborted();
    return work.run(task);
  },
};

/**
 * Milliseconds for which tasks may block the current thread. Short jobs finish within this time, even on a
 * busy machine.
 */
const INLINE_BUDGET_MS = 2000;
/**
 * Maximum number of simulation events in a run on the current thread, chosen so that the run fits within
 * `INLINE_BUDGET_MS`.
 */
const INLINE_MAX_EVENTS = 1e6;

/** Milliseconds after which a task on the current thread is abandoned, however few events it has handled. */
export const INLINE_TIMEOUT_MS = 2 * INLINE_BUDGET_MS;

/**
 * Returns an executor for work that is expected to be short.
 *
 * It runs tasks on the current thread for up to `INLINE_BUDGET_MS`. It then switches to another executor, so
 * that this thread can handle signals. A run that exceeds `INLINE_MAX_EVENTS` is abandoned and restarted on
 * the other executor.
 *
 * @param later returns the other executor. It is called only when needed.
 * @param withinTime runs a function, and returns undefined if it had to be terminated at the time limit
 */
export function atFirstInThisThread(
  later: () => Executor,
  withinTime: <Result>(milliseconds: number, work: () => Result) => Result | undefined = (_, work) => work(),
): Executor {
  let left = INLINE_BUDGET_MS;
  return {
    get workers() {
      return left > 0 ? 1 : later().workers;
    },
    async run(work, task, signal) {
      await yieldToEventLoop();
      signal?.throwIfAborted();
      if (left > 0) {
        const { maxEvents = INLINE_MAX_EVENTS } = task;
        const begun = performance.now();
        const outcomes = withinTime(INLINE_TIMEOUT_MS, () =>
          work.run({ ...task, maxEvents: Math.min(maxEvents, INLINE_MAX_EVENTS) }),
        );
        left -= performance.now() - begun;
        const isLimited = outcomes?.at(-1)?.is === "limit";
        if (outcomes !== undefined && (!isLimited || maxEvents <= INLINE_MAX_EVENTS)) return outcomes;
        left = 0;
        await yieldToEventLoop();
        signal?.throwIfAborted();
      }
      return later().run(work, task, signal);
    },
  };
}

/** Returns whether retrying is pointless, because no stored result exists or the whole backend is lost. */
const isFinal = (error: unknown): boolean => error instanceof NotDoneError || error instanceof WorkerError;

/** Returns the word that error messages use for one run of a task. */
const runLabel = ({ kind }: Task): string => (kind === "measure" ? "replication" : kind);

/**
 * Runs a task. If the worker is lost, retries the task once, submitting each of its runs separately.
 *
 * @throws WorkerError if a run fails again. The message names the point, the run, and the seed.
 */
export async function runRetrying<Given extends Task, Value>(
  executor: Executor,
  work: Work<Given, Value>,
  task: Given,
  signal?: AbortSignal,
): Promise<Outcomes<Value>> {
  // A worker does not know the origin of a task's code.
  refuseLockedCode(task);
  try {
    return await executor.run(work, task, signal);
  } catch (error) {
    signal?.throwIfAborted();
    if (isFinal(error)) throw error;
  }
  const outcomes: Outcomes<Value>[number][] = [];
  for (const [i, seed] of task.seeds.entries()) {
    const single = { ...task, first: task.first + i, seeds: [seed] };
    try {
      outcomes.push(...(await executor.run(work, single, signal)));
    } catch (error) {
      signal?.throwIfAborted();
      if (isFinal(error)) throw error;
      throw new WorkerError(
        `${work.where}: worker failed twice at point ${task.point}, ${runLabel(task)} ${single.first}, seed ${seed}: ${messageOf(error)}`,
        { cause: error },
      );
    }
    if (outcomes[outcomes.length - 1].is !== "done") break;
  }
  return outcomes;
}

/** Options for `runAll`. */
export interface RunAllOptions<Value> {
  readonly signal?: AbortSignal | undefined;
  /** Called as each task finishes, in any order. */
  readonly finished?: (index: number, outcomes: Outcomes<Value>) => void;
}

/**
 * Runs tasks in order. The number of tasks in progress is one more than the number of workers, so that no
 * worker sits idle between tasks. Because so few tasks are in progress, an abort leaves mostly complete
 * results rather than many partial results.
 *
 * @returns the outcomes of each task, or undefined for tasks that the signal stopped
 * @throws the first error of any task
 */
export async function runAll<Given extends Task, Value>(
  executor: Executor,
  work: Work<Given, Value>,
  tasks: readonly Given[],
  { signal, finished = () => {} }: RunAllOptions<Value> = {},
): Promise<(Outcomes<Value> | undefined)[]> {
  const results = new Array<Outcomes<Value> | undefined>(tasks.length).fill(undefined);
  allowManyListeners(signal);
  let next = 0;
  const run = async (index: number): Promise<void> => {
    const outcomes = await runRetrying(executor, work, tasks[index], signal);
    results[index] = outcomes;
    finished(index, outcomes);
  };
  try {
    await runConcurrently(
      () => executor.workers + 1,
      () => (next < tasks.length && signal?.aborted !== true ? run(next++) : undefined),
    );
  } catch (error) {
    if (signal?.aborted !== true) throw error;
  }
  return results;
}
