/** The atomic commit participant: voting, applying decisions, and inquiring about in-doubt transactions. */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { isDue } from "../../consensus/retransmission.ts";
import { begin } from "./coordinator.ts";
import { isSettled, settle, settleAlone } from "./outcome.ts";
import {
  armTimeoutCheck,
  type CommitNode,
  type Ctx,
  coordinatorsOf,
  type Doubt,
  isBySite,
  isPaxos,
  isSeparateSite,
  type MessageOf,
  participantsOf,
  type Vote,
  write,
} from "./state.ts";
import { queryStates, terminate } from "./termination.ts";

/** Number of periodic timeout checks before a participant first inquires about an outcome. */
const MIN_CHECKS = 2;

/** Samples this participant's vote. Repeated calls for a transaction use the same random numbers. */
function drawVote(node: CommitNode, transaction: number, ctx: Ctx): Vote {
  const { noVotes, readOnly } = ctx.settings;
  if (noVotes === 0 && readOnly === 0) return "yes";
  const random = ctx.lots(transaction * ctx.nodes + ctx.self);
  if (random.uniform() < noVotes) return "no";
  return random.uniform() < readOnly && !node.clients.has(transaction) ? "read" : "yes";
}

function doubtOf(status: Doubt["status"], leader: NodeId, ctx: Ctx, recovered = false): Doubt {
  return { status, leader, since: ctx.localTime(), checks: 0, asked: 0, recovered, states: null };
}

/**
 * Restores in-doubt transactions from the log after a crash, and starts the timer that inquires about them.
 */
export function recoverDoubts(node: CommitNode, ctx: Ctx): void {
  for (const [transaction, { status, leader }] of node.log.inDoubt)
    node.doubts.set(transaction, doubtOf(status, leader, ctx, true));
  if (node.doubts.size > 0) armTimeoutCheck(node, ctx);
}

function becomePrepared(node: CommitNode, transaction: number, leader: NodeId, ctx: Ctx): void {
  const forced = ctx.rules.isForced(ctx.settings.variant, "prepared");
  write(node, { what: "prepared", transaction, leader }, forced, ctx);
  node.doubts.set(transaction, doubtOf("prepared", leader, ctx));
  armTimeoutCheck(node, ctx);
}

/** Returns the F + 1 acceptors that receive votes in ballot 0, starting with the leader. */
function firstAcceptors(leader: NodeId, ctx: Ctx): NodeId[] {
  const all = coordinatorsOf(ctx.settings);
  const first = all.indexOf(leader);
  const needed = ctx.settings.toleratedFaults + 1;
  return Array.from({ length: needed }, (_, i) => all[(first + i) % all.length]);
}

/**
 * Starts a client's transaction, either as its coordinator or as the participant that requests the commit.
 */
export function request(node: CommitNode, operation: Operation, ctx: Ctx): void {
  const { settings, self } = ctx;
  const { id: transaction, kind } = operation;
  if (!isBySite(settings) && self >= settings.participants) ctx.refuse(operation, 0);
  else if (kind === "read")
    ctx.reply(operation, -1); // A read involves no other node.
  else if (!node.clients.has(transaction) && !isSettled(node, transaction)) {
    node.clients.set(transaction, operation);
    if (isSeparateSite(settings)) {
      const { incarnation } = node;
      begin(node, { kind: "begin", transaction, operation, prepared: false, incarnation }, self, ctx);
    } else if (drawVote(node, transaction, ctx) === "no") settle(node, transaction, false, ctx);
    else requestCommit(node, operation, ctx);
  }
}

function requestCommit(node: CommitNode, operation: Operation, ctx: Ctx): void {
  const { settings } = ctx;
  const { id: transaction } = operation;
  const leader = isBySite(settings) ? ctx.self : node.coordinators.to;
  // In presumed commit, the coordinator must log the participants before any of them prepares (Mohan et al.
  // 1986, §4).
  const prepared = settings.variant !== "presumed-commit";
  if (prepared) becomePrepared(node, transaction, leader, ctx);
  else {
    node.doubts.set(transaction, doubtOf("begun", leader, ctx));
    armTimeoutCheck(node, ctx);
  }
  ctx.send(leader, { kind: "begin", transaction, operation, prepared, incarnation: node.incarnation });
  if (!isPaxos(settings)) return;
  for (const acceptor of firstAcceptors(leader, ctx).slice(1))
    ctx.send(acceptor, { kind: "vote", transaction, vote: "yes", leader });
}

export function prepare(node: CommitNode, m: MessageOf<"prepare">, _from: NodeId, ctx: Ctx): void {
  const { transaction, leader } = m;
  const hasAborted = node.log.aborted.mayHave(transaction);
  if (node.log.committed.mayHave(transaction) || (hasAborted && isPaxos(ctx.settings))) return;
  const doubt = node.doubts.get(transaction);
  const hasVoted = doubt !== undefined && doubt.status !== "begun";
  const vote = hasAborted ? "no" : hasVoted ? "yes" : drawVote(node, transaction, ctx);
  if (hasVoted || hasAborted) ctx.barrier();
  else if (vote === "yes") becomePrepared(node, transaction, leader, ctx);
  else if (vote === "read") node.readVotes++;
  else settle(node, transaction, false, ctx);
  const to = isPaxos(ctx.settings) ? firstAcceptors(leader, ctx) : [leader];
  for (const one of to) ctx.send(one, { kind: "vote", transaction, vote, leader });
}

export function decision(node: CommitNode, m: MessageOf<"decision">, from: NodeId, ctx: Ctx): void {
  const { transaction, commits } = m;
  if (!isSettled(node, transaction)) settle(node, transaction, commits, ctx);
  if (m.secondHand) return;
  if (isPaxos(ctx.settings)) node.coordinators.to = from;
  if (!ctx.rules.isAcknowledged(ctx.settings.variant, commits)) return;
  ctx.barrier();
  ctx.send(from, { kind: "ack", transaction });
}

/**
 * Cooperative termination: sends the outcome to an in-doubt peer. If this participant has not voted yet, it
 * aborts the transaction first.
 */
export function handlePeerInquiry(node: CommitNode, transaction: number, from: NodeId, ctx: Ctx): void {
  if (!isSettled(node, transaction)) {
    if (node.doubts.has(transaction) || !ctx.rules.mayAbortFor(ctx.settings)) return;
    settleAlone(node, transaction, false, ctx);
  }
  ctx.barrier(); // A unilateral abort may not be durable yet.
  ctx.send(from, {
    kind: "decision",
    transaction,
    commits: node.log.committed.has(transaction),
    secondHand: true,
  });
}

/**
 * Handles a coordinator's recovery by inquiring about this participant's in-doubt transactions with that
 * coordinator.
 */
export function recovered(node: CommitNode, m: MessageOf<"recovered">, from: NodeId, ctx: Ctx): void {
  node.incarnation = Math.max(node.incarnation, m.incarnation);
  ctx.barrier();
  for (const [transaction, { status, leader }] of node.doubts)
    if (status !== "begun" && leader === from) ctx.send(from, { kind: "inquire", transaction, leader });
}

/** Inquires about transactions that have been in doubt for too long. */
export function checkDoubts(node: CommitNode, ctx: Ctx): void {
  const { settings, rules } = ctx;
  let hasRotated = false;
  for (const [transaction, doubt] of node.doubts) {
    if (doubt.states !== null) terminate(node, transaction, doubt, ctx);
    if (!isDue(++doubt.checks, MIN_CHECKS) || !node.doubts.has(transaction)) continue;
    const unilateral = doubt.status === "begun" ? false : rules.heuristic();
    if (unilateral !== null) {
      settleAlone(node, transaction, unilateral, ctx);
      continue;
    }
    doubt.asked++;
    // Any acceptor can finish the transaction, so try the next acceptor.
    if (isPaxos(settings) && !hasRotated) node.coordinators.turn();
    hasRotated = true;
    sendInquiries(node, transaction, doubt, ctx);
  }
}

function sendInquiries(node: CommitNode, transaction: number, doubt: Doubt, ctx: Ctx): void {
  const { settings, self } = ctx;
  const leader = isPaxos(settings) ? node.coordinators.to : doubt.leader;
  ctx.barrier();
  ctx.send(leader, { kind: "inquire", transaction, leader });
  if (settings.variant === "three-phase") queryStates(transaction, doubt, ctx);
  else if (settings.cooperative && !isPaxos(settings))
    for (const other of participantsOf(leader, ctx))
      if (other !== self && other !== leader) ctx.send(other, { kind: "inquire", transaction, leader });
}
