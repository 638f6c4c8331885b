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
    "no two physical clocks differ by more than the input named skew",
    "a node's physical clock advances by at least one tick between any two events at that node",
  ],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 1, max: 1e9, meaning: "number of nodes" },
    skew: {
      tex: "\\varepsilon",
      dimension: "time",
      min: 0,
      meaning: "maximum difference between two physical clocks",
    },
    tick: {
      tex: "\\tau",
      dimension: "time",
      above: 0,
      default: 1e-6,
      meaning: "resolution of the physical clocks",
    },
    timeBytes: { tex: "b", dimension: "size", above: 0, default: 8, meaning: "size of one clock value" },
  },
  outputs: {
    aheadBound: {
      tex: "|l - pt|",
      dimension: "time",
      meaning: "maximum difference between a node's hybrid time and its physical clock",
    },
    counterBound: { tex: "c", dimension: "one", meaning: "maximum value of the logical counter" },
    hybridBytes: { tex: "B_h", dimension: "size", meaning: "size of a hybrid or Lamport timestamp" },
    vectorBytes: {
      tex: "B_v",
      dimension: "size",
      meaning:
        "size of a vector timestamp, which is the smallest kind of timestamp that can detect concurrent events",
    },
  },
  equations: [
    "aheadBound = skew",
    "counterBound = nodes * (skew / tick + 1)",
    "hybridBytes = timeBytes",
    "vectorBytes = nodes * timeBytes",
  ],
});
