/**
 * The termination protocol of three-phase commit, which participants run when the coordinator is silent
 * (Skeen, "Nonblocking Commit Protocols", SIGMOD 1981, §5 and §6).
 *
 * The lowest-numbered live participant acts as backup coordinator. The protocol assumes that a silent node
 * has crashed. During a partition, two backup coordinators can therefore reach opposite outcomes.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { isSettled, settle, settleAlone } from "./outcome.ts";
import type { CommitNode, Ctx, Doubt, MessageOf, ParticipantState } from "./state.ts";
import { isSeparateSite, participantsOf, write } from "./state.ts";

const others = ({ leader }: Doubt, ctx: Ctx): NodeId[] =>
  participantsOf(leader, ctx).filter((node) => node !== ctx.self);

export function queryStates(transaction: number, doubt: Doubt, ctx: Ctx): void {
  doubt.states = new Map();
  for (const other of others(doubt, ctx)) ctx.send(other, { kind: "askState", transaction });
}

/**
 * Reports this participant's state. A participant that has not voted aborts first, which rules out a commit.
 */
export function askState(
  node: CommitNode,
  { transaction }: MessageOf<"askState">,
  from: NodeId,
  ctx: Ctx,
): void {
  const doubt = node.doubts.get(transaction);
  if (doubt === undefined && !isSettled(node, transaction)) settleAlone(node, transaction, false, ctx);
  const settled: ParticipantState = node.log.committed.has(transaction) ? "committed" : "aborted";
  ctx.barrier();
  const state = doubt?.status ?? settled;
  const recovered = doubt?.recovered ?? false;
  ctx.send(from, { kind: "state", transaction, state, recovered });
}

export function state(node: CommitNode, m: MessageOf<"state">, from: NodeId, _ctx: Ctx): void {
  node.doubts.get(m.transaction)?.states?.set(from, m);
}

export function preCommit(node: CommitNode, m: MessageOf<"preCommit">, from: NodeId, ctx: Ctx): void {
  const { transaction } = m;
  const doubt = node.doubts.get(transaction);
  if (doubt?.status === "prepared") becomePreCommitted(node, transaction, doubt, ctx);
  else ctx.barrier();
  ctx.send(from, { kind: "preCommitted", transaction });
}

function becomePreCommitted(node: CommitNode, transaction: number, doubt: Doubt, ctx: Ctx): void {
  doubt.status = "preCommitted";
  const forced = ctx.rules.isForced(ctx.settings.variant, "preCommitted");
  write(node, { what: "preCommitted", transaction, leader: doubt.leader }, forced, ctx);
}

/** Applies the termination rule to the states that peers reported before the timeout. */
export function terminate(node: CommitNode, transaction: number, doubt: Doubt, ctx: Ctx): void {
  const { states, status } = doubt;
  doubt.states = null;
  if (states === null || states.has(doubt.leader)) return; // The coordinator is alive and will decide.
  // A node that has restarted may have missed a decision while it was down. It may rely on its own state only
  // if all participants have replied and the coordinator is one of them. A separate coordinator might already
  // have told the client an outcome.
  const allReplied = states.size === ctx.settings.participants - 1 && !isSeparateSite(ctx.settings);
  const reports = [...states].filter(
    ([, { state, recovered }]) => allReplied || !recovered || isOutcome(state),
  );
  const known = reports.find(([, { state }]) => isOutcome(state));
  if (known === undefined) {
    if (doubt.recovered && !allReplied) return;
    if (reports.some(([other]) => other < ctx.self)) return; // A lower-numbered node is the backup coordinator.
  }
  const action = ctx.rules.terminate([status, ...reports.map(([, { state }]) => state)]);
  if (action === "preCommit") {
    if (status === "prepared") becomePreCommitted(node, transaction, doubt, ctx);
    for (const [other] of reports) ctx.send(other, { kind: "preCommit", transaction });
    return; // Commit after the next round of state queries.
  }
  node.terminated++;
  settle(node, transaction, action === "commit", ctx);
  for (const other of others(doubt, ctx))
    ctx.send(other, { kind: "decision", transaction, commits: action === "commit", secondHand: true });
}

const isOutcome = (state: ParticipantState): boolean => state === "committed" || state === "aborted";
