/** Reads a table from the page, and writes it as CSV or LaTeX. */
import { fontComments } from "../../../core/latex-text.ts";
import { latexTable } from "../../../views/tables/latex-layout.ts";
import { csvTable } from "../../../views/tables/table-text.ts";
import { packagesFor, portableTex } from "../../portable-tex.ts";

export interface ShownTable {
  readonly columns: readonly {
    readonly heading: string;
    readonly groups?: readonly string[];
    readonly align?: "left" | "right";
  }[];
  readonly cells: readonly (readonly string[])[];
  /** The cells with all digits of the numbers that the screen rounds. */
  readonly exact?: readonly (readonly string[])[];
  readonly warnings: readonly string[];
  readonly notes: readonly string[];
  /** The LaTeX of the formulas for which the texts have placeholders. */
  readonly formulas?: readonly string[];
}

/** The width of the text in LaTeX's `article`, less a paragraph's indent, in points. A wider table is split. */
const PAGE_POINTS = 330;
/** A formula's placeholder is one character of a private-use plane, which escaping and wrapping leave alone. */
const FIRST_PLACEHOLDER = 0xf0000;
const PLACEHOLDERS = /[\u{f0000}-\u{ffffd}]/gu;

/** Returns the source of a typeset formula. */
export const texOf = (formula: Element): string =>
  formula.querySelector("annotation")?.textContent?.trim() ?? "";

/** Returns an element's text on one line. Its formulas are added to `formulas`, and leave placeholders. */
function textOf(node: Node, formulas: string[]): string {
  const parts = (one: Node): string => {
    if (!(one instanceof Element)) return one.textContent ?? "";
    if (one.matches(".katex")) return String.fromCodePoint(FIRST_PLACEHOLDER + formulas.push(texOf(one)) - 1);
    if (one.matches("br, .downloads, .card-name")) return " ";
    return [...one.childNodes].map(parts).join("");
  };
  return parts(node).replace(/\s+/g, " ").trim();
}

/** Returns the cells of some rows by position. A cell that spans several positions is at each of them. */
export function gridOf(rows: readonly HTMLTableRowElement[]): HTMLTableCellElement[][] {
  const grid = rows.map((): HTMLTableCellElement[] => []);
  for (const [i, { cells }] of rows.entries()) {
    let at = 0;
    for (const cell of cells) {
      while (grid[i][at] !== undefined) at++;
      for (const line of grid.slice(i, i + Math.max(1, cell.rowSpan)))
        for (let k = 0; k < cell.colSpan; k++) line[at + k] = cell;
    }
  }
  return grid;
}

/** Returns the elements between a table and the next one that match a selector. */
function below(table: Element, selector: string): Element[] {
  const found: Element[] = [];
  for (let at = table.nextElementSibling; at !== null && !at.matches("table"); at = at.nextElementSibling)
    found.push(...(at.matches(selector) ? [at] : at.querySelectorAll(selector)));
  return found;
}

/** Reads a table with its folded rows and its notes. Without a head, its first row has the headings. */
export function readTable(table: HTMLTableElement): ShownTable {
  const formulas: string[] = [];
  const text = (node: Node | undefined): string => (node === undefined ? "" : textOf(node, formulas));
  const grid = gridOf([...table.rows].filter((row) => !row.matches(".gap")));
  const body = grid.splice(table.tHead?.rows.length || 1);
  const count = [...grid, ...body].reduce((most, { length }) => Math.max(most, length), 0);
  const columns = Array.from({ length: count }, (_, i) => {
    const path = [...new Set(grid.map((row) => row[i]))].map(text).filter((words) => words !== "");
    const first = body[0]?.[i];
    const isRight = first?.style.textAlign === "right" || first?.getAttribute("align") === "right";
    return { heading: path.pop() ?? "", groups: path, align: isRight ? "right" : "left" } as const;
  });
  return {
    columns,
    cells: body.map((row) => columns.map((_, i) => text(row[i]))),
    exact: body.map((row) => columns.map((_, i) => row[i]?.dataset["value"] ?? text(row[i]))),
    warnings: below(table, ".warning").map(text),
    notes: below(table, ".note").map(text),
    formulas,
  };
}

/** Puts the formulas back into a text. */
const withFormulas = (text: string, { formulas = [] }: ShownTable): string =>
  text.replace(PLACEHOLDERS, (sign) => {
    const tex = formulas[Number(sign.codePointAt(0)) - FIRST_PLACEHOLDER];
    return tex === undefined ? sign : `$${tex.replace(/\s+/g, " ")}$`;
  });

export function csvOf(table: ShownTable): string {
  const whole = (text: string): string => withFormulas(text, table);
  const columns = table.columns.map(({ heading, groups = [], align = "right" }) => ({
    align,
    heading: whole(heading),
    groups: groups.map(whole),
  }));
  return csvTable(
    columns,
    (table.exact ?? table.cells).map((row) => row.map(whole)),
  );
}

/** Returns the table for `\input`. Its warnings are printed below it, and its other notes are comments. */
export function latexOf(table: ShownTable): string {
  const body = [...latexTable(table, table.warnings.join(" "), PAGE_POINTS)].join("");
  const formulas = (table.formulas ?? []).map(portableTex);
  const packages = [...(formulas.length > 0 ? packagesFor(formulas) : []), "booktabs"];
  return `% The document needs \\usepackage{${packages}}.\n${fontComments(formulas)}${withFormulas(body, { ...table, formulas })}\n`;
}
