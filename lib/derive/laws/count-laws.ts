/** Turns the values of a count at the probed shapes into an expression: its law, or a name with listed values. */
import { greatestDivisor } from "../../core/math/divisor.ts";
import { sumOfCounts } from "../algebra/count-sums.ts";
import type { NamedCounts, Wish } from "../algebra/named-counts.ts";
import { termOf } from "../algebra/read-term.ts";
import { namesIn, number, product, sum, symbol, type Term } from "../algebra/terms.ts";
import type { Shape } from "../trace/subject.ts";
import { type LawTerm, lawTerms, NAMED_RANK } from "./dictionary.ts";
import { type Division, exactLaw, type Law, lawAt, lawOfEqualGroups, ROUNDING, type Sample } from "./laws.ts";
import type { Shapes } from "./shapes.ts";

export interface Found {
  readonly term: Term;
  /** Present if the law is exact only for equal groups. */
  readonly equalGroups?: Division | undefined;
}

/** A term that is below `least` at the shapes that lack a role or a step. */
export interface Threshold {
  readonly term: LawTerm;
  readonly least: number;
}

/** A law of two terms needs this many shapes, and its second term is the cluster size or a setting. */
const SHAPES_FOR_TWO = 10;
/** In a cluster of up to this size, a broadcast is too short to decide every race. */
const SMALL_CLUSTER = 6;
const PLAIN_RANK = 2.5;
/** A third or a quarter beside another term would match by accident. */
const SUM_RANK = 1.8;
/** A remainder below this fraction of the longest duration is a rounding error. */
const FINEST_UNIT = 1e-4;

export class CountLaws {
  private readonly shapes: Shapes;
  private readonly names: NamedCounts;
  private readonly terms: readonly LawTerm[];
  private readonly plain: readonly LawTerm[];
  private readonly settings: readonly string[];
  /** The offset that the name of a term includes, so that `k + 1` needs no second name. */
  private readonly offsets = new Map<LawTerm, number>();

  constructor(shapes: Shapes) {
    const { nodes: _, ...settings } = shapes.finder.shapes[0];
    this.shapes = shapes;
    this.names = shapes.screened.subject.counts;
    this.settings = Object.keys(settings);
    this.terms = lawTerms(this.settings);
    this.plain = this.terms.filter(({ rank }) => rank <= PLAIN_RANK);
  }

  private written({ term, factor, offset }: Law, wish: Wish): Term {
    if (term === null) return number(offset);
    if (term.rank < NAMED_RANK)
      return sumOfCounts([product([number(factor), termOf(term.text)]), number(offset)]);
    const inName = this.offsets.get(term) ?? (factor === 1 ? offset : 0);
    this.offsets.set(term, inName);
    const name = this.names.define(wish, { law: sum([termOf(term.text), number(inName)]) });
    return sumOfCounts([product([number(factor), symbol(name)]), number(offset - factor * inName)]);
  }

  /** Lists the divisors that may turn a whole total into a mean: the nodes, all but one or two of them, or a setting. */
  private divisors(): Law[] {
    const [nodes, ...settings] = this.terms.slice(0, this.settings.length + 1);
    return [
      ...[0, -1, -2].map((offset) => ({ term: nodes, factor: 1, offset })),
      ...settings.map((term) => ({ term, factor: 1, offset: 0 })),
    ];
  }

  /** Returns the terms that a law may have. Noisy means cannot tell the unusual ones apart. */
  private termsFor(samples: readonly Sample[]): readonly LawTerm[] {
    const known = samples.filter(({ error }) => error <= ROUNDING);
    return known.length >= SHAPES_FOR_TWO / 2 || known.length === samples.length ? this.terms : this.plain;
  }

  private asOneTerm(samples: readonly Sample[], wish: Wish): Term | null {
    const law = exactLaw(this.termsFor(samples), samples);
    return law && this.written(law, wish);
  }

  private asTwoTerms(samples: readonly Sample[], wish: Wish): Term | null {
    const plainest = this.terms.filter(({ rank }) => rank <= SUM_RANK);
    const seconds = samples.length < SHAPES_FOR_TWO ? [] : this.terms.slice(0, this.settings.length + 1);
    for (const term of seconds)
      for (const factor of [1, -1, 2]) {
        const rests = samples.map((one) => ({ ...one, value: one.value - factor * term.at(one.shape) }));
        const rest = exactLaw(plainest, rests);
        if (rest !== null)
          return sumOfCounts([rest, { term, factor, offset: 0 }].map((law) => this.written(law, wish)));
      }
    return null;
  }

  /** Writes a count as the law of a total, over the number of nodes that share it. */
  private asShare(
    samples: readonly Sample[],
    wish: Wish,
    members: readonly number[],
    lawOf: (totals: readonly Sample[]) => Term | null,
  ): Term | null {
    const sizes = members.map((value, i) => ({ shape: samples[i].shape, value, error: 0 }));
    const ofMembers = sizes.length === 0 ? null : exactLaw(this.terms, sizes);
    for (const divisor of [...(ofMembers?.term ? [ofMembers] : []), ...this.divisors()]) {
      const totals = samples.map(({ shape, value, error }) => {
        const size = lawAt(divisor, shape);
        return { shape, value: size > 0 ? value * size : Number.NaN, error: error * size };
      });
      const total = lawOf(totals);
      if (total !== null) return product([total], [this.written(divisor, wish)]);
    }
    return null;
  }

  /**
   * Returns the law of a count, or null if it has none.
   *
   * @param members the number of nodes that share the count at each shape, if it is one node's part
   */
  find(samples: readonly Sample[], wish: Wish, members: readonly number[] = []): Found | null {
    const isWhole = samples.every(
      ({ value, error }) => error <= ROUNDING && Math.abs(value - Math.round(value)) < ROUNDING,
    );
    const inShares = (lawOf: (totals: readonly Sample[], wish: Wish) => Term | null): Term | null =>
      lawOf(samples, wish) ??
      (isWhole ? null : this.asShare(samples, wish, members, (totals) => lawOf(totals, wish)));
    const term = inShares((...given) => this.asOneTerm(...given));
    if (term !== null) return { term };
    const divisions = this.settings.flatMap((setting) =>
      ([1, 0] as const).map((spared) => ({ setting, spared })),
    );
    const ofGroups = lawOfEqualGroups(this.termsFor(samples), samples, divisions);
    if (ofGroups !== null) return { term: this.written(ofGroups, wish), equalGroups: ofGroups.equalGroups };
    const ofTwo = inShares((...given) => this.asTwoTerms(...given));
    return ofTwo && { term: ofTwo };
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
    const law = larger.length < SHAPES_FOR_TWO ? null : exactLaw(this.plain, larger);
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

  /** Returns a name for the values of a count at the user's own settings. */
  listed(samples: readonly Sample[], wish: Wish): Term {
    const own = samples.filter(({ shape }) => this.shapes.listed.includes(shape));
    const values = new Map((own.length > 0 ? own : samples).map(({ shape, value }) => [shape.nodes, value]));
    const listed = [...values]
      .sort(([a], [b]) => a - b)
      .map(([nodes, value]) => [nodes, Number(value.toPrecision(3))] as const);
    return symbol(
      this.names.define(
        { ...wish, letter: wish.letter.toUpperCase(), meaning: `${wish.meaning}, as traced` },
        { listed },
      ),
    );
  }

  /** Gives a name to a law that is no plain number, because a reader needs its meaning. */
  named(term: Term, wish: Wish): Term {
    return namesIn(term).length === 0 || term.kind === "symbol"
      ? term
      : symbol(this.names.define(wish, { law: term }));
  }

  isExact(term: Term): boolean {
    return !namesIn(term).some((name) => this.names.isListed(name));
  }

  /** Returns the plainest term that is higher at every shape of `having` than at any of `lacking`. */
  threshold(having: readonly Shape[], lacking: readonly Shape[]): Threshold | null {
    for (const term of this.terms) {
      const least = Math.max(...lacking.map(term.at)) + 1;
      const isDefined = [...having, ...lacking].map(term.at).every(Number.isFinite);
      if (isDefined && having.every((shape) => term.at(shape) >= least)) return { term, least };
    }
    return null;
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
    const law = termOf(`min(1, max(0, ${found.term.text} - ${found.least - 1}))`);
    return symbol(this.names.define(wish, { law }));
  }
}
