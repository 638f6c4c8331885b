/**
 * Raft, with leader election, log replication, membership changes, snapshots, client sessions, and
 * linearizable reads.
 *
 * Source: Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", ATC 2014; Ongaro,
 * "Consensus: Bridging Theory and Practice", Stanford 2014. In this folder, section numbers refer to the
 * paper unless they are marked "thesis".
 *
 * Promises:
 * - There is at most one leader per term (§5.2).
 * - Logs that share an entry are identical through that entry (§5.3).
 * - The leader has every committed entry (§5.4).
 * - Each operation is applied at most once (thesis §6.3).
 * - Reads are linearizable (thesis §6.4).
 *
 * Assumes: Nodes may crash and recover, and persisted records survive. Messages may be lost, duplicated, or
 * reordered, but not forged. With leases, clocks drift by less than `clockDriftBound` and never jump.
 *
 * Leaves out:
 * - Chunked snapshots (§7). A snapshot is a single message.
 * - Backtracking a whole term at a time after a log mismatch (§5.3).
 * - Retransmitting lost entries before the next heartbeat.
 * - Manual recovery from the permanent loss of a quorum.
 *
 * Start with `state.ts` for the data types and `rules.ts` for the safety-critical decisions. The handlers are
 * in `term.ts`, `election.ts`, `replication.ts`, `commit.ts`, `membership.ts`, `snapshot.ts`, and `reads.ts`.
 * `durable.ts` models the disk, and `invariants.ts` lists the properties that are checked.
 */

import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { NodeId, Operation, Protocol, RunEnd } from "../../../simulation/protocol.ts";
import { leaderMeasures } from "../../measure-shapes.ts";
import { batchBytes, batcherFor, newBatching, noteOrigin, replyHandlers } from "../batching.ts";
import { readBytes, writtenBytes } from "../commands.ts";
import { greatestIn, leaderIn } from "../final-state.ts";
import { pipelineDemand } from "../pipeline-use.ts";
import { noteReply } from "../thrifty.ts";
import { including } from "../vote-sets.ts";
import {
  handleAppend,
  handleAppendReply,
  handleCommit,
  handleReadIndex,
  updateMatchIndex,
} from "./commit.ts";
import { applyConfiguration, initialConfiguration } from "./config.ts";
import { durable, type RaftDurable, type RaftRecord, recordBytes } from "./durable.ts";
import {
  checkQuorum,
  handleElectionTimeout,
  handleTimeoutNow,
  handleVoteReply,
  handleVoteRequest,
} from "./election.ts";
import { noteForwarded, passReply, releaseReplies } from "./forwarding.ts";
import { always, recoveryConditions, revision, sometimes } from "./invariants.ts";
import { abortTransfer, commands, nodesOf } from "./membership.ts";
import * as reads from "./reads.ts";
import { appendToOwnLog, flush, sendDeferred, sendDueHeartbeats } from "./replication.ts";
import { type RaftRules, raftRules } from "./rules.ts";
import { check, derive, parameters, type Settings } from "./settings.ts";
import { compact, handleInstallSnapshot } from "./snapshot.ts";
import {
  bytesOf,
  type Configuration,
  type Ctx,
  configUpTo,
  type Entry,
  type LeaderState,
  lastIndex,
  NO_ENTRIES,
  type RaftMessage,
  type RaftNode,
  termAt,
} from "./state.ts";
import { follow, observeTerm, restartElectionTimer, save } from "./term.ts";

type MessageOf<Kind extends RaftMessage["kind"]> = Extract<RaftMessage, { kind: Kind }>;

/** Caches the initial configuration, which all nodes of a run share. */
let cachedInitial: { readonly settings: Settings; readonly config: Configuration } | null = null;

function sharedInitialConfiguration(settings: Settings): Configuration {
  if (cachedInitial?.settings !== settings)
    cachedInitial = { settings, config: initialConfiguration(settings) };
  return cachedInitial.config;
}

function boot(ctx: Ctx, disk: RaftDurable | null): RaftNode {
  const node = newNode(ctx, sharedInitialConfiguration(ctx.settings));
  if (disk === null && ctx.self === ctx.settings.initialLeader) ctx.setTimer("election", 0);
  else restartElectionTimer(node, ctx);
  return disk === null ? node : restoreFromDisk(node, disk, ctx);
}

const knownLeader = ({ leader, id }: RaftNode): NodeId | null =>
  leader < 0 || leader === id ? null : leader;

const bypassesLog = ({ kind }: Operation, ctx: Ctx): boolean =>
  kind === "read" && ctx.settings.reads !== "log";

/** Accepts a request at the leader. Returns true if it was appended to the log. */
function admit(node: RaftNode, lead: LeaderState, operation: Operation, ctx: Ctx): boolean {
  if (bypassesLog(operation, ctx)) {
    reads.read(node, lead, operation, ctx);
    return false;
  }
  if (lead.transferTo >= 0) {
    node.waiting.push(operation); // Accept no new entries during a leadership transfer (thesis §3.10).
    return false;
  }
  appendToOwnLog(node, lead, { term: node.term, operation, config: null });
  return true;
}

/** Replicates a complete batch, or forwards it to the leader. */
function submitBatch(node: RaftNode, operations: readonly Operation[], ctx: Ctx): void {
  const { lead } = node;
  const leader = knownLeader(node);
  if (lead !== null) {
    for (const operation of operations) admit(node, lead, operation, ctx);
    flush(node, ctx);
  } else if (leader !== null) ctx.send(leader, { kind: "requestBatch", operations });
  else for (const operation of operations) ctx.refuse(operation, null);
}

const batcher = batcherFor(submitBatch);

function request(node: RaftNode, operation: Operation, ctx: Ctx): void {
  const { lead } = node;
  if (ctx.settings.batchAt === "contact" && (lead === null || !bypassesLog(operation, ctx))) {
    batcher.add(node, operation, ctx);
    return;
  }
  if (lead === null) {
    const leader = knownLeader(node);
    if (leader !== null && ctx.settings.forwarding) ctx.send(leader, { kind: "forward", operation });
    else ctx.refuse(operation, leader);
    return;
  }
  if (!admit(node, lead, operation, ctx)) return;
  // Even if `batchDelay` is 0, the batch timer fires only after the CPU has handled the requests that are
  // already queued. Batches therefore form naturally under load.
  if (lead.unsent >= ctx.settings.batchMax) flush(node, ctx);
  else if (lead.unsent === 1) ctx.setTimer("batch", ctx.settings.batchDelay);
}

/**
 * Handles a forwarded request. A node that no longer leads drops it, and the client times out. Rejecting it
 * would be wrong, because a duplicate of the message may already have been committed.
 */
function handleForward(node: RaftNode, { operation }: MessageOf<"forward">, from: NodeId, ctx: Ctx): void {
  if (node.lead === null) return;
  noteForwarded(node, operation, from);
  request(node, operation, ctx);
}

function handleHeartbeatTimer(node: RaftNode, ctx: Ctx): void {
  const { lead } = node;
  if (lead === null) return;
  const next = sendDueHeartbeats(node, lead, ctx);
  const renewal = ctx.settings.reads === "log" ? next : reads.renew(node, lead, ctx);
  ctx.setTimer("heartbeat", Math.min(next, renewal));
}

/** Handles the end of the node's own disk write. A leader's copy now counts toward the quorum. */
function handleStored(node: RaftNode, m: MessageOf<"stored">, _from: NodeId, ctx: Ctx): void {
  const { lead } = node;
  if (m.term !== node.term) return;
  if (ctx.settings.durableReplies) releaseReplies(node, m.match, ctx);
  if (lead !== null) updateMatchIndex(node, lead, node.id, m.match, ctx);
}

/** Handles the leader's request to confirm its leadership, which it sends for ReadIndex reads and leases. */
function handleConfirm(node: RaftNode, m: MessageOf<"confirm">, from: NodeId, ctx: Ctx): void {
  observeTerm(node, m.term, ctx);
  if (!ctx.rules.isFromStaleLeader(node, m.term)) follow(node, from, ctx);
  save(node, 0, NO_ENTRIES, ctx);
  ctx.send(from, { kind: "confirmed", term: node.term, round: m.round });
}

function handleConfirmReply(node: RaftNode, m: MessageOf<"confirmed">, from: NodeId, ctx: Ctx): void {
  observeTerm(node, m.term, ctx);
  const { lead } = node;
  if (lead === null || m.term !== node.term) return;
  lead.heard = including(lead.heard, from);
  noteReply(lead.thrift, from);
  reads.recordConfirmation(node, lead, m.round, from, ctx);
}

function outcome(nodes: readonly RaftNode[], end?: RunEnd): Readonly<Record<string, number>> {
  const isLeader = (node: RaftNode): boolean => node.lead !== null;
  const termOf = (node: RaftNode): number => node.term;
  return {
    leader: leaderIn(nodes, end, isLeader, termOf),
    term: greatestIn(nodes, end, termOf),
    committed: greatestIn(nodes, end, (node) => node.commit),
  };
}

function newNode(ctx: Ctx, config: Configuration): RaftNode {
  const { settings } = ctx;
  const lease = settings.reads === "lease";
  return {
    id: ctx.self,
    ownQuorum:
      ctx.rules.isQuorum === raftRules.isQuorum ? null : (of, nodes) => ctx.rules.isQuorum(of, nodes, ctx),
    term: 0,
    votedFor: -1,
    log: new SlidingLog<Entry>(1),
    savedTerm: 0,
    savedVote: -1,
    droppedTerm: 0,
    droppedConfig: config,
    role: "follower",
    lead: null,
    leader: -1,
    votes: 0,
    preVotes: 0,
    commit: 0,
    held: 0,
    machine: new StateMachine(settings.snapshotAfter > 0),
    config,
    configIndex: 0,
    tracksLeaderContact: settings.preVote || settings.checkQuorum || lease,
    stickyLeader: settings.checkQuorum || lease,
    heardAt: Number.NEGATIVE_INFINITY,
    phase: settings.tick === 0 ? 0 : ctx.random.uniform(),
    waiting: [],
    stored: 0,
    heldReplies: [],
    heldReads: [],
    batching: newBatching(),
    happened: 0,
    timesLed: 0,
  };
}

/**
 * Restores a node from disk after a crash. The commit index restarts at the stored state machine's index, and
 * the node must learn of later commits again.
 */
function restoreFromDisk(node: RaftNode, disk: RaftDurable, ctx: Ctx): RaftNode {
  node.term = node.savedTerm = disk.term;
  node.votedFor = node.savedVote = disk.votedFor;
  node.log = new SlidingLog<Entry>(disk.base + 1);
  for (const entry of disk.log) node.log.append(entry);
  node.machine = disk.machine.copy();
  node.commit = disk.base;
  node.held = disk.base;
  node.droppedTerm = disk.baseTerm;
  if (disk.config !== null) node.droppedConfig = disk.config;
  const { config, index } = configUpTo(node, lastIndex(node));
  if (disk.config !== null || config !== node.droppedConfig) applyConfiguration(node, config, index);
  // The node may have confirmed a leader's lease just before crashing, so it must not vote for another
  // candidate until that lease has expired (thesis §6.4.1).
  if (node.stickyLeader) node.heardAt = ctx.localTime();
  return node;
}

/**
 * Summarizes a node in one line, such as `leader of term 3, log 1 1 3, committed 2, values 0=4`. The log is
 * shown as the terms of its entries, after a count of any dropped entries.
 */
function describe(node: RaftNode): string {
  const { log, config } = node;
  const terms = Array.from({ length: log.length }, (_, i) => String(termAt(node, log.first + i)));
  if (log.first > 1) terms.unshift(`(${log.first - 1} dropped)`);
  const parts = [
    `${node.role} of term ${node.term}`,
    `log ${terms.join(" ") || "empty"}`,
    `committed ${node.commit}`,
  ];
  const values = node.machine.values.entries().map(([key, value]) => `${key}=${value}`);
  if (values.length > 0) parts.push(`values ${values.join(" ")}`);
  if (node.configIndex > 0) {
    const next = config.next === 0 ? "" : ` to ${nodesOf(config.next, -1).join(" ")}`;
    parts.push(`members ${nodesOf(config.voters, -1).join(" ")}${next}`);
  }
  return parts.join(", ");
}

const knownMembers = new WeakMap<readonly number[], readonly number[]>();

/** Returns a leader and its peers. The list stays the same object while they do, so a lag need not compare it. */
function membersWith(peers: readonly number[], id: number): readonly number[] {
  if (!knownMembers.has(peers)) knownMembers.set(peers, peers.concat(id));
  return knownMembers.get(peers) as readonly number[];
}

/**
 * The Raft consensus protocol (Ongaro & Ousterhout, 2014), which replicates a log through an elected leader.
 *
 * Settings turn on PreVote, CheckQuorum, ReadIndex or lease reads, batching, and snapshots. Operator commands
 * change the membership and transfer leadership.
 *
 * @example raft({ network: network.lan({ nodes: 5, rtt: ms(1) }) }).settings.quorum; // => 3
 */
export const raft: Protocol<typeof parameters, RaftNode, RaftMessage, RaftDurable, RaftRules> = {
  name: "raft",
  title: "Raft: leader election, log replication, membership changes, snapshots, sessions, and reads",
  source:
    "Ongaro & Ousterhout, In Search of an Understandable Consensus Algorithm, ATC 2014; Ongaro, Consensus: Bridging Theory and Practice, Stanford 2014",
  promises:
    "at most one leader per term; log matching; the leader has every committed entry; each operation is applied at most once; reads are linearizable",
  assumes:
    "messages are never forged; persisted records survive crashes; with leases, clock drift is bounded",
  leavesOut:
    "chunked snapshots, backtracking a whole term at a time after a log mismatch, and retransmission before the next heartbeat",
  parameters,
  nodeLimit: "fleetNodes",
  rules: raftRules,
  entry: "leader",
  traits: ({ members }) => ({ copies: members, hasFixedDemand: true, proneTo: ["overtaken appends"] }),
  calls: true,
  executes: true,
  replicatedLog: {
    progress: ({ id, machine, lead }) => ({
      applied: machine.writes,
      members: lead ? membersWith(lead.peers, id) : undefined,
    }),
  },
  sentAfterExecution: ["forwardReply", "replyBatch"],
  scans: true,
  repliesWithRange: true,
  demands: pipelineDemand,
  derive,
  check,
  driftBound: ({ reads, clockDriftBound, unsafe }) =>
    reads === "lease" && !unsafe ? clockDriftBound : Number.POSITIVE_INFINITY,
  durable,
  boot,
  ready: (nodes) => nodes.some((node) => node.lead !== null && node.commit > 0),
  request,
  timers: {
    election: handleElectionTimeout,
    batch: flush,
    heartbeat: handleHeartbeatTimer,
    quorum: checkQuorum,
    transfer: abortTransfer,
    requestBatchDue: batcher.flush,
  },
  messages: {
    appended: handleAppendReply,
    append: handleAppend,
    stored: handleStored,
    commitNotice: handleCommit,
    requestVote: handleVoteRequest,
    vote: handleVoteReply,
    confirm: handleConfirm,
    confirmed: handleConfirmReply,
    installSnapshot: handleInstallSnapshot,
    compact(node, _m, _from, ctx) {
      // Otherwise, the peers outside a thrifty quorum would need a snapshot after every compaction.
      if (node.lead !== null) sendDeferred(node, node.lead, node.log.end - node.lead.unsent, ctx);
      compact(node, ctx);
    },
    forward: handleForward,
    forwardReply: (node, m, _from, ctx) => passReply(node, m, ctx),
    readIndex: handleReadIndex,
    timeoutNow: (node, m, _from, ctx) => handleTimeoutNow(node, m.term, ctx),
    requestBatch(node, { operations }, from, ctx) {
      if (node.lead === null) return;
      noteOrigin(node, operations, from);
      submitBatch(node, operations, ctx);
    },
    ...replyHandlers,
    replyBatch(node, m, from, ctx) {
      // A batch of replies names no log index, so it waits for all pending writes.
      if (ctx.settings.durableReplies) ctx.barrier();
      replyHandlers.replyBatch(node, m, from, ctx);
    },
  },
  commands,
  bytes(m, settings) {
    if (m.kind === "append") return settings.headerBytes + bytesOf(m.entries);
    if (m.kind === "commitNotice") return settings.headerBytes + m.valueBytes;
    if (m.kind === "forward") return settings.headerBytes + writtenBytes([m.operation]);
    if (m.kind === "forwardReply") return settings.headerBytes + readBytes(m.operation);
    if (m.kind === "requestBatch" || m.kind === "replyBatch") return settings.headerBytes + batchBytes(m);
    return settings.headerBytes + (m.kind === "installSnapshot" ? m.machine.bytes : 0);
  },
  recordBytes: (record, settings) => recordBytes(record as RaftRecord, settings),
  leads: (node) => node.lead !== null,
  always,
  revision,
  sometimes,
  recoveryConditions,
  describe,
  counts: ({ timesLed }) => ({ timesLed }),
  measures: leaderMeasures,
  outcome,
};
