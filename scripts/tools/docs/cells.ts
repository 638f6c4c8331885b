/** Reads the project's committed CSV tables. */
import { readDataFile } from "../../../lib/input/data-file.ts";

export type Cells = Readonly<Record<string, string>>;

/** Returns the rows of a CSV file, each as a record of strings keyed by column name. */
export function readCells(path: string, required?: readonly string[]): Cells[] {
  const { columns, rows } = readDataFile(path, required);
  return rows.map(({ cells }) => Object.fromEntries(columns.map((column, i) => [column, cells[i]])));
}
