/**
 * Implements `protolab models [NAME]`, which lists the analytical models with their symbols and equations.
 */

import { columns, paragraph } from "../core/terminal-text.ts";
import type { AnyModel, SymbolRow } from "../formula/model.ts";
import { isSolver, SOLVER_TEXT } from "../formula/solvers.ts";
import { modelIndex, modelNamed } from "../models/index.ts";
import { equationLines, limitLines } from "../scenario/model-text.ts";
import type { Listing } from "./listing.ts";

export const modelListing: Listing<AnyModel> = {
  command: "models",
  all: modelIndex,
  other: modelNamed,
  line: ({ id, title, cites }) => [id, title, cites[0] ?? ""],
  about: (model) => [
    ...model.cites,
    ...(model.reads ?? []),
    ...Object.values(model.inputs).flatMap((input) => ("choices" in input ? input.choices : [])),
    ...model.symbols().flatMap(({ name, role, meaning }) => (role === "between" ? [] : [name, meaning])),
  ],
  answers: (question) => question.models,
  json: modelJson,
  text: modelText,
};

function modelJson(model: AnyModel): object {
  const symbols = model.symbols();
  const of = (role: SymbolRow["role"]): object[] =>
    symbols
      .filter((symbol) => symbol.role === role)
      .map(({ name, tex, unit, meaning, domain, default: fallback }) => ({
        name,
        symbol: tex,
        unit,
        meaning,
        ...(role === "input" ? { domain, default: fallback ?? null } : {}),
      }));
  return {
    name: model.id,
    title: model.title,
    cites: model.cites,
    assumes: model.assumes,
    ignores: model.ignores ?? [],
    readsSystem: model.fromSystem !== undefined,
    protocols: model.reads ?? [],
    inputs: of("input"),
    between: of("between"),
    outputs: of("output"),
    requires: model.requires ?? [],
    stable: model.stable ?? [],
    equations: model.equations,
    latex: model.latex(),
  };
}

function modelText(model: AnyModel, width: number): string[] {
  const symbols = model.symbols();
  const inputs = symbols.filter((symbol) => symbol.role === "input");
  const outputs = symbols.filter((symbol) => symbol.role === "output");
  const functions = Object.entries(model.functions ?? {});
  return [
    `${model.id}: ${model.title}`,
    ...(isSolver(model) ? paragraph("", SOLVER_TEXT, 2, width) : []),
    ...model.cites.flatMap((cite, i) => paragraph(i === 0 ? "  source" : "", cite, 16, width)),
    ...limitLines(model, width),
    ...paragraph(
      "  reads",
      model.reads === undefined
        ? "explicit inputs only"
        : `inputs from systems that run ${model.reads.join(", ")}`,
      16,
      width,
    ),
    "",
    "  inputs",
    ...symbolLines(inputs, width, (s) => [`${s.default ?? "required"}`, s.unit, s.domain]),
    "",
    "  outputs",
    ...symbolLines(outputs, width, (s) => [s.unit]),
    "",
    "  equations",
    ...equationLines(model),
    ...(functions.length === 0 ? [] : ["", "  functions"]),
    ...functions.flatMap(([name, f]) => paragraph(`    ${name}`, f.meaning, 24, width)),
  ];
}

function symbolLines(
  symbols: readonly SymbolRow[],
  width: number,
  cells: (symbol: SymbolRow) => readonly string[],
): string[] {
  const heads = columns(symbols.map((symbol) => [`    ${symbol.name}`, ...cells(symbol)]));
  return symbols.flatMap((symbol, i) => [heads[i], ...paragraph("", symbol.meaning, 8, width)]);
}
