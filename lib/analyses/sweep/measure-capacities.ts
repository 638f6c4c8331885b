/** Measures the capacities that a sweep needs for its rates, with progress and a chance to stop. */

import { canonicalJson } from "../../core/spec/system.ts";
import { keptCapacity, withKnownCapacities } from "../../measure/capacity/saturation.ts";
import { type CapacityTask, runCapacityTask } from "../../measure/capacity/saturation-search.ts";
import { studyRuns } from "../../measure/estimation/single-run.ts";
import { openRunner } from "../../measure/execution/backend.ts";
import type { RunOptions } from "../../measure/planning/options.ts";
import { noticesBeforeRuns } from "../../measure/progress/progress.ts";
import { stopSignal } from "../../measure/progress/stop-signal.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { THREADS } from "../../runs/backend-name.ts";
import { runAll } from "../../runs/executor.ts";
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
    if (task && protocolIndex.has(task.system.protocol)) tasks.set(canonicalJson(task), task);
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

/** Returns the search that a function needs, if any. Its other errors pass through. */
function missingCapacity(build: () => unknown): CapacityTask | undefined {
  const missing: CapacityTask[] = [];
  try {
    withKnownCapacities(build, (task) => missing.push(task));
  } catch (error) {
    if (missing.length === 0) throw error;
  }
  return missing[0];
}

/** Runs searches on the threads that will run the study, and keeps their results. Stops at the first failure. */
async function searchAll(
  tasks: readonly CapacityTask[],
  options: RunOptions,
  signal: AbortSignal | undefined,
  announce: (done: number, total: number) => void,
): Promise<void> {
  const work = { ...studyRuns, name: "runCapacityTask", run: runCapacityTask };
  const job = { work, protocols: [], isShort: tasks.length === 1 };
  const backend = await openRunner("study", { ...options, on: THREADS }, job);
  const failure = new AbortController();
  let done = 0;
  await runAll(backend.executor, work, tasks, {
    signal: signal ? AbortSignal.any([signal, failure.signal]) : failure.signal,
    finished(i, [outcome]) {
      if (outcome.is !== "done") return failure.abort();
      keptCapacity(tasks[i], () => outcome.value);
      announce(++done, tasks.length);
    },
  }).finally(backend.close);
}
