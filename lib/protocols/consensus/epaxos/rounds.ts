/**
 * EPaxos: the rounds that a replica leads on an instance, and the rules on which their safety rests.
 *
 * Source: Moraru, Andersen & Kaminsky, SOSP 2013, §4.3 and figure 2.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { firstNodes, inBoth, includes, including, just, type NodeSet } from "../vote-sets.ts";
import {
  type Attributes,
  attributesFor,
  type Ctx,
  type EPaxosMessage,
  type EPaxosNode,
  type Instance,
  type Lead,
  noteConflict,
  sameAttributes,
  type TryPreAccept,
  type Verdict,
} from "./state.ts";

export type Of<K extends EPaxosMessage["kind"]> = Extract<EPaxosMessage, { kind: K }>;

/** The decisions on which safety rests. */
export interface EPaxosRules {
  /** §4.3.1: may this leader commit in one round, by so many answers of its fast quorum? */
  mayCommitFast(answers: number, alike: boolean, fastQuorum: number): boolean;
  /** Whose answers count for that. */
  isOfFastQuorum(lead: Lead, from: NodeId): boolean;
  /** What a replica answers to a leader's attributes: those and what it knows itself. */
  answerTo(node: EPaxosNode, instance: Instance, m: Of<"preAccept">): Attributes;
  /** Attributes of the slow path: everything that anybody in the quorum knew. */
  merge(known: Attributes, answer: Attributes): Attributes;
  /** A majority, for the slow path and for recovery. */
  majority(group: number): number;
  /** Promises made to a higher ballot bind. */
  mayVote(instance: Instance, ballot: number): boolean;
  /** A leader that has crashed since does not know whether it committed. */
  hasForgotten(instance: Instance): boolean;
  /** A leader's commit is durable before other replicas hear of it. */
  saveCommit(instance: Instance, ctx: Ctx): void;
  saveVote(instance: Instance, ctx: Ctx): void;
  /** §4.3.2: a command waits for what it depends on. */
  execute(node: EPaxosNode, instance: Instance, ctx: Ctx): boolean;
  /** Of a failed leader's instance: what equal votes of its fast quorum, and so many, tell. */
  readTrace(votes: number, group: number): "accept" | "try" | "ignore";
  /** What a replica can say of attributes that may have been committed fast. */
  verdict(node: EPaxosNode, instance: Instance, m: TryPreAccept): Verdict;
  /** What is told to be executed is durable before, for nobody keeps it then. */
  saveHeard(node: EPaxosNode, ctx: Ctx): void;
}

/** Makes the attributes an instance's own, voted for in a ballot. */
export function vote(
  node: EPaxosNode,
  instance: Instance,
  status: "preaccepted" | "accepted",
  ballot: number,
  command: Attributes & { readonly operation: Operation | null },
  quorum: NodeSet = 0,
): void {
  instance.quorum = quorum;
  instance.status = status;
  instance.ballot = ballot;
  instance.voted = ballot;
  instance.operation = command.operation;
  instance.seq = command.seq;
  instance.deps = command.deps;
  noteConflict(node, instance);
}

/** A round that nobody else has answered yet. */
export function newLead(
  node: EPaxosNode,
  phase: Lead["phase"],
  ballot: number,
  { seq, deps }: Attributes,
  ctx: Ctx,
): Lead {
  const answers = just(node.id);
  const begun = ctx.localTime();
  return {
    proposed: begun,
    phase,
    ballot,
    answers,
    quorum: 0,
    fastAnswers: 0,
    alike: null,
    fast: true,
    begun,
    seq,
    deps,
    promises: [],
    tried: null,
  };
}

/** This replica and those that have answered it soonest, as a set; of equals the next by number. */
function nearest({ id, group, lag }: EPaxosNode, size: number): NodeSet {
  let quorum = just(id);
  for (let k = 1; k < size; k++) {
    let best = -1;
    for (let step = 1; step < group; step++) {
      const peer = (id + step) % group;
      if (!includes(quorum, peer) && (best < 0 || lag[peer] < lag[best])) best = peer;
    }
    quorum = including(quorum, best);
  }
  return quorum;
}

/** Phase 1 of an instance in a ballot this replica leads: what must the command come after? */
export function beginPreAccept(
  node: EPaxosNode,
  instance: Instance,
  ballot: number,
  operation: Operation | null,
  fast: boolean,
  ctx: Ctx,
): void {
  const { seq, deps } = attributesFor(node, operation, instance);
  const anybody = ctx.settings.fastVotes === "first";
  const everybody = firstNodes(node.group);
  const quorum = fast ? (anybody ? everybody : nearest(node, ctx.settings.fastQuorum)) : 0;
  vote(node, instance, "preaccepted", ballot, { seq, deps, operation }, quorum);
  instance.lead = newLead(node, "preaccept", ballot, { seq, deps }, ctx);
  instance.lead.quorum = quorum;
  instance.lead.fastAnswers = inBoth(quorum, just(node.id));
  if (anybody) instance.lead.alike = { seq, deps }; // who answers must know of nothing else
  instance.touched = ctx.localTime();
  ctx.rules.saveVote(instance, ctx);
  sendLead(instance, ctx);
}

/** Phase 2: the attributes are fixed, if a majority takes them. */
export function beginAccept(
  node: EPaxosNode,
  instance: Instance,
  ballot: number,
  command: Attributes & { readonly operation: Operation | null },
  ctx: Ctx,
): void {
  const proposed = instance.lead?.proposed;
  vote(node, instance, "accepted", ballot, command);
  instance.lead = newLead(node, "accept", ballot, command, ctx);
  if (proposed !== undefined) instance.lead.proposed = proposed;
  instance.touched = ctx.localTime();
  ctx.rules.saveVote(instance, ctx);
  sendLead(instance, ctx);
}

/** Sends what the round of this leader asks, for the first time or again. */
export function sendLead(instance: Instance, ctx: Ctx): void {
  const { replica, index, operation, quorum, lead } = instance;
  if (lead === null) return;
  const { ballot, seq, deps, phase } = lead;
  if (lead.tried !== null) ctx.broadcast(lead.tried);
  else if (phase === "prepare") ctx.broadcast({ kind: "prepare", ballot, replica, index });
  else if (phase === "accept")
    ctx.broadcast({ kind: "accept", ballot, replica, index, operation, seq, deps });
  else ctx.broadcast({ kind: "preAccept", ballot, replica, index, operation, seq, deps, quorum });
}

/** What a replica answered in phase 1, and how soon. */
export function noteAnswer(node: EPaxosNode, lead: Lead, m: Attributes, from: NodeId, ctx: Ctx): void {
  lead.answers = including(lead.answers, from);
  const took = ctx.localTime() - lead.begun;
  node.lag[from] = node.lag[from] === 0 ? took : node.lag[from] + (took - node.lag[from]) / 8;
  if (ctx.rules.isOfFastQuorum(lead, from)) {
    lead.fastAnswers = including(lead.fastAnswers, from);
    if (lead.alike === null) lead.alike = m;
    else if (!sameAttributes(m, lead.alike)) lead.fast = false;
  }
  if (sameAttributes(m, lead)) return;
  const merged = ctx.rules.merge(lead, m);
  lead.seq = merged.seq;
  lead.deps = merged.deps;
}
