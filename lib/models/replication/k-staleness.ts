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
  title: "Versions behind of random quorums",
  cites: ["Bailis, Venkataraman, Franklin, Hellerstein, Stoica 2012, §3.1"],
  assumes: [
    "each quorum is drawn at random, independently of the others",
    "a write stays on its W replicas: a store that sends it to all is fresher",
  ],
  inputs: {
    replicas: { tex: "N", dimension: "one", integer: true, min: 1, max: 1000, meaning: "replicas" },
    read: { tex: "R", dimension: "one", integer: true, min: 1, meaning: "replicas that a read asks" },
    write: { tex: "W", dimension: "one", integer: true, min: 1, meaning: "replicas that a write reaches" },
    versions: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "newest versions that are fresh enough",
    },
  },
  outputs: {
    staleRead: { tex: "p_{sk}", dimension: "one", meaning: "chance that a read returns an older one" },
    freshRead: { tex: "1 - p_{sk}", dimension: "one", meaning: "chance that it returns one of them" },
  },
  functions: {
    apart: {
      tex: "\\binom{N - W}{R} / \\binom{N}{R}",
      arguments: ["one", "one", "one"],
      result: "one",
      meaning: "chance that two random sets of R and W have no member in common",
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
