/**
 * A front cache of O(n log n) entries bounds the load imbalance of n nodes under any key popularity.
 *
 * Against a cache of c entries, the worst workload requests x > c keys uniformly, and y = x − c of them miss.
 * The busiest node holds about y/n + √(2(y/n) ln n) of those (Raab and Steger 1998, theorem 1). Relative to
 * an even split of the total load, it carries (y + √(2yn ln n))/(y + c).
 *
 * The maximum over y, derived for Protolab, is 1 + a/(2z), where a² = 2n ln n and z = √y = (c + √(c² +
 * a²c))/a. For c = κ n ln n, it depends only on κ, and is 1.366 for κ = 1. This applies when many keys miss.
 * For caches much smaller than n ln n, the worst case has few missing keys. A single one puts n/(c + 1) times
 * the even load on one node.
 *
 * Source: Fan, Lim, Andersen, and Kaminsky, "Small cache, big effect: provable load balancing for randomly
 * partitioned cluster services", SoCC 2011, §3.
 */
import { incompleteGammaP } from "../../core/math/special.ts";
import { defineModel } from "../../formula/model.ts";

/**
 * Up to this many uncached keys per node, the imbalance is computed directly, because the asymptotic bound is
 * unreliable.
 */
const FEW_KEYS_PER_NODE = 4;

/**
 * Returns the busiest node's load relative to an even split, when `entries` keys are cached and `missing`
 * keys are placed at random. The busiest node has at least one key.
 */
function imbalance(nodes: number, entries: number, missing: number): number {
  let fullest = 1;
  for (let keys = 2; ; keys++) {
    const any = -Math.expm1(-nodes * incompleteGammaP(keys, missing / nodes));
    fullest += any;
    if (any < 1e-12 && keys * nodes > missing) return (nodes * fullest) / (missing + entries);
  }
}

/**
 * Returns the number of uncached keys that maximizes the load imbalance. Considers at most
 * `FEW_KEYS_PER_NODE` uncached keys per node.
 */
function worstFew(nodes: number, entries: number): number {
  let worst = 1;
  let most = 0;
  for (let missing = 1; missing <= FEW_KEYS_PER_NODE * nodes; missing = Math.ceil(1.2 * missing)) {
    const load = imbalance(nodes, entries, missing);
    if (load > most) {
      worst = missing;
      most = load;
    }
  }
  return worst;
}

/**
 * Computes the worst-case load imbalance behind a front cache, over all key popularity distributions.
 *
 * @example
 * models.smallCache({ nodes: 100, entries: 461 }).worstImbalance > 1.36; // => true
 */
export const smallCache = defineModel({
  id: "smallCache",
  title: "Worst-case imbalance behind a front cache (small cache, big effect)",
  cites: ["Fan et al. 2011, §3", "Raab, Steger 1998, theorem 1"],
  assumes: [
    "the cache holds the most popular keys, and keys are placed on nodes at random",
    "when many keys miss the cache, the busiest node's load is taken from an asymptotic bound; this overestimates the load by up to 10%",
    "the adversary knows the cache size and the number of nodes, but not the hash function",
  ],
  inputs: {
    nodes: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 2,
      max: 1e9,
      meaning: "number of nodes behind the cache",
    },
    entries: {
      tex: "c",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e12,
      meaning: "cache capacity, in keys",
    },
  },
  between: {
    scatter: { tex: "a", dimension: "one", meaning: "coefficient of the balls-into-bins bound, √(2n ln n)" },
    root: {
      tex: "z",
      dimension: "one",
      meaning:
        "square root of y, where y is the number of uncached keys that maximizes the asymptotic bound on the imbalance",
    },
    bound: {
      tex: "G_b",
      dimension: "one",
      meaning: "worst imbalance with many uncached keys (asymptotic bound)",
    },
    few: {
      tex: "y_1",
      dimension: "one",
      meaning: "number of uncached keys that causes the worst imbalance, considering only numbers up to 4n",
    },
    fewLoad: { tex: "G_1", dimension: "one", meaning: "worst imbalance with at most 4n uncached keys" },
  },
  functions: {
    worstFew: {
      tex: "y_1",
      arguments: ["one", "one"],
      ranges: [
        { min: 1, max: 1e9 },
        { min: 0, max: 1e12 },
      ],
      result: "one",
      meaning: "number of uncached keys, up to 4n, that maximizes the busiest node's load",
      compute: worstFew,
    },
    imbalance: {
      tex: "G",
      arguments: ["one", "one", "one"],
      ranges: [
        { min: 1, max: 1e9 },
        { min: 0, max: 1e12 },
        { min: 0, max: 1e7 },
      ],
      result: "one",
      meaning:
        "busiest node's load relative to an even split; the nodes' key counts are treated as independent, and the busiest node has at least one key",
      compute: imbalance,
    },
  },
  outputs: {
    cacheScale: {
      tex: "n \\ln n",
      dimension: "one",
      meaning: "n ln n, the order of magnitude of the cache size that guarantees a balanced load",
    },
    worstKeys: {
      tex: "x^*",
      dimension: "one",
      meaning: "number of keys that the worst-case workload requests uniformly",
    },
    worstImbalance: {
      tex: "G",
      dimension: "one",
      meaning: "worst-case load on the busiest node, as a multiple of the mean load per node",
    },
  },
  equations: [
    "cacheScale = nodes * log(nodes)",
    "scatter = sqrt(2 * cacheScale)",
    "root = (entries + sqrt(entries * (entries + scatter^2))) / scatter",
    "bound = 1 + scatter / (2 * root)",
    "few = worstFew(nodes, entries)",
    "fewLoad = imbalance(nodes, entries, few)",
    "worstKeys = entries + (fewLoad > bound ? few : root^2)",
    "worstImbalance = max(bound, fewLoad)",
  ],
});
