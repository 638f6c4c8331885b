/** The utilizations of the log's busiest consumer and producer, and the loss of all consumers. */
import { meanOf } from "../../../core/distributions.ts";
import type { NodeId, SystemSpec } from "../../../core/spec/system.ts";
import type { Demand, OfferedLoad } from "../../../simulation/capacity.ts";
import type { Settings } from "./settings.ts";
import { assignReplicas } from "./zones.ts";

interface Consuming {
  readonly partitions: number;
  readonly consumers: number;
  readonly work: number;
  readonly recordsPerRequest: number;
}

/**
 * Returns the demand on the busiest consumer.
 *
 * Each partition has one consumer, so some consumer owns at least ⌈active partitions / consumers⌉ of the
 * partitions that receive records. A key's partition is the key modulo the partition count. With skewed keys,
 * some consumer handles at least the hottest key.
 */
export function consumerDemand(
  settings: Consuming,
  { rate, reads, keys, popularity, hottestKey }: OfferedLoad,
): Demand[] {
  const { partitions, consumers, work, recordsPerRequest } = settings;
  if (consumers === 0) return [];
  const used = Math.min(partitions, keys);
  const average = 1 / Math.min(consumers, used);
  const owned = (Math.ceil(used / consumers) * Math.floor(keys / used)) / keys;
  const fraction = Math.max(average, popularity === undefined ? owned : hottestKey);
  const utilization = rate * (1 - reads) * recordsPerRequest * work * fraction;
  return [{ resource: "busiest consumer", utilization, isConstant: true }];
}

/** Names a producer's slots for requests in flight, with the size that limits what each one carries. */
export function slotsName({ inFlight, batchSize, requestBytes }: Settings, isByRequest: boolean): string {
  const size = isByRequest ? `max.request.size=${requestBytes}` : `batch.size=${batchSize}`;
  return `producer's limit of ${inFlight} request${inFlight === 1 ? "" : "s"} in flight (${size})`;
}

/**
 * Estimates the demand on a producer's requests in flight. A request carries at most one batch of a partition, and
 * holds its slot until the replicas that `acks` requires have stored it.
 */
export function producerDemand(
  settings: Settings,
  { rates, reads, keys, hottestKey, payload }: OfferedLoad,
  { network: { oneWay, placement }, disk }: SystemSpec,
): Demand[] {
  const { acks, inFlight, batchSize, requestBytes, partitions, brokers } = settings;
  if (acks === "none") return [];
  const delay = (from: NodeId, to: NodeId): number => meanOf(oneWay[placement[from]][placement[to]]);
  const trip = (a: NodeId, b: NodeId): number => (a === b ? 0 : delay(a, b) + delay(b, a));
  const used = Math.min(partitions, keys);
  const fsync = disk === null ? 0 : meanOf(disk.fsync);
  const byLeader = assignReplicas(settings, (node) => placement[node]).slice(0, Math.min(used, brokers));
  const writesInFlight = byLeader.map(([leader, ...followers]) => {
    const copying = acks === "all" ? Math.max(0, ...followers.map((node) => trip(leader, node))) : 0;
    return (
      (1 - reads) *
      Math.max(...rates.map((rate, node) => rate && rate * (trip(node, leader) + copying + fsync)))
    );
  });
  const perBatch = Math.max(1, Math.floor(batchSize / payload));
  // Requests to the busiest broker per write, if full batches or full requests limit their size.
  const byBatch = Math.max(1 / used, hottestKey) / perBatch;
  const byRequest = Math.ceil(used / brokers) / used / Math.max(perBatch, requestBytes / payload);
  return [
    {
      resource: slotsName(settings, byRequest > byBatch),
      utilization: (Math.max(...writesInFlight) * Math.max(byBatch, byRequest)) / inFlight,
      isConstant: true,
      isUnsampled: true,
      isEstimate: true,
    },
  ];
}

/** Describes the loss of every consumer while records are written, or returns null. */
export function consumerOutage({ consumers }: Consuming, { rates, reads, down }: OfferedLoad): string | null {
  // Consumers run on the last nodes.
  const lost = new Set(down.filter((node) => node >= rates.length - consumers));
  return consumers > 0 && lost.size === consumers && reads < 1
    ? "no consumer is left, so the consumer lag grows without bound"
    : null;
}
