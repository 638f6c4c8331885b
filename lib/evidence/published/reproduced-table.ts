/**
 * Reads and writes the CSV of reproduced cases, which is committed so that the results are visible without a
 * rerun.
 */
import { DataError } from "../../core/errors.ts";
import { readDataFile } from "../../input/data-file.ts";
import type { DataColumn } from "../../views/export/columns.ts";
import { csvText } from "../../views/export/table-files.ts";
import type { CaseVerdict, ReproducedCase } from "./case.ts";
import { REPRODUCTIONS } from "./index.ts";

const TEXTS = ["table", "case", "measure", "verdict", "note"] as const;
const NUMBERS = ["published", "ours", "low", "high", "tolerance"] as const;
const ORDER = ["table", "case", "measure", ...NUMBERS, "verdict", "note"] as const;
const VERDICTS: readonly string[] = ["agrees", "differs", "undecided", "calibration"] satisfies CaseVerdict[];

/** Formats cases as CSV. Numbers round-trip exactly. */
export function reproducedTable(cases: readonly ReproducedCase[]): string {
  return csvText(
    ORDER.map(
      (name): DataColumn => ({
        name,
        type: (NUMBERS as readonly string[]).includes(name) ? "number" : "text",
        unit: "",
        meaning: name,
        values: cases.map((one) => one[name] ?? null),
      }),
    ),
  );
}

/**
 * Reads a CSV file written by `reproducedTable`.
 *
 * @throws DataError for an unexpected header, an invalid number, or an unknown verdict
 */
export function readReproducedTable(path: string): ReproducedCase[] {
  const { columns, rows } = readDataFile(path, ORDER);
  return rows.map(({ line, cells }) => {
    const cell = (name: string): string => cells[columns.indexOf(name)];
    const texts = Object.fromEntries(TEXTS.map((name) => [name, cell(name)]));
    if (!VERDICTS.includes(texts["verdict"]))
      throw new DataError(
        `${path}:${line}: verdict must be one of ${VERDICTS.join(", ")}, got ${texts["verdict"]}`,
      );
    const numbers = NUMBERS.map((name): [string, number] => {
      const value = cell(name) === "" ? Number.NaN : Number(cell(name));
      if (Number.isNaN(value))
        throw new DataError(`${path}:${line}: ${name} must be a number, got "${cell(name)}"`);
      return [name, value];
    });
    const { note, ...rest } = { ...texts, ...Object.fromEntries(numbers) } as unknown as ReproducedCase;
    return note === "" ? rest : { ...rest, note: note as string };
  });
}

/** Replaces the stored cases of the tables in `fresh`. Returns all cases in the order of the reproductions. */
export function withTablesReplaced(
  stored: readonly ReproducedCase[],
  fresh: readonly ReproducedCase[],
): ReproducedCase[] {
  const replaced = new Set(fresh.map(({ table }) => table));
  const order = REPRODUCTIONS.map(({ table }) => table);
  return [...stored.filter(({ table }) => !replaced.has(table)), ...fresh].sort(
    (a, b) => order.indexOf(a.table) - order.indexOf(b.table),
  );
}
