/** Reads a table as a header and rows of text, for callers that interpret the columns themselves. */

import { DataError } from "../../core/errors.ts";
import type { Failures } from "../benchmarks/failed-requests.ts";
import { reportTable } from "../benchmarks/report-table.ts";
import { openText } from "../text-source.ts";
import { sheetIn } from "./json-sheet.ts";
import { isGap } from "./numerals.ts";
import { type Sheet, type SheetRow, tooWide } from "./sheet.ts";
import { isComment } from "./space-columns.ts";

/** A table whose cells have not been interpreted. */
export interface HeadedTable extends Pick<Sheet, "path" | "separator" | "totals" | "units" | "choice"> {
  readonly header: SheetRow;
  /** True if the file has no header, so that `header` numbers the columns from 1. */
  readonly isNumbered: boolean;
  /** Iterates over the rows below the header. A large file is read again on each call. */
  readonly rows: () => Iterable<SheetRow>;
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
  const isName = (cell: string): boolean => !isGap(cell) && !/^[+-]?\.?\d[^%]*$/.test(cell);
  // pandas leaves the first cell of a header empty.
  const isMerged = second.cells.some((_, i) => i > 0 && !first.cells[i]);
  const namesNumbers = second.cells.some((cell, i) => isName(cell) && isNumber(third.cells[i] ?? ""));
  return isMerged && !first.cells.some(isNumber) && second.cells.slice(1).every(isName) && namesNumbers;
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

/**
 * Reads a table, or a load tester's report. Single-cell lines and a row of merged cells above the header are titles. If the first row is data, the header is a
 * comment with a name for each column, as in gnuplot's files. Without one, the columns are numbered.
 *
 * @param isHeader recognizes a header by its names, even if some are numbers
 * @param onSkipped receives each title, comment, and repeated header among the rows. With it, totals are rows too.
 * @throws DataError if the file cannot be read, has no rows, or has a row that is wider than the header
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
  const isRemark = ({ cells: [first = "", ...others] }: SheetRow): boolean =>
    isComment(first) &&
    sheet.separator !== "json" &&
    !(others.length > 0 && (sheet.separator === "|" || isQuoted(first)));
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
  function* rows(): Generator<SheetRow> {
    let index = 0;
    for (const row of sheet.every()) {
      const at = index++;
      if (at === start && header === top) continue;
      // Concatenated files repeat their header.
      const isRepeated = !isNumbered && names.every((name, i) => row.cells[i] === name);
      if (at < start || isRepeated || isRemark(row)) onSkipped?.(row);
      else if (row.cells.length > names.length) throw tooWide(path, row, names.length);
      else yield row;
    }
  }
  const [first] = rows();
  if (first === undefined)
    throw new DataError(
      `${path}:${header.line + 1}: table must have at least 1 row below its header, got none`,
    );
  const titles = sheet.rows.slice(0, start).flatMap((row) => (row === groups ? row.cells : row.cells[0]));
  const { separator, totals, comments, units, choice } = sheet;
  const preamble = [...comments.filter((text) => text !== comment), ...titles];
  return { path, separator, totals, units, choice, header, isNumbered, rows, preamble, isQuoted };
}
