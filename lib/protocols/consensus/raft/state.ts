/**
 * Raft's node state and messages, and helpers for reading a node's log.
 *
 * Source: Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", ATC 2014 (Figure 2), and
 * Ongaro, "Consensus: Bridging Theory and Practice", Stanford 2014 ("thesis").
 */
import type { SlidingLog } from "../../../core/collections/sliding-log.ts";
import type { Plain } from "../../../semantics/semantics.ts";
import type { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Batching, BatchMessage } from "../batching.ts";
import type { Thrift } from "../thrifty.ts";
import type { NodeSet } from "../vote-sets.ts";
import type { RaftRules } from "./rules.ts";
import type { Settings } from "./settings.ts";

export type Ctx = Context<Settings, RaftMessage, RaftRules>;

/**
 * A cluster configuration. During joint consensus, decisions need a quorum of both `voters` and `next`
 * (thesis §4.3).
 */
export interface Configuration {
  readonly voters: NodeSet;
  readonly quorum: number;
  /** The new voters during joint consensus, and 0 otherwise. */
  readonly next: NodeSet;
  readonly nextQuorum: number;
}

/**
 * A log entry, which holds an operation or a configuration. An entry with neither is the no-op that a leader
 * appends at the start of its term (§8).
 */
export interface Entry {
  readonly term: number;
  readonly operation: Operation | null;
  readonly config: Configuration | null;
}

export const NO_ENTRIES: readonly Entry[] = [];

/** An AppendEntries request. With no entries, it is a heartbeat. */
export interface AppendEntries {
  readonly kind: "append";
  readonly term: number;
  readonly previousIndex: number;
  readonly previousTerm: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
  /** The highest log index that every node has stored. Followers may drop the entries up to this index. */
  readonly held: number;
}

/** The reply to AppendEntries or InstallSnapshot. */
export interface AppendEntriesReply {
  readonly kind: "appended";
  readonly term: number;
  readonly success: boolean;
  /** On success, the last index known to match the leader's log. On failure, a hint for where to retry. */
  readonly match: number;
  /** The request's `previousIndex`, which lets the leader recognize stale rejections. */
  readonly previousIndex: number;
}

export interface RequestVote {
  readonly kind: "requestVote";
  /** The candidate's term or, in a pre-vote, the term that it would start. */
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** True for a pre-vote, which only checks whether the sender could win (thesis §9.6). */
  readonly preVote: boolean;
  /** True during a leadership transfer, which overrides leader stickiness (thesis §4.2.3). */
  readonly transfer: boolean;
}

export interface Vote {
  readonly kind: "vote";
  readonly term: number;
  readonly granted: boolean;
  readonly preVote: boolean;
}

/** A snapshot of the state machine, which replaces the log through `index` (§7). */
export interface InstallSnapshot {
  readonly kind: "installSnapshot";
  readonly term: number;
  readonly index: number;
  readonly lastTerm: number;
  readonly config: Configuration;
  readonly machine: StateMachine;
}

/**
 * Announces that the entry at `index`, which is of `term`, has committed. It gets no reply. The leader first sends it
 * to itself.
 */
export interface Commit {
  readonly kind: "commitNotice";
  readonly term: number;
  readonly index: number;
  /** Size of the values that the message repeats. */
  readonly valueBytes: number;
}

export interface ForwardReply {
  readonly kind: "forwardReply";
  readonly operation: Operation;
  readonly value: number;
  readonly answer: Plain | undefined;
  /** The log index that the follower must have stored before it replies, or 0 without `durableReplies`. */
  readonly after: number;
}

/** Tells a follower how much of the log it must apply before it serves a forwarded read (thesis §6.4). */
export interface ReadIndex {
  readonly kind: "readIndex";
  readonly operation: Operation;
  /** The leader's commit index, and the term of that entry. */
  readonly index: number;
  readonly term: number;
}

export type RaftMessage =
  | AppendEntries
  | Commit
  | AppendEntriesReply
  | RequestVote
  | Vote
  | InstallSnapshot
  | BatchMessage
  /** Sent by a node to itself. Arrives once its entries through `match` are durable. */
  | { readonly kind: "stored"; readonly term: number; readonly match: number }
  /** Sent by a node to itself, to take a snapshot and compact the log. */
  | { readonly kind: "compact" }
  /** A numbered request to confirm the sender's leadership, and its reply (ReadIndex, thesis §6.4). */
  | { readonly kind: "confirm"; readonly term: number; readonly round: number }
  | { readonly kind: "confirmed"; readonly term: number; readonly round: number }
  /** A client's request that a follower passes to the leader, and the leader's reply to it. */
  | { readonly kind: "forward"; readonly operation: Operation }
  | ForwardReply
  | ReadIndex
  /** Makes the target of a leadership transfer start an election immediately (thesis §3.10). */
  | { readonly kind: "timeoutNow"; readonly term: number };

/** A membership change that the leader has accepted but not yet appended to its log. */
export interface MemberChange {
  /** The new voters are the current ones, minus `remove`, plus `add`. */
  readonly add: NodeSet;
  readonly remove: NodeSet;
  /** Whether the change uses joint consensus, which can replace several servers at once. */
  readonly joint: boolean;
}

/**
 * Volatile state on the leader (Figure 2 and thesis §6). Arrays of per-peer values are indexed by node ID.
 */
export interface LeaderState {
  readonly nextIndex: number[];
  readonly matchIndex: number[];
  /** Number of unacknowledged AppendEntries requests, which the `pipeline` setting limits. */
  readonly outstanding: number[];
  /** True after a log mismatch. The leader then sends one request at a time until the logs match again. */
  readonly probing: boolean[];
  /** The `previousIndex` of the latest probe. */
  readonly probe: number[];
  /**
   * Local time of the last AppendEntries or snapshot sent to the peer, or -Infinity if none has been sent.
   */
  readonly sentAt: number[];
  /** Local time of the election, until the first period of the heartbeats has ended. Then -Infinity. */
  electedAt: number;
  /** Nodes that the leader replicates to: the other voters, and any servers being added or removed. */
  peers: number[];
  /** Number of entries in the current batch, which has been neither sent nor persisted. */
  unsent: number;
  /** Whether that batch is due, and waits only for room in a pipeline. */
  awaitsPipeline: boolean;
  /** Nodes that have responded since the last quorum check. */
  heard: NodeSet;
  /** Number of the current round of leadership confirmation. */
  round: number;
  /** Local time at which the current round started. */
  roundStartedAt: number;
  /** Local time of the last periodic retransmission or lease renewal. */
  renewedAt: number;
  /** Nodes that have confirmed the current round. */
  roundAcks: NodeSet;
  /** Reads that are waiting for the current round. */
  reads: Operation[];
  /** Reads that arrived after the current round started, and so must wait for the next one. */
  laterReads: Operation[];
  /** Local time before which no other leader can be elected, or -Infinity if there is no lease. */
  leaseUntil: number;
  /** True once this leader has sent TimeoutNow, which rules out leases for the rest of its term. */
  leaseDisabled: boolean;
  change: MemberChange | null;
  /** Target of the leadership transfer in progress, or -1. */
  transferTo: NodeId;
  /** The follower that forwarded each open request, by operation ID. Null without `forwarding`. */
  readonly forwardedBy: Map<number, NodeId> | null;
  /** Null without `thrifty`. */
  readonly thrift: Thrift | null;
}

/**
 * Bit flags for `RaftNode.happened`, which records notable events. The protocol's coverage conditions
 * (`sometimes`) read them.
 */
export const TRUNCATED = 1;
export const VOTE_SPLIT = 2;
export const DEPOSED = 4;
export const INSTALLED = 8;
export const LEASE_READ = 16;
export const READ_INDEX_READ = 32;
export const REPEATED = 64;
export const LEADERSHIP_TRANSFERRED = 128;
export const STEPPED_DOWN = 256;
export const PRE_VOTE_LOST = 512;

export interface RaftNode {
  readonly id: NodeId;
  readonly batching: Batching;
  /** A variant's quorum rule, for code that has no context, such as invariants. Null if quorums are counted. */
  readonly ownQuorum: ((config: Configuration, nodes: NodeSet) => boolean) | null;
  /** The term, the vote, and the log are persistent. Log indices start at 1, and index 0 has term 0. */
  term: number;
  votedFor: NodeId;
  log: SlidingLog<Entry>;
  /** The term and the vote most recently passed to `persist`. */
  savedTerm: number;
  savedVote: NodeId;
  /** The term and the configuration as of the last dropped entry. */
  droppedTerm: number;
  droppedConfig: Configuration;
  role: "follower" | "candidate" | "leader";
  /** Leader state, or null if this node is not the leader. */
  lead: LeaderState | null;
  leader: NodeId;
  votes: NodeSet;
  /** Nodes that have granted a pre-vote, or 0 if no pre-vote is in progress. */
  preVotes: NodeSet;
  /** The commit index. Entries are applied as soon as they commit, so it is also the last applied index. */
  commit: number;
  held: number;
  machine: StateMachine;
  /** The latest configuration in the log, committed or not. */
  config: Configuration;
  /** Log index of `config`, or 0 for the initial configuration. */
  configIndex: number;
  /**
   * Whether the node records the time of the last message from a leader in `heardAt`. PreVote and leader
   * stickiness need that time.
   */
  tracksLeaderContact: boolean;
  /** Whether the node ignores vote requests while it has a live leader (thesis §4.2.3). */
  stickyLeader: boolean;
  /** Local time of the last message from a leader. */
  heardAt: number;
  /** Offset of this node's ticks, as a fraction of a tick. It is 0 if ticks are off. */
  readonly phase: number;
  /** Client operations that are on hold until a leader is known or a leadership transfer ends. */
  readonly waiting: Operation[];
  /** With `durableReplies`, the last log index on this node's disk, and the replies that wait for a later one. */
  stored: number;
  readonly heldReplies: ForwardReply[];
  /** The forwarded reads whose index this node has not yet applied. */
  readonly heldReads: ReadIndex[];
  /** Events that have occurred since the node booted, as bit flags such as `TRUNCATED`. */
  happened: number;
  /** Number of elections won since the node booted. */
  timesLed: number;
}

export const lastIndex = (node: RaftNode): number => node.log.end - 1;

/** Returns the term of the entry at `index`, or 0 if it is unknown. */
export function termAt(node: RaftNode, index: number): number {
  const entry = node.log.get(index);
  if (entry !== undefined) return entry.term;
  return index === node.log.first - 1 ? node.droppedTerm : 0;
}

/** Returns the total size of the values that `entries` write, in bytes. */
export function bytesOf(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const { operation } of entries)
    if (operation !== null && operation.kind === "write") bytes += operation.bytes;
  return bytes;
}

/**
 * Returns the latest configuration at or before index `upTo`, and the configuration's log index. If the
 * configuration's entry has been dropped from the log, returns the index of the last dropped entry instead.
 */
export function configUpTo(node: RaftNode, upTo: number): { config: Configuration; index: number } {
  for (let index = Math.min(upTo, lastIndex(node)); index >= node.log.first; index--) {
    const config = node.log.get(index)?.config ?? null;
    if (config !== null) return { config, index };
  }
  return { config: node.droppedConfig, index: node.log.first - 1 };
}

/** Drops the entries through `index` from memory, but never an entry that has not been applied. */
export function dropUpTo(node: RaftNode, index: number): void {
  const upTo = Math.min(index, node.commit, lastIndex(node));
  if (upTo < node.log.first) return;
  if (node.configIndex >= node.log.first) node.droppedConfig = configUpTo(node, upTo).config;
  node.droppedTerm = termAt(node, upTo);
  node.log.dropBefore(upTo + 1);
}
