/** Finds the law `factor * term + offset` of one count. A count without an exact law gets none. */

import { average } from "../../core/math/sum.ts";
import { sumOfCounts } from "../algebra/count-sums.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { number, product, type Term, ZERO } from "../algebra/terms.ts";
import type { Measured } from "../trace/measured.ts";
import type { LawTerm } from "./dictionary.ts";

/** A count at one shape. Its error is 0 unless the count is a mean over requests that differ at random. */
export interface Sample extends Measured {
  readonly shape: Shape;
}

export interface Law {
  /** Null for a constant, which is the offset. */
  readonly term: LawTerm | null;
  readonly factor: number;
  readonly offset: number;
  /** Present if the law is exact only where a setting divides the nodes into equal groups. */
  readonly equalGroups?: Division;
}

/** A setting that divides all nodes, or all but one. */
export interface Division {
  readonly setting: string;
  readonly spared: 0 | 1;
}

export const divides = ({ setting, spared }: Division, shape: Shape): boolean =>
  (shape.nodes - spared) % shape[setting] === 0;

export const lawAt = ({ term, factor, offset }: Law, shape: Shape): number =>
  factor * (term?.at(shape) ?? 0) + offset;

export const termOfLaw = ({ term, factor, offset }: Law): Term =>
  sumOfCounts([product([number(factor), term?.term ?? ZERO]), number(offset)]);

/** With fewer different values, a term could match by accident. */
const LEAST_VALUES = 4;
export const ROUNDING = 1e-3;
/** The standard errors by which one mean may miss its law. */
const WORST_MISS = 4;
/** The same for the root mean square over all means. */
const TYPICAL_MISS = 1.6;
/** With unequal groups, this fraction of the shapes must be off by at most one, or by `RELATIVE_SLACK`. */
const CLOSE_SHARE = 0.75;
const RELATIVE_SLACK = 0.2;

const toHalves = (value: number): number => Math.round(2 * value) / 2;
const weightOf = ({ error }: Sample): number => 1 / (ROUNDING + error) ** 2;

function holds(law: Law, samples: readonly Sample[]): boolean {
  let squares = 0;
  let means = 0;
  for (const { shape, value, error } of samples) {
    const miss = Math.abs(lawAt(law, shape) - value);
    if (!(miss < ROUNDING + WORST_MISS * error)) return false;
    if (error <= ROUNDING) continue;
    squares += (miss / error) ** 2;
    means++;
  }
  return squares <= TYPICAL_MISS ** 2 * Math.max(means, LEAST_VALUES);
}

function weightedMean(samples: readonly Sample[], of: (sample: Sample) => number): number {
  let total = 0;
  let weights = 0;
  for (const sample of samples) {
    total += weightOf(sample) * of(sample);
    weights += weightOf(sample);
  }
  return total / weights;
}

/** The largest denominator of a constant, such as the 3 of a job that three nodes share. */
const MAX_DENOMINATOR = 16;

/** Returns the fraction that a value rounds, or else its first digits. */
function asFraction(value: number): number {
  for (let below = 1; below <= MAX_DENOMINATOR; below++) {
    const near = Math.round(value * below) / below;
    if (Math.abs(near - value) < ROUNDING / 2) return near;
  }
  return Number(value.toFixed(3));
}

/** Returns the plain number that every value has. A noisy mean must be a multiple of 1/2. */
function constantLaw(samples: readonly Sample[]): Law | null {
  const value = weightedMean(samples, (one) => one.value);
  const isKnown = samples.some(({ error }) => error <= ROUNDING);
  const offset = isKnown ? asFraction(value) : toHalves(value);
  const law = { term: null, factor: 0, offset };
  return holds(law, samples) ? law : null;
}

/** Lists the laws that give every value. */
function lawsOf(terms: readonly LawTerm[], samples: readonly Sample[]): Law[] {
  const constant = constantLaw(samples);
  if (constant !== null) return [constant];
  // The most precise values decide the factor.
  const [first, ...others] = [...samples].sort((a, b) => a.error - b.error || a.shape.nodes - b.shape.nodes);
  return terms.flatMap((term) => {
    const start = term.at(first.shape);
    let clearest = 0;
    let slope = 0;
    for (const { shape, value, error } of others) {
      const step = term.at(shape) - start;
      const clarity = Math.abs(step) / (ROUNDING + error + first.error);
      if (clarity <= clearest) continue;
      clearest = clarity;
      slope = (value - first.value) / step;
      if (error <= ROUNDING) break;
    }
    const factor = toHalves(slope);
    if (!(factor > 0)) return [];
    const rest =
      first.error <= ROUNDING
        ? first.value - factor * start
        : weightedMean(samples, ({ shape, value }) => value - factor * term.at(shape));
    const law = { term, factor, offset: toHalves(rest) };
    if (!holds(law, samples)) return [];
    return term.isCapped || new Set(samples.map(({ shape }) => term.at(shape))).size >= LEAST_VALUES
      ? law
      : [];
  });
}

const oddness = ({ term, factor, offset }: Law): number =>
  (term?.rank ?? 0) + (factor === 1 ? 0 : 0.4) + (offset === 0 ? 0 : 0.2);

/** Returns the plainest law that gives every value. */
export const exactLaw = (terms: readonly LawTerm[], samples: readonly Sample[]): Law | null =>
  lawsOf(terms, samples).sort((a, b) => oddness(a) - oddness(b))[0] ?? null;

/** Returns the law that gives every value where the groups are equal, and that misses the others by the least. */
export function lawOfEqualGroups(
  terms: readonly LawTerm[],
  samples: readonly Sample[],
  divisions: readonly Division[],
): Law | null {
  const scored = divisions.flatMap((equalGroups) => {
    const equal = samples.filter(({ shape }) => divides(equalGroups, shape));
    const others = samples.filter((one) => !equal.includes(one));
    return (equal.length > LEAST_VALUES ? lawsOf(terms, equal) : []).flatMap((law) => {
      const misses = others.map(({ shape, value }) => Math.abs(lawAt(law, shape) - value));
      const slack = Math.max(1, law.factor) + ROUNDING;
      const close = misses.filter((miss, i) => miss <= Math.max(slack, RELATIVE_SLACK * others[i].value));
      const score = oddness(law) + (4 * misses.reduce((a, b) => a + b, 0)) / samples.length;
      return close.length >= CLOSE_SHARE * others.length ? [{ law: { ...law, equalGroups }, score }] : [];
    });
  });
  return scored.sort((a, b) => a.score - b.score)[0]?.law ?? null;
}

const BOUND_FACTORS = [0.5, 1, 1.5, 2, 3, 4];
/** A bound must equal the count at this many values of its term. Two points fit any straight line. */
const LEAST_TIGHT = 3;
/** No count may be further below its bound than this fraction of the bound, unless it is only that many below. */
const MAX_SLACK = { fraction: 0.6, count: 2 };

/** A bound without an offset is preferred unless its mean slack is larger by this fraction. */
const OFFSET_PRICE = 0.05;

/** Returns the closest law that no value exceeds, and that several values reach. */
export function upperBound(terms: readonly LawTerm[], samples: readonly Sample[]): Law | null {
  const slopes = [
    { term: null, factor: 0 },
    ...terms.flatMap((term) => BOUND_FACTORS.map((factor) => ({ term, factor }))),
  ];
  const scored = slopes.flatMap((slope) => {
    const rests = samples.map(({ shape, value }) => value - lawAt({ ...slope, offset: 0 }, shape));
    const law = { ...slope, offset: toHalves(Math.max(...rests)) };
    const slacks = rests.map((rest) => law.offset - rest);
    const bounds = samples.map(({ value }, i) => value + slacks[i]);
    const tight = samples.filter((_, i) => Math.abs(slacks[i]) < ROUNDING);
    const reached = new Set(tight.map(({ shape }) => slope.term?.at(shape) ?? shape.nodes));
    const holds = slacks.every(
      (slack, i) => slack > -ROUNDING && slack <= Math.max(MAX_SLACK.count, MAX_SLACK.fraction * bounds[i]),
    );
    const score =
      average(slacks) / average(bounds) + oddness(law) / 100 + (law.offset === 0 ? 0 : OFFSET_PRICE);
    return holds && reached.size >= LEAST_TIGHT ? [{ law, score }] : [];
  });
  return scored.sort((a, b) => a.score - b.score)[0]?.law ?? null;
}

/** A term that is below `least` at the shapes that lack a role or a step. */
export interface Threshold {
  readonly term: LawTerm;
  readonly least: number;
}

/** Returns the condition that excludes all of `bad`, and admits `own` and the most of `good`. The earlier term wins a tie. */
export function widestThreshold(
  terms: readonly LawTerm[],
  own: Shape,
  good: readonly Shape[],
  bad: readonly Shape[],
): Threshold | null {
  const valid = terms
    .map((term) => ({ term, least: Math.floor(Math.max(...bad.map(term.at))) + 1 }))
    .filter(({ term, least }) => Number.isFinite(least + term.at(own)) && term.at(own) >= least);
  const admitted = valid.map(({ term, least }) => good.filter((shape) => term.at(shape) >= least).length);
  return valid[admitted.indexOf(Math.max(...admitted))] ?? null;
}
