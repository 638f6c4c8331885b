/**
 * Erlang B: c servers and no queue. A request that finds all servers busy is rejected.
 *
 * Use it for connection pools, admission limits, and worker slots without a queue. The inverse problems are
 * solved in `erlang-b-planning.ts`.
 *
 * Source: Erlang (1917). The result depends on the service time only through its mean: Sevastyanov (1957);
 * Kleinrock, Queueing Systems I (1975), §3.6; Harchol-Balter (2013), §15.4.
 */

import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { boundedQueue } from "./mmck.ts";
import { ARRIVAL_RATE, SERVERS, SERVICE_TIME, UTILISATION } from "./queue-symbols.ts";

/**
 * Returns the Erlang B blocking probability for an offered load in erlangs. The recursion has only positive
 * terms, so it is numerically stable.
 */
export function erlangBlocking(servers: number, load: number): number {
  return boundedQueue(servers, servers, load).blocked;
}

export const ERLANG_ASSUMES = [
  "arrivals are Poisson and independent of service times, and a request that finds all servers busy is rejected and not retried",
  "service times are independent and identically distributed, with any distribution",
  "the system is in steady state",
] as const;
export const ERLANG_CITES = ["Erlang 1917", "Kleinrock 1975, §3.6", "Harchol-Balter 2013, §15.4"] as const;
export const LOAD = { tex: "a", dimension: "one", meaning: "offered load, in erlangs" } as const;
export const CARRIED = { tex: "a(1-B)", dimension: "one", meaning: "mean number of busy servers" } as const;
const LOST = { tex: "B", dimension: "one", meaning: "probability that a request is rejected" } as const;
const passing = {
  tex: "\\bar{\\mathrm{B}}",
  arguments: ["one", "one"],
  ranges: [{ min: 0, max: 1e6 }, { min: 0 }],
  result: "one",
  meaning: "probability of admission, 1 − B, computed directly to stay accurate when B is near 1",
  compute: (servers: number, load: number) => boundedQueue(servers, servers, load).taken,
} as const;
export const erlang = {
  tex: "\\mathrm{B}",
  arguments: ["one", "one"],
  ranges: [{ min: 0, max: 1e6 }, { min: 0 }],
  result: "one",
  meaning:
    "Erlang B blocking probability, computed with the recursion B(n) = aB(n−1)/(n + aB(n−1)); the relative error is below 1e-11",
  compute: erlangBlocking,
} as const;

/**
 * Computes the fraction of requests rejected by c servers without a queue (Erlang B, M/G/c/c).
 *
 * @example
 * models.erlangB({ arrivalRate: 3, serviceTime: 0.5, servers: 2 }).blocking; // => 9 / 29
 */
export const erlangB = defineModel({
  id: "erlangB",
  title: "M/G/c/c loss system (Erlang B)",
  covers: SERVICE_COSTS,
  cites: ERLANG_CITES,
  assumes: ERLANG_ASSUMES,
  inputs: { arrivalRate: ARRIVAL_RATE, serviceTime: SERVICE_TIME, servers: SERVERS },
  outputs: {
    load: LOAD,
    blocking: LOST,
    inSystem: CARRIED,
    throughput: { tex: "X", dimension: "rate", meaning: "requests served per second" },
    utilisation: UTILISATION,
  },
  functions: { erlang, passing },
  equations: [
    "load = arrivalRate * serviceTime",
    "blocking = erlang(servers, load)",
    "throughput = arrivalRate * passing(servers, load)",
    "inSystem = throughput * serviceTime",
    "utilisation = inSystem / servers",
  ],
});
