/** Sends EPaxos's Commit messages, at once or with later messages (see `../commit-messages.ts`). */
import type { NodeId } from "../../../simulation/protocol.ts";
import { deferCommit, piggybacks, withCommits } from "../commit-messages.ts";
import { includes, type NodeSet } from "../vote-sets.ts";
import type { Commit, Ctx, EPaxosNode, Instance } from "./state.ts";

/**
 * Piggybacked commits wait at most this fraction of `rpcTimeout` for another message, so that no replica starts to
 * recover them.
 */
const MAX_COMMIT_DELAY = 0.25;

/** Sends a commit to every peer, or keeps it for the next message. Only `informed` peers of a thrifty replica have the command. */
export function announce(node: EPaxosNode, message: Commit, informed: NodeSet, ctx: Ctx): void {
  const isDeferred = piggybacks(ctx.settings);
  if (node.thrift === null && !isDeferred) {
    ctx.broadcast(message);
    return;
  }
  if (isDeferred && node.unannounced.size === 0)
    ctx.setTimer("announce", MAX_COMMIT_DELAY * ctx.settings.rpcTimeout);
  for (let peer = 0; peer < node.group; peer++) {
    if (peer === node.id) continue;
    const own = node.thrift === null || includes(informed, peer) ? message : { ...message, brief: false };
    if (isDeferred) deferCommit(node.unannounced, peer, own);
    else ctx.send(peer, own);
  }
}

export function sendDeferredCommits({ unannounced }: EPaxosNode, ctx: Ctx): void {
  ctx.barrier();
  for (const peer of [...unannounced.keys()])
    ctx.send(peer, withCommits(unannounced, peer, { kind: "deferredCommits" }));
}

/** Sends Commit for an instance that is already committed, after any pending disk writes. */
export function sendCommit(node: EPaxosNode, instance: Instance, to: NodeId, ctx: Ctx, brief = false): void {
  const { replica, index, operation, seq, deps } = instance;
  ctx.barrier();
  const executed = node.executedEverywhere;
  ctx.send(to, { kind: "commit", replica, index, operation, seq, deps, executed, brief });
}
