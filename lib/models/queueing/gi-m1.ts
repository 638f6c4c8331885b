/**
 * The GI/M/1 queue: one server with exponential service and any renewal arrival process.
 *
 * An arrival finds n requests in the system with probability (1 − σ)σⁿ. Here σ < 1 is the root of σ = A*(μ(1
 * − σ)), and A* is the Laplace transform of the interarrival time. The wait is 0 with probability 1 − σ, and
 * otherwise exponential with mean S/(1 − σ).
 *
 * Source: Kleinrock, Queueing Systems I (1975), §6.2–6.4; Gross, Shortle, Thompson, and Harris (2008), §5.3.
 */

import { type Distribution, type DistributionInput, toDistribution } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import { defineModel, type StructuredInput } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { laplaceComplement } from "./laplace.ts";
import { PROBABILITY, SERVICE_TIME } from "./queue-symbols.ts";
import {
  idleRoot,
  RENEWAL_ASSUMES,
  RENEWAL_BETWEEN,
  RENEWAL_CITES,
  RENEWAL_EQUATIONS,
  RENEWAL_OUTPUTS,
} from "./renewal-symbols.ts";

export { dM1, ekM1 } from "./ek-m1.ts";
export { idleRoot } from "./renewal-symbols.ts";

const interarrival: StructuredInput<Distribution, DistributionInput> = {
  kind: "structured",
  type: "distribution",
  tex: "A",
  meaning: "interarrival time",
  unit: "s",
  read(where, given) {
    const time = toDistribution(where, given);
    if (!(time.minimum >= 0 && time.mean > 0 && Number.isFinite(time.mean)))
      throw new DomainError(`${where} must be >= 0 s with a finite mean > 0 s, got ${time.describe()}`);
    return time;
  },
};

/**
 * Solves the GI/M/1 queue for any interarrival-time distribution, giving means and quantiles.
 *
 * @example
 * models.giM1({ interarrival: "exponential(mean=2 ms)", serviceTime: ms(1) }).responseTime; // => 0.002
 */
export const giM1 = defineModel({
  id: "giM1",
  title: "GI/M/1 queue",
  covers: [...SERVICE_COSTS, "non-Poisson arrivals"],
  cites: RENEWAL_CITES,
  assumes: ["interarrival times are independent and identically distributed", ...RENEWAL_ASSUMES],
  inputs: { interarrival, serviceTime: SERVICE_TIME, probability: PROBABILITY },
  between: {
    ...RENEWAL_BETWEEN,
    arrivalRate: { tex: "\\lambda", dimension: "rate", meaning: "mean arrival rate" },
  },
  outputs: RENEWAL_OUTPUTS,
  functions: {
    mean: {
      tex: "\\mathrm{E}",
      arguments: ["distribution"],
      result: "time",
      meaning: "mean of a distribution",
      compute: (time: Distribution) => time.mean,
    },
    root: {
      tex: "\\tau",
      arguments: ["distribution", "time"],
      result: "one",
      meaning:
        "value of τ that solves 1 − A*(τ/S) = τ, found by bisection; A* is the Laplace transform of the interarrival time",
      compute: (time: Distribution, service: number) =>
        idleRoot((s) => laplaceComplement(time.spec, s), service),
    },
    meets: {
      tex: "A^*",
      arguments: ["distribution", "time", "one"],
      result: "one",
      meaning: "probability of waiting, σ = E[e^(−τA/S)]",
      compute: (time: Distribution, service: number, tau: number) =>
        Math.max(0, 1 - laplaceComplement(time.spec, tau / service)),
    },
  },
  equations: [
    "arrivalRate = 1 / mean(interarrival)",
    "utilisation = arrivalRate * serviceTime",
    "idle = root(interarrival, serviceTime)",
    "waitProbability = meets(interarrival, serviceTime, idle)",
    ...RENEWAL_EQUATIONS,
  ],
  stable: ["utilisation < 1"],
});
