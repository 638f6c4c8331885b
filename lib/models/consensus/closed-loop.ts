/**
 * A closed-loop workload: each of k clients sends one request to a leader, waits for the reply, and then
 * pauses for a think time.
 *
 * Uses mean-value analysis with one queue and one delay center (Reiser and Lavenberg, "Mean-value analysis of
 * closed multichain queuing networks", J. ACM 27(2), 1980). The asymptotic bound X ≤ min(1/S, k/(S + Z)) is
 * from Denning and Buzen (1978).
 */
import { defineModel } from "../../formula/model.ts";
import { PROBABILITY, QUANTILE_OUTPUTS } from "../queueing/queue-symbols.ts";
import { closedQuantile } from "../queueing/response-distributions.ts";

/**
 * Returns the mean response time R by mean-value analysis, which adds one client per step: R(k) = S(1 + Q(k −
 * 1)), X = k/(R + Z), Q = XR.
 */
function meanValue(clients: number, service: number, think: number): number {
  let queue = 0;
  let response = service;
  for (let k = 1; k <= clients; k++) {
    response = service * (1 + queue);
    queue = (k / (response + think)) * response;
  }
  return response;
}

/**
 * Predicts the throughput and latency of k closed-loop clients at one bottleneck, exactly and as bounds.
 *
 * @example
 * models.closedLoop({ clients: 1, serviceTime: ms(1), thinkTime: ms(9) }).throughput; // => 100
 */
export const closedLoop = defineModel({
  id: "closedLoop",
  title: "Closed loop of k clients at one bottleneck",
  cites: ["Reiser, Lavenberg 1980", "Denning, Buzen 1978"],
  assumes: [
    "each client has at most one request outstanding",
    "the bottleneck is a FIFO queue with exponential service times; everything else is a pure delay",
    "steady state",
  ],
  inputs: {
    clients: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      max: 10_000_000,
      meaning: "number of clients",
    },
    serviceTime: {
      tex: "S",
      dimension: "time",
      above: 0,
      meaning: "mean service time per operation at the bottleneck",
    },
    thinkTime: {
      tex: "Z",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "think time plus all delays that involve no queueing, such as round trips",
    },
    afterAnswer: {
      tex: "S_+",
      dimension: "time",
      min: 0,
      default: 0,
      meaning:
        "part of the service time that continues after the client has its reply, such as the time to replicate to nodes beyond the quorum",
    },
    probability: PROBABILITY,
  },
  between: {
    thinkLeft: {
      tex: "Z'",
      dimension: "time",
      meaning: "time from the end of an operation's service until the same client's next request",
    },
  },
  outputs: {
    throughput: { tex: "X", dimension: "rate", meaning: "operations per second" },
    responseTime: { tex: "R", dimension: "time", meaning: "mean response time, including queueing" },
    responseTimeQuantile: {
      ...QUANTILE_OUTPUTS.responseTimeQuantile,
      tex: "R^{(p)}",
      meaning: "p-quantile of the response time; exact if no work continues after the reply",
    },
    utilisation: { tex: "\\rho", dimension: "one", meaning: "utilization of the bottleneck" },
    throughputBound: { tex: "X^+", dimension: "rate", meaning: "upper bound on the throughput" },
    responseTimeBound: { tex: "R^-", dimension: "time", meaning: "lower bound on the response time" },
    knee: {
      tex: "k^*",
      dimension: "one",
      meaning: "number of clients at which the bottleneck saturates (where the two asymptotes meet)",
    },
  },
  functions: {
    meanValue: {
      tex: "\\mathrm{MVA}",
      arguments: ["one", "time", "time"],
      ranges: [{ min: 0, max: 1e7 }, { min: 0 }, { min: 0 }],
      result: "time",
      meaning: "response time by exact mean-value analysis",
      compute: meanValue,
    },
    quantile: {
      tex: "t_p",
      arguments: ["one", "one", "one"],
      ranges: [{ min: 1, max: 1e7 }, { min: 0 }, { min: 0, below: 1 }],
      result: "one",
      meaning:
        "quantile of the time to serve a request and all requests queued ahead of it; the queue length comes from the arrival theorem",
      compute: closedQuantile,
    },
  },
  equations: [
    // If the reply is sent before the service ends, the remaining service overlaps with the client's think
    // time.
    "thinkLeft = max(0, thinkTime - afterAnswer)",
    "responseTime = meanValue(clients, serviceTime, thinkLeft) - (thinkTime - thinkLeft)",
    "responseTimeQuantile = max(0, quantile(clients, thinkLeft / serviceTime, probability) * serviceTime - (thinkTime - thinkLeft))",
    "throughput = clients / (responseTime + thinkTime)",
    "utilisation = throughput * serviceTime",
    "throughputBound = min(1 / serviceTime, clients / (serviceTime + thinkLeft))",
    "responseTimeBound = max(serviceTime - min(afterAnswer, thinkTime), clients * serviceTime - thinkTime)",
    "knee = (serviceTime + thinkLeft) / serviceTime",
  ],
  requires: ["afterAnswer <= serviceTime"],
});
