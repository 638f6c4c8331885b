import { markdownText } from "../core/markdown-text.ts";
import type { AnyModel } from "../formula/model-types.ts";
import { isSolver, SOLVER_TEXT } from "../formula/solvers.ts";
import type { MimeBundle } from "./mime.ts";
import { FORMULA_MIME } from "./summary-outputs.ts";

/** Whether a value is an analytical model, such as the result of `formula`. */
export const isModel = (value: unknown): value is AnyModel =>
  typeof value === "function" && ["latex", "symbols", "evaluate"].every((name) => name in value);

const listed = (heading: string, items: readonly string[]): string[] =>
  items.length === 0 ? [] : [`${heading}: ${items.join("; ")}`];

const backgroundOf = (model: AnyModel): string[] => [
  ...(isSolver(model) ? [SOLVER_TEXT] : []),
  ...listed("Assumes", model.assumes),
  ...listed("Source", model.cites),
];

/** Describes a model in plain text: its equations, its inputs, its assumptions, and its source. */
export function modelText(model: AnyModel): string {
  const equations = "text" in model ? String(model) : [`${model.title}:`, ...model.equations].join("\n  ");
  const inputs = model
    .symbols()
    .flatMap(({ role, name, meaning }) =>
      role !== "input" ? [] : meaning === name ? name : `${name} (${meaning})`,
    );
  return [equations, ...listed("Inputs", inputs), ...backgroundOf(model)].join("\n");
}

/** Returns a model's typeset equations with the meanings of their symbols, as the result of a cell. */
export function modelBundle(model: AnyModel): MimeBundle {
  const isWritten = "text" in model;
  const functions = Object.values(model.functions ?? {}).map((one) => ({
    ...one,
    role: "between",
    name: "",
  }));
  const meanings = [...model.symbols(), ...functions].flatMap(({ tex, meaning, role, name }) => {
    const typed = role === "between" || isWritten ? "" : ` (\`${name}\`)`;
    const isSilent = typed === "" && (meaning === "" || tex === `\\mathit{${meaning}}`);
    return isSilent ? [] : `$${tex}$: ${markdownText(meaning)}${typed}`;
  });
  return {
    "text/markdown": [
      `**${markdownText(model.title).trim()}**`,
      `$$${model.latex()}$$`,
      ...(meanings.length === 0 ? [] : [`${meanings.join("; ")}.`]),
      ...backgroundOf(model).map(markdownText),
    ].join("\n\n"),
    "text/plain": modelText(model),
    [FORMULA_MIME]: { id: model.id },
  };
}

/** Returns the typeset form of a model's derivative, or undefined for any other value. */
export function derivativeBundle(value: object): MimeBundle | undefined {
  const { text, latex, at } = value as Readonly<Record<string, unknown>>;
  const isDerivative = typeof text === "string" && typeof latex === "string" && typeof at === "function";
  return isDerivative ? { "text/latex": `$$${latex}$$`, "text/plain": text } : undefined;
}
