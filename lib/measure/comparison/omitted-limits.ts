/** Finds the service times, windows, and timers that a model omits and that decide the result at a point. */
import { deterministic, distributionFrom, meanOf } from "../../core/distributions.ts";
import { mayFillWindow } from "../../core/spec/features.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { packetSavings, unsplitBytes, windowOf } from "../../core/spec/tcp.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { unsampledDemands } from "../planning/offered-load.ts";
import type { ComparableModel } from "./comparison.ts";
import type { Metrics } from "./operational-laws.ts";

/** Utilization from which the wait for a single server adds a tenth to its time, as in an M/D/1 queue. */
const QUEUES_FORM = 1 / 6;
/** Fraction of a latency from which an omitted time takes half of the tolerance. */
const NOTABLE = 0.05;
/** Blocks' worth of users from which every block is full, whenever their replies arrive. */
const FULL_BLOCKS = 4;
/** With more keys, a run of the default length rewrites few of them. */
const REWRITTEN_KEYS = 30_000;
/** Utilization of a link from which many messages find an earlier one of their connection waiting. */
const BACKLOG = 0.5;
/** The models that give every append its own packet. Other models of a leader replace them on a busy link. */
const WITH_OWN_PACKETS = ["leaderCommitLatency", "batchedCommitLatency", "leaderServiceTime"];
const CHAINS = ["chain", "craq"];

/** Whether the CPU time of requests and replies, beyond that of other messages, adds much to a latency or a load. */
function costsMore({ cpu }: SystemSpec, rate: number, latency: number): boolean {
  const { receive, send, request = receive, reply = send } = cpu;
  const seconds = meanOf(request) - meanOf(receive) + meanOf(reply) - meanOf(send);
  return seconds > NOTABLE * latency || (seconds * rate) / cpu.cores > QUEUES_FORM;
}

/** Whether the values that clients read or write add much to a latency, or to the load of the links that they cross. */
function valuesFillLink(
  kind: "read" | "write",
  { network }: SystemSpec,
  workload: WorkloadSpec,
  rate: number,
  latency: number,
): boolean {
  const { readsCrossLink, writesCrossLink, reads, payload, clients } = workload;
  const bandwidth = kind === "read" ? readsCrossLink && network.egress : writesCrossLink && network.ingress;
  const values = kind === "read" ? reads : 1 - reads;
  const seconds = bandwidth ? (8 * values * meanOf(payload)) / bandwidth : 0;
  return seconds > NOTABLE * latency || (seconds * rate) / clients.length > QUEUES_FORM;
}

/**
 * Whether the values of transactions keep links busy on which they do not wait one by one. TCP interleaves large
 * values with other messages, and Calvin sends those of an epoch in one burst.
 */
function transactionsCrowdLink(
  { network, protocol, settings }: SystemSpec,
  workload: WorkloadSpec,
  rate: number,
): boolean {
  const bytes = meanOf(workload.payload);
  if (network.egress === null || (protocol !== "calvin" && bytes <= unsplitBytes(network))) return false;
  const seconds = (8 * Number(workload.transactionSize) * bytes) / network.egress;
  return (seconds * rate) / Number(settings.servers) > QUEUES_FORM / 2;
}

/**
 * Whether many values leave a link otherwise than one of the mean size does. The copies of a small value leave in turn,
 * and those of a large one finish together, so a quorum waits for about half of the nodes' copies more.
 */
function mixesSplitValues(
  { network, protocol }: SystemSpec,
  { payload }: WorkloadSpec,
  latency: number,
): boolean {
  const limit = unsplitBytes(network);
  if (network.egress === null || !Number.isFinite(limit) || CHAINS.includes(protocol)) return false;
  const size = distributionFrom(payload);
  const otherBytes =
    size.mean <= limit ? size.survival(limit) * (limit + size.mean) : (size.cdf(limit) * limit) / 2;
  const copies = Math.floor((network.placement.length - 1) / 2);
  return (8 * copies * otherBytes) / network.egress > NOTABLE * latency;
}

/** Whether small copies wait at a leader's link, and save much by sharing packets. */
function sharesPackets(system: SystemSpec, workload: WorkloadSpec, rate: number): boolean {
  const { egress, framing, placement } = system.network;
  if (egress === null || Number(system.settings.batchMax) > 1) return false;
  // The copy of a read has no value.
  const value = meanOf(workload.payload) * (1 - workload.reads);
  if (packetSavings(system, { ...workload, payload: deterministic(value).spec }) <= NOTABLE) return false;
  const bytes = value + Number(system.settings.headerBytes) + Number(framing?.overhead);
  return (8 * (placement.length - 1) * bytes * rate) / egress > BACKLOG;
}

/** Whether a run often rewrites a key from another node, whose version then stays in the value on a slow disk. */
function keepsSiblings(
  { settings, disk }: SystemSpec,
  { clients, keys, payload }: WorkloadSpec,
  rate: number,
  latency: number,
): boolean {
  if (settings.conflicts !== "siblings" || keys > REWRITTEN_KEYS) return false;
  const seconds = (8 * (clients.length - 1) * meanOf(payload)) / (disk?.bandwidth ?? Infinity);
  return seconds > NOTABLE * latency || seconds * rate > QUEUES_FORM;
}

/** Whether users return within the pause between blocks. Each then waits for a whole pause, not for half of one. */
function keepsStep({ settings }: SystemSpec, { arrivals, clients }: WorkloadSpec): boolean {
  return (
    arrivals.process === "closed" &&
    meanOf(arrivals.think) < Number(settings.commitWait ?? settings.roundDelay) &&
    arrivals.clients < FULL_BLOCKS * Number(settings.blockLimit) * clients.length
  );
}

/** Whether a quorum's wait depends much on the two directions of a link being slow together. A chain has no quorum. */
function routesShapeQuorum({ network, protocol }: SystemSpec, latency: number): boolean {
  if (!network.sharesRoute || CHAINS.includes(protocol)) return false;
  const { variance } = distributionFrom(network.oneWay[0][0]);
  return Math.sqrt(variance) > NOTABLE * latency;
}

/**
 * Names such an omission, if there is one.
 *
 * @param ignored the features that the model omits
 * @param predicted the model's predictions, by metric
 */
export function omittedLimit(
  { id, inputs = {} }: ComparableModel,
  ignored: readonly string[],
  system: SystemSpec,
  workload: WorkloadSpec,
  { capacity, throughput, commitLatency, clientLatency }: Metrics,
): string | undefined {
  const { arrivals, clients } = workload;
  const rate = capacity || ("rate" in arrivals ? arrivals.rate : throughput);
  const omits = (...features: string[]): boolean => features.some((one) => ignored.includes(one));
  if (omits("cost of execution") && protocolNamed(system.protocol).executes) return "the cost of execution";
  if (omits("cost of requests", "cpu") && costsMore(system, rate, commitLatency || clientLatency))
    return "the cost of requests";
  const latency = clientLatency || commitLatency;
  if (!("valuesOnLink" in inputs) && valuesFillLink("read", system, workload, rate, latency))
    return "the time of read values on the link";
  if (omits("ingress bandwidth") && valuesFillLink("write", system, workload, rate, latency))
    return "the time of written values on the link";
  if ("writeShare" in inputs && "shards" in inputs && transactionsCrowdLink(system, workload, rate))
    return "how the values of transactions share a busy link";
  const splitsByMean = "splitBytes" in inputs || id === "batchedCommitLatency";
  if (splitsByMean && mixesSplitValues(system, workload, commitLatency || clientLatency))
    return "a mix of values below and above four packets";
  if (WITH_OWN_PACKETS.includes(id) && sharesPackets(system, workload, rate))
    return "the packets that small messages share";
  if ("siblings" in inputs && keepsSiblings(system, workload, rate, commitLatency || clientLatency))
    return "the siblings that writers at different nodes leave";
  if (
    omits("limited pipeline") &&
    unsampledDemands(system, workload).some(({ utilization }) => utilization * rate > QUEUES_FORM)
  )
    return "a busy pipeline";
  // By Little's law, more requests are then in flight than the pipeline has slots.
  const overflows = rate * (commitLatency || clientLatency) > Number(system.settings.pipeline);
  if (omits("limited pipeline") && omits("batch delay") && overflows)
    return "batches that wait for a pipeline";
  if (omits("long chains of dependencies")) return "long chains of dependencies";
  // A chain's tail replies to clients near its head, over a delay that flow models know only with its software part.
  const software = system.cpu.delay === undefined ? 0 : meanOf(system.cpu.delay);
  if (CHAINS.includes(system.protocol) && "oneWay" in inputs && software > NOTABLE * clientLatency)
    return "that a reply to a client has no cpuDelay";
  if ("oneWay" in inputs && routesShapeQuorum(system, latency))
    return "that both directions of a link are slow together";
  // `mayFillWindow` tests half of a window, and each location of clients may have its own connections.
  if (omits("TCP window") && mayFillWindow(system, workload, 2 * clients.length * windowOf(system.network)))
    return "a full TCP window";
  return omits("requests timed by replies") && keepsStep(system, workload)
    ? "users who keep step with the blocks"
    : undefined;
}
