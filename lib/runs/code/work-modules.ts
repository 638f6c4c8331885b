/** The worker entry modules, which threads and remote workers load and which the built package bundles. */
export const WORK_MODULES = [
  "lib/study/backends/worker",
  "lib/fuzzing/campaign-part",
  "lib/analyses/experiments/election-run",
  "lib/analyses/experiments/availability-run",
  "lib/analyses/experiments/partition-run",
  "lib/analyses/experiments/queue-task",
  "lib/analyses/day/task",
  "lib/analyses/experiments/storage-task",
  "lib/evidence/published/benchmarked-raft",
  "lib/evidence/published/elections",
  "lib/evidence/published/supermarket-simulation",
] as const;
