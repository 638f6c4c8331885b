/**
 * Zab leader election (phase 0) and discovery (phase 1), from Junqueira, Reed & Serafini, DSN 2011, §V-A. The
 * election is Protolab's own design, because the paper assumes a leader oracle.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { countVotes, includes, singleton } from "../vote-sets.ts";
import {
  ackEpochOf,
  type Ctx,
  compareHistories,
  isEstablished,
  lastIndex,
  recencyOf,
  type ZabMessage,
  type ZabNode,
} from "./state.ts";

export function restartElectionTimer(ctx: Ctx): void {
  const { electionTimeoutMin: min, electionTimeoutMax: max } = ctx.settings;
  ctx.setTimer("election", min + (max - min) * ctx.random.uniform(), "adaptive");
}

/**
 * Steps down if this node is a leader, and makes `leader` its new leader. A `leader` of -1 means no leader.
 * Drops any pending sync reads.
 */
export function switchLeader(node: ZabNode, leader: NodeId, role: "looking" | "following", ctx: Ctx): void {
  if (isEstablished(node)) ctx.clearTimer("ping");
  node.confirming = [];
  node.gathering = [];
  node.role = role;
  node.leader = leader;
  node.candidate = null;
  node.heardAt = ctx.localTime();
  restartElectionTimer(ctx);
}

/**
 * Sends CEPOCH to node `to`, to become its follower. If `to` is already an established leader, `to` treats
 * the message as a request for missing transactions.
 */
export function join(node: ZabNode, to: NodeId, ctx: Ctx): void {
  const { promised, current, delivered } = node;
  ctx.send(to, { kind: "join", promised, current, last: lastIndex(node), delivered });
}

export function requestMissing(node: ZabNode, leader: NodeId, ctx: Ctx): void {
  if (node.requestedMissing) return; // Every proposal after a gap triggers this, but one request is enough.
  node.requestedMissing = true;
  join(node, leader, ctx);
}

const candidacyOf = (node: ZabNode): Extract<ZabMessage, { kind: "stand" }> => {
  const { current, lastEpoch, last } = recencyOf(node);
  return { kind: "stand", current, lastEpoch, last };
};

/** Becomes a candidate and invites all nodes without a leader to follow it. */
export function becomeCandidate(node: ZabNode, ctx: Ctx): void {
  switchLeader(node, node.id, "looking", ctx);
  node.role = "standing";
  node.answers = singleton(node.id);
  node.highest = Math.max(node.highest, node.promised);
  ctx.broadcast(candidacyOf(node));
  maybeProposeEpoch(node, ctx);
}

/**
 * Starts an election after `electionWait`, which models the time that ZooKeeper's servers take to exchange
 * votes.
 */
export function loseLeader(node: ZabNode, ctx: Ctx): void {
  const { electionWait } = ctx.settings;
  if (electionWait === 0) {
    becomeCandidate(node, ctx);
    return;
  }
  switchLeader(node, -1, "looking", ctx);
  ctx.setTimer("election", electionWait);
}

/** Number of heartbeats that a follower must miss before it will join another candidate. */
const MISSED_HEARTBEATS = 2;

/**
 * Handles a node's announcement that it is a candidate. These rules make concurrent elections converge
 * quickly on one candidate:
 * - A node without a live leader joins the sender.
 * - A node that is a candidate, or has joined a candidate, switches if the sender is better. The newer
 *   history wins, and ties go to the higher node ID.
 * - A node that is itself a better candidate replies with its own announcement, which the sender may have
 *   missed.
 */
export function handleCandidacy(
  node: ZabNode,
  m: Extract<ZabMessage, { kind: "stand" }>,
  from: NodeId,
  ctx: Ctx,
): void {
  const { role, leader } = node;
  const isCandidate = role === "standing" || role === "discovering";
  const best = isCandidate ? recencyOf(node) : node.candidate;
  const isBetter = best !== null && (compareHistories(m, best) || from - leader) > 0;
  const silent = ctx.localTime() - node.heardAt >= MISSED_HEARTBEATS * ctx.settings.heartbeatInterval;
  const free = (role === "looking" || role === "following") && (leader < 0 || leader === from || silent);
  if (role !== "discovering" && (isBetter || free)) {
    switchLeader(node, from, "looking", ctx);
    node.candidate = m;
    join(node, from, ctx);
  } else if (isCandidate && !isBetter) ctx.send(from, candidacyOf(node));
}

/**
 * Proposes an epoch higher than any reported, once a quorum has sent CEPOCH (step l.1.1). The epoch is
 * persisted first, so that it is never reused.
 */
export function maybeProposeEpoch(node: ZabNode, ctx: Ctx): void {
  if (countVotes(node.answers) < ctx.rules.quorum(ctx.settings)) return;
  node.role = "discovering";
  node.promised = node.highest + 1;
  node.best = null;
  ctx.rules.savePromise(node, ctx);
  const { promised: epoch, answers, delivered } = node;
  for (let peer = 0; peer < ctx.nodes; peer++)
    if (peer !== node.id && includes(answers, peer)) ctx.send(peer, { kind: "newEpoch", epoch, delivered });
  node.answers = 0;
  ctx.send(node.id, ackEpochOf(node, epoch, { from: 0, before: 0, txns: [] }));
}
