/**
 * The Multi-Paxos proposer (Lamport, "Paxos Made Simple", 2001, §2.2, §2.4, §3).
 *
 * A node whose election timer expires runs phase 1 for all slots at once and finishes the slots that earlier
 * leaders left open. It then leads, at one round trip per slot.
 */

import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { replierOf } from "../batching.ts";
import { isPlainWrite, writtenBytes } from "../commands.ts";
import { commitsAreFree, repeatsValue } from "../commit-messages.ts";
import { leastChecks, RetransmitTimer } from "../retransmission.ts";
import { newThrift, noteReply } from "../thrifty.ts";
import { except, firstNodes, includes, including, type NodeSet, union } from "../vote-sets.ts";
import { applyUpTo, compactLog } from "./learner.ts";
import type { Accept, Configuration, Ctx, MultiPaxosNode, PromiseMessage } from "./state.ts";
import { ADOPTED, CHOSEN, configOf, FILLED_GAP, fingerprint, RESENT, TOOK_OVER } from "./state.ts";
import { sendDeferred, sendToQuorum } from "./thrifty-leader.ts";

const NO_OPERATIONS: readonly Operation[] = [];
/**
 * Number of heartbeat intervals without progress before a message is presumed lost. A heartbeat interval is
 * at least one round trip long.
 */
const CHECKS_BEFORE_RETRY = 2;
/** A factor just below 1, because floating-point rounding can make a timer fire slightly early. */
const ROUNDING_FACTOR = 1 - 1e-9;
/** Maximum number of slots to retransmit at once. */
const MAX_RETRANSMITS = 64;

/**
 * Builds a promise with the values accepted from slot `from` on. Values known to be chosen get ballot
 * `CHOSEN`.
 */
export function promiseOf(node: MultiPaxosNode, from: number): PromiseMessage {
  const { promised: ballot, accepted: log, chosen, held } = node;
  const accepted: Accept[] = [];
  for (let slot = Math.max(from, log.first); slot < log.end; slot++) {
    const accept = log.get(slot);
    if (accept !== undefined) accepted.push(slot < chosen ? { ...accept, ballot: CHOSEN } : accept);
  }
  return { kind: "promise", ballot, accepted, chosen, held, first: log.first };
}

/**
 * Starts phase 1a (§2.2). The node's own promise counts only once it is durable, so that a ballot is never
 * reused after a crash.
 */
export function campaign(node: MultiPaxosNode, ctx: Ctx): void {
  ctx.rules.notePromise(node, ctx.rules.nextBallot(node, ctx));
  node.role = "candidate";
  node.leader = -1;
  ctx.rules.forget(node);
  node.holds.fill(0);
  const prepare = { kind: "prepare", ballot: node.promised, from: node.chosen } as const;
  const own = promiseOf(node, node.accepted.end);
  ctx.rules.savePromise(node, ctx);
  ctx.broadcast(prepare);
  if (ctx.nodes === 1)
    // A single node has no peers that could see the ballot, so it need not wait for the disk.
    handlePromise(node, own, ctx.self, ctx);
  else ctx.send(ctx.self, own);
}

/** Handles a promise (phase 1b). For each slot, keeps the value accepted in the highest ballot (P2c). */
export function handlePromise(node: MultiPaxosNode, m: PromiseMessage, from: NodeId, ctx: Ctx): void {
  // The promise is for an earlier ballot.
  if (node.role === "acceptor" || !ctx.rules.isOfBallot(node, m.ballot)) return;
  if (m.chosen > node.holds[from]) node.holds[from] = m.chosen;
  const leads = node.role === "leader";
  if (!leads) applyUpTo(node, m.held, -1, m.held, ctx);
  // A leader has already proposed in all slots below `next`. A late promise can therefore affect only the
  // slots from `next` on.
  const open = leads ? node.next : node.chosen;
  if (!ctx.rules.canTell(m.first, open)) {
    if (leads) stepDown(node, ctx);
    ctx.send(from, { kind: "learn", from: node.chosen });
    return;
  }
  const settled: Accept[] = [];
  for (const accept of m.accepted) {
    if (accept.slot < open || !ctx.rules.adopts(node.accepted.get(accept.slot), accept)) continue;
    node.accepted.set(accept.slot, accept);
    if (accept.ballot === CHOSEN) settled.push(accept);
    if (leads) node.fill = Math.max(node.fill, accept.slot + 1);
  }
  // Persist these values before treating them as chosen, so that the node still has them after a crash.
  if (settled.length > 0) ctx.persist({ kind: "learned", entries: settled, chosen: m.chosen });
  node.promises = ctx.rules.addPromise(node.promises, from);
  if (leads) {
    if (node.next < node.fill || node.configs.length > 1) flush(node, ctx);
    return;
  }
  applyUpTo(node, node.accepted.end, CHOSEN, 0, ctx);
  if (ctx.rules.hasPromises(configOf(node, node.chosen), node.promises, ctx)) becomeLeader(node, ctx);
}

function becomeLeader(node: MultiPaxosNode, ctx: Ctx): void {
  ctx.claim("leader", node.promised, ctx.self);
  node.timesLed++;
  node.role = "leader";
  node.leader = ctx.self;
  if (node.promised >= ctx.nodes) node.happened |= TOOK_OVER;
  node.votes = new SlidingLog<NodeSet>(node.chosen);
  node.next = node.chosen;
  node.fill = Math.max(node.chosen, node.accepted.end);
  node.stalled.fill(0);
  node.heard = 0;
  node.heardBefore = firstNodes(ctx.nodes);
  node.silent = 0;
  node.answered = 0;
  node.answeredAt = ctx.localTime();
  node.resends = new RetransmitTimer(CHECKS_BEFORE_RETRY);
  node.lastBroadcastAt = Number.NEGATIVE_INFINITY;
  node.lastCheckAt = ctx.localTime();
  if (ctx.settings.thrifty) {
    node.thrift = newThrift(ctx.settings.heartbeatInterval, ctx);
    node.deferred = Array.from({ length: ctx.nodes }, () => []);
  }
  ctx.clearTimer("election");
  flush(node, ctx);
  heartbeat(node, ctx);
  node.electedAt = node.lastCheckAt;
}

/**
 * Runs phase 2a for the next slot. The leader's disk write overlaps with replication and counts as one vote.
 */
function propose(node: MultiPaxosNode, operations: readonly Operation[], members: NodeSet, ctx: Ctx): void {
  const slot = node.next++;
  const { promised: ballot, chosen, held } = node;
  const vote = { kind: "accepted", ballot, slot } as const;
  const accept: Accept = { kind: "accept", ballot, slot, operations, members, chosen, held, vote };
  node.accepted.set(slot, accept);
  node.votes.set(slot, 0);
  node.lastBroadcastAt = ctx.localTime();
  if (node.thrift === null) ctx.broadcast(accept);
  else sendToQuorum(node, node.thrift, accept, ctx);
  ctx.rules.saveAccept(accept, ctx);
  ctx.send(ctx.self, vote);
}

/**
 * Returns whether the leader may propose in its next slot. The number of open (proposed but not yet chosen)
 * slots must be below its limit. Also, a quorum of that slot's configuration must have promised (§3).
 */
function mayPropose(node: MultiPaxosNode, ctx: Ctx): boolean {
  if (node.next - node.chosen >= node.window) return false;
  return node.configs.length === 1 || ctx.rules.hasPromises(configOf(node, node.next), node.promises, ctx);
}

/** Proposes a single operation without batching, or queues it if it cannot be proposed yet. */
export function proposeOrQueue(node: MultiPaxosNode, operation: Operation, ctx: Ctx): void {
  if (node.pending.length > 0 || node.next < node.fill || !mayPropose(node, ctx)) {
    node.pending.push(operation);
    flush(node, ctx);
  } else propose(node, [operation], 0, ctx);
}

/**
 * Proposes values for the slots that earlier leaders left open, and then proposes the pending operations.
 * Stops when it reaches the limit on open slots.
 */
export function flush(node: MultiPaxosNode, ctx: Ctx): void {
  const { batchMax } = ctx.settings;
  while (node.next < node.fill && mayPropose(node, ctx)) fillNextSlot(node, ctx);
  while (node.next >= node.fill && node.pending.length > 0 && mayPropose(node, ctx)) {
    const batch = node.pending.length > batchMax ? node.pending.splice(0, batchMax) : node.pending;
    if (batch === node.pending) node.pending = [];
    propose(node, batch, 0, ctx);
  }
  node.isBatching = false;
  ctx.clearTimer("batch");
}

/**
 * Proposes the next slot's previously accepted value (§2.2, P2c), or a no-op if there is none (§3).
 *
 * A new client operation must not fill a gap in the log. Operations in later slots may have completed before
 * the new operation was submitted, so ordering it before them would violate linearizability.
 */
function fillNextSlot(node: MultiPaxosNode, ctx: Ctx): void {
  const found = node.accepted.get(node.next);
  node.happened |= found === undefined ? FILLED_GAP : ADOPTED;
  if (found !== undefined) propose(node, found.operations, found.members, ctx);
  else if (ctx.rules.fillsGaps) propose(node, NO_OPERATIONS, 0, ctx);
  else node.next++;
}

/** Proposes a new configuration, unless the leader is still filling gaps or cannot propose yet. */
export function proposeConfiguration(node: MultiPaxosNode, members: NodeSet, ctx: Ctx): void {
  if (node.next < node.fill || !mayPropose(node, ctx)) return;
  propose(node, NO_OPERATIONS, members, ctx);
  // Pad with no-ops so that the new configuration takes effect promptly (§3).
  node.fill = node.next + ctx.settings.alpha;
  flush(node, ctx);
}

/**
 * Handles a slot that has just reached its quorum. With `answerWhen: "chosen"`, acknowledges its plain writes
 * immediately, since their result does not depend on earlier slots.
 */
function onSlotChosen(node: MultiPaxosNode, slot: number, ctx: Ctx): void {
  const early = ctx.settings.answerWhen === "chosen";
  if (slot === node.chosen && !early) return; // The caller is about to apply this slot.
  const accept = node.accepted.get(slot) as Accept;
  if (slot > node.chosen) ctx.claim("chosen", slot, fingerprint(accept));
  if (!early) return;
  const { operations } = accept;
  for (let i = 0; i < operations.length; i++) {
    const operation = operations[i];
    if (isPlainWrite(operation)) replierOf(node, operation, ctx).reply(operation, operation.id);
  }
}

const mayCommit = (config: Configuration, votes: NodeSet, ctx: Ctx): boolean =>
  ctx.rules.hasVotes(config, votes, ctx) && (!ctx.settings.syncCommit || includes(votes, ctx.self));

/**
 * Checks whether a new vote completes a slot's quorum and, if so, applies the slots that have become ready.
 */
function checkSlotQuorum(
  node: MultiPaxosNode,
  slot: number,
  before: NodeSet,
  after: NodeSet,
  ctx: Ctx,
): void {
  const { configs } = node;
  const config = configs.length === 1 ? configs[0] : configOf(node, slot);
  if (!mayCommit(config, after, ctx)) return;
  if (!mayCommit(config, before, ctx)) onSlotChosen(node, slot, ctx);
  if (slot !== node.chosen) return;
  applyUpTo(node, firstUnchosenSlot(node, slot + 1, ctx), node.promised, 0, ctx);
  if (!commitsAreFree(ctx.settings)) {
    let valueBytes = 0;
    if (repeatsValue(ctx.settings))
      for (let at = slot; at < node.chosen; at++)
        valueBytes += writtenBytes((node.accepted.get(at) as Accept).operations);
    ctx.send(ctx.self, { kind: "commitNotice", ballot: node.promised, chosen: node.chosen, valueBytes });
  }
  if ((node.pending.length > 0 && !node.isBatching) || node.next < node.fill) flush(node, ctx);
}

export function handleVote(node: MultiPaxosNode, from: NodeId, slot: number, ctx: Ctx): void {
  if (from !== ctx.self) node.heard = including(node.heard, from);
  noteReply(node.thrift, from);
  const before = node.votes.get(slot);
  if (before === undefined) return; // Every node already has this slot.
  const after = ctx.rules.addVote(before, from);
  node.votes.set(slot, after);
  if (slot >= node.chosen) checkSlotQuorum(node, slot, before, after, ctx); // Earlier slots are already chosen.
  const allNodes = firstNodes(ctx.nodes);
  if (after === allNodes && slot === node.held) {
    let held = slot;
    while (held < node.chosen && node.votes.get(held) === allNodes) held++;
    compactBefore(node, held, ctx);
  }
}

/** Returns the first slot at or after `from` that lacks a quorum of votes. */
function firstUnchosenSlot(node: MultiPaxosNode, from: number, ctx: Ctx): number {
  let slot = from;
  while (slot < node.votes.end) {
    if (!mayCommit(configOf(node, slot), node.votes.get(slot) ?? 0, ctx)) break;
    slot++;
  }
  return slot;
}

function compactBefore(node: MultiPaxosNode, held: number, ctx: Ctx): void {
  compactLog(node, held, ctx);
  const { first } = node.accepted;
  node.votes.dropBefore(first < node.chosen ? first : node.chosen);
}

/**
 * Handles the leader's timer. Sends a heartbeat if nothing has been broadcast for a full heartbeat interval,
 * and checks the followers' progress once per interval.
 *
 * The next heartbeat is timed from the last broadcast, so the leader is never silent for more than one
 * interval. As a result, the timer can fire several times per interval, so the progress check keeps its own
 * timestamp.
 */
export function heartbeat(node: MultiPaxosNode, ctx: Ctx): void {
  if (node.role !== "leader") return;
  const { heartbeatInterval } = ctx.settings;
  const now = ctx.localTime();
  const over = now - heartbeatInterval * ROUNDING_FACTOR;
  // A short first period sets the phase of the heartbeats.
  const isEarly = over < node.electedAt;
  node.electedAt = Number.NEGATIVE_INFINITY;
  if (Math.min(node.lastBroadcastAt, node.lastCheckAt) <= over) sendDeferred(node, ctx);
  if (isEarly || node.lastBroadcastAt <= over) {
    const { promised: ballot, chosen, held } = node;
    ctx.broadcast({ kind: "heartbeat", ballot, chosen, held });
    node.lastBroadcastAt = now;
  }
  if (node.lastCheckAt <= over) {
    if (ctx.settings.checkQuorum && hasLostQuorum(node, ctx)) {
      stepDown(node, ctx);
      return;
    }
    checkFollowers(node, ctx);
    node.lastCheckAt = now;
  }
  ctx.setTimer(
    "heartbeat",
    heartbeatInterval - (now - Math.min(node.lastBroadcastAt, node.lastCheckAt)),
    "periodic",
  );
}

/**
 * Returns whether the leader has not heard from a quorum within the minimum election timeout (CheckQuorum).
 */
function hasLostQuorum(node: MultiPaxosNode, ctx: Ctx): boolean {
  const now = ctx.localTime();
  node.answered = including(union(node.answered, node.heard), ctx.self);
  if (ctx.rules.hasVotes(configOf(node, node.chosen), node.answered, ctx)) {
    node.answered = 0;
    node.answeredAt = now;
  }
  return now - node.answeredAt >= adaptiveTimeout(ctx.settings.electionTimeoutMin, ctx) * ROUNDING_FACTOR;
}

/** Updates each follower's progress from its votes, compacts the log, and retransmits after a stall. */
function checkFollowers(node: MultiPaxosNode, ctx: Ctx): void {
  const { votes, holds, stalled } = node;
  const leastStall = leastChecks(CHECKS_BEFORE_RETRY, ctx.settings.heartbeatInterval, ctx);
  let held = node.next;
  if (node.heard !== 0) {
    node.silent = except(firstNodes(ctx.nodes), union(node.heard, node.heardBefore));
    node.heardBefore = node.heard;
    node.heard = 0;
  }
  for (let peer = 0; peer < ctx.nodes; peer++) {
    const before = holds[peer];
    let upTo = Math.max(before, node.held);
    if (upTo >= votes.first) while (upTo < node.next && includes(votes.get(upTo) ?? 0, peer)) upTo++;
    holds[peer] = upTo;
    held = Math.min(held, upTo);
    const promised = includes(node.promises, peer);
    stalled[peer] = upTo > before || (upTo === node.next && promised) ? 0 : stalled[peer] + 1;
    if (peer === ctx.self || stalled[peer] < leastStall || (promised && upTo >= node.chosen)) continue;
    // The peer has not promised yet, or is missing chosen slots. Send the peer a Prepare message, because the
    // reply will report how far the peer has progressed.
    ctx.send(peer, { kind: "prepare", ballot: node.promised, from: node.next });
    node.happened |= RESENT;
  }
  compactBefore(node, Math.min(held, node.chosen), ctx);
  if (node.resends.look(node.chosen, node.next, ctx, ctx.settings.heartbeatInterval))
    retransmitOpenSlots(node, ctx);
}

/** Retransmits open slots to the nodes that have not voted on them. */
function retransmitOpenSlots(node: MultiPaxosNode, ctx: Ctx): void {
  const allNodes = firstNodes(ctx.nodes);
  node.happened |= RESENT;
  let left = MAX_RETRANSMITS;
  for (let slot = node.chosen; slot < node.next && left > 0; slot++) {
    const accept = node.accepted.get(slot);
    const votes = node.votes.get(slot) ?? 0;
    if (accept === undefined || votes === allNodes) continue;
    left--;
    for (let peer = 0; peer < ctx.nodes; peer++)
      if (peer !== ctx.self && !includes(votes, peer)) ctx.send(peer, accept);
  }
}

/**
 * Gives up leadership and rejects the operations that were never proposed. Proposed operations get no reply,
 * because they may still be chosen.
 */
export function stepDown(node: MultiPaxosNode, ctx: Ctx): void {
  if (node.role === "leader") {
    const unproposed = node.pending.splice(0);
    // A forwarded batch must not be rejected, because a duplicate of it may have been proposed.
    if (ctx.settings.batchAt !== "contact") for (const operation of unproposed) ctx.refuse(operation, null);
    node.batching.origins.clear();
    node.isBatching = false;
    ctx.clearTimer("heartbeat");
    ctx.clearTimer("batch");
    ctx.setTimer("election", node.patience);
  }
  node.role = "acceptor";
  node.leader = -1;
}
