/**
 * Moves a link's delay through its distribution, without letting it fall faster than time passes.
 *
 * The state is a height, which rises with the delay's rank in the distribution. Heights are spaced at least as far
 * apart as their delays, and so that the logarithm of their distribution function F is concave. Where the distribution
 * has few values, as between two modes, the heights from there on are far apart, and the delay changes rarely.
 *
 * The height drains like a queue, and jumps up at random. After a drain d, heights have the distribution function
 * A(x) = F(x + d). The new height is the larger of the drained one and a draw from F / A, so it has the distribution F
 * again. If the heights up to some g are drawn anew instead, the others have A(x) = (F(x + d) − F(g)) / (1 − F(g)).
 */
import type { Distribution } from "../../../core/distributions.ts";

const steps = (from: number, to: number, step: number): number[] =>
  Array.from({ length: (to - from) / step }, (_, i) => from + i * step);

/**
 * The log odds of the knots, whose ranks go from 0.0001 to 0.999994. The delays between two modes take up three cells.
 * Wider cells would move quantiles, and narrower ones would make a rare mode last longer and come even more rarely.
 */
const LOG_ODDS = [...steps(-9, -2, 1 / 4), ...steps(-2, 2, 1 / 8), ...steps(2, 12, 1 / 4)];
const RANKS = Float64Array.from([...LOG_ODDS.map((odds) => 1 / (1 + Math.exp(-odds))), 1]);
const LOGS = RANKS.map(Math.log);
const LAST = RANKS.length - 1;
/** Number of quantiles that describe a cell. */
const SAMPLES = 8;
/** A tail is heavy if a height up to the p99.9 can be expected to last this many mean delays longer. */
const HEAVY = 1.1;
const HEAVY_UP_TO = 0.999;

/** A distribution of delays and their heights, in units of its mean. Between knots, both are linear in log F. */
export class DelayRanks {
  /** Whether a new draw on every empty link would hold up too many later messages. */
  readonly isHeavy: boolean;
  private readonly delays: Float64Array;
  private readonly heights: Float64Array;
  /** The coefficient of variation. */
  private readonly spread: number;

  constructor(distribution: Distribution, unit: number) {
    this.delays = knotsOf(distribution).map((delay) => delay / unit);
    this.heights = heightsOf(this.delays);
    this.isHeavy = longestRest(this.heights) > HEAVY;
    this.spread = Math.sqrt(distribution.variance) / unit;
  }

  /** Returns how far a height falls in some time. A small jitter drains slowly, so that a fast stream does not bunch. */
  drainIn(time: number): number {
    return time * Math.min(1, 2 * (this.spread + time));
  }

  /** Whether any delay may follow any other after a drain. */
  forgets(drain: number): boolean {
    return drain >= this.delays[LAST] - this.delays[0];
  }

  heightAt(rank: number): number {
    return interpolate(LOGS, this.heights, Math.max(LOGS[0], Math.log(rank)));
  }

  delayAt(height: number): number {
    return interpolate(this.heights, this.delays, height);
  }

  /**
   * Returns the height after a drain, given a uniform draw.
   *
   * @param redrawn the height up to which the caller draws anew instead
   */
  next(height: number, drain: number, redrawn: number, uniform: number): number {
    const { heights } = this;
    const empty = this.rankAt(redrawn);
    /** Has the sign of F / A − `uniform`. */
    const beyond = (x: number, rank = this.rankAt(x)): number =>
      rank * (1 - empty) - uniform * (this.rankAt(x + drain) - empty);
    let from = Math.max(height - drain, heights[0]);
    let atFrom = beyond(from);
    if (atFrom >= 0) return from;
    let high = LAST;
    let atTo = beyond(heights[LAST], 1);
    for (let low = cellOf(heights, from); high - low > 1;) {
      const middle = (low + high) >> 1;
      const value = beyond(heights[middle], RANKS[middle]);
      if (value >= 0) [high, atTo] = [middle, value];
      else [low, from, atFrom] = [middle, heights[middle], value];
    }
    let to = heights[high];
    // A has a kink one drain below each knot.
    const kink = to - drain;
    if (kink > from) {
      const value = beyond(kink);
      if (value >= 0) [to, atTo] = [kink, value];
      else [from, atFrom] = [kink, value];
    }
    return from + ((to - from) * atFrom) / (atFrom - atTo);
  }

  private rankAt(height: number): number {
    const { heights } = this;
    if (height < heights[0]) return 0;
    return height >= heights[LAST] ? 1 : Math.exp(interpolate(heights, LOGS, height));
  }
}

/** Returns the mean delay around each knot, weighted as in the interpolation. That keeps the mean and the range. */
function knotsOf(distribution: Distribution): Float64Array {
  const sums = new Float64Array(RANKS.length);
  const weights = new Float64Array(RANKS.length);
  const add = (knot: number, weight: number, delay: number): void => {
    sums[knot] += weight * delay;
    weights[knot] += weight;
  };
  add(0, RANKS[0], distribution.quantile(RANKS[0] / 2));
  for (let cell = 0; cell < LAST; cell++) {
    const width = (RANKS[cell + 1] - RANKS[cell]) / SAMPLES;
    for (let i = 0; i < SAMPLES; i++) {
      const rank = RANKS[cell] + (i + 0.5) * width;
      const upper = (Math.log(rank) - LOGS[cell]) / (LOGS[cell + 1] - LOGS[cell]);
      const delay = distribution.quantile(rank);
      add(cell, width * (1 - upper), delay);
      add(cell + 1, width * upper, delay);
    }
  }
  return sums.map((sum, knot) => sum / weights[knot]);
}

/** Returns heights that rise in each cell as steeply as the delays do in the steepest cell so far. */
function heightsOf(delays: Float64Array): Float64Array {
  const heights = delays.slice();
  let slope = 0;
  for (let cell = 0; cell < LAST; cell++) {
    const width = LOGS[cell + 1] - LOGS[cell];
    slope = Math.max(slope, (delays[cell + 1] - delays[cell]) / width);
    heights[cell + 1] = heights[cell] + slope * width;
  }
  return heights;
}

/** Returns the highest mean excess of the heights over one of them, among those that are not very rare. */
function longestRest(heights: Float64Array): number {
  let excess = 0;
  let longest = 0;
  for (let cell = LAST - 1; cell >= 0; cell--) {
    const meanRank = (RANKS[cell + 1] - RANKS[cell]) / (LOGS[cell + 1] - LOGS[cell]);
    excess += (heights[cell + 1] - heights[cell]) * (1 - meanRank);
    if (RANKS[cell] <= HEAVY_UP_TO) longest = Math.max(longest, excess / (1 - RANKS[cell]));
  }
  return longest;
}

/** Returns the index of the last knot that is at most `x`, and is not the final one. */
function cellOf(knots: Float64Array, x: number): number {
  let low = 0;
  for (let high = LAST; high - low > 1;) {
    const middle = (low + high) >> 1;
    if (knots[middle] <= x) low = middle;
    else high = middle;
  }
  return low;
}

function interpolate(xs: Float64Array, ys: Float64Array, x: number): number {
  const cell = cellOf(xs, x);
  const part = (x - xs[cell]) / (xs[cell + 1] - xs[cell]) || 0;
  return ys[cell] + part * (ys[cell + 1] - ys[cell]);
}
