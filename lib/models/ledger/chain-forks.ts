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
  title: "Fork rate and growth of a proof-of-work chain",
  cites: ["Decker, Wattenhofer 2013", "Sompolinsky, Zohar 2015"],
  assumes: [
    "many small miners find blocks as a Poisson process, and each block reaches all other miners after the same delay",
    "for miners of unequal size, use the mean delay between distinct miners, weighting each pair by the product of their hash power",
  ],
  ignores: ["jitter", "unequal links"],
  inputs: {
    interval: {
      tex: "T",
      dimension: "time",
      above: 0,
      default: 600,
      meaning: "mean time between mined blocks, including stale ones",
    },
    delay: {
      tex: "\\Delta",
      dimension: "time",
      min: 0,
      meaning: "block propagation delay, averaged over hash power",
    },
  },
  outputs: {
    forkShare: {
      tex: "p_f",
      dimension: "one",
      meaning: "probability that another block is mined while a block propagates",
    },
    staleBlockShare: {
      tex: "s",
      dimension: "one",
      meaning: "fraction of blocks that do not end up in the main chain",
    },
    blockRate: { tex: "g", dimension: "rate", meaning: "growth of the main chain, in blocks per second" },
  },
  equations: [
    "forkShare = -expm1(-delay / interval)",
    "staleBlockShare = delay / (interval + delay)",
    "blockRate = 1 / (interval + delay)",
  ],
});
