/**
 * The number of nodes that are down at once under independent failures, and how often that loses data.
 *
 * Each node is up for a mean time MTTF and then down for a mean time T while it is rebuilt. Whatever the
 * distributions of those times, it is down a fraction p = T/(MTTF + T) of the time, and the number of nodes
 * down is binomial.
 *
 * Cidon, Escriva, Katti, Rosenblum, and Sirer ("Tiered replication: a cost-effective alternative to full
 * cluster geo-replication", USENIX ATC 2015, §2) use a Poisson distribution, which is the limit for many
 * nodes that are rarely down.
 */
import { incompleteBeta, logGamma } from "../../core/math/special.ts";
import { defineModel, type NumberInput } from "../../formula/model.ts";
import { lossChance } from "./copyset-chance.ts";
import { COPYSETS, NODES, REPLICAS } from "./copysets.ts";

const MTTF = {
  tex: "\\mathit{MTTF}",
  dimension: "time",
  above: 0,
  meaning: "mean time until a node fails permanently",
} as const satisfies NumberInput;
const RECOVERY_TIME = {
  tex: "1/\\mu",
  dimension: "time",
  above: 0,
  meaning: "mean time until a failed node's data is fully replicated again (see the recoveryTime model)",
} as const satisfies NumberInput;
const RATES = {
  failureRate: {
    tex: "\\lambda",
    dimension: "rate",
    meaning: "node failures per second across the cluster; nodes that are down cannot fail",
  },
  load: { tex: "\\rho", dimension: "one", meaning: "mean number of nodes down" },
} as const;
const ASSUMES = [
  "nodes fail independently",
  "rebuilding starts as soon as a node fails; lifetimes and rebuild times can have any distribution",
];
const RATE_EQUATIONS = [
  "failureRate = nodes / (mttf + recoveryTime)",
  "load = failureRate * recoveryTime",
] as const;

/** Returns the probability that exactly i nodes are down, if each is down a fraction `share` of the time. */
function chanceDown(i: number, nodes: number, share: number): number {
  if (i > nodes) return 0;
  const ways = logGamma(nodes + 1) - logGamma(i + 1) - logGamma(nodes - i + 1);
  return Math.exp(ways + i * Math.log(share) + (nodes - i) * Math.log1p(-share));
}

/**
 * Returns the expected value of `value(i)`, where i is the number of nodes that are down. The function
 * `value` must be non-decreasing, and must return 0 for i < `first`.
 */
function overNodesDown(nodes: number, share: number, first: number, value: (i: number) => number): number {
  const mean = nodes * share;
  const width = 12 * Math.sqrt(mean) + 40;
  const from = Math.max(first, Math.floor(mean - width));
  let weight = chanceDown(from, nodes, share);
  let sum = 0;
  for (let i = from; i <= nodes; i++) {
    sum += weight * value(i);
    if (i > mean && weight < 1e-18 * sum) break;
    weight *= ((nodes - i) / (i + 1)) * (share / (1 - share));
  }
  return sum;
}

/**
 * Predicts how likely and how often a given number of nodes are down at the same time.
 *
 * @example
 * models.simultaneousFailures({ nodes: 2, mttf: 30, recoveryTime: 10, failures: 2 }).probability.toFixed(4); // => "0.0625"
 */
export const simultaneousFailures = defineModel({
  id: "simultaneousFailures",
  title: "Simultaneous node failures",
  cites: ["Cidon et al. 2015, §2", "Barlow, Proschan 1975"],
  assumes: ASSUMES,
  inputs: {
    nodes: NODES,
    mttf: MTTF,
    recoveryTime: RECOVERY_TIME,
    failures: {
      tex: "i",
      dimension: "one",
      integer: true,
      min: 0,
      max: 10_000,
      meaning: "number of nodes down at the same time",
    },
  },
  outputs: {
    ...RATES,
    probability: {
      tex: "\\mathrm{Pr}(i)",
      dimension: "one",
      meaning: "fraction of time with exactly i nodes down",
    },
    atLeast: {
      tex: "\\mathrm{Pr}(\\ge i)",
      dimension: "one",
      meaning: "fraction of time with at least i nodes down",
    },
    frequency: {
      tex: "f_i",
      dimension: "rate",
      meaning: "rate at which the number of nodes down rises to i",
    },
  },
  functions: {
    exactly: {
      tex: "\\mathrm{Pr}",
      arguments: ["one", "one", "one"],
      result: "one",
      meaning: "C(n, i) p^i (1 − p)^(n − i)",
      compute: (count: number, nodes: number, load: number) => chanceDown(count, nodes, load / nodes),
    },
    exceeds: {
      tex: "\\bar F",
      arguments: ["one", "one", "one"],
      result: "one",
      meaning: "probability that a binomial variable is at least i, from the incomplete beta function",
      compute: (count: number, nodes: number, load: number) =>
        count === 0 ? 1 : incompleteBeta(count, nodes - count + 1, load / nodes),
    },
  },
  equations: [
    ...RATE_EQUATIONS,
    "probability = exactly(failures, nodes, load)",
    "atLeast = exceeds(failures, nodes, load)",
    "frequency = probability * failures / recoveryTime",
  ],
  requires: ["failures <= nodes"],
});

/**
 * Predicts how often independent node failures overlap enough to take down all replicas of some data.
 *
 * @example
 * models.independentLoss({ nodes: 5000, mttf: "10 yr", recoveryTime: "30 min", copysets: 8333 }).mttdl > 3.15e7; // => true
 */
export const independentLoss = defineModel({
  id: "independentLoss",
  title: "Data loss from independent node failures",
  cites: ["Cidon et al. 2015, §2", "Cidon et al. 2013, §3"],
  assumes: [
    ...ASSUMES,
    "up to N/R copysets (sets of R nodes that hold the same data) are disjoint; any further copysets are formed by splitting random permutations of the N nodes into disjoint sets",
    "a loss lasts until one node of the lost copyset is rebuilt",
  ],
  inputs: {
    nodes: NODES,
    replicas: REPLICAS,
    mttf: MTTF,
    recoveryTime: RECOVERY_TIME,
    copysets: COPYSETS,
  },
  outputs: {
    ...RATES,
    lossProbability: {
      tex: "\\mathrm{Pr}_{\\mathrm{loss}}",
      dimension: "one",
      meaning: "fraction of time that some copyset is entirely down",
    },
    lossRate: { tex: "f_{\\mathrm{loss}}", dimension: "rate", meaning: "data loss events per second" },
    mttdl: {
      tex: "\\mathit{MTTDL}",
      dimension: "time",
      meaning:
        "mean time between data losses; if some data is always lost, no new loss can start, and the value is reported as 1e300 × MTTF",
    },
  },
  functions: {
    lossShare: {
      tex: "\\Sigma",
      arguments: ["one", "one", "one", "one"],
      ranges: [{ min: 0 }, { min: 1, max: 1e7 }, { min: 1, max: 20 }, { min: 0 }],
      result: "one",
      meaning: "Σ Pr(i) · P(loss | i)",
      compute: (load: number, n: number, r: number, c: number) =>
        Math.min(
          1,
          overNodesDown(n, load / n, r, (i) => lossChance(i, n, r, c)),
        ),
    },
    completed: {
      tex: "\\Delta",
      arguments: ["one", "one", "one", "one"],
      ranges: [{ min: 0 }, { min: 1, max: 1e7 }, { min: 1, max: 20 }, { min: 0 }],
      result: "one",
      meaning:
        "expected number of down nodes whose failure took down the last replica of some data, Σ Pr(i) · i · (P(loss | i) − P(loss | i − 1))",
      compute(load: number, n: number, r: number, c: number) {
        let last = -1;
        let before = 0;
        return overNodesDown(n, load / n, r, (i) => {
          const fewer = last === i - 1 ? before : lossChance(i - 1, n, r, c);
          [last, before] = [i, lossChance(i, n, r, c)];
          return i * (before - fewer);
        });
      },
    },
  },
  equations: [
    ...RATE_EQUATIONS,
    "lossProbability = lossShare(load, nodes, replicas, copysets)",
    "lossRate = completed(load, nodes, replicas, copysets) / recoveryTime",
    "mttdl = lossRate > 0 ? 1 / lossRate : 1e300 * mttf",
  ],
  requires: ["replicas <= nodes"],
});
