/**
 * Zab, phases 0 and 1: whom to follow, and an epoch above all others.
 *
 * Source: Junqueira, Reed & Serafini, DSN 2011, §V-A, phase 1. Phase 0 is ours: the paper takes a leader oracle as given.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { countVotes, includes, just } from "../vote-sets.ts";
import {
  ackEpochOf,
  type Ctx,
  compareHistories,
  isEstablished,
  lastIndex,
  newnessOf,
  type ZabMessage,
  type ZabNode,
} from "./state.ts";

export function restartElectionTimer(ctx: Ctx): void {
  const { electionTimeoutMin: min, electionTimeoutMax: max } = ctx.settings;
  ctx.setTimer("election", min + (max - min) * ctx.random.uniform(), "adaptive");
}

/** Ends whatever lead this node had; `leader` is whom it turns to, −1 for nobody. Reads it was asked for are dropped. */
export function turnTo(node: ZabNode, leader: NodeId, role: "looking" | "following", ctx: Ctx): void {
  if (isEstablished(node)) ctx.clearTimer("ping");
  node.confirming = [];
  node.gathering = [];
  node.role = role;
  node.leader = leader;
  node.candidate = null;
  node.heardAt = ctx.localTime();
  restartElectionTimer(ctx);
}

/** CEPOCH. To an established leader it means: I lack something. */
export function join(node: ZabNode, to: NodeId, ctx: Ctx): void {
  const { promised, current, delivered } = node;
  ctx.send(to, { kind: "join", promised, current, last: lastIndex(node), delivered });
}

export function askForMissing(node: ZabNode, leader: NodeId, ctx: Ctx): void {
  if (node.asked) return; // what follows a gap is refused too; once is enough
  node.asked = true;
  join(node, leader, ctx);
}

const standOf = (node: ZabNode): Extract<ZabMessage, { kind: "stand" }> => {
  const { current, lastEpoch, last } = newnessOf(node);
  return { kind: "stand", current, lastEpoch, last };
};

/** Nobody leads this node: it asks whoever has no leader either to follow it. */
export function stand(node: ZabNode, ctx: Ctx): void {
  turnTo(node, node.id, "looking", ctx);
  node.role = "standing";
  node.answers = just(node.id);
  node.highest = Math.max(node.highest, node.promised);
  ctx.broadcast(standOf(node));
  openEpoch(node, ctx);
}

/** Its leader is gone. ZooKeeper's servers first exchange votes and get ready, which takes `electionWait`. */
export function loseLeader(node: ZabNode, ctx: Ctx): void {
  const { electionWait } = ctx.settings;
  if (electionWait === 0) {
    stand(node, ctx);
    return;
  }
  turnTo(node, -1, "looking", ctx);
  ctx.setTimer("election", electionWait);
}

/** Heartbeats that a leader may miss before its followers listen to others. */
const MISSED = 2;

/**
 * Somebody stands. Who has no leader joins; who has joined another candidate, or stands, goes to the better of the two:
 * the one with the newer history, of equal ones the higher number. A candidate says so to one that is worse, which may
 * not have heard of it. So all that look for a leader soon look to one, however many stand at once.
 */
export function heedCandidate(
  node: ZabNode,
  m: Extract<ZabMessage, { kind: "stand" }>,
  from: NodeId,
  ctx: Ctx,
): void {
  const { role, leader } = node;
  const stands = role === "standing" || role === "discovering";
  const best = stands ? newnessOf(node) : node.candidate;
  const isBetter = best !== null && (compareHistories(m, best) || from - leader) > 0;
  const silent = ctx.localTime() - node.heardAt >= MISSED * ctx.settings.heartbeatInterval;
  const free = (role === "looking" || role === "following") && (leader < 0 || leader === from || silent);
  if (role !== "discovering" && (isBetter || free)) {
    turnTo(node, from, "looking", ctx);
    node.candidate = m;
    join(node, from, ctx);
  } else if (stands && !isBetter) ctx.send(from, standOf(node));
}

/** Phase 1, l.1.1: with a quorum of CEPOCHs, an epoch above all of theirs; durable first, so that it is used once. */
export function openEpoch(node: ZabNode, ctx: Ctx): void {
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
