/**
 * Epidemic gossip. A rumor spreads from node 0 as nodes contact random peers in each round.
 *
 * Source      Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", PODC 1987, §1.3
 *             (push, pull, push-pull). Rounds are counted as in Pittel, "On Spreading a Rumor", SIAM J. Appl.
 *             Math. 47(1), 1987 (push), and Karp et al., "Randomized Rumor Spreading", FOCS 2000 (push-pull).
 * Promises    Every live, reachable node eventually learns the rumor.
 * Assumes     Every node knows the full membership. Peers are sampled with replacement, so a node may contact
 *             the same peer twice in a round.
 * Leaves out  Stopping rules (by counter, coin, or age) and multiple rumors.
 */
import { LIMITS } from "../../core/limits.ts";
import type { ValuesOf } from "../../core/settings/parameters.ts";
import { meanOfNodes, timeUntil } from "../../simulation/custom-metrics.ts";
import type { Context, Protocol } from "../../simulation/protocol.ts";
import { headerBytesSetting } from "../consensus/settings.ts";
import { countSetting } from "../setting-shapes.ts";
import { roundOfArrival, untilNextRound } from "./rounds.ts";

const parameters = {
  mode: {
    kind: "choice",
    choices: ["push", "pull", "push-pull"],
    default: "push",
    meaning:
      "direction of gossip: informed nodes send the rumor (push), uninformed nodes request it (pull), or both (push-pull)",
  },
  fanout: {
    ...countSetting("number of peers that a node contacts per round", 1, 1),
    max: LIMITS.gossipFanOut,
  },
  round: { dimension: "time", above: 0, default: 1, meaning: "interval between a node's gossip rounds" },
  aligned: {
    kind: "boolean",
    default: false,
    meaning:
      "whether rounds are synchronous, as in the published analyses; if true, a node that learns the rumor starts to pass it on in the next round; if false, each node has its own schedule and can pass the rumor on immediately",
  },
  headerBytes: headerBytesSetting,
} as const;

export type GossipMessage = {
  readonly kind: "rumour" | "ask";
  /** The round in which the message was sent, or 0 if rounds are not aligned. */
  readonly round: number;
};

/**
 * A node's state. All fields are numbers, so the same object also serves as the node's metric counters. This
 * saves memory in large runs.
 */
type GossipNode = {
  /** 1 if the node knows the rumor. */
  knows: 0 | 1;
  /** First round in which the node may pass on the rumor, or 0 if rounds are not aligned. */
  from: number;
  /** Number of messages sent. */
  sent: number;
};

const knows = (node: GossipNode): boolean => node.knows === 1;

type Ctx = Context<ValuesOf<typeof parameters>, GossipMessage>;

// All nodes share these two messages, to avoid allocating up to a million objects per round.
const RUMOUR: GossipMessage = { kind: "rumour", round: 0 };
const ASK: GossipMessage = { kind: "ask", round: 0 };

/** Schedules a node's first gossip round. */
function beginRounds(ctx: Ctx): void {
  const { aligned, round } = ctx.settings;
  ctx.setTimer("round", aligned ? untilNextRound(ctx) : ctx.random.uniform() * round);
}

/**
 * Returns the current round, or 0 if rounds are not synchronized across nodes. For a received message, pass
 * the round in which it was sent as `sent`. The result is never earlier than that round.
 */
const roundOf = (ctx: Ctx, sent = 0): number => (ctx.settings.aligned ? roundOfArrival(sent, ctx) : 0);

const canSpreadIn = (node: GossipNode, round: number): boolean => node.knows === 1 && node.from <= round;

/**
 * Sends the rumor to node `to`, if this node may pass it on in this round. Otherwise, sends a pull request
 * for the rumor.
 */
function send(node: GossipNode, to: number, round: number, ctx: Ctx): void {
  node.sent++;
  const message = canSpreadIn(node, round) ? RUMOUR : ASK;
  ctx.send(to, round === 0 ? message : { ...message, round });
}

function learn(node: GossipNode, round: number, ctx: Ctx): void {
  if (node.knows === 1) return;
  node.knows = 1;
  if (ctx.settings.aligned) node.from = round + 1;
  if (ctx.settings.mode === "push") beginRounds(ctx);
}

/** Contacts `fanout` random peers to push or pull the rumor. */
function contactPeers(node: GossipNode, ctx: Ctx): void {
  if (ctx.nodes === 1) return;
  const round = roundOf(ctx);
  for (let i = 0; i < ctx.settings.fanout; i++) {
    const other = ctx.random.integer(ctx.nodes - 1);
    send(node, other < ctx.self ? other : other + 1, round, ctx);
  }
}

/**
 * Epidemic gossip by push, pull, or push-pull, which spreads one rumor from node 0 to all other nodes.
 *
 * @example gossip({ network: network.lan({ nodes: 100, rtt: ms(1) }), mode: "push-pull" }).settings.fanout; // => 1
 */
export const gossip: Protocol<typeof parameters, GossipNode, GossipMessage> = {
  name: "gossip",
  title: "Gossip: push, pull, push-pull",
  source: "Demers et al., PODC 1987, §1.3",
  promises: "every live, reachable node eventually learns the rumor",
  assumes: "every node knows the full membership",
  leavesOut: "stopping rules; multiple rumors",
  parameters,
  defaults: { nodes: 1000, clients: "none" },
  entry: "any",
  answers: "none",
  commits: false,
  // Nothing is persisted. After a restart, only node 0 knows the rumor.
  durable: { empty: () => ({}), store: () => {} },
  boot(ctx) {
    const node: GossipNode = { knows: 0, from: 0, sent: 0 };
    if (ctx.settings.mode !== "push") beginRounds(ctx);
    if (ctx.self === 0) learn(node, roundOf(ctx), ctx);
    return node;
  },
  ready: () => true,
  /** A write gives the node the rumor. A read returns -1 if the node does not know the rumor. */
  request(node, operation, ctx) {
    if (operation.kind === "write") learn(node, roundOf(ctx), ctx);
    ctx.reply(operation, node.knows === 1 ? operation.id : -1);
  },
  timers: {
    round(node, ctx) {
      const { mode, aligned, round } = ctx.settings;
      const counts = canSpreadIn(node, roundOf(ctx));
      if (mode === "pull" && counts) return;
      if (mode !== "push" || counts) contactPeers(node, ctx);
      ctx.setTimer("round", aligned ? untilNextRound(ctx) : round);
    },
  },
  messages: {
    rumour: (node, { round }, _from, ctx) => learn(node, roundOf(ctx, round), ctx),
    ask(node, { round: sent }, from, ctx) {
      const round = roundOf(ctx, sent);
      if (canSpreadIn(node, round)) send(node, from, round, ctx);
    },
  },
  bytes: (_message, { headerBytes }) => headerBytes,
  always: {},
  sometimes: {
    everybodyKnew: (nodes) => nodes.every(knows),
  },
  describe: (node) => (knows(node) ? "knows" : "does not know"),
  counts: (node) => node,
  measures: {
    untilAllKnow: timeUntil(1, knows, {
      title: "time until all know",
      better: "lower",
      meaning: "time from the start until every node knows the rumor",
    }),
    untilHalfKnow: timeUntil(0.5, knows, {
      title: "time until half know",
      better: "lower",
      meaning: "time from the start until half of the nodes know the rumor",
    }),
    messagesPerNode: {
      dimension: "one",
      title: "messages per node",
      better: "lower",
      meaning: "mean number of messages sent per node",
      of: meanOfNodes("sent"),
    },
  },
};
