/**
 * A microservice call graph, such as a gateway, backends, a cache, and a database. Each service has its own
 * replicas, with workers, cores, and connection pools.
 *
 * Source: Bronson et al., "Metastable failures in distributed systems", HotOS 2021; Beyer et al., Site
 * Reliability Engineering, 2016, ch. 21–22; Nygard, Release It!, 2007 (pools, timeouts, and circuit
 * breakers); Dean and Barroso, CACM 56(2), 2013.
 *
 * Promises: Every request gets exactly one reply or rejection. A server runs up to `workers` requests at a
 * time, in FIFO order.
 *
 * Assumes: Callers know all replicas of a service and balance across them on the client side. Only timeouts
 * and health checks detect a crash.
 *
 * Leaves out: Connection setup, CPUs shared between services, CPU throttling periods, the replacement of
 * crashed replicas, and cache invalidation by writes.
 *
 * Node 0 is the clients' entry point. It balances their requests, runs the autoscalers, and does no work
 * itself.
 */
import { DomainError } from "../../core/errors.ts";
import type { ServicesInput } from "../../core/services/description.ts";
import { nodesOf, type Service } from "../../core/services/graph.ts";
import { readGraph, readServices } from "../../core/services/read-graph.ts";
import type { ValuesOf } from "../../core/settings/parameters.ts";
import { type Counts, countOf, type OwnMeasure, partOf, perOther } from "../../simulation/custom-metrics.ts";
import type { Context, NodeId, Operation, Protocol, SystemFacts } from "../../simulation/protocol.ts";
import type { UsualSettings } from "../../simulation/shared-settings.ts";
import { scalingTime, type Usage } from "../balancing/scaling-counts.ts";
import { headerBytesSetting } from "../consensus/settings.ts";
import type { PartReply } from "../parts/part.ts";
import { type Own, type SharedDisk, withParts } from "../parts/with-parts.ts";
import { timeSetting } from "../setting-shapes.ts";
import { asBalancer, checksOf } from "./balancer-parts.ts";
import { cacheFills } from "./cache-warm-up.ts";
import { serviceDemands, servicesStay } from "./service-demands.ts";
import { deploymentCounts, graphOf, serviceDeployment } from "./service-deployment.ts";
import { layoutOf } from "./service-layout.ts";
import { ServiceNode } from "./service-node.ts";
import { resourcesOf } from "./service-resources.ts";
import { innerOf, STORES, seatsOf, settingsOfStore, storesAmong } from "./stores.ts";
import { KINDS, type LatencyBreakdown } from "./task.ts";
import { timeByService } from "./time-by-service.ts";

/** Returns the default service graph: a gateway that calls a database running on all remaining nodes. */
function exampleFor({ nodes, longestRtt }: SystemFacts): ServicesInput {
  if (nodes < 3) return { gateway: { steps: [{ work: "1 ms" }] } };
  const timeout = `${Math.max(200, Math.ceil(4000 * longestRtt))} ms` as const;
  return {
    gateway: { workers: 32, steps: [{ work: "1 ms" }, { call: "database", timeout }] },
    database: { servers: nodes - 2, workers: 4, steps: [{ work: "2 ms" }] },
  };
}

const parameters = {
  services: {
    kind: "text",
    default: "",
    meaning:
      "the service graph, as JSON or a .json file, giving each service's replicas (pods), limits, and request steps; a path such as db.replicas=3 changes one value; if empty, a gateway calls a database",
  },
  balancing: {
    kind: "choice",
    choices: ["round-robin", "random", "nearest", "least-connections", "d-choices", "peak-ewma"],
    default: "round-robin",
    meaning:
      "client-side load balancing across a service's servers; \"nearest\" uses round robin within the caller's region if the service has servers there",
  },
  checkInterval: timeSetting(
    "interval between health checks of each service that has several replicas and no healthCheck of its own; 0 disables them",
    0,
  ),
  headerBytes: headerBytesSetting,
} as const;

export type ServicesSettings = ValuesOf<typeof parameters>;
export interface CallMessage {
  readonly kind: "call";
  readonly ticket: number;
  /** The client request that led to this call. */
  readonly operation: Operation;
  /** ID of the call site in the service description. */
  readonly site: number;
  /** Seconds until the caller's deadline, or −1 if it does not propagate one. */
  readonly patience: number;
  /** See `Task.draw` and `Task.round`. */
  readonly draw?: number;
  readonly round?: number;
}
export type ServicesMessage =
  | CallMessage
  /** A call that a store node forwards to the node that can serve it. */
  | { readonly kind: "passedOn"; readonly caller: NodeId; readonly call: Omit<CallMessage, "kind"> }
  /** The reply to a call. `spent` is null if the call failed. */
  | { readonly kind: "returned"; readonly ticket: number; readonly spent: LatencyBreakdown | null }
  /** A health check, and the autoscaler's request for a replica's busy seconds, each with its reply. */
  | { readonly kind: "check" }
  | { readonly kind: "healthy" }
  | { readonly kind: "measure" }
  | ({ readonly kind: "usage" } & Usage)
  /** The replicas of an autoscaled service that may receive calls. */
  | { readonly kind: "readyReplicas"; readonly service: number; readonly ready: readonly number[] }
  | PartReply;
export type ServicesContext = Context<ServicesSettings, ServicesMessage>;

const where = "services";

const servicesOf = (settings: ServicesSettings): readonly Service[] => graphOf(settings).services;

/**
 * Fills in each store's settings, such as timeouts derived from the network. Returns the text unchanged if
 * there are no stores.
 */
function withStores(text: string, facts: SystemFacts): string {
  const stores = storesAmong(readServices(where, text));
  if (stores.length === 0) return text;
  const stated = JSON.parse(text) as Record<string, object>;
  for (const store of stores)
    stated[store.name] = { ...stated[store.name], settings: settingsOfStore(store, facts) };
  return JSON.stringify(stated);
}

/** Traced times already include the network and the handling of messages. */
const TRACED_DEFAULTS = {
  rtt: "0 ms",
  cpuReceive: "0 us",
  cpuSend: "0 us",
  bandwidth: "none",
  payload: "0 B",
};

function defaultsOf({ services: given }: Readonly<Record<string, unknown>>): UsualSettings {
  if (typeof given !== "string" || !/^\s*\{/.test(given)) return { nodes: 3, keys: 1 };
  const { services, rate, isTraced } = readGraph(where, given);
  return {
    nodes: nodesOf(services),
    keys: 1,
    ...(rate === null ? {} : { rate: `${rate} 1/s` }),
    ...(isTraced ? { ...TRACED_DEFAULTS, precision: 0.03 } : {}),
  };
}

const indexAt = (node: NodeId, settings: ServicesSettings): number =>
  layoutOf(graphOf(settings)).indexAt(node);

/** Returns the name of the service that a node belongs to. */
const serviceAt = (node: NodeId, settings: ServicesSettings): string =>
  servicesOf(settings)[indexAt(node, settings)]?.name ?? "clients";

/** Returns the largest value that a function gives for any service, or 0. */
const longest = (settings: ServicesSettings, seconds: (service: Service) => number): number =>
  servicesOf(settings).reduce((most, service) => Math.max(most, seconds(service)), 0);

const shareOfTime = (kind: (typeof KINDS)[number], title: string, meaning: string): OwnMeasure => ({
  dimension: "one",
  title,
  meaning: `fraction of the response time spent ${meaning}`,
  of: (nodes) =>
    countOf(nodes, `${kind}Seconds`) / KINDS.reduce((all, one) => all + countOf(nodes, `${one}Seconds`), 0),
});

/** Sums the latency breakdown over all services, giving seconds for each kind of delay. */
function byKind(parts: readonly number[]): Counts {
  return Object.fromEntries(
    KINDS.map((kind, at) => [
      `${kind}Seconds`,
      parts.reduce((all, one, i) => all + (i % KINDS.length === at ? one : 0), 0),
    ]),
  );
}

const own: Own<typeof parameters, ServiceNode, ServicesMessage, object, unknown> = {
  name: "services",
  commits: false,
  title: "Microservice call graph",
  source: "Bronson et al. 2021; Beyer et al. 2016, ch. 21–22; Nygard 2007",
  promises: "every request gets exactly one reply or rejection; workers serve requests in FIFO order",
  assumes: "callers know all servers; only timeouts and health checks detect a crash",
  leavesOut:
    "connection setup, CPUs shared between services, CPU throttling periods, replacement of crashed replicas, cache invalidation by writes",
  parameters,
  nodeLimit: "fleetNodes",
  defaults: defaultsOf,
  derive(given, facts) {
    const text = given.services === "" ? JSON.stringify(exampleFor(facts)) : given.services;
    return { ...given, services: withStores(text, facts) };
  },
  check(settings, nodes) {
    const needed = nodesOf(servicesOf(settings));
    if (nodes !== needed)
      throw new DomainError(
        `services: nodes must be ${needed} (one for the clients and one per server), got ${nodes}; to change the size, set SERVICE.replicas`,
      );
  },
  fills: (settings, { rate, keys, popularity = { kind: "uniform", keys } }) =>
    cacheFills(graphOf(settings), rate, popularity),
  stay: (settings) => servicesStay(graphOf(settings)),
  demands: (settings, load) =>
    serviceDemands(graphOf(settings), load, (service) => checksOf(service, settings) !== null),
  deployment: serviceDeployment,
  // A replica that is down from the start fails its first check. The backlog needs as long again to drain.
  noticesCrash: (settings) =>
    2 * longest(settings, (service) => checksOf(service, settings)?.checkInterval ?? 0),
  adapts: {
    seconds: (settings) =>
      longest(settings, (one) =>
        one.autoscaler === null ? 0 : scalingTime.seconds(asBalancer(one, 0, settings)),
      ),
    to: () => ({}),
  },
  callsPerRequest: () => 1,
  nodeClass: (node, settings) => `${serviceAt(node, settings)} server`,
  resources: resourcesOf,
  cacheExpiries: (settings) =>
    servicesOf(settings).flatMap(({ allSteps }) =>
      [...allSteps.values()].flatMap((step) => (step.kind === "cache" ? step.expires : [])),
    ),
  cachedEntries: ({ caches }) => [...caches.values()].reduce((entries, { size }) => entries + size, 0),
  answers: "none",
  entry: "any",
  refuses: true,
  durable: { empty: () => ({}), store: () => {} },
  boot: (context, _disk, parts) => new ServiceNode(graphOf(context.settings), context, parts),
  ready: () => true,
  leads: ({ parts }) => parts.some(({ protocol, state }) => protocol.leads?.(state) ?? false),
  request(node, operation, context) {
    if (node.clients === null) context.refuse(operation, 0);
    else node.admit(node.clients.taskOf(operation, context), context);
  },
  timers: {
    worked: (node, context) => node.served(context),
    due: (node, context) => node.calls.resume(context),
    alarm: (node, context) => node.alarms.ring(context),
  },
  messages: {
    call: (node, message, from, context) => node.take(from, message, context),
    passedOn: (node, { caller, call }, _from, context) => node.take(caller, call, context, true),
    returned: (node, { ticket, spent }, from, context) => node.calls.answered(ticket, spent, from, context),
    check: (_node, _message, from, context) => context.send(from, { kind: "healthy" }),
    healthy: (node, _message, from, { settings }) =>
      node.calls.pickers.get(indexAt(from, settings))?.healthy(from),
    measure(node, _message, from, context) {
      const at = context.localTime();
      const busy = node.processor.state?.(at).busy ?? node.heldSeconds(at) / node.service.workers;
      context.send(from, { kind: "usage", busy, at });
    },
    usage: (node, usage, from, { settings }) =>
      node.clients?.scalers.get(indexAt(from, settings))?.reported(from, usage),
    readyReplicas: (node, { service, ready }) => node.calls.pickers.get(service)?.scaled(ready),
    replied: (node, { operation }, _from, context) =>
      node.stored(node.gateway?.answered(operation.id), true, context),
    rejected(node, { operation, leader }, _from, context) {
      const task = node.gateway?.answered(operation.id);
      if (task !== undefined && leader !== null && leader !== context.self)
        node.forward(task, leader, context);
      else node.stored(task, false, context);
    },
  },
  bytes: (_message, settings) => settings.headerBytes,
  always: {
    noRequestWaitsForAFreeWorker: (nodes) =>
      nodes.every(({ busyWorkers: taken, service, queue }) => taken >= service.workers || queue.length === 0),
  },
  revision: ({ busyWorkers: taken, queue }) => taken * 2 ** 20 + queue.length,
  role: serviceAt,
  isBilled: (node, settings) => node > 0 && !servicesOf(settings)[indexAt(node, settings)].external,
  sometimes: { somethingAnswered: (nodes) => nodes.some(({ counts }) => counts.answered > 0) },
  describe: ({ service, busyWorkers: taken, queue, calls }) =>
    `${service.name}, ${taken} workers busy, ${queue.length} queued, ${calls.length} calls in flight`,
  counts: (node, at) =>
    node.clients !== null
      ? {
          ...byKind(node.clients.spent),
          ...node.ledger?.counts(),
          ...deploymentCounts(node, at?.now ?? node.now),
        }
      : {
          ...deploymentCounts(node, at?.now ?? node.now),
          ...node.counts,
          ...node.calls.counts,
          heldSeconds: node.heldSeconds(at?.now ?? node.now) / node.service.workers,
        },
  measures: {
    waitingShare: shareOfTime("waiting", "share of time: waiting for a worker", "waiting for a worker"),
    workShare: shareOfTime("work", "share of time: work", "doing work"),
    poolShare: shareOfTime(
      "pool",
      "share of time: waiting for a connection",
      "waiting for a connection from a pool",
    ),
    retryShare: shareOfTime(
      "retries",
      "share of time: failed attempts",
      "on failed attempts and retry backoff",
    ),
    networkShare: shareOfTime("network", "share of time: network", "on the network between services"),
    busiestWorkers: {
      dimension: "one",
      title: "worker utilization, busiest server",
      inPercent: true,
      better: "lower",
      meaning:
        "mean fraction of the busiest server's workers that are in use, including those blocked on calls",
      of: (nodes, seconds) =>
        Math.min(1, nodes.reduce((most, { heldSeconds }) => Math.max(most, heldSeconds ?? 0), 0) / seconds),
    },
    attemptsPerCall: {
      dimension: "one",
      title: "attempts per call",
      better: "lower",
      meaning: "retry amplification: number of attempts sent per call, including retries and hedged requests",
      of: perOther("attempts", "calls"),
    },
    abandonedShare: {
      dimension: "one",
      title: "late replies",
      better: "lower",
      meaning: "fraction of attempts whose reply arrived after the caller had stopped waiting",
      of: partOf("late", "attempts"),
    },
    lostMessageShare: {
      dimension: "one",
      title: "queued messages lost",
      better: "lower",
      meaning:
        "fraction of the messages from queue steps that were rejected, failed, or were lost in a crash or on the network",
      isLoss: true,
      of: partOf("lostMessages", "messages"),
    },
    cacheHitShare: {
      dimension: "one",
      title: "cache hits",
      better: "higher",
      meaning: "cache hit rate: fraction of cache lookups that hit",
      of: (nodes) => countOf(nodes, "hits") / (countOf(nodes, "hits") + countOf(nodes, "misses")),
    },
  },
  outcome: (nodes, end) =>
    end === undefined ? {} : timeByService(nodes, servicesOf(end.settings as ServicesSettings)),
};

/**
 * A microservice call graph with worker pools, CPU limits, health checks, autoscalers, retries, and circuit breakers,
 * described in JSON or imported from traces. Use it to size a deployment or to study cascading failures. To describe the graph with an object, use
 * `services`.
 *
 * @example serviceNetwork({ network: network.lan({ nodes: 3, rtt: 0 }) }).settings.balancing; // => "round-robin"
 */
export const serviceNetwork: Protocol<
  typeof parameters,
  ServiceNode,
  ServicesMessage,
  SharedDisk<object>
> = withParts(own, {
  protocols: STORES,
  groups: (settings) => storesAmong(servicesOf(settings)).length,
  inner: (settings, group) => innerOf(storesAmong(servicesOf(settings))[group]),
  seatsOf: (node, settings) => seatsOf(node, servicesOf(settings)),
});
