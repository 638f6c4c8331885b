/**
 * Reads that do not go through the log (thesis §6.4): by a round of messages that confirms the leader, or by a lease.
 *
 * A round is numbered; a read belongs to the first round that begins after it came. A lease counts from the moment the
 * round that earned it began, and is shorter than the shortest election timeout by twice the drift of clocks.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { includes, including, just } from "../vote-sets.ts";
import { type Ctx, LEASE_READ, type Leadership, type RaftNode, ROUND_READ, termAt } from "./state.ts";

/** Clocks are read and timers set in floating point: an interval is over a little before its end. */
const ALMOST_NOTHING = 1e-9;

function answer(node: RaftNode, operation: Operation, ctx: Ctx): void {
  node.machine.answer(operation, ctx);
}

/** A new leader does not know what is committed until an entry of its own term is (§6.4, step 1). */
function begin(node: RaftNode, lead: Leadership, ctx: Ctx): void {
  if (termAt(node, node.commit) !== node.term) return;
  lead.round++;
  lead.roundSince = ctx.rules.leaseTime(ctx);
  lead.roundFrom = just(node.id);
  lead.reads = lead.laterReads;
  lead.laterReads = [];
  ask(node, lead, ctx);
  conclude(node, lead, ctx);
}

function ask(node: RaftNode, lead: Leadership, ctx: Ctx): void {
  const m = { kind: "confirm", term: node.term, round: lead.round } as const;
  for (const peer of lead.peers) if (!includes(lead.roundFrom, peer)) ctx.send(peer, m);
}

function conclude(node: RaftNode, lead: Leadership, ctx: Ctx): void {
  if (!ctx.rules.isConfirmed(node)) return;
  if (ctx.settings.reads === "lease" && !lead.leaseLost)
    lead.leaseUntil = lead.roundSince + ctx.rules.leaseLength(ctx.settings);
  if (lead.reads.length > 0) node.happened |= ROUND_READ;
  for (const operation of lead.reads.splice(0)) answer(node, operation, ctx);
  if (lead.laterReads.length > 0) begin(node, lead, ctx);
}

export function read(node: RaftNode, lead: Leadership, operation: Operation, ctx: Ctx): void {
  if (ctx.settings.reads === "lease" && ctx.rules.holdsLease(node, ctx.rules.leaseTime(ctx))) {
    node.happened |= LEASE_READ;
    answer(node, operation, ctx);
    return;
  }
  lead.laterReads.push(operation);
  if (lead.reads.length === 0) begin(node, lead, ctx);
}

/** Once in a heartbeat interval: asks again, and renews the lease. Returns the seconds to the next time. */
export function renew(node: RaftNode, lead: Leadership, ctx: Ctx): number {
  const { heartbeatInterval } = ctx.settings;
  const now = ctx.localTime();
  const left = heartbeatInterval - (now - lead.renewedAt);
  if (left > heartbeatInterval * ALMOST_NOTHING) return left;
  lead.renewedAt = now;
  if (lead.reads.length > 0) ask(node, lead, ctx);
  else if (ctx.settings.reads === "lease" || lead.laterReads.length > 0) begin(node, lead, ctx);
  return heartbeatInterval;
}

export function confirmed(node: RaftNode, lead: Leadership, round: number, from: NodeId, ctx: Ctx): void {
  if (round !== lead.round) return;
  lead.roundFrom = including(lead.roundFrom, from);
  conclude(node, lead, ctx);
}

/** Something of the own term has been committed: reads that waited for that begin. */
export function committed(node: RaftNode, lead: Leadership, ctx: Ctx): void {
  if (lead.laterReads.length > 0 && lead.reads.length === 0) begin(node, lead, ctx);
}
