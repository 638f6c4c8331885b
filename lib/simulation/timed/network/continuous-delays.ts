/**
 * Random link delays that keep their distribution at any rate, although no message overtakes another.
 *
 * A message that finds its link empty draws a new delay. Otherwise, the delay behaves like a queue on the path: it drains
 * no faster than time passes, and jumps up at random. With the distribution function F, a gap g since the previous
 * message, and a drain d ≤ g, the drained delays of the links that are still busy have the distribution function
 * A(x) = (F(x + d) − F(g)) / (1 − F(g)). The new delay is the larger of the drained one and a draw from F / A, so it has
 * the distribution F again.
 *
 * That needs F / A to rise to 1. For this, log F must be concave, so `Shape` smooths F. The tail must also be at most as
 * heavy as an exponential one. With a heavier tail, a slow message holds up too many others. A link then keeps the mean
 * by shortening its new draws until it has made up for the excess. A link that never holds two messages has none.
 */
import type { Distribution } from "../../../core/distributions.ts";
import type { RandomStream } from "../../../core/random/random.ts";

/** The probabilities of the knots, from 0.0001 to 0.999994, and then 1. */
const LEVELS = Float64Array.from({ length: 85 }, (_, i) => (i < 84 ? 1 / (1 + Math.exp(9 - i / 4)) : 1));
const LOGS = LEVELS.map(Math.log);
const LAST = LEVELS.length - 1;
/** A tail is heavy if a delay up to the p99.9 can be expected to last this many means longer. */
const HEAVY = 1.1;
const HEAVY_UP_TO = 0.999;
/** A link makes up for its excess within about this many mean delays, or messages if those take longer. */
const MAKES_UP_WITHIN = 20;
/** The smallest number of links with which the empty ones are forgotten. */
const FEW_LINKS = 4096;

/** A distribution of delays in units of its mean, smoothed so that log F is concave, and linear between knots. */
class Shape {
  /** The shortest delay. */
  readonly least: number;
  readonly isHeavy: boolean;
  private readonly knots: Float64Array;
  /** The coefficient of variation. */
  private readonly spread: number;

  constructor(delays: Distribution, unit: number) {
    const knots = convex(LEVELS.map((_, i) => delays.quantile(LEVELS[Math.min(i, LAST - 1)]) / unit));
    const [least] = knots;
    let excess = 0;
    let longestRest = 0;
    for (let i = LAST - 1; i >= 0; i--) {
      excess += (knots[i + 1] - knots[i]) * (1 - (LEVELS[i + 1] - LEVELS[i]) / (LOGS[i + 1] - LOGS[i]));
      if (LEVELS[i] <= HEAVY_UP_TO) longestRest = Math.max(longestRest, excess / (1 - LEVELS[i]));
    }
    const stretch = excess > 0 && Number.isFinite(delays.mean) ? (1 - least) / excess : 1;
    this.knots = knots.map((knot) => least + stretch * (knot - least));
    this.least = delays.minimum / unit;
    this.isHeavy = Number.isFinite(delays.mean) && stretch * longestRest > HEAVY;
    this.spread = Math.sqrt(delays.variance) / unit;
  }

  /** Whether a delay has no bearing on the next one after a gap. */
  forgets(gap: number): boolean {
    return this.drain(gap) >= this.knots[LAST] - this.knots[0];
  }

  /** Returns the delay of a message that leaves a gap after one with `delay`, given a uniform draw. */
  next(delay: number, gap: number, uniform: number): number {
    const { knots } = this;
    const drain = this.drain(gap);
    const empty = this.cdf(gap);
    /** Has the sign of F / A − `uniform`. */
    const beyond = (x: number, level: number): number =>
      level * (1 - empty) - uniform * (this.cdf(x + drain) - empty);
    let from = Math.max(delay - drain, knots[0]);
    let atFrom = beyond(from, this.cdf(from));
    if (atFrom >= 0) return from;
    let high = LAST;
    let atHigh = beyond(knots[LAST], 1);
    for (let low = this.knotBelow(from); high - low > 1;) {
      const middle = (low + high) >> 1;
      const value = beyond(knots[middle], LEVELS[middle]);
      if (value >= 0) [high, atHigh] = [middle, value];
      else [low, from, atFrom] = [middle, knots[middle], value];
    }
    return from + ((knots[high] - from) * atFrom) / (atFrom - atHigh);
  }

  /** A small jitter drains slowly, so that the messages of a fast stream do not arrive in bursts. */
  private drain(gap: number): number {
    return gap * Math.min(1, 2 * (this.spread + gap));
  }

  private cdf(x: number): number {
    const { knots } = this;
    if (x < knots[0]) return 0;
    if (x >= knots[LAST]) return 1;
    const i = this.knotBelow(x);
    return LEVELS[i] * Math.exp(((LOGS[i + 1] - LOGS[i]) * (x - knots[i])) / (knots[i + 1] - knots[i]));
  }

  /** Returns the index of the last knot that is at most `x`, and is not the final one. */
  private knotBelow(x: number): number {
    let low = 0;
    for (let high = LAST; high - low > 1;) {
      const middle = (low + high) >> 1;
      if (this.knots[middle] <= x) low = middle;
      else high = middle;
    }
    return low;
  }
}

/** Returns the greatest convex function of `LOGS` below some values. */
function convex(values: Float64Array): Float64Array {
  const hull = values.slice();
  for (let from = 0; from < LAST;) {
    const slopeTo = (to: number): number => (values[to] - values[from]) / (LOGS[to] - LOGS[from]);
    let next = from + 1;
    for (let to = next + 1; to <= LAST; to++) if (slopeTo(to) <= slopeTo(next)) next = to;
    for (let i = from + 1; i < next; i++) hull[i] = values[from] + slopeTo(next) * (LOGS[i] - LOGS[from]);
    from = next;
  }
  return hull;
}

interface Link {
  /** When the first and the latest message left, and the number of messages. */
  readonly since: number;
  leftAt: number;
  messages: number;
  /** The delay of the latest message. */
  delay: number;
  /** The weighted sum of the excess delays, in units of the mean. A new draw shrinks by the factor 1 + `excess`. */
  excess: number;
}

export class ContinuousDelays {
  private readonly random: RandomStream;
  private readonly links = new Map<number, Link>();
  private forgetsAt = FEW_LINKS;
  /** The lognormal delays of a matrix differ only in scale, so their variability is their key. */
  private readonly shapes = new Map<Distribution | number, Shape>();

  constructor(random: RandomStream) {
    this.random = random;
  }

  /**
   * Returns the delay of a message that leaves at `time`.
   *
   * @param key a number that identifies the connection
   * @param drawn a new draw from `delays`, times `scale`
   * @param scale the factor between this link's delays and `delays`
   */
  delayAt(key: number, time: number, drawn: number, delays: Distribution, scale = 1): number {
    if (delays.variance === 0) return drawn;
    const link = this.links.get(key);
    if (link === undefined) {
      this.links.set(key, { since: time, leftAt: time, messages: 1, delay: drawn, excess: 0 });
      return drawn;
    }
    // Several cores can hand messages to a link out of turn.
    const gap = Math.max(0, time - link.leftAt);
    link.leftAt += gap;
    link.messages++;
    link.delay = link.delay <= gap && link.excess <= 0 ? drawn : this.next(link, gap, drawn, delays, scale);
    return link.delay;
  }

  /** Declares that no future message leaves before `now`, so that a large cluster keeps no table of pairs. */
  pass(now: number): void {
    const { links } = this;
    if (links.size < this.forgetsAt) return;
    for (const [key, { leftAt, delay }] of links) if (leftAt + delay <= now) links.delete(key);
    this.forgetsAt = Math.max(FEW_LINKS, 2 * links.size);
  }

  /** Returns the delay of a message on a link that is busy, or has an excess. */
  private next(link: Link, gap: number, drawn: number, delays: Distribution, scale: number): number {
    const mean = Number.isFinite(delays.mean) ? delays.mean : delays.quantile(0.9);
    const shape = this.shapeOf(delays, mean);
    const unit = mean * scale;
    const isEmpty = link.delay <= gap;
    if (!isEmpty && shape.forgets(gap / unit)) return Math.max(drawn, link.delay - gap);
    const kept = 1 / (1 + link.excess);
    const delay = isEmpty
      ? kept * drawn + (1 - kept) * shape.least * unit
      : unit * shape.next(link.delay / unit, gap / unit, this.random.uniform());
    if (shape.isHeavy) {
      const perUnit = link.messages / (1 + (link.leftAt - link.since) / unit);
      const excess = isEmpty ? (kept - 1) * (1 - shape.least) : delay / unit - 1;
      link.excess += excess / (MAKES_UP_WITHIN * (1 + perUnit));
    }
    return delay;
  }

  private shapeOf(delays: Distribution, mean: number): Shape {
    const key = delays.spec.distribution === "lognormal" ? delays.scv : delays;
    const shape = this.shapes.get(key) ?? new Shape(delays, mean);
    this.shapes.set(key, shape);
    return shape;
  }
}
