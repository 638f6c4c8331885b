/** Gives a symbol to the size of each role that takes the nodes which the settings leave over. */
import { negated, sumOfCounts } from "../algebra/count-sums.ts";
import type { NamedCounts, Shape } from "../algebra/named-counts.ts";
import type { System } from "../algebra/shorten.ts";
import { namesIn, symbol, type Term, textOf } from "../algebra/terms.ts";
import { lawTerms } from "./dictionary.ts";
import { exactLaw, termOfLaw } from "./laws.ts";

/** The number of nodes of each role at each shape. */
export type RoleSizes = ReadonlyMap<Shape, ReadonlyMap<string, number>>;

/** Returns the law of each role's size. If only one role has none, it has the remaining nodes. */
function lawsOfSizes(sizes: RoleSizes, settings: readonly string[]): Map<string, Term> {
  const terms = lawTerms(settings);
  const roles = new Set(sizes.values().flatMap((one) => one.keys()));
  const laws = new Map<string, Term>();
  for (const role of roles) {
    const samples = [...sizes].map(([shape, one]) => ({ shape, value: one.get(role) ?? 0, error: 0 }));
    const law = exactLaw(terms, samples);
    if (law !== null) laws.set(role, termOfLaw(law));
  }
  const lawless = [...roles.difference(laws)];
  if (lawless.length === 1)
    laws.set(lawless[0], sumOfCounts([symbol("nodes"), ...laws.values().map(negated)]));
  return laws;
}

/** Names the sizes that depend on both the cluster size and a setting, and returns their laws. The others are short. */
export function namedSizes(sizes: RoleSizes, settings: readonly string[], counts: NamedCounts): System {
  const named: Record<string, Term> = {};
  for (const [role, term] of settings.length === 0 ? [] : lawsOfSizes(sizes, settings)) {
    const names = new Set(namesIn(term));
    if (!names.has("nodes") || names.size === 1) continue;
    const wish = {
      letter: "n",
      index: role.split(" that receives ").at(-1) as string,
      meaning: `number of nodes that are a ${role}`,
    };
    named[textOf(counts.define(wish, { kind: "law", term }))] = term;
  }
  return named;
}
