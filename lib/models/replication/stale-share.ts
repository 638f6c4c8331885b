/**
 * The fraction of stale reads in a quorum store, for any write rate, including overlapping writes.
 *
 * Writes are Poisson at rate λ, and the one that started last is the newest. Consider the R replicas that
 * reply first to a read, and let r_i be the time at which the request reaches replica i. A write that started
 * s before the read is:
 *
 * - *seen* if it reached one of these replicas by r_i, or
 * - *missed* if it did not, but had completed because W of the other N − R replicas had acknowledged it by s.
 *
 * Let H(s) = Π P(W_i > s + r_i) and G(s) = P(W of N − R acknowledge by s). Seen and missed writes are thinned
 * Poisson processes, at rates λ(1 − H) and λGH. The read is stale if the newest write of either kind is a
 * missed one:
 *
 *   P = E ∫ λGH · exp(−λ ∫_{−max r}^{s} (1 − H(1 − G)) du) ds, over s > 0 and the arrival times r.
 *
 * Writes that start after the read (s < 0) can also be seen. For rare writes, this reduces to λ∫GH, as in
 * Bailis et al. (2012, §4.1).
 */
import type { Distribution } from "../../core/distributions.ts";
import { integratePieces } from "../consensus/quorums/gauss-legendre.ts";
import type { FirstReplies } from "./first-replies.ts";

/** Number of quasi-random reads to average over. */
const READS = 512;
/**
 * Number of quadrature points in each interval between the arrivals of a read request at successive replicas.
 */
const NODES = 8;
/**
 * Each point of the integration grid is `RATIO` times the previous one. To cover heavy tails, the grid
 * extends to `TAIL` times the highest delay quantile.
 */
const RATIO = 1.1;
const TAIL = 1e4;
/** Integration stops once the remaining probability is below e^−40. */
const CUTOFF_EXPONENT = 40;

/** The timing of a store's reads and writes. */
export interface ReadsAndWrites {
  /** Time for a write to reach a replica. */
  readonly send: Distribution;
  /**
   * Times since the start of a write, in ascending order. They cover the range in which the probability that
   * the write has completed is changing.
   */
  readonly moments: readonly number[];
  /**
   * Returns the probability that a write has completed by `time` using only acknowledgments from replicas
   * other than the R that serve the read.
   */
  hadEnded(time: number): number;
  readonly reads: FirstReplies;
}

/**
 * Returns a low-discrepancy sequence in the unit cube (Roberts, 2018): multiples, modulo 1, of the inverse
 * powers of the root of x^(d + 1) = x + 1.
 */
function quasiRandomPoints(dimensions: number, count: number): readonly (readonly number[])[] {
  let root = 2;
  for (let i = 0; i < 60; i++) root = (1 + root) ** (1 / (dimensions + 1));
  const steps = Array.from({ length: dimensions }, (_, i) => root ** -(i + 1));
  if (dimensions === 1) steps[0] = 1 / count;
  return Array.from({ length: count }, (_, i) => steps.map((step) => (0.5 + i * step) % 1));
}

/**
 * Returns the grid for integrating over s, where s is how long before the read a write started. The grid
 * points are derived from the delay distributions. At higher write rates, the grid starts closer to 0.
 */
function cutsOf({ send, moments }: ReadsAndWrites, rate: number): readonly number[] {
  const last = Math.max(moments[moments.length - 1], send.mean);
  const cuts = [0, ...moments];
  const end = Math.min(TAIL * last, send.maximum);
  for (let at = 0.05 * Math.min(1 / rate, send.mean); at < end; at *= RATIO) cuts.push(at);
  return cuts.filter((cut) => cut >= 0 && cut <= end).sort((a, b) => a - b);
}

/**
 * Returns the fraction of reads that are stale.
 *
 * @param rate writes per second to the key
 */
export function staleShareOf(store: ReadsAndWrites, rate: number): number {
  const { send, reads } = store;
  const cuts = cutsOf(store, rate);
  const cells = cuts.slice(1).flatMap((to, i) => {
    const from = cuts[i];
    const middle = (cuts[i] + to) / 2;
    return to > from ? [{ middle, width: to - from, ended: store.hadEnded(middle) }] : [];
  });
  let share = 0;
  for (const point of quasiRandomPoints(reads.dimensions, READS)) {
    const arrivals = reads.requestArrivals(point);
    const missedBy = (s: number): number => {
      let all = 1;
      for (const arrival of arrivals) if (s + arrival > 0) all *= send.survival(s + arrival);
      return all;
    };
    const latest = Math.max(...arrivals);
    const breakpoints = arrivals.map((time) => -time);
    const since = latest === 0 ? 0 : integratePieces((s) => 1 - missedBy(s), -latest, 0, breakpoints, NODES);
    let before = rate * since;
    for (const { middle, width, ended } of cells) {
      if (before > CUTOFF_EXPONENT) break;
      const missed = missedBy(middle);
      if (missed === 0) break;
      // Probability that a write that started in this grid interval affects the outcome. Either the read sees
      // the write, or the write had completed and the read misses it.
      const counts = 1 - missed * (1 - ended);
      if (counts === 0) continue;
      const here = rate * counts * width;
      share += ((ended * missed) / counts) * Math.exp(-before) * -Math.expm1(-here);
      before += here;
    }
  }
  return share / READS;
}
