/** Derives the inputs of `balancedLatency` from a system. */
import { distributionFrom } from "../../core/distributions.ts";
import { DomainError, show } from "../../core/errors.ts";
import { serviceOf } from "../../core/spec/service-distribution.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { remoteShareOf } from "../flow/flow-inputs.ts";
import { dataOf, numbersOf } from "../readers/settings.ts";
import { clientDelayOf, clusterOf, firstNodes, Traffic } from "../readers/traffic.ts";
import { isBlind } from "./balanced-pool.ts";
import type { Balancing } from "./balanced-wait.ts";

/** Maps each balancer policy to the class that models its waiting time. Unlisted policies use "shortest". */
const POLICY_CLASS: Readonly<Record<string, Balancing>> = {
  random: "random",
  "hash-affinity": "random",
  "static-split": "random",
  "round-robin": "in turn",
  "weighted-round-robin": "in turn",
  "d-choices": "shortest of some",
};

/** The policies that compare only the numbers of requests at servers. */
const BY_COUNT: readonly string[] = ["least-connections", "shortest-queue", "d-choices"];

/**
 * Returns the mean latency outside queueing and service: the network round trip, transmission, and CPU time. The
 * parts of a request leave one after the other, so an average part waits for half of the others.
 */
function meanOverhead(
  { network, cpu, settings }: SystemSpec,
  { payload }: WorkloadSpec,
  fanOut: number,
): number {
  const { placement, oneWay } = network;
  const last = placement.length - 1;
  const mean = (distribution: Parameters<typeof distributionFrom>[0] | undefined): number =>
    distribution === undefined ? 0 : distributionFrom(distribution).mean;
  const roundTrip = mean(oneWay[placement[0]][placement[last]]) + mean(oneWay[placement[last]][placement[0]]);
  const work = mean(cpu.request ?? cpu.receive) + mean(cpu.reply ?? cpu.send);
  // The payload travels in one direction only: in the request for a write, and in the reply for a read.
  const bytes = mean(payload) + 2 * Number(settings.headerBytes);
  const perByte = (port: number | null): number => (port === null ? 0 : 8 / port);
  const transmission = bytes * Math.max(perByte(network.egress), perByte(network.ingress));
  const others = ((fanOut - 1) / 2) * Math.max(transmission, mean(cpu.send));
  const perMessage = mean(cpu.receive) + mean(cpu.send) + mean(cpu.delay) + bytes * cpu.perByte;
  return roundTrip + work + transmission + others + 2 * perMessage;
}

/** Returns the messages of a request at the load balancers and the servers. */
function trafficOf(system: SystemSpec, workload: WorkloadSpec, servers: number, fanOut: number): Traffic {
  const traffic = new Traffic(clusterOf("balancedLatency", system, workload));
  const { dispatchers } = numbersOf(system, "dispatchers");
  const { reads } = workload;
  const dispatch = (node: number, share: number): number =>
    firstNodes(servers).reduce(
      (sum, i) =>
        sum +
        traffic.send(node, dispatchers + i, (share * fanOut) / servers, 1 - reads) +
        traffic.send(dispatchers + i, node, (share * fanOut) / servers, reads),
      0,
    );
  traffic.serve(dispatch, 1 - reads);
  return traffic;
}

/** Returns the mean time that a client's value takes on the incoming link and the CPU of its load balancer. */
function entryTime({ cluster }: Traffic, { reads }: WorkloadSpec): number {
  const { clients, writesOnLink, headerBytes, payload, ingressPerByte, cpuPerByte } = cluster;
  const onLink = Math.max(remoteShareOf(clients), writesOnLink);
  return onLink * (headerBytes + (1 - reads) * payload) * (ingressPerByte + cpuPerByte);
}

/**
 * Reads the servers. A setting stays unread if the model cannot combine it with the others, so that a study names it as
 * ignored.
 */
function readServers(system: SystemSpec, policy: Balancing) {
  const { settings } = system;
  const { fanOut, workers, backups } = numbersOf(system, "fanOut", "workers", "backups");
  const servers = Number(settings.servers) - backups;
  const followsSpeed = settings.policy === "weighted-round-robin";
  const mayDiffer = isBlind(policy)
    ? settings.policy !== "static-split" && !(followsSpeed && fanOut > 1)
    : BY_COUNT.includes(String(settings.policy)) && fanOut === 1;
  const { fastServers, fastSpeed } = mayDiffer
    ? numbersOf(system, "fastServers", "fastSpeed")
    : { fastServers: 0, fastSpeed: 1 };
  const weights = followsSpeed
    ? firstNodes(fastServers).map(() => fastSpeed)
    : mayDiffer && isBlind(policy) && fanOut === 1
      ? dataOf<readonly number[]>(system, "weights")
      : [];
  const serverLimit = settings.dispatchers === 1 ? Number(settings.serverLimit) : 0;
  const mayHedge = isBlind(policy) || fastServers === 0;
  return {
    hedgeDelay: mayHedge ? Number(settings.hedgeDelay) : 0,
    servers,
    workers,
    fastServers,
    fastSpeed,
    weights,
    serverLimit,
    fanOut: Math.min(fanOut, servers),
  };
}

export function fromSystem(system: SystemSpec, workload: WorkloadSpec) {
  const { arrivals } = workload;
  const { protocol, settings } = system;
  if (protocol !== "balancer")
    throw new DomainError(`balancedLatency: protocol must be balancer, got ${show(protocol)}`);
  const policy = POLICY_CLASS[String(settings.policy)] ?? "shortest";
  const pool = readServers(system, policy);
  const overhead = meanOverhead(system, workload, pool.fanOut);
  const traffic = trafficOf(system, workload, pool.servers, pool.fanOut);
  return {
    ...pool,
    arrivalRate: "rate" in arrivals ? arrivals.rate : 0,
    service: serviceOf(settings),
    policy,
    choices: Number(settings.choices),
    messageTime: traffic.messageTime,
    requestTime: traffic.requestTime,
    feedbackDelay: settings.information === "own" ? overhead : 0,
    overhead: overhead + entryTime(traffic, workload),
    clientDelay: clientDelayOf("balancedLatency", system, workload),
  };
}
