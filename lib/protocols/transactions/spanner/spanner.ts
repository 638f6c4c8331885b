/**
 * Spanner: two-phase locking at the leaders of replicated groups, two-phase commit across groups, and
 * TrueTime timestamps.
 *
 * Source      Corbett et al., "Spanner: Google's Globally-Distributed Database", OSDI 2012, §4; for
 *             wound-wait, Rosenkrantz, Stearns & Lewis, TODS 3(2), 1978
 * Promises    Transactions are atomic and externally consistent (strictly serializable). Read-only
 *             transactions take no locks.
 * Assumes     The assumptions of the log protocol hold. No clock drifts more than `maxDrift`, and the time
 *             server is correct.
 * Leaves out  Follower reads, reads far in the past, schema changes, and moving keys between groups.
 *
 * Each group replicates a log with any built-in log protocol. The last node is the time server.
 *
 * The node that receives a transaction reads its keys one at a time from the group leaders, as an interactive
 * transaction would. It then sends the commit request to all groups at once. Reads take shared locks, and by
 * default written keys are locked exclusively only at commit (see `writeLocks`).
 */

import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import { perOther } from "../../../simulation/custom-metrics.ts";
import { erased, type Protocol, type SystemFacts } from "../../../simulation/protocol.ts";
import { clockMeasures } from "../../../simulation/timed/clock-checker.ts";
import { clockSync } from "../../clocks/clock-sync.ts";
import { restartsMeasure } from "../../measure-shapes.ts";
import { overdue } from "../../overdue.ts";
import { Calls, Group } from "../../parts/calls.ts";
import { LOGS, logOf } from "../../parts/logs.ts";
import type { Part } from "../../parts/part.ts";
import { type Own, type SharedDisk, settingsOfPart, withParts } from "../../parts/with-parts.ts";
import { LEADERLESS } from "../../usual-load.ts";
import { LockTable } from "../lock-table.ts";
import { armTimeoutCheck, TRANSACTION_LOAD } from "../stores.ts";
import * as client from "./client.ts";
import { stepDown } from "./leader.ts";
import { alive } from "./local-transactions.ts";
import { EMPTY } from "./log.ts";
import { type SpannerRules, spannerRules } from "./rules.ts";
import * as server from "./server.ts";
import {
  type Ctx,
  check,
  derive,
  type LeaderState,
  membersOf,
  parameters,
  type SpannerMessage,
  type SpannerNode,
  syncedTime,
  timeAt,
} from "./state.ts";

/**
 * Upper bound on the number of calls that a node makes per second. At boot, a node's first call ID is its
 * local time multiplied by this rate, so IDs are not reused after a crash.
 */
const MAX_CALLS_PER_SECOND = 1e6;

// This function and `boot` use plain object literals for speed, because randomized testing boots thousands of
// nodes.
const initLeaderState = (part: Part): LeaderState => ({
  part,
  group: part.group,
  phase: "idle",
  token: 0,
  state: EMPTY,
  last: 0,
  floor: 0,
  locks: new LockTable(),
  txns: new Map(),
  deadlocks: 0,
  waiting: new Map(),
  reads: new Map(),
  unacknowledged: new Map(),
  inCommitWait: [],
  finished: [],
  unanswered: 0,
  moved: 0,
  isRenewing: false,
});

function boot(ctx: Ctx, _disk: object | null, parts: readonly Part[]): SpannerNode {
  const { settings, self } = ctx;
  return {
    parts,
    isTimeServer: self === settings.servers,
    calls: new Calls("askAgain", settings.rpcTimeout),
    groups: Array.from({ length: settings.groups }, (_, i) => new Group(membersOf(i, settings))),
    leaderStates: new Map(parts.slice(0, -1).map((part) => [part.group, initLeaderState(part)])),
    serial: Math.ceil(ctx.localTime() * MAX_CALLS_PER_SECOND),
    running: new Map(),
    resting: [],
    isTimerArmed: false,
    committed: 0,
    restarts: 0,
    reigns: 0,
    recovered: 0,
    commits: 0,
    secondsCommitting: 0,
  };
}

function checkTimeouts(node: SpannerNode, ctx: Ctx): void {
  node.isTimerArmed = false;
  client.checkTransactions(node, ctx);
  let isBusy = node.running.size > 0;
  for (const tenure of node.leaderStates.values()) {
    // A leader whose log has stopped responding may have been deposed.
    const isSilent =
      tenure.unanswered > 0 &&
      ctx.localTime() - tenure.moved >= 2 * adaptiveTimeout(ctx.settings.rpcTimeout, ctx);
    if (isSilent) stepDown(node, tenure);
    else server.checkLocalTransactions(node, tenure, ctx);
    isBusy ||= tenure.txns.size + tenure.unanswered > 0;
  }
  if (isBusy) armTimeoutCheck(node, ctx);
}

const own: Own<typeof parameters, SpannerNode, SpannerMessage, object, SpannerRules> = {
  name: "spanner",
  title: "Spanner: externally consistent transactions over replicated groups",
  source: "Corbett et al., OSDI 2012, §4; Rosenkrantz, Stearns & Lewis, TODS 1978",
  promises:
    "transactions are atomic and externally consistent (strictly serializable); read-only transactions take no locks",
  assumes:
    "the assumptions of the log protocol hold; no clock drifts more than `maxDrift`; the time server is correct",
  leavesOut: "follower reads; reads far in the past; moving keys between groups",
  parameters,
  nodeLimit: "groupNodes",
  defaults: { ...TRANSACTION_LOAD, ...LEADERLESS, rate: "100 1/s", runs: 5, operations: 5000 },
  rules: spannerRules,
  entry: "any",
  masters: 1,
  traits: ({ replicas }) => ({ copies: replicas }),
  refuses: true,
  calls: ["transaction"],
  isolation: ({ wait }) => (wait ? "strict-serializable" : "serializable"),
  noWriteRetry: true,
  derive,
  check,
  boot,
  ready: (nodes) => nodes.every((node) => node.isTimeServer || syncedTime(node) !== null),
  request: client.request,
  timers: {
    look: checkTimeouts,
    passed: server.finishCommitWaits,
    restart: client.restartNext,
    askAgain: (node, ctx) => node.calls.look(ctx),
  },
  messages: {
    access: server.leadership.question,
    readAt: server.leadership.question,
    beginCommit: server.leadership.question,
    promised: server.leadership.question,
    decide: server.leadership.question,
    replied: server.leadership.replied,
    rejected: server.leadership.rejected,
    decided: server.decided,
    forget: server.forget,
    alive,
    accessed: client.accessed,
    wasAt: client.wasAt,
    ended: client.ended,
    abort: client.abort,
    withdraw: server.withdraw,
    inquire: client.inquire,
    elsewhere: (node, { call, leader }, _from, ctx) => node.calls.redirected(call, leader, ctx),
  },
  bytes: (message, { headerBytes }) => headerBytes + (message.kind === "beginCommit" ? message.bytes : 0),
  leads: ({ parts }) => parts.some(({ protocol, state }) => protocol.leads?.(state) ?? false),
  clocks: {
    read: timeAt,
    driftBound: (node, { maxDrift, servers }) => (node === servers ? 0 : maxDrift),
  },
  cycle: ({ wait, maxDrift, pollInterval }) => (wait && maxDrift > 0 ? pollInterval : 0),
  startsInCycle: true,
  sometimes: {
    committed: (nodes) => nodes.some(({ commits }) => commits > 0),
    restarted: (nodes) => nodes.some(({ restarts }) => restarts > 0),
    recovered: (nodes) => nodes.some(({ recovered }) => recovered > 0),
  },
  describe: ({ running, leaderStates }) =>
    [
      ...[...running].map(([attempt, { phase }]) => `${phase} ${Math.floor(attempt)}`),
      ...[...leaderStates.values()].flatMap(({ group, phase, txns }) =>
        phase === "idle" ? [] : [`${phase} in group ${group} with ${txns.size} active`],
      ),
    ].join(", ") || "idle",
  counts({ committed, restarts, commits, secondsCommitting, running }, at) {
    const since = [...running.values()].flatMap(({ phase, moved }) =>
      phase === "committing" ? [moved] : [],
    );
    const late = overdue(since, at);
    return {
      committed,
      restarts,
      commits: commits + late.waits,
      secondsCommitting: secondsCommitting + late.seconds,
    };
  },
  measures: {
    restarts: restartsMeasure,
    commitTime: {
      dimension: "time",
      title: "time to commit",
      better: "lower",
      meaning:
        "mean time from a transaction's commit request, sent after all its reads, until the commit is confirmed",
      of: perOther("secondsCommitting", "commits"),
    },
    ...clockMeasures,
  },
};

/**
 * Placeholder description of the system, for deriving the clock synchronization settings. Those settings do
 * not depend on these values.
 */
const CLOCKS: SystemFacts = { nodes: 2, longestRtt: 0, regions: 1, write: 0 };

type Spanner = Protocol<typeof parameters, SpannerNode, SpannerMessage, SharedDisk<object>, SpannerRules>;

/** Builds the Spanner protocol with the given rules, either `spannerRules` or a mutant's. */
export const spannerBy = (rules: SpannerRules): Spanner =>
  withParts(
    { ...own, rules },
    {
      protocols: [...LOGS, erased(clockSync)],
      groups: ({ groups }) => groups + 1,
      inner: (settings, group) =>
        group < settings.groups
          ? logOf(LOGS, settings)
          : {
              protocol: erased(clockSync),
              settings: settingsOfPart(erased(clockSync), { ...settings, servers: 1 }, CLOCKS),
            },
      seatsOf(node, settings, nodes) {
        const { groups, servers } = settings;
        const others = Array.from({ length: nodes }, (_, other) => other).filter(
          (other) => other !== servers,
        );
        const seats = Array.from({ length: groups }, (_, group) => ({
          group,
          members: membersOf(group, settings),
        }));
        const clocks = { group: groups, members: [servers, ...others] };
        return [...seats.filter(({ members }) => members.includes(node)), clocks];
      },
    },
  );

/**
 * Spanner's externally consistent transactions over replicated groups, with two-phase commit and TrueTime
 * commit wait. By default, the last node is the time server and the others are replicas.
 *
 * @example spanner({ network: network.lan({ nodes: 7, rtt: ms(1) }), groups: 2 }).settings.replicas; // => 3
 */
export const spanner = spannerBy(spannerRules);
