/**
 * The fork-join queue. Each job splits into one task for each of n servers, and finishes when its last task
 * does. This queue models scatter-gather reads on shards that carry no other load.
 *
 * For n = 2, the mean response time T₂ = (12 − ρ)/(8(μ − λ)) is exact (Flatto and Hahn, SIAM J. Appl. Math.
 * 44, 1984). For larger n, T₂ is scaled by a factor fitted to simulations with n ≤ 32, with a reported error
 * below 5% (Nelson and Tantawi, "Approximate analysis of fork/join synchronization in parallel queues", IEEE
 * TC 37(6), 1988).
 *
 * The lower bound H(n)/μ ignores queueing, where H(n) is the n-th harmonic number. The upper bound H(n)/(μ −
 * λ) treats the n tasks' response times as independent. This overestimates the job's response time, because
 * the tasks' response times are positively associated.
 */

import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { ARRIVAL_RATE, PROBABILITY, QUANTILE_OUTPUTS, SERVICE_TIME } from "./queue-symbols.ts";

/** Returns the harmonic number H(n) = Σ 1/i. Small terms are added first to limit rounding error. */
export function harmonic(n: number): number {
  let sum = 0;
  for (let i = n; i >= 1; i--) sum += 1 / i;
  return sum;
}

/**
 * Predicts the response time of a job that forks into exponential tasks on n identical servers and waits for
 * all of them.
 *
 * @example
 * models.forkJoin({ arrivalRate: 0.4, serviceTime: 2, servers: 2 }).responseTime; // => 14
 */
export const forkJoin = defineModel({
  id: "forkJoin",
  title: "Fork-join queue (Nelson and Tantawi)",
  covers: SERVICE_COSTS,
  cites: ["Flatto and Hahn 1984", "Nelson and Tantawi 1988"],
  assumes: [
    "jobs arrive as a Poisson process, and each splits into one task per server",
    "task service times are independent and exponential",
    "each server has its own first-come, first-served queue",
    "the mean is exact for n = 1 and 2, fitted to simulations for n = 3 to 32, and extrapolated beyond that",
    "quantiles are first computed as if the tasks' response times were independent. A correction fitted to simulations is then applied. The median gets the same correction as the mean, and the correction vanishes in the far tail",
    "the system is in steady state",
  ],
  inputs: {
    arrivalRate: { ...ARRIVAL_RATE, meaning: "job arrival rate" },
    serviceTime: { ...SERVICE_TIME, meaning: "mean service time of a task" },
    servers: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      meaning: "number of servers, which is also the number of tasks per job",
    },
    probability: PROBABILITY,
  },
  between: {
    one: { tex: "T_1", dimension: "time", meaning: "mean response time of one task" },
    two: { tex: "T_2", dimension: "time", meaning: "mean job response time with two servers" },
    scale: { tex: "h", dimension: "one", meaning: "ratio of harmonic numbers, H(n)/H(2)" },
  },
  outputs: {
    utilisation: { tex: "\\rho", dimension: "one", meaning: "fraction of time that each server is busy" },
    responseTime: {
      tex: "T_n",
      dimension: "time",
      meaning: "mean job response time, until the last task finishes",
    },
    responseTimeQuantile: {
      ...QUANTILE_OUTPUTS.responseTimeQuantile,
      meaning:
        "p-quantile of the job response time, from a formula fitted to simulations; accurate to 5% for up to 32 servers",
    },
    lowerBound: {
      tex: "T_n^-",
      dimension: "time",
      meaning: "lower bound on the mean response time, from ignoring either queueing or all but one task",
    },
    upperBound: {
      tex: "T_n^+",
      dimension: "time",
      meaning: "upper bound on the mean response time, from treating the tasks as independent",
    },
    inSystem: { tex: "L", dimension: "one", meaning: "mean number of unfinished jobs" },
  },
  functions: {
    harmonic: {
      tex: "\\mathrm{H}",
      arguments: ["one"],
      ranges: [{ min: 0, max: 1e7 }],
      result: "one",
      meaning: "harmonic number, 1 + 1/2 + … + 1/n",
      compute: harmonic,
    },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime",
    "one = serviceTime / (1 - utilisation)",
    "two = (12 - utilisation) / 8 * one",
    "scale = harmonic(servers) / harmonic(2)",
    "responseTime = servers == 1 ? one : (scale + 4 / 11 * (1 - scale) * utilisation) * two",
    "lowerBound = max(harmonic(servers) * serviceTime, one)",
    "upperBound = harmonic(servers) * one",
    "responseTimeQuantile = -log(1 - probability^(1 / servers)) * one * (1 - (1 - responseTime / upperBound) * min(1, 2 * (1 - probability))^0.57)",
    "inSystem = arrivalRate * responseTime",
  ],
  stable: ["utilisation < 1"],
});
