/** Finds the equation behind an optimum or a crossover: that of the two demands, or the two formulas, that meet there. */

import { mapValues } from "../../core/collections/records.ts";
import { neededFor, type System, solved } from "../../derive/algebra/shorten.ts";
import {
  namesIn,
  partsOf,
  product,
  replaced,
  substituted,
  symbol,
  type Term,
  textOf,
  type Values,
  valueAt,
} from "../../derive/algebra/terms.ts";
import { paperLatex } from "../../formula/equation.ts";
import { LITERAL } from "../../formula/model-point.ts";
import { dependsOn, type Expressed, expansionOf, joined, opened, type Scope, scaleOf } from "./expansion.ts";
import { flattened, NamedParts } from "./named-parts.ts";
import { solutionsOf, unrounded } from "./solve.ts";

/** An equation in the syntax of `formula`, and typeset. */
export interface Written {
  readonly text: string;
  readonly latex: string;
}

/** An equation, and the definitions of the names that it introduces. */
export interface Defined extends Written {
  /** In the order of evaluation. */
  readonly definitions: readonly Written[];
}

/** An equation's solution for a setting. It may use the equation's definitions. */
export interface Solution extends Defined {
  /** Its value at this point, in SI units. */
  readonly value: number;
  /** Whether the solution ignores a rounding. */
  readonly isUnrounded: boolean;
}

/** The equation that holds at an optimum or a crossover. */
export interface Meeting extends Defined {
  /** Whether some names have the index of their side, as `D_1` and `D_2` do. */
  readonly hasIndexes: boolean;
  /** Null unless the equation is linear or quadratic in the setting, and its solution is short and matches the number. */
  readonly solution: Solution | null;
}

const isChoice = (term: Term): boolean => term.kind === "call" && ["max", "min"].includes(term.name);

/** Returns the argument of a maximum or a minimum that gives its value. */
const activeIn = (choice: Term, values: Values): Term =>
  partsOf(choice).find((part) => valueAt(part, values) === valueAt(choice, values)) ?? partsOf(choice)[0];

const resolved = (term: Term, values: Values): Term =>
  replaced(term, (part) => (isChoice(part) ? resolved(activeIn(part, values), values) : undefined));

/** Finds the outermost maximum or minimum that changes its argument between two points, and returns both arguments. */
function switchIn(term: Term, low: Values, high: Values): [Term, Term] | undefined {
  if (!isChoice(term))
    return partsOf(term)
      .map((part) => switchIn(part, low, high))
      .find(Boolean);
  const [before, after] = [low, high].map((values) => activeIn(term, values));
  return before === after ? switchIn(before, low, high) : [resolved(before, low), resolved(after, high)];
}

/** The values of a setting between which two terms meet. */
export interface Bracket {
  readonly name: string;
  readonly low: number;
  readonly high: number;
}

/** Returns the values of all symbols at both ends of a bracket. */
function endsOf({ inputs, definitions }: Scope, { name, low, high }: Bracket): Values[] {
  const values = mapValues(inputs, ({ value }) => value);
  const scale = scaleOf(inputs[name].dimension);
  return [low, high].map((end) => solved(definitions, { ...values, [name]: end / scale }));
}

/** Writes out every definition that depends on a setting. */
const inSetting = (term: Term, name: string, { definitions }: Scope): Term =>
  opened(term, definitions, (definition) => dependsOn(definition, name, definitions));

const hasChoice = (term: Term): boolean => isChoice(term) || partsOf(term).some(hasChoice);

/** Writes out the definitions that hide a maximum or a minimum of terms that depend on a setting. */
function withVisibleChoices(term: Term, name: string, scope: Scope): Term {
  const { definitions } = scope;
  const hidesChoice = (definition: Term): boolean =>
    dependsOn(definition, name, definitions) && hasChoice(inSetting(definition, name, scope));
  return opened(term, definitions, hidesChoice);
}

function written(sides: readonly Term[], labels: Scope["labels"]): Written {
  const notation = { symbol: (one: string) => labels[one].tex, call: () => "" };
  const hasUnits = sides.flatMap(namesIn).some((one) => one.startsWith(LITERAL));
  const named = mapValues(labels, ({ text }) => symbol(text));
  return {
    text: sides.map((term) => textOf(substituted(term, named))).join(" = "),
    latex: sides.map((term) => paperLatex(textOf(term), notation, hasUnits)).join(" = "),
  };
}

function defined(sides: readonly Term[], definitions: System, labels: Scope["labels"]): Defined {
  const needed = Object.entries(neededFor(definitions, sides.flatMap(namesIn)));
  return {
    ...written(sides, labels),
    definitions: needed.map(([name, term]) => written([symbol(name), term], labels)),
  };
}

/** A rounding can move a meeting by this fraction of its value, or by one whole step. */
const ROUNDING = 0.1;
/** A solution of up to this many characters needs no names for its parts. */
const MAX_PLAIN = 80;
/** Most characters on the right sides of a solution and of its named parts. */
const MAX_SOLUTION = 200;

/** The right side of a solution, and the parts that it names. */
interface Root {
  readonly term: Term;
  readonly parts: System;
  readonly value: number;
}

const lengthOf = ({ term, parts }: Root): number =>
  [term, ...Object.values(parts)].map(textOf).join("").length;

/** Solves an equation with and without names for its parts. Returns the more readable of the roots in a bracket. */
function rootIn(sides: readonly [Term, Term], scope: Scope, bracket: Bracket): Root | undefined {
  const { name, low, high } = bracket;
  const { inputs, labels } = scope;
  const [values] = endsOf(scope, bracket);
  const isCount = (one: string): boolean => inputs[one]?.dimension === "one";
  const among = (terms: readonly Term[], named: System): Root | undefined => {
    const roots = terms.map((term): Root => {
      const parts = neededFor(named, namesIn(term));
      const value = valueAt(term, solved(parts, values)) * scaleOf(inputs[name].dimension);
      return { term, parts, value };
    });
    return roots.find(({ value }) => value >= low && value <= high);
  };
  const plain = among(solutionsOf(sides, name, values, isCount), {});
  if (plain === undefined || lengthOf(plain) <= MAX_PLAIN) return plain;
  const parts = new NamedParts(name, Object.values(labels));
  const shortSides = parts.inEquation(sides);
  const withParts = solved(parts.definitions, values);
  const terms = solutionsOf(shortSides, name, withParts, isCount, (coefficient) =>
    parts.named(flattened(coefficient)),
  );
  const short = among(terms, parts.definitions);
  return short !== undefined && lengthOf(short) <= MAX_SOLUTION ? short : plain;
}

function solutionOf(sides: readonly Term[], scope: Scope, { name, low, high }: Bracket): Solution | null {
  const exact = sides.map((side) => inSetting(side, name, scope));
  const [left, right] = exact.map((side) => unrounded(side, name));
  const isUnrounded = textOf(left) !== textOf(exact[0]) || textOf(right) !== textOf(exact[1]);
  const step = scope.inputs[name].dimension === "one" ? 1 : 0;
  const slack = isUnrounded ? Math.max(step, ROUNDING * high) : 1e-9 * high;
  const root = rootIn([left, right], scope, { name, low: low - slack, high: high + slack });
  if (root === undefined || lengthOf(root) > MAX_SOLUTION) return null;
  const letters = mapValues(root.parts, (_, letter) => ({ text: letter, tex: letter }));
  const labels = { ...scope.labels, ...letters };
  return { ...defined([symbol(name), root.term], root.parts, labels), value: root.value, isUnrounded };
}

/** @param indexed the symbols that have the index of their side */
function meetingOf(
  given: readonly Term[],
  scope: Scope,
  bracket: Bracket,
  indexed: readonly string[],
): Meeting {
  // Two capacities meet where their demands do.
  const areInverses = given.every(
    (one) => one.kind === "product" && one.over.length === 0 && one.under.length > 0,
  );
  const sides = areInverses ? given.map((one) => product([], [one])) : given;
  const isUsed = (name: string): boolean => sides.some((side) => dependsOn(side, name, scope.definitions));
  return {
    ...defined(sides, scope.definitions, scope.labels),
    hasIndexes: indexed.some(isUsed),
    solution: solutionOf(sides, scope, bracket),
  };
}

/** Returns the equation of the two terms that take over from each other at an optimum, if that is its cause. */
export function optimumEquation(expressed: Expressed, bracket: Bracket): Meeting | null {
  const { name } = bracket;
  const found = expansionOf(expressed);
  if (found === undefined || !(name in found.inputs)) return null;
  const term = withVisibleChoices(found.term, name, found);
  const [low, high] = endsOf(found, bracket);
  const sides = switchIn(term, low, high);
  const [before, after] = [low, high].map((end) => {
    const smooth = unrounded(inSetting(resolved(term, end), name, found), name);
    return Math.sign(valueAt(smooth, high) - valueAt(smooth, low));
  });
  return sides === undefined || before === after ? null : meetingOf(sides, found, bracket, []);
}

/** Returns the equation of two formulas that cross. */
export function crossingEquation(both: readonly Expressed[], bracket: Bracket): Meeting | null {
  const found = both.flatMap((one) => expansionOf(one) ?? []);
  if (found.length < 2) return null;
  const scope = joined(found);
  if (!(bracket.name in scope.inputs)) return null;
  const terms = scope.terms.map((term) => withVisibleChoices(term, bracket.name, scope));
  const ends = endsOf(scope, bracket);
  const [before, after] = ends.map((end) => Math.sign(valueAt(terms[0], end) - valueAt(terms[1], end)));
  // The winner also changes where one system saturates.
  if (before === after) return null;
  const areRates = both[0].spec.model.outputs[both[0].output].dimension === "rate";
  const sides = terms.map((term) => resolved(areRates ? product([], [term]) : term, ends[1]));
  return meetingOf(sides, scope, bracket, scope.indexed);
}
