/** Mutants of the job scheduler, modeled on past bugs in Spark's output commit coordinator. */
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
    // Matches on the task number alone, so an attempt from another stage is accepted.
    attemptOf: (open, { task }) => [...open.values()].find(({ task: { number } }) => number === task),
  }),
];
