/**
 * Three-phase commit's termination: participants end a transaction whose coordinator is silent.
 *
 * Skeen, "Nonblocking Commit Protocols", SIGMOD 1981, §5 and 6. The lowest-numbered participant that is up coordinates. All of
 * it rests on silence meaning a crash: under a partition two such coordinators end one transaction in two ways.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { isSettled, settle, settleAlone } from "./outcome.ts";
import type { CommitNode, Ctx, Doubt, Said, Standing } from "./state.ts";
import { isApart, participantsOf, write } from "./state.ts";

const others = ({ leader }: Doubt, ctx: Ctx): NodeId[] =>
  participantsOf(leader, ctx).filter((node) => node !== ctx.self);

export function askStates(transaction: number, doubt: Doubt, ctx: Ctx): void {
  doubt.states = new Map();
  for (const other of others(doubt, ctx)) ctx.send(other, { kind: "askState", transaction });
}

/** Tells where it is; who has not voted aborts, and then nobody can commit. */
export function askState(node: CommitNode, { transaction }: Said<"askState">, from: NodeId, ctx: Ctx): void {
  const doubt = node.doubts.get(transaction);
  if (doubt === undefined && !isSettled(node, transaction)) settleAlone(node, transaction, false, ctx);
  const settled: Standing = node.log.committed.has(transaction) ? "committed" : "aborted";
  ctx.barrier();
  const [state, recovered] = [doubt?.standing ?? settled, doubt?.recovered ?? false];
  ctx.send(from, { kind: "state", transaction, state, recovered });
}

export function state(node: CommitNode, m: Said<"state">, from: NodeId, _ctx: Ctx): void {
  node.doubts.get(m.transaction)?.states?.set(from, m);
}

export function preCommit(node: CommitNode, m: Said<"preCommit">, from: NodeId, ctx: Ctx): void {
  const { transaction } = m;
  const doubt = node.doubts.get(transaction);
  if (doubt?.standing === "prepared") becomePreCommitted(node, transaction, doubt, ctx);
  else ctx.barrier();
  ctx.send(from, { kind: "preCommitted", transaction });
}

function becomePreCommitted(node: CommitNode, transaction: number, doubt: Doubt, ctx: Ctx): void {
  doubt.standing = "preCommitted";
  const forced = ctx.rules.isForced(ctx.settings.variant, "preCommitted");
  write(node, { what: "preCommitted", transaction, leader: doubt.leader }, forced, ctx);
}

/** Who was asked has had time to answer. */
export function terminate(node: CommitNode, transaction: number, doubt: Doubt, ctx: Ctx): void {
  const { states, standing } = doubt;
  doubt.states = null;
  if (states === null || states.has(doubt.leader)) return; // the coordinator is there, and will decide
  // A node that was down does not know what was done meanwhile: it counts once none is missing, a coordinator that answers clients included.
  const isWhole = states.size === ctx.settings.participants - 1 && !isApart(ctx.settings);
  const told = [...states].filter(([, { state, recovered }]) => isWhole || !recovered || isOutcome(state));
  const known = told.find(([, { state }]) => isOutcome(state));
  if (known === undefined) {
    if (doubt.recovered && !isWhole) return;
    if (told.some(([other]) => other < ctx.self)) return; // that one coordinates
  }
  const action = ctx.rules.terminate([standing, ...told.map(([, { state }]) => state)]);
  if (action === "preCommit") {
    if (standing === "prepared") becomePreCommitted(node, transaction, doubt, ctx);
    for (const [other] of told) ctx.send(other, { kind: "preCommit", transaction });
    return; // and commits when it has asked again
  }
  node.terminated++;
  settle(node, transaction, action === "commit", ctx);
  for (const other of others(doubt, ctx))
    ctx.send(other, { kind: "decision", transaction, commits: action === "commit", secondHand: true });
}

const isOutcome = (state: Standing): boolean => state === "committed" || state === "aborted";
