/**
 * Hot shards. The node with the hottest key saturates first, no matter how many nodes there are.
 *
 * If node j receives a fraction P_j of the operations and can process μ per second, the maximum throughput is
 * μ/max_j P_j (Lazowska et al., Quantitative System Performance, 1984, §5.2). Key popularity follows Zipf's
 * law, as in YCSB (Cooper et al., SoCC 2010, §5.1). Averaged over placements, the hottest key's node receives
 * p_1 + (1 − p_1)/n. With a front cache of the hottest keys, the hottest uncached key takes that role.
 */
import { harmonicNumber } from "../../core/math/harmonic.ts";
import { defineModel } from "../../formula/model.ts";

/**
 * Predicts the maximum throughput of a sharded store under Zipf-distributed keys, optionally behind a cache
 * of the hottest keys.
 *
 * @example
 * models.hotShard({ keys: 1, exponent: 0.99, nodes: 10, nodeCapacity: 1000 }).maxThroughput; // => 1000
 * models.hotShard({ keys: 1e6, exponent: 0, nodes: 10, nodeCapacity: 1000 }).evenThroughput; // => 10_000
 */
export const hotShard = defineModel({
  id: "hotShard",
  title: "Hot shard under Zipf's law",
  cites: ["Lazowska et al. 1984, §5.2", "Cooper et al. 2010, §5.1"],
  assumes: [
    "keys are placed at random on identical nodes, and all operations cost the same",
    "the node with the hottest uncached key is the busiest (otherwise the throughput is an upper bound)",
    "the cache has unlimited throughput and holds exactly the hottest keys",
  ],
  inputs: {
    keys: { tex: "N", dimension: "one", integer: true, min: 1, max: 1e12, meaning: "number of keys" },
    exponent: {
      tex: "s",
      dimension: "one",
      min: 0,
      max: 20,
      default: 0.99,
      meaning: "Zipf exponent of key popularity",
    },
    nodes: { tex: "n", dimension: "one", integer: true, min: 1, max: 1e9, meaning: "number of nodes" },
    nodeCapacity: {
      tex: "\\mu",
      dimension: "rate",
      above: 0,
      meaning: "maximum operations per second per node",
    },
    cachedKeys: {
      tex: "c",
      dimension: "one",
      integer: true,
      min: 0,
      default: 0,
      meaning: "number of hottest keys held in a front cache",
    },
  },
  between: {
    whole: { tex: "H", dimension: "one", meaning: "normalizing constant of the Zipf distribution" },
  },
  outputs: {
    hitShare: { tex: "h", dimension: "one", meaning: "fraction of operations served by the cache" },
    topKeyShare: {
      tex: "p_{c+1}",
      dimension: "one",
      meaning: "fraction of operations on the hottest uncached key",
    },
    hottestShare: {
      tex: "P_{\\max}",
      dimension: "one",
      meaning: "mean fraction of all operations that go to the node with the hottest uncached key",
    },
    maxThroughput: {
      tex: "X_{\\max}",
      dimension: "rate",
      meaning: "total throughput at which the hottest node saturates",
    },
    evenThroughput: {
      tex: "n\\mu/(1 - h)",
      dimension: "rate",
      meaning: "maximum total throughput if load were perfectly balanced",
    },
    efficiency: { tex: "\\eta", dimension: "one", meaning: "ratio of `maxThroughput` to `evenThroughput`" },
  },
  functions: {
    harmonic: {
      tex: "\\mathrm{H}",
      arguments: ["one", "one"],
      result: "one",
      meaning: "generalized harmonic number, the sum of i^−s, with a relative error below 1e-14",
      compute: harmonicNumber,
    },
  },
  equations: [
    "whole = harmonic(keys, exponent)",
    "hitShare = harmonic(cachedKeys, exponent) / whole",
    "topKeyShare = (cachedKeys + 1)^(-exponent) / whole",
    "hottestShare = topKeyShare + (1 - hitShare - topKeyShare) / nodes",
    "maxThroughput = nodeCapacity / hottestShare",
    "evenThroughput = nodes * nodeCapacity / (1 - hitShare)",
    "efficiency = maxThroughput / evenThroughput",
  ],
  requires: ["cachedKeys < keys", "hitShare < 1"],
});
