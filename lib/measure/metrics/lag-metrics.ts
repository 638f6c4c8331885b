/** Declares the metrics of how far replicas are behind. */

import { UsageError } from "../../core/errors.ts";
import { largest } from "../../core/general-metrics.ts";
import { average } from "../../core/math/sum.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { Lag } from "../../simulation/timed/replicas/lag-meter.ts";
import { joinedLag } from "../../simulation/timed/replicas/lag-meter.ts";
import { hasOneLog } from "../../simulation/timed/replicas/replica-lag.ts";
import type { Course, MeasuredPoint, Metric, Period } from "./metric.ts";
import { readNode, requireNode, SAMPLED_TIME } from "./metric.ts";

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
  lag.map((part) => (node === undefined ? part : part.byNode[node]));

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

const DELAY = "replicationDelay";
/** With fewer writes, the last one is often the slowest by chance. */
const MIN_WRITES_FOR_COURSE = 20;

function checkOf(name: string): NonNullable<Metric["check"]> {
  return (where, points) => {
    requireLog(where, name, points);
    requireNode(where, name, points);
  };
}

/** Returns the course of the longest delay of each write. */
function courseOfDelays(longest: readonly number[]): Course | undefined {
  if (longest.length < MIN_WRITES_FOR_COURSE) return undefined;
  const middle = Math.floor(longest.length / 2);
  const late = Math.floor((3 * longest.length) / 4);
  const parts = [longest.slice(0, middle), longest.slice(middle, late), longest.slice(late)];
  return { means: parts.map(average), peaks: parts.map(largest), last: longest[longest.length - 1] };
}

function delayMetric(name: string, node: number | undefined): Metric {
  return {
    dimension: "time",
    title: node === undefined ? "replication delay" : `replication delay of node ${node}`,
    meaning:
      "time from a write's commit until a replica has executed it, for each write and replica apart from the node that committed it",
    better: "lower",
    ...SAMPLED_TIME,
    watches: "lag",
    course(period) {
      const { longest = [], lacking = 0 } = period.replication?.[name] ?? {};
      // The later of the writes that never arrive are younger, so their ages would hide the growth.
      return lacking > 0 ? courseOf(partsOf(period, node)) : courseOfDelays(longest);
    },
    censored: ({ replication }) => replication?.[name]?.lacking ?? 0,
    check: checkOf(name),
  };
}

/** Returns the record of a name such as `replicaLag`, `replicaLag.max(node=2)`, or `replicationDelay`. */
export function lagMetric(name: string): Metric | undefined {
  const { stem, node } = readNode(name);
  if (stem === DELAY) return delayMetric(name, node);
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
    check: checkOf(name),
  };
}

export const LAG_METRICS: Readonly<Record<string, Metric>> = Object.fromEntries(
  [DELAY, ...Object.keys(DECLARED)].map((name) => [name, lagMetric(name) as Metric]),
);
