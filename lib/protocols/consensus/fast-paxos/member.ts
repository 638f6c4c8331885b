/**
 * The proposer, acceptor, and learner roles that every Fast Paxos node plays (Lamport, "Fast Paxos",
 * Distributed Computing 19(2), 2006, §3.1 and §3.2). A proposer that loses a collision retries in a later
 * slot.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { batcherFor } from "../batching.ts";
import { commandOf, operationsOf } from "../commands.ts";
import { isBusy, isDue, leastChecks } from "../retransmission.ts";
import { countVotes } from "../vote-sets.ts";
import type { Ctx, FastPaxosMessage, FastPaxosNode, OwnProposal, Vote, Voted } from "./state.ts";
import {
  applyWrite,
  CAUGHT_UP,
  CHOSE_FAST,
  CHOSEN,
  classicRound,
  fastRound,
  idOf,
  isFast,
  REPEATED,
  RETRIED,
} from "./state.ts";

/** Batch size, in slots, for catch-up replies and retransmissions. */
const MAX_BATCH = 256;
/** Number of periodic checks before a message is presumed lost. Checks are at least one round trip apart. */
export const CHECKS_BEFORE_RETRY = 2;
/** Number of slots that an operation may lose before other nodes propose it too. */
const LOSSES_BEFORE_RELAY = 8;

type MessageOf<K extends FastPaxosMessage["kind"]> = Extract<FastPaxosMessage, { kind: K }>;

/** Returns whether a fast round is open in the ballot that this node has promised. */
export const isFastRoundOpen = (node: FastPaxosNode): boolean =>
  node.promised >= 0 && node.fastBallot === node.promised;
export const coordinatorOf = (node: FastPaxosNode): NodeId => node.promised % node.group;

const nextSlot = (node: FastPaxosNode): number => Math.max(node.next, node.fastFrom);

function propose(node: FastPaxosNode, operation: Operation, ctx: Ctx, losses = 0): void {
  if (!isFastRoundOpen(node)) {
    node.pending.push(operation);
    return;
  }
  const slot = nextSlot(node);
  node.ownProposals.set(slot, { operation, ballot: node.promised, votes: 0, age: 0, losses });
  ctx.broadcast({ kind: "propose", slot, operation });
  voteFast(node, slot, operation, ctx.self, ctx);
}

/** Proposes another node's operation once. That node retries it, and replies to the client. */
export function proposeRelayed(node: FastPaxosNode, operation: Operation, ctx: Ctx): void {
  if (!isFastRoundOpen(node)) return;
  const slot = nextSlot(node);
  ctx.broadcast({ kind: "propose", slot, operation });
  voteFast(node, slot, operation, ctx.self, ctx);
}

/** Retransmits proposals that may have been lost. */
export function retransmitProposals(node: FastPaxosNode, ctx: Ctx): void {
  if (!isFastRoundOpen(node) || isBusy(ctx.backlog(), ctx.settings.heartbeatInterval)) return;
  const leastAge = leastChecks(CHECKS_BEFORE_RETRY, ctx.settings.heartbeatInterval, ctx);
  let left = MAX_BATCH;
  for (const [slot, mine] of node.ownProposals) {
    if (!isDue(++mine.age, CHECKS_BEFORE_RETRY) || mine.age < leastAge || slot < node.fastFrom || left-- <= 0)
      continue;
    if (node.log.get(slot)?.round === CHOSEN) continue;
    if (mine.ballot !== node.promised) Object.assign(mine, { ballot: node.promised, votes: 0 });
    ctx.broadcast({ kind: "propose", slot, operation: mine.operation });
    voteFast(node, slot, mine.operation, ctx.self, ctx);
  }
}

function put(node: FastPaxosNode, vote: Vote): void {
  node.log.set(vote.slot, vote);
  if (vote.slot >= node.next) node.next = vote.slot + 1;
}

function sendVoted(node: FastPaxosNode, vote: Vote, proposer: NodeId, ctx: Ctx): void {
  const { slot, round, operation } = vote;
  const voted = { kind: "voted", round, slot, id: idOf(operation), applied: node.applied } as const;
  const coordinator = coordinatorOf(node);
  ctx.send(coordinator, voted);
  if (proposer !== coordinator) ctx.send(proposer, voted);
}

/**
 * Handles a proposal in the fast round (phase 2b). Votes for the proposal, unless this node has already voted
 * in the slot or knows the chosen value. In that case, resends the vote or the decision.
 */
export function voteFast(
  node: FastPaxosNode,
  slot: number,
  operation: Operation | null,
  proposer: NodeId,
  ctx: Ctx,
): void {
  if (slot < node.log.first) return; // Every node has already applied this slot.
  const known = node.log.get(slot);
  if (known?.round === CHOSEN) {
    if (proposer !== ctx.self) sendSlot(node, slot, proposer, ctx);
  } else if (ctx.rules.mayVoteFast(node, slot)) {
    const vote = { slot, round: fastRound(node.promised), operation };
    put(node, vote);
    ctx.rules.saveVote(node, vote, ctx);
    sendVoted(node, vote, proposer, ctx);
  } else if (known?.round === fastRound(node.promised)) {
    // Resend the vote in case it was lost. If the vote was for a different value than this proposal, only the
    // coordinator needs to receive the vote.
    const isSame = idOf(known.operation) === idOf(operation);
    if (!isSame && proposer !== coordinatorOf(node)) return;
    ctx.barrier();
    sendVoted(node, known, proposer, ctx);
  }
}

/** Votes in the classic round of the promised ballot (phase 2b). */
export function voteClassic(node: FastPaxosNode, slot: number, operation: Operation | null, ctx: Ctx): void {
  if (slot < node.log.first) return;
  const vote = { slot, round: classicRound(node.promised), operation };
  if (node.log.get(slot)?.round === CHOSEN) {
    ctx.barrier();
  } else {
    put(node, vote);
    ctx.rules.saveVote(node, vote, ctx);
  }
  const coordinator = coordinatorOf(node);
  sendVoted(node, vote, coordinator, ctx);
  retryLoser(node, slot, operation, ctx);
}

/**
 * If this node proposed an operation for `slot` but a different value, `winner`, was chosen, proposes the
 * operation again in a later slot. After many losses, each retry also goes through another node, starting with
 * the coordinator.
 */
function retryLoser(node: FastPaxosNode, slot: number, winner: Operation | null, ctx: Ctx): void {
  const mine = node.ownProposals.get(slot);
  if (mine === undefined || mine.operation.id === idOf(winner)) return;
  node.ownProposals.delete(slot);
  const { operation, losses } = mine;
  // A relayed copy may have been applied by now.
  if (losses >= LOSSES_BEFORE_RELAY && !node.relayedIds.has(operation.id)) return;
  node.happened |= RETRIED;
  const turn = losses + 1 - LOSSES_BEFORE_RELAY;
  if (turn >= 0) {
    node.relayedIds.add(operation.id);
    const relay = (coordinatorOf(node) + turn) % node.group;
    if (relay !== ctx.self) ctx.send(relay, { kind: "relay", operation });
  }
  propose(node, operation, ctx, losses + 1);
}

/** Records the value chosen for a slot, and applies all slots that have become ready. */
export function markChosen(node: FastPaxosNode, slot: number, operation: Operation | null, ctx: Ctx): void {
  const vote = node.log.get(slot);
  if (slot < node.log.first || vote?.round === CHOSEN) return;
  ctx.claim("chosen", slot, idOf(operation) + 1);
  const entry = { slot, round: CHOSEN, operation };
  put(node, entry);
  // An applied slot must be restorable after a crash, so persist the chosen value. If this node voted for
  // that value, the value is already on disk.
  if (vote === undefined || idOf(vote.operation) !== idOf(operation)) ctx.rules.saveVote(node, entry, ctx);
  let next = node.log.get(node.applied);
  while (next?.round === CHOSEN) {
    apply(node, next, ctx);
    next = node.log.get(node.applied);
  }
  retryLoser(node, slot, operation, ctx);
}

function apply(node: FastPaxosNode, { slot, operation }: Vote, ctx: Ctx): void {
  node.applied = slot + 1;
  if (operation === null) return;
  const mine: OwnProposal | undefined = node.ownProposals.get(slot);
  const isOwnProposal = mine?.operation.id === operation.id;
  if (isOwnProposal) node.ownProposals.delete(slot);
  const isRelayed = node.relayedIds.delete(operation.id);
  for (const member of operationsOf(operation)) applyOperation(node, member, isOwnProposal || isRelayed, ctx);
}

function applyOperation(node: FastPaxosNode, operation: Operation, isOwnProposal: boolean, ctx: Ctx): void {
  node.proposedIds.delete(operation.id);
  const { machine } = node;
  if (operation.kind === "write" || isOwnProposal) ctx.execute(1);
  if (operation.kind === "read") {
    if (isOwnProposal) machine.answer(operation, ctx);
    return;
  }
  const repeated = ctx.rules.isRepeated(machine, operation);
  if (repeated) node.happened |= REPEATED;
  applyWrite(machine, operation, repeated);
  if (isOwnProposal && machine.applied.has(operation.id)) machine.answer(operation, ctx);
}

export function sendSlot(node: FastPaxosNode, slot: number, to: NodeId, ctx: Ctx): void {
  const vote = node.log.get(slot);
  if (vote === undefined) return;
  if (vote.round === CHOSEN) ctx.send(to, { kind: "learned", entries: [vote], known: 0 });
  else ctx.send(to, { kind: "value", slot, operation: vote.operation });
}

export const batcher = batcherFor((node: FastPaxosNode, operations, ctx: Ctx) =>
  propose(node, commandOf(operations), ctx),
);

/** Proposes a client's operation in the next free slot, or queues it until a fast round opens. */
export function handleRequest(node: FastPaxosNode, operation: Operation, ctx: Ctx): void {
  if (node.proposedIds.has(operation.id)) return;
  node.proposedIds.add(operation.id);
  batcher.add(node, operation, ctx);
}

/** Proposes the operations that were waiting for a fast round to open. */
export function proposePending(node: FastPaxosNode, ctx: Ctx): void {
  if (node.pending.length === 0 || !isFastRoundOpen(node)) return;
  for (const operation of node.pending.splice(0)) propose(node, operation, ctx);
}

/** Counts a vote for this node's own proposal, which is chosen once it has a fast quorum. */
export function countOwnVote(node: FastPaxosNode, m: Voted, from: NodeId, ctx: Ctx): void {
  const mine = node.ownProposals.get(m.slot);
  if (mine === undefined || !isFast(m.round) || m.id !== mine.operation.id) return;
  if (m.round !== fastRound(mine.ballot)) return;
  mine.votes = ctx.rules.addVote(mine.votes, from);
  if (countVotes(mine.votes) < ctx.rules.fastNeeded(ctx.settings)) return;
  node.happened |= CHOSE_FAST;
  markChosen(node, m.slot, mine.operation, ctx);
}

/**
 * Drops the slots below `held`, which every node has applied. If this node has restarted since it applied
 * those slots, it first applies them again from its log.
 */
export function compactBefore(node: FastPaxosNode, held: number, ctx: Ctx): void {
  if (held <= node.held) return;
  node.held = held;
  while (node.applied < held) {
    const vote = node.log.get(node.applied);
    if (vote === undefined) return;
    markChosen(node, vote.slot, vote.operation, ctx);
  }
  node.log.dropBefore(held);
}

export function handleChosen(
  node: FastPaxosNode,
  { slot, id }: MessageOf<"chosen">,
  from: NodeId,
  ctx: Ctx,
): void {
  if (slot < node.log.first) return;
  const vote = node.log.get(slot);
  const own = node.ownProposals.get(slot)?.operation;
  if (vote?.round === CHOSEN) return;
  if (vote !== undefined && ctx.rules.isSame(vote, id)) markChosen(node, slot, vote.operation, ctx);
  else if (own?.id === id) markChosen(node, slot, own, ctx);
  else if (id < 0) markChosen(node, slot, null, ctx);
  else ctx.send(from, { kind: "fetch", slot });
}

/** Sends node `to` a batch of chosen slots, starting at slot `from`. */
export function sendCatchUp(node: FastPaxosNode, from: number, to: NodeId, ctx: Ctx): void {
  const entries: Vote[] = [];
  const upTo = Math.min(node.log.end, from + MAX_BATCH);
  for (let slot = Math.max(from, node.log.first); slot < upTo; slot++) {
    const vote = node.log.get(slot);
    if (vote?.round === CHOSEN) entries.push(vote);
  }
  if (entries.length > 0) ctx.send(to, { kind: "learned", entries, known: node.applied });
}

export function handleCatchUp(node: FastPaxosNode, m: MessageOf<"learned">, from: NodeId, ctx: Ctx): void {
  const before = node.applied;
  for (const { slot, operation } of m.entries) markChosen(node, slot, operation, ctx);
  if (node.applied === before) return;
  node.happened |= CAUGHT_UP;
  if (m.known > node.applied) ctx.send(from, { kind: "learn", from: node.applied });
}
