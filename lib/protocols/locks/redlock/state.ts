/** Settings, messages, node state, and safety rules for Redlock. */
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import type { Calls, Group } from "../../parts/calls.ts";
import { costSetting, nodeCountSetting, timeoutSetting, timeSetting } from "../../setting-shapes.ts";

export const parameters = {
  fencing: {
    kind: "choice",
    choices: ["on", "off", "count"],
    default: "on",
    meaning:
      "how the resource handles a client's write if another client has written since the first client read the resource: rejects the write by compare-and-set (on), accepts it and fails the run with a mutual exclusion violation (off), or accepts and counts it (count)",
  },
  masters: nodeCountSetting(
    "number of independent masters, starting at node 0; 0 means 5, or the largest odd number that the cluster has room for",
    "automatic",
  ),
  ttl: {
    dimension: "time",
    above: 0,
    default: 2,
    tex: "L",
    meaning: "lock TTL: time after which a master expires an unreleased lock",
  },
  clockDrift: {
    dimension: "one",
    min: 0,
    below: 1,
    default: 0.01,
    meaning: "fraction of the TTL that a holder subtracts from its lock's validity to allow for clock drift",
  },
  askTimeout: timeoutSetting(
    "how long a client waits for a majority before it abandons an attempt; 0 means 3 × the longest round trip, but at least 10 ms",
    "automatic",
  ),
  retryDelay: timeSetting(
    "mean delay before a client retries a failed attempt; the delay is uniform between 0 and twice this value",
    0.2,
  ),
  hold: costSetting("time that a lock holder works before it writes", 0.01),
  writeDelay: timeSetting("delay between a holder's last validity check and sending its write", 0.001),
  rpcTimeout: timeoutSetting(
    "timeout before a request to the resource is resent; 0 derives it from the longest round trip and the disk write time",
    "automatic",
  ),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

interface OfLock {
  readonly key: number;
  /** A random value that identifies the lock's owner. Each attempt uses a new one. */
  readonly value: number;
}

export type RedlockMessage =
  /** Messages between clients and masters: `SET key value NX PX ttl`, its reply, and the release. */
  | (OfLock & { readonly kind: "acquire" })
  | (OfLock & { readonly kind: "acquired"; readonly isGranted: boolean })
  | (OfLock & { readonly kind: "release" })
  /**
   * A holder's read and write at the resource, and their replies. `last` identifies the write that was read.
   */
  | (OfLock & { readonly kind: "read"; readonly id: number })
  | { readonly kind: "seen"; readonly id: number; readonly last: number }
  | (OfLock & { readonly kind: "use"; readonly id: number; readonly last: number })
  | { readonly kind: "used"; readonly id: number; readonly accepted: boolean };

export type MessageOf<Kind extends RedlockMessage["kind"]> = Extract<RedlockMessage, { kind: Kind }>;
export type Ctx = Context<Settings, RedlockMessage, RedlockRules>;

/** One client operation: acquire the lock, read, work, write, and release the lock. */
export interface Visit {
  readonly operation: Operation;
  phase: "asking" | "resting" | "reading" | "working" | "writing";
  value: number;
  /** Local time at which the attempt started. `validUntil` is the local time at which the lock expires. */
  askedAt: number;
  validUntil: number;
  readonly grants: Set<NodeId>;
  readonly refusals: Set<NodeId>;
  /**
   * Identifies the write that this client operation read at the resource. A write is identified by the random
   * lock value of the client that made it.
   */
  last: number;
}

/** A lock held at a master. */
export interface Lock {
  readonly value: number;
  readonly until: number;
}

/** The resource's durable record of a key's last writer. */
export interface Write {
  readonly key: number;
  readonly value: number;
}

/** Placeholder value for a key that has never been written. */
export const UNWRITTEN = -1;

export interface RedlockNode {
  readonly calls: Calls<RedlockMessage>;
  readonly toResource: Group;
  // Client state.
  readonly operations: Operation[];
  visit: Visit | null;
  // Master state: the locks by key, and the local time at which the restart delay ends.
  readonly locks: Map<number, Lock>;
  readonly servesFrom: number;
  // Resource state, by key: the lock values of the last accepted write and of the last rejected write.
  readonly writes: Map<number, number>;
  readonly turnedAway: Map<number, number>;
  isViolated: boolean;
  // Counters for metrics.
  uses: number;
  late: number;
  refused: number;
  abandoned: number;
  tries: number;
  visits: number;
}

/** The rules that mutual exclusion depends on. Mutants override them one at a time. */
export interface RedlockRules {
  /** Returns the number of masters that must grant a lock. */
  quorum(masters: number): number;
  /** Returns the remaining validity, in seconds, of a lock that took `elapsed` seconds to acquire. */
  validity(elapsed: number, settings: Settings): number;
  /**
   * Returns how long a restarted master ignores requests, in seconds. The master forgot its locks in the
   * crash, so it must wait until they have expired.
   */
  restartDelay(settings: Settings): number;
  /** Reads the clock that masters use to expire locks. */
  clock(ctx: Pick<Ctx, "localTime" | "wallTime">): number;
  /** Returns whether a release request with this value may release the lock. */
  mayRelease(lock: Lock, value: number): boolean;
  /** Returns whether the resource accepts a write. */
  accepts(isLate: boolean, settings: Settings): boolean;
}

/** Safety margin for the precision of Redis key expiry, in seconds. */
const EXPIRY_MARGIN = 0.002;

export const redlockRules: RedlockRules = {
  quorum: (masters) => Math.floor(masters / 2) + 1,
  validity: (elapsed, { ttl, clockDrift }) => ttl - elapsed - clockDrift * ttl - EXPIRY_MARGIN,
  restartDelay: ({ ttl }) => ttl,
  clock: (ctx) => ctx.localTime(),
  mayRelease: (lock, value) => lock.value === value,
  accepts: (isLate, { fencing }) => !isLate || fencing !== "on",
};

const DEFAULT_MASTERS = 5;

export function derive(settings: Settings, { nodes, longestRtt, write }: SystemFacts): Settings {
  const most = Math.min(DEFAULT_MASTERS, nodes - 1);
  return {
    ...settings,
    masters: settings.masters || most - ((most + 1) % 2),
    askTimeout: settings.askTimeout || Math.max(0.01, 3 * longestRtt),
    rpcTimeout: settings.rpcTimeout || Math.max(0.1, 5 * longestRtt + 10 * write),
  };
}

export function check({ masters, ttl, hold, clockDrift }: Settings, nodes: number): void {
  if (nodes < 2)
    throw new DomainError(`redlock: nodes must be >= 2 because the last node is the resource, got ${nodes}`);
  if (masters >= nodes)
    throw new DomainError(
      `redlock: masters must be < nodes ${nodes} because the last node is the resource, got ${masters}`,
    );
  const validFor = (life: number): number => redlockRules.validity(0, { ttl: life, clockDrift } as Settings);
  const longest = validFor(ttl);
  // Validity is linear in the TTL, so solve for the TTL at which it equals `hold`.
  const least = (hold - validFor(0)) / (validFor(1) - validFor(0));
  if (longest <= 0)
    throw new DomainError(
      `redlock: ttl must be > ${least} s, so that a lock is valid for longer than hold ${hold} s, got ${ttl} s`,
    );
  if (hold >= longest)
    throw new DomainError(`redlock: hold must be < ${longest} s, the lock's validity period, got ${hold} s`);
}
