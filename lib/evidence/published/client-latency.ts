/** Simulated client latency in milliseconds, for comparison with measurements of real products. */
import { empirical } from "../../core/distributions.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import type { Interval } from "../../statistics/interval.ts";
import { study } from "../../study/study.ts";
import { type ReproduceContext, type RunRange, yieldOrAbort } from "./case.ts";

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

/** With 19 runs, a further run falls inside their range with a probability of 90%. */
const RANGE_RUNS = 19;
/** Longer measurements get no range, which would be narrow and slow to simulate. */
const MAX_RANGE_REQUESTS = 25_000;

/**
 * Returns the range of the mean, median, and p99 in milliseconds, over simulated runs that are as long as a
 * measurement of `requests` requests. Returns undefined for a very long measurement.
 */
export async function runRanges(
  system: SystemSpec,
  load: WorkloadSpec,
  { seed, signal }: Pick<ReproduceContext, "seed" | "signal">,
  requests: number,
): Promise<Readonly<Record<"mean" | "median" | "p99", RunRange>> | undefined> {
  if (requests > MAX_RANGE_REQUESTS) return undefined;
  const runs: number[][] = [];
  for (let i = 0; i < RANGE_RUNS; i++) {
    const { history } = simulateRun(protocolNamed(system.protocol), system, load, {
      seed: seed + i,
      warmUp: Math.ceil(requests / 10),
      operations: requests,
      history: "keep",
    });
    const answered = history.filter(({ measured, outcome }) => measured && outcome === "ok");
    const latency = empirical(answered.map(({ invoked, completed }) => 1000 * (completed - invoked)));
    runs.push([latency.mean, latency.quantile(0.5), latency.quantile(0.99)]);
    await yieldOrAbort(signal);
  }
  const [mean, median, p99] = runs[0].map((_, k): RunRange => {
    const values = runs.map((run) => run[k]);
    return { low: Math.min(...values), high: Math.max(...values), runs: RANGE_RUNS, requests };
  });
  return { mean, median, p99 };
}
