/** Latency of a request that acquires a leased lock, works, and writes to the guarded resource. */

import { majority, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import { defineModel } from "../../formula/model.ts";
import { ARRIVAL_RATE } from "../queueing/queue-symbols.ts";
import { TRAFFIC_FEATURES } from "../readers/coverage.ts";
import { numbersOf, requireSystem, requireThat } from "../readers/settings.ts";
import {
  CLIENT_LATENCY,
  clientDelayOf,
  clusterOf,
  duration,
  firstNodes,
  LOAD_INPUTS,
  rateOf,
  Traffic,
} from "../readers/traffic.ts";

/** Reads a lock service or Redlock. The first nodes grant the lock, and the last node is the resource. */
function fromSystem(system: SystemSpec, workload: WorkloadSpec) {
  const where = "lockLatency";
  requireSystem(where, system, ["lock-service", "redlock"]);
  const isRedlock = system.protocol === "redlock";
  const traffic = new Traffic(clusterOf(where, system, workload));
  const { clients } = traffic.cluster;
  const resource = system.network.placement.length - 1;
  // The resource redirects its clients to node 0.
  const holders = new Set(clients.map(({ replica }) => replica % resource));
  requireThat(
    where,
    holders.size === 1 || (!isRedlock && workload.keys === 1),
    "clients must use one node, or share one lock of a lock service",
  );
  const { hold, writeDelay } = numbersOf(system, "hold", "writeDelay");
  const servers = firstNodes(Number(system.settings[isRedlock ? "masters" : "replicas"]));
  let acquireTime = 0;
  let holdTime = 0;
  const entryTime = traffic.serve((entry, share) => {
    const node = entry % resource;
    const trips = servers.map((server) => traffic.call(node, server, share));
    acquireTime +=
      share *
      (isRedlock
        ? trips.sort((a, b) => a - b)[majority(servers.length) - 1]
        : trips[0] + traffic.replicate(servers, share));
    // A Redlock client also reads the resource before it works.
    const access = (isRedlock ? 2 : 1) * traffic.call(node, resource, share);
    holdTime += share * (hold + writeDelay + access + traffic.persist(resource, share));
    return 0;
  });
  const lease = Number(system.settings[isRedlock ? "ttl" : "lease"]);
  requireThat(
    where,
    acquireTime + (isRedlock ? holdTime : 0) < lease,
    "the lease must not expire during a request",
  );
  return {
    arrivalRate: rateOf(where, workload),
    clientDelay: clientDelayOf(where, system, workload),
    acquireTime: entryTime + acquireTime,
    holdTime,
    // A client of the lock service waits for its release to commit before it requests the lock again.
    handoffTime: isRedlock || holders.size > 1 ? acquireTime : 2 * acquireTime,
  };
}

/**
 * Predicts the latency and capacity of requests that take turns holding a lock.
 *
 * @example
 * models.lockLatency({ arrivalRate: 0.1, acquireTime: 1, holdTime: 4, handoffTime: 1 }).commitLatency; // => 7.5
 */
export const lockLatency = defineModel({
  id: "lockLatency",
  title: "Latency under a leased lock (M/D/1)",
  cites: ["Kleinrock 1975", "Kleppmann 2016"],
  assumes: [
    "arrivals are Poisson, and one request at a time holds the lock, for a constant time",
    "no lease expires, and no attempt to acquire the lock fails",
  ],
  covers: [...TRAFFIC_FEATURES.filter((feature) => feature !== "cores"), "disk", "reads"],
  inputs: {
    arrivalRate: ARRIVAL_RATE,
    acquireTime: duration("A", "time to acquire a free lock"),
    holdTime: {
      tex: "H",
      dimension: "time",
      above: 0,
      meaning: "time from acquiring the lock until the reply",
    },
    handoffTime: duration("G", "time from a reply until the next waiting request holds the lock"),
    clientDelay: LOAD_INPUTS.clientDelay,
  },
  outputs: {
    capacity: { tex: "\\lambda^*", dimension: "rate", meaning: "maximum requests per second" },
    utilization: { tex: "\\rho", dimension: "one", meaning: "utilization of the lock, including handoffs" },
    commitLatency: duration("T", "mean time from a request until its reply"),
    clientLatency: CLIENT_LATENCY,
  },
  equations: [
    "capacity = 1 / (holdTime + handoffTime)",
    "utilization = arrivalRate / capacity",
    "commitLatency = acquireTime + holdTime + utilization / (2 * capacity * (1 - utilization))",
    "clientLatency = commitLatency + clientDelay",
  ],
  stable: ["utilization < 1"],
  loads: ["utilization"],
  reads: ["lock-service", "redlock"],
  fromSystem,
});
