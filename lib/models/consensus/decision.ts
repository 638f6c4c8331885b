/**
 * Computes which voter completes a quorum and when, as order statistics of independent, non-identical delays.
 *
 * The number of votes received by a given time has a Poisson binomial distribution. The probability that
 * exactly r other votes precede a given vote is therefore a coefficient in a product of small polynomials.
 * Sweeping through all possible arrival times in ascending order gives the distribution of the k-th vote
 * without sampling. Ties are broken by voter index.
 */
import { type Atoms, type DelayPart, partsOf } from "./quorums/atoms.ts";

/** A voter whose vote arrives after a constant offset plus a random delay. */
export interface Voter {
  readonly offset: number;
  readonly delay: Atoms;
  /** Number of votes that this voter casts at once. Defaults to 1. */
  readonly weight?: number;
}

/** Mean statistics of the k-th vote to arrive. */
export interface VoteMeans {
  /** Mean arrival time. */
  readonly mean: number;
  /**
   * Mean constant offset of the voter that casts this vote. This offset and the delay components in `parts`
   * add up to `mean`.
   */
  readonly offset: number;
  readonly parts: { readonly [P in DelayPart]: number };
  /** Probability that each voter casts the k-th vote. */
  readonly byVoter: readonly number[];
}

/** The distribution of the k-th vote to arrive. */
export interface KthVote extends VoteMeans {
  /** Possible arrival times in ascending order. `weights` holds their probabilities. */
  readonly times: Float64Array;
  readonly weights: Float64Array;
}

interface Event {
  readonly time: number;
  readonly voter: number;
  readonly atom: number;
}

function eventsOf(voters: readonly Voter[]): Event[] {
  const events: Event[] = [];
  for (const [voter, { offset, delay }] of voters.entries()) {
    for (let atom = 0; atom < delay.values.length; atom++) {
      events.push({ time: offset + delay.values[atom], voter, atom });
    }
  }
  return events.sort((a, b) => a.time - b.time || a.voter - b.voter || a.atom - b.atom);
}

/** `VoteCount` recomputes its polynomial from scratch after this many updates, to limit rounding error. */
const RECOMPUTE_INTERVAL = 256;

/**
 * The distribution of the number of votes received so far. The distribution is stored as the coefficients of
 * a polynomial in z: the product of (1 − p) + p·z^w over all voters. Here w is a voter's weight, and p is the
 * probability that its vote has arrived.
 *
 * To exclude a voter, the polynomial is divided by that voter's factor. The division starts at either the
 * lowest or the highest coefficient, whichever is numerically stable.
 */
class VoteCount {
  private readonly weights: readonly number[];
  private readonly arrived: Float64Array;
  private readonly all: Float64Array;
  private readonly rest: Float64Array;
  private updates = 0;

  constructor(weights: readonly number[]) {
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    this.weights = weights;
    this.arrived = new Float64Array(weights.length);
    this.all = new Float64Array(total + 1);
    this.all[0] = 1;
    this.rest = new Float64Array(total + 1);
  }

  /** Returns an array whose entry r is the probability that r votes from the other voters have arrived. */
  without(voter: number): Float64Array {
    const { all, rest } = this;
    const p = this.arrived[voter];
    const w = this.weights[voter];
    const top = all.length - 1;
    if (p <= 0.5) {
      for (let r = 0; r <= top; r++) rest[r] = (all[r] - (r >= w ? p * rest[r - w] : 0)) / (1 - p);
    } else {
      for (let r = top; r > top - w; r--) rest[r] = 0;
      for (let r = top; r >= w; r--) rest[r - w] = (all[r] - (1 - p) * rest[r]) / p;
    }
    for (let r = 0; r <= top; r++) if (rest[r] < 0) rest[r] = 0;
    return rest;
  }

  /** Adds `by` to the probability that a vote has arrived. The last call must have been `without(voter)`. */
  raise(voter: number, by: number): void {
    const { arrived, weights } = this;
    arrived[voter] = Math.min(1, arrived[voter] + by);
    if (++this.updates % RECOMPUTE_INTERVAL > 0) {
      multiply(this.rest, arrived[voter], weights[voter], this.all);
      return;
    }
    let product = new Float64Array(this.all.length);
    product[0] = 1;
    for (const [v, p] of arrived.entries()) {
      const next = new Float64Array(product.length);
      multiply(product, p, weights[v], next);
      product = next;
    }
    this.all.set(product);
  }
}

/** Sets `into` to the polynomial `of` multiplied by (1 − p) + p·z^w. */
function multiply(of: Float64Array, p: number, w: number, into: Float64Array): void {
  for (let r = 0; r < of.length; r++) into[r] = of[r] * (1 - p) + (r >= w ? of[r - w] * p : 0);
}

type Tally = {
  mean: number;
  offset: number;
  parts: { [P in DelayPart]: number };
  byVoter: number[];
  times: Float64Array;
  weights: Float64Array;
};

const timesOf = (events: readonly Event[]): Float64Array => new Float64Array(events.map(({ time }) => time));

function emptyTally(voters: number, times: Float64Array): Tally {
  return {
    mean: 0,
    offset: 0,
    parts: { ...partsOf(0) },
    byVoter: new Array<number>(voters).fill(0),
    times,
    weights: new Float64Array(times.length),
  };
}

/**
 * Records that `event` completes the quorum with probability `p`. An event is one possible arrival time of
 * one vote.
 */
function recordDecision(
  tally: Tally,
  at: number,
  { time, voter, atom }: Event,
  { offset, delay }: Voter,
  p: number,
): void {
  tally.mean += p * time;
  tally.offset += p * offset;
  const { parts } = tally;
  parts.propagation += p * delay.parts.propagation[atom];
  parts.disk += p * delay.parts.disk[atom];
  parts.diskWait += p * delay.parts.diskWait[atom];
  parts.slotWait += p * delay.parts.slotWait[atom];
  tally.byVoter[voter] += p;
  tally.weights[at] += p;
}

/**
 * Returns the distribution of every order statistic of the votes.
 *
 * @param voters independent voters
 * @returns an array whose entry k − 1 describes the k-th vote
 */
export function kthVotes(voters: readonly Voter[]): readonly KthVote[] {
  const n = voters.length;
  const events = eventsOf(voters);
  const voteCount = new VoteCount(voters.map(() => 1));
  const times = timesOf(events);
  const votes = Array.from({ length: n }, () => emptyTally(n, times));
  for (let at = 0; at < events.length; at++) {
    const event = events[at];
    const { voter } = event;
    const chances = voteCount.without(voter);
    const weight = voters[voter].delay.weights[event.atom];
    for (let k = 0; k < n; k++) {
      const p = weight * chances[k];
      if (p > 0) recordDecision(votes[k], at, event, voters[voter], p);
    }
    voteCount.raise(voter, weight);
  }
  return votes;
}

/** Returns the mean arrival time of the k-th vote, for every k. */
export function kthTimes(voters: readonly Voter[]): readonly number[] {
  const voteCount = new VoteCount(voters.map(() => 1));
  const times = new Float64Array(voters.length);
  for (const { time, voter, atom } of eventsOf(voters)) {
    const chances = voteCount.without(voter);
    const weight = voters[voter].delay.weights[atom];
    for (let k = 0; k < times.length; k++) times[k] += weight * chances[k] * time;
    voteCount.raise(voter, weight);
  }
  return [...times];
}

/**
 * Returns the distribution of the vote that brings the total vote weight to `needed`.
 *
 * @param needed the quorum size, at most the total weight of all voters
 */
export function decidingVote(voters: readonly Voter[], needed: number): KthVote {
  const events = eventsOf(voters);
  const weights = voters.map(({ weight = 1 }) => weight);
  const voteCount = new VoteCount(weights);
  const decided = emptyTally(voters.length, timesOf(events));
  for (let at = 0; at < events.length; at++) {
    const event = events[at];
    const { voter } = event;
    const chances = voteCount.without(voter);
    let lacking = 0;
    for (let r = Math.max(0, needed - weights[voter]); r < needed; r++) lacking += chances[r];
    const weight = voters[voter].delay.weights[event.atom];
    if (weight * lacking > 0) recordDecision(decided, at, event, voters[voter], weight * lacking);
    voteCount.raise(voter, weight);
  }
  return decided;
}

/**
 * Returns the distribution of the k-th vote when delays are perfectly correlated, so that all voters are
 * always at the same quantile of their delay distributions.
 */
export function kthInStep(voters: readonly Voter[], k: number): KthVote {
  const n = voters.length;
  const at = new Array<number>(n).fill(0);
  const ends = voters.map(({ delay }) => delay.weights[0]);
  const events: Event[] = [];
  const chances: number[] = [];
  const isDone = (v: number): boolean => at[v] === voters[v].delay.values.length - 1;
  for (let level = 0; level < 1;) {
    // Sweep through the quantiles of all voters together. Advance to the next quantile at which some voter's
    // delay changes to its next value.
    const next = Math.min(1, ...ends.map((end, v) => (isDone(v) ? 1 : end)));
    const times = voters.map(({ offset, delay }, v) => offset + delay.values[at[v]]);
    const time = [...times].sort((a, b) => a - b)[k - 1];
    events.push({ time, voter: times.indexOf(time), atom: at[times.indexOf(time)] });
    chances.push(next - level);
    for (let v = 0; v < n; v++)
      if (!isDone(v) && ends[v] <= next) ends[v] += voters[v].delay.weights[++at[v]];
    level = next;
  }
  const decided = emptyTally(n, timesOf(events));
  for (const [i, event] of events.entries())
    recordDecision(decided, i, event, voters[event.voter], chances[i]);
  return decided;
}
