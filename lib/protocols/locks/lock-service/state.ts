/** Settings, messages, node state, and safety rules for the lock service. */
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import { Semantics, type SemanticsDefinition } from "../../../semantics/semantics.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting, heartbeatIntervalSetting } from "../../consensus/settings.ts";
import type { Calls, Group } from "../../parts/calls.ts";
import { LOGS, logOf, logSetting } from "../../parts/logs.ts";
import type { PartReply } from "../../parts/part.ts";
import type { Holder } from "../../parts/with-parts.ts";
import { costSetting, flagged, nodeCountSetting, timeoutSetting, timeSetting } from "../../setting-shapes.ts";

export const parameters = {
  fencing: {
    kind: "choice",
    choices: ["on", "off", "count"],
    default: "on",
    meaning:
      "how the resource handles a write with a stale fencing token: rejects it (on), accepts it and fails the run with a mutual exclusion violation (off), or accepts and counts it (count)",
  },
  replicas: nodeCountSetting(
    "number of lock servers, starting at node 0; 0 means 3, or 1 if there are fewer than 4 nodes",
    "automatic",
  ),
  log: { ...logSetting, meaning: "protocol that replicates the locks" },
  lease: flagged(["isTimeout"], {
    dimension: "time",
    above: 0,
    default: 2,
    tex: "L",
    meaning:
      "lease duration: how long a lock stays held after its last renewal, like Chubby's 12 s lease, a ZooKeeper session timeout, or an etcd TTL",
  }),
  lockDelay: timeSetting(
    "extra time for which an expired lock stays unavailable to other clients (Chubby's lock-delay)",
    0,
  ),
  wakes: {
    kind: "choice",
    choices: ["next", "all"],
    default: "next",
    meaning:
      'which waiters to wake when a lock is released: "next" wakes only the first in the queue, as in ZooKeeper\'s recipe, Chubby, and etcd; "all" wakes every waiter, which causes a thundering herd',
  },
  drift: {
    dimension: "one",
    min: 0,
    below: 1,
    default: 0,
    tex: "\\rho",
    meaning:
      "maximum clock drift to allow for; a lock holder relies on its lease for only the fraction (1 − drift) / (1 + drift) of the lease duration",
  },
  hold: costSetting("time that a lock holder works before it writes", 0.01),
  writeDelay: timeSetting("delay between a holder's last lease check and sending its write", 0.001),
  rpcTimeout: timeoutSetting(
    "timeout before a request is resent; 0 means a value derived from the longest round trip and the disk write time",
    "automatic",
  ),
  heartbeatInterval: heartbeatIntervalSetting,
  electionTimeoutMin: timeoutSetting(
    "minimum election timeout of the replicated log; 0 uses the log protocol's default",
    "automatic",
  ),
  electionTimeoutMax: timeoutSetting(
    "maximum election timeout of the replicated log; 0 means twice the minimum",
    "automatic",
  ),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/**
 * A lock's replicated state. The first client in `waiting` holds the lock. `token` is the holder's fencing
 * token, and `renewals` counts the holder's lease renewals.
 */
export type Queue = {
  readonly waiting: readonly number[];
  readonly token: number;
  readonly renewals: number;
};
/**
 * Value passed as the renewal count of an `expire` call if the client to be expired is still waiting for the
 * lock.
 */
export const STILL_WAITING = -1;

type Change = readonly [state: Queue, answer: Queue];

const withResult = (state: Queue): Change => [state, state];
const answerFrom = (state: Queue): Queue => state;

export const joined = (state: Queue, owner: number): Change => {
  const { waiting, token, renewals } = state;
  return withResult({ waiting: waiting.length === 0 ? [owner] : [...waiting, owner], token, renewals });
};

/**
 * Removes a client from the queue. If that client held the lock, the next client gets the lock with a new
 * token.
 */
const without = (state: Queue, owner: number): Change => {
  const { waiting, token, renewals } = state;
  if (waiting[0] === owner) return withResult({ waiting: waiting.slice(1), token: token + 1, renewals: 0 });
  const others = waiting.filter((other) => other !== owner);
  return withResult(others.length === waiting.length ? state : { waiting: others, token, renewals });
};

/**
 * The lock's state machine. It is a queue, so that a release wakes only one client, as in ZooKeeper's recipe
 * (Hunt et al., ATC 2010, §2.4).
 *
 * The state machine has no clock. An `expire` call names the last renewal that the server saw, and has no
 * effect if the lease has been renewed since.
 */
export const lockQueue: SemanticsDefinition<Queue> = {
  name: "lock-queue",
  initial: { waiting: [], token: 1, renewals: 0 },
  calls: {
    enter: { apply: joined, answerFrom },
    renew: {
      answerFrom,
      apply: (state, owner: number, renewals: number) =>
        withResult(state.waiting[0] === owner ? { ...state, renewals } : state),
    },
    expire: {
      answerFrom,
      apply: (state, owner: number, renewals: number) =>
        (state.waiting[0] === owner ? state.renewals : STILL_WAITING) === renewals
          ? without(state, owner)
          : withResult(state),
    },
    leave: { apply: without, answerFrom },
    look: { reads: true, apply: withResult },
  },
};

export const semanticsBy = (definition: SemanticsDefinition<Queue>): Semantics =>
  new Semantics(definition as unknown as SemanticsDefinition<unknown>, definition.name);

export type Step = "enter" | "renew" | "leave" | "look";

interface OfLock {
  readonly key: number;
  /**
   * Identifies the client operation that requests the lock. This number combines the operation's ID and the
   * client's node ID.
   */
  readonly owner: number;
}

export type LockMessage =
  | PartReply
  | (OfLock & {
      readonly kind: "askLock";
      readonly id: number;
      readonly step: Step;
      readonly renewals: number;
    })
  /** The client's position in the queue, where 0 is the holder. An `id` of -1 marks an unsolicited grant. */
  | (OfLock & {
      readonly kind: "lockState";
      readonly id: number;
      readonly token: number;
      readonly place: number;
    })
  /** Notifies each waiter that the lock has a new holder. Used with `wakes: "all"`. */
  | (OfLock & { readonly kind: "lockPassed" })
  | { readonly kind: "elsewhere"; readonly id: number; readonly leader: NodeId | null }
  /** A write to the resource. `used` is the reply. */
  | (OfLock & { readonly kind: "use"; readonly id: number; readonly token: number })
  | { readonly kind: "used"; readonly id: number; readonly accepted: boolean };

export type MessageOf<Kind extends LockMessage["kind"]> = Extract<LockMessage, { kind: Kind }>;
export type Ctx = Context<Settings, LockMessage, LockRules>;

/** One client operation: acquire the lock, work, write to the resource, and release the lock. */
export interface Visit {
  readonly operation: Operation;
  readonly owner: number;
  phase: "waiting" | "working" | "writing" | "done";
  token: number;
  renewals: number;
  /** The pending request to the lock servers, with the local time at which it was first sent. */
  asked: { readonly id: number; readonly step: Step; readonly at: number } | null;
  /** Local time that is a lower bound on the start of the current lease. */
  leasedFrom: number;
}

/** A server's lease timers for one lock, covering the holder and all waiters. */
export interface LeaseTimers {
  /** The queue from the most recent log reply. */
  waiting: readonly number[];
  renewals: number;
  /** Expiry time of each client, in queue order. */
  until: number[];
}

/** The resource's durable record of the highest token accepted for a key. */
export interface Fence {
  readonly key: number;
  readonly token: number;
}

export interface LockNode extends Holder {
  readonly calls: Calls<LockMessage>;
  readonly toServers: Group;
  readonly toResource: Group;
  // Client state.
  readonly operations: Operation[];
  visit: Visit | null;
  // Server state: lease timers by key.
  readonly watched: Map<number, LeaseTimers>;
  // Resource state, by key: the highest token seen, and the token of the most recent late write.
  readonly fences: Map<number, number>;
  readonly latecomers: Map<number, number>;
  isViolated: boolean;
  // Counters for metrics.
  uses: number;
  late: number;
  refused: number;
  expired: number;
  abandoned: number;
}

/** The rules that mutual exclusion depends on. Mutants override them one at a time. */
export interface LockRules {
  readonly locks: Semantics;
  /** Returns whether the resource accepts a write. */
  accepts(token: number, greatest: number, settings: Settings): boolean;
  /** Applies a record to the state that survives a crash of the resource. */
  remember(fences: Map<number, number>, fence: Fence): void;
}

export const lockRules: LockRules = {
  locks: semanticsBy(lockQueue),
  accepts: (token, greatest, { fencing }) => token >= greatest || fencing !== "on",
  remember: (fences, { key, token }) => void fences.set(key, Math.max(token, fences.get(key) ?? 0)),
};

/**
 * Number of log operation IDs reserved for each client operation. Half are for the client's own requests, and
 * half are for the server's lease expirations.
 */
export const IDS_PER_VISIT = 256;
export const MOST_RENEWALS = (IDS_PER_VISIT - 4) / 2;
/** Number of renewals per lease duration. */
export const RENEWALS_PER_LEASE = 3;

/**
 * Returns how long a holder may rely on its lease, measured on the holder's clock. This is shorter than the
 * lease, because the holder's clock may run slow while the server's runs fast (Gray & Cheriton, SOSP 1989,
 * §2).
 */
export const safeLeaseDuration = ({ lease, drift }: Settings): number => (lease * (1 - drift)) / (1 + drift);

export function derive(settings: Settings, facts: SystemFacts): Settings {
  const replicas = settings.replicas || (facts.nodes < 4 ? 1 : 3);
  const log = logOf(LOGS, { ...settings, replicas }, facts).settings;
  const { heartbeatInterval, electionTimeoutMin, electionTimeoutMax } = log;
  return {
    ...settings,
    ...({ heartbeatInterval, electionTimeoutMin, electionTimeoutMax } as Partial<Settings>),
    replicas,
    rpcTimeout: settings.rpcTimeout || Math.max(0.1, 5 * facts.longestRtt + 10 * facts.write),
  };
}

export function check({ replicas, hold, lease }: Settings, nodes: number): void {
  if (nodes < 2)
    throw new DomainError(
      `lock-service: nodes must be >= 2 because the last node is the resource, got ${nodes}`,
    );
  if (replicas >= nodes)
    throw new DomainError(
      `lock-service: replicas must be < nodes ${nodes} because the last node is the resource, got ${replicas}`,
    );
  const most = Math.floor(MOST_RENEWALS / RENEWALS_PER_LEASE);
  if (hold > most * lease)
    throw new DomainError(`lock-service: hold must be <= ${most} leases of ${lease} s, got ${hold} s`);
}
