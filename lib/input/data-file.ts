/**
 * A strict CSV reader for the tables that Protolab writes and ships. User files go through the lenient
 * readers in this folder instead.
 *
 * The format is RFC 4180, with LF or CRLF line endings and optional `#` comment lines before the header.
 * Nothing is repaired, and any malformed row fails the whole file.
 */

import { parse } from "csv-parse/sync";
import { DataError, nearest, show } from "../core/errors.ts";
import { unescapeFormula } from "../core/spreadsheet-text.ts";
import { readFileText } from "./file-text.ts";
import { quoteError } from "./tables/sheet.ts";

export { numberIn } from "./tables/numerals.ts";

/** A row and its line number. */
export interface DataRow {
  readonly line: number;
  readonly cells: readonly string[];
}

/** The comments, header, and rows of a file. */
export interface DataTable {
  /** The path as the caller gave it, used as the prefix of error messages. */
  readonly path: string;
  /** Comment lines, without the leading `#`. */
  readonly comments: readonly string[];
  readonly columns: readonly string[];
  readonly rows: readonly DataRow[];
}

/**
 * Reads a CSV table.
 *
 * @param required columns that must be present, in any order
 * @throws DataError if the file is missing, empty, or binary, a quote is misplaced, a column is missing or
 *   repeated, a row's length differs from the header's, or there are no rows
 */
export function readDataFile(path: string, required: readonly string[] = []): DataTable {
  const lines = readFileText(path).split("\n");
  const comments: string[] = [];
  for (const line of lines) {
    if (!line.startsWith("#")) break;
    comments.push(line.slice(1).trim());
  }
  const records = parseRecords(path, lines, comments.length);
  const header = records.shift();
  if (header === undefined) throw new DataError(`${path}:${comments.length + 1}: header is missing`);
  checkHeader(path, header, required);
  for (const row of records) {
    if (row.cells.length !== header.cells.length) throw raggedRow(path, row, header.cells.length);
  }
  if (records.length === 0)
    throw new DataError(`${path}:${header.line + 1}: table must have at least 1 row, got none`);
  return { path, comments, columns: header.cells, rows: records };
}

function parseRecords(path: string, lines: readonly string[], skipped: number): DataRow[] {
  try {
    const parsed = parse(lines.slice(skipped).join("\n"), {
      info: true,
      relax_column_count: true,
      record_delimiter: ["\r\n", "\n"],
    }) as unknown as readonly { readonly record: string[]; readonly info: { readonly lines: number } }[];
    return parsed.map(({ record, info }) => ({
      line: info.lines + skipped,
      cells: record.map(unescapeFormula),
    }));
  } catch (error) {
    throw new DataError(quoteError(path, error, skipped));
  }
}

function checkHeader(path: string, header: DataRow, required: readonly string[]): void {
  const names = header.cells;
  const twice = names.find((name, i) => names.indexOf(name) !== i);
  if (twice !== undefined)
    throw new DataError(`${path}:${header.line}: column ${show(twice)} must occur once, got it twice`);
  for (const name of required) {
    if (names.includes(name)) continue;
    const near = nearest(name, names);
    const hint = near === undefined ? "" : `; did you mean ${show(near)}?`;
    throw new DataError(
      `${path}:${header.line}: column ${show(name)} is missing (columns: ${names.join(", ")}${hint})`,
    );
  }
}

function raggedRow(path: string, row: DataRow, width: number): DataError {
  if (row.cells.length === 1 && row.cells[0] === "")
    return new DataError(`${path}:${row.line}: row must have ${width} fields, got an empty line`);
  const commas = row.cells.length > width ? " (a decimal comma?)" : "";
  return new DataError(
    `${path}:${row.line}: row must have ${width} fields, got ${row.cells.length}${commas}`,
  );
}
