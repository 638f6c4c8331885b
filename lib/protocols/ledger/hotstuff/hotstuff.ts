/**
 * Chained HotStuff with a 2-chain or 3-chain commit rule. Leaders rotate every view, and each quorum
 * certificate (QC) advances several blocks by one phase.
 *
 * Source      Yin, Malkhi, Reiter, Golan Gueta, Abraham, "HotStuff: BFT Consensus with Linearity and
 *             Responsiveness", PODC 2019, §5; for the 2-chain rule, Gelashvili et al., "Jolteon and Ditto",
 *             FC 2022
 * Promises    With at most f Byzantine nodes out of 3f + 1, no two correct nodes commit different blocks at
 *             the same height. Operations are linearizable.
 * Assumes     Signatures cannot be forged. Messages may be lost, duplicated, or reordered.
 * Leaves out  Threshold signatures, membership changes, and the size of state snapshots.
 *
 * View changes follow DiemBFT. A node that times out broadcasts a timeout message, and a quorum of them forms
 * a timeout certificate (TC) that starts the next view. Leaders stop proposing once all transactions are
 * committed everywhere.
 *
 * A Byzantine node equivocates, extends stale branches, or stays silent. It also votes for every block and
 * withholds certificates.
 *
 * Votes go to the next leader, so one crashed node causes two failed views per rotation. With four nodes,
 * three consecutive views then never succeed, and `chain: 3` commits nothing until the node recovers.
 */
import { StateMachine } from "../../../semantics/state-machine.ts";
import { counted, observed } from "../../../simulation/custom-metrics.ts";
import type { NodeId, Operation, Protocol } from "../../../simulation/protocol.ts";
import { type Certificate, Certificates, isSigned, signed, type Vote } from "../../parts/certificates.ts";
import { bftDefaults, byzantineQuorum, chargeSignatures, Ledger } from "../ledger.ts";
import { blockOn, pathTo, prune, store } from "./blocks.ts";
import { equivocate, randomCertificate } from "./byzantine.ts";
import {
  type Block,
  type Ctx,
  type Disk,
  GENESIS,
  type HotStuffRecord,
  type HotStuffRules,
  hotStuffRules,
  isTimeoutCertificate,
  leaderOf,
  type Message,
  messageBytes,
  parameters,
  type Ref,
  type Replica,
  recordBytes,
  type SafetyState,
  type Timeout,
  type TimeoutCertificate,
} from "./state.ts";

// Blocks.

/** Commits a block and all its ancestors. */
function commit(node: Replica, last: Ref, context: Ctx): void {
  const { path, end } = pathTo(node.blocks, last, node.done);
  if (end !== GENESIS.of) context.claim("block", end.height, end.id);
  for (const { ref } of path) {
    context.claim("block", ref.height, ref.id);
    context.ended("blockTime", ref.id);
  }
  if (path.length === 0 || end !== node.done) return;
  for (const { ref, writes } of path) {
    node.done = ref;
    node.counts.blocks++;
    node.ledger.commit(writes, (context.settings.chain + 1) * context.settings.blockLimit, context);
  }
  // A Byzantine node keeps old branches so that it can try to revive them.
  const kept = context.isByzantine ? 9 : 0;
  prune(node.blocks, node.done, kept);
  node.certificates.forget(({ height }) => height <= node.done.height - kept);
  if (node.ledger.waiting.size === 0) context.clearTimer("view");
}

/** Applies the locking and commit rules to a newly certified block and its ancestors. */
function applyChainRules(node: Replica, last: Ref, from: NodeId, context: Ctx): void {
  const { chain } = context.settings;
  const refs = [last];
  while (refs.length < chain) {
    const at = refs[refs.length - 1];
    const block = node.blocks.get(at);
    if (block === undefined) {
      if (at.height > node.done.height) requestSync(node, from, [], context);
      return;
    }
    refs.push(block.parent.of);
  }
  node.locked = Math.max(node.locked, refs[chain - 2].view);
  const first = refs[chain - 1];
  if (context.rules.commits(first, last, chain)) commit(node, first, context);
}

function handleCertificate(node: Replica, seen: Certificate<Ref>, from: NodeId, context: Ctx): void {
  if (seen.of.view > node.best.of.view) node.best = seen;
  applyChainRules(node, seen.of, from, context);
  enterView(node, seen.of.view + 1, null, context);
}

/** Requests missing blocks or transactions from another node, at most once per view. */
function requestSync(node: Replica, from: NodeId, missing: readonly Operation[], context: Ctx): void {
  if (node.asked === node.view || from === context.self) return;
  node.asked = node.view;
  context.send(from, { kind: "ask", done: node.done.height, missing });
}

/**
 * Sends blocks and certificates to a lagging node. Also sends a snapshot if that node's committed height,
 * `done`, is below this node's.
 */
function sendSync(node: Replica, to: NodeId, done: number, context: Ctx): void {
  const machine = done < node.done.height ? node.ledger.machine.copy() : null;
  const { best, proof } = node;
  context.send(to, {
    kind: "state",
    done: node.done,
    machine,
    blocks: [...node.blocks.values()],
    best,
    proof,
  });
}

/** Persists the node's safety state and new blocks. Later sends wait until the record is durable. */
function save(node: Replica, context: Ctx): void {
  const { view, voted, locked, best, proof, done, unsaved, adopted } = node;
  const record: HotStuffRecord = { view, voted, locked, best, proof, done, blocks: unsaved, adopted };
  context.persist(record);
  node.unsaved = [];
  node.adopted = null;
}

/**
 * Stores an uncommitted block. `hasPayload` is true if the block carries whole transactions rather than their
 * digests.
 */
function storeBlock(node: Replica, block: Block, hasPayload: boolean, context: Ctx): void {
  if (node.blocks.has(block.ref)) return;
  node.blocks.set(block.ref, block);
  node.unsaved.push(block);
  if (hasPayload) addToMempool(node, block.writes, context);
}

// Views.

function resetViewTimer(node: Replica, context: Ctx): void {
  if (node.ledger.waiting.size > 0) context.setTimer("view", context.settings.viewTimeout, "adaptive");
}

/** Adds transactions to the mempool, and starts the view timer if the mempool was empty. */
function addToMempool(node: Replica, operations: readonly Operation[], context: Ctx): void {
  const wasIdle = node.ledger.waiting.size === 0;
  for (const operation of operations) node.ledger.addFromPeer(operation);
  if (wasIdle) resetViewTimer(node, context);
}

function enterView(node: Replica, view: number, proof: TimeoutCertificate | null, context: Ctx): void {
  if (view <= node.view) return;
  node.counts.views++;
  if (proof !== null) node.counts.lost++;
  node.view = view;
  node.proof = proof;
  for (const old of node.timeouts.keys()) if (old < view - 1) node.timeouts.delete(old);
  resetViewTimer(node, context);
  if (leaderOf(view, context.nodes) !== context.self) return;
  const { blockInterval } = context.settings;
  node.isReady = blockInterval === 0;
  if (!node.isReady) context.setTimer("propose", blockInterval);
}

/** Proposes a block if this node leads the view and there are transactions left to commit. */
function propose(node: Replica, context: Ctx): void {
  const { view, best, done } = node;
  if (!node.isReady || leaderOf(view, context.nodes) !== context.self || view <= node.proposed) return;
  if (best.of !== done && !node.blocks.has(best.of)) return;
  const block = blockOn(node, best, context);
  // Propose empty blocks only until the last nonempty block is committed everywhere.
  if (block.writes.length === 0 && block.ref.height > block.ref.full + context.settings.chain) return;
  node.proposed = view;
  if (context.isByzantine) {
    equivocate(node, context);
    return;
  }
  chargeSignatures(context, 1);
  // Measure the commit time of nonempty blocks only. Trailing empty blocks stay uncommitted until new
  // transactions arrive.
  if (block.writes.length > 0) context.began("blockTime", block.ref.id);
  context.broadcast({ kind: "propose", block });
  context.send(context.self, { kind: "propose", block });
}

/** Votes for the pending proposal once its parent and its transactions are available. */
function vote(node: Replica, context: Ctx): void {
  const { held } = node;
  if (held === null) return;
  const { block, from } = held;
  const { ref, parent, writes } = block;
  if (parent.of !== node.done && parent.of.height > node.done.height && !node.blocks.has(parent.of)) {
    requestSync(node, from, [], context);
    return;
  }
  const missing = context.settings.spread === "leader" ? [] : node.ledger.missing(writes);
  if (missing.length > 0) {
    requestSync(node, from, missing, context);
    return;
  }
  node.held = null;
  if (
    !context.isByzantine &&
    (ref.view < node.view || !context.rules.mayVote(node, block, context.settings.chain))
  )
    return;
  node.voted = Math.max(node.voted, ref.view);
  save(node, context);
  chargeSignatures(context, 1);
  const next = leaderOf(ref.view + 1, context.nodes);
  context.send(next, { kind: "vote", vote: node.certificates.sign(ref, context) });
}

/**
 * Returns whether a block is well formed and carries a quorum certificate or a timeout certificate for the
 * previous view.
 */
function isValid({ ref, parent, proof }: Block, node: Replica, context: Ctx): boolean {
  if (ref.height !== parent.of.height + 1 || ref.view <= parent.of.view) return false;
  if (parent.of !== GENESIS.of && !node.certificates.holds(parent)) return false;
  return parent.of.view === ref.view - 1 || isTimeoutCertificate(proof, ref.view - 1, context.nodes);
}

function verifySignatures(node: Replica, from: NodeId, signatures: number, context: Ctx): void {
  if (from === context.self) return;
  chargeSignatures(context, 0, signatures);
  node.counts.checked += signatures;
}

function onPropose(node: Replica, block: Block, from: NodeId, context: Ctx): void {
  const { ref, parent, proof } = block;
  if (from !== leaderOf(ref.view, context.nodes) || !isValid(block, node, context)) return;
  const checked = 1 + parent.votes.length + (proof?.length ?? 0);
  verifySignatures(node, from, checked, context);
  storeBlock(node, block, context.settings.spread === "leader", context);
  handleCertificate(node, parent, from, context);
  enterView(node, ref.view, proof, context);
  if (node.best.of === ref) applyChainRules(node, ref, from, context);
  if (node.held === null || node.held.block.ref.view < ref.view || context.isByzantine)
    node.held = { block, from };
  vote(node, context);
  propose(node, context);
}

function onTimeoutMessage(
  node: Replica,
  { vote: seen, proof, done, pending }: Extract<Message, { kind: "late" }>,
  from: NodeId,
  context: Ctx,
): void {
  const { view, best } = seen.of;
  if (!isSigned(seen) || (best.of !== GENESIS.of && !node.certificates.holds(best))) return;
  chargeSignatures(context, 0, 1 + (best.of.view > node.best.of.view ? best.votes.length : 0));
  handleCertificate(node, best, from, context);
  if (isTimeoutCertificate(proof, view - 1, context.nodes)) enterView(node, view, proof, context);
  if (view < node.view && !context.isByzantine) sendSync(node, from, done, context);
  if (view >= node.view - 1) {
    const late = node.timeouts.get(view) ?? new Map<NodeId, Vote<Timeout>>();
    node.timeouts.set(view, late.set(seen.by, seen));
    if (late.size >= byzantineQuorum(context.nodes)) enterView(node, view + 1, [...late.values()], context);
  }
  const missing = node.ledger.missing(pending);
  if (missing.length > 0) context.send(from, { kind: "ask", done: node.done.height, missing });
  onTransactions(node, [], context);
}

function onViewTimeout(node: Replica, context: Ctx): void {
  const { view, ledger } = node;
  if (ledger.waiting.size === 0) return;
  node.voted = Math.max(node.voted, view);
  save(node, context);
  chargeSignatures(context, 1);
  const of: Timeout = { view, best: context.isByzantine ? randomCertificate(node, context) : node.best };
  const late = {
    kind: "late",
    vote: signed(of, context),
    proof: node.proof,
    done: node.done.height,
    // List the pending transactions so that other nodes fetch them. A node with an empty mempool runs no view
    // timer, so it would never join the view change.
    pending: ledger.own,
  } as const;
  context.broadcast(late);
  context.send(context.self, late);
  resetViewTimer(node, context);
}

function onTransactions(node: Replica, operations: readonly Operation[], context: Ctx): void {
  addToMempool(node, operations, context);
  vote(node, context);
  propose(node, context);
}

/** Broadcasts the transactions that local clients have submitted. */
function broadcastTransactions(node: Replica, context: Ctx): void {
  if (node.unsent.length === 0) return;
  context.broadcast({ kind: "transactions", operations: node.unsent });
  node.unsent = [];
}

const INITIAL_STATE: SafetyState = {
  view: 1,
  voted: 0,
  locked: 0,
  best: GENESIS,
  proof: null,
  done: GENESIS.of,
};

function boot({ nodes, rules }: Ctx, disk: Disk | null): Replica {
  const ledger = new Ledger();
  if (disk !== null) ledger.machine = disk.machine.copy();
  const { view, voted, locked, best, proof } = disk?.last ?? INITIAL_STATE;
  return {
    ledger,
    view,
    voted,
    locked,
    best,
    blocks: new Map(disk?.blocks),
    timeouts: new Map(),
    proof,
    certificates: new Certificates<Ref>(byzantineQuorum(nodes), rules.voterOf),
    done: disk?.done ?? GENESIS.of,
    proposed: disk === null ? 0 : view,
    asked: 0,
    isReady: true,
    made: disk === null ? 0 : 2 ** 20 * view,
    unsent: [],
    held: null,
    unsaved: [],
    adopted: null,
    counts: { views: 0, lost: 0, blocks: 0, checked: 0 },
  };
}

const maxCommittedHeight = (nodes: readonly Replica[]): number =>
  Math.max(0, ...nodes.map(({ done }) => done.height));

/**
 * Chained HotStuff, a Byzantine fault-tolerant (BFT) consensus protocol with rotating leaders. It tolerates f
 * Byzantine nodes out of 3f + 1.
 *
 * @example hotstuff({ network: network.lan({ nodes: 4, rtt: ms(1) }), chain: 2 }).settings.viewTimeout; // => 0.1
 */
export const hotstuff: Protocol<typeof parameters, Replica, Message, Disk, HotStuffRules> = {
  name: "hotstuff",
  title: "HotStuff: Byzantine fault-tolerant consensus with rotating leaders",
  source: "Yin et al., HotStuff, PODC 2019; Gelashvili et al., Jolteon and Ditto, FC 2022",
  promises:
    "with at most f Byzantine nodes out of 3f + 1, correct nodes commit the same blocks; operations are linearizable",
  assumes: "signatures cannot be forged; messages may be lost, duplicated, or reordered",
  leavesOut:
    "threshold signatures; membership changes; the size of state snapshots; a random leader order (leaders rotate by node number, so results with crashed nodes depend on which ones crash; try several sets, because the 3-chain rule needs enough consecutive live leaders to commit at all); the costs of a deployed chain (the defaults describe a LAN)",
  roleNames: { node: "replica", "entry node": "replica", "other node": "replica", "to vote": "next leader" },
  parameters,
  nodeLimit: "fleetNodes",
  ...bftDefaults,
  sentAfterExecution: [],
  rules: hotStuffRules,
  derive: (settings, { longestRtt }) => ({
    ...settings,
    viewTimeout: settings.viewTimeout || Math.max(0.1, 10 * longestRtt),
  }),
  durable: {
    empty: () => ({
      last: INITIAL_STATE,
      machine: new StateMachine(),
      blocks: new Map(),
      done: GENESIS.of,
    }),
    store: (disk, record) => store(disk, record as HotStuffRecord),
  },
  boot,
  request(node, operation, context) {
    const wasIdle = node.ledger.waiting.size === 0;
    if (!node.ledger.ask(operation, context)) return;
    node.unsent.push(operation);
    if (context.settings.batchDelay === 0) broadcastTransactions(node, context);
    else if (node.unsent.length === 1) context.setTimer("passOn", context.settings.batchDelay);
    if (wasIdle) resetViewTimer(node, context);
    propose(node, context);
  },
  timers: {
    view: onViewTimeout,
    passOn: broadcastTransactions,
    propose(node, context) {
      node.isReady = true;
      propose(node, context);
    },
  },
  messages: {
    transactions: (node, { operations }, _from, context) => onTransactions(node, operations, context),
    propose: (node, { block }, from, context) => onPropose(node, block, from, context),
    vote(node, { vote }, from, context) {
      if (node.certificates.has(vote.of)) return;
      verifySignatures(node, from, 1, context);
      const certificate = node.certificates.add(vote);
      if (certificate === null) return;
      handleCertificate(node, certificate, from, context);
      // A Byzantine leader proposes again on every branch that gets certified.
      if (context.isByzantine) node.proposed = 0;
      propose(node, context);
    },
    late: onTimeoutMessage,
    ask(node, { done, missing }, from, context) {
      if (context.isByzantine) return;
      if (missing.length > 0) context.send(from, { kind: "transactions", operations: missing });
      else sendSync(node, from, done, context);
    },
    state(node, { done, machine, blocks, best, proof }, from, context) {
      if (machine !== null && done.height > node.done.height) {
        node.done = done;
        node.adopted = { done, machine };
        node.unsaved = node.unsaved.filter(({ ref }) => ref.height > done.height);
        node.ledger.adopt(machine, context);
        prune(node.blocks, done);
      }
      for (const block of blocks) storeBlock(node, block, true, context);
      if (best.of === GENESIS.of || node.certificates.holds(best))
        handleCertificate(node, best, from, context);
      const view = proof?.[0]?.of.view ?? 0;
      if (isTimeoutCertificate(proof, view, context.nodes)) enterView(node, view + 1, proof, context);
      applyChainRules(node, node.best.of, from, context);
      vote(node, context);
      propose(node, context);
    },
  },
  bytes: messageBytes,
  nagle: ({ noDelay }) => (noDelay ? [] : ["transactions"]),
  recordBytes: (record) => recordBytes(record as HotStuffRecord),
  rotatesLeader: true,
  leads: ({ view, proposed }) => proposed === view,
  always: {},
  sometimes: {
    committed: (nodes) => nodes.some(({ counts }) => counts.blocks > 1),
    viewLost: (nodes) => nodes.some(({ counts }) => counts.lost > 0),
  },
  recoveryConditions: {
    blocksGoOn: (atFault) => {
      const before = maxCommittedHeight(atFault);
      return (nodes) => maxCommittedHeight(nodes) > before + 3;
    },
  },
  describe: ({ view, voted, locked, done }) =>
    `view ${view}, voted in ${voted}, locked on ${locked}, ${done.height} blocks committed`,
  counts: ({ counts }) => ({ ...counts }),
  measures: {
    blockTime: observed({
      title: "time to commit a block",
      better: "lower",
      meaning: "time from the first proposal of a nonempty block until the first node commits it",
    }),
    lostViewShare: {
      dimension: "one",
      title: "failed views",
      better: "lower",
      meaning: "fraction of views that ended because a quorum timed out",
      of: counted.part("lost", "views"),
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
