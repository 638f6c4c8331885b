/** Inputs, outputs, and functions shared by the closed-network models. */

import { DomainError } from "../../core/errors.ts";
import type { ClosedSolution } from "./mva.ts";
import { listInput, type Numbers } from "./queue-symbols.ts";

export const DEMANDS = listInput("times", "D", "s", {
  dimension: "time",
  min: 0,
  meaning:
    "mean service demand per cycle at each station, which is the number of visits multiplied by the service time per visit",
});
export const THINK = {
  tex: "Z",
  dimension: "time",
  min: 0,
  default: 0,
  meaning: "mean think time between a reply and the next request, plus any delay that involves no queueing",
} as const;
export const CUSTOMERS = {
  tex: "N",
  dimension: "one",
  integer: true,
  min: 1,
  max: 1e6,
  meaning: "number of customers, such as closed-loop clients",
} as const;
export const CLOSED_ASSUMES = [
  "every station has one server; it uses either processor sharing (with any service-time distribution) or first come, first served (with exponential service times that are the same for all classes)",
  "the number of customers is fixed, and each waits for a reply before sending its next request",
  "the system is in steady state",
] as const;

export const STATION_SERVERS = {
  ...listInput("servers", "m", "1", {
    dimension: "one",
    integer: true,
    min: 1,
    max: 1e6,
    meaning: "number of servers at each station; a single value applies to all stations",
  }),
  default: [1] as Numbers,
};
export const SERVERS_ASSUMES = [
  "service times are exponential at first-come, first-served stations, and may have any distribution at single-server processor-sharing stations",
  ...CLOSED_ASSUMES.slice(1),
] as const;

/** Returns the number of servers at each station, expanding a single value to all stations. */
export function serversPerStation(where: string, demands: Numbers, servers: Numbers): Numbers {
  if (servers.length === demands.length) return servers;
  if (servers.length === 1) return demands.map(() => servers[0]);
  throw new DomainError(`${where}: servers must have 1 or ${demands.length} entries, got ${servers.length}`);
}

export const BUSIEST = {
  tex: "\\max D/m",
  arguments: ["times", "servers"],
  result: "time",
  meaning: "largest service demand per server",
  compute: (demands: Numbers, servers: Numbers) => {
    const each = serversPerStation("closed network", demands, servers);
    return Math.max(...demands.map((demand, k) => demand / each[k]));
  },
} as const;

export const totalOf = (times: Numbers): number => times.reduce((a, b) => a + b, 0);
export const SUMS = {
  sum: { tex: "\\Sigma", arguments: ["times"], result: "time", meaning: "sum of demands", compute: totalOf },
  largest: {
    tex: "\\max",
    arguments: ["times"],
    result: "time",
    meaning: "largest demand",
    compute: (times: Numbers) => Math.max(...times),
  },
} as const;

export const SOLUTION = {
  tex: "\\mathcal{N}",
  type: "network",
  meaning: "throughput, response times, and queue lengths of the network",
} as const;

export const CLOSED_OUTPUTS = {
  throughput: { tex: "X", dimension: "rate", meaning: "cycles completed per second" },
  responseTime: { tex: "R", dimension: "time", meaning: "mean time per cycle, excluding think time" },
  longestQueue: {
    tex: "Q_{\\max}",
    dimension: "one",
    meaning: "mean number of customers at the station with the longest queue",
  },
} as const;

export const SOLUTION_ACCESSORS = {
  rateOf: {
    tex: "X",
    arguments: ["network", "one"],
    result: "rate",
    meaning: "throughput of one class of customers",
    compute: (solution: ClosedSolution, k: number) => solution.throughput[k - 1],
  },
  fullest: {
    tex: "\\max Q",
    arguments: ["network"],
    result: "one",
    meaning: "mean number of customers at the station with the longest queue",
    compute: (solution: ClosedSolution) => Math.max(...solution.inQueue),
  },
} as const;
