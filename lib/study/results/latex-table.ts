/** Formats tables as LaTeX, escaping all names and units. */
import type { TableColumn } from "./result-table.ts";

/** Replacements for LaTeX's special characters, and for characters that its default fonts lack. */
const ESCAPES: Readonly<Record<string, string>> = {
  "\\": "\\textbackslash{}",
  "{": "\\{",
  "}": "\\}",
  $: "\\$",
  "&": "\\&",
  "#": "\\#",
  "%": "\\%",
  _: "\\_",
  "^": "\\textasciicircum{}",
  "~": "\\textasciitilde{}",
  "<": "$<$",
  ">": "$>$",
  "|": "$|$",
  '"': "''",
  "±": "$\\pm$",
  "×": "$\\times$",
  "·": "$\\cdot$",
  "−": "$-$",
  "≤": "$\\leq$",
  "≥": "$\\geq$",
  "≈": "$\\approx$",
  "≠": "$\\neq$",
  "∞": "$\\infty$",
  "√": "$\\surd$",
  "→": "$\\rightarrow$",
  "°": "$^{\\circ}$",
  "–": "--",
  "—": "---",
  "…": "\\ldots{}",
  "“": "``",
  "”": "''",
  "‘": "`",
  "’": "'",
  "\u00a0": "~",
  "⁻": "$^{-}$",
  "⁰": "$^{0}$",
  "¹": "$^{1}$",
  "²": "$^{2}$",
  "³": "$^{3}$",
  "⁴": "$^{4}$",
  "⁵": "$^{5}$",
  "⁶": "$^{6}$",
  "⁷": "$^{7}$",
  "⁸": "$^{8}$",
  "⁹": "$^{9}$",
  µ: "$\\mu$",
  α: "$\\alpha$",
  β: "$\\beta$",
  γ: "$\\gamma$",
  δ: "$\\delta$",
  ε: "$\\varepsilon$",
  θ: "$\\theta$",
  λ: "$\\lambda$",
  μ: "$\\mu$",
  π: "$\\pi$",
  ρ: "$\\rho$",
  σ: "$\\sigma$",
  τ: "$\\tau$",
  φ: "$\\varphi$",
  ω: "$\\omega$",
  Δ: "$\\Delta$",
  Σ: "$\\Sigma$",
  Ω: "$\\Omega$",
};

/** Escapes a string for LaTeX, and typesets the hyphen of a negative number as a minus sign. */
export function latexText(text: string): string {
  return text
    .replace(/[\s\S]/gu, (sign) => (Object.hasOwn(ESCAPES, sign) ? ESCAPES[sign] : sign))
    .replace(/\s+/g, " ")
    .replace(/(?<![\w)}.])-(?=\d)/g, "$-$");
}

/** Returns a `tabular` environment with booktabs rules. The table's notes become comments above it. */
export function latexTable(
  columns: readonly TableColumn[],
  cells: readonly (readonly string[])[],
  notes: readonly string[],
): string {
  // Guard a leading `[` or `*`, which LaTeX would parse as an argument of the previous row's `\\`.
  const row = (texts: readonly string[]): string =>
    `${texts
      .map(latexText)
      .join(" & ")
      .replace(/^(?=[[*])/, "{}")} \\\\`;
  return [
    ...notes.flatMap((note) => note.split(/\r?\n/)).map((line) => `% ${line}`),
    `\\begin{tabular}{${columns.map(({ align }) => (align === "left" ? "l" : "r")).join("")}}`,
    "\\toprule",
    row(columns.map(({ heading }) => heading)),
    "\\midrule",
    ...cells.map(row),
    "\\bottomrule",
    "\\end{tabular}",
  ].join("\n");
}
