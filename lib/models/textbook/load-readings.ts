/**
 * Corrected versions of the textbook formula for delay under load balancing, d = L/(n·t). That formula gives
 * the time to drain a batch of operations. The models here distinguish this time from the latency in steady
 * state.
 *
 * See Kleinrock, Queueing Systems I (1975), §3.2 and §3.5. A batch of L operations on n nodes of rate μ takes
 * at least L/(nμ). Under a steady arrival rate λ, an operation takes S/(1 − λS/n) with random routing, and
 * less with one shared queue. Neither latency falls below S, however many nodes there are, and both grow
 * without bound as λS approaches n.
 */

import type { NumberInput, Quantity } from "../../formula/model.ts";
import { defineModel } from "../../formula/model.ts";
import { erlangC } from "../queueing/station-wait.ts";

const nodes = {
  tex: "n",
  dimension: "one",
  integer: true,
  min: 1,
  max: 100_000,
  meaning: "number of identical nodes",
} as const satisfies NumberInput;
const steady = {
  arrivalRate: {
    tex: "\\lambda",
    dimension: "rate",
    above: 0,
    meaning: "total operations per second across all nodes",
  },
  serviceTime: { tex: "S", dimension: "time", above: 0, meaning: "mean service time of an operation" },
  nodes,
} as const satisfies Readonly<Record<string, NumberInput>>;
const outputs = {
  utilisation: { tex: "\\rho", dimension: "one", meaning: "fraction of time that a node is busy" },
  waitingTime: { tex: "W_q", dimension: "time", meaning: "mean time in queue" },
  responseTime: { tex: "T", dimension: "time", meaning: "mean time in system" },
} as const satisfies Readonly<Record<string, Quantity>>;

/**
 * Predicts the time for n nodes to drain a batch of L operations.
 *
 * @example
 * models.drainTime({ operations: 1e6, nodes: 4, nodeRate: 1000 }).time; // => 250
 */
export const drainTime = defineModel({
  id: "drainTime",
  title: "Time to drain a batch",
  cites: ["reading of d = L/(n t) with t as a node's rate"],
  assumes: [
    "all operations are present at the start, and each node has so many that rounding to whole operations does not matter",
    "the busiest node's load is the mean load multiplied by the input named imbalance",
  ],
  covers: ["cpu"],
  inputs: {
    operations: { tex: "L", dimension: "one", min: 0, meaning: "number of operations in the batch" },
    nodes,
    nodeRate: {
      tex: "\\mu",
      dimension: "rate",
      above: 0,
      meaning: "operations per second that one node can process",
    },
    imbalance: {
      tex: "\\kappa",
      dimension: "one",
      min: 1,
      default: 1,
      meaning: "busiest node's load divided by the mean load; 1 means perfect balance",
    },
  },
  outputs: { time: { tex: "d", dimension: "time", meaning: "time until the busiest node finishes" } },
  equations: ["time = imbalance * operations / (nodes * nodeRate)"],
  requires: ["imbalance <= nodes"],
});

/**
 * Predicts steady-state latency when each operation goes to a random node (n independent M/M/1 queues).
 *
 * @example
 * models.randomSplit({ arrivalRate: 3200, serviceTime: ms(1), nodes: 4 }).responseTime; // => 0.005
 */
export const randomSplit = defineModel({
  id: "randomSplit",
  title: "Random split over n nodes, each M/M/1",
  cites: ["Kleinrock 1975, §3.2"],
  assumes: [
    "arrivals are Poisson, and each goes to a random node",
    "service times are exponential",
    "the system is in steady state",
  ],
  covers: ["cpu"],
  inputs: steady,
  outputs,
  equations: [
    "utilisation = arrivalRate * serviceTime / nodes",
    "waitingTime = utilisation / (1 - utilisation) * serviceTime",
    "responseTime = serviceTime / (1 - utilisation)",
  ],
  stable: ["utilisation < 1"],
});

/**
 * Predicts steady-state latency when n nodes share one queue (M/M/n).
 *
 * @example
 * models.centralQueue({ arrivalRate: 800, serviceTime: ms(1), nodes: 1 }).responseTime; // => 0.005
 */
export const centralQueue = defineModel({
  id: "centralQueue",
  title: "One shared queue for n nodes, M/M/n",
  cites: ["Kleinrock 1975, §3.5 (Erlang C)"],
  assumes: [
    "Poisson arrivals join a single shared queue",
    "service times are exponential",
    "the system is in steady state",
  ],
  covers: ["cpu", "cores"],
  inputs: steady,
  outputs,
  functions: {
    erlangC: {
      tex: "C",
      arguments: ["one", "one"],
      result: "one",
      meaning:
        "probability that all servers are busy (Erlang C), from the numerically stable Erlang B recursion",
      compute: erlangC,
    },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime / nodes",
    "waitingTime = erlangC(nodes, arrivalRate * serviceTime) * serviceTime / (nodes * (1 - utilisation))",
    "responseTime = waitingTime + serviceTime",
  ],
  stable: ["utilisation < 1"],
});
