/** Helpers for the transactions at a Spanner leader: registration, wound-wait, and replies. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { abort } from "../deadlocks.ts";
import {
  type Ctx,
  type LeaderState,
  type LocalTransaction,
  type MessageOf,
  nextSerial,
  type ReceivedRequest,
  type SpannerNode,
} from "./state.ts";

export function localTransactionOf(
  node: SpannerNode,
  { txns }: LeaderState,
  attempt: number,
  from: NodeId,
  ctx: Ctx,
): LocalTransaction {
  const there = txns.get(attempt);
  if (there !== undefined) return there;
  const now = ctx.localTime();
  const txn: LocalTransaction = {
    coordinator: from,
    ticket: nextSerial(node, ctx),
    keys: new Map(),
    status: "running",
    asked: null,
    call: -1,
    low: 0,
    votes: new Map(),
    heard: now,
    inquired: false,
  };
  txns.set(attempt, txn);
  return txn;
}

/** States in which a transaction's outcome is already decided. */
const DECIDED: readonly LocalTransaction["status"][] = ["committing", "settling"];

/**
 * Requests the abort of ("wounds") the younger, undecided transactions that block `attempt`.
 *
 * Prepared transactions are wounded too, because such a transaction may be waiting in another group for a
 * lock that `attempt` holds. That other group then aborts the waiting transaction (see `withdraw`).
 */
export function wound(tenure: LeaderState, attempt: number, before: readonly number[], ctx: Ctx): void {
  for (const other of before) {
    // Skip older transactions before looking up their state. This saves time under overload, when the lock
    // queue is long and nearly all of its entries are older.
    if (other < attempt) continue;
    const txn = tenure.txns.get(other);
    if (other !== attempt && txn !== undefined && !DECIDED.includes(txn.status))
      abort(tenure, other, txn, ctx);
  }
}

/** Sends a no vote to the coordinator group. */
export function sendNoVote(
  node: SpannerNode,
  { attempt, group, participants }: MessageOf<"beginCommit">,
  ctx: Ctx,
): void {
  const [coordinator] = participants;
  const no = { kind: "promised", attempt, group: coordinator, participant: group, at: 0, call: -1 } as const;
  ctx.send(node.groups[coordinator].to, no);
}

export function acknowledge(
  { group }: LeaderState,
  { m, from }: ReceivedRequest<MessageOf<"decide">>,
  ctx: Ctx,
): void {
  const { attempt, call, coordinator } = m;
  ctx.send(from, { kind: "decided", attempt, call, group: coordinator, participant: group });
}

export function alive(
  node: SpannerNode,
  { group, attempt }: MessageOf<"alive">,
  _from: NodeId,
  ctx: Ctx,
): void {
  const txn = node.leaderStates.get(group)?.txns.get(attempt);
  if (txn !== undefined) Object.assign(txn, { heard: ctx.localTime(), inquired: false });
}
