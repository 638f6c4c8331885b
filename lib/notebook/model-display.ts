/** Displays an analytical model in a notebook: its typeset equations and a table of its symbols. */
import { markdownText } from "../core/markdown-text.ts";
import type { AnyModel, SymbolRow } from "../formula/model-types.ts";
import { displayBundle } from "./display.ts";

/** The parts of a model that `displayModel` shows. */
export type ShownModel = Pick<AnyModel, "latex" | "symbols" | "functions">;

/** The header row of a symbol table. */
export const SYMBOL_HEAD = "| symbol | unit | name | meaning |";

type Row = Pick<SymbolRow, "tex" | "unit" | "name" | "meaning">;

const rowsOf = (model: Pick<ShownModel, "symbols" | "functions">): Row[] => [
  ...model.symbols(),
  ...Object.entries(model.functions ?? {}).map(([name, { tex, meaning }]) => ({
    tex,
    unit: "",
    name,
    meaning,
  })),
];

/**
 * Returns a Markdown table of a model's symbols, with their units, names, and meanings. The functions that
 * the equations call come last. Symbols use `$...$` math.
 *
 * @example symbolTable({ symbols: () => [{ name: "rate", tex: "\\lambda", unit: "1/s", meaning: "arrivals", role: "input", domain: "", default: undefined }] }).split("\n")[2]; // => "| $\\lambda$ | 1/s | rate | arrivals |"
 */
export function symbolTable(model: Pick<ShownModel, "symbols" | "functions">): string {
  const row = ({ tex, unit, name, meaning }: Row): string =>
    `| $${tex}$ | ${[unit, name, meaning].map(markdownText).join(" | ")} |`;
  return [SYMBOL_HEAD, "| --- | --- | --- | --- |", ...rowsOf(model).map(row)].join("\n");
}

/**
 * Displays a model's typeset equations, followed by a table of its symbols. Does nothing outside a notebook.
 */
export function displayModel(model: ShownModel): void {
  displayBundle({ "text/latex": model.latex(), "text/plain": model.latex() });
  const plain = rowsOf(model).map(
    ({ tex, unit, name, meaning }) => `${tex.padEnd(18)} ${unit.padEnd(9)} ${name}: ${meaning}`,
  );
  displayBundle({ "text/markdown": symbolTable(model), "text/plain": plain.join("\n") });
}
