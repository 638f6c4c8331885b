/** Declares the metrics of how far replicas are behind. */
import { UsageError } from "../../core/errors.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { hasOneLog, lagValues, MAX_LAG, MEAN_LAG } from "../../simulation/timed/replica-lag.ts";
import type { MeasuredPoint, Metric } from "./metric.ts";

/** Rejects a lag unless some point has one replicated log, and clients that write to it. */
function requireLog(where: string, name: string, points: readonly MeasuredPoint[]): void {
  const logs = points.filter(({ protocol, system }) =>
    hasOneLog(protocolNamed(protocol), system?.settings ?? {}),
  );
  if (logs.length === 0)
    throw new UsageError(
      `${where}: ${name} needs a system with exactly one replicated log, such as raft or primary-backup, got ${points[0]?.protocol}`,
    );
  if (!logs.some(({ workload }) => hasClients(workload)))
    throw new UsageError(`${where}: ${name} needs clients; without them, nothing is written`);
}

const lagMetric = (name: string, title: string, meaning: string): Metric => ({
  dimension: "time",
  title,
  meaning,
  better: "lower",
  source: "counters",
  watches: "lag",
  of: ({ lag }) => (lag ? lagValues(lag)[name] : Number.NaN),
  check: (where, points) => requireLog(where, name, points),
});

export const LAG_METRICS: Readonly<Record<string, Metric>> = {
  [MEAN_LAG]: lagMetric(
    MEAN_LAG,
    "replica lag",
    "age of the oldest committed write that a running replica has not applied, averaged over time",
  ),
  [MAX_LAG]: lagMetric(MAX_LAG, "maximum replica lag", "highest replica lag in a run"),
};
