/** Renders tables as aligned text, HTML, LaTeX, Markdown, CSV, or JSON, and formats the numbers in them. */
import stringWidth from "fast-string-width";
import { inspect, RICH_DISPLAY } from "../../charts/display-symbols.ts";
import { type FigureWidth, pixelsOf } from "../../charts/page-width.ts";
import { checkNames, show, UsageError } from "../../core/errors.ts";
import { escapeHtml } from "../../core/html-text.ts";
import { ceiling } from "../../core/math/ceiling.ts";
import { padded } from "../../core/terminal-text.ts";
import type { Dimension } from "../../core/units.ts";
import type { Interval } from "../../statistics/interval.ts";
import { saveTable } from "../export/save-table.ts";
import { fitsWhole, latexTable } from "./latex-layout.ts";
import { csvTable, groupSpans, headingRows, markdownTable } from "./table-text.ts";

/** A table column's heading and alignment. Columns are right-aligned by default. */
export interface TableColumn {
  /** The heading in formats with one row of headings. Defaults to the groups followed by the heading. */
  readonly fullHeading?: string;
  readonly heading: string;
  readonly align?: "left" | "right";
  /** Headings that this column shares with its neighbors, from the outermost to the innermost. */
  readonly groups?: readonly string[];
  /** Whether the column identifies the rows. Such columns are repeated if a wide table is split. */
  readonly isKey?: boolean;
}

/** Options of a table's `latex`, `markdown`, and `save` methods. */
export interface TableFileOptions {
  /** The width that LaTeX may use: `"column"`, `"two columns"`, or a length. Defaults to a column. */
  readonly width?: FigureWidth;
  /** Whether to print the note below the table. Defaults to true. */
  readonly note?: boolean;
}

/** The notes of a table in their order on a screen. */
export interface ScreenNotes {
  /** Warnings, which are highlighted and printed before the other notes. */
  readonly warnings: readonly string[];
  readonly shown: readonly string[];
  /** HTML folds these, and text omits them. */
  readonly folded: readonly string[];
}

/** A user's equations, which one of a table's notes quotes. */
export interface QuotedFormula {
  readonly text: string;
  readonly latex: string;
}

/** The layouts of a table for a screen and for print. */
interface PrintLayout {
  readonly screen?: ScreenNotes;
  readonly formulas?: readonly QuotedFormula[];
  /** The one note that a table for print shows instead of all its notes. */
  readonly footnote?: string;
  /** Builds the table that LaTeX and Markdown show instead of this one. */
  readonly forPrint?: () => TextTable;
  /** Builds this table with the names that programs use, such as the IDs of systems, for CSV. */
  readonly forCsv?: () => TextTable;
  /** All digits of the cells that are plain numbers, for CSV. */
  readonly exact?: readonly (readonly (string | undefined)[])[];
  /** Builds the layouts that LaTeX tries in turn. It takes the first that fits, or else splits the last. */
  readonly forLatex?: () => Iterable<TextTable>;
  /** Whether LaTeX wraps this layout tightly before it tries the next. */
  readonly isTight?: boolean;
}

/** Longest text in a cell that HTML keeps on one line, such as `100 Mbit/s`. A number always stays on one. */
const MAX_UNBROKEN = 24;

const WARNING_STYLE = "border-left:3px solid #b3001b;padding-left:8px;max-width:46rem";

/** Points per CSS pixel, reduced by 5% because the columns of USENIX and ACM are narrower than `"column"`. */
const POINTS_PER_PIXEL = 0.75 * 0.95;

function readFileOptions(
  where: string,
  options: TableFileOptions,
): { readonly points: number; readonly note: boolean } {
  checkNames(where, "option", Object.keys(options), ["width", "note"]);
  const { width = "column", note = true } = options;
  return { points: POINTS_PER_PIXEL * pixelsOf(where, width), note };
}

/**
 * Makes an array display as a table in consoles and notebooks. It otherwise remains a plain array.
 *
 * @param forPage builds the table for HTML, if it differs from the one for text
 */
export function shownAs<Row>(rows: Row[], table: () => TextTable, forPage: () => TextTable = table): Row[] {
  const text = (): string => table().toString();
  return Object.defineProperties(rows, {
    toString: { value: text },
    [inspect.custom]: { value: text },
    [RICH_DISPLAY]: { value: () => ({ "text/html": forPage().html(), "text/plain": text() }) },
  });
}

/**
 * A printable table of results. Text and HTML show rounded numbers, while `toJSON` returns full precision in
 * SI units with stable field names.
 */
export class TextTable {
  readonly columns: readonly TableColumn[];
  readonly cells: readonly (readonly string[])[];
  /** All notes. Text may show only the main ones. */
  readonly notes: readonly string[];
  private readonly records: readonly object[];
  readonly #layout: PrintLayout;

  constructor(
    columns: readonly TableColumn[],
    cells: readonly (readonly string[])[],
    records: readonly object[],
    notes: readonly string[] = [],
    layout: PrintLayout = {},
  ) {
    this.#layout = layout;
    this.columns = columns;
    this.cells = cells;
    this.records = records;
    this.notes = notes;
  }

  /** Returns a copy that tries these layouts in LaTeX. */
  static withLatexLayouts(table: TextTable, forLatex: () => Iterable<TextTable>): TextTable {
    return new TextTable(table.columns, table.cells, table.records, table.notes, {
      ...table.#layout,
      forLatex,
    });
  }

  /** Returns a copy whose HTML marks the formulas for a report to typeset, and omits the notes in `sources`. */
  static withFormulas(
    table: TextTable,
    formulas: readonly QuotedFormula[],
    sources: readonly string[],
  ): TextTable {
    const screen = {
      ...table.screenNotes,
      folded: table.screenNotes.folded.filter((note) => !sources.includes(note)),
    };
    return new TextTable(table.columns, table.cells, table.records, table.notes, {
      ...table.#layout,
      screen,
      formulas,
    });
  }

  private get screenNotes(): ScreenNotes {
    const { footnote, screen } = this.#layout;
    const shown = footnote === undefined ? this.notes : [footnote].filter((note) => note !== "");
    return screen ?? { warnings: [], shown, folded: [] };
  }

  private get printed(): TextTable {
    return this.#layout.forPrint?.() ?? this;
  }

  /** Returns the table as aligned text, with one line per row. */
  toString(): string {
    const { columns, cells } = this;
    const { warnings, shown } = this.screenNotes;
    const head = headingRows(columns);
    const widths = columns.map((_, i) =>
      [...head, ...cells].reduce((widest, row) => Math.max(widest, stringWidth(row[i])), 0),
    );
    const pad = (text: string, i: number): string => padded(text, widths[i], columns[i].align !== "left");
    const line = (texts: readonly string[]): string => texts.map(pad).join("  ").trimEnd();
    const rule = widths.map((width) => "-".repeat(width)).join("  ");
    const body = [...head.map(line), rule, ...cells.map(line)];
    return [body, warnings, shown]
      .flatMap((lines) => (lines.length > 0 ? [lines.join("\n")] : []))
      .join("\n\n");
  }

  /** Returns the table as HTML. */
  html(): string {
    const cell = (tag: "th" | "td", text: string, i: number, exact = text): string => {
      const value = exact === text ? "" : ` data-value="${exact}"`;
      const { align = "right" } = this.columns[i];
      const isWhole =
        tag === "td" && text.includes(" ") && (align === "right" || text.length <= MAX_UNBROKEN);
      return `<${tag} style="text-align:${align}${isWhole ? ";white-space:nowrap" : ""}"${value}>${escapeHtml(text)}</${tag}>`;
    };
    const row = (
      tag: "th" | "td",
      texts: readonly string[],
      exact?: readonly (string | undefined)[],
    ): string => `<tr>${texts.map((text, i) => cell(tag, text, i, exact?.[i])).join("")}</tr>`;
    const groups = groupSpans(this.columns).map((spans) =>
      spans.map(([text, span]) => `<th colspan="${span}" style="text-align:center">${escapeHtml(text)}</th>`),
    );
    const headings = this.columns.map(({ heading }) => heading);
    const head = groups.map((cells) => `<tr>${cells.join("")}</tr>`).join("") + row("th", headings);
    const { warnings, shown, folded } = this.screenNotes;
    const small = (note: string): string => {
      const { text = "", latex = "" } = this.#layout.formulas?.find((one) => note.endsWith(one.text)) ?? {};
      const formula = text && `<span class="tex" title="${escapeHtml(latex)}">${escapeHtml(text)}</span>`;
      return `<p class="note">${escapeHtml(note.slice(0, note.length - text.length))}${formula}</p>`;
    };
    const notes = [
      ...warnings.map((text) => `<p class="warning" style="${WARNING_STYLE}"><b>${escapeHtml(text)}</b></p>`),
      ...shown.map(small),
      ...(folded.length === 0
        ? []
        : [
            `<details><summary><small>Setup and method</small></summary>${folded.map(small).join("")}</details>`,
          ]),
    ].join("\n");
    return `<table class="protolab-table">\n<thead>${head}</thead>\n<tbody>\n${this.cells
      .map((texts, i) => row("td", texts, this.#layout.exact?.[i]))
      .join("\n")}\n</tbody>\n</table>${notes === "" ? "" : `\n${notes}`}`;
  }

  /** Returns the table as LaTeX for `\input`, sized to fit the page. The document needs `\usepackage{booktabs}`. */
  latex(options: TableFileOptions = {}): string {
    return [...TextTable.latexParts(this, options)].join("");
  }

  /** Yields the text of `latex` in parts, so that a large table can be written without holding all of it. */
  static latexParts(table: TextTable, options: TableFileOptions = {}): Generator<string> {
    const { points, note } = readFileOptions("table.latex", options);
    let printed = table;
    for (printed of table.#layout.forLatex?.() ?? [table.printed])
      if (fitsWhole(printed, points, printed.#layout.isTight)) break;
    return latexTable(printed, (note && printed.#layout.footnote) || "", points);
  }

  /** Returns the table as Markdown. */
  markdown(options: Pick<TableFileOptions, "note"> = {}): string {
    const { note } = readFileOptions("table.markdown", options);
    const { columns, cells, screenNotes } = this.printed;
    return markdownTable(columns, cells, note ? [...screenNotes.warnings, ...screenNotes.shown] : []);
  }

  /** Returns the table as CSV, with the columns that it shows, and without notes. Your own numbers keep all digits. */
  csv(): string {
    const { columns, cells } = this.#layout.forCsv?.() ?? this;
    return csvTable(
      columns,
      cells.map((row, i) => row.map((text, k) => this.#layout.exact?.[i][k] ?? text)),
    );
  }

  /**
   * Writes the table in the format of the file's extension (`.tex`, `.md`, or `.csv`), and returns the path.
   *
   * @throws UsageError for another extension; DataError if the file cannot be written
   */
  async save(file: string, options: TableFileOptions = {}): Promise<string> {
    readFileOptions("table.save", options);
    const format = /\.(tex|md|csv)$/i.exec(file)?.[1].toLowerCase();
    if (format === undefined)
      throw new UsageError(`table.save: file must end with .tex, .md, or .csv, got ${show(file)}`);
    return saveTable(
      file,
      format === "tex" ? this.latex(options) : format === "md" ? this.markdown(options) : this.csv(),
    );
  }

  /** Returns the rows at full precision, in SI units. */
  toJSON(): readonly object[] {
    return this.records;
  }

  /** Prints the table to standard output. */
  print(): void {
    console.log(this.toString());
  }

  [inspect.custom](): string {
    return this.toString();
  }

  [RICH_DISPLAY](): Readonly<Record<string, unknown>> {
    return { "text/html": this.html(), "text/plain": this.toString() };
  }
}

/** Renders a summary above its supporting table, as both text and HTML. */
export const withTable = (
  summary: string,
  table: TextTable,
): { readonly text: string; readonly html: string } => ({
  text: `${summary}\n\n${table}`,
  html: `${summary
    .split("\n")
    .map((line) => `<p>${escapeHtml(line)}</p>`)
    .join("\n")}\n${table.html()}`,
});

/** Display units for each dimension with their SI factors, largest first. */
const DISPLAY_UNITS: { readonly [D in Dimension]: readonly (readonly [string, number])[] } = {
  time: [
    ["s", 1],
    ["ms", 1e-3],
    ["us", 1e-6],
    ["ns", 1e-9],
  ],
  size: [
    ["GiB", 1024 ** 3],
    ["MiB", 1024 ** 2],
    ["KiB", 1024],
    ["B", 1],
  ],
  bandwidth: [
    ["Gbit/s", 1e9],
    ["Mbit/s", 1e6],
    ["kbit/s", 1e3],
    ["bit/s", 1],
  ],
  rate: [["1/s", 1]],
  timePerByte: [["ns/B", 1e-9]],
  one: [["", 1]],
};

/** The display unit of a column, with its size in SI units. */
export interface ColumnUnit {
  readonly unit: string;
  readonly factor: number;
}

/** The unit of every column of counted fractions, whose one-sided bounds are always percentages. */
export const PERCENT: ColumnUnit = { unit: "%", factor: 0.01 };

/**
 * Chooses a column's display unit. It takes the median of the nonzero absolute values, and picks the largest
 * unit in which that median is at least 1. A column of times without any value is in milliseconds.
 */
export function columnUnit(dimension: Dimension, values: readonly number[]): ColumnUnit {
  const ladder = DISPLAY_UNITS[dimension];
  const sizes = values.map(Math.abs).filter((value) => value > 0);
  sizes.sort((a, b) => a - b);
  const median = sizes[Math.floor(sizes.length / 2)] ?? (dimension === "time" ? 1e-3 : 0);
  const [unit, factor] = ladder.find(([, size]) => median >= size) ?? ladder[ladder.length - 1];
  return { unit, factor };
}

/** Appends the unit to a heading, as in `rate [1/s]`. */
export function headed(name: string, { unit }: ColumnUnit): string {
  return unit === "" ? name : `${name} [${unit}]`;
}

/**
 * Formats a number to the given significant digits. Only very large and very small numbers use an exponent.
 */
export function digits(value: number, significant = 4): string {
  const text = Number(value.toPrecision(significant)).toString();
  return text.includes("e") ? value.toExponential(significant - 1) : text;
}

/** An estimate and the ends of its confidence interval. */
export type Bounded = Pick<Interval, "mean" | "low" | "high">;

/** Returns the distance from a value to the farther end of an interval. */
export const reachOf = ({ mean, low, high }: Bounded): number => Math.max(mean - low, high - mean);

/** Writes an interval with the given decimals, as in `12.34 ± 0.56`. The text covers the whole interval. */
export function covering(interval: Bounded, decimals: number): string {
  const mean = interval.mean.toFixed(decimals).replace(/^-(?=[0.]+$)/, "");
  const steps = Math.ceil(reachOf({ ...interval, mean: Number(mean) }) * 10 ** decimals - 1e-6);
  // `join` makes one string. A template would keep its parts, which triples the memory of a large table.
  return [mean, (Math.max(1, steps) / 10 ** decimals).toFixed(decimals)].join(" ± ");
}

/** Formats an interval as `12.34 ± 0.56`. Its longer side determines the number of digits. */
export function plusMinus({ mean, low, high }: Bounded, { factor }: ColumnUnit): string {
  const scaled = { mean: mean / factor, low: low / factor, high: high / factor };
  const size = Math.abs(scaled.mean);
  const half = Number(reachOf(scaled).toPrecision(6));
  // Treat floating-point noise as zero width. For example, a saturated link is 100% busy in every run.
  if (half <= 1e-9 * size) return `${digits(scaled.mean, 5)} ± 0`;
  // Show two significant digits of the half-width, but at most six of the value.
  const maxDecimals = 5 - Math.floor(Math.log10(Math.max(size, half)));
  return covering(scaled, Math.min(12, Math.max(0, Math.min(1 - Math.floor(Math.log10(half)), maxDecimals))));
}

/**
 * An interval is printed with ± only if it is nearly symmetric. Its midpoint may differ from the estimate by
 * at most this fraction of the half-width.
 */
const MAX_ASYMMETRY = 0.1;

/**
 * Formats an estimate with its confidence interval, which the text covers, in one of these forms:
 *
 * - `12.34 ± 0.56` if the interval is roughly symmetric.
 * - `2.4 (0.4 to 8.4)` if it is not.
 * - `none seen; at most 0.03%` if no event was observed.
 * - `all; at least 99.97%` if the event occurred in every trial.
 *
 * @param isShare whether the estimate is a fraction of trials, whose one-sided bounds are shown as
 *   percentages
 */
export function intervalText(interval: Bounded, unit: ColumnUnit, isShare = false): string {
  const { mean, low, high } = interval;
  if (Number.isNaN(low)) return digits(mean / unit.factor, 4);
  if (mean === 0 && low === 0 && high > 0) {
    const { unit: name, factor } = isShare ? PERCENT : unit;
    const suffix = name === "%" ? name : name === "1/s" ? "/s" : ` ${name}`.trimEnd();
    return `none seen; at most ${roundedUp(high / factor)}${suffix}`;
  }
  if (isShare && mean === 1 && high === 1 && low < 1)
    return `all; at least ${digits(100 - Number(roundedUp(100 * (1 - low))), 12)}%`;
  const isSymmetric = Math.abs(low + high - 2 * mean) <= MAX_ASYMMETRY * (high - low) + 1e-9 * Math.abs(mean);
  return isSymmetric ? plusMinus(interval, unit) : rangeText(interval, unit);
}

/** Returns an estimate and its bounds as text. The bounds are rounded outward, to digits that tell them apart. */
export function boundsOf({ mean, low, high }: Bounded, { factor }: ColumnUnit): string[] {
  const needed = Math.min(9, Math.max(3, 1 + Math.ceil(Math.log10(Math.abs(high) / (high - low))) || 0));
  const ends = [-ceiling(-low / factor, needed), ceiling(high / factor, needed)];
  return [mean / factor, ...ends].map((value) => digits(value, needed));
}

/** Formats an interval as `2.4 (0.4 to 8.4)`. */
export function rangeText(interval: Bounded, unit: ColumnUnit): string {
  const [mean, low, high] = boundsOf(interval, unit);
  return `${mean} (${low} to ${high})`;
}

/** Formats an interval in a unit of its own, as in `2.31 ± 0.04 ms`. */
export function quantityInterval(interval: Bounded, dimension: Dimension): string {
  const unit = columnUnit(dimension, [Math.max(Math.abs(interval.mean), reachOf(interval))]);
  const text = intervalText(interval, unit);
  // A bound on an unseen event ends with its unit.
  return interval.mean === 0 && interval.low === 0 && interval.high > 0
    ? text
    : `${text} ${unit.unit}`.trim();
}

/** Rounds an upper bound up to two significant digits. */
export function roundedUp(value: number): string {
  return digits(ceiling(value, 2), 2);
}

/**
 * Formats a fraction as a signed percentage, such as `+1.2%`. Shows three significant digits but at most two
 * decimals, because simulations are no more precise than that. Errors from a million percent have an exponent.
 */
export function signedPercent(share: number): string {
  const value = Math.round(100 * Number((100 * share).toPrecision(3))) / 100;
  return `${value > 0 ? "+" : ""}${Math.abs(value) >= 1e6 ? value.toExponential(1) : value}%`;
}
