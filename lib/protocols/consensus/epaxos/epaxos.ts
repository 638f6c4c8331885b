/**
 * EPaxos (Egalitarian Paxos). Each replica leads its own clients' commands, and commands that do not
 * interfere never wait for each other.
 *
 * Source:
 * - Moraru, Andersen & Kaminsky, "There Is More Consensus in Egalitarian Parliaments", SOSP 2013, §4.
 * - Sutra, "On the correctness of Egalitarian Paxos", IPL 156, 2020, for tracking the promised ballot and the
 *   voted ballot separately.
 * - Ryabinin, Gotsman & Sutra, "Making Democracy Work", OPODIS 2025, for the recovery conditions.
 *
 * Promises: Interfering commands execute in the same order on all replicas. Operations on a key are
 * linearizable.
 *
 * Assumes: Replicas may crash and recover, and persisted records survive. Messages may be lost, duplicated,
 * or reordered, but not forged.
 *
 * Leaves out: Reconfiguration, and fast quorums smaller than 2·floor(n/2) when n > 7.
 *
 * The `fastVotes` setting selects one of two fast paths. In both, the command leader sends PreAccept to all
 * replicas, unless it is `thrifty`.
 * - `first`: The first replies commit the command if they match the leader's attributes. As in the authors'
 *   code, the leader replies to the client before the commit is durable. After a crash, it does not know
 *   whether it committed, so recovery treats it like an unreachable replica, except that its vote still
 *   counts.
 * - `named`: The leader picks its fastest peers as the fast quorum, and other replies count only toward the
 *   slow path. The peers need only agree with each other, so three replicas take the slow path only when one
 *   is down. No other replica can reconstruct the leader's decision, so the commit must be durable before the
 *   client gets a reply.
 *
 * Under heavy contention, each command can depend on newer, uncommitted ones, so that commands keep
 * committing but none executes. The paper avoids this execution livelock by finishing old commands before
 * proposing new ones (§4.3.2). Here, a replica holds back a request while a committed command on its key has
 * waited longer than `rpcTimeout`. Latency on a hot key is therefore a few times `rpcTimeout`, regardless of the
 * load.
 *
 * Start with `state.ts` for the data types and `rounds.ts` for the commit protocol and its safety rules.
 * Recovery is in `recovery.ts` and `try-pre-accept.ts`, timeouts in `timeouts.ts`, execution in
 * `execution.ts` and `pending.ts`, and checkpoints and garbage collection in `checkpoints.ts`.
 */

import { DomainError } from "../../../core/errors.ts";
import type { NodeId, Operation, Protocol } from "../../../simulation/protocol.ts";
import { fastPathMeasures, timeToCommit } from "../../measure-shapes.ts";
import { overdue } from "../../overdue.ts";
import { BY_KEY, LEADERLESS } from "../../usual-load.ts";
import { batcherFor } from "../batching.ts";
import { acknowledgeWrites, commandOf, hasOneKey, keyAccesses } from "../commands.ts";
import { type Carrier, repeatsValue, withCommits } from "../commit-messages.ts";
import { everyPair } from "../pairs.ts";
import { newThrift, noteReply } from "../thrifty.ts";
import { countVotes, includes, including } from "../vote-sets.ts";
import { announce, sendCommit, sendDeferredCommits } from "./announcements.ts";
import { recordExecutedAt, recordExecutedEverywhere, restore, saveHeard } from "./checkpoints.ts";
import { execute, executeWoken, wakeIndependentWaiters } from "./execution.ts";
import { notesOn } from "./notes.ts";
import {
  holdBack,
  isBacklogged,
  markCommitted,
  releaseHeldRequests,
  uncommittedProposalTimes,
} from "./pending.ts";
import { durable, fingerprint, messageBytes, recordBytes, save } from "./records.ts";
import { decideRecovery, handlePrepare } from "./recovery.ts";
import { beginAccept, beginPreAccept, type EPaxosRules, recordPreAcceptReply, vote } from "./rounds.ts";
import { parameters } from "./settings.ts";
import { newThread, runThread } from "./single-thread.ts";
import {
  type Attributes,
  attributesFor,
  type Commit,
  type Ctx,
  type EPaxosDurable,
  type EPaxosMessage,
  type EPaxosNode,
  type Instance,
  instanceOf,
  isCommitted,
  newNode,
  type Round,
  sameAttributes,
  sameValues,
  union,
} from "./state.ts";
import { checkStalledInstances, recordCommitTime } from "./timeouts.ts";
import { handleTryPreAccept, handleVerdict, minFastQuorum, verdictOf } from "./try-pre-accept.ts";

export const epaxosRules: EPaxosRules = {
  mayCommitFast: (answers, alike, fastQuorum) => alike && answers >= fastQuorum,
  isOfFastQuorum: ({ quorum }, from) => includes(quorum, from),
  answerTo: (node, instance, m) => union(m, attributesFor(node, m.operation, instance)),
  merge: union,
  majority: (group) => (group >> 1) + 1,
  mayVote: (instance, ballot) => ballot >= instance.ballot,
  hasForgotten: ({ forgot }) => forgot,
  saveCommit: save,
  saveVote: save,
  execute,
  readTrace: (votes, group) => (votes >= group >> 1 ? "accept" : "try"),
  verdict: verdictOf,
  saveHeard,
};

export function commit(node: EPaxosNode, instance: Instance, attributes: Attributes, ctx: Ctx): void {
  if (isCommitted(instance)) return;
  const { replica, index, operation, lead } = instance;
  if (replica === node.id && lead !== null) {
    recordCommitTime(node, replica, ctx.localTime() - lead.startedAt, ctx);
    node.ownCommits++;
    node.commitSeconds += ctx.localTime() - lead.proposed;
  }
  instance.seq = attributes.seq;
  instance.deps = attributes.deps;
  markCommitted(node, instance);
  const repliesBeforePersisting = ctx.settings.fastVotes === "first";
  if (repliesBeforePersisting) tryExecute(node, instance, ctx);
  if (ctx.settings.syncCommit) ctx.rules.saveCommit(instance, ctx);
  else node.unsaved.push(instance);
  const { seq, deps } = instance;
  const executed = node.executedEverywhere;
  const brief = !repeatsValue(ctx.settings);
  const message = { kind: "commit", replica, index, operation, seq, deps, executed, brief } as const;
  announce(node, message, lead?.informed ?? 0, ctx);
  // This message to self is delivered once the commit is durable. Its handler records the commit for the
  // invariant checks.
  ctx.send(node.id, message);
  if (!repliesBeforePersisting) tryExecute(node, instance, ctx);
}

function handleCommit(node: EPaxosNode, m: Commit, from: NodeId, ctx: Ctx): void {
  recordExecutedEverywhere(node, m.executed);
  ctx.claim("committed", m.index * node.group + m.replica, fingerprint(m));
  const instance = instanceOf(node, m.replica, m.index);
  if (instance === null || isCommitted(instance)) return;
  if (m.brief && m.operation !== null && instance.operation?.id !== m.operation.id) {
    // The message that carried the command was lost or is still in flight.
    ctx.send(from, { kind: "ask", replica: m.replica, index: m.index, lacks: true });
    return;
  }
  if (instance.status !== "none")
    recordCommitTime(node, m.replica, ctx.localTime() - instance.lastActivity, ctx);
  node.heardAt[from] = ctx.localTime();
  instance.operation = m.operation;
  instance.seq = m.seq;
  instance.deps = m.deps;
  markCommitted(node, instance);
  node.unsaved.push(instance);
  tryExecute(node, instance, ctx);
}

function takeCommits(node: EPaxosNode, { commits }: Carrier<Commit>, from: NodeId, ctx: Ctx): void {
  if (commits !== undefined) for (const one of commits) handleCommit(node, one, from, ctx);
}

/**
 * If the fast quorum is preselected (`fastVotes: "named"`), delays client replies until the commits that they
 * depend on are durable. No delay is needed with `fastVotes: "first"`, because recovery then always
 * reconstructs the same dependencies and sequence number.
 */
function delayRepliesUntilDurable(ctx: Ctx): void {
  if (ctx.settings.fastVotes === "named") ctx.barrier();
}

/**
 * Creates placeholders for dependencies that this replica has not seen yet, and starts their recovery
 * timeouts.
 */
function trackUnknownDependencies(node: EPaxosNode, { deps }: Instance, ctx: Ctx): void {
  for (let replica = 0; replica < node.group; replica++)
    for (let index = node.logs[replica].end; index <= deps[replica]; index++) {
      const unheardOf = instanceOf(node, replica, index);
      if (unheardOf !== null) unheardOf.lastActivity = ctx.localTime();
    }
}

/**
 * Executes a newly committed instance, or marks the instance as blocked. Then executes any other instances
 * that have become unblocked.
 */
export function tryExecute(node: EPaxosNode, instance: Instance, ctx: Ctx): void {
  instance.lastActivity = ctx.localTime();
  trackUnknownDependencies(node, instance, ctx);
  delayRepliesUntilDurable(ctx);
  if (ctx.settings.answerWhen === "chosen" && instance.replica === node.id)
    acknowledgeWrites(instance.operation, ctx);
  if (node.thread !== null) runThread(node, node.thread, instance, ctx);
  else if (!ctx.rules.execute(node, instance, ctx)) {
    node.blocked.add(instance);
    wakeIndependentWaiters(node, instance);
  }
  executeUnblocked(node, ctx);
}

/**
 * Called once the command of `instance` is known. Unblocks the instances that were waiting for `instance` but
 * turn out not to depend on it.
 */
export function unblockIndependent(node: EPaxosNode, instance: Instance, ctx: Ctx): void {
  if (instance.waiters === null || instance.operation === null) return;
  delayRepliesUntilDurable(ctx);
  wakeIndependentWaiters(node, instance);
  executeUnblocked(node, ctx);
}

function executeUnblocked(node: EPaxosNode, ctx: Ctx): void {
  executeWoken(node, ctx);
  if (node.held.size > 0)
    for (const command of releaseHeldRequests(node, ctx))
      (hasOneKey(command) ? propose : admit)(node, command, ctx);
}

/** Proposes a command, or holds it back if one of its keys is backlogged. */
function admit(node: EPaxosNode, command: Operation, ctx: Ctx): void {
  const backlogged = keyAccesses(command).find(({ key }) => isBacklogged(node, key, ctx));
  if (backlogged === undefined) propose(node, command, ctx);
  else holdBack(node, backlogged.key, command);
}

const batcher = batcherFor((node: EPaxosNode, operations, ctx: Ctx) =>
  admit(node, commandOf(operations), ctx),
);

function propose(node: EPaxosNode, operation: Operation, ctx: Ctx): void {
  const instance = instanceOf(node, node.id, node.next++);
  if (instance === null) return; // Cannot happen: an instance is dropped only after it has executed.
  beginPreAccept(node, instance, node.id, operation, true, ctx);
  if (node.group === 1) commit(node, instance, instance, ctx);
}

/**
 * Returns the instance that the reply `m` refers to. Returns null unless this replica is leading that
 * instance in the reply's ballot and is in the given phase.
 */
function instanceInPhase(
  node: EPaxosNode,
  m: { readonly replica: NodeId; readonly index: number; readonly ballot: number },
  phase: Round["phase"],
): Instance | null {
  const instance = instanceOf(node, m.replica, m.index);
  return instance?.lead?.phase === phase && instance.lead.ballot === m.ballot ? instance : null;
}
function rejectBallot(instance: Instance, to: NodeId, ctx: Ctx): void {
  const { replica, index, ballot } = instance;
  ctx.send(to, { kind: "refused", replica, index, ballot });
}

/**
 * EPaxos (Moraru et al., 2013), a leaderless consensus protocol that orders only commands that interfere.
 *
 * Each replica leads its own clients' commands. A command commits in one round trip if a fast quorum agrees
 * on its dependencies, and in two otherwise.
 *
 * @example epaxos({ network: network.lan({ nodes: 5, rtt: ms(1) }) }).settings.fastQuorum; // => 3
 */
export const epaxos: Protocol<typeof parameters, EPaxosNode, EPaxosMessage, EPaxosDurable, EPaxosRules> = {
  name: "epaxos",
  title: "EPaxos: leaderless consensus that orders only interfering commands",
  source: "Moraru, Andersen & Kaminsky, There Is More Consensus in Egalitarian Parliaments, SOSP 2013, §4",
  promises:
    "interfering commands execute in the same order on all replicas; operations on a key are linearizable",
  assumes: "messages are never forged; persisted records survive crashes",
  leavesOut: "optimized fast quorums for more than seven replicas, and reconfiguration",
  parameters,
  nodeLimit: "groupNodes",
  rules: epaxosRules,
  defaults: { ...LEADERLESS, ...BY_KEY },
  entry: "any",
  traits: ({ execution, fastVotes }, nodes) => ({
    copies: nodes,
    hasFixedDemand: execution === "per-key",
    hasKeyConflicts: true,
    proneTo: ["interfering commands"],
    notes: notesOn(fastVotes, nodes),
  }),
  calls: true,
  executes: true,
  sentAfterExecution: [],
  scans: true,
  repliesWithRange: true,
  derive(settings, { nodes, longestRtt }) {
    return {
      ...settings,
      fastQuorum: settings.fastQuorum || minFastQuorum(nodes),
      rpcTimeout: settings.rpcTimeout || 2 * longestRtt + 0.02,
    };
  },
  check({ fastQuorum, fastVotes, syncCommit }, nodes) {
    if (fastVotes === "named" && !syncCommit)
      throw new DomainError(
        "epaxos: syncCommit must be true with fastVotes=named (no other replica can reconstruct the commit), got false",
      );
    const least = minFastQuorum(nodes);
    if (fastQuorum < least || fastQuorum > nodes)
      throw new DomainError(
        `epaxos: fastQuorum must be >= ${least} (recovery is unsafe with fewer) and <= nodes ${nodes}, got ${fastQuorum}`,
      );
  },
  durable,
  boot(ctx, disk) {
    const node = newNode(ctx.self, ctx.nodes);
    if (ctx.settings.thrifty) node.thrift = newThrift(ctx.settings.rpcTimeout, ctx);
    if (ctx.settings.execution === "single-thread") node.thread = newThread();
    if (disk !== null) restore(node, disk, ctx);
    ctx.setTimer("nudge", ctx.settings.rpcTimeout * (0.5 + ctx.random.uniform()));
    for (const log of node.logs)
      for (let index = log.first; index < log.end; index++) {
        const instance = log.get(index);
        if (instance?.status === "committed") tryExecute(node, instance, ctx);
      }
    return node;
  },
  ready: () => true,
  request: batcher.add,
  timers: {
    nudge: (node, ctx) => checkStalledInstances(node, ctx),
    requestBatchDue: batcher.flush,
    announce: sendDeferredCommits,
  },
  messages: {
    preAccept(node, m, from, ctx) {
      node.heardAt[from] = ctx.localTime();
      takeCommits(node, m, from, ctx);
      const instance = instanceOf(node, m.replica, m.index);
      if (instance === null) return;
      if (isCommitted(instance)) {
        sendCommit(node, instance, from, ctx);
        return;
      }
      if (!ctx.rules.mayVote(instance, m.ballot)) {
        rejectBallot(instance, from, ctx);
        return;
      }
      // Vote only once per ballot. A retransmitted PreAccept gets the same reply as before. It gets no reply
      // if the instance has since been accepted.
      if (instance.voted !== m.ballot) {
        instance.lead = null;
        const answer = ctx.rules.answerTo(node, instance, m);
        const command = { seq: answer.seq, deps: answer.deps, operation: m.operation };
        const mayBeFast = ctx.settings.fastVotes === "named" || sameAttributes(answer, m);
        vote(node, instance, "preaccepted", m.ballot, command, mayBeFast ? m.quorum : 0);
        instance.lastActivity = ctx.localTime();
        ctx.rules.saveVote(instance, ctx);
      } else if (instance.status !== "preaccepted") return;
      else ctx.barrier();
      const { replica, index, seq, deps } = instance;
      const executed = node.executedAt[node.id];
      const reply = { kind: "preAccepted", ballot: m.ballot, replica, index, seq, deps, executed } as const;
      ctx.send(from, withCommits(node.unannounced, from, reply));
      unblockIndependent(node, instance, ctx);
    },
    preAccepted(node, m, from, ctx) {
      noteReply(node.thrift, from);
      recordExecutedAt(node, from, m.executed);
      takeCommits(node, m, from, ctx);
      const instance = instanceInPhase(node, m, "preaccept");
      const lead = instance?.lead;
      if (instance === null || lead === null || lead === undefined || includes(lead.answers, from)) return;
      recordPreAcceptReply(node, lead, m, from, ctx);
      if (ctx.rules.mayCommitFast(countVotes(lead.fastReplies), lead.fast, ctx.settings.fastQuorum)) {
        node.fastCommits++;
        commit(node, instance, lead.fastAttributes ?? lead, ctx);
      } else if (
        !(lead.fast && lead.quorum !== 0 && countVotes(lead.fastReplies) < ctx.settings.fastQuorum) &&
        countVotes(lead.answers) >= ctx.rules.majority(node.group)
      ) {
        beginAccept(node, instance, lead.ballot, { operation: instance.operation, ...lead }, ctx);
      }
    },
    accept(node, m, from, ctx) {
      const instance = instanceOf(node, m.replica, m.index);
      if (instance === null) return;
      if (isCommitted(instance)) {
        sendCommit(node, instance, from, ctx);
        return;
      }
      if (!ctx.rules.mayVote(instance, m.ballot)) {
        rejectBallot(instance, from, ctx);
        return;
      }
      instance.lead = null;
      vote(node, instance, "accepted", m.ballot, m);
      instance.lastActivity = ctx.localTime();
      ctx.rules.saveVote(instance, ctx);
      const { ballot, replica, index } = m;
      ctx.send(from, { kind: "accepted", ballot, replica, index, executed: node.executedAt[node.id] });
      unblockIndependent(node, instance, ctx);
    },
    accepted(node, m, from, ctx) {
      noteReply(node.thrift, from);
      recordExecutedAt(node, from, m.executed);
      const instance = instanceInPhase(node, m, "accept");
      const lead = instance?.lead;
      if (instance === null || lead === null || lead === undefined) return;
      lead.answers = including(lead.answers, from);
      if (countVotes(lead.answers) < ctx.rules.majority(node.group)) return;
      node.slowCommits++;
      commit(node, instance, lead, ctx);
    },
    commit: handleCommit,
    deferredCommits: takeCommits,
    ask(node, m, from, ctx) {
      const instance = instanceOf(node, m.replica, m.index);
      if (instance !== null && isCommitted(instance)) sendCommit(node, instance, from, ctx, !m.lacks);
    },
    saved(node, m, from, ctx) {
      recordExecutedAt(node, from, m.executed);
      // A replica outside a thrifty quorum sends no replies that could carry its progress.
      if (from === node.id && node.thrift !== null) ctx.broadcast(m);
    },
    prepare(node, m, from, ctx) {
      const instance = instanceOf(node, m.replica, m.index);
      if (instance === null) return;
      if (isCommitted(instance)) sendCommit(node, instance, from, ctx);
      else if (!handlePrepare(instance, m.ballot, from, ctx)) rejectBallot(instance, from, ctx);
    },
    promise(node, m, from, ctx) {
      const instance = instanceInPhase(node, m, "prepare");
      const lead = instance?.lead;
      if (instance === null || lead === null || lead === undefined || includes(lead.answers, from)) return;
      lead.answers = including(lead.answers, from);
      lead.promises.push({ by: from, promise: m });
      if (countVotes(lead.answers) >= ctx.rules.majority(node.group)) decideRecovery(node, instance, ctx);
    },
    tryPreAccept(node, m, from, ctx) {
      const instance = instanceOf(node, m.replica, m.index);
      if (instance === null) return;
      if (isCommitted(instance)) sendCommit(node, instance, from, ctx);
      else if (!ctx.rules.mayVote(instance, m.ballot)) rejectBallot(instance, from, ctx);
      else {
        instance.lead = null;
        instance.lastActivity = ctx.localTime();
        const { replica, index, ballot } = m;
        const verdict = handleTryPreAccept(node, instance, m, ctx);
        ctx.send(from, { kind: "tried", replica, index, ballot, verdict });
      }
    },
    tried(node, m, from, ctx) {
      const instance = instanceInPhase(node, m, "try");
      if (instance !== null && instance.lead !== null)
        handleVerdict(node, instance, instance.lead, from, m.verdict, ctx);
    },
    refused(node, m, _from, ctx) {
      const instance = instanceOf(node, m.replica, m.index);
      if (instance === null || isCommitted(instance) || m.ballot <= instance.ballot) return;
      instance.ballot = m.ballot;
      // Another replica is recovering the instance, so stop leading the instance. If that recovery stalls,
      // this replica's timer starts a new recovery.
      instance.lead = null;
      instance.lastActivity = ctx.localTime();
    },
  },
  bytes: messageBytes,
  recordBytes,
  describe(node) {
    const instances = node.logs.flatMap((log) =>
      Array.from({ length: log.length }, (_, i) => {
        const instance = log.get(log.first + i);
        return instance === undefined ? "" : `${instance.replica}.${instance.index} ${instance.status}`;
      }).filter((text) => text !== ""),
    );
    return instances.length === 0 ? "nothing" : instances.join(", ");
  },
  always: {
    sameWritesSameValue: (nodes, changed) => everyPair(nodes, changed, sameValues),
  },
  revision: ({ writes, stored }) => writes * 65536 + stored.length,
  sometimes: {
    fastCommit: (nodes) => nodes.some((node) => node.fastCommits > 0),
    slowCommit: (nodes) => nodes.some((node) => node.slowCommits > 0),
    recovered: (nodes) => nodes.some((node) => node.recoveries > 0),
    waitedForDependency: (nodes) => nodes.some((node) => node.blocked.size > 0),
    heldBack: (nodes) => nodes.some((node) => node.heldBack > 0),
  },
  counts(node, at) {
    const { fastCommits, slowCommits, heldBack, ownCommits, commitSeconds } = node;
    const late = overdue(uncommittedProposalTimes(node), at);
    return {
      fastCommits,
      slowCommits,
      heldBack,
      ownCommits: ownCommits + late.waits,
      commitSeconds: commitSeconds + late.seconds,
    };
  },
  measures: { ...fastPathMeasures, timeToCommit },
  outcome: (nodes) => ({
    fastCommits: nodes.reduce((sum, node) => sum + node.fastCommits, 0),
    slowCommits: nodes.reduce((sum, node) => sum + node.slowCommits, 0),
    heldBack: nodes.reduce((sum, node) => sum + node.heldBack, 0),
  }),
};
