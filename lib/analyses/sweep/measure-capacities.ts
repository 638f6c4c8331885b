/** Measures the capacities that a sweep needs for its rates, with progress and a chance to stop. */

import { DomainError, LimitError } from "../../core/errors.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import type { CapacityTask } from "../../measure/capacity/saturation-search.ts";
import { studyRuns } from "../../measure/estimation/single-run.ts";
import { openRunner } from "../../measure/execution/backend.ts";
import { measureCapacity, missingCapacity } from "../../measure/execution/capacities.ts";
import type { RunOptions } from "../../measure/planning/options.ts";
import { noticesBeforeRuns } from "../../measure/progress/progress.ts";
import { stopSignal } from "../../measure/progress/stop-signal.ts";
import { THREADS } from "../../runs/backend-name.ts";
import { runConcurrently } from "../../runs/concurrency.ts";
import { yieldToEventLoop } from "../../runs/yielding.ts";

/** Builds the workload of each point, which measures its capacity. Returns false if the study's own signal aborts. */
export async function measureCapacities<Point>(
  study: { readonly title: string; workloadAt(point: Point): unknown },
  points: readonly Point[],
  options: RunOptions,
): Promise<boolean> {
  const signal = stopSignal(options?.signal);
  const notice = noticesBeforeRuns(points.length, options);
  const announce = (done: number, total: number): void =>
    notice(`${study.title}: measured ${done} of ${total} capacities`);
  const tasks = new Map<string, CapacityTask>();
  for (const point of points) {
    await yieldToEventLoop();
    if (signal?.aborted) break;
    const task = missingCapacity(() => study.workloadAt(point));
    if (task) tasks.set(canonicalJson(task), task);
  }
  if (tasks.size > 0) await searchAll([...tasks.values()], options, signal, announce);
  // This measures the user's own protocols, and repeats a failed search to report its error with the point.
  for (const [i, point] of points.entries()) {
    await yieldToEventLoop();
    if (options?.signal?.aborted) return false;
    signal?.throwIfAborted();
    study.workloadAt(point);
    announce(i + 1, points.length);
  }
  return true;
}

/** Runs searches on the threads that will run the study, and keeps their results. Stops at the first failure. */
async function searchAll(
  tasks: readonly CapacityTask[],
  options: RunOptions,
  signal: AbortSignal | undefined,
  announce: (done: number, total: number) => void,
): Promise<void> {
  // A search that outlasts its time on this thread begins again on a worker.
  const isShort = tasks.length === 1 && tasks[0].isForLoad === true;
  const job = { work: studyRuns, protocols: [], isShort };
  const { executor, close } = await openRunner("study", { ...options, on: THREADS }, job);
  let next = 0;
  let done = 0;
  const measure = (): Promise<void> =>
    measureCapacity(tasks[next++], executor, signal).then(() => announce(++done, tasks.length));
  await runConcurrently(executor.workers, () => (next < tasks.length ? measure() : undefined))
    .catch((error: unknown) => {
      if (!(signal?.aborted || error instanceof DomainError || error instanceof LimitError)) throw error;
    })
    .finally(close);
}
