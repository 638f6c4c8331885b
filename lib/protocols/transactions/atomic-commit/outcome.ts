/** Applies a transaction's outcome at a participant, and tracks the time spent in doubt. */
import type { CountedAt, Counts } from "../../../simulation/custom-metrics.ts";
import type { NodeId } from "../../../simulation/protocol.ts";
import { waitsSince } from "../../overdue.ts";
import { type CommitNode, type Ctx, type Doubt, type MessageOf, write } from "./state.ts";

export const isSettled = ({ log }: CommitNode, transaction: number): boolean =>
  log.committed.mayHave(transaction) || log.aborted.mayHave(transaction);

/** Applies and logs an outcome that is final even if this node crashes before the record is durable. */
export function settle(node: CommitNode, transaction: number, commits: boolean, ctx: Ctx): void {
  ctx.claim("outcome", transaction, commits ? 1 : 0);
  endDoubt(node, transaction, commits, ctx);
  replyToClient(node, transaction, commits, ctx);
  const what = commits ? "committed" : "aborted";
  write(node, { what, transaction }, ctx.rules.isForced(ctx.settings.variant, what), ctx);
}

/**
 * Decides an outcome unilaterally, usually before voting. The outcome is announced only once it is durable.
 */
export function settleAlone(node: CommitNode, transaction: number, commits: boolean, ctx: Ctx): void {
  endDoubt(node, transaction, commits, ctx);
  const forced = ctx.rules.isForced(ctx.settings.variant, "alone");
  write(node, { what: commits ? "committed" : "aborted", transaction }, forced, ctx);
  ctx.send(ctx.self, { kind: "settledAlone", transaction, commits });
}

export function settledAlone(node: CommitNode, m: MessageOf<"settledAlone">, _from: NodeId, ctx: Ctx): void {
  ctx.claim("outcome", m.transaction, m.commits ? 1 : 0);
  replyToClient(node, m.transaction, m.commits, ctx);
}

function endDoubt(node: CommitNode, transaction: number, commits: boolean, ctx: Ctx): void {
  const doubt = node.doubts.get(transaction);
  node.doubts.delete(transaction);
  if (doubt === undefined || doubt.status === "begun") {
    if (commits) node.unprepared++;
    return;
  }
  const seconds = ctx.localTime() - doubt.since;
  node.resolved++;
  node.secondsInDoubt += seconds;
  if (!isBlocked(doubt)) return;
  node.blocked++;
  node.secondsBlocked += seconds;
}

/** Returns whether a participant that voted yes has inquired about the outcome at least twice. */
const isBlocked = ({ status, asked }: Doubt): boolean => status !== "begun" && asked >= 2;

/** Returns the node's counters, including the waits of transactions that are still blocked. */
export function countsOf(node: CommitNode, at?: CountedAt<unknown>): Counts {
  const { committed, refused, forcedWrites, lazyWrites } = node;
  const since = [...node.doubts.values()].flatMap((doubt) => (isBlocked(doubt) ? [doubt.since] : []));
  const { waits, seconds } = waitsSince(since, at);
  return {
    committed,
    aborted: refused,
    forcedWrites,
    lazyWrites,
    resolved: node.resolved + waits,
    secondsInDoubt: node.secondsInDoubt + seconds,
    blocked: node.blocked + waits,
    secondsBlocked: node.secondsBlocked + seconds,
  };
}

/** Replies to the transaction's client, if the client sent its request to this node. */
function replyToClient(node: CommitNode, transaction: number, commits: boolean, ctx: Ctx): void {
  const operation = node.clients.get(transaction);
  if (operation === undefined) return;
  node.clients.delete(transaction);
  if (commits) {
    node.committed++;
    ctx.reply(operation, transaction);
  } else {
    node.refused++;
    ctx.refuse(operation, null);
  }
}
