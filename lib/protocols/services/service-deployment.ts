/** Describes a service graph to studies: its metrics by name, its zones, and what it leaves open. */

import {
  awaitedCalls,
  firstNodes,
  type Service,
  type ServiceGraph,
  type Steps,
} from "../../core/services/graph.ts";
import { readGraph } from "../../core/services/read-graph.ts";
import type { NodeId } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { listed } from "../../core/words.ts";
import type { Counts, OwnMeasure } from "../../simulation/custom-metrics.ts";
import {
  type Deployment,
  type DeploymentLoad,
  deploymentInfo,
  endpointLatency,
  serviceReplicas,
  serviceUtilization,
} from "../../simulation/deployment.ts";
import { isolatedEndpoints, reentrantServices } from "./service-blocking.ts";
import { spreadReplicas, zonesOf } from "./service-layout.ts";
import type { ServiceNode } from "./service-node.ts";
import { resourcesOf } from "./service-resources.ts";
import type { ServicesSettings } from "./services.ts";
import { samplingError } from "./trace-sampling.ts";

/** Prefix of the counters that hold the busy seconds of a replica's resources. */
const BUSY = "busy ";
/** A rate counts as higher than the traced one above this ratio. */
const HIGHER_RATE = 1.05;
/** Utilization from which a round trip that counts as work causes noticeable queueing. */
const NOTABLE_UTILIZATION = 0.3;
/** Change in the bottleneck's spare capacity, and so roughly in its latency, from which sampling error matters. */
const NOTABLE_SAMPLING = 0.1;

export const graphOf = ({ services }: Pick<ServicesSettings, "services">): ServiceGraph =>
  readGraph("services", services);

const hasLimit = ({ workers, cores, pools, sockets, store }: Service): boolean =>
  Number.isFinite(Math.min(workers, cores)) || pools.size + sockets.size > 0 || store !== null;

/** Returns the counters from which a deployment's metrics are computed. */
export function deploymentCounts(node: ServiceNode, now: number): Counts {
  if (node.clients === null)
    return Object.fromEntries(resourcesOf(node, now).map(({ busy }, i) => [BUSY + i, busy]));
  const scaled = [...node.clients.scalers].map(([i, scaler]) => [
    `replicas ${i}`,
    scaler.replicaSeconds(now),
  ]);
  return scaled.length === 0 ? {} : { clock: now, ...Object.fromEntries(scaled) };
}

function measures(settings: ServicesSettings): Record<string, OwnMeasure> {
  const { services, entries } = graphOf(settings);
  const first = firstNodes(services);
  const all: Record<string, OwnMeasure> = {};
  const add = (name: string, of: OwnMeasure["of"], more: Partial<OwnMeasure> = {}): void => {
    all[name] = { ...(deploymentInfo(name) as OwnMeasure), of, ...more };
  };
  const endpoints = entries.flatMap(({ endpoint, share }) =>
    endpoint !== null && share > 0 ? endpoint : [],
  );
  for (const endpoint of endpoints) add(endpointLatency(endpoint), () => Number.NaN, { isObserved: true });
  const replicas = ([clients]: readonly Counts[], index: number): number =>
    services[index].autoscaler === null
      ? services[index].servers
      : clients[`replicas ${index}`] / clients.clock;
  for (const [index, service] of services.entries()) {
    if (service.autoscaler !== null) add(serviceReplicas(service.name), (nodes) => replicas(nodes, index));
    if (endpoints.length === 0 || !hasLimit(service) || service.store !== null) continue;
    add(serviceUtilization(service.name), (nodes, seconds) => {
      const counters = nodes.slice(first[index], first[index] + service.servers).flatMap(Object.entries);
      const busy = counters.reduce(
        (most, [key, one]) => (key.startsWith(BUSY) ? Math.max(most, one) : most),
        0,
      );
      return Math.min(1, busy / seconds);
    });
  }
  if (services.some(({ autoscaler }) => autoscaler !== null))
    add(
      "serversInUse",
      (nodes) => services.reduce((sum, { external }, i) => sum + (external ? 0 : replicas(nodes, i)), 0),
      { dimension: "one", title: "servers in use", meaning: "mean number of replicas that are billed" },
    );
  return all;
}

function outages(settings: ServicesSettings, down: readonly NodeId[]): string[] {
  const { services, entries } = graphOf(settings);
  const first = firstNodes(services);
  const needed = new Set<number>();
  const seen = new Set<Steps>();
  const visit = ({ to, steps }: { readonly to: number; readonly steps: Steps }): void => {
    needed.add(to);
    if (seen.has(steps)) return;
    seen.add(steps);
    for (const call of awaitedCalls(steps)) if (!call.optional) visit(call);
  };
  for (const { call, share } of entries) if (share > 0) visit(call);
  return services.flatMap(({ name, servers }, i) => {
    const lost = new Set(down.filter((node) => node >= first[i] && node < first[i] + servers));
    return needed.has(i) && lost.size === servers ? [name] : [];
  });
}

const percent = (fraction: number): string => `${Math.round(100 * fraction)}%`;

/** Warns of the doubts that matter only under load. */
function loadCaveats(graph: ServiceGraph, { demands, isStalled }: DeploymentLoad): (Warning | false)[] {
  const [busiest] = demands;
  const { traces = 0, error = 0 } = (busiest && samplingError(graph, busiest.resource)) ?? {};
  const { resource, utilization: load } = busiest ?? { resource: "", utilization: 0 };
  const inflated = graph.services.filter(
    ({ name, includesNetwork }) =>
      includesNetwork && demands.some((one) => one.role === name && one.utilization >= NOTABLE_UTILIZATION),
  );
  const reentrant = isStalled ? reentrantServices(graph) : [];
  const deadlock = `a request holds a worker of ${listed(reentrant)} while it waits for another one, so a backlog can deadlock the workers and leave other services idle`;
  const overstated = inflated.map(
    ({ name }) =>
      `the work of ${name} includes an unknown network round trip, so its load is overstated; state ${name}'s roundTrip in the facts and import again`,
  );
  const isUncertain = load * (1 - error) < 1 && load * error > NOTABLE_SAMPLING * (1 - load);
  const uncertain = `with ${traces} traces, the load on the ${resource} is uncertain by ±${percent(error)}, which the confidence intervals leave out`;
  return [
    reentrant.length > 0 && warningOf("worker-deadlock", deadlock),
    ...overstated.map((message) => warningOf("unknown-round-trip", message)),
    isUncertain && { ...warningOf("few-traces", uncertain), fraction: error },
  ];
}

function caveats(settings: ServicesSettings, rate: number | null, load?: DeploymentLoad): Warning[] {
  const graph = graphOf(settings);
  const isBusier = rate === null || rate > HIGHER_RATE * (graph.rate ?? 0);
  const isChanged = ({ servers, slowdown }: Service): boolean => servers > 1 || slowdown !== 1;
  const unlimited = graph.services
    .filter((one) => graph.isTraced && !hasLimit(one) && !one.isKnownUnlimited)
    .filter((one) => !one.external || isBusier || isChanged(one))
    .map(({ name }) => name);
  const guesses = graph.services.flatMap(({ name, guessed }) => guessed.map((field) => `${name}.${field}`));
  const [has, it] = unlimited.length === 1 ? ["has", "it"] : ["have", "them"];
  const noLimit = `${listed(unlimited)} ${has} no stated limit, so no load or number of replicas makes requests queue at ${it}; set workers or cores`;
  const guessed = `${listed(guesses)} ${guesses.length === 1 ? "is a guess" : "are guesses"}`;
  return [
    unlimited.length > 0 && warningOf("unlimited-service", noLimit),
    guesses.length > 0 && warningOf("guessed-input", guessed),
    ...(load === undefined ? [] : loadCaveats(graph, load)),
    ...graph.warnings.map((message) => warningOf("trace-import", message)),
  ].filter((warning): warning is Warning => warning !== false);
}

export const serviceDeployment: Deployment<ServicesSettings> = {
  measures,
  outages,
  caveats,
  isolated: (settings, busy, load) => isolatedEndpoints(graphOf(settings), busy, load).map(endpointLatency),
  zones: (settings, network) => zonesOf(graphOf(settings), network),
  spread: (settings, network) =>
    network.sites.length > 1 ? spreadReplicas(graphOf(settings).services, network) : network,
  machines: (settings) =>
    Object.fromEntries(
      graphOf(settings).services.flatMap(({ name, machine }) => (machine === null ? [] : [[name, machine]])),
    ),
};
