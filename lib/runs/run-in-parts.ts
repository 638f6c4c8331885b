/**
 * Splits a task with many short runs into batches. Batch sizes adapt to the measured speed and do not affect
 * results.
 */
import { allowManyListeners } from "./builtin.ts";
import { runConcurrently } from "./concurrency.ts";
import { type Executor, runRetrying } from "./executor.ts";
import type { Outcomes, Task, Work } from "./task.ts";

/**
 * Target duration of a batch, in milliseconds: long enough to amortize overhead, short enough for a prompt
 * abort.
 */
const TARGET_BATCH_MS = 100;
/** Maximum growth factor between consecutive batch sizes. Early timings are skewed by thread startup. */
const GROWTH = 4;

/**
 * Number of batches in progress across all tasks. The batches share one thread pool, so a batch's measured
 * duration includes time spent queued. This count is used to correct for that time.
 */
let batchesInProgress = 0;

interface PartsOptions {
  readonly signal?: AbortSignal | undefined;
  /** Receives the number of runs completed so far. */
  readonly finished?: (runs: number) => void;
}

/**
 * Runs all seeds of a task in batches, keeping one more batch in progress than there are workers. The batches
 * differ from call to call, so an executor that reuses results stores the task as a whole.
 *
 * @returns the outcomes in seed order, up to and including the first that did not succeed
 * @throws the signal's reason if it aborts, or WorkerError if a run loses its worker twice
 */
export async function runInParts<Given extends Task, Value>(
  executor: Executor,
  work: Work<Given, Value>,
  task: Given,
  options: PartsOptions = {},
): Promise<Outcomes<Value>> {
  if (executor.reuse === undefined) return runBatches(executor, work, task, options);
  options.signal?.throwIfAborted();
  let isReused = true;
  const outcomes = await executor.reuse(work, task, () => {
    isReused = false;
    return runBatches(executor, work, task, options);
  });
  if (isReused) options.finished?.(outcomes.length);
  return outcomes;
}

async function runBatches<Given extends Task, Value>(
  executor: Executor,
  work: Work<Given, Value>,
  task: Given,
  { signal, finished }: PartsOptions,
): Promise<Outcomes<Value>> {
  const { seeds } = task;
  allowManyListeners(signal);
  const parts: Outcomes<Value>[] = [];
  let begun = 0;
  let ended = 0;
  let size = 1;
  let isOver = false;
  const run = async (from: number, count: number): Promise<void> => {
    const index = parts.push([]) - 1;
    const part = { ...task, first: task.first + from, seeds: seeds.slice(from, from + count) };
    const turns = Math.max(1, ++batchesInProgress / executor.workers);
    const since = performance.now();
    const outcomes = await runRetrying(executor, work, part, signal).finally(() => batchesInProgress--);
    const took = (performance.now() - since) / turns;
    parts[index] = outcomes;
    // Stop at a failure. All earlier seeds have already started, so the first failure is still found.
    isOver ||= outcomes.some(({ is }) => is !== "done");
    size = Math.max(1, Math.floor(count * Math.min(GROWTH, TARGET_BATCH_MS / took)));
    ended += outcomes.length;
    finished?.(ended);
  };
  await runConcurrently(
    () => executor.workers + 1,
    () => {
      if (begun === seeds.length || isOver || signal?.aborted === true) return undefined;
      const from = begun;
      const left = seeds.length - begun;
      // Shrink the last batches so that all workers finish together.
      const share = Math.max(Math.ceil(left / executor.workers), Math.ceil(size / 4));
      begun += Math.min(left, size, share);
      return run(from, begun - from);
    },
  );
  signal?.throwIfAborted();
  const outcomes = parts.flat();
  const last = outcomes.findIndex(({ is }) => is !== "done");
  return last < 0 ? outcomes : outcomes.slice(0, last + 1);
}
