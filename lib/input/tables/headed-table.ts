/** Reads a table as a header and rows of text, for callers that interpret the columns themselves. */

import { DataError } from "../../core/errors.ts";
import type { Failures } from "../benchmarks/failed-requests.ts";
import { reportTable } from "../benchmarks/report-table.ts";
import { openText } from "../text-source.ts";
import { cellsText } from "./column-names.ts";
import { sheetIn } from "./json-sheet.ts";
import { isGap } from "./numerals.ts";
import { isAmount, isApart, isName } from "./remarks.ts";
import { type Sheet, type SheetRow, tooWide } from "./sheet.ts";
import { isComment } from "./space-columns.ts";

export interface TitledRow extends SheetRow {
  /** The comment or title above this row's block, unless that is the first block of the file. */
  readonly section?: string;
}

/** A table whose cells have not been interpreted. */
export interface HeadedTable extends Pick<Sheet, "path" | "separator" | "units"> {
  readonly header: SheetRow;
  /** Says which parts of the file were left out, and what its numbers mean. */
  readonly notes: readonly string[];
  /** True if the file has no header, so that `header` numbers the columns from 1. */
  readonly isNumbered: boolean;
  /** Iterates over the rows below the header. A large file is read again on each call. */
  readonly rows: () => Iterable<TitledRow>;
  /** The comments and titles above the header. They may state units. */
  readonly preamble: readonly string[];
  /** The failed requests of each row, if the file is a load tester's report. */
  readonly failures?: ReadonlyMap<SheetRow, Failures>;
  /** Whether the file writes a cell as a string. */
  readonly isQuoted: (cell: string) => boolean;
}

const isNumber = (cell: string): boolean => /^[+-]?\.?\d[\d.,]*(?:e[+-]?\d+)?(?: ?[nuµm]?s)?$/i.test(cell);

/** Returns true if a row has numbers wherever the row below it does, and they are not the names of columns. */
function isData(cells: readonly string[], below: readonly string[]): boolean {
  const numbers = cells.filter(isNumber);
  // pandas numbers unnamed columns from 0.
  const isNumbering = numbers.every((cell, i) => cell === String(i));
  const arePercentiles = numbers.every((cell) => /^(?:50|75|9[059])(?:\.0|\.9+)?$/.test(cell));
  if (
    numbers.length === 0 ||
    (numbers.length > 1 && (isNumbering || (arePercentiles && !isNumber(cells[0]))))
  )
    return false;
  return cells.every((cell, i) => isNumber(cell) || isGap(cell) || !isNumber(below[i] ?? ""));
}

/** Whether the first row holds merged cells above the header. A spreadsheet saves each as a title and empty cells. */
function areGroupTitles([first, second, third]: readonly SheetRow[]): boolean {
  if (third === undefined) return false;
  const isHeading = (cell: string): boolean => !isGap(cell) && !/^[+-]?\.?\d[^%]*$/.test(cell);
  // pandas leaves the first cell of a header empty.
  const isMerged = second.cells.some((_, i) => i > 0 && !first.cells[i]);
  const namesNumbers = second.cells.some((cell, i) => isHeading(cell) && isNumber(third.cells[i] ?? ""));
  return isMerged && !first.cells.some(isNumber) && second.cells.slice(1).every(isHeading) && namesNumbers;
}

/** Splits a comment into column names. A unit in brackets stays with its name. Prose has no names. */
function namesIn(comment: string): string[] {
  const separator = [/\t+/, /;/, /\|/, /,/].find((one) => one.test(comment)) ?? / +(?![ ([])/;
  const names = comment
    .replace(/^#+ */, "")
    .split(separator)
    .map((name) => name.trim().replace(/^"(.*)"$/, "$1"));
  return names.some((name) => /^(?:in|of|on|at|by|vs\.?|for|with|and)$|[:=]/.test(name)) ? [] : names;
}

/** Whether a row has no number, and a name in place of a number of the row above it. */
function isOtherHeader({ cells }: SheetRow, above: SheetRow): boolean {
  const replaced = cells.filter((_, i) => isAmount(above.cells[i] ?? ""));
  return cells.length > 1 && replaced.some(isName) && !cells.some(isAmount);
}

/** The start of a sheet's table, and the test that tells its rows from other lines. */
interface Layout {
  /** Index of the header or, without one, of the first row. */
  readonly start: number;
  readonly names: readonly string[];
  readonly hasHeaderRow: boolean;
  readonly isNumbered: boolean;
  readonly isRemark: (row: SheetRow) => boolean;
}

/** Yields the rows of data. An empty line or a repeated header starts a block, whose title is the last remark above it. */
function* dataRows(sheet: Sheet, layout: Layout, onSkipped?: (row: SheetRow) => void): Generator<TitledRow> {
  const { start, names, hasHeaderRow, isNumbered, isRemark } = layout;
  const hasLines = sheet.separator !== "json";
  let index = 0;
  let previous: SheetRow | undefined;
  let data: SheetRow | undefined;
  let remark: string | undefined;
  let startsBlock = false;
  let section: string | undefined;
  for (const row of sheet.every()) {
    const at = index++;
    const followsGap = hasLines && isApart(row, previous);
    startsBlock ||= hasLines && row.line > (previous?.line ?? 0) + 1;
    previous = row;
    if (at === start && hasHeaderRow) continue;
    // Concatenated files repeat their header.
    const isRepeated = !isNumbered && names.every((name, i) => row.cells[i] === name);
    if (at < start || isRepeated || isRemark(row)) {
      startsBlock ||= isRepeated;
      if (!isRepeated) remark = row.cells.join(", ").replace(/^#+ */, "");
      onSkipped?.(row);
      continue;
    }
    if (followsGap && data !== undefined && isOtherHeader(row, data))
      throw new DataError(
        `${sheet.path}:${row.line}: file must have one table, got a second header ${cellsText(row.cells)}; copy each table into its own file`,
      );
    if (row.cells.length > names.length) throw tooWide(sheet.path, row, names.length);
    if (startsBlock && data !== undefined) section = remark ?? section;
    startsBlock = false;
    remark = undefined;
    data = row;
    yield section === undefined ? row : { ...row, section };
  }
}

/**
 * Reads a table, or a load tester's report. Single-cell lines and a row of merged cells above the header are titles. If the first row is data, the header is a
 * comment with a name for each column, as in gnuplot's files. Without one, the columns are numbered.
 *
 * @param isHeader recognizes a header by its names, even if some are numbers
 * @param onSkipped receives each title, comment, and repeated header among the rows. With it, totals are rows too.
 * @throws DataError if the file cannot be read, has no rows, or has a row that is wider than the header, or has
 *   a second table with other columns
 */
export function readHeadedTable(
  path: string,
  isHeader: (cells: readonly string[]) => boolean,
  onSkipped?: (row: SheetRow) => void,
): HeadedTable {
  const source = openText(path);
  const report = reportTable(source);
  if (report !== undefined) return report;
  const sheet = sheetIn(source, onSkipped !== undefined);
  const isQuoted = (cell: string): boolean =>
    sheet.separator === "json" || source.start.includes(`"${cell.replaceAll('"', '""')}"`);
  // A spreadsheet also quotes a comment, but gives it no other cells.
  const isRemark = ({ cells: [first = "", ...others], isRemark: isMarked }: SheetRow): boolean =>
    isMarked === true ||
    (isComment(first) &&
      sheet.separator !== "json" &&
      !(others.length > 0 && (sheet.separator === "|" || isQuoted(first))));
  let start = Math.max(
    0,
    sheet.rows.findIndex(({ cells }) => cells.length > 1),
  );
  const groups = areGroupTitles(sheet.rows.slice(start, start + 3)) ? sheet.rows[start++] : undefined;
  const top = sheet.rows[start];
  const below = sheet.rows.slice(start + 1).filter((row) => !isRemark(row));
  const hasHeaderRow = !isData(top.cells, below[0]?.cells ?? []) || isHeader(top.cells);
  // Without a header, a lone number is a row with gaps, and no title.
  while (!hasHeaderRow && start > 0 && isNumber(sheet.rows[start - 1].cells[0])) start--;
  const width = below.reduce((most, { cells }) => Math.max(most, cells.length), top.cells.length);
  const fitting = sheet.comments.filter(
    (text) => !hasHeaderRow && namesIn(text).length === width && !isData(namesIn(text), top.cells),
  );
  const comment = fitting.find((text) => isHeader(namesIn(text))) ?? fitting.at(-1);
  const lineOf = (text: string): number =>
    source.start.split(/\r\n|\r|\n/, top.line).findIndex((line) => line.includes(text)) + 1;
  const numbered = { line: top.line, cells: Array.from({ length: width }, (_, i) => String(i + 1)) };
  const header =
    comment !== undefined
      ? { line: lineOf(comment), cells: namesIn(comment) }
      : hasHeaderRow
        ? top
        : numbered;
  const isNumbered = header === numbered;
  const names = header.cells;
  const layout = { start, names, hasHeaderRow: header === top, isNumbered, isRemark };
  const rows = (): Iterable<TitledRow> => dataRows(sheet, layout, onSkipped);
  const [first] = rows();
  if (first === undefined)
    throw new DataError(
      `${path}:${header.line + 1}: table must have at least 1 row below its header, got none`,
    );
  const titles = sheet.rows.slice(0, start).flatMap((row) => (row === groups ? row.cells : row.cells[0]));
  const { separator, comments, units, omissions } = sheet;
  // A caller that receives the skipped rows reports them itself.
  const notes = onSkipped === undefined || separator === "json" ? omissions : [];
  const preamble = [...comments.filter((text) => text !== comment), ...titles];
  return { path, separator, units, notes, header, isNumbered, rows, preamble, isQuoted };
}
