/**
 * Paxos Commit acceptors (Gray and Lamport, "Consensus on Transaction Commit", TODS 2006, §4 and §5). Any
 * acceptor can act as the leader.
 *
 * Each participant's vote has its own Paxos instance, and the vote is the phase 2a message of ballot 0. An
 * acceptor collects all votes of a transaction, then does one write and sends one phase 2b message. Later
 * ballots cover all instances of a transaction together, so their value is the transaction's outcome.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { isSettled, settle } from "./outcome.ts";
import {
  type Ballot,
  type BallotTally,
  type CommitNode,
  type Ctx,
  type MessageOf,
  type Vote,
  write,
} from "./state.ts";

const EMPTY_BALLOT: Ballot = { promised: 0, accepted: 0, outcome: null, votes: new Map() };

const ballotOf = ({ log }: CommitNode, transaction: number): Ballot =>
  log.ballots.get(transaction) ?? EMPTY_BALLOT;

/** Handles a prepared participant's request to commit. This acceptor becomes the transaction's leader. */
export function beginBallot(node: CommitNode, m: MessageOf<"begin">, from: NodeId, ctx: Ctx): void {
  const { transaction, operation } = m;
  if (!node.seen.addNew(transaction)) return;
  node.leads = true;
  for (let to = 0; to < ctx.settings.participants; to++)
    if (to !== from) ctx.send(to, { kind: "prepare", transaction, operation, leader: ctx.self });
  recordVote(node, transaction, from, "yes", ctx.self, ctx);
}

/**
 * Returns the ballot 0 state of a transaction in which every participant voted yes. The node reuses one
 * object for all such transactions.
 */
function allYesOf(node: CommitNode, votes: Ballot["votes"]): Ballot {
  node.allYes ??= { ...EMPTY_BALLOT, votes };
  return node.allYes;
}

/** Records one participant's vote (phase 2a of ballot 0). Accepts the votes once all have arrived. */
export function recordVote(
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
    ballot = { ...EMPTY_BALLOT, votes: new Map() };
    node.log.ballots.set(transaction, ballot);
  }
  const { votes } = ballot;
  if (ballot.promised > 0 || votes.has(participant)) return;
  // Mutating the map of votes is safe, because the map is not written to the log until it is complete.
  (votes as Map<NodeId, Vote>).set(participant, vote);
  if (votes.size < participants) return;
  const yes: NodeId[] = [];
  for (const [who, cast] of votes) if (cast === "yes") yes.push(who);
  const commits = yes.length === participants;
  // Nearly all transactions commit, so all committing transactions share one ballot object to save memory.
  if (commits) ballot = allYesOf(node, votes);
  write(node, { what: "ballot", transaction, ballot }, ctx.rules.isForced(variant, "ballot"), ctx);
  // In Faster Paxos Commit, acceptors send phase 2b directly to the participants (§5).
  for (const to of variant === "faster-paxos" ? yes : [leader])
    ctx.send(to, { kind: "phase2b", transaction, ballot: 0, commits });
}

/**
 * Empty collections that all transactions share in ballot 0. That ballot has no phase 1, and no participant
 * has inquired about its outcome yet.
 */
const NO_PROMISES: BallotTally["promises"] = new Map();
const NO_INQUIRERS: BallotTally["inquirers"] = new Set();

export function phase2b(node: CommitNode, m: MessageOf<"phase2b">, from: NodeId, ctx: Ctx): void {
  const { transaction, ballot, commits } = m;
  let count = node.counts.get(transaction);
  if (count === undefined) {
    // Ignore the message if its ballot was started before this node crashed, or if the outcome is already
    // known.
    if (ballot > 0 || node.outcomes.has(transaction)) return;
    count = { ballot: 0, promises: NO_PROMISES, accepted: new Set(), inquirers: NO_INQUIRERS };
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

/** Handles an inquiry from an in-doubt participant. Sends the outcome if known, or else starts a ballot. */
export function resolveInquiry(node: CommitNode, transaction: number, from: NodeId, ctx: Ctx): void {
  const outcome = node.outcomes.get(transaction);
  if (outcome !== undefined) {
    ctx.send(from, { kind: "decision", transaction, commits: outcome });
    return;
  }
  const running = node.counts.get(transaction);
  if (running !== undefined && running.ballot > 0 && !running.inquirers.has(from)) {
    running.inquirers.add(from);
    return;
  }
  const { members } = node.coordinators;
  const { promised } = ballotOf(node, transaction);
  const ballot = (Math.floor(promised / members.length) + 1) * members.length + members.indexOf(ctx.self);
  const count: BallotTally = { ballot, promises: new Map(), accepted: new Set(), inquirers: new Set([from]) };
  node.counts.set(transaction, count);
  node.seen.add(transaction);
  node.terminated++;
  // Persist this node's promise before announcing the ballot, so that the ballot number is never reused.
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

export function phase1a(node: CommitNode, m: MessageOf<"phase1a">, from: NodeId, ctx: Ctx): void {
  const { transaction, ballot } = m;
  if (ctx.rules.mayPromise(ballot, ballotOf(node, transaction).promised))
    promise(node, transaction, ballot, from, ctx);
}

export function phase1b(node: CommitNode, m: MessageOf<"phase1b">, from: NodeId, ctx: Ctx): void {
  const { transaction, ballot, found } = m;
  const count = node.counts.get(transaction);
  const quorum = ctx.rules.quorum(ctx.settings.toleratedFaults);
  if (count?.ballot !== ballot || count.promises.size >= quorum) return;
  count.promises.set(from, found);
  if (count.promises.size < quorum) return;
  const commits = ctx.rules.proposed([...count.promises.values()], ctx.settings.participants);
  for (const to of node.coordinators.members) ctx.send(to, { kind: "phase2a", transaction, ballot, commits });
}

export function phase2a(node: CommitNode, m: MessageOf<"phase2a">, from: NodeId, ctx: Ctx): void {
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
