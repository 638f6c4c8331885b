/** Converts JSON to rows. Supports lists of records, rows, or values, JSON Lines, and records under keys. */

import { type Fields, isFields } from "../../core/collections/records.ts";
import { DataError, show } from "../../core/errors.ts";
import { readFileText } from "../file-text.ts";
import { chunkedText, isJsonLines, type TextSource } from "../text-source.ts";
import { tidy } from "./column-names.ts";
import { choiceText, chooseList } from "./json-lists.ts";
import { recordsInObject, UNIT_FIELD, unreadParts } from "./json-objects.ts";
import { type JsonRecord, jsonRecords, parseJson } from "./json-records.ts";
import { type Sheet, type SheetRow, sheetOf } from "./sheet.ts";
import { splitHeading } from "./written-unit.ts";

const MAX_SHARED_TEXTS = 100_000;

/** Reads all rows of a table from a JSON or delimited text file. */
export function readSheet(path: string, text = readFileText(path)): Sheet {
  const sheet = sheetIn(chunkedText(path, text));
  // Names repeat in a long table. Sharing their strings saves memory.
  const texts = new Map<string, string>();
  const shared = (cell: string): string => {
    if (texts.size < MAX_SHARED_TEXTS && !texts.has(cell)) texts.set(cell, cell);
    return texts.get(cell) ?? cell;
  };
  const rows = Array.from(sheet.every(), (row) => ({ ...row, cells: row.cells.map(shared) }));
  return { ...sheet, rows, every: () => rows };
}

/**
 * Parses a table from JSON or delimited text. For a long table, only the first rows are kept in memory, and
 * the rest are streamed.
 *
 * @param keepsTotals whether the summary rows at the end of delimited text are rows
 * @throws DataError if the text is no table
 */
export function sheetIn(source: TextSource, keepsTotals = false): Sheet {
  const { path, start } = source;
  // Web server logs also start with a bracket: [25/Dec/2026:09:00:00 +0000].
  const isList = /^\s*\[(?!\d+\/)/.test(start);
  if (!isList && !/^\s*\{/.test(start) && !/\.json$/i.test(path)) return sheetOf(source, keepsTotals);
  if (!isList && !isJsonLines(start) && !/\.(?:jsonl|ndjson)$/i.test(path))
    return documentSheet(path, parseJson(path, start));
  const isOneList = isList && !LINES_OF_VALUES.test(start);
  return listSheet(path, "value", () => jsonRecords(path, source.pieces(), isOneList));
}

/** Matches JSON Lines whose lines are lists of plain values. */
const LINES_OF_VALUES = /^\s*\[[^[\]{\n]*\][ \t]*\r?\n\s*\[/;

function documentSheet(path: string, document: unknown): Sheet {
  if (!isFields(document) || Object.keys(document).length === 0)
    throw new DataError(`${path}:1: JSON must be a list of records, got ${show(document)}`);
  const list = chooseList(document);
  const sheet = list ? listSheet(path, list.name, () => recordsOf(list.items)) : objectSheet(path, document);
  const comments = [...sheet.comments, ...unitsBeside(document, list?.path).map((unit) => `in ${unit}`)];
  if (list === undefined) return { ...sheet, comments };
  const choice = choiceText(document, list);
  const omissions = choice === undefined ? [] : [choice];
  const unread = unreadParts(document, list.parts);
  return { ...sheet, comments, unread, omissions, notes: [...sheet.notes, ...omissions] };
}

/** Reads an object without lists. Values under numbers or dates, as in `{"1": 950, "2": 1780}`, are two columns. */
function objectSheet(path: string, document: Fields): Sheet {
  const entries = Object.entries(document).filter(([key]) => !UNIT_FIELD.test(key));
  const arePairs = entries.length > 1 && entries.every(([key, item]) => /^\d/.test(key) && !isFields(item));
  if (arePairs) return sheetOfCells(path, entries);
  // A unit beside the records is no record.
  const hasRecords = entries.length > 0 && entries.every(([, item]) => isFields(item));
  const records = recordsInObject(hasRecords ? Object.fromEntries(entries) : document);
  return listSheet(path, "value", () => recordsOf(records));
}

/** Builds a sheet from the values of a JSON document. */
export const sheetOfCells = (path: string, rows: readonly (readonly unknown[])[]): Sheet =>
  jsonSheet(
    path,
    rows.map((cells) => ({ line: 1, cells: cells.map(cellText) })),
  );

const cellText = (cell: unknown): string =>
  tidy(
    cell === null || cell === undefined ? "" : typeof cell === "object" ? JSON.stringify(cell) : String(cell),
  );

const jsonSheet = (
  path: string,
  rows: readonly SheetRow[],
  every = (): Iterable<SheetRow> => rows,
): Sheet => ({
  path,
  rows,
  every,
  separator: "json",
  notes: ["JSON"],
  omissions: [],
  comments: [],
  totals: [],
});

/** Whether an object has data of its own, which its `unit` then describes. */
const hasOwnData = (fields: Fields): boolean =>
  "value" in fields || Object.values(fields).some(Array.isArray);

/**
 * Returns the values of the `unit` or `units` fields, at any depth.
 *
 * @param path the keys that lead to the list that is read. The units of other data are then left out.
 */
export function unitsBeside(value: unknown, path?: readonly string[]): string[] {
  if (!isFields(value)) return [];
  return Object.entries(value).flatMap(([key, item]) => {
    if (!isFields(item)) return UNIT_FIELD.test(key) && typeof item === "string" ? [item] : [];
    if (path === undefined || key === path[0]) return unitsBeside(item, path?.slice(1));
    return hasOwnData(item) ? [] : unitsBeside(item, []);
  });
}

// Arrays of records, rows, or values.

/** Number of records that are kept in memory. */
const SAMPLE = 1000;

function* recordsOf(items: readonly unknown[]): Generator<JsonRecord> {
  for (const value of items) yield { line: 1, value };
}

/** Builds a sheet with one row per record. */
function listSheet(path: string, name: string, records: () => Iterable<JsonRecord>): Sheet {
  const first = Iterator.from(records())
    .take(SAMPLE + 1)
    .toArray();
  if (first.length === 0) throw new DataError(`${path}:1: table must have rows, got none`);
  const isWhole = first.length <= SAMPLE;
  const columns = columnsIn(path, isWhole ? first : records());
  const cellsOf = (value: unknown): SheetRow["cells"] =>
    columns === undefined
      ? (Array.isArray(value) ? value : [value]).map(cellText)
      : columns.map((column) => cellText(column.path.reduce(fieldOf, value)));
  const row = ({ line, value }: JsonRecord): SheetRow => ({ line, cells: cellsOf(value) });
  const isColumn = columns === undefined && !first.some(({ value }) => Array.isArray(value));
  const header =
    columns === undefined ? (isColumn ? [name] : undefined) : columns.map((column) => column.name);
  const top: SheetRow[] = header === undefined ? [] : [{ line: first[0].line, cells: header }];
  const rows = [...top, ...first.map(row)];
  function* all(): Generator<SheetRow> {
    yield* top;
    for (const record of records()) yield row(record);
  }
  const comments = columns?.flatMap(unitComment) ?? [];
  return { ...jsonSheet(path, rows, isWhole ? () => rows : all), comments };
}

/** States the unit that a column's name has lost, as that of `p99` in `{"latency_us": {"p99": 900}}`. */
function unitComment({ name, path }: Column): string[] {
  const { unit } = splitHeading(path.at(-2) ?? "");
  return unit?.dimension === "time" && name === path.at(-1) ? [`${name} in ${unit.text}`] : [];
}

const fieldOf = (value: unknown, key: string): unknown => (isFields(value) ? value[key] : undefined);

interface Column {
  readonly name: string;
  readonly path: readonly string[];
}

/**
 * Returns one column per field, flattening nested records. Returns undefined if no value is a record.
 *
 * @throws DataError if only some are
 */
function columnsIn(file: string, records: Iterable<JsonRecord>): readonly Column[] | undefined {
  const paths = new Map<string, readonly string[]>();
  const add = (value: Fields, above: readonly string[]): void => {
    for (const [key, item] of Object.entries(value)) {
      const path = [...above, key];
      if (isFields(item) && path.length < 4) add(item, path);
      else paths.set(path.join("."), path);
    }
  };
  let other: JsonRecord | undefined;
  for (const record of records) {
    if (isFields(record.value)) add(record.value, []);
    else other ??= record;
  }
  if (paths.size === 0) return undefined;
  if (other !== undefined)
    throw new DataError(`${file}:${other.line}: list must hold only records, got ${show(other.value)}`);
  // A column is named after the last segment of its path, unless another path ends in the same way.
  const all = [...paths.values()];
  const byEnd = Map.groupBy(all, (path) => path.at(-1));
  return all.map((path) => ({
    path,
    name: byEnd.get(path.at(-1))?.length === 1 ? `${path.at(-1)}` : path.join("."),
  }));
}
