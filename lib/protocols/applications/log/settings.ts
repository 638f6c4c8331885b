/** Settings of the replicated log. */
import type { ValuesOf } from "../../../core/parameters.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { countSetting, timeSetting } from "../../setting-shapes.ts";

export const parameters = {
  brokers: countSetting(
    "nodes that keep the log: the first ones; 0: three, or all nodes if there are fewer",
    0,
  ),
  partitions: countSetting(
    "partitions, led by the brokers in turn; an operation goes to that of its key",
    1,
    1,
  ),
  replicas: countSetting("brokers that hold each partition; 0: three, or all brokers if there are fewer", 0),
  acks: {
    kind: "choice",
    choices: ["all", "leader", "none"],
    default: "all",
    meaning:
      "replicas that a producer waits for: all that are in sync, the leader, or none (acks = all, 1, 0)",
    source: "Kafka, ProducerConfig: acks",
  },
  minInSync: {
    ...countSetting("in-sync replicas below which writes with acks=all wait (min.insync.replicas)", 1, 1),
    source: "Kafka, ServerLogConfigs",
  },
  lagLimit: {
    ...timeSetting("time without catching up after which a follower leaves the in-sync set", 30),
    above: 0,
    source: "Kafka, ReplicationConfigs: replica.lag.time.max.ms; checked every half of it",
  },
  batchSize: {
    dimension: "size",
    min: 1,
    default: 16384,
    meaning: "bytes at which a batch is full (batch.size)",
    source: "Kafka, ProducerConfig",
  },
  linger: {
    ...timeSetting("time that a batch waits for more records (linger.ms)", 0),
    source: "Kafka, ProducerConfig: 0, from version 4.0 on 5 ms",
  },
  inFlight: {
    ...countSetting("batches on the way from a producer to a broker", 5, 1),
    source: "Kafka, ProducerConfig: max.in.flight.requests.per.connection",
  },
  recordsPerRequest: countSetting(
    "records that one operation stands for; payload is the size of all of them",
    1,
    1,
  ),
  consumers: countSetting("members of the consumer group: the last nodes", 1),
  pollRecords: {
    ...countSetting(
      "records that a consumer processes per poll, at least one batch; does not limit fetching",
      500,
      1,
    ),
    source: "Kafka, ConsumerConfig: max.poll.records",
  },
  fetchBytes: {
    dimension: "size",
    min: 1,
    default: 2 ** 20,
    meaning: "bytes that a consumer fetches from a partition per round trip, at least one batch",
    source: "Kafka, ConsumerConfig: max.partition.fetch.bytes",
  },
  work: timeSetting("work of a consumer for each record", 0),
  commitInterval: {
    ...timeSetting("time between two commits of a consumer's offsets", 5),
    above: 0,
    source: "Kafka, ConsumerConfig: auto.commit.interval.ms",
  },
  rebalance: {
    kind: "choice",
    choices: ["eager", "cooperative"],
    default: "eager",
    meaning:
      "eager: every consumer stops until all have rejoined, which can take a heartbeat interval plus a poll; cooperative: only reassigned partitions pause",
    source: "Kafka, KIP-429",
  },
  heartbeatInterval: {
    ...timeSetting("time between two heartbeats of a node", 2),
    above: 0,
    source: "Kafka, KRaftConfigs: broker.heartbeat.interval.ms (consumers: 3 s)",
  },
  brokerSession: {
    ...timeSetting("silence after which a broker counts as dead", 9),
    above: 0,
    source: "Kafka, KRaftConfigs: broker.session.timeout.ms; checked every eighth of it",
  },
  consumerSession: {
    ...timeSetting("silence after which a consumer counts as dead", 45),
    above: 0,
    source: "Kafka, ConsumerConfig: session.timeout.ms",
  },
  resend: {
    ...timeSetting(
      "time without a response after which a node checks for a lost message; only lost batches are resent",
      0.5,
    ),
    above: 0,
    source: "Kafka, ReplicationConfigs: replica.fetch.wait.max.ms; for producers in place of TCP's resending",
  },
  headerBytes: headerBytesSetting,
} as const;
export type Settings = ValuesOf<typeof parameters>;
