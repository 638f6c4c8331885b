/**
 * Load balance of consistent hashing with k virtual nodes per node. See `key-share-distribution.ts` for the
 * distributions.
 *
 * The relative standard deviation of a node's load, √((n − 1)/(kn + 1)), is the standard error in Lamping and
 * Veach 2014, figure 2.
 */
import { defineModel } from "../../formula/model.ts";
import { largestLoad, loadQuantile } from "./key-share-distribution.ts";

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
  title: "Load balance of consistent hashing with virtual nodes",
  cites: ["Lamping, Veach 2014, figure 2", "Stoica et al. 2001, §6.2", "David, Nagaraja 2003, §6.4"],
  assumes: [
    "virtual nodes and keys are hashed independently and uniformly",
    "all nodes have the same number of virtual nodes, and all keys carry the same load",
  ],
  inputs: {
    nodes: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 1,
      max: 100_000,
      meaning: "number of nodes on the ring",
    },
    points: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      max: 100_000,
      meaning: "number of virtual nodes per node",
    },
    keysPerNode: {
      tex: "c",
      dimension: "one",
      min: 0,
      max: 1e7,
      default: 0,
      meaning: "mean number of keys per node, or 0 for infinitely many",
    },
    probability: {
      tex: "p",
      dimension: "one",
      min: 0,
      below: 1,
      default: 0.99,
      meaning: "quantile level, such as 0.99 for the 99th percentile",
    },
  },
  outputs: {
    loadDeviation: {
      tex: "\\sigma",
      dimension: "one",
      meaning: "standard deviation of a node's load, relative to the mean load",
    },
    maxOverMean: { tex: "M", dimension: "one", meaning: "expected maximum load, relative to the mean load" },
    quantileOverMean: {
      tex: "q_p",
      dimension: "one",
      meaning: "p-quantile of a node's load, relative to the mean load",
    },
  },
  functions: {
    largest: {
      tex: "\\mathrm{E}\\max",
      arguments: ["one", "one", "one"],
      ranges: [
        { min: 1, max: 1e5 },
        { min: 1, max: 1e5 },
        { min: 0, max: 1e7 },
      ],
      result: "one",
      meaning:
        "expected maximum load relative to the mean load; node loads are modeled as gamma variables for infinitely many keys, and otherwise as negative binomial variables",
      compute: largestLoad,
    },
    quantile: {
      tex: "Q",
      arguments: ["one", "one", "one", "one"],
      result: "one",
      meaning:
        "quantile of a node's load relative to the mean load, computed from the beta or beta-binomial distribution",
      compute: loadQuantile,
    },
  },
  equations: [
    "loadDeviation = sqrt((nodes - 1) * (1 + (keysPerNode > 0 ? points / keysPerNode : 0)) / (points * nodes + 1))",
    "maxOverMean = largest(nodes, points, keysPerNode)",
    "quantileOverMean = quantile(nodes, points, keysPerNode, probability)",
  ],
});
