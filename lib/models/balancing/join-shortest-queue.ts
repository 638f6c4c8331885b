/**
 * Bounds on the mean response time under join-the-shortest-queue (JSQ).
 *
 * - Upper bound: round robin, whose queues are E_n/M/1. With exponential service, JSQ is optimal among
 *   policies that see only queue lengths (Winston, J. Applied Probability 14(1), 1977; Weber, ibid. 15(2),
 *   1978).
 * - Lower bound: one shared queue (M/M/n), which never leaves a server idle while a request waits.
 * - Heavy traffic: near saturation, all queues have the same length, and the system acts as one M/M/1 server
 *   that is n times as fast (Foschini and Salz, Bell System Tech. J. 57(6), 1978).
 *
 * For fixed ρ, the wait tends to zero as n → ∞.
 */

import { defineModel } from "../../formula/model.ts";
import { ekM1 } from "../queueing/gi-m1.ts";
import { ARRIVAL_RATE, SERVERS, SERVICE_TIME, UTILISATION } from "../queueing/queue-symbols.ts";
import { erlangC } from "../queueing/station-wait.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";

/**
 * Gives bounds on the mean response time under join-the-shortest-queue, and its heavy-traffic limit.
 *
 * @example
 * models.joinShortestQueue({ arrivalRate: 0.5, serviceTime: 1, servers: 1 }).upperResponseTime; // => 2
 * models.joinShortestQueue({ arrivalRate: 1, serviceTime: 1, servers: 2 }).lowerResponseTime; // => 4 / 3
 */
export const joinShortestQueue = defineModel({
  id: "joinShortestQueue",
  title: "Join the shortest queue: bounds and heavy-traffic limit",
  covers: SERVICE_COSTS,
  cites: ["Winston 1977", "Weber 1978", "Foschini, Salz 1978"],
  assumes: [
    "arrivals are Poisson, and service times are independent and exponential",
    "each arrival sees the current length of every queue",
    "servers are identical and first come, first served, and the system is in steady state",
  ],
  inputs: {
    arrivalRate: { ...ARRIVAL_RATE, meaning: "total arrival rate over all servers" },
    serviceTime: SERVICE_TIME,
    servers: { ...SERVERS, tex: "n" },
  },
  outputs: {
    utilisation: UTILISATION,
    lowerResponseTime: {
      tex: "T_{M/M/n}",
      dimension: "time",
      meaning: "lower bound: mean response time with one shared queue",
    },
    upperResponseTime: {
      tex: "T_{E_n/M/1}",
      dimension: "time",
      meaning: "upper bound: mean response time under round robin",
    },
    heavyTrafficResponseTime: {
      tex: "T_{\\rho \\to 1}",
      dimension: "time",
      meaning: "asymptotic mean response time as ρ → 1: S/(n(1 − ρ))",
    },
  },
  functions: {
    erlangC: {
      tex: "\\mathrm{C}",
      arguments: ["one", "one"],
      result: "one",
      meaning: "probability of waiting in an M/M/n queue (Erlang C)",
      compute: erlangC,
    },
    inTurn: {
      tex: "t_{E_n/M/1}",
      arguments: ["one", "one"],
      result: "one",
      meaning: "mean response time of an E_n/M/1 queue, in service times",
      compute: (n: number, rho: number) => ekM1({ arrivalRate: rho, serviceTime: 1, stages: n }).responseTime,
    },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime / servers",
    "heavyTrafficResponseTime = serviceTime / (servers * (1 - utilisation))",
    "lowerResponseTime = serviceTime + erlangC(servers, arrivalRate * serviceTime) * heavyTrafficResponseTime",
    "upperResponseTime = inTurn(servers, utilisation) * serviceTime",
  ],
  stable: ["utilisation < 1"],
});
