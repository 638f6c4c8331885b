/**
 * Atomic commit among plain participants with disks: two-phase commit and its presumptions, three-phase commit, Paxos Commit.
 *
 * Source      Mohan, Lindsay & Obermarck, "Transaction Management in the R* Distributed Database Management System", TODS 11(4),
 *             1986, §2 to 4; Skeen, "Nonblocking Commit Protocols", SIGMOD 1981; Gray & Lamport, "Consensus on Transaction
 *             Commit", TODS 31(1), 2006
 * Promises    atomicity: no participant commits what another aborts, or what one has not prepared; but for three-phase commit,
 *             which keeps to it only while silence means a crash: a partition breaks it
 * Assumes     crash-recovery nodes; messages lost, repeated, reordered, never forged; persisted records are durable; a client that
 *             asks again begins another transaction
 * Leaves out  locks and data: whether a participant can commit is drawn; trees of participants; acceptors that forget
 *
 * A client asks any node, which coordinates its transaction among the others. With one coordinator for all, or acceptors, it asks a
 * participant, which prepares and begins the commit. Records are forced, or wait for the next forced one: a crash loses those. The
 * presumption says what it means that a node knows nothing of a transaction.
 */
import { IdSet } from "../../../core/id-set.ts";
import { counted } from "../../../simulation/own-measures.ts";
import type { NodeId, Protocol } from "../../../simulation/protocol.ts";
import { isBusy } from "../../consensus/patience.ts";
import { blockingMeasures } from "../../measure-shapes.ts";
import { Group } from "../../parts/calls.ts";
import { beginBallot, lead, phase1a, phase1b, phase2a, phase2b, takeVote } from "./acceptor.ts";
import * as coordinator from "./coordinator.ts";
import { countsOf, settledAlone } from "./outcome.ts";
import {
  answerDoubt,
  decision,
  lookAtDoubts,
  prepare,
  recoverDoubts,
  recovered,
  request,
} from "./participant.ts";
import { type CommitRules, commitRules } from "./rules.ts";
import {
  type CommitMessage,
  type CommitNode,
  type Ctx,
  check,
  coordinatorsOf,
  derive,
  emptyLog,
  enter,
  type Forced,
  isBySite,
  isPaxos,
  type Log,
  parameters,
  type Said,
  watch,
} from "./state.ts";
import { askState, preCommit, state } from "./termination.ts";

/** Of a coordinator that has never crashed. */
const FIRST_INCARNATION = 1;

function boot(ctx: Ctx, disk: Log | null): CommitNode {
  const { settings, self } = ctx;
  const coordinators = coordinatorsOf(settings);
  const node: CommitNode = {
    log: copyOf(disk ?? emptyLog()),
    tail: [],
    isWatching: false,
    coordinators: new Group(coordinators),
    // What participants take the coordinator's to be. Its own it goes by once that is durable.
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

function look(node: CommitNode, ctx: Ctx): void {
  node.isWatching = false;
  if (!isBusy(ctx.backlog(), ctx.settings.patience)) {
    lookAtDoubts(node, ctx);
    coordinator.lookAtRounds(node, ctx);
  }
  if (node.doubts.size + node.rounds.size > 0) watch(node, ctx);
}

function inquire(node: CommitNode, m: Said<"inquire">, from: NodeId, ctx: Ctx): void {
  const { transaction, leader } = m;
  if (isPaxos(ctx.settings)) lead(node, transaction, from, ctx);
  else if (leader === ctx.self) coordinator.answerInquiry(node, transaction, from, ctx);
  else answerDoubt(node, transaction, from, ctx);
}

/**
 * Atomic commit: the node that a client asks coordinates the transaction, the others are participants; Paxos Commit has acceptors after them.
 * @example atomicCommit({ network: network.lan({ nodes: 6, rtt: ms(1) }), variant: "paxos", toleratedFaults: 1 }).settings.participants; // => 3
 */
export const atomicCommit: Protocol<typeof parameters, CommitNode, CommitMessage, Log, CommitRules> = {
  name: "atomic-commit",
  title: "Atomic commit: two-phase, three-phase, Paxos Commit",
  source: "Mohan, Lindsay & Obermarck, TODS 1986; Skeen, SIGMOD 1981; Gray & Lamport, TODS 2006",
  promises:
    "no participant commits what another aborts, or has not prepared; three-phase commit only where silence means a crash",
  assumes:
    "messages are never forged; persisted records are durable; a client that retries begins a new transaction",
  leavesOut:
    "locks and data: whether a participant can commit is drawn; trees of participants; acceptors that forget",
  parameters,
  rules: commitRules,
  entry: "any",
  refuses: true,
  answers: "none",
  asksOnce: true,
  derive,
  check,
  role: (node, { participants, coordinator: by }) =>
    by === "site" || node < participants ? "participant" : "coordinator",
  measures: {
    abortShare: {
      dimension: "one",
      title: "aborted",
      meaning: "share of the transactions that abort",
      of: counted.share("aborted", "committed"),
    },
    timeInDoubt: {
      dimension: "time",
      title: "time in doubt",
      meaning:
        "mean time from a participant's vote of yes until it knows the outcome; of those blocked at the end, until then",
      of: counted.per("secondsInDoubt", "resolved"),
    },
    ...blockingMeasures,
  },
  counts: countsOf,
  durable: {
    empty: emptyLog,
    store(log, record) {
      for (const one of (record as Forced).records) enter(log, one);
    },
  },
  boot,
  ready: (nodes) => nodes.every(({ incarnation }) => incarnation > 0),
  request,
  timers: { unanswered: look },
  messages: {
    begin: (node, m, from, ctx) =>
      (isPaxos(ctx.settings) ? beginBallot : coordinator.begin)(node, m, from, ctx),
    vote: (node, m, from, ctx) =>
      isPaxos(ctx.settings)
        ? takeVote(node, m.transaction, from, m.vote, m.leader, ctx)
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
  recordBytes: (record, { headerBytes }) => headerBytes * (record as Forced).records.length,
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
      ...[...doubts].map(([transaction, { standing }]) => `${standing} ${transaction}`),
      ...(log.inDoubt.size + doubts.size === 0 ? ["nothing in doubt"] : []),
    ].join(", "),
};
