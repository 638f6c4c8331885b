/**
 * Join-idle-queue (JIQ-Random). Each idle server registers with a random dispatcher. A dispatcher that knows
 * no idle server picks a server at random.
 *
 * With many servers and r = n/m servers per dispatcher, each dispatcher's list of idle servers behaves like
 * an M/M/1 queue. The fraction a of dispatchers with a nonempty list satisfies a/(1 − a) = r(1 − ρ). A busy
 * server receives only the randomly dispatched jobs, at the rate λ(1 − a), so T = S/(1 − ρ(1 − a)). The wait
 * is that of random dispatch divided by 1 + r.
 *
 * In simulations with 1 to 500 dispatchers and 2 to 1,000 servers, the result is within 10% if, on average,
 * at least 5 servers are idle in total and at least 0.15 per dispatcher. With fewer, the error reaches 46%,
 * so the model rejects such inputs.
 *
 * Source: Lu, Xie, Kliot, Geller, Larus, and Greenberg, "Join-Idle-Queue: a novel load balancing algorithm
 * for dynamically scalable web services", Performance Evaluation 68(11), 2011, §3.
 */

import { defineModel } from "../../formula/model.ts";
import {
  ARRIVAL_RATE,
  PROBABILITY,
  QUANTILE_OUTPUTS,
  SERVICE_TIME,
  UTILISATION,
} from "../queueing/queue-symbols.ts";
import { idleQueueQuantile } from "../queueing/response-distributions.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";

/**
 * Predicts the response time under join-idle-queue load balancing with many servers and dispatchers.
 *
 * @example
 * models.joinIdleQueue({ arrivalRate: 900, serviceTime: 1, servers: 1000, dispatchers: 100 }).waitingTime; // => 9 / 11
 */
export const joinIdleQueue = defineModel({
  id: "joinIdleQueue",
  title: "Join-idle-queue (JIQ-Random)",
  covers: SERVICE_COSTS,
  cites: ["Lu et al. 2011, §3"],
  assumes: [
    "arrivals are Poisson, and service times are independent and exponential",
    "a server that becomes idle immediately registers with one random dispatcher",
    "there are many servers and dispatchers, in a fixed ratio; the model ignores that a server stays registered as idle after it receives a randomly dispatched job",
    "servers are identical and first come, first served, and the system is in steady state",
    "on average, at least 5 servers are idle, and there are at least 0.15 idle servers per dispatcher; these conditions keep the error of the mean response time within 10%",
  ],
  inputs: {
    arrivalRate: { ...ARRIVAL_RATE, meaning: "total arrival rate over all servers" },
    serviceTime: SERVICE_TIME,
    servers: { tex: "n", dimension: "one", integer: true, min: 1, max: 1e9, meaning: "number of servers" },
    dispatchers: {
      tex: "m",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e9,
      meaning: "number of dispatchers",
    },
    probability: PROBABILITY,
  },
  between: {
    ratio: { tex: "r", dimension: "one", meaning: "servers per dispatcher" },
    idlers: {
      tex: "q",
      dimension: "one",
      meaning: "mean number of idle servers registered with a dispatcher",
    },
  },
  outputs: {
    utilisation: UTILISATION,
    informedShare: {
      tex: "a",
      dimension: "one",
      meaning: "fraction of jobs whose dispatcher knows an idle server",
    },
    responseTime: { tex: "T", dimension: "time", meaning: "mean response time" },
    waitingTime: { tex: "W_q", dimension: "time", meaning: "mean time in queue, excluding service" },
    responseTimeQuantile: QUANTILE_OUTPUTS.responseTimeQuantile,
  },
  functions: {
    quantile: {
      tex: "t_p",
      arguments: ["one", "one", "one"],
      ranges: [
        { min: 0, below: 1 },
        { min: 0, max: 1 },
        { min: 0, below: 1 },
      ],
      result: "one",
      meaning:
        "response-time quantile, in service times; only jobs dispatched at random to a busy server wait",
      compute: idleQueueQuantile,
    },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime / servers",
    "ratio = servers / dispatchers",
    "idlers = ratio * (1 - utilisation)",
    "informedShare = idlers / (1 + idlers)",
    "responseTime = serviceTime / (1 - utilisation * (1 - informedShare))",
    "waitingTime = utilisation / ((1 - utilisation) * (1 + ratio)) * serviceTime",
    "responseTimeQuantile = quantile(utilisation, informedShare, probability) * serviceTime",
  ],
  requires: ["dispatchers <= servers", "idlers * dispatchers >= 4.999", "idlers >= 0.1499"],
  stable: ["utilisation < 1"],
});
