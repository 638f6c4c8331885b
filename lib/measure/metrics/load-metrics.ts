/**
 * Declares the metrics of load, which are measured on request: the utilization of the busiest resource, the traffic, and
 * the replica lag. A protocol's or a user's own metric of the same name takes precedence.
 */
import type { MetricInfo } from "../../core/general-metrics.ts";
import { MAX_LAG, MEAN_LAG } from "../../simulation/timed/replica-lag.ts";

export const UTILIZATION = "utilization";

/** A count of traffic. */
export interface TrafficMetric extends MetricInfo {
  readonly unit: "bytes" | "messages";
  readonly per: "seconds" | "requests";
  readonly scope: "total" | "site" | "sent" | "received";
  /** The node of `sent` or `received`. Without it, the metric is that of the busiest node. */
  readonly node?: number;
}

const QUANTITIES = {
  DataRate: {
    unit: "bytes",
    per: "seconds",
    dimension: "bandwidth",
    title: "data rate",
    what: "bits per second",
  },
  BytesPerOperation: {
    unit: "bytes",
    per: "requests",
    dimension: "size",
    title: "bytes per operation",
    what: "bytes per request",
  },
  MessageRate: {
    unit: "messages",
    per: "seconds",
    dimension: "rate",
    title: "message rate",
    what: "messages per second",
  },
  MessagesPerOperation: {
    unit: "messages",
    per: "requests",
    dimension: "one",
    title: "messages per operation",
    what: "messages per request",
  },
} as const;

/** The words after a quantity in its title, and in its meaning. */
const SCOPES = {
  total: ["", "that nodes and remote clients send over the network"],
  site: [" between sites", "that are sent from one site to another"],
  sent: [" sent by the busiest node", "that the busiest node sends, or one node, as with (node=2)"],
  received: [
    " received by the busiest node",
    "that the busiest node receives, or one node, as with (node=2)",
  ],
} as const;

/** The totals whose names have no prefix. `messageRate` is a setting, and `messagesPerOperation` counts the whole run. */
const SHORT_NAMES: Readonly<Record<string, string>> = {
  totalDataRate: "dataRate",
  totalBytesPerOperation: "bytesPerOperation",
};

const TRAFFIC: Readonly<Record<string, TrafficMetric>> = Object.fromEntries(
  Object.entries(SCOPES).flatMap(([scope, [after, meaning]]) =>
    Object.entries(QUANTITIES).map(([quantity, { what, title, ...own }]) => [
      SHORT_NAMES[scope + quantity] ?? scope + quantity,
      {
        ...own,
        scope: scope as TrafficMetric["scope"],
        title: title + after,
        better: "lower",
        meaning: `${what} ${meaning}`,
      },
    ]),
  ),
);

export const LOAD_METRICS: Readonly<Record<string, MetricInfo>> = {
  [UTILIZATION]: {
    dimension: "one",
    title: "utilization of the busiest resource",
    better: "lower",
    meaning:
      "fraction of the measured time that the busiest CPU, link, disk, or resource of the protocol was busy",
  },
  ...TRAFFIC,
  [MEAN_LAG]: {
    dimension: "time",
    title: "replica lag",
    better: "lower",
    meaning: "age of the oldest committed write that a running replica has not applied, averaged over time",
  },
  [MAX_LAG]: {
    dimension: "time",
    title: "maximum replica lag",
    better: "lower",
    meaning: "highest replica lag in a run",
  },
};

/** Reads a name such as `dataRate` or `sentDataRate(node=2)`. */
export function trafficMetric(name: string): TrafficMetric | undefined {
  const [, stem = "", node] = /^(\w+)(?:\(node=(\d+)\))?$/.exec(name) ?? [];
  const whole = Object.hasOwn(TRAFFIC, stem) ? TRAFFIC[stem] : undefined;
  if (whole === undefined || node === undefined) return whole;
  if (whole.scope !== "sent" && whole.scope !== "received") return undefined;
  return { ...whole, node: Number(node), title: whole.title.replace("the busiest node", `node ${node}`) };
}

export const loadInfo = (name: string): MetricInfo | undefined =>
  Object.hasOwn(LOAD_METRICS, name) ? LOAD_METRICS[name] : trafficMetric(name);
