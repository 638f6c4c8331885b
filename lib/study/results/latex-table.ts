/** Tables for papers: LaTeX in which every name and unit prints as it is. */
import type { TableColumn } from "./result-table.ts";

/** Signs that LaTeX reads as commands, and letters that its usual fonts lack. */
const SIGNS: Readonly<Record<string, string>> = {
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

/** Text as LaTeX prints it: signs are escaped, and the minus of a negative number is a minus. */
export function latexText(text: string): string {
  return text
    .replace(/[\s\S]/gu, (sign) => (Object.hasOwn(SIGNS, sign) ? SIGNS[sign] : sign))
    .replace(/\s+/g, " ")
    .replace(/(?<![\w)}.])-(?=\d)/g, "$-$");
}

/** A `tabular` with the lines of the package booktabs; what stands below the table comes as comments above it. */
export function latexTable(
  columns: readonly TableColumn[],
  cells: readonly (readonly string[])[],
  notes: readonly string[],
): string {
  // A bracket or star after the end of a row would belong to that end.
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
