/** Fork rate and growth rate of a proof-of-work chain with block propagation delay. */
import { defineModel } from "../../formula/model.ts";

/**
 * Predicts the fork rate, the stale-block rate, and the growth rate of a proof-of-work chain.
 *
 * @example
 * models.chainForks({ interval: 600, delay: 12.6 }).forkShare.toFixed(5); // => "0.02078"
 */
export const chainForks = defineModel({
  id: "chainForks",
  title: "Forks and growth of a chain",
  cites: ["Decker, Wattenhofer 2013", "Sompolinsky, Zohar 2015"],
  assumes: [
    "blocks are found as a Poisson process by many small miners, and reach all others after the same time",
    "of miners of unequal size only the delay between different ones matters: weight each pair by both shares",
  ],
  ignores: ["jitter", "unequal links"],
  inputs: {
    interval: {
      tex: "T",
      dimension: "time",
      above: 0,
      default: 600,
      meaning: "mean time between two blocks that any miner finds",
    },
    delay: {
      tex: "\\Delta",
      dimension: "time",
      min: 0,
      meaning: "time until the other miners have a block, on average over hash power",
    },
  },
  outputs: {
    forkShare: {
      tex: "p_f",
      dimension: "one",
      meaning: "share of the blocks during whose travel another one is found",
    },
    staleBlockShare: {
      tex: "s",
      dimension: "one",
      meaning: "share of the blocks that do not stay in the chain",
    },
    blockRate: { tex: "g", dimension: "rate", meaning: "blocks per second that stay" },
  },
  equations: [
    "forkShare = -expm1(-delay / interval)",
    "staleBlockShare = delay / (interval + delay)",
    "blockRate = 1 / (interval + delay)",
  ],
});
