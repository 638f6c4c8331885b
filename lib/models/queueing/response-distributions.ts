/**
 * Response-time quantiles of queues whose response time is a mixture of exponential and Erlang distributions.
 *
 * Results are in mean service times, unless a function takes rates.
 */
import { incompleteGammaP } from "../../core/math/special.ts";
import { survivalQuantile } from "./mg1-wait.ts";

/**
 * Returns the exact p-quantile of the M/M/c response time. A nonzero wait is exponential with rate c − a, and
 * service is exponential with rate 1 (Harchol-Balter 2013, §14.3).
 *
 * @param spare number of servers minus the offered load, c − a
 */
export function sharedQueueQuantile(waitProbability: number, spare: number, p: number): number {
  const both = (t: number): number =>
    Math.abs(spare - 1) < 1e-6
      ? (1 + t) * Math.exp(-t)
      : (spare * Math.exp(-t) - Math.exp(-spare * t)) / (spare - 1);
  const survival = (t: number): number => (1 - waitProbability) * Math.exp(-t) + waitProbability * both(t);
  return survivalQuantile(survival, p, 1);
}

/**
 * Returns the exact p-quantile of the response time, in seconds, when requests are split among several M/M/1
 * queues. `rates` holds each queue's service rate, and `split` holds each queue's arrival rate.
 */
export function splitQuantile(rates: readonly number[], split: readonly number[], p: number): number {
  const total = split.reduce((a, b) => a + b, 0);
  const survival = (t: number): number =>
    split.reduce((sum, part, i) => sum + (part / total) * Math.exp(-(rates[i] - part) * t), 0);
  return survivalQuantile(survival, p, 1 / Math.max(...rates));
}

/** Terms whose weight is below this fraction of the largest are dropped. */
const NEGLIGIBLE = 1e-14;
/** Maximum number of mixture terms. A longer mixture is subsampled. */
const MAX_TERMS = 100;

/**
 * Returns the p-quantile of the response time of one server with closed-loop clients.
 *
 * By the arrival theorem (Sevcik and Mitrani 1981), a request finds k others with a probability proportional
 * to (N − 1)!/(N − 1 − k)!·(S/Z)^k. Its response time is then the sum of k + 1 service times.
 *
 * @param think mean think time, in service times
 */
export function closedQuantile(clients: number, think: number, p: number): number {
  if (p === 0) return 0;
  const others = clients - 1;
  if (think === 0 || others === 0) return erlangMixtureQuantile([others], [1], p);
  // Start at the most likely number k of requests that an arrival finds at the server. At that k, consecutive
  // weights are equal, which means that others − k = think.
  const top = Math.max(0, Math.min(others, Math.ceil(others - think)));
  const weights = new Map([[top, 1]]);
  for (let k = top, weight = 1; k < others && weight > NEGLIGIBLE; k++) {
    weight *= (others - k) / think;
    weights.set(k + 1, weight);
  }
  for (let k = top, weight = 1; k > 0 && weight > NEGLIGIBLE; k--) {
    weight *= think / (others - k + 1);
    weights.set(k - 1, weight);
  }
  const stride = Math.ceil(weights.size / MAX_TERMS);
  const found = [...weights.keys()].sort((a, b) => a - b).filter((_, i) => i % stride === 0);
  return erlangMixtureQuantile(
    found,
    found.map((k) => weights.get(k) ?? 0),
    p,
  );
}

/**
 * Returns the p-quantile of the sum of k + 1 exponential service times, where k is drawn from `found` with
 * the given weights.
 */
function erlangMixtureQuantile(found: readonly number[], weights: readonly number[], p: number): number {
  const total = weights.reduce((a, b) => a + b, 0);
  const survival = (t: number): number =>
    t === 0
      ? 1
      : found.reduce((sum, k, i) => sum + (weights[i] / total) * (1 - incompleteGammaP(k + 1, t)), 0);
  return survivalQuantile(survival, p, 1 + found[0]);
}

/**
 * Returns the p-quantile of the response time under join-idle-queue. The assumptions are the same as for the
 * mean response time in the `joinIdleQueue` model.
 *
 * A fraction a (`informed`) of requests goes to idle servers. The rest go to a random server, which is busy
 * with probability ρ and then has a geometric queue length with ratio ρ(1 − a).
 */
export function idleQueueQuantile(rho: number, informed: number, p: number): number {
  return sharedQueueQuantile((1 - informed) * rho, 1 - rho * (1 - informed), p);
}
