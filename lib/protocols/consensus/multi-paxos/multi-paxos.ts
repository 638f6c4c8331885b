/**
 * Multi-Paxos: a replicated log with a stable leader and timeout-based failover.
 *
 * Source: Lamport, "Paxos Made Simple", 2001, §3; Chandra, Griesemer & Redstone, "Paxos Made Live", PODC
 * 2007.
 *
 * Promises: No two nodes learn different values for a slot, and a chosen value stays chosen. Operations are
 * linearizable, and a retried operation is applied at most once.
 *
 * Assumes: Nodes may crash and recover, and persisted records survive. Messages may be lost, duplicated, or
 * reordered, but not forged.
 *
 * Leaves out: Lease-based reads.
 *
 * One phase 1 covers all slots, after which each slot takes one round trip (phase 2). A slot holds a batch of
 * operations, a new configuration, or a no-op. By default, the leader piggybacks its commit point on the next
 * Accept or, when idle, on a heartbeat. Every node learns, but only the members of a slot's configuration count
 * toward its quorum.
 *
 * The safety-critical decisions are in `rules.ts`, and `multi-paxos.mutants.ts` breaks them one at a time.
 */

import { DomainError } from "../../../core/errors.ts";
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { Operation, Protocol, SystemFacts } from "../../../simulation/protocol.ts";
import { leaderMeasures } from "../../measure-shapes.ts";
import { batcherFor, noteOrigin, replyHandlers } from "../batching.ts";
import { piggybacks } from "../commit-messages.ts";
import { greatestIn, leaderIn } from "../final-state.ts";
import { pipelineDemand } from "../pipeline-use.ts";
import { checkGroup, deriveCommon } from "../settings.ts";
import { firstNodes, fromMask, intersection } from "../vote-sets.ts";
import { durable, type MultiPaxosDurable, newNode, recordBytes } from "./durable.ts";
import * as leader from "./leader.ts";
import { applyUpTo, compactLog, handleCatchUp, installSnapshot, sendCatchUp } from "./learner.ts";
import { type MultiPaxosRules, multiPaxosRules } from "./rules.ts";
import {
  type Accept,
  ADOPTED,
  CAUGHT_UP,
  CHOSEN,
  type Commit,
  type Ctx,
  FILLED_GAP,
  type MultiPaxosMessage,
  type MultiPaxosNode,
  messageBytes,
  parameters,
  RECONFIGURED,
  REPEATED,
  RESENT,
  type Settings,
  SNAPSHOT_INSTALLED,
  TOOK_OVER,
} from "./state.ts";
import { broadcastCommit } from "./thrifty-leader.ts";

/** A factor just below 1, because floating-point rounding can make a timer fire slightly early. */
const ROUNDING_FACTOR = 1 - 1e-9;

const happened =
  (bit: number) =>
  (nodes: readonly MultiPaxosNode[]): boolean =>
    nodes.some((node) => (node.happened & bit) !== 0);

function restartElectionTimer(node: MultiPaxosNode, ctx: Ctx): void {
  const { electionTimeoutMin: min, electionTimeoutMax: max } = ctx.settings;
  node.patience = min + (max - min) * ctx.random.uniform();
  ctx.setTimer("election", node.patience);
}

/** Steps down if `ballot` is higher than this leader's or candidate's own. */
function stepDownIfPreempted(node: MultiPaxosNode, ballot: number, ctx: Ctx): void {
  if (ballot > node.promised && node.role !== "acceptor") leader.stepDown(node, ctx);
}

/** Follows the leader of `ballot` and returns true, or rejects the ballot as stale and returns false. */
function acceptBallot(node: MultiPaxosNode, ballot: number, from: number, ctx: Ctx): boolean {
  if (ballot !== node.promised) {
    if (!ctx.rules.mayAccept(node, ballot)) {
      ctx.send(from, { kind: "refused", ballot: node.promised });
      return false;
    }
    stepDownIfPreempted(node, ballot, ctx);
    ctx.rules.noteAccept(node, ballot);
  }
  node.leader = from;
  node.heardAt = ctx.localTime();
  return true;
}

/**
 * Returns whether to ignore `candidate` because this node has a live leader. This is leader stickiness, which
 * the `checkQuorum` setting enables. Without stickiness, a partitioned node could depose a healthy leader.
 */
function sticksToLeader(node: MultiPaxosNode, candidate: number, ctx: Ctx): boolean {
  const { checkQuorum, electionTimeoutMin } = ctx.settings;
  if (!checkQuorum || node.leader < 0 || node.leader === candidate) return false;
  return node.role === "leader" || ctx.localTime() - node.heardAt < electionTimeoutMin * ROUNDING_FACTOR;
}

/**
 * Handles the election timer. Messages from the leader only update `heardAt` and do not reset the timer, so
 * this checks whether the timeout has really elapsed.
 */
function handleElectionTimer(node: MultiPaxosNode, ctx: Ctx): void {
  if (node.role === "leader") return;
  const waited = ctx.localTime() - node.heardAt;
  const timeout = adaptiveTimeout(node.patience, ctx);
  if (waited < timeout * ROUNDING_FACTOR) {
    ctx.setTimer("election", Math.min(node.patience, timeout - waited));
    if (node.told > node.chosen && node.chosen === node.chosenBefore && node.leader >= 0)
      // This node is behind and has made no progress since the last check.
      ctx.send(node.leader, { kind: "learn", from: node.chosen });
    node.chosenBefore = node.chosen;
    return;
  }
  restartElectionTimer(node, ctx);
  leader.campaign(node, ctx);
}

/**
 * Conditions that tests expect to hold at some point in a run (`sometimes`). They can be reached only if the
 * `alpha` or `keep` setting is above 0.
 */
export const multiPaxosOnRequest = {
  groupChanged: happened(RECONFIGURED),
  stateTransferred: happened(SNAPSHOT_INSTALLED),
} as const;

/** Records a proposal, and applies the slots that it reports as chosen. */
function takeAccept(node: MultiPaxosNode, m: Accept, ctx: Ctx): void {
  const { accepted } = node;
  const { slot } = m;
  if (slot >= accepted.end || (slot >= accepted.first && accepted.get(slot)?.ballot !== CHOSEN))
    accepted.set(slot, m);
  if (m.chosen > node.told) node.told = m.chosen;
  if (m.chosen > node.chosen) applyUpTo(node, m.chosen, m.ballot, m.held, ctx);
  compactLog(node, m.held, ctx);
}

/** Syncs and announces the leader's own commit, or applies an announced one. */
function handleCommit(node: MultiPaxosNode, m: Commit, from: number, ctx: Ctx): void {
  if (from === ctx.self) {
    if (ctx.settings.syncCommit) ctx.persist({ kind: "promised", ballot: m.ballot });
    if (!piggybacks(ctx.settings)) broadcastCommit(node, m, ctx);
  } else if (node.role !== "leader") applyUpTo(node, m.chosen, m.ballot, 0, ctx);
}

/** Proposes a complete batch, or forwards it to the leader. */
function submitBatch(node: MultiPaxosNode, operations: readonly Operation[], ctx: Ctx): void {
  if (node.role === "leader") {
    for (const operation of operations) node.pending.push(operation);
    leader.flush(node, ctx);
  } else if (node.leader >= 0 && node.leader !== ctx.self)
    ctx.send(node.leader, { kind: "requestBatch", operations });
  else for (const operation of operations) ctx.refuse(operation, null);
}

const batcher = batcherFor(submitBatch);

function oneLeaderPerBallot(nodes: readonly MultiPaxosNode[]): boolean {
  for (let i = 1; i < nodes.length; i++) {
    if (nodes[i].role !== "leader") continue;
    for (let j = 0; j < i; j++)
      if (nodes[j].role === "leader" && nodes[j].promised === nodes[i].promised) return false;
  }
  return true;
}

/** Resolves the defaults that depend on the cluster size and the network's round-trip times. */
export function deriveMultiPaxos<S extends Settings>(settings: S, facts: SystemFacts): S {
  const members = settings.members || facts.nodes;
  const common = deriveCommon(settings, { ...facts, nodes: members });
  const min =
    settings.electionTimeoutMin || Math.max(0.15, 3 * common.heartbeatInterval, 5 * facts.longestRtt);
  return {
    ...common,
    members,
    electionTimeoutMin: min,
    electionTimeoutMax: settings.electionTimeoutMax || 2 * min,
  };
}

/** Validates all settings except the quorum sizes, which Flexible Paxos checks differently. */
export function checkMultiPaxos(where: string, settings: Settings, nodes: number): void {
  const { members, initialLeader, heartbeatInterval: beat } = settings;
  const { electionTimeoutMin: min, electionTimeoutMax: max } = settings;
  if (members > nodes) throw new DomainError(`${where}: members must be <= nodes ${nodes}, got ${members}`);
  if (initialLeader >= nodes)
    throw new DomainError(`${where}: initialLeader must be < nodes ${nodes}, got ${initialLeader}`);
  if (max < min)
    throw new DomainError(
      `${where}: electionTimeoutMin must be <= electionTimeoutMax ${max} s, got ${min} s`,
    );
  if (beat >= min)
    throw new DomainError(`${where}: heartbeatInterval must be < electionTimeoutMin ${min} s, got ${beat} s`);
}

/**
 * Multi-Paxos (Lamport, 2001), a replicated log in which a stable leader commits each slot in one round trip.
 *
 * If the leader fails, another node times out and takes over with a higher ballot.
 *
 * @example multiPaxos({ network: network.lan({ nodes: 3, rtt: ms(1) }) }).protocol; // => "multi-paxos"
 */
export const multiPaxos: Protocol<
  typeof parameters,
  MultiPaxosNode,
  MultiPaxosMessage,
  MultiPaxosDurable,
  MultiPaxosRules
> = {
  name: "multi-paxos",
  title: "Multi-Paxos with a stable leader",
  source: "Lamport, Paxos Made Simple, 2001, §3",
  promises: "no two nodes learn different values for a slot; a chosen value stays chosen",
  assumes: "messages are never forged; persisted records survive crashes",
  leavesOut: "lease-based reads",
  roleNames: { follower: "acceptor" },
  parameters,
  nodeLimit: "groupNodes",
  rules: multiPaxosRules,
  entry: "leader",
  traits: (_, nodes) => ({ copies: nodes, hasFixedDemand: true }),
  calls: true,
  executes: true,
  replicatedLog: { progress: ({ machine }) => ({ applied: machine.writes }) },
  sentAfterExecution: ["replyBatch"],
  scans: true,
  repliesWithRange: true,
  demands: pipelineDemand,
  derive: (settings, facts) => deriveMultiPaxos(settings, facts),
  check(settings, nodes) {
    checkMultiPaxos("multi-paxos", settings, nodes);
    checkGroup("multi-paxos", { quorum: settings.quorum }, settings.members);
  },
  durable,
  boot(ctx, disk) {
    const node = newNode(disk, ctx);
    if (disk !== null) applyUpTo(node, Math.max(disk.told, disk.held), disk.toldBy, disk.held, ctx);
    restartElectionTimer(node, ctx);
    if (disk !== null || ctx.self !== ctx.settings.initialLeader) return node;
    node.heardAt = Number.NEGATIVE_INFINITY;
    ctx.setTimer("election", 0);
    return node;
  },
  ready: (nodes) => nodes.some((node) => node.role === "leader"),
  request(node, operation, ctx) {
    if (ctx.settings.batchAt === "contact") {
      batcher.add(node, operation, ctx);
      return;
    }
    if (node.role !== "leader") {
      ctx.refuse(operation, node.leader >= 0 && node.leader !== ctx.self ? node.leader : null);
      return;
    }
    const { batchDelay, batchMax } = ctx.settings;
    if (batchMax === 1) {
      leader.proposeOrQueue(node, operation, ctx);
      return;
    }
    node.pending.push(operation);
    if (node.pending.length >= batchMax) leader.flush(node, ctx);
    else if (!node.isBatching) {
      node.isBatching = true;
      ctx.setTimer("batch", batchDelay);
    }
  },
  timers: {
    election: handleElectionTimer,
    batch: leader.flush,
    heartbeat: leader.heartbeat,
    requestBatchDue: batcher.flush,
  },
  commands: {
    /** Changes the voters to the given bit mask of nodes. Ignored unless this node leads and `alpha` > 0. */
    regroup(node, argument, ctx) {
      const members = intersection(fromMask(argument), firstNodes(ctx.nodes));
      if (node.role === "leader" && ctx.settings.alpha > 0 && members !== 0)
        leader.proposeConfiguration(node, members, ctx);
    },
  },
  messages: {
    accepted(node, m, from, ctx) {
      if (node.role === "leader" && ctx.rules.isVoteFor(node, m.ballot))
        leader.handleVote(node, from, m.slot, ctx);
    },
    accept(node, m, from, ctx) {
      if (!acceptBallot(node, m.ballot, from, ctx)) return;
      ctx.rules.saveAccept(m, ctx); // The vote must be durable before it is sent (§2.2).
      ctx.send(from, m.vote);
      takeAccept(node, m, ctx); // Last, so that the vote does not wait for earlier slots to execute.
    },
    commitNotice: handleCommit,
    heartbeat(node, m, from, ctx) {
      if (!acceptBallot(node, m.ballot, from, ctx)) return;
      if (m.chosen > node.told) node.told = m.chosen;
      applyUpTo(node, m.chosen, m.ballot, m.held, ctx);
      compactLog(node, m.held, ctx);
      // Acknowledge the heartbeat for CheckQuorum.
      if (ctx.settings.checkQuorum) ctx.send(from, { kind: "accepted", ballot: m.ballot, slot: -1 });
    },
    prepare(node, m, from, ctx) {
      if (!ctx.rules.mayPromise(node, m.ballot)) {
        ctx.send(from, { kind: "refused", ballot: node.promised });
        return;
      }
      if (sticksToLeader(node, from, ctx)) return;
      stepDownIfPreempted(node, m.ballot, ctx);
      ctx.rules.notePromise(node, m.ballot);
      node.leader = from;
      node.heardAt = ctx.localTime(); // Give the candidate time to win.
      const promise = { ...leader.promiseOf(node, m.from), ballot: m.ballot };
      ctx.rules.savePromise(node, ctx);
      ctx.send(from, promise);
    },
    promise: leader.handlePromise,
    refused(node, m, _from, ctx) {
      if (m.ballot <= node.promised) return;
      const leads = node.role === "leader";
      stepDownIfPreempted(node, m.ballot, ctx);
      node.promised = m.ballot; // Ensures that this node's next ballot is higher.
      // A failed candidate raised one acceptor's ballot while the others still follow this leader. Retake the
      // lead with a higher ballot.
      if (leads && ctx.settings.checkQuorum) leader.campaign(node, ctx);
    },
    learn: (node, m, from, ctx) => sendCatchUp(node, m.from, from, ctx),
    learned: handleCatchUp,
    state: (node, m, _from, ctx) => installSnapshot(node, m, ctx),
    bulkAccept(node, m, from, ctx) {
      if (!acceptBallot(node, m.ballot, from, ctx)) return;
      ctx.persist(m);
      ctx.send(from, { kind: "bulkAccepted", ballot: m.ballot, slots: m.entries.map(({ slot }) => slot) });
      for (const accept of m.entries) takeAccept(node, accept, ctx);
    },
    bulkAccepted(node, m, from, ctx) {
      if (node.role === "leader" && ctx.rules.isVoteFor(node, m.ballot))
        for (const slot of m.slots) leader.handleVote(node, from, slot, ctx);
    },
    requestBatch(node, { operations }, from, ctx) {
      if (node.role !== "leader") return;
      noteOrigin(node, operations, from);
      submitBatch(node, operations, ctx);
    },
    ...replyHandlers,
  },
  bytes: messageBytes,
  recordBytes,
  leads: (node) => node.role === "leader",
  always: { oneLeaderPerBallot },
  sometimes: {
    someoneLeads: (nodes) => nodes.some((node) => node.role === "leader"),
    somethingChosen: (nodes) => nodes.some((node) => node.chosen > 0),
    leaderChanged: happened(TOOK_OVER),
    gapFilled: happened(FILLED_GAP),
    valueAdopted: happened(ADOPTED),
    sentAgain: happened(RESENT),
    nodeCaughtUp: happened(CAUGHT_UP),
    retryAppliedOnce: happened(REPEATED),
  },
  describe(node) {
    const { role, promised, chosen, accepted, next } = node;
    return `${role}, ballot ${promised}, chosen ${chosen}, open to ${role === "leader" ? next : accepted.end}`;
  },
  counts: ({ timesLed }) => ({ timesLed }),
  measures: leaderMeasures,
  outcome: (nodes, end) => ({
    leader: leaderIn(
      nodes,
      end,
      (node) => node.role === "leader",
      (node) => node.promised,
    ),
    slotsChosen: greatestIn(nodes, end, (node) => node.chosen),
  }),
};
