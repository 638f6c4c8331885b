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
import { incompleteGammaP } from "../../core/special.ts";
import { defineModel } from "../../formula/model.ts";

/**
 * Up to this many uncached keys per node, the imbalance is computed directly, because the asymptotic bound is
 * unreliable.
 */
const FEW = 4;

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

/** Returns the number of uncached keys, up to a few per node, that maximizes the imbalance. */
function worstFew(nodes: number, entries: number): number {
  let [worst, most] = [1, 0];
  for (let missing = 1; missing <= FEW * nodes; missing = Math.ceil(1.2 * missing)) {
    const load = imbalance(nodes, entries, missing);
    if (load > most) [worst, most] = [missing, load];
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
  title: "Small cache, big effect",
  cites: ["Fan et al. 2011, §3", "Raab, Steger 1998, theorem 1"],
  assumes: [
    "the cache holds the most popular keys; keys are placed at random",
    "of many keys that miss, the fullest node has as many as its bound says, which is up to a tenth more",
    "an adversary knows cache and nodes, but not the hash",
  ],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 2, max: 1e9, meaning: "nodes behind the cache" },
    entries: { tex: "c", dimension: "one", integer: true, min: 1, max: 1e12, meaning: "keys in the cache" },
  },
  between: {
    scatter: { tex: "a", dimension: "one", meaning: "√(2n ln n)" },
    root: {
      tex: "z",
      dimension: "one",
      meaning: "square root of the missing keys at which the bound is worst",
    },
    bound: { tex: "G_b", dimension: "one", meaning: "imbalance there" },
    few: { tex: "y_1", dimension: "one", meaning: "missing keys that are worst if they are few" },
    fewLoad: { tex: "G_1", dimension: "one", meaning: "imbalance there" },
  },
  functions: {
    worstFew: {
      tex: "y_1",
      arguments: ["one", "one"],
      result: "one",
      meaning:
        "keys thrown into n nodes, up to 4n of them, for which the fullest node has the largest share of the load",
      compute: worstFew,
    },
    imbalance: {
      tex: "G",
      arguments: ["one", "one", "one"],
      result: "one",
      meaning: "load of the fullest node over the mean, with nodes as independent but for the first key",
      compute: imbalance,
    },
  },
  outputs: {
    cacheScale: {
      tex: "n \\ln n",
      dimension: "one",
      meaning: "entries that the theorem's order of growth names",
    },
    worstKeys: { tex: "x^*", dimension: "one", meaning: "keys that the worst load asks evenly" },
    worstImbalance: {
      tex: "G",
      dimension: "one",
      meaning: "load of the fullest node under the worst load, over the whole load divided by n",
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
