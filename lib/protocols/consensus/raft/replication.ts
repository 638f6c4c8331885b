/**
 * Replication by the leader (§5.3): its log to the others, heartbeats, and what it does about those who lack something.
 *
 * What every node has stored is dropped (or, by setting, what a snapshot covers); a follower that needs more than the
 * leader has kept gets a snapshot (§7).
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import {
  type Append,
  type Appended,
  type Ctx,
  type Entry,
  type Leadership,
  lastIndex,
  NO_ENTRIES,
  type RaftNode,
  termAt,
} from "./state.ts";
import { save } from "./term.ts";

/** Clocks are read and timers set in floating point: an interval is over a little before its end. */
const ALMOST_NOTHING = 1e-9;

export function appendToOwnLog(node: RaftNode, lead: Leadership, entry: Entry): void {
  node.log.append(entry);
  lead.unsent++;
}

/** Sends every follower what it lacks, as far as the pipeline allows, then writes to the own disk (in parallel, thesis §10.2.1). */
export function flush(node: RaftNode, ctx: Ctx): void {
  const { lead, log } = node;
  if (lead === null) return;
  const { pipeline } = ctx.settings;
  const { nextIndex, outstanding, probing, peers } = lead;
  let built: Append | null = null;
  for (let i = 0; i < peers.length; i++) {
    const peer = peers[i];
    const most = probing[peer] ? 1 : pipeline || Number.POSITIVE_INFINITY;
    while (nextIndex[peer] < log.end && outstanding[peer] < most) {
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
  if (lead.unsent > 0) storeUnsent(node, lead, ctx);
  ctx.clearTimer("batch");
}

function buildAppend(node: RaftNode, lead: Leadership, peer: NodeId, ctx: Ctx): Append {
  const from = lead.nextIndex[peer];
  const { log } = node;
  // Catching up takes one message for all that is lacking: single ones would overtake each other and be refused again.
  const upTo = lead.probing[peer] ? log.end : Math.min(log.end, from + ctx.settings.batchMax);
  const entries: Entry[] = [];
  for (let index = from; index < upTo; index++) entries.push(log.get(index) as Entry);
  return appendOf(node, from - 1, entries);
}

function appendOf(node: RaftNode, previousIndex: number, entries: readonly Entry[]): Append {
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

function sendAppend(node: RaftNode, lead: Leadership, peer: NodeId, m: Append, ctx: Ctx): void {
  const upTo = m.previousIndex + m.entries.length;
  lead.nextIndex[peer] = upTo + 1;
  if (lead.probing[peer]) lead.probe[peer] = m.previousIndex;
  // A heartbeat carries nothing that the pipeline could be full of; while probing it asks like any other append.
  if (lead.probing[peer] || m.entries.length > 0) lead.outstanding[peer]++;
  lead.sentAt[peer] = ctx.localTime();
  ctx.rules.afterSending(node, peer, upTo);
  ctx.send(peer, m);
}

/** §7: the state up to the commit index instead of entries that are gone; the answer is that to an append. */
function sendSnapshot(node: RaftNode, lead: Leadership, peer: NodeId, ctx: Ctx): void {
  const index = node.commit;
  lead.nextIndex[peer] = index + 1;
  lead.probing[peer] = true;
  lead.probe[peer] = index;
  lead.outstanding[peer]++;
  lead.sentAt[peer] = ctx.localTime();
  const config = node.configIndex <= index ? node.config : node.droppedConfig;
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

/** It lives, and what is committed. */
export function heartbeat(node: RaftNode, lead: Leadership, peer: NodeId, ctx: Ctx): void {
  if (lead.nextIndex[peer] < node.log.first) sendSnapshot(node, lead, peer, ctx);
  else sendAppend(node, lead, peer, appendOf(node, lead.nextIndex[peer] - 1, NO_ENTRIES), ctx);
}

/**
 * §5.2: to each that it has sent nothing for a whole interval. Looking at the moment of the last message, not at whether there
 * was one since the last heartbeat, keeps every silence at one interval; else a new leader's first, and one after an
 * entry, would be nearly two, and a follower with a timeout between the two would stand.
 */
export function heartbeats(node: RaftNode, lead: Leadership, ctx: Ctx): number {
  const { heartbeatInterval } = ctx.settings;
  const now = ctx.localTime();
  let next = heartbeatInterval;
  for (const peer of lead.peers) {
    const left = heartbeatInterval - (now - lead.sentAt[peer]);
    if (left <= heartbeatInterval * ALMOST_NOTHING) heartbeat(node, lead, peer, ctx);
    else if (left < next) next = left;
  }
  return next;
}

/** The leader's own write counts as one of the quorum once it is durable. */
function storeUnsent(node: RaftNode, lead: Leadership, ctx: Ctx): void {
  const { log } = node;
  const entries: Entry[] = [];
  const from = log.end - lead.unsent;
  for (let index = from; index < log.end; index++) entries.push(log.get(index) as Entry);
  lead.unsent = 0;
  save(node, from, entries, ctx);
  ctx.send(node.id, { kind: "stored", term: node.term, match: lastIndex(node) });
}

/**
 * §5.3: a follower lacks what comes before. Messages under way will be refused for the same reason, so those
 * refusals count once: the leader goes back, and sends one append at a time until one succeeds.
 */
export function stepBack(lead: Leadership, peer: NodeId, m: Appended): void {
  const known = lead.matchIndex[peer];
  const expected = lead.probing[peer] ? m.previousIndex === lead.probe[peer] : m.previousIndex > known;
  if (!expected) return;
  lead.nextIndex[peer] = Math.max(known + 1, Math.min(m.match + 1, m.previousIndex));
  lead.probing[peer] = true;
  lead.outstanding[peer] = 0;
}

/**
 * A follower holds what was sent to it: one message with all that has come since, and the pipeline runs again. Under
 * load something always has; who waited for a follower that lacks nothing would never leave one append at a time.
 */
export function endProbing(node: RaftNode, lead: Leadership, peer: NodeId, ctx: Ctx): void {
  const { nextIndex } = lead;
  const lacks = nextIndex[peer] < node.log.end && lead.unsent === 0;
  if (lacks && nextIndex[peer] < node.log.first) return; // a snapshot first, which is a probe as well
  if (lacks) sendAppend(node, lead, peer, buildAppend(node, lead, peer, ctx), ctx);
  lead.probing[peer] = false;
}
