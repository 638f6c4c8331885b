/** The sharded store's settings, with their defaults and validation. */

import { DomainError } from "../../../core/errors.ts";
import { lawOfSetting, type ValuesOf } from "../../../core/settings/parameters.ts";
import type { ServedLoad, SystemFacts } from "../../../simulation/protocol.ts";
import type { UsualSettings } from "../../../simulation/shared-settings.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { checkRoleCounts } from "../../parts/role-counts.ts";
import {
  countSetting,
  flagged,
  nodeCountSetting,
  serviceScvSetting,
  timeSetting,
} from "../../setting-shapes.ts";
import { BY_KEY } from "../../usual-load.ts";

export const shardedStoreParameters = {
  placement: {
    kind: "choice",
    choices: ["range", "modulo", "ring", "rendezvous", "jump"],
    default: "range",
    meaning:
      "initial sharding scheme: equal key ranges, or hash slots assigned by modulo, a consistent hashing ring, rendezvous hashing, or jump hash",
  },
  servers: nodeCountSetting("number of servers; 0 means all nodes except the routers", "automatic"),
  routers: nodeCountSetting(
    "number of routers; they are the first nodes, and node 0 also rebalances the shards",
    1,
    1,
  ),
  startServers: nodeCountSetting(
    "number of servers that own keys at the start; 0 means all servers",
    "automatic",
  ),
  keySpace: {
    ...countSetting(
      "number of keys in the store; in a scenario, the default grows with the keys and servers",
      8,
      1,
    ),
    tex: "N",
  },
  slots: countSetting("number of hash slots for a hashed placement; a slot always migrates as a unit", 64, 1),
  valueBytes: {
    dimension: "size",
    min: 0,
    default: 1024,
    meaning: "size of a stored value, which determines the cost of a migration",
  },
  serviceTime: {
    isCost: true,
    varies: true,
    dimension: "time",
    min: 0,
    default: 1e-3,
    tex: "S",
    meaning: "service time of a request at a server, as a mean or a distribution; 0 means instantaneous",
  },
  serviceScv: { ...serviceScvSetting, tex: "c_s^2" },
  scanTime: timeSetting("additional service time for each key in a scan after the first", 0),
  chunkBytes: {
    dimension: "size",
    above: 0,
    default: 65536,
    meaning: "size of each chunk of data sent during a migration",
  },
  copyWindow: countSetting("maximum number of unacknowledged migration chunks per server", 2, 1),
  copyRate: flagged(["zeroIsAutomatic"], {
    dimension: "bandwidth",
    min: 0,
    default: 0,
    meaning: "bandwidth limit for migrating data from one server; 0 means no limit",
  }),
  moves: countSetting("maximum number of concurrent shard migrations", 4, 1),
  planInterval: timeSetting(
    "interval between the monitor's checks for hot shards; 0 disables automatic rebalancing",
    0,
  ),
  imbalance: {
    dimension: "one",
    above: 0,
    default: 0.2,
    meaning: "fraction by which the hottest server's load may exceed the mean before the monitor rebalances",
  },
  askRetry: timeSetting("timeout after which a router retries a request", 1),
  copyRetry: timeSetting(
    "timeout after which the monitor and servers resend unacknowledged migration messages",
    0.2,
  ),
  frontKeys: {
    ...countSetting("capacity of the front cache at the router, in keys; 0 disables the cache", 0),
    tex: "c",
  },
  frontCache: {
    kind: "choice",
    choices: ["lru", "perfect"],
    default: "lru",
    meaning:
      'front cache policy: "lru" keeps the most recently read keys; "perfect" keeps the lowest-numbered keys, which are the most popular unless popularity shifts',
  },
  frontTime: timeSetting("service time of a front cache hit at the router; 0 means instantaneous", 0),
  headerBytes: headerBytesSetting,
} as const;

export type ShardedStoreTable = typeof shardedStoreParameters;
export type ShardedStoreSettings = ValuesOf<ShardedStoreTable>;

/**
 * Returns the defaults of a scenario, from its unparsed settings. The store holds all keys of the workload, and
 * every server gets a range or a slot.
 */
export function shardedStoreDefaults(given: Readonly<Record<string, unknown>>): UsualSettings {
  const { keySpace, slots, routers } = shardedStoreParameters;
  const count = (value: unknown): number => (Number.isInteger(Number(value)) ? Number(value) : 0);
  const servers =
    count(given["servers"]) || count(given["nodes"]) - count(given["routers"] ?? routers.default);
  const isRange = (given["placement"] ?? "range") === "range";
  const keys = count(given["keySpace"]) || BY_KEY.keys;
  const stored = Math.max(count(given["keys"]) || keys, isRange ? servers : 0);
  return {
    keys,
    ...(stored > keySpace.default ? { keySpace: stored } : {}),
    ...(!isRange && servers > slots.default ? { slots: servers } : {}),
  };
}

/** Fills in the defaults for `servers` and `startServers`. */
export function deriveShardedStore(
  given: ShardedStoreSettings,
  { nodes }: SystemFacts,
): ShardedStoreSettings {
  const servers = given.servers === 0 ? Math.max(0, nodes - given.routers) : given.servers;
  return { ...given, servers, startServers: given.startServers === 0 ? servers : given.startServers };
}

/** Returns a lower bound on the busiest server's utilization, by assuming that load is spread evenly. */
export function busiestShard(s: ShardedStoreSettings, { rates, reads, keys }: ServedLoad): number {
  // With a front cache, only writes are certain to reach the servers.
  const served = s.frontKeys > 0 ? 1 - reads : 1;
  const rate = served * rates.reduce((sum, one) => sum + one, 0);
  return (rate * s.serviceTime) / Math.min(s.servers, keys);
}

function requireSetting(holds: boolean, rule: string, got: unknown): void {
  if (!holds) throw new DomainError(`sharded-store: ${rule}, got ${String(got)}`);
}

/** Rejects invalid settings, and settings that would have no effect on the result. */
export function checkShardedStore(s: ShardedStoreSettings, nodes: number): void {
  checkRoleCounts("sharded-store", ["routers", s.routers], s.servers, nodes);
  requireSetting(s.startServers <= s.servers, `startServers must be <= servers ${s.servers}`, s.startServers);
  const positions = s.placement === "range" ? s.keySpace : s.slots;
  const named = s.placement === "range" ? "keySpace" : "slots";
  // Compare with `servers`, not `startServers`, because resharding may later spread the keys or hash slots
  // over all servers.
  requireSetting(positions >= s.servers, `${named} must be >= servers ${s.servers}`, positions);
  requireSetting(s.askRetry > 0 && s.copyRetry > 0, "askRetry and copyRetry must be > 0 s", 0);
  requireSetting(s.frontKeys <= s.keySpace, `frontKeys must be <= keySpace ${s.keySpace}`, s.frontKeys);
  requireSetting(
    s.frontKeys === 0 || s.routers === 1,
    "routers must be 1 when frontKeys is set, so that every request passes through the same cache",
    s.routers,
  );
  const needs: [keyof ShardedStoreSettings, boolean, string][] = [
    ["slots", s.placement !== "range", "a hashed placement"],
    [
      "serviceScv",
      s.serviceTime > 0 && lawOfSetting(s, "serviceTime") === null,
      "a serviceTime given as a mean",
    ],
    ["scanTime", s.serviceTime > 0, "a serviceTime"],
    ["imbalance", s.planInterval > 0, "a planInterval"],
    ["frontCache", s.frontKeys > 0, "frontKeys"],
    ["frontTime", s.frontKeys > 0, "frontKeys"],
  ];
  for (const [name, works, need] of needs) {
    const parameter = shardedStoreParameters[name];
    requireSetting(
      works || s[name] === parameter.default,
      `${name} must be used with ${need} to have an effect`,
      s[name],
    );
  }
}
