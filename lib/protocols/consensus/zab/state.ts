/**
 * Zab settings, messages, node state, and persistent state (Junqueira, Reed & Serafini, "Zab:
 * High-performance broadcast for primary-backup systems", DSN 2011, §V).
 *
 * A zxid is a pair (epoch, counter). The paper resets the counter in each epoch. Here, it keeps increasing
 * and doubles as the log index, which orders zxids in the same way.
 */

import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import type { ParameterTable, ValuesOf } from "../../../core/settings/parameters.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import { flagged } from "../../setting-shapes.ts";
import { type Batching, newBatching } from "../batching.ts";
import { separateCommits } from "../commit-messages.ts";
import {
  headerBytesSetting,
  heartbeatIntervalSetting,
  initialLeaderSetting,
  leaderBatchSettings,
  quorumSetting,
} from "../settings.ts";
import type { NodeSet } from "../vote-sets.ts";
import type { ZabRules } from "./rules.ts";

const ELECTION_SOURCE = "Protolab's choice: 5 to 10 round trips, and at least 3 heartbeat intervals";

export const parameters = {
  quorum: quorumSetting,
  initialLeader: initialLeaderSetting,
  headerBytes: headerBytesSetting,
  ...leaderBatchSettings,
  ...separateCommits,
  heartbeatInterval: heartbeatIntervalSetting,
  electionTimeoutMin: flagged(["zeroIsAutomatic", "isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "minimum election timeout; a follower abandons a leader that has been silent for this long, and a leader steps down if no quorum has responded for this long; 0 means a value derived from the heartbeat interval and the longest round trip",
    source: ELECTION_SOURCE,
  }),
  electionTimeoutMax: flagged(["zeroIsAutomatic", "isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning: "maximum election timeout; 0 means twice the minimum",
    source: ELECTION_SOURCE,
  }),
  electionWait: {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "time that servers take to agree on a candidate after losing their leader, before a new epoch can start",
    source: "the paper assumes a leader oracle; ZooKeeper spends 200 ms just waiting for further votes",
  },
  reads: {
    kind: "choice",
    choices: ["sync", "local"],
    default: "local",
    meaning:
      "how reads are served. A local read uses the contacted server's state, which may be stale but is never older than any state that the client has seen; such reads are checked against the session guarantees. A sync read waits until the server has caught up with the leader and the leader has confirmed its leadership with a quorum",
    source:
      "Hunt et al., ZooKeeper, USENIX ATC 2010, §2.3 and §4.4: reads are local; the quorum round is Protolab's addition to ZooKeeper's sync",
  },
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;
export type Ctx = Context<Settings, ZabMessage, ZabRules>;

/**
 * A transaction: a write, the epoch in which it was proposed, and the server that received it from the
 * client.
 */
export interface Txn {
  readonly epoch: number;
  readonly operation: Operation;
  readonly origin: NodeId;
}

/**
 * A suffix of a history, starting at index `from`. `before` is the preceding transaction's epoch, which
 * identifies the whole prefix.
 */
interface HistorySuffix {
  readonly from: number;
  readonly before: number;
  readonly txns: readonly Txn[];
}

export type ZabMessage =
  /** A candidacy, which invites nodes without a leader to follow the sender. */
  | (Recency & { readonly kind: "stand" })
  /** Phase 1 (discovery): CEPOCH(f.p). A follower also sends it to request missing transactions. */
  | {
      readonly kind: "join";
      readonly promised: number;
      readonly current: number;
      readonly last: number;
      readonly delivered: number;
    }
  | { readonly kind: "newEpoch"; readonly epoch: number; readonly delivered: number }
  | (HistorySuffix &
      Recency & { readonly kind: "ackEpoch"; readonly epoch: number; readonly delivered: number })
  /** Phase 2 (synchronization). */
  | (HistorySuffix & { readonly kind: "newLeader"; readonly epoch: number })
  | { readonly kind: "ackLeader"; readonly epoch: number; readonly index: number }
  /** Phase 3 (broadcast). */
  | {
      readonly kind: "propose";
      readonly epoch: number;
      readonly index: number;
      /** Consecutive transactions, starting at `index`. */
      readonly txns: readonly Txn[];
      readonly held: number;
      /** The piggybacked commit point, or 0. */
      readonly delivered: number;
    }
  | { readonly kind: "ack"; readonly epoch: number; readonly index: number }
  /** `valueBytes` is the size of the values that a commit repeats. */
  | { readonly kind: "commit"; readonly epoch: number; readonly index: number; readonly valueBytes: number }
  | {
      readonly kind: "ping";
      readonly epoch: number;
      readonly last: number;
      readonly delivered: number;
      readonly held: number;
    }
  | { readonly kind: "refused"; readonly promised: number }
  /** Messages for client requests that arrive at a follower, and for confirming sync reads. */
  | { readonly kind: "forward"; readonly operation: Operation }
  | { readonly kind: "sync"; readonly operation: Operation }
  | { readonly kind: "synced"; readonly operation: Operation; readonly index: number }
  | { readonly kind: "confirm"; readonly epoch: number; readonly round: number }
  | { readonly kind: "confirmed"; readonly epoch: number; readonly round: number }
  /** The sender's process was killed, and its machine closed the connection. */
  | { readonly kind: "closed" };

/**
 * A node's role. A `looking` node has no established leader, and a `standing` node is a candidate. A leader
 * is `discovering` in phase 1, `synchronising` in phase 2, and `broadcasting` in phase 3.
 */
export type Role = "looking" | "following" | "standing" | "discovering" | "synchronising" | "broadcasting";

/** A read that must wait until server `origin` has delivered the transaction at `index`. */
export interface Read {
  readonly operation: Operation;
  readonly origin: NodeId;
  readonly index: number;
}

export interface ZabNode {
  readonly id: NodeId;
  readonly batching: Batching;
  role: Role;
  /**
   * The ID of this node's leader. A candidate or leader stores its own ID, and a node without a leader stores
   * -1.
   */
  leader: NodeId;
  /**
   * The recency of the history of the candidate that this node has joined. Until an epoch is proposed, the
   * node may switch to a candidate with a newer history.
   */
  candidate: Recency | null;
  /** Local time at which this node last chose or heard from its leader. */
  heardAt: number;
  /** The last epoch promised, f.p in the paper (persistent). */
  promised: number;
  /** The epoch of the last leader whose history was adopted, f.a in the paper (persistent). */
  current: number;
  /** The history, indexed from 1 (persistent). Transactions that every node has persisted are dropped. */
  log: SlidingLog<Txn>;
  /** Epoch of the last dropped transaction. */
  droppedEpoch: number;
  /** Index of the last transaction that is committed and applied here. */
  delivered: number;
  /** Every node has persisted the history through this index. */
  held: number;
  /** Nodes that have replied in the current phase. */
  answers: NodeSet;
  /** Nodes that have responded since the leader's last quorum check. */
  heard: NodeSet;
  /** In phase 1, the highest promised epoch reported so far. `best` is the reply with the newest history. */
  highest: number;
  best: Extract<ZabMessage, { kind: "ackEpoch" }> | null;
  /**
   * For each follower, the index from which the leader must send its history. The follower has already
   * delivered all earlier transactions.
   */
  readonly syncFrom: number[];
  /** For each node, the highest index of the leader's history that the node is known to have persisted. */
  readonly match: number[];
  /**
   * Sync reads that wait for the current round of leadership confirmation. `gathering` holds the reads that
   * wait for the next round.
   */
  confirming: Read[];
  gathering: Read[];
  round: number;
  confirmations: NodeSet;
  /** Local clients' reads that are waiting for this server to catch up. */
  awaiting: Read[];
  /** True after requesting missing transactions, to suppress repeats until the leader responds. */
  requestedMissing: boolean;
  readonly machine: StateMachine;
  /** Number of times that this node adopted a follower's history while becoming leader. */
  adoptions: number;
  /** Number of times that the node has become leader since it booted. */
  timesLed: number;
  truncations: number;
}

export const lastIndex = (node: ZabNode): number => node.log.end - 1;

/** Returns the epoch of the transaction at `index`. Returns 0 for index 0, and -1 if the epoch is unknown. */
export function epochAt(node: ZabNode, index: number): number {
  return node.log.get(index)?.epoch ?? (index === node.log.first - 1 ? node.droppedEpoch : -1);
}

/** Returns the retained part of a node's history from `index` on. */
export function suffixFrom(node: ZabNode, index: number): HistorySuffix {
  const from = Math.max(index, node.log.first);
  const txns: Txn[] = [];
  for (let at = from; at < node.log.end; at++) txns.push(node.log.get(at) as Txn);
  return { from, before: epochAt(node, from - 1), txns };
}

/**
 * How up to date a history is. Histories are compared first by the epoch in which they were adopted and then
 * by their last zxid.
 */
export interface Recency {
  readonly current: number;
  readonly lastEpoch: number;
  readonly last: number;
}
export const recencyOf = (node: ZabNode): Recency => ({
  current: node.current,
  lastEpoch: epochAt(node, lastIndex(node)),
  last: lastIndex(node),
});

/** Builds the ACK-E reply to a new epoch, with the recency of the node's history and the requested suffix. */
export function ackEpochOf(
  node: ZabNode,
  epoch: number,
  { from, before, txns }: HistorySuffix,
): Extract<ZabMessage, { kind: "ackEpoch" }> {
  const { delivered } = node;
  const { current, lastEpoch, last } = recencyOf(node);
  return { kind: "ackEpoch", epoch, delivered, current, lastEpoch, last, from, before, txns };
}

/**
 * Compares two histories (§V-A, step l.1.2). The result is negative if `a` is older, and 0 if they are the
 * same.
 */
export function compareHistories(a: Recency, b: Recency): number {
  return a.current - b.current || a.lastEpoch - b.lastEpoch || a.last - b.last;
}

// Persistent state

/**
 * A disk record. Every record stores the promised epoch and the current epoch. Unless `from` is -1, the
 * record also replaces the history from index `from` on.
 */
export interface ZabRecord {
  readonly promised: number;
  readonly current: number;
  readonly from: number;
  readonly txns: readonly Txn[];
  readonly held: number;
}

/** The epochs, the retained history, and a snapshot of the dropped transactions. */
export interface ZabDurable {
  promised: number;
  current: number;
  readonly log: SlidingLog<Txn>;
  droppedEpoch: number;
  readonly machine: StateMachine;
}

export const durable = {
  empty: (): ZabDurable => ({
    promised: 0,
    current: 0,
    log: new SlidingLog<Txn>(1),
    droppedEpoch: 0,
    machine: new StateMachine(),
  }),
  store(disk: ZabDurable, record: object): void {
    const { promised, current, from, txns, held } = record as ZabRecord;
    const { log } = disk;
    disk.promised = promised;
    disk.current = current;
    if (from >= 0) {
      log.truncateFrom(from);
      txns.forEach((txn, i) => {
        if (from + i >= log.first) log.append(txn);
      });
    }
    // Transactions that every node has are committed and will never be requested, so fold them into the
    // snapshot.
    while (log.first <= held && log.first < log.end) {
      const txn = log.get(log.first) as Txn;
      apply(disk, txn);
      disk.droppedEpoch = txn.epoch;
      log.dropBefore(log.first + 1);
    }
  },
};

/** Applies a transaction's write at most once, even if the client retried it. */
export function apply({ machine }: { readonly machine: StateMachine }, txn: Txn): void {
  machine.writeOnce(txn.operation);
}

export function newNode(id: NodeId, group: number, disk: ZabDurable): ZabNode {
  const log = new SlidingLog<Txn>(disk.log.first);
  for (let index = log.first; index < disk.log.end; index++) log.append(disk.log.get(index) as Txn);
  return {
    id,
    role: "looking",
    leader: -1,
    candidate: null,
    heardAt: Number.NEGATIVE_INFINITY,
    promised: disk.promised,
    current: disk.current,
    log,
    droppedEpoch: disk.droppedEpoch,
    delivered: log.first - 1,
    held: log.first - 1,
    answers: 0,
    heard: 0,
    highest: 0,
    best: null,
    syncFrom: new Array<number>(group).fill(1),
    match: new Array<number>(group).fill(0),
    confirming: [],
    gathering: [],
    round: 0,
    confirmations: 0,
    awaiting: [],
    batching: newBatching(),
    requestedMissing: false,
    machine: disk.machine.copy(),
    adoptions: 0,
    timesLed: 0,
    truncations: 0,
  };
}

/** Drops the transactions that every node has persisted and this node has applied. */
export function dropHeld(node: ZabNode): void {
  const upTo = Math.min(node.held, node.delivered);
  if (upTo < node.log.first) return;
  node.droppedEpoch = epochAt(node, upTo);
  node.log.dropBefore(upTo + 1);
}

// Sizes and invariants

const writeBytes = (operation: Operation): number => (operation.kind === "write" ? operation.bytes : 0);

export function messageBytes(m: ZabMessage, { headerBytes }: Settings): number {
  if (m.kind === "commit") return headerBytes + m.valueBytes;
  if (m.kind === "forward") return headerBytes + writeBytes(m.operation);
  if (m.kind === "propose" || m.kind === "newLeader" || m.kind === "ackEpoch")
    return m.txns.reduce((sum, txn) => sum + writeBytes(txn.operation), headerBytes);
  return headerBytes;
}

export const recordBytes = (record: object, { headerBytes }: Settings): number =>
  (record as ZabRecord).txns.reduce((sum, txn) => sum + writeBytes(txn.operation), headerBytes);

export const isEstablished = (node: ZabNode): boolean =>
  node.role === "synchronising" || node.role === "broadcasting";

/** Checks that two nodes agree on the last 16 transactions that both have delivered and still retain. */
export function sameDelivered(a: ZabNode, b: ZabNode): boolean {
  const upTo = Math.min(a.delivered, b.delivered);
  for (let index = Math.max(a.log.first, b.log.first, upTo - 15); index <= upTo; index++) {
    const x = a.log.get(index);
    const y = b.log.get(index);
    if (x === y) continue;
    if (x?.epoch !== y?.epoch || x?.operation.id !== y?.operation.id) return false;
  }
  return true;
}

/**
 * Checks that the leader of the newest epoch has at least as many transactions in its history as any node has
 * delivered.
 */
export function leaderHasDelivered(nodes: readonly ZabNode[]): boolean {
  let newest = 0;
  for (let i = 0; i < nodes.length; i++) if (nodes[i].promised > newest) newest = nodes[i].promised;
  for (let i = 0; i < nodes.length; i++) {
    const leader = nodes[i];
    if (leader.promised !== newest || !isEstablished(leader)) continue;
    for (let k = 0; k < nodes.length; k++) if (nodes[k].delivered > lastIndex(leader)) return false;
  }
  return true;
}

/** Returns a number that changes whenever the node changes in a way that could affect an invariant. */
export const revision = (node: ZabNode): number =>
  (((node.promised * 1024 + node.delivered) * 1024 + node.log.end) * 1024 + node.log.rewrites) * 2 +
  (isEstablished(node) ? 1 : 0);

/** Checks that two nodes do not lead the same epoch. */
export const notLeadersOfSameEpoch = (a: ZabNode, b: ZabNode): boolean =>
  a.promised !== b.promised || !isEstablished(a) || !isEstablished(b);
