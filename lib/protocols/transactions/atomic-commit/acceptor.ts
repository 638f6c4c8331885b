/**
 * The acceptors of Paxos Commit, any of which can lead: Paxos on every participant's vote.
 *
 * Gray and Lamport, "Consensus on Transaction Commit", TODS 2006, §4 and 5. A participant's vote is phase 2a of ballot 0 of its
 * instance. An acceptor gathers all of them, writes once and answers once. Later ballots settle all instances of a transaction
 * together, so what they accept is its outcome.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { isSettled, settle } from "./outcome.ts";
import { type Ballot, type CommitNode, type Count, type Ctx, type Said, type Vote, write } from "./state.ts";

const NONE: Ballot = { promised: 0, accepted: 0, outcome: null, votes: new Map() };

const ballotOf = ({ log }: CommitNode, transaction: number): Ballot => log.ballots.get(transaction) ?? NONE;

/** A participant that is prepared wants to commit: this acceptor leads. */
export function beginBallot(node: CommitNode, m: Said<"begin">, from: NodeId, ctx: Ctx): void {
  const { transaction, operation } = m;
  if (!node.seen.addNew(transaction)) return;
  node.leads = true;
  for (let to = 0; to < ctx.settings.participants; to++)
    if (to !== from) ctx.send(to, { kind: "prepare", transaction, operation, leader: ctx.self });
  takeVote(node, transaction, from, "yes", ctx.self, ctx);
}

/** Accepted in ballot 0: that everybody has voted yes. */
function allYesOf(node: CommitNode, votes: Ballot["votes"]): Ballot {
  node.allYes ??= { ...NONE, votes };
  return node.allYes;
}

/** Phase 2a of ballot 0, of one instance. */
export function takeVote(
  node: CommitNode,
  transaction: number,
  participant: NodeId,
  vote: Vote,
  leader: NodeId,
  ctx: Ctx,
): void {
  const { variant, participants } = ctx.settings;
  let ballot = node.log.ballots.get(transaction);
  if (ballot === undefined) {
    ballot = { ...NONE, votes: new Map() };
    node.log.ballots.set(transaction, ballot);
  }
  const { votes } = ballot;
  if (ballot.promised > 0 || votes.has(participant)) return;
  // Gathered, and not accepted yet: from the first record on they stay as they are.
  (votes as Map<NodeId, Vote>).set(participant, vote);
  if (votes.size < participants) return;
  const yes: NodeId[] = [];
  for (const [who, cast] of votes) if (cast === "yes") yes.push(who);
  const commits = yes.length === participants;
  // Nearly all transactions end so: they share what is remembered of them.
  if (commits) ballot = allYesOf(node, votes);
  write(node, { what: "ballot", transaction, ballot }, ctx.rules.isForced(variant, "ballot"), ctx);
  // Faster Paxos Commit: the participants learn it from the acceptors themselves (§5).
  for (const to of variant === "faster-paxos" ? yes : [leader])
    ctx.send(to, { kind: "phase2b", transaction, ballot: 0, commits });
}

/** Of ballot 0 nobody has to promise anything, or asks for it. */
const [NO_PROMISES, NOBODY]: [Count["promises"], Count["askers"]] = [new Map(), new Set()];

export function phase2b(node: CommitNode, m: Said<"phase2b">, from: NodeId, ctx: Ctx): void {
  const { transaction, ballot, commits } = m;
  let count = node.counts.get(transaction);
  if (count === undefined) {
    if (ballot > 0 || node.outcomes.has(transaction)) return; // of a ballot before a crash, or done
    count = { ballot: 0, promises: NO_PROMISES, accepted: new Set(), askers: NOBODY };
    node.counts.set(transaction, count);
  }
  if (count.ballot !== ballot) return;
  count.accepted.add(from);
  if (count.accepted.size < ctx.rules.quorum(ctx.settings.toleratedFaults)) return;
  node.counts.delete(transaction);
  if (ballot === 0 && ctx.settings.variant === "faster-paxos") {
    if (!isSettled(node, transaction)) settle(node, transaction, commits, ctx);
    return;
  }
  ctx.claim("outcome", transaction, commits ? 1 : 0);
  node.outcomes.set(transaction, commits);
  const { votes } = ballotOf(node, transaction);
  for (let to = 0; to < ctx.settings.participants; to++)
    if (votes.get(to) !== "no") ctx.send(to, { kind: "decision", transaction, commits });
}

/** A participant is in doubt: this acceptor tells it, or leads a ballot that ends the transaction. */
export function lead(node: CommitNode, transaction: number, from: NodeId, ctx: Ctx): void {
  const outcome = node.outcomes.get(transaction);
  if (outcome !== undefined) {
    ctx.send(from, { kind: "decision", transaction, commits: outcome });
    return;
  }
  const running = node.counts.get(transaction);
  if (running !== undefined && running.ballot > 0 && !running.askers.has(from)) {
    running.askers.add(from);
    return;
  }
  const { members } = node.coordinators;
  const { promised } = ballotOf(node, transaction);
  const ballot = (Math.floor(promised / members.length) + 1) * members.length + members.indexOf(ctx.self);
  const count: Count = { ballot, promises: new Map(), accepted: new Set(), askers: new Set([from]) };
  node.counts.set(transaction, count);
  node.seen.add(transaction);
  node.terminated++;
  // The own promise is durable before anybody hears of the ballot: it is used once.
  promise(node, transaction, ballot, ctx.self, ctx);
  for (const to of members) if (to !== ctx.self) ctx.send(to, { kind: "phase1a", transaction, ballot });
}

function promise(node: CommitNode, transaction: number, ballot: number, to: NodeId, ctx: Ctx): void {
  const found = { ...ballotOf(node, transaction), promised: ballot };
  write(
    node,
    { what: "ballot", transaction, ballot: found },
    ctx.rules.isForced(ctx.settings.variant, "ballot"),
    ctx,
  );
  ctx.send(to, { kind: "phase1b", transaction, ballot, found });
}

export function phase1a(node: CommitNode, m: Said<"phase1a">, from: NodeId, ctx: Ctx): void {
  const { transaction, ballot } = m;
  if (ctx.rules.mayPromise(ballot, ballotOf(node, transaction).promised))
    promise(node, transaction, ballot, from, ctx);
}

export function phase1b(node: CommitNode, m: Said<"phase1b">, from: NodeId, ctx: Ctx): void {
  const { transaction, ballot, found } = m;
  const count = node.counts.get(transaction);
  const quorum = ctx.rules.quorum(ctx.settings.toleratedFaults);
  if (count?.ballot !== ballot || count.promises.size >= quorum) return;
  count.promises.set(from, found);
  if (count.promises.size < quorum) return;
  const commits = ctx.rules.proposed([...count.promises.values()], ctx.settings.participants);
  for (const to of node.coordinators.members) ctx.send(to, { kind: "phase2a", transaction, ballot, commits });
}

export function phase2a(node: CommitNode, m: Said<"phase2a">, from: NodeId, ctx: Ctx): void {
  const { transaction, ballot, commits } = m;
  const known = ballotOf(node, transaction);
  if (!ctx.rules.mayAccept(ballot, known.promised)) return;
  const accepted = { ...known, promised: ballot, accepted: ballot, outcome: commits };
  write(
    node,
    { what: "ballot", transaction, ballot: accepted },
    ctx.rules.isForced(ctx.settings.variant, "ballot"),
    ctx,
  );
  ctx.send(from, { kind: "phase2b", transaction, ballot, commits });
}
