/**
 * Flexible Paxos, which trades a smaller replication quorum for a larger quorum at leader change.
 *
 * Only quorums of different phases must intersect: q_1 + q_2 > n. See Howard, Malkhi, and Spiegelman,
 * "Flexible Paxos: Quorum Intersection Revisited" (OPODIS 2016), §3.
 */
import type { Distribution } from "../../core/distributions.ts";
import { defineModel, type NumberInput } from "../../formula/model.ts";
import { BINOMIAL_TAIL } from "../binomial-tail.ts";
import { delayInput } from "./elections/split-vote-variable.ts";
import { kthMean } from "./quorums/quorum-quadrature.ts";

const size = (tex: string, meaning: string) =>
  ({ tex, dimension: "one", integer: true, min: 0, default: 0, meaning }) as const satisfies NumberInput;

/**
 * Predicts the latency and availability of the replication and recovery quorums in Flexible Paxos.
 *
 * @example
 * models.flexiblePaxos({ nodes: 5, replication: 2, roundTrip: "uniform(min=0 ms, max=50 ms)", nodeAvailability: 0.9 }).latency; // => 0.01
 */
export const flexiblePaxos = defineModel({
  id: "flexiblePaxos",
  title: "Flexible Paxos: replication latency versus recovery",
  cites: ["Howard, Malkhi, Spiegelman 2016, §3"],
  assumes: [
    "round trips are independent and identically distributed; there is no queueing or disk",
    "nodes fail independently by crashing",
  ],
  inputs: {
    nodes: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 1,
      max: 10_000,
      meaning: "number of acceptors, including the leader",
    },
    replication: size(
      "q_2",
      "size of the replication (phase 2) quorum, including the leader; 0 means a majority",
    ),
    recovery: size(
      "q_1",
      "size of the recovery (phase 1) quorum; 0 means the smallest safe size, n − q₂ + 1",
    ),
    roundTrip: delayInput("R", "round-trip time between the leader and an acceptor"),
    nodeAvailability: {
      tex: "A",
      dimension: "one",
      min: 0,
      max: 1,
      meaning: "probability that a node is up",
    },
  },
  between: {
    accepting: { tex: "q_2'", dimension: "one", meaning: "effective size of the replication quorum" },
    promising: { tex: "q_1'", dimension: "one", meaning: "effective size of the recovery quorum" },
  },
  outputs: {
    latency: { tex: "D_Q", dimension: "time", meaning: "mean time to hear from a replication quorum" },
    recoveryLatency: { tex: "D_1", dimension: "time", meaning: "mean time to hear from a recovery quorum" },
    commitAvailability: {
      tex: "A_2",
      dimension: "one",
      meaning: "probability that a replication quorum is up",
    },
    recoveryAvailability: {
      tex: "A_1",
      dimension: "one",
      meaning: "probability that a recovery quorum is up",
    },
    recoveryUnavailability: {
      tex: "U_1",
      dimension: "one",
      meaning: "probability that no recovery quorum is up",
    },
  },
  functions: {
    round: {
      tex: "E_{(q-1)}",
      arguments: ["distribution", "one", "one"],
      result: "time",
      meaning: "mean of the (q − 1)-th fastest of n − 1 round trips, computed by numerical integration",
      compute: (trip: Distribution, n: number, q: number) =>
        q === 1 ? 0 : kthMean(new Array<Distribution>(n - 1).fill(trip), q - 1),
    },
    atLeast: BINOMIAL_TAIL,
  },
  equations: [
    "accepting = replication > 0 ? replication : floor(nodes / 2) + 1",
    "promising = recovery > 0 ? recovery : nodes - accepting + 1",
    "latency = round(roundTrip, nodes, accepting)",
    "recoveryLatency = round(roundTrip, nodes, promising)",
    "commitAvailability = atLeast(nodes, accepting, nodeAvailability)",
    "recoveryAvailability = atLeast(nodes, promising, nodeAvailability)",
    "recoveryUnavailability = atLeast(nodes, nodes - promising + 1, 1 - nodeAvailability)",
  ],
  requires: ["replication <= nodes", "recovery <= nodes", "accepting + promising > nodes"],
});
