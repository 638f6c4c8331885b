/** Reads a table as a header and rows of text, for callers that interpret the columns themselves. */
import { DataError } from "../../core/errors.ts";
import { readSheet } from "./json-sheet.ts";
import { type Sheet, type SheetRow, tooWide } from "./sheet.ts";
import { unitStated } from "./stated-units.ts";

/** A table whose cells have not been interpreted. */
export interface HeadedTable extends Pick<Sheet, "path" | "separator"> {
  readonly header: SheetRow;
  readonly rows: readonly SheetRow[];
  /** The time unit that a comment, a title, or a row of units states for all columns, such as `ms`. */
  readonly timeUnit?: string | undefined;
}

const TIME_UNITS: Readonly<Record<number, string>> = { 1: "s", 1000: "ms", 1000000: "us", 1000000000: "ns" };

/**
 * Reads a table with a header. Single-cell lines above the header are titles.
 *
 * @throws DataError if the file cannot be read, has no rows, or has a row that is wider than the header
 */
export function readHeadedTable(path: string): HeadedTable {
  const sheet = readSheet(path);
  const start = Math.max(
    0,
    sheet.rows.findIndex(({ cells }) => cells.length > 1),
  );
  const [header, ...below] = sheet.rows.slice(start);
  // Concatenated files repeat their header.
  const rows = below.filter(({ cells }) => cells.join() !== header.cells.join());
  if (rows.length === 0)
    throw new DataError(
      `${path}:${header.line + 1}: table must have at least 1 row below its header, got none`,
    );
  const wide = rows.find(({ cells }) => cells.length > header.cells.length);
  if (wide !== undefined) throw tooWide(path, wide, header.cells.length);
  const titles = sheet.rows.slice(0, start).map(({ cells }) => cells[0]);
  const timeUnit = TIME_UNITS[unitStated([...sheet.comments, ...titles]) ?? 0];
  return { path, separator: sheet.separator, header, rows, timeUnit };
}
