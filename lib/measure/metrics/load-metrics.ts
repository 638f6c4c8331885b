/**
 * Declares the metrics of load, which are measured on request: the utilization of the busiest resource, the traffic, and
 * the replica lag. Any name of the user's takes precedence over them.
 */
import { largest } from "../../core/general-metrics.ts";
import { sum } from "../../core/math/sum.ts";
import { crossFitted } from "../../simulation/timed/load-watch.ts";
import type { TrafficCounts } from "../../simulation/timed/network/traffic.ts";
import { unsampledUse } from "../planning/offered-load.ts";
import { LAG_METRICS } from "./lag-metrics.ts";
import { type Metric, type Period, readNode, requireClients, requireNode } from "./metric.ts";

export const UTILIZATION = "utilization";

/** A count of traffic. */
interface TrafficCount {
  readonly unit: "bytes" | "messages";
  readonly per: "seconds" | "requests";
  readonly scope: keyof typeof SCOPES;
  /** The node of `sent` or `received`. Without it, the count is that of the busiest node. */
  readonly node?: number | undefined;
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

/** A run whose requests span no time has no samples of its resources, so only its CPUs and links count. */
function utilizationOf({
  load,
  utilisation: { cpu, egress, ingress },
  throughput,
  unsampled,
}: Period): number {
  const sampled = load && load.to > load.from ? load.busiest : undefined;
  return Math.max(
    sampled ?? Math.min(1, largest([...cpu, ...egress, ...ingress])),
    ...unsampled.map((demand) => unsampledUse(demand, throughput, load) || 0),
  );
}

function amountOf(
  halves: readonly TrafficCounts[],
  { unit, scope, node }: TrafficCount,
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

/** Returns bits or messages per second, or bytes or messages per request. It is NaN for the latter if no request ended. */
function trafficOf({ traffic = [], utilisation }: Period, count: TrafficCount): number {
  const divisor = sum(traffic.map((half) => half[count.per]));
  if (!(divisor > 0)) return Number.NaN;
  const value = amountOf(traffic, count, utilisation.cpu.length) / divisor;
  return count.unit === "bytes" && count.per === "seconds" ? 8 * value : value;
}

function trafficMetric(name: string, scope: keyof typeof SCOPES, quantity: keyof typeof QUANTITIES): Metric {
  const { unit, per, dimension, title, what } = QUANTITIES[quantity];
  const [after, meaning] = SCOPES[scope];
  const { node } = readNode(name);
  return {
    dimension,
    title: title + (node === undefined ? after : after.replace("the busiest node", `node ${node}`)),
    meaning: `${what} ${meaning}`,
    better: "lower",
    ...(per === "seconds" && { followsRate: true }),
    source: "counters",
    watches: "traffic",
    of: (period) => trafficOf(period, { unit, per, scope, node }),
    check(where, points) {
      if (per === "requests") requireClients(where, name, points);
      requireNode(where, name, points);
    },
  };
}

/** The scope and the quantity of each count of traffic, by its name. */
const TRAFFIC = new Map(
  (Object.keys(SCOPES) as (keyof typeof SCOPES)[]).flatMap((scope) =>
    (Object.keys(QUANTITIES) as (keyof typeof QUANTITIES)[]).map(
      (quantity) => [SHORT_NAMES[scope + quantity] ?? scope + quantity, [scope, quantity]] as const,
    ),
  ),
);

export const LOAD_METRICS: Readonly<Record<string, Metric>> = {
  [UTILIZATION]: {
    dimension: "one",
    title: "utilization of the busiest resource",
    meaning:
      "fraction of the measured time that the busiest CPU, link, disk, or resource of the protocol was busy",
    better: "lower",
    isUtilization: true,
    followsRate: true,
    source: "counters",
    watches: "resources",
    of: utilizationOf,
  },
  ...Object.fromEntries([...TRAFFIC].map(([name, parts]) => [name, trafficMetric(name, ...parts)])),
  ...LAG_METRICS,
};

/** Returns the record of a name such as `dataRate` or `sentDataRate(node=2)`, whether or not the user has taken that name. */
export function loadInfo(name: string): Metric | undefined {
  if (Object.hasOwn(LOAD_METRICS, name)) return LOAD_METRICS[name];
  const parts = TRAFFIC.get(readNode(name).stem);
  return parts?.[0] === "sent" || parts?.[0] === "received" ? trafficMetric(name, ...parts) : undefined;
}
