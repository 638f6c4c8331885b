/** Exports a result's rows as CSV, Parquet, and JSON, along with column descriptions and provenance. */
import { captionFiles } from "../../charts/caption.ts";
import type { Chart } from "../../charts/chart.ts";
import { staticSvg } from "../../charts/svg/svg.ts";
import { checkNames, DomainError, orElse, show, unknownName } from "../../core/errors.ts";
import { FILE_FORMATS } from "../../core/file-format.ts";
import { checksum } from "../../files/written-files.ts";
import { type Origin, resultOriginOf } from "../../results/origin.ts";
import type { Result } from "../common.ts";
import type { CellValue, DataColumn } from "./columns.ts";
import { PROVENANCE } from "./earlier-files.ts";
import type { ExportedFiles, ExportOptions } from "./result-export.ts";
import { ResultFolder } from "./result-folder.ts";
import { provenanceOf } from "./result-provenance.ts";
import { csvParts, jsonParts, jsonText, parquetBytes } from "./table-files.ts";

const ROW_FORMATS = ["csv", "parquet", "json", "tex", "svg"] as const;
const ROWS_FILE = "rows.json";

/** Options of `export` for every result other than a `StudyResult`. */
export interface RowExportOptions extends Pick<ExportOptions, "warn" | "signal" | "onFile"> {
  /** Defaults to all formats. For a PNG or PDF, use `result.plot().save(file)`. */
  readonly formats?: readonly (typeof ROW_FORMATS)[number][];
}

/** Writes a table: `rows.csv`, `rows.parquet`, and `columns.json`, which describes both. */
export async function writeTables(
  into: ResultFolder,
  columns: () => readonly DataColumn[],
  formats: readonly string[],
): Promise<void> {
  if (!formats.includes("csv") && !formats.includes("parquet")) return;
  const all = columns();
  if (formats.includes("csv")) await into.write("rows.csv", () => csvParts(all));
  if (formats.includes("parquet")) await into.write("rows.parquet", () => parquetBytes(all));
  const described = all.map(({ values: _, ...column }) => ({ format: FILE_FORMATS.columns, ...column }));
  await into.write("columns.json", () => jsonText(described));
}

/** Writes `provenance.json`, unless the export only adds charts to the data of another result, which it describes. */
export async function writeProvenance(
  into: ResultFolder,
  formats: readonly string[],
  provenance: () => object,
): Promise<void> {
  const hasData = formats.some((format) => !["svg", "png", "pdf"].includes(format));
  await into.write(PROVENANCE, () => jsonText(provenance()), { yieldsToOtherData: !hasData });
}

/** Prints a one-line summary of an export. Notebooks skip it, because they display the return value. */
export function printExportSummary(folder: string, files: readonly string[]): void {
  if ("__tslab__" in globalThis) return;
  const page = files.find((file) => file.endsWith("report.html"));
  const count = `${files.length} ${files.length === 1 ? "file" : "files"}`;
  console.error(`export: ${count} in ${folder}${page === undefined ? "" : `; open ${page}`}`);
}

/** Validates the folder path and the formats of an export. */
export function checkExport(folder: unknown, formats: readonly unknown[], known: readonly string[]): void {
  if (typeof folder !== "string" || folder === "")
    throw new DomainError(`export: folder must be a path, got ${show(folder)}`);
  for (const format of formats)
    if (!known.includes(format as string)) throw unknownName("export", "format", String(format), known);
}

/**
 * Writes `rows.csv`, `rows.parquet`, `columns.json`, `rows.json`, `table.tex`, `chart.svg`, and `provenance.json`.
 * A result without any estimate has no chart.
 *
 * @param equations the contents of `equations.tex`, if the result has any
 * @throws DataError for files that could not be written, after writing the others; UsageError for unknown formats
 */
export async function exportRows(
  folder: string,
  result: Result,
  options: RowExportOptions,
  equations = "",
): Promise<ExportedFiles> {
  checkNames("export", "option", Object.getOwnPropertyNames(options), [
    "formats",
    "warn",
    "signal",
    "onFile",
  ]);
  const { formats = ROW_FORMATS, onFile } = options;
  checkExport(folder, formats, ROW_FORMATS);
  const { rows, warnings, assumptions } = result;
  const { name, facts, cases, inputs = cases[0], columns } = resultOriginOf(result);
  const identity = checksum([name, ...[inputs, ...rows].map((part) => JSON.stringify(part) ?? "")]);
  const settings = checksum([name, JSON.stringify([inputs, cases])]);
  const author = {
    result: identity,
    settings,
    resultFile: ROWS_FILE,
    ...(options.formats === undefined && { fullExport: name }),
  };
  const into = new ResultFolder(folder, author, options);
  const changes = await into.fill(true, async () => {
    await writeTables(into, () => columnsOf(rows, columns), formats);
    const head = { measured: name, seed: facts.seed, ...inputs, warnings, assumptions };
    if (formats.includes("json"))
      await into.write(ROWS_FILE, () => jsonParts(head, "rows", rows.map(withoutNaN)));
    if (formats.includes("tex")) await into.write("table.tex", () => `${result.table().latex()}\n`);
    if (formats.includes("tex") && equations) await into.write("equations.tex", () => equations);
    const chart = formats.includes("svg") ? chartOf(result) : null;
    if (chart !== null) await into.write("chart.svg", () => staticSvg(chart));
    for (const [file, text] of captionFiles("chart", chart ?? {})) await into.write(file, () => text);
    await writeProvenance(into, formats, () => provenanceOf({ ...facts, complete: true }, cases));
  });
  if (onFile === undefined) printExportSummary(folder, changes.files);
  return { folder, ...changes, skipped: [] };
}

/** Replaces NaN, which marks a metric that a run could not measure, with null. */
const withoutNaN = (row: object): object => JSON.parse(JSON.stringify(row));

function chartOf(result: Result): Chart | null {
  return orElse([DomainError], null, () => result.plot());
}

/**
 * Flattens an object into pairs of path and value, with paths such as `measured.clientLatency.mean`. Arrays
 * become JSON strings.
 */
function leavesOf(value: unknown, path: string): [string, CellValue][] {
  if (Array.isArray(value)) return [[path, JSON.stringify(value)]];
  if (typeof value === "object" && value !== null)
    return Object.entries(value).flatMap(([key, one]) => leavesOf(one, path === "" ? key : `${path}.${key}`));
  return [
    [path, typeof value === "number" && !Number.isFinite(value) ? null : ((value ?? null) as CellValue)],
  ];
}

function columnsOf(rows: readonly object[], described: Origin["columns"]): DataColumn[] {
  const flat = rows.map((row) => new Map(leavesOf(row, "")));
  const names =
    described === undefined ? new Set(flat.flatMap((row) => [...row.keys()])) : Object.keys(described);
  return [...names].map((name) => {
    const values = flat.map((row) => row.get(name) ?? null);
    const all = (kind: string): boolean => values.every((value) => value === null || typeof value === kind);
    const type = all("number") ? "number" : all("boolean") ? "boolean" : "text";
    const [unit, meaning] = described?.[name] ?? ["", type === "number" ? `${name}, in SI units` : name];
    return {
      name,
      type,
      unit,
      meaning,
      values: type === "text" ? values.map((one) => (one === null ? null : String(one))) : values,
    };
  });
}
