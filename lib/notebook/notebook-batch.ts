/**
 * Implements `protolab notebook FILE -p sets.csv`, which runs a notebook once per row of a table and collects
 * the results.
 */

import { existsSync } from "node:fs";
import { basename, extname, join } from "node:path";
import { DataError, DomainError, UsageError } from "../core/errors.ts";
import { readSettings, type Settings } from "../core/settings/setting-texts.ts";
import { columns } from "../core/terminal-text.ts";
import { saveFile } from "../files/output-folder.ts";
import { readSheet } from "../input/tables/json-sheet.ts";
import type { CellValue } from "../views/export/columns.ts";
import { csvText } from "../views/export/table-files.ts";
import { readNotebook } from "./notebook-file.ts";
import { injectParameters, type ParameterValue } from "./notebook-parameters.ts";

/** The parameters of one run, and their line number in the table (0 if there is no table). */
export interface ParameterSet {
  readonly line: number;
  readonly parameters: Settings;
}

/** The parsed `-p` options: the path of the table, if any, and the parameters of each run. */
export interface GivenParameters {
  readonly table: string | undefined;
  readonly sets: readonly ParameterSet[];
}

/**
 * Parses the `-p` options. Each is either `key=value`, which applies to every run, or the path of a table
 * with one column per parameter.
 *
 * @throws UsageError if there is more than one table or a parameter is set twice
 * @throws DataError if the table cannot be read
 */
export function readParameters(texts: readonly string[]): GivenParameters {
  const isTable = (text: string): boolean =>
    !text.includes("=") && (existsSync(text) || /\.(?:csv|tsv|txt|json)$/i.test(text));
  const [table, second] = texts.filter(isTable);
  if (second !== undefined)
    throw new UsageError(`notebook: -p must name at most one table, got ${table} and ${second}`);
  const given = readSettings(
    "notebook",
    "-p",
    texts.filter((text) => !isTable(text)),
  );
  if (table === undefined) return { table, sets: [{ line: 0, parameters: given }] };
  const { rows, separator } = readSheet(table);
  const [header, ...values] = rows;
  if (header === undefined || values.length === 0)
    throw new DataError(
      `${table}:1: table must have a header with parameter names and at least one row of values, got no rows`,
    );
  const twice = header.cells.find((name) => Object.hasOwn(given, name.trim()));
  if (twice !== undefined)
    throw new UsageError(`notebook: ${twice} must be set once, got it by -p and in ${table}`);
  const sets = values.map(({ line, cells }) => {
    const texts = header.cells.flatMap((name, i) => {
      const cell = (cells[i] ?? "").trim();
      // Semicolon-separated files use a decimal comma, as in 0,5. An empty cell keeps the default.
      const text = separator === ";" ? cell.replace(/^([+-]?\d+),(\d+)$/, "$1.$2") : cell;
      return text === "" ? [] : [`${name.trim()}=${text}`];
    });
    return { line, parameters: { ...given, ...readSettings(`${table}:${line}`, "column", texts) } };
  });
  return { table, sets };
}

/** Validates every row against the notebook's parameters, so that a bad row fails before any run starts. */
export function checkSets(file: string, { table, sets }: GivenParameters): void {
  if (table === undefined) return;
  const notebook = readNotebook(file);
  for (const { line, parameters } of sets) injectParameters(notebook, parameters, `${table}:${line}`);
}

/** The parameters and results of one run. */
export interface BatchRow {
  readonly notebook: string;
  readonly parameters: Settings;
  readonly results: Readonly<Record<string, ParameterValue>>;
  readonly seconds: number;
  readonly error: string | null;
}

/**
 * Formats the results of all runs for the terminal. If `folder` is given, also writes them to `results.csv`
 * there.
 */
export function batchTable(rows: readonly BatchRow[], folder: string | undefined): BatchTable {
  const several = new Set(rows.map(({ notebook }) => notebook)).size > 1;
  const cells = rows.map(({ notebook, parameters, results, seconds, error }) => ({
    ...(several ? { notebook } : {}),
    ...Object.fromEntries(Object.entries(parameters).map(([name, text]) => [name, parseIfNumeric(text)])),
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
  saveFile(file, csvText(table));
  return { lines, file };
}

export interface BatchTable {
  readonly lines: readonly string[];
  readonly file?: string;
}

const parseIfNumeric = (text: string): CellValue =>
  text !== "" && Number.isFinite(Number(text)) ? Number(text) : text;

/** Returns a name such as `name-03`. The number is zero-padded, so that files sort in table order. */
export function runName(file: string, index: number, count: number): string {
  return `${basename(file, extname(file))}-${String(index + 1).padStart(String(count).length, "0")}`;
}

/** Returns true if the error was caused by invalid user input. */
export function isRefusal(error: unknown): error is Error {
  return [UsageError, DataError, DomainError].some((kind) => error instanceof kind);
}
