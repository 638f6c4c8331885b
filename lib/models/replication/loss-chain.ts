/**
 * The birth-death chain of a replica group. In state i, i of the n copies are missing. Data is lost when
 * fewer than k remain.
 *
 * See Trivedi, "Probability and Statistics with Reliability, Queuing, and Computer Science Applications" (2nd
 * ed. 2002), §8.2 and §8.5. The calculations avoid cancellation, so probabilities as small as 1e-15 keep
 * their precision.
 */
import { DomainError } from "../../core/errors.ts";

/** The transition rates of a replica group, per second. */
export interface LossChain {
  /** Rate from i missing copies to i + 1, for i from 0 to n − k. The last transition is data loss. */
  readonly failures: readonly number[];
  /** Rate from i missing copies to i − 1, for the same range of i. The first entry is 0. */
  readonly repairs: readonly number[];
}

/**
 * Builds the chain for n copies, of which k are needed.
 *
 * @param crews maximum number of concurrent repairs; 0 means unlimited
 */
export function lossChain(n: number, k: number, mttf: number, mttr: number, crews: number): LossChain {
  const missing = Array.from({ length: n - k + 1 }, (_, i) => i);
  return {
    failures: missing.map((i) => (n - i) / mttf),
    repairs: missing.map((i) => (crews > 0 ? Math.min(i, crews) : i) / mttr),
  };
}

/**
 * Returns the mean time to data loss from a healthy group, by summing the first-passage times between states.
 */
export function meanTimeToLoss({ failures, repairs }: LossChain): number {
  let step = 0;
  let sum = 0;
  for (const [i, rate] of failures.entries()) {
    step = (1 + repairs[i] * step) / rate;
    sum += step;
  }
  if (sum === Number.POSITIVE_INFINITY)
    throw new DomainError(
      "timeToDataLoss: the mean time to data loss is too large to represent as a floating-point number",
    );
  return sum;
}

/**
 * Returns the textbook MTTDL: the product of repair rates divided by the product of failure rates. It assumes
 * that repair is much faster than failure in every state.
 */
export function productTimeToLoss({ failures, repairs }: LossChain): number {
  return failures.reduce((time, rate, i) => (i === 0 ? 1 / rate : (time * repairs[i]) / rate), 0);
}

type Matrix = readonly Float64Array[];

/**
 * Multiplies two stochastic matrices. Renormalizes the rows so that repeated squaring does not amplify
 * rounding errors.
 */
function times(a: Matrix, b: Matrix): Float64Array[] {
  return a.map((row) => {
    const out = new Float64Array(row.length);
    for (const [k, factor] of row.entries())
      if (factor > 0) for (let j = 0; j < out.length; j++) out[j] += factor * b[k][j];
    const sum = out.reduce((total, one) => total + one, 0);
    return out.map((one) => one / sum);
  });
}

/**
 * Returns the probability that a healthy group loses data within `time`. Computes the transition matrix of a
 * short interval by uniformization (Jensen 1953), then squares it repeatedly.
 */
export function lossWithin({ failures, repairs }: LossChain, time: number): number {
  if (time === 0) return 0;
  const states = failures.length + 1;
  const fastest = Math.max(...failures.map((rate, i) => rate + repairs[i]));
  const squarings = Math.max(0, Math.ceil(Math.log2(fastest * time)));
  const jumps = (fastest * time) / 2 ** squarings;
  const jump = Array.from({ length: states }, (_, i) => {
    const row = new Float64Array(states);
    if (i === states - 1) row[i] = 1;
    else {
      row[i + 1] = failures[i] / fastest;
      if (i > 0) row[i - 1] = repairs[i] / fastest;
      row[i] = Math.max(0, (fastest - failures[i] - repairs[i]) / fastest);
    }
    return row;
  });
  // Sum the uniformization series, whose i-th term covers paths with i transitions. The shortest path to data
  // loss passes through every earlier state. Paths that are over 20 transitions longer than that contribute
  // less than machine precision.
  let term: Float64Array[] = Array.from({ length: states }, (_, i) =>
    new Float64Array(states).fill(1, i, i + 1),
  );
  let whole: Float64Array[] = term.map((row) => row.map((one) => one * Math.exp(-jumps)));
  let weight = Math.exp(-jumps);
  for (let j = 1; j <= states + 20; j++) {
    term = times(term, jump);
    weight *= jumps / j;
    whole = whole.map((row, i) => row.map((one, to) => one + weight * term[i][to]));
  }
  for (let i = 0; i < squarings; i++) whole = times(whole, whole);
  return Math.min(1, whole[0][states - 1]);
}
