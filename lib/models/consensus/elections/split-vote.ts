/**
 * Split votes in a Raft election with a fixed network latency.
 *
 * From Ongaro, "Consensus: Bridging Theory and Practice" (2014), ch. 9. Let s of the n servers be up and draw
 * timeouts uniformly from a range. Let l be the latency as a fraction of that range. The c-th timeout falls
 * within l of the first timeout with probability P(Bin(s, l) ≥ c − 1). With c = s − ⌊n/2⌋ + 1 candidates, no
 * candidate can win a majority. The number of terms per election has a geometric distribution.
 */

import { defineModel } from "../../../formula/model.ts";
import { BINOMIAL_TAIL } from "../../binomial-tail.ts";

/**
 * Predicts Raft's split-vote probability, mean number of terms, and first timeout when latency is fixed.
 *
 * @example
 * models.splitVote({ nodes: 5, available: 4, latency: ms(15), timeoutRange: ms(150) }).splitVote; // => 0.0523
 */
export const splitVote = defineModel({
  id: "splitVote",
  title: "Raft split votes with fixed latency",
  cites: ["Ongaro 2014, ch. 9"],
  assumes: [
    "timeouts are independent and uniform over the range, and all timers start together",
    "every message takes the same time",
    "terms are independent of each other",
  ],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 1, meaning: "number of servers in the cluster" },
    available: {
      tex: "s",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of servers that are up",
    },
    latency: { tex: "\\ell", dimension: "time", min: 0, meaning: "one-way latency" },
    timeoutRange: {
      tex: "r",
      dimension: "time",
      above: 0,
      meaning: "width of the election timeout range",
    },
  },
  between: {
    spread: { tex: "l", dimension: "one", meaning: "latency divided by the timeout range, capped at 1" },
    rivals: {
      tex: "c",
      dimension: "one",
      meaning: "number of simultaneous candidates that causes a split vote",
    },
  },
  outputs: {
    splitVote: { tex: "p", dimension: "one", meaning: "probability of a split vote in a term" },
    expectedTerms: {
      tex: "E[t]",
      dimension: "one",
      meaning: "mean number of terms until a leader is elected",
    },
    firstTimeout: {
      tex: "E[M_s]",
      dimension: "time",
      meaning:
        "mean time by which the earliest election timeout among the servers exceeds the minimum timeout",
    },
  },
  functions: {
    atLeast: BINOMIAL_TAIL,
  },
  equations: [
    "spread = min(1, latency / timeoutRange)",
    "rivals = available - floor(nodes / 2) + 1",
    "splitVote = nodes > 1 ? atLeast(available, rivals - 1, spread) : 0",
    "expectedTerms = 1 / (1 - splitVote)",
    "firstTimeout = timeoutRange / (available + 1)",
  ],
  requires: ["available <= nodes", "available >= floor(nodes / 2) + 1"],
  stable: ["splitVote < 1"],
});
