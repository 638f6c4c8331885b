/** The counts of a derivation that have names, because their laws are long or because they have none. */
import { type Symbols, sub } from "../../formula/field-symbols.ts";
import type { Shape } from "../trace/subject.ts";
import { type Term, textOf, valueAt } from "./terms.ts";

/** The values of a count without a law, by cluster size in ascending order. */
export type Listed = readonly (readonly [nodes: number, value: number])[];

export interface NamedCount {
  readonly name: string;
  readonly meaning: string;
  readonly definition: { readonly law: Term } | { readonly listed: Listed };
}

/** The preferred name of a count, as in `k_vote`. A name that is taken gets a number. */
export interface Wish {
  readonly letter: string;
  readonly index: string;
  readonly meaning: string;
}

/** Writes listed values as one expression. A size between two others has the value of the nearer one. */
export function listedText(listed: Listed, masters = 0): string {
  const choices = listed.slice(1).map(([next, other], i) => {
    const [nodes, value] = listed[i];
    return value === other ? "" : `nodes <= ${Math.floor((nodes + next) / 2) - masters} ? ${value} : `;
  });
  return choices.join("") + listed[listed.length - 1][1];
}

export const definitionText = ({ definition }: NamedCount): string =>
  "law" in definition ? textOf(definition.law) : listedText(definition.listed);

function countAt({ definition }: NamedCount, values: Shape): number {
  if ("law" in definition) return valueAt(definition.law, values);
  const distance = ([nodes]: Listed[number]): number => Math.abs(nodes - values.nodes);
  return definition.listed.reduce((best, one) => (distance(one) < distance(best) ? one : best))[1];
}

export class NamedCounts {
  readonly all = new Map<string, NamedCount>();

  /** Returns the name of a count. Counts with the same law or the same values share one. */
  define({ letter, index, meaning }: Wish, definition: NamedCount["definition"]): string {
    const text = definitionText({ name: "", meaning, definition });
    const known = [...this.all.values()].find((one) => definitionText(one) === text);
    if (known !== undefined) return known.name;
    const joined = index.replace(/ ./g, (start) => start.toUpperCase());
    const stem = `${letter}_${joined.replace(/[^A-Za-z0-9]/g, "") || "work"}`;
    let name = stem;
    for (let i = 2; this.all.has(name); i++) name = `${stem}${i}`;
    this.all.set(name, { name, meaning, definition });
    return name;
  }

  /** Returns a shape with the value of every count. */
  at(shape: Shape): Shape {
    const values: Record<string, number> & Shape = { ...shape };
    for (const count of this.all.values()) values[count.name] = countAt(count, values);
    return values;
  }

  isListed(name: string): boolean {
    return "listed" in (this.all.get(name)?.definition ?? {});
  }

  get symbols(): Symbols {
    const entries = [...this.all.values()].map(({ name, meaning }) => {
      const [text, tex] = sub(...(name.split("_") as [string, string]));
      return [name, { text, tex, dimension: "one", meaning }];
    });
    return Object.fromEntries(entries);
  }
}
