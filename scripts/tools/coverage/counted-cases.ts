/**
 * Test cases for checking the confidence intervals of metrics that count events, such as the fraction of
 * rejected requests. The events range from rare to common. In most cases, the true value is known exactly.
 */
import { fault } from "../../../lib/core/spec/faults.ts";
import type { SystemSpec, WorkloadSpec } from "../../../lib/core/spec/system.ts";
import { workload } from "../../../lib/core/spec/workloads.ts";
import { network } from "../../../lib/input/rtt/matrix.ts";
import {
  atomicCommit,
  failureDetector,
  quorumStore,
  station,
  transactionStore,
} from "../../../lib/protocols/builders.ts";

/** Approximate event frequencies to test: 1 in 20,000, 1 in 1,000, 1 in 100, and 1 in 2. */
export const LEVELS = ["0.005%", "0.1%", "1%", "50%"] as const;

/** One metric at one event frequency. */
export interface CountedCase {
  readonly measure: string;
  /** A short description of the simulated system. */
  readonly text: string;
  readonly level: (typeof LEVELS)[number];
  readonly system: SystemSpec;
  /**
   * The workload, or null if there are no clients. In that case, one simulated second counts as one
   * operation.
   */
  readonly load: WorkloadSpec | null;
  /**
   * The metric's exact value. If null, the true value is estimated as the mean result of all simulations of
   * this case.
   */
  readonly truth: number | null;
}

type Sweep = readonly [number, number, number, number];
type Setting = Pick<CountedCase, "system" | "load" | "truth">;

/**
 * Builds a metric's test cases, one for each event frequency in `LEVELS`. The case for `LEVELS[i]` is built
 * from the parameter `values[i]`.
 */
const levels = (
  measure: string,
  text: string,
  values: Sweep,
  of: (value: number) => Setting,
): CountedCase[] => LEVELS.map((level, i) => ({ measure, text, level, ...of(values[i]) }));

const one = network.lan({ nodes: 1, rtt: 0 });

/** Returns the blocking probability of an M/M/1/K queue with K = `capacity`. */
const blockingProbability = (load: number, capacity: number): number =>
  ((1 - load) * load ** capacity) / (1 - load ** (capacity + 1));

/** All cases, grouped by metric. */
export const COUNTED_CASES: readonly CountedCase[] = [
  ...levels("refusedShare", "a queue with few slots", [0.14, 0.26, 0.48, 1.92], (load) => ({
    system: station({ network: one, serviceTime: 1, places: 5 }),
    load: workload.poisson(load),
    truth: blockingProbability(load, 5),
  })),
  ...levels("unansweredShare", "an M/M/1 queue whose clients time out", [5e-5, 1e-3, 0.01, 0.5], (share) => ({
    system: station({ network: one, serviceTime: 1 }),
    load: workload.poisson(0.1, { timeout: -Math.log(share) / 0.9 }),
    truth: share,
  })),
  ...levels("abortShare", "two participants, one of which votes no", [5e-5, 1e-3, 0.01, 0.5], (share) => ({
    system: atomicCommit({
      network: network.lan({ nodes: 3, rtt: "1 ms" }),
      noVotes: 1 - Math.sqrt(1 - share),
    }),
    load: workload.poisson(1),
    truth: share,
  })),
  ...levels("staleShare", "two replicas with R = W = 1", [5e-5, 1e-3, 0.01, 0.49], (share) => ({
    system: quorumStore({ network: network.lan({ nodes: 2, rtt: "20 ms" }), read: 1, write: 1 }),
    // A read is stale if the other replica accepted a write in the last 10 ms. Those writes are a quarter of
    // all operations.
    load: workload.poisson((-2 * Math.log(1 - 2 * share)) / 0.01, {
      reads: 0.5,
      clients: ["node 0", "node 1"],
    }),
    truth: share,
  })),
  ...levels("restarts", "optimistic transactions on two keys", [0.2, 4, 40, 1000], (rate) => ({
    system: transactionStore({ network: network.lan({ nodes: 2, rtt: "1 ms" }), concurrency: "optimistic" }),
    load: workload.poisson(rate, { reads: 0.5, keys: 10, transactionSize: 2 }),
    truth: null,
  })),
  ...levels("mistakeRate", "lost heartbeats", [5e-5, 1e-3, 0.01, 0.5], (probability) => ({
    system: failureDetector({
      network: network.lan({ nodes: 2, rtt: "1 ms" }),
      detectionTimeout: 1.5,
      faults: [fault.loss({ probability })],
    }),
    load: null,
    // A false suspicion starts with each loss that follows a delivered heartbeat.
    truth: probability * (1 - probability),
  })),
];
