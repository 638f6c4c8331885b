/**
 * Recovery from an outage when clients retry. The servers resume with a backlog of abandoned attempts and
 * retries.
 *
 * This is a fluid model, derived for Protolab, of the database example in Bronson et al., "Metastable
 * failures in distributed systems", HotOS 2021, §2.1. An attempt that finds too much work queued times out
 * and is retried, but the server still processes it.
 *
 * While all attempts time out, the k-th retries arrive kτ after the original requests. The backlog per server
 * is then ρ(t + Σ w_k (t − kτ)⁺) − (t − D)⁺ service times, where w_k = 1 for k ≤ r unless a retry budget
 * reduces it (Beyer et al. 2016, ch. 21). The system recovers when the backlog is small enough for an attempt
 * to finish before its timeout. If the backlog stops shrinking earlier, the failure is metastable.
 */
import { defineModel } from "../../formula/model.ts";
import { RETRY_INPUTS } from "./retry-symbols.ts";

/** Returns w_k, the fraction of k-th retries that the budget allows. Earlier retries use the budget first. */
const layer = (k: number, retries: number, budget: number): number =>
  k > retries ? 0 : Math.min(1, Math.max(0, budget - (k - 1)));

/** Returns the backlog at the end of the outage. All times are in service times. */
function workAfter(stop: number, rho: number, timeout: number, retries: number, budget: number): number {
  let work = stop;
  for (let k = 1; k <= retries && k * timeout < stop; k++)
    work += layer(k, retries, budget) * (stop - k * timeout);
  return rho * work;
}

/** Returns the time from the end of the outage until attempts stop timing out, or −1 if they never do. */
function drainAfter(stop: number, rho: number, timeout: number, retries: number, budget: number): number {
  const patience = timeout - 1;
  let work = workAfter(stop, rho, timeout, retries, budget);
  if (work <= patience) return 0;
  let layers = 1;
  let k = 1;
  for (; k <= retries && k * timeout <= stop; k++) layers += layer(k, retries, budget);
  for (let now = stop; ; k++) {
    const fall = 1 - rho * layers;
    // The retry load only grows, so a backlog that is not shrinking at this point never will.
    if (fall <= 0) return -1;
    const next = k <= retries ? k * timeout : Number.POSITIVE_INFINITY;
    if (work - fall * (next - now) <= patience) return now - stop + (work - patience) / fall;
    work -= fall * (next - now);
    now = next;
    layers += layer(k, retries, budget);
  }
}

const FIVE = ["one", "one", "one", "one", "one"] as const;

/**
 * Predicts the time to recover from an outage of all servers when clients retry.
 *
 * @example
 * models.retryRecovery({ arrivalRate: 0.5, serviceTime: 1, timeout: 11, retries: 0, stop: 100 }).recoveryTime; // => 80
 * models.retryRecovery.evaluate({ arrivalRate: 0.5, serviceTime: 1, timeout: 11, stop: 100 }).stable; // => false
 */
export const retryRecovery = defineModel({
  id: "retryRecovery",
  title: "Recovery from a stop under retries",
  cites: ["Bronson et al. 2021, §2.1", "Beyer et al. 2016, ch. 21"],
  assumes: [
    "work is a fluid, spread evenly over the servers: no chance",
    "the stop finds empty queues and lasts longer than the timeout",
    "a client that gives up retries at once, up to the limit; the attempt that it gave up is still served",
    "queues have no limit",
  ],
  inputs: {
    ...RETRY_INPUTS,
    stop: { tex: "D", dimension: "time", above: 0, meaning: "time for which all servers stand still" },
  },
  outputs: {
    stormUtilisation: { tex: "\\rho_\\infty", dimension: "one", meaning: "load with every retry made" },
    backlog: { tex: "W_D", dimension: "time", meaning: "work at each server when the stop ends" },
    recoveryTime: {
      tex: "T",
      dimension: "time",
      meaning: "from the end of the stop until attempts are in time",
    },
  },
  functions: {
    work: {
      tex: "\\mathrm{W}",
      arguments: FIVE,
      result: "one",
      meaning: "ρ(D + Σ w_k (D − kτ)⁺), w_k = min(1, (b − k + 1)⁺) for k ≤ r",
      compute: workAfter,
    },
    drain: {
      tex: "\\mathrm{T}",
      arguments: FIVE,
      result: "one",
      meaning: "first root t ≥ D of ρ(t + Σ w_k (t − kτ)⁺) − (t − D) = τ − 1, less D",
      compute: drainAfter,
    },
    lasts: {
      tex: "\\mathrm{I}",
      arguments: FIVE,
      result: "one",
      meaning: "1 where there is no such root: the retries keep the overload up",
      compute: (stop, rho, timeout, retries, budget) =>
        drainAfter(stop, rho, timeout, retries, budget) < 0 ? 1 : 0,
    },
  },
  equations: [
    "stormUtilisation = arrivalRate * serviceTime * (1 + min(retries, budget))",
    "backlog = serviceTime * work(stop / serviceTime, arrivalRate * serviceTime, timeout / serviceTime, retries, budget)",
    "recoveryTime = serviceTime * drain(stop / serviceTime, arrivalRate * serviceTime, timeout / serviceTime, retries, budget)",
  ],
  requires: ["arrivalRate * serviceTime < 1", "serviceTime < timeout", "timeout <= stop"],
  stable: [
    "stormUtilisation * lasts(stop / serviceTime, arrivalRate * serviceTime, timeout / serviceTime, retries, budget) < 1",
  ],
});
