/**
 * Precompiles models to plain JavaScript, so that they run without mathjs or runtime code generation.
 *
 * The generated module replaces `prepared-formulas.ts`. Its entries are matched by their source text, so a
 * model that has changed since is compiled like a new one.
 */
import { differentiate, latexOf, tidied } from "./equation.ts";
import type { Expression } from "./expression.ts";
import { codeOf } from "./expression-code.ts";
import { pointSource, slopeSource } from "./model-code.ts";
import type { Workings } from "./model-point.ts";
import { type AnyDefinition, isNumberInput } from "./model-program.ts";
import { definitionText, workingsOf } from "./model-workings.ts";
import type { PreparedSlope } from "./prepared-formulas.ts";

/**
 * When to generate LaTeX and derivatives. Simplifying derivatives takes nearly all of the build time.
 *
 * - "now": precompile both.
 * - "no slopes": precompile only the LaTeX.
 * - "when asked": generate both with mathjs on first use.
 * - "never": omit both, for builds without mathjs.
 */
export type WhenShown = "now" | "no slopes" | "when asked" | "never";

/** Returns the source of a module that holds the precompiled forms of the given models. */
export function preparedSource(definitions: readonly AnyDefinition[], shown: WhenShown = "now"): string {
  const all = definitions.map((definition) => workingsOf(definition, null));
  const expressions = new Map(all.flatMap(expressionsOf));
  return [
    "/** Written by lib/formula/prepared-source.ts from the texts of the models. */",
    "export const PREPARED = {",
    "expressions: new Map([",
    ...[...expressions].map(([text, tree]) => `${JSON.stringify([text, JSON.stringify(tree)])},`),
    "]),",
    "models: new Map([",
    ...all.map((workings) => `[${JSON.stringify(workings.definition.id)}, ${modelSource(workings, shown)}],`),
    "]),",
    "};",
    "",
  ].join("\n");
}

/** Returns the text and parsed tree of every expression in a model. */
function expressionsOf({ program }: Workings): [string, Expression][] {
  return program.statements.map((statement) =>
    statement.does === "assign"
      ? [statement.equation.right, statement.equation.expression]
      : [statement.condition.text, statement.condition.expression],
  );
}

function modelSource(w: Workings, shown: WhenShown): string {
  const { program, definition, notation } = w;
  const printed = shown === "now" || shown === "no slopes" ? [...program.equations] : [];
  const latex = printed.map(([name, { tree }]) => [name, latexOf(tree(), notation)]);
  const { slopes, expressions } = shown === "now" ? slopesOf(w) : { slopes: {}, expressions: [] };
  return [
    "{",
    `text: ${JSON.stringify(definitionText(definition))},`,
    `latex: ${JSON.stringify(Object.fromEntries(latex))},`,
    `slopes: ${JSON.stringify(slopes)},`,
    `code: (${[...program.functions.keys()].join(", ")}) => [`,
    `${pointSource(program)},`,
    shown === "now" ? `${slopeSource(program, expressions)},` : "null,",
    "],",
    "}",
  ].join("\n");
}

/** Returns all symbolic derivatives of a model, and the distinct expressions that compute them. */
function slopesOf(w: Workings): { slopes: Record<string, PreparedSlope>; expressions: Expression[] } {
  const { definition, program, notation } = w;
  const slopes: Record<string, PreparedSlope> = {};
  const expressions = new Map<string, Expression>();
  // Deduplicate, because many derivatives are 0 or equal to each other.
  const placeOf = (expression: Expression): number => {
    const code = codeOf(expression);
    if (!expressions.has(code)) expressions.set(code, expression);
    return [...expressions.keys()].indexOf(code);
  };
  const continuous = w.names.filter((name) => {
    const input = definition.inputs[name];
    return isNumberInput(input) && !input.integer;
  });
  for (const output of program.outputs) {
    const tree = program.equations.get(output)?.tree();
    if (tree === undefined) continue;
    for (const input of continuous) {
      const plain = differentiate(tree, input, program.equations);
      if (plain === null) continue;
      const tidy = tidied(plain);
      if (tidy === null)
        throw new Error(`pack: ${program.id}: slope of ${output} by ${input} has no tidy form`);
      slopes[`${output} ${input}`] = {
        text: tidy.tree.toString(),
        latex: latexOf(tidy.tree, notation),
        tidy: placeOf(tidy.expression),
        plain: placeOf(plain.expression),
      };
    }
  }
  return { slopes, expressions: [...expressions.values()] };
}
