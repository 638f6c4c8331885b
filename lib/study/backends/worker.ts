/** Entry point for the worker threads that execute a study's runs, and the probes that derive its formulas. */
import { runTask } from "../../measure/estimation/single-run.ts";
import type { StudyTask, TaskResult } from "../../measure/estimation/task.ts";
import { expectLongRuns } from "../../runs/long-runs.ts";

export { runProbeTask } from "../../analyses/derive/probe-task.ts";
export { runCapacityTask } from "../../measure/capacity/saturation-search.ts";
export { runTrialsTask } from "../../measure/estimation/transport-trials.ts";
export { runTask };

/** Variant of `runTask` for a thread that will simulate many operations. */
export function runLongTask(task: StudyTask): TaskResult {
  expectLongRuns();
  return runTask(task);
}
