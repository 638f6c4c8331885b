/** Latency of a sharded store in which each server is an M/G/1 queue. */

import { hottestShare } from "../../core/random/key-popularity.ts";
import { serviceOf } from "../../core/spec/service-distribution.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { defineModel } from "../../formula/model.ts";
import { listInput, type Numbers } from "../queueing/queue-symbols.ts";
import { TRAFFIC_FEATURES } from "../readers/coverage.ts";
import { numbersOf, requireSystem, requireThat } from "../readers/settings.ts";
import {
  CLIENT_LATENCY,
  clusterOf,
  duration,
  firstNodes,
  LOAD_INPUTS,
  loadOf,
  MESSAGE_LOAD,
  MESSAGE_WAIT,
  REPLY_WAIT,
  REQUEST_TIME,
  Traffic,
} from "../readers/traffic.ts";

/** Reads a store with fixed, equally long key ranges. */
function fromSystem(system: SystemSpec, workload: WorkloadSpec) {
  const where = "shardedLatency";
  requireSystem(where, system, ["sharded-store"], { placement: "range", planInterval: 0, frontKeys: 0 });
  const { servers, startServers, routers, keySpace } = numbersOf(
    system,
    "servers",
    "startServers",
    "routers",
    "keySpace",
  );
  const { keys, reads, popularity = { kind: "uniform", keys } } = workload;
  requireThat(where, startServers === servers, `startServers must be ${servers}, got ${startServers}`);
  requireThat(
    where,
    popularity.kind === "uniform" || popularity.kind === "zipf",
    `popularity must be uniform or zipf, got ${popularity.kind}`,
  );
  // Keys are numbered in order of popularity.
  const below = (server: number): number =>
    hottestShare(popularity, Math.min(keys, Math.floor((server * keySpace) / servers)));
  const shares = firstNodes(servers).map((server) => below(server + 1) - below(server));
  const traffic = new Traffic(clusterOf(where, system, workload));
  const route = (node: number, share: number): number =>
    shares.reduce((sum, part, i) => {
      const server = routers + i;
      const count = share * part;
      const trip = traffic.send(node, server, count, 1 - reads) + traffic.send(server, node, count, reads);
      return sum + part * trip;
    }, 0);
  const overhead = traffic.serve(route, 1 - reads);
  const { mean, scv } = serviceOf(system.settings);
  return {
    ...loadOf(where, system, workload, traffic),
    requestTime: traffic.requestTime,
    shares,
    overhead,
    serviceTime: mean,
    serviceScv: scv,
  };
}

/**
 * Predicts the mean latency of single-key requests from each server's fraction of the load.
 *
 * @example
 * models.shardedLatency({ arrivalRate: 1, serviceTime: 1, shares: [0.5, 0.5] }).commitLatency; // => 2
 */
export const shardedLatency = defineModel({
  id: "shardedLatency",
  title: "Latency of a sharded store",
  cites: ["Kleinrock 1975"],
  assumes: [
    "arrivals are Poisson, each request accesses one key, and no shard moves",
    "each server has one first-come, first-served queue",
  ],
  covers: [...TRAFFIC_FEATURES, "reads", "uneven keys", "requests timed by replies"],
  inputs: {
    ...LOAD_INPUTS,
    requestTime: REQUEST_TIME,
    shares: listInput("shares", "p_{1 \\dots n}", "1", {
      dimension: "one",
      min: 0,
      max: 1,
      meaning: "each server's fraction of the requests",
    }),
    serviceTime: duration("S", "mean service time"),
    serviceScv: {
      tex: "C_S^2",
      dimension: "one",
      min: 0,
      default: 1,
      meaning: "squared coefficient of variation of service times",
    },
    overhead: { ...duration("o", "network round trip and CPU time added to each request"), default: 0 },
  },
  outputs: {
    utilization: { tex: "\\rho", dimension: "one", meaning: "utilization of the busiest server" },
    commitLatency: duration("T", "mean response time at the router"),
    clientLatency: CLIENT_LATENCY,
    messageLoad: MESSAGE_LOAD,
  },
  functions: {
    largest: {
      tex: "\\max",
      arguments: ["shares"],
      result: "one",
      meaning: "largest fraction",
      compute: (shares: Numbers) => Math.max(...shares),
    },
    queued: {
      tex: "q",
      arguments: ["shares", "one"],
      result: "one",
      meaning: "mean M/M/1 wait in service times, Σ pᵢ ρᵢ/(1 − ρᵢ), where ρᵢ = pᵢλS",
      compute: (shares: Numbers, load: number) =>
        shares.reduce((sum, p) => sum + (p * p * load) / (1 - p * load), 0),
    },
  },
  equations: [
    "utilization = largest(shares) * arrivalRate * serviceTime",
    "messageLoad = arrivalRate * messageTime",
    `commitLatency = overhead + serviceTime * (1 + queued(shares, arrivalRate * serviceTime) * (1 + serviceScv) / 2) + ${MESSAGE_WAIT} + ${REPLY_WAIT}`,
    "clientLatency = commitLatency + clientDelay",
  ],
  requires: ["requestTime <= messageTime"],
  stable: ["utilization < 1", "messageLoad < 1"],
  loads: ["utilization", "messageLoad"],
  reads: ["sharded-store"],
  fromSystem,
});
