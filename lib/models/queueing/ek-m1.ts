/**
 * The E_k/M/1 and D/M/1 queues, whose arrivals are more regular than Poisson.
 *
 * Round-robin dispatch of a Poisson stream to k servers gives each server Erlang interarrival times. Pacing
 * the requests gives constant interarrival times. See `gi-m1.ts` for the general case.
 *
 * Source: Kleinrock, Queueing Systems I (1975), §6.4; Gross, Shortle, Thompson, and Harris (2008), §5.3.
 */

import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { ARRIVAL_RATE, PROBABILITY, SERVICE_TIME } from "./queue-symbols.ts";
import {
  idleRoot,
  RENEWAL_ASSUMES,
  RENEWAL_BETWEEN,
  RENEWAL_CITES,
  RENEWAL_EQUATIONS,
  RENEWAL_OUTPUTS,
} from "./renewal-symbols.ts";

/**
 * Solves the E_k/M/1 queue, which models one of k servers behind a round-robin dispatcher. Pass the arrival
 * rate of that one server, not the total.
 *
 * @example
 * models.ekM1({ arrivalRate: 0.8, serviceTime: 1, stages: 2 }).waitProbability; // => (4.2 - Math.sqrt(7.4)) / 2
 */
export const ekM1 = defineModel({
  id: "ekM1",
  title: "E_k/M/1 queue (round robin)",
  covers: [...SERVICE_COSTS, "non-Poisson arrivals"],
  cites: RENEWAL_CITES,
  assumes: [
    "interarrival times are Erlang distributed, as when a server receives every k-th arrival of a Poisson stream",
    ...RENEWAL_ASSUMES,
  ],
  inputs: {
    arrivalRate: { ...ARRIVAL_RATE, meaning: "arrival rate at this server" },
    serviceTime: SERVICE_TIME,
    stages: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      meaning: "number of Erlang stages, which is the number of servers in the round robin",
    },
    probability: PROBABILITY,
  },
  between: RENEWAL_BETWEEN,
  outputs: RENEWAL_OUTPUTS,
  functions: {
    root: {
      tex: "\\tau",
      arguments: ["one", "one"],
      result: "one",
      meaning: "value of τ that solves 1 − (1 + τ/(kρ))^(−k) = τ, found by bisection",
      compute: (stages: number, rho: number) =>
        idleRoot((tau) => -Math.expm1(-stages * Math.log1p(tau / (stages * rho))), 1),
    },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime",
    "idle = root(stages, utilisation)",
    "waitProbability = exp(-stages * log1p(idle / (stages * utilisation)))",
    ...RENEWAL_EQUATIONS,
  ],
  stable: ["utilisation < 1"],
});

/**
 * Solves the D/M/1 queue, in which requests arrive at constant intervals.
 *
 * @example
 * models.dM1({ arrivalRate: 0.5 / Math.log(2), serviceTime: 1 }).waitingTime; // => 1
 */
export const dM1 = defineModel({
  id: "dM1",
  title: "D/M/1 queue (paced arrivals)",
  covers: [...SERVICE_COSTS, "non-Poisson arrivals"],
  cites: RENEWAL_CITES,
  assumes: ["requests arrive at constant intervals", ...RENEWAL_ASSUMES],
  inputs: { arrivalRate: ARRIVAL_RATE, serviceTime: SERVICE_TIME, probability: PROBABILITY },
  between: RENEWAL_BETWEEN,
  outputs: RENEWAL_OUTPUTS,
  functions: {
    root: {
      tex: "\\tau",
      arguments: ["one"],
      result: "one",
      meaning: "value of τ that solves 1 − e^(−τ/ρ) = τ, found by bisection",
      compute: (rho: number) => idleRoot((tau) => -Math.expm1(-tau / rho), 1),
    },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime",
    "idle = root(utilisation)",
    "waitProbability = exp(-idle / utilisation)",
    ...RENEWAL_EQUATIONS,
  ],
  stable: ["utilisation < 1"],
});
