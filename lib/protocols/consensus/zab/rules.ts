/**
 * Zab's safety-critical decisions, one function each. Each mutant in `zab.mutants.ts` replaces one of them.
 *
 * Steps are numbered as in Junqueira, Reed & Serafini, DSN 2011, §V-A: f.1.2 is the follower's second step in
 * phase 1, and l.1.2 is the leader's.
 */
import type { Operation } from "../../../simulation/protocol.ts";
import { countVotes } from "../vote-sets.ts";
import {
  apply,
  type Ctx,
  compareHistories,
  epochAt,
  type Recency,
  type Settings,
  suffixFrom,
  type Txn,
  type ZabNode,
  type ZabRecord,
} from "./state.ts";

export interface ZabRules {
  /** A follower promises an epoch only if it is higher than all earlier promises (step f.1.2). */
  mayPromise(node: ZabNode, epoch: number): boolean;
  savePromise(node: ZabNode, ctx: Ctx): void;
  /** Returns whether a follower's history is newer than the newest history reported so far (step l.1.2). */
  isNewer(follower: Recency, best: Recency): boolean;
  /**
   * Replaces the node's history with the leader's (step f.2.1). Returns the first changed index, or -1 if
   * none changed.
   */
  takeHistory(node: ZabNode, epoch: number, from: number, txns: readonly Txn[]): number;
  /** Persists the history and its epoch atomically. */
  saveHistory(node: ZabNode, from: number, ctx: Ctx): void;
  saveTxn(node: ZabNode, index: number, ctx: Ctx): void;
  /** Returns whether a quorum has the leader's history, so that broadcast can begin (step l.2.2). */
  isSynchronised(node: ZabNode, settings: Settings): boolean;
  /**
   * A follower accepts proposals only from the leader that it has synchronized with, and without gaps (step
   * f.3.1).
   */
  mayTake(node: ZabNode, epoch: number): boolean;
  isNext(node: ZabNode, index: number): boolean;
  /**
   * Returns whether the node may act on a commit message from `epoch`. The node may do so only if it has
   * adopted the history of that epoch's leader.
   */
  mayDeliver(node: ZabNode, epoch: number): boolean;
  quorum(settings: Settings): number;
  /**
   * Returns whether this server has applied everything that the client has seen (ZooKeeper, ATC 2010, §4.4).
   */
  isFarEnough(node: ZabNode, read: Operation): boolean;
  /** Returns the number of servers that must confirm the leader before a sync read is served. */
  confirmationsNeeded(settings: Settings): number;
  apply(node: ZabNode, txn: Txn): void;
}

function save(node: ZabNode, from: number, ctx: Ctx): void {
  const { promised, current, held } = node;
  const txns = from < 0 ? [] : suffixFrom(node, from).txns;
  ctx.persist({ promised, current, held, from, txns } satisfies ZabRecord);
}

export const zabRules: ZabRules = {
  mayPromise: (node, epoch) => epoch > node.promised,
  savePromise: (node, ctx) => save(node, -1, ctx),
  isNewer: (follower, best) => compareHistories(follower, best) > 0,
  takeHistory(node, epoch, from, txns) {
    const { log } = node;
    let changed = -1;
    txns.forEach((txn, i) => {
      const index = from + i;
      // The same zxid means the same transaction.
      if (index < log.first || epochAt(node, index) === txn.epoch) return;
      if (changed < 0) changed = index;
      log.truncateFrom(index);
      log.append(txn);
    });
    const end = from + txns.length;
    // A delayed duplicate must not truncate proposals that the same leader has sent since.
    if (node.current === epoch || log.end <= end) return changed;
    log.truncateFrom(end);
    node.truncations++;
    return changed < 0 ? end : changed;
  },
  saveHistory: save,
  saveTxn: (node, index, ctx) => save(node, index, ctx),
  isSynchronised: (node, settings) => countVotes(node.answers) >= settings.quorum,
  mayTake: (node, epoch) => epoch === node.promised && epoch === node.current,
  isNext: (node, index) => index === node.log.end,
  mayDeliver: (node, epoch) => epoch === node.current,
  quorum: (settings) => settings.quorum,
  isFarEnough: (node, read) => node.delivered >= (read.seen ?? 0),
  confirmationsNeeded: (settings) => settings.quorum,
  apply,
};
