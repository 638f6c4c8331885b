/** Queries at a server of a chain: when one may be answered, and by which version. */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { type Chain, type ChainNode, type Copy, type Ctx, NOBODY, type Read, tailOf } from "./state.ts";

function answer({ operation, value, asker }: Read, ctx: Ctx): void {
  if (asker === NOBODY) ctx.reply(operation, value);
  else ctx.send(asker, { kind: "version", operation, value });
}

/** Asks the master for a lease, and for what has changed. */
export function askMaster(node: ChainNode, ctx: Ctx): void {
  ctx.send(ctx.nodes - 1, { kind: "renew", at: ctx.localTime(), known: node.known });
}

/**
 * A query at the tail, or with `apportioned` queries at any server.
 *
 * The value is that of now; it is told once the update that wrote it is settled, and once it is sure that this server had not been
 * removed from the chain by now.
 */
export function query(node: ChainNode, copy: Copy, operation: Operation, asker: NodeId, ctx: Ctx): void {
  const { chain, machine, settled } = copy;
  const { key } = operation;
  const need = ctx.rules.needed(copy, key);
  if (!copy.isTail) {
    // The versions of a dirty object are here; which of them is committed the tail knows (Terrace and Freedman 2009, §2.3).
    if (need > settled) {
      node.dirtyReads++;
      ctx.send(tailOf(chain), { kind: "askVersion", operation, asker: ctx.self });
      return;
    }
    node.cleanReads++;
  }
  const read = { operation, value: machine.values.get(key), chain, need, at: ctx.localTime(), asker };
  if (need <= settled && ctx.rules.mayServe(node, read, ctx)) {
    answer(read, ctx);
    return;
  }
  node.reads.push(read);
  if (!ctx.rules.mayServe(node, read, ctx)) askMaster(node, ctx);
}

/** Answers what has waited long enough. */
export function release(node: ChainNode, ctx: Ctx): void {
  if (node.reads.length === 0) return;
  const { reads } = node;
  node.reads = [];
  for (const read of reads) {
    const settled = node.copies.get(read.chain.id)?.settled ?? -1;
    if (read.need <= settled && ctx.rules.mayServe(node, read, ctx)) answer(read, ctx);
    else node.reads.push(read);
  }
}

/** Queries that waited for a chain that is another now: they go where they belong. */
export function askAnew(node: ChainNode, chain: Chain, ctx: Ctx): void {
  const { reads } = node;
  if (reads.length === 0) return;
  node.reads = reads.filter((read) => read.chain.id !== chain.id);
  for (const { chain: its, operation, asker } of reads) {
    if (its.id !== chain.id) continue;
    if (asker === NOBODY) ctx.send(ctx.self, { kind: "ask", operation, hops: 0 });
    else ctx.send(ctx.self, { kind: "askVersion", operation, asker });
  }
}
