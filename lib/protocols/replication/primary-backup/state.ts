/** Settings, messages, and durable and volatile state for `primary-backup`. */
import type { IdSet } from "../../../core/collections/id-set.ts";
import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import { type Batching, type BatchMessage, batchBytes } from "../../consensus/batching.ts";
import { operationsOf } from "../../consensus/commands.ts";
import {
  headerBytesSetting,
  heartbeatIntervalSetting,
  initialLeaderSetting,
  leaderBatchSettings,
  quorumSetting,
} from "../../consensus/settings.ts";
import { detectorSettings, type Watch } from "../../membership/heartbeat-watch.ts";
import {
  countSetting,
  flagged,
  nodeCountSetting,
  timeoutSetting,
  timeSetting,
} from "../../setting-shapes.ts";

export const parameters = {
  mode: {
    kind: "choice",
    choices: ["synchronous", "semi-synchronous", "asynchronous"],
    default: "synchronous",
    meaning:
      "when a write is acknowledged: once all backups have it (synchronous; one failed backup blocks all writes), once `acks` backups have it (semi-synchronous), or without waiting for backups (asynchronous)",
    source: "PostgreSQL, synchronous_standby_names; MySQL, rpl_semi_sync_source_wait_for_replica_count",
  },
  acks: nodeCountSetting(
    "number of backups that a semi-synchronous write waits for; ignored in the other modes",
    1,
  ),
  backups: {
    kind: "text",
    default: "*",
    meaning:
      'backups whose acknowledgments count toward `acks`, in order of priority, such as "2,1"; each is a number from 1, a name such as s2, or a site; "*" means all others',
    source: "PostgreSQL, synchronous_standby_names",
  },
  candidates: countSetting(
    "number of backups whose acknowledgments count toward `acks`, in the order of `backups`; 0 means all that it lists",
    "automatic",
  ),
  ackFrom: {
    kind: "choice",
    choices: ["any", "first"],
    default: "any",
    meaning:
      "which backups a semi-synchronous write waits for: the fastest ones (any), or the first ones in `backups` that are connected (first)",
    source: "PostgreSQL, synchronous_standby_names",
  },
  backupTimeout: flagged(
    ["zeroIsAutomatic"],
    timeoutSetting(
      "time without contact after which ackFrom=first replaces a backup with the next one; 0 means never",
      60,
      "PostgreSQL, wal_sender_timeout",
    ),
  ),
  backupSync: {
    kind: "boolean",
    default: true,
    meaning: "whether a backup acknowledges a write only after its disk has stored it",
    source: "PostgreSQL, synchronous_commit=on and remote_write",
  },
  failover: {
    kind: "boolean",
    default: true,
    meaning:
      "whether a backup is promoted when the primary fails; without failover, the primary needs no lease and resumes when it restarts",
  },
  reads: {
    kind: "choice",
    choices: ["primary", "nearest"],
    default: "primary",
    meaning:
      "which node serves reads: the primary, or the node that the client contacted, which may return stale data",
  },
  initialLeader: { ...initialLeaderSetting, meaning: "node that is the primary at time 0" },
  heartbeatInterval: flagged(["zeroIsAutomatic"], {
    ...heartbeatIntervalSetting,
    meaning: "time between the primary's heartbeats; 0 derives it from the longest round-trip time",
  }),
  idleInterval: flagged(
    ["zeroIsAutomatic"],
    timeSetting(
      "time between heartbeats while every backup has confirmed all writes, without failover; 0 means heartbeatInterval",
      0,
      "PostgreSQL, wal_receiver_status_interval",
    ),
  ),
  quorum: flagged(["zeroIsAutomatic"], {
    ...quorumSetting,
    meaning:
      "number of votes needed to promote a backup, including the backup's own vote; 0 means a majority. A write is never lost if this many nodes store it before it is acknowledged",
    source: "Redis, High availability with Sentinel, which also requires a majority",
  }),
  failoverTimeout: timeoutSetting(
    "time without contact from the primary after which a backup starts a failover; 0 means five heartbeat intervals, as in MongoDB, or two intervals with an adaptive failure detector",
    "automatic",
  ),
  ...detectorSettings,
  detector: {
    ...detectorSettings.detector,
    meaning:
      "how backups detect a failed primary: by the failover timeout alone, or by that timeout together with a heartbeat-based detector; `nfd-s` is not allowed, because it needs synchronized clocks",
  },
  clockDriftBound: {
    dimension: "one",
    min: 0,
    below: 1,
    default: 0.1,
    meaning: "maximum clock drift, as a fraction; the primary's lease is shortened to allow for it",
    source:
      "Gray, Cheriton, Leases, SOSP 1989, §5; the default is Protolab's choice, far above the drift of quartz clocks",
  },
  headerBytes: headerBytesSetting,
  logHeaderBytes: {
    dimension: "size",
    min: 0,
    default: 0,
    meaning: "size that the log adds to each write, on the disks and in the messages to the backups",
  },
  ...leaderBatchSettings,
} as const;

export type Settings = ValuesOf<typeof parameters>;
export type Ctx = Context<Settings, PrimaryBackupMessage, PrimaryBackupRules>;

/** Whether an idle primary sends fewer heartbeats. With failover, its lease needs all of them. */
export const skipsHeartbeats = ({ idleInterval, failover }: Settings): boolean =>
  idleInterval > 0 && !failover;

/** A position in the write history. Writes are numbered from 1, and each epoch has one primary. */
export interface Position {
  readonly epoch: number;
  readonly end: number;
}

export type PrimaryBackupMessage =
  | BatchMessage
  /** A client request forwarded to the primary, and the primary's reply. */
  | { readonly kind: "ask"; readonly operation: Operation }
  | { readonly kind: "answer"; readonly operation: Operation; readonly value: number; readonly seen: number }
  | { readonly kind: "copy"; readonly epoch: number; readonly index: number; readonly write: Operation }
  | {
      readonly kind: "beat";
      readonly epoch: number;
      /** The primary's position when it was promoted. */
      readonly since: Position;
      readonly end: number;
      /** Send time on the primary's clock. */
      readonly sent: number;
      /** The highest index that every node has stored. */
      readonly held: number;
    }
  /**
   * Reports replication progress. `end` is −1 if the backup's history has diverged. `sent` echoes the
   * heartbeat being acknowledged, if any.
   */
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
  /** Sent by a restarted backup, which may have lost writes that it had confirmed. */
  | { readonly kind: "reconnect" }
  | { readonly kind: "stand"; readonly epoch: number; readonly past: Position }
  | { readonly kind: "vote"; readonly epoch: number }
  | { readonly kind: "newer"; readonly epoch: number }
  /** The peer's operating system closed the connection because the process was killed. */
  | { readonly kind: "closed" };

/** A record that a node persists. */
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

/** A node's write history and the state machine built from it. */
export interface History {
  /** Messages from epochs below this one are rejected. */
  promised: number;
  /** The epoch that this history belongs to, and the index of the last write before that epoch. */
  epoch: number;
  start: number;
  /**
   * Index of the last write in the contiguous prefix of the log. Writes that arrived out of order may follow
   * it.
   */
  end: number;
  /** Writes that some node may still need. */
  log: SlidingLog<Operation>;
  applied: number;
  machine: StateMachine;
}

/** Returns the history of a new group. The first epoch is the initial primary's node ID. */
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

/** Number of versions reserved for each epoch. */
const VERSIONS_PER_EPOCH = 2 ** 32;

/** Encodes a position as a positive version number, ordered by epoch and then by index. */
export const versionAt = ({ epoch, end }: Position): number => epoch * VERSIONS_PER_EPOCH + end + 1;

/** Adds a write to the log. Writes may arrive out of order. */
export function addWrite(history: History, index: number, write: Operation): void {
  const { log } = history;
  // The writes of a batch take consecutive indices.
  const writes = operationsOf(write);
  for (let i = Math.max(0, history.end + 1 - index); i < writes.length; i++) log.set(index + i, writes[i]);
  while (log.get(history.end + 1) !== undefined) history.end++;
}

export function applyUpTo(history: History, index: number): void {
  while (history.applied < index) history.machine.writeOnce(history.log.get(++history.applied) as Operation);
}

export const trimLog = ({ log, applied }: History, held: number): void =>
  log.dropBefore(Math.min(held, applied) + 1);

/** Moves a history to a new epoch. Discards writes beyond a gap, because they belong to the old epoch. */
export function enterEpoch(history: History, epoch: number, start: number): void {
  history.epoch = epoch;
  history.start = start;
  history.log.truncateFrom(history.end + 1);
}

/** Replaces a history with another node's snapshot. */
export function installSnapshot(
  history: History,
  state: Extract<PrimaryBackupRecord, { kind: "state" }>,
): void {
  const { epoch, start, end, machine } = state;
  history.promised = Math.max(history.promised, epoch);
  history.epoch = epoch;
  history.start = start;
  history.end = end;
  history.applied = end;
  history.machine = machine.copy();
  history.log = new SlidingLog(end + 1);
}

/** Applies a persisted record to the disk state. */
export function storeRecord(disk: History, record: PrimaryBackupRecord): void {
  if (record.kind === "state") installSnapshot(disk, record);
  else if (record.kind === "epoch") {
    disk.promised = record.promised;
    if (record.epoch !== disk.epoch) enterEpoch(disk, record.epoch, record.start);
  } else {
    addWrite(disk, record.index, record.write);
    applyUpTo(disk, disk.end);
    trimLog(disk, record.held);
  }
}

/** An operation that is waiting for the primary's reply. */
export interface Waiting {
  readonly operation: Operation;
  readonly origin: NodeId;
  /** The write's log index, or 0 if the operation does not wait for replication. */
  readonly index: number;
  readonly since: number;
}

/** State that only the primary keeps. */
export interface PrimaryState {
  readonly since: Position;
  /** Index of the last write that each node has stored, or −1 if it is unknown or the node has diverged. */
  readonly held: number[];
  /** Send time of the latest heartbeat that each node has acknowledged. */
  readonly contact: number[];
  /** The time at which missing writes were last resent to each node. */
  readonly repairedAt: number[];
  /** Index of the last write that each node reported in reply to a heartbeat, or −1 if that report is void. */
  readonly reported: number[];
  heartbeatAt: number;
  /** Start of the lease: the latest time at which this node is known to have been the only primary. */
  confirmedAt: number;
  readonly waiting: Map<number, Waiting>;
}

export interface PrimaryBackupNode extends History {
  readonly id: NodeId;
  readonly batching: Batching;
  /** The node that this one believes is the primary. */
  primary: NodeId;
  heardAt: number;
  /** Failure detector state. */
  watch: Watch;
  /** The epoch in which this node is a candidate, or −1. */
  candidateEpoch: number;
  votes: Set<NodeId>;
  lead: PrimaryState | null;
  /** Writes that this node acknowledged as primary. Used only for metrics, so it survives crashes. */
  answered: IdSet;
  timesLed: number;
  acknowledged: number;
  lost: number;
  /** Number of full resynchronizations. */
  copied: number;
}

/** The rules that safety depends on. Mutants override them. */
export interface PrimaryBackupRules {
  /** Returns the number of backups that must store a write before it is acknowledged. */
  copiesNeeded(settings: Settings): number;
  /** Whether the primary's lease allows it to reply to a request that arrived at `since`. */
  mayAnswer(lead: PrimaryState, since: number, now: number, settings: Settings): boolean;
  /** Whether a candidate's history is at least as up to date as the voter's. */
  hasAll(candidate: Position, voter: Position): boolean;
  /** Whether the primary has been silent for so long that its lease must have expired. */
  isSilent(node: PrimaryBackupNode, now: number, settings: Settings): boolean;
  /** Whether a node's history is a prefix of the history that the primary had when it was promoted. */
  isPrefix(held: Position, since: Position): boolean;
  savePromise(node: PrimaryBackupNode, ctx: Ctx): void;
}

/** Returns the size of a write or a batch in the log. */
const loggedBytes = (write: Operation, { logHeaderBytes }: Settings): number =>
  logHeaderBytes === 0 ? write.bytes : write.bytes + logHeaderBytes * operationsOf(write).length;

export const messageBytes = (message: PrimaryBackupMessage, settings: Settings): number => {
  const { headerBytes } = settings;
  if ("machine" in message) return headerBytes + message.machine.bytes;
  if ("write" in message) return headerBytes + loggedBytes(message.write, settings);
  if (message.kind === "requestBatch" || message.kind === "replyBatch")
    return headerBytes + batchBytes(message);
  if (!("operation" in message)) return headerBytes;
  const isCarried = (message.operation.kind === "read") === (message.kind === "answer");
  return headerBytes + (isCarried ? message.operation.bytes : 0);
};

export const recordBytes = (record: PrimaryBackupRecord, settings: Settings): number => {
  const { headerBytes } = settings;
  if (record.kind === "epoch") return headerBytes;
  return headerBytes + (record.kind === "state" ? record.machine.bytes : loggedBytes(record.write, settings));
};
