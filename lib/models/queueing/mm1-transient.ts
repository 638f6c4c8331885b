/**
 * Transient behavior of the M/M/1 queue: the mean number in the system at time t, from a given initial state.
 * Use it to estimate how long a simulation run, or a system after a fault, needs to reach steady state.
 *
 * The Markov chain is uniformized at the rate λ + μ. States with a probability below 1e-20 are dropped.
 *
 * Source: Jensen (1953) and Grassmann, "Transient solutions in Markovian queueing systems" (Computers &
 * Operations Research 4, 1977), for uniformization; Cohen, The Single Server Queue (1982), §II.2.1, and Abate
 * and Whitt, "Transient behavior of the M/M/1 queue: starting at the origin" (Queueing Systems 2, 1987), for
 * the relaxation time 1/(μ(1 − √ρ)²).
 */

import { logGamma } from "../../core/math/special.ts";
import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { ARRIVAL_RATE, SERVICE_TIME } from "./queue-symbols.ts";

/** States with a probability below this are dropped. */
const NEGLIGIBLE = 1e-20;

/** Returns the non-negligible Poisson probabilities for a given mean. `weights[i]` is P(N = first + i). */
function poissonWeights(mean: number): { readonly first: number; readonly weights: Float64Array } {
  const spread = 10 * Math.sqrt(mean) + 40;
  const first = Math.max(0, Math.floor(mean - spread));
  const weights = new Float64Array(Math.ceil(mean + spread) - first + 1);
  const mode = Math.floor(mean) - first;
  weights[mode] =
    mean === 0 ? 1 : Math.exp((mode + first) * Math.log(mean) - mean - logGamma(mode + first + 1));
  for (let i = mode + 1; i < weights.length; i++) weights[i] = (weights[i - 1] * mean) / (first + i);
  for (let i = mode; i > 0; i--) weights[i - 1] = (weights[i] * (first + i)) / mean;
  // All weights are derived from the weight of the most likely count, so they share its rounding error.
  // Normalizing cancels that error.
  const total = weights.reduce((a, b) => a + b, 0);
  return { first, weights: weights.map((weight) => weight / total) };
}

/**
 * Returns the mean number of requests in the system, summing over the states `low` to `high`. The
 * probabilities are renormalized to correct for accumulated rounding error.
 */
function meanOf(probabilities: Float64Array, low: number, high: number): number {
  let sum = 0;
  let mass = 0;
  for (let i = low; i <= high; i++) {
    sum += i * probabilities[i];
    mass += probabilities[i];
  }
  return sum / mass;
}

/**
 * Returns the mean number in an M/M/1 system at a given time, by uniformization. Works at any load, including
 * ρ ≥ 1.
 *
 * @param rho λ/μ
 * @param services elapsed time, in mean service times
 * @param start number in the system at time 0
 * @example
 * mm1MeanAt(0.5, 1000, 0).toFixed(6); // => "1.000000"
 */
export function mm1MeanAt(rho: number, services: number, start: number): number {
  const { first, weights } = poissonWeights((1 + rho) * services);
  const up = rho / (1 + rho);
  const down = 1 / (1 + rho);
  const steps = first + weights.length;
  let probabilities = new Float64Array(start + steps + 3);
  let next = new Float64Array(start + steps + 3);
  probabilities[start] = 1;
  // All states outside low … high have probability 0.
  let low = start;
  let high = start;
  let mean = 0;
  for (let k = 0; k < steps; k++) {
    if (k >= first) mean += weights[k - first] * meanOf(probabilities, low, high);
    // Uniformization generates departure events even when the system is empty. Such an event leaves the state
    // at 0.
    next[0] =
      low === 0 ? down * (probabilities[0] + probabilities[1]) : low === 1 ? down * probabilities[1] : 0;
    for (let i = Math.max(1, low - 1); i <= high + 1; i++)
      next[i] = up * probabilities[i - 1] + down * probabilities[i + 1];
    // Clear the buffer, because it is reused as the output of the next step.
    probabilities.fill(0, Math.max(0, low - 1), high + 2);
    [probabilities, next] = [next, probabilities];
    low = Math.max(0, low - 1);
    high++;
    while (low < high && probabilities[low] < NEGLIGIBLE) probabilities[low++] = 0;
    while (high > low && probabilities[high] < NEGLIGIBLE) probabilities[high--] = 0;
  }
  return mean;
}

/**
 * Predicts the mean number of requests in an M/M/1 queue at time t, and how fast it converges to steady
 * state.
 *
 * @example
 * models.mm1Transient({ arrivalRate: 405, serviceTime: ms(2), time: 0 }).relaxationTime; // => 0.2
 */
export const mm1Transient = defineModel({
  id: "mm1Transient",
  title: "M/M/1 queue (transient behavior)",
  covers: SERVICE_COSTS,
  cites: ["Grassmann 1977", "Cohen 1982, §II.2.1", "Abate and Whitt 1987"],
  assumes: [
    "arrivals are Poisson and independent of service times",
    "service times are exponential and independent",
    "there is one server with an unbounded queue",
    "the number of requests in the system at time 0 is known",
  ],
  inputs: {
    arrivalRate: ARRIVAL_RATE,
    serviceTime: SERVICE_TIME,
    time: { tex: "t", dimension: "time", min: 0, meaning: "time since the start" },
    start: {
      tex: "n_0",
      dimension: "one",
      integer: true,
      min: 0,
      max: 10_000,
      default: 0,
      meaning: "number of requests in the system at time 0",
    },
  },
  between: {
    utilisation: { tex: "\\rho", dimension: "one", meaning: "server utilization" },
    services: { tex: "t/S", dimension: "one", meaning: "elapsed time, in mean service times" },
  },
  outputs: {
    inSystem: { tex: "L(t)", dimension: "one", meaning: "mean number of requests in the system at time t" },
    steadyInSystem: {
      tex: "L",
      dimension: "one",
      meaning: "mean number of requests in the system in steady state",
    },
    relaxationTime: {
      tex: "\\tau",
      dimension: "time",
      meaning:
        "time constant of convergence; in the long run, the distance to steady state shrinks by a factor of e per time constant",
    },
  },
  functions: {
    meanAt: {
      tex: "\\mathrm{E}[N_t]",
      arguments: ["one", "one", "one"],
      ranges: [
        { min: 0, max: 1 },
        { min: 0, max: 2e4 },
        { integer: true, min: 0, max: 1e4 },
      ],
      result: "one",
      meaning:
        "mean number of requests in the system after a given number of service times, computed by uniformization with an error below 1e-11",
      compute: mm1MeanAt,
    },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime",
    "services = time / serviceTime",
    "inSystem = meanAt(utilisation, services, start)",
    "steadyInSystem = utilisation / (1 - utilisation)",
    "relaxationTime = serviceTime / (1 - sqrt(utilisation))^2",
  ],
  requires: ["services <= 20000"],
  stable: ["utilisation < 1"],
});
