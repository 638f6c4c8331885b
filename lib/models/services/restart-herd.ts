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
 * prevents it.
 *
 * @example
 * models.restartHerd({ clients: 110, capacity: 100, timeout: "1 s" }).threshold; // => 100
 * models.restartHerd({ clients: 300, capacity: 100, timeout: "1 s" }).safePause; // => 2
 */
export const restartHerd = defineModel({
  id: "restartHerd",
  title: "Clients that keep a restarted service down",
  cites: ["Amazon 2015", "Bronson et al. 2021, §2"],
  assumes: [
    "all clients wait for the service when it is back, and attempts that were given up are still in its queue",
    "a client that gives up pauses and tries again, without a limit; the attempt that it gave up is still served",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth"],
  inputs: {
    clients: { tex: "N", dimension: "one", min: 1, meaning: "clients of the service" },
    capacity: { tex: "\\mu", dimension: "rate", above: 0, meaning: "requests per second that it can do" },
    timeout: { ...time("\\tau", 1, "time after which a client gives up an attempt"), above: 0 },
    pause: time("b", 0, "mean pause before the next attempt"),
    every: { ...time("Z", 60, "time between two requests of a client on an ordinary day"), above: 0 },
  },
  outputs: {
    load: {
      tex: "\\rho",
      dimension: "one",
      meaning: "offered load on an ordinary day; from 1 on the service can never keep up",
    },
    stormLoad: { tex: "\\rho_\\infty", dimension: "one", meaning: "load while every client tries again" },
    threshold: { tex: "N^*", dimension: "one", meaning: "clients from which the service stays down" },
    safePause: {
      tex: "b^*",
      dimension: "time",
      meaning: "mean pause above which the service comes back",
    },
  },
  equations: [
    "load = clients / every / capacity",
    "stormLoad = clients / (timeout + pause) / capacity",
    "threshold = capacity * (timeout + pause)",
    "safePause = max(0 * timeout, clients / capacity - timeout)",
  ],
});
