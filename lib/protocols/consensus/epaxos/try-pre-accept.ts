/**
 * The TryPreAccept phase of EPaxos recovery, which runs when too few votes remain to determine whether an
 * instance committed on the fast path.
 *
 * Source: The optimized recovery of Moraru et al., SOSP 2013, §4.3.3, for fast quorums of F + floor((F +
 * 1)/2). The paper's conditions are ambiguous and partly wrong (Ryabinin, Gotsman & Sutra, "Making Democracy
 * Work", OPODIS 2025), so they are derived again here, first for named fast quorums.
 *
 * Safety. Let `a` be the instance, D the dependencies in its identical votes, and Q its fast quorum. If `a`
 * committed on the fast path, every member of Q saw `a` before any interfering command outside D. Quorums
 * intersect, so any such command can be accepted only with a dependency on `a`. Suppose that a replica knows
 * of an interfering command `b` that is outside D and does not depend on `a`:
 * - If `b` is accepted or committed, `a` did not commit on the fast path.
 * - The same holds if `b` is preaccepted in its initial ballot and its leader is in Q. That leader saw `b`
 *   first, so it would have added `b` to D.
 * - Otherwise, the verdict is open, and recovery retries after `b` has progressed.
 *
 * If a majority knows of no such `b`, its members preaccept `a` with D. Later commands will then depend on
 * `a`, so it is safe to accept D whether or not it had committed.
 *
 * Liveness. If `a` and `b` wait for each other, both leaders are unreachable and neither is in the other's
 * fast quorum. The two quorums still intersect, and a reachable member of both saw one command first, which
 * refutes the other. A longer cycle needs one unreachable leader per command. With up to seven replicas, that
 * leaves floor(n/2) identical votes, so TryPreAccept is skipped. With more replicas, the larger fast quorum
 * always leaves that many.
 *
 * Unnamed fast quorums. Here, Q is known only by exclusion: it contains neither a replica that voted
 * differently nor the leader of such a `b`. If the leader of `a` is unreachable, exactly enough possible
 * members remain, so one more exclusion refutes the commit. If that leader has restarted and does not know
 * whether it committed, there may be more (`spare`). Two commands from restarted leaders can then wait for
 * each other until an unreachable replica returns, because only that replica knows which came first.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import { interfere, keyAccesses } from "../commands.ts";
import { countVotes, except, includes, including, type NodeSet, singleton } from "../vote-sets.ts";
import { beginAccept, beginPreAccept, broadcastRound, newRound } from "./rounds.ts";
import {
  type Attributes,
  type Ctx,
  type EPaxosNode,
  type Instance,
  latestInterfering,
  type Round,
  recordConflict,
  sameAttributes,
  type TryPreAccept,
  type Verdict,
} from "./state.ts";

/**
 * Returns the smallest safe fast quorum size. For up to seven replicas, this is the size in the paper's
 * optimized protocol. Larger clusters use the size in the paper's basic protocol, because recoveries could
 * otherwise wait for each other in a cycle.
 */
export function minFastQuorum(nodes: number): number {
  if (nodes > 7) return 2 * (nodes >> 1);
  const faults = (nodes - 1) >> 1;
  return nodes - Math.min(faults, (nodes - faults + 1) >> 1);
}

/** Evidence that an instance may have committed on the fast path. */
export interface Trace {
  readonly command: Attributes & { readonly operation: Operation | null };
  /** Number of identical votes, excluding the command leader's. */
  readonly votes: number;
  /**
   * The replicas that may have been in the fast quorum. `spare` is the number of these replicas minus the
   * fast quorum size.
   */
  readonly quorum: NodeSet;
  readonly spare: number;
}

/** Starts TryPreAccept for the attributes that may have committed on the fast path. */
export function beginTryPreAccept(
  node: EPaxosNode,
  instance: Instance,
  { command: { operation, seq, deps }, quorum, spare }: Trace,
  ctx: Ctx,
): void {
  const { replica, index, ballot } = instance;
  const lead = newRound(node, "try", ballot, { seq, deps }, ctx);
  lead.tried = { kind: "tryPreAccept", ballot, replica, index, operation, seq, deps, quorum, spare };
  lead.answers = 0;
  instance.lead = lead;
  instance.lastActivity = ctx.localTime();
  sendTryPreAccept(node, instance, lead, ctx);
}

/**
 * Evaluates TryPreAccept locally and then broadcasts it. Retries also use this function, because a replica
 * that could not decide earlier may be able to decide now.
 */
export function sendTryPreAccept(node: EPaxosNode, instance: Instance, lead: Round, ctx: Ctx): void {
  const m = lead.tried as TryPreAccept;
  handleVerdict(node, instance, lead, node.id, handleTryPreAccept(node, instance, m, ctx), ctx);
  if (instance.lead === lead) broadcastRound(instance, ctx);
}

/**
 * Handles a reply to TryPreAccept, which says whether the instance may have committed on the fast path. A
 * single "impossible" reply restarts phase 1. Phase 2 starts once a majority has replied "possible".
 */
export function handleVerdict(
  node: EPaxosNode,
  instance: Instance,
  lead: Round,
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

/**
 * Handles TryPreAccept and returns a verdict on whether the instance may have committed on the fast path.
 * Preaccepts the attributes if the verdict is "possible". Always promises the ballot, so that the replica
 * cannot vote in an earlier ballot afterward.
 */
export function handleTryPreAccept(node: EPaxosNode, instance: Instance, m: TryPreAccept, ctx: Ctx): Verdict {
  const verdict = ctx.rules.verdict(node, instance, m);
  const promised = instance.ballot === m.ballot;
  instance.ballot = m.ballot;
  if (verdict === "possible" && !(includes(m.quorum, node.id) && hasVotedFor(instance, m))) {
    // Treat this as a late PreAccept from the command leader. That is safe, because the timing of votes
    // outside the fast quorum does not matter.
    const { operation, seq, deps, replica, quorum } = m;
    Object.assign(instance, { operation, seq, deps, quorum, status: "preaccepted", voted: replica });
    recordConflict(node, instance);
    ctx.rules.saveVote(instance, ctx);
  } else if (promised) ctx.barrier();
  else ctx.rules.saveVote(instance, ctx);
  return verdict;
}

const hasVotedFor = (instance: Instance, m: TryPreAccept): boolean =>
  instance.voted === m.replica && sameAttributes(instance, m);

/**
 * Returns this replica's verdict on whether the instance may have committed on the fast path. The header of
 * this file derives the conditions.
 */
export function verdictOf(node: EPaxosNode, instance: Instance, m: TryPreAccept): Verdict {
  const { replica, operation, deps } = m;
  let { quorum, spare } = m;
  // This replica's vote in a later ballot has overwritten its original vote, so it cannot tell whether the
  // instance committed on the fast path.
  if (instance.voted > replica) return "open";
  // The command leader knows that it did not commit the instance in the initial ballot, unless the leader has
  // restarted and forgotten.
  if (node.id === replica) return instance.forgot && hasVotedFor(instance, m) ? "possible" : "impossible";
  if (includes(quorum, node.id)) {
    if (hasVotedFor(instance, m)) return "possible";
    quorum = except(quorum, singleton(node.id));
    if (--spare < 0) return "impossible";
  }
  let verdict: Verdict = "possible";
  for (let r = 0; r < node.group; r++) {
    const { gone, last } = interferingIn(node, operation, r);
    // An interfering command outside `deps` has already executed everywhere, without waiting for the command
    // that is being recovered.
    if (gone > deps[r]) return "impossible";
    for (let index = Math.max(deps[r] + 1, node.logs[r].first); index <= last; index++) {
      const other = node.logs[r].get(index);
      if (other === undefined || other === instance || !interfere(other.operation, operation)) continue;
      if (other.deps[replica] >= instance.index) continue; // `other` depends on this instance.
      if (other.status !== "preaccepted") return "impossible";
      if (other.voted === r && includes(quorum, r)) {
        quorum = except(quorum, singleton(r));
        if (--spare < 0) return "impossible";
      }
      verdict = "open";
    }
  }
  return verdict;
}

/** Returns the indices of replica `r`'s latest interfering instance and of its latest dropped one, or -1. */
function interferingIn(
  node: EPaxosNode,
  command: Operation | null,
  r: NodeId,
): { last: number; gone: number } {
  let last = -1;
  let gone = -1;
  for (const access of keyAccesses(command)) {
    const known = node.conflicts.get(access.key);
    if (known === undefined) continue;
    last = Math.max(last, latestInterfering(access, known, r));
    gone = Math.max(gone, known.droppedWrites[r], access.kind === "write" ? known.droppedReads[r] : -1);
  }
  return { last, gone };
}
