/**
 * A single formula for the bottleneck load and the latency of both leader-based and leaderless protocols.
 *
 * From Ailijiang, Charapko, and Demirbas, "Dissecting the Performance of Strongly-Consistent Replication
 * Protocols" (SIGMOD 2019), §6. The load is L = (1 + c)(Q + L_n − 2)/L_n, and the latency is (1 + c)((1 −
 * l)(D_L + D_Q) + l·D_Q).
 */
import { defineModel } from "../../formula/model.ts";

const time = (tex: string, meaning: string) =>
  ({ tex, dimension: "time", min: 0, default: 0, meaning }) as const;

/**
 * Predicts a replication protocol's load, capacity, and latency from its leader count and quorum size.
 *
 * @example
 * models.dissectingLoad({ leaders: 1, quorum: 5 }).load; // => 4
 */
export const dissectingLoad = defineModel({
  id: "dissectingLoad",
  title: "Load and latency of replication protocols",
  cites: ["Ailijiang, Charapko, Demirbas 2019, §6"],
  assumes: [
    "operations are spread evenly over the leaders",
    "a conflict costs one extra round",
    "load is counted in messages, which all cost the same",
  ],
  inputs: {
    leaders: {
      tex: "L_n",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of nodes that lead operations",
    },
    quorum: {
      tex: "Q",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "quorum size, including the leader",
    },
    conflict: {
      tex: "c",
      dimension: "one",
      min: 0,
      max: 1,
      default: 0,
      meaning: "probability of a conflict",
    },
    locality: {
      tex: "l",
      dimension: "one",
      min: 0,
      max: 1,
      default: 0,
      meaning: "probability that the leader is local to the client",
    },
    leaderRoundTrip: time("D_L", "round-trip time between client and leader"),
    quorumRoundTrip: time("D_Q", "round-trip time from the leader to a quorum"),
  },
  outputs: {
    load: { tex: "L", dimension: "one", meaning: "messages per operation at the busiest node" },
    capacity: {
      tex: "1/L",
      dimension: "one",
      meaning: "relative capacity, the reciprocal of the load at the busiest node",
    },
    latency: { tex: "T", dimension: "time", meaning: "mean latency, excluding queueing" },
  },
  equations: [
    "load = (1 + conflict) * (quorum + leaders - 2) / leaders",
    "capacity = 1 / load",
    "latency = (1 + conflict) * ((1 - locality) * (leaderRoundTrip + quorumRoundTrip) + locality * quorumRoundTrip)",
  ],
  requires: ["quorum + leaders > 2"],
});
