/** Reads the equations of one or two formulas as terms, and keeps the names that the formulas define. */
import { mapValues } from "../../core/collections/records.ts";
import { orElse } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import { termOf } from "../../derive/algebra/read-term.ts";
import type { System } from "../../derive/algebra/shorten.ts";
import {
  namesIn,
  number,
  replaced,
  substituted,
  symbol,
  type Term,
  textOf,
} from "../../derive/algebra/terms.ts";
import { readEquation } from "../../formula/equation.ts";
import { BUILT_IN, CONSTANTS, callsOf } from "../../formula/expression.ts";
import { LITERAL } from "../../formula/model-point.ts";
import type { AnyModel, NumberInput } from "../../formula/model-types.ts";
import type { Case } from "../../measure/comparison/bound-inputs.ts";
import type { CompareSpec } from "../../measure/comparison/comparison.ts";
import { inputsOf } from "../../measure/comparison/model-answer.ts";

/** One output of a model at a point. */
export interface Expressed {
  readonly spec: CompareSpec;
  readonly output: string;
  readonly at: Case;
}

/** How a symbol is written. */
export interface Label {
  readonly text: string;
  readonly tex: string;
}

/** A setting or a constant. A bandwidth is in bytes per second, as the equations read. */
interface Input {
  readonly dimension: Dimension;
  readonly value: number;
}

/** The symbols that some terms use. Each is an input or has a definition. */
export interface Scope {
  readonly inputs: Record<string, Input>;
  /** In the order of evaluation. */
  readonly definitions: Record<string, Term>;
  readonly labels: Record<string, Label>;
}

export interface Expansion extends Scope {
  readonly term: Term;
}

export const scaleOf = (dimension: Dimension): number =>
  dimension === "bandwidth" ? CONSTANTS.bitsPerByte : 1;

/** Returns the right side of an output, and its symbols. Returns nothing unless it is a user's plain arithmetic. */
export function expansionOf({ spec, output, at }: Expressed): Expansion | undefined {
  if (spec.model.text === undefined || spec.closedLoop) return undefined;
  const model = spec.model as unknown as AnyModel;
  const given = inputsOf(spec, at) as Readonly<Record<string, unknown>>;
  const equations = model.equations.map((text) => readEquation(model.id, text));
  const byTarget = new Map(equations.map((one) => [one.target, one]));
  const declared = { ...model.between, ...model.outputs };
  const scope: Scope = { inputs: {}, definitions: {}, labels: {} };
  const readInput = (name: string): Term => {
    const { dimension, tex, meaning, default: usual } = model.inputs[name] as NumberInput;
    const isLiteral = name.startsWith(LITERAL);
    const key = isLiteral ? `${LITERAL}_${meaning.replace(/\W/g, "_")}` : name;
    scope.inputs[key] = { dimension, value: Number(given[name] ?? usual) / scaleOf(dimension) };
    scope.labels[key] = { text: isLiteral ? meaning : name, tex };
    return symbol(key);
  };
  const readRight = (name: string): Term => {
    const equation = byTarget.get(name);
    if (equation === undefined) return readInput(name);
    if ([...callsOf(equation.expression)].some((one) => !(one in BUILT_IN))) throw new TypeError("not plain");
    return replaced(termOf(equation.right), (part) =>
      part.kind === "symbol" ? readName(part.name) : undefined,
    );
  };
  const readName = (name: string): Term => {
    if (Object.hasOwn(CONSTANTS, name)) return number(name === "bitsPerByte" ? 1 : CONSTANTS[name]);
    if (!byTarget.has(name)) return readInput(name);
    if (!Object.hasOwn(scope.definitions, name)) {
      scope.definitions[name] = readRight(name);
      scope.labels[name] = { text: name, tex: declared[name].tex };
    }
    return symbol(name);
  };
  return orElse([TypeError], undefined, () => ({ ...scope, term: readRight(output) }));
}

/** Whether a term uses a symbol, directly or through a definition. */
export function dependsOn(term: Term, name: string, definitions: System): boolean {
  return namesIn(term).some(
    (one) =>
      one === name || (Object.hasOwn(definitions, one) && dependsOn(definitions[one], name, definitions)),
  );
}

/** Writes out the definitions for which `opens` holds, at any depth. */
export function opened(term: Term, definitions: System, opens: (definition: Term) => boolean): Term {
  return replaced(term, (part) => {
    if (part.kind !== "symbol" || !Object.hasOwn(definitions, part.name)) return undefined;
    const definition = definitions[part.name];
    return opens(definition) ? opened(definition, definitions, opens) : part;
  });
}

/** Two formulas in one scope. */
export interface Joined extends Scope {
  readonly terms: readonly Term[];
  /** The symbols that have the index of their side. */
  readonly indexed: readonly string[];
}

/** Whether both formulas have a name, and it means different things in them. */
function differs(name: string, both: readonly Expansion[]): boolean {
  if (!both.every(({ labels }) => Object.hasOwn(labels, name))) return false;
  const [first, second] = both.map(({ definitions }): Term | undefined => definitions[name]);
  if (first === undefined && second === undefined)
    return both[0].inputs[name].value !== both[1].inputs[name].value;
  if (first === undefined || second === undefined || textOf(first) !== textOf(second)) return true;
  return namesIn(first).some((one) => differs(one, both));
}

/** Puts two formulas in one scope. A count in which they differ becomes its number, and any other name gets an index. */
export function joined(both: readonly Expansion[]): Joined {
  const scope: Scope = { inputs: {}, definitions: {}, labels: {} };
  const taken = new Set(both.flatMap(({ labels }) => Object.keys(labels)));
  const indexed: string[] = [];
  const indexedName = (name: string, side: number): string =>
    taken.has(`${name}_${side}`) ? indexedName(`${name}_${side}`, side) : `${name}_${side}`;
  const terms = both.map((own, i) => {
    const keys = mapValues(own.labels, (_, name) => (differs(name, both) ? indexedName(name, i + 1) : name));
    const renamed: Record<string, Term> = mapValues(keys, (key) => symbol(key));
    for (const [name, input] of Object.entries(own.inputs)) {
      if (keys[name] !== name && input.dimension === "one") renamed[name] = number(input.value);
      else scope.inputs[keys[name]] = input;
    }
    for (const [name, term] of Object.entries(own.definitions))
      scope.definitions[keys[name]] = substituted(term, renamed);
    for (const [name, label] of Object.entries(own.labels)) {
      const key = keys[name];
      if (key !== name) indexed.push(key);
      scope.labels[key] = key === name ? label : { text: key, tex: `{${label.tex}}^{(${i + 1})}` };
    }
    return substituted(own.term, renamed);
  });
  return { ...scope, terms, indexed };
}
