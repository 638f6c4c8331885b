/**
 * A Kafka-style partitioned, replicated log, with producers, brokers, and a consumer group.
 *
 * Source: Kreps, Narkhede, and Rao, "Kafka: a Distributed Messaging System for Log Processing", NetDB 2011;
 * Kafka's design documentation, "Replication"; KIP-101 (leader epochs), KIP-497 (ISR changes), and KIP-429
 * (cooperative rebalancing).
 *
 * Promises: With acks=all, an acknowledged record is kept and delivered as long as one in-sync replica keeps
 * its disk. Consumers process every record at least once.
 *
 * Assumes: Nodes crash and recover. Messages may be lost, duplicated, or reordered, but not forged.
 *
 * Leaves out: Failures of the controller quorum, fetches that combine partitions, compression, compaction,
 * and transactions.
 *
 * Followers fetch from the leader, and each fetch acknowledges the batches before it. A batch commits once
 * every in-sync replica (ISR) has it, so commit latency depends on the slowest of them, not on a majority. If
 * the system has a disk, brokers flush every batch. Kafka by default leaves flushing to the operating system,
 * which corresponds to a system without a disk.
 */

import { DomainError } from "../../../core/errors.ts";
import {
  type CountedAt,
  type Counts,
  counted,
  type OwnMeasure,
  observed,
} from "../../../simulation/custom-metrics.ts";
import type { Protocol, SystemFacts } from "../../../simulation/protocol.ts";
import type { UsualSettings } from "../../../simulation/shared-settings.ts";
import { lostInFailover, SILENT_INTERVALS } from "../../replication/lost-writes.ts";
import { RecordAudit } from "./audit.ts";
import {
  advanceHighWatermark,
  applyLeadership,
  fetch,
  newReplica,
  onDiverged,
  onFetch,
  onFetched,
  onPoll,
  onProbe,
  onProduce,
  onReset,
  replicasAtStart,
  shrinkIsr,
} from "./broker.ts";
import { commit, onAssignment, onPolled, poll, worked } from "./consumer.ts";
import {
  firstLeaderships,
  newController,
  onAlive,
  onAlter,
  sendHeartbeat,
  watch,
  watchInterval,
} from "./controller.ts";
import { consumerDemand, consumerOutage, producerDemand, slotsName } from "./demands.ts";
import { onCommit, onJoined } from "./group.ts";
import { newOutbox, onMissing, onProduced, producerSlots, request, resend, sendBatches } from "./producer.ts";
import { logRules } from "./rules.ts";
import { parameters, type Settings } from "./settings.ts";
import {
  type Ctx,
  controllerOf,
  type Disk,
  isConsumer,
  type LogMessage,
  type LogNode,
  type LogRecord,
  type LogRules,
  messageBytes,
  oracleOf,
  recordBytes,
  StoredLog,
} from "./state.ts";
import { alternateZones } from "./zones.ts";

type Handlers = Protocol<typeof parameters, LogNode, LogMessage, Disk, LogRules>;

function store(logs: Disk, record: LogRecord): void {
  const stored = logs.get(record.partition) ?? new StoredLog();
  logs.set(record.partition, stored);
  if (record.kind === "cut") stored.truncate(record.end);
  else if (record.kind === "reset") stored.reset(record.first, record.last);
  else {
    for (const entry of record.entries) stored.append(entry);
    stored.drop(record.start);
  }
}

function newNode(ctx: Ctx, disk: Disk | null): LogNode {
  const { settings } = ctx;
  const oracle = oracleOf(ctx);
  const { controller, audit } = oracle.shared(() => {
    const controller = newController(ctx);
    return { controller, audit: new RecordAudit(oracle, controller.leaderships, settings.consumers > 0) };
  });
  const replicas = replicasAtStart(controller, ctx.self);
  for (const [partition, stored] of disk ?? []) replicas.set(partition, newReplica(stored.copy()));
  const first = firstLeaderships(controller.replicas);
  return {
    id: ctx.self,
    start: disk === null ? 0 : 1 + ctx.random.integer(2 ** 30),
    leaderships: disk === null ? first : first.map((one) => ({ ...one, leader: -1, epoch: -1, version: -1 })),
    replicas,
    outboxes: Array.from({ length: settings.partitions }, newOutbox),
    waiting: new Set(),
    requests: new Map(),
    nextRequest: 0,
    slots: { label: slotsName(settings, false), busy: new Map() },
    readers: new Map(),
    queue: [],
    sharesSerial: 0,
    deferredShares: null,
    controller,
    audit,
    lostAtStart: audit.lostRecords,
    counts: { records: 0, batches: 0, acknowledged: 0, confirmed: 0, consumed: 0, repeated: 0 },
  };
}

function heartbeatOf({ self, nodes, settings }: Ctx): number {
  const onlyConsumes = self >= settings.brokers && isConsumer(self, nodes, settings);
  return (onlyConsumes && settings.consumerHeartbeat) || settings.heartbeatInterval;
}

function boot(ctx: Ctx, disk: Disk | null): LogNode {
  const { settings, self, nodes } = ctx;
  const node = newNode(ctx, disk);
  node.audit.started(node);
  if (disk === null)
    for (const [partition, leadership] of node.leaderships.entries())
      applyLeadership(node, partition, leadership, ctx);
  if (self < settings.brokers) {
    ctx.setTimer("lag", settings.lagLimit / 2, "periodic");
    ctx.setTimer("watch", watchInterval(settings), "periodic");
  }
  const consumes = isConsumer(self, nodes, settings);
  if (consumes) ctx.setTimer("commit", settings.commitInterval);
  ctx.setTimer("resend", settings.resend);
  sendHeartbeat(node, ctx);
  // Stagger the group members' heartbeats, so that they learn of a rebalance one at a time.
  if (consumes && settings.consumers > 1) ctx.setTimer("beat", ctx.random.uniform() * heartbeatOf(ctx));
  else ctx.setTimer("beat", heartbeatOf(ctx), "periodic");
  return node;
}

/** Whether a partition's leader still runs, but has lost contact with the controller. The audit covers one that is down. */
function awaitsFailover({ controller, audit }: LogNode, { settings, upFor }: CountedAt<Settings>): boolean {
  const silentSince = audit.searchedAt - SILENT_INTERVALS * settings.heartbeatInterval;
  return controller.leaderships.some(
    ({ leader }) => leader >= 0 && upFor(leader) > 0 && controller.sessions[leader].heardAt < silentSince,
  );
}

/** Returns a node's counters. Node 0 also reports the lost records for the whole log. */
function countsOf(node: LogNode, at?: CountedAt<Settings>): Counts {
  const { id, counts, audit, lostAtStart } = node;
  if (id > 0) return { ...counts };
  audit.search();
  const pendingFailover = Number(at !== undefined && awaitsFailover(node, at));
  return { lost: audit.lostRecords - lostAtStart, pendingFailover, ...counts };
}

const timers: Handlers["timers"] = {
  linger(node, ctx, partition = 0) {
    node.outboxes[partition].isDue = node.waiting.has(partition);
    sendBatches(node, partition, ctx);
  },
  lag(node, ctx) {
    shrinkIsr(node, ctx);
    ctx.setTimer("lag", ctx.settings.lagLimit / 2);
  },
  watch(node, ctx) {
    if (controllerOf(ctx) === node.id) watch(node, ctx);
    ctx.setTimer("watch", watchInterval(ctx.settings));
  },
  beat(node, ctx) {
    sendHeartbeat(node, ctx);
    node.audit.searchIfDue();
    ctx.setTimer("beat", heartbeatOf(ctx));
  },
  resend(node, ctx) {
    const isLate = (since: number): boolean => ctx.localTime() - since >= ctx.settings.resend;
    resend(node, ctx);
    for (const reader of node.readers.values())
      if (!reader.isBuffering && isLate(reader.fetchedAt)) poll(node, reader, true, ctx);
    for (const [partition, replica] of node.replicas)
      if (replica.lead === null && isLate(replica.fetchedAt)) fetch(node, partition, replica, true, ctx);
    ctx.setTimer("resend", ctx.settings.resend);
  },
  commit(node, ctx) {
    for (const reader of node.readers.values()) commit(reader, false, ctx);
    ctx.setTimer("commit", ctx.settings.commitInterval);
  },
  worked,
};

const messages: Handlers["messages"] = {
  produce: (node, message, _from, ctx) => onProduce(node, message, ctx),
  produced: (node, message, _from, ctx) => onProduced(node, message, ctx),
  probe: onProbe,
  missing: (node, message, _from, ctx) => onMissing(node, message, ctx),
  look(node, { partition, operation }, from, ctx) {
    const replica = node.replicas.get(partition);
    if (replica !== undefined && replica.lead !== null)
      ctx.send(from, { kind: "seen", partition, operation, value: replica.high });
  },
  seen: (_node, { operation, value }, _from, ctx) => ctx.reply(operation, value),
  fetch: onFetch,
  fetched: (node, message, _from, ctx) => onFetched(node, message, ctx),
  diverged: (node, message, _from, ctx) => onDiverged(node, message, ctx),
  reset: (node, message, _from, ctx) => onReset(node, message, ctx),
  written(node, { partition, epoch, end }, _from, ctx) {
    const replica = node.replicas.get(partition);
    if (replica === undefined || replica.lead === null || replica.epoch !== epoch) return;
    replica.lead.written = Math.max(end, replica.lead.written);
    advanceHighWatermark(node, partition, replica, ctx);
  },
  alter: onAlter,
  poll: onPoll,
  polled: (node, message, _from, ctx) => onPolled(node, message, ctx),
  commit: (node, message, _from, ctx) => onCommit(node, message, ctx),
  joined: onJoined,
  alive: onAlive,
  metadata(node, { start, all }, _from, ctx) {
    // Ignore metadata that was sent before this node restarted. Such metadata could make the node the leader
    // even though the crash lost the end of its log.
    if (start !== node.start) return;
    const before = node.leaderships;
    node.leaderships = all.map((one, i) => (one.version > before[i].version ? one : before[i]));
    for (const [partition, one] of node.leaderships.entries())
      if (one !== before[partition]) applyLeadership(node, partition, one, ctx);
    resend(node, ctx);
  },
  shares: (node, message, _from, ctx) => onAssignment(node, message, ctx),
};

function derive(settings: Settings, { nodes }: SystemFacts): Settings {
  const brokers = settings.brokers || Math.min(3, nodes);
  return { ...settings, brokers, replicas: settings.replicas || Math.min(3, brokers) };
}

/**
 * Returns the default number of nodes and the producer's node. With `zones`, or if five nodes are too few, the
 * producer and each consumer get their own node after the brokers.
 */
function defaultLayout(given: Readonly<Record<string, unknown>>): UsualSettings {
  const brokers = Number(given["brokers"]) || 3;
  const consumers = Number(given["consumers"] ?? 1) || 0;
  if ((given["zones"] ?? "none") === "none" && Math.max(brokers, consumers) <= 5)
    return { nodes: 5, clients: `node ${Math.min(3, (Number(given["nodes"]) || 5) - 1)}` };
  const placed = [...String(given["place"]).matchAll(/=\s*(\d+)/g)].reduce(
    (sum, [, n]) => sum + Number(n),
    0,
  );
  const nodes = placed || Number(given["nodes"]) || brokers + 1 + consumers;
  return { nodes, clients: `node ${Math.min(brokers, nodes - 1)}` };
}

function check({ brokers, replicas, minInSync, consumers }: Settings, nodes: number): void {
  const checkAtMost = (name: string, value: number, limit: number, of: string): void => {
    if (value > limit)
      throw new DomainError(
        `log: ${name} must be <= ${of} ${limit}, got ${value}; set ${of}=${value} or more`,
      );
  };
  checkAtMost("brokers", brokers, nodes, "nodes");
  checkAtMost("replicas", replicas, brokers, "brokers");
  checkAtMost("minInSync", minInSync, replicas, "replicas");
  checkAtMost("consumers", consumers, nodes, "nodes");
}

const acknowledgedRate = (counts: readonly Counts[], seconds: number): number =>
  counts.reduce((sum, { acknowledged }) => sum + acknowledged, 0) / seconds;

const measures: Readonly<Record<string, OwnMeasure>> = {
  endToEndLatency: observed({
    title: "end-to-end latency",
    better: "lower",
    meaning:
      "consumer lag, measured as the time from a client's request until a consumer has processed its records",
  }),
  consumerPause: observed({
    title: "rebalance pause",
    better: "lower",
    meaning:
      "time for which a partition is not consumed during a rebalance, from revocation until it is assigned again",
  }),
  recordRate: {
    dimension: "rate",
    title: "records per second",
    better: "higher",
    meaning: "produce throughput: records acknowledged to producers per second",
    of: acknowledgedRate,
  },
  batchRecords: {
    dimension: "one",
    title: "records per batch",
    meaning: "mean number of records in a producer's batch",
    of: counted.per("records", "batches"),
  },
  lostRecords: {
    dimension: "one",
    title: "lost records",
    better: "lower",
    isLoss: true,
    meaning: "fraction of the records acknowledged to clients that no consumer can ever read",
    of: lostInFailover("confirmed"),
  },
  repeatedRecords: {
    dimension: "one",
    title: "records read twice",
    better: "lower",
    meaning:
      "fraction of consumed records that were duplicates, because they had been processed before but their offsets were not committed",
    of: counted.part("repeated", "consumed"),
  },
};

/** Recovery condition: every partition has committed more than five batches since the fault. */
function writesGoOn(atFault: readonly LogNode[]) {
  const ends = highWatermarks(atFault);
  return (nodes: readonly LogNode[]): boolean =>
    highWatermarks(nodes).every((high, i) => high > (ends[i] ?? 0) + 5);
}
const highWatermarks = (nodes: readonly LogNode[]): number[] =>
  (nodes[0]?.leaderships ?? []).map((_, partition) =>
    Math.max(0, ...nodes.map(({ replicas }) => replicas.get(partition)?.high ?? 0)),
  );

/**
 * A Kafka-style message queue: a partitioned log with batching producers, in-sync replicas (ISR), and a
 * consumer group. Runs measure produce latency, consumer lag, rebalance pauses, and lost or duplicated
 * records.
 *
 * @example log({ network: network.lan({ nodes: 5, rtt: ms(0.5) }), linger: ms(5) }).settings.replicas; // => 3
 */
export const log: Handlers = {
  name: "log",
  title: "Replicated log with producers and consumers",
  source: "Kreps, Narkhede, Rao, NetDB 2011; Kafka's design documentation and KIP-101, 429, 497",
  promises:
    "with acks=all, acknowledged records survive as long as one in-sync replica keeps its disk; consumers process each record at least once",
  assumes: "nodes crash and recover; messages may be lost, duplicated, or reordered, but not forged",
  leavesOut:
    "failures of the controller quorum, fetches that combine partitions, compression (set payload to the compressed size), compaction, transactions",
  parameters,
  nodeLimit: "fleetNodes",
  rules: logRules,
  defaults: defaultLayout,
  entry: "any",
  traits: ({ replicas, acks }) => ({ copies: replicas, isAsynchronous: acks !== "all" }),
  answers: "none",
  latencyTitle: "produce latency",
  readsPayload: true,
  noWriteRetry: true,
  derive,
  arrange: alternateZones,
  check,
  demands: (settings, load, system) => [
    ...consumerDemand(settings, load),
    ...producerDemand(settings, load, system),
  ],
  outage: consumerOutage,
  failoverTime: ({ brokerSession, heartbeatInterval }) => brokerSession + heartbeatInterval,
  resources: (node) => [producerSlots(node), { name: "worker", waiting: 0 }],
  durable: {
    empty: () => new Map(),
    store: (disk, record) => store(disk, record as LogRecord),
  },
  boot,
  ready: () => true,
  request,
  timerSets: ({ partitions }) => partitions,
  timers,
  messages,
  bytes: messageBytes,
  recordBytes: (record, settings) => recordBytes(record as LogRecord, settings),
  role: (node, settings) => (node < settings.brokers ? "broker" : "client"),
  leads: ({ replicas }) => [...replicas.values()].some(({ lead }) => lead !== null),
  always: {
    workedBeforeSkipped: (nodes) => nodes.every(({ controller }) => controller.group.skipped === 0),
  },
  recoveryConditions: { writesGoOn },
  sometimes: {
    failedOver: (nodes) => nodes.some(({ leaderships }) => leaderships.some(({ epoch }) => epoch > 0)),
    truncated: (nodes) =>
      nodes.some((node) => [...node.replicas.values()].some(({ truncated }) => truncated > 0)),
    consumed: (nodes) => nodes.some(({ counts }) => counts.consumed > 0),
  },
  describe: ({ replicas, leaderships }) =>
    [...replicas]
      .map(([i, { lead, epoch, stored, high }]) => {
        const inSync = lead === null ? "" : `, in sync ${leaderships[i].inSync.join(" ")}`;
        return `${i}: ${lead === null ? "follows" : "leads"} in epoch ${epoch}, ${stored.log.end} batches, ${high} committed${inSync}`;
      })
      .join("; "),
  counts: countsOf,
  measures,
  outcome: ([{ controller }]) => ({
    inSync: Math.min(...controller.leaderships.map(({ inSync }) => inSync.length)),
    epoch: Math.max(...controller.leaderships.map(({ epoch }) => epoch)),
  }),
};
