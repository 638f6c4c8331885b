/**
 * Hedged requests. If no reply arrives within a delay d, the client sends the request to a second server and
 * uses the first reply.
 *
 * For t > d, P(T > t) = F̄(t)·F̄(t − d). This model ignores the effect of the extra load on the servers,
 * which `hedged-queue.ts` includes.
 *
 * Source: Dean and Barroso, "The tail at scale", CACM 56(2), 2013, pp. 77–78. Hedging at the 95th percentile
 * adds about 5% load.
 */
import { Shifted } from "../../core/distributions/shifted.ts";
import type { Distribution } from "../../core/distributions.ts";
import { defineModel } from "../../formula/model.ts";
import { kthMean, kthQuantile } from "../consensus/quorums/quorum-quadrature.ts";
import { PROBABILITY } from "../queueing/queue-symbols.ts";
import { RESPONSE } from "./delay-input.ts";

const originalAndHedge = (response: Distribution, delay: number): Distribution[] => [
  response,
  new Shifted(response, delay),
];

/**
 * Predicts the latency of hedged requests from the response-time distribution of one server.
 *
 * @example
 * models.hedgedLatency({ response: "exponential(mean=10 ms)", hedgeDelay: 0 }).responseTime; // => 0.005
 */
export const hedgedLatency = defineModel({
  id: "hedgedLatency",
  title: "Hedged requests with a given response-time distribution",
  cites: ["Dean, Barroso 2013, pp. 77–78"],
  assumes: [
    "the response times of the two servers are independent and identically distributed",
    "the response-time distribution already reflects the extra load from hedging",
  ],
  inputs: {
    response: RESPONSE,
    hedgeDelay: {
      tex: "d",
      dimension: "time",
      min: 0,
      meaning: "time to wait for a reply before sending the hedged request",
    },
    probability: PROBABILITY,
  },
  outputs: {
    responseTime: { tex: "T", dimension: "time", meaning: "mean time until the first reply" },
    responseTimeQuantile: {
      tex: "T^{(p)}",
      dimension: "time",
      meaning: "p-quantile of the time until the first reply",
    },
    plainResponseTimeQuantile: {
      tex: "X^{(p)}",
      dimension: "time",
      meaning: "p-quantile of the response time without hedging",
    },
    extraRequests: { tex: "\\bar F(d)", dimension: "one", meaning: "fraction of requests that are hedged" },
  },
  functions: {
    mean: {
      tex: "\\mathrm{E}\\min",
      arguments: ["distribution", "time"],
      result: "time",
      meaning:
        "mean of min(X, d + Y), where X and Y are the two servers' response times; computed by numerical integration to an accuracy of 1e-10",
      compute: (response: Distribution, delay: number) => kthMean(originalAndHedge(response, delay), 1),
    },
    quantile: {
      tex: "Q_{\\min}",
      arguments: ["distribution", "time", "one"],
      result: "time",
      meaning:
        "quantile of min(X, d + Y), where X and Y are the two servers' response times; found by bisection on the exact distribution",
      compute: (response: Distribution, delay: number, p: number) =>
        kthQuantile(originalAndHedge(response, delay), 1, p),
    },
    plain: {
      tex: "Q",
      arguments: ["distribution", "one"],
      result: "time",
      meaning: "quantile of one server's response time",
      compute: (response: Distribution, p: number) => response.quantile(p),
    },
    later: {
      tex: "\\bar F",
      arguments: ["distribution", "time"],
      result: "one",
      meaning: "probability that a response takes longer than d",
      compute: (response: Distribution, delay: number) => response.survival(delay),
    },
  },
  equations: [
    "responseTime = mean(response, hedgeDelay)",
    "responseTimeQuantile = quantile(response, hedgeDelay, probability)",
    "plainResponseTimeQuantile = plain(response, probability)",
    "extraRequests = later(response, hedgeDelay)",
  ],
});
