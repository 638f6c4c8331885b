/** Finds the simplest expression in the cluster size that reproduces a list of measured counts. */
import { mean, rootMeanSquare, sampleCorrelation, sampleStandardDeviation } from "simple-statistics";
import { negated, sumOfCounts } from "../algebra/count-sums.ts";
import { SubsetFits, subsets } from "../algebra/least-squares.ts";
import type { NamedCounts } from "../algebra/named-counts.ts";
import { termOf } from "../algebra/read-term.ts";
import {
  type Term as Expression,
  isNumber,
  namesIn,
  number,
  product,
  textOf,
  valueAt,
} from "../algebra/terms.ts";
import type { Shape } from "../trace/subject.ts";
import { evaluated, type Term, termsFor } from "./old-terms.ts";

/** A sum of terms with factors, such as 2·(n − 1) + 1. It is empty for 0. */
export interface Count {
  readonly parts: readonly { readonly factor: number; readonly term: string }[];
  /** True if the sum reproduces every measured value, within sampling error where there is any. */
  readonly isExact: boolean;
  /** The exact count over all nodes, if this count is one node's equal part of it. */
  readonly total?: Count;
}

/** A count at one shape. `error` is its standard error, or 0 if nothing is random. */
export interface Measured {
  readonly value: number;
  readonly error: number;
}

/** Returns the mean of some values, with its standard error if they differ at random. */
export const meanOf = (values: readonly number[], varies: boolean): Measured => ({
  value: mean([...values]),
  error: varies && values.length > 1 ? sampleStandardDeviation([...values]) / Math.sqrt(values.length) : 0,
});

export const ZERO: Count = { parts: [], isExact: true };

/** Returns the count with a known expression. It is exact unless it has a name with listed values. */
export function countFrom(term: Expression, names?: NamedCounts): Count {
  const isExact = !namesIn(term).some((name) => names?.isListed(name));
  if (!isNumber(term)) return { parts: [{ factor: 1, term: textOf(term) }], isExact };
  const factor = valueAt(term, {});
  return Math.abs(factor) < 1e-9 ? ZERO : { parts: [{ factor, term: "1" }], isExact };
}

export const expressionOf = ({ parts }: Count): Expression[] =>
  parts.map(({ factor, term }) => product([number(factor), termOf(term)]));

/** Tolerance for rounding errors in a count. */
const ROUNDING = 0.004;
/** Weight of the first shape, which is the user's, in an approximation. */
const OWN_WEIGHT = 4;
/** An approximation gets another term only if that term divides the squared error by this factor. */
const GAIN_PER_TERM = 5;

const LARGE_CLUSTER = 8;

const significant = (value: number, digits: number): number => Number(value.toPrecision(digits));

/**
 * Returns the whole number that all values scatter around, or null. A skewed sample understates its own error when its
 * mean is low, so the errors of all shapes are pooled.
 */
function noisyConstant(measured: readonly Measured[], shapes: readonly Shape[]): Count | null {
  if (measured.length < LARGE_CLUSTER || measured.some(({ error }) => error <= ROUNDING)) return null;
  const values = measured.map(({ value }) => value);
  const error = rootMeanSquare(measured.map((one) => one.error));
  const factor = Math.round(mean(values));
  const isCentered = Math.abs(mean(values) - factor) <= (3 * error) / Math.sqrt(values.length);
  const scatters = sampleStandardDeviation(values) <= 2 * error;
  const trend = sampleCorrelation(
    values,
    shapes.map(({ nodes }) => nodes),
  );
  return factor > 0 && isCentered && scatters && Math.abs(trend) < 0.5
    ? { parts: [{ factor, term: "1" }], isExact: true }
    : null;
}

/** Identifies counts that were measured at a fixed list of shapes. */
export class CountFinder {
  readonly shapes: readonly Shape[];
  readonly swept: readonly number[] | undefined;
  private readonly names: NamedCounts | undefined;
  private readonly isOwn: readonly boolean[];
  private readonly terms: readonly Term[];
  private readonly columns: readonly (readonly number[])[];
  private readonly isStep: readonly boolean[];
  private readonly known = new Map<string, Count>();
  private readonly termValues = new Map<Shape, Map<string, number>>();

  /**
   * @param variables the settings that the shapes vary independently of the cluster size
   * @param swept the cluster sizes of a sweep. They count as the user's, and an approximation then has at most two terms, both positive.
   * @param names the named counts that other counts may contain
   */
  constructor(
    shapes: readonly Shape[],
    variables: readonly string[] = [],
    swept?: readonly number[],
    names?: NamedCounts,
  ) {
    this.names = names;
    this.shapes = shapes;
    this.swept = swept;
    this.isOwn = shapes.map(({ nodes }, i) => i === 0 || swept?.includes(nodes) === true);
    const all = termsFor(shapes[0], variables).map((term) => ({
      term,
      column: shapes.map((one) => evaluated(term.text, one)),
    }));
    const usable = all.filter(({ column }) => column.every(Number.isFinite));
    this.terms = usable.map(({ term }) => term);
    this.columns = usable.map(({ column }) => column);
    this.isStep = usable.map(({ term, column }) => term.text.includes("/") && new Set(column).size === 2);
  }

  /** Evaluates a count. */
  at({ parts }: Count, shape: Shape): number {
    const values = this.termValues.get(shape) ?? new Map<string, number>();
    this.termValues.set(shape, values);
    return parts.reduce((sum, { factor, term }) => {
      if (!values.has(term)) values.set(term, evaluated(term, this.names?.at(shape) ?? shape));
      return sum + factor * (values.get(term) as number);
    }, 0);
  }

  /** Returns the simplest count that reproduces every value, within sampling error, or null if there is none. */
  lawOf(measured: readonly Measured[], unit = 1): Count | null {
    return this.exactOrShared(measured, unit) ?? noisyConstant(measured, this.shapes);
  }

  /**
   * Returns the simplest exact count, or else a short approximation.
   *
   * @param unit the factors of an exact count are multiples of this number
   */
  find(measured: readonly Measured[], unit = 1): Count {
    const key = `${unit} ${measured.map(({ value, error }) => `${value.toFixed(3)}±${error.toFixed(3)}`)}`;
    const count =
      this.known.get(key) ??
      this.lawOf(measured, unit) ??
      this.inLargeClusters(measured, unit) ??
      this.exact(measured, 1, undefined, true) ??
      this.approximate(measured);
    this.known.set(key, count);
    return count;
  }

  /** Returns `a` − `b`. */
  difference(a: Count, b: Count): Count {
    const [first, ...others] = this.shapes.map((shape) => this.at(a, shape) - this.at(b, shape));
    const isConstant = others.length > 0 && others.every((value) => Math.abs(value - first) < 1e-9);
    const term = isConstant
      ? number(first)
      : sumOfCounts([...expressionOf(a), ...expressionOf(b).map(negated)]);
    return { ...countFrom(term), isExact: a.isExact && b.isExact };
  }

  /** Returns whether `a` is at most `b` at every shape. */
  isAtMost(a: Count, b: Count): boolean {
    return this.shapes.every((shape) => this.at(a, shape) <= this.at(b, shape) + ROUNDING);
  }

  /** Returns an exact count. One that the nodes share equally, as they do without a leader, is a total over n. */
  private exactOrShared(measured: readonly Measured[], unit: number): Count | null {
    const plain = this.exact(measured, unit);
    const mayBeShared =
      !plain || (plain.parts.length > 1 && plain.parts.every(({ term }) => term.endsWith("/ nodes")));
    if (!mayBeShared || measured.some(({ error }) => error > ROUNDING)) return plain;
    const totals = measured.map((one, i) => ({
      value: one.value * this.shapes[i].nodes,
      error: one.error * this.shapes[i].nodes,
    }));
    const total = this.exact(totals, unit);
    const parts = total?.parts.map(({ factor, term }) => ({ factor, term: `(${term}) / nodes` }));
    return total && parts ? { parts, isExact: true, total } : plain;
  }

  /** Returns a count that is exact for the user's shape and for large clusters, but not for all small ones. */
  private inLargeClusters(measured: readonly Measured[], unit: number): Count | null {
    const isUsed = this.shapes.map(({ nodes }, i) => this.isOwn[i] || nodes >= LARGE_CLUSTER);
    // If only the user's shape differs from the others, some term would match that step by accident.
    const [own, ...large] = measured.filter((_, i) => isUsed[i]).map(({ value }) => value.toFixed(2));
    if (new Set(large).size === 1 && own !== large[0]) return null;
    const count = isUsed.filter(Boolean).length < 6 ? null : this.exact(measured, unit, isUsed);
    return count?.parts.length ? { ...count, isExact: false } : null;
  }

  /** @param hasRareTerm whether one term has a small, measured factor, as periodic messages do */
  private exact(
    measured: readonly Measured[],
    unit: number,
    isUsed = measured.map(() => true),
    hasRareTerm = false,
  ): Count | null {
    const used = isUsed.filter(Boolean).length;
    const values = measured.map(({ value }) => value);
    const tolerances = measured.map(({ error }, i) =>
      isUsed[i] ? ROUNDING + 3 * error : Number.POSITIVE_INFINITY,
    );
    if (values.every((value, i) => Math.abs(value) <= tolerances[i])) return ZERO;
    const isNoisy = !hasRareTerm && measured.some(({ error }) => error > ROUNDING);
    const weights = tolerances.map((tolerance) => 1 / tolerance);
    const fits = new SubsetFits(this.columns, values, weights);
    // More terms could match few or noisy values by accident.
    const most = Math.max(1, Math.min(isNoisy || used < 10 ? 2 : 3, Math.floor(used / 2) - 1));
    let best: { readonly count: Count; readonly complexity: number } | null = null;
    for (
      let size = hasRareTerm ? 2 : 1;
      size <= most && (best?.complexity ?? Number.POSITIVE_INFINITY) > size;
      size++
    )
      for (const chosen of subsets(this.terms.length, size)) {
        const base = chosen.reduce((sum, i) => sum + this.terms[i].complexity, 0);
        if (best !== null && base >= best.complexity) continue;
        if (isNoisy && chosen.some((i) => !this.terms[i].isSmooth)) continue;
        const fit = fits.fit(chosen);
        if (fit === null || fit.error > used) continue;
        const step = isNoisy ? 0.5 : Math.min(unit, 0.5);
        const factors = fit.factors.map((factor) => Math.round(factor / step) * step);
        const sumAt = (shape: number): number =>
          chosen.reduce((sum, term, i) => sum + factors[i] * this.columns[term][shape], 0);
        const rare = factors.indexOf(0);
        if (hasRareTerm) {
          if (rare < 0) continue;
          const rest = values.map((value, i) => value - sumAt(i));
          const [factor = 0] =
            new SubsetFits([this.columns[chosen[rare]]], rest, weights).fit([0])?.factors ?? [];
          factors[rare] = Math.max(0, significant(factor, 3));
        }
        const misfit = values.reduce((sum, value, i) => sum + ((sumAt(i) - value) / tolerances[i]) ** 2, 0);
        // Tolerances are three standard errors, so a correct count has a mean squared misfit of 1/9.
        if (factors.includes(0) || misfit > used / 4 + 0.3) continue;
        // A difference of two unusual terms, such as a logarithm and a root, matches only by accident.
        const unusual = factors.filter((_, i) => this.terms[chosen[i]].complexity >= 2);
        if (unusual.some((factor) => factor > 0) && unusual.some((factor) => factor < 0)) continue;
        // So does subtracting a rounded ratio that has only two values. It would fit any count with one step.
        if (chosen.some((term, i) => factors[i] < 0 && this.isStep[term])) continue;
        const oddness = factors.reduce(
          (sum, one) => sum + (one < 0 ? 0.15 : 0) + (one % 1 === 0 ? 0 : 0.4),
          0,
        );
        if (best === null || base + oddness < best.complexity)
          best = { count: this.countOf(chosen, factors, !hasRareTerm), complexity: base + oddness };
      }
    return best?.count ?? null;
  }

  private approximate(measured: readonly Measured[]): Count {
    const values = measured.map(({ value }) => value);
    const typical = Math.max(...values.map(Math.abs)) / 4;
    const weights = measured.map(
      ({ value, error }, i) => (this.isOwn[i] ? OWN_WEIGHT : 1) / (Math.abs(value) + typical + 10 * error),
    );
    const fits = new SubsetFits(this.columns, values, weights);
    const smooth = this.terms.flatMap(({ isSmooth }, i) => (isSmooth ? [i] : []));
    const largest = this.shapes.reduce((a, b) => (b.nodes > a.nodes ? b : a));
    const beyond = { ...largest, nodes: 4 * largest.nodes };
    let best = { count: { ...ZERO, isExact: false }, score: Number.POSITIVE_INFINITY };
    for (let size = 1; size <= (values.length > 8 && !this.swept ? 3 : values.length > 3 ? 2 : 1); size++)
      for (const positions of subsets(smooth.length, size)) {
        const chosen = positions.map((position) => smooth[position]);
        const fit = fits.fit(chosen);
        if (fit === null || (this.swept && fit.factors.some((factor) => factor < 0))) continue;
        const complexity = chosen.reduce((sum, i) => sum + this.terms[i].complexity, 0);
        const score = (fit.error + 1e-4) * GAIN_PER_TERM ** size * complexity;
        if (score >= best.score) continue;
        const count = this.countOf(
          chosen,
          fit.factors.map((factor) => significant(factor, 3)),
          false,
        );
        const turnsNegative = values.every((value) => value >= 0) && this.at(count, beyond) < 0;
        if (!turnsNegative) best = { count, score };
      }
    return best.count;
  }

  private countOf(chosen: readonly number[], factors: readonly number[], isExact: boolean): Count {
    const parts = chosen.map((term, i) => ({ factor: factors[i], term: this.terms[term].text }));
    // Write the constant last, as in 2n + 1.
    return { parts: parts.sort((a, b) => Number(a.term === "1") - Number(b.term === "1")), isExact };
  }
}
