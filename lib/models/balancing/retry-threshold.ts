/**
 * The load at which a retry storm becomes self-sustaining.
 *
 * When all attempts time out, each layer that retries sends every request 1 + min(r, b) times. Servers that
 * process abandoned attempts then stay overloaded if load · attempts ≥ 1 (Bronson et al., "Metastable
 * failures in distributed systems", HotOS 2021, §2.1). The factors of successive layers multiply (Beyer et
 * al., Site Reliability Engineering, 2016, ch. 22).
 */
import { defineModel } from "../../formula/model.ts";
import { RETRY_INPUTS } from "./retry-symbols.ts";

/**
 * Computes the load below which a system with retrying clients recovers from any outage.
 *
 * @example
 * models.retryThreshold({ retries: 1 }).threshold; // => 0.5
 * models.retryThreshold({ retries: 3, layers: 3 }).attempts; // => 64
 */
export const retryThreshold = defineModel({
  id: "retryThreshold",
  title: "Load threshold for a self-sustaining retry storm",
  cites: ["Bronson et al. 2021, §2.1", "Beyer et al. 2016, ch. 21–22"],
  assumes: [
    "a client retries after a timeout, up to the retry limit, and the server still processes the abandoned attempt",
    "every layer uses the same retry policy, and queues are unbounded",
  ],
  inputs: {
    retries: RETRY_INPUTS.retries,
    budget: RETRY_INPUTS.budget,
    layers: {
      tex: "L",
      dimension: "one",
      integer: true,
      min: 1,
      max: 20,
      default: 1,
      meaning: "number of layers in the call chain that retry",
    },
  },
  outputs: {
    attempts: { tex: "a", dimension: "one", meaning: "attempts per request while all attempts time out" },
    threshold: {
      tex: "\\rho^*",
      dimension: "one",
      meaning: "utilization, excluding retries, at or above which retries keep an overload going",
    },
  },
  equations: ["attempts = (1 + min(retries, budget))^layers", "threshold = 1 / attempts"],
});
