/** Percolator's transactions: settings, what is sent, written and kept. */
import type { ValuesOf } from "../../../core/parameters.ts";
import type { Step } from "../../../semantics/transaction.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { timeSetting } from "../../setting-shapes.ts";
import {
  checkServers,
  derivePatience,
  patienceSetting,
  restartDelaySetting,
  serversSetting,
} from "../stores.ts";
import type { PercolatorRules } from "./rules.ts";

export const parameters = {
  isolation: {
    kind: "choice",
    choices: ["snapshot", "serializable"],
    default: "snapshot",
    meaning:
      "isolation level; serializable transactions also track reads of other transactions' writes, and abort if two such dependencies meet",
    source:
      "Berenson et al., SIGMOD 1995, §4.2; Cahill, Röhm & Fekete, Serializable Isolation for Snapshot Databases, SIGMOD 2008",
  },
  prewrites: {
    kind: "choice",
    choices: ["sequential", "parallel"],
    default: "sequential",
    meaning:
      "how a transaction locks the keys that it writes: the primary one first and then each of the others, or all at the same time",
    source: "Peng & Dabek, OSDI 2010, figure 6; parallel as in TiKV, whose transactions are Percolator's",
  },
  servers: serversSetting,
  lockLife: timeSetting(
    "time without a message after which the locks of a transaction may be cleaned up; 0 is twice the patience",
    0,
  ),
  restartDelay: restartDelaySetting,
  transactionTimeout: timeSetting(
    "time after which a transaction that has not committed is given up; 0 is ten times the patience",
    0,
  ),
  patience: patienceSetting,
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** Who gives the timestamps. */
export const ORACLE: NodeId = 0;
/** Timestamps for which it is remembered who was at work: older transactions must begin again. */
export const WINDOW = 1 << 11;

/** Of one attempt; what it writes, it writes under its own number. */
interface OfAttempt {
  readonly attempt: number;
}

/** What an attempt read at servers that have crashed since is not known there any more. */
export type Lives = readonly (readonly [server: NodeId, life: number])[];

export type PercolatorMessage =
  | (OfAttempt & { readonly kind: "begin" })
  /** Whoever began before `oldest` had ended by `start`. */
  | (OfAttempt & { readonly kind: "begun"; readonly start: number; readonly oldest: number })
  | (OfAttempt & { readonly kind: "get"; readonly key: number; readonly start: number })
  /** `newer`: who has written it since, or is about to. */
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
  /** `readers`: who has read what is replaced. */
  | (OfAttempt & {
      readonly kind: "prewritten";
      readonly yes: boolean;
      /** The first of the keys that were asked for. */
      readonly key: number;
      readonly readers: readonly number[];
      readonly life: number;
    })
  | (OfAttempt & {
      readonly kind: "order";
      readonly start: number;
      readonly readers: readonly number[];
      readonly newer: readonly number[];
      readonly lives: Lives;
    })
  /** At 0 it must not commit. */
  | (OfAttempt & { readonly kind: "ordered"; readonly at: number })
  | (OfAttempt & {
      readonly kind: "commitPrimary";
      readonly at: number;
      readonly secondaries: readonly NodeId[];
    })
  | (OfAttempt & { readonly kind: "committed"; readonly yes: boolean })
  | (OfAttempt & { readonly kind: "commit"; readonly at: number })
  | (OfAttempt & { readonly kind: "rollback"; readonly start: number })
  /** To the primary, from one of the other servers: it has the outcome on its disk. */
  | (OfAttempt & { readonly kind: "settled" })
  | (OfAttempt & { readonly kind: "inquire"; readonly start: number })
  /** To itself: the primary's record is durable. */
  | (OfAttempt & { readonly kind: "stored" })
  /** To the oracle itself: numbers up to there may be given. */
  | { readonly kind: "reserved"; readonly upTo: number }
  /** The snapshot is too old. */
  | (OfAttempt & { readonly kind: "tooOld" });

export type Said<Kind extends PercolatorMessage["kind"]> = Extract<PercolatorMessage, { kind: Kind }>;
export type Ctx = Context<Settings, PercolatorMessage, PercolatorRules>;

export interface Version {
  readonly at: number;
  readonly value: number;
}

/** The place of the newest version that a snapshot sees, −1 where it sees none. */
export function placeAt(versions: readonly Version[], start: number): number {
  let place = versions.length - 1;
  while (place >= 0 && versions[place].at > start) place--;
  return place;
}

/** The newest timestamp of all versions. */
export function newestIn({ versions }: PercolatorLog): number {
  let newest = 0;
  for (const kept of versions.values()) newest = Math.max(newest, kept[kept.length - 1].at);
  return newest;
}

/** What a transaction has locked at a server. */
export interface Prewrite {
  readonly start: number;
  readonly keys: readonly number[];
  readonly primary: NodeId;
}

/** At the primary: when a transaction has committed, and which of its other servers are not known to have heard. */
export interface Outcome {
  readonly at: number;
  readonly left: readonly NodeId[];
}

export type PercolatorRecord =
  | (OfAttempt & Prewrite & { readonly what: "prewritten" })
  /** `outcome`: at the primary. All servers have heard of those in `heard` since the last such record. */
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
  /** Attempts that must not be prewritten here any more, with their starts. */
  readonly rolledBack: Map<number, number>;
  /** The oracle's: timestamps below may have been given out. */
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

/** Takes a record in. */
export function enter(log: PercolatorLog, record: PercolatorRecord): void {
  if (record.what === "ceiling") log.ceiling = record.upTo;
  else if (record.what === "prewritten") {
    const { attempt, start, primary } = record;
    const keys = [...(log.prewrites.get(attempt)?.keys ?? []), ...record.keys];
    log.prewrites.set(attempt, { start, keys, primary });
  } else if (record.what === "committed") commitIn(log, record);
  else {
    log.prewrites.delete(record.attempt);
    log.rolledBack.set(record.attempt, record.start);
    // Whoever began so long ago is refused for that.
    for (const [attempt, start] of log.rolledBack) {
      if (start > record.start - 2 * WINDOW) return;
      log.rolledBack.delete(attempt);
    }
  }
}

/** Whoever asked for the commit may ask again for as long as `WINDOW` has it, a server for as long as it has not heard. */
function keepOutcome({ outcomes }: PercolatorLog, attempt: number, outcome: Outcome): void {
  outcomes.set(attempt, outcome);
  for (const [old, { at, left }] of outcomes) {
    if (at > outcome.at - WINDOW) return;
    if (left.length === 0) outcomes.delete(old);
  }
}

function commitIn(log: PercolatorLog, record: PercolatorRecord & { what: "committed" }): void {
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
    // What was replaced long ago nobody reads any more.
    const old = Math.max(0, placeAt(before, at - WINDOW));
    const versions = before.slice(old);
    versions.push({ at, value: attempt });
    log.versions.set(key, versions);
  }
}

/** A transaction at the node that its client asks. */
export interface Running {
  readonly operation: Operation;
  readonly steps: readonly Step[];
  /** Keys that it writes, and their servers: the first one's is the primary. */
  readonly writes: readonly number[];
  readonly written: readonly NodeId[];
  readonly began: number;
  attempt: number;
  start: number;
  oldest: number;
  at: number;
  saw: number[];
  /** Keys locked so far, where they are locked one after the other. */
  locked: number;
  /** Serializable: who has written what it has read, and read what it writes; and where it was. */
  newer: readonly number[];
  readers: readonly number[];
  lives: Lives;
  phase: "starting" | "reading" | "prewriting" | "ordering" | "committing" | "resting";
  awaiting: readonly NodeId[];
  moved: number;
}

/** What the oracle remembers of a transaction: whether others have read what it replaced, and it what others have. */
export interface Known {
  at: number;
  readBefore: boolean;
  readOld: boolean;
}

export interface PercolatorNode {
  readonly log: PercolatorLog;
  readonly life: number;
  /** By key: the attempt that has locked it. */
  readonly locks: Map<number, number>;
  /** By attempt: since when its locks stand here, and who waits to read. */
  readonly since: Map<number, number>;
  readonly waiting: Map<number, { readonly question: Said<"get">; readonly from: NodeId }[]>;
  /** By key: who has read it, in order of their starts, or nearly. */
  readonly readers: Map<number, { readonly attempt: number; readonly start: number }[]>;
  /** Primaries whose record is on its way to the disk. */
  readonly storing: Map<number, Outcome & { readonly from: NodeId }>;
  /** Outcomes that all servers have heard of, for the next record. */
  heard: number[];
  /** The newest timestamp heard of, and that of the last look. */
  latest: number;
  looked: number;
  readonly running: Map<number, Running>;
  readonly resting: Running[];
  isWatching: boolean;
  // The oracle's.
  clock: number;
  /** Numbers up to there are written down. */
  reserved: number;
  readonly floor: number;
  readonly known: Map<number, Known>;
  /** Starts of those that may be under way, in order. */
  readonly active: Map<number, number>;
  readonly lives: Map<NodeId, { readonly life: number; readonly since: number }>;
  // Counts.
  committed: number;
  restarts: number;
  reads: number;
  waits: number;
}

/** Looks after a while what has become of all that is under way. */
export function watch(node: PercolatorNode, ctx: Ctx): void {
  if (node.isWatching) return;
  node.isWatching = true;
  ctx.setTimer("look", ctx.settings.patience, "adaptive");
}

export function derive(settings: Settings, facts: SystemFacts): Settings {
  const times = derivePatience(settings, facts);
  const lockLife = settings.lockLife || 2 * times.patience;
  return { ...settings, ...times, servers: settings.servers || facts.nodes, lockLife };
}

export const check = checkServers("percolator");
