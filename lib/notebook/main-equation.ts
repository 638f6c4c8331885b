/** Formats equations for a cell's result or a notebook's summary, with the meaning of each symbol. */
import { DomainError, show } from "../core/errors.ts";
import { markdownText } from "../core/markdown-text.ts";
import type { AnyModel } from "../formula/model-types.ts";
import { isSolver, SOLVER_TEXT } from "../formula/solvers.ts";
import type { MimeBundle } from "./mime.ts";
import { FORMULA_MIME } from "./summary-outputs.ts";

/** One or more of a model's equations, each selected by the name of the quantity that it defines. */
export interface ModelEquation {
  readonly model: Pick<AnyModel, "latex" | "symbols" | "equations" | "functions">;
  readonly output: string | readonly string[];
}

/** An equation written in LaTeX. */
export interface WrittenEquation {
  /** One equation, or one per line. */
  readonly latex: string | readonly string[];
  /** The meaning of each symbol, keyed by its LaTeX. */
  readonly symbols: Readonly<Record<string, string>>;
}

/** The main equation of a summary. */
export type EquationSource = ModelEquation | WrittenEquation;

/** Returns the equation and the meanings of its symbols, as Markdown and as plain text. */
export function mainEquation(source: EquationSource): MimeBundle {
  const { latex, symbols } = "model" in source ? fromModel(source) : source;
  const lines = [latex].flat();
  const meanings = Object.entries(symbols ?? {});
  if (!lines.every((line) => typeof line === "string") || meanings.length === 0)
    throw new DomainError(
      `summary: equation must be { model, output } or { latex, symbols }, got ${show(source)}`,
    );
  // A written equation's meanings are Markdown, and a model's are plain text.
  const shown = "model" in source ? markdownText : String;
  const where = meanings.map(([tex, meaning]) => `- $${tex}$: ${shown(meaning)}`).join("\n");
  return {
    "text/markdown": [...lines.map((line) => `$$${line}$$`), where].join("\n\n"),
    "text/plain": [...lines, ...meanings.map(([tex, meaning]) => `  ${tex}: ${meaning}`)].join("\n"),
  };
}

function fromModel({ model, output }: ModelEquation): WrittenEquation {
  const outputs = [output].flat();
  const latex = outputs.map((name) => model.latex(name));
  const used = outputs.flatMap((name) => {
    const equation = model.equations.find((text) => text.split("=")[0].trim() === name);
    return equation?.match(/[A-Za-z_]\w*/g) ?? [];
  });
  const known = new Map<string, { readonly tex: string; readonly meaning: string }>([
    ...model.symbols().map((row) => [row.name, row] as const),
    ...Object.entries(model.functions ?? {}),
  ]);
  const rows = used.flatMap((name) => known.get(name) ?? []);
  return { latex, symbols: Object.fromEntries(rows.map(({ tex, meaning }) => [tex, meaning])) };
}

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
