/**
 * Turns a model definition into a validated program, which is a list of equations and conditions in
 * evaluation order. Each condition is checked as soon as all of its symbols are defined. Errors in a
 * definition are reported here, at load time.
 */

import { DomainError, show, unknownName } from "../core/errors.ts";
import { type DimensionText, readDimension } from "./dimension.ts";
import { checkAssignment, type Kind, kindOf, type Signature } from "./dimension-check.ts";
import { type Condition, checkName, type Equation, readCondition, readEquation } from "./equation.ts";
import { symbolsOf } from "./expression.ts";
import type { InputTable, ModelDefinition, ModelInput, ModelSymbol, Quantity } from "./model-types.ts";

export type AnyDefinition = ModelDefinition<InputTable, Readonly<Record<string, Quantity>>>;

export type Statement =
  | { readonly does: "assign"; readonly equation: Equation; readonly reads: ReadonlySet<string> }
  /** A precondition. Violating it throws a DomainError. */
  | { readonly does: "require"; readonly condition: Condition; readonly reads: ReadonlySet<string> }
  /** A condition for the existence of a steady state. */
  | { readonly does: "stabilise"; readonly condition: Condition; readonly reads: ReadonlySet<string> };

type Guard = Exclude<Statement, { readonly does: "assign" }>;

function guards(id: string, does: Guard["does"], texts: readonly string[] = []): Guard[] {
  return texts.map((text) => {
    const stated = readCondition(id, text);
    const condition = does === "stabilise" ? withMargin(stated) : stated;
    return { does, condition, reads: symbolsOf(condition.expression) };
  });
}

/** Tightens `x < 1` slightly, so that a utilization of 1 is unstable even if rounding leaves it just below 1. */
function withMargin({ text, expression }: Condition): Condition {
  const { op, right } = expression;
  if (op !== "<" || right.kind !== "number" || right.value !== 1) return { text, expression };
  return { text, expression: { ...expression, right: { kind: "number", value: 1 - 1e-14 } } };
}

export interface Program {
  readonly id: string;
  readonly inputs: InputTable;
  readonly outputs: readonly string[];
  readonly statements: readonly Statement[];
  readonly equations: ReadonlyMap<string, Equation>;
  readonly functions: ReadonlyMap<string, (...args: never[]) => unknown>;
}

export function isNumberInput(input: ModelInput): input is Extract<ModelInput, { dimension: DimensionText }> {
  return input.kind === undefined || input.kind === "number";
}

function kindOfInput(where: string, input: ModelInput): Kind {
  if (isNumberInput(input)) return readDimension(where, input.dimension);
  return input.kind === "choice" ? "choice" : (input as { readonly type: string }).type;
}

function kindOfSymbol(where: string, symbol: ModelSymbol): Kind {
  return "type" in symbol ? symbol.type : readDimension(where, symbol.dimension);
}

/** Parses the type of a function argument or result: the label of a structured value, or else a dimension. */
function kindOfText(text: string, labels: ReadonlySet<string>, where: string): Kind {
  return labels.has(text) ? text : readDimension(where, text);
}

function signatures(definition: AnyDefinition): Map<string, Signature> {
  const labels = new Set<string>(["choice"]);
  for (const input of Object.values(definition.inputs)) {
    if (input.kind === "structured") labels.add(input.type);
  }
  for (const symbol of Object.values(definition.between ?? {})) if ("type" in symbol) labels.add(symbol.type);
  const found = new Map<string, Signature>();
  for (const [name, f] of Object.entries(definition.functions ?? {})) {
    const where = `${definition.id}: function ${name}`;
    checkName(where, name);
    found.set(name, {
      arguments: f.arguments.map((text) => kindOfText(text, labels, where)),
      result: kindOfText(f.result, labels, where),
    });
  }
  return found;
}

/**
 * Parses and validates a definition.
 *
 * @throws DomainError or UsageError naming the model and the line
 */
export function programOf(definition: AnyDefinition): Program {
  const { id, inputs, outputs } = definition;
  const functions = signatures(definition);
  const known = new Map<string, Kind>();
  for (const [name, input] of Object.entries(inputs)) {
    checkName(`${id}: input`, name);
    known.set(name, kindOfInput(`${id}: input ${name}`, input));
  }
  const declared = new Map<string, Kind>();
  for (const [name, symbol] of [...Object.entries(definition.between ?? {}), ...Object.entries(outputs)]) {
    checkName(`${id}: symbol`, name);
    if (known.has(name) || declared.has(name))
      throw new DomainError(`${id}: symbol ${name} is declared twice`);
    declared.set(name, kindOfSymbol(`${id}: symbol ${name}`, symbol));
  }
  const statements: Statement[] = [];
  const equations = new Map<string, Equation>();
  const check = ({ text, expression }: Condition): void => {
    kindOf(expression, { where: `${id}: condition ${JSON.stringify(text)}`, symbols: known, functions });
  };
  let pendingGuards: Guard[] = [
    ...guards(id, "require", definition.requires),
    ...guards(id, "stabilise", definition.stable),
  ];
  const placeReadyGuards = (): void => {
    pendingGuards = pendingGuards.filter((guard) => {
      if (![...guard.reads].every((name) => known.has(name))) return true;
      check(guard.condition);
      statements.push(guard);
      return false;
    });
  };
  placeReadyGuards();
  for (const text of definition.equations) {
    const equation = readEquation(id, text);
    const at = { where: `${id}: equation ${JSON.stringify(text)}`, symbols: known, functions };
    const wanted = declared.get(equation.target);
    if (wanted === undefined) throw unknownName(at.where, "symbol", equation.target, [...declared.keys()]);
    if (known.has(equation.target)) throw new DomainError(`${at.where} defines ${equation.target} again`);
    checkAssignment(equation.expression, equation.target, wanted, at);
    known.set(equation.target, wanted);
    equations.set(equation.target, equation);
    statements.push({ does: "assign", equation, reads: symbolsOf(equation.expression) });
    placeReadyGuards();
  }
  for (const guard of pendingGuards) check(guard.condition);
  const program: Program = {
    id,
    inputs,
    outputs: Object.keys(outputs),
    statements,
    equations,
    functions: new Map(Object.entries(definition.functions ?? {}).map(([name, f]) => [name, f.compute])),
  };
  checkUse(program, declared);
  return program;
}

/** Checks that every declared symbol is defined, and that every input and symbol is used. */
function checkUse(program: Program, declared: ReadonlyMap<string, Kind>): void {
  for (const name of declared.keys()) {
    if (!program.equations.has(name)) {
      throw new DomainError(`${program.id}: symbol ${name} is declared but no equation defines it`);
    }
  }
  const live = neededFor(program, program.outputs);
  for (const name of [...Object.keys(program.inputs), ...declared.keys()]) {
    if (!live.has(name)) throw new DomainError(`${program.id}: ${name} has no effect on any output`);
  }
}

/**
 * Returns the symbols that must be computed: the given outputs, and every symbol that one of these outputs or
 * a condition depends on.
 */
export function neededFor(program: Program, outputs: readonly string[]): Set<string> {
  const needed = new Set<string>(outputs);
  for (let i = program.statements.length - 1; i >= 0; i--) {
    const statement = program.statements[i];
    if (statement.does === "assign" && !needed.has(statement.equation.target)) continue;
    for (const name of statement.reads) needed.add(name);
  }
  return needed;
}

/** Throws a UsageError that suggests the closest match if any of `names` is not in `known`. */
export function checkKnownNames(
  where: string,
  noun: string,
  names: readonly string[],
  known: readonly string[],
): void {
  for (const name of names) {
    if (!known.includes(name)) throw unknownName(where, noun, String(name), known);
  }
}

/**
 * Formats a number for messages, as in `utilisation 1.200`. Very large or small values get four significant
 * digits instead of three decimals.
 */
export function showMeasure(value: number): string {
  if (!Number.isFinite(value)) return show(value);
  return Math.abs(value) < 1e6 && Math.abs(value) >= 0.001 ? value.toFixed(3) : value.toPrecision(4);
}
