/** Settings, messages, log records, and node state for the transaction store. */

import { IdSet } from "../../../core/collections/id-set.ts";
import { ValueStore } from "../../../core/collections/value-store.ts";
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { Step } from "../../../semantics/transaction.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { timeoutSetting } from "../../setting-shapes.ts";
import type { LockTable } from "../lock-table.ts";
import {
  checkServers,
  deriveTimeouts,
  restartDelaySetting,
  rpcTimeoutSetting,
  serversSetting,
} from "../stores.ts";
import type { StoreRules } from "./rules.ts";

export const parameters = {
  concurrency: {
    kind: "choice",
    choices: ["locking", "optimistic"],
    default: "locking",
    meaning:
      "concurrency control: two-phase locking (locking), or validating the reads at commit (optimistic)",
    source: "Eswaran et al., CACM 19(11), 1976; Kung & Robinson, TODS 6(2), 1981",
  },
  isolation: {
    kind: "choice",
    choices: ["serializable", "read-committed", "read-uncommitted"],
    default: "serializable",
    meaning:
      "isolation level; read-committed releases read locks immediately, and read-uncommitted takes no read locks",
    source: "Berenson et al., A Critique of ANSI SQL Isolation Levels, SIGMOD 1995, table 2",
  },
  deadlocks: {
    kind: "choice",
    choices: ["wound-wait", "wait-die", "detection", "lock-timeout"],
    default: "wound-wait",
    meaning:
      "deadlock handling: an older transaction aborts a younger lock holder (wound-wait), a younger transaction aborts instead of waiting for an older one (wait-die), probes find wait-for cycles (detection), or long waits abort (lock-timeout)",
    source: "Rosenkrantz, Stearns & Lewis, TODS 3(2), 1978; Chandy, Misra & Haas, TOCS 1(2), 1983",
  },
  lockTimeout: timeoutSetting(
    "maximum wait for a lock, if the deadlocks setting is lock-timeout; 0 selects a default based on the longest round-trip time and the disk write time",
    "automatic",
  ),
  servers: serversSetting,
  restartDelay: restartDelaySetting,
  transactionTimeout: timeoutSetting(
    "time limit for a transaction, including its restarts; a transaction that has not committed by then fails; 0 means 10 × rpcTimeout",
    "automatic",
  ),
  rpcTimeout: rpcTimeoutSetting,
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** Identifies one attempt of a transaction. The attempt also uses its ID as the value of its writes. */
interface OfAttempt {
  readonly attempt: number;
}

/**
 * How a step accesses its key:
 * - `write`: with an exclusive lock, held until the transaction ends.
 * - `read`: with a shared lock, held until commit.
 * - `brief`: with a shared lock that is released right after the read.
 * - `free`: without a lock, to be validated at commit (OCC).
 * - `dirty`: without a lock, and seeing uncommitted writes.
 */
export type Mode = "write" | "read" | "brief" | "free" | "dirty";

/**
 * Under optimistic concurrency control, a key that a server must validate. The server also locks the key if
 * the transaction writes it.
 */
export interface AccessedKey {
  readonly key: number;
  readonly writes: boolean;
  /** The value that was read. */
  readonly saw: number;
}

export type StoreMessage =
  | (OfAttempt & { readonly kind: "access"; readonly key: number; readonly mode: Mode })
  | (OfAttempt & {
      readonly kind: "accessed";
      readonly key: number;
      readonly value: number;
      readonly ticket: number;
    })
  /** A server's request that the coordinator abort the attempt. */
  | (OfAttempt & { readonly kind: "abort" })
  /**
   * A prepare request. `alone` is true if the receiver is the transaction's only server, which then commits
   * in one phase.
   */
  | (OfAttempt & {
      readonly kind: "prepare";
      readonly touched: readonly AccessedKey[];
      readonly alone: boolean;
      readonly ticket: number;
      readonly bytes: number;
    })
  /** `on` names the request, so that a delayed or duplicate vote is not counted in the wrong phase. */
  | (OfAttempt & { readonly kind: "vote"; readonly yes: boolean; readonly on: "prepare" | "validate" })
  /** OCC: validates the read set after all writes are locked. */
  | (OfAttempt & { readonly kind: "validate"; readonly touched: readonly AccessedKey[] })
  | (OfAttempt & { readonly kind: "decide"; readonly commits: boolean })
  | (OfAttempt & { readonly kind: "decided" })
  /** A server's query to the coordinator about the attempt's status. */
  | (OfAttempt & { readonly kind: "inquire" })
  | (OfAttempt & { readonly kind: "alive" })
  /** Sent by a server to itself, and delivered once a one-phase commit is durable. */
  | (OfAttempt & { readonly kind: "stored" })
  /**
   * Deadlock detection along the wait-for `path`. A `probe` message goes to the attempt's coordinator. The
   * coordinator then sends a `chase` message to the server where the attempt is waiting.
   */
  | (OfAttempt & { readonly kind: "probe"; readonly path: readonly Waiter[] })
  | (OfAttempt & { readonly kind: "chase"; readonly path: readonly Waiter[] });

export type MessageOf<Kind extends StoreMessage["kind"]> = Extract<StoreMessage, { kind: Kind }>;

export interface Waiter {
  readonly attempt: number;
  readonly coordinator: NodeId;
}

export type Ctx = Context<Settings, StoreMessage, StoreRules>;

/** A log record. `aborted` and `ended` are not forced, and reach the disk with the next forced record. */
export type StoreRecord = OfAttempt &
  (
    | { readonly what: "prepared"; readonly coordinator: NodeId; readonly writes: readonly number[] }
    | { readonly what: "committed"; readonly writes: readonly number[] }
    | { readonly what: "aborted" | "ended" }
    | { readonly what: "committing"; readonly to: readonly NodeId[] }
  );

export interface ForcedWrite {
  readonly records: readonly StoreRecord[];
}

/** The state obtained by replaying a node's log. */
export interface StoreLog {
  readonly values: ValueStore;
  readonly prepared: Map<number, { readonly coordinator: NodeId; readonly writes: readonly number[] }>;
  /** Transactions committed on this server. Used to detect a duplicate one-phase commit request. */
  readonly committed: IdSet;
  /** Commits that this node coordinates, each with the servers that have not acknowledged it. */
  readonly open: Map<number, readonly NodeId[]>;
}

export const emptyLog = (): StoreLog => ({
  values: new ValueStore(),
  prepared: new Map(),
  committed: new IdSet(),
  open: new Map(),
});

export const copyOf = ({ values, prepared, committed, open }: StoreLog): StoreLog => ({
  values: values.copy(),
  prepared: new Map(prepared),
  committed: committed.copy(),
  open: new Map(open),
});

/** Applies a record to a log. */
export function applyRecord(log: StoreLog, record: StoreRecord): void {
  const { attempt } = record;
  switch (record.what) {
    case "prepared":
      log.prepared.set(attempt, record);
      return;
    case "committed":
      log.prepared.delete(attempt);
      log.committed.add(Math.floor(attempt));
      for (const key of record.writes) log.values.set(key, attempt);
      return;
    case "aborted":
      log.prepared.delete(attempt);
      return;
    case "committing":
      log.open.set(attempt, record.to);
      return;
    case "ended":
      log.open.delete(attempt);
  }
}

/** A server's state for one transaction. */
export interface LocalTransaction {
  readonly coordinator: NodeId;
  /**
   * ID of this server's record of the transaction. If the server drops the transaction and later sees it
   * again, the new record has a different ID, which reveals that the locks were lost.
   */
  readonly ticket: number;
  /** Keys locked or requested. `modes` has the mode of each. */
  readonly keys: number[];
  readonly modes: Mode[];
  /** `storing` means that a one-phase commit is being written to disk. */
  status: "running" | "prepared" | "storing";
  /** Local times, in seconds, of the start of the lock wait and of the coordinator's last message. */
  waitsSince: number;
  heard: number;
  asked: boolean;
}

/** The coordinator's state for one transaction. */
export interface Running {
  readonly operation: Operation;
  readonly steps: readonly Step[];
  attempt: number;
  saw: number[];
  /**
   * Servers that hold state for the transaction. `tickets` holds the ID of each server's record, which the
   * server checks at prepare to detect lost locks.
   */
  servers: NodeId[];
  tickets: number[];
  phase: "reading" | "preparing" | "validating" | "resting";
  /** Servers that have not replied in the current phase. */
  awaiting: readonly NodeId[];
  /**
   * Local time at which the first attempt began, in seconds. `moved` is the time of the coordinator's latest
   * request to a server. During a backoff, `moved` is instead the time of the restart.
   */
  readonly began: number;
  moved: number;
}

export interface StoreNode {
  readonly log: StoreLog;
  /** Records that are buffered until the next forced write. */
  tail: StoreRecord[];
  /**
   * ID for the next transaction record that this server creates. After a crash, the IDs start above all
   * earlier IDs.
   */
  nextTicket: number;
  readonly locks: LockTable;
  readonly txns: Map<number, LocalTransaction>;
  /** Transactions that this node coordinates, by attempt ID. */
  readonly running: Map<number, Running>;
  /** Aborted transactions that are waiting to restart. */
  readonly resting: Running[];
  /** Whether the lock timeout timer is running. */
  isLockTimerArmed: boolean;
  isTimerArmed: boolean;
  committed: number;
  restarts: number;
  deadlocks: number;
  conflicts: number;
  lockings: number;
  waits: number;
  /** Number of lock waits that ended with the lock being granted. */
  waited: number;
  secondsWaited: number;
}

/** Forces a record to disk, together with any buffered records. */
export function force(node: StoreNode, record: StoreRecord, ctx: Ctx): void {
  node.tail.push(record);
  ctx.persist({ records: node.tail } satisfies ForcedWrite);
  node.tail = [];
}

export function derive(settings: Settings, facts: SystemFacts): Settings {
  const usual = Math.max(0.01, 20 * (facts.longestRtt + facts.write));
  // OCC never waits for locks, so the deadlock policy does not apply.
  const deadlocks = settings.concurrency === "locking" ? settings.deadlocks : parameters.deadlocks.default;
  return {
    ...settings,
    ...deriveTimeouts(settings, facts),
    deadlocks,
    servers: settings.servers || facts.nodes,
    lockTimeout: deadlocks === "lock-timeout" ? settings.lockTimeout || usual : 0,
  };
}

export function check(settings: Settings, nodes: number): void {
  const { concurrency, isolation } = settings;
  checkServers("transaction-store")(settings, nodes);
  if (concurrency === "optimistic" && isolation !== "serializable")
    throw new DomainError(
      `transaction-store: isolation must be serializable with optimistic concurrency, got ${isolation}`,
    );
}
