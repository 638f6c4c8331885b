/** Bounds on a hybrid logical clock, and the size of its timestamps. */
import { defineModel } from "../../formula/model.ts";

/**
 * Gives bounds on how far a hybrid logical clock runs ahead of physical time and how large its counter grows.
 *
 * @example
 * models.hybridClock({ nodes: 4, skew: ms(5), tick: ms(1) }).counterBound; // => 24
 * models.hybridClock({ nodes: 100, skew: 0 }).vectorBytes; // => 800
 */
export const hybridClock = defineModel({
  id: "hybridClock",
  title: "Bounds of a hybrid logical clock (HLC)",
  cites: ["Kulkarni, Demirbas, Madappa, Avva, Leone 2014, Theorems 3 and 4", "Charron-Bost 1991"],
  assumes: [
    "no two physical clocks are farther apart than the skew",
    "a node's physical clock advances by at least one tick between two of its events",
  ],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 1, max: 1e9, meaning: "nodes" },
    skew: {
      tex: "\\varepsilon",
      dimension: "time",
      min: 0,
      meaning: "the farthest that two physical clocks are apart",
    },
    tick: {
      tex: "\\tau",
      dimension: "time",
      above: 0,
      default: 1e-6,
      meaning: "step in which physical clocks count",
    },
    timeBytes: { tex: "b", dimension: "size", above: 0, default: 8, meaning: "bytes of one number" },
  },
  outputs: {
    aheadBound: {
      tex: "|l - pt|",
      dimension: "time",
      meaning: "how far a hybrid time can be from its node's physical clock",
    },
    counterBound: { tex: "c", dimension: "one", meaning: "the greatest counter" },
    hybridBytes: { tex: "B_h", dimension: "size", meaning: "time stamp of a hybrid clock, or of Lamport's" },
    vectorBytes: {
      tex: "B_v",
      dimension: "size",
      meaning: "time stamp of a vector clock: no smaller one can distinguish concurrent events",
    },
  },
  equations: [
    "aheadBound = skew",
    "counterBound = nodes * (skew / tick + 1)",
    "hybridBytes = timeBytes",
    "vectorBytes = nodes * timeBytes",
  ],
});
