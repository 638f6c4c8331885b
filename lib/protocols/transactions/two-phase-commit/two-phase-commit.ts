/**
 * Two-phase commit over participants that can be replicated with any leader-based log protocol.
 *
 * Source      Gray, "Notes on Data Base Operating Systems", 1978, §5.8.3. Messages are counted as in Gray &
 *             Lamport, "Consensus on Transaction Commit", TODS 2006, §3. Logging follows "presumed nothing"
 *             in Lampson & Lomet, "A New Presumed Commit Optimization for Two Phase Commit", VLDB 1993, §2.
 * Promises    Atomicity. No participant commits a transaction that another aborts. A participant that has
 *             voted yes can still commit after a leader change.
 * Assumes     Nodes crash and recover. Messages may be lost, duplicated, or reordered, but not forged.
 *             Persisted records are durable.
 * Leaves out  Locks and data (votes are random), and timeouts at participants that have not voted.
 *
 * Each client write is one transaction. The node that receives it coordinates it and requests a vote from
 * every participant, including its own group. Reads and single-participant writes skip the vote. Only the
 * coordinator knows its decision, so participants that have voted yes are blocked while it is down.
 *
 * With `coordinator: "one"`, the last node coordinates all transactions. The participant that receives a
 * request prepares first, and sends its vote and the commit request in one message. A node that is not a
 * participant redirects the client.
 */

import type { AnyProtocol, Protocol } from "../../../simulation/protocol.ts";
import { blockingMeasures } from "../../measure-shapes.ts";
import { Calls, Group } from "../../parts/calls.ts";
import { LOGS, logOf } from "../../parts/logs.ts";
import type { Part } from "../../parts/part.ts";
import { type Own, type SharedDisk, withParts } from "../../parts/with-parts.ts";
import { LEADERLESS } from "../../usual-load.ts";
import { beginCommit, castVote, done, elsewhere, recover } from "./coordinator.ts";
import { askVote, countsOf, decision, rejected, replied, request } from "./participant.ts";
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
  const isLast = parts.length === 0;
  const bySite = isBySite(settings);
  const coordinates = isLast || bySite;
  const node: TwoPhaseNode = {
    parts,
    calls: new Calls("unanswered", settings.rpcTimeout),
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
    "no participant commits a transaction that another aborts; a participant that has voted yes can still commit after a leader change",
  assumes: "messages are never forged; persisted records are durable",
  leavesOut: "locks and data (votes are random)",
  roleNames: {
    "to request": "coordinator",
    "to beginCommit": "coordinator",
    "to askVote": "participant",
    "to castVote": "coordinator",
    "to decision": "participant",
    "to done": "coordinator",
  },
  parameters,
  nodeLimit: "groupNodes",
  rules: twoPhaseRules,
  defaults: LEADERLESS,
  entry: "any",
  masters: 1,
  traits: ({ replicas }) => ({ copies: replicas }),
  refuses: true,
  answers: "none",
  noWriteRetry: isBySite,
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
    rejected,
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

/** Builds two-phase commit over the given log protocols, either the built-in ones or a mutant. */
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
 * Two-phase commit (2PC) over participants that can each be replicated. By default, the node that receives a
 * transaction coordinates it. The last node stores no data.
 *
 * @example twoPhaseCommit({ network: network.lan({ nodes: 7, rtt: ms(1) }), replicas: 3 }).settings.participants; // => 2
 */
export const twoPhaseCommit = twoPhaseCommitOver(LOGS);
