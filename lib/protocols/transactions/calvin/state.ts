/** Calvin: settings, what is sent, written and kept. */
import type { ValuesOf } from "../../../core/parameters.ts";
import { ValueStore } from "../../../core/value-store.ts";
import type { Step } from "../../../semantics/transaction.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { timeSetting } from "../../setting-shapes.ts";
import type { LockTable } from "../lock-table.ts";
import { checkServers, serverOf, serversSetting } from "../stores.ts";
import type { CalvinRules } from "./rules.ts";

export const parameters = {
  epoch: {
    dimension: "time",
    above: 0,
    default: 0.01,
    meaning: "how long each node gathers requests before they get their places in the order",
    source: "Thomson et al., SIGMOD 2012, §3.1: 10 ms",
  },
  servers: serversSetting,
  patience: timeSetting(
    "time without an answer after which a request is sent again; 0 follows the longest round trip, the disk and the epoch",
    0,
  ),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** Places of an epoch that one node may give. */
const MOST = 2 ** 20;

/** A transaction's place in the order of all: by epoch, then by the node that was asked, then by who came first there. */
export const placeOf = (epoch: number, sequencer: NodeId, i: number, nodes: number): number =>
  (epoch * nodes + sequencer) * MOST + i;
export const epochOf = (place: number, nodes: number): number => Math.floor(place / (nodes * MOST));
export const sequencerOf = (place: number, nodes: number): NodeId => Math.floor(place / MOST) % nodes;

/** A request with its place: all that a server needs to execute it. */
export interface Transaction {
  readonly place: number;
  readonly steps: readonly Step[];
  /** The servers of what it writes. */
  readonly writers: readonly NodeId[];
  readonly bytes: number;
}

/** What each step of a transaction has read, as far as it is known. */
export type Reads = readonly number[];
/** In place of a value: of a step that nobody has told of. */
export const UNREAD = -2;

export type CalvinMessage =
  /** All requests of a node from the epoch after `after` to `epoch` that concern the receiver. */
  | {
      readonly kind: "batch";
      readonly after: number;
      readonly epoch: number;
      readonly transactions: readonly Transaction[];
      /** Up to there all is executed and durable at the sender, and its own clients are answered. */
      readonly done: number;
    }
  /** What came after this epoch is missing. */
  | { readonly kind: "resend"; readonly after: number }
  | { readonly kind: "reads"; readonly place: number; readonly reads: Reads }
  /** What was read for this transaction is missing. */
  | { readonly kind: "ask"; readonly place: number };

export type Said<Kind extends CalvinMessage["kind"]> = Extract<CalvinMessage, { kind: Kind }>;
export type Ctx = Context<Settings, CalvinMessage, CalvinRules>;

/** A transaction that a server is done with, what it read, and what it wrote. */
export interface Executed {
  readonly place: number;
  readonly reads: Reads;
  readonly writes: readonly (readonly [key: number, value: number])[];
}

/** The one write of an epoch: its requests, without which nobody may begin, and what was executed meanwhile. */
export interface EpochRecord {
  /** How many there are, by which places are read. */
  readonly nodes: number;
  readonly epoch: number;
  readonly transactions: readonly Transaction[];
  readonly executed: readonly Executed[];
  /** Up to this epoch everything is executed here. */
  readonly done: number;
  /** Up to this one nobody will ask for anything any more. */
  readonly settled: number;
}

export interface CalvinLog {
  epoch: number;
  done: number;
  /** Own requests that somebody may still ask for. */
  transactions: readonly Transaction[];
  readonly values: ValueStore;
  /** By place: what executed transactions have read, in the order of their execution. */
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

export function enterExecuted({ values, executed }: CalvinLog, { place, reads, writes }: Executed): void {
  executed.set(place, reads);
  for (const [key, value] of writes) values.set(key, value);
}

/** An epoch ends. */
export function enterEpoch(log: CalvinLog, record: Omit<EpochRecord, "executed">): void {
  const { nodes, epoch, transactions, done, settled } = record;
  log.epoch = epoch;
  log.done = done;
  const isOpen = (place: number): boolean => epochOf(place, nodes) > settled;
  log.transactions = [...log.transactions.filter(({ place }) => isOpen(place)), ...transactions];
  for (const place of log.executed.keys()) if (!isOpen(place)) log.executed.delete(place);
}

/** Somebody who waits for what others have read. */
export interface Collector {
  readonly steps: readonly Step[];
  readonly reads: number[];
  /** Seconds of the node's clock: since when it waits, and for how long before it asks. */
  since: number;
  patience: number;
}

/** Takes in what others have read. */
export function join(reads: number[], others: Reads): void {
  for (let step = 0; step < others.length; step++) if (others[step] !== UNREAD) reads[step] = others[step];
}

export const isWhole = (reads: Reads): boolean => !reads.includes(UNREAD);

/** A transaction at a server. */
export interface Active extends Collector {
  readonly place: number;
  readonly writers: readonly NodeId[];
  /** Locks that it still waits for. */
  locksLeft: number;
}

/** What is known of a node's requests. */
export interface Inputs {
  /** The last epoch heard of. */
  epoch: number;
  /** Requests that are not complete with those of the others. */
  transactions: Transaction[];
  done: number;
  askedAt: number;
}

export interface CalvinNode {
  readonly log: CalvinLog;
  /** Requests of the epoch under way. */
  gathering: Operation[];
  /** Those of own clients without an answer, by place. */
  readonly asked: Map<number, Collector & { readonly operation: Operation }>;
  readonly inputs: readonly Inputs[];
  /** The last epoch whose transactions have asked for their locks. */
  scheduled: number;
  readonly locks: LockTable;
  /** By place, in their order. */
  readonly active: Map<number, Active>;
  /** What others have read for transactions that are not scheduled here yet. */
  readonly early: Map<number, number[]>;
  /** What the next record will tell the disk. */
  executed: Executed[];
  looked: number;
  committed: number;
  lockings: number;
  waits: number;
  waited: number;
  secondsWaited: number;
}

/** The servers of what is written. */
export const writersOf = (steps: readonly Step[], settings: Settings): NodeId[] => [
  ...new Set(steps.flatMap(([kind, key]) => (kind === "w" ? [serverOf(key, settings)] : []))),
];

export function derive(settings: Settings, { nodes, longestRtt, write }: SystemFacts): Settings {
  const patience = Math.max(0.1, 5 * longestRtt + 10 * write + 2 * settings.epoch);
  return { ...settings, servers: settings.servers || nodes, patience: settings.patience || patience };
}

export const check = checkServers("calvin");
