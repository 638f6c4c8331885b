/**
 * Primary-backup replication. One node accepts all writes and replicates them to the others.
 *
 * Source: Alsberg and Day, "A Principle for Resilient Sharing of Distributed Resources", ICSE 1976;
 * Budhiraja, Marzullo, Schneider, and Toueg, "The Primary-Backup Approach", in Mullender (ed.), Distributed
 * Systems, 1993, §8.2.
 *
 * Promises: Linearizability, if a quorum stores each write before it is acknowledged and the primary serves
 * all reads. Otherwise, the run measures read staleness and the fraction of acknowledged writes lost in
 * failovers.
 *
 * Assumes: Nodes crash and recover. Messages may be lost, duplicated, or reordered, but not forged. Clock
 * drift is bounded.
 *
 * Leaves out: Removing a failed backup from the group. Synchronous writes block until it recovers.
 *
 * As in PostgreSQL and MySQL, the primary replicates a write only once it is durable locally, so the two disk
 * writes are sequential. As in Redis Sentinel and MongoDB, a backup is promoted if a majority has lost
 * contact with the primary and none of that majority has a longer history. The old primary stops replying
 * when its lease expires (Gray and Cheriton, SOSP 1989). A node with writes that the new primary lacks
 * discards them in a full resynchronization, as in Redis (PSYNC).
 */

import { IdSet } from "../../../core/collections/id-set.ts";
import { DomainError } from "../../../core/errors.ts";
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { CountedAt, OwnMeasure } from "../../../simulation/custom-metrics.ts";
import type { NodeId, Operation, Protocol, SystemFacts } from "../../../simulation/protocol.ts";
import { batcherFor, newBatching, noteOrigin, replyHandlers } from "../../consensus/batching.ts";
import { operationsOf } from "../../consensus/commands.ts";
import { leaderIn } from "../../consensus/final-state.ts";
import { checkGroup, deriveCommon } from "../../consensus/settings.ts";
import { leaderMeasures, stalenessMeasures } from "../../measure-shapes.ts";
import { deriveDetector, hear, newWatch } from "../../membership/heartbeat-watch.ts";
import { lostWrites, SILENT_INTERVALS, withMissingWrites } from "../lost-writes.ts";
import { deriveBackups } from "./backup-names.ts";
import {
  accept,
  advance,
  becomePrimary,
  extendLease,
  handleHeartbeatTimer,
  repair,
  stepDown,
} from "./primary.ts";
import { primaryBackupRules } from "./rules.ts";
import {
  addWrite,
  applyUpTo,
  type Ctx,
  copyHistory,
  emptyHistory,
  enterEpoch,
  type History,
  installSnapshot,
  messageBytes,
  type PrimaryBackupMessage,
  type PrimaryBackupNode,
  type PrimaryBackupRecord,
  type PrimaryBackupRules,
  type PrimaryState,
  parameters,
  recordBytes,
  type Settings,
  skipsHeartbeats,
  storeRecord,
  trimLog,
  versionAt,
} from "./state.ts";

type Handlers = Protocol<
  typeof parameters,
  PrimaryBackupNode,
  PrimaryBackupMessage,
  History,
  PrimaryBackupRules
>;

/** Returns an epoch greater than `above` that only this node can use. */
const nextEpoch = (above: number, { self, nodes }: Ctx): number =>
  (Math.floor(above / nodes) + 1) * nodes + self;

/** Whether the primary waits until backups have a write on disk. */
const acksDurably = ({ acks, backupSync }: Settings): boolean => acks > 0 && backupSync;

const setPrimary = (node: PrimaryBackupNode, primary: NodeId, ctx: Ctx): void => {
  // Heartbeat statistics from the previous primary do not apply to the new one.
  if (primary !== node.primary) node.watch = newWatch(ctx.settings);
  node.primary = primary;
  node.heardAt = ctx.localTime();
};

/**
 * Accepts the sender as primary and returns true. If the sender's epoch is stale, instead sends the newer
 * epoch to the sender and returns false.
 */
const follow = (node: PrimaryBackupNode, epoch: number, from: NodeId, ctx: Ctx): boolean => {
  if (epoch < node.promised) {
    ctx.send(from, { kind: "newer", epoch: node.promised });
    return false;
  }
  stepDown(node);
  if (epoch > node.promised) {
    node.promised = epoch;
    ctx.rules.savePromise(node, ctx);
  }
  setPrimary(node, from, ctx);
  return true;
};

/**
 * Returns the seconds until the failure detector suspects the primary. Suspicion alone does not start a
 * failover. The failover timeout must also expire, because the primary's lease relies on that timeout.
 */
const timeUntilSuspected = ({ watch }: PrimaryBackupNode, now: number, { detector }: Settings): number =>
  detector === "fixed-timeout" ? Number.NEGATIVE_INFINITY : watch.until - now;

/**
 * Returns how many more seconds to wait before a failover, because the primary's messages may only be delayed
 * by slow transfers.
 */
const graceLeft = ({ heardAt }: PrimaryBackupNode, now: number, ctx: Ctx): number => {
  const timeout = adaptiveTimeout(ctx.settings.failoverTimeout, ctx);
  return timeout > ctx.settings.failoverTimeout ? heardAt + timeout - now : Number.NEGATIVE_INFINITY;
};

/**
 * Passes a heartbeat to the failure detector. The detector needs a sequence number only to work out when the
 * heartbeat was sent, so the number is computed from the send time.
 */
const recordHeartbeat = (node: PrimaryBackupNode, sent: number, ctx: Ctx): void => {
  const { settings } = ctx;
  const sequence = sent / settings.heartbeatInterval;
  if (settings.detector === "fixed-timeout" || sequence <= node.watch.newest) return;
  hear(node.watch, sequence, ctx.localTime(), { detectionTimeout: settings.failoverTimeout, ...settings });
};

const startElection = (node: PrimaryBackupNode, above: number, ctx: Ctx): void => {
  node.candidateEpoch = nextEpoch(above, ctx);
  node.votes = new Set();
  ctx.broadcast({ kind: "stand", epoch: node.candidateEpoch, past: { epoch: node.epoch, end: node.end } });
};

/** Counts the writes that this former primary acknowledged but the new primary lacks. */
const missingWrites = (node: PrimaryBackupNode, next: History["machine"]): number => {
  let missing = 0;
  for (let index = node.log.first; index <= node.end; index++) {
    const { id } = node.log.get(index) as Operation;
    if (node.answered.has(id) && !next.applied.mayHave(id)) missing++;
  }
  return missing;
};

/** Returns 1 for a primary that is down, and one vote of the quorum for a backup that has lost contact with it. */
function pendingFailover(node: PrimaryBackupNode, { now, settings, upFor }: CountedAt<Settings>): number {
  if (node.lead !== null) return Number(upFor(node.id) === 0);
  const isSilent = now - node.heardAt > SILENT_INTERVALS * settings.heartbeatInterval;
  return settings.failover && isSilent ? 1 / settings.quorum : 0;
}

const batcher = batcherFor((node: PrimaryBackupNode, operations, ctx: Ctx) => {
  if (node.lead !== null) accept(node, node.lead, operations, ctx);
  else if (node.primary >= 0) ctx.send(node.primary, { kind: "requestBatch", operations });
});

/** Handles one request at the primary. Reads do not wait for a batch. */
const serve = (node: PrimaryBackupNode, lead: PrimaryState, operation: Operation, ctx: Ctx): void => {
  if (operation.kind === "write") batcher.add(node, operation, ctx);
  else accept(node, lead, [operation], ctx);
};

/** Asks an idle primary for a heartbeat, until one arrives. */
function reconnect(node: PrimaryBackupNode, ctx: Ctx): void {
  ctx.send(node.primary, { kind: "reconnect" });
  ctx.setTimer("reconnect", ctx.settings.heartbeatInterval);
}

const timers: Handlers["timers"] = {
  beat: handleHeartbeatTimer,
  reconnect,
  watch(node, ctx) {
    const { failoverTimeout } = ctx.settings;
    const now = ctx.localTime();
    // Add jitter, so that one backup is usually promoted before the next starts an election.
    const later = ctx.random.uniform() * (failoverTimeout / 2);
    const trust = Math.max(timeUntilSuspected(node, now, ctx.settings), graceLeft(node, now, ctx));
    const isDue = node.lead === null && trust <= 0 && ctx.rules.isSilent(node, now, ctx.settings);
    if (isDue) startElection(node, Math.max(node.promised, node.candidateEpoch), ctx);
    const silence = failoverTimeout - (now - node.heardAt);
    const left = node.lead === null && !isDue ? Math.max(silence, trust) : failoverTimeout;
    ctx.setTimer("watch", Math.max(0, left) + later);
  },
  requestBatchDue: batcher.flush,
};

const messages: Handlers["messages"] = {
  ask(node, { operation }, from, ctx) {
    if (node.lead === null) return;
    noteOrigin(node, [operation], from);
    serve(node, node.lead, operation, ctx);
  },
  answer: (_node, { operation, value, seen }, _from, ctx) => ctx.reply(operation, value, seen),
  copy(node, { epoch, index, write }, from, ctx) {
    if (!follow(node, epoch, from, ctx) || node.epoch !== epoch) return;
    const { acks, backupSync } = ctx.settings;
    const isNew = index + operationsOf(write).length - 1 > node.end;
    if (isNew) addWrite(node, index, write);
    const ack = { kind: "have", epoch, end: node.end, sent: null, lacks: false } as const;
    if (acks > 0 && !backupSync) ctx.send(from, ack);
    if (isNew) {
      ctx.persist({ kind: "write", index, write, held: 0 });
      ctx.execute(node.end - node.applied);
      applyUpTo(node, node.end);
    }
    if (!acksDurably(ctx.settings)) return;
    // A repeated write may still be on its way to the disk.
    if (!isNew) ctx.barrier();
    ctx.send(from, ack);
  },
  beat(node, { epoch, since, end, sent, held }, from, ctx) {
    if (!follow(node, epoch, from, ctx)) return;
    recordHeartbeat(node, sent, ctx);
    if (skipsHeartbeats(ctx.settings)) ctx.clearTimer("reconnect");
    if (node.epoch !== epoch && ctx.rules.isPrefix(node, since)) {
      enterEpoch(node, epoch, since.end);
      ctx.rules.savePromise(node, ctx);
    }
    const isOwn = node.epoch === epoch;
    if (isOwn) trimLog(node, held);
    // The primary counts the reported `end` as an acknowledgment.
    if (acksDurably(ctx.settings)) ctx.barrier();
    ctx.send(from, {
      kind: "have",
      epoch,
      end: isOwn ? node.end : -1,
      sent,
      lacks: !isOwn || node.end < end,
    });
  },
  have(node, { epoch, end, sent, lacks }, from, ctx) {
    const { lead } = node;
    if (lead === null || epoch !== node.epoch) return;
    if (end > lead.held[from]) {
      lead.held[from] = end;
      advance(node, lead, ctx);
    }
    if (sent !== null) lead.reported[from] = end;
    if (sent !== null && end >= lead.since.end) extendLease(node, lead, from, sent, ctx);
    // Ignore a reply if its heartbeat was sent before the primary last resent missing writes. Such a reply
    // cannot show whether those writes arrived.
    if (!lacks || sent === null || sent < lead.repairedAt[from]) return;
    lead.repairedAt[from] = ctx.localTime();
    repair(node, from, end, ctx);
  },
  state(node, { epoch, start, end, machine }, from, ctx) {
    if (!follow(node, epoch, from, ctx) || (node.epoch === epoch && node.end >= end)) return;
    node.lost += missingWrites(node, machine);
    const record = { kind: "state", epoch, start, end, machine } as const;
    installSnapshot(node, record);
    node.copied++;
    ctx.persist(record);
    ctx.send(from, { kind: "have", epoch, end, sent: null, lacks: false });
  },
  stand(node, { epoch, past }, from, ctx) {
    if (epoch <= node.promised) return ctx.send(from, { kind: "newer", epoch: node.promised });
    const isFree = from === node.primary || ctx.rules.isSilent(node, ctx.localTime(), ctx.settings);
    if (!isFree || !ctx.rules.hasAll(past, node)) return;
    stepDown(node);
    node.promised = epoch;
    setPrimary(node, from, ctx);
    ctx.rules.savePromise(node, ctx);
    ctx.send(from, { kind: "vote", epoch });
  },
  vote(node, { epoch }, from, ctx) {
    if (epoch !== node.candidateEpoch) return;
    node.votes.add(from);
    if (node.votes.size + 1 < ctx.settings.quorum) return;
    const since = { epoch: node.epoch, end: node.end };
    stepDown(node);
    node.promised = epoch;
    enterEpoch(node, epoch, since.end);
    ctx.rules.savePromise(node, ctx);
    becomePrimary(node, since, Number.NEGATIVE_INFINITY, ctx);
  },
  newer(node, { epoch }, _from, ctx) {
    if (epoch <= Math.max(node.promised, node.candidateEpoch)) return;
    // Some node has promised a higher epoch, possibly to a candidate that lost. Start a new election with a
    // still higher epoch, so that the most up-to-date node can win.
    const stands = node.lead !== null || node.candidateEpoch >= 0;
    stepDown(node);
    if (stands) startElection(node, epoch, ctx);
  },
  reconnect(node, _message, from) {
    if (node.lead !== null) node.lead.reported[from] = -1;
  },
  closed(node, _message, from, ctx) {
    if (node.lead === null || ctx.settings.ackFrom !== "first") return;
    node.lead.contact[from] = Number.NEGATIVE_INFINITY;
    advance(node, node.lead, ctx);
  },
  requestBatch(node, { operations }, from, ctx) {
    if (node.lead === null) return;
    noteOrigin(node, operations, from);
    accept(node, node.lead, operations, ctx);
  },
  ...replyHandlers,
};

function derive(settings: Settings, facts: SystemFacts): Settings {
  const common = deriveCommon(settings, facts);
  const { mode } = settings;
  const acks = mode === "synchronous" ? facts.nodes - 1 : mode === "asynchronous" ? 0 : settings.acks;
  // With an adaptive failure detector, the failover timeout only has to outlast the primary's lease, so the
  // default timeout can be shorter.
  const beats = settings.detector === "fixed-timeout" ? 5 : 2;
  const failoverTimeout = settings.failoverTimeout || beats * common.heartbeatInterval;
  const { detectionTimeout: _, ...filled } = deriveDetector({
    detectionTimeout: failoverTimeout,
    ...common,
    ...deriveBackups({ ...common, acks }, facts),
    acks,
    failoverTimeout,
  });
  return filled;
}

function check(settings: Settings, nodes: number): void {
  const { mode, acks, heartbeatInterval: interval, failoverTimeout: timeout } = settings;
  checkGroup("primary-backup", settings, nodes);
  if (settings.detector === "nfd-s")
    throw new DomainError('primary-backup: detector must not require synchronized clocks, got "nfd-s"');
  if (mode === "semi-synchronous" && (acks < 1 || acks >= nodes))
    throw new DomainError(
      `primary-backup: acks must be >= 1 and < nodes ${nodes} in semi-synchronous mode, got ${acks}`,
    );
  if (settings.candidates > 0 && settings.candidates < acks)
    throw new DomainError(
      `primary-backup: candidates must be 0 or >= acks ${acks}, got ${settings.candidates}`,
    );
  if (timeout <= interval)
    throw new DomainError(
      `primary-backup: failoverTimeout must be > heartbeatInterval ${interval} s, got ${timeout} s`,
    );
}

function boot(ctx: Ctx, disk: History | null): PrimaryBackupNode {
  const history = disk === null ? emptyHistory(ctx.settings) : copyHistory(disk);
  const node: PrimaryBackupNode = {
    id: ctx.self,
    ...history,
    primary: disk === null || !ctx.settings.failover ? ctx.settings.initialLeader : -1,
    heardAt: ctx.localTime(),
    watch: newWatch(ctx.settings),
    candidateEpoch: -1,
    votes: new Set(),
    batching: newBatching(),
    lead: null,
    answered: new IdSet(),
    timesLed: 0,
    acknowledged: 0,
    lost: 0,
    copied: 0,
  };
  if (ctx.settings.failover) ctx.setTimer("watch", ctx.settings.failoverTimeout);
  if (node.primary === node.id) becomePrimary(node, { epoch: node.epoch, end: 0 }, ctx.localTime(), ctx);
  else if (disk !== null && skipsHeartbeats(ctx.settings)) reconnect(node, ctx);
  return node;
}

function request(node: PrimaryBackupNode, operation: Operation, ctx: Ctx): void {
  const isLocal = operation.kind === "read" && ctx.settings.reads === "nearest";
  if (isLocal) {
    const seen = versionAt({ epoch: node.epoch, end: node.applied });
    ctx.execute(1);
    ctx.reply(operation, node.machine.values.get(operation.key), seen);
  } else if (node.lead !== null) serve(node, node.lead, operation, ctx);
  else if (ctx.settings.batchAt === "contact" && ctx.settings.batchMax > 1) batcher.add(node, operation, ctx);
  else if (node.primary >= 0) ctx.send(node.primary, { kind: "ask", operation });
}

/**
 * Recovery condition: all live nodes are in the same epoch and have every write that existed at the time of
 * the fault, except those lost in a failover.
 */
function replicasAgree(atFault: readonly PrimaryBackupNode[]) {
  const epoch = Math.max(...atFault.map((node) => node.epoch));
  const end = Math.max(...atFault.map((node) => (node.epoch === epoch ? node.end : 0)));
  return (nodes: readonly PrimaryBackupNode[]): boolean =>
    nodes.every((node) => node.epoch === nodes[0].epoch && (node.epoch > epoch || node.end >= end));
}

const measures: Readonly<Record<string, OwnMeasure>> = {
  ...stalenessMeasures,
  lostWrites,
  ...leaderMeasures,
};

/**
 * Primary-backup replication with automatic failover, in synchronous, semi-synchronous, or asynchronous mode.
 *
 * @example primaryBackup({ network: network.lan({ nodes: 3, rtt: ms(1) }), mode: "asynchronous" }).settings.acks; // => 0
 */
export const primaryBackup: Protocol<
  typeof parameters,
  PrimaryBackupNode,
  PrimaryBackupMessage,
  History,
  PrimaryBackupRules
> = {
  name: "primary-backup",
  title: "Primary-backup replication",
  source: "Budhiraja, Marzullo, Schneider, Toueg, The Primary-Backup Approach, 1993",
  promises:
    "linearizable if a quorum stores each acknowledged write and the primary serves all reads; otherwise, staleness and lost writes are measured",
  assumes:
    "nodes crash and recover; messages may be lost, duplicated, or reordered, but not forged; clock drift is bounded",
  leavesOut: "removing a failed backup from the group",
  roleNames: { leader: "primary", follower: "backup" },
  parameters,
  nodeLimit: "fleetNodes",
  rules: primaryBackupRules,
  entry: "any",
  executes: true,
  sentAfterExecution: ["answer", "replyBatch"],
  traits: ({ mode, acks }, nodes) => ({
    copies: nodes,
    isAsynchronous: mode === "asynchronous" || (mode === "semi-synchronous" && acks === 0),
  }),
  answers: ({ acks, quorum, reads }) => (acks + 1 >= quorum && reads === "primary" ? "register" : "eventual"),
  driftBound: ({ clockDriftBound }) => clockDriftBound,
  derive,
  check,
  durable: {
    empty: emptyHistory,
    store: (disk, record) => storeRecord(disk, record as PrimaryBackupRecord),
  },
  boot,
  ready: (nodes) => nodes.some(({ lead }) => lead !== null),
  request,
  timers,
  messages,
  closed: { kind: "closed" },
  bytes: messageBytes,
  recordBytes: (record, settings) => recordBytes(record as PrimaryBackupRecord, settings),
  leads: ({ lead }) => lead !== null,
  always: {},
  recoveryConditions: { replicasAgree },
  replicatedLog: {
    // A backup applies a write on arrival, which may be before the primary commits it.
    progress: ({ applied, lead, epoch }) => ({ applied, committed: lead === null ? 0 : applied, epoch }),
    // A PostgreSQL standby replays only the log that it has flushed, whenever it acknowledges.
    storesFirst: true,
  },
  sometimes: {
    promoted: (nodes) => nodes.some(({ timesLed, epoch }) => timesLed > 0 && epoch >= nodes.length),
    tookOverState: (nodes) => nodes.some(({ copied }) => copied > 0),
  },
  describe: ({ lead, epoch, end, applied }) =>
    `${lead === null ? "backup" : "primary"} of epoch ${epoch}, ${end} writes, ${applied} applied`,
  failoverTime: ({ failover, failoverTimeout }) => (failover ? 2 * failoverTimeout : 0),
  counts(node, at) {
    const { timesLed, acknowledged, lost } = node;
    return { timesLed, acknowledged, lost, pendingFailover: at ? pendingFailover(node, at) : 0 };
  },
  countOn: (node, { answered }) => {
    node.answered = answered;
  },
  finalCounts(counts, node, nodes) {
    const [latest] = [...nodes].sort((a, b) => b.epoch - a.epoch || b.end - a.end);
    if (node.epoch < latest.epoch) return withMissingWrites(counts, missingWrites(node, latest.machine));
    return { ...counts, lost: Math.min(counts["acknowledged"], counts["lost"]) };
  },
  measures,
  outcome: (nodes, end) => ({
    leader: leaderIn(
      nodes,
      end,
      ({ lead }) => lead !== null,
      ({ epoch }) => epoch,
    ),
    epoch: Math.max(...nodes.map(({ promised }) => promised)),
  }),
};
