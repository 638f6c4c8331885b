/** Presets for ZooKeeper, NATS JetStream, and RabbitMQ, calibrated for replicated write latency. */
import { parseQuantity } from "../core/units.ts";
import { LOG_MEASUREMENTS, NATS_COSTS, RABBITMQ_COSTS, ZOOKEEPER_COSTS } from "./costs.ts";
import { nativeDuration, secondsIn } from "./durations.ts";
import { connectionLimit, sizeLimit } from "./limits.ts";
import type { Assignments, Product, SettingLookup } from "./product.ts";
import {
  extrapolatedBytes,
  freeBytes,
  hasRestart,
  instantDisk,
  mayLose,
  smallMessages,
  unsyncedWrites,
} from "./shared.ts";

const SAMPLE = "ZooKeeper 3.8, conf/zoo_sample.cfg";

/** Parses a ZooKeeper duration and returns it in seconds. A bare number is in milliseconds. */
const parseDuration = (name: string, value: string): number =>
  parseQuantity(`zookeeper: ${name}`, /^[\d.]+$/.test(value) ? `${value} ms` : value, "time");

const MEASURED =
  "servers 10 ms apart, on rows that were not used for calibration (npx protolab reproduce replicated_writes_measured)";

const forcesSync = (setting: SettingLookup): boolean => setting("forceSync") === "yes";

export const zookeeper: Product = {
  name: "zookeeper",
  title: "ZooKeeper, a replicated coordination service",
  version: "3.8",
  protocol: "zab",
  syncs: forcesSync,
  settings: {
    tickTime: {
      meaning: "length of a tick, ZooKeeper's basic unit of time; the leader pings twice per tick",
      default: "2000",
      source: `${SAMPLE}; ZooKeeper uses 3000 if the file omits it`,
      as: (value) => ({ heartbeatInterval: `${parseDuration("tickTime", value) / 2} s` }),
    },
    syncLimit: {
      meaning: "number of ticks without a message from the leader before a server starts an election",
      default: "5",
      source: SAMPLE,
      as: (value, setting) => {
        const silence = `${Number(value) * parseDuration("tickTime", setting("tickTime"))} s`;
        return { electionTimeoutMin: silence, electionTimeoutMax: silence };
      },
    },
    forceSync: {
      meaning: "whether a write waits for the disk",
      default: "yes",
      source: "ZooKeeper 3.8 administrator's guide, unsafe options",
      // ZooKeeper syncs unless the value is exactly "no".
      normalize: (value) => (value === "no" ? value : "yes"),
      as: { yes: {}, no: { fsync: "none" } },
    },
    ...sizeLimit("jute.maxbuffer", {
      default: "1048575",
      source: "ZooKeeper 3.8 administrator's guide, unsafe options",
    }),
  },
  simulated: [
    "writes through Zab, with a disk write on each server",
    "local reads",
    "the detection of a killed or silent leader, and the election of the next",
  ],
  notSimulated: [
    {
      what: "startup and snapshot transfer",
      effect: "a restarted server catches up from the log, and initLimit never expires",
      when: hasRestart,
    },
    unsyncedWrites("forceSync=no", ({ setting }) => setting("forceSync") === "no"),
    instantDisk(forcesSync),
    freeBytes("zookeeper"),
    smallMessages("zookeeper", "paths, and the pings of sessions"),
    { what: "observers and weighted quorums", effect: "every server has one vote", settings: ["peerType"] },
    {
      what: "delayed flushes and a leader without clients",
      effect: "writes are flushed at once, and the leader serves clients",
      settings: ["flushDelay", "leaderServes"],
    },
    { what: "sessions, watches, and ephemeral nodes", effect: "every request reads or writes one node" },
  ],
  ...ZOOKEEPER_COSTS,
  measured: `4 of 4 medians within 8%: ${MEASURED}; the 11 s outage after partitioning the leader is predicted within 9% (zookeeper_failover_measured)`,
};

const setsElectionTimeout = (setting: SettingLookup): boolean =>
  setting("electionTimeoutMin") !== "" || setting("electionTimeoutMax") !== "";

/** The constants in nats-server's server/raft.go. A user's own election timeout replaces all three. */
const NATS_TIMERS: Assignments = {
  heartbeatInterval: "1 s",
  electionTimeoutMin: "4 s",
  electionTimeoutMax: "9 s",
};

const NATS_MESSAGES: Assignments = {
  // In server/raft.go, trackResponse sends a heartbeat after a commit unless proposals are waiting.
  commitMessages: "acknowledged",
  // An empty append, in a packet capture of NATS 2.9.10.
  headerBytes: "97 B",
};

export const nats: Product = {
  name: "nats",
  title: "NATS JetStream with replicated streams",
  version: "2.10",
  protocol: "raft",
  syncs: (setting) => setting("sync_interval") === "always" && setting("storage") === "file",
  builderFsync: "1 ms",
  settings: {
    sync_interval: {
      meaning: 'interval between fsyncs; a message waits for the disk only with "always"',
      default: "2m",
      source: "NATS, JetStream configuration; version 2.9 lacks this setting and behaves like the default",
      aliases: ["sync"],
      choices: ["2m", "always"],
      normalize: (value) => value.toLowerCase(),
      needs: 'it is "always" and storage=file',
      as: (value): Assignments => {
        if (value === "always") return {};
        if (!/^\d+$/.test(value)) secondsIn("nats: sync_interval", nativeDuration(value));
        return { fsync: "none" };
      },
    },
    storage: {
      meaning: "where a stream keeps its messages; a stream in memory never waits for the disk",
      default: "file",
      source: "NATS, stream configuration",
      normalize: (value) => value.toLowerCase(),
      needs: "sync_interval=always",
      as: { file: {}, memory: { fsync: "none" } },
    },
    ...sizeLimit("max_payload", { default: "1MB", source: "NATS, server/const.go" }, 1000),
    ...sizeLimit("max_msg_size", { default: "-1", source: "NATS, stream configuration" }, 1000),
    ...connectionLimit("max_connections", { default: "65536", source: "NATS, server/const.go" }),
  },
  behavior: (setting): Assignments => ({
    ...NATS_MESSAGES,
    ...(!setsElectionTimeout(setting) && NATS_TIMERS),
  }),
  simulated: [
    "acknowledged publishing to one stream, with a replica on every node",
    "an empty append after a commit, which the followers acknowledge",
    "elections with the server's heartbeat of 1 s and timeout of 4 to 9 s",
  ],
  notSimulated: [
    unsyncedWrites("storage=memory or a periodic sync", ({ system }) => system.disk === null),
    extrapolatedBytes(NATS_COSTS.costs, LOG_MEASUREMENTS.nats.large.bytes),
    smallMessages("nats", "subjects, and the metadata group's messages"),
    {
      what: "streams that reject messages when they are full",
      effect: "every message is stored, as with discard=old",
      settings: ["discard"],
    },
    {
      what: "consumers and direct gets",
      effect: "a read goes through the stream's log like a message",
      settings: ["consumers", "max_ack_pending"],
      when: ({ workload }) => workload.reads > 0,
    },
    {
      what: "the leadership transfer of a clean shutdown",
      effect: "a stopped leader always costs an election timeout",
    },
    {
      what: "gateways, leaf nodes, and the metadata group",
      effect: "the stream's replicas are the whole cluster",
    },
  ],
  ...NATS_COSTS,
  measured: `6 of 6 medians within 3%: ${MEASURED}`,
};

/** Bytes of an empty append, and what one entry adds to it besides its value, in a packet capture of RabbitMQ 3.10.8. */
const RA_APPEND = 61;
const RA_ENTRY = 158;

const RABBITMQ_MESSAGES: Assignments = {
  // In Ra's src/ra_server.erl, make_pipelined_rpc_effects also sends an append if only the commit index is new.
  commitMessages: "acknowledged",
  // A write causes two appends, and one of them carries its entry.
  headerBytes: `${RA_APPEND + RA_ENTRY / 2} B`,
};

/** The `heartbeat_interval` of aten, Ra's failure detector. A user's own election timeout replaces it. */
const RABBITMQ_TIMERS: Assignments = { heartbeatInterval: "100 ms" };

export const rabbitmq: Product = {
  name: "rabbitmq",
  title: "RabbitMQ with quorum queues",
  version: "3.10",
  protocol: "raft",
  syncs: () => true,
  settings: sizeLimit("max_message_size", { default: "134217728", source: "RabbitMQ 3.10, rabbitmq.conf" }),
  behavior: (setting): Assignments => ({
    ...RABBITMQ_MESSAGES,
    ...(!setsElectionTimeout(setting) && RABBITMQ_TIMERS),
  }),
  simulated: [
    "publisher confirms for one quorum queue, with a replica and a disk write on every node",
    "an empty append after a commit, which the followers acknowledge",
  ],
  notSimulated: [
    extrapolatedBytes(RABBITMQ_COSTS.costs, LOG_MEASUREMENTS.rabbitmq.large.bytes),
    {
      what: "RabbitMQ's failure detection, which uses Erlang monitors and an adaptive detector",
      effect: "elections use Raft's usual timeouts, so the time of a failover is not RabbitMQ's",
      settings: ["net_ticktime", "raft.adaptive_failure_detector.poll_interval"],
      when: (question) => mayLose(question, null),
    },
    instantDisk(() => true),
    smallMessages("rabbitmq", "queue names, and the heartbeats that all nodes exchange, also under load"),
    {
      what: "partition handling",
      effect: "nodes in a minority keep their connections",
      settings: ["cluster_partition_handling"],
    },
    {
      what: "consumers",
      effect: "a read goes through the queue's log like a message",
      settings: ["consumers", "prefetch", "prefetch_count"],
      when: ({ workload }) => workload.reads > 0,
    },
    {
      what: "flow control, memory alarms, classic queues, and streams",
      effect: "publishers are never blocked",
    },
  ],
  ...RABBITMQ_COSTS,
  measured:
    "not validated: all three measurements were used for calibration (npx protolab reproduce replicated_writes_measured)",
};
