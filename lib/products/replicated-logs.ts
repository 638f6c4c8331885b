/** Presets for ZooKeeper, NATS JetStream, and RabbitMQ, calibrated for replicated write latency. */
import { parseQuantity } from "../core/units.ts";
import type { Product } from "./product.ts";

const SAMPLE = "ZooKeeper 3.8, conf/zoo_sample.cfg";

/** Parses a ZooKeeper duration and returns it in seconds. A bare number is in milliseconds. */
const parseDuration = (name: string, value: string): number =>
  parseQuantity(`zookeeper: ${name}`, /^[\d.]+$/.test(value) ? `${value} ms` : value, "time");

const MEASURED = "servers 10 ms apart, values up to 1 kB (npx protolab reproduce replicated_writes_measured)";

export const zookeeper: Product = {
  name: "zookeeper",
  title: "ZooKeeper, a replicated coordination service",
  version: "3.8",
  protocol: "zab",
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
  },
  costs: { requestDelay: "lognormal(p50=0.14 ms, p99=0.23 ms)", cpuDelay: "0.36 ms", electionWait: "0.63 s" },
  costsSource:
    "requestDelay is the latency of a read on an idle server; cpuDelay is half of the write latency at the leader after subtracting one round trip and a disk write, because a write needs two messages; electionWait was measured by killing the leader 15 times",
  measured: `4 of 4 medians within 4%: ${MEASURED}; the 11 s outage after partitioning the leader is predicted within 9% (zookeeper_failover_measured)`,
};

export const nats: Product = {
  name: "nats",
  title: "NATS JetStream with replicated streams",
  version: "2.9",
  protocol: "raft",
  settings: {
    sync_interval: {
      meaning: 'interval between fsyncs; the value "always" means an fsync for every message',
      default: "2m",
      source: "NATS, JetStream configuration",
      as: { "2m": { fsync: "none" }, always: {} },
    },
  },
  costs: { requestDelay: "lognormal(p50=0.15 ms, p99=1 ms)", cpuDelay: "0.12 ms" },
  costsSource:
    "the overhead is the write latency at the stream leader minus one round trip; it is divided among the client request and two messages between servers",
  measured: `2 of 2 medians within 2%: ${MEASURED}`,
};

export const rabbitmq: Product = {
  name: "rabbitmq",
  title: "RabbitMQ with quorum queues",
  version: "3.10",
  protocol: "raft",
  settings: {},
  costs: { requestDelay: "lognormal(p50=0.27 ms, p99=1.85 ms)", cpuDelay: "0.27 ms" },
  costsSource:
    "the overhead is the latency of a publisher confirm at the queue leader, minus one round trip and a disk write; it is divided among the client request and two messages between servers",
  measured: `1 of 1 medians within 3%: ${MEASURED}`,
};
