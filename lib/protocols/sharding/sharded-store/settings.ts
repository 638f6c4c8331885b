/** The sharded store's settings, with their defaults and validation. */
import { DomainError } from "../../../core/errors.ts";
import { lawOfSetting, type ValuesOf } from "../../../core/parameters.ts";
import type { ServedLoad, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { refuseOtherNodes } from "../../parts/role-counts.ts";
import { countSetting, serviceScvSetting, timeSetting } from "../../setting-shapes.ts";

export const shardedStoreParameters = {
  placement: {
    kind: "choice",
    choices: ["range", "modulo", "ring", "rendezvous", "jump"],
    default: "range",
    meaning: "where keys belong at first: equal ranges of keys, or slots of hashes placed by an algorithm",
  },
  servers: countSetting("servers; 0: all nodes except the routers", 0),
  routers: countSetting("routers: the first nodes; node 0 is also the monitor", 1, 1),
  startServers: countSetting("servers that own keys at first, the first ones; 0: all", 0),
  keySpace: { ...countSetting("keys that the store holds", 8, 1), tex: "N" },
  slots: countSetting("slots of hashed placements; a slot moves as a whole", 64, 1),
  valueBytes: {
    dimension: "size",
    min: 0,
    default: 1024,
    meaning: "size of a stored value, which determines the cost of a move",
  },
  serviceTime: {
    varies: true,
    dimension: "time",
    min: 0,
    default: 1e-3,
    tex: "S",
    meaning: "time of a server's worker for one request: its mean, or its distribution; 0: none",
  },
  serviceScv: { ...serviceScvSetting, tex: "c_s^2" },
  scanTime: timeSetting("the same for each further key of a scan", 0),
  chunkBytes: {
    dimension: "size",
    above: 0,
    default: 65536,
    meaning: "data per message of a copy",
  },
  copyWindow: countSetting("limit of unacknowledged chunks per server", 2, 1),
  copyRate: {
    dimension: "bandwidth",
    min: 0,
    default: 0,
    meaning: "bandwidth limit for copying from one server; 0: no limit",
  },
  moves: countSetting("ranges that may move at the same time", 4, 1),
  planInterval: timeSetting("time between two checks of the loads by the monitor; 0: never", 0),
  imbalance: {
    dimension: "one",
    above: 0,
    default: 0.2,
    meaning:
      "how far the hottest server's load may exceed the mean, relative to the mean, before the monitor acts",
  },
  askRetry: timeSetting("time after which a router retries", 1),
  copyRetry: timeSetting(
    "time without an answer after which monitor and servers resend the messages of a move",
    0.2,
  ),
  frontKeys: { ...countSetting("size of a cache at the router, in keys; 0: no cache", 0), tex: "c" },
  frontCache: {
    kind: "choice",
    choices: ["lru", "perfect"],
    default: "lru",
    meaning:
      "keys in the cache: the most recently read ones (LRU), or the first keys, which are the most popular unless popularity shifts",
  },
  frontTime: timeSetting("time of the router's worker for a read that its cache answers; 0: none", 0),
  headerBytes: headerBytesSetting,
} as const;

export type ShardedStoreTable = typeof shardedStoreParameters;
export type ShardedStoreSettings = ValuesOf<ShardedStoreTable>;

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
  refuseOtherNodes("sharded-store", ["routers", s.routers], s.servers, nodes);
  requireSetting(s.startServers <= s.servers, `startServers must be <= servers ${s.servers}`, s.startServers);
  const positions = s.placement === "range" ? s.keySpace : s.slots;
  const named = s.placement === "range" ? "keySpace" : "slots";
  // Compare with `servers`, not `startServers`, because a resize may spread the positions over all of them.
  requireSetting(positions >= s.servers, `${named} must be >= servers ${s.servers}`, positions);
  requireSetting(s.askRetry > 0 && s.copyRetry > 0, "askRetry and copyRetry must be > 0 s", 0);
  requireSetting(s.frontKeys <= s.keySpace, `frontKeys must be <= keySpace ${s.keySpace}`, s.frontKeys);
  requireSetting(
    s.frontKeys === 0 || s.routers === 1,
    "routers must be 1 with frontKeys, one door for all",
    s.routers,
  );
  const needs: [keyof ShardedStoreSettings, boolean, string][] = [
    ["slots", s.placement !== "range", "a hashed placement"],
    ["serviceScv", s.serviceTime > 0 && lawOfSetting(s, "serviceTime") === null, "a mean serviceTime"],
    ["scanTime", s.serviceTime > 0, "a serviceTime"],
    ["imbalance", s.planInterval > 0, "a planInterval"],
    ["frontCache", s.frontKeys > 0, "frontKeys"],
    ["frontTime", s.frontKeys > 0, "frontKeys"],
  ];
  for (const [name, works, need] of needs) {
    const parameter = shardedStoreParameters[name];
    requireSetting(
      works || s[name] === parameter.default,
      `${name} must have ${need} to have an effect`,
      s[name],
    );
  }
}
