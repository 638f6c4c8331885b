/**
 * Consistent hashing with bounded loads: the load cap, and how far it displaces keys.
 *
 * No node holds more than ⌈cm/n⌉ of m keys (Mirrokni, Thorup, and Zadimoghaddam, SODA 2018, §1). The
 * displacement is derived for Protolab, assuming one ring position per node and many keys.
 *
 * Each node receives the keys of its own arc plus its predecessor's overflow, and passes on any excess over c
 * times the mean load. It is full if, for some k, the k arcs that end at it hold more keys than k nodes may.
 * The total length of k arcs is Beta(k, n − k). First-passage probabilities of such sums are binomial
 * (Takács, "Combinatorial Methods in the Theory of Stochastic Processes", 1967, §6), and their mean maximum
 * is a sum over k (Spitzer, Trans. AMS 82, 1956). As n → ∞, the overflow behaves like the wait in a D/M/1
 * queue at load 1/c.
 */
import { incompleteBeta } from "../../core/math/special.ts";
import { defineModel } from "../../formula/model.ts";

/**
 * Long sums are approximated by evaluating only some of their terms. At index k, the step to the next
 * evaluated term is about k/RESOLUTION, but at least 1.
 */
const RESOLUTION = 100;

/**
 * Sums `of(k, x)` over every possible number k of consecutive full nodes, which is k < nodes/factor. The
 * argument x is the fraction of the ring whose keys would exactly fill k nodes.
 */
function sumOverRuns(nodes: number, factor: number, of: (k: number, x: number) => number): number {
  const longest = nodes / factor;
  let sum = 0;
  for (let k = 1; k < longest;) {
    const block = Math.max(1, Math.floor(Math.min(k, longest - k) / RESOLUTION));
    const middle = k + (block - 1) / 2;
    const part = block * of(middle, middle / longest);
    sum += part;
    if (part < 1e-15 * sum) break;
    k += block;
  }
  return sum;
}

/** Returns the probability that at most k of n random points fall in a given fraction x of the ring. */
const atMost = (n: number, k: number, x: number): number => (k < 0 ? 0 : incompleteBeta(n - k, k + 1, 1 - x));

const fullShare = (nodes: number, factor: number): number =>
  sumOverRuns(nodes, factor, (k, x) => (atMost(nodes - 1, k - 1, x) - atMost(nodes - 1, k - 2, x)) / k);

const nodesPassed = (nodes: number, factor: number): number =>
  sumOverRuns(nodes, factor, (k, x) => atMost(nodes, k, x) - factor * atMost(nodes - 1, k - 1, x));

/**
 * Predicts the maximum load, the fraction of full nodes, and the displacement of keys under consistent
 * hashing with bounded loads.
 *
 * @example
 * models.boundedLoad({ keys: 1000, nodes: 10, factor: 1.25 }).capacity; // => 125
 */
export const boundedLoad = defineModel({
  id: "boundedLoad",
  title: "Consistent hashing with bounded loads",
  cites: ["Mirrokni et al. 2018, §1", "Takács 1967, §6", "Spitzer 1956"],
  assumes: [
    "each node has one position on the ring, hashes are uniform, and there are many keys per node",
    "a key goes to the first node clockwise that is not full",
  ],
  inputs: {
    keys: { tex: "m", dimension: "one", integer: true, min: 1, max: 1e12, meaning: "number of keys" },
    nodes: { tex: "n", dimension: "one", integer: true, min: 1, max: 1e9, meaning: "number of nodes" },
    factor: {
      tex: "c",
      dimension: "one",
      above: 1,
      max: 700,
      meaning: "load cap as a multiple of the mean load, 1 + ε",
    },
  },
  outputs: {
    capacity: { tex: "C", dimension: "one", meaning: "maximum number of keys per node" },
    maxOverMean: {
      tex: "C n/m",
      dimension: "one",
      meaning: "ratio of the maximum possible load to the mean load",
    },
    fullShare: {
      tex: "\\sigma",
      dimension: "one",
      meaning: "fraction of nodes that are full and overflow to their successor",
    },
    nodesPassed: { tex: "h", dimension: "one", meaning: "mean number of full nodes that a key skips" },
  },
  functions: {
    full: {
      tex: "P_{\\mathrm{full}}",
      arguments: ["one", "one"],
      result: "one",
      meaning:
        "probability that a node is full; a node is full if, for some k, this node and its k − 1 predecessors on the ring are assigned more keys than k nodes may store",
      compute: fullShare,
    },
    passed: {
      tex: "\\mathrm{E}\\max",
      arguments: ["one", "one"],
      result: "one",
      meaning: "mean overflow from a node to its successor, as a multiple of the mean load",
      compute: nodesPassed,
    },
  },
  equations: [
    "capacity = min(keys, ceil(factor * keys / nodes - 1e-9))",
    "maxOverMean = capacity * nodes / keys",
    "fullShare = full(nodes, maxOverMean)",
    "nodesPassed = passed(nodes, maxOverMean)",
  ],
});
