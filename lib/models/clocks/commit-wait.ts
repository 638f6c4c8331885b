/** Spanner's commit wait: the latency that clock uncertainty adds to an externally consistent commit. */

import { meanOf } from "../../core/distributions.ts";
import { sum } from "../../core/math/sum.ts";
import { majority, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import { unsplitBytes } from "../../core/spec/tcp.ts";
import { defineModel } from "../../formula/model.ts";
import { TRAFFIC_FEATURES } from "../readers/coverage.ts";
import { numbersOf, requireSystem, requireThat } from "../readers/settings.ts";
import {
  CLIENT_LATENCY,
  type Cluster,
  clusterOf,
  firstNodes,
  LOAD_INPUTS,
  loadOf,
  MESSAGE_LOAD,
  MESSAGE_WAIT,
  Traffic,
} from "../readers/traffic.ts";

/**
 * Derives the model's inputs from a `commitWait` system. The first node is the leader, and the last is the
 * time server. Log replication overlaps the commit wait.
 */
function fromSystem(system: SystemSpec, workload: WorkloadSpec) {
  const where = "commitWait";
  requireSystem(where, system, ["commit-wait"]);
  const { replicas, groups, heartbeatInterval } = numbersOf(
    system,
    "replicas",
    "groups",
    "heartbeatInterval",
  );
  const traffic = new Traffic(clusterOf(where, system, workload, 0));
  const { headerBytes, payload, egressPerByte, oneWay } = traffic.cluster;
  const shards = Math.min(groups, workload.keys);
  // The deciding copy leaves after those of the rest of the quorum. Copies that share a link all finish together.
  const isSplit = meanOf(workload.payload) > unsplitBytes(system.network);
  const ahead = Math.max(0, (isSplit ? replicas : majority(replicas)) - 2);
  const idleLatency =
    ahead * (headerBytes + payload) * egressPerByte +
    traffic.serve((_, share) => traffic.replicate(firstNodes(replicas), share / shards, 1));
  const clock = leaderClock(system, traffic.cluster, oneWay.length - 1);
  if (workload.arrivals.process === "closed")
    return { ...clock, logLatency: idleLatency, overlap: idleLatency };
  const load = loadOf(where, system, workload, traffic, 0);
  const requests = { rate: load.arrivalRate, time: load.messageTime };
  const beats = {
    rate: heartbeatRate(load.arrivalRate / shards, heartbeatInterval),
    time: (replicas - 1) * headerBytes * egressPerByte,
  };
  if (requests.rate * requests.time >= 1) return { ...load, ...clock };
  const wait = waitBehind([requests, beats]);
  requireThat(where, Number.isFinite(wait), "heartbeats must not fill the leader's link");
  // The equations add the wait behind requests alone.
  const logLatency = idleLatency + wait - waitBehind([requests]);
  // A poll of the time server waits at the same link, and half of its round trip is uncertain.
  const uncertainty = clock.uncertainty + (system.settings.wait === true ? wait / 2 : 0);
  return { ...load, ...clock, uncertainty, logLatency, overlap: logLatency };
}

/** Returns the M/G/1 wait at a resource that serves several streams of constant jobs, or Infinity if they overload it. */
function waitBehind(streams: readonly Readonly<Record<"rate" | "time", number>>[]): number {
  const idle = 1 - sum(streams.map(({ rate, time }) => rate * time));
  return idle > 0
    ? sum(streams.map(({ rate, time }) => rate * time ** 2)) / (2 * idle)
    : Number.POSITIVE_INFINITY;
}

/** Returns the heartbeats per second of a leader that sends one after each `interval` without a Poisson arrival. */
export const heartbeatRate = (rate: number, interval: number): number =>
  rate > 0 ? rate / Math.expm1(rate * interval) : 1 / interval;

/** Returns the clock uncertainty that node 0 waits out, if it polls the node `server` for the time. */
export function leaderClock(
  { settings }: SystemSpec,
  cluster: Cluster,
  server: number,
): Record<"uncertainty" | "swing", number> {
  if (settings.wait !== true) return { uncertainty: 0, swing: 0 };
  const swing = Number(settings.maxDrift) * Number(settings.pollInterval);
  const least = new Traffic(cluster).call(0, server, 0) / 2 - Number(settings.leastDelay);
  return { uncertainty: least + swing / 2, swing };
}

/** Returns E[(2ε − time)⁺], where ε is uniform on an interval of width `swing` centered on `mean`. */
export function meanExcess(mean: number, swing: number, time: number): number {
  const excess = (uncertainty: number): number => Math.max(0, 2 * uncertainty - time);
  if (swing === 0) return excess(mean);
  return (excess(mean + swing / 2) ** 2 - excess(mean - swing / 2) ** 2) / (4 * swing);
}

const time = (tex: string, meaning: string) => ({ tex, dimension: "time", min: 0, meaning }) as const;

/**
 * Predicts Spanner's commit wait. The leader must wait for twice the clock uncertainty. Part of that wait
 * overlaps with log replication, so only the rest adds latency.
 *
 * @example
 * models.commitWait({ uncertainty: ms(4) }).commitWait; // => 0.008
 * models.commitWait({ uncertainty: ms(4), logLatency: ms(9), overlap: ms(3) }).commitLatency; // => 0.014
 */
export const commitWait = defineModel({
  id: "commitWait",
  title: "Commit wait (Spanner, TrueTime)",
  cites: ["Corbett et al. 2012, §4.1.2 and §4.2.1"],
  assumes: [
    "the leader timestamps a commit with the upper end of its uncertainty interval, and replies once that time has certainly passed",
    "the uncertainty is uniformly distributed between its minimum and maximum, as for a clock that drifts between polls",
  ],
  covers: [
    ...TRAFFIC_FEATURES.filter((feature) => feature !== "cpu" && feature !== "cores"),
    "disk",
    "shared links",
  ],
  inputs: {
    uncertainty: time("\\bar\\varepsilon", "mean uncertainty of the leader's clock"),
    swing: {
      ...time("\\Delta", "growth of the clock uncertainty between two polls of the time server"),
      default: 0,
    },
    logLatency: { ...time("L", "time to replicate the commit record"), default: 0 },
    overlap: {
      ...time("o", "part of the replication time that elapses after the timestamp is chosen"),
      default: 0,
    },
    ...LOAD_INPUTS,
  },
  between: { queueing: time("W", "mean wait for that CPU or link") },
  outputs: {
    commitWait: { ...time("w", "mean additional wait after the commit record is replicated") },
    commitLatency: { ...time("t", "mean time until the commit is acknowledged") },
    clientLatency: CLIENT_LATENCY,
    messageLoad: MESSAGE_LOAD,
  },
  functions: {
    meanExcess: {
      tex: "\\mathrm{E}\\,(2\\varepsilon - \\cdot)^+",
      arguments: ["time", "time", "time"],
      result: "time",
      meaning:
        "mean of max(0, 2ε − t) for a uniformly distributed uncertainty ε; the arguments are the mean of ε, the width of the range of ε, and t",
      compute: meanExcess,
    },
  },
  equations: [
    "messageLoad = arrivalRate * messageTime",
    `queueing = ${MESSAGE_WAIT}`,
    // Only the requests that find the bottleneck busy wait, so the others keep their whole commit wait.
    "commitWait = messageLoad * meanExcess(uncertainty, swing, overlap + messageTime / (2 * (1 - messageLoad))) + (1 - messageLoad) * meanExcess(uncertainty, swing, overlap)",
    "commitLatency = logLatency + queueing + commitWait",
    "clientLatency = commitLatency + clientDelay",
  ],
  stable: ["messageLoad < 1"],
  loads: ["messageLoad"],
  reads: ["commit-wait"],
  fromSystem,
});
