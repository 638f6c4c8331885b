/**
 * Inverses of Erlang B for capacity planning: the maximum load or the minimum number of servers for a target
 * blocking probability. Blocking increases with load and decreases with servers, so both solutions are
 * unique.
 *
 * Source: Erlang (1917); Harchol-Balter (2013), §15.4.
 */
import { defineModel } from "../../formula/model.ts";
import { CARRIED, ERLANG_ASSUMES, ERLANG_CITES, erlang, erlangBlocking, LOAD } from "./erlang-b.ts";
import { ARRIVAL_RATE, SERVERS, SERVICE_TIME, UTILISATION } from "./queue-symbols.ts";

/**
 * Returns the offered load at which the blocking probability equals `blocking`, by bisection to machine
 * precision.
 */
function loadForBlocking(servers: number, blocking: number): number {
  const lost = (load: number): boolean => erlangBlocking(servers, load) >= blocking;
  let high = servers;
  while (!lost(high)) high *= 2;
  while (lost(high / 2)) high /= 2;
  let low = high / 2;
  for (;;) {
    const middle = low + (high - low) / 2;
    if (middle <= low || middle >= high) return high;
    if (lost(middle)) high = middle;
    else low = middle;
  }
}

/** Upper limit of the linear search for the number of servers. */
const MAX_SERVERS = 10_000_000;

/** Returns the fewest servers for which the blocking probability is at most `blocking`. */
function serversForBlocking(load: number, blocking: number): number {
  let blocked = 1;
  let servers = 0;
  while (blocked > blocking && servers < MAX_SERVERS) {
    servers++;
    blocked = (load * blocked) / (servers + load * blocked);
  }
  return servers;
}

const BLOCKING = {
  tex: "B",
  dimension: "one",
  above: 0,
  below: 1,
  meaning: "target blocking probability: the fraction of requests that may be rejected",
} as const;

/**
 * Finds the highest offered load at which c servers without a queue meet a target blocking probability.
 *
 * @example
 * models.erlangBCapacity({ servers: 1, serviceTime: ms(10), blocking: 0.2 }).arrivalRate; // => 25
 */
export const erlangBCapacity = defineModel({
  id: "erlangBCapacity",
  title: "Erlang B: maximum load for a target blocking probability",
  cites: ERLANG_CITES,
  assumes: ERLANG_ASSUMES,
  inputs: { servers: SERVERS, serviceTime: SERVICE_TIME, blocking: BLOCKING },
  outputs: {
    load: LOAD,
    arrivalRate: { tex: "\\lambda", dimension: "rate", meaning: "maximum arrival rate" },
    inSystem: CARRIED,
    utilisation: UTILISATION,
  },
  functions: {
    loadFor: {
      tex: "\\mathrm{B}^{-1}",
      arguments: ["one", "one"],
      ranges: [
        { min: 1, max: 1e6 },
        { above: 0, below: 1 },
      ],
      result: "one",
      meaning:
        "offered load that gives the specified blocking probability, found by bisection with a relative error below 1e-11",
      compute: loadForBlocking,
    },
  },
  equations: [
    "load = loadFor(servers, blocking)",
    "arrivalRate = load / serviceTime",
    "inSystem = load * (1 - blocking)",
    "utilisation = inSystem / servers",
  ],
});

/**
 * Finds the fewest servers without a queue that meet a target blocking probability.
 *
 * @example
 * models.erlangBServers({ arrivalRate: 3, serviceTime: 0.5, blocking: 0.2 }).servers; // => 3
 */
export const erlangBServers = defineModel({
  id: "erlangBServers",
  title: "Erlang B: servers needed for a target blocking probability",
  cites: ERLANG_CITES,
  assumes: ERLANG_ASSUMES,
  inputs: {
    arrivalRate: ARRIVAL_RATE,
    serviceTime: SERVICE_TIME,
    blocking: BLOCKING,
  },
  outputs: {
    load: LOAD,
    servers: { tex: "c", dimension: "one", meaning: "fewest servers that meet the target" },
    achieved: {
      tex: "B(c)",
      dimension: "one",
      meaning: "fraction of requests rejected when the fewest servers that meet the target are used",
    },
    utilisation: UTILISATION,
  },
  functions: {
    erlang,
    serversFor: {
      tex: "c",
      arguments: ["one", "one"],
      ranges: [
        { min: 0, max: 1e6 },
        { above: 0, below: 1 },
      ],
      result: "one",
      meaning: "fewest servers whose blocking probability is at most the target, by linear search",
      compute: serversForBlocking,
    },
  },
  equations: [
    "load = arrivalRate * serviceTime",
    "servers = serversFor(load, blocking)",
    "achieved = erlang(servers, load)",
    "utilisation = load * (1 - achieved) / servers",
  ],
  requires: ["load <= 1000000"],
});
