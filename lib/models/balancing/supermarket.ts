/**
 * The supermarket model (power of d choices). Each Poisson arrival joins the shortest of d random queues. The
 * tail of the queue length falls doubly exponentially for d ≥ 2, and geometrically for d = 1.
 *
 * Source: Vvedenskaya, Dobrushin, and Karpelevich, Problems of Information Transmission 32(1), 1996;
 * Mitzenmacher, "The power of two choices in randomized load balancing", IEEE TPDS 12(10), 2001, §3, table 1.
 * The correction for n servers follows Gast and Van Houdt 2017 (see `supermarket-distribution.ts`).
 */

import { defineModel } from "../../formula/model.ts";
import { ARRIVAL_RATE, PROBABILITY, SERVICE_TIME, UTILISATION } from "../queueing/queue-symbols.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { smallClusterCorrection } from "./few-servers.ts";
import { correction, limitQuantile, limitTime } from "./supermarket-distribution.ts";

/**
 * Predicts response times under the power of d choices. The mean is given for n servers and for n → ∞. The
 * quantile and the queue-length tail are given for n → ∞ only.
 *
 * @example
 * models.supermarket({ arrivalRate: 50, serviceTime: 1, servers: 100, choices: 1 }).responseTime; // => 2
 * models.supermarket({ arrivalRate: 50, serviceTime: 1, servers: 100, choices: 2, level: 3 }).atLeast; // => 0.5 ** 7
 */
export const supermarket = defineModel({
  id: "supermarket",
  title: "Power of d choices (supermarket model)",
  covers: SERVICE_COSTS,
  cites: ["Vvedenskaya et al. 1996", "Mitzenmacher 2001, §3", "Gast, Van Houdt 2017"],
  assumes: [
    "arrivals are Poisson, and service times are independent and exponential",
    "each arrival sees the current lengths of d queues and joins the shortest",
    "servers are identical and first come, first served, and the system is in steady state",
    "with two distinct choices, the predicted mean is accurate to 3% at loads up to 0.95, and is up to 10% too low at a load of 0.99 with 3 to 20 servers; with other settings, the predicted mean is accurate to 5%, provided that on average at least one server is idle (or at least d/2 servers if n < 2d)",
    "the queue-length tail and the quantile are computed for infinitely many servers",
  ],
  inputs: {
    arrivalRate: { ...ARRIVAL_RATE, meaning: "total arrival rate over all servers" },
    serviceTime: SERVICE_TIME,
    servers: { tex: "n", dimension: "one", integer: true, min: 1, max: 1e9, meaning: "number of servers" },
    choices: {
      tex: "d",
      dimension: "one",
      integer: true,
      min: 1,
      max: 100,
      default: 2,
      meaning: "number of queues sampled per request",
    },
    sampling: {
      kind: "choice",
      choices: ["distinct", "independent"],
      default: "distinct",
      meaning: "whether queues are sampled without replacement (distinct) or with replacement (independent)",
    },
    level: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      default: 1,
      meaning: "queue length k at which to evaluate the tail of the distribution",
    },
    probability: PROBABILITY,
  },
  between: {
    exponent: {
      tex: "e_k",
      dimension: "one",
      meaning: "exponent of the queue-length tail, 1 + d + … + d^(k − 1)",
    },
  },
  outputs: {
    utilisation: UTILISATION,
    responseTime: { tex: "T_n", dimension: "time", meaning: "mean response time with n servers" },
    waitingTime: { tex: "W_n", dimension: "time", meaning: "mean time in queue with n servers" },
    limitResponseTime: { tex: "T_\\infty", dimension: "time", meaning: "mean response time as n → ∞" },
    atLeast: {
      tex: "s_k",
      dimension: "one",
      meaning: "fraction of servers with at least k requests, as n → ∞",
    },
    responseTimeQuantile: {
      tex: "T^{(p)}",
      dimension: "time",
      meaning: "p-quantile of the response time as n → ∞",
    },
  },
  functions: {
    limit: {
      tex: "t",
      arguments: ["one", "one"],
      ranges: [
        { min: 0, below: 1 },
        { min: 1, max: 100 },
      ],
      result: "one",
      meaning: "mean response time as n → ∞, in service times: the sum over i >= 1 of λ^((d^i − d)/(d − 1))",
      compute: limitTime,
    },
    correction: {
      tex: "v",
      arguments: ["one", "one", "choice"],
      result: "one",
      meaning: "coefficient of 1/n in the mean number of requests per server (refined mean field)",
      compute: (rho: number, d: number, sampling: string) => correction(rho, d, sampling === "distinct"),
    },
    few: {
      tex: "w",
      arguments: ["one", "one", "one", "choice"],
      result: "one",
      meaning:
        "additional correction to the mean response time for small clusters, in service times, obtained by scaling the exact solution for two servers",
      compute: (rho: number, n: number, d: number, sampling: string) =>
        smallClusterCorrection(rho, n, d, sampling === "distinct"),
    },
    quantile: {
      tex: "q",
      arguments: ["one", "one", "one"],
      ranges: [
        { min: 0, below: 1 },
        { min: 1, max: 100 },
        { min: 0, below: 1 },
      ],
      result: "one",
      meaning:
        "quantile of the response time, in service times, found by bisection on a mixture of Erlang distributions",
      compute: limitQuantile,
    },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime / servers",
    "limitResponseTime = limit(utilisation, choices) * serviceTime",
    "responseTime = limitResponseTime + (correction(utilisation, choices, sampling) / (utilisation * servers) + few(utilisation, servers, choices, sampling)) * serviceTime",
    "waitingTime = max(0, responseTime - serviceTime)",
    "exponent = choices > 1 ? (choices^level - 1) / (choices - 1) : level",
    "atLeast = utilisation^exponent",
    "responseTimeQuantile = quantile(utilisation, choices, probability) * serviceTime",
  ],
  requires: ["choices <= servers"],
  stable: ["utilisation < 1"],
});
