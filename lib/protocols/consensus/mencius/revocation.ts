/**
 * Mencius revocation, which decides a range of a suspected server's slots at once (Mao, Junqueira & Marzullo,
 * OSDI 2008, §4.3, Rule 3, and §4.4, Optimization 3).
 *
 * A revocation is a round of Paxos in a higher ballot. It preserves any value that may have been chosen and
 * fills the other slots with no-ops. A false suspicion therefore costs time but is safe.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { countVotes, including } from "../vote-sets.ts";
import { choose, executeReady } from "./execution.ts";
import {
  CHOSEN,
  type Ctx,
  firstOf,
  isSettled,
  type MenciusMessage,
  type MenciusNode,
  slotAt,
  type Vote,
} from "./state.ts";

type MessageOf<K extends MenciusMessage["kind"]> = Extract<MenciusMessage, { kind: K }>;

/** Starts revoking `owner`'s slots in the range [`from`, `to`). */
export function revoke(node: MenciusNode, owner: NodeId, from: number, to: number, ctx: Ctx): void {
  const ballot = (Math.floor(node.highestBallot / node.group) + 1) * node.group + node.id;
  node.highestBallot = ballot;
  node.revocation = { ballot, owner, from, to, phase: "prepare", answers: 0, best: new Map() };
  ctx.rules.saveBallot(node, ctx);
  const prepare = { kind: "prepare", ballot, owner, from, to } as const;
  ctx.broadcast(prepare);
  ctx.send(node.id, prepare);
}

/**
 * Returns the undecided slots in a range. If this server has promised a higher ballot for any of them,
 * rejects the request and returns null.
 */
function openSlots(
  node: MenciusNode,
  { owner, from, to, ballot }: MessageOf<"prepare"> | MessageOf<"accept">,
  sender: NodeId,
  ctx: Ctx,
): number[] | null {
  node.highestBallot = Math.max(node.highestBallot, ballot);
  const open: number[] = [];
  for (let slot = firstOf(node, owner, Math.max(from, node.slots.first)); slot < to; slot += node.group) {
    if (isSettled(node, slot)) continue;
    const known = slotAt(node, slot);
    if (!ctx.rules.mayVote(known, ballot)) {
      ctx.send(sender, { kind: "refused", ballot: known.promised });
      return null;
    }
    open.push(slot);
  }
  return open;
}

export function onPrepare(node: MenciusNode, m: MessageOf<"prepare">, sender: NodeId, ctx: Ctx): void {
  if (m.owner === node.id) ctx.rules.passRevoked(node, m.to);
  const open = openSlots(node, m, sender, ctx);
  if (open === null) return;
  for (const slot of open) slotAt(node, slot).promised = m.ballot;
  const { owner, from, to, ballot } = m;
  const votes: Vote[] = [];
  for (let slot = firstOf(node, owner, Math.max(from, node.slots.first)); slot < to; slot += node.group) {
    const known = node.slots.get(slot);
    if (known !== undefined && known.ballot >= 0)
      votes.push({ slot, ballot: known.ballot, operation: known.operation });
  }
  ctx.rules.savePromises(node, open, ctx);
  ctx.send(sender, { kind: "promise", ballot, owner, from, to, votes });
}

export function onPromise(node: MenciusNode, m: MessageOf<"promise">, sender: NodeId, ctx: Ctx): void {
  const { revocation } = node;
  if (revocation === null || revocation.ballot !== m.ballot || revocation.phase !== "prepare") return;
  const { best, ballot, owner, from, to } = revocation;
  for (const vote of m.votes) if (ctx.rules.outranks(vote, best.get(vote.slot))) best.set(vote.slot, vote);
  revocation.answers = including(revocation.answers, sender);
  if (countVotes(revocation.answers) < ctx.rules.quorum(ctx.settings)) return;
  revocation.phase = "accept";
  revocation.answers = 0;
  const votes: Vote[] = [];
  for (const [slot, vote] of best) {
    const operation = ctx.rules.valueToPropose(vote);
    votes.push({ slot, ballot, operation });
    if (operation !== null && vote.ballot < CHOSEN) node.recovered++;
  }
  const accept = { kind: "accept", ballot, owner, from, to, votes } as const;
  ctx.broadcast(accept);
  ctx.send(node.id, accept);
}

export function onAccept(node: MenciusNode, m: MessageOf<"accept">, sender: NodeId, ctx: Ctx): void {
  if (m.owner === node.id) ctx.rules.passRevoked(node, m.to);
  const open = openSlots(node, m, sender, ctx);
  if (open === null) return;
  const values = m.votes.length === 0 ? NO_VALUES : valuesOf(m.votes);
  const others = conflictingChosenValues(node, m, values);
  if (others.length > 0) {
    ctx.send(sender, { kind: "chosen", votes: others });
    return;
  }
  for (const slot of open) {
    const known = slotAt(node, slot);
    known.promised = m.ballot;
    known.ballot = m.ballot;
    known.operation = values.get(slot) ?? null;
  }
  const { ballot, owner, from, to } = m;
  ctx.rules.saveVotes(node, open, ctx);
  ctx.send(sender, { kind: "acceptedRange", ballot, owner, from, to });
}

const NO_VALUES: ReadonlyMap<number, Operation | null> = new Map();

function valuesOf(votes: readonly Vote[]): ReadonlyMap<number, Operation | null> {
  const values = new Map<number, Operation | null>();
  for (const { slot, operation } of votes) values.set(slot, operation);
  return values;
}

/**
 * Returns the chosen values in a range that conflict with the proposal. A conflict means that a higher ballot
 * has preempted the proposer without its knowledge.
 */
function conflictingChosenValues(
  node: MenciusNode,
  { owner, from, to }: MessageOf<"accept">,
  values: ReadonlyMap<number, Operation | null>,
): Vote[] {
  const others: Vote[] = [];
  for (let slot = firstOf(node, owner, Math.max(from, node.slots.first)); slot < to; slot += node.group) {
    const known = node.slots.get(slot);
    if (known?.ballot === CHOSEN && known.operation?.id !== values.get(slot)?.id)
      others.push({ slot, ballot: CHOSEN, operation: known.operation });
  }
  return others;
}

export function onAcceptedRange(
  node: MenciusNode,
  m: MessageOf<"acceptedRange">,
  sender: NodeId,
  ctx: Ctx,
): void {
  const { revocation } = node;
  if (revocation === null || revocation.ballot !== m.ballot || revocation.phase !== "accept") return;
  revocation.answers = including(revocation.answers, sender);
  if (countVotes(revocation.answers) < ctx.rules.quorum(ctx.settings)) return;
  node.revocation = null;
  node.revocations++;
  const { owner, from, to, best } = revocation;
  const votes: Vote[] = [];
  for (let slot = firstOf(node, owner, Math.max(from, node.slots.first)); slot < to; slot += node.group)
    votes.push({ slot, ballot: CHOSEN, operation: ctx.rules.valueToPropose(best.get(slot)) });
  ctx.broadcast({ kind: "chosen", votes });
  learnChosen(node, votes, ctx);
}

/** Records and persists chosen values, and executes the slots that have become ready. */
export function learnChosen(node: MenciusNode, votes: readonly Vote[], ctx: Ctx): void {
  const changed: number[] = [];
  for (const { slot, operation } of votes) if (choose(node, slot, operation, ctx)) changed.push(slot);
  if (changed.length > 0) ctx.rules.saveVotes(node, changed, ctx);
  executeReady(node, ctx);
}
