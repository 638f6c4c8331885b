/** The effect of message ordering on link delay: head-of-line blocking, and overtaking by later messages. */
import type { Atoms } from "./atoms.ts";

/**
 * One kind of message on a link. It has a rate, in messages per second, and a probability that a message is
 * the first of its burst.
 */
export interface BurstStream {
  readonly rate: number;
  readonly alone: number;
}

/**
 * Returns the delay on an in-order link when messages enter in bursts that arrive as Poisson processes.
 *
 * A message cannot be delivered before those ahead of it. Its delay is at most x if its own delay and those
 * ahead of it in its burst are at most x, and every message sent a seconds earlier took at most x + a. For
 * geometric burst sizes with mean 1/p and burst rates λp, that has probability
 *
 *   pF/(1 − (1 − p)F) · exp(−Σ λp·∫_x^∞ (1 − F)/(1 − (1 − p)F)).
 *
 * This is exact for Poisson send times, where p = 1.
 *
 * @param kinds all traffic on the link
 * @param alone p for this message
 */
export function inOrderAmong(delay: Atoms, kinds: readonly BurstStream[], alone: number): Atoms {
  const { values, weights } = delay;
  const count = values.length;
  if (count === 1 || kinds.every(({ rate }) => rate === 0)) return delay;
  const kept = new Float64Array(count).fill(1);
  const late = (above: number, p: number): number => above / (1 - (1 - p) * (1 - above));
  let above = weights[count - 1];
  // The exponent in the formula above. For each kind of message, it adds the burst rate times the integral
  // from the current delay x to infinity.
  let excess = 0;
  // Evaluate the formula at each delay x that lies midway between two atoms, from largest to smallest. Keep
  // track of P(D > x) and of the integral from x to infinity.
  for (let i = count - 2; i >= 0; i--) {
    const half = (values[i + 1] - values[i]) / 2;
    let flow = 0;
    for (const kind of kinds) flow += kind.rate * kind.alone * late(above, kind.alone);
    kept[i] = Math.max(0, 1 - late(above, alone)) * Math.exp(-(excess + flow * half));
    excess += flow * 2 * half;
    above += weights[i];
  }
  const result = new Float64Array(count);
  for (let i = 0; i < count; i++) result[i] = kept[i] - (i === 0 ? 0 : kept[i - 1]);
  return { ...delay, weights: result };
}

/** Returns the delay on an in-order link that carries only one kind of message. See `inOrderAmong`. */
export const inOrder = (delay: Atoms, rate: number, alone = 1): Atoms =>
  inOrderAmong(delay, [{ rate, alone }], alone);

/**
 * Returns the time until a message or any later one arrives, on a link that reorders messages. This applies
 * when a later message subsumes earlier ones, as cumulative acks do.
 *
 * Nothing has arrived by x if the message's own delay exceeds x and no message sent a seconds later took less
 * than x − a. With Poisson send times, that has probability (1 − F(x)) · exp(−λ·∫_0^x F).
 */
export function overtaken(delay: Atoms, rate: number): Atoms {
  const { values, weights } = delay;
  const count = values.length;
  if (count === 1 || rate === 0) return delay;
  const result = new Float64Array(count);
  let below = 0;
  let area = 0;
  let left = 1;
  for (let i = 0; i < count; i++) {
    below += weights[i];
    // Evaluate the probability at the delay midway between this atom and the next.
    const half = i < count - 1 ? (values[i + 1] - values[i]) / 2 : 0;
    area += below * half;
    const now = i === count - 1 ? 0 : Math.max(0, 1 - below) * Math.exp(-rate * area);
    result[i] = left - now;
    left = now;
    area += below * half;
  }
  return { ...delay, weights: result };
}

/** Returns the probability that a message on an in-order link is not blocked, for Poisson send times. */
export function notHeldBack({ values, weights }: Atoms, rate: number): number {
  let sum = 0;
  let above = 0;
  let excess = 0;
  for (let i = values.length - 1; i >= 0; i--) {
    sum += weights[i] * Math.exp(-rate * excess);
    above += weights[i];
    if (i > 0) excess += above * (values[i] - values[i - 1]);
  }
  return Math.min(1, sum);
}
