/**
 * Produce latency of a Kafka-style log, in which the producer batches records and followers fetch from the
 * leader.
 *
 * The batching delay is exact for Poisson arrivals (`../consensus/batching.ts`). A batch commits when all
 * in-sync replicas have it, so the farthest replica determines the latency. Consensus, in contrast, waits
 * only for a majority.
 *
 * Two more delays appear under load. A follower that is in the middle of a round trip fetches the batch half
 * a round trip later, on average. A batch also waits while the producer has `inFlight` batches outstanding,
 * which is approximated with Erlang's loss formula.
 */

import { allFeaturesBut } from "../../core/features.ts";
import { defineModel } from "../../formula/model.ts";
import { gather } from "../consensus/batching.ts";
import { erlangBlocking } from "../queueing/erlang-b.ts";
import { listInput } from "../queueing/queue-symbols.ts";
import { fromSystem, WHERE } from "./log-inputs.ts";

const count = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "one", integer: true, min: 1, max: 1e6, default: fallback, meaning }) as const;

/**
 * Predicts the produce latency and the mean batch size of a replicated log.
 *
 * @example
 * models.logCommitLatency({ arrivalRate: 1, linger: 0, leaderTrip: ms(1), followerTrips: [ms(1), ms(3)] }).commitLatency.toFixed(4); // => "0.0040"
 */
export const logCommitLatency = defineModel({
  id: WHERE,
  title: "Produce latency of a replicated log",
  cites: ["Kreps, Narkhede, Rao 2011, §3", "Kafka documentation, Replication"],
  assumes: [
    "requests are Poisson, and of one size that fills a batch without a rest; CPUs, links, and disks have no queues",
    "the waits for a follower's next fetch and for the producer's window are approximations",
    "all in-sync replicas are up",
  ],
  inputs: {
    arrivalRate: {
      tex: "\\lambda",
      dimension: "rate",
      above: 0,
      meaning: "requests per second to a partition",
    },
    linger: { tex: "L", dimension: "time", min: 0, default: 0, meaning: "time that a batch waits for more" },
    batchLimit: count("B", 1e6, "requests that fill a batch"),
    inFlight: count("k", 5, "batches that a producer may have outstanding at a broker"),
    partitions: count("p", 1, "partitions of that broker, which share this window"),
    leaderTrip: {
      tex: "R_l",
      dimension: "time",
      min: 0,
      meaning: "round trip from the producer to the leader",
    },
    followerTrips: listInput("times", "R_f", "s", {
      dimension: "time",
      min: 0,
      meaning: "round trip from the leader to each replica that it waits for; 0 for itself",
    }),
  },
  between: {
    fetchTrip: { tex: "R", dimension: "time", meaning: "round trip to the farthest follower" },
    utilisation: {
      tex: "\\rho",
      dimension: "one",
      meaning: "load over the capacity of the producer's window",
    },
    idle: { tex: "q", dimension: "one", meaning: "probability that no batch arrives during that round trip" },
    fetchWait: { tex: "W_f", dimension: "time", meaning: "mean wait for the follower's next fetch" },
    trip: { tex: "T_b", dimension: "time", meaning: "mean time for which a batch is outstanding" },
    windowWait: { tex: "W_k", dimension: "time", meaning: "mean wait for the producer's window" },
  },
  outputs: {
    batch: { tex: "n", dimension: "one", meaning: "requests per batch" },
    gathering: { tex: "W", dimension: "time", meaning: "mean wait for the batch to leave" },
    commitLatency: { tex: "T", dimension: "time", meaning: "mean time until the producer is answered" },
  },
  functions: {
    gathered: {
      tex: "\\mathrm{E}[n]",
      arguments: ["rate", "time", "one"],
      result: "one",
      meaning: "requests of a batch that leaves after L, or with B of them",
      compute: (rate: number, linger: number, limit: number) => gather(rate, linger, limit).batch,
    },
    waited: {
      tex: "\\mathrm{E}[W]",
      arguments: ["rate", "time", "one"],
      result: "time",
      meaning: "their mean wait",
      compute: (rate: number, linger: number, limit: number) => gather(rate, linger, limit).wait,
    },
    full: {
      tex: "E_B",
      arguments: ["one", "one"],
      result: "one",
      meaning: "probability that all of k slots are taken under a load, by Erlang B",
      compute: erlangBlocking,
    },
    farthest: {
      tex: "\\max",
      arguments: ["times"],
      result: "time",
      meaning: "the largest",
      compute: (trips: readonly number[]) => Math.max(...trips),
    },
  },
  equations: [
    "batch = gathered(arrivalRate, linger, batchLimit)",
    "gathering = waited(arrivalRate, linger, batchLimit)",
    "fetchTrip = farthest(followerTrips)",
    "utilisation = partitions * arrivalRate * (leaderTrip + fetchTrip) / (inFlight * batchLimit)",
    "idle = exp(-max(0, arrivalRate * fetchTrip - (batch - 1)))",
    "fetchWait = (inFlight > partitions ? 1 : 0) * max(0, 1 - batch * idle / (arrivalRate * fetchTrip + idle)) * fetchTrip / 2",
    "trip = leaderTrip + fetchTrip + fetchWait",
    "windowWait = full(inFlight, partitions * arrivalRate * trip / batch) * trip * (partitions + 1) / (2 * (inFlight + 1) * (1 - utilisation))",
    "commitLatency = gathering + windowWait + trip",
  ],
  stable: ["utilisation < 1"],
  reads: ["log"],
  ignores: allFeaturesBut("client distance", "payload size", "reads", "unequal links"),
  fromSystem,
});
