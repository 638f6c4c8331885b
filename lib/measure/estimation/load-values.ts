/** Computes the metrics of load for a run, or for one of its batches. */
import { sum } from "../../core/math/sum.ts";
import type { Demand } from "../../simulation/capacity.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import type { Batch } from "../../simulation/timed/batches.ts";
import { crossFitted } from "../../simulation/timed/load-watch.ts";
import type { TrafficCounts } from "../../simulation/timed/network/traffic.ts";
import { isLag, lagValues } from "../../simulation/timed/replica-lag.ts";
import { type TrafficMetric, trafficMetric, UTILIZATION } from "../metrics/load-metrics.ts";
import { unsampledUse } from "../planning/offered-load.ts";

type Run = Pick<Batch, "load" | "utilisation" | "traffic" | "lag" | "throughput"> & {
  readonly unsampled: readonly Demand[];
};

/** Returns the maximum. A large cluster has too many values to spread into `Math.max`. */
export const largest = (values: readonly number[]): number =>
  values.reduce((most, value) => Math.max(most, value), Number.NEGATIVE_INFINITY);

/** A run whose requests span no time has no samples of its resources, so only its CPUs and links count. */
const utilizationOf = ({ load, utilisation: { cpu, egress, ingress }, throughput, unsampled }: Run): number =>
  Math.max(
    (load && load.to > load.from ? load.busiest : null) ??
      Math.min(1, largest([...cpu, ...egress, ...ingress])),
    ...unsampled.map((demand) => unsampledUse(demand, throughput, load) || 0),
  );

function amountOf(
  halves: readonly TrafficCounts[],
  { unit, scope, node }: TrafficMetric,
  nodes: number,
): number {
  const direction = scope === "total" ? "sent" : scope === "site" ? "crossed" : scope;
  const parts = halves.map((half) => half[direction][unit]);
  if (scope === "total" || scope === "site") return sum(parts.map(sum));
  if (node !== undefined) return node < nodes ? sum(parts.map((part) => part[node])) : Number.NaN;
  const [first, second] = parts.map((part) => part.slice(0, nodes));
  const requests = sum(halves.map((half) => half.requests));
  return second === undefined ? largest(first) : sum(crossFitted(first, second, requests));
}

function trafficOf({ traffic = [], utilisation }: Run, metric: TrafficMetric): number {
  const divisor = sum(traffic.map((half) => half[metric.per]));
  if (!(divisor > 0)) return Number.NaN;
  const value = amountOf(traffic, metric, utilisation.cpu.length) / divisor;
  return metric.dimension === "bandwidth" ? 8 * value : value;
}

/** Lists the metrics that a run has without a request: the utilization, which its samples already hold. Processes report their own. */
export const usualLoad = ({ measures = {}, profile }: AnyProtocol, { load }: Pick<Run, "load">): string[] =>
  load && profile === undefined && !(UTILIZATION in measures) ? [UTILIZATION] : [];

/** Returns the value of each metric. It is NaN for one per request if no request ended, and for the lag without a log. */
export const loadValues = (names: readonly string[], run: Run): Record<string, number> =>
  Object.fromEntries(
    names.map((name) => {
      if (isLag(name)) return [name, run.lag ? lagValues(run.lag)[name] : Number.NaN];
      const metric = trafficMetric(name);
      return [name, metric === undefined ? utilizationOf(run) : trafficOf(run, metric)];
    }),
  );
