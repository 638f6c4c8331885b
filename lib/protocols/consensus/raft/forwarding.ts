/** Forwarding of client requests from a follower to the leader, and of replies back (thesis §6.2). */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { replierOf } from "../batching.ts";
import type { Ctx, ForwardReply, RaftNode } from "./state.ts";

/** Remembers that a request came through the follower `via`. */
export function noteForwarded({ lead }: RaftNode, { id }: Operation, via: NodeId): void {
  lead?.forwardedBy?.set(id, via);
}

/** Replies to a client, through the follower that forwarded the request if there is one. */
export function replyToClient(node: RaftNode, operation: Operation, ctx: Ctx): void {
  const { lead, machine } = node;
  if (operation.kind === "read") ctx.execute?.(1);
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
