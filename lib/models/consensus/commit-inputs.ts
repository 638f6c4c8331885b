/** Derives the inputs of the leader-based models from a system and its workload. */

import {
  type Distribution,
  deterministic,
  distributionFrom,
  lognormal,
  scaled,
  shifted,
} from "../../core/distributions.ts";
import { DomainError, unknownName } from "../../core/errors.ts";
import { type ArrivalSpec, majority, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import { unsplitBytes, windowOf } from "../../core/spec/tcp.ts";
import { requireModeledOptions } from "../flow/log-options.ts";
import type { ClientTrip } from "./commit-symbols.ts";
import type { Links } from "./quorums/quorum-round.ts";

/** Protocols that have one stable leader in steady state. */
export const LEADER_PROTOCOLS: readonly string[] = ["flexible-paxos", "multi-paxos", "raft"];

/**
 * The cluster as seen from the leader. Holds the leader's clients and its links to the followers, in the
 * order in which the leader sends.
 */
export interface LeaderView {
  readonly nodes: number;
  readonly leader: number;
  readonly quorum: number;
  readonly links: Links;
  readonly remoteShare: number;
  /** Mean round-trip time between client and leader, over all operations. */
  readonly clientRoundTrip: number;
  readonly clientTrips: readonly ClientTrip[];
}

/** Returns the one-way network delay between two sites. */
export function delayBetween(system: SystemSpec, from: number, to: number): Distribution {
  return distributionFrom(system.network.oneWay[from][to]);
}

/**
 * Returns the one-way delay between two nodes, including software delay. If both parts are random, their sum
 * is approximated as lognormal.
 */
export function messageDelay(system: SystemSpec, from: number, to: number): Distribution {
  const link = delayBetween(system, from, to);
  if (system.cpu.delay === undefined) return link;
  const software = distributionFrom(system.cpu.delay);
  if (link.variance === 0) return shifted(software, link.mean);
  if (software.variance === 0 || !Number.isFinite(link.variance)) return shifted(link, software.mean);
  if (!Number.isFinite(software.variance)) return shifted(software, link.mean);
  const mean = link.mean + software.mean;
  return lognormal({ mean, scv: (link.variance + software.variance) / (mean * mean) });
}

/** Returns independent delays that add up to the round trip. On a shared route, the way out stands for both. */
function linkBetween(
  system: SystemSpec,
  from: number,
  to: number,
): { out: Distribution; back: Distribution } {
  const out = messageDelay(system, from, to);
  if (system.network.sharesRoute) return { out: scaled(out, 2), back: deterministic(0) };
  return { out, back: messageDelay(system, to, from) };
}

/**
 * Reads the leader's links, quorum, and client locations.
 *
 * @throws DomainError if the protocol has no stable leader
 */
export function leaderView(where: string, system: SystemSpec, workload: WorkloadSpec): LeaderView {
  if (!LEADER_PROTOCOLS.includes(system.protocol)) {
    throw new DomainError(
      `${where}: protocol must be one of ${LEADER_PROTOCOLS.join(", ")}, got ${JSON.stringify(system.protocol)}`,
    );
  }
  requireModeledOptions(where, system);
  const { placement } = system.network;
  const leader = Number(system.settings.initialLeader ?? 0);
  const quorum = Number(system.settings.quorum ?? 0);
  const site = placement[leader];
  const members = votersOf(where, system, leader);
  const links = placement
    .slice(0, members)
    .flatMap((other, node) => (node === leader ? [] : [linkBetween(system, site, other)]));
  let remoteShare = 0;
  let clientRoundTrip =
    system.cpu.requestDelay === undefined ? 0 : distributionFrom(system.cpu.requestDelay).mean;
  const clientTrips = workload.clients.map(({ at, share }) => {
    const from = clientSite(where, system, at, leader);
    if (from === null) return { share, roundTrip: 0 };
    const roundTrip = delayBetween(system, from, site).mean + delayBetween(system, site, from).mean;
    remoteShare += share;
    clientRoundTrip += share * roundTrip;
    return { share, roundTrip };
  });
  return {
    nodes: members,
    leader,
    quorum: quorum > 0 ? quorum : majority(members),
    links,
    remoteShare: Math.min(1, remoteShare),
    clientRoundTrip,
    clientTrips,
  };
}

/**
 * Returns the number of voting members. Raft sends nothing to non-members, so they can be ignored.
 *
 * @throws DomainError if another protocol has non-voting learners, or if the leader is not a member
 */
export function votersOf(where: string, { protocol, network, settings }: SystemSpec, leader: number): number {
  const nodes = network.placement.length;
  const members = Number(settings.members ?? 0) || nodes;
  if (members < nodes && protocol !== "raft")
    throw new DomainError(
      `${where}: members must be all ${nodes} nodes, got ${members} (the model does not cover non-voting learners)`,
    );
  if (leader < 0 || leader >= members)
    throw new DomainError(`${where}: initialLeader must be a member, 0 to ${members - 1}, got ${leader}`);
  return members;
}

/** Returns the site of the clients at `at`, or null if they are colocated with the leader. */
function clientSite(where: string, system: SystemSpec, at: string, leader: number): number | null {
  const { sites, placement } = system.network;
  if (at === "leader") return null;
  const node = /^node (\d+)$/.exec(at);
  if (node !== null) return Number(node[1]) === leader ? null : placement[Number(node[1])];
  const site = sites.indexOf(at);
  if (site < 0) throw unknownName(where, "client place", at, ["leader", "node 0", ...sites]);
  return site;
}

/**
 * Returns the mean arrival rate, the squared coefficient of variation of interarrival times, and the ratio of
 * peak rate to mean rate.
 */
export function arrivalMoments(
  where: string,
  arrivals: ArrivalSpec,
): { readonly rate: number; readonly scv: number; readonly peak: number } {
  switch (arrivals.process) {
    case "poisson":
      return { rate: arrivals.rate, scv: 1, peak: 1 };
    case "schedule":
    case "replay":
      return { rate: arrivals.rate, scv: 1, peak: 1 };
    case "deterministic":
      return { rate: arrivals.rate, scv: 0, peak: 1 };
    case "on-off": {
      // An interrupted Poisson process is a renewal process with hyperexponential gaps (Kuczura 1973).
      const { rate, onMean, offMean } = arrivals;
      const busy = onMean / (onMean + offMean);
      const whileOn = rate / busy;
      return { rate, scv: 1 + 2 * whileOn * onMean * (1 - busy) ** 2, peak: 1 / busy };
    }
    case "closed":
    case "mixed":
      throw new DomainError(
        `${where}: arrivals must be open-loop (poisson, deterministic, on-off), got "${arrivals.process}"`,
      );
  }
}

/**
 * Returns the mean and squared coefficient of variation of the replicated payload. Reads count as 0 bytes.
 */
function carriedBytes(workload: WorkloadSpec): { readonly mean: number; readonly scv: number } {
  const payload = distributionFrom(workload.payload);
  const writes = 1 - workload.reads;
  const mean = writes * payload.mean;
  const square = writes * (payload.variance + payload.mean * payload.mean);
  return { mean, scv: mean > 0 ? Math.max(0, square / (mean * mean) - 1) : 0 };
}

/** Reads the message sizes and the CPU, network, and disk costs that every commit-latency model takes. */
export function readMachines(system: SystemSpec, workload: WorkloadSpec) {
  const carried = carriedBytes(workload);
  const receive = distributionFrom(system.cpu.receive);
  const send = distributionFrom(system.cpu.send);
  const { egress, ingress, jitterMode, jitterPeriod = 0, oneWay } = system.network;
  // If a delay with variance σ² lasts for a period P, messages wait only about σ²/(2P) for earlier ones.
  const isSteady =
    jitterMode === "continuous" ||
    (jitterPeriod > 0 && oneWay.flat().every((link) => distributionFrom(link).variance <= jitterPeriod ** 2));
  const order = isSteady ? ("steady" as const) : system.network.order;
  const headerBytes = Number(system.settings.headerBytes ?? 0);
  const replyPayload = workload.reads * distributionFrom(workload.payload).mean;
  // Packet headers cost time only on the network, so scale the CPU and disk costs per byte to exclude the
  // header bytes.
  const { framing } = system.network;
  const framed = (bytes: number): number =>
    framing === undefined ? 0 : framing.overhead * Math.max(1, Math.ceil(bytes / framing.payload));
  const wire = framed(carried.mean + headerBytes) + carried.mean + headerBytes;
  const share = wire === 0 ? 1 : (carried.mean + headerBytes) / wire;
  const unsplit = Math.max(1, unsplitBytes(system.network));
  const window = windowOf(system.network);
  const { disk } = system;
  return {
    ...(Number.isFinite(unsplit) ? { splitBytes: unsplit + framed(unsplit) } : {}),
    ...(Number.isFinite(window) && share > 0 ? { tcpWindow: window / share } : {}),
    payload: carried.mean + framed(carried.mean + headerBytes) - framed(headerBytes),
    payloadScv: carried.scv,
    replyPayload: replyPayload + framed(replyPayload + headerBytes) - framed(headerBytes),
    ...(workload.readsCrossLink && { valuesOnLink: 1 }),
    ...(workload.writesCrossLink && carried.mean > 0 && { writesOnLink: 1 }),
    headerBytes: headerBytes + framed(headerBytes),
    egressPerByte: egress === null ? 0 : 8 / egress,
    ingressPerByte: ingress === null ? 0 : 8 / ingress,
    cpuReceive: receive.mean,
    cpuReceiveScv: receive.scv,
    cpuSend: send.mean,
    cpuSendScv: send.scv,
    cpuPerByte: system.cpu.perByte * share,
    cores: system.cpu.cores,
    storage: disk === null || disk.bandwidth === null ? disk : { ...disk, bandwidth: disk.bandwidth / share },
    order,
  };
}

/**
 * Returns the extra CPU time for handling a client. This is the cost of receiving a request and sending its
 * reply, minus the cost of receiving and sending one peer message.
 */
function requestMore({ cpu: { receive, send, request = receive, reply = send } }: SystemSpec): number {
  const mean = (time: typeof receive): number => distributionFrom(time).mean;
  return mean(request) - mean(receive) + mean(reply) - mean(send);
}

/** Returns the mean CPU time for the bytes of a request from a colocated client, which are free without `loopback`. */
export const loopbackTime = (
  { cpu }: SystemSpec,
  { headerBytes, payload, cpuPerByte, writesOnLink }: ReturnType<typeof readMachines>,
  remoteShare: number,
): number => (cpu.loopback && !writesOnLink ? (1 - remoteShare) * (headerBytes + payload) * cpuPerByte : 0);

/** Reads the inputs of `leaderCommitLatency`. */
export function readCommitInputs(system: SystemSpec, workload: WorkloadSpec) {
  const where = "leaderCommitLatency";
  const view = leaderView(where, system, workload);
  const { rate, scv, peak } = arrivalMoments(where, workload.arrivals);
  const machines = readMachines(system, workload);
  return {
    ...machines,
    requestMore: requestMore(system) + loopbackTime(system, machines, view.remoteShare),
    links: view.links,
    quorum: view.quorum,
    arrivalRate: rate,
    arrivalScv: scv,
    arrivalPeak: peak,
    answers: system.settings.answerWhen === "chosen" ? ("chosen" as const) : ("applied" as const),
    waiting: scv === 1 ? ("mg1" as const) : ("gg1" as const),
    remoteShare: view.remoteShare,
    clientRoundTrip: view.clientRoundTrip,
    ...(view.clientTrips.length > 1 ? { clientTrips: view.clientTrips } : {}),
  };
}
