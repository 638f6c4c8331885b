/**
 * Read staleness in a quorum store, computed by quadrature where Bailis et al. used Monte Carlo simulation.
 *
 * This is the WARS model from Bailis et al., "Probabilistically Bounded Staleness for Practical Partial
 * Quorums", PVLDB 5(8), 2012, §4.1. A write takes W to reach a replica, and its acknowledgment takes A. A
 * read request takes R, and its reply takes S. A read that starts t after the write completes is stale if the
 * request arrived before the write at each of the first r replicas to reply.
 *
 * Suppose that the write completed at time c. The w replicas that had acknowledged by then have it. The other
 * n − w are i.i.d., and each is stale with probability P(W > c + t + R) / P(W + A > c). The result is a
 * double integral, over c and over the time of the r-th read reply.
 */

import type { Distribution } from "../../core/distributions.ts";
import { bisect } from "../../core/math/bisect.ts";
import { binomial } from "../binomial.ts";
import { FirstReplies } from "./first-replies.ts";
import { staleShareOf } from "./stale-share.ts";

/**
 * Resolution for discretizing a distribution. The lower half of the probability mass gets `LOWER` points. The
 * next quarter, the next eighth, and so on get `UPPER` points each, for `HALVES` such ranges. The upper tail
 * needs this detail because slow messages cause most stale reads.
 */
const LOWER = 60;
const UPPER = 10;
const HALVES = 16;
/** Number of times at which the probability that a write has completed is evaluated. */
const MOMENTS = 160;
/** Number of quantiles of the write's completion time to average over. */
const ENDS = 160;

/** A discrete distribution. Weights are unequal so that rare, large values are represented. */
interface Atoms {
  readonly values: Float64Array;
  readonly weights: Float64Array;
}

function atomsOf(law: Distribution): Atoms {
  if (law.minimum === law.maximum)
    return { values: Float64Array.of(law.minimum), weights: Float64Array.of(1) };
  const values: number[] = [];
  const weights: number[] = [];
  const take = (from: number, to: number, count: number): void => {
    for (let i = 0; i < count; i++) {
      values.push(law.quantile(from + ((i + 0.5) * (to - from)) / count));
      weights.push((to - from) / count);
    }
  };
  take(0, 0.5, LOWER);
  for (let half = 1; half < HALVES; half++) take(1 - 0.5 ** half, 1 - 0.5 ** (half + 1), UPPER);
  take(1 - 0.5 ** HALVES, 1, UPPER);
  return { values: Float64Array.from(values), weights: Float64Array.from(weights) };
}

/**
 * The distribution of the sum of two independent delays, with the sums in ascending order. For each sum, the
 * value of the first delay is also recorded.
 */
interface Sums extends Atoms {
  /** For each sum, the index into `firsts` of its first delay. */
  readonly first: Uint16Array;
  readonly firsts: Float64Array;
  /** For each value x, P(sum > x) + P(sum = x)/2. */
  readonly above: Float64Array;
}

function sumOf(one: Atoms, other: Atoms): Sums {
  const size = one.values.length * other.values.length;
  const all = Array.from({ length: size }, (_, at) => {
    const i = Math.floor(at / other.values.length);
    const j = at % other.values.length;
    return { value: one.values[i] + other.values[j], weight: one.weights[i] * other.weights[j], first: i };
  }).sort((a, b) => a.value - b.value);
  const above = new Float64Array(size);
  let left = 0;
  for (let at = size - 1; at >= 0; at--) {
    above[at] = left + all[at].weight / 2;
    left += all[at].weight;
  }
  return {
    values: Float64Array.from(all, ({ value }) => value),
    weights: Float64Array.from(all, ({ weight }) => weight),
    first: Uint16Array.from(all, ({ first }) => first),
    firsts: one.values,
    above,
  };
}

/** Returns the probability that at least k of n independent events occur, each with probability p. */
function atLeast(k: number, n: number, p: number): number {
  let sum = 0;
  for (let i = k; i <= n; i++) sum += binomial(n, i) * p ** i * (1 - p) ** (n - i);
  return sum;
}

/** The four message delays between a coordinator and a replica: W, A, R, and S in the WARS model. */
export interface MessageDelays {
  readonly send: Distribution;
  readonly acknowledge: Distribution;
  readonly ask: Distribution;
  readonly answer: Distribution;
}

/** Latency and staleness of a store with n replicas, where a read waits for r replies and a write for w. */
export class StalenessDistribution {
  private readonly n: number;
  private readonly r: number;
  private readonly w: number;
  private readonly send: Distribution;
  private readonly answer: Distribution;
  private readonly writes: Sums;
  private readonly reads: Sums;
  /** For each time of the r-th reply, the probability that the other n − r replies come later. */
  private readonly slower: Float64Array;
  /**
   * For each possible delay of the read request, the joint probability that the request to a given replica
   * has that delay and that this replica replies first.
   */
  private readonly single: Float64Array;
  /**
   * Equally likely times at which a write completes. With each time, `later` gives the probability that a
   * given replica's ack arrives after that time.
   */
  private readonly ends: readonly { readonly time: number; readonly later: number }[];

  constructor(n: number, r: number, w: number, { send, acknowledge, ask, answer }: MessageDelays) {
    this.n = n;
    this.r = r;
    this.w = w;
    this.send = send;
    this.answer = answer;
    this.writes = sumOf(atomsOf(send), atomsOf(acknowledge));
    this.reads = sumOf(atomsOf(ask), atomsOf(answer));
    this.ends = this.endsOf();
    const { weights, first, above, firsts } = this.reads;
    this.slower = above.map((chance) => chance ** (n - r));
    this.single = new Float64Array(firsts.length);
    for (let at = 0; at < weights.length; at++) this.single[first[at]] += weights[at] * this.slower[at];
  }

  private endsOf(): StalenessDistribution["ends"] {
    return Array.from({ length: ENDS }, (_, i) => {
      const at = this.quantileIndex(this.writes, this.w, (i + 0.5) / ENDS);
      return { time: this.writes.values[at], later: this.writes.above[at] };
    });
  }

  /** Returns the probability that a read is stale if it starts `after` seconds after the write completes. */
  stale(after: number): number {
    const { n, r, w, reads, send } = this;
    if (r + w > n) return 0;
    let chance = 0;
    for (const { time, later } of this.ends) {
      const missing = reads.firsts.map((requestDelay) =>
        Math.min(1, send.survival(time + after + requestDelay) / later),
      );
      chance += (r === 1 ? this.firstMissing(missing) : this.allMissing(missing)) / ENDS;
    }
    return Math.min(1, (n - w) * binomial(n - w - 1, r - 1) * chance);
  }

  /** Returns the probability that a given replica replies first and is stale. */
  private firstMissing(missing: Float64Array): number {
    return missing.reduce((sum, chance, i) => sum + chance * this.single[i], 0);
  }

  /**
   * Returns the joint probability of three events for a given set of r replicas: they are the first r to
   * reply, they are all stale, and a given member of the set replies last among them.
   */
  private allMissing(missing: Float64Array): number {
    const { r, slower } = this;
    const { weights, first } = this.reads;
    let behind = 0;
    let all = 0;
    for (let at = 0; at < weights.length; at++) {
      const one = weights[at] * missing[first[at]];
      const before = behind + one / 2;
      all += one * slower[at] * (r === 2 ? before : before ** (r - 1));
      behind += one;
    }
    return all;
  }

  /** Returns the time after a write at which a read is fresh with probability at least `p`. */
  visibleAfter(p: number): number {
    if (this.stale(0) <= 1 - p) return 0;
    let low = 0;
    let high = Math.max(this.send.mean, this.send.quantile(0.5)) || 1e-9;
    while (this.stale(high) > 1 - p) {
      low = high;
      high = 2 * high;
    }
    return bisect(low, high, (time) => this.stale(time) > 1 - p, { steps: 40, relative: 1e-6 }).high;
  }

  /** Returns the fraction of stale reads among reads at random times, given Poisson writes to the key. */
  staleShare(writeRate: number): number {
    const { n, r, w, writes, send } = this;
    if (writeRate === 0 || r + w > n) return 0;
    const step = Math.ceil(writes.values.length / MOMENTS);
    const moments = Array.from(writes.values).filter((_, at) => at % step === 0);
    const hadEnded = (time: number): number => atLeast(w, n - r, 1 - this.laterThan(time));
    const reads = new FirstReplies(this.reads, this.answer, n, r);
    return staleShareOf({ send, moments, hadEnded, reads }, writeRate);
  }

  /** Returns the probability that one replica's write acknowledgment arrives after `time`. */
  private laterThan(time: number): number {
    const { values, above } = this.writes;
    let low = 0;
    let high = values.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (values[middle] > time) high = middle;
      else low = middle + 1;
    }
    return low === 0 ? 1 : low === values.length ? 0 : above[low];
  }

  /** Returns the index of the p-quantile of the time until `needed` of the n replicas have replied. */
  private quantileIndex({ above }: Sums, needed: number, p: number): number {
    let low = 0;
    let high = above.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (atLeast(needed, this.n, 1 - above[middle]) < p) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private meanOf({ values, above }: Sums, needed: number): number {
    let mean = 0;
    let before = 0;
    for (let at = 0; at < values.length; at++) {
      const reached = at === values.length - 1 ? 1 : atLeast(needed, this.n, 1 - above[at]);
      mean += values[at] * (reached - before);
      before = reached;
    }
    return mean;
  }

  readLatency = (p: number): number => this.reads.values[this.quantileIndex(this.reads, this.r, p)];
  writeLatency = (p: number): number => this.writes.values[this.quantileIndex(this.writes, this.w, p)];
  meanRead = (): number => this.meanOf(this.reads, this.r);
  meanWrite = (): number => this.meanOf(this.writes, this.w);
}
