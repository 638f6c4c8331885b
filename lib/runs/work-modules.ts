/** The worker entry modules, which threads and remote workers load and which the built package bundles. */
export const WORK_MODULES = [
  "lib/study/estimation/worker",
  "lib/campaign/campaign-part",
  "lib/study/special/election-run",
  "lib/study/special/availability-run",
  "lib/study/special/partition-run",
  "lib/study/special/queue-task",
  "lib/study/day/day-task",
  "lib/study/special/storage-task",
  "lib/evidence/policies/replicate",
  "lib/evidence/published/benchmarked-raft",
  "lib/evidence/published/elections",
  "lib/evidence/published/supermarket-simulation",
] as const;
