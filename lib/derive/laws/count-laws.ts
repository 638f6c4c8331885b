/** Turns the values of a count at the probed shapes into a term: its law, a bound, or a name with listed values. */

import { greatestDivisor } from "../../core/math/divisor.ts";
import { sumOfCounts } from "../algebra/count-sums.ts";
import type { NamedCounts, Shape, Wish } from "../algebra/named-counts.ts";
import { call, namesIn, number, ONE, partsOf, product, sum, type Term, ZERO } from "../algebra/terms.ts";
import { type LawTerm, lawTerms, NAMED_RANK, TREE_RANK } from "./dictionary.ts";
import {
  type Division,
  exactLaw,
  type Law,
  lawAt,
  lawOfEqualGroups,
  ROUNDING,
  type Sample,
  type Threshold,
  termOfLaw,
  upperBound,
  widestThreshold,
} from "./laws.ts";
import { namedSizes, type RoleSizes } from "./role-sizes.ts";
import type { Shapes } from "./shapes.ts";

export interface Found {
  readonly term: Term;
  /** Present if the law is exact only for equal groups. */
  readonly equalGroups?: Division | undefined;
}

/** With this many shapes, even an unusual law is no accident. */
const ENOUGH_SHAPES = 10;
/** In a cluster of up to this size, a broadcast is too short to decide every race. */
const SMALL_CLUSTER = 6;
const PLAIN_RANK = 2.5;
/** A remainder below this fraction of the longest duration is a rounding error. */
const FINEST_UNIT = 1e-4;

const isWhole = ({ value, error }: Sample): boolean =>
  error <= ROUNDING && Math.abs(value - Math.round(value)) < ROUNDING;

export class CountLaws {
  private readonly shapes: Shapes;
  private readonly names: NamedCounts;
  private readonly terms: readonly LawTerm[];
  private readonly plain: readonly LawTerm[];
  /** The cluster size, the settings, and the named sizes of roles. */
  private readonly sizes: readonly LawTerm[];
  private readonly settings: readonly string[];
  /** The offset that the name of a term includes, so that `k + 1` needs no second name. */
  private readonly offsets = new Map<LawTerm, number>();

  constructor(shapes: Shapes, roles: RoleSizes = new Map()) {
    const { nodes: _, ...settings } = shapes.finder.shapes[0];
    this.shapes = shapes;
    this.names = shapes.screened.subject.counts;
    this.settings = Object.keys(settings);
    this.terms = lawTerms(this.settings, namedSizes(roles, this.settings, this.names));
    this.sizes = this.terms.filter(({ rank }) => rank === 0);
    this.plain = this.terms.filter(({ rank }) => rank <= PLAIN_RANK);
  }

  private written(law: Law, wish: Wish): Term {
    const { term, factor, offset } = law;
    if (term === null || term.rank < NAMED_RANK) return termOfLaw(law);
    const inName = this.offsets.get(term) ?? (factor === 1 ? offset : 0);
    this.offsets.set(term, inName);
    const name = this.names.define(wish, { kind: "law", term: sum([term.term, number(inName)]) });
    return sumOfCounts([product([number(factor), name]), number(offset - factor * inName)]);
  }

  /** Lists the divisors that may turn a whole total into a mean: the nodes, all but one or two of them, a role, or a term in two roles. */
  private divisors(): Law[] {
    const [nodes, ...settings] = this.sizes;
    const ofTwo = this.plain.filter(
      ({ term }) => partsOf(term).length === 2 && partsOf(term).every(({ kind }) => kind === "symbol"),
    );
    return [
      ...[0, -1, -2].map((offset) => ({ term: nodes, factor: 1, offset })),
      ...[...settings, ...ofTwo].map((term) => ({ term, factor: 1, offset: 0 })),
    ];
  }

  /** Returns the terms that a law may have. Noisy means cannot tell the unusual ones apart. */
  private termsFor(samples: readonly Sample[]): readonly LawTerm[] {
    const known = samples.filter(({ error }) => error <= ROUNDING);
    return known.length >= ENOUGH_SHAPES / 2 || known.length === samples.length ? this.terms : this.plain;
  }

  private asOneTerm(samples: readonly Sample[], wish: Wish): Term | null {
    const law = exactLaw(this.termsFor(samples), samples);
    return law && this.written(law, wish);
  }

  /** Writes a count as the law of a total, over the number of nodes that share it. */
  private asShare(samples: readonly Sample[], wish: Wish, members: readonly number[]): Term | null {
    const sizes = members.map((value, i) => ({ shape: samples[i].shape, value, error: 0 }));
    const ofMembers = sizes.length === 0 ? null : exactLaw(this.terms, sizes);
    const divisors = [...(ofMembers?.term ? [ofMembers] : []), ...this.divisors()];
    // A constant total is tried first, because 1 / groups is plainer than (2f + 1) / (nodes - 1).
    for (const terms of [[], this.termsFor(samples)])
      for (const divisor of divisors) {
        const totals = samples.map(({ shape, value, error }) => {
          const size = lawAt(divisor, shape);
          return { shape, value: size > 0 ? value * size : Number.NaN, error: error * size };
        });
        const total = exactLaw(terms, totals);
        if (total !== null) return product([this.written(total, wish)], [this.written(divisor, wish)]);
      }
    return null;
  }

  /**
   * Returns the law of a count, or null if it has none.
   *
   * @param members the number of nodes that share the count at each shape, if it is one node's part
   */
  find(samples: readonly Sample[], wish: Wish, members: readonly number[] = []): Found | null {
    const term =
      this.asOneTerm(samples, wish) ?? (samples.every(isWhole) ? null : this.asShare(samples, wish, members));
    if (term !== null) return { term };
    const divisions = this.settings.flatMap((setting) =>
      ([1, 0] as const).map((spared) => ({ setting, spared })),
    );
    const ofGroups = lawOfEqualGroups(this.termsFor(samples), samples, divisions);
    return ofGroups && { term: this.written(ofGroups, wish), equalGroups: ofGroups.equalGroups };
  }

  /**
   * Returns the law that a count has in all but the smallest clusters, where a race can end the other way.
   *
   * @param isMinor whether the law may miss the count at a shape by this much
   */
  beyondSmallest(
    samples: readonly Sample[],
    wish: Wish,
    isMinor: (shape: Shape, miss: number) => boolean,
  ): Found | null {
    const larger = samples.filter(({ shape }) => shape.nodes > SMALL_CLUSTER);
    const law = larger.length < ENOUGH_SHAPES ? null : exactLaw(this.plain, larger);
    if (law === null) return null;
    const isClose = samples.every(({ shape, value }) => isMinor(shape, Math.abs(lawAt(law, shape) - value)));
    return isClose ? { term: this.written(law, wish) } : null;
  }

  /** Returns the law of a duration that the code computes. Its unit need not be the cost in which it is counted. */
  inAnyUnit(samples: readonly Sample[], wish: Wish): Found | null {
    const values = samples.map(({ value }) => value);
    const largest = Math.max(...values);
    const rough = values.reduce((a, b) => greatestDivisor(a, b, largest * FINEST_UNIT), 0);
    const unit = largest / Math.round(largest / rough);
    const inUnits = samples.map(({ shape, value, error }) => ({
      shape,
      value: value / unit,
      error: error / unit,
    }));
    const found = samples.every(({ error }) => error <= ROUNDING) ? this.find(inUnits, wish) : null;
    return found && { ...found, term: product([number(unit), found.term]) };
  }

  /**
   * Returns a name for a law that the count never exceeds, or null if there is none.
   *
   * @param isMinor whether the bound may miss the count at one of the user's shapes by this much
   */
  bound(
    samples: readonly Sample[],
    wish: Wish,
    isMinor: (shape: Shape, miss: number) => boolean,
  ): Found | null {
    // A share is largest in the smallest role, which may not have been traced.
    if (!samples.every(isWhole)) return null;
    const terms = this.terms.filter(({ rank }) => rank <= TREE_RANK);
    const law = upperBound(terms, samples);
    const own = samples.filter(({ shape }) => this.shapes.swept.includes(shape));
    if (law === null || !own.every(({ shape, value }) => isMinor(shape, lawAt(law, shape) - value)))
      return null;
    const atMost = { ...wish, index: `${wish.index} max`, meaning: `${wish.meaning}, at most` };
    return { term: this.names.define(atMost, { kind: "bound", term: this.written(law, wish) }) };
  }

  /** Returns a name for the values of a count at the user's own settings. */
  listed(samples: readonly Sample[], wish: Wish): Term {
    const own = samples.filter(({ shape }) => this.shapes.listed.includes(shape));
    const bySize = new Map((own.length > 0 ? own : samples).map(({ shape, value }) => [shape.nodes, value]));
    const values = [...bySize]
      .sort(([a], [b]) => a - b)
      .map(([nodes, value]) => [nodes, Number(value.toPrecision(3))] as const);
    const capital = { ...wish, letter: wish.letter.toUpperCase(), meaning: `${wish.meaning}, as traced` };
    return this.names.define(capital, { kind: "listed", values });
  }

  /** Gives a name to a law that is no plain number, because a reader needs its meaning. */
  named(term: Term, wish: Wish): Term {
    return namesIn(term).length === 0 || term.kind === "symbol"
      ? term
      : this.names.define(wish, { kind: "law", term });
  }

  /** Returns the plainest term that is higher at every shape of `having` than at any of `lacking`. */
  threshold(having: readonly Shape[], lacking: readonly Shape[]): Threshold | null {
    const found = widestThreshold(this.terms, having[0], having, lacking);
    return found && having.every((shape) => found.term.at(shape) >= found.least) ? found : null;
  }

  /** Returns a name for a count that is 1 at the shapes of `having`, and 0 at those of `lacking`. */
  gate(having: readonly Shape[], lacking: readonly Shape[], wish: Wish): Term {
    const found = this.threshold(having, lacking);
    const samples = [...having, ...lacking].map((shape) => ({
      shape,
      value: Number(having.includes(shape)),
      error: 0,
    }));
    if (found === null) return this.listed(samples, wish);
    const excess = sum([found.term.term, number(1 - found.least)]);
    return this.names.define(wish, { kind: "law", term: call("min", [ONE, call("max", [ZERO, excess])]) });
  }
}
