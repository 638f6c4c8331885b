/**
 * Discrete approximations of delay distributions, for sums and order statistics of independent, non-identical
 * delays. A distribution is a list of atoms (point masses).
 *
 * A continuous distribution is split into bins at fixed quantiles, with finer bins in both tails. Each bin
 * becomes an atom at its own mean, so the overall mean is exact and a constant remains a single atom. Sums
 * are rebinned the same way. With 96 bins, tests show that the mean of an order statistic is accurate to 0.1%
 * of the spread.
 *
 * Each atom also records how much of its value is propagation, disk writes, disk queueing, or waiting for a
 * pipeline slot. This lets the components of a quorum's latency add up to the total.
 */
import type { Distribution } from "../../../core/distributions.ts";

/** The components of a delay. */
export const DELAY_PARTS = ["propagation", "disk", "diskWait", "slotWait"] as const;
export type DelayPart = (typeof DELAY_PARTS)[number];

/**
 * A discrete delay distribution. It holds the values in ascending order and their probabilities. Each value
 * is also broken down into components, such as propagation and disk time.
 */
export interface Atoms {
  readonly values: Float64Array;
  readonly weights: Float64Array;
  readonly parts: { readonly [P in DelayPart]: Float64Array };
}

/**
 * Returns bin boundaries as ascending probabilities in (0, 1). The bins halve in width toward both ends.
 *
 * @param body number of equal-width bins
 * @param tail number of times that the outermost bin at each end is halved
 */
function binBoundaries(body: number, tail: number): readonly number[] {
  const width = 1 / body;
  const cuts: number[] = [];
  for (let i = tail; i >= 1; i--) cuts.push(width / 2 ** i);
  for (let i = 1; i < body; i++) cuts.push(i * width);
  for (let i = 1; i <= tail; i++) cuts.push(1 - width / 2 ** i);
  return cuts;
}

const FINE = binBoundaries(80, 8);
const MODERATE = binBoundaries(20, 5);
const COARSE = binBoundaries(8, 3);
let cuts = FINE;

/** Returns the number of bins to which distributions are now reduced. */
export const resolution = (): number => cuts.length + 1;

function withCuts<T>(own: typeof cuts, compute: () => T): T {
  const before = cuts;
  cuts = own;
  try {
    return compute();
  } finally {
    cuts = before;
  }
}

/**
 * Runs `compute` with far fewer bins (14 instead of 96), for curves that update while a slider is dragged.
 * Sums become much faster, and latencies are off by about 1%.
 */
export const coarsely = <T>(compute: () => T): T => withCuts(COARSE, compute);

/** Like `coarsely`, with 30 bins, for the curves of charts. They must meet the exact predictions without a visible kink. */
export const moderately = <T>(compute: () => T): T => withCuts(MODERATE, compute);

/** Three-point Gauss–Legendre rule on [0, 1]. */
const NODES = [0.5 - Math.sqrt(0.15), 0.5, 0.5 + Math.sqrt(0.15)];
const NODE_WEIGHTS = [5 / 18, 8 / 18, 5 / 18];

/** Returns a record that holds the same value for every delay component in `DELAY_PARTS`. */
export function partsOf<T>(share: T): { readonly [P in DelayPart]: T } {
  return { propagation: share, disk: share, diskWait: share, slotWait: share };
}

/**
 * Builds a discrete delay distribution whose delay is attributed entirely to one component, such as
 * propagation.
 */
export function atomsOf(values: Float64Array, weights: Float64Array, part: DelayPart): Atoms {
  const zero = new Float64Array(values.length);
  return { values, weights, parts: { ...partsOf(zero), [part]: values } };
}

/** Returns a constant delay as a distribution with a single point mass (atom). */
export function constantDelay(value: number, part: DelayPart): Atoms {
  return atomsOf(Float64Array.of(value), Float64Array.of(1), part);
}

/**
 * Discretizes a distribution, given its quantile function. The result has the given mean and a slightly
 * smaller variance. The value of the last bin is chosen to make the mean exact, so a heavy tail is not lost.
 */
export function cutQuantile(quantile: (p: number) => number, mean: number, part: DelayPart): Atoms {
  const count = cuts.length + 1;
  const values = new Float64Array(count);
  const weights = new Float64Array(count);
  let rest = mean;
  for (let i = 0; i < count; i++) {
    const low = i === 0 ? 0 : cuts[i - 1];
    const high = i === count - 1 ? 1 : cuts[i];
    weights[i] = high - low;
    if (i === count - 1) break;
    let value = 0;
    for (let k = 0; k < 3; k++) value += NODE_WEIGHTS[k] * quantile(low + NODES[k] * (high - low));
    values[i] = value;
    rest -= value * weights[i];
  }
  // Keep the values ascending despite rounding errors.
  values[count - 1] = Math.max(rest / weights[count - 1], values[count - 2]);
  return atomsOf(values, weights, part);
}

const CACHE_SIZE = 512;
const cache = new Map<string, Atoms>();

/** Returns the distribution that `key` identifies, and computes it only if no recent call has. */
export function cachedDelay(key: string, compute: () => Atoms): Atoms {
  const id = `${cuts.length} ${key}`;
  const delay = cache.get(id) ?? compute();
  if (cache.size === CACHE_SIZE) cache.clear();
  cache.set(id, delay);
  return delay;
}

/** Approximates a distribution by a list of point masses (atoms). */
export function cutDelay(distribution: Distribution, part: DelayPart): Atoms {
  if (distribution.variance === 0) return constantDelay(distribution.mean, part);
  return cachedDelay(`${part} ${JSON.stringify(distribution.spec)}`, () =>
    cutQuantile((p) => distribution.quantile(p), distribution.mean, part),
  );
}

/**
 * Returns the distribution of the time that remains of a renewal interval S, seen at a random instant (the
 * inspection paradox). The remaining time has density P(S > x)/E[S].
 *
 * @param interval the distribution of S
 * @param mean the exact mean residual time, E[S²]/(2 E[S])
 */
export function residualDelay(interval: Atoms, mean: number, part: DelayPart): Atoms {
  const { values, weights } = interval;
  const knots = [0];
  const reached = [0];
  let above = 1;
  for (let i = 0; i < values.length; i++) {
    reached.push(reached[i] + above * (values[i] - knots[i]));
    knots.push(values[i]);
    above = Math.max(0, above - weights[i]);
  }
  const total = reached[reached.length - 1];
  const quantile = (p: number): number => {
    const target = p * total;
    let i = 1;
    while (i < reached.length - 1 && reached[i] < target) i++;
    const height = reached[i] - reached[i - 1];
    const share = height > 0 ? (target - reached[i - 1]) / height : 0;
    return knots[i - 1] + share * (knots[i] - knots[i - 1]);
  };
  return cutQuantile(quantile, mean, part);
}

/** Returns `delay` plus a distribution that has a single value. */
function addConstant(delay: Atoms, constant: Atoms): Atoms {
  const plus = (of: Float64Array, by: number): Float64Array => (by === 0 ? of : of.map((x) => x + by));
  const parts = { ...delay.parts };
  for (const part of DELAY_PARTS) parts[part] = plus(parts[part], constant.parts[part][0]);
  return { values: plus(delay.values, constant.values[0]), weights: delay.weights, parts };
}

const CELLS_PER_BIN = 16;
/** A cell holds a probability, and the probability-weighted sums of the value and its four components. */
const CELL = 6;
const cells = new Float64Array(CELL * (CELLS_PER_BIN * FINE.length + 1));

/**
 * Returns the distribution of the sum of two independent delays. The pairwise sums are collected in a fine
 * histogram, which avoids sorting them. Half of its cells lie below the mean, and they widen toward the tail.
 */
export function addDelays(a: Atoms, b: Atoms): Atoms {
  if (b.values.length === 1) return addConstant(a, b);
  if (a.values.length === 1) return addConstant(b, a);
  const count = CELLS_PER_BIN * cuts.length;
  const lowest = a.values[0] + b.values[0];
  const scale = Math.abs(meanDelay(a) + meanDelay(b) - lowest) || 1;
  cells.fill(0, 0, CELL * (count + 1));
  for (let i = 0; i < a.values.length; i++) addRow(a, i, b, lowest, scale, count);
  const builder = new AtomsBuilder(true);
  for (let at = 0; at <= CELL * count; at += CELL) if (cells[at] > 0) builder.takeCell(at);
  return builder.done();
}

/** Adds the sums of the i-th value of `a` and every value of `b` to the histogram. */
function addRow(a: Atoms, i: number, b: Atoms, lowest: number, scale: number, count: number): void {
  const { values, weights } = b;
  const { propagation, disk, diskWait, slotWait } = b.parts;
  const own = {
    value: a.values[i],
    weight: a.weights[i],
    propagation: a.parts.propagation[i],
    disk: a.parts.disk[i],
    diskWait: a.parts.diskWait[i],
    slotWait: a.parts.slotWait[i],
  };
  const into = cells;
  for (let j = 0; j < values.length; j++) {
    const sum = own.value + values[j];
    const weight = own.weight * weights[j];
    const above = Math.abs(sum - lowest);
    const at = CELL * (((count * above) / (above + scale)) | 0);
    into[at] += weight;
    into[at + 1] += weight * sum;
    into[at + 2] += weight * (own.propagation + propagation[j]);
    into[at + 3] += weight * (own.disk + disk[j]);
    into[at + 4] += weight * (own.diskWait + diskWait[j]);
    into[at + 5] += weight * (own.slotWait + slotWait[j]);
  }
}

/** Shrinks a discrete delay distribution by merging the point masses that fall in the same quantile bin. */
export function condense(delay: Atoms): Atoms {
  const builder = new AtomsBuilder(true);
  for (let i = 0; i < delay.values.length; i++) builder.take(delay, i, delay.weights[i]);
  return builder.done();
}

/** Returns the mixture that is `a` with probability 1 − p and `b` with probability p. */
export function mixDelays(a: Atoms, b: Atoms, p: number): Atoms {
  if (p <= 0) return a;
  if (p >= 1) return b;
  const builder = new AtomsBuilder(false);
  let i = 0;
  let j = 0;
  while (i < a.values.length || j < b.values.length) {
    const first = j === b.values.length || (i < a.values.length && a.values[i] <= b.values[j]);
    if (first) builder.take(a, i, a.weights[i++] * (1 - p));
    else builder.take(b, j, b.weights[j++] * p);
  }
  return builder.done();
}

/**
 * Builds a distribution from point masses (atoms) that are added in ascending order. Merging atoms preserves
 * the mean of the delay and the mean of each of its components.
 */
class AtomsBuilder {
  private readonly values: number[] = [];
  private readonly weights: number[] = [];
  private readonly parts: { readonly [P in DelayPart]: number[] } = {
    propagation: [],
    disk: [],
    diskWait: [],
    slotWait: [],
  };
  private readonly merge: boolean;
  private total = 0;
  private piece = 0;
  private weight = 0;
  private value = 0;
  private readonly sums = { propagation: 0, disk: 0, diskWait: 0, slotWait: 0 };

  /** @param merge whether to merge atoms that fall in the same bin; otherwise every atom is kept */
  constructor(merge: boolean) {
    this.merge = merge;
  }

  /** Adds the i-th point mass of a delay distribution, with probability `weight`. */
  take({ values, parts }: Atoms, i: number, weight: number): void {
    const { sums } = this;
    sums.propagation += weight * parts.propagation[i];
    sums.disk += weight * parts.disk[i];
    sums.diskWait += weight * parts.diskWait[i];
    sums.slotWait += weight * parts.slotWait[i];
    this.value += weight * values[i];
    this.advance(weight);
  }

  /** Adds the histogram cell that starts at index `at`. */
  takeCell(at: number): void {
    const { sums } = this;
    this.value += cells[at + 1];
    sums.propagation += cells[at + 2];
    sums.disk += cells[at + 3];
    sums.diskWait += cells[at + 4];
    sums.slotWait += cells[at + 5];
    this.advance(cells[at]);
  }

  private advance(weight: number): void {
    this.weight += weight;
    this.total += weight;
    if (this.merge && (this.piece === cuts.length || this.total < cuts[this.piece])) return;
    this.flush();
    while (this.piece < cuts.length && cuts[this.piece] <= this.total) this.piece++;
  }

  private flush(): void {
    if (this.weight <= 0) return;
    this.values.push(this.value / this.weight);
    this.weights.push(this.weight);
    const { parts, sums, weight } = this;
    parts.propagation.push(sums.propagation / weight);
    parts.disk.push(sums.disk / weight);
    parts.diskWait.push(sums.diskWait / weight);
    parts.slotWait.push(sums.slotWait / weight);
    sums.propagation = sums.disk = sums.diskWait = sums.slotWait = 0;
    this.weight = 0;
    this.value = 0;
  }

  done(): Atoms {
    this.flush();
    return {
      values: new Float64Array(this.values),
      weights: new Float64Array(this.weights),
      parts: {
        propagation: new Float64Array(this.parts.propagation),
        disk: new Float64Array(this.parts.disk),
        diskWait: new Float64Array(this.parts.diskWait),
        slotWait: new Float64Array(this.parts.slotWait),
      },
    };
  }
}

/**
 * Resolution of `withoutGaps`. That function adds point masses until adjacent values are at most (max −
 * min)/GAP_FILL_STEPS apart.
 */
const GAP_FILL_STEPS = 256;

/**
 * Fills the gaps between a distribution's values with point masses of zero probability, so that later steps
 * can move probability into the gaps.
 */
export function withoutGaps(delay: Atoms): Atoms {
  const { values, weights, parts } = delay;
  const last = values.length - 1;
  const step = (values[last] - values[0]) / GAP_FILL_STEPS;
  if (step === 0) return delay;
  const from: number[] = [];
  const filled: number[] = [];
  for (let i = 0; i <= last; i++) {
    from.push(i);
    filled.push(values[i]);
    if (i === last) break;
    const between = Math.floor((values[i + 1] - values[i]) / step);
    for (let k = 1; k <= between; k++) {
      from.push(-1);
      filled.push(values[i] + ((values[i + 1] - values[i]) * k) / (between + 1));
    }
  }
  const spread = (of: Float64Array): Float64Array => Float64Array.from(from, (i) => (i < 0 ? 0 : of[i]));
  return {
    values: Float64Array.from(filled),
    weights: spread(weights),
    parts: {
      propagation: spread(parts.propagation),
      disk: spread(parts.disk),
      diskWait: spread(parts.diskWait),
      slotWait: spread(parts.slotWait),
    },
  };
}

/**
 * Returns the quantile function of a delay. The returned function continues scanning from where its previous
 * call stopped, so it must be called with nondecreasing probabilities.
 */
function quantileCursor({ values, weights }: Atoms): (level: number) => number {
  let at = 0;
  let below = 0;
  return (level) => {
    while (at < values.length - 1 && below + weights[at] < level) below += weights[at++];
    return values[at];
  };
}

/** Shifts each quantile of `delay` by the difference between the same quantiles of `to` and `from`. */
export function shiftLevels(delay: Atoms, from: Atoms, to: Atoms): Atoms {
  const before = quantileCursor(from);
  const after = quantileCursor(to);
  let below = 0;
  const moved = Array.from(delay.values, (value, i) => {
    const level = below + delay.weights[i] / 2;
    below += delay.weights[i];
    return { value: value + after(level) - before(level), weight: delay.weights[i] };
  }).sort((a, b) => a.value - b.value);
  return {
    values: Float64Array.from(moved, ({ value }) => value),
    weights: Float64Array.from(moved, ({ weight }) => weight),
    parts: partsOf(new Float64Array(moved.length)),
  };
}

export function meanDelay({ values, weights }: Atoms): number {
  let sum = 0;
  for (let i = 0; i < values.length; i++) sum += values[i] * weights[i];
  return sum;
}
