/**
 * A sharded transactional key-value store with two-phase commit, and either two-phase locking (2PL) or
 * optimistic concurrency control (OCC).
 *
 * Source      2PL: Eswaran, Gray, Lorie & Traiger, "The Notions of Consistency and Predicate Locks", CACM
 *             19(11), 1976. OCC: Kung & Robinson, "On Optimistic Methods for Concurrency Control", TODS 6(2),
 *             1981, with separate lock and validation rounds across servers as in Dragojević et al., "No
 *             compromises", SOSP 2015, §4. Presumed abort: Mohan, Lindsay & Obermarck, TODS 1986.
 * Promises    Transactions are atomic and have the configured isolation level. Serializable transactions are
 *             strictly serializable.
 * Assumes     Nodes crash and recover. Messages may be lost, duplicated, or reordered, but not forged.
 *             Persisted records are durable. A client's retry is a new transaction.
 * Leaves out  Predicates, range reads, and replication.
 *
 * The node that receives a transaction coordinates it. It accesses the keys one at a time, as an interactive
 * transaction would, and reads every key before writing it. An aborted transaction restarts after a random
 * backoff and keeps its age.
 */

import type { Protocol } from "../../../simulation/protocol.ts";
import { anomalyShareMeasure, lockWaitMeasures, restartsMeasure } from "../../measure-shapes.ts";
import { overdue } from "../../overdue.ts";
import { LEADERLESS } from "../../usual-load.ts";
import { chase, lockTimeout } from "../deadlocks.ts";
import { LockTable } from "../lock-table.ts";
import { armTimeoutCheck, TRANSACTION_LOAD } from "../stores.ts";
import * as coordinator from "./coordinator.ts";
import { type StoreRules, storeRules } from "./rules.ts";
import * as server from "./server.ts";
import {
  applyRecord,
  type Ctx,
  check,
  copyOf,
  derive,
  emptyLog,
  type ForcedWrite,
  parameters,
  type StoreLog,
  type StoreMessage,
  type StoreNode,
} from "./state.ts";

/**
 * Upper bound on the number of transaction record IDs that a server issues per second. At boot, the first ID
 * is the local time multiplied by this rate, so IDs are not reused after a crash.
 */
const MAX_TICKETS_PER_SECOND = 1e6;

function boot(ctx: Ctx, disk: StoreLog | null): StoreNode {
  const node: StoreNode = {
    log: copyOf(disk ?? emptyLog()),
    tail: [],
    nextTicket: Math.ceil(ctx.localTime() * MAX_TICKETS_PER_SECOND),
    locks: new LockTable(),
    txns: new Map(),
    running: new Map(),
    resting: [],
    isLockTimerArmed: false,
    isTimerArmed: false,
    committed: 0,
    restarts: 0,
    deadlocks: 0,
    conflicts: 0,
    lockings: 0,
    waits: 0,
    waited: 0,
    secondsWaited: 0,
  };
  server.recoverPrepared(node, ctx);
  coordinator.resendCommits(node, ctx);
  if (node.log.open.size > 0) armTimeoutCheck(node, ctx);
  return node;
}

function checkTimeouts(node: StoreNode, ctx: Ctx): void {
  node.isTimerArmed = false;
  server.checkLocalTransactions(node, ctx);
  coordinator.checkTransactions(node, ctx);
  if (node.txns.size + node.running.size + node.log.open.size > 0) armTimeoutCheck(node, ctx);
}

/**
 * A sharded store for multi-key transactions, with two-phase commit and either two-phase locking or
 * optimistic concurrency control. The first `servers` nodes store the keys.
 *
 * @example transactionStore({ network: network.lan({ nodes: 4, rtt: ms(1) }), concurrency: "optimistic" }).settings.servers; // => 4
 */
export const transactionStore: Protocol<typeof parameters, StoreNode, StoreMessage, StoreLog, StoreRules> = {
  name: "transaction-store",
  title: "Transactional store: two-phase locking or optimistic concurrency control",
  source:
    "Eswaran et al., CACM 1976; Kung & Robinson, TODS 1981; Rosenkrantz, Stearns & Lewis, TODS 1978; Mohan, Lindsay & Obermarck, TODS 1986",
  promises: "transactions are atomic and have the configured isolation level",
  assumes:
    "messages are never forged; persisted records are durable; a client that retries begins a new transaction",
  leavesOut: "predicates and range reads; replication",
  parameters,
  nodeLimit: "fleetNodes",
  defaults: { ...TRANSACTION_LOAD, ...LEADERLESS },
  rules: storeRules,
  entry: "any",
  traits: () => ({ copies: 1 }),
  refuses: true,
  calls: ["transaction"],
  isolation: ({ isolation }) => (isolation === "serializable" ? "strict-serializable" : isolation),
  noWriteRetry: true,
  derive,
  check,
  durable: {
    empty: emptyLog,
    store(log, record) {
      for (const one of (record as ForcedWrite).records) applyRecord(log, one);
    },
  },
  boot,
  ready: () => true,
  request: coordinator.request,
  timers: { look: checkTimeouts, lockTimeout, restart: coordinator.restartNext },
  messages: {
    access: server.access,
    prepare: server.prepare,
    validate: server.validate,
    decide: server.decide,
    stored: server.stored,
    alive: server.alive,
    chase,
    accessed: coordinator.accessed,
    vote: coordinator.vote,
    abort: coordinator.abort,
    decided: coordinator.decided,
    inquire: coordinator.inquire,
    probe: coordinator.probe,
  },
  bytes: (message, { headerBytes }) => headerBytes + (message.kind === "prepare" ? message.bytes : 0),
  recordBytes: (record, { headerBytes }) => headerBytes * (record as ForcedWrite).records.length,
  always: {},
  sometimes: {
    committed: (nodes) => nodes.some(({ committed }) => committed > 0),
    restarted: (nodes) => nodes.some(({ restarts }) => restarts > 0),
  },
  describe: ({ running, txns, resting }) =>
    [
      ...[...running].map(
        ([attempt, { phase, saw }]) => `${phase} ${Math.floor(attempt)} after ${saw.length}`,
      ),
      ...[...txns].map(([attempt, { status }]) => `${status} ${Math.floor(attempt)} here`),
      ...(resting.length > 0 ? [`${resting.length} waiting to restart`] : []),
    ].join(", ") || "idle",
  counts({ committed, restarts, deadlocks, lockings, waits, waited, secondsWaited, ...node }, at) {
    const since: number[] = [];
    for (const [attempt, txn] of node.txns)
      if (node.locks.waitsFor(attempt) !== undefined) since.push(txn.waitsSince);
    const late = overdue(since, at);
    return {
      committed,
      restarts,
      deadlocks,
      lockings,
      waits,
      waited: waited + late.waits,
      secondsWaited: secondsWaited + late.seconds,
    };
  },
  measures: { restarts: restartsMeasure, anomalyShare: anomalyShareMeasure, ...lockWaitMeasures },
};
