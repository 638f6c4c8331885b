/**
 * The range of a metric over single runs. A confidence interval describes the mean of many runs, so one
 * measurement often falls outside it. The range shows how far single runs of the same length differ.
 */

import { LATENCY_NAMES, quantileLabel } from "../metrics/metrics.ts";
import { countsOf } from "./estimates.ts";
import type { RunSummary } from "./task.ts";

/** The lowest and the highest value of any run. */
export type RunRange = readonly [low: number, high: number];

const rangeOf = (values: readonly number[]): RunRange => [
  values.reduce((a, b) => Math.min(a, b)),
  values.reduce((a, b) => Math.max(a, b)),
];

/** Returns the range of the throughput and of each latency statistic, by metric, such as `clientLatency.p99`. */
export function runRangesOf(
  summaries: readonly RunSummary[],
  quantiles: readonly number[],
): Record<string, RunRange> {
  const ranges: Record<string, RunRange> = {
    throughput: rangeOf(summaries.map(({ scalars }) => scalars.throughput)),
  };
  for (const name of LATENCY_NAMES) {
    const samples = summaries.map(({ latencies }) => latencies[name]);
    const histograms = samples.map(countsOf);
    ranges[name] = rangeOf(samples.map(({ moments }) => moments.mean));
    for (const p of quantiles)
      ranges[`${name}.${quantileLabel(p)}`] = rangeOf(histograms.map((counts) => counts.quantile(p)));
  }
  return ranges;
}
