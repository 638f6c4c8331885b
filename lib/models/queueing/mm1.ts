/**
 * The M/M/1 queue: one first-come, first-served server with Poisson arrivals and exponential service times.
 *
 * The wait is zero with probability 1 − ρ and exponential otherwise. The response time is exponential with
 * mean 1/(μ − λ).
 *
 * Source: Kleinrock, Queueing Systems I (1975), §3.2; Harchol-Balter, Performance Modeling and Design of
 * Computer Systems (2013), ch. 13.
 */

import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { ARRIVAL_RATE, PROBABILITY, QUANTILE_OUTPUTS, QUEUE_OUTPUTS } from "./queue-symbols.ts";

/**
 * Solves the M/M/1 queue, giving means and quantiles of the waiting and response times.
 *
 * @example
 * models.mm1({ arrivalRate: 800, serviceTime: ms(1) }).responseTime; // => 0.005
 */
export const mm1 = defineModel({
  id: "mm1",
  title: "M/M/1 queue",
  covers: SERVICE_COSTS,
  cites: ["Kleinrock 1975, §3.2", "Harchol-Balter 2013, ch. 13"],
  assumes: [
    "arrivals are Poisson and independent of service times",
    "service times are exponential and independent",
    "there is one server with an unbounded first-come, first-served queue",
    "the system is in steady state",
  ],
  inputs: {
    arrivalRate: ARRIVAL_RATE,
    serviceTime: { tex: "S", dimension: "time", above: 0, meaning: "mean service time" },
    probability: PROBABILITY,
  },
  outputs: {
    utilisation: { tex: "\\rho", dimension: "one", meaning: "fraction of time that the server is busy" },
    ...QUEUE_OUTPUTS,
    ...QUANTILE_OUTPUTS,
  },
  equations: [
    "utilisation = arrivalRate * serviceTime",
    "waitingTime = utilisation / (1 - utilisation) * serviceTime",
    "responseTime = serviceTime / (1 - utilisation)",
    "inQueue = arrivalRate * waitingTime",
    "inSystem = arrivalRate * responseTime",
    "responseTimeQuantile = -log1p(-probability) * responseTime",
    // P(W > t) = ρ e^(−(μ−λ)t), so the quantile is 0 for p ≤ 1 − ρ.
    "waitingTimeQuantile = max(0, log(utilisation) - log1p(-probability)) * responseTime",
  ],
  stable: ["utilisation < 1"],
});
