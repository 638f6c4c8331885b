/** Preset for Redis with Sentinel, using the setting names from redis.conf and sentinel.conf. */
import { parseQuantity } from "../core/units.ts";
import { serverCalibration } from "./calibration.ts";
import type { Assignments, Product, ProductSetting } from "./product.ts";

const SENTINEL = "Redis 7.0, src/sentinel.c and sentinel.conf";
const SERVER = "Redis 7.0, redis.conf";

/**
 * Defines a duration setting. A bare number is in `unit`, as in Redis, but an explicit unit is also accepted.
 */
const time = (
  [name, unit]: readonly [string, "ms" | "s"],
  ...[meaning, fallback, as, source]: readonly [string, string, string, string]
): Readonly<Record<string, ProductSetting>> => ({
  [name]: {
    meaning,
    default: fallback,
    source,
    as: (value): Assignments => {
      const text = /^[\d.]+$/.test(value) ? `${value} ${unit}` : value;
      return { [as]: `${parseQuantity(`redis-sentinel: ${name}`, text, "time")} s` };
    },
  },
});

export const redisSentinel: Product = {
  name: "redis-sentinel",
  title: "Redis with replicas and Sentinel",
  version: "7.0",
  protocol: "sentinel",
  settings: {
    ...time(
      ["down-after-milliseconds", "ms"],
      "time without a reply before a sentinel considers the primary down",
      ...(["30000", "downAfter", SENTINEL] as const),
    ),
    ...time(
      ["failover-timeout", "ms"],
      "timeout for a failover; a failed failover is retried after twice this time",
      ...(["180000", "failoverTimeout", SENTINEL] as const),
    ),
    "min-replicas-to-write": {
      meaning: "minimum number of recently responsive replicas for the primary to accept writes",
      default: "0",
      source: SERVER,
      as: "minReplicas",
    },
    ...time(
      ["min-replicas-max-lag", "s"],
      "maximum time since a replica's last acknowledgment for it to count toward min-replicas-to-write",
      ...(["10", "maxLag", SERVER] as const),
    ),
  },
  costs: {
    cpuRequest: "11 us",
    cpuReply: "1 us",
    cpuSend: "1 us",
    cpuReceive: "2 us",
    requestDelay: "19 us",
  },
  calibration: serverCalibration(
    "redis-benchmark -t set -c 1 -n 20000",
    "redis-benchmark -t set -c 50 -n 200000",
  ),
  costsSource:
    "measured with redis-benchmark -t set on one machine. The CPU time per request was measured with 50 clients, both with two replicas and without replicas. The median latency was measured with a single client",
  measured:
    "4 of 4 mean outage durations within 8%: primary killed or partitioned (npx protolab reproduce redis_failover_measured)",
};
