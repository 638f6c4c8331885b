/**
 * A proof-of-work blockchain modeled on Bitcoin (Nakamoto consensus). Miners find blocks at random times,
 * peers relay them, and each node follows the chain with the most work.
 *
 * Source      Nakamoto, "Bitcoin", 2008; for GHOST, Sompolinsky and Zohar, Financial Cryptography 2015; for
 *             the topology and compact blocks, Gervais et al., CCS 2016
 * Promises    Connected nodes agree on all but the most recent blocks. The probability that a payment is
 *             reversed falls with each confirmation.
 * Assumes     Honest miners have a majority of the hash power. A payment is included in the next block.
 * Leaves out  Difficulty adjustment, fees, full blocks, crashes, and headers-first propagation.
 *
 * The first nodes are the miners, and node 0 is the attacker if there is one. Each node opens connections to
 * randomly chosen peers.
 */
import { DomainError } from "../../../core/errors.ts";
import { type Counts, countOf, observed, partOf, tallied } from "../../../simulation/custom-metrics.ts";
import type { Protocol } from "../../../simulation/protocol.ts";
import { DoubleSpending, SelfishMining } from "./attacks.ts";
import { heaviestIsFollowed, longestIsFollowed } from "./invariants.ts";
import { type ChainContext, type ChainMessage, ChainNode, chainRules } from "./node.ts";
import {
  type ChainSettings,
  chainParameters,
  firstMiner,
  hashPowerOf,
  minersOf,
  normalizeUnused,
} from "./settings.ts";

/**
 * `INVENTORY_BYTES` is the size of a block announcement or request, which consists of a message header, a
 * count, and one hash. `HEADER_BYTES` is the size of a block header.
 */
const INVENTORY_BYTES = 61;
const HEADER_BYTES = 80;
/** Sizes in bytes of a transaction and of its ID in a compact block (Gervais et al., bitcoin-node.cc). */
const TRANSACTION_BYTES = 522.4;
const SHORT_ID_BYTES = 2;

/** Chooses the peers that a node opens connections to. */
function drawPeers(context: ChainContext): number[] {
  const { self, nodes, settings, random } = context;
  const miners = minersOf(settings, nodes);
  const isMiner = self < miners;
  const peers = new Set<number>();
  if (isMiner && settings.betweenMiners !== "nothing" && settings.miners.length > 0)
    for (let miner = 0; miner < miners; miner++) if (miner !== self) peers.add(miner);
  const wanted = isMiner && settings.minerLinks > 0 ? settings.minerLinks : settings.links;
  const most = Math.min(nodes - 1, peers.size + wanted);
  if (most === nodes - 1) for (let node = 0; node < nodes; node++) if (node !== self) peers.add(node);
  while (peers.size < most) {
    const peer = random.integer(nodes);
    if (peer !== self) peers.add(peer);
  }
  return [...peers];
}

/** Schedules a miner's next block after an exponentially distributed delay. */
function scheduleNextBlock(context: ChainContext): void {
  const power = hashPowerOf(context.self, context.settings, context.nodes);
  if (power > 0)
    context.setTimer("found", (-Math.log1p(-context.random.uniform()) * context.settings.interval) / power);
}

/**
 * A proof-of-work blockchain modeled on Bitcoin, with longest-chain or GHOST fork choice and an optional
 * selfish-mining or double-spending attacker.
 *
 * @example proofOfWork({ network: network.lan({ nodes: 20, rtt: "0.2 s" }), interval: "12 s" }).settings.interval; // => 12
 */
export const proofOfWork: Protocol<
  typeof chainParameters,
  ChainNode,
  ChainMessage,
  object,
  typeof chainRules
> = {
  name: "proof-of-work",
  title: "Proof-of-work blockchain",
  source: "Nakamoto 2008; Sompolinsky and Zohar 2015; Gervais et al. 2016",
  promises: "connected nodes agree on all but the most recent blocks",
  assumes: "honest miners have a majority of the hash power; a payment is included in the next block",
  leavesOut: "difficulty adjustment; fees and full blocks; crashes",
  parameters: chainParameters,
  nodeLimit: "fleetNodes",
  defaults: { nodes: 50, rtt: "0.2 s", bandwidth: "50 Mbit/s", clients: "none", horizon: "7 d" },
  rules: chainRules,
  entry: "any",
  answers: "none",
  latencyTitle: "time to finality",
  derive: normalizeUnused,
  check(settings: ChainSettings, nodes: number) {
    const least = Math.max(minersOf(settings, nodes), firstMiner(settings) + 1);
    if (nodes < least)
      throw new DomainError(`proof-of-work: nodes must be >= ${least}, the number of miners, got ${nodes}`);
  },
  boot(context) {
    const peers = drawPeers(context);
    for (const peer of peers) context.send(peer, { kind: "connect" });
    scheduleNextBlock(context);
    const node = new ChainNode(context.self, peers, context.settings);
    if (context.self < firstMiner(context.settings))
      node.attack = context.settings.attack === "selfish" ? new SelfishMining() : new DoubleSpending();
    return node;
  },
  ready: () => true,
  /** A write is a payment, which gets its reply once it is final. A read gets an immediate reply. */
  request(node, operation, context) {
    if (operation.kind === "write") node.pay(operation);
    else context.reply(operation, -1);
  },
  timers: {
    found(node, context) {
      if (node.attack === null) node.find(context);
      else node.attack.find(node, context);
      scheduleNextBlock(context);
    },
    checked: (node, context) => node.endCheck(context),
  },
  messages: {
    connect(node, _message, from) {
      if (!node.peers.includes(from)) node.peers.push(from);
    },
    announce(node, { block }, from, context) {
      if (node.requested.has(block) || node.tree.has(block)) return;
      node.requested.add(block);
      context.send(from, { kind: "request", block });
    },
    request: (_node, { block }, from, context) =>
      context.send(from, { kind: "block", block, isShort: false }),
    block: (node, { block }, from, context) => node.check(block, from, context),
  },
  bytes(message, { blockBytes }) {
    if (message.kind !== "block") return INVENTORY_BYTES;
    return HEADER_BYTES + (message.isShort ? SHORT_ID_BYTES / TRANSACTION_BYTES : 1) * blockBytes;
  },
  role: (node, settings) =>
    node < firstMiner(settings)
      ? "attacker"
      : node < minersOf(settings, Number.POSITIVE_INFINITY)
        ? "miner"
        : "node",
  isBilled: (node, settings) => node >= firstMiner(settings),
  always: {
    mostWorkIsFollowed: (nodes, changed) =>
      (changed === undefined ? nodes : [changed]).every((node) =>
        node.settings.rule === "longest" ? longestIsFollowed(node) : heaviestIsFollowed(node),
      ),
    finalMeansConfirmed: (nodes, changed) =>
      (changed === undefined ? nodes : [changed]).every(
        ({ leastBlocks, settings }) => leastBlocks >= settings.confirmations,
      ),
  },
  revision: ({ changes }) => changes,
  sometimes: {
    chainChanged: (nodes) => nodes.some(({ reorganisations }) => reorganisations > 0),
  },
  recoveryConditions: {
    /** All nodes have the same tip. */
    chainsAgree: () => (nodes) => nodes.every(({ tree }) => tree.best === nodes[0].tree.best),
  },
  describe: ({ tree: { best } }) => `height ${best.height}, block ${best.id}`,
  outcome: (nodes) => ({ "Blocks in the chain": Math.max(...nodes.map(({ tree }) => tree.best.height)) }),
  counts({ found, inChain, final, reversed, attack, settings }): Counts {
    const own = { found, inChain, stale: found - inChain, raced: settings.attackerShare > 0 ? inChain : 0 };
    if (attack === null) return { ...own, final, reversed };
    return { ...own, byAttacker: inChain, attempts: attack.attempts, successes: attack.successes };
  },
  measures: {
    staleBlockShare: {
      dimension: "one",
      title: "stale blocks",
      better: "lower",
      meaning: "fraction of mined blocks that are not in their miner's best chain",
      of: partOf("stale", "found"),
    },
    blockRate: {
      dimension: "rate",
      title: "chain growth rate",
      better: "higher",
      meaning: "blocks added to the main chain per second",
      of: tallied(
        (counts, seconds) => countOf(counts, "inChain") / seconds,
        (counts) => countOf(counts, "inChain"),
        (_counts, seconds) => seconds,
        { isShare: false },
      ),
    },
    propagationTime: observed({
      title: "block propagation time",
      better: "lower",
      meaning:
        "time from a block's publication until another node has validated it, over all nodes that receive it",
    }),
    confirmationTime: observed({
      title: "time until a payment is final",
      better: "lower",
      meaning: "time from a payment until its last required confirmation, as seen by a miner",
    }),
    reorganisationDepth: observed({
      dimension: "one",
      title: "reorg depth",
      better: "lower",
      meaning: "number of blocks that a node discards when it switches to another chain",
    }),
    reversedShare: {
      dimension: "one",
      title: "final blocks reversed",
      better: "lower",
      meaning: "fraction of the blocks that a node treated as final but later lost in a reorg",
      of: partOf("reversed", "final"),
    },
    attackerRevenue: {
      dimension: "one",
      title: "attacker's share of the chain",
      meaning:
        "fraction of main-chain blocks mined by the attacker, which equals its fraction of the rewards",
      of: partOf("byAttacker", "raced"),
    },
    doubleSpendShare: {
      dimension: "one",
      title: "double spends that succeed",
      better: "lower",
      meaning: "fraction of the attacker's double-spend attempts that reversed a final payment",
      of: partOf("successes", "attempts"),
    },
  },
};
