/**
 * EPaxos: trying attributes that may have been committed fast, where the votes that are left do not tell.
 *
 * Source: Moraru et al., SOSP 2013, §4.3.3, and TryPreAccept of its optimised recovery (fast quorums of F +
 * floor((F + 1)/2)). Readers found the paper's conditions ambiguous and wrong in places (Ryabinin, Gotsman & Sutra, "Making
 * Democracy Work", OPODIS 2025), so the conditions here are derived anew, for leaders that name their fast quorum:
 *
 * Let `a` be the instance, D its dependencies in the equal votes, Q its fast quorum, of which the leader and perhaps others
 * are silent. A fast commit of `a` means that all of Q took `a` with D: whatever interferes and is not in D came to each of
 * them after `a`. Any two quorums meet, so every interfering `b` outside D that has dependencies to be accepted, in any way,
 * has `a` among them. Hence `a` was not committed fast when a replica knows of an interfering `b`, outside D and with
 * dependencies that lack `a`, that is accepted or committed; or that still has its leader's vote, where this leader is
 * of Q: it had `b` before `a`, and would have answered with it. Any other such `b` leaves it open: it is on its way to one
 * or the other, and is asked about again. Where a majority knows of none, these take `a` with D: what comes to them later
 * comes after it, so D can be accepted, whether or not it was committed.
 *
 * Waiting ends. Where `a` and `b` wait for each other, both leaders are silent and neither is of the other's fast quorum;
 * but the two quorums meet in others, and one that is not silent has taken either `a` or `b` first, and has refuted
 * one. Longer circles need as many silent leaders; up to seven replicas the votes left over are then floor(n/2), and are
 * not tried at all. Above seven, larger fast quorums make every trace that long.
 *
 * Where anybody may be of Q it is known by whom it is not: who voted otherwise, and who leads such a `b`. With a silent leader
 * those left over are just as many as Q takes, and one less refutes it. A leader that has crashed and is back cannot tell
 * whether it committed, so that they may be more (`spare`); if then another one stays silent and two commands wait for each
 * other, both of leaders that forgot, they wait until it is back: it alone knows which was first.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { countVotes, except, includes, including, just, type NodeSet } from "../vote-sets.ts";
import { beginAccept, beginPreAccept, newLead, sendLead } from "./rounds.ts";
import {
  type Attributes,
  type Ctx,
  type EPaxosNode,
  type Instance,
  interfere,
  type Lead,
  latestInterfering,
  noteConflict,
  sameAttributes,
  type TryPreAccept,
  type Verdict,
} from "./state.ts";

/** The fewest replicas that may commit in one round: the paper's size where circles cannot wait, else the basic protocol's. */
export function leastFastQuorum(nodes: number): number {
  if (nodes > 7) return 2 * (nodes >> 1);
  const faults = (nodes - 1) >> 1;
  return nodes - Math.min(faults, (nodes - faults + 1) >> 1);
}

/** What is left of a fast commit that may have been. */
export interface Trace {
  readonly command: Attributes & { readonly operation: Operation | null };
  /** How many have voted so, the leader apart. */
  readonly votes: number;
  /** Those that may have been of the fast quorum, as a set, and how many more they are than it takes. */
  readonly quorum: NodeSet;
  readonly spare: number;
}

/** Asks everybody, this replica first, whether the attributes of a trace may have been committed. */
export function beginTrial(
  node: EPaxosNode,
  instance: Instance,
  { command: { operation, seq, deps }, quorum, spare }: Trace,
  ctx: Ctx,
): void {
  const { replica, index, ballot } = instance;
  const lead = newLead(node, "try", ballot, { seq, deps }, ctx);
  lead.tried = { kind: "tryPreAccept", ballot, replica, index, operation, seq, deps, quorum, spare };
  lead.answers = 0;
  instance.lead = lead;
  instance.touched = ctx.localTime();
  askAgain(node, instance, lead, ctx);
}

/** Asks, for the first time or again: what was open may be settled by now. */
export function askAgain(node: EPaxosNode, instance: Instance, lead: Lead, ctx: Ctx): void {
  const m = lead.tried as TryPreAccept;
  noteVerdict(node, instance, lead, node.id, take(node, instance, m, ctx), ctx);
  if (instance.lead === lead) sendLead(instance, ctx);
}

/** What a replica says, and what follows from it. */
export function noteVerdict(
  node: EPaxosNode,
  instance: Instance,
  lead: Lead,
  from: NodeId,
  verdict: Verdict,
  ctx: Ctx,
): void {
  const { operation } = lead.tried as TryPreAccept;
  if (verdict === "impossible") {
    beginPreAccept(node, instance, lead.ballot, operation, false, ctx);
    return;
  }
  if (verdict === "possible") lead.answers = including(lead.answers, from);
  if (countVotes(lead.answers) >= ctx.rules.majority(node.group))
    beginAccept(node, instance, lead.ballot, { seq: lead.seq, deps: lead.deps, operation }, ctx);
}

/** Judges, and takes the instance where it may; promises the ballot, so that no vote of an earlier one comes after. */
export function take(node: EPaxosNode, instance: Instance, m: TryPreAccept, ctx: Ctx): Verdict {
  const verdict = ctx.rules.verdict(node, instance, m);
  const promised = instance.ballot === m.ballot;
  instance.ballot = m.ballot;
  if (verdict === "possible" && !(includes(m.quorum, node.id) && hasVotedFor(instance, m))) {
    // As if the leader's own message had come only now: of those outside its fast quorum nobody asks when it did.
    const { operation, seq, deps, replica, quorum } = m;
    Object.assign(instance, { operation, seq, deps, quorum, status: "preaccepted", voted: replica });
    noteConflict(node, instance);
    ctx.rules.saveVote(instance, ctx);
  } else if (promised) ctx.barrier();
  else ctx.rules.saveVote(instance, ctx);
  return verdict;
}

const hasVotedFor = (instance: Instance, m: TryPreAccept): boolean =>
  instance.voted === m.replica && sameAttributes(instance, m);

/** What this replica can say of it: the conditions above. */
export function verdictOf(node: EPaxosNode, instance: Instance, m: TryPreAccept): Verdict {
  const { replica, operation, deps } = m;
  let { quorum, spare } = m;
  if (instance.voted > replica) return "open"; // voted in a later ballot, which was not chosen: it cannot tell any more
  // Its leader has not committed it, and never will in this ballot; unless it has crashed since and cannot tell.
  if (node.id === replica) return instance.forgot && hasVotedFor(instance, m) ? "possible" : "impossible";
  if (includes(quorum, node.id)) {
    if (hasVotedFor(instance, m)) return "possible";
    quorum = except(quorum, just(node.id));
    if (--spare < 0) return "impossible";
  }
  const known = operation === null ? undefined : node.conflicts.get(operation.key);
  if (operation === null || known === undefined) return "possible";
  let verdict: Verdict = "possible";
  for (let r = 0; r < node.group; r++) {
    const gone =
      operation.kind === "write" ? Math.max(known.goneWrites[r], known.goneReads[r]) : known.goneWrites[r];
    if (gone > deps[r]) return "impossible"; // executed everywhere, and this one nowhere
    const last = latestInterfering(operation, known, r);
    for (let index = Math.max(deps[r] + 1, node.logs[r].first); index <= last; index++) {
      const other = node.logs[r].get(index);
      if (other === undefined || other === instance || !interfere(other.operation, operation)) continue;
      if (other.deps[replica] >= instance.index) continue; // it comes after this one
      if (other.status !== "preaccepted") return "impossible";
      if (other.voted === r && includes(quorum, r)) {
        quorum = except(quorum, just(r));
        if (--spare < 0) return "impossible";
      }
      verdict = "open";
    }
  }
  return verdict;
}
