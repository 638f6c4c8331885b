/** Reads tables whose columns are found by name, such as price lists and request traces. */
import { DataError } from "../../core/errors.ts";
import { LIMITS } from "../../core/limits.ts";
import { openText, rejectLongFile, type TextSource, tooManyRows } from "../text-source.ts";
import { cellsText, wordsOf } from "./column-names.ts";
import { type Numerals, numberAndUnit } from "./numerals.ts";
import { type Sheet, type SheetRow, tooWide } from "./sheet.ts";
import { type NumeralsOf, tableNumerals } from "./table-numerals.ts";

/** Opens a table whose rows will all be held in memory. Throws a `DataError` if it is too long for that. */
export function openTable(path: string): TextSource {
  const source = openText(path);
  const length = source.start.search(/[\r\n]|$/);
  if (length > LIMITS.lineLength && !/^\s*[[{]/.test(source.start))
    throw new DataError(
      `${path}:1: line must have <= ${LIMITS.lineLength} characters, got ${length}; write one row per line`,
    );
  rejectLongFile(source, LIMITS.tableRows);
  return source;
}

/** Collects rows. Throws a `DataError` as soon as there are too many. */
export function rowsWithinLimit(path: string, rows: Iterable<SheetRow>): SheetRow[] {
  const all: SheetRow[] = [];
  for (const row of rows) if (all.push(row) > LIMITS.tableRows) throw tooManyRows(path, LIMITS.tableRows);
  return all;
}

/** Reduces a column's name to lowercase letters and digits, so that `Prompt tokens` equals `prompt_tokens`. */
export const nameKey = (name: string): string => wordsOf(name).join("");

export interface NamedTable {
  readonly header: SheetRow;
  /** The rows below the header, without repeated headers and footnotes. There is at least one. */
  readonly rows: readonly SheetRow[];
  readonly numerals: NumeralsOf;
}

/** Number of rows that are searched for the header. */
const MAX_HEADER_ROW = 20;

/**
 * Finds the header below any titles, and reads the rows.
 *
 * @param needed for each required column, its description for errors and a test for its name
 * @throws DataError if a column is missing, a row is too wide, or there are no rows
 */
export function namedTable(
  sheet: Sheet,
  needed: Readonly<Record<string, (name: string) => boolean>>,
): NamedTable {
  const { path } = sheet;
  const missingIn = ({ cells }: SheetRow): string[] =>
    Object.keys(needed).filter((column) => !cells.some(needed[column]));
  const top = sheet.rows.slice(0, MAX_HEADER_ROW);
  const width = Math.min(2, Math.max(...top.map(({ cells }) => cells.length)));
  const header = top
    .filter(({ cells }) => cells.length >= width)
    .reduce((best, row) => (missingIn(row).length < missingIn(best).length ? row : best));
  const [missing] = missingIn(header);
  if (missing !== undefined)
    throw new DataError(
      `${path}:${header.line}: table must have a column ${missing}, got ${cellsText(header.cells)}`,
    );
  const names = header.cells;
  const isData = ({ cells, isRemark }: SheetRow): boolean =>
    !isRemark &&
    !names.every((name, i) => cells[i] === name) &&
    (cells.length >= width || !/\p{L}.* /u.test(cells[0]));
  const rows = rowsWithinLimit(path, sheet.every())
    .slice(top.indexOf(header) + 1)
    .filter(isData);
  const wide = rows.find(({ cells }) => cells.length > names.length);
  if (wide !== undefined) throw tooWide(path, wide, names.length);
  if (rows.length === 0) throw new DataError(`${path}:${header.line + 1}: table must have rows, got none`);
  return { header, rows, numerals: tableNumerals(sheet, names, () => rows) };
}

/**
 * Returns the parser of a column's numbers.
 *
 * @param numberOf extracts the number from a cell
 */
export function columnNumerals(
  { header, rows, numerals }: NamedTable,
  column: number,
  numberOf = (cell: string): string => numberAndUnit(cell)[0],
): Numerals {
  const own = numerals();
  for (const { cells, line } of rows) own.see(numberOf(cells[column] ?? ""), line, header.cells[column]);
  return own;
}
