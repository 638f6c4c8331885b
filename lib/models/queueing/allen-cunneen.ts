/**
 * The Allen–Cunneen approximation for the G/G/c queue. It scales the M/M/c wait by the mean of the squared
 * coefficients of variation of interarrival and service times.
 *
 * It is exact for M/M/c and M/G/1, and equals Kingman's approximation for one server. With several servers
 * and non-exponential service, it is accurate in heavy traffic but only a rough estimate at low load.
 *
 * Source: Allen, Probability, Statistics, and Queueing Theory (2nd ed. 1990), §5.3.4.
 */

import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { GG1_INPUTS } from "./gg1-symbols.ts";
import { erlangC } from "./station-wait.ts";

/**
 * Approximates the mean wait in a G/G/c queue with the Allen–Cunneen formula.
 *
 * @example
 * models.allenCunneen({ arrivalRate: 1, serviceTime: 1, servers: 2, arrivalScv: 1, serviceScv: 0 }).waitingTime; // => 1 / 6
 * models.allenCunneen({ arrivalRate: 800, serviceTime: ms(1), servers: 1, arrivalScv: 1, serviceScv: 4 }).waitingTime; // => 0.01
 */
export const allenCunneen = defineModel({
  id: "allenCunneen",
  title: "G/G/c queue (Allen–Cunneen approximation)",
  covers: [...SERVICE_COSTS, "non-Poisson arrivals"],
  cites: ["Allen 1990, §5.3.4"],
  assumes: [
    "interarrival times are independent and identically distributed, as are service times",
    "only the mean and variance of each distribution matter",
    "the probability of waiting is that of an M/M/c queue with the same load",
    "all servers share one unbounded first-come, first-served queue",
    "the system is in steady state",
  ],
  inputs: {
    ...GG1_INPUTS,
    servers: { tex: "c", dimension: "one", integer: true, min: 1, max: 1e6, meaning: "number of servers" },
  },
  between: {
    load: { tex: "a", dimension: "one", meaning: "offered load, in erlangs" },
  },
  outputs: {
    utilisation: { tex: "\\rho", dimension: "one", meaning: "fraction of time that each server is busy" },
    waitProbability: { tex: "P_w", dimension: "one", meaning: "probability that a request has to wait" },
    waitingTime: { tex: "W_q", dimension: "time", meaning: "mean time in queue, excluding service" },
    responseTime: { tex: "T", dimension: "time", meaning: "mean response time" },
    inQueue: { tex: "L_q", dimension: "one", meaning: "mean number of requests waiting" },
    inSystem: { tex: "L", dimension: "one", meaning: "mean number of requests waiting or in service" },
  },
  functions: {
    erlangC: {
      tex: "\\mathrm{C}",
      arguments: ["one", "one"],
      result: "one",
      meaning: "probability of waiting in an M/M/c queue (Erlang C)",
      compute: erlangC,
    },
  },
  equations: [
    "load = arrivalRate * serviceTime",
    "utilisation = load / servers",
    "waitProbability = erlangC(servers, load)",
    "waitingTime = waitProbability * serviceTime / (servers - load) * (arrivalScv + serviceScv) / 2",
    "responseTime = waitingTime + serviceTime",
    "inQueue = arrivalRate * waitingTime",
    "inSystem = arrivalRate * responseTime",
  ],
  stable: ["utilisation < 1"],
});
