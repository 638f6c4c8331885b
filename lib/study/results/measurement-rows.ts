/** Checks the columns that only number the rows of measurements, so that unlike rows are never averaged. */
import { DataError, show } from "../../core/errors.ts";
import type { PointValue } from "../planning/points.ts";
import type { Source } from "./measurement-columns.ts";

/** A row of a file or a list, with its location for messages. */
export interface Row {
  readonly where: string;
  readonly cells: readonly (PointValue | undefined)[];
}

/** Returns the pattern of a run identifier, such as `run-0` for `run-12`, or null for any other text. */
function patternOf(cell: string): string | null {
  if (/^[a-z]$/i.test(cell)) return "letter";
  if (!/\d/.test(cell) || /^p\d|%/i.test(cell)) return null;
  return cell.toLowerCase().replace(/\b(?:0x)?[\da-f]{4,}\b|\d+[a-z]?\b|\d+/g, "0");
}

/** Finds the first cell that does not identify a run in the same way as the first one. Returns -1 if all do. */
function firstNonRun(cells: readonly string[]): number {
  const patterns = cells.map((cell) => patternOf(cell.replace(/^-(?=\d)/, "")));
  return patterns.findIndex((pattern) => pattern === null || pattern !== patterns[0]);
}

/** Finds the first cell that is not a row number. A number may repeat only if the count has restarted. */
function firstNonIndex(cells: readonly string[]): number {
  const seen = new Set<number>();
  return cells.findIndex((cell, i) => {
    const number = Number(cell);
    const isRepeated = seen.has(number) && number > 1 && number !== Number(cells[i - 1]) + 1;
    seen.add(number);
    return !/^\d+$/.test(cell) || isRepeated;
  });
}

/**
 * Checks a column of run identifiers, or an unnamed column of row numbers.
 *
 * @throws DataError for the first row that has anything else there, such as a spreadsheet's `Average`
 */
export function checkNumbering(rows: readonly Row[], { index, header }: Source): void {
  const cells = rows.map((row) => String(row.cells[index] ?? ""));
  if (cells.every((cell) => cell === "")) return;
  const odd = header === "" ? firstNonIndex(cells) : firstNonRun(cells);
  if (odd < 0) return;
  const got = cells[odd] === "" ? "an empty cell" : show(cells[odd]);
  throw new DataError(
    header === ""
      ? `${rows[odd].where}: the unnamed first column must hold row numbers, got ${got}; name it after a swept parameter, or delete it and keep only the runs of one system`
      : `${rows[odd].where}: column ${show(header)} must identify a run, such as ${odd === 0 ? "1" : cells[0]}, got ${got}; delete the row if it is not a run, or skip the column with the columns option`,
  );
}
