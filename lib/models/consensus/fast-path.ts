/**
 * Fast-path and slow-path latency under conflicts, for EPaxos and Fast Paxos.
 *
 * - EPaxos (Moraru, Andersen, and Kaminsky, SOSP 2013, §4.3) has a fast quorum of F + ⌊(F + 1)/2⌋ out of n =
 *   2F + 1. A conflict adds a round to a majority. A fast quorum of two never sees a conflict.
 * - Fast Paxos (Lamport, "Fast Paxos", Distributed Computing 19(2), 2006, §2.2 and §3.2) has a fast quorum of
 *   ⌈3n/4⌉. A collision adds a round to a majority.
 *
 * With Poisson arrivals, the probability of a conflict while a command is in flight is 1 − e^{−λcD}.
 */
import type { Distribution } from "../../core/distributions.ts";
import { defineModel } from "../../formula/model.ts";
import { delayInput } from "./elections/split-vote-variable.ts";
import { kthMean } from "./quorums/quorum-quadrature.ts";

type Protocol = "epaxos" | "fast-paxos";

/** Returns the minimum size of an EPaxos fast quorum, including the leader. */
export function epaxosFastQuorum(n: number): number {
  const faults = Math.floor((n - 1) / 2);
  // F + ⌊(F + 1)/2⌋ can be less than a majority. For example, it is 0 for a single replica.
  return Math.max(faults + Math.floor((faults + 1) / 2), Math.floor(n / 2) + 1);
}

const fastQuorum = (protocol: Protocol, n: number): number =>
  protocol === "fast-paxos" ? Math.ceil((3 * n) / 4) : epaxosFastQuorum(n);

/**
 * Predicts the conflict probability and mean latency of a protocol with a fast path (EPaxos or Fast Paxos).
 *
 * @example
 * models.fastPath({ nodes: 5, roundTrip: "100 ms", rate: 0, interference: 1 }).latency; // => 0.1
 */
export const fastPath = defineModel({
  id: "fastPath",
  title: "Fast path under conflicts (EPaxos, Fast Paxos)",
  cites: ["Moraru, Andersen, Kaminsky 2013, §4.3", "Lamport 2006, §2.2, §3.2"],
  assumes: [
    "other proposers' commands arrive as a Poisson process, and each interferes with this one independently",
    "a command takes the slow path if and only if an interfering command arrives within the conflict window; EPaxos preselects its fast quorum, and never takes the slow path if that quorum has only two members",
    "round trips are independent and identically distributed; there is no queueing, disk, or wait for execution",
  ],
  inputs: {
    protocol: {
      kind: "choice",
      choices: ["epaxos", "fast-paxos"],
      default: "epaxos",
      tex: "\\mathit{protocol}",
      meaning: "protocol, which determines the size of the fast quorum",
    },
    nodes: { tex: "n", dimension: "one", integer: true, min: 2, max: 10_000, meaning: "number of replicas" },
    roundTrip: delayInput("R", "round-trip time between two replicas"),
    rate: {
      tex: "\\lambda",
      dimension: "rate",
      min: 0,
      meaning: "total commands per second from all other proposers",
    },
    interference: {
      tex: "c",
      dimension: "one",
      min: 0,
      max: 1,
      meaning: "probability that two commands interfere (see keyConflict)",
    },
    window: {
      tex: "w",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "time window within which two commands conflict; 0 means the mean fast-path latency",
    },
  },
  between: {
    exposed: {
      tex: "D",
      dimension: "time",
      meaning: "effective length of the time window within which two commands conflict",
    },
  },
  outputs: {
    fastQuorum: {
      tex: "Q_f",
      dimension: "one",
      meaning: "size of the fast quorum, including the proposer's replica",
    },
    fastLatency: { tex: "D_f", dimension: "time", meaning: "mean latency of the fast path" },
    slowLatency: { tex: "D_s", dimension: "time", meaning: "mean latency of the slow path's extra round" },
    conflict: { tex: "p", dimension: "one", meaning: "probability of taking the slow path" },
    fastPathShare: { tex: "1 - p", dimension: "one", meaning: "probability of taking the fast path" },
    latency: { tex: "T", dimension: "time", meaning: "mean latency" },
  },
  functions: {
    sizeOfFast: {
      tex: "Q_f",
      arguments: ["choice", "one"],
      result: "one",
      meaning:
        "fast quorum size: F + ⌊(F + 1)/2⌋ but at least a majority for EPaxos, or ⌈3n/4⌉ for Fast Paxos",
      compute: fastQuorum,
    },
    canDiffer: {
      tex: "\\delta",
      arguments: ["choice", "one"],
      result: "one",
      meaning:
        "1 if the protocol can take the slow path, and 0 if it cannot; EPaxos cannot if its fast quorum needs only one reply, because replies then cannot disagree",
      compute: (protocol: Protocol, quorum: number) => (protocol === "epaxos" && quorum <= 2 ? 0 : 1),
    },
    round: {
      tex: "E_{(q-1)}",
      arguments: ["distribution", "one", "one"],
      result: "time",
      meaning: "mean of the (q − 1)-th fastest of n − 1 round trips, by quadrature",
      compute: (trip: Distribution, n: number, q: number) =>
        q === 1 ? 0 : kthMean(new Array<Distribution>(n - 1).fill(trip), q - 1),
    },
  },
  equations: [
    "fastQuorum = sizeOfFast(protocol, nodes)",
    "fastLatency = round(roundTrip, nodes, fastQuorum)",
    "slowLatency = round(roundTrip, nodes, floor(nodes / 2) + 1)",
    "exposed = window > 0 ? window : fastLatency",
    "conflict = canDiffer(protocol, fastQuorum) * -expm1(-rate * interference * exposed)",
    "fastPathShare = 1 - conflict",
    "latency = (1 - conflict) * fastLatency + conflict * (fastLatency + slowLatency)",
  ],
});
