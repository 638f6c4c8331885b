/**
 * A participant in two-phase commit. It writes its yes vote and the decision to its replicated log before it
 * sends the vote or the acknowledgment.
 *
 * The log holds one register per transaction, written once at prepare and once at the decision. A new leader
 * reads the register to find its predecessor's vote.
 */
import type { CountedAt, Counts } from "../../../simulation/custom-metrics.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { waitsSince } from "../../overdue.ts";
import { Group } from "../../parts/calls.ts";
import { begin } from "./coordinator.ts";
import {
  type Ctx,
  coordinatorOf,
  groupsIn,
  isBySite,
  type MessageOf,
  membersOf,
  participantsOf,
  type TwoPhaseNode,
  voteCallId,
} from "./state.ts";

/**
 * Each transaction uses two operation IDs in the replicated log, one for its prepare record and one for its
 * decision. If a participant must read its vote from the log before logging the decision, that read also uses
 * the decision's ID.
 */
const PREPARE = 0;
const DECIDE = 1;
const STEPS = 2;
/** Number of registers. Transaction IDs map to registers modulo this number. */
const REGISTERS = 1 << 10;
/**
 * The values that a participant reports to the checker for its vote. `YES` means that the participant voted
 * yes, and `LOST` means that the participant's log has no record of that vote.
 */
const YES = 1;
const LOST = 0;

/** The template for log entries that no client has requested. */
const NO_CLIENT: Operation = { id: 0, kind: "write", key: 0, bytes: 0, client: 0, handle: -1 };

/** Submits a read or write of a transaction's register to the log. `of` is the client's request, if known. */
function submitToLog(
  { parts }: TwoPhaseNode,
  step: number,
  kind: Operation["kind"],
  transaction: number,
  ctx: Ctx,
  of?: Operation,
): void {
  const id = transaction * STEPS + step;
  const key = transaction % REGISTERS;
  parts[0].request({ ...(of ?? NO_CLIENT), kind, id, key }, ctx);
}

/**
 * Returns a unique ID for this participant's vote on a transaction. The ID identifies the vote to the
 * checker, and selects the shared random stream from which the vote is sampled.
 */
const voteId = ({ parts }: TwoPhaseNode, transaction: number, { nodes, settings }: Ctx): number =>
  transaction * groupsIn(nodes, settings) + parts[0].group;

/** Samples whether this participant votes no. The result is the same on every replica and every call. */
function votesNo(node: TwoPhaseNode, transaction: number, ctx: Ctx): boolean {
  if (ctx.settings.noVotes === 0) return false;
  const unable = ctx.lots(voteId(node, transaction, ctx)).uniform() < ctx.settings.noVotes;
  if (unable) ctx.claim("outcome", transaction, 0);
  return unable;
}

function voteYes(node: TwoPhaseNode, transaction: number, ctx: Ctx): void {
  const coordinator = coordinatorOf(node, transaction, ctx);
  if (coordinator === null) return;
  const participant = node.parts[0].group;
  ctx.claim("vote", voteId(node, transaction, ctx), YES);
  if (!node.prepared.has(transaction)) node.prepared.set(transaction, ctx.localTime());
  const operation = node.clients.get(transaction);
  node.calls.ask(
    voteCallId(transaction),
    new Group([coordinator]),
    operation === undefined
      ? { kind: "castVote", transaction, participant, commits: true }
      : { kind: "beginCommit", transaction, participant, operation },
    ctx,
  );
}

function prepare(node: TwoPhaseNode, operation: Operation, ctx: Ctx): void {
  const { protocol, state } = node.parts[0];
  if (ctx.rules.mayVoteYes(false) && protocol.leads?.(state)) voteYes(node, operation.id, ctx);
  submitToLog(node, PREPARE, "write", operation.id, ctx, operation);
}

function replyToClient(node: TwoPhaseNode, transaction: number, commits: boolean, ctx: Ctx): void {
  const operation = node.clients.get(transaction);
  if (operation === undefined) return;
  node.clients.delete(transaction);
  if (commits) ctx.reply(operation, operation.id);
  else ctx.refuse(operation, null);
}

/**
 * Starts a client's transaction, as its coordinator or as the participant that requests the commit. A read or
 * a single-participant write goes straight to the log, without voting.
 */
export function request(node: TwoPhaseNode, operation: Operation, ctx: Ctx): void {
  const participants = participantsOf(operation, ctx);
  const { id, kind } = operation;
  if (isBySite(ctx.settings) && kind === "write" && participants.length > 1) begin(node, operation, ctx);
  else if (!participants.includes(node.parts[0]?.group))
    ctx.refuse(operation, node.groups[participants[0]]?.to ?? membersOf(ctx.settings, participants[0])[0]);
  else if (kind === "write" && votesNo(node, id, ctx)) ctx.refuse(operation, null);
  else {
    node.clients.set(id, operation);
    if (kind === "read" || participants.length === 1) submitToLog(node, DECIDE, kind, id, ctx, operation);
    else prepare(node, operation, ctx);
  }
}

/** Returns the node's counters, including the waits of transactions that are still blocked. */
export function countsOf(
  { blocked, resolved, secondsBlocked, prepared, calls }: TwoPhaseNode,
  at?: CountedAt<unknown>,
): Counts {
  const since = [...prepared].flatMap(([transaction, cast]) =>
    calls.isOverdue(voteCallId(transaction)) ? [cast] : [],
  );
  const { waits, seconds } = waitsSince(since, at);
  return { blocked: blocked + waits, resolved: resolved + waits, secondsBlocked: secondsBlocked + seconds };
}

export function askVote(
  node: TwoPhaseNode,
  { operation }: MessageOf<"askVote">,
  from: NodeId,
  ctx: Ctx,
): void {
  const transaction = operation.id;
  const participant = node.parts[0].group;
  if (isBySite(ctx.settings)) node.coordinators.set(transaction, from);
  if (votesNo(node, transaction, ctx))
    ctx.send(from, { kind: "castVote", transaction, participant, commits: false });
  else prepare(node, operation, ctx);
}

export function decision(node: TwoPhaseNode, m: MessageOf<"decision">, from: NodeId, ctx: Ctx): void {
  const { transaction, commits } = m;
  if (isBySite(ctx.settings)) node.coordinators.set(transaction, from);
  ctx.claim("outcome", transaction, commits ? 1 : 0);
  const call = node.calls.answered(voteCallId(transaction));
  const since = node.prepared.get(transaction);
  if (call !== undefined && since !== undefined) {
    node.resolved++;
    if (call.again) {
      node.blocked++;
      node.secondsBlocked += ctx.localTime() - since;
    }
  }
  replyToClient(node, transaction, commits, ctx);
  if (commits) node.committed++;
  else node.aborted++;
  // If another replica prepared the transaction, look up its vote in the log before committing.
  submitToLog(node, DECIDE, commits && since === undefined ? "read" : "write", transaction, ctx);
}

/** Sends this node's final message about a transaction, and forgets the coordinator. */
function sendFinalReply(node: TwoPhaseNode, message: MessageOf<"done" | "elsewhere">, ctx: Ctx): void {
  const coordinator = coordinatorOf(node, message.transaction, ctx);
  if (coordinator !== null) ctx.send(coordinator, message);
  node.coordinators.delete(message.transaction);
}

/** Handles the completion of a log operation. */
export function replied(node: TwoPhaseNode, m: MessageOf<"replied">, _from: NodeId, ctx: Ctx): void {
  const { operation, value, group: participant } = m;
  const transaction = Math.floor(operation.id / STEPS);
  if (operation.id % STEPS === PREPARE) {
    if (ctx.rules.mayVoteYes(true)) voteYes(node, transaction, ctx);
  } else if (ctx.settings.participants === 1 || node.clients.get(transaction)?.kind === "read") {
    if (operation.kind === "write") node.committed++;
    replyToClient(node, transaction, true, ctx);
  } else if (operation.kind === "write") {
    node.prepared.delete(transaction);
    sendFinalReply(node, { kind: "done", transaction, participant }, ctx);
  } else {
    node.recalled++;
    if (value < transaction * STEPS) ctx.claim("vote", voteId(node, transaction, ctx), LOST);
    submitToLog(node, DECIDE, "write", transaction, ctx);
  }
}

/** Handles the log's rejection of an operation because this node is not the leader. */
export function rejected(node: TwoPhaseNode, m: MessageOf<"rejected">, _from: NodeId, ctx: Ctx): void {
  const { operation, leader, group: participant } = m;
  const transaction = Math.floor(operation.id / STEPS);
  const client = node.clients.get(transaction);
  if (operation.id % STEPS === DECIDE) node.prepared.delete(transaction);
  if (client !== undefined) {
    node.clients.delete(transaction);
    ctx.refuse(client, leader);
    return;
  }
  sendFinalReply(node, { kind: "elsewhere", transaction, participant, leader }, ctx);
}
