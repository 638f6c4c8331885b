/** Declares the metrics of how far replicas are behind. */

import { mapValues } from "../../core/collections/records.ts";
import { UsageError } from "../../core/errors.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { Lag } from "../../simulation/timed/lag-meter.ts";
import { joinedLag } from "../../simulation/timed/lag-meter.ts";
import { hasOneLog } from "../../simulation/timed/replica-lag.ts";
import type { Course, MeasuredPoint, Metric, Period } from "./metric.ts";
import { readNode, requireNode } from "./metric.ts";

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

/** Returns the lag of all replicas, or of one, in each part of a period. */
const partsOf = ({ lag = [] }: Period, node: number | undefined): Lag[] =>
  lag.map(({ all, byNode }) => (node === undefined ? all : byNode[node]));

/** A run is sampled after its first half and its third quarter. A run with batches has equal parts. */
function courseOf(parts: readonly Lag[]): Course | undefined {
  if (parts.length < 3) return undefined;
  const middle = Math.floor(parts.length / 2);
  const late = Math.floor((3 * parts.length) / 4);
  const joined = [parts.slice(0, middle), parts.slice(middle, late), parts.slice(late)].map(joinedLag);
  return {
    means: joined.map(({ area, seconds }) => area / seconds || 0),
    peaks: joined.map(({ peak }) => peak),
    last: joined[2].last,
  };
}

interface Declared extends Pick<Metric, "title" | "meaning" | "meanWord"> {
  value(lag: Lag): number;
}

const DECLARED: Readonly<Record<string, Declared>> = {
  replicaLag: {
    title: "replica lag",
    meanWord: "time-averaged",
    meaning:
      "age of the oldest committed write that a running replica has not executed, or 0 if there is none, averaged over time",
    value: ({ area, seconds }) => area / seconds,
  },
  "replicaLag.max": {
    title: "maximum replica lag",
    meaning: "highest replica lag in a run",
    value: ({ peak }) => peak,
  },
};

/** Returns the record of a name such as `replicaLag` or `replicaLag.max(node=2)`. */
export function lagMetric(name: string): Metric | undefined {
  const { stem, node } = readNode(name);
  if (!Object.hasOwn(DECLARED, stem)) return undefined;
  const { title, value, ...declared } = DECLARED[stem];
  return {
    dimension: "time",
    title: node === undefined ? title : `${title} of node ${node}`,
    ...declared,
    better: "lower",
    source: "counters",
    canGrow: true,
    watches: "lag",
    of(period) {
      const lag = joinedLag(partsOf(period, node));
      return lag.seconds > 0 ? value(lag) : Number.NaN;
    },
    course: (period) => courseOf(partsOf(period, node)),
    check(where, points) {
      requireLog(where, name, points);
      requireNode(where, name, points);
    },
  };
}

export const LAG_METRICS = mapValues(DECLARED, (_, name) => lagMetric(name) as Metric);
