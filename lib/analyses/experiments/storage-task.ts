/** Worker entry point for the storage durability simulator. */
import { type DistributionSpec, distributionFrom } from "../../core/distributions.ts";
import { type StorageRun, type StorageTotals, storageRun } from "../../protocols/replication/storage-run.ts";
import { type Outcomes, outcomeOf, runSeeds, type Task, type Work } from "../../runs/task.ts";

/**
 * A batch of runs for one storage system. `seeds` holds run indexes, which select each run's random streams.
 */
export interface StorageTask extends Task {
  readonly group: Omit<StorageRun, "lifetime" | "rebuildTime" | "replication">;
  readonly lifetime: DistributionSpec;
  readonly rebuildTime: DistributionSpec;
}

/** Simulates each run in a task. */
export function runStorageTask(task: StorageTask): Outcomes<StorageTotals> {
  const lifetime = distributionFrom(task.lifetime);
  const rebuildTime = distributionFrom(task.rebuildTime);
  return runSeeds(task, (_, replication) =>
    outcomeOf(() => storageRun({ ...task.group, lifetime, rebuildTime, replication })),
  );
}

export const storageRuns: Work<StorageTask, StorageTotals> = {
  module: "lib/analyses/experiments/storage-task",
  name: "runStorageTask",
  where: "storage",
  run: runStorageTask,
};
