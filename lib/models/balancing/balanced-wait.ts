/**
 * Waiting-time distributions behind a load balancer.
 *
 * A request waits if all w workers of its server are busy. Each class of policy has its own model:
 *
 * - "random": each server is an M/M/w queue (Erlang 1917).
 * - "in turn" (round robin): each server receives every n-th request, so its interarrival times are Erlang
 *   distributed. This is a GI/M/w queue. The queue length that an arrival sees is geometric with ratio σ, the
 *   root of σ = A*((1 − σ)·w/S) (Kleinrock 1975, §6.3).
 * - "shortest of some" (power of d choices): the mean-field fixed point for many servers (Mitzenmacher 2001,
 *   §3, which covers one worker per server).
 * - "shortest" (join the shortest queue): one queue shared by all workers, which gives a lower bound.
 *
 * Non-exponential service scales the wait by (1 + C²)/2 (Allen 1990, §5.3.4).
 */
import type { Distribution } from "../../core/distributions.ts";
import { erlangC } from "../queueing/station-wait.ts";

export const BALANCING = ["random", "in turn", "shortest of some", "shortest"] as const;
export type Balancing = (typeof BALANCING)[number];

/**
 * A waiting-time distribution. The unit of time is the mean service time divided by the workers per server,
 * which is the mean time between completions at a busy server.
 */
export interface Waits {
  /** Probability that a request has to wait. */
  readonly probability: number;
  /** Mean wait over all requests, including those that do not wait. */
  readonly mean: number;
  /** Returns the fraction of requests that wait longer than `time`. */
  readonly survival: (time: number) => number;
}

/** Builds the distribution for M/M/c and GI/M/c queues, in which a nonzero wait is exponential. */
export const exponentialWait = (probability: number, rate: number): Waits => ({
  probability,
  mean: probability / rate,
  survival: (time) => probability * Math.exp(-rate * time),
});

/**
 * Returns the waiting-time distribution under a policy. `load` is the mean number of busy workers per server
 * and must be below `workers`.
 */
export function waitDistribution(
  policy: Balancing,
  servers: number,
  workers: number,
  load: number,
  choices: number,
): Waits {
  const rho = load / workers;
  // A shared queue drains n times as fast as the queue of a single server.
  if (policy === "shortest")
    return exponentialWait(erlangC(servers * workers, servers * load), servers * (1 - rho));
  if (policy === "in turn") {
    const sigma = roundRobinRoot(servers, rho);
    return exponentialWait((erlangC(workers, load) * sigma) / rho, 1 - sigma);
  }
  return policy === "random" || choices === 1
    ? exponentialWait(erlangC(workers, load), 1 - rho)
    : dChoicesWaits(workers, load, choices);
}

/**
 * Solves σ = (1 + (1 − σ)/(nρ))^−n for the root below 1. The function is convex, so Newton's method converges
 * to that root from 0.
 */
function roundRobinRoot(stages: number, rho: number): number {
  let sigma = 0;
  for (let i = 0; i < 200; i++) {
    const base = 1 + (1 - sigma) / (stages * rho);
    const value = base ** -stages;
    const next = sigma + (value - sigma) / (1 - value / (rho * base));
    if (Math.abs(next - sigma) < 1e-14) return next;
    sigma = next;
  }
  return sigma;
}

/**
 * If the fraction of servers with a given queue length is below this value, the fraction is treated as zero.
 */
const NEGLIGIBLE = 1e-12;

/**
 * Returns the waiting-time distribution for the power of d choices, in the limit of many servers.
 *
 * Let s_k be the fraction of servers with at least k requests. A server with k requests receives new ones at
 * the rate λ(s_k^d − s_{k+1}^d)/(s_k − s_{k+1}) and has min(k, w) busy workers. From k = w − 1 on, the balance
 * equations reduce to s_{k+1} = ρ·s_k^d.
 */
function dChoicesWaits(workers: number, load: number, d: number): Waits {
  const shares = [(load / workers) * nearlyFull(workers, load, d) ** d];
  while (shares[shares.length - 1] > NEGLIGIBLE)
    shares.push((load / workers) * shares[shares.length - 1] ** d);
  // An arrival finds k requests at its server if the shortest of its d sampled queues has length k.
  const found = shares.map((share, k) => share ** d - (shares[k + 1] ?? 0) ** d);
  const sum = (of: (ahead: number) => number): number =>
    found.reduce((total, share, i) => total + share * of(i + 1), 0);
  return {
    probability: sum(() => 1),
    mean: sum((ahead) => ahead),
    // A request still waits if fewer completions have occurred than it found ahead. Their number is Poisson.
    survival(time) {
      let exactly = Math.exp(-time);
      let fewer = 0;
      return sum((ahead) => {
        fewer += exactly;
        exactly *= time / ahead;
        return fewer;
      });
    },
  };
}

/** Returns s_{w−1}. It bisects on the logarithm until the balance equations of the shorter queues give s_0 = 1. */
function nearlyFull(workers: number, load: number, d: number): number {
  let low = Math.log(Number.MIN_VALUE);
  let high = 0;
  while (workers > 1 && high - low > 1e-12) {
    const middle = (low + high) / 2;
    let share = Math.exp(middle);
    // The fraction of servers with exactly k requests. A difference of two shares near 1 would lose it to rounding.
    let exactly = share - (load / workers) * share ** d;
    for (let k = workers - 1; k > 0 && share <= 1; k--) {
      const logGrowth = Math.log((k * exactly) / load) - d * Math.log(share);
      exactly = share * Math.expm1((logGrowth > 700 ? logGrowth : Math.log1p(Math.exp(logGrowth))) / d);
      share += exactly;
    }
    if (share > 1) high = middle;
    else low = middle;
  }
  return Math.exp(high);
}

/** Discretizes a service-time distribution into weighted quantiles, with finer steps in the tail. */
function discretizeService(service: Distribution): { readonly time: number; readonly share: number }[] {
  const parts = [0, 0.9, 0.99, 0.999, 1];
  return parts.slice(1).flatMap((end, i) =>
    Array.from({ length: 100 }, (_, k) => {
      const width = (end - parts[i]) / 100;
      return { time: service.quantile(parts[i] + (k + 0.5) * width), share: width };
    }),
  );
}

/**
 * Returns the probability that the waiting time plus the service time exceeds a time. `unit` is the time unit of
 * `waits`, in seconds.
 */
export function responseSurvival(
  waits: Waits,
  service: Distribution,
  unit: number,
): (time: number) => number {
  const services = service.variance > 0 ? discretizeService(service) : [{ time: service.mean, share: 1 }];
  return (time) =>
    services.reduce(
      (sum, one) => sum + one.share * (one.time > time ? 1 : waits.survival((time - one.time) / unit)),
      0,
    );
}
