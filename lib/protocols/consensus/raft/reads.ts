/**
 * Linearizable reads that bypass the log: ReadIndex and leader leases (thesis §6.4).
 *
 * The leader uses numbered rounds of messages to confirm that it is still the leader. A read waits for the
 * first round that starts after the read arrives. With leases, each successful round also grants a lease,
 * measured from the start of the round. The lease lasts for the minimum election timeout, shortened to allow
 * for clock drift on both the leader and its followers.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { includes, including, type NodeSet, singleton } from "../vote-sets.ts";
import { replyToClient, serveConfirmedRead } from "./forwarding.ts";
import { thriftyQuorum } from "./replication.ts";
import { type Ctx, LEASE_READ, type LeaderState, type RaftNode, READ_INDEX_READ, termAt } from "./state.ts";

/** Relative tolerance for floating-point rounding, which can make a timer fire slightly early. */
const TIMER_TOLERANCE = 1e-9;

/**
 * Starts a confirmation round. Does nothing until the leader has committed an entry in its current term,
 * because its commit index may be stale until then (thesis §6.4, step 1).
 */
function startRound(node: RaftNode, lead: LeaderState, ctx: Ctx): void {
  if (termAt(node, node.commit) !== node.term) return;
  lead.round++;
  lead.roundStartedAt = ctx.rules.leaseTime(ctx);
  lead.roundAcks = singleton(node.id);
  lead.reads = lead.laterReads;
  lead.laterReads = [];
  // Only a round with reads is retransmitted, so a lease renewal always goes to all peers.
  requestConfirmations(node, lead, ctx, lead.reads.length > 0 ? thriftyQuorum(node, lead, ctx) : null);
  maybeFinishRound(node, lead, ctx);
}

function requestConfirmations(
  node: RaftNode,
  lead: LeaderState,
  ctx: Ctx,
  only: NodeSet | null = null,
): void {
  const m = { kind: "confirm", term: node.term, round: lead.round } as const;
  for (const peer of lead.peers)
    if (!includes(lead.roundAcks, peer) && (only === null || includes(only, peer))) ctx.send(peer, m);
}

/**
 * Once a quorum has confirmed the leader in the current round, extends the lease and serves the reads that
 * were waiting for that round.
 */
function maybeFinishRound(node: RaftNode, lead: LeaderState, ctx: Ctx): void {
  if (!ctx.rules.isConfirmed(node)) return;
  if (ctx.settings.reads === "lease" && !lead.leaseDisabled)
    lead.leaseUntil = lead.roundStartedAt + ctx.rules.leaseLength(ctx.settings);
  if (lead.reads.length > 0) node.happened |= READ_INDEX_READ;
  const quorum = thriftyQuorum(node, lead, ctx);
  for (const operation of lead.reads.splice(0)) serveConfirmedRead(node, operation, quorum, ctx);
  if (lead.laterReads.length > 0) startRound(node, lead, ctx);
}

/** Serves a read immediately under a valid lease. Otherwise, queues it for the next confirmation round. */
export function read(node: RaftNode, lead: LeaderState, operation: Operation, ctx: Ctx): void {
  if (ctx.settings.reads === "lease" && ctx.rules.holdsLease(node, ctx.rules.leaseTime(ctx))) {
    node.happened |= LEASE_READ;
    replyToClient(node, operation, ctx);
    return;
  }
  lead.laterReads.push(operation);
  if (lead.reads.length === 0) startRound(node, lead, ctx);
}

/**
 * Once per heartbeat interval, retransmits the current round of leadership confirmation or starts a new round
 * to renew the lease. Returns the number of seconds until the function must be called again.
 */
export function renew(node: RaftNode, lead: LeaderState, ctx: Ctx): number {
  const { heartbeatInterval } = ctx.settings;
  const now = ctx.localTime();
  const left = heartbeatInterval - (now - lead.renewedAt);
  if (left > heartbeatInterval * TIMER_TOLERANCE) return left;
  lead.renewedAt = now;
  if (lead.reads.length > 0) requestConfirmations(node, lead, ctx);
  else if (ctx.settings.reads === "lease" || lead.laterReads.length > 0) startRound(node, lead, ctx);
  return heartbeatInterval;
}

export function recordConfirmation(
  node: RaftNode,
  lead: LeaderState,
  round: number,
  from: NodeId,
  ctx: Ctx,
): void {
  if (round !== lead.round) return;
  lead.roundAcks = including(lead.roundAcks, from);
  maybeFinishRound(node, lead, ctx);
}

/**
 * Starts a round of leadership confirmation for any reads that were waiting for the leader's first commit in
 * its term.
 */
export function resumeReads(node: RaftNode, lead: LeaderState, ctx: Ctx): void {
  if (lead.laterReads.length > 0 && lead.reads.length === 0) startRound(node, lead, ctx);
}
