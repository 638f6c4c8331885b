/** What a node of `primary-backup` holds, on its disk and besides, and what nodes tell one another. */
import type { IdSet } from "../../../core/id-set.ts";
import type { ValuesOf } from "../../../core/parameters.ts";
import { SlidingLog } from "../../../core/sliding-log.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import {
  headerBytesSetting,
  heartbeatIntervalSetting,
  initialLeaderSetting,
  quorumSetting,
} from "../../consensus/settings.ts";
import { detectorSettings, type Watch } from "../../membership/heartbeat-watch.ts";
import { countSetting, timeSetting } from "../../setting-shapes.ts";

export const parameters = {
  mode: {
    kind: "choice",
    choices: ["synchronous", "semi-synchronous", "asynchronous"],
    default: "synchronous",
    meaning:
      "when a write is answered: once all backups hold it (one that is down holds up all writes), once `acks` of them do, or at once",
    source: "PostgreSQL, synchronous_standby_names; MySQL, rpl_semi_sync_source_wait_for_replica_count",
  },
  acks: countSetting("backups that a semi-synchronous write waits for; other modes set it themselves", 1),
  reads: {
    kind: "choice",
    choices: ["primary", "nearest"],
    default: "primary",
    meaning: "which node answers a read: the primary, or the contacted node at once, however old its copy is",
  },
  initialLeader: { ...initialLeaderSetting, meaning: "node that is the primary at time 0" },
  heartbeatInterval: {
    ...heartbeatIntervalSetting,
    meaning: "time between the primary's heartbeats to its backups; 0 follows the longest round trip",
  },
  quorum: {
    ...quorumSetting,
    meaning:
      "nodes that must agree to promote a backup, itself among them (no write is lost that as many held when it was answered); 0 is a majority",
    source: "Redis, High availability with Sentinel; a majority there, too",
  },
  failoverTimeout: timeSetting(
    "silence of the primary after which a backup asks to be promoted; 0 is five heartbeats, as MongoDB's 10 s are",
    0,
  ),
  ...detectorSettings,
  detector: {
    ...detectorSettings.detector,
    meaning:
      "what decides that the primary has failed: the failover timeout alone, or also a detector that uses its heartbeats (not `nfd-s`, which needs synchronised clocks)",
  },
  clockDriftBound: {
    dimension: "one",
    min: 0,
    below: 1,
    default: 0.1,
    meaning: "largest clock drift; the primary's lease is shorter by this share",
    source: "Gray, Cheriton, Leases, SOSP 1989, §5; the default is an own choice, far above quartz",
  },
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;
export type Ctx = Context<Settings, PrimaryBackupMessage, PrimaryBackupRules>;

/** Where a history stands: writes are numbered from 1, and those of one epoch come from one primary. */
export interface Position {
  readonly epoch: number;
  readonly end: number;
}

export type PrimaryBackupMessage =
  /** To the primary, from the node that was asked; and back. */
  | { readonly kind: "ask"; readonly operation: Operation }
  | { readonly kind: "answer"; readonly operation: Operation; readonly value: number; readonly seen: number }
  | { readonly kind: "copy"; readonly epoch: number; readonly index: number; readonly write: Operation }
  | {
      readonly kind: "beat";
      readonly epoch: number;
      /** What the primary held when it was promoted. */
      readonly since: Position;
      readonly end: number;
      /** The primary's clock. */
      readonly sent: number;
      /** Up to here all nodes hold all. */
      readonly held: number;
    }
  /** `end` −1: of another history. `sent` is the beat's that it answers. */
  | {
      readonly kind: "have";
      readonly epoch: number;
      readonly end: number;
      readonly sent: number | null;
      readonly lacks: boolean;
    }
  | {
      readonly kind: "state";
      readonly epoch: number;
      readonly start: number;
      readonly end: number;
      readonly machine: StateMachine;
    }
  | { readonly kind: "stand"; readonly epoch: number; readonly past: Position }
  | { readonly kind: "vote"; readonly epoch: number }
  | { readonly kind: "newer"; readonly epoch: number };

/** What a disk keeps. */
export type PrimaryBackupRecord =
  | { readonly kind: "epoch"; readonly promised: number; readonly epoch: number; readonly start: number }
  | { readonly kind: "write"; readonly index: number; readonly write: Operation; readonly held: number }
  | {
      readonly kind: "state";
      readonly epoch: number;
      readonly start: number;
      readonly end: number;
      readonly machine: StateMachine;
    };

/** Writes in the order of the primaries they came from. */
export interface History {
  /** No message of an epoch below is heeded. */
  promised: number;
  /** Of the primary whose writes it holds, and the last write before its first. */
  epoch: number;
  start: number;
  /** The last write up to which none is missing. */
  end: number;
  /** Writes that some node may lack. */
  log: SlidingLog<Operation>;
  applied: number;
  machine: StateMachine;
}

/** Of a group that has just begun: the first primary leads by an epoch of its own. */
export const emptyHistory = ({ initialLeader }: Settings): History => ({
  promised: initialLeader,
  epoch: initialLeader,
  start: 0,
  end: 0,
  log: new SlidingLog(1),
  applied: 0,
  machine: new StateMachine(true),
});

export const copyHistory = (history: History): History => {
  const { promised, epoch, start, end, applied, machine, log } = history;
  const copy = new SlidingLog<Operation>(log.first);
  for (let index = log.first; index <= end; index++) copy.append(log.get(index) as Operation);
  return { promised, epoch, start, end, applied, machine: machine.copy(), log: copy };
};

/** Indices of one epoch. */
const EPOCH = 2 ** 32;

/** A position as one number above 0: the writes of a later primary come after those of an earlier one. */
export const versionAt = ({ epoch, end }: Position): number => epoch * EPOCH + end + 1;

/** Takes in a write, whichever comes first. */
export function takeWrite(history: History, index: number, write: Operation): void {
  const { log } = history;
  if (index <= history.end) return;
  log.set(index, write);
  while (log.get(history.end + 1) !== undefined) history.end++;
}

export function applyUpTo(history: History, index: number): void {
  while (history.applied < index) history.machine.writeOnce(history.log.get(++history.applied) as Operation);
}

export const dropHeld = ({ log, applied }: History, held: number): void =>
  log.dropBefore(Math.min(held, applied) + 1);

/** Goes on in another epoch with what it holds; what came out of turn was of the old one. */
export function enterEpoch(history: History, epoch: number, start: number): void {
  history.epoch = epoch;
  history.start = start;
  history.log.truncateFrom(history.end + 1);
}

/** Holds what another node held, and nothing of its own. */
export function takeState(history: History, state: Extract<PrimaryBackupRecord, { kind: "state" }>): void {
  const { epoch, start, end, machine } = state;
  history.promised = Math.max(history.promised, epoch);
  history.epoch = epoch;
  history.start = start;
  history.end = end;
  history.applied = end;
  history.machine = machine.copy();
  history.log = new SlidingLog(end + 1);
}

/** A record has reached the disk. */
export function storeRecord(disk: History, record: PrimaryBackupRecord): void {
  if (record.kind === "state") takeState(disk, record);
  else if (record.kind === "epoch") {
    disk.promised = record.promised;
    if (record.epoch !== disk.epoch) enterEpoch(disk, record.epoch, record.start);
  } else {
    takeWrite(disk, record.index, record.write);
    applyUpTo(disk, disk.end);
    dropHeld(disk, record.held);
  }
}

/** An operation that the primary has not answered. */
export interface Waiting {
  readonly operation: Operation;
  readonly origin: NodeId;
  /** Of a write, its number; 0 of what waits for no copies. */
  readonly index: number;
  readonly since: number;
}

/** What only a primary knows. */
export interface Lead {
  readonly since: Position;
  /** By node: the last write that it holds; −1 of one whose history is another. */
  readonly held: number[];
  /** By node: when the last beat was sent that it has answered. */
  readonly contact: number[];
  /** By node, when missing writes were last resent to it. */
  readonly repairedAt: number[];
  /** When it was surely the only primary. */
  confirmedAt: number;
  readonly waiting: Map<number, Waiting>;
}

export interface PrimaryBackupNode extends History {
  readonly id: NodeId;
  /** Whom it takes for the primary. */
  primary: NodeId;
  heardAt: number;
  /** What the detector goes by. */
  watch: Watch;
  /** The epoch for which it asks to be promoted; −1 for none. */
  standing: number;
  votes: Set<NodeId>;
  lead: Lead | null;
  /** Writes that it has answered as the primary: only for counting, and so a crash leaves them. */
  answered: IdSet;
  timesLed: number;
  acknowledged: number;
  lost: number;
  /** Whole states taken over. */
  copied: number;
}

/** On what the promises rest. */
export interface PrimaryBackupRules {
  /** Backups that must hold a write before it is answered. */
  copiesNeeded(settings: Settings): number;
  /** Whether a primary may still answer what it was asked at `since`. */
  mayAnswer(lead: Lead, since: number, now: number, settings: Settings): boolean;
  /** Whether a candidate has all that a voter has. */
  hasAll(candidate: Position, voter: Position): boolean;
  /** Whether a voter has heard nothing of a primary for so long that none can be answering. */
  isSilent(node: PrimaryBackupNode, now: number, settings: Settings): boolean;
  /** Whether what a node holds is the beginning of what the primary held when it was promoted. */
  isPrefix(held: Position, since: Position): boolean;
  savePromise(node: PrimaryBackupNode, ctx: Ctx): void;
}

export const messageBytes = (message: PrimaryBackupMessage, { headerBytes }: Settings): number => {
  if ("machine" in message) return headerBytes + message.machine.bytes;
  if ("write" in message) return headerBytes + message.write.bytes;
  if (!("operation" in message)) return headerBytes;
  const isCarried = (message.operation.kind === "read") === (message.kind === "answer");
  return headerBytes + (isCarried ? message.operation.bytes : 0);
};

export const recordBytes = (record: PrimaryBackupRecord, { headerBytes }: Settings): number => {
  if (record.kind === "epoch") return headerBytes;
  return headerBytes + (record.kind === "state" ? record.machine.bytes : record.write.bytes);
};
