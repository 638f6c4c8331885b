/**
 * Load balance of consistent hashing with k virtual nodes per node. See `key-share-law.ts` for the
 * distributions.
 *
 * The relative standard deviation of a node's load, √((n − 1)/(kn + 1)), is the standard error in Lamping and
 * Veach 2014, figure 2.
 */
import { defineModel } from "../../formula/model.ts";
import { largestLoad, loadQuantile } from "./key-share-law.ts";

/**
 * Predicts the load imbalance on a hash ring with virtual nodes: the standard deviation, a quantile, and the
 * expected maximum, each relative to the mean load.
 *
 * @example
 * models.keyShares({ nodes: 2, points: 1 }).maxOverMean; // => 1.5
 * models.keyShares({ nodes: 1000, points: 100 }).loadDeviation; // => Math.sqrt(999 / 100_001)
 */
export const keyShares = defineModel({
  id: "keyShares",
  title: "Shares of keys on a ring with virtual nodes",
  cites: ["Lamping, Veach 2014, figure 2", "Stoica et al. 2001, §6.2", "David, Nagaraja 2003, §6.4"],
  assumes: [
    "points and keys are hashed independently and uniformly",
    "all nodes have the same number of points; keys are alike in load",
  ],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 1, max: 100_000, meaning: "nodes on the ring" },
    points: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      max: 100_000,
      meaning: "points of each node",
    },
    keysPerNode: {
      tex: "c",
      dimension: "one",
      min: 0,
      max: 1e7,
      default: 0,
      meaning: "keys over nodes; 0: enough that only the ring counts",
    },
    probability: {
      tex: "p",
      dimension: "one",
      min: 0,
      below: 1,
      default: 0.99,
      meaning: "level of the quantile",
    },
  },
  outputs: {
    loadDeviation: {
      tex: "\\sigma",
      dimension: "one",
      meaning: "standard deviation of a node's load, over the mean",
    },
    maxOverMean: { tex: "M", dimension: "one", meaning: "mean of the largest load, over the mean" },
    quantileOverMean: { tex: "q_p", dimension: "one", meaning: "p-quantile of a node's load, over the mean" },
  },
  functions: {
    largest: {
      tex: "\\mathrm{E}\\max",
      arguments: ["one", "one", "one"],
      result: "one",
      meaning:
        "mean of the largest load over the mean: quadrature of gamma laws, or a sum over negative binomial ones",
      compute: largestLoad,
    },
    quantile: {
      tex: "Q",
      arguments: ["one", "one", "one", "one"],
      result: "one",
      meaning: "quantile of the beta, or of the beta-binomial law",
      compute: loadQuantile,
    },
  },
  equations: [
    "loadDeviation = sqrt((nodes - 1) * (1 + (keysPerNode > 0 ? points / keysPerNode : 0)) / (points * nodes + 1))",
    "maxOverMean = largest(nodes, points, keysPerNode)",
    "quantileOverMean = quantile(nodes, points, keysPerNode, probability)",
  ],
});
