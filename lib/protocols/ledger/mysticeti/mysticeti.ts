/**
 * Mysticeti: BFT consensus on an uncertified DAG. Each node sends one block per round, and later blocks act
 * as votes. A leader's block commits in three message delays.
 *
 * Source      Babel et al., "Mysticeti: Reaching the Limits of Latency with Uncertified DAGs", arXiv
 *             2310.14821, 2023 (Mysticeti-C). Leader count and round pacing follow asonnino/mysticeti and
 *             Sui.
 * Promises    With at most f Byzantine nodes out of 3f + 1, all correct nodes decide each slot the same way.
 *             Operations are linearizable.
 * Assumes     Signatures cannot be forged. Messages may be lost, duplicated, or reordered.
 * Leaves out  The fast path for owned objects, leader reputation, membership changes, and the size and
 *             verification of state snapshots.
 *
 * Rounds advance even without transactions. An unresponsive leader delays each of its rounds by
 * `leaderTimeout`. A killed leader causes no delay, because its connections close.
 *
 * A Byzantine node sends conflicting blocks, or none, to different nodes, and ignores requests for blocks.
 */

import { DomainError } from "../../../core/errors.ts";
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import { counted, observed } from "../../../simulation/custom-metrics.ts";
import type { NodeId, Protocol } from "../../../simulation/protocol.ts";
import { blockDemand } from "../block-use.ts";
import { bftDefaults, chargeSignatures, Ledger } from "../ledger.ts";
import { equivocate } from "./byzantine.ts";
import { type Block, type MysticetiRules, mysticetiRules, type Ref } from "./graph.ts";
import {
  type Ctx,
  type Disk,
  emptyDisk,
  type Message,
  type MysticetiRecord,
  messageBytes,
  newBlock,
  parameters,
  type Replica,
  recordBytes,
  type Snapshot,
  store,
} from "./state.ts";

// Proposing.

/**
 * Returns whether this node is still waiting for a leader's block in the highest round that has a quorum. If
 * so, starts the leader timer.
 */
function awaitsLeader(node: Replica, context: Ctx): boolean {
  const { graph } = node;
  const { top } = graph;
  if (top <= node.timedOutRound) return false;
  for (let slot = 0; slot < graph.group.leaders; slot++) {
    const leader = graph.leaderOf(top, slot);
    if (leader === context.self || graph.hasBlockOf(top, leader) || node.closed.has(leader)) continue;
    if (node.awaited !== top) context.setTimer("leader", context.settings.leaderTimeout);
    node.awaited = top;
    return true;
  }
  return false;
}

/** Requeues the transactions of this node's blocks that were garbage-collected without being ordered. */
function requeueDropped({ own, graph, ledger, unsent }: Replica): void {
  while (own.length > 0 && own[0].ref.round <= graph.floor)
    for (const operation of (own.shift() as Block).operations)
      if (ledger.waiting.has(operation.id)) unsent.push(operation);
}

/**
 * Returns the minimum interval between this node's blocks.
 *
 * When links are slow, the interval is lengthened so that `depth` rounds take longer than a block's transfer.
 * Otherwise, a block would be garbage-collected before it arrives, and its transactions would be resent
 * forever.
 */
function minBlockInterval(context: Ctx): number {
  const { roundDelay, depth } = context.settings;
  if (roundDelay === 0) return 0;
  const kept = depth * roundDelay;
  return roundDelay * (adaptiveTimeout(kept, context) / kept);
}

/**
 * Proposes a block once three conditions hold: the round has blocks from a quorum, the wait for its leaders
 * is over, and this node's previous block is durable.
 */
function propose(node: Replica, context: Ctx): void {
  const { graph, last } = node;
  if (last !== null && (graph.top < last.ref.round || graph.lacks(last.ref))) return;
  if (awaitsLeader(node, context) || !node.roundDelayElapsed) return;
  const { blockLimit } = context.settings;
  const roundDelay = minBlockInterval(context);
  requeueDropped(node);
  const block = newBlock(graph, graph.parents(), node.unsent.splice(0, blockLimit), context);
  node.last = block;
  node.roundDelayElapsed = roundDelay === 0;
  if (!node.roundDelayElapsed) context.setTimer("round", roundDelay);
  if (block.operations.length > 0) {
    node.own.push(block);
    context.began("blockTime", block.ref.id);
  }
  chargeSignatures(context, 1);
  const record: MysticetiRecord = { adopted: node.adopted, blocks: node.unsaved, own: block };
  context.persist(record);
  node.adopted = null;
  node.unsaved = [];
  if (context.isByzantine) equivocate(graph, block, context);
  else {
    context.broadcast({ kind: "block", block });
    context.send(context.self, { kind: "block", block });
  }
}

// Receiving.

function commit(node: Replica, context: Ctx): void {
  const { counts, ledger } = node;
  for (const { slot, leader, blocks } of node.graph.commit()) {
    context.claim("slot", slot, leader?.id ?? -1);
    counts.leaders++;
    if (leader === null) counts.skipped++;
    counts.blocks += blocks.length;
    for (const { ref, operations } of blocks) {
      if (operations.length > 0) context.ended("blockTime", ref.id);
      ledger.execute(operations, context);
    }
  }
}

function requestBlocks({ graph }: Replica, missing: readonly Ref[], to: NodeId, context: Ctx): void {
  if (missing.length > 0) context.send(to, { kind: "ask", missing, top: graph.top, next: graph.next });
}

/** Half a round trip, as a fraction of the default `resendDelay`. */
const ONE_WAY = 0.05;

/**
 * Returns whether a missing parent block may simply be delayed. On slow links, a block can arrive while its
 * parent is still in the send queue of the parent's author.
 */
const mayBeInTransit = (context: Ctx): boolean =>
  context.transferDelay(context.settings.resendDelay) > ONE_WAY * context.settings.resendDelay;

/** Buffers a block whose parents are missing, and requests the parents from the sender. */
function awaitParents(node: Replica, block: Block, from: NodeId, context: Ctx): void {
  const { graph, waiting, asked } = node;
  const lacked = block.parents.filter((parent) => graph.lacks(parent));
  waiting.set(lacked[0], (waiting.get(lacked[0]) ?? new Set<Block>()).add(block));
  if (from === context.self || mayBeInTransit(context)) return;
  const missing = lacked.filter((parent) => !asked.has(parent));
  for (const parent of missing) asked.add(parent);
  requestBlocks(node, missing, from, context);
}

/** Adds blocks to the DAG, along with any buffered blocks that were waiting for them. */
function accept(node: Replica, blocks: Block[], from: NodeId, context: Ctx): void {
  const { graph, waiting } = node;
  for (const block of blocks) {
    const { ref } = block;
    if (!graph.lacks(ref)) continue;
    if (graph.lacksParentOf(block)) {
      awaitParents(node, block, from, context);
      continue;
    }
    node.unsaved.push(block);
    if (graph.add(block)) commit(node, context);
    if (waiting.size === 0) continue;
    for (const [lacked, children] of waiting)
      if (lacked === ref || lacked.round <= graph.floor) {
        waiting.delete(lacked);
        blocks.push(...children);
      }
  }
  propose(node, context);
}

function receive(node: Replica, blocks: readonly Block[], from: NodeId, context: Ctx): void {
  if (node.closed.size > 0) node.closed.delete(from);
  const fresh = blocks.filter(({ ref }) => node.graph.lacks(ref));
  if (from !== context.self) {
    chargeSignatures(context, 0, fresh.length);
    node.counts.checked += fresh.length;
  }
  accept(node, fresh, from, context);
}

// Catching up.

/** Sends the requested blocks, or a snapshot if some of them have been garbage-collected. */
function sendBlocks(node: Replica, asked: Extract<Message, { kind: "ask" }>, to: NodeId, context: Ctx): void {
  const { graph, ledger } = node;
  const { missing, top, next } = asked;
  if (context.isByzantine) return;
  if (next < graph.next && (top < graph.floor || missing.some(({ round }) => round <= graph.floor))) {
    context.send(to, { kind: "state", snapshot: { graph: graph.copy(), machine: ledger.machine.copy() } });
    return;
  }
  const last = Math.max(...missing.map(({ round }) => round));
  const between = last > top + 2 ? graph.after(top).filter(({ ref }) => ref.round < last) : [];
  const blocks = [...between, ...missing.flatMap((ref) => graph.block(ref) ?? [])];
  if (blocks.length > 0) context.send(to, { kind: "blocks", blocks });
}

/** Installs a snapshot from a node that is ahead, and then re-adds the blocks that only this node has. */
function installSnapshot(node: Replica, snapshot: Snapshot, context: Ctx): void {
  if (snapshot.graph.next <= node.graph.next) return;
  const known = [...node.graph.after(0), ...[...node.waiting.values()].flatMap((blocks) => [...blocks])];
  node.graph = snapshot.graph.copy();
  node.ledger.adopt(snapshot.machine, context);
  node.adopted = snapshot;
  node.unsaved = [];
  node.waiting.clear();
  accept(node, known, context.self, context);
}

/** Requests overdue blocks from a random node. Announces this node's latest block if rounds have stalled. */
function resend(node: Replica, context: Ctx): void {
  const { self, nodes, random, settings } = context;
  context.setTimer("resend", settings.resendDelay, "adaptive");
  const missing = [...node.waiting.keys()];
  const overdue = missing.filter((ref) => node.asked.has(ref));
  if (overdue.length > 0)
    requestBlocks(node, overdue, (self + 1 + random.integer(nodes - 1)) % nodes, context);
  node.asked.clear();
  for (const ref of missing) node.asked.add(ref);
  const { last, graph } = node;
  // A node adds its own block to the DAG only once the block is durable.
  if (last !== null && last === node.before && !graph.lacks(last.ref))
    context.broadcast({ kind: "latest", ref: last.ref });
  node.before = last;
}

/** Returns whether a block has arrived but is waiting for its parents. */
const isWaiting = ({ waiting }: Replica, ref: Ref): boolean =>
  [...waiting.values()].some((blocks) => [...blocks].some((block) => block.ref === ref));

function boot(context: Ctx, disk: Disk | null): Replica {
  const { settings, nodes, rules } = context;
  const { graph, machine, last } = disk ?? emptyDisk(settings, nodes, rules);
  const ledger = new Ledger();
  ledger.machine = machine.copy();
  context.setTimer("round", settings.roundDelay);
  context.setTimer("resend", settings.resendDelay, "adaptive");
  return {
    ledger,
    graph: graph.copy(),
    last,
    before: last,
    own: [],
    unsent: [],
    adopted: null,
    unsaved: [],
    waiting: new Map(),
    asked: new Set(),
    closed: new Set(),
    roundDelayElapsed: false,
    awaited: 0,
    timedOutRound: 0,
    counts: { blocks: 0, leaders: 0, skipped: 0, checked: 0 },
  };
}

const maxNextSlot = (nodes: readonly Replica[]): number =>
  Math.max(0, ...nodes.map(({ graph }) => graph.next));

/**
 * Mysticeti, a Byzantine fault-tolerant (BFT) consensus protocol on an uncertified DAG. Every node proposes
 * blocks, and references between blocks replace explicit votes. It tolerates f Byzantine nodes out of 3f + 1.
 *
 * @example mysticeti({ network: network.lan({ nodes: 4, rtt: ms(1) }), leaders: 1 }).settings.roundDelay; // => 0.05
 */
export const mysticeti: Protocol<typeof parameters, Replica, Message, Disk, MysticetiRules> = {
  name: "mysticeti",
  title: "Mysticeti: Byzantine fault-tolerant consensus on an uncertified DAG",
  source: "Babel et al., Mysticeti, arXiv 2310.14821, 2023 (Mysticeti-C)",
  promises:
    "with at most f Byzantine nodes out of 3f + 1, correct nodes decide each slot the same way; operations are linearizable",
  assumes: "signatures cannot be forged; messages may be lost, duplicated, or reordered",
  leavesOut: "the fast path; leader reputation; membership changes; the size of state snapshots",
  parameters,
  nodeLimit: "groupNodes",
  ...bftDefaults,
  walkLength: 1000,
  rules: mysticetiRules,
  demands: ({ blockLimit, roundDelay }, { rates }) => blockDemand(Math.max(...rates), blockLimit, roundDelay),
  check({ leaders }, nodes) {
    if (leaders > nodes)
      throw new DomainError(`mysticeti: leaders must be <= nodes (${nodes}), got ${leaders}`);
  },
  derive: (settings, { longestRtt }) => ({
    ...settings,
    resendDelay: settings.resendDelay || Math.max(0.1, 2 * settings.roundDelay, 10 * longestRtt),
  }),
  durable: { empty: emptyDisk, store: (disk, record) => store(disk, record as MysticetiRecord) },
  boot,
  request({ ledger, unsent }, operation, context) {
    const isKnown = ledger.has(operation);
    if (ledger.ask(operation, context) && !isKnown) unsent.push(operation);
  },
  timers: {
    round(node, context) {
      node.roundDelayElapsed = true;
      propose(node, context);
    },
    leader(node, context) {
      node.timedOutRound = node.awaited;
      propose(node, context);
    },
    resend,
  },
  messages: {
    block: (node, { block }, from, context) => receive(node, [block], from, context),
    blocks: (node, { blocks }, from, context) => receive(node, blocks, from, context),
    latest(node, { ref }, from, context) {
      node.closed.delete(from);
      if (node.graph.lacks(ref) && !isWaiting(node, ref)) requestBlocks(node, [ref], from, context);
    },
    ask: sendBlocks,
    state: (node, { snapshot }, _from, context) => installSnapshot(node, snapshot, context),
    closed(node, _message, from, context) {
      node.closed.add(from);
      propose(node, context);
    },
  },
  closed: { kind: "closed" },
  stay: ({ roundDelay }) => 5 * roundDelay,
  bytes: messageBytes,
  recordBytes: (record) => recordBytes(record as MysticetiRecord),
  always: {},
  sometimes: {
    ordered: (nodes) => nodes.some(({ counts }) => counts.blocks > 4),
    leaderSkipped: (nodes) => nodes.some(({ counts }) => counts.skipped > 0),
  },
  recoveryConditions: {
    ordersOn: (atFault) => {
      const later = maxNextSlot(atFault) + 3 * (atFault[0]?.graph.group.leaders ?? 1);
      return (nodes) => maxNextSlot(nodes) > later;
    },
  },
  describe: ({ graph, last }) =>
    `last block in round ${last?.ref.round ?? 0}, first open slot in round ${Math.floor(graph.next / graph.group.leaders)}`,
  counts: ({ counts }) => ({ ...counts }),
  measures: {
    blockTime: observed({
      title: "time to commit a block",
      better: "lower",
      meaning: "time from the first proposal of a nonempty block until the first node commits it",
    }),
    skippedLeaderShare: {
      dimension: "one",
      title: "skipped leaders",
      better: "lower",
      meaning: "fraction of leader slots that were skipped",
      of: counted.part("skipped", "leaders"),
    },
    signaturesPerBlock: {
      dimension: "one",
      title: "signatures verified per block",
      better: "lower",
      meaning: "number of signatures that a node verifies per committed block",
      of: counted.per("checked", "blocks"),
    },
  },
};
