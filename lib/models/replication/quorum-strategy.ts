/**
 * Finds the optimal strategy of a quorum system: the quorum probabilities that minimize the busiest node's
 * load.
 *
 * See Naor and Wool, "The load, capacity, and availability of quorum systems" (SIAM J. Comput. 27(2), 1998),
 * §3. The extension to separate read and write quorums, heterogeneous nodes, and several workload mixes is
 * from Whittaker, Charapko, Hellerstein, Howard, and Stoica, "Read-write quorum systems made practical"
 * (PaPoC 2021), §3.
 */
import { minimise } from "./linear-program.ts";
import type { QuorumMasks } from "./quorum-sets.ts";

/** A distribution of workloads, as pairs of a read fraction and its weight. */
export type ReadMix = readonly (readonly [share: number, weight: number])[];

export interface QuorumProblem {
  readonly system: QuorumMasks;
  readonly mix: ReadMix;
  /** Service time of a read at each node. `writeTimes` holds the service time of a write at each node. */
  readonly readTimes: readonly number[];
  readonly writeTimes: readonly number[];
}

/** A strategy: the probability of choosing each read quorum and each write quorum. */
export interface QuorumShares {
  readonly reads: Float64Array;
  readonly writes: Float64Array;
}

const bit = (mask: number, node: number): number => (mask >> node) & 1;

/**
 * Solves for the optimal strategy. If `limit` is absent, the strategy minimizes the busiest node's load,
 * averaged over the read/write mixes. If `limit` is given, the strategy minimizes the mean delay while
 * keeping that load at or below `limit`.
 *
 * @param delays the delay of each read quorum and each write quorum
 */
function optimize(
  { system, mix, readTimes, writeTimes }: QuorumProblem,
  delays: { readonly reads: readonly number[]; readonly writes: readonly number[] },
  limit?: number,
): { readonly value: number; readonly shares: QuorumShares } {
  const { nodes, reads, writes } = system;
  // For each node and each read/write mix, one constraint says that the node's load is at most the maximum
  // load for that mix. Three more constraints follow. The probabilities of the read quorums must sum to at
  // least 1, and so must those of the write quorums. The mean load must be within the limit.
  const rowsOf = (mask: number, times: readonly number[], partOf: (share: number) => number): number[] =>
    mix.flatMap(([share]) => times.map((time, node) => -partOf(share) * time * bit(mask, node)));
  const columns = [
    ...reads.map((mask) => [...rowsOf(mask, readTimes, (share) => share), 1, 0, 0]),
    ...writes.map((mask) => [...rowsOf(mask, writeTimes, (share) => 1 - share), 0, 1, 0]),
  ];
  const costs = [...delays.reads, ...delays.writes];
  for (const [i, [, weight]] of mix.entries()) {
    costs.push(limit === undefined ? weight : 0);
    columns.push([...mix.flatMap((_, j) => new Array<number>(nodes).fill(i === j ? 1 : 0)), 0, 0, -weight]);
  }
  // If no load limit is given, use a limit that is always met. The load per operation can never exceed the
  // longest service time.
  const most = Math.max(...readTimes, ...writeTimes);
  const needs = [...new Array<number>(nodes * mix.length).fill(0), 1, 1, -(limit ?? 2 * most)];
  const { value, amounts } = minimise(costs, columns, needs);
  // Normalize the quorum probabilities. The constraints only require them to sum to at least 1, so the solver
  // may return a larger sum if that does not worsen the objective.
  const sharesOf = (from: number, to: number): Float64Array => {
    const sum = amounts.slice(from, to).reduce((a, b) => a + b, 0);
    return amounts.slice(from, to).map((amount) => amount / sum);
  };
  const shares = {
    reads: sharesOf(0, reads.length),
    writes: sharesOf(reads.length, reads.length + writes.length),
  };
  return { value, shares };
}

/**
 * Returns the strategy that minimizes the busiest node's mean load, together with that load in seconds per
 * operation.
 */
export function leastLoad(problem: QuorumProblem): { readonly load: number; readonly shares: QuorumShares } {
  const { reads, writes } = problem.system;
  const none = { reads: reads.map(() => 0), writes: writes.map(() => 0) };
  const { value, shares } = optimize(problem, none);
  return { load: value, shares };
}

/** Returns the busiest node's load when a fraction `share` of operations are reads. */
export function loadOf(
  { system, readTimes, writeTimes }: QuorumProblem,
  shares: QuorumShares,
  share: number,
): number {
  const accessRate = (masks: readonly number[], of: Float64Array, node: number): number =>
    masks.reduce((sum, mask, i) => sum + bit(mask, node) * of[i], 0);
  const loads = Array.from(
    { length: system.nodes },
    (_, node) =>
      share * readTimes[node] * accessRate(system.reads, shares.reads, node) +
      (1 - share) * writeTimes[node] * accessRate(system.writes, shares.writes, node),
  );
  return Math.max(...loads);
}

/**
 * Returns the lowest mean latency of any strategy whose mean load is within a limit. A quorum is as slow as
 * its slowest node.
 *
 * @param latencies the latency of each node
 * @param loadLimit maximum load, in the units that `leastLoad` returns
 */
export function leastLatency(
  problem: QuorumProblem,
  latencies: readonly number[],
  loadLimit: number,
): number {
  const { system, mix } = problem;
  const slowest = (mask: number): number =>
    Math.max(...latencies.map((latency, node) => bit(mask, node) * latency));
  const reading = mix.reduce((sum, [share, weight]) => sum + share * weight, 0);
  const delays = {
    reads: system.reads.map((mask) => reading * slowest(mask)),
    writes: system.writes.map((mask) => (1 - reading) * slowest(mask)),
  };
  return optimize(problem, delays, loadLimit).value;
}
