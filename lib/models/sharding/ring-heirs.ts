/**
 * The number of nodes that take over keys when a node leaves a hash ring, or give up keys when one joins.
 *
 * This result is derived for Protolab. All orders of the virtual nodes on the ring are equally likely. The k
 * virtual nodes of the departing node therefore fall into the Nk gaps of the N other nodes with Bose–Einstein
 * statistics (Feller, An Introduction to Probability Theory, vol. 1, 3rd ed. 1968, §II.5). A node takes over
 * nothing if its k gaps are all empty, which has probability C(Nk − 1, k)/C(Nk + k − 1, k).
 *
 * Without virtual nodes, a single successor takes over all the keys, which doubles its expected load. This is
 * why Dynamo uses virtual nodes (DeCandia et al., SOSP 2007, §4.2).
 */
import { defineModel } from "../../formula/model.ts";

/**
 * Returns the probability that a given one of the `others` remaining nodes takes over no keys from the
 * departing node.
 */
export function untouched(others: number, points: number): number {
  if (others === 1) return 0;
  let sum = 0;
  for (let i = 0; i < points; i++) sum += Math.log1p(-points / (others * points + i));
  return Math.exp(sum);
}

/**
 * Computes how many nodes take over keys when a node leaves a hash ring. By symmetry, as many give up keys
 * when a node joins.
 *
 * @example
 * models.ringHeirs({ nodes: 10, points: 1 }).heirs; // => 1
 * models.ringHeirs({ nodes: 3, points: 2 }).heirs; // => 1.4
 */
export const ringHeirs = defineModel({
  id: "ringHeirs",
  title: "Nodes that take over keys when a node leaves a hash ring",
  cites: ["Feller 1968, §II.5", "DeCandia et al. 2007, §4.2"],
  assumes: [
    "virtual nodes are hashed independently and uniformly",
    "all nodes have the same number of virtual nodes",
  ],
  inputs: {
    nodes: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 2,
      max: 1e6,
      meaning: "number of nodes, including the one that leaves or joins",
    },
    points: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      meaning: "number of virtual nodes per node",
    },
  },
  outputs: {
    heirs: { tex: "h", dimension: "one", meaning: "mean number of nodes that take over some of the keys" },
    heirShare: {
      tex: "h/(n - 1)",
      dimension: "one",
      meaning: "mean fraction of the remaining nodes that take over some of the keys",
    },
  },
  functions: {
    untouched: {
      tex: "p_0",
      arguments: ["one", "one"],
      ranges: [
        { min: 0, max: 1e6 },
        { min: 0, max: 1e6 },
      ],
      result: "one",
      meaning: "probability that a given node takes over no keys, C(Nk − 1, k)/C(Nk + k − 1, k)",
      compute: untouched,
    },
  },
  equations: ["heirShare = 1 - untouched(nodes - 1, points)", "heirs = (nodes - 1) * heirShare"],
});
