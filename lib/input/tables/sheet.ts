/** Parses delimited text into rows. Detects the separator and drops empty rows. */

import { type Options, parse } from "csv-parse/sync";
import { DataError } from "../../core/errors.ts";
import { markdownCells, unformatted } from "../../core/markdown-text.ts";
import { rateFactor } from "../../core/rates.ts";
import { unescapeFormula } from "../../core/spreadsheet-text.ts";
import { startOfText, type TextSource, wholeLines } from "../text-source.ts";
import { tidy, unitIn, wordsOf } from "./column-names.ts";
import type { Part } from "./json-objects.ts";
import { leftOutNotes, withRemarks } from "./remarks.ts";
import { tabsForSpaces } from "./space-columns.ts";

/** A row and the number of the line on which it starts. */
export interface SheetRow {
  readonly line: number;
  readonly cells: readonly string[];
  /** True for a comment or a sentence among or below the rows of a table. */
  readonly isRemark?: true;
}

/** Candidate separators. The comma comes last, because it also appears inside numbers and names. */
const SEPARATORS = { "\t": "tabs", ";": "semicolons", "|": "bars", ",": "commas" } as const;
export type Separator = keyof typeof SEPARATORS;

/** The rows of a file, including any title and header rows. */
export interface Sheet {
  /** The path as the caller gave it, used as the prefix of error messages. */
  readonly path: string;
  /**
   * The leading comment lines, without their `#`. If a row below the header gives one unit for all columns,
   * that unit is added as a comment.
   */
  readonly comments: readonly string[];
  /**
   * The column separator, or `json` if the rows came from JSON. Numbers in JSON always use a decimal point,
   * never a decimal comma.
   */
  readonly separator: Separator | "json";
  /** The nonempty rows, without trailing empty cells. For a large file, this holds only the first rows. */
  readonly rows: readonly SheetRow[];
  /** Iterates over all rows. A large file is read again on each call. */
  readonly every: () => Iterable<SheetRow>;
  /** Summary rows at the end of the table, such as totals. They are not included in `rows`. */
  readonly totals: readonly SheetRow[];
  /** The cells of a row of units below the header. That row is not included in `rows`. */
  readonly units?: readonly string[] | undefined;
  /** Assumptions made while parsing. */
  readonly notes: readonly string[];
  /** Those of the notes that say which parts of the file were left out or joined. */
  readonly omissions: readonly string[];
  /** The parts of a JSON document beside the list that was read. */
  readonly unread?: readonly Part[];
}

/** Matches the line below the header of a Markdown table, such as `|---|--:|`. */
const MARKDOWN_RULE = /^(?=.*\|)(?=.*(?:--|:))[ \t]*\|?(?: *:?-+:? *\|)*(?: *:?-+:? *)\|?[ \t]*$/m;

/** Parses delimited text. Throws a `DataError` if it has no rows or a misplaced quote. */
export function sheetOf(source: TextSource, keepsTotals = false): Sheet {
  const { path, isWhole } = source;
  if (/^\s*<(?:!doctype|html|\?xml|body|table|div|p)\b/i.test(source.start))
    throw new DataError(
      `${path}:1: file must be a table, got a web page or XML; copy the table into a CSV file`,
    );
  let body = source.start;
  let skipped = 0;
  const comments: string[] = [];
  for (;;) {
    // A `#` that is followed by a separator is a column name, not a comment.
    const line = /^(?:\s*#(?!\s*[,;\t|])(.*)|[ \t]*)(?:\r\n|\r|\n)/.exec(body);
    if (line === null) break;
    if (line[1] !== undefined) comments.push(line[1].trim());
    body = body.slice(line[0].length);
    skipped++;
  }
  // Excel's `sep=` line declares the separator.
  const declared = /^"?sep=(.)"?(?:\r\n|\r|\n)/i.exec(body);
  if (declared !== null) {
    body = body.slice(declared[0].length);
    skipped++;
  }
  const toTabs = declared === null ? tabsForSpaces(body, comments) : undefined;
  const rule = MARKDOWN_RULE.exec(startOfText(body))?.[0];
  const stated = declared !== null && isSeparator(declared[1]) ? declared[1] : undefined;
  const separator = rule !== undefined ? "|" : (stated ?? (toTabs ? "\t" : separatorOf(body)));
  const parsed = (text: string, line: number): SheetRow[] =>
    rule !== undefined
      ? markdownRows(text, rule, line)
      : parseRows(path, toTabs?.(text) ?? text, separator, line);
  const all = parsed(body, skipped);
  const margin = marginOf(all);
  const rows = withoutMargin(all, margin);
  if (rows.length === 0) throw new DataError(`${path}:${skipped + 1}: table must have rows, got none`);
  // Spreadsheets quote comments that contain commas, so these show up as rows.
  while (rows.length > 1 && /^#.{40}/.test(rows[0].cells[0]))
    comments.push(rows.shift()?.cells[0].slice(1).trim() ?? "");
  const separatorName = toTabs !== undefined ? "spaces" : SEPARATORS[separator];
  const plain = separatorName === "commas" || rows.every(({ cells }) => cells.length === 1);
  const last = rows[rows.length - 1].line;
  const stating = takeUnits(rows, comments);
  const marked = [...withRemarks(rows)];
  const totals = isWhole && !keepsTotals ? takeTotals(marked) : [];
  const omissions = [
    ...totals.map(({ cells }) => `row "${nameOfRow(cells)}" left out`),
    ...leftOutNotes(marked.filter(({ isRemark }) => isRemark)),
  ];
  const further = (text: string, line: number): SheetRow[] => withoutMargin(parsed(text, line), margin);
  return {
    path,
    separator,
    rows: marked,
    totals,
    ...stating,
    notes: [...(plain ? [] : [`columns separated by ${separatorName}`]), ...omissions],
    omissions,
    every: () => (isWhole ? marked : withRemarks(furtherRows(rows, source, further, last, keepsTotals))),
  };
}

/** Yields the rows already in memory, and then streams the rest of a large file. */
function* furtherRows(
  first: readonly SheetRow[],
  source: TextSource,
  parsed: (text: string, line: number) => SheetRow[],
  last: number,
  keepsTotals: boolean,
): Generator<SheetRow, void, undefined> {
  yield* first;
  // Hold back the most recent chunk of rows. If the file ends with that chunk, its summary rows must be
  // removed first.
  let held: SheetRow[] = [];
  for (const { text, line } of wholeLines(source.pieces())) {
    const rows = parsed(text, line).filter((row) => row.line > last);
    if (rows.length < 3) held.push(...rows);
    else {
      yield* held;
      held = rows;
    }
  }
  if (!keepsTotals) takeTotals(held);
  yield* held;
}

const TOTAL =
  /^(?:(?:grand )?(?:totals?|sum|average|avg|mean|summe|gesamt|mittelwert|somme|moyenne|suma|promedio):?|\(?\d+ rows?\b.*)$/i;

const nameOfRow = (cells: readonly string[]): string => cells.find((cell) => cell !== "") ?? "";

export const isTotal = ({ cells }: SheetRow): boolean => TOTAL.test(nameOfRow(cells));

/** Removes and returns trailing summary rows, such as spreadsheet totals or a database's row count. */
function takeTotals(rows: SheetRow[]): SheetRow[] {
  const last = rows.findLastIndex((row) => !row.isRemark || isTotal(row)) + 1;
  let end = last;
  while (end > 2 && isTotal(rows[end - 1])) end--;
  // If every row has such a name, it is the name of a series.
  return end === 2 && isTotal(rows[1]) ? [] : rows.splice(end, last - end);
}

const timeUnit = (cell: string): string | undefined => {
  const words = wordsOf(cell);
  // `/s` is a rate.
  return words.length === 1 && !cell.includes("/") && unitIn(words) !== undefined ? words[0] : undefined;
};

/** Matches the entries that a row of units may have for columns that are neither times nor rates. */
const OTHER_UNIT = /^(?:[-–—%#]?|[([]?(?:count|text|bytes|[kmg]?i?b(?:\/s)?)[)\]]?)$/i;

const unbracketed = (cell: string): string => cell.replace(/[()[\]]/g, "");
const isRateUnit = (cell: string): boolean => rateFactor(unbracketed(cell)) !== undefined;

/**
 * Removes a row of units below the header. If all times share one unit, adds that unit to the comments.
 * Otherwise, appends each column's unit to its name. A request rate's unit is always appended.
 */
function takeUnits(rows: SheetRow[], comments: readonly string[]): Pick<Sheet, "comments" | "units"> {
  const at = rows.slice(0, 20).findIndex(
    ({ cells }, i) =>
      i > 0 &&
      // Below data, a row such as `S,-` is data too.
      !rows
        .slice(1, i)
        .some((row) => row.cells.length > 1 && row.cells.slice(1).every((cell) => /^[\d.,]+$/.test(cell))) &&
      cells.some((cell) => timeUnit(cell) !== undefined || (/^[([]?1?\//.test(cell) && isRateUnit(cell))) &&
      cells.every((cell) => OTHER_UNIT.test(cell) || isRateUnit(cell) || timeUnit(cell) !== undefined),
  );
  if (at < 0) return { comments };
  const [{ cells }] = rows.splice(at, 1);
  const units = cells.map(timeUnit);
  const different = [...new Set(units.filter((unit) => unit !== undefined))];
  const isShared = different.length === 1;
  const header = rows[at - 1];
  const names = header.cells.map((name, i) => {
    if (isRateUnit(cells[i] ?? "")) return `${name} (${unbracketed(cells[i])})`;
    return isShared || units[i] === undefined ? name : `${name} (${units[i]})`;
  });
  rows[at - 1] = { line: header.line, cells: names };
  return { comments: isShared ? [...comments, `in ${different[0]}`] : comments, units: cells };
}

const isSeparator = (text: string): text is Separator => Object.hasOwn(SEPARATORS, text);

/** Returns the separator that splits the most rows into the same number of cells (at least two). */
function separatorOf(text: string): Separator {
  const sample = startOfText(text);
  if (hasOneColumn(sample)) return ";";
  let best: { readonly separator: Separator; readonly share: number } = { separator: ",", share: 0 };
  for (const separator of Object.keys(SEPARATORS) as Separator[]) {
    const widths = widthsOf(sample, separator);
    for (const width of new Set(widths.filter((cells) => cells > 1))) {
      const share = widths.filter((cells) => cells === width).length / widths.length;
      if (share > best.share) best = { separator, share };
    }
  }
  return best.separator;
}

/**
 * Returns true if the text has a single column of numbers, which means that its commas are decimal commas and
 * not separators. Lines without any comma indicate a single column.
 */
function hasOneColumn(sample: string): boolean {
  const lines = sample.split(/\r\n|\r|\n/).filter((line) => line.trim() !== "");
  const first = lines.findIndex((line) => /^\s*[+-]?\d+,\d+\s*$/.test(line));
  if (first < 0 || !lines.slice(first).every((line) => /^\s*[+-]?\d+(?:,\d+)?\s*$/.test(line))) return false;
  const isBare = (line: string | undefined): boolean => line !== undefined && !/[,;\t|]/.test(line);
  // In 0,08 the comma must be a decimal mark, because a second column would not hold 08.
  const hasFractions = first === 0 && lines.some((line) => /,0\d/.test(line));
  return hasFractions || isBare(lines[first - 1]) || lines.slice(first).some(isBare);
}

function widthsOf(sample: string, separator: Separator): number[] {
  try {
    const rows = parse(sample, { ...optionsFor(separator), to: 100 }) as unknown as string[][];
    return rows.filter((cells) => cells.some((cell) => cell.trim() !== "")).map((cells) => cells.length);
  } catch {
    return [];
  }
}

const optionsFor = (separator: Separator): Options => ({
  delimiter: separator,
  relax_column_count: true,
  // The output of a database has no quoted cells, but its cells may quote words.
  relax_quotes: separator === "|",
  // In tab-separated files, spaces belong to the cell and are trimmed later.
  trim: separator !== "\t",
  record_delimiter: ["\r\n", "\n", "\r"],
});

function parseRows(path: string, given: string, separator: Separator, skipped: number): SheetRow[] {
  const rows: SheetRow[] = [];
  let line = skipped;
  // A leading bar is a table border, not a separator.
  const text = separator === "|" ? given.replace(/^[ \t]*\|/gm, "") : given;
  for (const record of recordsOf(path, text, separator, skipped)) {
    line++;
    const cells = record.map((cell) =>
      separator === "|" ? unformatted(tidy(cell)) : tidy(unescapeFormula(cell)),
    );
    while (cells.at(-1) === "") cells.pop();
    if (cells.length > 0 && !isRule(cells)) rows.push({ line, cells });
    // A quoted cell can span several lines.
    for (const cell of record) if (cell.includes("\n")) line += cell.split("\n").length - 1;
  }
  return rows;
}

/** @param rule the line below the header. If it starts with a bar, so does every row of the table. */
function markdownRows(text: string, rule: string, skipped: number): SheetRow[] {
  const tableLine = rule.trimStart().startsWith("|") ? /^\s*\|/ : /\|/;
  const rows: SheetRow[] = [];
  let line = skipped;
  let isBelowHeader = false;
  for (const row of text.split(/\r\n|\r|\n/)) {
    line++;
    const isInTable = tableLine.test(row);
    const cells = isInTable ? markdownCells(row).map(tidy) : [unformatted(tidy(row))];
    while (cells.at(-1) === "") cells.pop();
    const isHeaderRule = MARKDOWN_RULE.test(row);
    isBelowHeader ||= isHeaderRule;
    if (cells.length === 0 || isHeaderRule || isRule(cells)) continue;
    rows.push(isBelowHeader && !isInTable ? { line, cells, isRemark: true } : { line, cells });
  }
  return rows;
}

const firstFilled = ({ cells }: SheetRow): number => cells.findIndex((cell) => cell !== "");

/** Counts the empty columns to the left of the table. Ignores single-cell rows, such as titles. */
function marginOf(rows: readonly SheetRow[]): number {
  const wide = rows.filter(({ cells }) => cells.length > 1);
  return wide.length === 0 ? 0 : wide.reduce((least, row) => Math.min(least, firstFilled(row)), 100);
}

const withoutMargin = (rows: SheetRow[], margin: number): SheetRow[] =>
  margin === 0
    ? rows
    : rows.map((row) => ({ ...row, cells: row.cells.slice(Math.min(margin, firstFilled(row))) }));

/**
 * Returns true for a horizontal rule in Markdown or database output, such as `|---|---:|` or `+-----+----+`.
 */
const isRule = (cells: readonly string[]): boolean =>
  cells.length > 1
    ? cells.every((cell) => cell === "" || /^:?-+:?$/.test(cell)) && cells.some((cell) => /--|:/.test(cell))
    : /^(?=.*\+)[-+=]{3,}$/.test(cells[0]);

function recordsOf(path: string, text: string, separator: Separator, skipped: number): readonly string[][] {
  // Fast path. Files can have millions of rows, and without quotes, splitting is enough.
  if (!text.includes('"')) {
    const lines = text.split(/\r\n|\r|\n/);
    const cut = (cell: string): string => cell.trim();
    return lines.map((line) => (separator === "\t" ? line.split("\t") : line.split(separator).map(cut)));
  }
  try {
    return parse(text, optionsFor(separator)) as unknown as string[][];
  } catch (error) {
    throw new DataError(quoteError(path, error, skipped));
  }
}

/** Converts a CSV parser error to a message with the file's line number. */
export function quoteError(path: string, error: unknown, skipped: number): string {
  const { message, lines } = error as { message: string; lines?: number };
  const reason = message.startsWith("Quote Not Closed")
    ? "quote must be closed before the end of the file"
    : message.startsWith("Invalid Closing Quote")
      ? "a closing quote must be at the end of its field"
      : message.startsWith("Invalid Opening Quote")
        ? "an opening quote must be at the start of its field"
        : `row cannot be read (${message})`;
  return `${path}:${(lines ?? 1) + skipped}: ${reason}`;
}

/** Returns the error for a row that has more cells than the header. */
export function tooWide(path: string, { cells, line }: SheetRow, width: number): DataError {
  const hint = /\d,\d/.test(cells.join()) ? " (a decimal comma?)" : "";
  return new DataError(`${path}:${line}: row must have ${width} fields, got ${cells.length}${hint}`);
}
