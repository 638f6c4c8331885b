/** Reads which of a sweep's metrics need formulas of their own. */
import type { NodeMetric } from "../../../derive/waits/role-loads.ts";
import { LATENCIES } from "../../../derive/waits/short-forms.ts";
import type { Tail } from "../../../derive/waits/tails.ts";
import { trafficOfNodes, UTILIZATION } from "../../../measure/metrics/load-metrics.ts";
import { isLoad, metricIn, metricInfo, quantileOfLabel } from "../../../measure/metrics/metrics.ts";
import { readNodeSet } from "../../../measure/metrics/node-sets.ts";

/** Describes the percentiles of latencies among some metrics. */
export const tailsAmong = (measures: readonly string[] = []): Tail[] =>
  measures.flatMap((name) => {
    const latency = metricIn(name);
    const p = quantileOfLabel(name.slice(latency.length + 1));
    return LATENCIES.includes(latency) && p !== undefined
      ? { name, p, isAtClient: latency === "clientLatency" }
      : [];
  });

/** Describes the utilizations and the traffic of roles and nodes among some metrics. */
export const nodeMetricsAmong = (measures: readonly string[] = []): NodeMetric[] =>
  measures.flatMap((name) => {
    const { stem, ...nodes } = readNodeSet(name);
    const traffic = trafficOfNodes(name);
    if (stem === name || !isLoad(name) || !(traffic || stem === UTILIZATION)) return [];
    return { name, title: metricInfo(name, []).title, ...nodes, ...(traffic && { traffic }) };
  });
