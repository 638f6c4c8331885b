/** The root finder, outputs, and equations shared by GI/M/1 and its special cases. */
import { QUANTILE_OUTPUTS, QUEUE_OUTPUTS } from "./queue-symbols.ts";

/**
 * Returns τ = 1 − σ, the probability that an arrival finds the server idle. It is the positive root of 1 −
 * A*(μτ) = τ, where A* is the Laplace transform of the interarrival time. `complement` computes 1 − A*(s).
 *
 * The left side is concave, so it exceeds τ if and only if τ is below the root. The search halves τ until the
 * root is bracketed, which keeps a small root accurate. At ρ = 1 − ε, the relative error is about the machine
 * precision divided by ε.
 */
export function idleRoot(complement: (s: number) => number, serviceTime: number): number {
  const above = (tau: number): boolean => complement(tau / serviceTime) > tau;
  let high = 1;
  let low = 0.5;
  while (!above(low) && low > 1e-300) {
    high = low;
    low /= 2;
  }
  for (;;) {
    const middle = low + (high - low) / 2;
    if (middle <= low || middle >= high) return low;
    if (above(middle)) low = middle;
    else high = middle;
  }
}

export const RENEWAL_ASSUMES = [
  "service times are exponential and independent",
  "there is one server with an unbounded first-come, first-served queue",
  "the system is in steady state",
] as const;

export const RENEWAL_CITES = ["Kleinrock 1975, §6.2–6.4", "Gross et al. 2008, §5.3"] as const;

export const RENEWAL_OUTPUTS = {
  utilisation: { tex: "\\rho", dimension: "one", meaning: "fraction of time that the server is busy" },
  waitProbability: { tex: "\\sigma", dimension: "one", meaning: "probability that a request has to wait" },
  ...QUEUE_OUTPUTS,
  ...QUANTILE_OUTPUTS,
} as const;

export const RENEWAL_BETWEEN = {
  idle: {
    tex: "\\tau",
    dimension: "one",
    meaning: "probability that an arrival finds the server idle, 1 − σ",
  },
} as const;

export const RENEWAL_EQUATIONS = [
  "waitingTime = waitProbability / idle * serviceTime",
  "responseTime = serviceTime / idle",
  "inQueue = arrivalRate * waitingTime",
  "inSystem = arrivalRate * responseTime",
  "responseTimeQuantile = -log1p(-probability) * responseTime",
  "waitingTimeQuantile = max(0, log(waitProbability) - log1p(-probability)) * responseTime",
] as const;
