/** Block latency of BFT protocols with rotating leaders, and the cost of crashed leaders. */
import { defineModel } from "../../formula/model.ts";
import { type Delays, FLOW_INPUTS, readFlowInputs } from "../flow/flow-inputs.ts";
import { quorumOf } from "./byzantine-costs.ts";

/**
 * Returns the time from a leader's proposal until the next leader has a quorum of votes, averaged over
 * leaders.
 */
function viewTime(delays: Delays): number {
  const nodes = delays.length;
  const quorum = quorumOf(nodes);
  const way = (from: number, to: number): number => (from === to ? 0 : delays[from][to].mean);
  let sum = 0;
  for (let leader = 0; leader < nodes; leader++) {
    const next = (leader + 1) % nodes;
    const votes = delays.map((_, voter) => way(leader, voter) + way(voter, next));
    sum += votes.sort((a, b) => a - b)[quorum - 1];
  }
  return sum / nodes;
}

/**
 * Predicts the view time and the block commit latency of HotStuff from the network delays.
 *
 * @example
 * models.rotatingLeaders({ oneWay: Array(4).fill(Array(4).fill("10 ms")) }).blockTime.toFixed(9); // => "0.060000000"
 */
export const rotatingLeaders = defineModel({
  id: "rotatingLeaders",
  title: "Time to commit a block where leaders take turns",
  cites: ["Yin et al. 2019, §5"],
  assumes: [
    "propagation only; delays are their means",
    "leaders take turns in the order of their numbers, and none is dead",
  ],
  ignores: [
    "jitter",
    "cpu",
    "cores",
    "disk",
    "disk bandwidth",
    "egress bandwidth",
    "ingress bandwidth",
    "payload size",
  ],
  inputs: {
    oneWay: FLOW_INPUTS.oneWay,
    chain: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 2,
      max: 3,
      default: 3,
      meaning: "views in a row that commit a block",
    },
  },
  outputs: {
    viewTime: { tex: "V", dimension: "time", meaning: "mean time between two blocks" },
    blockTime: {
      tex: "T",
      dimension: "time",
      meaning: "from a proposal until the first node has committed it, mean",
    },
  },
  functions: {
    timeOfView: {
      tex: "V",
      arguments: ["delays"],
      result: "time",
      compute: viewTime,
      meaning:
        "way to the voters and from them to the next leader: the (n − f)-th shortest, mean over leaders",
    },
  },
  equations: ["viewTime = timeOfView(oneWay)", "blockTime = chain * viewTime"],
  reads: ["hotstuff"],
  fromSystem: (system, workload) => ({
    oneWay: readFlowInputs("rotatingLeaders", "hotstuff", "any", system, workload).oneWay,
    chain: Number(system.settings.chain),
  }),
});

const RULES = ["hotstuff", "tendermint"] as const;

/** Returns the mean number of failed views per successful view, with the crashed nodes placed at random. */
function lost(rule: (typeof RULES)[number], n: number, dead: number): number {
  // Each Tendermint height starts at the next node and loses one round per consecutive crashed node.
  if (rule === "tendermint") return dead / (n - dead + 1);
  // HotStuff sends votes to the next leader, so a view succeeds only if both leaders are up.
  return (n * (n - 1)) / ((n - dead) * (n - dead - 1)) - 1;
}

/**
 * Predicts the fraction of failed views and the mean block interval when some rotating leaders have crashed.
 *
 * @example
 * models.lostViews({ nodes: 4, dead: 1, blockInterval: "1 s", timeout: "3 s", rule: "tendermint" }).meanInterval; // => 1.75
 * models.lostViews({ nodes: 10, dead: 1, blockInterval: 0.2, timeout: 5 }).lostShare.toFixed(3); // => "0.200"
 */
export const lostViews = defineModel({
  id: "lostViews",
  title: "Block interval with dead validators",
  cites: ["Yin et al. 2019, §5", "Buchman, Kwon, Milosevic 2018, Algorithm 1"],
  assumes: ["dead nodes are spread at random among the others, and their turns are not skipped"],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 4, meaning: "nodes" },
    dead: { tex: "d", dimension: "one", integer: true, min: 0, meaning: "dead nodes" },
    blockInterval: {
      tex: "T_0",
      dimension: "time",
      min: 0,
      meaning: "time between two blocks without dead nodes",
    },
    timeout: { tex: "\\tau", dimension: "time", min: 0, meaning: "time until nodes give a leader up" },
    rule: {
      kind: "choice",
      choices: RULES,
      default: "hotstuff",
      tex: "\\mathit{rule}",
      meaning: "whose turns: HotStuff's votes go to the next leader, so a dead one costs two views",
    },
  },
  outputs: {
    lostShare: { tex: "p", dimension: "one", meaning: "share of the views, or rounds, that are lost" },
    meanInterval: { tex: "T", dimension: "time", meaning: "mean time between two blocks" },
  },
  functions: {
    lostFor: {
      tex: "\\ell",
      arguments: ["choice", "one", "one"],
      result: "one",
      compute: lost,
      meaning: "lost views for each that is not lost",
    },
  },
  equations: [
    "lostShare = lostFor(rule, nodes, dead) / (1 + lostFor(rule, nodes, dead))",
    "meanInterval = blockInterval + lostFor(rule, nodes, dead) * timeout",
  ],
  requires: ["3 * dead < nodes"],
});
