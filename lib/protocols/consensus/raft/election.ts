/**
 * Raft leader election (Raft paper §5.2, §5.4.1), with three extensions from Ongaro's thesis: PreVote (§9.6),
 * CheckQuorum (§6.2), and leader stickiness (§4.2.3).
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { newThrift } from "../thrifty.ts";
import { including, singleton } from "../vote-sets.ts";
import { isPromotable, membersOf } from "./config.ts";
import { nodesOf } from "./membership.ts";
import { appendToOwnLog, flush } from "./replication.ts";
import {
  type Ctx,
  type LeaderState,
  lastIndex,
  NO_ENTRIES,
  PRE_VOTE_LOST,
  type RaftNode,
  type RequestVote,
  STEPPED_DOWN,
  termAt,
  VOTE_SPLIT,
  type Vote,
} from "./state.ts";
import { hasLiveLeader, observeTerm, restartElectionTimer, save, stepDown } from "./term.ts";

function requestVotes(node: RaftNode, forTerm: number, preVote: boolean, transfer: boolean, ctx: Ctx): void {
  const last = lastIndex(node);
  const lastTerm = termAt(node, last);
  const m = { kind: "requestVote", term: forTerm, lastIndex: last, lastTerm, preVote, transfer } as const;
  for (const peer of nodesOf(membersOf(node.config), node.id)) ctx.send(peer, m);
}

function becomeCandidate(node: RaftNode, transfer: boolean, ctx: Ctx): void {
  ctx.rules.enterTerm(node, node.term + 1);
  node.votedFor = node.id;
  node.role = "candidate";
  node.preVotes = 0;
  node.votes = singleton(node.id);
  restartElectionTimer(node, ctx);
  // Persist before requesting votes. Otherwise, a node that crashes could vote twice in this term.
  save(node, 0, NO_ENTRIES, ctx);
  requestVotes(node, node.term, false, transfer, ctx);
  if (ctx.rules.isQuorum(node.config, node.votes, ctx))
    ctx.send(node.id, { kind: "vote", term: node.term, granted: true, preVote: false });
}

function becomeLeader(node: RaftNode, ctx: Ctx): void {
  ctx.claim("leader", node.term, node.id);
  node.timesLed++;
  const lead = initLeaderState(node, ctx);
  node.role = "leader";
  node.lead = lead;
  node.leader = node.id;
  ctx.clearTimer("election");
  ctx.setTimer("heartbeat", ctx.settings.heartbeatInterval, "periodic");
  if (ctx.settings.checkQuorum) ctx.setTimer("quorum", ctx.settings.electionTimeoutMin, "adaptive");
  appendToOwnLog(node, lead, { term: node.term, operation: null, config: null });
  flush(node, ctx);
}

/** Reports whether this node would vote for the sender, without changing its term or vote (thesis §9.6). */
function handlePreVoteRequest(node: RaftNode, m: RequestVote, from: NodeId, ctx: Ctx): void {
  const granted = m.term > node.term && ctx.rules.isUpToDate(node, m) && !hasLiveLeader(node, ctx);
  save(node, 0, NO_ENTRIES, ctx); // The reply may carry this node's term, which may not be durable yet.
  ctx.send(from, { kind: "vote", term: granted ? m.term : node.term, granted, preVote: true });
}

function handlePreVoteReply(node: RaftNode, m: Vote, from: NodeId, ctx: Ctx): void {
  if (!m.granted) {
    observeTerm(node, m.term, ctx);
    return;
  }
  if (node.role === "leader" || node.preVotes === 0 || m.term !== node.term + 1) return;
  node.preVotes = ctx.rules.addVote(node.preVotes, from);
  if (ctx.rules.isQuorum(node.config, node.preVotes, ctx)) becomeCandidate(node, false, ctx);
}

/** Handles an election timeout by starting a pre-vote or an election, if this node is eligible. */
export function handleElectionTimeout(node: RaftNode, ctx: Ctx): void {
  if (node.role === "leader") return;
  node.leader = -1; // Stop redirecting clients to a leader that may be down.
  if (!isPromotable(node) || (node.stickyLeader && hasLiveLeader(node, ctx))) {
    restartElectionTimer(node, ctx);
    return;
  }
  if (node.role === "candidate") node.happened |= VOTE_SPLIT;
  if (!ctx.settings.preVote) {
    becomeCandidate(node, false, ctx);
    return;
  }
  if (node.preVotes !== 0) node.happened |= PRE_VOTE_LOST;
  node.preVotes = singleton(node.id);
  if (ctx.rules.isQuorum(node.config, node.preVotes, ctx)) {
    becomeCandidate(node, false, ctx);
    return;
  }
  restartElectionTimer(node, ctx);
  requestVotes(node, node.term + 1, true, false, ctx);
}

/** Handles TimeoutNow (leadership transfer, thesis §3.10) by starting an election without a pre-vote. */
export function handleTimeoutNow(node: RaftNode, forTerm: number, ctx: Ctx): void {
  if (forTerm === node.term && node.role === "follower" && isPromotable(node))
    becomeCandidate(node, true, ctx);
}

export function handleVoteRequest(node: RaftNode, m: RequestVote, from: NodeId, ctx: Ctx): void {
  if (m.preVote) {
    handlePreVoteRequest(node, m, from, ctx);
    return;
  }
  // Leader stickiness: while the leader is alive, ignore the vote request and do not adopt its term.
  // Otherwise, a node that rejoins after a long partition could depose a healthy leader.
  if (node.stickyLeader && !m.transfer && hasLiveLeader(node, ctx)) return;
  observeTerm(node, m.term, ctx);
  const granted = m.term === node.term && ctx.rules.mayVote(node, from) && ctx.rules.isUpToDate(node, m);
  if (granted) {
    node.votedFor = from;
    restartElectionTimer(node, ctx);
  }
  save(node, 0, NO_ENTRIES, ctx);
  ctx.send(from, { kind: "vote", term: node.term, granted, preVote: false });
}

export function handleVoteReply(node: RaftNode, m: Vote, from: NodeId, ctx: Ctx): void {
  if (m.preVote) {
    handlePreVoteReply(node, m, from, ctx);
    return;
  }
  observeTerm(node, m.term, ctx);
  if (node.role !== "candidate" || !m.granted || !ctx.rules.isVoteFor(node, m.term)) return;
  node.votes = ctx.rules.addVote(node.votes, from);
  if (ctx.rules.isQuorum(node.config, node.votes, ctx)) becomeLeader(node, ctx);
}

/** Steps down unless a quorum has responded since the previous check (CheckQuorum, thesis §6.2). */
export function checkQuorum(node: RaftNode, ctx: Ctx): void {
  const { lead } = node;
  if (lead === null) return;
  if (!ctx.rules.isQuorum(node.config, including(lead.heard, node.id), ctx)) {
    node.happened |= STEPPED_DOWN;
    stepDown(node, ctx);
    return;
  }
  lead.heard = 0;
  ctx.setTimer("quorum", ctx.settings.electionTimeoutMin, "adaptive");
}

function filledArray<T>(nodes: number, value: T): T[] {
  const values: T[] = [];
  for (let node = 0; node < nodes; node++) values.push(value);
  return values;
}

/** Initializes leader state (Raft paper, Figure 2): `nextIndex` is the last index + 1, `matchIndex` is 0. */
function initLeaderState(node: RaftNode, ctx: Ctx): LeaderState {
  const { nodes } = ctx;
  return {
    nextIndex: filledArray(nodes, node.log.end),
    matchIndex: filledArray(nodes, 0),
    outstanding: filledArray(nodes, 0),
    probing: filledArray(nodes, false),
    probe: filledArray(nodes, 0),
    sentAt: filledArray(nodes, Number.NEGATIVE_INFINITY),
    electedAt: ctx.localTime(),
    peers: nodesOf(membersOf(node.config), node.id),
    unsent: 0,
    awaitsPipeline: false,
    heard: 0,
    round: 0,
    roundStartedAt: 0,
    renewedAt: ctx.localTime(),
    roundAcks: 0,
    reads: [],
    laterReads: [],
    leaseUntil: Number.NEGATIVE_INFINITY,
    leaseDisabled: false,
    change: null,
    transferTo: -1,
    forwardedBy: ctx.settings.forwarding ? new Map() : null,
    thrift: ctx.settings.thrifty ? newThrift(ctx.settings.heartbeatInterval, ctx) : null,
  };
}
