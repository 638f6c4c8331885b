/**
 * Declares the metrics of load, which are measured on request: the utilization of the busiest resource, the traffic, and
 * the replica lag. Any name of the user's takes precedence over them.
 */
import { largest } from "../../core/general-metrics.ts";
import type { Peers } from "../../core/math/peers.ts";
import { crossFitted, peersAmong, utilizationPeers } from "../../core/math/peers.ts";
import { sum } from "../../core/math/sum.ts";
import { unsampledUse } from "../planning/offered-load.ts";
import { LAG_METRICS, lagMetric } from "./lag-metrics.ts";
import { type Metric, type Period, requireClients } from "./metric.ts";
import { membersIn, type NodeSet, nodeSetTitle, readNodeSet, requireNodeSet } from "./node-sets.ts";

export const UTILIZATION = "utilization";

/** A count of traffic. */
export interface TrafficCount {
  readonly unit: "bytes" | "messages";
  readonly per: "seconds" | "requests";
  readonly scope: keyof typeof SCOPES;
  /** For `sent` or `received`, the nodes whose busiest one counts. */
  readonly nodes: NodeSet;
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
  sent: [" sent by the busiest node", "that the busiest node sends, or that of (role=leader) or (node=2)"],
  received: [
    " received by the busiest node",
    "that the busiest node receives, or that of (role=leader) or (node=2)",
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

/** Returns the counters that describe a set of nodes. Those of a role follow it from node to node. */
function countersOf({ role }: NodeSet, period: Period): Period {
  const { byRole, load } = period;
  if (role === undefined || byRole === undefined) return period;
  const { utilisation, byNode, traffic } = byRole;
  return { ...period, utilisation, load: load && { ...load, byNode }, ...(traffic && { traffic }) };
}

/** Returns the utilizations of some nodes in each half of a period. Without samples, only CPUs and links count. */
function halvesOf({ load, utilisation }: Period, members: readonly number[]): [number[], number[]] {
  const { cpu, egress, ingress } = utilisation;
  const sampled = load && load.to > load.from ? load.byNode : undefined;
  const half = (part: "first" | "second"): number[] =>
    members.map((node) =>
      sampled
        ? (sampled[part][node] ?? 0)
        : Math.min(1, Math.max(cpu[node], egress[node], ingress[node])) / 2,
    );
  return [half("first"), half("second")];
}

/** Declares the utilization of one node, or of the busiest node of a role. */
function nodeUtilization(name: string, nodes: NodeSet): Metric {
  const requestsIn = ({ load }: Period): number => load?.byNode?.requests ?? 0;
  const declared = ({ unsampled, throughput, load }: Period): number =>
    Math.max(
      0,
      ...unsampled.map(
        (one) => (one.role && one.role === nodes.role && unsampledUse(one, throughput, load)) || 0,
      ),
    );
  return {
    ...LOAD_METRICS[UTILIZATION],
    title: `utilization of ${nodeSetTitle(nodes)}`,
    meaning: `fraction of the measured time that the busiest resource of ${nodeSetTitle(nodes)} was busy`,
    of(period) {
      const members = membersIn(nodes, period);
      if (members.length === 0) return Number.NaN;
      return Math.max(
        declared(period),
        sum(crossFitted(...halvesOf(countersOf(nodes, period), members), requestsIn(period))),
      );
    },
    peers(period) {
      const members = membersIn(nodes, period);
      if (members.length < 2 || declared(period) > 0) return undefined;
      return utilizationPeers(
        ...halvesOf(countersOf(nodes, period), members),
        (i) => String(members[i]),
        requestsIn(period),
      );
    },
    check: (where, points) => requireNodeSet(where, name, points),
  };
}

/** Returns the amounts of each half of a period, by node. A total also has those of the clients. */
const amountsOf = (period: Period, { unit, scope, nodes }: TrafficCount): (readonly number[])[] =>
  (countersOf(nodes, period).traffic ?? []).map(
    (half) => half[scope === "total" ? "sent" : scope === "site" ? "crossed" : scope][unit],
  );

function amountOf(period: Period, count: TrafficCount): number {
  const { scope } = count;
  const parts = amountsOf(period, count);
  if (scope === "total" || scope === "site") return sum(parts.map(sum));
  const members = membersIn(count.nodes, period);
  if (members.length === 0) return Number.NaN;
  const [first, second] = parts.map((part) => members.map((node) => part[node]));
  const requests = sum((period.traffic ?? []).map((half) => half.requests));
  return second === undefined ? largest(first) : sum(crossFitted(first, second, requests));
}

/** Converts an amount to bits or messages per second, or to bytes or messages per request. The latter need a request that ended. */
function scaled(amount: number, { traffic = [] }: Period, { unit, per }: TrafficCount): number {
  const divisor = sum(traffic.map((half) => half[per]));
  if (!(divisor > 0)) return Number.NaN;
  return unit === "bytes" && per === "seconds" ? 8 * (amount / divisor) : amount / divisor;
}

/** A period without halves gives its whole amount to the first. */
function trafficPeers(period: Period, count: TrafficCount): Peers {
  const factor = scaled(1, period, count) || 0;
  const members = membersIn(count.nodes, period);
  const [first = [], second] = amountsOf(period, count).map((part) =>
    members.map((node) => factor * part[node]),
  );
  return peersAmong(first, second ?? first.map(() => 0), (i) => String(members[i]));
}

function trafficMetric(name: string, scope: keyof typeof SCOPES, quantity: keyof typeof QUANTITIES): Metric {
  const { unit, per, dimension, title, what } = QUANTITIES[quantity];
  const [after, meaning] = SCOPES[scope];
  const nodes = readNodeSet(name);
  const count = { unit, per, scope, nodes };
  const isOfBusiest = nodes.node === undefined && (scope === "sent" || scope === "received");
  return {
    dimension,
    title: title + after.replace("the busiest node", nodeSetTitle(nodes)),
    meaning: `${what} ${meaning}`,
    better: "lower",
    ...(per === "seconds" && { followsRate: true }),
    source: "counters",
    watches: "traffic",
    of: (period) => (period.traffic ? scaled(amountOf(period, count), period, count) : Number.NaN),
    ...(isOfBusiest && { peers: (period: Period) => trafficPeers(period, count) }),
    check(where, points) {
      if (per === "requests") requireClients(where, name, points);
      requireNodeSet(where, name, points);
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
      "fraction of the measured time that the busiest CPU, link, disk, or resource of the protocol was busy, or that of (role=leader) or (node=2)",
    better: "lower",
    isUtilization: true,
    followsRate: true,
    source: "counters",
    watches: "resources",
    of: utilizationOf,
    // A declared resource is known without a choice.
    peers: (period) => (utilizationOf(period) === period.load?.busiest ? period.load.peers : undefined),
  },
  ...Object.fromEntries([...TRAFFIC].map(([name, parts]) => [name, trafficMetric(name, ...parts)])),
  ...LAG_METRICS,
};

/** Describes the traffic of nodes that a name such as `sentDataRate(role=relay)` counts, if it counts any. */
export function trafficOfNodes(name: string): TrafficCount | undefined {
  const nodes = readNodeSet(name);
  const [scope, quantity] = TRAFFIC.get(nodes.stem) ?? [];
  if (quantity === undefined || (scope !== "sent" && scope !== "received")) return undefined;
  return { unit: QUANTITIES[quantity].unit, per: QUANTITIES[quantity].per, scope, nodes };
}

/** Returns the record of a name such as `dataRate` or `utilization(role=relay)`, whether or not the user has taken that name. */
export function loadInfo(name: string): Metric | undefined {
  if (Object.hasOwn(LOAD_METRICS, name)) return LOAD_METRICS[name];
  const nodes = readNodeSet(name);
  if (nodes.stem === UTILIZATION) return nodeUtilization(name, nodes);
  const parts = TRAFFIC.get(nodes.stem);
  return parts && trafficOfNodes(name) ? trafficMetric(name, ...parts) : lagMetric(name);
}
