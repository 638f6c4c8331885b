/**
 * Replaces long probes with hand-made results, so that a test can check the decisions that follow from them.
 */

import type { Interval } from "../../statistics/interval.ts";
import type { Job, JobResult, PackedJob } from "../trace/jobs.ts";
import type { Subject } from "../trace/subject.ts";
import type { Basis } from "./basis.ts";
import type { IdleGaps } from "./idle-gaps.ts";

/**
 * Returns a subject whose probes of one kind get their results from `reply`. Probes without a script fail.
 *
 * @param events the events that each such probe spends
 */
export function withJob<Given extends readonly unknown[], Value>(
  subject: Subject,
  job: Job<Given, Value>,
  reply: (...given: Given) => NoInfer<Value>,
  events = 0,
): Subject {
  const run = async (call: PackedJob): Promise<JobResult> => {
    if (call.name === job.name) return { value: reply(...(call.given as Given)), events };
    if (subject.backend === undefined) throw new Error(`no script for the job ${call.name}`);
    return subject.backend.run(call);
  };
  return { ...subject, backend: { workers: 1, run } };
}

/** A measured mean, with the half-width of its confidence interval as a fraction of it. */
export const measuredMean = (mean: number, noise = 0): Interval =>
  ({ mean, halfWidth: noise * mean }) as Interval;

/** Returns a basis whose probes are slower than its idle latency by `gap` seconds. */
export const withIdleGap = (basis: Basis, gap: number): Basis => ({
  ...basis,
  idleGaps: { at: () => gap } as unknown as IdleGaps,
});
