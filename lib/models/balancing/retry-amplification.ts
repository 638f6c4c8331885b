/**
 * Retry amplification. Clients time out and retry, while servers keep processing the abandoned attempts.
 *
 * This model adds timeouts to the M/M/1 queue (Kleinrock 1975, §3.2) and is not taken from a paper. A
 * fraction p = e^{−(1 − ρ')τ/S} of attempts times out, so with r retries, ρ' = ρ(1 + p + … + p^r). A retry
 * budget caps the mean retries per request at b (Beyer et al., Site Reliability Engineering, 2016, ch. 21–22,
 * which suggests 10%).
 *
 * If ρ(1 + min(r, b)) ≥ 1, a retry storm sustains itself, even at a load that the system handles well from an
 * empty start (Bronson et al., "Metastable failures", HotOS 2021).
 */
import { defineModel } from "../../formula/model.ts";
import { smallestLoad } from "./load-fixed-point.ts";
import { RETRY_INPUTS } from "./retry-symbols.ts";

/** Returns the mean retries per request, p + … + p^r, and its derivative with respect to ρ. */
function retriesAt(rho: number, timeout: number, retries: number): readonly [number, number] {
  const timeoutProbability = Math.exp(-(1 - rho) * timeout);
  let sum = 0;
  let slope = 0;
  let power = 1;
  for (let i = 1; i <= retries; i++) {
    power *= timeoutProbability;
    sum += power;
    slope += i * timeout * power;
  }
  return [sum, slope];
}

/**
 * Returns the utilization including retries. If there is no steady state, returns the offered load that would
 * result if clients sent every allowed retry.
 *
 * @param baseLoad utilization from first attempts alone
 * @param timeout client timeout, in service times
 */
function retriedUtilisation(baseLoad: number, timeout: number, retries: number, budget: number): number {
  const withoutBudget = smallestLoad(baseLoad, (rho) => retriesAt(rho, timeout, retries));
  if (withoutBudget !== null && withoutBudget <= baseLoad * (1 + budget)) return withoutBudget;
  return baseLoad * (1 + Math.min(retries, budget));
}

/**
 * Predicts the extra load and the goodput when clients retry against M/M/1 servers that start empty.
 *
 * @example
 * models.retryAmplification({ arrivalRate: 0.4, serviceTime: 1, timeout: 1e6, retries: 3 }).utilisation; // => 0.4
 * models.retryAmplification({ arrivalRate: 0.4, serviceTime: 1, timeout: 5, retries: 3 }).stormUtilisation; // => 1.6
 */
export const retryAmplification = defineModel({
  id: "retryAmplification",
  title: "Retry amplification",
  cites: ["Kleinrock 1975, §3.2", "Beyer et al. 2016, ch. 21–22", "Bronson et al. 2021"],
  assumes: [
    "attempts go to random servers and arrive at each as a Poisson process, and service times are exponential",
    "a client retries immediately after a timeout, up to the retry limit, and the server still processes the abandoned attempt",
    "the response times of a request's attempts are independent, as with many servers or long backoffs",
    "the system starts empty, so if there are two equilibrium loads, it settles at the lower one",
  ],
  inputs: RETRY_INPUTS,
  outputs: {
    utilisation: {
      tex: "\\rho'",
      dimension: "one",
      meaning: "fraction of time that a server is busy, including retries",
    },
    amplification: { tex: "a", dimension: "one", meaning: "mean attempts per request" },
    timeoutProbability: { tex: "p", dimension: "one", meaning: "probability that an attempt times out" },
    success: {
      tex: "P_s",
      dimension: "one",
      meaning: "fraction of requests for which some attempt completes before its timeout",
    },
    goodput: { tex: "X", dimension: "rate", meaning: "successful requests per second per server" },
    stormUtilisation: {
      tex: "\\rho_\\infty",
      dimension: "one",
      meaning: "load if every allowed retry is sent; at 1 or more, a retry storm sustains itself",
    },
  },
  functions: {
    retried: {
      tex: "\\rho'",
      arguments: ["one", "one", "one", "one"],
      ranges: [{ min: 0 }, { min: 0 }, { min: 0, max: 1000 }, {}],
      result: "one",
      meaning:
        "smallest root of ρ' = ρ(1 + min(b, p + … + p^r)) with p = e^(−(1 − ρ')τ/S), found by Newton's method",
      compute: retriedUtilisation,
    },
  },
  equations: [
    "stormUtilisation = arrivalRate * serviceTime * (1 + min(retries, budget))",
    "utilisation = retried(arrivalRate * serviceTime, timeout / serviceTime, retries, budget)",
    "amplification = utilisation / (arrivalRate * serviceTime)",
    "timeoutProbability = exp(-(1 - utilisation) * timeout / serviceTime)",
    "success = amplification * (1 - timeoutProbability)",
    "goodput = arrivalRate * success",
  ],
  stable: ["utilisation < 1"],
});
