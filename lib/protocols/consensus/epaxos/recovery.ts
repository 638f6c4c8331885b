/**
 * EPaxos recovery of a stalled instance (Explicit Prepare: Moraru et al., SOSP 2013, §4.3.3 and Figure 3).
 *
 * The recovering replica collects promises from a majority and acts on the votes that the promises report:
 * - An accepted command may have committed, so it goes through the Accept phase again.
 * - Identical votes from all responding members of the fast quorum are a *trace*, or evidence, of a possible
 *   fast commit. If there are at least floor(n/2) such votes, they form a majority with the command leader's
 *   own vote, so their attributes can be accepted. If there are fewer, the attributes must first pass
 *   TryPreAccept (see `try-pre-accept.ts`).
 * - In any other case, the command did not commit. It goes through both phases again with the fast path
 *   disabled.
 *
 * If the command leader names its fast quorum in advance, every vote records the members. Otherwise, any
 * replica that may have voted for the command leader's attributes counts as a possible member.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { countVotes, except, firstNodes, includes, singleton } from "../vote-sets.ts";
import { save } from "./records.ts";
import { beginAccept, beginPreAccept, broadcastRound, type EPaxosRules, newRound } from "./rounds.ts";
import {
  type Ctx,
  type EPaxosMessage,
  type EPaxosNode,
  type Instance,
  type Round,
  sameAttributes,
} from "./state.ts";
import { beginTryPreAccept, type Trace } from "./try-pre-accept.ts";

type PromiseMessage = Extract<EPaxosMessage, { kind: "promise" }>;

/**
 * Starts recovery by sending Prepare with a ballot higher than any that this replica has seen for the
 * instance.
 */
export function startRecovery(node: EPaxosNode, instance: Instance, ctx: Ctx): void {
  const ballot = (Math.floor(instance.ballot / node.group) + 1) * node.group + node.id;
  node.recoveries++;
  const own = { by: node.id, promise: promiseOf(instance, ballot, ctx.rules) };
  instance.ballot = ballot;
  instance.lead = newRound(node, "prepare", ballot, { seq: 0, deps: [] }, ctx);
  instance.lead.promises.push(own);
  save(instance, ctx);
  broadcastRound(instance, ctx);
}

function promiseOf(instance: Instance, ballot: number, rules: EPaxosRules): PromiseMessage {
  const { replica, index, operation, seq, deps, status, voted, quorum } = instance;
  const forgot = rules.hasForgotten(instance);
  return { kind: "promise", ballot, replica, index, operation, seq, deps, status, voted, quorum, forgot };
}

/**
 * Handles Prepare by promising `ballot` and reporting the last vote. Returns false if a higher ballot was
 * already promised.
 */
export function handlePrepare(instance: Instance, ballot: number, from: NodeId, ctx: Ctx): boolean {
  if (ballot < instance.ballot || !ctx.rules.mayVote(instance, ballot)) return false;
  instance.ballot = ballot;
  instance.lead = null;
  instance.lastActivity = ctx.localTime();
  ctx.rules.saveVote(instance, ctx);
  ctx.send(from, promiseOf(instance, ballot, ctx.rules));
  return true;
}

/** Decides how to finish the instance once a majority has promised (Figure 3, lines 28–40). */
export function decideRecovery(node: EPaxosNode, instance: Instance, ctx: Ctx): void {
  const { promises, ballot } = instance.lead as Round;
  const highest = Math.max(...promises.map(({ promise }) => promise.voted));
  const latest = promises
    .map(({ promise }) => promise)
    .filter((p) => p.voted === highest && p.status !== "none");
  const accepted = latest.find((p) => p.status === "accepted");
  if (accepted !== undefined) {
    beginAccept(node, instance, ballot, accepted, ctx);
    return;
  }
  // A fast commit is possible only in the initial ballot, whose number is the command leader's ID.
  const find = ctx.settings.fastVotes === "first" ? findTraceInAnyQuorum : findTraceInNamedQuorum;
  const trace =
    highest === instance.replica
      ? find(promises, instance.replica, node.group, ctx.settings.fastQuorum)
      : null;
  const read = trace === null ? "ignore" : ctx.rules.readTrace(trace.votes, node.group);
  if (trace !== null && read === "accept") beginAccept(node, instance, ballot, trace.command, ctx);
  else if (trace !== null && read === "try") beginTryPreAccept(node, instance, trace, ctx);
  else {
    const known = latest.find((p) => p.status === "preaccepted");
    beginPreAccept(node, instance, ballot, known?.operation ?? null, false, ctx);
  }
}

/** Finds identical votes that could be part of a fast commit. Returns null if a fast commit is ruled out. */
type FindTrace = (
  promises: Round["promises"],
  leader: NodeId,
  group: number,
  fastQuorum: number,
) => Trace | null;

/**
 * Looks for identical votes that could belong to a fast commit, in the mode where any replicas can form the
 * fast quorum. A replica may have been in that quorum if it voted for the command leader's attributes or has
 * not responded.
 *
 * A command leader that has restarted may have forgotten a commit, so its promise does not rule out a fast
 * commit. The command leader's vote still counts.
 */
const findTraceInAnyQuorum: FindTrace = (promises, leader, group, fastQuorum) => {
  const own = promises.find(({ by }) => by === leader)?.promise;
  // If the leader had committed, it would have replied with Commit.
  if (own !== undefined && !own.forgot) return null;
  const votes: PromiseMessage[] = [];
  let quorum = firstNodes(group);
  for (const { by, promise } of promises) {
    if (by === leader) continue;
    if (promise.voted === leader && promise.quorum !== 0) votes.push(promise);
    else quorum = except(quorum, singleton(by));
  }
  const spare = countVotes(quorum) - fastQuorum;
  const command = votes[0] ?? own;
  return spare < 0 || command === undefined ? null : { command, votes: votes.length, quorum, spare };
};

/**
 * Looks for identical votes that could belong to a fast commit, in the mode where the command leader names
 * its fast quorum in advance. A fast commit is ruled out if the command leader has promised, or if a
 * responding member's vote is missing or different.
 */
const findTraceInNamedQuorum: FindTrace = (promises, leader) => {
  if (promises.some(({ by }) => by === leader)) return null;
  const quorum = promises.find(({ promise }) => promise.voted === leader)?.promise.quorum ?? 0;
  const votes = promises.filter(({ by }) => includes(quorum, by)).map(({ promise }) => promise);
  const alike = votes.every((vote) => vote.voted === leader && sameAttributes(vote, votes[0]));
  return alike && votes.length > 0 ? { command: votes[0], votes: votes.length, quorum, spare: 0 } : null;
};
