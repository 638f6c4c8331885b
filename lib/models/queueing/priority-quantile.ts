/**
 * Response-time percentiles of M/G/1 priority queues, by numerical inversion of their Laplace transforms.
 *
 * A class is delayed by all the higher-priority work that arrives in the meantime. In the transform, s
 * therefore becomes σ(s) = s + Σ λ(1 − S*(σ(s))), where the sum is over the higher classes. This equation is
 * solved by iteration.
 *
 * Only two moments of each service time are given. As in the simulation, the service time is taken as
 * exponential if scv = 1, (nearly) constant if scv = 0, and lognormal otherwise.
 *
 * Source: Kleinrock, Queueing Systems II (1976), §3.6 and §3.7; Takács, "Priority queues" (Operations
 * Research 12, 1964).
 */
import { lognormalPhases } from "./lognormal-phases.ts";
import { type Complex, complement, invert, over, type Phases, survivalQuantile, times } from "./mg1-wait.ts";
import type { Numbers } from "./queue-symbols.ts";

/**
 * Number of phases of the Erlang distribution that approximates a constant service time. With this many
 * phases, the standard deviation is about 3% of the mean.
 */
const NEARLY_CONSTANT = 1000;

function phasesOf(mean: number, scv: number): readonly Phases[] {
  if (scv === 0) return [{ weight: 1, shape: NEARLY_CONSTANT, mean }];
  return scv === 1 ? [{ weight: 1, shape: 1, mean }] : lognormalPhases(mean, scv);
}

const plus = ([a, b]: Complex, [c, d]: Complex, by = 1): Complex => [a + by * c, b + by * d];
const ONE: Complex = [1, 0];
const ZERO: Complex = [0, 0];

/**
 * Iteration limit for solving the equation for σ(s) in the file header. Convergence is slowest when the
 * higher-priority classes nearly saturate the server.
 */
const MAX_ITERATIONS = 10_000;

/**
 * Returns the p-quantile of the response time of one class.
 *
 * @param rank the class, where 1 is the highest priority
 * @param preemptive whether a higher-priority arrival preempts the job in service, which resumes later
 */
export function priorityQuantile(
  rates: Numbers,
  means: Numbers,
  scvs: Numbers,
  rank: number,
  preemptive: boolean,
  p: number,
): number {
  if (p === 0) return 0;
  const services = means.map((mean, i) => phasesOf(mean, scvs[i]));
  /** Returns Σ λ(1 − S*(s)) over the classes `from` to `to` − 1. */
  const arriving = (from: number, to: number, s: Complex): Complex => {
    let sum = ZERO;
    for (let i = from; i < to; i++) sum = plus(sum, complement(services[i], s), rates[i]);
    return sum;
  };
  const own = rank - 1;
  const counted = preemptive ? rank : rates.length;
  const idle = 1 - rates.slice(0, counted).reduce((load, rate, i) => load + rate * means[i], 0);
  const stretched = (s: Complex): Complex => {
    let sigma = s;
    for (let round = 0; round < MAX_ITERATIONS && own > 0; round++) {
      const next = plus(s, arriving(0, own, sigma));
      const moved = Math.abs(next[0] - sigma[0]) + Math.abs(next[1] - sigma[1]);
      sigma = next;
      if (moved <= 1e-14 * (Math.abs(sigma[0]) + Math.abs(sigma[1]))) break;
    }
    return sigma;
  };
  const survival = invert((s) => {
    const sigma = stretched(s);
    const start = plus([idle * sigma[0], idle * sigma[1]], arriving(rank, counted, sigma));
    const wait = over(start, plus(s, arriving(own, rank, sigma), -1));
    const service = plus(ONE, complement(services[own], preemptive ? sigma : s), -1);
    return over(plus(ONE, times(wait, service), -1), s);
  });
  return survivalQuantile((t) => (t <= 0 ? 1 : survival(t)), p, means[own]);
}
