/**
 * Copysets: sets of nodes that hold all replicas of some data, which is lost if they all fail together.
 *
 * See Cidon, Rumble, Stutsman, Katti, Ousterhout, and Rosenblum, "Copysets: reducing the frequency of data
 * loss in cloud storage" (USENIX ATC 2013), §2–§4. For random placement with a scatter width of 10, their
 * text gives 275,000 sets, but their formula N·C(S, R − 1) gives 225,000. This model follows the formula,
 * which is exact as long as S is less than half of the nodes.
 */

import { defineModel, type ModelFunction, type NumberInput } from "../../formula/model.ts";
import { binomial } from "../binomial.ts";
import { lossChance, windowSets } from "./copyset-chance.ts";

const CHOOSE = {
  tex: "\\mathrm{C}",
  arguments: ["one", "one"],
  ranges: [{ min: 0 }, { min: 0, max: 1e6 }],
  result: "one",
  meaning: "number of ways to choose k of n",
  compute: binomial,
} satisfies ModelFunction;

export const NODES = {
  tex: "N",
  dimension: "one",
  integer: true,
  min: 1,
  max: 1e7,
  meaning: "number of nodes",
} as const satisfies NumberInput;
export const REPLICAS = {
  tex: "R",
  dimension: "one",
  integer: true,
  min: 1,
  max: 20,
  default: 3,
  meaning: "replication factor",
} as const satisfies NumberInput;
export const COPYSETS = {
  tex: "c",
  dimension: "one",
  min: 1,
  meaning: "number of copysets (distinct sets of nodes that hold all replicas of some data)",
} as const satisfies NumberInput;

/**
 * Counts the copysets of each placement scheme. With many copysets, data loss is frequent but small. With few
 * copysets, data loss is rare but large.
 *
 * @example
 * models.copysetCount({ nodes: 9, replicas: 3, scatterWidth: 4 }).copyset; // => 6
 */
export const copysetCount = defineModel({
  id: "copysetCount",
  title: "Number of copysets by placement scheme",
  cites: ["Cidon et al. 2013, §3–§4"],
  assumes: [
    "copyset replication takes S/(R − 1) random permutations of the nodes and splits each into sets of R nodes; two of those sets rarely have more than one node in common",
    "under random placement, there is enough data to occupy every replica set that the placement rule permits",
  ],
  inputs: {
    nodes: NODES,
    replicas: { ...REPLICAS, min: 2 },
    scatterWidth: {
      tex: "S",
      dimension: "one",
      min: 1,
      meaning: "number of other nodes that hold replicas of a node's data",
    },
    chunks: {
      tex: "B",
      dimension: "one",
      min: 0,
      default: 0,
      meaning: "number of chunks placed at random across all nodes; used only for the output `scattered`",
    },
  },
  between: { all: { tex: "M", dimension: "one", meaning: "number of possible replica sets" } },
  outputs: {
    copyset: {
      tex: "c_{\\mathrm{copyset}}",
      dimension: "one",
      meaning: "number of copysets under copyset replication",
    },
    random: {
      tex: "c_{\\mathrm{random}}",
      dimension: "one",
      meaning:
        "number of copysets under random placement, where each chunk is stored on one node and on R − 1 of the next S nodes",
    },
    scattered: {
      tex: "c_B",
      dimension: "one",
      meaning: "expected number of copysets when the chunks are placed at random across all nodes",
    },
    fewest: {
      tex: "N/R",
      dimension: "one",
      meaning: "minimum number of copysets, reached with disjoint sets",
    },
  },
  functions: {
    choose: CHOOSE,
    windows: {
      tex: "W",
      arguments: ["one", "one", "one"],
      ranges: [
        { min: 0, max: 1e7 },
        { min: 0, max: 20 },
        { min: 0, max: 1e7 },
      ],
      result: "one",
      meaning:
        "number of sets that consist of one node and R − 1 of the next S nodes; this equals N·C(S, R − 1) if S is less than half the number of nodes",
      compute: windowSets,
    },
  },
  equations: [
    "all = choose(nodes, replicas)",
    "copyset = min(all, scatterWidth / (replicas - 1) * nodes / replicas)",
    "random = min(all, windows(nodes, replicas, scatterWidth))",
    "scattered = all > 1 ? -all * expm1(chunks * log1p(-1 / all)) : min(chunks, 1)",
    "fewest = nodes / replicas",
  ],
  requires: ["replicas <= nodes", "scatterWidth >= replicas - 1", "scatterWidth <= nodes - 1"],
});

/**
 * Predicts the probability and extent of data loss when nodes fail together, as in a power outage.
 *
 * @example
 * models.copysetLoss({ nodes: 9, failedNodes: 6, copysets: 3 }).lossProbability.toFixed(4); // => "0.6786"
 */
export const copysetLoss = defineModel({
  id: "copysetLoss",
  title: "Data loss when nodes fail together",
  cites: ["Cidon et al. 2013, §2–§3"],
  assumes: [
    "every set of F nodes is equally likely to fail",
    "if there are at most N/R copysets, they are disjoint; any further copysets are formed by splitting random permutations of the nodes into disjoint sets",
  ],
  inputs: {
    nodes: NODES,
    replicas: REPLICAS,
    failedNodes: {
      tex: "F",
      dimension: "one",
      integer: true,
      min: 0,
      meaning:
        "number of nodes that fail together; typically 0.5% to 1% of nodes do not recover from a power outage",
    },
    copysets: COPYSETS,
  },
  between: {
    all: { tex: "M", dimension: "one", meaning: "number of possible replica sets" },
    lost: {
      tex: "m",
      dimension: "one",
      meaning: "number of possible replica sets that consist only of failed nodes",
    },
  },
  outputs: {
    lossProbability: { tex: "p", dimension: "one", meaning: "probability that any data is lost" },
    lostShare: {
      tex: "s",
      dimension: "one",
      meaning: "expected fraction of data lost, which is the same for every placement",
    },
    lostShareIfAny: {
      tex: "s/p",
      dimension: "one",
      meaning: "expected fraction of data lost, given that some is lost",
    },
  },
  functions: {
    choose: CHOOSE,
    anyLost: {
      tex: "P",
      arguments: ["one", "one", "one", "one"],
      ranges: [{ min: 0, max: 1e7 }, { min: 0, max: 1e7 }, { min: 0, max: 20 }, { min: 0 }],
      result: "one",
      meaning:
        "probability that the failed nodes include every member of some copyset, computed by inclusion–exclusion over disjoint copysets",
      compute: lossChance,
    },
  },
  equations: [
    "all = choose(nodes, replicas)",
    "lost = choose(failedNodes, replicas)",
    "lossProbability = anyLost(failedNodes, nodes, replicas, copysets)",
    "lostShare = lost / all",
    "lostShareIfAny = lost == 0 ? 0 : lostShare / lossProbability",
  ],
  requires: ["replicas <= nodes", "failedNodes <= nodes", "copysets <= all * (1 + 1e-12)"],
});
