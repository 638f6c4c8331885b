/**
 * Evaluates a model at one point: parses its inputs, runs the generated code, and rejects non-finite results.
 */

import { withUnitTexts } from "../core/cell-units.ts";
import { checkNames, DomainError, show, UnstableError, UsageError } from "../core/errors.ts";
import { domainText, readParameter } from "../core/settings/parameters.ts";
import type { Notation } from "./equation.ts";
import { isListed } from "./expression.ts";
import type { PointFunction } from "./model-code.ts";
import { type AnyDefinition, isNumberInput, type Program, showMeasure } from "./model-program.ts";
import type { ModelAnswer, ModelInput, Quantity } from "./model-types.ts";
import type { PreparedModel } from "./prepared-formulas.ts";

export type Values = readonly unknown[];
export type Given = Readonly<Record<string, unknown>>;

/** The compiled form of a model, which all of its methods share. */
export interface Workings {
  readonly definition: AnyDefinition;
  readonly program: Program;
  readonly names: readonly string[];
  readonly point: PointFunction;
  /** Precompiled code and LaTeX, or null. */
  readonly prepared: PreparedModel | null;
  readonly out: Float64Array;
  readonly notation: Notation;
}

/** The start of every `reason`, on which programs may rely. */
const UNSTABLE = "unstable: ";

/** Returns the failed condition in the reason why a model has no steady state. */
export const causeOf = (reason: string): string =>
  reason.startsWith(UNSTABLE) ? reason.slice(UNSTABLE.length) : reason;

/** Returns the error for a value that is requested without a steady state. */
export function unstableError(id: string, reason: string): UnstableError {
  return new UnstableError(`${id}: unstable, ${causeOf(reason)}`);
}

export function readInput(id: string, name: string, given: unknown, input: ModelInput): unknown {
  if (input.kind === "structured") {
    return (input as { read(where: string, given: unknown): unknown }).read(`${id}: ${name}`, given);
  }
  return readParameter(id, name, given, input as Exclude<ModelInput, { kind: "structured" }>);
}

export function missingInputError(id: string, name: string, input: ModelInput): UsageError {
  const rule = isNumberInput(input) ? domainText(input) : "given";
  return new UsageError(`${id}: ${name} is missing (${input.meaning}; must be ${rule})`);
}

/** The start of the name of each constant input that stands for a number with a unit in a formula. */
export const LITERAL = "literal";

/** Rejects names that are not inputs. The message lists only the inputs that a user can set. */
export function checkInputNames({ definition, names }: Workings, given: readonly string[]): void {
  const unknown = given.filter((name) => !names.includes(name));
  if (unknown.length === 0) return;
  const settable = names.filter((name) => name.replace(/\d+$/, "") !== LITERAL);
  checkNames(definition.id, "parameter", unknown, settable);
}

export function readAll(w: Workings, row: Given): Values {
  const { id, inputs } = w.definition;
  const given = withUnitTexts(row);
  if (given === null || typeof given !== "object")
    throw new UsageError(`${id}: inputs must be an object, got ${show(given)}`);
  checkInputNames(w, Object.getOwnPropertyNames(given));
  return w.names.map((name) => {
    const input = inputs[name];
    const value = Object.hasOwn(given, name) ? given[name] : undefined;
    if (value !== undefined) return readInput(id, name, value, input);
    if (input.default === undefined) throw missingInputError(id, name, input);
    return input.default;
  });
}

export function evaluate(w: Workings, given: Given): ModelAnswer<Readonly<Record<string, Quantity>>> {
  return evaluateValues(w, readAll(w, given));
}

export function evaluateValues(w: Workings, values: Values): ModelAnswer<Readonly<Record<string, Quantity>>> {
  // A model function may reenter this model, so read the shared buffer before doing anything else.
  const code = w.point(w.out, ...values);
  if (code !== 0) return failedCondition(w, code - 1, w.out[0], w.out[1]);
  const outputs: Record<string, number> = {};
  for (const [i, name] of w.program.outputs.entries()) {
    const value = w.out[i];
    if (!Number.isFinite(value)) throw notFinite(w, name, value, values);
    outputs[name] = value;
  }
  return { stable: true, outputs };
}

function notFinite(w: Workings, name: string, value: number, values: Values): DomainError {
  const at = w.names.map((input, i) => `${input} ${show(values[i])}`).join(", ");
  return new DomainError(
    `${w.definition.id}: ${name} must be finite, got ${show(value)} (at ${at})${listedHint(w, value)}`,
  );
}

/** Names the listed values of a model, which leave it without a result at any other size. */
function listedHint({ program }: Workings, value: number): string {
  const listed = program.statements.find((one) => one.does === "assign" && isListed(one.equation.expression));
  return Number.isNaN(value) && listed?.does === "assign"
    ? `; ${listed.equation.text} has no value at other sizes`
    : "";
}

/**
 * Handles a model condition that does not hold. If the condition is a precondition (`requires`), throws an
 * error. If it is a stability condition (`stable`), returns a result that is marked unstable.
 */
export function failedCondition(
  w: Workings,
  index: number,
  left: number,
  right: number,
): { readonly stable: false; readonly reason: string; readonly utilisation: number } {
  const statement = w.program.statements[index];
  if (statement.does === "assign") throw new UsageError(`${w.definition.id}: statement ${index} cannot fail`);
  const { condition } = statement;
  const [leftText, rightText] = condition.text.split(condition.expression.op).map((side) => side.trim());
  const { op } = condition.expression;
  if (statement.does === "require") {
    const limit = condition.expression.right.kind === "number" ? rightText : `${rightText} ${show(right)}`;
    throw new DomainError(`${w.definition.id}: ${leftText} ${show(left)} must be ${op} ${limit}`);
  }
  if (!Number.isFinite(left))
    throw new DomainError(
      `${w.definition.id}: ${leftText} must be finite, got ${show(left)}${listedHint(w, left)}`,
    );
  const limit =
    condition.expression.right.kind === "number" ? rightText : `${rightText} ${showMeasure(right)}`;
  return {
    stable: false,
    reason: `${UNSTABLE}${leftText} ${showMeasure(left)} must be ${op} ${limit}`,
    utilisation: left,
  };
}
