/**
 * Weights the runs of a point, so that a rate is total requests over total time, and a mean covers all requests.
 *
 * A plain mean of the runs' rates would count a short, lucky run as much as a long, disturbed one.
 */
import { sum } from "../../core/math/sum.ts";
import { Moments } from "../../statistics/moments.ts";
import type { LatencyName, ScalarName } from "../metrics/metrics.ts";
import type { RunSummary } from "./task.ts";

/**
 * Weights are left out if they move the mean by less than this fraction of itself and of its standard error. Such a
 * change is lost in the confidence interval, and seeded results stay as they were.
 */
const NEGLIGIBLE = { ofMean: 0.01, ofError: 0.5 };
const ROUNDING = 1e-9;

/**
 * Returns one value per run, such that their mean is the weighted mean, and their variance is that of this ratio
 * by the delta method.
 */
export function weighted(values: readonly number[], weights: readonly number[]): readonly number[] {
  const total = sum(weights);
  const ratio = sum(values.map((value, i) => value * weights[i])) / total;
  if (!Number.isFinite(ratio) || values.length < 2) return values;
  const { mean, variance } = Moments.of(values);
  const error = Math.sqrt(variance / values.length) + ROUNDING * Math.abs(mean);
  const least = Math.min(NEGLIGIBLE.ofMean * Math.abs(mean), NEGLIGIBLE.ofError * error);
  if (!(Math.abs(ratio - mean) > least)) return values;
  return values.map((value, i) => ratio + ((value - ratio) * weights[i] * values.length) / total);
}

/** Returns the runs' mean latencies, weighted by their numbers of successful requests. */
export function latencyValues(runs: readonly RunSummary[], name: LatencyName): readonly number[] {
  const moments = runs.map(({ latencies }) => latencies[name].moments);
  return weighted(
    moments.map(({ mean }) => mean),
    moments.map(({ count }) => count),
  );
}

/** Returns the runs' throughputs or utilizations, weighted by their measured times. */
export function scalarValues(runs: readonly RunSummary[], name: ScalarName): readonly number[] {
  const values = runs.map(({ scalars }) => scalars[name]);
  if (name === "messagesPerOperation") return values;
  return weighted(
    values,
    runs.map(({ ok, scalars }) => ok / scalars.throughput),
  );
}

/** Returns the runs' values of a protocol's metric. A metric that is observed per event is weighted by the events. */
export const ownValues = (runs: readonly RunSummary[], name: string): readonly number[] =>
  weighted(
    runs.map(({ own }) => own[name]),
    runs.map(({ observed }) => observed?.[name]?.moments.count ?? 1),
  );
