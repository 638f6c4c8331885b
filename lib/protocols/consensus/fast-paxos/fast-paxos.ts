/**
 * Fast Paxos as a replicated log. The node that receives a request proposes it directly to the acceptors,
 * bypassing the coordinator.
 *
 * Source: Lamport, "Fast Paxos", Distributed Computing 19(2), 2006.
 *
 * Promises: No two nodes learn different values for a slot. Operations are linearizable, and a retried
 * operation is applied at most once.
 *
 * Assumes: Nodes may crash and recover, and persisted records survive. Messages may be lost, duplicated, or
 * reordered, but not forged.
 *
 * Leaves out:
 * - Uncoordinated recovery (§3.2).
 * - Switching to classic rounds under sustained contention.
 * - Snapshots for lagging nodes. Slots are kept until every node has applied them.
 *
 * The coordinator opens one fast round for all slots. A node then proposes its client's operation in the next
 * slot that it believes is free. If a fast quorum of ceil(3n/4) votes for it, it is chosen in two message
 * delays.
 *
 * If two nodes pick the same slot, their proposals can collide. The coordinator then decides the slot in a
 * classic round, and the losers propose again in later slots. While too few acceptors respond to form a fast
 * quorum, every slot needs a classic round.
 *
 * A distant node learns late which slots are taken, so it can lose every collision. Protolab therefore adds a
 * rule: after many losses, a proposer also asks the other nodes in turn to propose its operation.
 *
 * The safety-critical decisions are in `rules.ts`.
 */

import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import { DomainError } from "../../../core/errors.ts";
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { NodeId, Protocol, SystemFacts } from "../../../simulation/protocol.ts";
import { fastPathMeasures, leaderMeasures } from "../../measure-shapes.ts";
import { LEADERLESS } from "../../usual-load.ts";
import { newBatching } from "../batching.ts";
import { operationsOf } from "../commands.ts";
import { greatestIn, leaderIn } from "../final-state.ts";
import { RetransmitTimer } from "../retransmission.ts";
import { deriveCommon } from "../settings.ts";
import * as coordinator from "./coordinator.ts";
import * as member from "./member.ts";
import { coordinatorOf, isFastRoundOpen } from "./member.ts";
import { type FastPaxosRules, fastPaxosRules } from "./rules.ts";
import {
  applyWrite,
  CAUGHT_UP,
  CHOSE_FAST,
  CHOSEN,
  COLLIDED,
  type Ctx,
  emptyLog,
  emptyMachine,
  type FastPaxosDurable,
  type FastPaxosMessage,
  type FastPaxosNode,
  FILLED_GAP,
  messageBytes,
  type Promised,
  parameters,
  REPEATED,
  RETRIED,
  recordBytes,
  type Settings,
  type Tally,
  TOOK_OVER,
  type VoteRecord,
} from "./state.ts";

/** A factor just below 1, because floating-point rounding can make a timer fire slightly early. */
const ROUNDING_FACTOR = 1 - 1e-9;
/**
 * Minimum number of log slots to compact at once. Compaction applies the slots' operations to the snapshot of
 * the state machine on disk.
 */
const MIN_FOLD_BATCH = 64;

const happened =
  (bit: number) =>
  (nodes: readonly FastPaxosNode[]): boolean =>
    nodes.some((node) => (node.happened & bit) !== 0);

function restartElectionTimer(node: FastPaxosNode, ctx: Ctx): void {
  const { electionTimeoutMin: min, electionTimeoutMax: max } = ctx.settings;
  node.patience = min + (max - min) * ctx.random.uniform();
  ctx.setTimer("election", node.patience);
}
function follow(node: FastPaxosNode, ballot: number, ctx: Ctx): void {
  if (ballot > node.promised && node.role !== "acceptor") {
    if (node.role === "coordinator") ctx.setTimer("election", node.patience);
    node.role = "acceptor";
  }
  node.promised = ballot;
  node.heardAt = ctx.localTime();
}
/** Adopts a coordinator's ballot and returns true. If the ballot is stale, rejects it and returns false. */
function acceptBallot(node: FastPaxosNode, ballot: number, from: NodeId, ctx: Ctx): boolean {
  if (!ctx.rules.mayAccept(node, ballot)) {
    ctx.send(from, { kind: "refused", ballot: node.promised });
    return false;
  }
  follow(node, ballot, ctx);
  return true;
}

function store(disk: FastPaxosDurable, record: Promised | VoteRecord, rules: FastPaxosRules): void {
  if (record.promised > disk.promised) disk.promised = record.promised;
  if (!("slot" in record)) return;
  const { slot, round, operation, held } = record;
  if (slot >= disk.log.first) disk.log.set(slot, { slot, round, operation });
  if (held - disk.base < MIN_FOLD_BATCH) return;
  for (let vote = disk.log.get(disk.base); vote !== undefined && disk.base < held;) {
    for (const write of operationsOf(vote.operation))
      if (write.kind === "write") applyWrite(disk.machine, write, rules.isRepeated(disk.machine, write));
    vote = disk.log.get(++disk.base);
  }
  disk.log.dropBefore(disk.base);
}

/**
 * Creates a node, restoring it from `disk` after a crash. The node must learn again which of its stored votes
 * were chosen.
 */
function newNode(disk: FastPaxosDurable | null, ctx: Ctx): FastPaxosNode {
  const log = emptyLog(disk?.log.first ?? 0);
  if (disk !== null) {
    for (let slot = log.first; slot < disk.log.end; slot++) {
      const vote = disk.log.get(slot);
      if (vote !== undefined) log.set(slot, vote);
    }
  }
  const node: FastPaxosNode = {
    id: ctx.self,
    group: ctx.nodes,
    promised: disk?.promised ?? -1,
    savedPromise: disk?.promised ?? -1,
    log,
    fastBallot: -1,
    fastFrom: 0,
    applied: disk?.base ?? 0,
    resends: new RetransmitTimer(2),
    known: 0,
    held: disk?.base ?? 0,
    machine: disk?.machine.copy() ?? emptyMachine(),
    next: log.end,
    ownProposals: new Map(),
    proposedIds: new Set(),
    relayedIds: new Set(),
    pending: [],
    batching: newBatching(),
    role: "acceptor",
    heardAt: ctx.localTime(),
    patience: 0,
    promises: [],
    tallies: new SlidingLog<Tally>(0),
    appliedAt: new Array<number>(ctx.nodes).fill(0),
    silent: 0,
    happened: 0,
    timesLed: 0,
    fastCommits: 0,
    slowCommits: 0,
  };
  // Apply the slots that the disk records as chosen, up to the first gap.
  for (let vote = log.get(node.applied); vote?.round === CHOSEN; vote = log.get(node.applied)) {
    for (const write of operationsOf(vote.operation))
      if (write.kind === "write") applyWrite(node.machine, write, node.machine.applied.has(write.id));
    node.applied++;
  }
  return node;
}

/**
 * Resolves derived defaults. The default fast quorum is the smallest for which any two fast quorums and any
 * classic quorum intersect (§3.3).
 */
function deriveFast(settings: Settings, facts: SystemFacts): Settings {
  const common = deriveCommon(settings, facts);
  const min =
    settings.electionTimeoutMin || Math.max(0.15, 3 * common.heartbeatInterval, 5 * facts.longestRtt);
  return {
    ...common,
    fastQuorum: settings.fastQuorum || Math.floor((2 * facts.nodes - common.quorum) / 2) + 1,
    electionTimeoutMin: min,
    electionTimeoutMax: settings.electionTimeoutMax || 2 * min,
  };
}

function checkFast(settings: Settings, nodes: number): void {
  const { quorum, fastQuorum, initialLeader, heartbeatInterval: beat, unsafe } = settings;
  const { electionTimeoutMin: min, electionTimeoutMax: max } = settings;
  const fail = (text: string): never => {
    throw new DomainError(`fast-paxos: ${text}`);
  };
  if (quorum > nodes) fail(`quorum must be <= nodes ${nodes}, got ${quorum}`);
  if (fastQuorum > nodes) fail(`fastQuorum must be <= nodes ${nodes}, got ${fastQuorum}`);
  if (initialLeader >= nodes) fail(`initialLeader must be < nodes ${nodes}, got ${initialLeader}`);
  if (max < min) fail(`electionTimeoutMin must be <= electionTimeoutMax ${max} s, got ${min} s`);
  if (beat >= min) fail(`heartbeatInterval must be < electionTimeoutMin ${min} s, got ${beat} s`);
  if (unsafe) return;
  if (2 * quorum <= nodes)
    fail(`quorum must be > nodes/2 = ${nodes / 2} so that any two quorums intersect, got ${quorum}`);
  if (quorum + 2 * fastQuorum <= 2 * nodes)
    fail(
      `quorum + 2 * fastQuorum must be > 2 * nodes = ${2 * nodes} so that any two fast quorums and any classic quorum intersect, got ${quorum} and ${fastQuorum}`,
    );
}

/**
 * Fast Paxos (Lamport, 2006), in which any node proposes directly to the acceptors, bypassing the
 * coordinator.
 *
 * This saves a message delay, but it needs a larger quorum, and concurrent proposals can collide.
 *
 * @example fastPaxos({ network: network.lan({ nodes: 5, rtt: ms(1) }) }).settings.fastQuorum; // => 4
 */
export const fastPaxos: Protocol<
  typeof parameters,
  FastPaxosNode,
  FastPaxosMessage,
  FastPaxosDurable,
  FastPaxosRules
> = {
  name: "fast-paxos",
  title: "Fast Paxos: nodes propose directly to the acceptors, bypassing the coordinator",
  source: "Lamport, Fast Paxos, Distributed Computing 19(2), 2006",
  promises: "no two nodes learn different values for a slot; operations are linearizable",
  assumes: "messages are never forged; persisted records survive crashes",
  leavesOut: "uncoordinated recovery and snapshots",
  roleNames: { leader: "coordinator", follower: "acceptor" },
  parameters,
  nodeLimit: "groupNodes",
  defaults: LEADERLESS,
  rules: fastPaxosRules,
  entry: "any",
  traits: (_, nodes) => ({ copies: nodes, proneTo: ["concurrent proposers"] }),
  calls: true,
  executes: true,
  replicatedLog: { progress: ({ machine }) => ({ applied: machine.writes }) },
  sentAfterExecution: [],
  scans: true,
  repliesWithRange: true,
  derive: deriveFast,
  check: checkFast,
  durable: {
    empty: () => ({ promised: -1, log: emptyLog(0), base: 0, machine: emptyMachine() }),
    store: (disk, record, rules) => store(disk, record as Promised | VoteRecord, rules),
  },
  boot(ctx, disk) {
    const node = newNode(disk, ctx);
    restartElectionTimer(node, ctx);
    ctx.setTimer("watch", ctx.settings.heartbeatInterval, "periodic");
    if (disk !== null || ctx.self !== ctx.settings.initialLeader) return node;
    node.heardAt = Number.NEGATIVE_INFINITY;
    ctx.setTimer("election", 0);
    return node;
  },
  ready: (nodes) => nodes.every(isFastRoundOpen),
  request: member.handleRequest,
  timers: {
    election(node, ctx) {
      if (node.role === "coordinator") return;
      const waited = ctx.localTime() - node.heardAt;
      const timeout = adaptiveTimeout(node.patience, ctx);
      if (waited < timeout * ROUNDING_FACTOR) {
        ctx.setTimer("election", Math.min(node.patience, timeout - waited));
        return;
      }
      restartElectionTimer(node, ctx);
      coordinator.campaign(node, ctx);
    },
    watch(node, ctx) {
      ctx.setTimer("watch", ctx.settings.heartbeatInterval, "periodic");
      const interval = ctx.settings.heartbeatInterval;
      const isLost = node.resends.look(node.applied, node.next, ctx, interval);
      if (node.role === "coordinator") coordinator.checkProgress(node, ctx);
      else if (isLost && node.known > node.applied && isFastRoundOpen(node))
        ctx.send(coordinatorOf(node), { kind: "learn", from: node.applied });
      if (node.ownProposals.size > 0) member.retransmitProposals(node, ctx);
    },
    requestBatchDue: member.batcher.flush,
  },
  messages: {
    voted(node, m, from, ctx) {
      if (node.role === "coordinator" && Math.floor(m.round / 2) === node.promised)
        coordinator.handleVote(node, m, from, ctx);
      else member.countOwnVote(node, m, from, ctx);
    },
    propose(node, m, from, ctx) {
      member.voteFast(node, m.slot, m.operation, from, ctx);
      if (node.role === "coordinator") coordinator.recordProposal(node, m.slot, m.operation, ctx);
    },
    chosen: member.handleChosen,
    any(node, m, from, ctx) {
      if (!acceptBallot(node, m.ballot, from, ctx)) return;
      node.fastBallot = m.ballot;
      node.fastFrom = m.from;
      if (m.known > node.known) node.known = m.known;
      member.compactBefore(node, m.held, ctx);
      member.proposePending(node, ctx);
    },
    accept(node, m, from, ctx) {
      if (acceptBallot(node, m.ballot, from, ctx)) member.voteClassic(node, m.slot, m.operation, ctx);
    },
    prepare(node, m, from, ctx) {
      if (!ctx.rules.mayPromise(node, m.ballot)) {
        ctx.send(from, { kind: "refused", ballot: node.promised });
        return;
      }
      follow(node, m.ballot, ctx);
      const promise = coordinator.promiseOf(node, m.from, m.ballot);
      ctx.rules.savePromise(node, ctx);
      ctx.send(from, promise);
    },
    promise: coordinator.handlePromise,
    refused(node, m, _from, ctx) {
      // Adopt the higher ballot, so that this node's next ballot will exceed it.
      if (m.ballot > node.promised) follow(node, m.ballot, ctx);
    },
    fetch: (node, m, from, ctx) => member.sendSlot(node, m.slot, from, ctx),
    value(node, m, _from, ctx) {
      if (node.role === "coordinator") coordinator.recordProposal(node, m.slot, m.operation, ctx);
    },
    learn: (node, m, from, ctx) => member.sendCatchUp(node, m.from, from, ctx),
    learned: member.handleCatchUp,
    relay: (node, m, _from, ctx) => member.proposeRelayed(node, m.operation, ctx),
  },
  bytes: messageBytes,
  recordBytes,
  leads: (node) => node.role === "coordinator",
  always: {},
  sometimes: {
    someoneCoordinates: (nodes) => nodes.some((node) => node.role === "coordinator"),
    somethingApplied: (nodes) => nodes.some((node) => node.applied > 0),
    chosenFast: happened(CHOSE_FAST),
    votesCollided: happened(COLLIDED),
    loserTriedAgain: happened(RETRIED),
    coordinatorChanged: happened(TOOK_OVER),
    gapFilled: happened(FILLED_GAP),
    nodeCaughtUp: happened(CAUGHT_UP),
    retryAppliedOnce: happened(REPEATED),
  },
  describe: ({ role, promised, applied, log }) =>
    `${role}, ballot ${promised}, applied ${applied}, open to ${log.end}`,
  counts: ({ timesLed, fastCommits, slowCommits }) => ({ timesLed, fastCommits, slowCommits }),
  measures: { ...leaderMeasures, ...fastPathMeasures },
  outcome: (nodes, end) => ({
    coordinator: leaderIn(
      nodes,
      end,
      (node) => node.role === "coordinator",
      (node) => node.promised,
    ),
    slotsApplied: greatestIn(nodes, end, (node) => node.applied),
  }),
};
