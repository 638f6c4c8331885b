/**
 * Leader throughput as a function of cluster size, X(n) = 1/(a + c(n − 1)), fitted to two measurements.
 *
 * Each operation costs the leader a fixed time a plus a time c per follower, following the message counts in
 * Ailijiang, Charapko, and Demirbas 2019, §3. Two rows of a published table determine a and c, and the other
 * rows test the fit.
 */
import { DomainError } from "../../core/errors.ts";
import { defineModel } from "../../formula/model.ts";

function timeAt(base: number, perFollower: number, nodes: number): number {
  const time = base + perFollower * (nodes - 1);
  if (time > 0) return time;
  throw new DomainError(
    `leaderScaling: nodes must give a fitted time per operation > 0 s, got ${nodes} (time ${time} s)`,
  );
}

/**
 * Predicts a leader's throughput at one cluster size from measurements at two other sizes.
 *
 * @example
 * models.leaderScaling({ nodes: 9, firstNodes: 3, firstThroughput: 20000, secondNodes: 5, secondThroughput: 10000 }).throughput; // => 5000
 */
export const leaderScaling = defineModel({
  id: "leaderScaling",
  title: "Leader throughput by cluster size, fitted to two measurements",
  cites: ["Ailijiang, Charapko, Demirbas 2019, §3"],
  assumes: [
    "the leader is the bottleneck at every cluster size",
    "each follower adds the same time to every operation",
  ],
  inputs: {
    nodes: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of nodes, including the leader",
    },
    firstNodes: {
      tex: "n_1",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of nodes in the first measured cluster",
    },
    firstThroughput: {
      tex: "X_1",
      dimension: "rate",
      above: 0,
      meaning: "measured throughput of the first cluster",
    },
    secondNodes: {
      tex: "n_2",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of nodes in the second measured cluster",
    },
    secondThroughput: {
      tex: "X_2",
      dimension: "rate",
      above: 0,
      meaning: "measured throughput of the second cluster",
    },
  },
  outputs: {
    throughput: { tex: "X", dimension: "rate", meaning: "predicted throughput" },
    base: { tex: "a", dimension: "time", meaning: "leader's time per operation with no followers" },
    perFollower: {
      tex: "c",
      dimension: "time",
      meaning: "leader's extra time per operation for each follower",
    },
  },
  functions: {
    timeAt: {
      tex: "t",
      arguments: ["time", "time", "one"],
      result: "time",
      meaning: "time per operation, a + c(n - 1); must be positive",
      compute: timeAt,
    },
  },
  equations: [
    "perFollower = (1 / secondThroughput - 1 / firstThroughput) / (secondNodes - firstNodes)",
    "base = 1 / firstThroughput - perFollower * (firstNodes - 1)",
    "throughput = 1 / timeAt(base, perFollower, nodes)",
  ],
  requires: ["firstNodes != secondNodes"],
});
