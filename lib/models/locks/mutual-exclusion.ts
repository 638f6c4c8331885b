/**
 * Message complexity and delays of distributed mutual exclusion algorithms.
 *
 * Counts are averaged over a random requesting node, which may be the coordinator or already hold the token.
 * Messages from a node to itself are not counted.
 *
 * Sources: Lamport, CACM 21(7), 1978; Ricart and Agrawala, CACM 24(1), 1981, §4; Maekawa, TOCS 3(2), 1985,
 * §4; Suzuki and Kasami, TOCS 3(4), 1985; Raymond, TOCS 7(1), 1989, §4. Singhal, JPDC 18(1), 1993, compares
 * them.
 */
import { DomainError, show } from "../../core/errors.ts";
import { allFeaturesBut } from "../../core/features.ts";
import { longestRtt } from "../../core/longest-rtt.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import { defineModel } from "../../formula/model.ts";

const ALGORITHMS = [
  "central",
  "lamport",
  "ricart-agrawala",
  "maekawa",
  "suzuki-kasami",
  "raymond",
  "token-ring",
] as const;
type Algorithm = (typeof ALGORITHMS)[number];

/**
 * Returns the quorum size K of a projective plane with n points, where K(K − 1) + 1 = n (Maekawa 1985, §2).
 */
const quorumOf = (n: number): number => (1 + Math.sqrt(4 * n - 3)) / 2;

/**
 * Returns the mean number of hops between two random nodes of a tree in which node i has the children bi + 1,
 * …, bi + b, where b is `branches`.
 */
function meanDistance(n: number, branches: number): number {
  const below = new Float64Array(n).fill(1);
  let sum = 0;
  for (let node = n - 1; node > 0; node--) {
    below[Math.floor((node - 1) / branches)] += below[node];
    // The link to the parent is on the path of every pair with exactly one node in this subtree.
    sum += 2 * below[node] * (n - below[node]);
  }
  return sum / (n * n);
}

/**
 * Returns the messages per critical-section entry without contention.
 *
 * @param idleHops hops that a circulating token makes between two entries
 */
function alone(algorithm: Algorithm, n: number, branches: number, ways: number): number {
  const others = n - 1;
  switch (algorithm) {
    case "central":
      return (3 * others) / n;
    case "lamport":
      return 3 * others;
    case "ricart-agrawala":
      return 2 * others;
    case "maekawa":
      return 3 * (quorumOf(n) - 1);
    case "suzuki-kasami":
      return others;
    case "raymond":
      return 2 * meanDistance(n, branches);
    case "token-ring":
      return ways;
  }
}

/** Returns the messages per critical-section entry when every node is always requesting the lock. */
function crowded(algorithm: Algorithm, n: number): number {
  if (algorithm === "suzuki-kasami") return n;
  if (algorithm === "maekawa") return 4 * (quorumOf(n) - 1);
  if (algorithm === "raymond") return (4 * (n - 1)) / n;
  return algorithm === "token-ring" ? 1 : alone(algorithm, n, 1, 1);
}

/** Returns the number of sequential message delays from request to entry, without contention. */
function waysToEnter(algorithm: Algorithm, n: number, branches: number): number {
  if (algorithm === "raymond") return 2 * meanDistance(n, branches);
  if (algorithm === "token-ring") return n / 2;
  return algorithm === "central" || algorithm === "suzuki-kasami" ? (2 * (n - 1)) / n : 2;
}

/**
 * Returns the synchronization delay: the sequential message delays from one node's exit to the next node's
 * entry.
 */
function waysBetween(algorithm: Algorithm, n: number): number {
  if (algorithm === "maekawa") return 2;
  return algorithm === "central" || algorithm === "raymond" ? (2 * (n - 1)) / n : 1;
}

function fromSystem({ protocol, settings, network }: SystemSpec, { arrivals }: WorkloadSpec) {
  const where = "mutualExclusion";
  if (protocol !== "mutex") throw new DomainError(`${where}: protocol must be mutex, got ${show(protocol)}`);
  if (arrivals.process === "closed")
    throw new DomainError(`${where}: arrivals must have a rate, got clients that wait for their answers`);
  return {
    algorithm: settings.algorithm as Algorithm,
    nodes: network.placement.length,
    oneWay: longestRtt(network, "nodes") / 2,
    hold: Number(settings.hold),
    branches: Number(settings.branches),
    arrivalRate: arrivals.rate,
  };
}

type Count = (algorithm: Algorithm, n: number, branches: number, ways: number) => number;

/** Declares a model function that counts messages. The count is 0 for a single node. */
const count = (tex: string, meaning: string, compute: Count) => ({
  tex,
  arguments: ["choice", "one", "one", "one"],
  result: "one",
  meaning,
  compute: ((algorithm, n, ...more) => (n === 1 ? 0 : compute(algorithm, n, ...more))) satisfies Count,
});

/**
 * Predicts the message count, throughput, and latency of a distributed mutual exclusion algorithm.
 *
 * @example
 * models.mutualExclusion({ algorithm: "ricart-agrawala", nodes: 13, oneWay: ms(1), hold: ms(5), arrivalRate: 1 }).messagesPerEntry; // => 24
 * models.mutualExclusion({ algorithm: "central", nodes: 13, oneWay: ms(1), hold: ms(5), arrivalRate: 1 }).synchronisationDelay.toFixed(5); // => "0.00185"
 */
export const mutualExclusion = defineModel({
  id: "mutualExclusion",
  title: "Mutual exclusion: messages and waits",
  cites: ["Ricart, Agrawala 1981, §4", "Maekawa 1985, §4", "Raymond 1989, §4", "Singhal 1993"],
  assumes: [
    "every message takes the same time, and handling one takes none",
    "all visits take the same time, and begin at random moments at random nodes; few meet another visit of the same node",
    "Maekawa's quorums are a projective plane's; under load every visit finds one before it, whose end it waits for",
    "Raymond's token, and that of a ring, serve no other node on their way: their response time is that of rare visits",
  ],
  inputs: {
    algorithm: {
      kind: "choice",
      choices: ALGORITHMS,
      default: "ricart-agrawala",
      tex: "\\mathit{algorithm}",
      meaning: "who decides",
    },
    nodes: { tex: "N", dimension: "one", integer: true, min: 1, max: 1e6, meaning: "nodes" },
    oneWay: { tex: "T", dimension: "time", above: 0, meaning: "time of a message" },
    hold: { tex: "E", dimension: "time", min: 0, meaning: "time inside" },
    branches: {
      tex: "b",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      default: 2,
      meaning: "children of a node of Raymond's tree",
    },
    arrivalRate: { tex: "\\lambda", dimension: "rate", above: 0, meaning: "visits asked for" },
  },
  between: {
    ways: {
      tex: "w_i",
      dimension: "one",
      meaning: "messages that fit between two visits, one after the other",
    },
    turn: { tex: "S", dimension: "time", meaning: "from one entering to the next, where others wait" },
    utilisation: { tex: "\\rho", dimension: "one", meaning: "share of the visits that there can be" },
  },
  outputs: {
    messagesPerEntry: {
      tex: "M",
      dimension: "one",
      meaning: "messages of a visit while no other node asks",
    },
    messagesUnderLoad: {
      tex: "M_h",
      dimension: "one",
      meaning: "messages of a visit where all nodes always ask",
    },
    synchronisationDelay: { tex: "D", dimension: "time", meaning: "from one leaving to the next entering" },
    throughputMax: { tex: "X", dimension: "rate", meaning: "visits a second, at most" },
    commitLatency: {
      tex: "R",
      dimension: "time",
      meaning: "response time: from the request until it has left",
    },
  },
  functions: {
    alone: count("m", "messages counted one by one", alone),
    crowded: count("m_h", "the same where all always ask", crowded),
    waysToEnter: count("w", "messages one after the other until a node may enter", waysToEnter),
    waysBetween: count("w_h", "messages one after the other from leaving to entering", waysBetween),
  },
  equations: [
    "ways = (1 / arrivalRate - hold) / oneWay",
    "messagesPerEntry = alone(algorithm, nodes, branches, ways)",
    "messagesUnderLoad = crowded(algorithm, nodes, branches, ways)",
    "synchronisationDelay = waysBetween(algorithm, nodes, branches, ways) * oneWay",
    "turn = hold + synchronisationDelay",
    "throughputMax = 1 / turn",
    "utilisation = arrivalRate * turn",
    "commitLatency = waysToEnter(algorithm, nodes, branches, ways) * oneWay + hold + utilisation / (2 * (1 - utilisation)) * turn",
  ],
  requires: ["turn > 0"],
  stable: ["utilisation < 1"],
  reads: ["mutex"],
  ignores: allFeaturesBut("client distance"),
  fromSystem,
});
