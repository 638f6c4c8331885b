/**
 * Percentiles of the M/G/1 queue, by one of three methods:
 *
 * - Numerical inversion of the Laplace transform (`mg1-wait.ts`; Abate and Whitt 1995, 2006).
 * - Franx's exact solution for constant service (`md1-wait.ts`; Franx 2001).
 * - A gamma approximation from three moments of the service time (`gamma-wait.ts`). The tests of this file
 *   measure its error.
 */

import { type Distribution, type DistributionInput, toDistribution } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import { md1WaitQuantile } from "../../core/math/md1-wait.ts";
import { defineModel, type StructuredInput } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { waitQuantile } from "./gamma-wait.ts";
import { erlangMixture, mg1WaitDistribution, survivalQuantile } from "./mg1-wait.ts";
import { ARRIVAL_RATE, PROBABILITY, QUANTILE_OUTPUTS } from "./queue-symbols.ts";

const serviceInput = (check: (where: string, service: Distribution) => void) =>
  ({
    kind: "structured",
    type: "distribution",
    tex: "S",
    meaning: "service time",
    unit: "s",
    read(where: string, given: DistributionInput) {
      const service = toDistribution(where, given);
      if (!(service.minimum >= 0 && service.mean > 0))
        throw new DomainError(`${where} must be >= 0 s with a mean > 0 s, got ${service.describe()}`);
      check(where, service);
      return service;
    },
  }) as const satisfies StructuredInput<Distribution, DistributionInput>;

const isConstant = (service: Distribution): boolean => service.spec.distribution === "deterministic";

const mean = {
  tex: "\\mathrm{E}",
  arguments: ["distribution"],
  result: "time",
  meaning: "mean of a distribution",
  compute: (service: Distribution) => service.mean,
} as const;
const scv = {
  tex: "C^2",
  arguments: ["distribution"],
  result: "one",
  meaning: "squared coefficient of variation",
  compute: (service: Distribution) => service.scv,
} as const;

const ASSUMES = [
  "arrivals are Poisson and independent of service times",
  "service times are independent and identically distributed",
  "there is one server with an unbounded first-come, first-served queue",
  "the system is in steady state",
] as const;
const INPUTS = { arrivalRate: ARRIVAL_RATE, probability: PROBABILITY } as const;
const OUTPUTS = {
  utilisation: { tex: "\\rho", dimension: "one", meaning: "fraction of time that the server is busy" },
  waitingTime: { tex: "W_q", dimension: "time", meaning: "mean time in queue, excluding service" },
} as const;
const MEANS = [
  "utilisation = arrivalRate * mean(service)",
  "waitingTime = utilisation / (1 - utilisation) * (1 + scv(service)) / 2 * mean(service)",
] as const;

/**
 * Computes percentiles of the waiting and response times in an M/G/1 queue.
 *
 * The percentiles are exact for constant service times, and for exponential, Erlang, and hyperexponential
 * service times and their mixtures. For lognormal service times, the error is within 2%.
 *
 * @example
 * models.mg1Quantiles({ arrivalRate: 400, service: "2 ms", probability: 0.1 }).responseTimeQuantile; // => 0.002
 */
export const mg1Quantiles = defineModel({
  id: "mg1Quantiles",
  title: "M/G/1 queue (exact percentiles)",
  covers: SERVICE_COSTS,
  cites: ["Kleinrock 1975, §5.7", "Abate and Whitt 1995", "Franx 2001"],
  assumes: [
    ...ASSUMES,
    "lognormal service times are approximated by an Erlang mixture, with an error below 2%",
  ],
  inputs: {
    ...INPUTS,
    service: serviceInput((where, service) => {
      if (!isConstant(service)) erlangMixture(where, service.spec);
    }),
  },
  outputs: { ...OUTPUTS, ...QUANTILE_OUTPUTS },
  functions: {
    mean,
    scv,
    wait: {
      tex: "w_p",
      arguments: ["rate", "distribution", "one"],
      result: "time",
      meaning:
        "waiting-time quantile, by numerical inversion of its Laplace transform, with a relative error below 1e-8",
      compute: (rate: number, service: Distribution, p: number) =>
        isConstant(service)
          ? service.mean * md1WaitQuantile(rate * service.mean, p)
          : survivalQuantile(
              mg1WaitDistribution("mg1Quantiles: service", rate, service).wait,
              p,
              service.mean,
            ),
    },
    response: {
      tex: "t_p",
      arguments: ["rate", "distribution", "one"],
      result: "time",
      meaning:
        "response-time quantile, by numerical inversion of its Laplace transform, with a relative error below 1e-8",
      compute: (rate: number, service: Distribution, p: number) =>
        isConstant(service)
          ? service.mean * (1 + md1WaitQuantile(rate * service.mean, p))
          : survivalQuantile(
              mg1WaitDistribution("mg1Quantiles: service", rate, service).response,
              p,
              service.mean,
            ),
    },
  },
  equations: [
    ...MEANS,
    "waitingTimeQuantile = wait(arrivalRate, service, probability)",
    "responseTimeQuantile = response(arrivalRate, service, probability)",
  ],
  stable: ["utilisation < 1"],
});

/**
 * Approximates a percentile of the M/G/1 wait for any service-time distribution with a finite third moment. A
 * nonzero wait is modeled as gamma distributed.
 *
 * @example
 * models.mg1GammaQuantile({ arrivalRate: 0.4, service: "erlang(shape=2, mean=2 s)" }).waitingTime; // => 6
 */
export const mg1GammaQuantile = defineModel({
  id: "mg1GammaQuantile",
  title: "M/G/1 queue (gamma approximation of waiting-time percentiles)",
  covers: SERVICE_COSTS,
  cites: ["Kleinrock 1975, §5.7", "Takács 1962"],
  assumes: [
    ...ASSUMES,
    "a nonzero wait is approximated by a gamma distribution with the same mean and variance",
  ],
  inputs: {
    ...INPUTS,
    service: serviceInput((where, service) => {
      if (!Number.isFinite(service.thirdMoment))
        throw new DomainError(`${where} must have a finite third moment, got ${service.describe()}`);
    }),
  },
  outputs: { ...OUTPUTS, waitingTimeQuantile: QUANTILE_OUTPUTS.waitingTimeQuantile },
  functions: {
    mean,
    scv,
    typical: {
      tex: "S^*",
      arguments: ["distribution"],
      result: "time",
      meaning: "size of the typical job that an arrival waits for, E[S³]/E[S²]",
      compute: (service: Distribution) => service.thirdMoment / (service.variance + service.mean ** 2),
    },
    gamma: {
      tex: "\\Gamma^{-1}",
      arguments: ["one", "time", "one", "time"],
      result: "time",
      meaning:
        "quantile of a wait that is either 0 or gamma distributed, with the gamma distribution fitted to the first two moments",
      compute: waitQuantile,
    },
  },
  equations: [
    ...MEANS,
    "waitingTimeQuantile = gamma(probability, waitingTime, utilisation, typical(service))",
  ],
  stable: ["utilisation < 1"],
});
