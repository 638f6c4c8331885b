/** The best precision that any clock synchronization algorithm can guarantee. */
import { defineModel } from "../../formula/model.ts";

/**
 * Computes the Lundelius–Lynch lower bound on the worst-case skew among n synchronized clocks.
 *
 * @example
 * models.clockSkewLimit({ nodes: 4, delaySpread: ms(2) }).skew; // => 0.0015
 */
export const clockSkewLimit = defineModel({
  id: "clockSkewLimit",
  title: "Best synchronisation of n clocks",
  cites: ["Lundelius, Lynch 1984, Theorem 1"],
  assumes: [
    "every node can talk to every other, over links whose delays may be anywhere in a range of that width",
    "clocks do not drift, nothing fails, and no node knows the true time",
  ],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 1, max: 1e9, meaning: "nodes" },
    delaySpread: {
      tex: "u",
      dimension: "time",
      min: 0,
      meaning: "the longest delay of a message less the shortest",
    },
  },
  outputs: {
    skew: {
      tex: "s",
      dimension: "time",
      meaning: "distance of two clocks that no algorithm can rule out, and one attains",
    },
  },
  equations: ["skew = delaySpread * (1 - 1 / nodes)"],
});
