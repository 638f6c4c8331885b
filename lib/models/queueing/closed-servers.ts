/**
 * Exact solution of single-class closed networks with multi-server stations, by convolution.
 *
 * Mean value analysis is numerically unstable for such stations, because it computes the probability of an
 * empty station as a difference of nearly equal numbers (Reiser, Performance Evaluation 1, 1981). The
 * normalizing constants G(n) give the same means from sums of positive terms. Throughput is G(n − 1)/G(n)
 * (Buzen, CACM 16(9), 1973). The constants are stored as logarithms to avoid overflow.
 */
import { DomainError } from "../../core/errors.ts";
import type { ClosedSolution } from "./mva.ts";

interface Station {
  /**
   * Mean service time that a customer needs at this station per cycle. The time unit is the shortest possible
   * interval between the network's completions.
   */
  readonly demand: number;
  readonly servers: number;
}

/**
 * Maximum number of floating-point additions allowed for solving one network. Reaching this limit takes a few
 * seconds of CPU time.
 */
const MAX_ADDITIONS = 1e8;

/**
 * Adds one station to the network by convolution. Takes and returns the logarithms of the normalizing
 * constants G(n). The station's generating function is Σ_{j < m} (1 − j/m) D^j/j! x^j divided by 1 − (D/m) x.
 */
function withStation(before: Float64Array, { demand, servers }: Station): Float64Array {
  const log = Math.log(demand);
  const terms = new Float64Array(Math.min(servers, before.length));
  for (let j = 1, sum = 0; j < terms.length; j++) {
    sum += log - Math.log(j);
    terms[j] = sum + Math.log1p(-j / servers);
  }
  const after = new Float64Array(before.length);
  let last = -Infinity;
  for (let n = 0; n < before.length; n++) {
    const more = Math.min(n + 1, terms.length);
    const carried = last + log - Math.log(servers);
    let largest = carried;
    for (let j = 0; j < more; j++) largest = Math.max(largest, terms[j] + before[n - j]);
    let sum = Math.exp(carried - largest);
    for (let j = 0; j < more; j++) sum += Math.exp(terms[j] + before[n - j] - largest);
    last = largest + Math.log(sum);
    after[n] = last;
  }
  return after;
}

/** Returns ln G(0) … ln G(N) for a network of `stations` plus a pure delay. */
function logNormalizingConstants(
  delay: number,
  stations: readonly Station[],
  customers: number,
): Float64Array {
  const delays = new Float64Array(customers + 1);
  for (let n = 1; n <= customers; n++) delays[n] = delays[n - 1] + Math.log(delay) - Math.log(n);
  return stations.reduce<Float64Array>(withStation, delays);
}

/**
 * Returns the mean number of customers at a multi-server station. `others` holds ln G(n) for the network
 * without that station, and `logTotal` is ln G(N) for the full network.
 */
function meanAt({ demand, servers }: Station, others: Float64Array, logTotal: number): number {
  const customers = others.length - 1;
  let weight = 0;
  let mean = 0;
  for (let j = 1; j <= customers; j++) {
    weight += Math.log(demand) - Math.log(Math.min(j, servers));
    mean += j * Math.exp(weight + others[customers - j] - logTotal);
  }
  return mean;
}

/**
 * Returns the exact throughput, response time, and queue lengths of a closed network.
 *
 * @param demands mean service demand per cycle at each station, in seconds
 * @param servers number of servers at each station
 * @param thinkTime mean think time, in seconds
 * @throws DomainError if customers × servers is too large to compute
 */
export function exactWithServers(
  demands: readonly number[],
  servers: readonly number[],
  thinkTime: number,
  customers: number,
): ClosedSolution {
  // A station with a server for every customer never queues, so it acts as a pure delay.
  const isDelay = (k: number): boolean => demands[k] === 0 || servers[k] >= customers;
  const delay = demands.reduce((sum, demand, k) => (isDelay(k) ? sum + demand : sum), thinkTime);
  const total = demands.reduce((a, b) => a + b, thinkTime);
  const unit = Math.max(total / customers, ...demands.map((demand, k) => demand / servers[k]));
  const queues = demands.flatMap((demand, k) =>
    isDelay(k) ? [] : [{ k, demand: demand / unit, servers: servers[k] }],
  );
  const several = queues.filter((station) => station.servers > 1);
  const additions =
    customers * (several.length + 1) * queues.reduce((sum, station) => sum + station.servers, 0);
  if (additions > MAX_ADDITIONS)
    throw new DomainError(
      `closedMva: customers times servers must be <= ${MAX_ADDITIONS / (several.length + 1)}, got ${additions / (several.length + 1)}`,
    );
  const all = logNormalizingConstants(delay / unit, queues, customers);
  const rates = Array.from({ length: customers }, (_, n) => Math.exp(all[n] - all[n + 1]));
  const throughput = rates[customers - 1] / unit;
  const inQueue = demands.map((demand) => throughput * demand);
  for (const station of queues) {
    const others = queues.filter((other) => other !== station);
    inQueue[station.k] =
      station.servers === 1
        ? rates.reduce((queue, rate) => rate * station.demand * (1 + queue), 0)
        : meanAt(station, logNormalizingConstants(delay / unit, others, customers), all[customers]);
  }
  return { throughput: [throughput], responseTime: [customers / throughput - thinkTime], inQueue };
}
