/** Derives the inputs of `logCommitLatency` from a system and a workload. */
import { distributionFrom } from "../../core/distributions.ts";
import { DomainError, show } from "../../core/errors.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { sharesLinks } from "../../core/spec/tcp.ts";
import { readMachines } from "../consensus/commit-inputs.ts";

export const WHERE = "logCommitLatency";

/** Returns the mean round-trip time between two nodes. */
function roundTripTime({ oneWay, placement }: SystemSpec["network"], from: number, to: number): number {
  if (from === to) return 0;
  const meanDelay = (a: number, b: number): number =>
    distributionFrom(oneWay[placement[a]][placement[b]]).mean;
  return meanDelay(from, to) + meanDelay(to, from);
}

/**
 * Returns the model's inputs for a `log` system.
 *
 * @throws DomainError if the model does not apply to the system or the workload
 */
export function fromSystem(system: SystemSpec, workload: WorkloadSpec) {
  const { protocol, settings, network, disk } = system;
  if (protocol !== "log") throw new DomainError(`${WHERE}: protocol must be log, got ${show(protocol)}`);
  const { arrivals, clients, reads, payload, keys } = workload;
  const { partitions, brokers, replicas, acks, linger, batchSize, inFlight, consumers } =
    settings as Readonly<Record<string, number | string>>;
  const producer = /^node (\d+)$/.exec(clients[0].at);
  if (clients.length > 1 || producer === null || !("rate" in arrivals))
    throw new DomainError(
      `${WHERE}: clients must be colocated with a single node, such as "node 3", and must have an arrival rate`,
    );
  if (Number(partitions) > 1 && network.sites.length > 1)
    throw new DomainError(
      `${WHERE}: partitions must be 1 if the network has more than one site, got ${partitions}`,
    );
  const ackingReplicas = acks === "all" ? Number(replicas) : 1;
  const { mean } = distributionFrom(payload);
  const fitting = Math.min(1e6, mean > 0 ? Number(batchSize) / mean : 1e6);
  const used = Math.min(Number(partitions), keys);
  const { cpuReceive, cpuSend, headerBytes, egressPerByte, ingressPerByte } = readMachines(system, workload);
  const perByte = Math.max(egressPerByte, ingressPerByte);
  const { overhead = 0, payload: packet = 1 } = network.framing ?? {};
  const trip = (from: number, to: number): number =>
    from === to ? 0 : roundTripTime(network, from, to) + 2 * (cpuReceive + cpuSend + headerBytes * perByte);
  // The leader serves the followers' fetches one after another.
  const turn = Math.max(cpuReceive, cpuSend, headerBytes * perByte);
  const transmission = mean * (1 + overhead / packet) * perByte;
  return {
    egressShare: perByte === 0 ? 1 : egressPerByte / perByte,
    cpuReceive,
    cpuSend,
    ...(acks === "none" ? { recordTime: 0, unawaitedTime: transmission } : { recordTime: transmission }),
    fsync: disk === null || acks === "none" ? 0 : distributionFrom(disk.fsync).mean,
    brokers: Math.min(used, Number(brokers)),
    copies: Number(replicas) - 1 + Math.min(1, Number(consumers)),
    arrivalRate: (arrivals.rate * (1 - reads)) / used,
    partitions: Math.ceil(used / Number(brokers)),
    inFlight: Number(inFlight),
    linger: Number(linger),
    batchLimit: Math.max(1, Math.floor(fitting)),
    closedBy: fitting > 1 && !Number.isInteger(fitting) ? ("next" as const) : ("last" as const),
    // On a FIFO link, a consumer's fetch carries all batches that were in flight together.
    ahead: sharesLinks(network) || ackingReplicas > 1 || consumers === 0 ? 0 : Number(inFlight) - 1,
    consumerTime:
      Number(consumers) > 0
        ? Math.ceil(used / Number(consumers)) * Number(settings.work) * Number(settings.recordsPerRequest)
        : 0,
    leaderTrip: acks === "none" ? 0 : trip(Number(producer[1]), 0),
    followerTrips: Array.from({ length: ackingReplicas }, (_, i) => trip(0, i) + Math.max(0, i - 1) * turn),
  };
}
