/**
 * Load and latency of Mencius and EPaxos, in which every replica leads, compared with Multi-Paxos.
 *
 * - Mencius (Mao, Junqueira, and Marzullo, OSDI 2008, §4) rotates slots. A command commits once all other
 *   replicas have skipped theirs, so it waits for the slowest reply.
 * - EPaxos (Moraru, Andersen, and Kaminsky, SOSP 2013, §4.3 and §7.2) waits for a fast quorum, adds a
 *   majority round after a conflict, and sends a commit message to all replicas.
 *
 * A message between replicas loads two of them, and a client message loads one. The load per replica is the
 * average over all n.
 */
import type { Distribution } from "../../core/distributions.ts";
import { defineModel } from "../../formula/model.ts";
import { delayInput } from "./elections/split-vote-variable.ts";
import { kthMean } from "./quorums/quorum-quadrature.ts";

const load = (tex: string, meaning: string) => ({ tex, dimension: "one", meaning }) as const;
const mean = (tex: string, meaning: string) => ({ tex, dimension: "time", meaning }) as const;

/**
 * Compares the message load, maximum throughput, and mean latency of Multi-Paxos, Mencius, and EPaxos.
 *
 * @example
 * models.multiLeader({ nodes: 3, roundTrip: "uniform(min=0 ms, max=30 ms)" }).menciusLatency; // => 0.02
 */
export const multiLeader = defineModel({
  id: "multiLeader",
  title: "Multi-leader protocols: load and latency of Mencius and EPaxos",
  cites: ["Mao, Junqueira, Marzullo 2008, §4", "Moraru, Andersen, Kaminsky 2013, §4.3, §7.2"],
  assumes: [
    "clients are spread evenly and send requests to their local replica",
    "all messages cost the same, nothing is batched, and Mencius piggybacks its notices of skipped slots on acknowledgments",
    "EPaxos contacts only its quorum and sends commits to all; Mencius and Multi-Paxos piggyback commits on later messages",
    "round trips are independent and identically distributed; there is no queueing or disk",
  ],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 2, max: 10_000, meaning: "number of replicas" },
    roundTrip: delayInput("R", "round-trip time between two replicas"),
    conflict: {
      tex: "c",
      dimension: "one",
      min: 0,
      max: 1,
      default: 0,
      meaning: "probability that an EPaxos command takes the slow path",
    },
    messageTime: {
      tex: "m",
      dimension: "time",
      above: 0,
      default: 1e-5,
      meaning: "time to send or receive a message",
    },
  },
  between: {
    fast: load("Q_f", "size of the EPaxos fast quorum"),
    majority: load("q", "size of a majority"),
  },
  outputs: {
    leaderLoad: load("L_P", "messages per operation at the Multi-Paxos leader"),
    menciusLoad: load("L_M", "messages per operation at each Mencius replica"),
    epaxosLoad: load("L_E", "messages per operation at each EPaxos replica"),
    leaderThroughput: { tex: "X_P", dimension: "rate", meaning: "maximum throughput of Multi-Paxos" },
    menciusThroughput: { tex: "X_M", dimension: "rate", meaning: "maximum throughput of Mencius" },
    epaxosThroughput: { tex: "X_E", dimension: "rate", meaning: "maximum throughput of EPaxos" },
    leaderLatency: mean(
      "T_P",
      "mean Multi-Paxos latency: a round trip to the leader, if it is remote, plus a majority round",
    ),
    menciusLatency: mean("T_M", "mean Mencius latency: the wait for all other replicas"),
    epaxosLatency: mean(
      "T_E",
      "mean EPaxos latency: a fast-quorum round, plus a majority round after a conflict",
    ),
  },
  functions: {
    round: {
      tex: "E_{(q-1)}",
      arguments: ["distribution", "one", "one"],
      result: "time",
      meaning: "mean of the (q − 1)-th smallest of n − 1 round-trip times, computed by numerical integration",
      compute: (trip: Distribution, n: number, q: number) =>
        q === 1 ? 0 : kthMean(new Array<Distribution>(n - 1).fill(trip), q - 1),
    },
    mean: {
      tex: "E",
      arguments: ["distribution"],
      result: "time",
      meaning: "mean round-trip time",
      compute: (trip: Distribution) => trip.mean,
    },
  },
  equations: [
    "majority = floor(nodes / 2) + 1",
    "fast = max(majority, floor((nodes - 1) / 2) + floor((floor((nodes - 1) / 2) + 1) / 2))",
    "leaderLoad = 2 * (nodes - 1) + 2",
    "menciusLoad = (2 + 2 * 2 * (nodes - 1)) / nodes",
    "epaxosLoad = (2 + 2 * (2 * (fast - 1) + conflict * 2 * (majority - 1) + nodes - 1)) / nodes",
    "leaderThroughput = 1 / (leaderLoad * messageTime)",
    "menciusThroughput = 1 / (menciusLoad * messageTime)",
    "epaxosThroughput = 1 / (epaxosLoad * messageTime)",
    "leaderLatency = (nodes - 1) / nodes * mean(roundTrip) + round(roundTrip, nodes, majority)",
    "menciusLatency = round(roundTrip, nodes, nodes)",
    "epaxosLatency = round(roundTrip, nodes, fast) + conflict * round(roundTrip, nodes, majority)",
  ],
});
