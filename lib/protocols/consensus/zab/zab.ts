/**
 * Zab, ZooKeeper's atomic broadcast protocol.
 *
 * Source: Junqueira, Reed & Serafini, "Zab: High-performance broadcast for primary-backup systems", DSN 2011,
 * §V. Reads follow Hunt, Konar, Junqueira & Reed, "ZooKeeper", USENIX ATC 2010, §2.3 and §4.4.
 *
 * Promises: All servers deliver the same transactions in the same order, and delivered transactions survive
 * leader changes. Writes and sync reads are linearizable. Local reads satisfy the session guarantees.
 *
 * Assumes: Nodes may crash and recover, and persisted records survive. Messages may be lost, duplicated, or
 * reordered, but not forged.
 *
 * Leaves out:
 * - The vote exchange of Fast Leader Election. Instead, a server becomes a candidate after a randomized
 *   timeout, and the others join the candidate with the newest history (see `discovery.ts`).
 * - Observers and reconfiguration.
 * - Snapshot transfer. Transactions are kept until every server has them.
 *
 * Zab has three phases. Discovery establishes a new epoch and finds the newest history in a quorum.
 * Synchronization copies that history to a quorum. Broadcast then takes three messages per follower and
 * transaction: propose, ack, and commit.
 *
 * The paper assumes TCP's FIFO channels. Here, a follower that detects a gap rejoins its leader, which sends
 * it the missing transactions.
 */

import { DomainError } from "../../../core/errors.ts";
import type { NodeId, Operation, Protocol } from "../../../simulation/protocol.ts";
import { leaderMeasures } from "../../measure-shapes.ts";
import { LEADERLESS } from "../../usual-load.ts";
import { batcherFor, noteOrigin, takeOrigin } from "../batching.ts";
import { commandOf, operationsOf } from "../commands.ts";
import { piggybacks, repeatsValue } from "../commit-messages.ts";
import { greatestIn, leaderIn } from "../final-state.ts";
import { everyPair } from "../pairs.ts";
import { checkGroup, deriveCommon } from "../settings.ts";
import { countVotes, includes, including, type NodeSet, nodesIn } from "../vote-sets.ts";
import {
  becomeCandidate,
  handleCandidacy,
  loseLeader,
  maybeProposeEpoch,
  requestMissing,
  restartElectionTimer,
  switchLeader,
} from "./discovery.ts";
import { maybeFinishRound, queueSyncRead, readLocally, replyToClient, serveWaitingReads } from "./reads.ts";
import { type ZabRules, zabRules } from "./rules.ts";
import {
  ackEpochOf,
  type Ctx,
  dropHeld,
  durable,
  epochAt,
  isEstablished,
  lastIndex,
  leaderHasDelivered,
  messageBytes,
  newNode,
  notLeadersOfSameEpoch,
  parameters,
  recencyOf,
  recordBytes,
  revision,
  type Settings,
  sameDelivered,
  suffixFrom,
  type Txn,
  type ZabDurable,
  type ZabMessage,
  type ZabNode,
} from "./state.ts";

/**
 * Exclusive upper bound on operation IDs. It is used to pack a transaction's epoch and operation ID into one
 * number, which the checker compares across nodes.
 */
const OPERATION_ID_LIMIT = 2 ** 32;

function checkSettings(settings: Settings, nodes: number): void {
  checkGroup("zab", settings, nodes);
  const { heartbeatInterval: beat, electionTimeoutMin: min, electionTimeoutMax: max } = settings;
  if (max < min)
    throw new DomainError(`zab: electionTimeoutMin must be <= electionTimeoutMax ${max} s, got ${min} s`);
  if (beat >= min)
    throw new DomainError(`zab: heartbeatInterval must be < electionTimeoutMin ${min} s, got ${beat} s`);
}

/** Adopts the newest history in the quorum and sends it to the quorum's members (steps l.1.2 and l.2.1). */
function establish(node: ZabNode, ctx: Ctx): void {
  const { promised: epoch, best, answers } = node;
  ctx.claim("leader", epoch, node.id);
  node.timesLed++;
  node.role = "synchronising";
  let changed = -1;
  if (best !== null) {
    changed = ctx.rules.takeHistory(node, epoch, best.from, best.txns);
    node.adoptions++;
  }
  node.current = epoch;
  node.match.fill(0);
  node.answers = 0;
  node.heard = 0;
  for (let peer = 0; peer < ctx.nodes; peer++)
    if (peer !== node.id && includes(answers, peer)) sendHistory(node, peer, node.syncFrom[peer], ctx);
  ctx.rules.saveHistory(node, changed, ctx);
  ctx.send(node.id, { kind: "ackLeader", epoch, index: lastIndex(node) });
  ctx.setTimer("ping", ctx.settings.heartbeatInterval, "periodic");
  restartElectionTimer(ctx);
}

function sendHistory(node: ZabNode, to: NodeId, wanted: number, ctx: Ctx): void {
  const { from, before, txns } = suffixFrom(node, wanted);
  ctx.send(to, { kind: "newLeader", epoch: node.promised, from, before, txns });
}

/**
 * Proposes transactions (step l.3.1). The leader's disk write overlaps with replication and counts toward
 * the quorum.
 */
function propose(node: ZabNode, operations: readonly Operation[], ctx: Ctx): void {
  const { current: epoch, held } = node;
  const txns = operations.map(
    (operation): Txn => ({ epoch, operation, origin: takeOrigin(node, operation, node.id) }),
  );
  const index = node.log.end;
  for (const txn of txns) node.log.append(txn);
  const delivered = piggybacks(ctx.settings) ? node.delivered : 0;
  ctx.broadcast({ kind: "propose", epoch, index, txns, held, delivered });
  ctx.rules.saveTxn(node, index, ctx);
  ctx.send(node.id, { kind: "ack", epoch, index: lastIndex(node) });
}

/** Proposes a batch of writes, or forwards it to the leader. Without a leader, its clients time out. */
function submitBatch(node: ZabNode, operations: readonly Operation[], ctx: Ctx): void {
  if (node.role === "broadcasting") propose(node, operations, ctx);
  else if (node.role === "following")
    ctx.send(node.leader, { kind: "forward", operation: commandOf(operations) });
}

const batcher = batcherFor(submitBatch);

function deliver(node: ZabNode, upTo: number, ctx: Ctx): void {
  while (node.delivered < upTo) {
    const index = ++node.delivered;
    const txn = node.log.get(index) as Txn;
    const { operation } = txn;
    ctx.claim("committed", index, txn.epoch * OPERATION_ID_LIMIT + operation.id);
    ctx.execute(1);
    ctx.rules.apply(node, txn);
    if (txn.origin === node.id) replyToClient(node, operation, ctx);
  }
  if (node.awaiting.length > 0) serveWaitingReads(node, ctx);
}

/**
 * Records that `peer` has persisted the history through index `match`. Then commits every transaction that a
 * quorum has persisted (step l.3.2).
 */
function updateMatchIndex(node: ZabNode, peer: NodeId, match: number, ctx: Ctx): void {
  const { match: matches } = node;
  node.heard = including(node.heard, peer);
  if (match <= matches[peer]) return;
  matches[peer] = match;
  let held = match;
  for (let other = 0; other < matches.length; other++) if (matches[other] < held) held = matches[other];
  if (held > node.held) {
    node.held = held;
    dropHeld(node);
  }
  if (node.role !== "broadcasting" || match <= node.delivered) return;
  const quorum = ctx.rules.quorum(ctx.settings);
  let index = node.delivered;
  for (let holders = quorum; index <= match && holders >= quorum;) {
    index++;
    holders = 0;
    for (let other = 0; other < matches.length; other++) if (matches[other] >= index) holders++;
  }
  commit(node, ctx.settings.syncCommit ? Math.min(index - 1, matches[node.id]) : index - 1, ctx);
}

/** Delivers and announces transactions. Even if commits are piggybacked, a follower whose client waits gets one. */
function commit(node: ZabNode, index: number, ctx: Ctx): void {
  if (index <= node.delivered) return;
  let origins: NodeSet = 0;
  let valueBytes = 0;
  for (let at = node.delivered + 1; at <= index; at++) {
    const { origin, operation } = node.log.get(at) as Txn;
    if (piggybacks(ctx.settings)) origins = including(origins, origin);
    if (repeatsValue(ctx.settings)) valueBytes += operation.bytes;
  }
  deliver(node, index, ctx);
  if (ctx.settings.syncCommit) ctx.rules.savePromise(node, ctx);
  const message = { kind: "commit", epoch: node.current, index, valueBytes } as const;
  if (!piggybacks(ctx.settings)) ctx.broadcast(message);
  else for (const origin of nodesIn(origins)) if (origin !== node.id) ctx.send(origin, message);
}

/**
 * Returns true if `epoch` is older than the epoch that this node has promised. In that case, also notifies
 * the sender of the newer epoch.
 */
function rejectIfStale(node: ZabNode, epoch: number, from: NodeId, ctx: Ctx): boolean {
  if (epoch >= node.promised) return false;
  ctx.send(from, { kind: "refused", promised: node.promised });
  return true;
}
function leads(node: ZabNode, epoch: number): boolean {
  return isEstablished(node) && epoch === node.promised;
}

/**
 * Zab (Junqueira et al., 2011), the atomic broadcast protocol behind ZooKeeper.
 *
 * Any server accepts requests and forwards writes to the leader, which orders them. By default, reads are
 * served locally and may be stale. Set `reads: "sync"` to make them linearizable.
 *
 * @example zab({ network: network.lan({ nodes: 3, rtt: ms(1) }) }).settings.reads; // => "local"
 */
export const zab: Protocol<typeof parameters, ZabNode, ZabMessage, ZabDurable, ZabRules> = {
  name: "zab",
  title: "Zab: ZooKeeper atomic broadcast",
  source:
    "Junqueira, Reed & Serafini, Zab: High-performance broadcast for primary-backup systems, DSN 2011, §V",
  promises:
    "all servers deliver transactions in the same order, across leader changes; writes and sync reads are linearizable; local reads satisfy the session guarantees",
  assumes: "messages are never forged; persisted records survive crashes",
  leavesOut: "the vote exchange of Fast Leader Election, observers, reconfiguration, and snapshot transfer",
  parameters,
  nodeLimit: "groupNodes",
  // Every server answers reads, so readers are near all of them
  defaults: ({ readShare }) => (Number.parseFloat(String(readShare)) > 0 ? LEADERLESS : {}),
  rules: zabRules,
  entry: "any",
  traits: (_, nodes) => ({ copies: nodes, hasFixedDemand: true, proneTo: ["overtaken appends"] }),
  calls: true,
  executes: true,
  replicatedLog: { progress: ({ machine }) => ({ applied: machine.writes }) },
  // Otherwise, the followers could serve their clients faster than the leader executes.
  sentAfterExecution: ["commit"],
  scans: true,
  repliesWithRange: true,
  answers: ({ reads }) => (reads === "local" ? "sessions" : "register"),
  derive(settings, facts) {
    const common = deriveCommon(settings, facts);
    const min =
      settings.electionTimeoutMin || Math.max(0.15, 3 * common.heartbeatInterval, 5 * facts.longestRtt);
    return {
      ...common,
      electionTimeoutMin: min,
      electionTimeoutMax: settings.electionTimeoutMax || 2 * min,
    };
  },
  check: checkSettings,
  durable,
  boot(ctx, disk) {
    if (disk === null && ctx.self === ctx.settings.initialLeader) ctx.setTimer("election", 0);
    else restartElectionTimer(ctx);
    return newNode(ctx.self, ctx.nodes, disk ?? durable.empty());
  },
  ready: (nodes) => nodes.every((node) => node.role === "following" || node.role === "broadcasting"),
  request(node, operation, ctx) {
    const { role, leader } = node;
    if (role !== "broadcasting" && role !== "following") ctx.refuse(operation, null);
    else if (operation.kind === "read" && ctx.settings.reads === "local") readLocally(node, operation, ctx);
    else if (operation.kind === "write" && ctx.settings.batchAt === "contact")
      batcher.add(node, operation, ctx);
    else if (role === "following")
      ctx.send(leader, { kind: operation.kind === "read" ? "sync" : "forward", operation });
    else if (operation.kind === "read") queueSyncRead(node, operation, node.id, ctx);
    else batcher.add(node, operation, ctx);
  },
  timers: {
    /**
     * Starts an election, unless this node is a leader that has heard from a quorum since the last timeout
     * (§V-B).
     */
    election(node, ctx) {
      const followed = countVotes(including(node.heard, node.id)) >= ctx.settings.quorum;
      node.heard = 0;
      if (node.role === "broadcasting" && followed) restartElectionTimer(ctx);
      else if (node.role === "following") loseLeader(node, ctx);
      else becomeCandidate(node, ctx);
    },
    ping(node, ctx) {
      if (!isEstablished(node)) return;
      const { promised: epoch, delivered, held, round } = node;
      ctx.broadcast({ kind: "ping", epoch, last: lastIndex(node), delivered, held });
      // Retransmit, in case the request was lost.
      if (node.confirming.length > 0) ctx.broadcast({ kind: "confirm", epoch, round });
      ctx.setTimer("ping", ctx.settings.heartbeatInterval, "periodic");
    },
    requestBatchDue: batcher.flush,
  },
  messages: {
    ack(node, m, from, ctx) {
      if (leads(node, m.epoch)) updateMatchIndex(node, from, m.index, ctx);
    },
    /**
     * Accepts the next proposal in sequence. If there is a gap, requests the missing proposals instead (step
     * f.3.1).
     */
    propose(node, m, from, ctx) {
      if (!ctx.rules.mayTake(node, m.epoch)) {
        rejectIfStale(node, m.epoch, from, ctx);
        return;
      }
      if (m.held > node.held) {
        node.held = m.held;
        dropHeld(node);
      }
      if (ctx.rules.isNext(node, m.index)) {
        const first = node.log.end;
        for (const txn of m.txns) node.log.append(txn);
        ctx.rules.saveTxn(node, first, ctx);
        ctx.send(from, { kind: "ack", epoch: m.epoch, index: lastIndex(node) });
        if (m.delivered > 0) deliver(node, m.delivered, ctx);
      } else if (m.index >= node.log.end) requestMissing(node, from, ctx);
    },
    commit(node, m, from, ctx) {
      if (!ctx.rules.mayDeliver(node, m.epoch)) return;
      deliver(node, Math.min(m.index, lastIndex(node)), ctx);
      if (m.index >= node.log.end) requestMissing(node, from, ctx);
    },
    stand: handleCandidacy,
    join(node, m, from, ctx) {
      node.highest = Math.max(node.highest, m.promised);
      node.syncFrom[from] = m.delivered + 1;
      const { promised: epoch, delivered } = node;
      if (node.role === "standing") {
        node.answers = including(node.answers, from);
        maybeProposeEpoch(node, ctx);
      } else if (node.role === "discovering") ctx.send(from, { kind: "newEpoch", epoch, delivered });
      else if (!isEstablished(node)) return;
      else if (m.promised > epoch) switchLeader(node, -1, "looking", ctx);
      else sendHistory(node, from, m.current === epoch ? m.last + 1 : m.delivered + 1, ctx);
    },
    /** Promises the new epoch and reports this node's history (step f.1.2). */
    newEpoch(node, m, from, ctx) {
      if (node.leader !== from || node.role !== "looking" || !ctx.rules.mayPromise(node, m.epoch)) return;
      node.promised = m.epoch;
      node.candidate = null;
      ctx.rules.savePromise(node, ctx);
      restartElectionTimer(ctx);
      ctx.send(from, ackEpochOf(node, m.epoch, suffixFrom(node, m.delivered + 1)));
    },
    ackEpoch(node, m, from, ctx) {
      if (m.epoch !== node.promised) return;
      if (isEstablished(node)) sendHistory(node, from, m.delivered + 1, ctx);
      if (node.role !== "discovering") return;
      node.syncFrom[from] = m.delivered + 1;
      if (from !== node.id && ctx.rules.isNewer(m, node.best ?? recencyOf(node))) node.best = m;
      node.answers = including(node.answers, from);
      if (countVotes(node.answers) >= ctx.rules.quorum(ctx.settings)) establish(node, ctx);
    },
    /** Adopts the leader's history (step f.2.1). For a node that joins late, this also serves as NEWEPOCH. */
    newLeader(node, m, from, ctx) {
      if (rejectIfStale(node, m.epoch, from, ctx)) return;
      node.requestedMissing = false;
      const known = m.from < node.log.first || epochAt(node, m.from - 1) === m.before;
      switchLeader(node, from, "looking", ctx);
      if (!known) {
        requestMissing(node, from, ctx);
        return;
      }
      const changed = ctx.rules.takeHistory(node, m.epoch, m.from, m.txns);
      node.role = "following";
      node.promised = m.epoch;
      node.current = m.epoch;
      ctx.rules.saveHistory(node, changed, ctx);
      ctx.send(from, { kind: "ackLeader", epoch: m.epoch, index: lastIndex(node) });
    },
    /** Commits the leader's whole history once a quorum has it (step l.2.2). */
    ackLeader(node, m, from, ctx) {
      if (!leads(node, m.epoch)) return;
      updateMatchIndex(node, from, m.index, ctx);
      if (node.role === "broadcasting") {
        if (from !== node.id)
          ctx.send(from, { kind: "commit", epoch: node.current, index: node.delivered, valueBytes: 0 });
        return;
      }
      node.answers = including(node.answers, from);
      if (!ctx.rules.isSynchronised(node, ctx.settings)) return;
      node.role = "broadcasting";
      node.leader = node.id;
      commit(node, lastIndex(node), ctx);
    },
    ping(node, m, from, ctx) {
      if (rejectIfStale(node, m.epoch, from, ctx)) return;
      const synchronised = node.current === m.epoch;
      switchLeader(node, from, synchronised ? "following" : "looking", ctx);
      node.requestedMissing = false;
      if (!synchronised || m.last > lastIndex(node)) requestMissing(node, from, ctx);
      if (!synchronised) return;
      node.held = Math.max(node.held, m.held);
      deliver(node, Math.min(m.delivered, lastIndex(node)), ctx);
      ctx.barrier(); // Acknowledge only transactions that are durable.
      ctx.send(from, { kind: "ack", epoch: m.epoch, index: lastIndex(node) });
    },
    refused(node, m, _from, ctx) {
      node.highest = Math.max(node.highest, m.promised);
      if (m.promised > node.promised && isEstablished(node)) switchLeader(node, -1, "looking", ctx);
    },
    forward(node, m, from, ctx) {
      if (node.role !== "broadcasting") return;
      const operations = operationsOf(m.operation);
      noteOrigin(node, operations, from);
      if (ctx.settings.batchAt === "contact") propose(node, operations, ctx);
      else for (const operation of operations) batcher.add(node, operation, ctx);
    },
    sync(node, m, from, ctx) {
      if (node.role === "broadcasting") queueSyncRead(node, m.operation, from, ctx);
    },
    synced(node, { operation, index }, _from, ctx) {
      node.awaiting.push({ operation, origin: node.id, index });
      serveWaitingReads(node, ctx);
    },
    confirm(node, m, from, ctx) {
      if (rejectIfStale(node, m.epoch, from, ctx) || m.epoch !== node.promised) return;
      ctx.send(from, { kind: "confirmed", epoch: m.epoch, round: m.round });
    },
    confirmed(node, m, from, ctx) {
      if (!leads(node, m.epoch) || m.round !== node.round || node.confirming.length === 0) return;
      node.confirmations = including(node.confirmations, from);
      maybeFinishRound(node, ctx);
    },
    closed(node, _m, from, ctx) {
      if (node.role === "following" && node.leader === from) loseLeader(node, ctx);
    },
  },
  closed: { kind: "closed" },
  bytes: messageBytes,
  recordBytes,
  leads: isEstablished,
  describe(node) {
    const epochs = Array.from({ length: node.log.length }, (_, i) => epochAt(node, node.log.first + i));
    return `${node.role}, promised ${node.promised}, current ${node.current}, history ${epochs.join(" ") || "empty"}, delivered ${node.delivered}`;
  },
  always: {
    oneLeaderPerEpoch: (nodes, changed) => everyPair(nodes, changed, notLeadersOfSameEpoch),
    sameDelivered: (nodes, changed) => everyPair(nodes, changed, sameDelivered),
    leaderHasDelivered,
  },
  revision,
  sometimes: {
    someoneBroadcasts: (nodes) => nodes.some((node) => node.role === "broadcasting"),
    somethingDelivered: (nodes) => nodes.some((node) => node.delivered > 1),
    leaderChanged: (nodes) =>
      nodes.some((node) => node.delivered > 0 && node.role === "broadcasting" && node.current > 1),
    historyAdopted: (nodes) => nodes.some((node) => node.adoptions > 0),
    historyTruncated: (nodes) => nodes.some((node) => node.truncations > 0),
  },
  counts: ({ timesLed }) => ({ timesLed }),
  measures: leaderMeasures,
  outcome: (nodes, end) => ({
    leader: leaderIn(
      nodes,
      end,
      (node) => node.role === "broadcasting",
      (node) => node.current,
    ),
    epoch: greatestIn(nodes, end, (node) => node.current),
    delivered: greatestIn(nodes, end, (node) => node.delivered),
  }),
};
