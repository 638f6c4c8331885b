/** The metrics that every protocol has. A user's protocol cannot define a metric of the same name. */
import { crossFitted, type Peers, utilizationPeers } from "./math/peers.ts";
import { sum } from "./math/sum.ts";
import type { Dimension } from "./units.ts";

export const DIRECTIONS = ["lower", "higher"] as const;
export type Direction = (typeof DIRECTIONS)[number];

/** The facts that a metric's owner declares. `Metric` in `lib/measure/metrics` completes them. */
export interface MetricInfo {
  readonly dimension: Dimension;
  /** Short label for chart axes and tables. */
  readonly title: string;
  readonly meaning: string;
  /** The direction in which it improves. It decides a target without an operator, and the winner of a crossover. */
  readonly better?: Direction;
  /** True for a fraction of the time, whose confidence interval ends at 1. */
  readonly isUtilization?: true;
  /** True for any other fraction that text and charts show in percent. */
  readonly inPercent?: boolean;
  /** True if it rises with the rate of requests, whatever their latency. */
  readonly followsRate?: true;
  /** True for a fraction of requests that were rejected. A target on it permits rejections. */
  readonly isRejection?: true;
}

type Resource = "cpu" | "egress" | "ingress" | "disk";
type ByNode = Readonly<Record<Resource, readonly number[]>>;

/** The seconds for which each node's resources were busy, at the start, the middle, and the end of a period's requests. */
export interface BusyTimes {
  readonly samples: readonly ByNode[];
  /** The number of those requests. */
  readonly requests: number;
}

/** The counters of a period from which the metrics of every protocol follow. */
export interface GeneralCounters {
  readonly throughput: number;
  /** The fraction of the period for which each node's resource was busy. */
  readonly utilisation: ByNode;
  /** Absent if the period was not sampled in its middle. */
  readonly busyTimes?: BusyTimes;
  /** The same for whichever node was the leader at each time. */
  readonly ofLeader: Readonly<Record<Resource, number>>;
  readonly messages: number;
  readonly issued: number;
}

/** The outcomes of a period's requests. */
export type RequestOutcomes = Readonly<Record<"ok" | "failed" | "unanswered", number>>;

/** Returns the maximum. A large cluster has too many values to spread into `Math.max`. */
export const largest = (values: readonly number[]): number =>
  values.reduce((most, value) => Math.max(most, value), Number.NEGATIVE_INFINITY);

const BUSY = { dimension: "one", better: "lower", isUtilization: true, followsRate: true } as const;

/** Divides each node's utilization between the halves of a period. Without samples, the first half gets all of it. */
function halvesOf({ utilisation, busyTimes }: GeneralCounters, resource: Resource): [number[], number[]] {
  const [start, middle, end] = busyTimes?.samples.map((sample) => sample[resource]) ?? [];
  const second = utilisation[resource].map((whole, node) => {
    const late = busyTimes ? (end[node] - middle[node]) / (end[node] - start[node]) : 0;
    return whole - whole * (1 - Math.min(1, Math.max(0, late || 0)));
  });
  // Subtracting twice makes the halves add up to the whole without a rounding error.
  return [utilisation[resource].map((whole, node) => whole - second[node]), second];
}

/** Describes the utilization of the busiest node. The plain maximum over many equal nodes would be too high. */
const ofBusiestNode = (resource: Resource) => ({
  of: (period: GeneralCounters): number =>
    period.busyTimes
      ? sum(crossFitted(...halvesOf(period, resource), period.busyTimes.requests))
      : largest(period.utilisation[resource]),
  peers: (period: GeneralCounters): Peers =>
    utilizationPeers(...halvesOf(period, resource), String, period.busyTimes?.requests ?? 0),
});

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

/** Metrics that follow from the counters of a period. */
export const SCALARS = {
  throughput: {
    dimension: "rate",
    title: "throughput",
    better: "higher",
    meaning: "successful operations per second, starting at the first measured operation",
    of: ({ throughput }) => throughput,
  },
  cpuUtilisation: {
    ...BUSY,
    title: "CPU utilization of the leader",
    meaning: "fraction of the measured time that the CPU of the leader was busy",
    of: ({ ofLeader }) => ofLeader.cpu,
  },
  cpuUtilisationMax: {
    ...BUSY,
    title: "highest CPU utilization",
    meaning: "CPU utilization of the busiest node",
    ...ofBusiestNode("cpu"),
  },
  egressUtilisation: {
    ...BUSY,
    title: "egress utilization of the leader",
    meaning: "fraction of the measured time that the egress link of the leader was busy",
    of: ({ ofLeader }) => ofLeader.egress,
  },
  egressUtilisationMax: {
    ...BUSY,
    title: "highest egress utilization",
    meaning: "egress link utilization of the busiest node",
    ...ofBusiestNode("egress"),
  },
  diskUtilisation: {
    ...BUSY,
    title: "disk utilization of the leader",
    meaning: "fraction of the measured time that the disk of the leader was busy",
    of: ({ ofLeader }) => ofLeader.disk,
  },
  diskUtilisationMax: {
    ...BUSY,
    title: "highest disk utilization",
    meaning: "disk utilization of the busiest node",
    ...ofBusiestNode("disk"),
  },
  messagesPerOperation: {
    dimension: "one",
    title: "messages per operation",
    better: "lower",
    meaning: "messages sent between nodes in the whole run, per operation issued",
    of: ({ messages, issued }) => messages / issued,
  },
} as const satisfies Readonly<
  Record<string, MetricInfo & { of(period: GeneralCounters): number; peers?(period: GeneralCounters): Peers }>
>;

/** Fractions of requests that did not succeed. Latencies exclude these requests. */
export const SHARES = {
  unansweredShare: {
    dimension: "one",
    title: "requests without a reply",
    better: "lower",
    meaning: "fraction of measured requests that had no reply when the client gave up or the run ended",
    events: ({ unanswered }) => unanswered,
  },
  failedShare: {
    dimension: "one",
    title: "requests rejected or aborted",
    better: "lower",
    meaning: "fraction of measured requests that were rejected or aborted, and so had no effect",
    isRejection: true,
    events: ({ failed }) => failed,
  },
} as const satisfies Readonly<Record<string, MetricInfo & { events(outcomes: RequestOutcomes): number }>>;

/** Names of the metrics that all protocols have. */
export const GENERAL_NAMES: readonly string[] = Object.keys({ ...LATENCIES, ...SCALARS, ...SHARES });

/** Name and title of the commit latency for protocols that commit nothing, such as a queue. */
export const RESPONSE_TIME = { name: "responseTime", title: "response time" } as const;
