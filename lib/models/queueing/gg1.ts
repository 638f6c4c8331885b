/**
 * Two-moment approximations of the mean wait in a G/G/1 queue, by Kingman, by Marchal, and by Kraemer and
 * Langenbach-Belz.
 *
 * All three approximations are exact for M/G/1 and in heavy traffic. They differ at moderate load when
 * arrivals are more regular than Poisson. In that case, the Kraemer–Langenbach-Belz approximation is the most
 * accurate. Tests show that for ρ ≥ 0.5, its error is at most 1% for D/M/1, and at most 9% for Erlang and
 * two-phase arrivals with exponential service.
 *
 * Source: Kingman, "The single server queue in heavy traffic" (Proc. Camb. Phil. Soc. 57, 1961) and "Some
 * inequalities for the queue GI/G/1" (Biometrika 49, 1962); Marchal, "Numerical performance of approximate
 * queuing formulae" (1985); Kraemer and Langenbach-Belz, "Approximate formulae for the delay in the queueing
 * system GI/G/1" (ITC 8, 1976).
 */

import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { GG1_ASSUMES, GG1_INPUTS, GG1_OUTPUTS } from "./gg1-symbols.ts";

/**
 * Computes Kingman's heavy-traffic approximation of the G/G/1 wait, and his upper bound, which holds at any
 * load.
 *
 * Both are loose for regular arrivals below 50% utilization. The bound is also loose for Poisson arrivals.
 *
 * @example
 * models.kingman({ arrivalRate: 0.8, serviceTime: 1, arrivalScv: 1, serviceScv: 0.5 }).waitingTime; // => 3
 * models.kingman({ arrivalRate: 0.8, serviceTime: 1, arrivalScv: 0, serviceScv: 1 }).waitingTimeBound; // => 2
 */
export const kingman = defineModel({
  id: "kingman",
  title: "G/G/1 queue (Kingman's approximation and bound)",
  covers: [...SERVICE_COSTS, "non-Poisson arrivals"],
  cites: ["Kingman 1961", "Kingman 1962"],
  assumes: [
    ...GG1_ASSUMES,
    "the approximation is meant for heavy traffic, while the bound holds at any load",
  ],
  inputs: GG1_INPUTS,
  outputs: {
    ...GG1_OUTPUTS,
    waitingTimeBound: { tex: "W_q^+", dimension: "time", meaning: "upper bound on the mean time in queue" },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime",
    "waitingTime = utilisation / (1 - utilisation) * (arrivalScv + serviceScv) / 2 * serviceTime",
    "waitingTimeBound = arrivalRate * (arrivalScv / arrivalRate^2 + serviceScv * serviceTime^2) / (2 * (1 - utilisation))",
    "responseTime = waitingTime + serviceTime",
    "inQueue = arrivalRate * waitingTime",
  ],
  stable: ["utilisation < 1"],
});

/**
 * Approximates the G/G/1 wait with Marchal's formula, which scales Kingman's bound so that it is exact for
 * M/G/1.
 *
 * Ailijiang, Charapko, and Demirbas (SIGMOD 2019) use this formula in their code for a G/G/1 leader.
 *
 * @example
 * models.marchal({ arrivalRate: 0.8, serviceTime: 1, arrivalScv: 1, serviceScv: 0.5 }).waitingTime; // => 3
 * models.marchal({ arrivalRate: 0.5, serviceTime: 1, arrivalScv: 0, serviceScv: 1 }).waitingTime; // => 0.2
 */
export const marchal = defineModel({
  id: "marchal",
  title: "G/G/1 queue (Marchal's approximation)",
  covers: [...SERVICE_COSTS, "non-Poisson arrivals"],
  cites: ["Marchal 1985"],
  assumes: [...GG1_ASSUMES, "only the mean and variance of each distribution matter"],
  inputs: GG1_INPUTS,
  outputs: GG1_OUTPUTS,
  equations: [
    "utilisation = arrivalRate * serviceTime",
    "inQueue = utilisation^2 * (1 + serviceScv) * (arrivalScv + utilisation^2 * serviceScv) / (2 * (1 - utilisation) * (1 + utilisation^2 * serviceScv))",
    "waitingTime = inQueue / arrivalRate",
    "responseTime = waitingTime + serviceTime",
  ],
  stable: ["utilisation < 1"],
});

/**
 * Approximates the G/G/1 wait with the Kraemer–Langenbach-Belz formula, which multiplies Kingman's
 * approximation by an exponential correction factor.
 *
 * @example
 * models.kraemerLangenbachBelz({ arrivalRate: 0.8, serviceTime: 1, arrivalScv: 1, serviceScv: 0.5 }).waitingTime; // => 3
 * models.kraemerLangenbachBelz({ arrivalRate: 0.5, serviceTime: 1, arrivalScv: 0, serviceScv: 1 }).waitingTime; // => 0.5 * Math.exp(-2 / 3)
 */
export const kraemerLangenbachBelz = defineModel({
  id: "kraemerLangenbachBelz",
  title: "G/G/1 queue (Kraemer and Langenbach-Belz's approximation)",
  covers: [...SERVICE_COSTS, "non-Poisson arrivals"],
  cites: ["Kraemer and Langenbach-Belz 1976"],
  assumes: [...GG1_ASSUMES, "only the mean and variance of each distribution matter"],
  inputs: GG1_INPUTS,
  between: {
    spread: {
      tex: "v",
      dimension: "one",
      meaning: "sum of the squared coefficients of variation of interarrival times and service times",
    },
    exponent: { tex: "g", dimension: "one", meaning: "logarithm of the correction factor" },
  },
  outputs: GG1_OUTPUTS,
  equations: [
    "utilisation = arrivalRate * serviceTime",
    "spread = arrivalScv + serviceScv",
    "exponent = spread == 0 ? 0 : (arrivalScv < 1 ? -2 * (1 - utilisation) * (1 - arrivalScv)^2 / (3 * utilisation * spread) : -(1 - utilisation) * (arrivalScv - 1) / (arrivalScv + 4 * serviceScv))",
    "waitingTime = utilisation / (1 - utilisation) * spread / 2 * exp(exponent) * serviceTime",
    "responseTime = waitingTime + serviceTime",
    "inQueue = arrivalRate * waitingTime",
  ],
  stable: ["utilisation < 1"],
});
