/** Entry point for the worker threads that execute a study's runs. */
import { expectLongRuns } from "../../runs/long-runs.ts";
import { runTask } from "./single-run.ts";
import type { StudyTask, TaskResult } from "./task.ts";

export { runCapacityTask } from "../capacity/saturation-search.ts";
export { runTrialsTask } from "./transport-trials.ts";
export { runTask };

/** Variant of `runTask` for a thread that will simulate many operations. */
export function runLongTask(task: StudyTask): TaskResult {
  expectLongRuns();
  return runTask(task);
}
