/**
 * The bounded M/M/c/K and M/M/1/K queues. A request that finds K others in the system is rejected. A steady
 * state exists at any load, because overload causes loss rather than unbounded delay.
 *
 * The solution adds one queue slot at a time, as the Erlang B recursion adds servers. With b(n) the
 * probability that a system of capacity n is full, b(n) = a·b(n−1)/(min(n, c) + a·b(n−1)). A mean over the
 * states follows m(n) = (1 − b(n))·m(n−1) + b(n)·(its value in the full state). All terms are positive, so
 * the recursion is accurate at any load.
 *
 * Source: Kleinrock, Queueing Systems I (1975), §3.6; Gross, Shortle, Thompson, and Harris, Fundamentals of
 * Queueing Theory (4th ed. 2008), §2.5.
 */

import { defineModel } from "../../formula/model.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";
import { ARRIVAL_RATE, QUEUE_OUTPUTS, SERVERS, SERVICE_TIME, UTILISATION } from "./queue-symbols.ts";

/** Steady state of a bounded queue. */
export interface BoundedQueue {
  /** Probability that the system is full. */
  readonly blocked: number;
  /** Probability of admission, 1 − `blocked`. It is computed separately to stay accurate when small. */
  readonly taken: number;
  /** Mean number of requests waiting. */
  readonly waiting: number;
}

/** Solves the M/M/c/K queue at an offered load in erlangs. */
export function boundedQueue(servers: number, capacity: number, load: number): BoundedQueue {
  let blocked = 1;
  let taken = 0;
  let waiting = 0;
  for (let n = 1; n <= capacity; n++) {
    const up = load * blocked;
    const down = Math.min(n, servers);
    blocked = up / (down + up);
    taken = down / (down + up);
    waiting = taken * waiting + blocked * Math.max(0, n - servers);
  }
  return { blocked, taken, waiting };
}

const ASSUMES = [
  "arrivals are Poisson and independent of service times, and a request that finds the system full is rejected",
  "service times are exponential and independent",
  "service is first come, first served",
  "the system is in steady state, which exists at any load",
] as const;

const CAPACITY = {
  tex: "K",
  dimension: "one",
  integer: true,
  min: 1,
  max: 1e6,
  meaning: "maximum number of requests in the system, including those in service",
} as const;

const BOUNDED_OUTPUTS = {
  blocking: { tex: "P_K", dimension: "one", meaning: "probability that a request is rejected" },
  throughput: { tex: "X", dimension: "rate", meaning: "requests served per second" },
  utilisation: UTILISATION,
  ...QUEUE_OUTPUTS,
} as const;

const FUNCTIONS = {
  places: {
    tex: "\\mathrm{B}",
    arguments: ["one", "one", "one"],
    result: "bounded queue",
    meaning:
      "steady state of the queue, computed by adding one queue slot at a time, with a relative error below 1e-11",
    compute: boundedQueue,
  },
  full: {
    tex: "\\pi_K",
    arguments: ["bounded queue"],
    result: "one",
    meaning: "probability that the system is full",
    compute: (queue: BoundedQueue) => queue.blocked,
  },
  open: {
    tex: "\\bar\\pi_K",
    arguments: ["bounded queue"],
    result: "one",
    meaning: "probability that the system is not full",
    compute: (queue: BoundedQueue) => queue.taken,
  },
  waiting: {
    tex: "\\mathrm{E}[N_q]",
    arguments: ["bounded queue"],
    result: "one",
    meaning: "mean number of requests waiting",
    compute: (queue: BoundedQueue) => queue.waiting,
  },
} as const;

const QUEUE = {
  tex: "\\pi",
  type: "bounded queue",
  meaning: "steady-state distribution of the number of requests in the system",
} as const;

const SHARED_EQUATIONS = [
  "blocking = full(queue)",
  "throughput = arrivalRate * open(queue)",
  "inQueue = waiting(queue)",
  "waitingTime = inQueue / throughput",
  "responseTime = waitingTime + serviceTime",
  "inSystem = throughput * responseTime",
] as const;

/**
 * Solves the bounded M/M/c/K queue, giving the rejection probability, the throughput, and the mean latency of
 * admitted requests.
 *
 * @example
 * models.mmck({ arrivalRate: 3, serviceTime: 0.5, servers: 2, capacity: 3 }).blocking; // => 27 / 143
 */
export const mmck = defineModel({
  id: "mmck",
  title: "M/M/c/K queue (bounded)",
  covers: SERVICE_COSTS,
  cites: ["Kleinrock 1975, §3.6", "Gross et al. 2008, §2.5"],
  assumes: ASSUMES,
  inputs: { arrivalRate: ARRIVAL_RATE, serviceTime: SERVICE_TIME, servers: SERVERS, capacity: CAPACITY },
  between: { queue: QUEUE },
  outputs: BOUNDED_OUTPUTS,
  functions: FUNCTIONS,
  equations: [
    "queue = places(servers, capacity, arrivalRate * serviceTime)",
    ...SHARED_EQUATIONS,
    "utilisation = throughput * serviceTime / servers",
  ],
  requires: ["capacity >= servers"],
});

/**
 * Solves the M/M/1/K queue: one server with a bounded queue.
 *
 * @example
 * models.mm1k({ arrivalRate: 500, serviceTime: ms(2), capacity: 9 }).blocking; // => 0.1
 */
export const mm1k = defineModel({
  id: "mm1k",
  title: "M/M/1/K queue (bounded)",
  covers: SERVICE_COSTS,
  cites: ["Kleinrock 1975, §3.6"],
  assumes: [...ASSUMES, "there is one server"],
  inputs: { arrivalRate: ARRIVAL_RATE, serviceTime: SERVICE_TIME, capacity: CAPACITY },
  between: { queue: QUEUE },
  outputs: BOUNDED_OUTPUTS,
  functions: FUNCTIONS,
  equations: [
    "queue = places(1, capacity, arrivalRate * serviceTime)",
    ...SHARED_EQUATIONS,
    "utilisation = throughput * serviceTime",
  ],
});
