/** The coordinator in two-phase commit, its presumed-abort and presumed-commit variants, and 3PC. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { isDue } from "../../consensus/retransmission.ts";
import {
  armTimeoutCheck,
  type CommitNode,
  type Ctx,
  isSeparateSite,
  type MessageOf,
  participantsOf,
  type Round,
  type Vote,
  write,
} from "./state.ts";

/**
 * Number of periodic timeout checks before a message is first resent. Votes that are still missing when the
 * second resend is due count as timed out.
 */
const MIN_CHECKS = 2;

/**
 * Starts the single coordinator under a new incarnation number.
 *
 * The number is persisted even on first boot. Otherwise, a coordinator could restart with an empty disk and
 * not know that it had run before. It could then begin a transaction that it had already reported as aborted
 * in reply to an inquiry.
 */
export function start(node: CommitNode, ctx: Ctx): void {
  const isFirst = node.log.incarnation === 0;
  write(node, { what: "incarnation", transaction: node.log.incarnation + 1 }, true, ctx);
  ctx.send(ctx.self, { kind: "recovered", incarnation: node.log.incarnation });
  if (!isFirst) resume(node, node.log.incarnation, ctx);
}

/** Announces recovery, so that in-doubt participants inquire again, and resends unacknowledged decisions. */
export function resume(node: CommitNode, incarnation: number, ctx: Ctx): void {
  ctx.broadcast({ kind: "recovered", incarnation });
  for (const [transaction, { commits, to }] of node.log.open) {
    const round = { operation: null, phase: "telling", votes: new Map(), checks: 0 } as const;
    node.rounds.set(transaction, { waiting: new Set(to), ...round, commits });
    for (const participant of to) ctx.send(participant, { kind: "decision", transaction, commits });
  }
  if (node.rounds.size > 0) armTimeoutCheck(node, ctx);
}

export function begin(node: CommitNode, m: MessageOf<"begin">, from: NodeId, ctx: Ctx): void {
  const { transaction, operation, prepared, incarnation } = m;
  if (incarnation !== node.incarnation) {
    // The request was meant for an earlier incarnation of this coordinator, which may already have begun and
    // aborted the transaction.
    ctx.barrier();
    ctx.send(from, { kind: "recovered", incarnation: node.log.incarnation });
    return;
  }
  if (!node.seen.addNew(transaction)) return;
  const round: Round = {
    operation,
    phase: "voting",
    votes: new Map(),
    waiting: new Set(),
    commits: false,
    checks: 0,
  };
  node.rounds.set(transaction, round);
  node.leads = true;
  armTimeoutCheck(node, ctx);
  const all = participantsOf(ctx.self, ctx);
  const { variant } = ctx.settings;
  if (variant === "presumed-commit")
    write(node, { what: "collecting", transaction, to: all }, ctx.rules.isForced(variant, "collecting"), ctx);
  for (const to of all)
    if (to !== from || !prepared) ctx.send(to, { kind: "prepare", transaction, operation, leader: ctx.self });
  if (prepared) countVote(node, transaction, round, from, "yes", ctx);
}

export function vote(node: CommitNode, m: MessageOf<"vote">, from: NodeId, ctx: Ctx): void {
  const round = node.rounds.get(m.transaction);
  if (round?.phase === "voting") countVote(node, m.transaction, round, from, m.vote, ctx);
  else if (m.vote === "yes") handleInquiry(node, m.transaction, from, ctx);
}

function countVote(
  node: CommitNode,
  transaction: number,
  round: Round,
  from: NodeId,
  vote: Vote,
  ctx: Ctx,
  timedOut = false,
): void {
  if (!timedOut) round.votes.set(from, vote);
  const commits = ctx.rules.decide([...round.votes.values()], ctx.settings.participants, timedOut);
  if (commits === null) return;
  if (commits && ctx.settings.variant === "three-phase") prepareToCommit(transaction, round, ctx);
  else conclude(node, transaction, round, commits, ctx);
}

function prepareToCommit(transaction: number, round: Round, ctx: Ctx): void {
  round.phase = "preparing to commit";
  round.checks = 0;
  for (const to of participantsOf(ctx.self, ctx)) {
    round.waiting.add(to);
    ctx.send(to, { kind: "preCommit", transaction });
  }
}

export function preCommitted(node: CommitNode, m: MessageOf<"preCommitted">, from: NodeId, ctx: Ctx): void {
  const round = node.rounds.get(m.transaction);
  if (round?.phase !== "preparing to commit") return;
  round.waiting.delete(from);
  if (round.waiting.size === 0) conclude(node, m.transaction, round, true, ctx);
}

/** Logs the decision and sends it to every participant that voted yes or whose vote is missing. */
function conclude(node: CommitNode, transaction: number, round: Round, commits: boolean, ctx: Ctx): void {
  const { variant } = ctx.settings;
  const to = participantsOf(ctx.self, ctx).filter((one) => (round.votes.get(one) ?? "yes") === "yes");
  const isAcknowledged = to.length > 0 && ctx.rules.isAcknowledged(variant, commits);
  const what = commits ? "committing" : "aborting";
  // Only basic 2PC logs aborts. In the other variants, a missing commit record is enough.
  if (commits || variant === "two-phase")
    write(node, { what, transaction, to: isAcknowledged ? to : [] }, ctx.rules.isForced(variant, what), ctx);
  // Reply to the client once the decision is durable.
  if (isSeparateSite(ctx.settings)) ctx.send(ctx.self, { kind: "settledAlone", transaction, commits });
  for (const participant of to) ctx.send(participant, { kind: "decision", transaction, commits });
  if (!isAcknowledged) {
    node.rounds.delete(transaction);
    return;
  }
  Object.assign(round, { phase: "telling", commits, checks: 0 });
  round.waiting.clear();
  for (const participant of to) round.waiting.add(participant);
}

export function ack(node: CommitNode, { transaction }: MessageOf<"ack">, from: NodeId, ctx: Ctx): void {
  const round = node.rounds.get(transaction);
  if (round?.phase !== "telling") return;
  round.waiting.delete(from);
  if (round.waiting.size > 0) return;
  node.rounds.delete(transaction);
  write(node, { what: "end", transaction }, ctx.rules.isForced(ctx.settings.variant, "end"), ctx);
}

/** Sends the decision to an in-doubt participant, or the presumed outcome if the transaction is unknown. */
export function handleInquiry(node: CommitNode, transaction: number, from: NodeId, ctx: Ctx): void {
  const round = node.rounds.get(transaction);
  // Remember the transaction, so that a delayed `begin` cannot start it and contradict this reply.
  if (round === undefined) node.seen.add(transaction);
  // 3PC presumes no outcome for an unknown transaction. Its coordinator replies only if its log shows a
  // commit.
  const presumed = ctx.rules.presumed(ctx.settings.variant) ?? (node.log.decided.has(transaction) || null);
  const commits = round === undefined ? presumed : round.commits;
  ctx.barrier();
  if (commits !== null && (round === undefined || round.phase === "telling"))
    ctx.send(from, { kind: "decision", transaction, commits });
  else if (round !== undefined && ctx.settings.variant === "three-phase")
    ctx.send(from, { kind: "state", transaction, state: "begun", recovered: false });
}

/** Resends messages that got no reply, and times out participants that still do not respond. */
export function checkRounds(node: CommitNode, ctx: Ctx): void {
  for (const [transaction, round] of node.rounds) {
    if (!isDue(++round.checks, MIN_CHECKS)) continue;
    const { phase, operation, votes, waiting, commits } = round;
    ctx.barrier();
    if (phase === "telling")
      for (const to of waiting) ctx.send(to, { kind: "decision", transaction, commits });
    else if (round.checks > MIN_CHECKS) {
      // Assume that silent participants have crashed. In the voting phase, abort the transaction. In 3PC's
      // precommit phase, commit it, because those participants will commit when they recover.
      if (phase === "voting") countVote(node, transaction, round, ctx.self, "no", ctx, true);
      else conclude(node, transaction, round, true, ctx);
    } else if (phase === "preparing to commit")
      for (const to of waiting) ctx.send(to, { kind: "preCommit", transaction });
    else if (operation !== null)
      for (const to of participantsOf(ctx.self, ctx))
        if (!votes.has(to)) ctx.send(to, { kind: "prepare", transaction, operation, leader: ctx.self });
  }
}
