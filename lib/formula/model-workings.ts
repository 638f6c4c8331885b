/** Builds the compiled form of a model, from its definition or from the built package's precompiled code. */

import { buildWherePossible, type PointFunction, pointSource } from "./model-code.ts";
import { interpreted } from "./model-interpreter.ts";
import type { Workings } from "./model-point.ts";
import { notationOf } from "./model-print.ts";
import { type AnyDefinition, isNumberInput, programOf } from "./model-program.ts";
import type { ModelInput, ModelSymbol } from "./model-types.ts";
import { PREPARED, type PreparedModel } from "./prepared-formulas.ts";

/** Serializes every part of a definition that affects its validation, code, or LaTeX. */
export function definitionText(definition: AnyDefinition): string {
  const { id, inputs, outputs, between = {}, functions = {}, equations, requires, stable } = definition;
  const input = ([name, p]: [string, ModelInput]): unknown[] =>
    isNumberInput(p)
      ? [name, p.tex, p.dimension, p.integer === true]
      : [name, p.tex, p.kind, "type" in p ? p.type : ""];
  const symbol = ([name, s]: [string, ModelSymbol]): unknown[] =>
    "type" in s ? [name, s.tex, "structured", s.type] : [name, s.tex, s.dimension];
  return JSON.stringify([
    id,
    Object.entries(inputs).map(input),
    Object.entries(between).map(symbol),
    Object.entries(outputs).map(symbol),
    Object.entries(functions).map(([name, f]) => [name, f.tex, f.arguments, f.result]),
    equations,
    requires ?? [],
    stable ?? [],
  ]);
}

/** Returns the precompiled model that matches this definition exactly, or null if there is none. */
export function preparedFor(definition: AnyDefinition): PreparedModel | null {
  const prepared = PREPARED.models.get(definition.id);
  return prepared !== undefined && prepared.text === definitionText(definition) ? prepared : null;
}

/**
 * Parses and validates a definition, and compiles it unless precompiled code is given.
 *
 * @throws DomainError or UsageError naming the model and the line
 */
export function workingsOf(definition: AnyDefinition, prepared: PreparedModel | null): Workings {
  const program = programOf(definition);
  const code = prepared?.code(...program.functions.values());
  return {
    definition,
    program,
    names: Object.keys(definition.inputs),
    prepared,
    point: code ?? buildWherePossible<PointFunction>(pointSource(program), program) ?? interpreted(program),
    out: new Float64Array(Math.max(2, program.outputs.length)),
    notation: notationOf(definition),
  };
}
