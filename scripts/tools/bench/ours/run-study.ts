/** Shared code for the benchmarks that time a one-point study on the main thread. */
import type { SystemSpec, WorkloadSpec } from "../../../../lib/core/spec/system.ts";
import type { StudyRow } from "../../../../lib/results/row.ts";
import { study } from "../../../../lib/study/study.ts";

/** The minimum number of runs that a study allows. The operations are divided evenly among the runs. */
const REPLICATIONS = 5;

/** Runs a one-point study with a fixed number of operations, and times it from definition to result row. */
export async function runStudy(
  system: SystemSpec,
  workload: WorkloadSpec,
  operations: number,
  seed: number,
  histories = true,
): Promise<{ row: StudyRow; elapsed: number; measured: number }> {
  const begun = performance.now();
  const result = await study({ system, workload }).run({
    seed,
    operations: Math.ceil(operations / REPLICATIONS),
    warmUp: { rule: "fixed", operations: 0 },
    minRuns: REPLICATIONS,
    maxRuns: REPLICATIONS,
    workers: 1,
    histories,
    progress: false,
  });
  const elapsed = (performance.now() - begun) / 1e3;
  const row = result.rows[0];
  return { row, elapsed, measured: row.ended.ok };
}

/** Returns a row's mean commit latency, even if the runs were too short to reach steady state. */
export function latencyOf(row: StudyRow): number {
  return (row.measures.commitLatency ?? row.transient?.commitLatency)?.mean ?? Number.NaN;
}
