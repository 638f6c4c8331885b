/**
 * The M/M/∞ and M/G/∞ queues, in which no request waits. The number in the system is Poisson for any
 * service-time distribution.
 *
 * Use them for in-flight requests, open connections, or failed disks under repair (Cidon et al., USENIX ATC
 * 2015, §4). With exponential service and an empty start, the number at time t is Poisson with mean a(1 −
 * e^(−t/S)).
 *
 * Source: Kleinrock, Queueing Systems I (1975), §3.4. For general service times: Takács, Introduction to the
 * Theory of Queues (1962), ch. 3; Harchol-Balter (2013), §15.2.
 */

import { incompleteGammaP } from "../../core/math/special.ts";
import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { ARRIVAL_RATE, SERVICE_TIME } from "./queue-symbols.ts";

/**
 * Returns P(N > level) for a Poisson variable N. The incomplete gamma function keeps tiny probabilities
 * accurate.
 */
export function poissonExceeds(mean: number, level: number): number {
  return incompleteGammaP(level + 1, mean);
}

/**
 * Solves the M/M/∞ queue for the distribution of the number of concurrent requests, and for its growth from
 * an empty start.
 *
 * @example
 * models.mmInf({ arrivalRate: 4, serviceTime: 0.5, level: 1 }).exceedProbability; // => 1 - 3 * Math.exp(-2)
 */
export const mmInf = defineModel({
  id: "mmInf",
  title: "M/M/∞ queue (M/G/∞)",
  covers: SERVICE_COSTS,
  cites: ["Kleinrock 1975, §3.4", "Takács 1962, ch. 3", "Harchol-Balter 2013, §15.2"],
  assumes: [
    "arrivals are Poisson and independent of service times",
    "there are unlimited servers, so no request waits",
    "the system is in steady state, except for the output `inSystemAt`, which assumes an empty start and exponential service times",
  ],
  inputs: {
    arrivalRate: ARRIVAL_RATE,
    serviceTime: { ...SERVICE_TIME, meaning: "mean service time, with any distribution" },
    level: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 0,
      max: 1e9,
      default: 0,
      meaning: "number of concurrent requests at which to evaluate the output `exceedProbability`",
    },
    time: { tex: "t", dimension: "time", min: 0, default: 0, meaning: "time since the system started empty" },
  },
  outputs: {
    inSystem: { tex: "L", dimension: "one", meaning: "mean number of requests in the system" },
    responseTime: { tex: "T", dimension: "time", meaning: "mean response time" },
    numberDeviation: {
      tex: "\\sigma_L",
      dimension: "one",
      meaning: "standard deviation of the number of requests in the system",
    },
    idleProbability: { tex: "P_0", dimension: "one", meaning: "probability that the system is empty" },
    exceedProbability: {
      tex: "P(N>n)",
      dimension: "one",
      meaning: "probability that more than `level` requests are in the system",
    },
    inSystemAt: {
      tex: "L(t)",
      dimension: "one",
      meaning: "mean number of requests in the system at time t, starting from empty",
    },
  },
  functions: {
    poissonExceeds: {
      tex: "\\bar F",
      arguments: ["one", "one"],
      ranges: [
        { min: 0, max: 1e12 },
        { min: 0, max: 1e12 },
      ],
      result: "one",
      meaning:
        "probability that a Poisson variable exceeds a level, computed with the incomplete gamma function",
      compute: poissonExceeds,
    },
  },
  equations: [
    "inSystem = arrivalRate * serviceTime",
    "responseTime = serviceTime",
    "numberDeviation = sqrt(inSystem)",
    "idleProbability = exp(-inSystem)",
    "exceedProbability = poissonExceeds(inSystem, level)",
    "inSystemAt = -inSystem * expm1(-time / serviceTime)",
  ],
});
