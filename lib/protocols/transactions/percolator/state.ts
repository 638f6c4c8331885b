/** Settings, messages, log records, and node state for Percolator. */
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { Step } from "../../../semantics/transaction.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { timeoutSetting, timeSetting } from "../../setting-shapes.ts";
import {
  checkServers,
  deriveTimeouts,
  restartDelaySetting,
  rpcTimeoutSetting,
  serversSetting,
} from "../stores.ts";
import type { PercolatorRules } from "./rules.ts";

export const parameters = {
  isolation: {
    kind: "choice",
    choices: ["snapshot", "serializable"],
    default: "snapshot",
    meaning:
      "isolation level; serializable adds SSI, which aborts a transaction that would create two consecutive read-write antidependencies",
    source:
      "Berenson et al., SIGMOD 1995, §4.2; Cahill, Röhm & Fekete, Serializable Isolation for Snapshot Databases, SIGMOD 2008",
  },
  prewrites: {
    kind: "choice",
    choices: ["sequential", "parallel"],
    default: "sequential",
    meaning:
      "how a transaction locks the keys it writes: one at a time starting with the primary (sequential), or all at once (parallel)",
    source:
      "Peng & Dabek, OSDI 2010, figure 6; parallel as in TiKV, whose transactions are based on Percolator",
  },
  servers: serversSetting,
  lockLife: timeSetting(
    "lock TTL: time without a heartbeat after which a transaction's locks may be cleaned up; 0 means 2 × rpcTimeout",
    "automatic",
  ),
  restartDelay: restartDelaySetting,
  transactionTimeout: timeoutSetting(
    "time after which an uncommitted transaction fails; 0 means 10 × rpcTimeout",
    "automatic",
  ),
  rpcTimeout: rpcTimeoutSetting,
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** The node that acts as the timestamp oracle. */
export const ORACLE: NodeId = 0;
/** Garbage collection horizon, in timestamps. A transaction with an older snapshot must restart. */
export const WINDOW = 1 << 11;

/** Identifies one attempt of a transaction. The attempt also uses its ID as the value that it writes. */
interface OfAttempt {
  readonly attempt: number;
}

/**
 * The incarnation number of each server that an attempt used. A changed number shows that the server has
 * restarted and so has forgotten which keys the attempt read.
 */
export type Incarnations = readonly (readonly [server: NodeId, life: number])[];

export type PercolatorMessage =
  | (OfAttempt & { readonly kind: "begin" })
  /**
   * The oracle's reply with a transaction's start timestamp, `start`. Every transaction that began before the
   * timestamp `oldest` had ended by the time of this reply.
   */
  | (OfAttempt & { readonly kind: "begun"; readonly start: number; readonly oldest: number })
  | (OfAttempt & { readonly kind: "get"; readonly key: number; readonly start: number })
  /** `newer` lists the transactions that have overwritten or locked the version read. */
  | (OfAttempt & {
      readonly kind: "got";
      readonly key: number;
      readonly value: number;
      readonly newer: readonly number[];
      readonly life: number;
    })
  | (OfAttempt & {
      readonly kind: "prewrite";
      readonly start: number;
      readonly oldest: number;
      readonly keys: readonly number[];
      readonly primary: NodeId;
      readonly bytes: number;
    })
  /** `readers` lists the transactions that read the versions being overwritten. */
  | (OfAttempt & {
      readonly kind: "prewritten";
      readonly yes: boolean;
      /** The first key of the prewrite request. */
      readonly key: number;
      readonly readers: readonly number[];
      readonly life: number;
    })
  | (OfAttempt & {
      readonly kind: "order";
      readonly start: number;
      readonly readers: readonly number[];
      readonly newer: readonly number[];
      readonly lives: Incarnations;
    })
  /** `at` is the commit timestamp, or 0 if the transaction must abort. */
  | (OfAttempt & { readonly kind: "ordered"; readonly at: number })
  | (OfAttempt & {
      readonly kind: "commitPrimary";
      readonly at: number;
      readonly secondaries: readonly NodeId[];
    })
  | (OfAttempt & { readonly kind: "committed"; readonly yes: boolean })
  | (OfAttempt & { readonly kind: "commit"; readonly at: number })
  | (OfAttempt & { readonly kind: "rollback"; readonly start: number })
  /** A secondary's acknowledgment to the primary that its commit record is durable. */
  | (OfAttempt & { readonly kind: "settled" })
  | (OfAttempt & { readonly kind: "inquire"; readonly start: number })
  /** Sent by the primary to itself, and delivered once the commit record is durable. */
  | (OfAttempt & { readonly kind: "stored" })
  /** Sent by the oracle to itself, and delivered once timestamps up to `upTo` are durably reserved. */
  | { readonly kind: "reserved"; readonly upTo: number }
  /** Rejects a read whose snapshot is older than `WINDOW`. */
  | (OfAttempt & { readonly kind: "tooOld" });

export type MessageOf<Kind extends PercolatorMessage["kind"]> = Extract<PercolatorMessage, { kind: Kind }>;
export type Ctx = Context<Settings, PercolatorMessage, PercolatorRules>;

export interface Version {
  readonly at: number;
  readonly value: number;
}

/** Returns the index of the newest version visible at timestamp `start`, or -1 if there is none. */
export function visibleIndex(versions: readonly Version[], start: number): number {
  let place = versions.length - 1;
  while (place >= 0 && versions[place].at > start) place--;
  return place;
}

/** Returns the highest timestamp of any stored version. */
export function newestIn({ versions }: PercolatorLog): number {
  let newest = 0;
  for (const kept of versions.values()) newest = Math.max(newest, kept[kept.length - 1].at);
  return newest;
}

/** A transaction's locks on one server. */
export interface Prewrite {
  readonly start: number;
  readonly keys: readonly number[];
  readonly primary: NodeId;
}

/** The primary's record of a commit: its timestamp, and the secondaries that have not acknowledged it. */
export interface Outcome {
  readonly at: number;
  readonly left: readonly NodeId[];
}

export type PercolatorRecord =
  | (OfAttempt & Prewrite & { readonly what: "prewritten" })
  /**
   * A commit record. `outcome` is set only at the primary. `heard` lists the attempts whose commits have been
   * acknowledged by all secondaries since the previous commit record was written.
   */
  | (OfAttempt & {
      readonly what: "committed";
      readonly at: number;
      readonly outcome: Outcome | null;
      readonly heard: readonly number[];
    })
  | (OfAttempt & { readonly what: "rolledBack"; readonly start: number })
  | { readonly what: "ceiling"; readonly upTo: number };

export interface PercolatorLog {
  readonly versions: Map<number, readonly Version[]>;
  readonly prewrites: Map<number, Prewrite>;
  readonly outcomes: Map<number, Outcome>;
  /** Start timestamps of rolled-back attempts, whose prewrites must be rejected. */
  readonly rolledBack: Map<number, number>;
  /** At the oracle, an upper bound on the timestamps issued so far. */
  ceiling: number;
}

export const emptyLog = (): PercolatorLog => ({
  versions: new Map(),
  prewrites: new Map(),
  outcomes: new Map(),
  rolledBack: new Map(),
  ceiling: 0,
});

export const copyOf = (log: PercolatorLog): PercolatorLog => ({
  versions: new Map(log.versions),
  prewrites: new Map(log.prewrites),
  outcomes: new Map(log.outcomes),
  rolledBack: new Map(log.rolledBack),
  ceiling: log.ceiling,
});

/** Applies a record to a log. */
export function applyRecord(log: PercolatorLog, record: PercolatorRecord): void {
  if (record.what === "ceiling") log.ceiling = record.upTo;
  else if (record.what === "prewritten") {
    const { attempt, start, primary } = record;
    const keys = [...(log.prewrites.get(attempt)?.keys ?? []), ...record.keys];
    log.prewrites.set(attempt, { start, keys, primary });
  } else if (record.what === "committed") applyCommit(log, record);
  else {
    log.prewrites.delete(record.attempt);
    log.rolledBack.set(record.attempt, record.start);
    // Drop old rollback markers. Prewrites that old are rejected because of their age.
    for (const [attempt, start] of log.rolledBack) {
      if (start > record.start - 2 * WINDOW) return;
      log.rolledBack.delete(attempt);
    }
  }
}

/**
 * Stores a commit outcome, and drops earlier outcomes that are no longer needed. An outcome is kept until all
 * secondaries have acknowledged it. It is also kept for at least `WINDOW` timestamps, because the client may
 * retry during that time.
 */
function keepOutcome({ outcomes }: PercolatorLog, attempt: number, outcome: Outcome): void {
  outcomes.set(attempt, outcome);
  for (const [old, { at, left }] of outcomes) {
    if (at > outcome.at - WINDOW) return;
    if (left.length === 0) outcomes.delete(old);
  }
}

function applyCommit(log: PercolatorLog, record: PercolatorRecord & { what: "committed" }): void {
  const { attempt, at, outcome, heard } = record;
  for (const one of heard) {
    const known = log.outcomes.get(one);
    if (known !== undefined) log.outcomes.set(one, { at: known.at, left: [] });
  }
  const prewrite = log.prewrites.get(attempt);
  if (prewrite === undefined) return;
  log.prewrites.delete(attempt);
  if (outcome !== null) keepOutcome(log, attempt, outcome);
  for (const key of prewrite.keys) {
    const before = log.versions.get(key) ?? [];
    // Drop versions that no snapshot within `WINDOW` can read.
    const old = Math.max(0, visibleIndex(before, at - WINDOW));
    const versions = before.slice(old);
    versions.push({ at, value: attempt });
    log.versions.set(key, versions);
  }
}

/** The client library's state for one transaction. */
export interface Running {
  readonly operation: Operation;
  readonly steps: readonly Step[];
  /** Keys that the transaction writes. `written` lists their servers, starting with the primary. */
  readonly writes: readonly number[];
  readonly written: readonly NodeId[];
  readonly began: number;
  attempt: number;
  start: number;
  oldest: number;
  at: number;
  saw: number[];
  /** Number of keys locked so far. Used only with sequential prewrites. */
  locked: number;
  /**
   * For serializable snapshot isolation (SSI), the transactions that overwrote a version that this
   * transaction read. Conversely, `readers` lists the transactions that read a version that this transaction
   * overwrites.
   */
  newer: readonly number[];
  readers: readonly number[];
  lives: Incarnations;
  phase: "starting" | "reading" | "prewriting" | "ordering" | "committing" | "resting";
  awaiting: readonly NodeId[];
  moved: number;
}

/**
 * The oracle's state for a transaction under serializable snapshot isolation (SSI). `readBefore` is true if
 * another transaction read a version that this transaction overwrote. `readOld` is true if this transaction
 * read a version that another transaction overwrote.
 */
export interface ConflictFlags {
  at: number;
  readBefore: boolean;
  readOld: boolean;
}

export interface PercolatorNode {
  readonly log: PercolatorLog;
  readonly life: number;
  /** The attempt that holds each key's lock. */
  readonly locks: Map<number, number>;
  /**
   * Local time at which each attempt's locks were last renewed. `waiting` holds the reads that each attempt's
   * locks are blocking.
   */
  readonly since: Map<number, number>;
  readonly waiting: Map<number, { readonly question: MessageOf<"get">; readonly from: NodeId }[]>;
  /** The readers of each key, roughly in order of start timestamp. */
  readonly readers: Map<number, { readonly attempt: number; readonly start: number }[]>;
  /** Primary commits whose record is not durable yet. */
  readonly storing: Map<number, Outcome & { readonly from: NodeId }>;
  /** Attempts that all secondaries have acknowledged, to be included in the next commit record. */
  heard: number[];
  /**
   * The highest timestamp seen. The next field holds the highest timestamp that had been seen at the previous
   * timeout check.
   */
  latest: number;
  latestAtLastCheck: number;
  readonly running: Map<number, Running>;
  readonly resting: Running[];
  isTimerArmed: boolean;
  // Timestamp oracle state.
  clock: number;
  /** Upper end of the durably reserved timestamp range. */
  reserved: number;
  readonly floor: number;
  readonly known: Map<number, ConflictFlags>;
  /** Start timestamps of transactions that may still be running, in ascending order. */
  readonly active: Map<number, number>;
  readonly lives: Map<NodeId, { readonly life: number; readonly since: number }>;
  // Counters for metrics.
  committed: number;
  restarts: number;
  reads: number;
  waits: number;
}

export function derive(settings: Settings, facts: SystemFacts): Settings {
  const times = deriveTimeouts(settings, facts);
  const lockLife = settings.lockLife || 2 * times.rpcTimeout;
  return { ...settings, ...times, servers: settings.servers || facts.nodes, lockLife };
}

export const check = checkServers("percolator");
