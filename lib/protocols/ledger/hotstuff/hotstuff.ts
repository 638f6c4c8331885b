/**
 * Chained HotStuff with 2 or 3 views in a row: leaders take turns, and each certificate is a phase of several blocks.
 *
 * Source      Yin, Malkhi, Reiter, Golan Gueta, Abraham, "HotStuff: BFT Consensus with Linearity and Responsiveness", PODC 2019, §5;
 *             with 2 views Gelashvili et al., "Jolteon and Ditto", FC 2022
 * Promises    with f of 3f + 1 nodes lying no two correct nodes commit different blocks at a height; operations are linearizable
 * Assumes     signatures cannot be forged; messages lost, repeated, reordered
 * Leaves out  threshold signatures, changes of the group, clients that compare the answers of f + 1 nodes, the size of a copied state
 *
 * Views change as in DiemBFT: a node that waits too long notifies all others, and a quorum of such messages begins the next view. Leaders
 * propose only while there are transactions, and until the last of them is committed everywhere. A lying node proposes two blocks, an
 * old branch or nothing, votes for everything, and hides the certificates that it has.
 *
 * A vote goes to the next leader, so a dead node costs two views of each round: of four nodes then never three in a row lead a view
 * that ends well, and `chain: 3` commits nothing until the node is back.
 */
import { StateMachine } from "../../../semantics/state-machine.ts";
import { counted, observed } from "../../../simulation/own-measures.ts";
import type { NodeId, Operation, Protocol } from "../../../simulation/protocol.ts";
import { type Certificate, Certificates, isSigned, signed, type Vote } from "../../parts/certificates.ts";
import { amongLiars, byzantineQuorum, Ledger, sign } from "../ledger.ts";
import { blockOn, pathTo, prune, store } from "./blocks.ts";
import { anyOf, deceive } from "./lies.ts";
import {
  type Block,
  type Ctx,
  type Disk,
  FIRST,
  type HotStuffRecord,
  type HotStuffRules,
  hotStuffRules,
  isProof,
  type Late,
  leaderOf,
  type Message,
  messageBytes,
  type Proof,
  parameters,
  type Ref,
  type Replica,
  recordBytes,
  type Stored,
} from "./state.ts";

// ---- blocks

/** A block is committed, and with it all before it. */
function commit(node: Replica, last: Ref, context: Ctx): void {
  const { path, end } = pathTo(node.blocks, last, node.done);
  if (end !== FIRST.of) context.claim("block", end.height, end.id);
  for (const { ref } of path) {
    context.claim("block", ref.height, ref.id);
    context.ended?.("blockTime", ref.id);
  }
  if (path.length === 0 || end !== node.done) return;
  for (const { ref, writes } of path) {
    node.done = ref;
    node.counts.blocks++;
    node.ledger.execute(writes, context);
  }
  // Old branches are what a liar tries to revive.
  const kept = context.lies ? 9 : 0;
  prune(node.blocks, node.done, kept);
  node.certificates.forget(({ height }) => height <= node.done.height - kept);
  if (node.ledger.waiting.size === 0) context.clearTimer("view");
}

/** What a certified block locks and commits, with the blocks before it. */
function settle(node: Replica, last: Ref, from: NodeId, context: Ctx): void {
  const { chain } = context.settings;
  const refs = [last];
  while (refs.length < chain) {
    const at = refs[refs.length - 1];
    const block = node.blocks.get(at);
    if (block === undefined) {
      if (at.height > node.done.height) ask(node, from, [], context);
      return;
    }
    refs.push(block.parent.of);
  }
  node.locked = Math.max(node.locked, refs[chain - 2].view);
  const first = refs[chain - 1];
  if (context.rules.commits(first, last, chain)) commit(node, first, context);
}

function learn(node: Replica, seen: Certificate<Ref>, from: NodeId, context: Ctx): void {
  if (seen.of.view > node.best.of.view) node.best = seen;
  settle(node, seen.of, from, context);
  enter(node, seen.of.view + 1, null, context);
}

/** Asks another node for what this one has missed, once in a view. */
function ask(node: Replica, from: NodeId, missing: readonly Operation[], context: Ctx): void {
  if (node.asked === node.view || from === context.self) return;
  node.asked = node.view;
  context.send(from, { kind: "ask", done: node.done.height, missing });
}

/** Sends another node what it has missed, if it has executed `done` blocks. */
function help(node: Replica, to: NodeId, done: number, context: Ctx): void {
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

/** Writes down what a crash must not undo; what is sent afterwards waits for it. */
function save(node: Replica, context: Ctx): void {
  const { view, voted, locked, best, proof, done, unsaved, adopted } = node;
  const record: HotStuffRecord = { view, voted, locked, best, proof, done, blocks: unsaved, adopted };
  context.persist(record);
  node.unsaved = [];
  node.adopted = null;
}

/** Keeps a block that may still be committed; `isWhole`: it holds the transactions, not their digests. */
function keep(node: Replica, block: Block, isWhole: boolean, context: Ctx): void {
  if (node.blocks.has(block.ref)) return;
  node.blocks.set(block.ref, block);
  node.unsaved.push(block);
  if (isWhole) take(node, block.writes, context);
}

// ---- views

function watch(node: Replica, context: Ctx): void {
  if (node.ledger.waiting.size > 0) context.setTimer("view", context.settings.viewTimeout, "adaptive");
}

/** Transactions that clients wait for: their views must end. */
function take(node: Replica, operations: readonly Operation[], context: Ctx): void {
  const wasIdle = node.ledger.waiting.size === 0;
  for (const operation of operations) node.ledger.hear(operation);
  if (wasIdle) watch(node, context);
}

function enter(node: Replica, view: number, proof: Proof | null, context: Ctx): void {
  if (view <= node.view) return;
  node.counts.views++;
  if (proof !== null) node.counts.lost++;
  node.view = view;
  node.proof = proof;
  for (const old of node.lates.keys()) if (old < view - 1) node.lates.delete(old);
  watch(node, context);
  if (leaderOf(view, context.nodes) !== context.self) return;
  const { blockInterval } = context.settings;
  node.isReady = blockInterval === 0;
  if (!node.isReady) context.setTimer("propose", blockInterval);
}

/** Proposes a block where it is this node's turn, and there is something to say. */
function propose(node: Replica, context: Ctx): void {
  const { view, best, done } = node;
  if (!node.isReady || leaderOf(view, context.nodes) !== context.self || view <= node.proposed) return;
  if (best.of !== done && !node.blocks.has(best.of)) return;
  const block = blockOn(node, best, context);
  // The last transactions are committed everywhere once a block has brought the certificates of those after them.
  if (block.writes.length === 0 && block.ref.height > block.ref.full + context.settings.chain) return;
  node.proposed = view;
  if (context.lies) {
    deceive(node, context);
    return;
  }
  sign(context, 1);
  // Empty blocks only bring certificates to those before them, and the last may wait long for their own.
  if (block.writes.length > 0) context.began?.("blockTime", block.ref.id);
  context.broadcast({ kind: "propose", block });
  context.send(context.self, { kind: "propose", block });
}

/** Votes for the block that was held back, if everything that it names is here. */
function vote(node: Replica, context: Ctx): void {
  const { held } = node;
  if (held === null) return;
  const { block, from } = held;
  const { ref, parent, writes } = block;
  if (parent.of !== node.done && parent.of.height > node.done.height && !node.blocks.has(parent.of)) {
    ask(node, from, [], context);
    return;
  }
  const missing = context.settings.spread === "leader" ? [] : node.ledger.missing(writes);
  if (missing.length > 0) {
    ask(node, from, missing, context);
    return;
  }
  node.held = null;
  if (!context.lies && (ref.view < node.view || !context.rules.mayVote(node, block, context.settings.chain)))
    return;
  node.voted = Math.max(node.voted, ref.view);
  save(node, context);
  sign(context, 1);
  const next = leaderOf(ref.view + 1, context.nodes);
  context.send(next, { kind: "vote", vote: node.certificates.sign(ref, context) });
}

/** A block needs a certificate of the view before, or the proof that a quorum gave that view up. */
function isValid({ ref, parent, proof }: Block, node: Replica, context: Ctx): boolean {
  if (ref.height !== parent.of.height + 1 || ref.view <= parent.of.view) return false;
  if (parent.of !== FIRST.of && !node.certificates.holds(parent)) return false;
  return parent.of.view === ref.view - 1 || isProof(proof, ref.view - 1, context.nodes);
}

function check(node: Replica, from: NodeId, signatures: number, context: Ctx): void {
  if (from === context.self) return;
  sign(context, 0, signatures);
  node.counts.checked += signatures;
}

function onPropose(node: Replica, block: Block, from: NodeId, context: Ctx): void {
  const { ref, parent, proof } = block;
  if (from !== leaderOf(ref.view, context.nodes) || !isValid(block, node, context)) return;
  const checked = 1 + parent.votes.length + (proof?.length ?? 0);
  check(node, from, checked, context);
  keep(node, block, context.settings.spread === "leader", context);
  learn(node, parent, from, context);
  enter(node, ref.view, proof, context);
  if (node.best.of === ref) settle(node, ref, from, context);
  if (node.held === null || node.held.block.ref.view < ref.view || context.lies) node.held = { block, from };
  vote(node, context);
  propose(node, context);
}

function onLate(
  node: Replica,
  { vote: seen, proof, done, pending }: Extract<Message, { kind: "late" }>,
  from: NodeId,
  context: Ctx,
): void {
  const { view, best } = seen.of;
  if (!isSigned(seen) || (best.of !== FIRST.of && !node.certificates.holds(best))) return;
  sign(context, 0, 1 + (best.of.view > node.best.of.view ? best.votes.length : 0));
  learn(node, best, from, context);
  if (isProof(proof, view - 1, context.nodes)) enter(node, view, proof, context);
  if (view < node.view && !context.lies) help(node, from, done, context);
  if (view >= node.view - 1) {
    const late = node.lates.get(view) ?? new Map<NodeId, Vote<Late>>();
    node.lates.set(view, late.set(seen.by, seen));
    if (late.size >= byzantineQuorum(context.nodes)) enter(node, view + 1, [...late.values()], context);
  }
  const missing = node.ledger.missing(pending);
  if (missing.length > 0) context.send(from, { kind: "ask", done: node.done.height, missing });
  hear(node, [], context);
}

function giveUp(node: Replica, context: Ctx): void {
  const { view, ledger } = node;
  if (ledger.waiting.size === 0) return;
  node.voted = Math.max(node.voted, view);
  save(node, context);
  sign(context, 1);
  const of: Late = { view, best: context.lies ? anyOf(node, context) : node.best };
  const late = {
    kind: "late",
    vote: signed(of, context),
    proof: node.proof,
    done: node.done.height,
    // A node that knows of no transaction runs no view timer.
    pending: ledger.own,
  } as const;
  context.broadcast(late);
  context.send(context.self, late);
  watch(node, context);
}

function hear(node: Replica, operations: readonly Operation[], context: Ctx): void {
  take(node, operations, context);
  vote(node, context);
  propose(node, context);
}

/** Passes on what clients have asked here. */
function passOn(node: Replica, context: Ctx): void {
  if (node.unsent.length === 0) return;
  context.broadcast({ kind: "transactions", operations: node.unsent });
  node.unsent = [];
}

const BEGIN: Stored = { view: 1, voted: 0, locked: 0, best: FIRST, proof: null, done: FIRST.of };

function boot({ nodes, rules }: Ctx, disk: Disk | null): Replica {
  const ledger = new Ledger();
  if (disk !== null) ledger.machine = disk.machine.copy();
  const { view, voted, locked, best, proof } = disk?.last ?? BEGIN;
  return {
    ledger,
    view,
    voted,
    locked,
    best,
    blocks: new Map(disk?.blocks),
    lates: new Map(),
    proof,
    certificates: new Certificates<Ref>(byzantineQuorum(nodes), rules.voterOf),
    done: disk?.done ?? FIRST.of,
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

const greatest = (nodes: readonly Replica[]): number => Math.max(0, ...nodes.map(({ done }) => done.height));

/**
 * Consensus among nodes of which some may lie, with leaders that take turns.
 * @example hotstuff({ network: network.lan({ nodes: 4, rtt: ms(1) }), chain: 2 }).settings.viewTimeout; // => 0.1
 */
export const hotstuff: Protocol<typeof parameters, Replica, Message, Disk, HotStuffRules> = {
  name: "hotstuff",
  title: "HotStuff: consensus among nodes that may lie, with leaders that take turns",
  source: "Yin et al., HotStuff, PODC 2019; Gelashvili et al., Jolteon and Ditto, FC 2022",
  promises: "with f of 3f + 1 nodes lying correct nodes commit the same blocks; operations are linearizable",
  assumes: "signatures cannot be forged; messages lost, repeated, reordered",
  leavesOut:
    "threshold signatures, changes of the group, clients that compare answers, size of a copied state",
  parameters,
  ...amongLiars,
  rules: hotStuffRules,
  derive: (settings, { longestRtt }) => ({
    ...settings,
    viewTimeout: settings.viewTimeout || Math.max(0.1, 10 * longestRtt),
  }),
  durable: {
    empty: () => ({
      last: BEGIN,
      machine: new StateMachine(),
      blocks: new Map(),
      done: FIRST.of,
    }),
    store: (disk, record) => store(disk, record as HotStuffRecord),
  },
  boot,
  request(node, operation, context) {
    const wasIdle = node.ledger.waiting.size === 0;
    if (!node.ledger.ask(operation, context)) return;
    node.unsent.push(operation);
    if (context.settings.batchDelay === 0) passOn(node, context);
    else if (node.unsent.length === 1) context.setTimer("passOn", context.settings.batchDelay);
    if (wasIdle) watch(node, context);
    propose(node, context);
  },
  timers: {
    view: giveUp,
    passOn,
    propose(node, context) {
      node.isReady = true;
      propose(node, context);
    },
  },
  messages: {
    transactions: (node, { operations }, _from, context) => hear(node, operations, context),
    propose: (node, { block }, from, context) => onPropose(node, block, from, context),
    vote(node, { vote }, from, context) {
      if (node.certificates.has(vote.of)) return;
      check(node, from, 1, context);
      const certificate = node.certificates.add(vote);
      if (certificate === null) return;
      learn(node, certificate, from, context);
      // A liar leads on every branch that it can.
      if (context.lies) node.proposed = 0;
      propose(node, context);
    },
    late: onLate,
    ask(node, { done, missing }, from, context) {
      if (context.lies) return;
      if (missing.length > 0) context.send(from, { kind: "transactions", operations: missing });
      else help(node, from, done, context);
    },
    state(node, { done, machine, blocks, best, proof }, from, context) {
      if (machine !== null && done.height > node.done.height) {
        node.done = done;
        node.adopted = { done, machine };
        node.unsaved = node.unsaved.filter(({ ref }) => ref.height > done.height);
        node.ledger.adopt(machine, context);
        prune(node.blocks, done);
      }
      for (const block of blocks) keep(node, block, true, context);
      if (best.of === FIRST.of || node.certificates.holds(best)) learn(node, best, from, context);
      const view = proof?.[0]?.of.view ?? 0;
      if (isProof(proof, view, context.nodes)) enter(node, view + 1, proof, context);
      settle(node, node.best.of, from, context);
      vote(node, context);
      propose(node, context);
    },
  },
  bytes: messageBytes,
  nagle: ({ noDelay }) => (noDelay ? [] : ["transactions"]),
  recordBytes: (record) => recordBytes(record as HotStuffRecord),
  leads: ({ view, proposed }) => proposed === view,
  always: {},
  sometimes: {
    committed: (nodes) => nodes.some(({ counts }) => counts.blocks > 1),
    viewLost: (nodes) => nodes.some(({ counts }) => counts.lost > 0),
  },
  moments: {
    blocksGoOn: (atFault) => {
      const before = greatest(atFault);
      return (nodes) => greatest(nodes) > before + 3;
    },
  },
  describe: ({ view, voted, locked, done }) =>
    `view ${view}, voted in ${voted}, locked on ${locked}, ${done.height} blocks committed`,
  counts: ({ counts }) => ({ ...counts }),
  measures: {
    blockTime: observed({
      title: "time to commit a block",
      meaning: "from the first proposal of a block with transactions until the first node has committed it",
    }),
    lostViewShare: {
      dimension: "one",
      title: "lost views",
      meaning: "share of the views that began because a quorum had given up the one before",
      of: counted.part("lost", "views"),
    },
    signaturesPerBlock: {
      dimension: "one",
      title: "signatures checked for a block",
      meaning: "signatures that a node checks for each block that it commits",
      of: counted.per("checked", "blocks"),
    },
  },
};
