/**
 * Atomic commit among unreplicated participants with disks: two-phase commit (2PC) with its presumed-abort
 * and presumed-commit variants, three-phase commit (3PC), and Paxos Commit.
 *
 * Source      Mohan, Lindsay & Obermarck, "Transaction Management in the R* Distributed Database Management
 *             System", TODS 11(4), 1986, §2 to §4; Skeen, "Nonblocking Commit Protocols", SIGMOD 1981; Gray &
 *             Lamport, "Consensus on Transaction Commit", TODS 31(1), 2006
 * Promises    Atomicity. No participant commits a transaction that another has aborted or has not prepared.
 *             3PC guarantees this only if every timeout is due to a crash, so a partition can break it.
 * Assumes     Nodes crash and recover. Messages may be lost, duplicated, or reordered, but not forged.
 *             Persisted records are durable. A client's retry is a new transaction.
 * Leaves out  Locks and data (votes are random), trees of participants, and garbage collection at acceptors.
 *
 * By default, a client sends its transaction to any node, and that node coordinates it. With a single
 * coordinator or with Paxos Commit, the client contacts a participant, which prepares and then requests the
 * commit.
 *
 * A log record is either forced to disk or buffered until the next forced write. A crash loses buffered
 * records. The variant's presumption determines the outcome of a transaction that the coordinator has no
 * record of.
 */

import { IdSet } from "../../../core/collections/id-set.ts";
import { counted } from "../../../simulation/custom-metrics.ts";
import type { NodeId, Protocol } from "../../../simulation/protocol.ts";
import { isBusy } from "../../consensus/retransmission.ts";
import { blockingMeasures } from "../../measure-shapes.ts";
import { Group } from "../../parts/calls.ts";
import { LEADERLESS } from "../../usual-load.ts";
import { beginBallot, phase1a, phase1b, phase2a, phase2b, recordVote, resolveInquiry } from "./acceptor.ts";
import * as coordinator from "./coordinator.ts";
import { countsOf, settledAlone } from "./outcome.ts";
import {
  checkDoubts,
  decision,
  handlePeerInquiry,
  prepare,
  recoverDoubts,
  recovered,
  request,
} from "./participant.ts";
import { type CommitRules, commitRules } from "./rules.ts";
import {
  applyRecord,
  armTimeoutCheck,
  type CommitMessage,
  type CommitNode,
  type Ctx,
  check,
  coordinatorsOf,
  derive,
  emptyLog,
  type ForcedWrite,
  isBySite,
  isPaxos,
  type Log,
  type MessageOf,
  parameters,
} from "./state.ts";
import { askState, preCommit, state } from "./termination.ts";

/** Incarnation number of a coordinator that has never crashed. */
const FIRST_INCARNATION = 1;

function boot(ctx: Ctx, disk: Log | null): CommitNode {
  const { settings, self } = ctx;
  const coordinators = coordinatorsOf(settings);
  const node: CommitNode = {
    log: copyOf(disk ?? emptyLog()),
    tail: [],
    isTimerArmed: false,
    coordinators: new Group(coordinators),
    // Participants assume that the coordinator is in its first incarnation. A single fixed coordinator starts
    // with the number 0, and switches to its real incarnation number once that number is durable.
    incarnation: isPaxos(settings) || isBySite(settings) || self !== coordinators[0] ? FIRST_INCARNATION : 0,
    clients: new Map(),
    doubts: new Map(),
    unprepared: 0,
    seen: new IdSet(),
    rounds: new Map(),
    leads: isBySite(settings)
      ? self === 0 && disk === null
      : self === coordinators[0] && (disk === null || coordinators.length === 1),
    counts: new Map(),
    outcomes: new Map(),
    allYes: null,
    committed: 0,
    refused: 0,
    resolved: 0,
    secondsInDoubt: 0,
    blocked: 0,
    secondsBlocked: 0,
    forcedWrites: 0,
    lazyWrites: 0,
    readVotes: 0,
    terminated: 0,
  };
  if (isBySite(settings)) {
    if (disk !== null) coordinator.resume(node, FIRST_INCARNATION, ctx);
  } else if (!isPaxos(settings) && self === coordinators[0]) coordinator.start(node, ctx);
  recoverDoubts(node, ctx);
  return node;
}

function copyOf({ incarnation, inDoubt, committed, aborted, open, decided, ballots }: Log): Log {
  return {
    incarnation,
    inDoubt: new Map(inDoubt),
    committed: committed.copy(),
    aborted: aborted.copy(),
    open: new Map(open),
    decided: decided.copy(),
    ballots: new Map(ballots),
  };
}

function checkTimeouts(node: CommitNode, ctx: Ctx): void {
  node.isTimerArmed = false;
  if (!isBusy(ctx.backlog(), ctx.settings.rpcTimeout)) {
    checkDoubts(node, ctx);
    coordinator.checkRounds(node, ctx);
  }
  if (node.doubts.size + node.rounds.size > 0) armTimeoutCheck(node, ctx);
}

function inquire(node: CommitNode, m: MessageOf<"inquire">, from: NodeId, ctx: Ctx): void {
  const { transaction, leader } = m;
  if (isPaxos(ctx.settings)) resolveInquiry(node, transaction, from, ctx);
  else if (leader === ctx.self) coordinator.handleInquiry(node, transaction, from, ctx);
  else handlePeerInquiry(node, transaction, from, ctx);
}

/**
 * Atomic commit with two-phase commit, three-phase commit, or Paxos Commit, as selected by `variant`.
 *
 * By default, the node that receives a request coordinates the transaction, and the other nodes are
 * participants. In Paxos Commit, the first nodes are participants and the next 2F + 1 are acceptors.
 *
 * @example atomicCommit({ network: network.lan({ nodes: 6, rtt: ms(1) }), variant: "paxos", toleratedFaults: 1 }).settings.participants; // => 3
 */
export const atomicCommit: Protocol<typeof parameters, CommitNode, CommitMessage, Log, CommitRules> = {
  name: "atomic-commit",
  title: "Atomic commit: two-phase, three-phase, Paxos Commit",
  source: "Mohan, Lindsay & Obermarck, TODS 1986; Skeen, SIGMOD 1981; Gray & Lamport, TODS 2006",
  promises:
    "no participant commits a transaction that another has aborted or has not prepared; three-phase commit guarantees this only if every timeout is due to a crash",
  assumes:
    "messages are never forged; persisted records are durable; a client that retries begins a new transaction",
  leavesOut: "locks and data (votes are random); trees of participants; garbage collection at acceptors",
  parameters,
  nodeLimit: "fleetNodes",
  rules: commitRules,
  defaults: LEADERLESS,
  entry: "any",
  refuses: true,
  answers: "none",
  noWriteRetry: true,
  derive,
  check,
  role: (node, { participants, coordinator: by }) =>
    by === "site" || node < participants ? "participant" : "coordinator",
  measures: {
    abortShare: {
      dimension: "one",
      title: "aborted",
      isRejection: true,
      better: "lower",
      meaning: "fraction of transactions that abort",
      of: counted.share("aborted", "committed"),
    },
    timeInDoubt: {
      dimension: "time",
      title: "time in doubt",
      better: "lower",
      meaning:
        "mean time from a participant's yes vote until it learns the outcome, or until the run ends if it is still blocked",
      of: counted.per("secondsInDoubt", "resolved"),
    },
    ...blockingMeasures,
  },
  counts: countsOf,
  durable: {
    empty: emptyLog,
    store(log, record) {
      for (const one of (record as ForcedWrite).records) applyRecord(log, one);
    },
  },
  boot,
  ready: (nodes) => nodes.every(({ incarnation }) => incarnation > 0),
  request,
  timers: { unanswered: checkTimeouts },
  messages: {
    begin: (node, m, from, ctx) =>
      (isPaxos(ctx.settings) ? beginBallot : coordinator.begin)(node, m, from, ctx),
    vote: (node, m, from, ctx) =>
      isPaxos(ctx.settings)
        ? recordVote(node, m.transaction, from, m.vote, m.leader, ctx)
        : coordinator.vote(node, m, from, ctx),
    prepare,
    decision,
    recovered,
    inquire,
    settledAlone,
    askState,
    state,
    preCommit,
    ack: coordinator.ack,
    preCommitted: coordinator.preCommitted,
    phase1a,
    phase1b,
    phase2a,
    phase2b,
  },
  bytes: (message, { headerBytes }) => headerBytes + ("operation" in message ? message.operation.bytes : 0),
  recordBytes: (record, { headerBytes }) => headerBytes * (record as ForcedWrite).records.length,
  leads: ({ leads }) => leads,
  always: {
    preparedBeforeCommit: (nodes, changed) =>
      changed === undefined ? nodes.every(({ unprepared }) => unprepared === 0) : changed.unprepared === 0,
  },
  sometimes: {
    committed: (nodes) => nodes.some(({ committed }) => committed > 0),
    participantBlocked: (nodes) => nodes.some(({ blocked }) => blocked > 0),
    aborted: (nodes) => nodes.some(({ refused }) => refused > 0),
  },
  describe: ({ log, doubts, rounds, counts, leads }) =>
    [
      ...(leads || rounds.size + counts.size > 0 ? [`coordinates ${rounds.size + counts.size}`] : []),
      ...[...doubts].map(([transaction, { status }]) => `${status} ${transaction}`),
      ...(log.inDoubt.size + doubts.size === 0 ? ["nothing in doubt"] : []),
    ].join(", "),
};
