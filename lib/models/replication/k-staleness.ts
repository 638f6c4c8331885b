/** k-staleness: how many versions behind a read can be when quorums are chosen at random. */
import { defineModel } from "../../formula/model.ts";

/**
 * Predicts the probability that a read from a random quorum returns one of the last k versions.
 *
 * @example
 * models.kStaleness({ replicas: 3, read: 1, write: 1, versions: 2 }).freshRead.toFixed(4); // => "0.5556"
 */
export const kStaleness = defineModel({
  id: "kStaleness",
  title: "k-staleness of random quorums",
  cites: ["Bailis, Venkataraman, Franklin, Hellerstein, Stoica 2012, §3.1"],
  assumes: [
    "each quorum is chosen independently at random",
    "a write reaches only the W replicas of its quorum; a store that sends writes to all replicas returns fresher data than predicted",
  ],
  inputs: {
    replicas: { tex: "N", dimension: "one", integer: true, min: 1, max: 1000, meaning: "number of replicas" },
    read: {
      tex: "R",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of replicas that a read contacts",
    },
    write: {
      tex: "W",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of replicas that a write reaches",
    },
    versions: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "number of most recent versions that count as fresh",
    },
  },
  outputs: {
    staleRead: {
      tex: "p_{sk}",
      dimension: "one",
      meaning: "probability that a read returns a version older than the last k",
    },
    freshRead: {
      tex: "1 - p_{sk}",
      dimension: "one",
      meaning: "probability that a read returns one of the last k versions",
    },
  },
  functions: {
    apart: {
      tex: "\\binom{N - W}{R} / \\binom{N}{R}",
      arguments: ["one", "one", "one"],
      ranges: [
        { min: 0, max: 1e6 },
        { min: 0, max: 1e6 },
        { min: 0, max: 1e6 },
      ],
      result: "one",
      meaning: "probability that random sets of R and W replicas do not intersect",
      compute(n: number, r: number, w: number) {
        let chance = 1;
        for (let i = 0; i < r; i++) chance *= Math.max(0, n - w - i) / (n - i);
        return chance;
      },
    },
  },
  equations: ["staleRead = apart(replicas, read, write) ^ versions", "freshRead = 1 - staleRead"],
  requires: ["read <= replicas", "write <= replicas"],
});
