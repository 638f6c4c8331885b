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
  const late = Math.exp(-(1 - rho) * timeout);
  let [sum, slope, power] = [0, 0, 1];
  for (let i = 1; i <= retries; i++) {
    power *= late;
    sum += power;
    slope += i * timeout * power;
  }
  return [sum, slope];
}

/**
 * Returns the utilization including retries. If there is no steady state, returns the load with every allowed
 * retry sent.
 *
 * @param baseLoad utilization from first attempts alone
 * @param timeout client timeout, in service times
 */
export function retriedUtilisation(own: number, timeout: number, retries: number, budget: number): number {
  const free = smallestLoad(own, (rho) => retriesAt(rho, timeout, retries));
  if (free !== null && free <= own * (1 + budget)) return free;
  return own * (1 + Math.min(retries, budget));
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
    "attempts are Poisson at each server and go to servers chosen at random; service times are exponential",
    "a client that gives up retries at once, up to the limit; the attempt that it gave up is still served",
    "the times of a request's attempts are independent (many servers, or long pauses)",
    "the system starts empty: of two loads that reproduce themselves, the lower",
  ],
  inputs: RETRY_INPUTS,
  outputs: {
    utilisation: {
      tex: "\\rho'",
      dimension: "one",
      meaning: "share of time a server is busy, retries included",
    },
    amplification: { tex: "a", dimension: "one", meaning: "attempts for each request" },
    timeoutProbability: { tex: "p", dimension: "one", meaning: "chance that an attempt is too late" },
    success: { tex: "P_s", dimension: "one", meaning: "share of requests answered in time by some attempt" },
    goodput: { tex: "X", dimension: "rate", meaning: "requests answered in time, per second at each server" },
    stormUtilisation: {
      tex: "\\rho_\\infty",
      dimension: "one",
      meaning: "load with every retry made; from 1 on a storm once begun feeds itself",
    },
  },
  functions: {
    retried: {
      tex: "\\rho'",
      arguments: ["one", "one", "one", "one"],
      result: "one",
      meaning: "smallest root of ρ' = ρ(1 + min(b, p + … + p^r)), p = e^(−(1 − ρ')τ/S), by Newton from below",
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
