/** Mean response time of a single `station`, from the Allen–Cunneen formula for a G/G/c queue. */
import { distributionFrom } from "../../core/distributions.ts";
import { DomainError, show } from "../../core/errors.ts";
import { allFeaturesBut } from "../../core/spec/features.ts";
import { serviceOf } from "../../core/spec/service-distribution.ts";
import { defineModel } from "../../formula/model.ts";
import { ARRIVAL_RATE, SERVERS, UTILISATION } from "./queue-symbols.ts";
import { erlangC } from "./station-wait.ts";

/** The settings of a station with one unbounded first-come, first-served queue. */
const PLAIN_QUEUE = { discipline: "fcfs", places: 0, readTime: 0, onward: 0 };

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
  ignores: allFeaturesBut("reads", "in-order links", "cpu", "cores"),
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
  },
  outputs: {
    utilisation: UTILISATION,
    commitLatency: { tex: "T", dimension: "time", meaning: "mean response time" },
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
  ],
  stable: ["utilisation < 1"],
  reads: ["station"],
  fromSystem({ protocol, settings, network, cpu }, { arrivals }) {
    // If the `serviceTime` setting is 0, use the CPU time to receive a request as the service time.
    const usesCpu = settings.serviceTime === 0;
    const [receive, reply] = [cpu.request ?? cpu.receive, cpu.reply ?? cpu.send].map(distributionFrom);
    const cpuTime = reply.mean + cpu.perByte + (usesCpu ? 0 : receive.mean);
    const actual: Record<string, unknown> = {
      ...settings,
      protocol,
      nodes: network.placement.length,
      cpuTime,
    };
    for (const [name, value] of Object.entries({ protocol: "station", nodes: 1, ...PLAIN_QUEUE, cpuTime: 0 }))
      if (actual[name] !== value)
        throw new DomainError(`stationLatency: ${name} must be ${value}, got ${show(actual[name])}`);
    const service = usesCpu ? receive : serviceOf(settings);
    return {
      arrivalRate: "rate" in arrivals ? arrivals.rate : 0,
      serviceTime: service.mean,
      serviceScv: service.scv,
      servers: usesCpu ? cpu.cores : Number(settings.servers),
    };
  },
});
