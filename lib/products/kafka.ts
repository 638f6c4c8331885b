/** Preset for Apache Kafka, using the setting names of its brokers, producers, and consumers. */

import { DomainError } from "../core/errors.ts";
import { longestRtt } from "../core/spec/longest-rtt.ts";
import { windowOf } from "../core/spec/tcp.ts";
import { sizeLimit } from "./limits.ts";
import type { Assignments, Omission, Product, ProductSetting, SettingLookup } from "./product.ts";
import { freeBytes, hasRestart, instantDisk, mayLose, smallMessages } from "./shared.ts";

const PRODUCER = "Kafka 4.0, ProducerConfig";
const CONSUMER = "Kafka 4.0, ConsumerConfig";
const REPLICATION = "Kafka 4.0, ReplicationConfigs";
const LOG = "Kafka 4.0, ServerLogConfigs";
const KRAFT = "Kafka 4.0, KRaftConfigs";
/** Java's largest `long`, with which Kafka turns a limit off. */
const NEVER = "9223372036854775807";
/** Round-trip time in seconds from which the 64 KiB buffer of a follower limits it to a few MB/s. */
const LONG_RTT = 0.01;

/** Bytes of a fetch response for one partition, without its records (FetchResponse.json, with a topic of 16 B). */
const FETCH_RESPONSE = 77;
/** `RECORD_BATCH_OVERHEAD` in DefaultRecordBatch.java. */
const BATCH_HEADER = 61;

const plain = (as: string, fallback: string, source: string, meaning: string): ProductSetting => ({
  meaning,
  default: fallback,
  source,
  as,
});
const time = (...given: Parameters<typeof plain>): ProductSetting => ({
  ...plain(...given),
  default: `${given[1]} ms`,
  unit: "ms",
});
/** Defines a size in bytes. Kafka allows 0, which means one record or batch at a time. */
const size = (...given: Parameters<typeof plain>): ProductSetting => ({
  ...plain(...given),
  as: (value) => ({ [given[0]]: /^\d+$/.test(value) ? `${Math.max(1, Number(value))} B` : value }),
});

const brokerSettings: Product["settings"] = {
  "num.partitions": plain(
    "partitions",
    "1",
    LOG,
    "number of partitions of the topic; one for each broker in a scenario without a configuration file",
  ),
  "default.replication.factor": {
    ...plain(
      "replicas",
      "1",
      REPLICATION,
      "number of brokers that store each partition; up to 3 in a scenario without a configuration file",
    ),
    aliases: ["replication.factor"],
  },
  "min.insync.replicas": plain("minInSync", "1", LOG, "in-sync replicas that a write with acks=all needs"),
  "replica.lag.time.max.ms": time(
    "lagLimit",
    "30000",
    REPLICATION,
    "time that a follower may lag before it leaves the in-sync replicas",
  ),
  "broker.heartbeat.interval.ms": time("heartbeatInterval", "2000", KRAFT, "heartbeat interval of brokers"),
  "broker.session.timeout.ms": time(
    "brokerSession",
    "9000",
    KRAFT,
    "time without a heartbeat after which a broker's partitions get new leaders",
  ),
  "log.flush.interval.messages": {
    meaning: "records between two flushes; writes wait for the disk (fsync) only if it is 1",
    default: NEVER,
    source: LOG,
    aliases: ["flush.messages"],
    choices: [NEVER, "1"],
    as(value): Assignments {
      if (!(Number(value) >= 1))
        throw new DomainError(`kafka: log.flush.interval.messages must be >= 1, got ${value}`);
      return Number(value) === 1 ? {} : { fsync: "none" };
    },
  },
};

const producerSettings: Product["settings"] = {
  acks: {
    meaning: "acknowledgments that a producer waits for: all in-sync replicas, the leader, or none",
    default: "all",
    source: PRODUCER,
    normalize: (value) => ({ "-1": "all", leader: "1", none: "0" })[value] ?? value.toLowerCase(),
    as: { all: { acks: "all" }, 1: { acks: "leader" }, 0: { acks: "none" } },
  },
  "linger.ms": time("linger", "5", PRODUCER, "time that a batch waits for more records; 0 before Kafka 4.0"),
  "batch.size": size("batchSize", "16384", PRODUCER, "size in bytes at which a batch is full"),
  "max.in.flight.requests.per.connection": plain(
    "inFlight",
    "5",
    PRODUCER,
    "maximum number of unacknowledged requests from one producer to one broker",
  ),
};

const consumerSettings: Product["settings"] = {
  "max.poll.records": plain("pollRecords", "500", CONSUMER, "maximum number of records per poll"),
  "max.partition.fetch.bytes": size(
    "fetchBytes",
    "1048576",
    CONSUMER,
    "maximum bytes per partition and fetch",
  ),
  "auto.commit.interval.ms": time("commitInterval", "5000", CONSUMER, "interval between offset commits"),
  "heartbeat.interval.ms": time("consumerHeartbeat", "3000", CONSUMER, "heartbeat interval of consumers"),
  "session.timeout.ms": time(
    "consumerSession",
    "45000",
    CONSUMER,
    "time without a heartbeat after which a consumer is removed from its group",
  ),
  "partition.assignment.strategy": {
    meaning: "partition assignors; a rebalance is cooperative only if all of them are",
    default: "RangeAssignor,CooperativeStickyAssignor",
    source: CONSUMER,
    choices: ["RangeAssignor,CooperativeStickyAssignor", "CooperativeStickyAssignor"],
    normalize: (value) => value.replace(/org\.apache\.kafka\.clients\.consumer\.|\s/g, ""),
    as(value) {
      const names = value.split(",");
      if (!names.every((name) => /Assignor$|\./.test(name)))
        throw new DomainError(
          `kafka: partition.assignment.strategy must list assignor classes, got ${value}`,
        );
      return { rebalance: names.every((name) => /Cooperative/.test(name)) ? "cooperative" : "eager" };
    },
  },
};

const limits: Product["settings"] = {
  ...sizeLimit("message.max.bytes", { default: "1048588", source: LOG, aliases: ["max.message.bytes"] }),
  ...sizeLimit("max.request.size", { default: "1048576", source: PRODUCER, sets: "requestBytes" }),
};

const syncs = (setting: SettingLookup): boolean => Number(setting("log.flush.interval.messages")) === 1;

const notSimulated: readonly Omission[] = [
  instantDisk(syncs),
  freeBytes(),
  smallMessages("kafka", "keys, and the framing of each record and of further batches"),
  {
    what: "compression",
    effect: "set payload to the compressed size of a record",
    settings: ["compression.type"],
  },
  {
    what: "consumers that wait for more data",
    effect: "a fetch returns as soon as there is a record, so the real end-to-end latency may be higher",
    settings: ["fetch.min.bytes", "fetch.max.wait.ms", "fetch.wait.max.ms"],
  },
  {
    what: "followers that wait for more data",
    effect:
      "records are replicated at once, but with replica.fetch.min.bytes > 1, a real write with acks=all may wait up to replica.fetch.wait.max.ms",
    settings: ["replica.fetch.min.bytes", "replica.fetch.wait.max.ms"],
  },
  {
    what: "flushes on a timer",
    effect:
      "writes wait for the disk only with log.flush.interval.messages=1, so real latencies may be higher",
    settings: ["log.flush.interval.ms", "flush.ms"],
  },
  {
    what: "the producer's deadline and buffer limit",
    effect: "batches are retried until they are acknowledged, so set timeout for a deadline",
    settings: ["delivery.timeout.ms", "buffer.memory", "max.block.ms", "retries"],
  },
  {
    what: "transactions and producers without idempotence",
    effect: "retries never cause duplicates, and records are visible once they are replicated",
    settings: ["transactional.id", "isolation.level", "enable.idempotence"],
  },
  {
    what: "consumers that stall while a partition has fewer than min.insync.replicas",
    effect:
      "with acks=0 or acks=1, real consumers see no new records during that time, so their lag is far higher",
    when: (question) =>
      question.system.settings.acks !== "all" &&
      Number(question.system.settings.minInSync) > 1 &&
      mayLose(question, null),
  },
  {
    what: "unclean leader election",
    effect: "a partition without a live in-sync replica stays unavailable",
    settings: ["unclean.leader.election.enable"],
  },
  {
    what: "controlled shutdown, the return of preferred leaders, and the loss of unflushed data",
    effect: "a broker that restarts keeps its whole log, and stays a follower if it was replaced",
    when: hasRestart,
  },
  {
    what: "manual commits, static members, slow-poll eviction, and the group protocol of KIP-848",
    effect: "offsets are committed periodically, and only a session timeout removes a consumer",
    settings: ["enable.auto.commit", "group.instance.id", "max.poll.interval.ms", "group.protocol"],
  },
  {
    what: "a broker's one request at a time per connection",
    effect:
      "a busy producer's requests are replicated concurrently, so its throughput with acks=all may be too high",
    when: ({ system, setting }) =>
      system.settings.acks === "all" &&
      Number(system.settings.replicas) > 1 &&
      setting("max.in.flight.requests.per.connection") !== "5" &&
      Number(system.settings.inFlight) > 1,
  },
  {
    what: "TCP windows on the ideal transport",
    effect:
      "a real connection carries at most one socket buffer per round trip, so long links may saturate earlier; set transport=tcp",
    when: ({ system }) =>
      windowOf(system.network) === Number.POSITIVE_INFINITY &&
      longestRtt(system.network, "nodes") >= LONG_RTT,
  },
  {
    what: "fetching from followers",
    effect: "consumers read from the leader, also across zones",
    settings: ["client.rack", "replica.selector.class"],
  },
  {
    what: "ZooKeeper and failures of the controller quorum",
    effect: "failover follows KRaft's broker.session.timeout.ms",
    settings: ["zookeeper.connect", "zookeeper.session.timeout.ms"],
  },
];

export const kafka: Product = {
  name: "kafka",
  title: "Apache Kafka, a message queue",
  version: "4.0",
  protocol: "log",
  syncs,
  settings: { ...brokerSettings, ...producerSettings, ...consumerSettings, ...limits },
  simulated: [
    "one topic with batching producers, in-sync replicas, and one consumer group",
    "replicas spread across the sites of the network, as with broker.rack",
    "failover of partition leaders, and eager or cooperative rebalances",
  ],
  notSimulated,
  // The protocol keeps up to three replicas, and has three brokers by default.
  deployed: ({ brokers }) => ({
    "num.partitions": String(Number(brokers) || 3),
    "default.replication.factor": undefined,
  }),
  behavior(setting) {
    // Records go to partitions by key, so a single key would leave all other partitions idle.
    const partitions = Number(setting("partitions") || setting("num.partitions"));
    return {
      zones: "all",
      headerBytes: `${FETCH_RESPONSE + BATCH_HEADER} B`,
      ...(partitions > 1 && setting("clients") !== "none" ? { keys: String(100 * partitions) } : {}),
    };
  },
  costs: {},
  costsSource:
    "not measured, so latencies are lower bounds; set cpuReceive, cpuSend, and cpuPerByte to include the brokers' CPU time",
  measured:
    "4 of 4 published throughputs within 20%, with costs fitted to two other record sizes: latency and failover are not compared (npx protolab reproduce kafka_record_size_latency)",
};
