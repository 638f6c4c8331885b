/** The store of transactions: its settings, what is sent, written and kept. */
import { DomainError } from "../../../core/errors.ts";
import { IdSet } from "../../../core/id-set.ts";
import type { ValuesOf } from "../../../core/parameters.ts";
import { ValueStore } from "../../../core/value-store.ts";
import type { Step } from "../../../semantics/transaction.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { timeSetting } from "../../setting-shapes.ts";
import type { LockTable } from "../lock-table.ts";
import {
  checkServers,
  derivePatience,
  patienceSetting,
  restartDelaySetting,
  serversSetting,
} from "../stores.ts";
import type { StoreRules } from "./rules.ts";

export const parameters = {
  concurrency: {
    kind: "choice",
    choices: ["locking", "optimistic"],
    default: "locking",
    meaning: "concurrency control: two-phase locking, or validation at the end that nothing read has changed",
    source: "Eswaran et al., CACM 19(11), 1976; Kung & Robinson, TODS 6(2), 1981",
  },
  isolation: {
    kind: "choice",
    choices: ["serializable", "read-committed", "read-uncommitted"],
    default: "serializable",
    meaning: "isolation level; below serializable, reads release their locks at once, or take none",
    source: "Berenson et al., A Critique of ANSI SQL Isolation Levels, SIGMOD 1995, table 2",
  },
  deadlocks: {
    kind: "choice",
    choices: ["wound-wait", "wait-die", "detection", "lock-timeout"],
    default: "wound-wait",
    meaning:
      "how deadlocks are resolved: an older transaction aborts a younger one that holds its lock; a younger one that would wait for an older one aborts; cycles of waiting transactions are detected; a transaction that has waited too long aborts",
    source: "Rosenkrantz, Stearns & Lewis, TODS 3(2), 1978; Chandy, Misra & Haas, TOCS 1(2), 1983",
  },
  lockTimeout: timeSetting(
    "longest wait for a lock, where that is what ends deadlocks; 0 follows the longest round trip and the disk",
    0,
  ),
  servers: serversSetting,
  restartDelay: restartDelaySetting,
  transactionTimeout: timeSetting(
    "time after which a transaction that has not committed is given up, restarts included; 0 is ten times the patience",
    0,
  ),
  patience: patienceSetting,
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** Of one attempt of a transaction. What it writes, it writes under its own number, so values tell who wrote them. */
interface OfAttempt {
  readonly attempt: number;
}

/**
 * How a step takes its key: for itself or with other readers, to the end; with them for a moment; as it is, or as somebody has just
 * written it and may take back.
 */
export type Mode = "write" | "read" | "brief" | "free" | "dirty";

/** Without locks: what a server is asked to hold still until the end. */
export interface Touched {
  readonly key: number;
  readonly writes: boolean;
  /** What was read. */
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
  /** A server to the coordinator: this attempt must end. */
  | (OfAttempt & { readonly kind: "abort" })
  /** `alone`: nobody else has to be asked, so the server commits if it can. */
  | (OfAttempt & {
      readonly kind: "prepare";
      readonly touched: readonly Touched[];
      readonly alone: boolean;
      readonly ticket: number;
      readonly bytes: number;
    })
  /** To which of the two questions: one that comes late, or twice, is no answer to the other. */
  | (OfAttempt & { readonly kind: "vote"; readonly yes: boolean; readonly on: "prepare" | "validate" })
  /** After all writes are locked: is what was only read still so? */
  | (OfAttempt & { readonly kind: "validate"; readonly touched: readonly Touched[] })
  | (OfAttempt & { readonly kind: "decide"; readonly commits: boolean })
  | (OfAttempt & { readonly kind: "decided" })
  /** A server to the coordinator: what has become of it? */
  | (OfAttempt & { readonly kind: "inquire" })
  | (OfAttempt & { readonly kind: "alive" })
  /** To itself: what was committed here alone is durable. */
  | (OfAttempt & { readonly kind: "stored" })
  /** Who waits for whom, from the first of `path` on: asked of the coordinator, then of the server where that one waits. */
  | (OfAttempt & { readonly kind: "probe"; readonly path: readonly Waiter[] })
  | (OfAttempt & { readonly kind: "chase"; readonly path: readonly Waiter[] });

export type Said<Kind extends StoreMessage["kind"]> = Extract<StoreMessage, { kind: Kind }>;

export interface Waiter {
  readonly attempt: number;
  readonly coordinator: NodeId;
}

export type Ctx = Context<Settings, StoreMessage, StoreRules>;

/** What a disk is told. Those of `lazily` are not waited for: they reach it with the next that is. */
export type StoreRecord = OfAttempt &
  (
    | { readonly what: "prepared"; readonly coordinator: NodeId; readonly writes: readonly number[] }
    | { readonly what: "committed"; readonly writes: readonly number[] }
    | { readonly what: "aborted" | "ended" }
    | { readonly what: "committing"; readonly to: readonly NodeId[] }
  );

export interface Forced {
  readonly records: readonly StoreRecord[];
}

/** What records come to. */
export interface StoreLog {
  readonly values: ValueStore;
  readonly prepared: Map<number, { readonly coordinator: NodeId; readonly writes: readonly number[] }>;
  /** Transactions committed by this server alone. */
  readonly committed: IdSet;
  /** The coordinator's, of which not all have heard. */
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

/** Takes a record in. */
export function enter(log: StoreLog, record: StoreRecord): void {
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

/** A transaction at a server. */
export interface Visitor {
  readonly coordinator: NodeId;
  /** Told apart from the same one that had been forgotten: what was locked by that one is not any more. */
  readonly ticket: number;
  /** Keys that it has locked, or waits for, and how. */
  readonly keys: number[];
  readonly modes: Mode[];
  /** `storing`: commits here, once that is durable. */
  standing: "running" | "prepared" | "storing";
  /** Seconds of the node's clock: when it began to wait for a lock, and when its coordinator was last heard of. */
  waitsSince: number;
  heard: number;
  asked: boolean;
}

/** A transaction at its coordinator. */
export interface Running {
  readonly operation: Operation;
  readonly steps: readonly Step[];
  attempt: number;
  saw: number[];
  /** Servers that keep something for it, with their tickets. */
  servers: NodeId[];
  tickets: number[];
  phase: "reading" | "preparing" | "validating" | "resting";
  /** Whose answer is missing. */
  awaiting: readonly NodeId[];
  /** Seconds of the node's clock: when it first began, and when something last came of it; of one that rests, when it begins again. */
  readonly began: number;
  moved: number;
}

export interface StoreNode {
  readonly log: StoreLog;
  /** Records that go with the next that is forced. */
  tail: StoreRecord[];
  /** Of the next visitor: more than any before a crash. */
  nextTicket: number;
  readonly locks: LockTable;
  readonly visitors: Map<number, Visitor>;
  /** By attempt. */
  readonly running: Map<number, Running>;
  /** Those that wait to restart. */
  readonly resting: Running[];
  /** Whether somebody's wait for a lock is timed. */
  isTiming: boolean;
  isWatching: boolean;
  committed: number;
  restarts: number;
  deadlocks: number;
  conflicts: number;
  lockings: number;
  waits: number;
  /** Waits that ended with the lock. */
  waited: number;
  secondsWaited: number;
}

/** Writes records, all of them forced. */
export function force(node: StoreNode, record: StoreRecord, ctx: Ctx): void {
  node.tail.push(record);
  ctx.persist({ records: node.tail } satisfies Forced);
  node.tail = [];
}

/** Looks after a while what has become of all that is under way. */
export function watch(node: StoreNode, ctx: Ctx): void {
  if (node.isWatching) return;
  node.isWatching = true;
  ctx.setTimer("look", ctx.settings.patience, "adaptive");
}

export function derive(settings: Settings, facts: SystemFacts): Settings {
  const usual = Math.max(0.01, 20 * (facts.longestRtt + facts.write));
  // Without locks nobody waits for one.
  const deadlocks = settings.concurrency === "locking" ? settings.deadlocks : parameters.deadlocks.default;
  return {
    ...settings,
    ...derivePatience(settings, facts),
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
