/** Raft snapshots and log compaction (§7, thesis §5). */
import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import type { NodeId } from "../../../simulation/protocol.ts";
import { applyConfiguration } from "./config.ts";
import { releaseReads } from "./forwarding.ts";
import {
  type Ctx,
  dropUpTo,
  type Entry,
  INSTALLED,
  type InstallSnapshot,
  lastIndex,
  NO_ENTRIES,
  type RaftNode,
  termAt,
} from "./state.ts";
import { follow, observeTerm, save } from "./term.ts";

/**
 * Replaces the node's state with the leader's snapshot. If the log contains the snapshot's last entry, the
 * entries after it are kept (§7, InstallSnapshot steps 6 to 8).
 */
function restoreSnapshot(node: RaftNode, m: InstallSnapshot, ctx: Ctx): void {
  const hasLastEntry = lastIndex(node) >= m.index && termAt(node, m.index) === m.lastTerm;
  if (hasLastEntry) node.log.dropBefore(m.index + 1);
  else node.log = new SlidingLog<Entry>(m.index + 1);
  node.machine = m.machine.copy(); // Copy, because messages are immutable.
  node.commit = m.index;
  node.droppedTerm = m.lastTerm;
  node.droppedConfig = m.config;
  const { voters, next } = m.config;
  const isInitialConfig = node.configIndex === 0 && voters === node.config.voters && next === 0;
  if (!isInitialConfig && (!hasLastEntry || node.configIndex <= m.index))
    applyConfiguration(node, m.config, m.index);
  node.happened |= INSTALLED;
  node.savedTerm = node.term;
  node.savedVote = node.votedFor;
  ctx.persist({ ...ctx.rules.record(node, hasLastEntry ? 0 : m.index + 1, []), snapshot: m });
}

/**
 * Writes a local snapshot and compacts the log. Keeps the last `snapshotAfter / 2` applied entries, so that a
 * slightly lagging follower can catch up without a snapshot.
 */
export function compact(node: RaftNode, ctx: Ctx): void {
  const { snapshotAfter } = ctx.settings;
  if (node.commit - node.log.first + 1 < snapshotAfter) return;
  dropUpTo(node, node.commit - (snapshotAfter >> 1));
  ctx.persist({ ...ctx.rules.record(node, 0, []), stateBytes: node.machine.bytes });
}

export function handleInstallSnapshot(node: RaftNode, m: InstallSnapshot, from: NodeId, ctx: Ctx): void {
  observeTerm(node, m.term, ctx);
  const stale = ctx.rules.isFromStaleLeader(node, m.term);
  if (!stale) {
    follow(node, from, ctx);
    if (m.index > node.commit) restoreSnapshot(node, m, ctx);
  }
  save(node, 0, NO_ENTRIES, ctx);
  const match = stale ? 0 : m.index;
  const answer = { kind: "appended", term: node.term, success: !stale, match } as const;
  ctx.send(from, { previousIndex: m.index, ...answer });
  releaseReads(node, ctx);
}
