/** A participant of atomic commit: it votes, keeps its word, and asks when it hears nothing. */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { isDue } from "../../consensus/patience.ts";
import { lotsOf } from "../../lots.ts";
import { begin } from "./coordinator.ts";
import { isSettled, settle, settleAlone } from "./outcome.ts";
import {
  type CommitNode,
  type Ctx,
  coordinatorsOf,
  type Doubt,
  isApart,
  isBySite,
  isPaxos,
  participantsOf,
  type Said,
  type Vote,
  watch,
  write,
} from "./state.ts";
import { askStates, terminate } from "./termination.ts";

/** Looks before a participant asks, at the least. */
const LEAST = 2;

/** What a participant can vote: the same however often it is asked. */
function drawVote(node: CommitNode, transaction: number, ctx: Ctx): Vote {
  const { noVotes, readOnly } = ctx.settings;
  if (noVotes === 0 && readOnly === 0) return "yes";
  const lots = lotsOf(ctx, transaction * ctx.nodes + ctx.self);
  if (lots.uniform() < noVotes) return "no";
  return lots.uniform() < readOnly && !node.clients.has(transaction) ? "read" : "yes";
}

function doubtOf(standing: Doubt["standing"], leader: NodeId, ctx: Ctx, recovered = false): Doubt {
  return { standing, leader, since: ctx.localTime(), looks: 0, asked: 0, recovered, states: null };
}

/** After a crash: what was promised is asked after. */
export function recoverDoubts(node: CommitNode, ctx: Ctx): void {
  for (const [transaction, { standing, leader }] of node.log.inDoubt)
    node.doubts.set(transaction, doubtOf(standing, leader, ctx, true));
  if (node.doubts.size > 0) watch(node, ctx);
}

function becomePrepared(node: CommitNode, transaction: number, leader: NodeId, ctx: Ctx): void {
  const forced = ctx.rules.isForced(ctx.settings.variant, "prepared");
  write(node, { what: "prepared", transaction, leader }, forced, ctx);
  node.doubts.set(transaction, doubtOf("prepared", leader, ctx));
  watch(node, ctx);
}

/** The acceptors of ballot 0: as many as make a quorum, the leader first. */
function firstAcceptors(leader: NodeId, ctx: Ctx): NodeId[] {
  const all = coordinatorsOf(ctx.settings);
  const first = all.indexOf(leader);
  const needed = ctx.settings.toleratedFaults + 1;
  return Array.from({ length: needed }, (_, i) => all[(first + i) % all.length]);
}

/** A client's transaction: this node coordinates it, or is a participant that asks for the commit. */
export function request(node: CommitNode, operation: Operation, ctx: Ctx): void {
  const { settings, self } = ctx;
  const { id: transaction, kind } = operation;
  if (!isBySite(settings) && self >= settings.participants) ctx.refuse(operation, 0);
  else if (kind === "read")
    ctx.reply(operation, -1); // concerns no other node
  else if (!node.clients.has(transaction) && !isSettled(node, transaction)) {
    node.clients.set(transaction, operation);
    if (isApart(settings)) {
      const { incarnation } = node;
      begin(node, { kind: "begin", transaction, operation, prepared: false, incarnation }, self, ctx);
    } else if (drawVote(node, transaction, ctx) === "no") settle(node, transaction, false, ctx);
    else askToCommit(node, operation, ctx);
  }
}

function askToCommit(node: CommitNode, operation: Operation, ctx: Ctx): void {
  const { settings } = ctx;
  const { id: transaction } = operation;
  const leader = isBySite(settings) ? ctx.self : node.coordinators.to;
  // Presumed commit: the coordinator knows of all participants before any is prepared (Mohan et al. 1986, §4).
  const prepared = settings.variant !== "presumed-commit";
  if (prepared) becomePrepared(node, transaction, leader, ctx);
  else {
    node.doubts.set(transaction, doubtOf("begun", leader, ctx));
    watch(node, ctx);
  }
  ctx.send(leader, { kind: "begin", transaction, operation, prepared, incarnation: node.incarnation });
  if (!isPaxos(settings)) return;
  for (const acceptor of firstAcceptors(leader, ctx).slice(1))
    ctx.send(acceptor, { kind: "vote", transaction, vote: "yes", leader });
}

export function prepare(node: CommitNode, m: Said<"prepare">, _from: NodeId, ctx: Ctx): void {
  const { transaction, leader } = m;
  const hasAborted = node.log.aborted.mayHave(transaction);
  if (node.log.committed.mayHave(transaction) || (hasAborted && isPaxos(ctx.settings))) return;
  const doubt = node.doubts.get(transaction);
  const hasVoted = doubt !== undefined && doubt.standing !== "begun";
  const vote = hasAborted ? "no" : hasVoted ? "yes" : drawVote(node, transaction, ctx);
  if (hasVoted || hasAborted) ctx.barrier();
  else if (vote === "yes") becomePrepared(node, transaction, leader, ctx);
  else if (vote === "read") node.readVotes++;
  else settle(node, transaction, false, ctx);
  const to = isPaxos(ctx.settings) ? firstAcceptors(leader, ctx) : [leader];
  for (const one of to) ctx.send(one, { kind: "vote", transaction, vote, leader });
}

export function decision(node: CommitNode, m: Said<"decision">, from: NodeId, ctx: Ctx): void {
  const { transaction, commits } = m;
  if (!isSettled(node, transaction)) settle(node, transaction, commits, ctx);
  if (m.secondHand) return;
  if (isPaxos(ctx.settings)) node.coordinators.to = from;
  if (!ctx.rules.isAcknowledged(ctx.settings.variant, commits)) return;
  ctx.barrier();
  ctx.send(from, { kind: "ack", transaction });
}

/** Another participant is in doubt: it is told the outcome, and who has not voted yet makes one. */
export function answerDoubt(node: CommitNode, transaction: number, from: NodeId, ctx: Ctx): void {
  if (!isSettled(node, transaction)) {
    if (node.doubts.has(transaction) || !ctx.rules.mayAbortFor(ctx.settings)) return;
    settleAlone(node, transaction, false, ctx);
  }
  ctx.barrier(); // an abort of its own making may be on its way to the disk
  ctx.send(from, {
    kind: "decision",
    transaction,
    commits: node.log.committed.has(transaction),
    secondHand: true,
  });
}

/** A coordinator is back. */
export function recovered(node: CommitNode, m: Said<"recovered">, from: NodeId, ctx: Ctx): void {
  node.incarnation = Math.max(node.incarnation, m.incarnation);
  ctx.barrier();
  for (const [transaction, { standing, leader }] of node.doubts)
    if (standing !== "begun" && leader === from) ctx.send(from, { kind: "inquire", transaction, leader });
}

/** Asks after what has been in doubt for long. */
export function lookAtDoubts(node: CommitNode, ctx: Ctx): void {
  const { settings, rules } = ctx;
  let hasTurned = false;
  for (const [transaction, doubt] of node.doubts) {
    if (doubt.states !== null) terminate(node, transaction, doubt, ctx);
    if (!isDue(++doubt.looks, LEAST) || !node.doubts.has(transaction)) continue;
    const byItself = doubt.standing === "begun" ? false : rules.heuristic();
    if (byItself !== null) {
      settleAlone(node, transaction, byItself, ctx);
      continue;
    }
    doubt.asked++;
    // Any acceptor can end it: the next one is tried.
    if (isPaxos(settings) && !hasTurned) node.coordinators.turn();
    hasTurned = true;
    ask(node, transaction, doubt, ctx);
  }
}

function ask(node: CommitNode, transaction: number, doubt: Doubt, ctx: Ctx): void {
  const { settings, self } = ctx;
  const leader = isPaxos(settings) ? node.coordinators.to : doubt.leader;
  ctx.barrier();
  ctx.send(leader, { kind: "inquire", transaction, leader });
  if (settings.variant === "three-phase") askStates(transaction, doubt, ctx);
  else if (settings.cooperative && !isPaxos(settings))
    for (const other of participantsOf(leader, ctx))
      if (other !== self && other !== leader) ctx.send(other, { kind: "inquire", transaction, leader });
}
