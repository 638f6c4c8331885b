/**
 * The M/M/c queue: c servers share one queue, with Poisson arrivals and exponential service times. Use it for
 * a multicore machine, or for several machines behind one queue.
 *
 * The probability of waiting is given by the Erlang C formula. A nonzero wait is exponential with mean 1/(cμ
 * − λ).
 *
 * Source: Erlang (1917); Kleinrock, Queueing Systems I (1975), §3.5; Harchol-Balter, Performance Modeling and
 * Design of Computer Systems (2013), ch. 14.
 */

import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { ARRIVAL_RATE, PROBABILITY, QUANTILE_OUTPUTS, QUEUE_OUTPUTS } from "./queue-symbols.ts";
import { sharedQueueQuantile } from "./response-distributions.ts";
import { erlangC } from "./station-wait.ts";

/**
 * Solves the M/M/c queue (Erlang C), giving the probability of waiting and the means and quantiles of the
 * waiting and response times.
 *
 * @example
 * models.mmc({ arrivalRate: 1, serviceTime: 1, servers: 2 }).waitProbability; // => 1 / 3
 * models.mmc({ arrivalRate: 800, serviceTime: ms(1), servers: 1 }).waitingTime; // => 0.004
 */
export const mmc = defineModel({
  id: "mmc",
  title: "M/M/c queue (Erlang C)",
  covers: SERVICE_COSTS,
  cites: ["Erlang 1917", "Kleinrock 1975, §3.5", "Harchol-Balter 2013, ch. 14"],
  assumes: [
    "arrivals are Poisson and independent of service times",
    "service times are exponential and independent, and all servers have the same speed",
    "all servers share one unbounded first-come, first-served queue",
    "the system is in steady state",
  ],
  inputs: {
    arrivalRate: ARRIVAL_RATE,
    serviceTime: { tex: "S", dimension: "time", above: 0, meaning: "mean service time" },
    servers: { tex: "c", dimension: "one", integer: true, min: 1, max: 1e6, meaning: "number of servers" },
    probability: PROBABILITY,
  },
  between: {
    load: { tex: "a", dimension: "one", meaning: "offered load, in erlangs" },
    relief: { tex: "r", dimension: "time", meaning: "mean wait of the requests that have to wait" },
  },
  outputs: {
    utilisation: { tex: "\\rho", dimension: "one", meaning: "fraction of time that each server is busy" },
    waitProbability: { tex: "P_w", dimension: "one", meaning: "probability that a request has to wait" },
    ...QUEUE_OUTPUTS,
    ...QUANTILE_OUTPUTS,
  },
  functions: {
    erlangC: {
      tex: "\\mathrm{C}",
      arguments: ["one", "one"],
      ranges: [{ min: 0, max: 1e6 }, { min: 0 }],
      result: "one",
      meaning: "Erlang C, the probability that all servers are busy; its relative error is below 1e-11",
      compute: erlangC,
    },
    response: {
      tex: "t_p",
      arguments: ["one", "one", "one"],
      ranges: [{ min: 0, max: 1 }, { above: 0 }, { min: 0, below: 1 }],
      result: "one",
      meaning:
        "quantile of the response time, in units of the mean service time; a request waits an exponential time with probability P_w and is then served",
      compute: sharedQueueQuantile,
    },
  },
  equations: [
    "load = arrivalRate * serviceTime",
    "utilisation = load / servers",
    "waitProbability = erlangC(servers, load)",
    "relief = serviceTime / (servers - load)",
    "waitingTime = waitProbability * relief",
    "responseTime = waitingTime + serviceTime",
    "inQueue = arrivalRate * waitingTime",
    "inSystem = arrivalRate * responseTime",
    "waitingTimeQuantile = max(0, log(waitProbability) - log1p(-probability)) * relief",
    "responseTimeQuantile = response(waitProbability, servers - load, probability) * serviceTime",
  ],
  stable: ["utilisation < 1"],
});
