/** Multi-Paxos settings, messages, and node state (Lamport, "Paxos Made Simple", 2001, §3). */

import type { SlidingLog } from "../../../core/collections/sliding-log.ts";
import type { ParameterTable, ValuesOf } from "../../../core/settings/parameters.ts";
import type { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import { flagged } from "../../setting-shapes.ts";
import { type Batching, type BatchMessage, batchBytes } from "../batching.ts";
import { writtenBytes } from "../commands.ts";
import { piggybackedCommits } from "../commit-messages.ts";
import type { RetransmitTimer } from "../retransmission.ts";
import {
  answerWhenSetting,
  headerBytesSetting,
  heartbeatIntervalSetting,
  initialLeaderSetting,
  leaderBatchSettings,
  pipelineSetting,
  quorumSetting,
  thriftySetting,
} from "../settings.ts";
import type { Thrift } from "../thrifty.ts";
import type { NodeSet } from "../vote-sets.ts";
import type { MultiPaxosRules } from "./rules.ts";

const ELECTION_TIMEOUT_SOURCE =
  "Protolab's choice, as for Raft: at least 150 ms, 3 heartbeat intervals, and 5 times the longest round trip";

export const parameters = {
  quorum: quorumSetting,
  members: flagged(["zeroIsAutomatic", "countsNodes"], {
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    meaning:
      "number of initial voters, counted from node 0; the other nodes are learners only; 0 means all nodes",
  }),
  initialLeader: {
    ...initialLeaderSetting,
    min: -1,
    meaning: "node that starts the first election; -1 leaves it to the randomized election timeouts",
  },
  headerBytes: headerBytesSetting,
  ...leaderBatchSettings,
  pipeline: pipelineSetting,
  thrifty: thriftySetting,
  ...piggybackedCommits,
  heartbeatInterval: heartbeatIntervalSetting,
  electionTimeoutMin: flagged(["zeroIsAutomatic", "isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "minimum election timeout; 0 means the largest of 150 ms, 3 heartbeat intervals, and 5 times the longest round trip",
    source: ELECTION_TIMEOUT_SOURCE,
  }),
  electionTimeoutMax: flagged(["zeroIsAutomatic", "isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "maximum election timeout; each node picks a random timeout between the minimum and the maximum; 0 means twice the minimum",
    source: ELECTION_TIMEOUT_SOURCE,
  }),
  checkQuorum: {
    kind: "boolean",
    default: false,
    meaning:
      "CheckQuorum: a leader steps down if it does not hear from a quorum within the minimum election timeout, and nodes ignore other candidates while they have a live leader",
    source: "Ongaro, Consensus: Bridging Theory and Practice, Stanford 2014, §6.2 and §4.2.3",
  },
  alpha: {
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    tex: "\\alpha",
    meaning:
      "reconfiguration window: a configuration chosen in slot s takes effect in slot s + alpha, and at most alpha slots may be open at once; 0 disables reconfiguration",
    source: "Lamport, Paxos Made Simple, 2001, §3",
  },
  keep: {
    dimension: "one",
    integer: true,
    min: 0,
    default: 0,
    meaning:
      "number of applied slots retained for lagging nodes; a node that needs older slots gets a snapshot; 0 retains each slot until every node has that slot",
    source: "Chandra, Griesemer & Redstone, Paxos Made Live, PODC 2007, §5.5",
  },
  answerWhen: answerWhenSetting,
} as const satisfies ParameterTable;

/** Only Flexible Paxos sets `prepareQuorum`. Without it, both phases use `quorum`. PigPaxos lacks `thrifty`. */
export type Settings = Omit<ValuesOf<typeof parameters>, "thrifty"> & {
  readonly thrifty?: boolean;
  readonly prepareQuorum?: number;
};
export type Ctx = Context<Settings, MultiPaxosMessage, MultiPaxosRules>;

/** Pseudo-ballot that marks a value as chosen. It is higher than any real ballot. */
export const CHOSEN = Number.MAX_SAFE_INTEGER;

/** The phase 2a message for one slot. Acceptors also store it as the record of their vote. */
export interface Accept {
  readonly kind: "accept";
  readonly ballot: number;
  readonly slot: number;
  /** A batch of operations. If the batch is empty and `members` is 0, the slot is a no-op. */
  readonly operations: readonly Operation[];
  /** The voters of a new configuration, or 0 if this slot does not change the configuration. */
  readonly members: NodeSet;
  /** All slots below this one are chosen. */
  readonly chosen: number;
  /** Every node has all slots below this one. */
  readonly held: number;
  /** The reply to send. Messages are immutable, so all acceptors can share this object. */
  readonly vote: Accepted;
}
/** The proposals that a thrifty leader has deferred for one node. It is also their record on disk. */
export interface BulkAccept {
  readonly kind: "bulkAccept";
  readonly ballot: number;
  readonly entries: readonly Accept[];
}
/** The phase 2b message. */
export interface Accepted {
  readonly kind: "accepted";
  readonly ballot: number;
  readonly slot: number;
}
export interface Heartbeat {
  readonly kind: "heartbeat";
  readonly ballot: number;
  readonly chosen: number;
  readonly held: number;
}
/** Announces that all slots below `chosen` are chosen. The leader first sends it to itself. */
export interface Commit {
  readonly kind: "commitNotice";
  readonly ballot: number;
  readonly chosen: number;
  /** Size of the values that the message repeats. */
  readonly valueBytes: number;
}
/** The phase 1a message for all slots from `from` on. */
export interface Prepare {
  readonly kind: "prepare";
  readonly ballot: number;
  readonly from: number;
}
/**
 * The phase 1b message, with the sender's accepted values. A leader also uses this message to learn a
 * follower's progress.
 */
export interface PromiseMessage {
  readonly kind: "promise";
  readonly ballot: number;
  readonly accepted: readonly Accept[];
  /**
   * The sender has applied all slots below `chosen` and has dropped all slots below `first`. Every node has
   * all slots below `held`.
   */
  readonly chosen: number;
  readonly held: number;
  readonly first: number;
}
/** Chosen values, sent to a lagging node. */
export interface Learned {
  readonly kind: "learned";
  readonly entries: readonly Accept[];
  /** The sender has applied all slots below this one. */
  readonly chosen: number;
}
/** A snapshot of all slots below `chosen`, sent to a node that needs slots that have been dropped. */
export interface StateTransfer {
  readonly kind: "state";
  readonly chosen: number;
  readonly machine: StateMachine;
  readonly configs: readonly Configuration[];
}

export type MultiPaxosMessage =
  | Accept
  | Accepted
  | BulkAccept
  | { readonly kind: "bulkAccepted"; readonly ballot: number; readonly slots: readonly number[] }
  | Commit
  | Heartbeat
  | Prepare
  | PromiseMessage
  | { readonly kind: "refused"; readonly ballot: number }
  | { readonly kind: "learn"; readonly from: number }
  | Learned
  | BatchMessage
  | StateTransfer;

/** The voters and quorum sizes that apply from slot `from` on. */
export interface Configuration {
  readonly from: number;
  readonly members: NodeSet;
  readonly prepareQuorum: number;
  readonly quorum: number;
}

/**
 * Bit flags for `MultiPaxosNode.happened`, which records notable events. The protocol's coverage conditions
 * (`sometimes`) read these flags to confirm that tests reach each event.
 */
export const TOOK_OVER = 1;
export const FILLED_GAP = 2;
export const ADOPTED = 4;
export const CAUGHT_UP = 8;
export const REPEATED = 16;
export const RESENT = 32;
export const SNAPSHOT_INSTALLED = 64;
export const RECONFIGURED = 128;

export interface MultiPaxosNode {
  readonly id: NodeId;
  readonly batching: Batching;
  /**
   * Highest ballot promised (persistent). A ballot is round·nodes + node ID, so no two nodes use the same
   * one.
   */
  promised: number;
  /** The ballot of the last promise record passed to `persist`. */
  savedPromise: number;
  /** The value accepted in each slot (persistent). */
  accepted: SlidingLog<Accept>;
  role: "acceptor" | "candidate" | "leader";
  /** The last known leader, or -1. */
  leader: NodeId;
  /** Local time of the last message from the leader. */
  heardAt: number;
  /** This node's randomized election timeout, in seconds. */
  patience: number;
  /** Nodes that have promised this candidate's or leader's ballot. */
  promises: NodeSet;
  /** The nodes that have voted in each slot that this leader proposed. */
  votes: SlidingLog<NodeSet>;
  /** The next slot to propose. */
  next: number;
  /** Slots below this one get a previously accepted value or a no-op, never a new operation. */
  fill: number;
  /** For each node, a slot number. The node is known to have the values of all slots below that number. */
  readonly holds: number[];
  /** For each node, the number of heartbeat intervals without progress. */
  readonly stalled: number[];
  /**
   * Nodes that have voted since the leader last checked its followers' progress. `heardBefore` holds the
   * nodes that voted in the interval before that check.
   */
  heard: NodeSet;
  heardBefore: NodeSet;
  /**
   * Nodes that appear unresponsive, because they did not vote in either of the last two heartbeat intervals.
   * Intervals in which no peer voted are not counted.
   */
  silent: NodeSet;
  /**
   * Nodes that the leader has heard from since `answeredAt`. `answeredAt` is the local time at which
   * CheckQuorum last found that a full quorum had responded.
   */
  answered: NodeSet;
  answeredAt: number;
  pending: Operation[];
  /** True while pending operations are waiting for the batch timer. */
  isBatching: boolean;
  /** Null until the node leads with `thrifty`. */
  thrift: Thrift | null;
  /** For each node, the proposals that a thrifty leader has not sent to it yet. */
  deferred: Accept[][];
  /** All slots below this one are chosen and applied. */
  chosen: number;
  /** Schedules the leader's retransmissions. */
  resends: RetransmitTimer;
  /** The value of `chosen` when the election timer last fired. */
  chosenBefore: number;
  /** The highest commit point that a leader has reported to this node. */
  told: number;
  /** Every node has all slots below this one. */
  held: number;
  /** Maximum number of slots that may be open at once. */
  readonly window: number;
  /** Local time of this leader's last broadcast. */
  lastBroadcastAt: number;
  /** Local time at which this leader last checked its followers' progress. */
  lastCheckAt: number;
  /** Local time of the election, until the first period of the heartbeats has ended. Then -Infinity. */
  electedAt: number;
  /** The result of applying all slots below `chosen`. */
  machine: StateMachine;
  /** The current and future configurations, ordered by their first slot. */
  configs: readonly Configuration[];
  happened: number;
  /** Number of times that the node has become leader since it booted. */
  timesLed: number;
}

/** Returns the configuration for `slot`, based on the slots that this node has applied. */
export function configOf(node: MultiPaxosNode, slot: number): Configuration {
  const { configs } = node;
  let i = configs.length - 1;
  while (i > 0 && configs[i].from > slot) i--;
  return configs[i];
}

/** The largest prime below 2^53. */
const FINGERPRINT_MODULUS = 9_007_199_254_740_881n;

/**
 * Hashes a slot's value, so that the checker can compare it across nodes. A no-op hashes to 0, and a
 * configuration to a negative number.
 */
export function fingerprint({ operations, members }: Accept): number {
  if (operations.length === 1) return operations[0].id + 1;
  // A large cluster's bit mask is a bigint, so reduce it to a safe integer.
  if (members !== 0) return typeof members === "number" ? -members : -Number(members % FINGERPRINT_MODULUS);
  let value = 0;
  for (const operation of operations) value = ((value * 31) % 2 ** 40) + operation.id + 1;
  return value;
}

/** Returns the size of a message on the network, in bytes. */
export function messageBytes(m: MultiPaxosMessage, settings: Settings): number {
  const header = settings.headerBytes;
  if (m.kind === "accept") return header + writtenBytes(m.operations);
  if (m.kind === "commitNotice") return header + m.valueBytes;
  if (m.kind === "promise")
    return header + m.accepted.reduce((sum, a) => sum + writtenBytes(a.operations), 0);
  if (m.kind === "learned" || m.kind === "bulkAccept")
    return header + m.entries.reduce((sum, a) => sum + writtenBytes(a.operations), 0);
  if (m.kind === "requestBatch" || m.kind === "replyBatch") return header + batchBytes(m);
  return m.kind === "state" ? header + m.machine.bytes : header;
}
