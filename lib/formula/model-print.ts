/** Renders a model as LaTeX and as a table of symbols. */

import { domainText } from "../core/settings/parameters.ts";
import { type DimensionText, readDimension, unitText } from "./dimension.ts";
import { latexOf, type Notation } from "./equation.ts";
import { BUILT_IN } from "./expression.ts";
import type { Workings } from "./model-point.ts";
import { type AnyDefinition, checkKnownNames, isNumberInput } from "./model-program.ts";
import type { Quantity, SymbolRow } from "./model-types.ts";

/** Returns the LaTeX notation for a model's symbols and functions. */
export function notationOf(definition: AnyDefinition): Notation {
  const { inputs, outputs, between = {}, functions = {} } = definition;
  return {
    symbol: (name) => {
      if (name === "bitsPerByte") return "8";
      if (name === "pi") return "\\pi";
      const tex = (inputs[name] ?? outputs[name] ?? between[name])?.tex;
      return tex ?? `\\mathrm{${name}}`;
    },
    call: (name) => (Object.hasOwn(BUILT_IN, name) ? "" : functions[name].tex),
  };
}

/** Returns all equations as LaTeX, or only the one that defines `symbol`. */
export function latex(w: Workings, symbol?: string): string {
  const line = (target: string, mark: string): string => {
    const equation = w.program.equations.get(target);
    if (equation === undefined) {
      checkKnownNames(w.definition.id, "symbol", [target], [...w.program.equations.keys()]);
      return "";
    }
    const right = w.prepared?.latex[target] ?? latexOf(equation.tree(), w.notation);
    return `${w.notation.symbol(target)} ${mark}= ${right}`;
  };
  if (symbol !== undefined) return line(symbol, "");
  const lines = [...w.program.equations.keys()].map((target) => line(target, "&"));
  return `\\begin{aligned}\n${lines.join(" \\\\\n")}\n\\end{aligned}`;
}

function unitOf(dimension: DimensionText): string {
  return unitText(readDimension("symbols", dimension));
}

/** Returns the rows of the symbol table: inputs, then intermediate values, then outputs. */
export function symbolRows(definition: AnyDefinition): readonly SymbolRow[] {
  const { inputs, outputs, between = {} } = definition;
  const rows: SymbolRow[] = Object.entries(inputs).map(([name, input]) => {
    const number = isNumberInput(input) ? input : null;
    const choice = input.kind === "choice" ? input.choices.join(", ") : "";
    const fallback = input.default;
    return {
      name,
      tex: input.tex ?? `\\mathrm{${name}}`,
      unit: number !== null ? unitOf(number.dimension) : "unit" in input ? String(input.unit) : "",
      meaning: input.meaning,
      role: "input",
      domain: number !== null ? domainText(number) : choice,
      // The default of a structured input is shown as "none", as in no disk or no limit.
      default:
        fallback === undefined || typeof fallback === "number" || typeof fallback === "string"
          ? fallback
          : "none",
    };
  });
  const add = (name: string, s: AnyDefinition["outputs"][string], role: "output" | "between"): void => {
    const unit = "dimension" in s ? unitOf(s.dimension) : "";
    rows.push({ name, tex: s.tex, unit, meaning: s.meaning, role, domain: "", default: undefined });
  };
  for (const [name, symbol] of Object.entries(between)) add(name, symbol as Quantity, "between");
  for (const [name, symbol] of Object.entries(outputs)) add(name, symbol, "output");
  return rows;
}
