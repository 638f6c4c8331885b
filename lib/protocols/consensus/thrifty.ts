/**
 * Thrifty replication: a proposal goes only to the nearest quorum (Moraru, Andersen & Kaminsky, SOSP 2013).
 *
 * A peer that leaves a message unanswered for a timeout is replaced by the next nearest one until it replies
 * again. The peers outside the quorum still need the values. A leader sends them in bulk, at least once per
 * heartbeat interval. Their votes count, so this is also the fallback when a quorum member fails.
 */

import { nearestNodes } from "../../simulation/nearest-nodes.ts";
import type { Context, NodeId } from "../../simulation/protocol.ts";
import { includes, including, type NodeSet } from "./vote-sets.ts";

/** Limits on the proposals and bytes in a bulk message, so that it does not hold up the link for long. */
const MAX_DEFERRED = 64;
const MAX_DEFERRED_BYTES = 16_384;

type Ctx = Pick<Context<unknown, never>, "self" | "nodes" | "localTime" | "roundTripTo">;

/** The state of a thrifty proposer. */
export interface Thrift {
  /** All nodes by distance, starting with this one. Ties are in ring order, which spreads the load. */
  readonly byDistance: readonly NodeId[];
  readonly timeout: number;
  /** For each node, the local time by which it must reply, or Infinity if it owes no reply. */
  readonly deadlines: number[];
  /** Number and size of the proposals since the last bulk message. */
  deferred: number;
  deferredBytes: number;
}

export function newThrift(timeout: number, ctx: Ctx): Thrift {
  const byDistance = nearestNodes(ctx);
  const deadlines = new Array<number>(ctx.nodes).fill(Number.POSITIVE_INFINITY);
  return { byDistance, timeout, deadlines, deferred: 0, deferredBytes: 0 };
}

export function expectReply(thrift: Thrift | null, peer: NodeId, ctx: Ctx): void {
  if (thrift !== null)
    thrift.deadlines[peer] = Math.min(thrift.deadlines[peer], ctx.localTime() + thrift.timeout);
}

export function noteReply(thrift: Thrift | null, peer: NodeId): void {
  if (thrift !== null) thrift.deadlines[peer] = Number.POSITIVE_INFINITY;
}

export const isOverdue = ({ deadlines }: Thrift, peer: NodeId, ctx: Ctx): boolean =>
  ctx.localTime() > deadlines[peer];

/** Returns the `size` nearest of `voters`. Includes overdue peers only if there are too few others. */
export function nearestQuorum(thrift: Thrift, voters: NodeSet, size: number, ctx: Ctx): NodeSet {
  let quorum: NodeSet = 0;
  let missing = size;
  for (const overdue of [false, true])
    for (const node of thrift.byDistance) {
      if (!includes(voters, node) || isOverdue(thrift, node, ctx) !== overdue) continue;
      quorum = including(quorum, node);
      if (--missing === 0) return quorum;
    }
  return quorum;
}

/** Returns the commit message for a peer. One outside `quorum` gets the value in bulk, so its commit has none. */
export const commitFor = <Commit extends { readonly valueBytes: number }>(
  commit: Commit,
  peer: NodeId,
  quorum: NodeSet | null,
): Commit => (quorum === null || includes(quorum, peer) ? commit : { ...commit, valueBytes: 0 });

/** Counts a proposal that went only to a quorum. Returns true if a bulk message to the other peers is due. */
export function defer(thrift: Thrift, bytes: number): boolean {
  thrift.deferredBytes += bytes;
  if (++thrift.deferred < MAX_DEFERRED && thrift.deferredBytes < MAX_DEFERRED_BYTES) return false;
  thrift.deferred = 0;
  thrift.deferredBytes = 0;
  return true;
}
