/**
 * Little's law, Amdahl's law, and Gunther's universal scalability law (USL).
 *
 * Little's law is exact for any stable system. The other two are curves to fit to measurements (see
 * `amdahl-fit.ts` and `usl-fit.ts`). Contention α makes throughput level off, and coherency β makes it fall
 * again.
 *
 * Source: Little (Operations Research 9, 1961); Amdahl (AFIPS 1967); Gunther, Guerrilla Capacity Planning
 * (2007), ch. 4–6.
 */
import { defineModel } from "../../formula/model.ts";
import { ARRIVAL_RATE } from "./queue-symbols.ts";

/**
 * Applies Little's law: the mean number of requests in a system equals its throughput times its mean response
 * time.
 *
 * @example
 * models.little({ arrivalRate: 8, responseTime: 20 }).inSystem; // => 160
 */
export const little = defineModel({
  id: "little",
  title: "Little's law",
  cites: ["Little 1961", "Little and Graves 2008"],
  assumes: [
    "every request eventually leaves, and the long-run averages exist",
    "the result holds for any distributions and scheduling policy, and does not require independence",
  ],
  inputs: {
    arrivalRate: { ...ARRIVAL_RATE, meaning: "mean arrival rate, which equals the throughput" },
    responseTime: { tex: "T", dimension: "time", min: 0, meaning: "mean time in the system" },
  },
  outputs: { inSystem: { tex: "L", dimension: "one", meaning: "mean number of requests in the system" } },
  equations: ["inSystem = arrivalRate * responseTime"],
});

const NODES = {
  tex: "N",
  dimension: "one",
  min: 1,
  max: 1e12,
  meaning: "number of CPUs, nodes, or clients",
} as const;
const CONTENTION = {
  tex: "\\alpha",
  dimension: "one",
  min: 0,
  max: 1,
  meaning: "serial fraction: the part of the work that cannot run in parallel",
} as const;

/**
 * Applies Amdahl's law, under which a serial fraction α limits the speedup to 1/α.
 *
 * @example
 * models.amdahl({ nodes: 10, contention: 0.6 }).speedup; // => 1.5625
 */
export const amdahl = defineModel({
  id: "amdahl",
  title: "Amdahl's law",
  cites: ["Amdahl 1967", "Gunther 2007, §4.3"],
  assumes: [
    "the total amount of work is fixed",
    "the parallel part is divided evenly among the nodes at no cost",
  ],
  inputs: {
    nodes: NODES,
    contention: { tex: CONTENTION.tex, dimension: "one", above: 0, max: 1, meaning: CONTENTION.meaning },
  },
  outputs: {
    speedup: { tex: "S(N)", dimension: "one", meaning: "throughput relative to one node" },
    efficiency: {
      tex: "S(N)/N",
      dimension: "one",
      meaning: "fraction of the ideal linear speedup that is achieved",
    },
    limit: { tex: "1/\\alpha", dimension: "one", meaning: "speedup with infinitely many nodes" },
  },
  equations: [
    "speedup = nodes / (1 + contention * (nodes - 1))",
    "efficiency = speedup / nodes",
    "limit = 1 / contention",
  ],
});

/**
 * Applies the universal scalability law, which predicts the throughput of N nodes from contention and
 * coherency costs.
 *
 * @example
 * models.usl({ nodes: 1, contention: 0.02, coherency: 0.02 }).peakNodes; // => 7
 */
export const usl = defineModel({
  id: "usl",
  title: "Universal scalability law",
  cites: ["Gunther 2007, ch. 4–6"],
  assumes: [
    "the curve describes the system as a whole, and its coefficients come from a fit rather than from a mechanism",
    "the contention cost grows with the number of nodes, and the coherency cost with the number of node pairs",
  ],
  inputs: {
    nodes: NODES,
    single: { tex: "\\lambda", dimension: "rate", above: 0, default: 1, meaning: "throughput of one node" },
    contention: CONTENTION,
    coherency: {
      tex: "\\beta",
      dimension: "one",
      above: 0,
      meaning: "coherency (crosstalk) cost per pair of nodes",
    },
  },
  outputs: {
    throughput: { tex: "X(N)", dimension: "rate", meaning: "throughput of N nodes" },
    speedup: { tex: "C(N)", dimension: "one", meaning: "throughput relative to one node" },
    peakNodes: {
      tex: "N^*",
      dimension: "one",
      meaning: "number of nodes that maximizes throughput, not rounded",
    },
    peakThroughput: { tex: "X(N^*)", dimension: "rate", meaning: "maximum throughput" },
  },
  equations: [
    "speedup = nodes / (1 + contention * (nodes - 1) + coherency * nodes * (nodes - 1))",
    "throughput = single * speedup",
    // If β > 1 − α, a single node has the highest throughput.
    "peakNodes = max(1, sqrt((1 - contention) / coherency))",
    "peakThroughput = single * peakNodes / (1 + contention * (peakNodes - 1) + coherency * peakNodes * (peakNodes - 1))",
  ],
});
