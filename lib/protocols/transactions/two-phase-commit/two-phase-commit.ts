/**
 * Two-phase commit over participants that may be replicated: each keeps its log by any protocol with a leader.
 *
 * Source      Gray, "Notes on Data Base Operating Systems", 1978, §5.8.3; counted as by Gray & Lamport, "Consensus on
 *             Transaction Commit", TODS 2006, §3; what is written as in Lampson & Lomet, "A New Presumed Commit Optimization
 *             for Two Phase Commit", VLDB 1993, §2 ("presumed nothing")
 * Promises    atomicity: no participant commits a transaction that another aborts; a participant that has voted yes can commit, even under a new leader
 * Assumes     crash-recovery nodes; messages lost, repeated, reordered, never forged; what is persisted is durable
 * Leaves out  locks and data: whether a participant can commit is drawn; a participant that has not voted does not give up
 *
 * A client's write is one transaction. The node that is asked coordinates it: it asks all participants for their votes, its own part
 * among them. A read, and a write of one participant, concern that one alone. Only the coordinator knows what it has decided: while it is
 * down, participants that have voted yes on its transactions are blocked.
 *
 * With `coordinator: "one"` the last node coordinates all transactions. The participant that is asked then prepares first, so that its vote
 * and the wish to commit are one message, and a node that takes no part sends the client on.
 */
import type { AnyProtocol, Protocol } from "../../../simulation/protocol.ts";
import { blockingMeasures } from "../../measure-shapes.ts";
import { Calls, Group } from "../../parts/calls.ts";
import { LOGS, logOf } from "../../parts/logs.ts";
import type { Part } from "../../parts/part.ts";
import { type Own, type SharedDisk, withParts } from "../../parts/with-parts.ts";
import { beginCommit, castVote, done, elsewhere, recover } from "./coordinator.ts";
import { askVote, countsOf, decision, replied, request, turnedAway } from "./participant.ts";
import {
  type Ctx,
  check,
  type DecisionRecord,
  type Decisions,
  derive,
  groupsIn,
  isBySite,
  membersOf,
  noDecisions,
  parameters,
  type TwoPhaseMessage,
  type TwoPhaseNode,
  type TwoPhaseRules,
  twoPhaseRules,
} from "./state.ts";

function boot(ctx: Ctx, disk: Decisions | null, parts: readonly Part[]): TwoPhaseNode {
  const { settings, nodes } = ctx;
  const [isLast, bySite] = [parts.length === 0, isBySite(settings)];
  const coordinates = isLast || bySite;
  const node: TwoPhaseNode = {
    parts,
    calls: new Calls("unanswered", settings.patience),
    votes: new Map(),
    decisions: noDecisions(),
    unlogged: new Map(),
    finished: [],
    groups: Array.from(
      { length: coordinates ? groupsIn(nodes, settings) : 0 },
      (_, group) => new Group(membersOf(settings, group)),
    ),
    begun: new Map(),
    leads: isLast,
    coordinators: new Map(),
    clients: new Map(),
    prepared: new Map(),
    committed: 0,
    aborted: 0,
    resolved: 0,
    blocked: 0,
    secondsBlocked: 0,
    recalled: 0,
  };
  if (coordinates && disk !== null) recover(node, disk, ctx);
  return node;
}

const own: Own<typeof parameters, TwoPhaseNode, TwoPhaseMessage, Decisions, TwoPhaseRules> = {
  name: "two-phase-commit",
  title: "Two-phase commit over replicated participants",
  source:
    "Gray, Notes on Data Base Operating Systems, 1978; Gray & Lamport, Consensus on Transaction Commit, TODS 2006; Lampson & Lomet, VLDB 1993",
  promises:
    "no participant commits a transaction that another aborts; a participant that has voted yes can commit, even under a new leader",
  assumes: "messages are never forged; persisted records are durable",
  leavesOut: "locks and data: whether a participant can commit is drawn",
  parameters,
  rules: twoPhaseRules,
  entry: "any",
  refuses: true,
  answers: "none",
  asksOnce: isBySite,
  derive,
  check,
  measures: blockingMeasures,
  counts: countsOf,
  durable: {
    empty: noDecisions,
    store: (decisions, record, rules) => rules.remember(decisions, record as DecisionRecord),
  },
  boot,
  ready: () => true,
  request,
  timers: { unanswered: (node, ctx) => node.calls.look(ctx) },
  messages: {
    beginCommit,
    askVote,
    castVote,
    decision,
    done,
    elsewhere,
    replied,
    turnedAway,
    recovered: (node, _m, _from, ctx) => node.calls.askAgain(ctx),
  },
  bytes: (message, { headerBytes }) => headerBytes + ("operation" in message ? message.operation.bytes : 0),
  recordBytes: (_record, { headerBytes }) => headerBytes,
  leads: ({ leads }) => leads,
  sometimes: {
    committed: (nodes) => nodes.some(({ committed }) => committed > 0),
    aborted: (nodes) => nodes.some(({ aborted }) => aborted > 0),
    participantBlocked: (nodes) => nodes.some(({ blocked }) => blocked > 0),
    voteRecalled: (nodes) => nodes.some(({ recalled }) => recalled > 0),
  },
  describe: ({ parts, leads, votes, unlogged, committed, aborted, prepared }) =>
    [
      ...(leads ? [`coordinates, ${votes.size} undecided, ${unlogged.size} unfinished`] : []),
      ...(parts.length > 0 ? [`${committed} committed, ${aborted} aborted, ${prepared.size} prepared`] : []),
    ].join("; "),
};

/** Two-phase commit over some logs: those that are shipped, or a mutant's. */
export const twoPhaseCommitOver = (
  logs: readonly AnyProtocol[],
): Protocol<typeof parameters, TwoPhaseNode, TwoPhaseMessage, SharedDisk<Decisions>, TwoPhaseRules> =>
  withParts(own, {
    protocols: logs,
    inner: (settings) => logOf(logs, settings),
    seatsOf(node, settings, nodes) {
      const group = Math.floor(node / settings.replicas);
      return node === nodes - 1 ? [] : [{ group, members: membersOf(settings, group) }];
    },
  });

/**
 * Two-phase commit over participants that may each be replicated; the node that a client asks coordinates its transaction.
 * @example twoPhaseCommit({ network: network.lan({ nodes: 7, rtt: ms(1) }), replicas: 3 }).settings.participants; // => 2
 */
export const twoPhaseCommit = twoPhaseCommitOver(LOGS);
