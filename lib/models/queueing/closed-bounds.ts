/**
 * Asymptotic bounds for a closed queueing network. They hold for any scheduling policy and service-time
 * distribution.
 *
 * Source: Denning and Buzen, "The operational analysis of queueing network models" (ACM Computing Surveys
 * 10(3), 1978); Lazowska, Zahorjan, Graham, and Sevcik, Quantitative System Performance (1984), §5.2.
 */
import { defineModel } from "../../formula/model.ts";
import { BUSIEST, CUSTOMERS, DEMANDS, STATION_SERVERS, SUMS, THINK } from "./closed-symbols.ts";

/**
 * Gives bounds on the throughput and response time of a closed network, and the number of customers that
 * saturates it.
 *
 * @example
 * models.closedBounds({ demands: [2, 3, 1], thinkTime: 4, customers: 20 }).knee; // => 10 / 3
 */
export const closedBounds = defineModel({
  id: "closedBounds",
  title: "Asymptotic bounds for a closed network",
  cites: ["Denning and Buzen 1978", "Lazowska et al. 1984, §5.2"],
  assumes: [
    "only operational laws are used, so the bounds hold for any service-time distribution and routing",
  ],
  inputs: {
    demands: DEMANDS,
    thinkTime: THINK,
    customers: { ...CUSTOMERS, max: 1e12 },
    servers: STATION_SERVERS,
  },
  between: {
    demand: { tex: "D", dimension: "time", meaning: "total service demand over all stations" },
    bottleneck: {
      tex: "D_{\\max}",
      dimension: "time",
      meaning: "service demand per server at the bottleneck station",
    },
  },
  outputs: {
    throughputMax: { tex: "X^+", dimension: "rate", meaning: "upper bound on throughput" },
    throughputMin: {
      tex: "X^-",
      dimension: "rate",
      meaning: "lower bound on throughput, reached if every customer waits for all others",
    },
    responseMin: { tex: "R^-", dimension: "time", meaning: "lower bound on response time" },
    responseMax: { tex: "R^+", dimension: "time", meaning: "upper bound on response time" },
    knee: {
      tex: "N^*",
      dimension: "one",
      meaning: "saturation point: the number of customers above which a queue must form at the bottleneck",
    },
  },
  functions: { sum: SUMS.sum, busiest: BUSIEST },
  equations: [
    "demand = sum(demands)",
    "bottleneck = busiest(demands, servers)",
    "throughputMax = min(1 / bottleneck, customers / (demand + thinkTime))",
    "throughputMin = customers / (customers * demand + thinkTime)",
    "responseMin = max(demand, customers * bottleneck - thinkTime)",
    "responseMax = customers * demand",
    "knee = (demand + thinkTime) / bottleneck",
  ],
  requires: ["bottleneck > 0"],
});
