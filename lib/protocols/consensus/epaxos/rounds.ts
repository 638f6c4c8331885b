/**
 * The EPaxos commit protocol on the leader's side, and its safety rules (Moraru, Andersen & Kaminsky, SOSP
 * 2013, §4.3 and Figure 2).
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { broadcastWithCommits, withCommits } from "../commit-messages.ts";
import { expectReply, isOverdue, nearestQuorum } from "../thrifty.ts";
import { firstNodes, includes, including, intersection, type NodeSet, singleton } from "../vote-sets.ts";
import {
  type Attributes,
  attributesFor,
  type Ctx,
  type EPaxosMessage,
  type EPaxosNode,
  type Instance,
  type Round,
  recordConflict,
  sameAttributes,
  type TryPreAccept,
  type Verdict,
} from "./state.ts";

export type MessageOf<K extends EPaxosMessage["kind"]> = Extract<EPaxosMessage, { kind: K }>;

/**
 * The safety-critical decisions of EPaxos. A mutant injects a known bug by replacing one of these functions.
 */
export interface EPaxosRules {
  /**
   * Returns whether the fast path succeeds, given the number of fast-quorum replies and whether they all
   * match (§4.3.1).
   */
  mayCommitFast(answers: number, alike: boolean, fastQuorum: number): boolean;
  /** Returns whether a reply from `from` counts toward the fast quorum. */
  isOfFastQuorum(lead: Round, from: NodeId): boolean;
  /**
   * Returns the attributes for a PreAccept reply. They are the command leader's attributes, extended with the
   * conflicts that this replica knows of.
   */
  answerTo(node: EPaxosNode, instance: Instance, m: MessageOf<"preAccept">): Attributes;
  /** Merges a reply into the slow path's attributes, which are the union of all replies. */
  merge(known: Attributes, answer: Attributes): Attributes;
  /** Returns the quorum size for the slow path and for recovery. */
  majority(group: number): number;
  /** Returns whether the replica may vote in `ballot`, given the highest ballot that it has promised. */
  mayVote(instance: Instance, ballot: number): boolean;
  /** Returns whether the command leader has restarted, and so may have committed without remembering it. */
  hasForgotten(instance: Instance): boolean;
  /** Persists the leader's commit before it is sent to other replicas. */
  saveCommit(instance: Instance, ctx: Ctx): void;
  saveVote(instance: Instance, ctx: Ctx): void;
  /** Executes a command after its dependencies (§4.3.2). Returns false if it is blocked. */
  execute(node: EPaxosNode, instance: Instance, ctx: Ctx): boolean;
  /** Chooses the next recovery step, given the number of identical fast-quorum votes that were found. */
  readTrace(votes: number, group: number): "accept" | "try" | "ignore";
  /**
   * Returns this replica's verdict on whether the attributes in `m` could have committed on the fast path.
   */
  verdict(node: EPaxosNode, instance: Instance, m: TryPreAccept): Verdict;
  /**
   * Persists the commits learned from other replicas. This must happen before this replica reports those
   * instances as executed, because its peers may then garbage-collect them.
   */
  saveHeard(node: EPaxosNode, ctx: Ctx): void;
}

/** Records this replica's vote for a command and its attributes in `ballot`. */
export function vote(
  node: EPaxosNode,
  instance: Instance,
  status: "preaccepted" | "accepted",
  ballot: number,
  command: Attributes & { readonly operation: Operation | null },
  quorum: NodeSet = 0,
): void {
  instance.quorum = quorum;
  instance.status = status;
  instance.ballot = ballot;
  instance.voted = ballot;
  instance.operation = command.operation;
  instance.seq = command.seq;
  instance.deps = command.deps;
  recordConflict(node, instance);
}

/** Creates the leader's state for a new round, with only its own vote counted. */
export function newRound(
  node: EPaxosNode,
  phase: Round["phase"],
  ballot: number,
  { seq, deps }: Attributes,
  ctx: Ctx,
): Round {
  const answers = singleton(node.id);
  const begun = ctx.localTime();
  return {
    proposed: begun,
    phase,
    ballot,
    answers,
    quorum: 0,
    fastReplies: 0,
    informed: 0,
    fastAttributes: null,
    fast: true,
    startedAt: begun,
    seq,
    deps,
    promises: [],
    tried: null,
  };
}

/**
 * Returns a quorum of `size` replicas: this one and its fastest peers. Ties go to the next ID in ring order.
 */
function fastestQuorum({ id, group, lag, thrift }: EPaxosNode, size: number, ctx: Ctx): NodeSet {
  if (thrift !== null) return nearestQuorum(thrift, firstNodes(group), size, ctx);
  let quorum = singleton(id);
  for (let k = 1; k < size; k++) {
    let best = -1;
    for (let step = 1; step < group; step++) {
      const peer = (id + step) % group;
      if (!includes(quorum, peer) && (best < 0 || lag[peer] < lag[best])) best = peer;
    }
    quorum = including(quorum, best);
  }
  return quorum;
}

/** Starts phase 1 (PreAccept), which collects the command's dependencies. */
export function beginPreAccept(
  node: EPaxosNode,
  instance: Instance,
  ballot: number,
  operation: Operation | null,
  fast: boolean,
  ctx: Ctx,
): void {
  const { seq, deps } = attributesFor(node, operation, instance);
  const usesFirstReplies = ctx.settings.fastVotes === "first";
  const allReplicas = firstNodes(node.group);
  const quorum = fast
    ? usesFirstReplies
      ? allReplicas
      : fastestQuorum(node, ctx.settings.fastQuorum, ctx)
    : 0;
  vote(node, instance, "preaccepted", ballot, { seq, deps, operation }, quorum);
  instance.lead = newRound(node, "preaccept", ballot, { seq, deps }, ctx);
  instance.lead.quorum = quorum;
  instance.lead.fastReplies = intersection(quorum, singleton(node.id));
  if (usesFirstReplies) instance.lead.fastAttributes = { seq, deps }; // Replies must match the leader's own attributes.
  instance.lastActivity = ctx.localTime();
  ctx.rules.saveVote(instance, ctx);
  sendRound(node, instance, instance.lead, ctx.settings.fastQuorum, ctx);
}

/** Starts phase 2 (Accept), which commits the attributes once a majority accepts them. */
export function beginAccept(
  node: EPaxosNode,
  instance: Instance,
  ballot: number,
  command: Attributes & { readonly operation: Operation | null },
  ctx: Ctx,
): void {
  const previous = instance.lead;
  vote(node, instance, "accepted", ballot, command);
  instance.lead = newRound(node, "accept", ballot, command, ctx);
  if (previous !== null) {
    instance.lead.proposed = previous.proposed;
    instance.lead.informed = previous.informed;
  }
  instance.lastActivity = ctx.localTime();
  ctx.rules.saveVote(instance, ctx);
  sendRound(node, instance, instance.lead, ctx.rules.majority(node.group), ctx);
}

/** Broadcasts or retransmits the request for the round that this replica is leading. */
export function broadcastRound(instance: Instance, ctx: Ctx): void {
  if (instance.lead !== null) ctx.broadcast(requestOf(instance, instance.lead));
}

function requestOf({ replica, index, operation, quorum }: Instance, lead: Round): EPaxosMessage {
  const { ballot, seq, deps, phase } = lead;
  if (lead.tried !== null) return lead.tried;
  if (phase === "prepare") return { kind: "prepare", ballot, replica, index };
  if (phase === "accept") return { kind: "accept", ballot, replica, index, operation, seq, deps };
  return { kind: "preAccept", ballot, replica, index, operation, seq, deps, quorum };
}

/**
 * Sends the first request of a round that needs `size` votes. Except in recovery, a thrifty replica sends it
 * only to the nearest quorum and to overdue peers, whose replies show that they are back.
 */
function sendRound(node: EPaxosNode, instance: Instance, lead: Round, size: number, ctx: Ctx): void {
  const { thrift } = node;
  const request = requestOf(instance, lead);
  if (thrift === null || lead.ballot !== instance.replica) {
    if (request.kind === "preAccept") broadcastWithCommits(node.unannounced, request, ctx);
    else ctx.broadcast(request);
    return;
  }
  const quorum = fastestQuorum(node, size, ctx);
  for (let peer = 0; peer < node.group; peer++) {
    if (peer === node.id || !(includes(quorum, peer) || isOverdue(thrift, peer, ctx))) continue;
    lead.informed = including(lead.informed, peer);
    expectReply(thrift, peer, ctx);
    ctx.send(peer, request.kind === "preAccept" ? withCommits(node.unannounced, peer, request) : request);
  }
}

/** Records a PreAccept reply and updates the sender's latency estimate. */
export function recordPreAcceptReply(
  node: EPaxosNode,
  lead: Round,
  m: Attributes,
  from: NodeId,
  ctx: Ctx,
): void {
  lead.answers = including(lead.answers, from);
  const took = ctx.localTime() - lead.startedAt;
  node.lag[from] = node.lag[from] === 0 ? took : node.lag[from] + (took - node.lag[from]) / 8;
  if (ctx.rules.isOfFastQuorum(lead, from)) {
    lead.fastReplies = including(lead.fastReplies, from);
    if (lead.fastAttributes === null) lead.fastAttributes = m;
    else if (!sameAttributes(m, lead.fastAttributes)) lead.fast = false;
  }
  if (sameAttributes(m, lead)) return;
  const merged = ctx.rules.merge(lead, m);
  lead.seq = merged.seq;
  lead.deps = merged.deps;
}
