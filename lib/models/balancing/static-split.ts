/**
 * Optimal static split of Poisson arrivals over servers with different speeds.
 *
 * The split minimizes Σ λ_i/(μ_i − λ_i) subject to Σ λ_i = λ. The Karush–Kuhn–Tucker conditions give λ_i =
 * μ_i − √μ_i·(Σμ − λ)/Σ√μ, with the sums taken over the servers in use. A slow server receives no traffic if
 * (Σμ − λ)/Σ√μ over the faster servers is at least its √μ_i.
 *
 * Source: Buzen and Chen, "Optimal load balancing in memory hierarchies", IFIP 1974; Tantawi and Towsley, J.
 * ACM 32(2), 1985.
 */

import { defineModel } from "../../formula/model.ts";
import {
  ARRIVAL_RATE,
  listInput,
  type Numbers,
  PROBABILITY,
  QUANTILE_OUTPUTS,
} from "../queueing/queue-symbols.ts";
import { splitQuantile } from "../queueing/response-distributions.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";

/**
 * Returns the arrival rate of each server under the static split that minimizes the mean response time.
 *
 * @param rates service rates, whose sum must exceed the arrival rate
 * @returns one arrival rate per server, in the order of `rates`. They add up to `arrivalRate`. A server that
 *   is too slow to use gets 0.
 * @example
 * optimalSplit([4, 1], 1); // => [1, 0]
 */
export function optimalSplit(rates: Numbers, arrivalRate: number): number[] {
  const fastest = rates.map((_, i) => i).sort((a, b) => rates[b] - rates[a] || a - b);
  let spare = -arrivalRate;
  let roots = 0;
  let used = 0;
  for (const i of fastest) {
    // Add servers from fastest to slowest. Stop at the first server whose optimal arrival rate would not be
    // positive.
    if (spare > 0 && spare / roots >= Math.sqrt(rates[i])) break;
    spare += rates[i];
    roots += Math.sqrt(rates[i]);
    used++;
  }
  const split = rates.map(() => 0);
  for (const i of fastest.slice(0, used))
    split[i] = Math.max(0, rates[i] - Math.sqrt(rates[i]) * (spare / roots));
  return split;
}

/** Returns the mean response time under a split, by Little's law. */
function meanTime(rates: Numbers, split: Numbers): number {
  let sum = 0;
  let total = 0;
  for (let i = 0; i < rates.length; i++) {
    if (split[i] === 0) continue;
    sum += split[i] / (rates[i] - split[i]);
    total += split[i];
  }
  return sum / total;
}

/**
 * Compares the optimal static split over unequal servers with a split proportional to their speeds.
 *
 * @example
 * models.staticSplit({ serviceRates: [4, 1], arrivalRate: 1 }).responseTime; // => 1 / 3
 * models.staticSplit({ serviceRates: [4, 1], arrivalRate: 1 }).proportionalResponseTime; // => 0.5
 */
export const staticSplit = defineModel({
  id: "staticSplit",
  title: "Optimal static split over servers with different speeds",
  covers: SERVICE_COSTS,
  cites: ["Buzen, Chen 1974", "Tantawi, Towsley 1985"],
  assumes: [
    "arrivals are Poisson and are routed at random with fixed weights",
    "service times are exponential, and each server uses first come, first served or processor sharing",
    "the system is in steady state",
  ],
  inputs: {
    serviceRates: listInput("rates", "\\mu_{1 \\dots n}", "1/s", {
      dimension: "rate",
      above: 0,
      meaning: "service rate of each server",
    }),
    arrivalRate: ARRIVAL_RATE,
    probability: PROBABILITY,
  },
  between: { capacity: { tex: "\\mu", dimension: "rate", meaning: "total service rate" } },
  outputs: {
    utilisation: {
      tex: "\\rho",
      dimension: "one",
      meaning: "arrival rate divided by the total service rate",
    },
    responseTime: { tex: "T", dimension: "time", meaning: "mean response time under the optimal split" },
    proportionalResponseTime: {
      tex: "T_\\propto",
      dimension: "time",
      meaning: "mean response time with weights proportional to server speed",
    },
    responseTimeQuantile: {
      ...QUANTILE_OUTPUTS.responseTimeQuantile,
      meaning: "p-quantile of the response time under the optimal split, with first come, first served",
    },
    serversUsed: {
      tex: "n'",
      dimension: "one",
      meaning: "number of servers that receive traffic under the optimal split",
    },
  },
  functions: {
    sum: {
      tex: "\\textstyle\\sum",
      arguments: ["rates"],
      result: "rate",
      meaning: "sum of the service rates",
      compute: (rates: Numbers) => rates.reduce((sum, rate) => sum + rate, 0),
    },
    count: {
      tex: "\\#",
      arguments: ["rates"],
      result: "one",
      meaning: "number of servers",
      compute: (rates: Numbers) => rates.length,
    },
    best: {
      tex: "T^*",
      arguments: ["rates", "rate"],
      result: "time",
      meaning: "mean response time under the optimal (square-root) split",
      compute: (rates: Numbers, rate: number) => meanTime(rates, optimalSplit(rates, rate)),
    },
    quantile: {
      tex: "t_p",
      arguments: ["rates", "rate", "one"],
      result: "time",
      meaning: "quantile of a mixture of exponential distributions, one per server",
      compute: (rates: Numbers, rate: number, p: number) =>
        splitQuantile(rates, optimalSplit(rates, rate), p),
    },
    used: {
      tex: "n^*",
      arguments: ["rates", "rate"],
      result: "one",
      meaning: "number of servers that receive traffic under the optimal split",
      compute: (rates: Numbers, rate: number) => optimalSplit(rates, rate).filter((part) => part > 0).length,
    },
  },
  equations: [
    "capacity = sum(serviceRates)",
    "utilisation = arrivalRate / capacity",
    "proportionalResponseTime = count(serviceRates) / (capacity - arrivalRate)",
    "responseTime = best(serviceRates, arrivalRate)",
    "responseTimeQuantile = quantile(serviceRates, arrivalRate, probability)",
    "serversUsed = used(serviceRates, arrivalRate)",
  ],
  stable: ["utilisation < 1"],
});
