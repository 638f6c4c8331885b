/** Finds the equation behind an optimum or a crossover: that of the two demands, or the two formulas, that meet there. */
import { mapValues } from "../../core/collections/records.ts";
import { orElse } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import { termOf } from "../../derive/algebra/read-term.ts";
import {
  namesIn,
  number,
  partsOf,
  product,
  replaced,
  substituted,
  symbol,
  type Term,
  textOf,
  valueAt,
} from "../../derive/algebra/terms.ts";
import type { Values } from "../../derive/trace/inputs.ts";
import { paperLatex, readEquation } from "../../formula/equation.ts";
import { BUILT_IN, CONSTANTS, callsOf } from "../../formula/expression.ts";
import { LITERAL } from "../../formula/model-point.ts";
import type { AnyModel, NumberInput } from "../../formula/model-types.ts";
import type { Case } from "../../measure/comparison/bound-inputs.ts";
import type { CompareSpec } from "../../measure/comparison/comparison.ts";
import { inputsOf } from "../../measure/comparison/model-answer.ts";
import { solutionsOf, unrounded } from "./solve.ts";

/** An equation in the syntax of `formula`, and typeset. */
export interface Written {
  readonly text: string;
  readonly latex: string;
}

/** The equation that holds at an optimum or a crossover. */
export interface Meeting extends Written {
  /** Null unless the equation is linear or quadratic in the setting, and its solution matches the number. */
  readonly solution:
    | (Written & {
        /** Its value at this point, in SI units. */
        readonly value: number;
        /** Whether the solution ignores a rounding. */
        readonly isUnrounded: boolean;
      })
    | null;
}

/** One output of a model at a point. */
export interface Expressed {
  readonly spec: CompareSpec;
  readonly output: string;
  readonly at: Case;
}

/** A setting or a constant. A bandwidth is in bytes per second, as the equations read. */
interface Known {
  readonly text: string;
  readonly tex: string;
  readonly dimension: Dimension;
  readonly value: number;
}

interface Expansion {
  readonly term: Term;
  readonly symbols: Readonly<Record<string, Known>>;
}

const scaleOf = (dimension: Dimension): number => (dimension === "bandwidth" ? CONSTANTS.bitsPerByte : 1);

/** Writes an output in terms of settings and named constants. Returns nothing unless it is a user's plain arithmetic. */
function expansionOf({ spec, output, at }: Expressed): Expansion | undefined {
  if (spec.model.text === undefined || spec.closedLoop) return undefined;
  const { id, equations, inputs, between, outputs } = spec.model as unknown as AnyModel;
  const given = inputsOf(spec, at) as Readonly<Record<string, unknown>>;
  const rights = new Map(equations.map((text) => readEquation(id, text)).map((one) => [one.target, one]));
  const symbols: Record<string, Known> = {};
  const expand = (name: string, constant?: string): Term => {
    const equation = rights.get(name);
    if (Object.hasOwn(CONSTANTS, name)) return number(name === "bitsPerByte" ? 1 : CONSTANTS[name]);
    if (equation !== undefined) {
      if ([...callsOf(equation.expression)].some((one) => !(one in BUILT_IN)))
        throw new TypeError("not plain");
      const term = substituted(termOf(equation.right), { bitsPerByte: number(1) });
      if (term.kind === "symbol" && term.name.startsWith(LITERAL)) return expand(term.name, name);
      return replaced(term, (part) => (part.kind === "symbol" ? expand(part.name) : undefined));
    }
    const { dimension, tex, meaning, default: usual } = inputs[name] as NumberInput;
    const isLiteral = name.startsWith(LITERAL);
    const key = constant ?? (isLiteral ? `${LITERAL}_${meaning.replace(/\W/g, "_")}` : name);
    symbols[key] = {
      text: constant ?? (isLiteral ? meaning : name),
      tex: constant === undefined ? tex : { ...between, ...outputs }[constant].tex,
      dimension,
      value: Number(given[name] ?? usual) / scaleOf(dimension),
    };
    return symbol(key);
  };
  return orElse([TypeError], undefined, () => ({ term: expand(output), symbols }));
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

function endsOf(symbols: Expansion["symbols"], { name, low, high }: Bracket): Values[] {
  const values = mapValues(symbols, ({ value }) => value);
  return [low, high].map((end) => ({ ...values, [name]: end / scaleOf(symbols[name].dimension) }));
}

/** A rounding can move a meeting by this fraction of its value, or by one whole step. */
const ROUNDING = 0.1;

function meetingOf(given: readonly [Term, Term], symbols: Expansion["symbols"], bracket: Bracket): Meeting {
  const { name, low, high } = bracket;
  const [values] = endsOf(symbols, bracket);
  const write = (terms: readonly Term[]): Written => {
    const notation = { symbol: (one: string) => symbols[one].tex, call: () => "" };
    const hasUnits = terms.flatMap(namesIn).some((one) => one.startsWith(LITERAL));
    const named = mapValues(symbols, ({ text }) => symbol(text));
    return {
      text: terms.map((term) => textOf(substituted(term, named))).join(" = "),
      latex: terms.map((term) => paperLatex(textOf(term), notation, hasUnits)).join(" = "),
    };
  };
  // Two capacities meet where their demands do.
  const areInverses = given.every(
    (one) => one.kind === "product" && one.over.length === 0 && one.under.length > 0,
  );
  const sides = areInverses ? given.map((one) => product([], [one])) : given;
  const [left, right] = sides.map((one) => unrounded(one, name));
  const isUnrounded = String([left, right].map(textOf)) !== String(sides.map(textOf));
  const slack = isUnrounded
    ? Math.max(symbols[name].dimension === "one" ? 1 : 0, ROUNDING * high)
    : 1e-9 * high;
  const solution = solutionsOf([left, right], name, values, (one) => symbols[one].dimension === "one")
    .map((term) => ({ term, value: valueAt(term, values) * scaleOf(symbols[name].dimension) }))
    .find(({ value }) => value >= low - slack && value <= high + slack);
  return {
    ...write(sides),
    solution: solution
      ? { ...write([symbol(name), solution.term]), value: solution.value, isUnrounded }
      : null,
  };
}

/** Returns the equation of the two terms that take over from each other at an optimum, if that is its cause. */
export function optimumEquation(expressed: Expressed, bracket: Bracket): Meeting | null {
  const found = expansionOf(expressed);
  if (found === undefined || !(bracket.name in found.symbols)) return null;
  const [low, high] = endsOf(found.symbols, bracket);
  const sides = switchIn(found.term, low, high);
  const [before, after] = [low, high].map((end) => {
    const smooth = unrounded(resolved(found.term, end), bracket.name);
    return Math.sign(valueAt(smooth, high) - valueAt(smooth, low));
  });
  return sides === undefined || before === after ? null : meetingOf(sides, found.symbols, bracket);
}

/** Returns the equation of two formulas that cross. A setting in which the systems differ gets a number or an index. */
export function crossingEquation(both: readonly Expressed[], bracket: Bracket): Meeting | null {
  const found = both.flatMap((one) => expansionOf(one) ?? []);
  if (found.length < 2) return null;
  const symbols: Record<string, Known> = {};
  const terms = found.map((own, i) => {
    const by = mapValues(own.symbols, (known, name) => {
      const isShared = known.value === (found[1 - i].symbols[name] ?? known).value;
      if (!isShared && known.dimension === "one") return number(known.value);
      const key = isShared ? name : `${name}_${i + 1}`;
      symbols[key] = isShared ? known : { ...known, text: key, tex: `{${known.tex}}^{(${i + 1})}` };
      return symbol(key);
    });
    return substituted(own.term, by);
  });
  if (!(bracket.name in symbols)) return null;
  const ends = endsOf(symbols, bracket);
  const [before, after] = ends.map((end) => Math.sign(valueAt(terms[0], end) - valueAt(terms[1], end)));
  // The winner also changes where one system saturates.
  if (before === after) return null;
  const areRates = both[0].spec.model.outputs[both[0].output].dimension === "rate";
  const [left, right] = terms.map((term) => resolved(areRates ? product([], [term]) : term, ends[1]));
  return meetingOf([left, right], symbols, bracket);
}
