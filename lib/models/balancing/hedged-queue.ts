/**
 * Hedged requests at M/M/1 servers, including the load that the hedges add.
 *
 * This model combines Dean and Barroso (2013) with the M/M/1 queue (Kleinrock 1975, §3.2) and is not taken
 * from a paper. At utilization ρ', the response time is exponential with rate (1 − ρ')/S, so a fraction
 * e^{−(1 − ρ')d/S} of requests is hedged. Therefore ρ' = ρ(1 + e^{−(1 − ρ')d/S}).
 *
 * For ρ < 1/2, a solution always exists. At higher loads, there is none if the delay is too short, and
 * hedging overloads the servers.
 */

import { defineModel } from "../../formula/model.ts";
import { ARRIVAL_RATE, PROBABILITY, SERVICE_TIME } from "../queueing/queue-symbols.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { smallestLoad } from "./load-fixed-point.ts";

/**
 * Returns the utilization including hedged requests. If there is no steady state, returns the offered load
 * that would result if every request were hedged. That load is at least 1.
 */
function hedgedUtilisation(baseLoad: number, delayInServices: number): number {
  const root = smallestLoad(baseLoad, (rho) => {
    const hedged = Math.exp(-(1 - rho) * delayInServices);
    return [hedged, delayInServices * hedged];
  });
  return root ?? Math.max(1, 2 * baseLoad);
}

/** Returns the p-quantile of min(X, delay + Y), where X and Y are exponential with mean 1. */
function firstOfTwo(delay: number, p: number): number {
  const alone = -Math.log1p(-p);
  return alone <= delay ? alone : (alone + delay) / 2;
}

/**
 * Predicts the latency of hedged requests at M/M/1 servers, including the load that hedging adds.
 *
 * @example
 * models.hedgedQueue({ arrivalRate: 0.25, serviceTime: 1, hedgeDelay: 0 }).utilisation; // => 0.5
 * models.hedgedQueue({ arrivalRate: 0.25, serviceTime: 1, hedgeDelay: 0 }).responseTime; // => 1
 */
export const hedgedQueue = defineModel({
  id: "hedgedQueue",
  title: "Hedged requests, including the load they add",
  covers: SERVICE_COSTS,
  cites: ["Dean, Barroso 2013, pp. 77–78", "Kleinrock 1975, §3.2"],
  assumes: [
    "requests and hedges go to random servers and arrive at each as a Poisson process",
    "service times are exponential, and there are enough servers that the two response times are independent",
    "the slower request is not canceled and runs to completion",
    "the system starts empty, so if there are two equilibrium loads, it settles at the lower one",
  ],
  inputs: {
    arrivalRate: { ...ARRIVAL_RATE, meaning: "arrival rate per server, excluding hedges" },
    serviceTime: SERVICE_TIME,
    hedgeDelay: {
      tex: "d",
      dimension: "time",
      min: 0,
      meaning: "time to wait for a reply before sending the hedged request",
    },
    probability: PROBABILITY,
  },
  between: {
    mean: { tex: "R", dimension: "time", meaning: "mean response time of one server" },
    wait: { tex: "x", dimension: "one", meaning: "hedge delay as a multiple of the mean response time" },
  },
  outputs: {
    utilisation: {
      tex: "\\rho'",
      dimension: "one",
      meaning: "fraction of time that a server is busy, including hedges",
    },
    extraRequests: { tex: "h", dimension: "one", meaning: "fraction of requests that are hedged" },
    responseTime: { tex: "T", dimension: "time", meaning: "mean time until the first reply" },
    responseTimeQuantile: {
      tex: "T^{(p)}",
      dimension: "time",
      meaning: "p-quantile of the time until the first reply",
    },
    plainResponseTimeQuantile: {
      tex: "X^{(p)}",
      dimension: "time",
      meaning: "p-quantile of the response time without hedging",
    },
  },
  functions: {
    hedged: {
      tex: "\\rho'",
      arguments: ["one", "one"],
      result: "one",
      meaning: "smallest root of ρ' = ρ(1 + e^(−(1 − ρ')d/S)), found by Newton's method",
      compute: hedgedUtilisation,
    },
    quantile: {
      tex: "q",
      arguments: ["one", "one"],
      result: "one",
      meaning: "quantile of min(X, x + Y), where X and Y are exponential with mean 1",
      compute: firstOfTwo,
    },
  },
  equations: [
    "utilisation = hedged(arrivalRate * serviceTime, hedgeDelay / serviceTime)",
    "mean = serviceTime / (1 - utilisation)",
    "wait = hedgeDelay / mean",
    "extraRequests = exp(-wait)",
    "responseTime = mean * (1 - extraRequests / 2)",
    "responseTimeQuantile = quantile(wait, probability) * mean",
    "plainResponseTimeQuantile = -log1p(-probability) * serviceTime / (1 - arrivalRate * serviceTime)",
  ],
  stable: ["utilisation < 1"],
});
