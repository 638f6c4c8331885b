/**
 * Raft membership changes on the leader: single-server changes (thesis §4.1), joint consensus (§4.3), and
 * leadership transfer (§3.10).
 *
 * A change is appended to the log only when:
 * - the new servers have caught up (§4.2.1),
 * - the previous change has committed, and
 * - the leader has committed an entry in its current term (Ongaro, "bug in single-server membership changes",
 *   raft-dev, 10 July 2015).
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import {
  except,
  firstNodes,
  fromMask,
  includes,
  including,
  type NodeSet,
  nodesIn,
  singleton,
  union,
} from "../vote-sets.ts";
import { applyConfiguration, configuration, membersOf } from "./config.ts";
import { appendToOwnLog, flush, sendHeartbeat } from "./replication.ts";
import {
  type Configuration,
  type Ctx,
  LEADERSHIP_TRANSFERRED,
  type LeaderState,
  lastIndex,
  type MemberChange,
  type RaftNode,
} from "./state.ts";
import { stepDown } from "./term.ts";

/** Returns the nodes in `set`, except `but`, in ascending order. */
export const nodesOf = (set: NodeSet, but: NodeId): NodeId[] => nodesIn(set).filter((node) => node !== but);

function beginChange(node: RaftNode, change: MemberChange, ctx: Ctx): void {
  const { lead } = node;
  if (lead === null || except(change.add, firstNodes(ctx.nodes)) !== 0) return;
  lead.change = change;
  addPeers(node, lead, change.add);
  maybeAppendChange(node, lead, ctx);
  flush(node, ctx);
}

/** Appends the pending membership change to the log, if all the conditions for it are met. */
function maybeAppendChange(node: RaftNode, lead: LeaderState, ctx: Ctx): void {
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
  appendConfiguration(node, lead, config, ctx);
}

/** Appends a configuration entry. It takes effect immediately, without waiting to commit (thesis §4.1). */
function appendConfiguration(node: RaftNode, lead: LeaderState, config: Configuration, ctx: Ctx): void {
  addPeers(node, lead, membersOf(config));
  appendToOwnLog(node, lead, { term: node.term, operation: null, config });
  applyConfiguration(node, config, lastIndex(node));
  flush(node, ctx);
}

/**
 * Continues a membership change after a configuration entry commits. If that entry was the joint
 * configuration, the leader appends the final configuration (thesis §4.3). Otherwise, the leader stops
 * replicating to removed servers. A leader that is itself removed steps down (§4.2.2).
 */
function onConfigurationCommitted(node: RaftNode, lead: LeaderState, ctx: Ctx): void {
  const { voters, next } = node.config;
  if (next !== 0) {
    appendConfiguration(node, lead, configuration(next, 0, ctx.settings), ctx);
    return;
  }
  for (const peer of lead.peers) {
    if (includes(voters, peer)) continue;
    // A final heartbeat lets the server learn that its removal has committed.
    sendHeartbeat(node, lead, peer, ctx);
  }
  lead.peers = nodesOf(union(voters, lead.change?.add ?? 0), node.id);
  if (!includes(voters, node.id)) stepDown(node, ctx);
}

/** Sends TimeoutNow to the target of a leadership transfer, once the target's log is up to date. */
function maybeSendTimeoutNow(node: RaftNode, lead: LeaderState, ctx: Ctx): void {
  if (lead.matchIndex[lead.transferTo] < lastIndex(node)) return;
  node.happened |= LEADERSHIP_TRANSFERRED;
  // TimeoutNow may be delayed until after the transfer is aborted. The delayed message could trigger an
  // election at any time, so leases are unsafe for the rest of this term.
  lead.leaseDisabled = true;
  lead.leaseUntil = Number.NEGATIVE_INFINITY;
  ctx.send(lead.transferTo, { kind: "timeoutNow", term: node.term });
}

/** Operator commands. Only the leader acts on them, and it ignores invalid ones. */
export const commands = {
  add(node: RaftNode, server: number, ctx: Ctx): void {
    if (server < ctx.nodes) beginChange(node, { add: singleton(server), remove: 0, joint: false }, ctx);
  },
  remove(node: RaftNode, server: number, ctx: Ctx): void {
    if (server < ctx.nodes) beginChange(node, { add: 0, remove: singleton(server), joint: false }, ctx);
  },
  members(node: RaftNode, mask: number, ctx: Ctx): void {
    beginChange(node, { add: fromMask(mask), remove: firstNodes(ctx.nodes), joint: true }, ctx);
  },
  transfer(node: RaftNode, server: number, ctx: Ctx): void {
    const { lead } = node;
    const isMember = server < ctx.nodes && includes(membersOf(node.config), server);
    if (lead === null || !isMember || server === node.id || lead.transferTo >= 0) return;
    flush(node, ctx);
    lead.transferTo = server;
    ctx.setTimer("transfer", ctx.settings.electionTimeoutMin);
    maybeSendTimeoutNow(node, lead, ctx);
  },
};

/** Resumes a pending leadership transfer or membership change after `peer`'s match index has advanced. */
export function onMatchAdvanced(node: RaftNode, lead: LeaderState, peer: NodeId, ctx: Ctx): void {
  if (lead.transferTo === peer) maybeSendTimeoutNow(node, lead, ctx);
  maybeAppendChange(node, lead, ctx);
}

/** Resumes a membership change after the commit index has advanced from `before`. */
export function onCommitAdvanced(node: RaftNode, lead: LeaderState, before: number, ctx: Ctx): void {
  const index = node.configIndex;
  if (index > before && index <= node.commit) onConfigurationCommitted(node, lead, ctx);
  if (node.lead === lead) maybeAppendChange(node, lead, ctx);
}

/** Aborts a leadership transfer that has timed out, and resumes serving requests (thesis §3.10). */
export function abortTransfer(node: RaftNode, ctx: Ctx): void {
  const { lead } = node;
  if (lead === null || lead.transferTo < 0) return;
  lead.transferTo = -1;
  for (const operation of node.waiting.splice(0))
    appendToOwnLog(node, lead, { term: node.term, operation, config: null });
  flush(node, ctx);
}

/** Starts replicating to the nodes in `mask` that are not yet peers. */
function addPeers(node: RaftNode, lead: LeaderState, mask: NodeSet): void {
  for (const peer of nodesOf(mask, node.id)) {
    if (lead.peers.includes(peer)) continue;
    lead.nextIndex[peer] = node.log.end;
    lead.outstanding[peer] = 0;
    lead.probing[peer] = false;
    lead.sentAt[peer] = Number.NEGATIVE_INFINITY;
    // Assume that the peer is up to date. Its reply to the next heartbeat will show which entries it lacks.
    lead.peers = nodesOf(lead.peers.reduce(including, singleton(peer)), node.id);
  }
}
