/**
 * The Fast Paxos coordinator. It finishes slots left open by earlier ballots, opens a fast round, and
 * resolves collisions and stalled slots (Lamport, "Fast Paxos", Distributed Computing 19(2), 2006, §3.1 to
 * §3.3).
 *
 * Collisions use coordinated recovery (§3.2). The same node coordinates rounds i and i + 1, so the votes of
 * round i serve as promises for round i + 1 and phase 1 is skipped.
 */
import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { isBusy, isDue, leastChecks } from "../retransmission.ts";
import {
  countVotes,
  except,
  includes,
  including,
  intersection,
  type NodeSet,
  singleton,
  union,
} from "../vote-sets.ts";
import * as member from "./member.ts";
import { CHECKS_BEFORE_RETRY } from "./member.ts";
import type { Ctx, FastPaxosNode, PromiseMessage, Tally, Vote, Voted } from "./state.ts";
import * as state from "./state.ts";

const { CHOSE_FAST, CHOSEN, COLLIDED, classicRound, FILLED_GAP, fastRound, idOf, newTally, TOOK_OVER } =
  state;

/** Maximum number of slots examined per periodic check. */
const MAX_SLOTS_PER_CHECK = 64;

export function promiseOf(node: FastPaxosNode, from: number, ballot: number): PromiseMessage {
  const votes: Vote[] = [];
  for (let slot = Math.max(from, node.log.first); slot < node.log.end; slot++) {
    const vote = node.log.get(slot);
    if (vote !== undefined) votes.push(vote);
  }
  return { kind: "promise", ballot, votes, held: node.held };
}

const isSettled = (node: FastPaxosNode, slot: number): boolean =>
  slot < node.tallies.first || slot < node.applied || node.log.get(slot)?.round === CHOSEN;

/**
 * Yields the first few undecided slots. Each slot's status is checked just before the slot is yielded,
 * because the caller's work on one slot can decide the next slot.
 */
function* unsettled(node: FastPaxosNode): Generator<number> {
  const upTo = Math.max(node.tallies.end, node.next);
  for (let slot = node.applied, left = MAX_SLOTS_PER_CHECK; slot < upTo && left > 0; slot++) {
    if (isSettled(node, slot)) continue;
    left--;
    yield slot;
  }
}

/**
 * Starts phase 1a with a new ballot. The node's own promise counts only once it is durable, so that a ballot
 * is never reused after a crash.
 */
export function campaign(node: FastPaxosNode, ctx: Ctx): void {
  node.promised = (Math.floor(node.promised / ctx.nodes) + 1) * ctx.nodes + ctx.self;
  node.role = "candidate";
  node.promises = new Array<PromiseMessage | undefined>(ctx.nodes).fill(undefined);
  const own = promiseOf(node, node.applied, node.promised);
  ctx.rules.savePromise(node, ctx);
  ctx.broadcast({ kind: "prepare", ballot: node.promised, from: node.applied });
  ctx.send(ctx.self, own);
}

export function handlePromise(node: FastPaxosNode, m: PromiseMessage, from: NodeId, ctx: Ctx): void {
  if (node.role !== "candidate" || m.ballot !== node.promised) return;
  node.promises[from] = m;
  member.compactBefore(node, m.held, ctx);
  for (const { slot, round, operation } of m.votes)
    if (round === CHOSEN) member.markChosen(node, slot, operation, ctx);
  const promises = node.promises.filter((known): known is PromiseMessage => known !== undefined);
  if (promises.length >= ctx.rules.promisesNeeded(ctx.settings)) becomeCoordinator(node, promises, ctx);
}

function becomeCoordinator(node: FastPaxosNode, promises: readonly PromiseMessage[], ctx: Ctx): void {
  ctx.claim("leader", node.promised, ctx.self);
  node.timesLed++;
  node.role = "coordinator";
  if (node.promised >= ctx.nodes) node.happened |= TOOK_OVER;
  node.tallies = new SlidingLog<Tally>(node.applied);
  node.appliedAt.fill(0);
  let end = node.log.end;
  for (const { votes } of promises) for (const { slot } of votes) end = Math.max(end, slot + 1);
  node.fastBallot = node.promised;
  node.fastFrom = ctx.rules.openFrom(node.applied, end);
  node.next = Math.max(node.next, node.fastFrom);
  ctx.clearTimer("election");
  for (let slot = node.applied; slot < node.fastFrom; slot++) {
    if (node.log.get(slot)?.round === CHOSEN) continue;
    const votes = promises.flatMap((m) => m.votes.filter((vote) => vote.slot === slot));
    if (votes.length === 0) {
      if (!ctx.rules.fillsGaps) continue;
      node.happened |= FILLED_GAP;
    }
    const { fastQuorum } = ctx.settings;
    beginClassicRound(node, slot, ctx.rules.pick(votes, promises.length, ctx.nodes, fastQuorum), ctx);
  }
  announceFastRound(node, ctx);
  member.proposePending(node, ctx);
}

/**
 * Broadcasts the "any" message, which lets acceptors vote for any value in all remaining slots (phase 2a of
 * the fast round, §3.1).
 */
function announceFastRound(node: FastPaxosNode, ctx: Ctx): void {
  const { promised: ballot, fastFrom: from, applied: known, held } = node;
  ctx.broadcast({ kind: "any", ballot, from, known, held });
}

/** Starts phase 2a of the classic round, which fixes the slot's value for this ballot. */
function beginClassicRound(node: FastPaxosNode, slot: number, operation: Operation | null, ctx: Ctx): void {
  const tally = tallyOf(node, slot);
  tally.isClassic = true;
  tally.value = operation;
  tally.age = 0;
  ctx.broadcast({ kind: "accept", ballot: node.promised, slot, operation });
  member.voteClassic(node, slot, operation, ctx);
}

function tallyOf(node: FastPaxosNode, slot: number): Tally {
  const known = node.tallies.get(slot);
  if (known !== undefined) return known;
  const made = newTally(node.group);
  node.tallies.set(slot, made);
  return made;
}

export function handleVote(node: FastPaxosNode, m: Voted, from: NodeId, ctx: Ctx): void {
  if (m.applied > node.appliedAt[from]) node.appliedAt[from] = m.applied;
  node.silent = except(node.silent, singleton(from));
  const { slot } = m;
  if (isSettled(node, slot)) return;
  const tally = tallyOf(node, slot);
  if (tally.isClassic) {
    if (!ctx.rules.isOfRound(m.round, classicRound(node.promised))) return;
    tally.classic = ctx.rules.addVote(tally.classic, from);
    if (countVotes(tally.classic) >= ctx.rules.classicNeeded(ctx.settings))
      decide(node, slot, tally.value, ctx);
    return;
  }
  if (m.round !== fastRound(node.promised) || tally.ids[from] !== undefined) return;
  tally.ids[from] = m.id;
  tally.voters++;
  const count = (tally.counts.get(m.id) ?? 0) + 1;
  tally.counts.set(m.id, count);
  tally.most = Math.max(tally.most, count);
  evaluateFastVotes(node, slot, tally, ctx);
}

/**
 * Decides the slot if one value has a fast quorum of votes. Starts collision recovery if no value can still
 * reach a fast quorum.
 *
 * Unresponsive acceptors are assumed not to vote. If too few acceptors remain for a fast quorum, slots go
 * straight to the classic round.
 */
function evaluateFastVotes(node: FastPaxosNode, slot: number, tally: Tally, ctx: Ctx): void {
  const { most } = tally;
  const needed = ctx.rules.fastNeeded(ctx.settings);
  if (most >= needed) {
    if (tally.chosenId === undefined) node.fastCommits++;
    tally.chosenId = tally.ids.find((id) => id !== undefined && tally.counts.get(id) === most);
    node.happened |= CHOSE_FAST;
    decideById(node, slot, tally, ctx);
    return;
  }
  const unresponsive = node.silent === 0 ? 0 : countVotes(intersection(missingVoters(tally), node.silent));
  if (
    most + ctx.nodes - tally.voters - unresponsive < needed &&
    tally.voters >= ctx.rules.promisesNeeded(ctx.settings)
  )
    recoverFromCollision(node, slot, tally, ctx);
}

/** Returns the acceptors that have not voted in the fast round. */
function missingVoters({ ids }: Tally): NodeSet {
  return ids.reduce<NodeSet>((set, id, node) => (id === undefined ? including(set, node) : set), 0);
}

/** Recovers from a collision by treating the fast round's votes as promises for the classic round (§3.2). */
function recoverFromCollision(node: FastPaxosNode, slot: number, tally: Tally, ctx: Ctx): void {
  const round = fastRound(node.promised);
  const votes: Vote[] = [];
  for (let voter = 0; voter < ctx.nodes; voter++) {
    const id = tally.ids[voter];
    if (id === undefined) continue;
    const operation = valueWithId(node, slot, tally, id);
    if (operation === undefined) ctx.send(voter, { kind: "fetch", slot });
    else votes.push({ slot, round, operation });
  }
  if (votes.length < tally.voters) return; // Wait until the missing values have been fetched.
  node.happened |= COLLIDED;
  node.slowCommits++;
  beginClassicRound(node, slot, ctx.rules.pick(votes, tally.voters, ctx.nodes, ctx.settings.fastQuorum), ctx);
}

function decideById(node: FastPaxosNode, slot: number, tally: Tally, ctx: Ctx): void {
  const id = tally.chosenId as number;
  const operation = valueWithId(node, slot, tally, id);
  if (operation !== undefined) decide(node, slot, operation, ctx);
  else ctx.send(tally.ids.indexOf(id), { kind: "fetch", slot });
}

/**
 * Looks up the value with ID `id` among the slot's known proposals. Returns null for the no-op, and undefined
 * if the value is unknown.
 */
function valueWithId(
  node: FastPaxosNode,
  slot: number,
  tally: Tally,
  id: number,
): Operation | null | undefined {
  if (id < 0) return null;
  const vote = node.log.get(slot);
  if (vote !== undefined && idOf(vote.operation) === id) return vote.operation;
  return tally.seen.find((operation) => idOf(operation) === id);
}

function decide(node: FastPaxosNode, slot: number, operation: Operation | null, ctx: Ctx): void {
  ctx.broadcast({ kind: "chosen", slot, id: idOf(operation) });
  member.markChosen(node, slot, operation, ctx);
  node.tallies.dropBefore(node.applied);
}

/** Runs once per heartbeat interval. Announces the fast round again, and retries stalled slots. */
export function checkProgress(node: FastPaxosNode, ctx: Ctx): void {
  member.compactBefore(node, Math.min(node.applied, ...node.appliedAt), ctx);
  ctx.barrier(); // A retransmission must not go out before the state behind the original message is durable.
  announceFastRound(node, ctx);
  if (isBusy(ctx.backlog(), ctx.settings.heartbeatInterval)) return;
  const leastAge = leastChecks(CHECKS_BEFORE_RETRY, ctx.settings.heartbeatInterval, ctx);
  for (const slot of unsettled(node)) {
    const tally = tallyOf(node, slot);
    const age = tally.age++;
    if (age >= leastAge && isDue(age, CHECKS_BEFORE_RETRY)) retrySlot(node, slot, tally, ctx);
  }
}

/**
 * Retries a slot that has stalled because messages were lost or too few acceptors are up for a fast quorum.
 */
function retrySlot(node: FastPaxosNode, slot: number, tally: Tally, ctx: Ctx): void {
  if (tally.isClassic) {
    const accept = { kind: "accept", ballot: node.promised, slot, operation: tally.value } as const;
    for (let to = 0; to < ctx.nodes; to++)
      if (to !== ctx.self && !includes(tally.classic, to)) ctx.send(to, accept);
  } else if (tally.chosenId !== undefined) {
    decideById(node, slot, tally, ctx);
  } else if (tally.voters >= ctx.rules.promisesNeeded(ctx.settings)) {
    node.silent = union(node.silent, missingVoters(tally));
    evaluateFastVotes(node, slot, tally, ctx);
  } else {
    const [id] = tally.ids.filter((known) => known !== undefined);
    if (id === undefined && !ctx.rules.fillsGaps) return;
    const operation = id === undefined ? null : valueWithId(node, slot, tally, id);
    if (id === undefined) node.happened |= FILLED_GAP;
    if (operation === undefined) {
      ctx.send(tally.ids.indexOf(id), { kind: "fetch", slot });
      return;
    }
    ctx.broadcast({ kind: "propose", slot, operation });
    member.voteFast(node, slot, operation, ctx.self, ctx);
  }
}

/**
 * Remembers a value proposed for a slot, even if this node voted for a different value, because the proposed
 * value may still be chosen.
 */
export function recordProposal(
  node: FastPaxosNode,
  slot: number,
  operation: Operation | null,
  ctx: Ctx,
): void {
  if (isSettled(node, slot)) return;
  const tally = tallyOf(node, slot);
  const vote = node.log.get(slot);
  if (tally.isClassic || (vote !== undefined && idOf(vote.operation) === idOf(operation))) return;
  if (tally.seen.some((known) => idOf(known) === idOf(operation))) return;
  tally.seen.push(operation);
  if (tally.chosenId !== undefined) decideById(node, slot, tally, ctx);
  else if (tally.voters > 0) evaluateFastVotes(node, slot, tally, ctx);
}
