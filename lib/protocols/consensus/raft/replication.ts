/**
 * Raft log replication on the leader (§5.3): AppendEntries, pipelining, heartbeats, and follower catch-up.
 *
 * The leader drops entries once every node has stored them or, with `snapshotAfter`, once a snapshot covers
 * them. A follower that needs a dropped entry gets a snapshot instead (§7).
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { defer, expectReply, nearestQuorum } from "../thrifty.ts";
import { includes, type NodeSet, singleton } from "../vote-sets.ts";
import {
  type AppendEntries,
  type AppendEntriesReply,
  bytesOf,
  type Ctx,
  configUpTo,
  type Entry,
  type LeaderState,
  NO_ENTRIES,
  type RaftNode,
  termAt,
} from "./state.ts";
import { save } from "./term.ts";

/** Relative tolerance for floating-point rounding, which can make a timer fire slightly early. */
const TIMER_TOLERANCE = 1e-9;

export function appendToOwnLog(node: RaftNode, lead: LeaderState, entry: Entry): void {
  node.log.append(entry);
  lead.unsent++;
}

/**
 * Sends each follower its missing entries, up to the pipeline limit, and then persists the new entries.
 * Sending first lets the leader's disk write overlap with replication (thesis §10.2.1). Entries that every pipeline
 * holds back also wait with their write, so that one batch is one record.
 */
export function flush(node: RaftNode, ctx: Ctx): void {
  const { lead, log } = node;
  if (lead === null) return;
  const { pipeline } = ctx.settings;
  const { nextIndex, outstanding, probing, peers } = lead;
  const quorum = thriftyQuorum(node, lead, ctx);
  let built: AppendEntries | null = null;
  for (let i = 0; i < peers.length; i++) {
    const peer = peers[i];
    if (quorum !== null && !probing[peer] && !includes(quorum, peer)) continue;
    const maxInFlight = probing[peer] ? 1 : pipeline || Number.POSITIVE_INFINITY;
    while (nextIndex[peer] < log.end && outstanding[peer] < maxInFlight) {
      if (nextIndex[peer] < log.first) {
        sendSnapshot(node, lead, peer, ctx);
        break;
      }
      if (probing[peer] || built === null || built.previousIndex !== nextIndex[peer] - 1)
        built = buildAppend(node, lead, peer, ctx);
      sendAppend(node, lead, peer, built, ctx);
      if (probing[peer]) built = null;
    }
  }
  const end = pipeline === 0 ? log.end : sentEnd(node, lead, ctx);
  if (end > log.end - lead.unsent) storeUnsent(node, lead, end, ctx);
  lead.awaitsPipeline = lead.unsent > 0;
  ctx.clearTimer("batch");
}

/** Returns the index after the last entry that was sent to any peer. A leader that is a quorum by itself waits for none. */
const sentEnd = ({ id, config, log }: RaftNode, { peers, nextIndex }: LeaderState, ctx: Ctx): number =>
  ctx.rules.isQuorum(config, singleton(id), ctx)
    ? log.end
    : peers.reduce((end, peer) => Math.max(end, nextIndex[peer]), 0);

/**
 * Returns the nodes that a thrifty leader contacts at once. Returns null if the leader contacts all peers,
 * as it also does while the membership or the leadership changes.
 */
export function thriftyQuorum({ config }: RaftNode, lead: LeaderState, ctx: Ctx): NodeSet | null {
  if (lead.thrift === null || config.next !== 0 || lead.change !== null || lead.transferTo >= 0) return null;
  return nearestQuorum(lead.thrift, config.voters, config.quorum, ctx);
}

/** Sends each peer outside a thrifty quorum its missing entries below `end`, in one message. */
export function sendDeferred(node: RaftNode, lead: LeaderState, end: number, ctx: Ctx): void {
  const quorum = thriftyQuorum(node, lead, ctx);
  if (quorum === null) return;
  for (const peer of lead.peers) if (!includes(quorum, peer)) sendInBulk(node, lead, peer, end, ctx);
}

/** Sends a peer its missing entries below `end`. Returns false if there are none, or if it needs repair. */
function sendInBulk(node: RaftNode, lead: LeaderState, peer: NodeId, end: number, ctx: Ctx): boolean {
  const from = lead.nextIndex[peer];
  if (lead.probing[peer] || from < node.log.first || from >= end) return false;
  const entries = Array.from({ length: end - from }, (_, i) => node.log.get(from + i) as Entry);
  sendAppend(node, lead, peer, appendRequest(node, from - 1, entries), ctx);
  return true;
}

function buildAppend(node: RaftNode, lead: LeaderState, peer: NodeId, ctx: Ctx): AppendEntries {
  const from = lead.nextIndex[peer];
  const { log } = node;
  // While the leader probes for the point where the logs match, send all missing entries in one message.
  // Separate messages could be reordered and rejected again.
  const upTo = lead.probing[peer] ? log.end : Math.min(log.end, from + ctx.settings.batchMax);
  const entries: Entry[] = [];
  for (let index = from; index < upTo; index++) entries.push(log.get(index) as Entry);
  return appendRequest(node, from - 1, entries);
}

function appendRequest(node: RaftNode, previousIndex: number, entries: readonly Entry[]): AppendEntries {
  return {
    kind: "append",
    term: node.term,
    previousIndex,
    previousTerm: termAt(node, previousIndex),
    entries,
    commit: node.commit,
    held: node.held,
  };
}

function sendAppend(node: RaftNode, lead: LeaderState, peer: NodeId, m: AppendEntries, ctx: Ctx): void {
  const upTo = m.previousIndex + m.entries.length;
  lead.nextIndex[peer] = upTo + 1;
  if (lead.probing[peer]) lead.probe[peer] = m.previousIndex;
  // A heartbeat does not take a pipeline slot, unless it serves as a probe.
  if (lead.probing[peer] || m.entries.length > 0) lead.outstanding[peer]++;
  lead.sentAt[peer] = ctx.localTime();
  expectReply(lead.thrift, peer, ctx);
  ctx.rules.afterSending(node, peer, upTo);
  ctx.send(peer, m);
}

/**
 * Sends a snapshot as of the commit index to a follower that needs dropped entries (§7). The follower replies
 * as it would to AppendEntries.
 */
function sendSnapshot(node: RaftNode, lead: LeaderState, peer: NodeId, ctx: Ctx): void {
  const index = node.commit;
  lead.nextIndex[peer] = index + 1;
  lead.probing[peer] = true;
  lead.probe[peer] = index;
  lead.outstanding[peer]++;
  lead.sentAt[peer] = ctx.localTime();
  const config = node.configIndex <= index ? node.config : configUpTo(node, index).config;
  const machine = node.machine.copy();
  ctx.send(peer, {
    kind: "installSnapshot",
    term: node.term,
    index,
    lastTerm: termAt(node, index),
    config,
    machine,
  });
}

/** Sends an empty AppendEntries with the commit index, or a snapshot if the peer needs dropped entries. */
export function sendHeartbeat(node: RaftNode, lead: LeaderState, peer: NodeId, ctx: Ctx): void {
  // A thrifty leader sends the entries that it has deferred in place of a heartbeat.
  if (lead.thrift !== null && sendInBulk(node, lead, peer, node.log.end - lead.unsent, ctx)) return;
  if (lead.nextIndex[peer] < node.log.first) sendSnapshot(node, lead, peer, ctx);
  else sendAppend(node, lead, peer, appendRequest(node, lead.nextIndex[peer] - 1, NO_ENTRIES), ctx);
}

/**
 * Announces a commit with an empty AppendEntries. Sends nothing if an open batch will carry the commit index, and skips
 * the peers that need repair.
 */
export function sendCommitIndex(node: RaftNode, lead: LeaderState, ctx: Ctx): void {
  if (lead.unsent > 0) return;
  const quorum = thriftyQuorum(node, lead, ctx);
  for (const peer of lead.peers) {
    const next = lead.nextIndex[peer];
    // A message to a peer outside a thrifty quorum would postpone the heartbeat that carries its entries.
    if (lead.probing[peer] || next < node.log.first || (quorum !== null && !includes(quorum, peer))) continue;
    sendAppend(node, lead, peer, appendRequest(node, next - 1, NO_ENTRIES), ctx);
  }
}

/**
 * Sends a heartbeat to each peer that has been sent nothing for a full interval (§5.2). Returns the seconds
 * until the next heartbeat is due.
 *
 * Tracking the last send time per peer limits every gap to one interval. Skipping a periodic heartbeat after
 * any recent message would allow gaps of almost two intervals, which could trigger a needless election.
 * A short first period sets the phase of the heartbeats, so it ends with one to every peer.
 */
export function sendDueHeartbeats(node: RaftNode, lead: LeaderState, ctx: Ctx): number {
  const { heartbeatInterval } = ctx.settings;
  const now = ctx.localTime();
  const isEarly = now - lead.electedAt < heartbeatInterval * (1 - TIMER_TOLERANCE);
  lead.electedAt = Number.NEGATIVE_INFINITY;
  let next = heartbeatInterval;
  for (const peer of lead.peers) {
    const left = isEarly ? 0 : heartbeatInterval - (now - lead.sentAt[peer]);
    if (left <= heartbeatInterval * TIMER_TOLERANCE) sendHeartbeat(node, lead, peer, ctx);
    else if (left < next) next = left;
  }
  return next;
}

/**
 * Persists the leader's new entries below `end`. The leader's own copy counts toward the quorum only once the copy is
 * durable.
 */
function storeUnsent(node: RaftNode, lead: LeaderState, end: number, ctx: Ctx): void {
  const { log } = node;
  const entries: Entry[] = [];
  const from = log.end - lead.unsent;
  for (let index = from; index < end; index++) entries.push(log.get(index) as Entry);
  lead.unsent = log.end - end;
  if (lead.thrift !== null && defer(lead.thrift, bytesOf(entries))) sendDeferred(node, lead, end, ctx);
  save(node, from, entries, ctx);
  ctx.send(node.id, { kind: "stored", term: node.term, match: end - 1 });
}

/**
 * Handles a rejected AppendEntries (§5.3) by lowering `nextIndex` and probing, one message at a time, until
 * the logs match. Other messages in flight will be rejected for the same reason, so their rejections are
 * ignored.
 */
export function backtrack(lead: LeaderState, peer: NodeId, m: AppendEntriesReply): void {
  const known = lead.matchIndex[peer];
  const expected = lead.probing[peer] ? m.previousIndex === lead.probe[peer] : m.previousIndex > known;
  if (!expected) return;
  lead.nextIndex[peer] = Math.max(known + 1, Math.min(m.match + 1, m.previousIndex));
  lead.probing[peer] = true;
  lead.outstanding[peer] = 0;
}

/**
 * Resumes pipelining once the follower has accepted a probe. First sends all newer entries in one message.
 * The leader does not wait for the follower to catch up fully, because under load that never happens and
 * probing would never end.
 */
export function endProbing(node: RaftNode, lead: LeaderState, peer: NodeId, ctx: Ctx): void {
  const { nextIndex } = lead;
  const lacks = nextIndex[peer] < node.log.end && lead.unsent === 0;
  // The follower needs a snapshot first, which also acts as a probe.
  if (lacks && nextIndex[peer] < node.log.first) return;
  if (lacks) sendAppend(node, lead, peer, buildAppend(node, lead, peer, ctx), ctx);
  lead.probing[peer] = false;
}
