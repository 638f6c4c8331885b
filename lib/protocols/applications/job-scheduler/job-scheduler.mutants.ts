/** The scheduler of jobs with one rule broken at a time, as Spark's coordinator of outputs once had it. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type JobRules, jobRules, jobScheduler } from "./job-scheduler.ts";

const mutant = (id: string, name: string, source: string, patch: Partial<JobRules>): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  settings: {},
  protocol: erased({ ...jobScheduler, rules: { ...jobRules, ...patch } }),
});

export const jobSchedulerMutants: readonly Mutant[] = [
  mutant("J1", "two-attempts-commit", "Spark, SPARK-4879", { mayCommit: () => true }),
  mutant("J2", "attempt-of-another-stage-accepted", "Spark, SPARK-24589", {
    // Part and stage are not compared: any attempt at the same part of the data will do.
    attemptOf: (open, { task }) => [...open.values()].find(({ task: { number } }) => number === task),
  }),
];
