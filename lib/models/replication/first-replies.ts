/**
 * The joint distribution of the times at which a read request reached the R replicas that replied first.
 *
 * All N replicas are queried at once. The density of the R-th reply at time t is the density of one reply,
 * times the probability that R − 1 given others arrive before t and the remaining N − R after it. Those R − 1
 * replies are then i.i.d., each conditioned on arriving before t.
 */
import type { Distribution } from "../../core/distributions.ts";

/** The discrete joint distribution of a request's arrival time and its reply time, sorted by reply time. */
export interface Answers {
  readonly weights: Float64Array;
  readonly values: Float64Array;
  /**
   * For each possible reply time, the time at which the request reached the replica, given as an index into
   * `firsts`.
   */
  readonly first: Uint16Array;
  readonly firsts: Float64Array;
  /** For each reply time, the probability that a reply comes later. */
  readonly above: Float64Array;
}

/** Returns the first index at which a cumulative sum reaches the given fraction of its total. */
function indexAtFraction(running: ArrayLike<number>, share: number): number {
  const sought = share * running[running.length - 1];
  let low = 0;
  let high = running.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (running[middle] < sought) low = middle + 1;
    else high = middle;
  }
  return low;
}

const runningSum = (weights: readonly number[]): readonly number[] => {
  let sum = 0;
  return weights.map((weight) => {
    sum += weight;
    return sum;
  });
};

export class FirstReplies {
  /** Number of uniform variates that one sample needs. */
  readonly dimensions: number;
  private readonly answers: Answers;
  private readonly answer: Distribution;
  private readonly needed: number;
  /**
   * Cumulative distribution, not normalized, of the time at which the request reached the R-th replica to
   * reply. For each such time, `byReplyTime` holds the cumulative distribution of
   * that replica's reply time.
   */
  private readonly byRequestTime: readonly number[];
  private readonly byReplyTime: readonly {
    readonly at: readonly number[];
    readonly chances: readonly number[];
  }[];
  /**
   * Probability of each possible time at which a request reaches a replica. The field `before` is scratch
   * space. It holds the cumulative sums of these probabilities, conditioned on the replica being among the
   * first R to reply.
   */
  private readonly weights: Float64Array;
  private readonly before: Float64Array;

  /** @param answer distribution of the reply's network delay */
  constructor(answers: Answers, answer: Distribution, replicas: number, needed: number) {
    this.answers = answers;
    this.answer = answer;
    this.needed = needed;
    this.dimensions = needed === 1 ? 1 : needed + 1;
    const { first, firsts, weights, above } = answers;
    const places = Array.from(firsts, (): number[] => []);
    this.weights = new Float64Array(firsts.length);
    this.before = new Float64Array(firsts.length);
    for (const [at, request] of first.entries()) {
      places[request].push(at);
      this.weights[request] += weights[at];
    }
    const isLast = (at: number): number =>
      weights[at] * (1 - above[at]) ** (needed - 1) * above[at] ** (replicas - needed);
    this.byReplyTime = places.map((at) => ({ at, chances: runningSum(at.map(isLast)) }));
    this.byRequestTime = runningSum(this.byReplyTime.map(({ chances }) => chances[chances.length - 1]));
  }

  /**
   * Samples the times at which a read request reached the first R replicas to reply. The time for the R-th
   * replica comes first in the result. The result is a smooth function of the uniform variates `by`, which
   * suits quasi-Monte Carlo integration.
   */
  requestArrivals(by: readonly number[]): readonly number[] {
    const { firsts, values } = this.answers;
    const last = indexAtFraction(this.byRequestTime, by[0]);
    if (this.needed === 1) return [firsts[last]];
    const { at, chances } = this.byReplyTime[last];
    const end = values[at[indexAtFraction(chances, by[1])]];
    const { before, weights, answer } = this;
    let sum = 0;
    for (let i = 0; i < firsts.length; i++) {
      // If the request reaches a replica after the R-th reply has arrived, that replica cannot be among the
      // first R to reply.
      if (firsts[i] < end) sum += weights[i] * (1 - answer.survival(end - firsts[i]));
      before[i] = sum;
    }
    const others = by.slice(2).map((share) => firsts[indexAtFraction(before, share)]);
    return [firsts[last], ...others];
  }
}
