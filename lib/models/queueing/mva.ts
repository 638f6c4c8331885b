/**
 * Mean value analysis (MVA) of closed queueing networks: exact solvers for one or several classes, and the
 * Bard–Schweitzer approximation.
 *
 * By the arrival theorem, an arriving customer sees the steady state of the network with one customer fewer.
 * This gives a recursion over populations. Each station is a single server, described by its demand (visits
 * times service time). Delays without queueing count as think time.
 *
 * Source: Reiser and Lavenberg, "Mean-value analysis of closed multichain queuing networks" (JACM 27(2),
 * 1980); Schweitzer (1979); Bard (1979); Lazowska, Zahorjan, Graham, and Sevcik, Quantitative System
 * Performance (1984), ch. 6–7.
 */
import { DomainError } from "../../core/errors.ts";

/** Steady-state means of a closed network. */
export interface ClosedSolution {
  /** Throughput of each class, in cycles per second. */
  readonly throughput: readonly number[];
  /** Mean response time of each class, excluding think time. */
  readonly responseTime: readonly number[];
  /** Mean number of customers at each station, summed over classes and including those in service. */
  readonly inQueue: readonly number[];
}

/**
 * Size limit for exact mean value analysis. It applies to the number of customers in each class, and to the
 * number of population vectors times the number of stations.
 */
export const MAX_STEPS = 2_000_000;

/**
 * Solves a single-class closed network by exact MVA.
 *
 * @param demands mean service demand per cycle at each station, in seconds
 * @param thinkTime mean think time, in seconds
 * @param customers number of customers, an integer
 * @example
 * exactMva([1, 2], 1, 2).throughput[0]; // => 8 / 21
 */
export function exactMva(demands: readonly number[], thinkTime: number, customers: number): ClosedSolution {
  let queues = demands.map(() => 0);
  let throughput = 0;
  let responseTime = demands.reduce((a, b) => a + b, 0);
  for (let n = 1; n <= customers; n++) {
    const residenceTimes = demands.map((demand, i) => demand * (1 + queues[i]));
    responseTime = residenceTimes.reduce((a, b) => a + b, 0);
    throughput = n / (thinkTime + responseTime);
    queues = residenceTimes.map((stay) => throughput * stay);
  }
  return { throughput: [throughput], responseTime: [responseTime], inQueue: queues };
}

/**
 * Returns the number of population vectors, and each class's stride in the flat array that these vectors
 * index. A population vector gives a number of customers for each class, from 0 up to that class's entry in
 * `customers`.
 */
function strides(customers: readonly number[]): {
  readonly count: number;
  readonly stride: readonly number[];
} {
  const stride: number[] = [];
  let count = 1;
  for (const n of customers) {
    stride.push(count);
    count *= n + 1;
  }
  return { count, stride };
}

/** Advances `population` to the next vector in storage order, in which the first class varies fastest. */
function nextPopulation(population: number[], customers: readonly number[]): void {
  let r = 0;
  while (population[r] === customers[r]) population[r++] = 0;
  population[r]++;
}

/**
 * Solves a multiclass closed network by exact MVA, visiting all Π(N + 1) population vectors.
 *
 * @param demands service demands in seconds, with one row per class and one column per station
 * @throws DomainError if the number of population vectors times the number of stations exceeds 2,000,000
 * @example
 * exactMvaClasses([[1, 3], [2, 4]], [0, 0], [1, 1]).throughput[0]; // => 3 / 19
 */
export function exactMvaClasses(
  demands: readonly (readonly number[])[],
  thinkTimes: readonly number[],
  customers: readonly number[],
): ClosedSolution {
  const stations = demands[0].length;
  const { count, stride } = strides(customers);
  if (count * stations > MAX_STEPS)
    throw new DomainError(
      `mva: populations times stations must be <= ${MAX_STEPS}, got ${count * stations} (use method "approximate")`,
    );
  const queues = new Float64Array(count * stations);
  const throughput = customers.map(() => 0);
  const responseTime = demands.map((row) => row.reduce((a, b) => a + b, 0));
  const population = customers.map(() => 0);
  for (let at = 1; at < count; at++) {
    nextPopulation(population, customers);
    for (let r = 0; r < customers.length; r++) {
      throughput[r] = 0;
      if (population[r] === 0) continue;
      const less = (at - stride[r]) * stations;
      let stay = 0;
      for (let k = 0; k < stations; k++) stay += demands[r][k] * (1 + queues[less + k]);
      responseTime[r] = stay;
      throughput[r] = population[r] / (thinkTimes[r] + stay);
      for (let k = 0; k < stations; k++)
        queues[at * stations + k] += throughput[r] * demands[r][k] * (1 + queues[less + k]);
    }
  }
  return { throughput, responseTime, inQueue: Array.from(queues.subarray((count - 1) * stations)) };
}

/** Iteration limit for the fixed point. */
const MAX_ITERATIONS = 100_000;

/**
 * Solves a closed network with the Bard–Schweitzer approximation, whose cost does not depend on the number of
 * customers. The approximation assumes that removing one of a class's N customers reduces that class's queue
 * length at every station by the fraction 1/N.
 *
 * @throws DomainError if the iteration does not converge
 * @example
 * approximateMva([[2]], [2], [2]).responseTime[0]; // => 1 + Math.sqrt(5)
 */
export function approximateMva(
  demands: readonly (readonly number[])[],
  thinkTimes: readonly number[],
  customers: readonly number[],
): ClosedSolution {
  const stations = demands[0].length;
  let queues = customers.map((n) => demands[0].map(() => n / stations));
  for (let round = 0; round < MAX_ITERATIONS; round++) {
    const all = Array.from({ length: stations }, (_, k) => queues.reduce((sum, row) => sum + row[k], 0));
    const residenceTimes = demands.map((row, r) =>
      row.map((demand, k) => demand * (1 + all[k] - (customers[r] > 0 ? queues[r][k] / customers[r] : 0))),
    );
    const responseTime = residenceTimes.map((row) => row.reduce((a, b) => a + b, 0));
    const throughput = customers.map((n, r) => n / (thinkTimes[r] + responseTime[r]));
    const next = residenceTimes.map((row, r) => row.map((stay) => throughput[r] * stay));
    let change = 0;
    for (const [r, row] of next.entries())
      for (const [k, x] of row.entries()) change = Math.max(change, Math.abs(x - queues[r][k]) / (1 + x));
    queues = next;
    if (change < 1e-14)
      return {
        throughput,
        responseTime,
        inQueue: all.map((_, k) => next.reduce((sum, row) => sum + row[k], 0)),
      };
  }
  throw new DomainError(`mva: the approximation did not converge within ${MAX_ITERATIONS} iterations`);
}
