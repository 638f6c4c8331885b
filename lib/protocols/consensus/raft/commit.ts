/**
 * Raft log commitment (Raft paper §5.3, §5.4.2). Followers handle AppendEntries, the leader counts their
 * acknowledgments, and every node applies the committed entries to its state machine.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { commitsAreFree, piggybacks, repeatsValue } from "../commit-messages.ts";
import { commitFor, noteReply } from "../thrifty.ts";
import { including, nodesAtLeast } from "../vote-sets.ts";
import { refreshConfiguration } from "./config.ts";
import { releaseReads, replyToClient } from "./forwarding.ts";
import { onCommitAdvanced, onMatchAdvanced } from "./membership.ts";
import { resumeReads } from "./reads.ts";
import { backtrack, endProbing, flush, sendCommitIndex, thriftyQuorum } from "./replication.ts";
import {
  type AppendEntries,
  type AppendEntriesReply,
  bytesOf,
  type Commit,
  type Ctx,
  dropUpTo,
  type Entry,
  type LeaderState,
  lastIndex,
  NO_ENTRIES,
  type RaftNode,
  REPEATED,
  type ReadIndex,
  termAt,
} from "./state.ts";
import { follow, observeTerm, save } from "./term.ts";

/**
 * Exclusive upper bound on operation IDs. The bound allows an entry's term and operation ID to be packed into
 * one number, which the checker compares across nodes.
 */
const OPERATION_ID_LIMIT = 2 ** 32;

/**
 * Advances the commit index to the last entry of the current term that a quorum has stored. Entries of
 * earlier terms commit only indirectly (§5.3, §5.4.2).
 */
function advanceCommit(node: RaftNode, lead: LeaderState, ctx: Ctx): void {
  const { matchIndex } = lead;
  const before = node.commit;
  let commit = before;
  const { syncCommit, durableReplies } = ctx.settings;
  const end = syncCommit || durableReplies ? matchIndex[node.id] + 1 : node.log.end;
  for (let index = before + 1; index < end; index++) {
    if (!ctx.rules.isQuorum(node.config, nodesAtLeast(matchIndex, index), ctx)) break;
    if (ctx.rules.mayCommit(node, index)) commit = index;
  }
  if (commit === before) return;
  applyUpTo(node, commit, ctx);
  releaseReads(node, ctx);
  if (!commitsAreFree(ctx.settings)) {
    let valueBytes = 0;
    if (repeatsValue(ctx.settings))
      for (let index = before + 1; index <= commit; index++)
        valueBytes += bytesOf([node.log.get(index) as Entry]);
    ctx.send(node.id, { kind: "commitNotice", term: node.term, index: commit, valueBytes });
  }
  resumeReads(node, lead, ctx);
  onCommitAdvanced(node, lead, before, ctx);
}

/** Syncs and announces the leader's own commit, or applies an announced one. */
export function handleCommit(node: RaftNode, m: Commit, from: NodeId, ctx: Ctx): void {
  if (from === node.id) {
    if (ctx.settings.syncCommit) ctx.persist(ctx.rules.record(node, 0, NO_ENTRIES));
    if (piggybacks(ctx.settings) || node.lead === null) return;
    if (ctx.settings.commitMessages === "acknowledged") sendCommitIndex(node, node.lead, ctx);
    else sendCommitNotices(node, node.lead, m, ctx);
  } else {
    applyAnnounced(node, m, ctx);
    releaseReads(node, ctx);
  }
}

function sendCommitNotices(node: RaftNode, lead: LeaderState, m: Commit, ctx: Ctx): void {
  const quorum = m.valueBytes > 0 ? thriftyQuorum(node, lead, ctx) : null;
  for (const peer of lead.peers) ctx.send(peer, commitFor(m, peer, quorum));
}

/** Applies the log through a committed entry, if this follower has it. Log Matching (§5.3) covers the earlier entries. */
function applyAnnounced(node: RaftNode, { index, term }: Commit | ReadIndex, ctx: Ctx): void {
  if (node.lead !== null || termAt(node, index) !== term) return;
  const writes = applyUpTo(node, index, ctx);
  ctx.execute(writes);
}

/** Serves a forwarded read as soon as this node has applied the leader's commit index. */
export function handleReadIndex(node: RaftNode, m: ReadIndex, _from: NodeId, ctx: Ctx): void {
  applyAnnounced(node, m, ctx);
  node.heldReads.push(m);
  releaseReads(node, ctx);
}

/**
 * Commits and applies all entries through index `upTo`, and schedules log compaction when it is due.
 *
 * @returns the number of writes whose CPU time a follower must still spend. Its acknowledgment does not wait for them.
 */
function applyUpTo(node: RaftNode, upTo: number, ctx: Ctx): number {
  const { snapshotAfter } = ctx.settings;
  let writes = 0;
  while (node.commit < upTo) {
    const entry = node.log.get(node.commit + 1) as Entry;
    node.commit++;
    const { operation } = entry;
    ctx.claim(
      "committed",
      node.commit,
      entry.term * OPERATION_ID_LIMIT + (operation === null ? 0 : operation.id + 1),
    );
    if (operation === null) continue;
    if (operation.kind === "write") {
      if (node.lead === null) writes++;
      else ctx.execute(1);
    }
    const outcomeKnown = operation.kind !== "write" || applyWrite(node, operation, ctx);
    // Only the leader that appended the entry replies to the client.
    if (!outcomeKnown || node.lead === null || entry.term !== node.term) continue;
    replyToClient(node, operation, ctx);
  }
  if (snapshotAfter > 0 && node.commit - node.log.first + 1 >= snapshotAfter)
    ctx.send(node.id, { kind: "compact" });
  return writes;
}

/**
 * Applies a write, unless client sessions show that it is a duplicate (thesis §6.3). Returns false if the
 * session has expired, in which case the outcome is unknown and the client gets no reply.
 */
function applyWrite(node: RaftNode, operation: Operation, ctx: Ctx): boolean {
  const { machine } = node;
  if (ctx.settings.sessions) {
    if (ctx.rules.isRepeated(machine, operation)) {
      node.happened |= REPEATED;
      return machine.applied.has(operation.id);
    }
    machine.applied.add(operation.id);
  }
  machine.write(operation);
  return true;
}

/**
 * Records that `peer` has stored the log through index `match`, and advances the commit index if possible.
 * Without snapshots, also drops the entries that every node has stored.
 */
export function updateMatchIndex(
  node: RaftNode,
  lead: LeaderState,
  peer: NodeId,
  match: number,
  ctx: Ctx,
): void {
  const { matchIndex } = lead;
  const known = matchIndex[peer];
  matchIndex[peer] = ctx.rules.newMatch(known, match);
  if (match <= known) return;
  if (match > node.commit) advanceCommit(node, lead, ctx);
  if (node.lead !== lead) return; // The leader committed its own removal and stepped down.
  if (lead.change !== null || lead.transferTo >= 0) onMatchAdvanced(node, lead, peer, ctx);
  if (ctx.settings.snapshotAfter > 0) return;
  let held = match;
  for (let other = 0; other < matchIndex.length && held > node.held; other++)
    if (matchIndex[other] < held) held = matchIndex[other];
  if (held > node.held) {
    node.held = held;
    dropUpTo(node, held);
  }
}

/** Handles an AppendEntries request (Raft paper, Figure 2). */
export function handleAppend(node: RaftNode, m: AppendEntries, from: NodeId, ctx: Ctx): void {
  observeTerm(node, m.term, ctx);
  if (ctx.rules.isFromStaleLeader(node, m.term)) {
    save(node, 0, NO_ENTRIES, ctx);
    ctx.send(from, appendReply(node, false, 0, m.previousIndex));
    return;
  }
  follow(node, from, ctx);
  const last = lastIndex(node);
  if (m.previousIndex > last || !ctx.rules.matchesPrevious(node, m)) {
    save(node, 0, NO_ENTRIES, ctx);
    ctx.send(from, appendReply(node, false, Math.min(m.previousIndex - 1, last), m.previousIndex));
    return;
  }
  const changed = ctx.rules.takeEntries(node, m);
  if (changed > 0) {
    refreshConfiguration(node, changed);
    node.stored = Math.min(node.stored, changed - 1);
  }
  const match = ctx.rules.acknowledged(node, m);
  const writes = applyUpTo(node, Math.min(ctx.rules.commitOfFollower(node, m), lastIndex(node)), ctx);
  if (m.held >= node.log.first) dropUpTo(node, m.held);
  const entries = changed === 0 ? NO_ENTRIES : newEntries(node, m, changed);
  ctx.rules.saveAndAnswer(
    save,
    node,
    changed,
    entries,
    from,
    appendReply(node, true, match, m.previousIndex),
    ctx,
  );
  if (ctx.settings.durableReplies && match > node.stored)
    ctx.send(node.id, { kind: "stored", term: node.term, match });
  ctx.execute(writes);
  releaseReads(node, ctx);
}

/** Handles a follower's reply to AppendEntries or InstallSnapshot. */
export function handleAppendReply(node: RaftNode, m: AppendEntriesReply, from: NodeId, ctx: Ctx): void {
  if (ctx.rules.isOverBy(node, m.term)) observeTerm(node, m.term, ctx);
  const { lead } = node;
  if (lead === null || !ctx.rules.isAnswerTo(node, m)) return;
  lead.heard = including(lead.heard, from);
  noteReply(lead.thrift, from);
  if (m.success) {
    const tookSlot = lead.probing[from] || m.match > m.previousIndex;
    if (tookSlot && lead.outstanding[from] > 0) lead.outstanding[from]--;
    // The follower has everything sent so far, so stop waiting for any replies that were lost.
    if (m.match >= lead.nextIndex[from] - 1) lead.outstanding[from] = 0;
    const probeSucceeded = lead.probing[from] && m.match >= lead.nextIndex[from] - 1;
    updateMatchIndex(node, lead, from, m.match, ctx);
    // A reordered rejection may have moved `nextIndex` back to an entry that the follower already has.
    if (lead.nextIndex[from] <= lead.matchIndex[from]) lead.nextIndex[from] = lead.matchIndex[from] + 1;
    if (probeSucceeded && node.lead === lead) endProbing(node, lead, from, ctx);
  } else {
    backtrack(lead, from, m);
  }
  // The batch timer will flush.
  const isBatching = lead.unsent > 0 && ctx.settings.batchMax > 1 && !lead.awaitsPipeline;
  if (lead.nextIndex[from] < node.log.end && !isBatching) flush(node, ctx);
}

function appendReply(
  node: RaftNode,
  success: boolean,
  match: number,
  previousIndex: number,
): AppendEntriesReply {
  return { kind: "appended", term: node.term, success, match, previousIndex };
}

/**
 * Returns the entries of the AppendEntries message `m` from log index `changed` on. Usually, these are all of
 * the message's entries.
 */
const newEntries = (_node: RaftNode, m: AppendEntries, changed: number): readonly Entry[] =>
  changed === m.previousIndex + 1 ? m.entries : m.entries.slice(changed - m.previousIndex - 1);
