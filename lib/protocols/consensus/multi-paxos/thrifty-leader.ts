/** Sends the proposals of a thrifty Multi-Paxos leader (see `../thrifty.ts`). */
import type { NodeId } from "../../../simulation/protocol.ts";
import { writtenBytes } from "../commands.ts";
import { commitFor, defer, expectReply, nearestQuorum, type Thrift } from "../thrifty.ts";
import { includes } from "../vote-sets.ts";
import { type Accept, type Commit, type Ctx, configOf, type MultiPaxosNode } from "./state.ts";

/** Sends a proposal to the nearest quorum, and defers it for the other nodes. */
export function sendToQuorum(node: MultiPaxosNode, thrift: Thrift, accept: Accept, ctx: Ctx): void {
  const { members, quorum } = configOf(node, accept.slot);
  const nearest = nearestQuorum(thrift, members, quorum, ctx);
  for (let peer = 0; peer < ctx.nodes; peer++) {
    if (peer === ctx.self) continue;
    node.deferred[peer].push(accept);
    if (includes(nearest, peer)) sendDeferredTo(node, peer, ctx);
  }
  if (defer(thrift, writtenBytes(accept.operations))) sendDeferred(node, ctx);
}

/** Announces a commit, without its value to the nodes that get the value in bulk. */
export function broadcastCommit(node: MultiPaxosNode, commit: Commit, ctx: Ctx): void {
  if (node.thrift === null || commit.valueBytes === 0) {
    ctx.broadcast(commit);
    return;
  }
  const { members, quorum } = configOf(node, commit.chosen);
  const nearest = nearestQuorum(node.thrift, members, quorum, ctx);
  for (let peer = 0; peer < ctx.nodes; peer++)
    if (peer !== ctx.self) ctx.send(peer, commitFor(commit, peer, nearest));
}

/** Sends every node its deferred proposals. */
export function sendDeferred(node: MultiPaxosNode, ctx: Ctx): void {
  for (let peer = 0; peer < node.deferred.length; peer++) sendDeferredTo(node, peer, ctx);
}

function sendDeferredTo(node: MultiPaxosNode, peer: NodeId, ctx: Ctx): void {
  const entries = node.deferred[peer].splice(0);
  if (entries.length === 0) return;
  expectReply(node.thrift, peer, ctx);
  ctx.send(
    peer,
    entries.length === 1 ? entries[0] : { kind: "bulkAccept", ballot: entries[0].ballot, entries },
  );
}
