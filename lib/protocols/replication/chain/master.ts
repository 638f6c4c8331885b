/**
 * The chain replication master, which grants leases and manages chain membership.
 *
 * The paper assumes fail-stop servers whose failures the master can detect (van Renesse and Schneider 2004,
 * §3). This implementation uses leases instead. A server stops serving when its lease expires, and the master
 * waits longer than the lease before removing it.
 */
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { NodeId } from "../../../simulation/protocol.ts";
import { type Chain, type ChainNode, type Ctx, type MasterNode, NO_NODE } from "./state.ts";

export const newMaster = (ctx: Ctx): MasterNode => ({
  // Give every server a full timeout, since the master could not receive heartbeats before it started.
  lastHeartbeat: new Array<number>(ctx.settings.servers).fill(ctx.localTime()),
  fresh: new Array<boolean>(ctx.settings.servers).fill(true),
});

/** Handles a lease renewal. Replies with the chains that changed after epoch `known`. */
export function handleRenewal(
  node: ChainNode,
  master: MasterNode,
  at: number,
  known: number,
  from: NodeId,
  ctx: Ctx,
): void {
  if (from < ctx.settings.servers) {
    master.lastHeartbeat[from] = ctx.localTime();
    master.fresh[from] = true;
  }
  const chains = node.known === known ? [] : node.chains.filter(({ epoch }) => epoch > known);
  ctx.barrier();
  ctx.send(from, { kind: "renewed", at, known: node.known, chains });
}

/** Persists new chain configurations, then broadcasts them. */
function publishChains(node: ChainNode, chains: readonly Chain[], ctx: Ctx): void {
  if (chains.length === 0) return;
  for (const chain of chains) node.chains[chain.id] = chain;
  ctx.rules.keep({ kind: "chains", chains, anew: false }, ctx);
  ctx.broadcast({ kind: "renewed", at: Number.NEGATIVE_INFINITY, known: NO_NODE, chains });
}

/**
 * Removes failed servers from a chain. If the chain is then too short, picks the least loaded server to join
 * it.
 */
function repairChain(
  chain: Chain,
  isUp: (server: NodeId) => boolean,
  ctx: Ctx,
  load: readonly number[],
): Chain {
  const { replicas } = ctx.settings;
  const up = chain.members.filter(isUp);
  // If all members are down, keep them in the chain and wait for a member to recover, because no other server
  // has the data.
  const members = up.length === 0 ? chain.members : up;
  let joining = chain.joining !== NO_NODE && isUp(chain.joining) ? chain.joining : NO_NODE;
  if (joining === NO_NODE && members.length < replicas)
    for (let server = 0; server < load.length; server++)
      if (isUp(server) && !members.includes(server) && (joining === NO_NODE || load[server] < load[joining]))
        joining = server;
  return { ...chain, members, joining };
}

/** Detects failed servers and reconfigures their chains. Runs once per heartbeat interval. */
export function detectFailures(node: ChainNode, master: MasterNode, ctx: Ctx): void {
  const { settings } = ctx;
  ctx.setTimer("heartbeat", settings.heartbeatInterval);
  const now = ctx.localTime();
  // Extend the timeout while links are slow. This is safe, because the master may always wait longer than the
  // lease.
  const grace = adaptiveTimeout(settings.lease, ctx) - settings.lease;
  const isUp = (server: NodeId): boolean =>
    master.fresh[server] || !ctx.rules.isHalted(now - master.lastHeartbeat[server] - grace, settings);
  const load = new Array<number>(settings.servers).fill(0);
  for (const { members, joining } of node.chains) {
    for (const member of members) load[member]++;
    if (joining !== NO_NODE) load[joining]++;
  }
  const changed: Chain[] = [];
  for (const chain of node.chains) {
    if (chain.members.length === settings.replicas && chain.members.every(isUp)) continue;
    const next = repairChain(chain, isUp, ctx, load);
    const removed = next.members.length < chain.members.length;
    if (!removed && next.joining === chain.joining) continue;
    if (removed) node.removals++;
    if (next.joining !== NO_NODE && next.joining !== chain.joining) load[next.joining]++;
    changed.push({ ...next, epoch: ++node.known });
  }
  master.fresh.fill(false);
  publishChains(node, changed, ctx);
}

/** Makes the joining server the new tail, now that it has caught up. */
export function promote(node: ChainNode, { id, epoch }: Chain, ctx: Ctx): void {
  const chain = node.chains[id];
  if (chain.epoch !== epoch || chain.joining === NO_NODE) return;
  const members = [...chain.members, chain.joining];
  publishChains(node, [{ id, epoch: ++node.known, members, joining: NO_NODE }], ctx);
}
