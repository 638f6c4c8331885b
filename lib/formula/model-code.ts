/**
 * Generates the JavaScript that evaluates a model at one point. `model-loop.ts` generates the loop over a
 * grid.
 *
 * Both use plain arithmetic on scalar variables, so the engine optimizes them like handwritten code. The
 * model's declared functions are passed as arguments to an enclosing factory.
 */
import { RESERVED } from "./equation.ts";
import type { Expression } from "./expression.ts";
import { codeOf } from "./expression-code.ts";
import type { Program, Statement } from "./model-program.ts";

/**
 * Evaluates a model into `out`. Returns 0 if all conditions hold. If statement i fails, returns i + 1 and
 * stores the two sides of its comparison in out[0] and out[1].
 */
export type PointFunction = (out: Float64Array, ...inputs: readonly unknown[]) => number;

function functionSource(name: string, first: string, program: Program, results: readonly string[]): string {
  const lines = program.statements.flatMap((statement, i) => {
    if (statement.does === "assign") return [assignment(statement)];
    const { left, right } = statement.condition.expression;
    return [
      `if (!${codeOf(statement.condition.expression)}) {`,
      `  $out[0] = ${codeOf(left)};`,
      `  $out[1] = ${codeOf(right)};`,
      `  return ${i + 1};`,
      "}",
    ];
  });
  const body = [...lines, ...results, "return 0;"].map((line) => `  ${line}`).join("\n");
  // A model may be named after a keyword, or after a function that it calls.
  const own = RESERVED.test(name) || program.functions.has(name) ? `$${name}` : name;
  return `function ${own}(${[first, ...Object.keys(program.inputs)].join(", ")}) {\n${body}\n}`;
}

function assignment(statement: Extract<Statement, { does: "assign" }>): string {
  return `const ${statement.equation.target} = ${codeOf(statement.equation.expression)};`;
}

/** Returns the source of a model's `PointFunction`. */
export function pointSource(program: Program): string {
  const results = program.outputs.map((name, i) => `$out[${i}] = ${name};`);
  return functionSource(program.id, "$out", program, results);
}

/** Returns the source of a `PointFunction` that stores a derivative in out[0]. */
export const slopeSource = (program: Program, slope: Expression): string =>
  functionSource(`${program.id}Slope`, "$out", program, [`$out[0] = ${codeOf(slope)};`]);

/** Compiles source with the model's functions in scope. Returns null if code generation is disallowed. */
export function buildWherePossible<F>(source: string, program: Program): F | null {
  const names = [...program.functions.keys()];
  try {
    const factory = new Function(...names, `"use strict";\nreturn ${source};`) as (...f: unknown[]) => F;
    return factory(...program.functions.values());
  } catch (error) {
    // Thrown under a browser's content security policy or Node's --disallow-code-generation-from-strings.
    if (error instanceof EvalError) return null;
    throw error;
  }
}
