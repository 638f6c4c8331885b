/** Settings, messages, log records, and node state for Calvin. */

import { ValueStore } from "../../../core/collections/value-store.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { Step } from "../../../semantics/transaction.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { timeoutSetting } from "../../setting-shapes.ts";
import type { LockTable } from "../lock-table.ts";
import { checkServers, serverOf, serversSetting } from "../stores.ts";
import type { CalvinRules } from "./rules.ts";

export const parameters = {
  epoch: {
    dimension: "time",
    above: 0,
    default: 0.01,
    meaning: "epoch length: how long each node batches requests before ordering them",
    source: "Thomson et al., SIGMOD 2012, §3.1: 10 ms",
  },
  servers: serversSetting,
  rpcTimeout: timeoutSetting(
    "timeout before a request is resent; if 0, the timeout is derived from the longest round trip, the disk write time, and the epoch length",
    "automatic",
  ),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** Maximum number of transactions per node and epoch. */
const MAX_BATCH = 2 ** 20;

/** Returns a transaction's position in the global order: by epoch, then sequencer, then arrival order. */
export const positionOf = (epoch: number, sequencer: NodeId, i: number, nodes: number): number =>
  (epoch * nodes + sequencer) * MAX_BATCH + i;
export const epochOf = (place: number, nodes: number): number => Math.floor(place / (nodes * MAX_BATCH));
export const sequencerOf = (place: number, nodes: number): NodeId => Math.floor(place / MAX_BATCH) % nodes;

/** A sequenced transaction, with everything that a server needs to execute it. */
export interface Transaction {
  readonly place: number;
  readonly steps: readonly Step[];
  /** The servers that store the keys that the transaction writes. */
  readonly writers: readonly NodeId[];
  readonly bytes: number;
}

/** The value read by each step of a transaction, or `UNREAD`. */
export type Reads = readonly number[];
/** Placeholder for a step whose value has not arrived yet. */
export const UNREAD = -2;

export type CalvinMessage =
  /** The sender's transactions that involve the receiver, for epochs `after + 1` through `epoch`. */
  | {
      readonly kind: "batch";
      readonly after: number;
      readonly epoch: number;
      readonly transactions: readonly Transaction[];
      /**
       * The last epoch that the sender has finished. An epoch is finished when its execution is durable and
       * all its client replies are sent.
       */
      readonly done: number;
    }
  /** Requests the batches of all epochs later than `after`. */
  | { readonly kind: "resend"; readonly after: number }
  | { readonly kind: "reads"; readonly place: number; readonly reads: Reads }
  /** Requests the missing reads of a transaction. */
  | { readonly kind: "ask"; readonly place: number };

export type MessageOf<Kind extends CalvinMessage["kind"]> = Extract<CalvinMessage, { kind: Kind }>;
export type Ctx = Context<Settings, CalvinMessage, CalvinRules>;

/** The reads and local writes of an executed transaction. */
export interface Executed {
  readonly place: number;
  readonly reads: Reads;
  readonly writes: readonly (readonly [key: number, value: number])[];
}

/** An epoch's only log record: its batch, and the transactions executed since the previous record. */
export interface EpochRecord {
  /** Number of nodes, which is needed to decode positions. */
  readonly nodes: number;
  readonly epoch: number;
  readonly transactions: readonly Transaction[];
  readonly executed: readonly Executed[];
  /** Last epoch that this node has fully executed. */
  readonly done: number;
  /**
   * Last epoch that every node has finished. Epochs up to and including this one can be garbage-collected.
   */
  readonly settled: number;
}

export interface CalvinLog {
  epoch: number;
  done: number;
  /** Transactions sequenced by this node that it may still have to resend. */
  transactions: readonly Transaction[];
  readonly values: ValueStore;
  /** The reads of executed transactions, keyed by position, in execution order. */
  readonly executed: Map<number, Reads>;
}

export const emptyLog = (): CalvinLog => ({
  epoch: 0,
  done: 0,
  transactions: [],
  values: new ValueStore(),
  executed: new Map(),
});

export const copyOf = ({ values, executed, ...log }: CalvinLog): CalvinLog => ({
  values: values.copy(),
  ...log,
  executed: new Map(executed),
});

export function applyExecuted({ values, executed }: CalvinLog, { place, reads, writes }: Executed): void {
  executed.set(place, reads);
  for (const [key, value] of writes) values.set(key, value);
}

/** Applies an epoch record to the log, and garbage-collects the epochs that all nodes have finished. */
export function applyEpoch(log: CalvinLog, record: Omit<EpochRecord, "executed">): void {
  const { nodes, epoch, transactions, done, settled } = record;
  log.epoch = epoch;
  log.done = done;
  const isOpen = (place: number): boolean => epochOf(place, nodes) > settled;
  log.transactions = [...log.transactions.filter(({ place }) => isOpen(place)), ...transactions];
  for (const place of log.executed.keys()) if (!isOpen(place)) log.executed.delete(place);
}

/** A transaction that is waiting for reads from other servers. */
export interface Collector {
  readonly steps: readonly Step[];
  readonly reads: number[];
  /** Local time at which the wait began, in seconds. The reads are requested again after `rpcTimeout`. */
  since: number;
  rpcTimeout: number;
}

/** Copies the known values of `others` into `reads`. */
export function mergeReads(reads: number[], others: Reads): void {
  for (let step = 0; step < others.length; step++) if (others[step] !== UNREAD) reads[step] = others[step];
}

export const hasAllReads = (reads: Reads): boolean => !reads.includes(UNREAD);

/** A scheduled transaction that this server has not finished. */
export interface Active extends Collector {
  readonly place: number;
  readonly writers: readonly NodeId[];
  /** Number of locks that the transaction is still waiting for. */
  locksLeft: number;
}

/** The input received from one sequencer. */
export interface Inputs {
  /** Transactions whose epoch still lacks a batch from another sequencer. */
  transactions: Transaction[];
  done: number;
  resendRequestedAt: number;
}

export interface CalvinNode {
  readonly log: CalvinLog;
  /** Client requests received in the current epoch. */
  gathering: Operation[];
  /** Sequenced requests from local clients that await a reply, keyed by position. */
  readonly asked: Map<number, Collector & { readonly operation: Operation }>;
  readonly inputs: readonly Inputs[];
  /** Last epoch received from each sequencer. */
  readonly heard: number[];
  /** Last epoch whose transactions have requested their locks. */
  scheduled: number;
  readonly locks: LockTable;
  /** Unfinished transactions, keyed and ordered by position. */
  readonly active: Map<number, Active>;
  /** Reads received for transactions that this server has not scheduled yet. */
  readonly early: Map<number, number[]>;
  /** Executed transactions to include in the next epoch record. */
  executed: Executed[];
  checkedAt: number;
  committed: number;
  lockings: number;
  waits: number;
  waited: number;
  secondsWaited: number;
}

/** Returns the servers that store the keys written by `steps`. */
export function writersOf(steps: readonly Step[], settings: Settings): NodeId[] {
  const writers: NodeId[] = [];
  for (const [kind, key] of steps) {
    const server = serverOf(key, settings);
    if (kind === "w" && !writers.includes(server)) writers.push(server);
  }
  return writers;
}

export function derive(settings: Settings, { nodes, longestRtt, write }: SystemFacts): Settings {
  const rpcTimeout = Math.max(0.1, 5 * longestRtt + 10 * write + 2 * settings.epoch);
  return { ...settings, servers: settings.servers || nodes, rpcTimeout: settings.rpcTimeout || rpcTimeout };
}

export const check = checkServers("calvin");
