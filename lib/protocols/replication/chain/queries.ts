/** Query handling in chain replication and CRAQ: which version a read returns, and when it may reply. */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { type Chain, type ChainNode, type Copy, type Ctx, NO_NODE, type Read, tailOf } from "./state.ts";

function replyToRead({ operation, value, asker }: Read, ctx: Ctx): void {
  if (asker === NO_NODE) ctx.reply(operation, value);
  else ctx.send(asker, { kind: "version", operation, value });
}

/** Sends the master a lease renewal, which also fetches configuration changes. */
export function renewLease(node: ChainNode, ctx: Ctx): void {
  ctx.send(ctx.nodes - 1, { kind: "renew", at: ctx.localTime(), known: node.known });
}

/**
 * Handles a query at the tail or, in CRAQ, at any server.
 *
 * The value is read immediately. The reply waits until the update that wrote the value is committed and a
 * lease proves that this server was still in the chain at the time of the read.
 */
export function query(node: ChainNode, copy: Copy, operation: Operation, asker: NodeId, ctx: Ctx): void {
  const { chain, machine, settled } = copy;
  const { key } = operation;
  const need = ctx.rules.needed(copy, key);
  if (!copy.isTail) {
    // The object is dirty. Only the tail knows which version is committed (Terrace and Freedman 2009, §2.3).
    if (need > settled) {
      node.dirtyReads++;
      ctx.send(tailOf(chain), { kind: "askVersion", operation, asker: ctx.self });
      return;
    }
    node.cleanReads++;
  }
  ctx.execute(1);
  const read = { operation, value: machine.values.get(key), chain, need, at: ctx.localTime(), asker };
  if (need <= settled && ctx.rules.mayServe(node, read, ctx)) {
    replyToRead(read, ctx);
    return;
  }
  node.reads.push(read);
  if (!ctx.rules.mayServe(node, read, ctx)) renewLease(node, ctx);
}

/** Replies to waiting reads whose update is committed and whose lease check passes. */
export function releaseReads(node: ChainNode, ctx: Ctx): void {
  if (node.reads.length === 0) return;
  const { reads } = node;
  node.reads = [];
  for (const read of reads) {
    const settled = node.copies.get(read.chain.id)?.settled ?? -1;
    if (read.need <= settled && ctx.rules.mayServe(node, read, ctx)) replyToRead(read, ctx);
    else node.reads.push(read);
  }
}

/** Reroutes the reads that were waiting on a chain that has been reconfigured. */
export function rerouteReads(node: ChainNode, chain: Chain, ctx: Ctx): void {
  const { reads } = node;
  if (reads.length === 0) return;
  node.reads = reads.filter((read) => read.chain.id !== chain.id);
  for (const { chain: its, operation, asker } of reads) {
    if (its.id !== chain.id) continue;
    if (asker === NO_NODE) ctx.send(ctx.self, { kind: "ask", operation, hops: 0 });
    else ctx.send(ctx.self, { kind: "askVersion", operation, asker });
  }
}
