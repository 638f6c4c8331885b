/**
 * Defines the grid of load balancing experiments. The grid covers every policy at each utilization and server
 * count. This file also gives each policy's theoretical latency and says which policies are known to be
 * faster than others. The experiments and their tolerances are fixed before any run.
 *
 * The setup matches the theorems' assumptions: one dispatcher, identical servers with exponential service
 * times of mean 1, Poisson arrivals, and no network delay. Times are in mean service times.
 */
import { models } from "../../../lib/models/index.ts";
import { placements } from "../../../lib/protocols/sharding/placements.ts";
import { controlInterval, KEYS, type Settings } from "./setups.ts";
import { idleQueueTime, twoQueueTime } from "./two-queues.ts";

export const SIZES = [2, 10, 100] as const;

/**
 * The utilizations to test. Each comes with a relative tolerance and a number of operations to measure. That
 * number is the total over all runs of one policy at one server count.
 */
export const LOADS = [
  { rho: 0.5, tolerance: 0.03, operations: 400_000 },
  { rho: 0.7, tolerance: 0.03, operations: 800_000 },
  { rho: 0.9, tolerance: 0.05, operations: 2_000_000 },
  { rho: 0.95, tolerance: 0.06, operations: 6_000_000 },
] as const;

export type Load = (typeof LOADS)[number];

/**
 * The theoretical mean response time, as a value or a pair of bounds. If theory gives no number, the policy
 * is only compared with other policies (see `ORDERS`).
 */
export type Theory =
  | { readonly kind: "formula"; readonly what: string; readonly time: number; readonly note?: string }
  | { readonly kind: "bounds"; readonly what: string; readonly low: number; readonly high: number }
  | { readonly kind: "orders" };

export interface PolicyCase {
  readonly policy: NonNullable<Settings["policy"]>;
  /**
   * True if the servers' queues evolve independently, so that each converges as slowly as an M/M/1 queue.
   * When n queues share load, they converge n times faster. They then need fewer than half as many runs for
   * an equally narrow confidence interval.
   */
  readonly independent: boolean;
  /**
   * Returns an adaptive policy's control interval, in mean service times. The warm-up and the measurement
   * each last several such intervals.
   */
  period?(rho: number): number;
  theory(servers: number, rho: number): Theory;
}

const formula = (what: string, time: number, note?: string): Theory => ({
  kind: "formula",
  what,
  time,
  ...(note === undefined ? {} : { note }),
});

const bounds = (servers: number, rho: number): Theory => {
  const { lowerResponseTime: low, upperResponseTime: high } = models.joinShortestQueue({
    arrivalRate: servers * rho,
    serviceTime: 1,
    servers,
  });
  return { kind: "bounds", what: "M/M/n to E_n/M/1", low, high };
};

const shortest = (servers: number, rho: number): Theory =>
  servers === 2 ? formula("Markov chain", twoQueueTime("shortest", rho)) : bounds(servers, rho);

const one = (rho: number): number => models.mm1({ arrivalRate: rho, serviceTime: 1 }).responseTime;

const roundRobinTheory = (servers: number, rho: number): Theory =>
  formula("E_n/M/1", models.ekM1({ arrivalRate: rho, serviceTime: 1, stages: servers }).responseTime);

const split = (servers: number, rho: number): Theory =>
  formula(
    "best fixed split",
    models.staticSplit({ serviceRates: new Array<number>(servers).fill(1), arrivalRate: servers * rho })
      .responseTime,
  );

/** Hashing spreads keys unevenly, so this models each server as an M/M/1 queue with its own load. */
function hashAffinityTheory(servers: number, rho: number): Theory {
  const nodes = Array.from({ length: servers }, (_, i) => i);
  const placement = placements.jump({ nodes });
  const keys = new Int32Array(servers);
  for (let key = 0; key < KEYS; key++) keys[placement.owner(key)]++;
  const time = keys.reduce((sum, count) => sum + (count / KEYS) * one((servers * rho * count) / KEYS), 0);
  return formula("M/M/1 at the load of each server's keys", time);
}

const MANY_DISPATCHERS =
  "the formula assumes many dispatchers. A single dispatcher routes a request at random only when no server is idle, so a randomly routed request always finds a busy server";

const twoChoicesTheory = (servers: number, rho: number): Theory =>
  servers === 2
    ? formula("Markov chain", twoQueueTime("shortest", rho))
    : formula(
        "supermarket, n servers",
        models.supermarket({ arrivalRate: servers * rho, serviceTime: 1, servers }).responseTime,
      );

/**
 * Returns the theoretical latency of join-idle-queue. The formula of Lu et al. assumes many idle servers. If
 * fewer than five are idle on average, no number is returned, and the policy is only compared with other
 * policies.
 */
function idleQueueTheory(servers: number, rho: number): Theory {
  if (servers === 2) return formula("closed form for two servers", idleQueueTime(rho));
  if (servers * (1 - rho) < 5) return { kind: "orders" };
  const { responseTime } = models.joinIdleQueue({
    arrivalRate: servers * rho,
    serviceTime: 1,
    servers,
    dispatchers: 1,
  });
  return formula("Lu et al., one dispatcher", responseTime, MANY_DISPATCHERS);
}

const onlyOrders = (): Theory => ({ kind: "orders" });

/** All load balancing policies. */
export const POLICIES: readonly PolicyCase[] = [
  { policy: "random", independent: true, theory: (_servers, rho) => formula("M/M/1", one(rho)) },
  { policy: "round-robin", independent: true, theory: roundRobinTheory },
  { policy: "weighted-round-robin", independent: true, theory: roundRobinTheory },
  { policy: "hash-affinity", independent: true, theory: hashAffinityTheory },
  { policy: "least-connections", independent: false, theory: shortest },
  { policy: "shortest-queue", independent: false, theory: shortest },
  { policy: "d-choices", independent: false, theory: twoChoicesTheory },
  { policy: "idle-queue", independent: false, theory: idleQueueTheory },
  { policy: "least-loaded", independent: false, theory: onlyOrders },
  { policy: "peak-ewma", independent: false, theory: onlyOrders },
  { policy: "static-split", independent: true, theory: split },
  { policy: "controller", period: controlInterval, independent: true, theory: split },
];

/**
 * A claim that policy `better` has no higher latency than `worse`, given the same arrivals and service times.
 */
export interface Order {
  readonly better: PolicyCase["policy"];
  readonly worse: PolicyCase["policy"];
  readonly source: string;
  /** If set, the claim applies only with more servers than this. */
  readonly above?: number;
  readonly note?: string;
}

const WINSTON = "Winston 1977, Weber 1978: optimal among policies that use only queue lengths";
const NO_THEOREM =
  "this ordering is not a theorem. With many servers, the latency with two choices tends to the sum over i of ρ^(2^i − 2), and the latency with round robin tends to that of a D/M/1 queue. At ρ = 0.5, round robin is then faster (1.2550 vs. 1.2657 mean service times)";

/** The orderings to check. With two servers, `d-choices` equals `shortest-queue`, so that pair is skipped. */
export const ORDERS: readonly Order[] = [
  { better: "shortest-queue", worse: "d-choices", source: WINSTON, above: 2 },
  { better: "shortest-queue", worse: "round-robin", source: WINSTON },
  { better: "shortest-queue", worse: "idle-queue", source: WINSTON },
  { better: "shortest-queue", worse: "least-loaded", source: WINSTON },
  { better: "shortest-queue", worse: "peak-ewma", source: WINSTON },
  { better: "d-choices", worse: "round-robin", source: "claimed for small clusters", note: NO_THEOREM },
  { better: "d-choices", worse: "random", source: "Azar et al. 1999: coupling" },
  {
    better: "round-robin",
    worse: "random",
    source: "Hajek 1983: the most regular interarrival times minimize waiting",
  },
];
