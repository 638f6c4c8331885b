/** Worker entry point for the fast queue simulator, which does not simulate messages. */
import { type DistributionSpec, distributionFrom } from "../../core/distributions.ts";
import { type QueueRun, type QueueTotals, queueRun } from "../../protocols/balancing/queue-run.ts";
import { type Outcomes, outcomeOf, runSeeds, type Task, type Work } from "../../runs/task.ts";

/**
 * A batch of runs for one group of queues. `seeds` holds run indexes, which select each run's random streams.
 */
export interface QueueTask extends Task {
  readonly group: Omit<QueueRun, "service" | "replication">;
  readonly service: DistributionSpec;
}

/** Simulates each run in a task. */
export function runQueueTask(task: QueueTask): Outcomes<QueueTotals> {
  const service = distributionFrom(task.service);
  return runSeeds(task, (_, replication) =>
    outcomeOf(() => queueRun({ ...task.group, service, replication })),
  );
}

export const queueRuns: Work<QueueTask, QueueTotals> = {
  module: "lib/analyses/experiments/queue-task",
  name: "runQueueTask",
  where: "queues",
  run: runQueueTask,
};
