/**
 * The M/D/1 queue: one server, Poisson arrivals, and constant service times. Its mean wait is half that of
 * M/M/1. Ailijiang, Charapko, and Demirbas (SIGMOD 2019, §3.3) use it to model a consensus leader.
 *
 * Source: Erlang (1909); Kleinrock, Queueing Systems I (1975), §5.6. The waiting-time distribution follows
 * Franx (2001); see `core/math/md1-wait.ts`.
 */

import { md1WaitQuantile } from "../../core/math/md1-wait.ts";
import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { ARRIVAL_RATE, PROBABILITY, QUANTILE_OUTPUTS, QUEUE_OUTPUTS } from "./queue-symbols.ts";

/**
 * Solves the M/D/1 queue, giving means and exact quantiles of the waiting and response times.
 *
 * @example
 * models.md1({ arrivalRate: 800, serviceTime: ms(1) }).waitingTime; // => 0.002
 * models.md1({ arrivalRate: 800, serviceTime: ms(1), probability: 0.2 }).responseTimeQuantile; // => 0.001
 */
export const md1 = defineModel({
  id: "md1",
  title: "M/D/1 queue",
  covers: SERVICE_COSTS,
  cites: ["Erlang 1909", "Kleinrock 1975, §5.6", "Franx 2001"],
  assumes: [
    "arrivals are Poisson and independent of service times",
    "the service time is constant",
    "there is one server with an unbounded first-come, first-served queue",
    "the system is in steady state",
  ],
  inputs: {
    arrivalRate: ARRIVAL_RATE,
    serviceTime: { tex: "S", dimension: "time", above: 0, meaning: "service time" },
    probability: PROBABILITY,
  },
  outputs: {
    utilisation: { tex: "\\rho", dimension: "one", meaning: "fraction of time that the server is busy" },
    ...QUEUE_OUTPUTS,
    ...QUANTILE_OUTPUTS,
  },
  functions: {
    waitInServices: {
      tex: "w",
      arguments: ["one", "one"],
      ranges: [
        { min: 0, below: 1 },
        { min: 0, below: 1 },
      ],
      result: "one",
      meaning:
        "quantile of the waiting time, as a multiple of the service time; computed with Franx's method to a relative error below 1e-9",
      compute: md1WaitQuantile,
    },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime",
    "waitingTime = utilisation / (2 * (1 - utilisation)) * serviceTime",
    "responseTime = waitingTime + serviceTime",
    "inQueue = arrivalRate * waitingTime",
    "inSystem = arrivalRate * responseTime",
    "waitingTimeQuantile = waitInServices(utilisation, probability) * serviceTime",
    "responseTimeQuantile = waitingTimeQuantile + serviceTime",
  ],
  stable: ["utilisation < 1"],
});
