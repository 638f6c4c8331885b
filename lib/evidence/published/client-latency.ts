/** Simulated client latency in milliseconds, for comparison with measurements of real products. */
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import type { Interval } from "../../statistics/interval.ts";
import { study } from "../../study/study.ts";
import type { ReproduceContext } from "./case.ts";

type Estimate = Pick<Interval, "mean" | "low" | "high">;

/**
 * Returns the mean, median, and p99 of the client latency, in milliseconds.
 *
 * @throws Error if the system has no steady state
 */
export async function clientLatency(
  system: SystemSpec,
  load: WorkloadSpec,
  { seed, workers, signal }: Pick<ReproduceContext, "seed" | "workers" | "signal">,
  operations: number,
): Promise<Readonly<Record<"mean" | "median" | "p99", Estimate>>> {
  const { rows } = await study({ system, workload: load }).run({
    seed,
    workers,
    signal,
    progress: false,
    precision: 0.02,
    quantiles: [0.5, 0.99],
    operations,
    measure: "clientLatency",
  });
  const found = rows[0].measures.clientLatency;
  if (found === null || found === undefined) throw new Error(`${system.protocol}: no steady state`);
  const inMs = ({ mean, low, high }: Estimate): Estimate => ({
    mean: 1000 * mean,
    low: 1000 * low,
    high: 1000 * high,
  });
  return { mean: inMs(found), median: inMs(found.quantiles.p50), p99: inMs(found.quantiles.p99) };
}
