/** Presets for ZooKeeper, NATS JetStream, and RabbitMQ, calibrated for replicated write latency. */
import { parseQuantity } from "../core/units.ts";
import type { Product } from "./product.ts";

const SAMPLE = "ZooKeeper 3.8, conf/zoo_sample.cfg";

/** Parses a ZooKeeper duration and returns it in seconds. A bare number is in milliseconds. */
const parseDuration = (name: string, value: string): number =>
  parseQuantity(`zookeeper: ${name}`, /^[\d.]+$/.test(value) ? `${value} ms` : value, "time");

const MEASURED =
  "between servers 10 ms apart, values up to 1 kB (npx protolab reproduce replicated_writes_measured)";

export const zookeeper: Product = {
  name: "zookeeper",
  title: "ZooKeeper, a replicated coordination service",
  version: "3.8",
  protocol: "zab",
  settings: {
    tickTime: {
      meaning: "its unit of time; the leader pings twice in one",
      default: "2000",
      source: `${SAMPLE}; 3000 where the file has none`,
      as: (value) => ({ heartbeatInterval: `${parseDuration("tickTime", value) / 2} s` }),
    },
    syncLimit: {
      meaning: "ticks without a word from the leader after which a server looks for another",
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
    "a read at an idle server, and what remains of a write at the leader after one round trip and a disk write, over its two messages; electionWait: from 15 killed leaders",
  measured: `4 of 4 medians within 4 %: ${MEASURED}; a leader that is cut off costs 11 s, predicted within 9 % (zookeeper_failover_measured)`,
};

export const nats: Product = {
  name: "nats",
  title: "NATS JetStream with replicated streams",
  version: "2.9",
  protocol: "raft",
  settings: {
    sync_interval: {
      meaning: "time between two disk writes; always: one for each message",
      default: "2m",
      source: "NATS, JetStream configuration",
      as: { "2m": { fsync: "none" }, always: {} },
    },
  },
  costs: { requestDelay: "lognormal(p50=0.15 ms, p99=1 ms)", cpuDelay: "0.12 ms" },
  costsSource:
    "what remains of a write at the leader of a stream after one round trip, over its two messages and the request",
  measured: `2 of 2 medians within 2 %: ${MEASURED}`,
};

export const rabbitmq: Product = {
  name: "rabbitmq",
  title: "RabbitMQ with quorum queues",
  version: "3.10",
  protocol: "raft",
  settings: {},
  costs: { requestDelay: "lognormal(p50=0.27 ms, p99=1.85 ms)", cpuDelay: "0.27 ms" },
  costsSource:
    "what remains of a confirmed message at the queue's leader after one round trip and a disk write, over its two messages and the request",
  measured: `1 of 1 medians within 3 %: ${MEASURED}`,
};
