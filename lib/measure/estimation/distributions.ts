/** Pools the samples of a point's runs into the distributions that its row keeps. */
import { keysIn } from "../../core/collections/records.ts";
import { type CompactDistribution, compactDistribution } from "../../statistics/compact-distribution.ts";
import { SignedCounts } from "../../statistics/signed-counts.ts";
import { LATENCY_NAMES } from "../metrics/metrics.ts";
import { countsOf, sampleOf } from "./estimates.ts";
import type { LatencySample, RunSummary } from "./task.ts";

function ofSamples(samples: readonly LatencySample[]): CompactDistribution {
  const counts = SignedCounts.merged(samples.map(countsOf));
  const isNarrow = samples.every(({ clusters }) => clusters);
  const clusters = isNarrow ? samples.flatMap((one) => one.clusters ?? []).sort(([a], [b]) => a - b) : [];
  let next = 0;
  let below = 0;
  return compactDistribution(counts.count, (rank) => {
    // Half a rank less keeps rounding from selecting the next value.
    const { low, high } = counts.quantileBounds((rank - 0.5) / counts.count);
    while (next < clusters.length && below < rank - 0.5) below += clusters[next++][1];
    // A whole number, such as a count of retries, is the edge of its bucket that is nearer to 0.
    const edge = low < 0 ? high : low;
    const within = clusters[next - 1]?.[0] ?? (Number.isInteger(edge) ? edge : (low + high) / 2);
    return Math.min(high, Math.max(low, within));
  });
}

/** Returns the distribution of each metric that has samples, and of each result that processes report once per run. */
export function distributionsOf(runs: readonly RunSummary[]): Record<string, CompactDistribution> {
  const all: Record<string, CompactDistribution> = {};
  for (const name of [...LATENCY_NAMES, ...keysIn(runs, "own")]) {
    const samples = runs
      .flatMap((run) => sampleOf(run, name) ?? [])
      .filter(({ moments }) => moments.count > 0);
    const isShared =
      name === "clientLatency" &&
      runs.every(({ latencies }) => latencies.commitLatency === latencies.clientLatency);
    if (samples.length > 0) all[name] = isShared ? all["commitLatency"] : ofSamples(samples);
    else if (runs[0]?.quantities?.[name]?.kind === "result") {
      const values = Float64Array.from(runs, ({ own }) => own[name]).sort((a, b) => a - b);
      if (values.every(Number.isFinite))
        all[name] = compactDistribution(values.length, (rank) => values[rank - 1]);
    }
  }
  return all;
}
