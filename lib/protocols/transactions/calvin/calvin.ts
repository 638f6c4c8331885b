/**
 * Calvin: deterministic transactions, which are ordered before they execute.
 *
 * Source      Thomson, Diamond, Weng, Ren, Shao & Abadi, "Calvin: Fast Distributed Transactions for
 *             Partitioned Database Systems", SIGMOD 2012, §3
 * Promises    Transactions are atomic and strictly serializable. Conflicts never cause aborts.
 * Assumes     Nodes crash and recover. Messages may be lost, duplicated, or reordered, but not forged.
 *             Persisted records are durable. A transaction's keys are known in advance.
 * Leaves out  Replication (all nodes stall while one is down), dependent transactions that must read to find
 *             their keys (§3.2.1), and disk-resident data (§4).
 *
 * Each node batches requests for one epoch, logs the batch, and sends it to the servers. Once a server has
 * every node's batch, it acquires locks in the global order, which prevents deadlock. Servers send their
 * local reads to the servers that write. Each writer computes the same result, so no commit vote is needed.
 *
 * An epoch's log record also lists the transactions executed since the previous record, which keeps replay
 * after a crash short.
 */

import type { Protocol } from "../../../simulation/protocol.ts";
import { lockWaitMeasures } from "../../measure-shapes.ts";
import { overdue } from "../../overdue.ts";
import { LEADERLESS } from "../../usual-load.ts";
import { LockTable } from "../lock-table.ts";
import { TRANSACTION_LOAD } from "../stores.ts";
import { type CalvinRules, calvinRules } from "./rules.ts";
import * as scheduler from "./scheduler.ts";
import * as sequencer from "./sequencer.ts";
import {
  applyEpoch,
  applyExecuted,
  type CalvinLog,
  type CalvinMessage,
  type CalvinNode,
  type Ctx,
  check,
  copyOf,
  derive,
  type EpochRecord,
  emptyLog,
  type Inputs,
  parameters,
} from "./state.ts";

function boot(ctx: Ctx, disk: CalvinLog | null): CalvinNode {
  const log = copyOf(disk ?? emptyLog());
  ctx.setTimer("endEpoch", ctx.settings.epoch);
  const inputs = Array.from({ length: ctx.nodes }, (): Inputs => {
    return { transactions: [], done: 0, resendRequestedAt: Number.NEGATIVE_INFINITY };
  });
  return {
    log,
    gathering: [],
    asked: new Map(),
    inputs,
    heard: inputs.map(() => log.done),
    scheduled: log.done,
    locks: new LockTable(),
    active: new Map(),
    early: new Map(),
    executed: [],
    checkedAt: ctx.localTime(),
    committed: 0,
    lockings: 0,
    waits: 0,
    waited: 0,
    secondsWaited: 0,
  };
}

/**
 * Calvin, a deterministic transaction protocol in which conflicts never cause aborts. Nodes agree on the
 * order of transactions before executing them. The first `servers` nodes store the keys.
 *
 * @example calvin({ network: network.lan({ nodes: 4, rtt: ms(1) }), epoch: ms(5) }).settings.servers; // => 4
 */
export const calvin: Protocol<typeof parameters, CalvinNode, CalvinMessage, CalvinLog, CalvinRules> = {
  name: "calvin",
  title: "Calvin: deterministic transactions",
  source: "Thomson et al., SIGMOD 2012",
  promises: "transactions are atomic and strictly serializable, and conflicts never cause aborts",
  assumes:
    "messages are never forged; persisted records are durable; a transaction's keys are known in advance",
  leavesOut:
    "replication (all nodes stall while one is down); transactions that must read to find their keys; disk-resident data",
  parameters,
  nodeLimit: "groupNodes",
  defaults: { ...TRANSACTION_LOAD, ...LEADERLESS },
  rules: calvinRules,
  entry: "any",
  calls: ["transaction"],
  noWriteRetry: true,
  derive,
  check,
  durable: {
    empty: emptyLog,
    store(log, record) {
      const { executed, ...epoch } = record as EpochRecord;
      for (const one of executed) applyExecuted(log, one);
      applyEpoch(log, epoch);
    },
  },
  boot,
  ready: () => true,
  request: sequencer.request,
  timers: { endEpoch: sequencer.endEpoch },
  messages: {
    batch: sequencer.batch,
    resend: sequencer.resend,
    reads(node, message, _from, ctx) {
      scheduler.handleReads(node, message, ctx);
      sequencer.collect(node, message, ctx);
    },
    ask: scheduler.resendReads,
  },
  bytes: (message, { headerBytes }) =>
    headerBytes + (message.kind === "batch" ? bytesOf(message.transactions) : 0),
  recordBytes: (record, { headerBytes }) => headerBytes + bytesOf((record as EpochRecord).transactions),
  always: {},
  sometimes: {
    committed: (nodes) => nodes.some(({ committed }) => committed > 0),
  },
  describe: ({ log, gathering, active }) =>
    [
      `epoch ${log.epoch + 1}`,
      ...(gathering.length > 0 ? [`${gathering.length} batched`] : []),
      ...(active.size > 0 ? [`${active.size} in progress`] : []),
    ].join(", "),
  counts({ committed, lockings, waits, waited, secondsWaited, active }, at) {
    const since = [...active.values()].flatMap((one) => new Array<number>(one.locksLeft).fill(one.since));
    const late = overdue(since, at);
    return {
      committed,
      lockings,
      waits,
      waited: waited + late.waits,
      secondsWaited: secondsWaited + late.seconds,
    };
  },
  measures: lockWaitMeasures,
};

const bytesOf = (transactions: readonly { readonly bytes: number }[]): number =>
  transactions.reduce((sum, { bytes }) => sum + bytes, 0);
