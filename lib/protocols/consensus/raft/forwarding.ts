/** Forwarding of client requests from a follower to the leader, and of replies back (thesis §6.2). */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { replierOf } from "../batching.ts";
import type { Ctx, RaftNode } from "./state.ts";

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
  machine.answer(operation, {
    reply: (_, value, _seen, answer) => ctx.send(via, { kind: "forwardReply", operation, value, answer }),
  });
}
