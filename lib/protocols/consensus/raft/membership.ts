/**
 * Changes of the group by its leader: single servers (thesis §4.1), joint consensus (§4.3), handing over (§3.10).
 *
 * A change waits until those to come have caught up (§4.2.1), the one before it is committed, and so is an entry of the
 * leader's own term (Ongaro, "bug in single-server membership changes", raft-dev, 10 July 2015).
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import {
  except,
  firstNodes,
  fromMask,
  includes,
  including,
  just,
  type NodeSet,
  nodesIn,
  union,
} from "../vote-sets.ts";
import { configuration, goBy, membersOf } from "./config.ts";
import { appendToOwnLog, flush, heartbeat } from "./replication.ts";
import {
  type Configuration,
  type Ctx,
  HANDED_OVER,
  type Leadership,
  lastIndex,
  type MemberChange,
  type RaftNode,
} from "./state.ts";
import { stepDown } from "./term.ts";

/** The nodes of a set but one, in ascending order. */
export const nodesOf = (set: NodeSet, but: NodeId): NodeId[] => nodesIn(set).filter((node) => node !== but);

function begin(node: RaftNode, change: MemberChange, ctx: Ctx): void {
  const { lead } = node;
  if (lead === null || except(change.add, firstNodes(ctx.nodes)) !== 0) return;
  lead.change = change;
  addPeers(node, lead, change.add);
  proceed(node, lead, ctx);
  flush(node, ctx);
}

/** Writes the change into the log as soon as it may: when those to come have caught up (§4.2.1). */
function proceed(node: RaftNode, lead: Leadership, ctx: Ctx): void {
  const { change } = lead;
  if (change === null || node.config.next !== 0 || !ctx.rules.mayChangeMembers(node)) return;
  const { voters } = node.config;
  const group = union(except(voters, change.remove), change.add);
  for (const learner of nodesOf(except(group, voters), node.id))
    if (lead.matchIndex[learner] < node.commit) return;
  lead.change = null;
  if (group === voters || group === 0) return;
  const config = change.joint
    ? configuration(voters, group, ctx.settings)
    : configuration(group, 0, ctx.settings);
  write(node, lead, config, ctx);
}

/** A configuration holds from the moment it stands in the log (§4.1). */
function write(node: RaftNode, lead: Leadership, config: Configuration, ctx: Ctx): void {
  addPeers(node, lead, membersOf(config));
  appendToOwnLog(node, lead, { term: node.term, operation: null, config });
  goBy(node, config, lastIndex(node));
  flush(node, ctx);
}

/** §4.3: when both groups have agreed, the new one goes on alone; whoever has left goes (§4.2.2). */
function settled(node: RaftNode, lead: Leadership, ctx: Ctx): void {
  const { voters, next } = node.config;
  if (next !== 0) {
    write(node, lead, configuration(next, 0, ctx.settings), ctx);
    return;
  }
  for (const peer of lead.peers) {
    if (includes(voters, peer)) continue;
    heartbeat(node, lead, peer, ctx); // those who leave learn that they have left
  }
  lead.peers = nodesOf(union(voters, lead.change?.add ?? 0), node.id);
  if (!includes(voters, node.id)) stepDown(node, ctx);
}

function handOver(node: RaftNode, lead: Leadership, ctx: Ctx): void {
  if (lead.matchIndex[lead.transferTo] < lastIndex(node)) return;
  node.happened |= HANDED_OVER;
  // The order may come late, after this leader has taken over again: its leases are worth nothing in this term.
  lead.leaseLost = true;
  lead.leaseUntil = Number.NEGATIVE_INFINITY;
  ctx.send(lead.transferTo, { kind: "timeoutNow", term: node.term });
}

/** What an operator orders; only a leader obeys, and an order that makes no sense is ignored. */
export const commands = {
  add(node: RaftNode, server: number, ctx: Ctx): void {
    if (server < ctx.nodes) begin(node, { add: just(server), remove: 0, joint: false }, ctx);
  },
  remove(node: RaftNode, server: number, ctx: Ctx): void {
    if (server < ctx.nodes) begin(node, { add: 0, remove: just(server), joint: false }, ctx);
  },
  members(node: RaftNode, mask: number, ctx: Ctx): void {
    begin(node, { add: fromMask(mask), remove: firstNodes(ctx.nodes), joint: true }, ctx);
  },
  transfer(node: RaftNode, server: number, ctx: Ctx): void {
    const { lead } = node;
    const isMember = server < ctx.nodes && includes(membersOf(node.config), server);
    if (lead === null || !isMember || server === node.id || lead.transferTo >= 0) return;
    flush(node, ctx);
    lead.transferTo = server;
    ctx.setTimer("transfer", ctx.settings.electionTimeoutMin);
    handOver(node, lead, ctx);
  },
};

/** A node is known to hold more. */
export function matched(node: RaftNode, lead: Leadership, peer: NodeId, ctx: Ctx): void {
  if (lead.transferTo === peer) handOver(node, lead, ctx);
  proceed(node, lead, ctx);
}

/** The leader has committed more, from `before` on. */
export function committed(node: RaftNode, lead: Leadership, before: number, ctx: Ctx): void {
  const index = node.configIndex;
  if (index > before && index <= node.commit) settled(node, lead, ctx);
  if (node.lead === lead) proceed(node, lead, ctx);
}

/** It has not come to anything within a timeout: this leader goes on (§3.10). */
export function abortTransfer(node: RaftNode, ctx: Ctx): void {
  const { lead } = node;
  if (lead === null || lead.transferTo < 0) return;
  lead.transferTo = -1;
  for (const operation of node.waiting.splice(0))
    appendToOwnLog(node, lead, { term: node.term, operation, config: null });
  flush(node, ctx);
}

/** Begins to send entries to nodes it did not send to. */
function addPeers(node: RaftNode, lead: Leadership, mask: NodeSet): void {
  for (const peer of nodesOf(mask, node.id)) {
    if (lead.peers.includes(peer)) continue;
    lead.nextIndex[peer] = node.log.end;
    lead.outstanding[peer] = 0;
    lead.probing[peer] = false;
    lead.sentAt[peer] = Number.NEGATIVE_INFINITY;
    // As if all had been sent: the answer to the next heartbeat tells what is lacking.
    lead.peers = nodesOf(lead.peers.reduce(including, just(peer)), node.id);
  }
}
