/**
 * Percolator's timestamp oracle. It issues increasing timestamps from a durably reserved range (Peng & Dabek,
 * OSDI 2010, §2.3).
 *
 * In serializable mode, it also certifies commits. Every snapshot isolation anomaly involves a pivot, a
 * transaction with both an incoming and an outgoing rw-antidependency (Cahill, Röhm & Fekete, SIGMOD 2008,
 * §3). The oracle tracks both flags because it sees every commit.
 */
import type { NodeId } from "../../simulation/protocol.ts";
import {
  type ConflictFlags,
  type Ctx,
  type MessageOf,
  type PercolatorNode,
  WINDOW,
} from "./percolator/state.ts";
import { previousAttempt } from "./restarts.ts";

/** Number of timestamps reserved per disk write. */
const RANGE = 1e5;

function nextTimestamp(node: PercolatorNode, ctx: Ctx): number {
  node.clock++;
  if (node.clock > node.log.ceiling) {
    const upTo = node.clock + RANGE;
    node.log.ceiling = upTo;
    ctx.persist({ what: "ceiling", upTo });
    ctx.send(ctx.self, { kind: "reserved", upTo });
  } else if (node.clock > node.reserved) ctx.barrier();
  return node.clock;
}

/**
 * Marks a reserved range of timestamps as durable, so that the oracle can issue them without waiting for the
 * disk.
 */
export function reserved(node: PercolatorNode, { upTo }: MessageOf<"reserved">): void {
  node.reserved = upTo;
}

export function begin(node: PercolatorNode, { attempt }: MessageOf<"begin">, from: NodeId, ctx: Ctx): void {
  const start = ctx.rules.start(nextTimestamp(node, ctx));
  ctx.send(from, { kind: "begun", attempt, start, oldest: oldestActiveStart(node, attempt, start) });
}

/**
 * Registers a transaction attempt, and returns the start timestamp of the oldest attempt that may still be
 * running. An attempt counts as finished once it is retried or is older than `WINDOW`.
 */
function oldestActiveStart({ active, clock }: PercolatorNode, attempt: number, start: number): number {
  active.delete(previousAttempt(attempt));
  // If this request is a duplicate, the client may be using the timestamp from the first reply, so keep that
  // earlier timestamp.
  if (!active.has(attempt)) active.set(attempt, start);
  for (const [other, began] of active) {
    if (began > clock - WINDOW) return began;
    active.delete(other);
  }
  return start;
}

function flagsOf(node: PercolatorNode, attempt: number): ConflictFlags {
  const known = node.known.get(attempt) ?? { at: 0, readBefore: false, readOld: false };
  node.known.set(attempt, known);
  return known;
}

export function order(node: PercolatorNode, m: MessageOf<"order">, from: NodeId, ctx: Ctx): void {
  const { attempt, start, readers, newer } = m;
  node.active.delete(attempt);
  const before = node.known.get(attempt);
  if (before !== undefined && before.at > 0) {
    ctx.send(from, { kind: "ordered", attempt, at: before.at });
    return;
  }
  if (ctx.settings.isolation === "serializable") {
    const own = flagsOf(node, attempt);
    // Readers that committed before this transaction began are not concurrent with it.
    const concurrentReaders = readers
      .map((other) => flagsOf(node, other))
      .filter(({ at }) => at === 0 || at > start);
    const after = newer.map((other) => flagsOf(node, other));
    const marked = {
      ...own,
      readBefore: own.readBefore || concurrentReaders.length > 0,
      readOld: own.readOld || after.length > 0,
    };
    if (!hasCompleteConflicts(node, m) || ctx.rules.isDangerous(marked, concurrentReaders, after)) {
      ctx.send(from, { kind: "ordered", attempt, at: 0 });
      return;
    }
    for (const reader of concurrentReaders) reader.readOld = true;
    for (const writer of after) writer.readBefore = true;
    Object.assign(own, marked);
  }
  const at = nextTimestamp(node, ctx);
  const known = flagsOf(node, attempt);
  known.at = at;
  pruneFlags(node);
  ctx.send(from, { kind: "ordered", attempt, at });
}

/**
 * Returns whether the oracle's record of the transaction's conflicts is complete. The record is incomplete if
 * the transaction is older than `WINDOW`. The record is also incomplete if the oracle, or a server that the
 * transaction used, has restarted since the transaction began.
 */
function hasCompleteConflicts(node: PercolatorNode, { start, lives }: MessageOf<"order">): boolean {
  let remembered = start > node.floor && start > node.clock - WINDOW;
  for (const [server, life] of lives) {
    const known = node.lives.get(server);
    if (known === undefined || life > known.life)
      node.lives.set(server, { life, since: known === undefined ? 0 : node.clock });
    else if (life < known.life) remembered = false;
    if (start <= (node.lives.get(server)?.since ?? 0)) remembered = false;
  }
  return remembered;
}

/**
 * Discards the conflict flags of transactions that are too old to overlap with any transaction that can still
 * commit.
 */
function pruneFlags({ known, clock }: PercolatorNode): void {
  for (const [attempt, { at }] of known) {
    if (known.size <= 2 * WINDOW || (at > 0 && at > clock - 2 * WINDOW)) return;
    known.delete(attempt);
  }
}
