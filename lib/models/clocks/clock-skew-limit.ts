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
  title: "Lower bound on clock skew among n nodes (Lundelius–Lynch)",
  cites: ["Lundelius, Lynch 1984, Theorem 1"],
  assumes: [
    "the network is fully connected, and a message can take any delay within a range of width delaySpread",
    "clocks do not drift, there are no failures, and no node knows the true time",
  ],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 1, max: 1e9, meaning: "number of nodes" },
    delaySpread: {
      tex: "u",
      dimension: "time",
      min: 0,
      meaning: "maximum message delay minus minimum message delay",
    },
  },
  outputs: {
    skew: {
      tex: "s",
      dimension: "time",
      meaning:
        "smallest worst-case skew between two clocks that any algorithm can guarantee (the bound is tight)",
    },
  },
  equations: ["skew = delaySpread * (1 - 1 / nodes)"],
});
