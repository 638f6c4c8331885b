/**
 * The two-phase commit coordinator. It collects votes and decides the outcome. It then resends the decision
 * until all participants have logged it.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import {
  type Ctx,
  callIdOf,
  type Decision,
  type Decisions,
  type MessageOf,
  participantsOf,
  remember,
  type TwoPhaseNode,
} from "./state.ts";

/** Recovers from a crash: announces the restart and resends the unacknowledged decisions. */
export function recover(node: TwoPhaseNode, disk: Decisions, ctx: Ctx): void {
  node.decisions.committed.merge(disk.committed);
  node.decisions.aborted.merge(disk.aborted);
  for (const [transaction, decision] of disk.unfinished) node.decisions.unfinished.set(transaction, decision);
  ctx.broadcast({ kind: "recovered" });
  for (const [transaction, decision] of disk.unfinished) sendDecision(node, transaction, decision, ctx);
}

function sendDecision(
  node: TwoPhaseNode,
  transaction: number,
  { commits, participants }: Decision,
  ctx: Ctx,
): void {
  node.unlogged.set(transaction, new Set(participants));
  for (const participant of participants) {
    const ticket = callIdOf(transaction, participant, ctx);
    node.calls.ask(ticket, node.groups[participant], { kind: "decision", transaction, commits }, ctx);
  }
}

function decide(node: TwoPhaseNode, transaction: number, decision: Decision, ctx: Ctx): void {
  node.votes.delete(transaction);
  const record = { transaction, ...decision, finished: node.finished };
  node.finished = [];
  remember(node.decisions, record);
  ctx.persist(record);
  const client = node.begun.get(transaction);
  if (client !== undefined) {
    node.begun.delete(transaction);
    if (decision.commits) ctx.reply(client, transaction);
    else ctx.refuse(client, null);
  }
  sendDecision(node, transaction, decision, ctx);
}

/** Resends a transaction's decision to `to`. Returns false if the transaction is undecided. */
function resendDecision({ decisions }: TwoPhaseNode, transaction: number, to: NodeId, ctx: Ctx): boolean {
  const commits = decisions.committed.has(transaction);
  if (!commits && !decisions.aborted.mayHave(transaction)) return false;
  ctx.barrier();
  ctx.send(to, { kind: "decision", transaction, commits });
  return true;
}

/** Requests votes from all participants except `voted`, which has already voted. */
function requestVotes(node: TwoPhaseNode, operation: Operation, voted: number | null, ctx: Ctx): void {
  const transaction = operation.id;
  const participants = participantsOf(operation, ctx);
  node.votes.set(transaction, { participants, yes: new Set() });
  for (const other of participants) {
    if (other === voted) continue;
    const ticket = callIdOf(transaction, other, ctx);
    node.calls.ask(ticket, node.groups[other], { kind: "askVote", transaction, operation }, ctx);
  }
}

/** Starts a client's transaction, with this node as the coordinator. */
export function begin(node: TwoPhaseNode, operation: Operation, ctx: Ctx): void {
  node.leads = true;
  node.begun.set(operation.id, operation);
  requestVotes(node, operation, null, ctx);
}

/** Handles a participant's commit request, which also counts as its yes vote. */
export function beginCommit(node: TwoPhaseNode, m: MessageOf<"beginCommit">, from: NodeId, ctx: Ctx): void {
  const { transaction, participant, operation } = m;
  if (resendDecision(node, transaction, from, ctx)) return;
  if (!node.votes.has(transaction)) requestVotes(node, operation, participant, ctx);
  countVote(node, { transaction, participant, commits: true }, ctx);
}

export function castVote(node: TwoPhaseNode, m: MessageOf<"castVote">, from: NodeId, ctx: Ctx): void {
  if (resendDecision(node, m.transaction, from, ctx)) return;
  if (node.votes.has(m.transaction)) {
    node.calls.answered(callIdOf(m.transaction, m.participant, ctx));
    countVote(node, m, ctx);
  } else {
    // The transaction and its participant list were lost in a crash, so abort it at every group.
    decide(node, m.transaction, { commits: false, participants: [...node.groups.keys()] }, ctx);
  }
}

function countVote(node: TwoPhaseNode, m: Omit<MessageOf<"castVote">, "kind">, ctx: Ctx): void {
  const { participants, yes } = node.votes.get(m.transaction) as { participants: number[]; yes: Set<number> };
  if (m.commits) yes.add(m.participant);
  const commits = ctx.rules.decide(yes.size, m.commits ? 0 : 1, participants.length);
  if (commits !== null) decide(node, m.transaction, { commits, participants }, ctx);
}

/** Handles a participant's acknowledgment that it has logged the decision. */
export function done(node: TwoPhaseNode, m: MessageOf<"done">, _from: NodeId, ctx: Ctx): void {
  const unlogged = node.unlogged.get(m.transaction);
  if (unlogged === undefined) return;
  node.calls.answered(callIdOf(m.transaction, m.participant, ctx));
  unlogged.delete(m.participant);
  if (unlogged.size > 0) return;
  node.unlogged.delete(m.transaction);
  node.decisions.unfinished.delete(m.transaction);
  node.finished.push(m.transaction);
}

/** Handles a redirect from a replica that is not its participant's leader. */
export function elsewhere(node: TwoPhaseNode, m: MessageOf<"elsewhere">, _from: NodeId, ctx: Ctx): void {
  node.calls.redirected(callIdOf(m.transaction, m.participant, ctx), m.leader, ctx);
}
