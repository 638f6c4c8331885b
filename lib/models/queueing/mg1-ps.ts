/**
 * The M/G/1 queue with processor sharing, in which all jobs present share the server equally. The mean
 * response time depends on the service time only through its mean.
 *
 * Source: Kleinrock (1967), "Time-shared systems: a theoretical treatment", J. ACM 14(2); Harchol-Balter
 * (2013), ch. 30.
 */

import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";

/**
 * Computes the mean response time under processor sharing, both overall and for a job of a given size.
 *
 * A job of size x takes x/(1 − ρ) on average, so short jobs do not wait behind long ones. This is a quick
 * estimate for a CPU that runs many threads.
 *
 * @example
 * models.mg1Ps({ arrivalRate: 0.9, serviceTime: 1 }).responseTime; // => 10
 * models.mg1Ps({ arrivalRate: 500, serviceTime: ms(1), size: ms(3) }).responseOfSize; // => 0.006
 */
export const mg1Ps = defineModel({
  id: "mg1Ps",
  title: "M/G/1 queue with processor sharing",
  covers: SERVICE_COSTS,
  cites: ["Kleinrock 1967", "Harchol-Balter 2013, ch. 30"],
  assumes: [
    "arrivals are Poisson and independent of service times",
    "all jobs present share the server equally, with no switching cost",
    "the system is in steady state",
  ],
  inputs: {
    arrivalRate: { tex: "\\lambda", dimension: "rate", above: 0, meaning: "mean arrival rate" },
    serviceTime: {
      tex: "S",
      dimension: "time",
      above: 0,
      meaning: "mean service time of a job that runs alone",
    },
    size: { tex: "x", dimension: "time", min: 0, default: 0, meaning: "service time of one particular job" },
  },
  outputs: {
    utilisation: { tex: "\\rho", dimension: "one", meaning: "fraction of time that the server is busy" },
    responseTime: { tex: "T", dimension: "time", meaning: "mean response time" },
    slowdown: {
      tex: "1/(1-\\rho)",
      dimension: "one",
      meaning: "ratio of mean response time to service time, which is the same for all job sizes",
    },
    responseOfSize: { tex: "T(x)", dimension: "time", meaning: "mean response time of a job of size x" },
    inSystem: { tex: "L", dimension: "one", meaning: "mean number of jobs in the system" },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime",
    "slowdown = 1 / (1 - utilisation)",
    "responseTime = serviceTime * slowdown",
    "responseOfSize = size * slowdown",
    "inSystem = arrivalRate * responseTime",
  ],
  stable: ["utilisation < 1"],
});
