/** Finds the service times, windows, and timers that a model omits and that decide the result at a point. */
import { meanOf } from "../../core/distributions.ts";
import { mayFillWindow } from "../../core/spec/features.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { unsplitBytes, windowOf } from "../../core/spec/tcp.ts";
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

/** Whether the CPU time of requests and replies, beyond that of other messages, adds much to a latency or a load. */
function costsMore({ cpu }: SystemSpec, rate: number, latency: number): boolean {
  const { receive, send, request = receive, reply = send } = cpu;
  const seconds = meanOf(request) - meanOf(receive) + meanOf(reply) - meanOf(send);
  return seconds > NOTABLE * latency || (seconds * rate) / cpu.cores > QUEUES_FORM;
}

/** Whether the values that clients read add much to a latency, or to the load of the links that they cross. */
function readsFillLink(
  { network }: SystemSpec,
  workload: WorkloadSpec,
  rate: number,
  latency: number,
): boolean {
  const { readsCrossLink, reads, payload, clients } = workload;
  const seconds = readsCrossLink && network.egress ? (8 * reads * meanOf(payload)) / network.egress : 0;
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

/** Whether users return within the pause between blocks. Each then waits for a whole pause, not for half of one. */
function keepsStep({ settings }: SystemSpec, { arrivals, clients }: WorkloadSpec): boolean {
  return (
    arrivals.process === "closed" &&
    meanOf(arrivals.think) < Number(settings.commitWait ?? settings.roundDelay) &&
    arrivals.clients < FULL_BLOCKS * Number(settings.blockLimit) * clients.length
  );
}

/**
 * Names such an omission, if there is one.
 *
 * @param ignored the features that the model omits
 * @param predicted the model's predictions, by metric
 */
export function omittedLimit(
  { inputs = {} }: ComparableModel,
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
  if (!("valuesOnLink" in inputs) && readsFillLink(system, workload, rate, clientLatency || commitLatency))
    return "the time of read values on the link";
  if ("writeShare" in inputs && "shards" in inputs && transactionsCrowdLink(system, workload, rate))
    return "how the values of transactions share a busy link";
  if (
    omits("limited pipeline") &&
    unsampledDemands(system, workload).some(({ utilization }) => utilization * rate > QUEUES_FORM)
  )
    return "a busy pipeline";
  if (omits("long chains of dependencies")) return "long chains of dependencies";
  // A chain's tail replies to clients near its head, over a delay that flow models know only with its software part.
  const software = system.cpu.delay === undefined ? 0 : meanOf(system.cpu.delay);
  if (["chain", "craq"].includes(system.protocol) && "oneWay" in inputs && software > NOTABLE * clientLatency)
    return "that a reply to a client has no cpuDelay";
  // `mayFillWindow` tests half of a window, and each location of clients may have its own connections.
  if (omits("TCP window") && mayFillWindow(system, workload, 2 * clients.length * windowOf(system.network)))
    return "a full TCP window";
  return omits("requests timed by replies") && keepsStep(system, workload)
    ? "users who keep step with the blocks"
    : undefined;
}
