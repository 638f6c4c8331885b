/** Forwarding of client requests from a follower to the leader, and of replies back (thesis §6.2). */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { replierOf } from "../batching.ts";
import { includes, type NodeSet } from "../vote-sets.ts";
import type { Ctx, ForwardReply, RaftNode, ReadIndex } from "./state.ts";

/** Remembers that a request came through the follower `via`. */
export function noteForwarded({ lead }: RaftNode, { id }: Operation, via: NodeId): void {
  lead?.forwardedBy?.set(id, via);
}

/** Replies to a client, through the follower that forwarded the request if there is one. */
export function replyToClient(node: RaftNode, operation: Operation, ctx: Ctx): void {
  const { lead, machine } = node;
  if (operation.kind === "read") ctx.execute(1);
  const via = lead?.forwardedBy?.get(operation.id);
  if (via === undefined) {
    machine.answer(operation, replierOf(node, operation, ctx));
    return;
  }
  lead?.forwardedBy?.delete(operation.id);
  const after = ctx.settings.durableReplies ? node.commit : 0;
  machine.answer(operation, {
    reply: (_, value, _seen, answer) =>
      ctx.send(via, { kind: "forwardReply", operation, value, answer, after }),
  });
}

/**
 * Serves a confirmed read. If a follower forwarded it, sends only the commit index, because the follower has the value.
 *
 * @param quorum the only followers that a thrifty leader keeps up to date, or null for all
 */
export function serveConfirmedRead(
  node: RaftNode,
  operation: Operation,
  quorum: NodeSet | null,
  ctx: Ctx,
): void {
  const via = node.lead?.forwardedBy?.get(operation.id);
  if (
    via === undefined ||
    ctx.settings.reads !== "readIndex" ||
    (quorum !== null && !includes(quorum, via))
  ) {
    replyToClient(node, operation, ctx);
    return;
  }
  node.lead?.forwardedBy?.delete(operation.id);
  ctx.send(via, { kind: "readIndex", operation, index: node.commit, term: node.term });
}

/** Serves the forwarded reads whose index this node has applied, from its own copy. */
export function releaseReads(node: RaftNode, ctx: Ctx): void {
  const { heldReads } = node;
  while (heldReads.length > 0 && heldReads[0].index <= node.commit) {
    const { operation, index } = heldReads.shift() as ReadIndex;
    const after = ctx.settings.durableReplies ? index : 0;
    ctx.execute(1);
    node.machine.answer(operation, {
      reply: (_, value, _seen, answer) =>
        passReply(node, { kind: "forwardReply", operation, value, answer, after }, ctx),
    });
  }
}

/** Passes the leader's reply to the client, or holds it until this node has stored the entries that it reflects. */
export function passReply(node: RaftNode, m: ForwardReply, ctx: Ctx): void {
  if (m.after > node.stored) node.heldReplies.push(m);
  else ctx.reply(m.operation, m.value, 0, m.answer);
}

/** Records that the log is durable through index `match`, and sends the replies that waited for it. */
export function releaseReplies(node: RaftNode, match: number, ctx: Ctx): void {
  const { heldReplies } = node;
  node.stored = Math.max(node.stored, match);
  while (heldReplies.length > 0 && heldReplies[0].after <= node.stored)
    passReply(node, heldReplies.shift() as ForwardReply, ctx);
}
