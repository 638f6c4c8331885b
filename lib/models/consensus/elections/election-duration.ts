/**
 * The distribution of a Raft election's duration, from the leader's crash until its successor has a majority.
 *
 * Ongaro (2014, ch. 9) gives the mean. Terms are independent, so the distribution satisfies a renewal
 * equation: either this term elects a leader, or the vote splits and the election starts over. The time of a
 * term's first timeout and the term's outcome are not independent, so they are modeled jointly. If the first
 * timeout is late, the other timeouts follow it more closely, and a split vote is more likely.
 *
 * The equation is solved on a time grid that preserves means. Two delays are added afterward, without a grid:
 * the time to collect votes, and the offset between the last heartbeat and the crash.
 */

import type { Distribution } from "../../../core/distributions.ts";
import { DomainError } from "../../../core/errors.ts";
import { bisect } from "../../../core/math/bisect.ts";
import { incompleteBeta } from "../../../core/math/special.ts";
import { gaussLegendre, pieces } from "../quorums/gauss-legendre.ts";
import { firstTimeoutBound, type Term, TermDistribution } from "./election-split.ts";

/** The parameters of an election. Times are in seconds. */
export interface Election {
  /**
   * The first term after the crash, in which the servers' election timers may start at different times. The
   * field `later` describes each subsequent term.
   */
  readonly first: Term;
  readonly later: Term;
  /**
   * Number of servers whose logs are up to date enough to win. An election can succeed only if one of these
   * servers is the candidate.
   */
  readonly eligible: number;
  readonly timeoutMin: number;
  readonly heartbeatInterval: number;
  /** Time from the first timeout of a failed term until all timers have restarted. */
  readonly restart: number;
  /** Delay of a vote, including the voter's disk write. */
  readonly vote: Distribution;
}

/** The distribution of an election's duration: its CDF, quantiles, and split-vote probabilities. */
export interface ElectionLaw {
  /** Probability of a split vote in the first term. `laterSplit` is the same for each later term. */
  readonly firstSplit: number;
  readonly laterSplit: number;
  cdf(time: number): number;
  quantile(p: number): number;
}

/** Probability masses on a grid. `masses[i]` is at time step · (offset + i). */
interface Lattice {
  readonly offset: number;
  readonly masses: Float64Array;
}

/**
 * Resolution of the time grid. The grid has `RANGE_POINTS` points between the minimum and maximum election
 * timeout, unless that would put more than `TERM_POINTS` points in one election term.
 */
const TERM_POINTS = 3000;
const RANGE_POINTS = 200;
/** The time grid is truncated where the probability of a longer election falls to this value. */
const OMITTED_TAIL = 1e-7;
/**
 * Limits on the number of multiplications and grid points. If an election has many failed terms or long ones,
 * the time grid is made coarser to stay within these limits.
 */
const MAX_PRODUCTS = 1e8;
const MAX_POINTS = 2e7;

/** Returns quadrature nodes and weights on (0, 1), denser toward both ends. */
export function levels(): { readonly at: number; readonly weight: number }[] {
  const ends = pieces(0, 1, [0.01, 0.1, 0.5, 0.9, 0.99]);
  const { nodes, weights } = gaussLegendre(6);
  return ends.slice(1).flatMap((end, i) =>
    Array.from(nodes, (node, k) => ({
      at: ends[i] + (end - ends[i]) * node,
      weight: (end - ends[i]) * weights[k],
    })),
  );
}

/**
 * Returns the distribution of the time to collect a quorum of votes. This is the (q − 1)-th fastest of s − 1
 * round trips, each a request followed by a vote.
 */
export function voteCollectionTimes(
  term: Term,
  vote: Distribution,
): { readonly time: number; readonly weight: number }[] {
  const { servers, quorum, request } = term;
  if (quorum <= 1) return [{ time: 0, weight: 1 }];
  if (request.variance === 0 && vote.variance === 0) return [{ time: request.mean + vote.mean, weight: 1 }];
  const out = levels().map(({ at, weight }) => ({ delay: request.quantile(at), weight }));
  const late = (t: number): number => {
    const one = out.reduce((sum, { delay, weight }) => sum + weight * vote.survival(t - delay), 0);
    return one >= 1 ? 1 : one <= 0 ? 0 : incompleteBeta(servers - quorum + 1, quorum - 1, one);
  };
  return levels().map(({ at, weight }) => {
    let high = 2 * (request.mean + vote.mean);
    while (late(high) > 1 - at) high *= 2;
    return { time: bisect(0, high, (time) => late(time) > 1 - at, { steps: 50 }).high, weight };
  });
}

/**
 * For each point on the time grid, returns two probabilities: that a term's first timeout occurs at that
 * point and the term elects a leader, and that the timeout occurs at that point and the term fails. All times
 * are shifted by `base`. The times of failed terms are also shifted by `restart`.
 */
function outcomes(
  term: Term,
  split: number,
  eligible: number,
  base: number,
  restart: number,
  step: number,
): { readonly won: Lattice; readonly lost: Lattice } {
  const { low } = term.timers;
  const high = firstTimeoutBound(term.timers, eligible);
  const law = new TermDistribution(term);
  const cells = Math.max(1, Math.ceil((high - low) / step));
  const knots = Math.min(48, cells);
  const wins = Array.from({ length: knots }, (_, i) => {
    const at = low + ((i + 0.5) / knots) * (high - low);
    const density = law.firstDensity(at);
    return density > 0 ? law.winDensity(at) / density : 0;
  });
  const won = new Float64Array(cells + 1);
  const lost = new Float64Array(cells + 1);
  const [winShift, loseShift] = [low + base + step / 2, low + base + step / 2 + restart].map((t) => t / step);
  let before = 1;
  const share = { won: new Float64Array(cells), lost: new Float64Array(cells) };
  for (let i = 0; i < cells; i++) {
    const after = i === cells - 1 ? 0 : term.timers.survival(low + (i + 1) * step) ** eligible;
    const place = Math.min(knots - 1, Math.max(0, ((i + 0.5) / cells) * knots - 0.5));
    const left = Math.floor(place);
    const rest = place - Math.floor(place);
    const win = (1 - rest) * wins[left] + rest * wins[Math.min(knots - 1, left + 1)];
    share.won[i] = (before - after) * win;
    share.lost[i] = (before - after) * (1 - win);
    before = after;
  }
  spread(share.won, won, 1 - split, winShift);
  spread(share.lost, lost, split, loseShift);
  return {
    won: { offset: Math.floor(winShift), masses: won },
    lost: { offset: Math.floor(loseShift), masses: lost },
  };
}

/**
 * Adds the probability masses in `from` to the time grid `to`, scaled to sum to `total`. Each mass is split
 * between two adjacent grid points so that the mean is preserved.
 */
function spread(from: Float64Array, to: Float64Array, total: number, shift: number): void {
  const sum = from.reduce((a, b) => a + b, 0);
  const part = shift - Math.floor(shift);
  for (let i = 0; i < from.length; i++) {
    const mass = sum > 0 ? (from[i] / sum) * total : total / from.length;
    to[i] += mass * (1 - part);
    to[i + 1] += mass * part;
  }
}

/** Adds the convolution of `starts` and `term` to `into`. Both arrays begin at time 0. */
function addConvolution(into: Float64Array, starts: Float64Array, term: Lattice): void {
  const { offset, masses } = term;
  for (let x = 0; x < starts.length; x++) {
    const start = starts[x];
    if (start === 0) continue;
    const end = Math.min(masses.length, into.length - x - offset);
    for (let j = 0; j < end; j++) into[x + offset + j] += start * masses[j];
  }
}

/**
 * Returns the number of consecutive failed terms that the time grid must cover. The first term is not
 * counted.
 */
const failedTermsToCover = ([, later]: readonly [number, number]): number =>
  later > 0 ? Math.max(0, Math.ceil(Math.log(OMITTED_TAIL) / Math.log(later))) : 0;

/**
 * Returns the step of the time grid.
 *
 * @throws DomainError if the minimum election timeout is so short, relative to the timeout range, that the
 *   grid would need too many points
 */
function stepOf({ later, timeoutMin, restart }: Election, splits: readonly [number, number]): number {
  const range = later.timers.high - later.timers.low;
  const fine = Math.min(timeoutMin / 2, Math.max(range / RANGE_POINTS, (timeoutMin + range) / TERM_POINTS));
  const all = (failedTermsToCover(splits) + 2) * (timeoutMin + range + restart);
  const step = Math.max(fine, Math.sqrt((range * all) / MAX_PRODUCTS), all / MAX_POINTS);
  if (step <= timeoutMin + restart) return step;
  throw new DomainError(
    `electionTime: timeoutMin must be >= ${(step - restart).toPrecision(2)} s for a timeout range of ${range.toPrecision(2)} s, got ${timeoutMin}`,
  );
}

/**
 * Solves the renewal equation on the time grid. Returns the distribution of the time at which the successful
 * term begins, which is when the first timer expires in the term that elects a leader.
 */
function winners(election: Election, splits: readonly [number, number], step: number): Float64Array {
  const { first, later, eligible, timeoutMin, restart } = election;
  const one = outcomes(first, splits[0], eligible, timeoutMin, restart, step);
  const next = outcomes(later, splits[1], eligible, timeoutMin, restart, step);
  const terms = failedTermsToCover(splits);
  const end = (term: Lattice): number => term.offset + term.masses.length;
  const length = Math.max(end(one.won), end(one.lost)) + terms * end(next.lost) + end(next.won) + 1;
  const starts = new Float64Array(length);
  for (const [i, mass] of one.lost.masses.entries()) starts[one.lost.offset + i] += mass;
  // Convolving in place is safe: a term lasts at least one step, so each entry is final when it is read.
  addConvolution(starts, starts, next.lost);
  const won = new Float64Array(length);
  for (const [i, mass] of one.won.masses.entries()) won[one.won.offset + i] += mass;
  addConvolution(won, starts, next.won);
  return won;
}

/**
 * Returns the distribution of an election's duration.
 *
 * @param splits split-vote probabilities of the first term and of each later term
 */
export function electionDuration(election: Election, splits: readonly [number, number]): ElectionLaw {
  const { first, heartbeatInterval, vote } = election;
  const step = stepOf(election, splits);
  const won = winners(election, splits, step);
  const votes = voteCollectionTimes(first, vote);
  // Prefix sums of mass and of mass × time, which give E[(t − X)⁺] in constant time.
  const mass = new Float64Array(won.length + 1);
  const moment = new Float64Array(won.length + 1);
  for (let i = 0; i < won.length; i++) {
    mass[i + 1] = mass[i] + won[i];
    moment[i + 1] = moment[i] + won[i] * i * step;
  }
  const excess = (t: number): number => {
    const below = Math.min(won.length, Math.max(0, Math.floor(t / step) + 1));
    return t * mass[below] - moment[below];
  };
  // The time from the last heartbeat to the crash is uniformly distributed. Widen its range to at least one
  // grid step, so that the resulting distribution is smooth.
  const [low, high] =
    heartbeatInterval > step
      ? [0, heartbeatInterval]
      : [(heartbeatInterval - step) / 2, (heartbeatInterval + step) / 2];
  const cdf = (time: number): number => {
    let sum = 0;
    for (const one of votes) {
      const t = time - one.time;
      sum += (one.weight * (excess(t + high) - excess(t + low))) / (high - low);
    }
    return Math.min(1, Math.max(0, sum));
  };
  const quantile = (p: number): number => {
    let from = 0;
    let to = (won.length + 1) * step + votes[votes.length - 1].time;
    for (let i = 0; i < 60; i++) {
      const middle = (from + to) / 2;
      if (cdf(middle) < p) from = middle;
      else to = middle;
    }
    return to;
  };
  return { firstSplit: splits[0], laterSplit: splits[1], cdf, quantile };
}
