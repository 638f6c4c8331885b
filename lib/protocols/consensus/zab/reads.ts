/**
 * ZooKeeper's two kinds of read (Hunt, Konar, Junqueira & Reed, "ZooKeeper", USENIX ATC 2010, §4.4).
 *
 * A local read is served from the server's own state, which may be stale. Each reply carries the server's
 * position in the history, and a server delays a read until it has caught up with the position that the
 * client has seen.
 *
 * A sync read first gets the leader's commit point and waits until the server has reached it. In ZooKeeper,
 * the leader assumes that it still leads, which is not linearizable. Here, it confirms its leadership with a
 * quorum, using one round for all reads that arrived during the previous round.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { piggybacks } from "../commit-messages.ts";
import { countVotes, singleton } from "../vote-sets.ts";
import type { Ctx, Read, ZabNode } from "./state.ts";

/** Replies to a client from this server's current state. */
export function replyToClient(node: ZabNode, operation: Operation, ctx: Ctx): void {
  if (operation.kind === "read") ctx.execute(1);
  node.machine.answer(operation, ctx, ctx.settings.reads === "local" ? node.delivered : 0);
}

/** Serves a local read as soon as this server has applied everything that the client has seen. */
export function readLocally(node: ZabNode, operation: Operation, ctx: Ctx): void {
  if (ctx.rules.isFarEnough(node, operation)) replyToClient(node, operation, ctx);
  else node.awaiting.push({ operation, origin: node.id, index: operation.seen ?? 0 });
}

/**
 * Queues a sync read at the leader. Once a quorum confirms that this node is still the leader, the commit
 * point recorded here is known to cover every write that completed before the read.
 */
export function queueSyncRead(node: ZabNode, operation: Operation, origin: NodeId, ctx: Ctx): void {
  node.gathering.push({ operation, origin, index: node.delivered });
  if (node.confirming.length === 0) beginRound(node, ctx);
}

function beginRound(node: ZabNode, ctx: Ctx): void {
  node.confirming = node.gathering;
  node.gathering = [];
  node.confirmations = singleton(node.id);
  node.round++;
  ctx.broadcast({ kind: "confirm", epoch: node.current, round: node.round });
  maybeFinishRound(node, ctx);
}

/**
 * Lets the waiting sync reads proceed once a quorum has confirmed the leader in the current round. Starts
 * another confirmation round if more reads have arrived.
 */
export function maybeFinishRound(node: ZabNode, ctx: Ctx): void {
  if (countVotes(node.confirmations) < ctx.rules.confirmationsNeeded(ctx.settings)) return;
  const reads = node.confirming;
  node.confirming = [];
  for (const read of reads) release(node, read, ctx);
  if (node.gathering.length > 0) beginRound(node, ctx);
}

function release(node: ZabNode, { operation, origin, index }: Read, ctx: Ctx): void {
  if (origin === node.id) replyToClient(node, operation, ctx);
  else {
    // Otherwise, the read would wait for the next proposal or ping.
    if (piggybacks(ctx.settings))
      ctx.send(origin, { kind: "commit", epoch: node.current, index, valueBytes: 0 });
    ctx.send(origin, { kind: "synced", operation, index });
  }
}

/** Serves the waiting reads whose required position this server has reached. */
export function serveWaitingReads(node: ZabNode, ctx: Ctx): void {
  const { awaiting, delivered } = node;
  node.awaiting = awaiting.filter((read) => read.index > delivered);
  for (const { index, operation } of awaiting) if (index <= delivered) replyToClient(node, operation, ctx);
}
