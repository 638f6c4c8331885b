/** Runs one long probe of a derivation on a worker. */

import { SATURATED_JOB } from "../../derive/terms/load.ts";
import { type Job, type JobResult, type PackedJob, runJob } from "../../derive/trace/jobs.ts";
import { TAIL_JOB } from "../../derive/trace/tail-probes.ts";
import { CYCLE_JOB, LATENCY_JOB, USERS_JOB } from "../../derive/trace/under-load.ts";
import { outcomeOfTask, protocolOf, type SystemTask } from "../../measure/estimation/protocol-run.ts";
import { withProtocols } from "../../protocols/registry.ts";
import { loadProtocol } from "../../runs/code/load-protocol.ts";
import { useUsualFlags } from "../../runs/long-runs.ts";
import type { Outcomes } from "../../runs/task.ts";
import { SCREEN_JOB } from "./screen-job.ts";

export interface ProbeTask extends SystemTask {
  readonly job: PackedJob;
}

const JOBS: ReadonlyMap<string, Job<never, unknown>> = new Map(
  [CYCLE_JOB, LATENCY_JOB, SATURATED_JOB, SCREEN_JOB, TAIL_JOB, USERS_JOB].map((job) => [job.name, job]),
);

export function runProbeTask(task: ProbeTask): Outcomes<JobResult> {
  useUsualFlags();
  const job = JOBS.get(task.job.name) as Job<never, unknown>;
  const run = (): JobResult => runJob(job, protocolOf(task), task.job);
  // Probes build systems, and so look the protocol up by its name.
  const { code } = task;
  return [outcomeOfTask(task, () => (code === undefined ? run() : withProtocols([loadProtocol(code)], run)))];
}
