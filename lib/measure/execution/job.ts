/** Runs one task with many seeds in parallel. The election, availability, and queue runners build on this. */

import { UsageError } from "../../core/errors.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { mapLocations } from "../../protocols/handler-error.ts";
import { inThisThread } from "../../runs/executor.ts";
import { runInParts } from "../../runs/run-in-parts.ts";
import { errorOf, type Task, valueIn, type Work } from "../../runs/task.ts";
import type { JobOptions } from "../planning/job-options.ts";
import { forecast, type Watch } from "../progress/forecast.ts";
import { runCounter } from "../progress/progress.ts";
import { stopSignal } from "../progress/stop-signal.ts";
import { openRunner } from "./backend.ts";

/** Metadata about a job, for the provenance of its result. */
export interface JobFacts {
  readonly seed: number;
  readonly workers: number;
  readonly started: Date;
  readonly ended: Date;
}

/** Returns the metadata of a job that ran on the current thread and ends now. */
export const localJobFacts = (started: Date): Omit<JobFacts, "seed"> => ({
  workers: 1,
  started,
  ended: new Date(),
});

/** The value of each run, in seed order, with the job's metadata. */
export interface JobRuns<Value> extends Pick<JobFacts, "workers" | "started" | "ended"> {
  readonly values: readonly Value[];
}

/** A task, optionally with the simulated system and the source code of a user-defined protocol. */
type JobTask = Task & { readonly system?: SystemSpec; readonly code?: string };

/**
 * Runs a task once per seed, on the backend that the options select.
 *
 * @param variant the protocol's name if it was passed as an object, which cannot be sent to other threads;
 *   null if workers can look it up by name
 * @param watch the forecast of a larger job, if this task is part of one
 * @throws the error of the lowest-numbered run that failed, or the signal's reason if the job is aborted
 */
export async function runJob<G extends JobTask, Value>(
  work: Work<G, Value>,
  task: G,
  options: JobOptions,
  variant: string | null = null,
  watch?: Watch,
): Promise<JobRuns<Value>> {
  const started = new Date();
  const { where } = work;
  const { warn = console.error } = options;
  if (variant !== null && options.journal !== undefined)
    throw new UsageError(
      `${where}: the journal option needs a protocol that is given by name, got a variant of ${variant}`,
    );
  if (variant !== null)
    warn(`${where}: ${variant} runs on a single thread because it was passed as an object, not by name`);
  const protocols = task.system === undefined || variant !== null ? [] : [task.system.protocol];
  const job = { work, protocols, isShort: false, executor: variant === null ? null : inThisThread };
  const backend = await openRunner(where, options, job);
  const code = backend.codes.get(protocols[0]);
  const given = code === undefined ? task : { ...task, code: code.text };
  const counter = runCounter(where, task.seeds.length, options);
  const settings = { minReplications: task.seeds.length, maxReplications: task.seeds.length };
  const executor =
    watch?.(backend.executor) ??
    forecast(backend.executor, { name: where, announce: counter.announce, settings }).executor;
  try {
    const outcomes = await runInParts(executor, work, given, {
      signal: stopSignal(options.signal),
      finished: counter.finished,
    });
    const values = outcomes.map((outcome, run) => {
      if (outcome.is !== "error" || code === undefined) return valueIn(outcome);
      const suffix = ` (run ${run}, seed ${task.seeds[run]})`;
      throw errorOf({ name: outcome.name, message: mapLocations(outcome, code) }, suffix);
    });
    return { values, workers: backend.executor.workers, started, ended: new Date() };
  } finally {
    counter.end();
    await backend.close();
  }
}
