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

import { longestRtt } from "../../core/spec/longest-rtt.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { defineModel } from "../../formula/model.ts";
import { requireSystem } from "../readers/settings.ts";
import { CLIENT_LATENCY, clientDelayOf, LOAD_INPUTS, rateOf } from "../readers/traffic.ts";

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
    // The edge from this node to its parent lies on the path between two nodes if exactly one of them is in
    // this node's subtree.
    sum += 2 * below[node] * (n - below[node]);
  }
  return sum / (n * n);
}

/**
 * Returns the messages per critical-section entry without contention.
 *
 * @param idleHops hops that a circulating token makes between two entries
 */
function uncontendedMessages(algorithm: Algorithm, n: number, branches: number, idleHops: number): number {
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
      return idleHops;
  }
}

/** Returns the messages per critical-section entry when every node is always requesting the lock. */
function contendedMessages(algorithm: Algorithm, n: number): number {
  if (algorithm === "suzuki-kasami") return n;
  if (algorithm === "maekawa") return 4 * (quorumOf(n) - 1);
  if (algorithm === "raymond") return (4 * (n - 1)) / n;
  return algorithm === "token-ring" ? 1 : uncontendedMessages(algorithm, n, 1, 1);
}

/** Returns the number of sequential message delays from request to entry, without contention. */
function hopsToEnter(algorithm: Algorithm, n: number, branches: number): number {
  if (algorithm === "raymond") return 2 * meanDistance(n, branches);
  if (algorithm === "token-ring") return n / 2;
  return algorithm === "central" || algorithm === "suzuki-kasami" ? (2 * (n - 1)) / n : 2;
}

/**
 * Returns the synchronization delay: the sequential message delays from one node's exit to the next node's
 * entry.
 */
function handoffHops(algorithm: Algorithm, n: number): number {
  if (algorithm === "maekawa") return 2;
  return algorithm === "central" || algorithm === "raymond" ? (2 * (n - 1)) / n : 1;
}

function fromSystem(system: SystemSpec, workload: WorkloadSpec) {
  const where = "mutualExclusion";
  requireSystem(where, system, ["mutex"]);
  const { settings, network } = system;
  return {
    algorithm: settings.algorithm as Algorithm,
    nodes: network.placement.length,
    oneWay: longestRtt(network, "nodes") / 2,
    hold: Number(settings.hold),
    branches: Number(settings.branches),
    arrivalRate: rateOf(where, workload),
    clientDelay: clientDelayOf(where, system, workload),
  };
}

type Count = (algorithm: Algorithm, n: number, branches: number, idleHops: number) => number;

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
  title: "Distributed mutual exclusion: messages and latency",
  cites: ["Ricart, Agrawala 1981, §4", "Maekawa 1985, §4", "Raymond 1989, §4", "Singhal 1993"],
  assumes: [
    "all messages have the same delay, and processing them takes no time",
    "the lock is held for a constant time, requests arrive as a Poisson process at random nodes, and a node rarely has two requests pending",
    "Maekawa's quorums form a projective plane, and under heavy load every request waits for an earlier holder to exit",
    "in Raymond's algorithm and the token ring, the token serves no other node on its way to the requester, so the predicted latency of these two algorithms is accurate only at light load",
  ],
  inputs: {
    algorithm: {
      kind: "choice",
      choices: ALGORITHMS,
      default: "ricart-agrawala",
      tex: "\\mathit{algorithm}",
      meaning: "mutual exclusion algorithm",
    },
    nodes: { tex: "N", dimension: "one", integer: true, min: 1, max: 1e6, meaning: "number of nodes" },
    oneWay: { tex: "T", dimension: "time", above: 0, meaning: "one-way message delay" },
    hold: { tex: "E", dimension: "time", min: 0, meaning: "time spent in the critical section" },
    branches: {
      tex: "b",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      default: 2,
      meaning: "number of children per node in Raymond's tree",
    },
    arrivalRate: { tex: "\\lambda", dimension: "rate", above: 0, meaning: "lock requests per second" },
    clientDelay: LOAD_INPUTS.clientDelay,
  },
  between: {
    ways: {
      tex: "w_i",
      dimension: "one",
      meaning: "mean idle time between two entries, in message delays",
    },
    turn: { tex: "S", dimension: "time", meaning: "time between consecutive entries under contention" },
    utilisation: {
      tex: "\\rho",
      dimension: "one",
      meaning: "request rate divided by the maximum throughput",
    },
  },
  outputs: {
    messagesPerEntry: {
      tex: "M",
      dimension: "one",
      meaning: "messages per critical-section entry without contention",
    },
    messagesUnderLoad: {
      tex: "M_h",
      dimension: "one",
      meaning: "messages per critical-section entry when every node is always requesting the lock",
    },
    synchronisationDelay: {
      tex: "D",
      dimension: "time",
      meaning: "time from one node's exit to the next node's entry",
    },
    throughputMax: { tex: "X", dimension: "rate", meaning: "maximum critical-section entries per second" },
    commitLatency: {
      tex: "R",
      dimension: "time",
      meaning: "mean time from requesting the lock until leaving the critical section",
    },
    clientLatency: CLIENT_LATENCY,
  },
  functions: {
    alone: count("m", "messages per entry without contention", uncontendedMessages),
    crowded: count("m_h", "messages per entry under heavy contention", contendedMessages),
    waysToEnter: count(
      "w",
      "sequential message delays from request to entry, without contention",
      hopsToEnter,
    ),
    waysBetween: count(
      "w_h",
      "sequential message delays from one node's exit to the next node's entry",
      handoffHops,
    ),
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
    "clientLatency = commitLatency + clientDelay",
  ],
  requires: ["turn > 0"],
  stable: ["utilisation < 1"],
  reads: ["mutex"],
  covers: ["client distance"],
  fromSystem,
  // The metric `synchronisationDelay` includes the time for which no node wants the lock.
  predicts: {
    commitLatency: "commitLatency",
    clientLatency: "clientLatency",
    messagesPerEntry: "messagesPerEntry",
    capacity: "throughputMax",
  },
});
