/**
 * The probability that a Raft term elects a leader when request latency varies, computed by quadrature.
 *
 * Ongaro (2014, ch. 9, "Split vote rate with variable latency") simulates the same rules. A server that has
 * not voted when its timer expires votes for itself and requests votes from all others. Each of them votes
 * for the first request it receives, and requests may be reordered. A candidate with a majority wins the
 * term.
 *
 * Given the times t_1 < … < t_k at which candidates start, the other servers are independent and identically
 * distributed. Each votes for candidate j if j's request arrives first and before its own timer expires. No
 * majority is possible once k > s − q + 1, so the probability of a win is a sum of integrals over at most s −
 * q + 1 candidates.
 */
import type { Distribution } from "../../../core/distributions.ts";
import { gaussLegendre, integratePieces, pieces } from "../quorums/gauss-legendre.ts";

/** The distribution of the time at which an election timer expires. Timers are i.i.d. across servers. */
export interface Timers {
  readonly low: number;
  readonly high: number;
  /** Times at which the density has kinks. */
  readonly knots: readonly number[];
  density(t: number): number;
  /** P(T > t). */
  survival(t: number): number;
}

/** Returns timers that all start at time 0 and expire uniformly over `range`. */
export function timersTogether(range: number): Timers {
  return {
    low: 0,
    high: range,
    knots: [],
    density: (t) => (t >= 0 && t <= range ? 1 / range : 0),
    survival: (t) => Math.min(1, Math.max(0, 1 - t / range)),
  };
}

/** A delay distribution is truncated where its tail probability falls to this value. */
const IGNORED_TAIL = 1e-9;
const reach = (delay: Distribution): number =>
  Number.isFinite(delay.maximum) ? delay.maximum : delay.quantile(1 - IGNORED_TAIL);

/**
 * The heartbeat delay distribution is truncated where its tail probability falls to this value. The value is
 * larger than `IGNORED_TAIL` because this tail may extend orders of magnitude beyond the election timeouts.
 */
const IGNORED_HEARTBEAT_TAIL = 1e-5;

/** Returns the time at which the heartbeat delay distribution is truncated. */
function lastHeartbeat(range: number, heartbeat: Distribution): number {
  const all = reach(heartbeat);
  return all <= 3 * range
    ? all
    : Math.min(all, Math.max(3 * range, heartbeat.quantile(1 - IGNORED_HEARTBEAT_TAIL)));
}

/**
 * Returns the function y ↦ E[max(y − H, 0)] for a random delay H. The expectation is approximated from 84
 * quantiles of H.
 */
function excessOver(delay: Distribution): (y: number) => number {
  const levels = pieces(0, 1, [0.01, 0.1, 0.5, 0.9, 0.99, 0.999]);
  const { nodes, weights } = gaussLegendre(12);
  const delays: number[] = [];
  // Prefix sums of the weights and of weight × delay.
  const mass = [0];
  const moment = [0];
  for (let i = 1; i < levels.length; i++) {
    const width = levels[i] - levels[i - 1];
    for (let k = 0; k < nodes.length; k++) {
      const value = delay.quantile(levels[i - 1] + width * nodes[k]);
      delays.push(value);
      mass.push(mass[mass.length - 1] + width * weights[k]);
      moment.push(moment[moment.length - 1] + width * weights[k] * value);
    }
  }
  return (y) => {
    let below = 0;
    let above = delays.length;
    while (below < above) {
      const middle = (below + above) >> 1;
      if (delays[middle] < y) below = middle + 1;
      else above = middle;
    }
    return y * mass[below] - moment[below];
  };
}

/**
 * Returns election timers that start when each server receives the last heartbeat. A timer expires at T = H +
 * U, where H is the heartbeat's delay and U is uniform over a range r. The density of T is (F(t) − F(t −
 * r))/r, where F is the CDF of H. The CDF of T follows from the same formula with E[(t − H)⁺] in place of
 * F(t).
 */
export function timersFromHeartbeat(range: number, heartbeat: Distribution): Timers {
  const first = heartbeat.minimum;
  const last = lastHeartbeat(range, heartbeat);
  if (last - first <= 1e-12 * range) {
    const same = timersTogether(range);
    const shift = heartbeat.mean;
    return {
      low: shift,
      high: shift + range,
      knots: [],
      density: (t) => same.density(t - shift),
      survival: (t) => same.survival(t - shift),
    };
  }
  const excess = excessOver(heartbeat);
  return {
    low: first,
    high: last + range,
    knots: [last, first + range],
    density: (t) => (heartbeat.cdf(t) - heartbeat.cdf(t - range)) / range,
    // `t` can be infinite if the request delay is unbounded. Check first, because ∞ − ∞ is NaN.
    survival: (t) =>
      t >= last + range ? 0 : Math.min(1, Math.max(0, 1 - (excess(t) - excess(t - range)) / range)),
  };
}

/** A probability too small to affect any result. */
const NEGLIGIBLE = 1e-20;

/** Returns a time by which the first of `several` timers has expired, except with negligible probability. */
export function firstTimeoutBound({ low, high, survival }: Timers, several: number): number {
  if (several === 1) return high;
  let before = low;
  let after = high;
  for (let i = 0; i < 50; i++) {
    const middle = (before + after) / 2;
    if (survival(middle) ** several > NEGLIGIBLE) before = middle;
    else after = middle;
  }
  return after;
}

/**
 * One election term: the number of live servers, the quorum size, their timers, and the RequestVote delay.
 */
export interface Term {
  readonly servers: number;
  readonly quorum: number;
  readonly timers: Timers;
  readonly request: Distribution;
}

/**
 * Number of quadrature nodes per integration interval. The row is chosen by the maximum number of candidates
 * in a term (3, 4, or 5), and the column by the number of candidates so far. Later candidates get fewer
 * nodes, because they affect the result less and cost more to integrate.
 */
const NODES = [
  { start: [12, 10, 8], vote: [12, 12, 8] },
  { start: [8, 6, 5, 4], vote: [8, 6, 5, 4] },
  { start: [6, 4, 4, 3, 2], vote: [6, 5, 4, 3, 3] },
] as const;
/**
 * Limit on the number of competing candidates, which is s − q + 1 for s live servers and a quorum of q. At
 * this limit, computing the split-vote probability takes about a second.
 */
export const MAX_CANDIDATES = 5;

/** The outcome probabilities of one term, as a function of the time of its first timeout. */
export class TermDistribution {
  private readonly term: Term;
  /** Largest number of candidates with which a majority is still possible. */
  private readonly maxCandidates: number;
  private readonly times: number[] = [];
  /** Bounds of the request delay, where its survival function has kinks. */
  private readonly kinks: readonly number[];
  private readonly reach: number;
  private readonly middle: number;
  /** Extra integration breakpoints for an unbounded delay, whose quantile function is steep at both ends. */
  private readonly levels: readonly number[];
  private readonly nodes: { readonly start: readonly number[]; readonly vote: readonly number[] };

  constructor(term: Term) {
    this.term = term;
    this.maxCandidates = term.servers - term.quorum + 1;
    this.nodes = NODES[Math.max(0, this.maxCandidates - NODES[0].start.length)];
    const { minimum, maximum } = term.request;
    this.reach = reach(term.request);
    this.middle = term.request.quantile(0.9);
    this.levels = Number.isFinite(maximum) ? [] : [0.05, 0.5, 0.95].map(Math.cbrt);
    this.kinks = Number.isFinite(maximum) ? [minimum, maximum] : [minimum];
  }

  /** Returns the density of the first timeout at `t`. */
  firstDensity(t: number): number {
    const { servers, timers } = this.term;
    return servers * timers.density(t) * timers.survival(t) ** (servers - 1);
  }

  /** Returns the joint density that the first timeout is at `t` and that the term elects a leader. */
  winDensity(t: number): number {
    const { servers, timers } = this.term;
    this.times[0] = t;
    return servers * timers.density(t) * this.winProbability(1);
  }

  /**
   * Returns the probability of a split vote. The result is computed from the ratio of two integrals that use
   * the same quadrature points, so that the errors caused by a steep density cancel.
   */
  split(): number {
    const { low, knots } = this.term.timers;
    const high = firstTimeoutBound(this.term.timers, this.term.servers);
    const late = [...this.kinks, this.reach].flatMap((delay) => [high - delay, high - 2 * delay]);
    const over = (density: (t: number) => number): number =>
      integratePieces(density, low, high, [...knots, ...late], this.nodes.start[0]);
    const share = over((t) => this.winDensity(t)) / over((t) => this.firstDensity(t));
    return Math.min(1, Math.max(0, 1 - share));
  }

  /**
   * Returns the probability that the term elects a leader, given the k candidates so far. It includes the
   * cases in which more servers become candidates later.
   */
  private winProbability(k: number): number {
    let sum = this.elected(k);
    if (k === this.maxCandidates) return sum;
    const { servers, timers, request } = this.term;
    const { times } = this;
    const end = Math.min(timers.high, times[0] + this.reach);
    const cuts = [...timers.knots, times[0] + this.middle];
    for (let j = 0; j < k; j++) for (const kink of this.kinks) cuts.push(times[j] + kink);
    const next = (t: number): number => {
      let weight = (servers - k) * timers.density(t);
      for (let j = 0; j < k; j++) weight *= request.survival(t - times[j]);
      if (weight <= 0) return 0;
      times[k] = t;
      return weight * this.winProbability(k + 1);
    };
    sum += integratePieces(next, times[k - 1], end, cuts, this.nodes.start[k]);
    return sum;
  }

  /**
   * Returns the probability that one of k candidates wins and no other server becomes a candidate. That is,
   * the other s − k servers all vote, and at least q − 1 of them vote for the same candidate.
   */
  private elected(k: number): number {
    const { servers, quorum } = this.term;
    const voters = servers - k;
    let all = 0;
    const shares: number[] = [];
    for (let j = 0; j < k; j++) {
      shares[j] = this.voteFor(j, k);
      all += shares[j];
    }
    let sum = 0;
    for (const share of shares) {
      let ways = 1;
      // `ways` is the binomial coefficient C(voters, votes), updated as `votes` counts down.
      for (let votes = voters; votes >= quorum - 1; votes--) {
        sum += ways * share ** votes * Math.max(0, all - share) ** (voters - votes);
        ways *= votes / (voters - votes + 1);
      }
    }
    return sum;
  }

  /**
   * Returns the probability that candidate j's request reaches a server before the other k − 1 requests and
   * before the server's timer expires.
   *
   * Integrates over the delay's quantiles, substituting u = 1 − w³. Quantiles grow without bound as u
   * approaches 1, and the factor 3w² keeps the integrand smooth there.
   */
  private voteFor(j: number, k: number): number {
    const { timers, request } = this.term;
    const { times } = this;
    const root = (after: number): number => Math.cbrt(request.survival(after));
    const cuts = [...this.levels];
    for (const knot of timers.knots) cuts.push(root(knot - times[j]));
    for (let i = 0; i < k; i++)
      for (const kink of this.kinks) if (i !== j) cuts.push(root(times[i] + kink - times[j]));
    const vote = (w: number): number => {
      const at = times[j] + request.quantile(1 - w * w * w);
      let chance = 3 * w * w * timers.survival(at);
      for (let i = 0; i < k && chance > 0; i++) if (i !== j) chance *= request.survival(at - times[i]);
      return chance;
    };
    return integratePieces(vote, root(timers.high - times[j]), 1, cuts, this.nodes.vote[k - 1]);
  }
}
