/**
 * Tail latency under fan-out. A request that needs replies from all n servers is as slow as the slowest one.
 *
 * Source: Dean and Barroso, "The tail at scale", CACM 56(2), 2013, p. 76. If each server is slow 1% of the
 * time, 63% of requests to 100 servers are slow. In general, P(max ≤ t) = F(t)^n (David and Nagaraja, Order
 * Statistics, 2003, §2.1).
 */
import type { Distribution } from "../../core/distributions.ts";
import { defineModel, type NumberInput } from "../../formula/model.ts";
import { kthMean, kthQuantile } from "../consensus/quorums/quorum-quadrature.ts";
import { PROBABILITY } from "../queueing/queue-symbols.ts";
import { RESPONSE } from "./delay-input.ts";

const servers = {
  tex: "n",
  dimension: "one",
  integer: true,
  min: 1,
  max: 100_000,
  meaning: "number of servers contacted, all of which must reply",
} as const satisfies NumberInput;
const assumes = [
  "server response times are independent and identically distributed",
  "the fan-out does not increase the load on any server",
] as const;
const copiesOf = (delay: Distribution, n: number): Distribution[] => new Array<Distribution>(n).fill(delay);

/**
 * Computes the fraction of fan-out requests that hit at least one slow server.
 *
 * @example
 * models.fanOutSlow({ slowProbability: 0.5, servers: 3 }).slowRequests; // => 0.875
 */
export const fanOutSlow = defineModel({
  id: "fanOutSlow",
  title: "Fan-out: fraction of requests that hit a slow server",
  cites: ["Dean, Barroso 2013, p. 76"],
  assumes,
  inputs: {
    slowProbability: {
      tex: "p",
      dimension: "one",
      min: 0,
      below: 1,
      meaning: "probability that a given server is slow",
    },
    servers: { ...servers, max: 1e9 },
  },
  outputs: {
    slowRequests: {
      tex: "P",
      dimension: "one",
      meaning: "fraction of requests with at least one slow reply",
    },
  },
  equations: ["slowRequests = -expm1(servers * log1p(-slowProbability))"],
});

/**
 * Predicts the mean and a quantile of the latency of a request that waits for n servers.
 *
 * @example
 * models.fanOutLatency({ response: "exponential(mean=6 ms)", servers: 3 }).responseTime; // => 0.011
 */
export const fanOutLatency = defineModel({
  id: "fanOutLatency",
  title: "Fan-out: latency of the slowest of n replies",
  cites: ["Dean, Barroso 2013, p. 76", "David, Nagaraja 2003, §2.1"],
  assumes,
  inputs: { response: RESPONSE, servers, probability: PROBABILITY },
  outputs: {
    responseTime: { tex: "T", dimension: "time", meaning: "mean time until the last reply" },
    responseTimeQuantile: {
      tex: "T^{(p)}",
      dimension: "time",
      meaning: "p-quantile of the time until the last reply",
    },
    serverLevel: {
      tex: "p_1",
      dimension: "one",
      meaning:
        "quantile level p^(1/n); one server's response time at this level equals the p-quantile of the whole request's latency",
    },
  },
  functions: {
    mean: {
      tex: "\\mathrm{E}\\max",
      arguments: ["distribution", "one"],
      result: "time",
      meaning: "mean of the maximum of n samples, computed by numerical integration to an accuracy of 1e-10",
      compute: (delay: Distribution, n: number) => kthMean(copiesOf(delay, n), n),
    },
    quantile: {
      tex: "Q_{\\max}",
      arguments: ["distribution", "one", "one"],
      result: "time",
      meaning:
        "quantile of the maximum of n samples, found by bisection on the exact distribution of the maximum",
      compute: (delay: Distribution, n: number, p: number) => kthQuantile(copiesOf(delay, n), n, p),
    },
  },
  equations: [
    "responseTime = mean(response, servers)",
    "responseTimeQuantile = quantile(response, servers, probability)",
    "serverLevel = probability^(1 / servers)",
  ],
});
