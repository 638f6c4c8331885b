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

/**
 * Returns w_k, the fraction of k-th retries that the retry budget allows. First retries draw on the budget
 * before second retries do, and so on.
 */
const retryWeight = (k: number, retries: number, budget: number): number =>
  k > retries ? 0 : Math.min(1, Math.max(0, budget - (k - 1)));

/** Returns the backlog at the end of the outage. All times are in service times. */
function backlogAfterOutage(
  stop: number,
  rho: number,
  timeout: number,
  retries: number,
  budget: number,
): number {
  let work = stop;
  for (let k = 1; k <= retries && k * timeout < stop; k++)
    work += retryWeight(k, retries, budget) * (stop - k * timeout);
  return rho * work;
}

/** Returns the time from the end of the outage until attempts stop timing out, or −1 if they never do. */
function drainTime(stop: number, rho: number, timeout: number, retries: number, budget: number): number {
  const maxBacklog = timeout - 1;
  let work = backlogAfterOutage(stop, rho, timeout, retries, budget);
  if (work <= maxBacklog) return 0;
  let attempts = 1;
  let k = 1;
  for (; k <= retries && k * timeout <= stop; k++) attempts += retryWeight(k, retries, budget);
  for (let now = stop; ; k++) {
    const drainRate = 1 - rho * attempts;
    // The load from retries only grows, so if the backlog is not shrinking now, it will never shrink.
    if (drainRate <= 0) return -1;
    const next = k <= retries ? k * timeout : Number.POSITIVE_INFINITY;
    if (work - drainRate * (next - now) <= maxBacklog) return now - stop + (work - maxBacklog) / drainRate;
    work -= drainRate * (next - now);
    now = next;
    attempts += retryWeight(k, retries, budget);
  }
}

const FIVE_NUMBERS = ["one", "one", "one", "one", "one"] as const;

/**
 * Predicts the time to recover from an outage of all servers when clients retry.
 *
 * @example
 * models.retryRecovery({ arrivalRate: 0.5, serviceTime: 1, timeout: 11, retries: 0, stop: 100 }).recoveryTime; // => 80
 * models.retryRecovery.evaluate({ arrivalRate: 0.5, serviceTime: 1, timeout: 11, stop: 100 }).stable; // => false
 */
export const retryRecovery = defineModel({
  id: "retryRecovery",
  title: "Recovery from an outage when clients retry",
  cites: ["Bronson et al. 2021, §2.1", "Beyer et al. 2016, ch. 21"],
  assumes: [
    "work is a deterministic fluid, spread evenly over the servers",
    "the queues are empty when the outage starts, and the outage lasts longer than the timeout",
    "a client retries immediately after a timeout, up to the retry limit, and the server still processes the abandoned attempt",
    "queues are unbounded",
  ],
  inputs: {
    ...RETRY_INPUTS,
    stop: {
      tex: "D",
      dimension: "time",
      above: 0,
      meaning: "duration of the outage, during which all servers are paused",
    },
  },
  outputs: {
    stormUtilisation: {
      tex: "\\rho_\\infty",
      dimension: "one",
      meaning: "server utilization if every allowed retry is sent",
    },
    backlog: { tex: "W_D", dimension: "time", meaning: "work queued at each server when the outage ends" },
    recoveryTime: {
      tex: "T",
      dimension: "time",
      meaning: "time from the end of the outage until attempts stop timing out",
    },
  },
  functions: {
    work: {
      tex: "\\mathrm{W}",
      arguments: FIVE_NUMBERS,
      ranges: [{ min: 0 }, { min: 0, below: 1 }, { min: 0 }, { min: 0, max: 1000 }, {}],
      result: "one",
      meaning:
        "backlog when the outage ends: ρ(D + Σ w_k (D − kτ)⁺), where w_k = min(1, (b − k + 1)⁺) is the fraction of k-th retries that the retry budget allows, for k ≤ r",
      compute: backlogAfterOutage,
    },
    drain: {
      tex: "\\mathrm{T}",
      arguments: FIVE_NUMBERS,
      ranges: [{ min: 0 }, { min: 0, below: 1 }, { min: 0 }, { min: 0, max: 1000 }, {}],
      result: "one",
      meaning:
        "recovery time t − D, where t is the first root ≥ D of ρ(t + Σ w_k (t − kτ)⁺) − (t − D) = τ − 1",
      compute: drainTime,
    },
    lasts: {
      tex: "\\mathrm{I}",
      arguments: FIVE_NUMBERS,
      ranges: [{ min: 0 }, { min: 0, below: 1 }, { min: 0 }, { min: 0, max: 1000 }, {}],
      result: "one",
      meaning: "1 if retries sustain the overload indefinitely, otherwise 0",
      compute: (stop, rho, timeout, retries, budget) =>
        drainTime(stop, rho, timeout, retries, budget) < 0 ? 1 : 0,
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
