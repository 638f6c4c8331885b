/** Block latency of BFT protocols with rotating leaders, and the cost of crashed leaders. */

import { defineModel } from "../../formula/model.ts";
import { type Delays, FLOW_INPUTS, readFlowInputs } from "../flow/flow-inputs.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { quorumOf } from "./byzantine-costs.ts";

/**
 * Returns the time from a leader's proposal until the next leader has a quorum of votes, averaged over
 * leaders.
 */
function viewTime(delays: Delays): number {
  const nodes = delays.length;
  const quorum = quorumOf(nodes);
  const meanDelay = (from: number, to: number): number => (from === to ? 0 : delays[from][to].mean);
  let sum = 0;
  for (let leader = 0; leader < nodes; leader++) {
    const next = (leader + 1) % nodes;
    const votes = delays.map((_, voter) => meanDelay(leader, voter) + meanDelay(voter, next));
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
  title: "Block commit latency with rotating leaders (HotStuff)",
  cites: ["Yin et al. 2019, §5"],
  assumes: [
    "only propagation delay counts, and every link has its mean delay",
    "leadership rotates in node order, and all nodes are up",
  ],
  covers: [...ANY_OPERATIONS, "client distance", "unequal links", "in-order links", "delay of messages"],
  inputs: {
    oneWay: FLOW_INPUTS.oneWay,
    chain: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 2,
      max: 3,
      default: 3,
      meaning: "number of consecutive views needed to commit a block",
    },
  },
  outputs: {
    viewTime: {
      tex: "V",
      dimension: "time",
      meaning: "mean duration of a view, which is the block interval",
    },
    blockTime: {
      tex: "T",
      dimension: "time",
      meaning: "mean time from proposing a block until the first node commits it",
    },
  },
  functions: {
    timeOfView: {
      tex: "V",
      arguments: ["delays"],
      result: "time",
      compute: viewTime,
      meaning:
        "time until the next leader has n − f votes, averaged over leaders; each vote takes the delay from the leader to the voter plus the delay from the voter to the next leader",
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
function failedViewsPerSuccess(rule: (typeof RULES)[number], n: number, dead: number): number {
  // In Tendermint, the first proposer rotates by one node per block height. One round fails for each
  // consecutive crashed node, starting from that proposer.
  if (rule === "tendermint") return dead / (n - dead + 1);
  // HotStuff sends votes to the next leader, so a view succeeds only if both its own leader and the next
  // leader are up.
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
  title: "Block interval with crashed validators",
  cites: ["Yin et al. 2019, §5", "Buchman, Kwon, Milosevic 2018, Algorithm 1"],
  assumes: ["crashed nodes are at random positions in the leader rotation, and their turns are not skipped"],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 4, meaning: "number of nodes" },
    dead: { tex: "d", dimension: "one", integer: true, min: 0, meaning: "number of crashed nodes" },
    blockInterval: {
      tex: "T_0",
      dimension: "time",
      min: 0,
      meaning: "block interval when all nodes are up",
    },
    timeout: {
      tex: "\\tau",
      dimension: "time",
      min: 0,
      meaning: "time that nodes wait for a leader before moving to the next view",
    },
    rule: {
      kind: "choice",
      choices: RULES,
      default: "hotstuff",
      tex: "\\mathit{rule}",
      meaning: "protocol; HotStuff sends votes to the next leader, so each crashed leader costs two views",
    },
  },
  outputs: {
    lostShare: { tex: "p", dimension: "one", meaning: "fraction of views or rounds that time out" },
    meanInterval: { tex: "T", dimension: "time", meaning: "mean block interval" },
  },
  functions: {
    lostFor: {
      tex: "\\ell",
      arguments: ["choice", "one", "one"],
      result: "one",
      compute: failedViewsPerSuccess,
      meaning: "mean number of failed views per successful view",
    },
  },
  equations: [
    "lostShare = lostFor(rule, nodes, dead) / (1 + lostFor(rule, nodes, dead))",
    "meanInterval = blockInterval + lostFor(rule, nodes, dead) * timeout",
  ],
  requires: ["3 * dead < nodes"],
});
