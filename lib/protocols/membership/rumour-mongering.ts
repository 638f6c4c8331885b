/**
 * Rumor mongering. A node spreads a rumor until it loses interest, so some nodes may never receive it.
 *
 * Source      Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", PODC 1987, §1.4 (push
 *             or pull, blind or with feedback, counter or coin)
 * Promises    Spreading eventually stops. The `residue` metric is the fraction of nodes that it missed.
 * Assumes     Every node knows the full membership. Replies arrive within one round.
 * Leaves out  Connection limits, hunting for another peer, and anti-entropy, which would reach the remaining
 *             nodes (see `gossip`).
 */
import type { ValuesOf } from "../../core/settings/parameters.ts";
import {
  type Counts,
  meanOfNodes,
  type OwnMeasure,
  perOther,
  tallied,
  timeUntil,
} from "../../simulation/custom-metrics.ts";
import type { Context, Protocol } from "../../simulation/protocol.ts";
import { headerBytesSetting } from "../consensus/settings.ts";
import { countSetting } from "../setting-shapes.ts";
import { currentRound, roundOfArrival, untilNextRound } from "./rounds.ts";

const parameters = {
  mode: {
    kind: "choice",
    choices: ["push", "pull"],
    default: "push",
    meaning:
      "direction of gossip: in every round, each spreading node sends the rumor to a random peer (push), or every node requests the rumor from a random peer (pull)",
  },
  interest: countSetting(
    "number of rounds of spreading after which a node loses interest, called k in the paper; the feedback setting determines which rounds count",
    1,
    1,
  ),
  removal: {
    kind: "choice",
    choices: ["counter", "coin"],
    default: "counter",
    meaning:
      "how a node loses interest: after k rounds (counter), or with probability 1/k after each round (coin); k is the interest setting, and the feedback setting determines which rounds count",
  },
  feedback: {
    kind: "boolean",
    default: true,
    meaning:
      "whether a round counts toward losing interest only if all recipients already knew the rumor; if true and the removal setting is counter, the counted rounds must be consecutive; if false, every round counts (the paper calls this blind)",
  },
  round: { dimension: "time", above: 0, default: 1, meaning: "interval between a node's gossip rounds" },
  headerBytes: headerBytesSetting,
} as const;

export type RumourMessage =
  | { readonly kind: "rumour"; readonly round: number }
  | { readonly kind: "known" }
  | { readonly kind: "ask"; readonly round: number };

/** A node's state. All fields are numbers, so the same object also serves as the node's metric counters. */
type RumourNode = {
  knows: 0 | 1;
  /** 1 while the node is spreading the rumor. */
  tells: 0 | 1;
  /**
   * Local time and round in which the node learned the rumor. The node spreads the rumor from the next round
   * on.
   */
  heard: number;
  heardIn: number;
  /** Total number of rumors sent. `counted` is the number of rounds that count toward losing interest. */
  told: number;
  counted: number;
  /**
   * The current round. `toldNow` counts the rumor messages sent in this round, and `refused` counts those
   * that went to nodes that already knew the rumor.
   */
  round: number;
  toldNow: number;
  refused: number;
};

type Ctx = Context<ValuesOf<typeof parameters>, RumourMessage>;

const KNOWN: RumourMessage = { kind: "known" };

const waitForRound = (ctx: Ctx): void => ctx.setTimer("round", untilNextRound(ctx));

function learn(node: RumourNode, round: number, ctx: Ctx): void {
  if (node.knows === 1) return;
  Object.assign(node, { knows: 1, heard: ctx.localTime(), heardIn: round });
  if (ctx.nodes === 1) return;
  node.tells = 1;
  if (ctx.settings.mode === "push") waitForRound(ctx);
}

const knewBefore = (node: RumourNode, round: number): boolean => node.knows === 1 && node.heardIn < round;

function sendRumor(node: RumourNode, other: number, round: number, ctx: Ctx): void {
  if (node.tells === 0 || !knewBefore(node, round)) return;
  node.told++;
  node.toldNow++;
  ctx.send(other, { kind: "rumour", round });
}

/**
 * Starts round `round`, after checking whether the node lost interest in the previous round. An incoming pull
 * request can start the round before the round timer fires.
 */
function beginRound(node: RumourNode, round: number, ctx: Ctx): void {
  if (round <= node.round) return;
  node.round = round;
  if (losesInterest(node, ctx)) node.tells = 0;
}

/**
 * Updates the loss-of-interest state for the round that just ended. Returns true if the node stops spreading.
 */
function losesInterest(node: RumourNode, { settings, random }: Ctx): boolean {
  const { interest, removal, feedback } = settings;
  if (node.toldNow === 0) return false;
  const counts = !feedback || node.refused >= node.toldNow;
  Object.assign(node, { toldNow: 0, refused: 0 });
  if (removal === "coin") return counts && random.uniform() < 1 / interest;
  node.counted = counts ? node.counted + 1 : 0;
  return node.counted >= interest;
}

/**
 * Returns whether the measurement period covers the whole spread of the rumor. In a run with clients, the
 * period may start after the spread begins or end before it stops.
 */
const coversEpidemic = (counts: readonly Counts[]): boolean =>
  counts[0]["knows"] > 0 && counts.every(({ tells }) => tells === 0);

/** Wraps a metric so that it is NaN unless the measurement covers the whole epidemic. */
const ifComplete =
  (of: OwnMeasure["of"]): OwnMeasure["of"] =>
  (counts, seconds) =>
    coversEpidemic(counts) ? of(counts, seconds) : Number.NaN;

/**
 * Rumor mongering, a gossip protocol in which nodes stop spreading a rumor once they lose interest. Some
 * nodes may never receive the rumor.
 *
 * @example rumourMongering({ network: network.lan({ nodes: 100, rtt: ms(1) }), interest: 2 }).settings.removal; // => "counter"
 */
export const rumourMongering: Protocol<typeof parameters, RumourNode, RumourMessage> = {
  name: "rumour-mongering",
  title: "Rumor mongering: gossip with a stopping rule",
  source: "Demers et al., PODC 1987, §1.4",
  promises: "every node eventually stops spreading the rumor; some nodes may never receive it",
  assumes: "every node knows the full membership; replies arrive within one round",
  leavesOut: "connection limits; multiple rumors",
  parameters,
  defaults: { nodes: 1000, clients: "none" },
  entry: "any",
  answers: "none",
  commits: false,
  // Nothing is persisted. After a restart, only node 0 knows the rumor.
  durable: { empty: () => ({}), store: () => {} },
  boot(ctx) {
    const round = currentRound(ctx);
    const node: RumourNode = {
      knows: 0,
      tells: 0,
      heard: 0,
      heardIn: 0,
      told: 0,
      counted: 0,
      round,
      toldNow: 0,
      refused: 0,
    };
    if (ctx.settings.mode === "pull" && ctx.nodes > 1) waitForRound(ctx);
    if (ctx.self === 0) learn(node, round, ctx);
    return node;
  },
  ready: () => true,
  /** A write gives the node the rumor. A read returns -1 if the node does not know the rumor. */
  request(node, operation, ctx) {
    if (operation.kind === "write") learn(node, currentRound(ctx), ctx);
    ctx.reply(operation, node.knows === 1 ? operation.id : -1);
  },
  timers: {
    round(node, ctx) {
      const round = currentRound(ctx);
      beginRound(node, round, ctx);
      const pulls = ctx.settings.mode === "pull";
      if (!pulls && node.tells === 0) return;
      const drawn = ctx.random.integer(ctx.nodes - 1);
      const other = drawn < ctx.self ? drawn : drawn + 1;
      if (pulls) ctx.send(other, { kind: "ask", round });
      else sendRumor(node, other, round, ctx);
      waitForRound(ctx);
    },
  },
  messages: {
    rumour(node, message, from, ctx) {
      const round = roundOfArrival(message.round, ctx);
      if (ctx.settings.feedback && knewBefore(node, round)) ctx.send(from, KNOWN);
      learn(node, round, ctx);
    },
    known(node) {
      node.refused++;
    },
    ask(node, message, from, ctx) {
      const round = roundOfArrival(message.round, ctx);
      beginRound(node, round, ctx);
      sendRumor(node, from, round, ctx);
    },
  },
  bytes: (_message, { headerBytes }) => headerBytes,
  always: {},
  sometimes: {
    everybodyKnew: (nodes) => nodes.every(({ knows }) => knows === 1),
    somebodyTired: (nodes) => nodes.some(({ knows, tells }) => knows === 1 && tells === 0),
  },
  describe: ({ knows, tells }) => (tells === 1 ? "tells" : knows === 1 ? "knows" : "does not know"),
  counts: (node) => node,
  measures: {
    residue: {
      dimension: "one",
      title: "residue",
      better: "lower",
      meaning: "fraction of nodes that never receive the rumor",
      of: tallied(
        ifComplete((counts, seconds) => 1 - meanOfNodes("knows")(counts, seconds)),
        (counts) => (coversEpidemic(counts) ? counts.filter(({ knows }) => knows === 0).length : 0),
        (counts) => (coversEpidemic(counts) ? counts.length : 0),
        { isShare: true },
      ),
    },
    traffic: {
      dimension: "one",
      title: "traffic",
      better: "lower",
      meaning: "mean number of times that a node sends the rumor",
      of: ifComplete(meanOfNodes("told")),
    },
    timeToHear: {
      dimension: "time",
      title: "time to hear",
      better: "lower",
      meaning: "mean time from the start until a node receives the rumor, among nodes that receive it",
      of: ifComplete(perOther("heard", "knows")),
    },
    lastToHear: {
      dimension: "time",
      title: "time until the last node hears",
      better: "lower",
      meaning: "time from the start until the last node receives the rumor, among nodes that receive it",
      of: ifComplete((counts) => counts.reduce((last, { heard = 0 }) => Math.max(last, heard), 0)),
    },
    untilQuiet: timeUntil(1, ({ tells }: RumourNode) => tells === 0, {
      title: "time until quiet",
      better: "lower",
      meaning: "time from the start until all nodes have stopped spreading the rumor",
    }),
  },
};
