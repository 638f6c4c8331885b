/** Compares counts at the probed shapes, and fits those that no trace shows: of timed rounds, full batches, and conflicts. */

import { median } from "simple-statistics";
import { difference, sumOfCounts } from "../algebra/count-sums.ts";
import { SubsetFits, subsets } from "../algebra/least-squares.ts";
import { NamedCounts, type Shape } from "../algebra/named-counts.ts";
import {
  approximate,
  isMarked,
  number,
  product,
  symbol,
  type Term,
  unmarked,
  valueAt,
  ZERO,
} from "../algebra/terms.ts";
import type { Measured } from "../trace/measured.ts";
import { fitTerms, type LawTerm, lawTerms, NAMED_RANK, TREE_RANK } from "./dictionary.ts";
import { exactLaw, termOfLaw } from "./laws.ts";

/** Tolerance for rounding errors in a count that comes from a difference of two runs. */
const ROUNDING = 0.004;
/** Weight of the user's shapes in a fit. */
const OWN_WEIGHT = 4;
/** A fit gets another term only if that term divides the squared error by this factor. */
const GAIN_PER_TERM = 5;

/** Identifies counts that were measured at a fixed list of shapes. */
export class CountFinder {
  readonly shapes: readonly Shape[];
  readonly swept: readonly number[] | undefined;
  private readonly names: NamedCounts;
  private readonly settings: readonly string[];
  private terms: readonly LawTerm[] | undefined;

  /**
   * @param swept the cluster sizes of a sweep. They count as the user's, and a fit then has at most two terms, both positive.
   * @param names the named counts that other counts may contain
   */
  constructor(shapes: readonly Shape[], swept?: readonly number[], names = new NamedCounts()) {
    this.shapes = shapes;
    this.swept = swept;
    this.names = names;
    this.settings = Object.keys(shapes[0]).filter((name) => name !== "nodes");
  }

  /** Evaluates a count. */
  at(count: Term, shape: Shape): number {
    return valueAt(count, this.names.at(shape));
  }

  /** Returns `a` − `b`. */
  difference(a: Term, b: Term): Term {
    const [first, ...others] = this.shapes.map((shape) => this.at(a, shape) - this.at(b, shape));
    const isConstant = others.length > 0 && others.every((value) => Math.abs(value - first) < 1e-9);
    const term = isConstant ? sumOfCounts([number(first)]) : difference(unmarked(a), unmarked(b));
    return isMarked(a) || isMarked(b) ? approximate(term) : term;
  }

  /** Returns whether `a` is at most `b` at every shape. */
  isAtMost(a: Term, b: Term): boolean {
    return this.shapes.every((shape) => this.at(a, shape) <= this.at(b, shape) + ROUNDING);
  }

  /**
   * Returns the law that gives every value within sampling error, or null. It may be a total that all nodes share.
   *
   * @param unit the smallest step of the count, such as one byte of a header
   */
  lawOf(measured: readonly Measured[], unit = 1): Term | null {
    if (measured.every(({ value, error }) => Math.abs(value) <= ROUNDING + 3 * error)) return ZERO;
    // A skewed sample understates its own error when its mean is low.
    const usual = median(measured.map(({ error }) => error));
    const isKnown = measured.every(({ error }) => error <= ROUNDING);
    this.terms ??= lawTerms(this.settings);
    // Noisy means cannot tell the unusual terms apart.
    const terms = this.terms.filter(({ rank }) => rank < (isKnown ? TREE_RANK : NAMED_RANK));
    const divisors = isKnown
      ? [number(1), number(1 / unit), symbol("nodes"), product([symbol("nodes")], [number(unit)])]
      : [number(1)];
    for (const divisor of divisors) {
      const samples = measured.map(({ value, error }, i) => {
        const size = valueAt(divisor, this.shapes[i]);
        return {
          shape: this.shapes[i],
          value: value * size,
          error: (Math.max(error, usual) + ROUNDING / 3) * size,
        };
      });
      const law = exactLaw(terms, samples);
      if (law !== null) return product([termOfLaw(law)], [divisor]);
    }
    return null;
  }

  /** Returns the law of a count, or else a short fit. */
  find(measured: readonly Measured[], unit = 1): Term {
    return this.lawOf(measured, unit) ?? approximate(this.fitted(measured));
  }

  private fitted(measured: readonly Measured[]): Term {
    const { shapes, swept } = this;
    const values = measured.map(({ value }) => value);
    const typical = Math.max(...values.map(Math.abs)) / 4;
    const weights = measured.map(({ value, error }, i) => {
      const isOwn = i === 0 || swept?.includes(shapes[i].nodes);
      return (isOwn ? OWN_WEIGHT : 1) / (Math.abs(value) + typical + 10 * error);
    });
    const terms = fitTerms(this.settings).filter(({ at }) => shapes.map(at).every(Number.isFinite));
    const fits = new SubsetFits(
      terms.map(({ at }) => shapes.map(at)),
      values,
      weights,
    );
    const largest = shapes.reduce((a, b) => (b.nodes > a.nodes ? b : a));
    const beyond = { ...largest, nodes: 4 * largest.nodes };
    const most = values.length > 8 && !swept ? 3 : values.length > 3 ? 2 : 1;
    let best: { count: Term; score: number } = { count: ZERO, score: Number.POSITIVE_INFINITY };
    for (let size = 1; size <= most; size++)
      for (const chosen of subsets(terms.length, size)) {
        const fit = fits.fit(chosen);
        if (fit === null || (swept && fit.factors.some((factor) => factor < 0))) continue;
        const rank = chosen.reduce((all, i) => all + terms[i].rank, 0);
        const score = (fit.error + 1e-4) * GAIN_PER_TERM ** size * rank;
        if (score >= best.score) continue;
        const factors = fit.factors.map((factor) => number(Number(factor.toPrecision(3))));
        const count = sumOfCounts(chosen.map((term, i) => product([factors[i], terms[term].term])));
        const turnsNegative = values.every((value) => value >= 0) && this.at(count, beyond) < 0;
        if (!turnsNegative) best = { count, score };
      }
    return best.count;
  }
}
