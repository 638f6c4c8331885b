/** Shortens a solution by giving letters to the parts of its equation that do not depend on the unknown. */
import { negated } from "../../derive/algebra/count-sums.ts";
import {
  namesIn,
  number,
  partsOf,
  product,
  sum,
  symbol,
  type Term,
  termsIn,
  textOf,
  withParts,
} from "../../derive/algebra/terms.ts";
import type { Label } from "./expansion.ts";

/** A part with more characters than this gets a letter. */
const MAX_UNNAMED = 20;
/** Letters that do not read as a constant, a digit, or a unit. */
const LETTERS = [..."abcdfgjkpqruvwxyz"];

/** Writes a term as a sum of products, if that is no longer. */
export function flattened(term: Term): Term {
  const flat = sum(summandsOf(term));
  return textOf(flat).length <= textOf(term).length ? flat : term;
}

function summandsOf(term: Term): Term[] {
  if (term.kind === "sum") return term.terms.flatMap(summandsOf);
  if (term.kind !== "product") return [term];
  let summands = [product([number(term.factor)], term.under)];
  for (const factor of term.over)
    summands = summands.flatMap((one) => summandsOf(factor).map((other) => product([one, other])));
  return summands;
}

export class NamedParts {
  /** The parts by their letters, in the order of evaluation. */
  readonly definitions: Record<string, Term> = {};
  private readonly unknown: string;
  private readonly free: string[];

  /** @param taken the symbols of the formulas, which a letter must not resemble */
  constructor(unknown: string, taken: readonly Label[]) {
    this.unknown = unknown;
    this.free = LETTERS.filter((letter) => !taken.some(({ text, tex }) => text === letter || tex === letter));
  }

  /** Returns the letter of a part, or the part itself if it is short. Equal parts share a letter. */
  named(part: Term): Term {
    const text = textOf(part);
    if (text.length <= MAX_UNNAMED || part.kind === "symbol") return part;
    const known = Object.keys(this.definitions).find((one) => textOf(this.definitions[one]) === text);
    const letter = known ?? this.free.shift();
    if (letter === undefined) return part;
    this.definitions[letter] = part;
    return symbol(letter);
  }

  /** Names the parts of an equation. The summands without the unknown become one difference, on the left. */
  inEquation(sides: readonly [Term, Term]): [Term, Term] {
    const [left, right] = sides.map((side) => this.split(side));
    if (left.varying.length === 0 || right.varying.length === 0)
      return [this.within(sides[0]), this.within(sides[1])];
    const difference = this.named(sum([...left.fixed, ...right.fixed.map(negated)]));
    return [sum([difference, this.within(sum(left.varying))]), this.within(sum(right.varying))];
  }

  private varies(term: Term): boolean {
    return namesIn(term).includes(this.unknown);
  }

  private split(term: Term): { readonly fixed: Term[]; readonly varying: Term[] } {
    const summands = termsIn(term);
    return {
      fixed: summands.filter((one) => !this.varies(one)),
      varying: summands.filter((one) => this.varies(one)),
    };
  }

  private within(term: Term): Term {
    if (!this.varies(term)) return this.named(term);
    if (term.kind !== "sum")
      return withParts(
        term,
        partsOf(term).map((part) => this.within(part)),
      );
    const { fixed, varying } = this.split(term);
    return sum([this.named(sum(fixed)), ...varying.map((part) => this.within(part))]);
  }
}
