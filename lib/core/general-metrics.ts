/** The metrics that every protocol has. A user's protocol cannot define a metric of the same name. */
import type { Dimension } from "./units.ts";

export const DIRECTIONS = ["lower", "higher"] as const;
export type Direction = (typeof DIRECTIONS)[number];

/** Description of a metric. */
export interface MetricInfo {
  readonly dimension: Dimension;
  /** Label for chart axes. */
  readonly title: string;
  readonly meaning: string;
  /** The direction in which it improves. Absent if that is unknown, or depends on the question. */
  readonly better?: Direction;
}

/** Latency metrics, which have quantiles as well as a mean. */
export const LATENCIES = {
  commitLatency: {
    dimension: "time",
    title: "commit latency",
    better: "lower",
    meaning:
      "time from a request's arrival at the serving node until that node replies, for successful operations only",
  },
  clientLatency: {
    dimension: "time",
    title: "client latency",
    better: "lower",
    meaning:
      "time from when a client sends a request until it receives the reply, for successful operations only",
  },
} as const satisfies Readonly<Record<string, MetricInfo>>;

/** Metrics with a single value per run. */
export const SCALARS = {
  throughput: {
    dimension: "rate",
    title: "throughput",
    better: "higher",
    meaning: "successful operations per second, starting at the first measured operation",
  },
  cpuUtilisation: {
    dimension: "one",
    title: "CPU utilization of the leader",
    better: "lower",
    meaning: "fraction of the measured time that the CPU of the leader (at the end of the run) was busy",
  },
  cpuUtilisationMax: {
    dimension: "one",
    title: "highest CPU utilization",
    better: "lower",
    meaning: "CPU utilization of the busiest node",
  },
  egressUtilisation: {
    dimension: "one",
    title: "egress utilization of the leader",
    better: "lower",
    meaning:
      "fraction of the measured time that the egress link of the leader (at the end of the run) was busy",
  },
  egressUtilisationMax: {
    dimension: "one",
    title: "highest egress utilization",
    better: "lower",
    meaning: "egress link utilization of the busiest node",
  },
  diskUtilisation: {
    dimension: "one",
    title: "disk utilization of the leader",
    better: "lower",
    meaning: "fraction of the measured time that the disk of the leader (at the end of the run) was busy",
  },
  diskUtilisationMax: {
    dimension: "one",
    title: "highest disk utilization",
    better: "lower",
    meaning: "disk utilization of the busiest node",
  },
  messagesPerOperation: {
    dimension: "one",
    title: "messages per operation",
    better: "lower",
    meaning: "messages sent between nodes in the whole run, per operation issued",
  },
} as const satisfies Readonly<Record<string, MetricInfo>>;

/** Fractions of requests that did not succeed. Latencies exclude these requests. */
export const SHARES = {
  unansweredShare: {
    dimension: "one",
    title: "requests without a reply",
    better: "lower",
    meaning: "fraction of measured requests that had no reply when the client gave up or the run ended",
  },
  failedShare: {
    dimension: "one",
    title: "requests rejected or aborted",
    better: "lower",
    meaning: "fraction of measured requests that were rejected or aborted, and so had no effect",
  },
} as const satisfies Readonly<Record<string, MetricInfo>>;

/** Names of the metrics that all protocols have. */
export const GENERAL_NAMES: readonly string[] = Object.keys({ ...LATENCIES, ...SCALARS, ...SHARES });

/** Name and title of the commit latency for protocols that commit nothing, such as a queue. */
export const RESPONSE_TIME = { name: "responseTime", title: "response time" } as const;
