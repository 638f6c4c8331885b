/**
 * EPaxos: finishing the instance of a replica that does not.
 *
 * Source: Moraru et al., SOSP 2013, §4.3.3 and figure 3 (explicit prepare).
 *
 * Promises of a majority say what may have happened: an accepted command may be committed; equal votes of all those among
 * them that are of the leader's fast quorum may be the trace of a fast commit; anything else was not committed, and goes
 * through both phases again, never fast. (Where the leader names its fast quorum each message tells it; where anybody may be of
 * it, those are who voted for what the leader gave.) Of floor(n/2) such votes and the leader's own, a majority has voted so,
 * and the attributes can be accepted. Of fewer, they must be tried first: `epaxos-trial.ts`.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { countVotes, except, firstNodes, includes, just } from "../vote-sets.ts";
import { save } from "./records.ts";
import { beginAccept, beginPreAccept, type EPaxosRules, newLead, sendLead } from "./rounds.ts";
import {
  type Ctx,
  type EPaxosMessage,
  type EPaxosNode,
  type Instance,
  type Lead,
  sameAttributes,
} from "./state.ts";
import { beginTrial, type Trace } from "./trial.ts";

type Promised = Extract<EPaxosMessage, { kind: "promise" }>;

/** Asks for promises in a ballot of this replica's above any it knows. */
export function takeOver(node: EPaxosNode, instance: Instance, ctx: Ctx): void {
  const ballot = (Math.floor(instance.ballot / node.group) + 1) * node.group + node.id;
  node.recoveries++;
  const own = { by: node.id, promise: promiseOf(instance, ballot, ctx.rules) };
  instance.ballot = ballot;
  instance.lead = newLead(node, "prepare", ballot, { seq: 0, deps: [] }, ctx);
  instance.lead.promises.push(own);
  save(instance, ctx);
  sendLead(instance, ctx);
}

function promiseOf(instance: Instance, ballot: number, rules: EPaxosRules): Promised {
  const { replica, index, operation, seq, deps, status, voted, quorum } = instance;
  const forgot = rules.hasForgotten(instance);
  return { kind: "promise", ballot, replica, index, operation, seq, deps, status, voted, quorum, forgot };
}

/** Promises a higher ballot, with what was voted for before; false when a higher one was promised. */
export function answerPrepare(instance: Instance, ballot: number, from: NodeId, ctx: Ctx): boolean {
  if (ballot < instance.ballot || !ctx.rules.mayVote(instance, ballot)) return false;
  instance.ballot = ballot;
  instance.lead = null;
  instance.touched = ctx.localTime();
  ctx.rules.saveVote(instance, ctx);
  ctx.send(from, promiseOf(instance, ballot, ctx.rules));
  return true;
}

/** Figure 3, lines 28–40: a majority has promised; what must the instance become? */
export function considerPromises(node: EPaxosNode, instance: Instance, ctx: Ctx): void {
  const { promises, ballot } = instance.lead as Lead;
  const highest = Math.max(...promises.map(({ promise }) => promise.voted));
  const latest = promises
    .map(({ promise }) => promise)
    .filter((p) => p.voted === highest && p.status !== "none");
  const accepted = latest.find((p) => p.status === "accepted");
  if (accepted !== undefined) {
    beginAccept(node, instance, ballot, accepted, ctx);
    return;
  }
  // Its ballot of round 0 is its leader's number.
  const find = ctx.settings.fastVotes === "first" ? traceOfFirstAnswers : traceOfFastCommit;
  const trace =
    highest === instance.replica
      ? find(promises, instance.replica, node.group, ctx.settings.fastQuorum)
      : null;
  const read = trace === null ? "ignore" : ctx.rules.readTrace(trace.votes, node.group);
  if (trace !== null && read === "accept") beginAccept(node, instance, ballot, trace.command, ctx);
  else if (trace !== null && read === "try") beginTrial(node, instance, trace, ctx);
  else {
    const known = latest.find((p) => p.status === "preaccepted");
    beginPreAccept(node, instance, ballot, known?.operation ?? null, false, ctx);
  }
}

/** Equal votes for what may have been committed fast, the leader's own apart, and by whom; null when it was not. */
type FindTrace = (
  promises: Lead["promises"],
  leader: NodeId,
  group: number,
  fastQuorum: number,
) => Trace | null;

/**
 * Any replicas may have been the leader's first, if they voted for what it gave: all of those that have, and that are silent.
 * A leader that has crashed is no better than a silent one, but for its own vote.
 */
const traceOfFirstAnswers: FindTrace = (promises, leader, group, fastQuorum) => {
  const own = promises.find(({ by }) => by === leader)?.promise;
  if (own !== undefined && !own.forgot) return null; // it would have told itself
  const votes: Promised[] = [];
  let quorum = firstNodes(group);
  for (const { by, promise } of promises) {
    if (by === leader) continue;
    if (promise.voted === leader && promise.quorum !== 0) votes.push(promise);
    else quorum = except(quorum, just(by));
  }
  const spare = countVotes(quorum) - fastQuorum;
  const command = votes[0] ?? own;
  return spare < 0 || command === undefined ? null : { command, votes: votes.length, quorum, spare };
};

/** It has not, where it would have told itself, or a vote of the fast quorum that it named is missing or differs. */
const traceOfFastCommit: FindTrace = (promises, leader) => {
  if (promises.some(({ by }) => by === leader)) return null;
  const quorum = promises.find(({ promise }) => promise.voted === leader)?.promise.quorum ?? 0;
  const votes = promises.filter(({ by }) => includes(quorum, by)).map(({ promise }) => promise);
  const alike = votes.every((vote) => vote.voted === leader && sameAttributes(vote, votes[0]));
  return alike && votes.length > 0 ? { command: votes[0], votes: votes.length, quorum, spare: 0 } : null;
};
