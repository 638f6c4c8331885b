/**
 * Checks multi-server closed networks against a textbook example, solved Markov chains, and single-server
 * MVA.
 */
import { test } from "node:test";
import { meanOver, stationary } from "./chain.fixture.ts";
import { near, within } from "./checks.fixture.ts";
import { closedBounds } from "./closed-bounds.ts";
import { closedMva } from "./closed-network.ts";
import { exactWithServers } from "./closed-servers.ts";
import { exactMva } from "./mva.ts";

/** Solves the Markov chain of two stations plus think time for its throughput and mean queue lengths. */
function byChain(demands: readonly number[], servers: readonly number[], think: number, customers: number) {
  const side = customers + 1;
  const rate = (n: number, k: number): number => Math.min(n, servers[k]) / demands[k];
  const chance = stationary(side * side, side, (state) => {
    const a = Math.floor(state / side);
    const b = state % side;
    const thinking = customers - a - b;
    // States with too many customers are unreachable. Give them an exit so that the solver can eliminate
    // them.
    if (thinking < 0) return [[state - 1, 1]];
    const jumps: [number, number][] = [];
    if (thinking > 0) jumps.push([state + side, thinking / think]);
    if (a > 0) jumps.push([state - side + 1, rate(a, 0)]);
    if (b > 0) jumps.push([state - 1, rate(b, 1)]);
    return jumps;
  });
  const mean = (of: (a: number, b: number) => number): number =>
    meanOver(chance, (state) => of(Math.floor(state / side), state % side));
  return {
    throughput: mean((_, b) => (b > 0 ? rate(b, 1) : 0)),
    queues: [mean((a) => a), mean((_, b) => b)],
  };
}

test("multi-server stations match Bolch et al. 1998, Example 8.4, p. 333, and the full Markov chain", () => {
  const given = { demands: [0.5, 0.3, 0.4], servers: [2, 1, 1], thinkTime: 1, customers: 3 };
  // The book rounds intermediate results, so its last digit is off by one.
  within(closedMva(given).throughput, 1.218, 1e-3);
  within(closedMva(given).longestQueue, 0.686, 1e-3);
  // Model the terminals as a station with one server per customer.
  const terminals = closedMva({ ...given, demands: [0.5, 0.3, 0.4, 1], servers: [2, 1, 1, 3], thinkTime: 0 });
  within(terminals.longestQueue, 1.217, 1e-3);
  for (const [demands, servers, thinkTime, customers] of [
    [[3, 1], [3, 1], 2, 9],
    [[3, 2], [4, 3], 0.5, 12],
    [[0.1, 5], [2, 7], 10, 15],
  ] as const) {
    const chain = byChain(demands, servers, thinkTime, customers);
    const ours = closedMva({ demands, servers, thinkTime, customers });
    near(ours.throughput, chain.throughput, 1e-9);
    near(ours.longestQueue, Math.max(...chain.queues), 1e-9);
  }
  // With one server per station, convolution must match MVA.
  const alone = { demands: [0.2, 0.3, 0.1], thinkTime: 2, customers: 40 };
  const recursion = exactMva(alone.demands, alone.thinkTime, alone.customers);
  const constants = exactWithServers(alone.demands, [1, 1, 1], alone.thinkTime, alone.customers);
  near(constants.throughput[0], recursion.throughput[0], 1e-12);
  for (const [k, queue] of recursion.inQueue.entries()) near(constants.inQueue[k], queue, 1e-12);
  // With 100 nearly saturated servers, the usual MVA recursion would lose all precision.
  const busy = closedMva({ demands: [100, 0.5], servers: [100, 1], customers: 20_000 });
  near(busy.throughput, 1, 1e-9);
  const bounds = closedBounds({ demands: [100, 0.5], servers: [100, 1], customers: 20_000 });
  near(bounds.throughputMax, 1, 1e-12);
});
