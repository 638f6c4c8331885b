/**
 * Corrects a quorum's time for the spread of the waits at its voters' own links.
 *
 * If every node also sends the requests of its own clients, these waits are independent. A majority then avoids the
 * longest ones, and a wait for all voters meets the longest. The mean wait shows neither effect.
 */

/** A vote that arrives at `time` on average, of which `wait` is spent at a link with the utilization `busy`. */
export interface QueuedVote {
  readonly time: number;
  readonly wait: number;
  readonly busy: number;
}

const STEPS = 48;
/** The integral ends after this many mean waits of a message that finds the link busy. */
const TAIL = 8;
/** Fraction of a quorum's time below which a wait is not worth the integral. */
const NEGLIGIBLE = 1e-3;

/** Returns the probability that fewer than `needed` of some independent events occur. */
function fewerThan(needed: number, probabilities: readonly number[]): number {
  const counts = new Array<number>(needed).fill(0);
  counts[0] = 1;
  for (const p of probabilities)
    for (let k = needed - 1; k >= 0; k--) counts[k] = counts[k] * (1 - p) + (k > 0 ? counts[k - 1] * p : 0);
  return counts.reduce((sum, p) => sum + p, 0);
}

/** Returns how much later the deciding vote arrives if each wait is 0 or exponential instead of its mean. */
export function spreadOfWaits(votes: readonly QueuedVote[], needed: number): number {
  const kth = (of: (vote: QueuedVote) => number): number => votes.map(of).sort((a, b) => a - b)[needed - 1];
  const byMeans = kth(({ time }) => time);
  if (votes.every(({ wait }) => wait <= NEGLIGIBLE * byMeans)) return 0;
  const from = kth(({ time, wait }) => time - wait);
  const span = kth(({ time, wait, busy }) => time - wait + (wait > 0 ? (TAIL * wait) / busy : 0)) - from;
  let mean = from;
  // The steps grow linearly, because most of the probability lies near the start.
  for (let i = 0.5; i < STEPS; i++) {
    const at = from + span * (i / STEPS) ** 2;
    const arrived = votes.map(({ time, wait, busy }) => {
      const spare = at - (time - wait);
      return spare < 0 ? 0 : wait > 0 ? 1 - busy * Math.exp((-spare * busy) / wait) : 1;
    });
    mean += ((2 * span * i) / STEPS ** 2) * fewerThan(needed, arrived);
  }
  return mean - byMeans;
}
