/** `protolab notebook FILE -p sets.csv`: one run for each row of a table, and one row of results for each run. */
import { existsSync } from "node:fs";
import { basename, extname, join } from "node:path";
import { DataError, DomainError, UsageError } from "../core/errors.ts";
import { readSettings, type Settings } from "../core/setting-texts.ts";
import { columns } from "../core/text-table.ts";
import { readSheet } from "../input/json-sheet.ts";
import type { CellValue } from "../study/results/columns.ts";
import { csvText } from "../study/results/table-files.ts";
import { publishFile, readNotebook } from "./notebook-file.ts";
import { injectParameters, type ParameterValue } from "./notebook-parameters.ts";

/** One row of the table: its parameters, and where it stands. */
export interface ParameterSet {
  readonly line: number;
  readonly parameters: Settings;
}

/** What `-p` was given: values for every run, and the rows of a table where one was named. */
export interface GivenParameters {
  readonly table: string | undefined;
  readonly sets: readonly ParameterSet[];
}

/**
 * Reads what stands after `-p`: `key=value`, or once the name of a table whose columns are parameters.
 *
 * @throws UsageError for two tables or a parameter given twice; DataError for a table that cannot be read
 */
export function readParameters(texts: readonly string[]): GivenParameters {
  const isTable = (text: string): boolean =>
    !text.includes("=") && (existsSync(text) || /\.(?:csv|tsv|txt|json)$/i.test(text));
  const [table, second] = texts.filter(isTable);
  if (second !== undefined) throw new UsageError(`notebook: -p must name one table, got ${second} too`);
  const given = readSettings(
    "notebook",
    "-p",
    texts.filter((text) => !isTable(text)),
  );
  if (table === undefined) return { table, sets: [{ line: 0, parameters: given }] };
  const { rows, separator } = readSheet(table);
  const [header, ...values] = rows;
  if (header === undefined || values.length === 0)
    throw new DataError(`${table}:1: table must have names of parameters and rows of values, got no rows`);
  const twice = header.cells.find((name) => Object.hasOwn(given, name.trim()));
  if (twice !== undefined)
    throw new UsageError(`notebook: ${twice} must be set once, got it by -p and in ${table}`);
  const sets = values.map(({ line, cells }) => {
    const texts = header.cells.flatMap((name, i) => {
      const cell = (cells[i] ?? "").trim();
      // A table with semicolons is of a country that writes 0,5; an empty cell leaves the default.
      const text = separator === ";" ? cell.replace(/^([+-]?\d+),(\d+)$/, "$1.$2") : cell;
      return text === "" ? [] : [`${name.trim()}=${text}`];
    });
    return { line, parameters: { ...given, ...readSettings(`${table}:${line}`, "column", texts) } };
  });
  return { table, sets };
}

/** Refuses a row that a notebook does not take, before the first is run. */
export function checkSets(file: string, { table, sets }: GivenParameters): void {
  if (table === undefined) return;
  const notebook = readNotebook(file);
  for (const { line, parameters } of sets) injectParameters(notebook, parameters, `${table}:${line}`);
}

/** A run as a row. */
export interface BatchRow {
  readonly notebook: string;
  readonly parameters: Settings;
  readonly results: Readonly<Record<string, ParameterValue>>;
  readonly seconds: number;
  readonly error: string | null;
}

/** The table of all runs: as lines for a terminal, and as a file where a folder is given. */
export function batchTable(rows: readonly BatchRow[], folder: string | undefined): BatchTable {
  const several = new Set(rows.map(({ notebook }) => notebook)).size > 1;
  const cells = rows.map(({ notebook, parameters, results, seconds, error }) => ({
    ...(several ? { notebook } : {}),
    ...Object.fromEntries(Object.entries(parameters).map(([name, text]) => [name, numberOr(text)])),
    ...results,
    seconds,
    error,
  })) as readonly Readonly<Record<string, CellValue>>[];
  const last = ["seconds", "error"];
  const names = [...new Set(cells.flatMap((row) => Object.keys(row)))].filter((name) => !last.includes(name));
  const table = [...names, ...last].map((name) => {
    const values = cells.map((row) => row[name] ?? null);
    const numeric = values.every((value) => value === null || typeof value === "number");
    const type = numeric ? ("number" as const) : ("text" as const);
    const shown = numeric ? values : values.map((value) => (value === null ? null : String(value)));
    return { name, type, unit: "", meaning: name, values: shown };
  });
  const lines = columns([
    table.map(({ name }) => name),
    ...rows.map((_, i) => table.map(({ values }) => String(values[i] ?? ""))),
  ]);
  if (folder === undefined) return { lines };
  const file = join(folder, "results.csv");
  publishFile(file, csvText(table));
  return { lines, file };
}

export interface BatchTable {
  readonly lines: readonly string[];
  readonly file?: string;
}

const numberOr = (text: string): CellValue =>
  text !== "" && Number.isFinite(Number(text)) ? Number(text) : text;

/** `name-03`: so that files stand in the order of the table. */
export function runName(file: string, index: number, count: number): string {
  return `${basename(file, extname(file))}-${String(index + 1).padStart(String(count).length, "0")}`;
}

/** Whether an error is one of what the user wrote. */
export function isRefusal(error: unknown): error is Error {
  return [UsageError, DataError, DomainError].some((kind) => error instanceof kind);
}
