/**
 * A Spanner group's leader. It manages locks and acts as a participant or coordinator in two-phase commit.
 */

import type { NodeId } from "../../../simulation/protocol.ts";
import { slotOf } from "../restarts.ts";
import { adaptiveTimeouts } from "../stores.ts";
import { appendEntry, createLeadership } from "./leader.ts";
import { acknowledge, localTransactionOf, sendNoVote, wound } from "./local-transactions.ts";
import { type Command, committedAt, type LockedKey, recordOf, versionAt, writtenKeys } from "./log.ts";
import { readAt, retryReads, wakeAfter } from "./reads.ts";
import {
  type Ctx,
  callLeader,
  hasPassed,
  type LeaderState,
  type LocalTransaction,
  type MessageOf,
  nextSerial,
  type ReceivedRequest,
  type SpannerNode,
  timeAt,
  UNLOCKED,
} from "./state.ts";

/**
 * Acquires a lock for a transaction, or queues the transaction for it. Older transactions have priority and
 * abort any younger transactions that block them (wound-wait, §4.2.1).
 */
function lock(
  node: SpannerNode,
  tenure: LeaderState,
  { key, writes }: LockedKey,
  asked: ReceivedRequest<MessageOf<"access" | "beginCommit">>,
  ctx: Ctx,
): void {
  const { attempt } = asked.m;
  const { locks } = tenure;
  const txn = localTransactionOf(node, tenure, attempt, asked.from, ctx);
  txn.heard = ctx.localTime();
  if (txn.status !== "running") return;
  txn.asked = asked;
  if (locks.waitsFor(attempt) !== undefined) return;
  txn.keys.set(key, writes);
  if (!locks.holds(key, attempt, writes)) {
    const before = locks.before(key, attempt, writes, true);
    if (before.length > 0) {
      locks.wait(key, attempt, writes, true);
      wound(tenure, attempt, before, ctx);
      return;
    }
    locks.take(key, attempt, writes);
  }
  granted(node, tenure, attempt, ctx);
}

function granted(node: SpannerNode, tenure: LeaderState, attempt: number, ctx: Ctx): void {
  const txn = tenure.txns.get(attempt) as LocalTransaction;
  const { m, from } = txn.asked as ReceivedRequest<MessageOf<"access" | "beginCommit">>;
  if (m.kind === "beginCommit") {
    lockWrites(node, tenure, { m, from }, txn, ctx);
    return;
  }
  const value = tenure.state.versions.get(m.key).at(-1)?.value ?? -1;
  ctx.send(from, { kind: "accessed", attempt, call: m.call, value, ticket: txn.ticket });
}

/**
 * Acquires the transaction's write locks in this group one at a time, and then prepares the transaction
 * (§4.2.1).
 */
function lockWrites(
  node: SpannerNode,
  tenure: LeaderState,
  asked: ReceivedRequest<MessageOf<"beginCommit">>,
  txn: LocalTransaction,
  ctx: Ctx,
): void {
  const { attempt, touched } = asked.m;
  const { locks } = tenure;
  txn.asked = asked;
  txn.heard = ctx.localTime();
  if (locks.waitsFor(attempt) !== undefined) return;
  for (const { key, writes } of touched) {
    if (!writes || locks.holds(key, attempt, true)) continue;
    txn.keys.set(key, true);
    const before = locks.before(key, attempt, true, true);
    if (before.length > 0) {
      locks.wait(key, attempt, true, true);
      wound(tenure, attempt, before, ctx);
      return;
    }
    locks.take(key, attempt, true);
  }
  prepare(node, tenure, asked, txn, ctx);
}

/**
 * Aborts a transaction that has requested its commit but is still waiting for a lock in this group. The
 * client requests the abort when an older transaction needs this transaction's locks (wound-wait).
 */
export function withdraw(
  node: SpannerNode,
  { group, attempt }: MessageOf<"withdraw">,
  _from: NodeId,
  ctx: Ctx,
): void {
  const tenure = node.leaderStates.get(group);
  const txn = tenure?.txns.get(attempt);
  if (tenure === undefined || txn?.asked?.m.kind !== "beginCommit") return;
  if (txn.status !== "running" || tenure.locks.waitsFor(attempt) === undefined) return;
  const { participants } = txn.asked.m;
  if (participants[0] === group) abortAsCoordinator(node, tenure, attempt, txn, ctx);
  else {
    sendNoVote(node, txn.asked.m, ctx);
    releaseTransaction(node, tenure, attempt, ctx);
  }
}

/** Removes a finished transaction and grants its locks to the waiters. */
function releaseTransaction(node: SpannerNode, tenure: LeaderState, attempt: number, ctx: Ctx): void {
  const txn = tenure.txns.get(attempt);
  if (txn === undefined) return;
  tenure.txns.delete(attempt);
  for (const key of txn.keys.keys())
    for (const next of tenure.locks.release(key, attempt)) granted(node, tenure, next, ctx);
  retryReads(node, tenure, ctx);
}

function beginCommit(
  node: SpannerNode,
  tenure: LeaderState,
  asked: ReceivedRequest<MessageOf<"beginCommit">>,
  ctx: Ctx,
): void {
  const { m, from } = asked;
  const { attempt, group, participants, ticket, touched, since } = m;
  const decides = participants[0] === group;
  const txn = tenure.txns.get(attempt);
  if (txn !== undefined && txn.status !== "running") return;
  if (ticket !== UNLOCKED && ctx.rules.mayPromise(txn?.ticket, ticket)) {
    lockWrites(node, tenure, asked, localTransactionOf(node, tenure, attempt, from, ctx), ctx);
    return;
  }
  const [written] = writtenKeys(touched);
  const at = decides ? committedAt(tenure.state, attempt, written, since) : null;
  if (at !== null) {
    // The transaction may have committed earlier. Reply only if it has certainly committed and its commit
    // wait is over.
    const time = timeAt(node, ctx);
    if (!Number.isNaN(at) && time !== null && hasPassed(at, time, ctx))
      ctx.send(from, { kind: "ended", attempt, commits: true });
  } else if (ticket === UNLOCKED) lock(node, tenure, touched[0], asked, ctx);
  else if (decides) appendEntry(node, tenure, { what: "deny", attempt, client: from, to: [] }, ctx);
  else sendNoVote(node, m, ctx);
}

/**
 * Prepares a transaction that holds all its locks. A participant logs a prepare record, whereas the
 * coordinator waits for the votes.
 */
function prepare(
  node: SpannerNode,
  tenure: LeaderState,
  asked: ReceivedRequest<MessageOf<"beginCommit">>,
  txn: LocalTransaction,
  ctx: Ctx,
): void {
  const time = timeAt(node, ctx);
  if (time === null) return; // The clock is not synchronized yet. The client will retry.
  const { attempt, group, participants, touched, bytes } = asked.m;
  txn.asked = asked;
  txn.low = ctx.rules.stamp(time, tenure.floor);
  txn.heard = ctx.localTime();
  tenure.floor = txn.low;
  const [coordinator] = participants;
  if (coordinator === group) {
    txn.status = "gathering";
    commitIfAllVoted(node, tenure, txn, ctx);
    return;
  }
  txn.status = "promising";
  appendEntry(node, tenure, { what: "promise", attempt, at: txn.low, touched, coordinator }, ctx, bytes);
}

/** Handles a participant's vote at the coordinator. */
function handleVote(
  node: SpannerNode,
  tenure: LeaderState,
  asked: ReceivedRequest<MessageOf<"promised">>,
  ctx: Ctx,
): void {
  const { m, from } = asked;
  const { attempt, participant, at } = m;
  const open = recordOf(tenure.state.open, attempt);
  const txn = tenure.txns.get(attempt);
  if (open !== undefined) {
    if (txn === undefined) sendCommit(node, tenure, attempt, open.at, participant, ctx);
  } else if (txn === undefined) {
    if (at > 0) appendEntry(node, tenure, { what: "deny", attempt, client: null, to: [participant] }, ctx);
  } else if (at === 0) {
    if (txn.status !== "committing") abortAsCoordinator(node, tenure, attempt, txn, ctx);
  } else {
    txn.votes.set(participant, { m, from });
    commitIfAllVoted(node, tenure, txn, ctx);
  }
}

/** Logs the commit once all votes are in. Replication overlaps with commit wait (§4.2.1). */
function commitIfAllVoted(node: SpannerNode, tenure: LeaderState, txn: LocalTransaction, ctx: Ctx): void {
  if (txn.status !== "gathering") return;
  const { attempt, touched, participants, bytes } = (txn.asked as ReceivedRequest<MessageOf<"beginCommit">>)
    .m;
  const to = participants.slice(1);
  if (txn.votes.size < to.length) return;
  const at = ctx.rules.commitAt(
    txn.low,
    [...txn.votes.values()].map(({ m }) => m.at),
  );
  txn.status = "committing";
  txn.low = at;
  tenure.floor = Math.max(tenure.floor, at);
  const writes = writtenKeys(touched);
  appendEntry(node, tenure, { what: "commit", attempt, at, writes, to }, ctx, bytes);
}

/**
 * Aborts a transaction at the coordinator. The abort is announced only after it is logged, so that no later
 * leader can commit the transaction.
 */
function abortAsCoordinator(
  node: SpannerNode,
  tenure: LeaderState,
  attempt: number,
  txn: LocalTransaction,
  ctx: Ctx,
): void {
  const { coordinator: client, votes } = txn;
  appendEntry(node, tenure, { what: "deny", attempt, client, to: [...votes.keys()] }, ctx);
  releaseTransaction(node, tenure, attempt, ctx);
}

function sendCommit(
  node: SpannerNode,
  tenure: LeaderState,
  attempt: number,
  at: number,
  participant: number,
  ctx: Ctx,
): void {
  const pending = tenure.unacknowledged.get(attempt) ?? new Set();
  tenure.unacknowledged.set(attempt, pending.add(participant));
  const call = nextSerial(node, ctx);
  const m = { kind: "decide", attempt, group: participant, coordinator: tenure.group, at, call } as const;
  callLeader(node, m, ctx);
}

/** Handles the decision at a participant. A commit is acknowledged once it is logged. */
function decide(
  node: SpannerNode,
  tenure: LeaderState,
  asked: ReceivedRequest<MessageOf<"decide">>,
  ctx: Ctx,
): void {
  const { attempt, at } = asked.m;
  const txn = tenure.txns.get(attempt);
  if (txn?.status === "settling") {
    txn.asked = asked;
    return;
  }
  if (txn === undefined || recordOf(tenure.state.promised, attempt) === undefined) {
    if (at > 0) acknowledge(tenure, asked, ctx);
    else if (txn !== undefined) releaseTransaction(node, tenure, attempt, ctx);
    return;
  }
  node.calls.answered(txn.call);
  ctx.claim("outcome", slotOf(attempt), at);
  appendEntry(node, tenure, { what: "settle", attempt, at }, ctx);
  if (at === 0) {
    releaseTransaction(node, tenure, attempt, ctx);
    return;
  }
  tenure.floor = Math.max(tenure.floor, at);
  txn.status = "settling";
  txn.low = at;
  txn.asked = asked;
}

/** Handles a participant's acknowledgment of a commit. */
export function decided(node: SpannerNode, m: MessageOf<"decided">): void {
  node.calls.answered(m.call);
  const tenure = node.leaderStates.get(m.group);
  const pending = tenure?.unacknowledged.get(m.attempt);
  if (tenure === undefined || !pending?.delete(m.participant) || pending.size > 0) return;
  tenure.unacknowledged.delete(m.attempt);
  tenure.finished.push(m.attempt);
}

/** Completes the logged commits whose commit wait is over, and retries blocked reads. */
export function finishCommitWaits(node: SpannerNode, ctx: Ctx): void {
  const time = timeAt(node, ctx);
  if (time === null) return;
  let next = Number.POSITIVE_INFINITY;
  for (const tenure of node.leaderStates.values()) {
    const { inCommitWait } = tenure;
    while (inCommitWait.length > 0 && hasPassed(inCommitWait[0].at, time, ctx)) {
      const { attempt } = inCommitWait[0];
      inCommitWait.shift();
      const txn = tenure.txns.get(attempt);
      if (txn !== undefined) finish(node, tenure, attempt, txn, ctx);
    }
    next = Math.min(next, inCommitWait[0]?.at ?? next);
  }
  if (next < Number.POSITIVE_INFINITY) wakeAfter(next, time, ctx);
  for (const tenure of node.leaderStates.values()) retryReads(node, tenure, ctx);
}

function finish(
  node: SpannerNode,
  tenure: LeaderState,
  attempt: number,
  txn: LocalTransaction,
  ctx: Ctx,
): void {
  ctx.send(txn.coordinator, { kind: "ended", attempt, commits: true });
  for (const participant of txn.votes.keys()) sendCommit(node, tenure, attempt, txn.low, participant, ctx);
  releaseTransaction(node, tenure, attempt, ctx);
}

/** Continues a transaction once its log entry is committed. Returns false if the entry had no effect. */
function logged(node: SpannerNode, tenure: LeaderState, command: Command, ctx: Ctx): boolean {
  const { state, group } = tenure;
  if (command.what === "lease") {
    tenure.isRenewing = false;
    retryReads(node, tenure, ctx);
  }
  if (command.what === "lease" || command.what === "reign") return true;
  const { attempt } = command;
  const txn = tenure.txns.get(attempt);
  if (command.what === "deny") {
    if (command.client !== null) ctx.send(command.client, { kind: "ended", attempt, commits: false });
    for (const participant of command.to) {
      const no = {
        kind: "decide",
        attempt,
        group: participant,
        coordinator: group,
        at: 0,
        call: -1,
      } as const;
      ctx.send(node.groups[participant].to, no);
    }
  } else if (command.what === "promise") {
    if (recordOf(state.promised, attempt) === undefined) return false;
    if (txn === undefined) appendEntry(node, tenure, { what: "settle", attempt, at: 0 }, ctx);
    else sendYesVote(node, tenure, attempt, txn, command.coordinator, ctx);
  } else if (command.what === "commit") {
    if (versionAt(state, command.writes[0], command.at)?.value !== attempt || txn === undefined) return false;
    ctx.claim("outcome", slotOf(attempt), command.at);
    const before = tenure.inCommitWait.findLastIndex(({ at }) => at <= txn.low);
    tenure.inCommitWait.splice(before + 1, 0, { attempt, at: txn.low });
    finishCommitWaits(node, ctx);
  } else if (command.at > 0 && txn !== undefined) {
    acknowledge(tenure, txn.asked as ReceivedRequest<MessageOf<"decide">>, ctx);
    releaseTransaction(node, tenure, attempt, ctx);
  }
  return true;
}

/** Sends a yes vote to the coordinator group, and keeps resending it until the decision arrives. */
function sendYesVote(
  node: SpannerNode,
  tenure: LeaderState,
  attempt: number,
  txn: LocalTransaction,
  coordinator: number,
  ctx: Ctx,
): void {
  txn.status = "promised";
  const m = {
    kind: "promised",
    attempt,
    group: coordinator,
    participant: tenure.group,
    at: txn.low,
    call: nextSerial(node, ctx),
  } as const;
  txn.call = callLeader(node, m, ctx);
}

/** After a takeover, relocks the keys of prepared transactions and resends unacknowledged commits. */
function recover(node: SpannerNode, tenure: LeaderState, ctx: Ctx): void {
  const { promised, open } = tenure.state;
  for (const { attempt, at, touched, coordinator } of ctx.rules.recovers() ? promised : []) {
    const txn = localTransactionOf(node, tenure, attempt, ctx.self, ctx);
    txn.low = at;
    for (const { key, writes } of touched) {
      txn.keys.set(key, writes);
      tenure.locks.take(key, attempt, writes);
    }
    sendYesVote(node, tenure, attempt, txn, coordinator, ctx);
    node.recovered++;
  }
  for (const { attempt, at, to } of open)
    for (const participant of to) sendCommit(node, tenure, attempt, at, participant, ctx);
}

/**
 * Drops a transaction that its client abandoned. A prepared transaction is kept, because only the coordinator
 * can abort it.
 */
export function forget(
  node: SpannerNode,
  { group, attempt }: MessageOf<"forget">,
  _from: NodeId,
  ctx: Ctx,
): void {
  const tenure = node.leaderStates.get(group);
  if (tenure?.txns.get(attempt)?.status === "running") releaseTransaction(node, tenure, attempt, ctx);
}

/**
 * Time that a coordinator waits for votes before aborting, as a multiple of the request timeout (`rpcTimeout`).
 */
const VOTE_TIMEOUT_FACTOR = 4;

/** Checks on idle transactions, and aborts those whose votes are overdue. */
export function checkLocalTransactions(node: SpannerNode, tenure: LeaderState, ctx: Ctx): void {
  const now = ctx.localTime();
  const { rpcTimeout, transactionTimeout } = adaptiveTimeouts(ctx);
  const earliest = timeAt(node, ctx)?.earliest ?? 0;
  // Drop blocked reads whose clients have timed out.
  for (const [call, { m }] of tenure.reads)
    if (earliest - m.at > transactionTimeout) tenure.reads.delete(call);
  for (const [attempt, txn] of [...tenure.txns]) {
    const silent = now - txn.heard;
    if (txn.status === "gathering" && silent >= VOTE_TIMEOUT_FACTOR * rpcTimeout)
      abortAsCoordinator(node, tenure, attempt, txn, ctx);
    if (txn.status !== "running" || silent < rpcTimeout) continue;
    if (tenure.locks.waitsFor(attempt) !== undefined)
      wound(tenure, attempt, tenure.locks.waitForEdges(attempt), ctx);
    if (txn.inquired) {
      releaseTransaction(node, tenure, attempt, ctx);
      continue;
    }
    txn.inquired = true;
    ctx.send(txn.coordinator, { kind: "inquire", attempt, group: tenure.group });
  }
}

export const leadership = createLeadership({
  take(node, tenure, { m, from }, ctx) {
    if (m.kind === "access") lock(node, tenure, m, { m, from }, ctx);
    else if (m.kind === "readAt") readAt(node, tenure, { m, from }, ctx);
    else if (m.kind === "beginCommit") beginCommit(node, tenure, { m, from }, ctx);
    else if (m.kind === "promised") handleVote(node, tenure, { m, from }, ctx);
    else decide(node, tenure, { m, from }, ctx);
  },
  recover,
  logged,
});
