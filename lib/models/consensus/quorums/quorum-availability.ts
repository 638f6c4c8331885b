/**
 * Quorum availability: the probability that at least q of n independent nodes are up.
 *
 * This is the binomial k-out-of-n system (Barlow and Proschan 1975, §2.1). Unavailability is computed
 * directly as a binomial tail, not as 1 − availability, so it stays accurate even at nine nines.
 */

import { defineModel } from "../../../formula/model.ts";
import { BINOMIAL_TAIL } from "../../binomial-tail.ts";

/**
 * Predicts the probability that a quorum is up, and the downtime per year.
 *
 * @example
 * models.quorumAvailability({ nodes: 3, nodeAvailability: 0.9 }).availability; // => 0.972
 */
export const quorumAvailability = defineModel({
  id: "quorumAvailability",
  title: "Availability of a quorum",
  cites: ["Barlow, Proschan 1975, §2.1"],
  assumes: ["nodes fail independently by crashing", "failover takes no time"],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 1, max: 1_000_000, meaning: "number of nodes" },
    quorum: {
      tex: "q",
      dimension: "one",
      integer: true,
      min: 0,
      default: 0,
      meaning: "number of nodes that must be up; 0 means a majority",
    },
    nodeAvailability: {
      tex: "A",
      dimension: "one",
      min: 0,
      max: 1,
      meaning: "probability that a node is up",
    },
  },
  between: { needed: { tex: "q'", dimension: "one", meaning: "effective quorum size" } },
  outputs: {
    availability: { tex: "A_q", dimension: "one", meaning: "probability that a quorum is up" },
    unavailability: { tex: "U_q", dimension: "one", meaning: "probability that no quorum is up" },
    downPerYear: { tex: "d", dimension: "time", meaning: "time without a quorum per year of 365.25 days" },
  },
  functions: {
    atLeast: BINOMIAL_TAIL,
    year: {
      tex: "\\mathrm{year}",
      arguments: ["one"],
      result: "time",
      meaning: "duration of n years, each of 365.25 days",
      compute: (count: number) => count * 365.25 * 86_400,
    },
  },
  equations: [
    "needed = quorum > 0 ? quorum : floor(nodes / 2) + 1",
    "availability = atLeast(nodes, needed, nodeAvailability)",
    "unavailability = atLeast(nodes, nodes - needed + 1, 1 - nodeAvailability)",
    "downPerYear = year(unavailability)",
  ],
  requires: ["quorum <= nodes"],
});
