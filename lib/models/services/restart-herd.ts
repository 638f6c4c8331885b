/**
 * A thundering herd after a restart: all clients retry at once and time out before the service can reply.
 *
 * While all attempts time out, each client sends one attempt per timeout plus backoff. If that rate exceeds
 * the capacity, a service that processes abandoned attempts never catches up, however light its normal load
 * is. This is a fluid model, derived for Protolab, of the outage in "Summary of the Amazon DynamoDB Service
 * Disruption" (September 2015).
 */
import { defineModel, type NumberInput } from "../../formula/model.ts";

const time = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "time", min: 0, default: fallback, meaning }) as const satisfies NumberInput;

/**
 * Computes how many retrying clients it takes to keep a restarted service overloaded, and the backoff that
 * lets the service recover.
 *
 * @example
 * models.restartHerd({ clients: 110, capacity: 100, timeout: "1 s" }).threshold; // => 100
 * models.restartHerd({ clients: 300, capacity: 100, timeout: "1 s" }).safePause; // => 2
 */
export const restartHerd = defineModel({
  id: "restartHerd",
  title: "Thundering herd after a restart",
  cites: ["Amazon 2015", "Bronson et al. 2021, §2"],
  assumes: [
    "all clients are waiting when the service returns, and its queue still holds abandoned attempts",
    "after a timeout, a client backs off and retries without limit, and the service still processes the abandoned attempt",
  ],
  covers: ["non-Poisson arrivals", "client timeout"],
  inputs: {
    clients: { tex: "N", dimension: "one", min: 1, meaning: "number of clients" },
    capacity: {
      tex: "\\mu",
      dimension: "rate",
      above: 0,
      meaning: "maximum requests per second that the service can process",
    },
    timeout: { ...time("\\tau", 1, "client timeout for each attempt"), above: 0 },
    pause: time("b", 0, "mean backoff before a retry"),
    every: { ...time("Z", 60, "time between a client's requests in normal operation"), above: 0 },
  },
  outputs: {
    load: {
      tex: "\\rho",
      dimension: "one",
      meaning: "offered load in normal operation; at 1 or more, the service is always overloaded",
    },
    stormLoad: {
      tex: "\\rho_\\infty",
      dimension: "one",
      meaning: "offered load while all clients are retrying",
    },
    threshold: {
      tex: "N^*",
      dimension: "one",
      meaning: "number of clients at or above which the service never recovers",
    },
    safePause: {
      tex: "b^*",
      dimension: "time",
      meaning: "mean backoff above which the service recovers",
    },
  },
  equations: [
    "load = clients / every / capacity",
    "stormLoad = clients / (timeout + pause) / capacity",
    "threshold = capacity * (timeout + pause)",
    "safePause = max(0 * timeout, clients / capacity - timeout)",
  ],
});
