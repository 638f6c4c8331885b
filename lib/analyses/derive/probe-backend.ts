/** Gives a derivation the backend of its study. */
import type { JobBackend, JobResult } from "../../derive/trace/jobs.ts";
import { studyRuns } from "../../measure/estimation/single-run.ts";
import { openRunner } from "../../measure/execution/backend.ts";
import type { JobOptions } from "../../measure/planning/job-options.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { runRetrying } from "../../runs/executor.ts";
import { valueIn, type Work } from "../../runs/task.ts";
import { type ProbeTask, runProbeTask } from "./probe-task.ts";

const PROBES: Work<ProbeTask, JobResult> = { ...studyRuns, name: "runProbeTask", run: runProbeTask };

/** Opens the backend that the options select, for as long as `derive` runs. A journal does not keep probes. */
export async function withProbeBackend<Result>(
  where: string,
  protocols: readonly string[],
  { workers, on, signal }: Pick<JobOptions, "workers" | "on" | "signal">,
  derive: (backend: JobBackend) => Promise<Result>,
): Promise<Result> {
  const { executor, codes, close } = await openRunner(
    where,
    // The study's own runs give the warnings.
    { ...(workers !== undefined && { workers }), ...(on !== undefined && { on }), warn() {} },
    { work: PROBES, protocols, isShort: protocols.some((name) => !protocolIndex.has(name)) },
  );
  try {
    return await derive({
      get workers() {
        return executor.workers;
      },
      async run(job) {
        const { system, seed } = job.subject;
        const code = codes.get(system.protocol)?.text;
        const task = { kind: "probe", point: job.name, first: 0, seeds: [seed], system, job };
        const [outcome] = await runRetrying(executor, PROBES, { ...task, ...(code && { code }) }, signal);
        return valueIn(outcome);
      },
    });
  } finally {
    await close();
  }
}
