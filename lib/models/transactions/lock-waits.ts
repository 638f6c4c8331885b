/**
 * Mean lock wait under two-phase locking, accounting for lock holders that are themselves blocked.
 *
 * A request waits for the holder's remaining hold time, plus a full hold time for each request ahead in the
 * queue. A hold time includes the holder's own waits for later locks. Each such wait occurs with probability
 * p and is exponential, so the second moment of a wait is 2w²/p. This gives one equation between the mean
 * wait w and the rate λ' of other transactions:
 *
 *   λ'(w) = w k H / (q M A),   M = Σ m_i,   A = (Σ m_i² − w²k(k − 1)/2)/2 + w M
 *
 * Here m_i = 2H − S' + i (a + w) is the mean hold time of a lock that is followed by i more requests, a is
 * the time between requests, and q is the probability that two accesses conflict. A transaction takes k
 * locks. Excluding waits, H is the mean hold time and S' is the transaction's duration.
 */

/** The locking behavior of a transaction. All transactions are statistically identical. */
export interface Locking {
  /** Number of locks per transaction. */
  readonly size: number;
  /** Mean lock hold time and transaction duration, both excluding waits. */
  readonly hold: number;
  readonly duration: number;
  /** Probability that two accesses conflict: they use the same key, and at least one writes. */
  readonly conflict: number;
}

/**
 * Upper limit of the search for the mean wait, in transaction durations. A limit is needed because
 * single-lock transactions never thrash.
 */
const MAX_WAIT = 1e6;

/**
 * Returns two sums over a transaction's locks: the sum of their mean hold times, and the sum of the squares
 * of those times.
 */
function heldAt(wait: number, { size, hold, duration }: Locking): { held: number; squares: number } {
  const last = size > 1 ? 2 * hold - duration : hold;
  const between = (size > 1 ? (2 * (duration - hold)) / (size - 1) : 0) + wait;
  const pairs = (size * (size - 1)) / 2;
  return {
    held: size * last + between * pairs,
    squares: size * last ** 2 + 2 * last * between * pairs + (between ** 2 * pairs * (2 * size - 1)) / 3,
  };
}

/** Returns the rate of other transactions that causes the given mean wait per request. */
export function rateForWait(wait: number, locking: Locking): number {
  const { size, hold, conflict } = locking;
  const { held, squares } = heldAt(wait, locking);
  const spread = (wait ** 2 * size * (size - 1)) / 2;
  return (wait * size * hold) / (conflict * held * ((squares - spread) / 2 + wait * held));
}

/** Returns the number of closed-loop clients that causes the given mean wait per request. */
function clientsForWait(wait: number, think: number, locking: Locking): number {
  return 1 + rateForWait(wait, locking) * (locking.duration + locking.size * wait + think);
}

/** Returns the root of an increasing function in [0, high] by bisection, or 0 if f(0) ≥ 0. */
export function rootOf(f: (x: number) => number, high: number): number {
  if (f(0) >= 0) return 0;
  let low = 0;
  let up = high;
  for (let i = 0; i < 100; i++) {
    const middle = (low + up) / 2;
    if (f(middle) < 0) low = middle;
    else up = middle;
  }
  return up;
}

/**
 * Returns the wait, up to `MAX_WAIT` durations, that maximizes a unimodal function. Uses ternary search on a
 * log scale.
 */
function peakOf(f: (wait: number) => number, duration: number): number {
  let low = Math.log(1e-9 * duration);
  let high = Math.log(MAX_WAIT * duration);
  for (let i = 0; i < 100; i++) {
    const third = (high - low) / 3;
    if (f(Math.exp(low + third)) < f(Math.exp(high - third))) low += third;
    else high -= third;
  }
  return Math.exp((low + high) / 2);
}

/** Returns the mean wait at the highest arrival rate that has a steady state. */
export const waitAtMaxRate = (locking: Locking): number =>
  peakOf((wait) => rateForWait(wait, locking), locking.duration);

/** The solution for a fixed number of closed-loop clients. */
export interface ClosedLocking {
  /**
   * Mean wait per lock request. If there are so many clients that locking thrashes, this is the wait at the
   * onset of thrashing.
   */
  readonly wait: number;
  /** Number of clients that maximizes throughput, and that throughput. */
  readonly peakClients: number;
  readonly throughputMax: number;
}

/**
 * Maximum number of clients for mean value analysis, which adds clients one by one. If throughput peaks at
 * more clients than this, a continuous approximation is solved instead.
 */
const MAX_COUNTED = 100_000;

/**
 * Computes lock waits for a fixed number of clients by mean value analysis, which adds one client at a time.
 * Each new client is assumed to find the locks in the steady state that the other clients would reach on
 * their own.
 *
 * @param think client think time between transactions, in seconds
 */
export function closedLocking(clients: number, think: number, locking: Locking): ClosedLocking {
  const { size, duration, conflict } = locking;
  const rateAt = (count: number, wait: number): number => count / (duration + size * wait + think);
  const rateOf = (wait: number): number => rateAt(clientsForWait(wait, think, locking), wait);
  const peakWait = peakOf(rateOf, duration);
  const peakClients = clientsForWait(peakWait, think, locking);
  if (peakClients > MAX_COUNTED) {
    const wait = rootOf((one) => clientsForWait(one, think, locking) - clients, peakWait);
    return { wait, peakClients, throughputMax: rateOf(peakWait) };
  }
  const waits = [0];
  const rates = [0, rateAt(1, 0)];
  for (let count = 1, waitProbability = 0; rates[count] > rates[count - 1]; count++) {
    const wait = waits[count - 1];
    const { held, squares } = heldAt(wait, locking);
    const spread = waitProbability > 0 ? ((2 / waitProbability - 1) * wait ** 2 * size * (size - 1)) / 2 : 0;
    waitProbability = rates[count] * conflict * held;
    waits.push(rates[count] * conflict * ((squares + spread) / 2 + wait * held));
    rates.push(rateAt(count + 1, waits[count]));
  }
  // Throughput has just fallen for the first time. Locate the peak with a parabola through the last three
  // points.
  const last = rates.length - 1;
  const [before, most, after] = rates.slice(-3);
  const offset = (before - after) / (2 * (before - 2 * most + after));
  return {
    wait: waits[Math.min(clients, last - 1) - 1],
    peakClients: last - 1 + offset,
    throughputMax: most - ((before - after) * offset) / 4,
  };
}
