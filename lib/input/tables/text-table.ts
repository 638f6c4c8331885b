/** Reads a table as a header and rows of text, for callers that interpret the columns themselves. */
import { DataError } from "../../core/errors.ts";
import { openText } from "../text-source.ts";
import { sheetIn } from "./json-sheet.ts";
import { type Sheet, type SheetRow, tooWide } from "./sheet.ts";

/** A table whose cells have not been interpreted. */
export interface HeadedTable extends Pick<Sheet, "path" | "separator" | "totals"> {
  readonly header: SheetRow;
  /** Iterates over the rows below the header. A large file is read again on each call. */
  readonly rows: () => Iterable<SheetRow>;
  /** The comments and titles above the header. They may state units. */
  readonly preamble: readonly string[];
}

/**
 * Reads a table with a header. Single-cell lines above the header are titles.
 *
 * @throws DataError if the file cannot be read, has no rows, or has a row that is wider than the header
 */
export function readHeadedTable(path: string): HeadedTable {
  const sheet = sheetIn(openText(path));
  const start = Math.max(
    0,
    sheet.rows.findIndex(({ cells }) => cells.length > 1),
  );
  const header = sheet.rows[start];
  const names = header.cells;
  function* rows(): Generator<SheetRow> {
    let index = 0;
    for (const row of sheet.every()) {
      // Concatenated files repeat their header.
      if (index++ <= start || names.every((name, i) => row.cells[i] === name)) continue;
      if (row.cells.length > names.length) throw tooWide(path, row, names.length);
      yield row;
    }
  }
  const [first] = rows();
  if (first === undefined)
    throw new DataError(
      `${path}:${header.line + 1}: table must have at least 1 row below its header, got none`,
    );
  const titles = sheet.rows.slice(0, start).map(({ cells }) => cells[0]);
  const { separator, totals, comments } = sheet;
  return { path, separator, totals, header, rows, preamble: [...comments, ...titles] };
}
