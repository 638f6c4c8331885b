/**
 * Copysets: sets of nodes that hold all replicas of some data, which is lost if they all fail together.
 *
 * See Cidon, Rumble, Stutsman, Katti, Ousterhout, and Rosenblum, "Copysets: reducing the frequency of data
 * loss in cloud storage" (USENIX ATC 2013), §2–§4. For random placement with a scatter width of 10, their
 * text gives 275,000 sets, but their formula N·C(S, R − 1) gives 225,000. This model follows the formula,
 * which is exact as long as S is less than half of the nodes.
 */
import { defineModel, type ModelFunction, type NumberInput } from "../../formula/model.ts";
import { binomial, lossChance, windowSets } from "./copyset-chance.ts";

export const CHOOSE = {
  tex: "\\mathrm{C}",
  arguments: ["one", "one"],
  result: "one",
  meaning: "ways to choose k of n",
  compute: binomial,
} satisfies ModelFunction;

export const NODES = {
  tex: "N",
  dimension: "one",
  integer: true,
  min: 1,
  max: 1e7,
  meaning: "nodes",
} as const satisfies NumberInput;
export const REPLICAS = {
  tex: "R",
  dimension: "one",
  integer: true,
  min: 1,
  max: 20,
  default: 3,
  meaning: "copies of everything",
} as const satisfies NumberInput;
export const COPYSETS = {
  tex: "c",
  dimension: "one",
  min: 1,
  meaning: "different sets of nodes that hold all copies of something",
} as const satisfies NumberInput;

/**
 * Counts the copysets of each placement scheme. Many copysets mean frequent small losses, and few mean rare
 * large ones.
 *
 * @example
 * models.copysetCount({ nodes: 9, replicas: 3, scatterWidth: 4 }).copyset; // => 6
 */
export const copysetCount = defineModel({
  id: "copysetCount",
  title: "Copysets of a placement",
  cites: ["Cidon et al. 2013, §3–§4"],
  assumes: [
    "copyset replication: S/(R − 1) random orders of the nodes, each cut into sets of R, which seldom have two nodes in common",
    "random placement holds enough data to use every set that it may",
  ],
  inputs: {
    nodes: NODES,
    replicas: { ...REPLICAS, min: 2 },
    scatterWidth: {
      tex: "S",
      dimension: "one",
      min: 1,
      meaning: "other nodes that hold copies of a node's data",
    },
    chunks: {
      tex: "B",
      dimension: "one",
      min: 0,
      default: 0,
      meaning: "pieces of data placed anywhere at random, for `scattered`",
    },
  },
  between: { all: { tex: "M", dimension: "one", meaning: "sets that there are" } },
  outputs: {
    copyset: { tex: "c_{\\mathrm{copyset}}", dimension: "one", meaning: "by copyset replication" },
    random: {
      tex: "c_{\\mathrm{random}}",
      dimension: "one",
      meaning: "by random placement on a node and R − 1 of the S that follow it",
    },
    scattered: {
      tex: "c_B",
      dimension: "one",
      meaning: "by random placement of the chunks on all nodes, on average",
    },
    fewest: { tex: "N/R", dimension: "one", meaning: "by disjoint sets, the least" },
  },
  functions: {
    choose: CHOOSE,
    windows: {
      tex: "W",
      arguments: ["one", "one", "one"],
      result: "one",
      meaning: "sets of a node and R − 1 of the S that follow it: N·C(S, R − 1) up to half of the nodes",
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
    "any nodes are as likely to fail together",
    "up to N/R copysets are disjoint; more come from random orders of all nodes, each cut into disjoint sets",
  ],
  inputs: {
    nodes: NODES,
    replicas: REPLICAS,
    failedNodes: {
      tex: "F",
      dimension: "one",
      integer: true,
      min: 0,
      meaning: "nodes that fail together: 0.5 to 1 % of them do not come back after a power cut",
    },
    copysets: COPYSETS,
  },
  between: {
    all: { tex: "M", dimension: "one", meaning: "sets that there are" },
    lost: { tex: "m", dimension: "one", meaning: "sets among the failed nodes" },
  },
  outputs: {
    lossProbability: { tex: "p", dimension: "one", meaning: "chance that anything is lost" },
    lostShare: {
      tex: "s",
      dimension: "one",
      meaning: "share of the data that is lost on average, the same for every placement",
    },
    lostShareIfAny: { tex: "s/p", dimension: "one", meaning: "the same when there is a loss" },
  },
  functions: {
    choose: CHOOSE,
    anyLost: {
      tex: "P",
      arguments: ["one", "one", "one", "one"],
      result: "one",
      meaning:
        "chance that the failed nodes hold a whole copyset, by inclusion and exclusion over disjoint sets",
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
