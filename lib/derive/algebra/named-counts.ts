/** The counts of a derivation that have names: the sizes of roles, long laws, and counts without an exact law. */
import { type Symbols, sub } from "../../formula/field-symbols.ts";
import type { System } from "./shorten.ts";
import {
  approximate,
  call,
  namesIn,
  number,
  symbol,
  type Term,
  textOf,
  type Values,
  valueAt,
} from "./terms.ts";

/** The cluster size, as `nodes`, and the settings without a unit that a formula may contain, by their input names. */
export type Shape = Values & { readonly nodes: number };

/** The values of a count without a law, by cluster size in ascending order. */
export type Listed = readonly (readonly [nodes: number, value: number])[];

export type Definition =
  | { readonly kind: "law"; readonly term: Term }
  /** The count is at most this term, and equals it at some sizes. */
  | { readonly kind: "bound"; readonly term: Term }
  | { readonly kind: "listed"; readonly values: Listed };

export interface NamedCount {
  readonly name: string;
  readonly meaning: string;
  readonly definition: Definition;
}

/** The preferred name of a count, as in `k_vote`. A name that is taken gets a number. */
export interface Wish {
  readonly letter: string;
  readonly index: string;
  readonly meaning: string;
}

/** Returns the right-hand side of a count's equation. Listed values give no number at any other size. */
export const definingTerm = (definition: Definition): Term =>
  definition.kind === "listed"
    ? call("listed", [symbol("nodes"), ...definition.values.flat().map(number)])
    : definition.term;

/** Evaluates a count for the search of paths and waits. There, the nearest listed size stands in for any other. */
function countAt({ definition }: NamedCount, values: Shape): number {
  if (definition.kind !== "listed") return valueAt(definition.term, values);
  const distance = ([nodes]: Listed[number]): number => Math.abs(nodes - values.nodes);
  return definition.values.reduce((best, one) => (distance(one) < distance(best) ? one : best))[1];
}

const keyOf = (definition: Definition): string => `${definition.kind} ${textOf(definingTerm(definition))}`;

export class NamedCounts {
  readonly all = new Map<string, NamedCount>();
  /** The values at each shape so far. A new count empties it. */
  private known = new WeakMap<Shape, Shape>();

  /** Returns the symbol of a count. Counts with the same definition share one. */
  define({ letter, index, meaning }: Wish, definition: Definition): Term {
    const twin = this.all.values().find((one) => keyOf(one.definition) === keyOf(definition));
    if (twin !== undefined) return symbol(twin.name);
    const joined = index.replace(/ ./g, (start) => start.toUpperCase());
    const stem = `${letter}_${joined.replace(/[^A-Za-z0-9]/g, "") || "work"}`;
    let name = stem;
    for (let i = 2; this.all.has(name); i++) name = `${stem}${i}`;
    this.all.set(name, { name, meaning, definition });
    this.known = new WeakMap();
    return symbol(name);
  }

  /** Returns a shape with the value of every count. */
  at(shape: Shape): Shape {
    const known = this.known.get(shape);
    if (known !== undefined) return known;
    const values: Record<string, number> & Shape = { ...shape };
    for (const count of this.all.values()) values[count.name] = countAt(count, values);
    this.known.set(shape, values);
    return values;
  }

  /** Whether a term reads a count with a kind of definition. */
  reads(term: Term, kind: Definition["kind"]): boolean {
    return namesIn(term).some((name) => this.all.get(name)?.definition.kind === kind);
  }

  isExact(term: Term): boolean {
    return !this.reads(term, "listed") && !this.reads(term, "bound");
  }

  /** Marks a count as approximate if it reads a bound or listed values. */
  marked(term: Term): Term {
    return this.isExact(term) ? term : approximate(term);
  }

  get equations(): System {
    return Object.fromEntries(
      this.all.values().map(({ name, definition }) => [name, definingTerm(definition)]),
    );
  }

  get symbols(): Symbols {
    const entries = this.all.values().map(({ name, meaning }) => {
      const [text, tex] = sub(...(name.split("_") as [string, string]));
      return [name, { text, tex, dimension: "one", meaning }];
    });
    return Object.fromEntries(entries);
  }
}
