/**
 * The waiting-time distribution of the M/D/1 queue, computed from sums of positive terms. Times are in
 * service times.
 *
 * Erlang's original series alternates in sign and loses all precision beyond a few service times. This uses
 * Franx's form instead. Let k = ⌊x⌋ + 1, and let N be Poisson with mean u = ρ(k − x). Then P(W > x) is the
 * probability that more than k − 1 − N requests are waiting, which is 1 for N ≥ k.
 *
 * The far tail uses the leading exponential term, (1 − ρ)/(ζ − (1 − ρ))·e^{−ζx}, where ρ(e^ζ − 1) = ζ. Beyond
 * `TAIL_START`, the other poles of the transform contribute a relative error below 1e-10, as long as the
 * probability exceeds 1e-16.
 *
 * Source: Franx, "A simple solution for the M/D/c waiting time distribution", Operations Research Letters 29
 * (2001).
 */

import { bisect } from "./bisect.ts";

/** Wait, in service times, beyond which only the leading exponential term is used. */
const TAIL_START = 20;
/** Queue-length probabilities are computed up to this length and extrapolated geometrically beyond it. */
const MAX_LENGTH = 60;

/** Returns P(N > k) for a Poisson variable N with a mean of at most 1, by summing the tail directly. */
function poissonTail(mean: number, k: number): number {
  let term = Math.exp(-mean);
  for (let i = 1; i <= k + 1; i++) term *= mean / i;
  let sum = 0;
  for (let i = k + 2; term > 0 && sum + term !== sum; i++) {
    sum += term;
    term *= mean / i;
  }
  return sum;
}

/**
 * Returns the distribution of the number of requests that a departing request leaves behind, from 0 to
 * `MAX_LENGTH`. It is computed from the level-crossing equations.
 */
function lengthAtDeparture(rho: number): Float64Array {
  const more = new Float64Array(MAX_LENGTH + 1);
  for (let k = 0; k <= MAX_LENGTH; k++) more[k] = poissonTail(rho, k);
  const left = new Float64Array(MAX_LENGTH + 1);
  left[0] = 1 - rho;
  const downward = Math.exp(rho);
  for (let j = 0; j < MAX_LENGTH; j++) {
    let flow = left[0] * more[j];
    for (let i = 1; i <= j; i++) flow += left[i] * more[j - i + 1];
    left[j + 1] = flow * downward;
  }
  return left;
}

/**
 * Returns P(more than k requests are waiting) for k = 0, 1, …. The probabilities are summed from the longest
 * queue down. Beyond `MAX_LENGTH`, they are taken to fall geometrically, with ratio e^(−decay).
 */
function queueLengthTail(rho: number, decay: number): Float64Array {
  const left = lengthAtDeparture(rho);
  const beyond = new Float64Array(TAIL_START + 1);
  let sum = left[MAX_LENGTH] / Math.expm1(decay);
  for (let i = MAX_LENGTH; i >= 2; i--) {
    sum += left[i];
    if (i - 2 <= TAIL_START) beyond[i - 2] = sum;
  }
  return beyond;
}

/** Returns e^z − 1 − z. Uses the Taylor series for small z to avoid cancellation. */
function excess(z: number): number {
  if (z > 0.5) return Math.expm1(z) - z;
  let term = (z * z) / 2;
  let sum = term;
  for (let n = 3; sum + term !== sum; n++) {
    term *= z / n;
    sum += term;
  }
  return sum;
}

/**
 * Returns the root ζ > 0 of ρ(e^ζ − 1) = ζ. Newton's method starts above the root, because the difference
 * between the two sides is convex and increasing there.
 */
export function decayRate(rho: number): number {
  const idle = 1 - rho;
  let z = 2 * idle + 2 * Math.log(1 / rho);
  while (rho * excess(z) < idle * z) z *= 2;
  for (let i = 0; i < 100; i++) {
    const step = (rho * excess(z) - idle * z) / (rho * Math.expm1(z) - idle);
    z -= step;
    if (Math.abs(step) <= 1e-15 * z) break;
  }
  return z;
}

/** Returns the survival function x ↦ P(W > x) at utilization `rho`, with x in service times. */
export function md1Survival(rho: number): (x: number) => number {
  const decay = decayRate(rho);
  const beyond = queueLengthTail(rho, decay);
  const scale = (1 - rho) / (decay - (1 - rho));
  return (x) => {
    if (x < 0) return 1;
    if (x >= TAIL_START) return scale * Math.exp(-decay * x);
    const k = Math.floor(x) + 1;
    const mean = rho * (k - x);
    let probability = Math.exp(-mean);
    let above = poissonTail(mean, k - 1);
    for (let j = 0; j < k; j++) {
      above += probability * beyond[k - 1 - j];
      probability *= mean / (j + 1);
    }
    return above;
  };
}

/** Returns the p-quantile of the wait, in service times. It is 0 for p ≤ 1 − ρ. */
export function md1WaitQuantile(rho: number, p: number): number {
  if (p <= 1 - rho) return 0;
  const survival = md1Survival(rho);
  const above = 1 - p;
  let low = 0;
  let high = TAIL_START;
  while (survival(high) > above) {
    low = high;
    high *= 2;
  }
  return bisect(low, high, (time) => survival(time) > above, { steps: 200, relative: 1e-15 }).middle;
}
