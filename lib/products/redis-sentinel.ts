/** Preset for Redis with Sentinel, using the setting names from redis.conf and sentinel.conf. */

import { redisCalibration } from "./calibration.ts";
import { secondsIn } from "./durations.ts";
import { connectionLimit, sizeLimit } from "./limits.ts";
import type { Product, ProductSetting, SettingLookup } from "./product.ts";
import { booleanAs, freeBytes, smallMessages, unsyncedWrites } from "./shared.ts";

const SENTINEL = "Redis 7.0, src/sentinel.c and sentinel.conf";
const SERVER = "Redis 7.0, redis.conf";

/** Defines a duration setting. A bare number is in `unit`, as in Redis. */
const time = (
  name: string,
  meaning: string,
  fallback: string,
  unit: "ms" | "s",
  as: string,
  source: string,
): ProductSetting => ({
  meaning,
  default: fallback,
  source,
  normalize: (value) => (/^[\d.]+$/.test(value) ? `${value} ${unit}` : value),
  as: (value) => ({ [as]: `${secondsIn(`redis-sentinel: ${name}`, value)} s` }),
});

/**
 * Returns the mean time in seconds from a replica's last acknowledgment until Redis stops counting it.
 * `refreshGoodSlavesCount` in src/replication.c compares whole seconds with <=, which adds 0.5 s on average.
 * It runs once a second, which adds another 0.5 s.
 */
function effectiveLag(value: string, setting: SettingLookup): number {
  const lag = secondsIn("redis-sentinel: min-replicas-max-lag", value);
  const isChecked = lag > 0 && Number(setting("minReplicas") || setting("min-replicas-to-write")) > 0;
  return isChecked ? lag + 1 : lag;
}

export const redisSentinel: Product = {
  name: "redis-sentinel",
  title: "Redis with replicas and Sentinel",
  version: "7.0",
  protocol: "sentinel",
  syncs: (setting) => setting("appendonly") === "yes" && setting("appendfsync") === "always",
  builderFsync: "1 ms",
  settings: {
    "down-after-milliseconds": time(
      "down-after-milliseconds",
      "time without a reply before a sentinel considers the primary down",
      "30000",
      "ms",
      "downAfter",
      SENTINEL,
    ),
    "failover-timeout": time(
      "failover-timeout",
      "timeout for a failover; a failed failover is retried after twice this time",
      "180000",
      "ms",
      "failoverTimeout",
      SENTINEL,
    ),
    "min-replicas-to-write": {
      meaning: "minimum number of recently responsive replicas for the primary to accept writes",
      default: "0",
      source: SERVER,
      aliases: ["min-slaves-to-write"],
      as: "minReplicas",
    },
    "min-replicas-max-lag": {
      ...time(
        "min-replicas-max-lag",
        "maximum time since a replica's last acknowledgment for it to count toward min-replicas-to-write; 0 disables that rule",
        "10",
        "s",
        "maxLag",
        SERVER,
      ),
      aliases: ["min-slaves-max-lag"],
      as: (value, setting) => ({ maxLag: `${effectiveLag(value, setting)} s` }),
    },
    appendonly: {
      meaning: "whether writes are logged to the append-only file",
      default: "no",
      source: SERVER,
      normalize: booleanAs("yes", "no"),
      needs: "appendfsync=always or a server restarts",
      as: { no: {}, yes: {} },
    },
    appendfsync: {
      meaning: "when the append-only file is synced; only with always does a write wait for the disk",
      default: "everysec",
      source: SERVER,
      normalize: (value) => value.toLowerCase(),
      needs: "appendonly=yes",
      applies: (setting) => setting("appendonly") === "yes",
      as: { everysec: {}, no: {}, always: { syncWrites: "true" } },
    },
    ...connectionLimit("maxclients", { default: "10000", source: SERVER }),
    ...sizeLimit("proto-max-bulk-len", { default: "512mb", source: SERVER }, 1000),
  },
  // RESP frames a SET of 100 B under a key of 16 B with 44 B. The protocol adds 16 B to each replicated write itself.
  behavior: { headerBytes: "28 B" },
  simulated: [
    "asynchronous replication, and the writes that a failover loses",
    "failure detection, the sentinels' election, and the promotion of a replica",
    "rejecting writes while too few replicas respond",
    "waiting for the append-only file",
  ],
  notSimulated: [
    unsyncedWrites(
      "anything but appendonly=yes and appendfsync=always",
      ({ system }) => system.settings.syncWrites === false,
    ),
    freeBytes("redis-sentinel"),
    smallMessages(
      "redis-sentinel",
      "the text of INFO replies, and the sentinels' messages through the servers",
    ),
    {
      what: "Redis Cluster",
      effect: "one primary holds all keys, and sentinels replace it",
      settings: ["cluster-enabled"],
    },
    {
      what: "the commands WAIT and WAITAOF",
      effect: "no write waits for a replica; primary-backup with acks does",
      settings: ["wait", "WAIT", "waitaof", "WAITAOF"],
    },
    {
      what: "pipelining and I/O threads",
      effect: "each command is sent in a separate message, and one thread handles all commands",
      settings: ["pipeline", "io-threads"],
    },
    {
      what: "replica priorities",
      effect: "any replica can be promoted",
      settings: ["replica-priority", "slave-priority"],
    },
    {
      what: "the variation in when Redis notices a lagging replica",
      effect: "a replica counts for 1 s longer than min-replicas-max-lag, the mean of the real 0 to 2 s",
    },
    { what: "partial resynchronization", effect: "a replica that misses a write gets a full copy" },
    { what: "snapshots, rewrites, and eviction", effect: "their pauses are missing from the tail latency" },
  ],
  costs: {
    cpuRequest: "11 us",
    cpuReply: "1 us",
    cpuSend: "1 us",
    cpuReceive: "2 us",
    requestDelay: "19 us",
    loopback: "true",
  },
  calibration: redisCalibration,
  costsSource:
    "measured with redis-benchmark -t set on one machine. The CPU time per request was measured with 50 clients, both with two replicas and without replicas. The median latency was measured with a single client",
  measured:
    "4 of 4 mean outage durations within 8%: primary killed or partitioned (npx protolab reproduce redis_failover_measured)",
};
