/**
 * Lays out a table as LaTeX that fits a given width, using no package but booktabs.
 *
 * Long headings wrap. A table that is still too wide gets a smaller font and tighter wrapping, and then is split into
 * several tables that repeat the key columns. A table that is taller than a page is split too.
 */

import { fontComments, latexText } from "../../core/latex-text.ts";
import { sum } from "../../core/math/sum.ts";
import { MISSING } from "./table-text.ts";
import type { TableColumn } from "./text-table.ts";

/** Number of lines that fit on a page of the article class together with the headings and a caption. */
const PAGE_LINES = 32;
/** Width at which a cell of text wraps, in points. */
const MAX_CELL = 130;
/** That width in a tight table, whose headings also wrap at every word. */
const TIGHT_CELL = 70;

/** A font size, with its width relative to the normal size, and the space on each side of a column in points. */
interface Size {
  readonly command: string;
  readonly scale: number;
  readonly padding: number;
}

const SIZES: readonly Size[] = [
  { command: "", scale: 1, padding: 6 },
  { command: "\\small", scale: 0.93, padding: 4 },
  { command: "\\footnotesize", scale: 0.85, padding: 3 },
];

/** Approximate character widths of Computer Modern at 10 points. Times is narrower. */
const WIDTHS: readonly (readonly [RegExp, number])[] = [
  [/[il.,:;[\]']/, 2.8],
  [/[ fjI]/, 3.4],
  [/[rst()]/, 4],
  [/[\dacegoz/]/, 5],
  [/[a-ln-vx-z]/, 5.6],
  [/[MW]/, 10.3],
  [/[mw%]/, 8.4],
];

const ASCII_WIDTHS = Array.from(
  { length: 128 },
  (_, code) => WIDTHS.find(([signs]) => signs.test(String.fromCharCode(code)))?.[1],
);

function widthOf(text: string): number {
  let width = 0;
  for (let i = 0; i < text.length; i++) width += ASCII_WIDTHS[text.charCodeAt(i)] ?? 7.8;
  return width;
}

const largest = (values: readonly number[]): number => values.reduce((most, one) => Math.max(most, one), 0);
const longestWord = (text: string): number => largest(text.split(" ").map(widthOf));

function wrapped(text: string, width: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && widthOf(longer) <= width + 0.01) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}

/** Guards a leading `[` or `*`, which LaTeX would parse as an argument of the preceding `\\`. */
const guarded = (tex: string): string => tex.replace(/^(?=[[*])/, "{}");

/** Returns text as a cell, in several lines if it is wider than `width`. */
function stacked(text: string, width: number, align: string, anchor: "t" | "b"): string {
  const lines = wrapped(text, width).map(latexText);
  if (lines.length === 1) return lines[0];
  return `\\begin{tabular}[${anchor}]{@{}${align}@{}}${lines.map(guarded).join("\\\\")}\\end{tabular}`;
}

/** A column with its cells and its width in points at the normal font size. */
interface Column extends TableColumn {
  readonly cells: readonly string[];
  readonly width: number;
  /** Number of characters in the longest half-width, or 0 if the half-widths differ in their decimals. */
  readonly halfWidth: number;
}

const halfOf = (cell: string): string => / ± ([\d.]+)$/.exec(cell)?.[1] ?? "";

function measured(
  column: TableColumn,
  cells: readonly string[],
  all: readonly TableColumn[],
  isTight: boolean,
): Column {
  const distinct = new Set<string>();
  for (const cell of cells) distinct.add(halfOf(cell).replace(/\d/g, "0"));
  const halves = [...distinct].filter((half) => half !== "");
  const isUniform = new Set(halves.map((half) => half.split(".")[1]?.length)).size === 1;
  const halfWidth = isUniform ? largest(halves.map(({ length }) => length)) : 0;
  const padded = (cell: string): number =>
    widthOf(cell) + (halfOf(cell) === "" ? 0 : 5 * Math.max(0, halfWidth - halfOf(cell).length));
  const most = isTight && column.align === "left" ? TIGHT_CELL : MAX_CELL;
  const widest = largest(cells.map((cell) => Math.max(longestWord(cell), Math.min(most, padded(cell)))));
  // The columns of a group share the width of its heading.
  const { heading, groups = [] } = column;
  const spanOf = (level: number): number =>
    all.filter((other) => groups.every((name, i) => i > level || other.groups?.[i] === name)).length;
  const headings = [longestWord(heading), ...groups.map((name, level) => longestWord(name) / spanOf(level))];
  // A short heading stays on one line, and a long one takes about three lines.
  const whole = isTight ? 0 : widthOf(column.heading);
  return {
    ...column,
    cells,
    halfWidth,
    width: largest([widest, ...headings, whole <= 65 ? whole : Math.max(65, whole / 2.5)]),
  };
}

const alignOf = ({ align }: TableColumn): string => (align === "left" ? "l" : "r");

/** Formats a cell. Half-widths are padded, so that the ± signs line up. */
function cellText(column: Column, cell: string): string {
  const half = halfOf(cell);
  if (half === "" || half.length >= column.halfWidth)
    return stacked(cell, column.width, alignOf(column), "t");
  return `${latexText(cell.slice(0, -half.length))}\\phantom{${"0".repeat(column.halfWidth - half.length)}}${half}`;
}

/** Splits columns into runs of neighbors that share their groups down to the given level. */
function runsOf(columns: readonly Column[], level: number): Column[][] {
  const key = ({ groups = [] }: Column): string | undefined =>
    groups.length > level ? groups.slice(0, level + 1).join("\n") : undefined;
  const runs: Column[][] = [];
  for (const [i, column] of columns.entries()) {
    if (i > 0 && key(column) !== undefined && key(column) === key(columns[i - 1]))
      runs[runs.length - 1].push(column);
    else runs.push([column]);
  }
  return runs;
}

const row = (cells: readonly string[]): string => `${guarded(cells.join(" & "))} \\\\`;

/** Returns the rows of headings: one for each level of groups, and then the columns' own. */
function header(columns: readonly Column[]): string[] {
  const depth = largest(columns.map(({ groups = [] }) => groups.length));
  const spans = Array.from({ length: depth }, (_, level) => {
    const rules: string[] = [];
    const cells = runsOf(columns, level).map((run) => {
      const name = run[0].groups?.[level];
      if (name === undefined) return "";
      const first = columns.indexOf(run[0]) + 1;
      rules.push(`\\cmidrule(lr){${first}-${first + run.length - 1}}`);
      const width = sum(run.map((column) => column.width + 6)) - 6;
      return `\\multicolumn{${run.length}}{c}{${stacked(name, width, "c", "b")}}`;
    });
    return [row(cells), rules.join(" ")];
  });
  return [
    ...spans.flat(),
    row(columns.map((column) => stacked(column.heading, column.width, alignOf(column), "b"))),
  ];
}

const widthAt = (columns: readonly Column[], { scale, padding }: Size): number =>
  sum(columns.map(({ width }) => scale * width + 2 * padding));

/** Returns the marked columns, or else the leading text, and as many of the next columns as it takes to tell the rows apart. */
function keysOf(columns: readonly Column[]): Column[] {
  const marked = columns.filter(({ isKey }) => isKey);
  const texts = columns.slice(
    0,
    Math.max(
      1,
      columns.findIndex(({ align }) => align !== "left"),
    ),
  );
  const keys = marked.length > 0 ? marked : texts;
  const distinctIn = (some: readonly Column[]): number =>
    new Set(columns[0].cells.map((_, i) => some.map(({ cells }) => cells[i]).join("\n"))).size;
  for (const column of columns) {
    const count = distinctIn(keys);
    if (count === column.cells.length) break;
    if (distinctIn([...keys, column]) > count) keys.push(column);
  }
  return columns.filter((column) => keys.includes(column));
}

/** Splits columns into tables that fit. Columns of one group stay together if possible. */
function sideBySide(columns: readonly Column[], fits: (some: readonly Column[]) => boolean): Column[][] {
  if (fits(columns)) return [[...columns]];
  const keys = keysOf(columns);
  const tables: Column[][] = [[...keys]];
  const place = (some: readonly Column[], level: number): void => {
    for (const run of runsOf(some, level)) {
      const last = tables[tables.length - 1];
      if (last.length > keys.length && !fits([...last, ...run])) tables.push([...keys]);
      if (run.length === 1 || fits([...keys, ...run])) tables[tables.length - 1].push(...run);
      else place(run, level + 1);
    }
  };
  place(
    columns.filter((column) => !keys.includes(column)),
    0,
  );
  return tables;
}

/** Yields one `tabular` environment for each page of the rows with the given indexes. */
function* tabulars(columns: readonly Column[], indexes: readonly number[]): Generator<string> {
  const top = [
    `\\begin{tabular}{${columns.map(alignOf).join("")}}`,
    "\\toprule",
    ...header(columns),
    "\\midrule",
  ];
  let rows = [] as string[];
  let used = 0;
  const page = (): string => [...top, ...rows, "\\bottomrule", "\\end{tabular}"].join("\n");
  for (const i of indexes) {
    const cells = columns.map((column) => cellText(column, column.cells[i]));
    const height = largest(cells.map((cell) => cell.split("\\\\").length));
    if (used > 0 && used + height > PAGE_LINES) {
      yield page();
      rows = [];
      used = 0;
    }
    rows.push(row(cells));
    used += height;
  }
  yield page();
}

interface Contents {
  readonly columns: readonly TableColumn[];
  readonly cells: readonly (readonly string[])[];
  readonly notes: readonly string[];
}

const columnsOf = ({ columns, cells }: Contents, isTight = false): Column[] =>
  columns.map((column, i) =>
    measured(
      column,
      cells.map((row) => row[i]),
      columns,
      isTight,
    ),
  );

/** Whether a table fits into a width, in points, without being split. */
export const fitsWhole = (table: Contents, width: number, isTight = false): boolean =>
  widthAt(columnsOf(table, isTight), SIZES[SIZES.length - 1]) <= width;

/**
 * Yields a table with booktabs rules, page by page. The notes become comments above it, and the footnote is printed below.
 *
 * @param width the available width in points
 */
export function* latexTable(table: Contents, footnote: string, width: number): Generator<string> {
  const columns = columnsOf(table, !fitsWhole(table, width) && fitsWhole(table, width, true));
  const smallest = SIZES[SIZES.length - 1];
  const parts = sideBySide(columns, (some) => widthAt(some, smallest) <= width);
  const size = SIZES.find((one) => parts.every((part) => widthAt(part, one) <= width)) ?? smallest;
  const sized = (tex: string): string =>
    size.command === "" ? tex : `{${size.command}\\setlength{\\tabcolsep}{${size.padding}pt}%\n${tex}}`;
  // A row is omitted from a part where it is empty, if another part shows it.
  const hasValue = (part: readonly Column[], i: number): boolean =>
    part.some((column) => !parts.every((other) => other.includes(column)) && column.cells[i] !== MISSING);
  const rowsOf = (part: readonly Column[]): number[] =>
    [...table.cells.keys()].filter((i) => hasValue(part, i) || !parts.some((other) => hasValue(other, i)));
  yield fontComments([
    footnote,
    ...columns.flatMap(({ heading, groups = [], cells }) => [heading, ...groups, ...cells]),
  ]);
  for (const line of table.notes.flatMap((note) => note.split(/\r?\n|\r/))) yield `% ${line}\n`;
  let gap = "";
  for (const part of parts)
    for (const page of tabulars(part, rowsOf(part))) {
      yield gap + sized(page);
      gap = "\n\\par\\medskip\n";
    }
  if (footnote !== "")
    yield `\n\\par\\smallskip\n\\noindent\\parbox{\\linewidth}{\\footnotesize\\raggedright ${latexText(footnote)}}\\par`;
}
