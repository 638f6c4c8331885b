/**
 * M/G/1 queues with non-preemptive or preemptive priorities. Classes are listed from highest to lowest
 * priority. Use them to model heartbeats ahead of data, reads ahead of writes, or foreground traffic ahead of
 * repair.
 *
 * Let σ(k) be the load of the first k classes, and R the mean residual service time. Class k waits R/((1 −
 * σ(k−1))(1 − σ(k))). With preemption, R includes only the first k classes, and the job's own service is
 * stretched by 1/(1 − σ(k−1)).
 *
 * Source: Cobham, "Priority assignment in waiting line problems", Operations Research 2 (1954), for
 * non-preemptive priorities; Kleinrock, Queueing Systems II (1976), §3.5, and Harchol-Balter (2013), §31.2
 * and §32.3, for preemptive resume.
 */

import { DomainError } from "../../core/errors.ts";
import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { priorityQuantile } from "./priority-quantile.ts";
import {
  listInput,
  type Numbers,
  OPTIONAL_PROBABILITY,
  QUANTILE_OUTPUTS,
  sameLength,
} from "./queue-symbols.ts";

/**
 * Returns the total load of the first `count` classes.
 *
 * @throws DomainError if the lists differ in length or there are fewer than `count` classes
 */
function loadOfFirst(where: string, rates: Numbers, times: Numbers, scvs: Numbers, count: number): number {
  sameLength(where, { arrivalRates: rates, serviceTimes: times, serviceScvs: scvs });
  if (count > rates.length)
    throw new DomainError(
      `${where}: rank must be at most the number of classes, ${rates.length}, got ${count}`,
    );
  let load = 0;
  for (let i = 0; i < count; i++) load += rates[i] * times[i];
  return load;
}

/**
 * Returns the mean residual service time that an arrival finds, Σ λE[S²]/2 over the first `count` classes.
 */
function residualOfFirst(rates: Numbers, times: Numbers, scvs: Numbers, count: number): number {
  let rest = 0;
  for (let i = 0; i < count; i++) rest += (rates[i] * times[i] * times[i] * (1 + scvs[i])) / 2;
  return rest;
}

const CLASS_LISTS = ["rates", "times", "scvs"] as const;

const INPUTS = {
  arrivalRates: listInput("rates", "\\lambda_{1 \\dots n}", "1/s", {
    dimension: "rate",
    above: 0,
    meaning: "arrival rate of each class, from highest to lowest priority",
  }),
  serviceTimes: listInput("times", "S_{1 \\dots n}", "s", {
    dimension: "time",
    above: 0,
    meaning: "mean service time of each class",
  }),
  serviceScvs: listInput("scvs", "C^2_{1 \\dots n}", "1", {
    dimension: "one",
    min: 0,
    meaning: "squared coefficient of variation of each class's service time",
  }),
  rank: {
    tex: "k",
    dimension: "one",
    integer: true,
    min: 1,
    max: 10_000,
    default: 1,
    meaning: "class to report, where 1 is the highest priority",
  },
  probability: OPTIONAL_PROBABILITY,
} as const;

/**
 * Returns the functions shared by the two priority models.
 *
 * @param where the model's name, for error messages
 * @param preemptive whether a higher-priority arrival preempts the job in service
 */
const functionsOf = (where: string, preemptive: boolean) => ({
  quantile: {
    tex: "t_p",
    arguments: [...CLASS_LISTS, "one", "one"],
    result: "time",
    meaning: "response-time quantile, by numerical inversion of its Laplace transform",
    compute: (rates: Numbers, times: Numbers, scvs: Numbers, k: number, p: number) =>
      priorityQuantile(rates, times, scvs, k, preemptive, p),
  },
  loadOf: {
    tex: "\\sigma",
    arguments: [...CLASS_LISTS, "one"],
    result: "one",
    meaning: "total load of the first k classes, Σ λS",
    compute: (rates: Numbers, times: Numbers, scvs: Numbers, count: number) =>
      loadOfFirst(where, rates, times, scvs, count),
  },
  restOf: {
    tex: "R",
    arguments: [...CLASS_LISTS, "one"],
    result: "time",
    meaning: "mean residual service time, Σ λE[S²]/2 over the first k classes",
    compute: residualOfFirst,
  },
  at: {
    tex: "S",
    arguments: ["times", "one"],
    result: "time",
    meaning: "mean service time of a class",
    compute: (times: Numbers, k: number) => times[k - 1],
  },
  rateAt: {
    tex: "\\lambda",
    arguments: ["rates", "one"],
    result: "rate",
    meaning: "arrival rate of a class",
    compute: (rates: Numbers, k: number) => rates[k - 1],
  },
  count: {
    tex: "\\#",
    arguments: ["rates"],
    result: "one",
    meaning: "number of classes",
    compute: (rates: Numbers) => rates.length,
  },
});

const BETWEEN = {
  before: { tex: "\\sigma_{k-1}", dimension: "one", meaning: "total load of the higher-priority classes" },
} as const;

const OUTPUTS = {
  upTo: {
    tex: "\\sigma_k",
    dimension: "one",
    meaning: "total load of this class and the higher-priority classes",
  },
  utilisation: { tex: "\\rho", dimension: "one", meaning: "total load of all classes" },
  waitingTime: {
    tex: "W_k",
    dimension: "time",
    meaning: "mean response time of this class minus its service time",
  },
  responseTime: { tex: "T_k", dimension: "time", meaning: "mean response time of this class" },
  responseTimeQuantile: QUANTILE_OUTPUTS.responseTimeQuantile,
  inSystem: {
    tex: "L_k",
    dimension: "one",
    meaning: "mean number of requests of this class waiting or in service",
  },
} as const;

const ASSUMES = [
  "each class arrives as a Poisson process, independent of the other classes and of service times",
  "service within a class is first come, first served",
  "quantiles are accurate to 2%. To compute them, service times are assumed to be exponential if their squared coefficient of variation is 1, constant if that coefficient is 0, and lognormal otherwise",
  "the system is in steady state",
] as const;

const LOADS = [
  "upTo = loadOf(arrivalRates, serviceTimes, serviceScvs, rank)",
  "utilisation = loadOf(arrivalRates, serviceTimes, serviceScvs, count(arrivalRates))",
  "before = loadOf(arrivalRates, serviceTimes, serviceScvs, rank - 1)",
] as const;

/**
 * Solves the M/G/1 queue with non-preemptive priorities (Cobham's formula).
 *
 * @example
 * models.mg1Priority({ arrivalRates: [0.2, 0.3], serviceTimes: [1, 2], serviceScvs: [1, 0.5], rank: 2 }).waitingTime; // => 6.875
 */
export const mg1Priority = defineModel({
  id: "mg1Priority",
  title: "M/G/1 queue with non-preemptive priorities (Cobham)",
  covers: SERVICE_COSTS,
  cites: ["Cobham 1954", "Kleinrock 1976, §3.5", "Harchol-Balter 2013, §31.2"],
  assumes: [...ASSUMES, "a job in service is never interrupted", "the total load of all classes is below 1"],
  inputs: INPUTS,
  between: BETWEEN,
  outputs: OUTPUTS,
  functions: functionsOf("mg1Priority", false),
  equations: [
    ...LOADS,
    "waitingTime = restOf(arrivalRates, serviceTimes, serviceScvs, count(arrivalRates)) / ((1 - before) * (1 - upTo))",
    "responseTime = waitingTime + at(serviceTimes, rank)",
    "responseTimeQuantile = quantile(arrivalRates, serviceTimes, serviceScvs, rank, probability)",
    "inSystem = rateAt(arrivalRates, rank) * responseTime",
  ],
  stable: ["utilisation < 1"],
});

/**
 * Solves the M/G/1 queue with preemptive-resume priorities. A class is stable if its load plus that of the
 * higher-priority classes is below 1.
 *
 * @example
 * models.mg1Preemptive({ arrivalRates: [0.2, 0.3], serviceTimes: [1, 2], serviceScvs: [1, 0.5], rank: 2 }).responseTime; // => 9.375
 */
export const mg1Preemptive = defineModel({
  id: "mg1Preemptive",
  title: "M/G/1 queue with preemptive-resume priorities",
  covers: SERVICE_COSTS,
  cites: ["Kleinrock 1976, §3.5", "Harchol-Balter 2013, §32.3"],
  assumes: [
    ...ASSUMES,
    "a higher-priority arrival preempts immediately and at no cost, and the preempted job later resumes where it stopped",
  ],
  inputs: INPUTS,
  between: BETWEEN,
  outputs: OUTPUTS,
  functions: functionsOf("mg1Preemptive", true),
  equations: [
    ...LOADS,
    "responseTime = at(serviceTimes, rank) / (1 - before) + restOf(arrivalRates, serviceTimes, serviceScvs, rank) / ((1 - before) * (1 - upTo))",
    "waitingTime = responseTime - at(serviceTimes, rank)",
    "responseTimeQuantile = quantile(arrivalRates, serviceTimes, serviceScvs, rank, probability)",
    "inSystem = rateAt(arrivalRates, rank) * responseTime",
  ],
  stable: ["upTo < 1"],
});
