/** Mean response time of a single `station`, from the Allen–Cunneen formula for a G/G/c queue. */

import { defineModel } from "../../formula/model.ts";
import { requireThat } from "../readers/settings.ts";
import { CLIENT_LATENCY, clientDelayOf, LOAD_INPUTS, rateOf } from "../readers/traffic.ts";
import { ARRIVAL_RATE, SERVERS, UTILISATION } from "./queue-symbols.ts";
import { cpuStation, readStation } from "./station-inputs.ts";
import { erlangC } from "./station-wait.ts";

/**
 * Predicts the mean response time of an M/G/c queue. It is exact for exponential service or a single server.
 *
 * @example
 * models.stationLatency({ arrivalRate: 0.5, serviceTime: 1, serviceScv: 1, servers: 1 }).commitLatency; // => 2
 */
export const stationLatency = defineModel({
  id: "stationLatency",
  title: "Response time of a station (M/G/c)",
  cites: ["Allen 1990, §5.3.4"],
  assumes: [
    "arrivals are Poisson, and all servers share one unbounded first-come, first-served queue",
    "non-exponential service scales the wait by (1 + C²)/2, which is exact only for a single server",
  ],
  covers: ["reads", "client distance", "cpu", "cores", "requests timed by replies"],
  inputs: {
    arrivalRate: ARRIVAL_RATE,
    serviceTime: { tex: "S", dimension: "time", above: 0, meaning: "mean service time" },
    serviceScv: {
      tex: "C_S^2",
      dimension: "one",
      min: 0,
      meaning: "squared coefficient of variation of service times",
    },
    servers: SERVERS,
    clientDelay: LOAD_INPUTS.clientDelay,
  },
  outputs: {
    utilisation: UTILISATION,
    commitLatency: { tex: "T", dimension: "time", meaning: "mean response time" },
    clientLatency: CLIENT_LATENCY,
  },
  functions: {
    erlangC: {
      tex: "\\mathrm{C}",
      arguments: ["one", "one"],
      result: "one",
      meaning: "probability of waiting in an M/M/c queue (Erlang C)",
      compute: erlangC,
    },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime / servers",
    "commitLatency = serviceTime * (1 + erlangC(servers, arrivalRate * serviceTime) / (servers * (1 - utilisation)) * (1 + serviceScv) / 2)",
    "clientLatency = commitLatency + clientDelay",
  ],
  stable: ["utilisation < 1"],
  loads: ["utilisation"],
  reads: ["station", "clock-sync"],
  fromSystem(system, workload) {
    const where = "stationLatency";
    // A node replies to a request for the time from its own clock.
    const isClock = system.protocol === "clock-sync";
    const station = isClock ? cpuStation(system) : readStation(where, system);
    requireThat(where, !isClock || workload.clients.length === 1, "clients must use one node");
    return {
      ...station,
      arrivalRate: rateOf(where, workload),
      clientDelay: clientDelayOf(where, system, workload),
    };
  },
});
