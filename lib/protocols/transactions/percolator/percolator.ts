/**
 * Percolator: snapshot isolation on top of a table that supports only single-row operations.
 *
 * Source      Peng & Dabek, "Large-scale Incremental Processing Using Distributed Transactions and
 *             Notifications", OSDI 2010, §2.2 and §2.3. The serializable mode follows Cahill, Röhm & Fekete,
 *             "Serializable Isolation for Snapshot Databases", SIGMOD 2008, with conflicts checked at the
 *             timestamp oracle.
 * Promises    Snapshot isolation. A transaction reads the data committed before it began, and at most one of
 *             two concurrent writers of a key commits. The serializable mode is strictly serializable.
 * Assumes     Nodes crash and recover. Messages may be lost, duplicated, or reordered, but not forged.
 *             Persisted records are durable. A client's retry is a new transaction.
 * Leaves out  Replication of the table, notifications, predicates, and range reads.
 *
 * Node 0 is the timestamp oracle. Each of a transaction's locks points to its primary lock, and the
 * transaction commits when the primary lock is replaced by a version. A server with an expired lock queries
 * the primary and then rolls the lock forward or back. A transaction reads every key before writing it.
 */

import { perOther } from "../../../simulation/custom-metrics.ts";
import type { Protocol } from "../../../simulation/protocol.ts";
import { anomalyShareMeasure, restartsMeasure } from "../../measure-shapes.ts";
import { LEADERLESS } from "../../usual-load.ts";
import { armTimeoutCheck, TRANSACTION_LOAD } from "../stores.ts";
import { begin, order, reserved } from "../timestamp-oracle.ts";
import * as client from "./client.ts";
import { type PercolatorRules, percolatorRules } from "./rules.ts";
import * as server from "./server.ts";
import {
  applyRecord,
  type Ctx,
  check,
  copyOf,
  derive,
  emptyLog,
  newestIn,
  type PercolatorLog,
  type PercolatorMessage,
  type PercolatorNode,
  type PercolatorRecord,
  parameters,
} from "./state.ts";

function boot(ctx: Ctx, disk: PercolatorLog | null): PercolatorNode {
  const log = copyOf(disk ?? emptyLog());
  // Use a plain object literal for speed, because randomized testing boots thousands of nodes.
  const node: PercolatorNode = {
    log,
    life: ctx.localTime(),
    locks: new Map(),
    since: new Map(),
    waiting: new Map(),
    readers: new Map(),
    storing: new Map(),
    heard: [],
    latest: newestIn(log),
    latestAtLastCheck: 0,
    running: new Map(),
    resting: [],
    isTimerArmed: false,
    clock: log.ceiling,
    reserved: log.ceiling,
    floor: log.ceiling,
    known: new Map(),
    active: new Map(),
    lives: new Map(),
    committed: 0,
    restarts: 0,
    reads: 0,
    waits: 0,
  };
  for (const [attempt, prewrite] of log.prewrites) server.acquireLocks(node, attempt, prewrite, ctx);
  if (log.outcomes.size > 0) armTimeoutCheck(node, ctx);
  return node;
}

function checkTimeouts(node: PercolatorNode, ctx: Ctx): void {
  node.isTimerArmed = false;
  server.checkLocks(node, ctx);
  client.checkTransactions(node, ctx);
  const isAwaited = server.resendCommits(node, ctx);
  if (isAwaited || node.since.size + node.running.size > 0) armTimeoutCheck(node, ctx);
}

/**
 * Percolator transactions with snapshot isolation or serializable snapshot isolation (SSI). The first
 * `servers` nodes store the keys, and node 0 is also the timestamp oracle.
 *
 * @example percolator({ network: network.lan({ nodes: 4, rtt: ms(1) }), isolation: "serializable" }).settings.servers; // => 4
 */
export const percolator: Protocol<
  typeof parameters,
  PercolatorNode,
  PercolatorMessage,
  PercolatorLog,
  PercolatorRules
> = {
  name: "percolator",
  title: "Percolator: snapshot isolation",
  source: "Peng & Dabek, OSDI 2010; Cahill, Röhm & Fekete, SIGMOD 2008",
  promises:
    "a transaction reads the data committed before it began, and at most one of two concurrent writers of a key commits; the serializable mode is strictly serializable",
  assumes:
    "messages are never forged; persisted records are durable; a client that retries begins a new transaction",
  leavesOut: "replication of the table; notifications; predicates and range reads",
  parameters,
  nodeLimit: "fleetNodes",
  defaults: { ...TRANSACTION_LOAD, ...LEADERLESS },
  rules: percolatorRules,
  entry: "any",
  traits: () => ({ copies: 1 }),
  refuses: true,
  calls: ["transaction"],
  isolation: ({ isolation }) => (isolation === "serializable" ? "strict-serializable" : "strong-snapshot"),
  noWriteRetry: true,
  derive,
  check,
  durable: { empty: emptyLog, store: (log, record) => applyRecord(log, record as PercolatorRecord) },
  boot,
  ready: () => true,
  request: client.request,
  timers: { look: checkTimeouts, restart: client.restartNext },
  messages: {
    begin,
    order,
    reserved,
    get: server.get,
    prewrite: server.prewrite,
    commitPrimary: server.commitPrimary,
    stored: server.stored,
    commit: server.commit,
    settled: server.settled,
    rollback: server.rollback,
    inquire: server.inquire,
    begun: client.begun,
    got: client.got,
    prewritten: client.prewritten,
    ordered: client.ordered,
    committed: client.committed,
    tooOld: client.tooOld,
  },
  bytes: (message, { headerBytes }) => headerBytes + (message.kind === "prewrite" ? message.bytes : 0),
  recordBytes: (_record, { headerBytes }) => headerBytes,
  always: {},
  sometimes: {
    committed: (nodes) => nodes.some(({ committed }) => committed > 0),
    restarted: (nodes) => nodes.some(({ restarts }) => restarts > 0),
    waitedToRead: (nodes) => nodes.some(({ waits }) => waits > 0),
  },
  describe: ({ running, log, clock }) =>
    [
      ...(clock > 0 ? [`issued timestamp ${clock}`] : []),
      ...[...running].map(([attempt, { phase }]) => `${phase} ${Math.floor(attempt)}`),
      ...(log.prewrites.size > 0 ? [`${log.prewrites.size} locked here`] : []),
    ].join(", ") || "idle",
  counts({ committed, restarts, reads, waits, waiting }, at) {
    const blocked = at === undefined ? 0 : [...waiting.values()].reduce((sum, { length }) => sum + length, 0);
    return { committed, restarts, reads: reads + blocked, waits };
  },
  measures: {
    restarts: restartsMeasure,
    anomalyShare: anomalyShareMeasure,
    readWaitShare: {
      dimension: "one",
      title: "reads that waited",
      better: "lower",
      meaning: "mean number of times that a read waited for another transaction's lock",
      of: perOther("waits", "reads"),
    },
  },
};
