/** Measures maximum throughput, using enough closed-loop clients to keep the bottleneck busy. */
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Estimate } from "../../measure/estimation/estimates.ts";
import { study } from "../../study/study.ts";
import type { ReproduceContext } from "./case.ts";

const REPLICATIONS = 5;

/** Returns the throughput in operations per second, with its confidence interval across runs. */
export async function saturate(
  system: SystemSpec,
  load: WorkloadSpec,
  operations: number,
  context: ReproduceContext,
): Promise<Estimate> {
  const result = await study({ name: "saturation", system, workload: load }).run({
    seed: context.seed,
    measure: "throughput",
    minRuns: REPLICATIONS,
    maxRuns: REPLICATIONS,
    operations: Math.ceil(operations * context.effort),
    warmUp: { rule: "fixed", operations: Math.ceil(operations / 10) },
    workers: context.workers,
    ...(context.on === undefined ? {} : { on: context.on }),
    signal: context.signal,
    progress: false,
  });
  context.signal.throwIfAborted();
  return result.rows[0].measures.throughput as Estimate;
}
