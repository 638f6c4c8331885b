/**
 * Converts JSON to rows. Supports arrays of records, JSON Lines, arrays of arrays, and nested maps of sites.
 */

import { type Fields, isFields } from "../../core/collections/records.ts";
import { DataError, show } from "../../core/errors.ts";
import { readFileText } from "../file-text.ts";
import { chunkedText, isJsonLines, type TextSource } from "../text-source.ts";
import { tidy, unitIn, wordsOf } from "./column-names.ts";
import { choiceText, chooseList } from "./json-lists.ts";
import { type JsonRecord, jsonRecords, parseJson } from "./json-records.ts";
import { type Sheet, type SheetRow, sheetOf } from "./sheet.ts";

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
  const rows = Array.from(sheet.every(), ({ line, cells }) => ({ line, cells: cells.map(shared) }));
  return { ...sheet, rows, every: () => rows };
}

/**
 * Parses a table from JSON or delimited text. For a long table, only the first rows are kept in memory, and
 * the rest are streamed.
 *
 * @param isLiteral whether to keep totals, and the fields that only late records have
 */
export function sheetIn(source: TextSource, isLiteral = false): Sheet {
  const { path, start } = source;
  // Web server logs also start with a bracket: [25/Dec/2026:09:00:00 +0000].
  const isList = /^\s*\[(?!\d+\/)/.test(start);
  if (!isList && !/^\s*\{/.test(start) && !/\.json$/i.test(path)) return sheetOf(source, isLiteral);
  if (isList || isJsonLines(start) || /\.(?:jsonl|ndjson)$/i.test(path))
    return listSheet(path, "value", () => jsonRecords(path, source.pieces(), isList), isLiteral);
  const value = parseJson(path, start);
  const sites = siteRows(value, sharesNames);
  const chosen = sites === undefined ? chooseList(value) : undefined;
  const comments = unitsBeside(value, chosen?.list.path).map((unit) => `in ${unit}`);
  if (chosen !== undefined) {
    const { list, others } = chosen;
    const sheet = listSheet(path, list.name, () => recordsOf(list.items), isLiteral);
    const choice = choiceText(list, others);
    if (choice === undefined) return { ...sheet, comments };
    return { ...sheet, comments, choice, notes: [...sheet.notes, choice] };
  }
  const rows = sites ?? siteRows(value, holdsNumbers) ?? numbersByName(value);
  if (rows !== undefined)
    return {
      ...jsonSheet(
        path,
        rows.map((cells) => rowOf(cells)),
      ),
      comments,
    };
  throw new DataError(
    `${path}: JSON must be a list of records or a nested map of sites such as {"Oslo": {"Lima": 183}}, got ${show(value)}`,
  );
}

const rowOf = (cells: readonly unknown[], line = 1): SheetRow => ({ line, cells: cells.map(cellText) });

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
  comments: [],
  totals: [],
});

const fieldsIn = (value: Fields): [string, Fields][] =>
  Object.entries(value).filter((entry): entry is [string, Fields] => isFields(entry[1]));

// Nested maps of sites, such as {"Oslo": {"Lima": 183}}.

function siteRows(value: unknown, isSiteMap: (value: Fields) => boolean): unknown[][] | undefined {
  if (!isFields(value)) return undefined;
  const found = findSites(value, "", isSiteMap);
  if (found === undefined) return undefined;
  const [name, sites] = found;
  const pairs = fieldsIn(sites).flatMap(([from, there]) =>
    Object.entries(there).map(([to, item]) => ({ from, to, item })),
  );
  const records = pairs.filter(({ item }) => isFields(item)).map(({ item }) => item as Fields);
  if (records.length > 0) {
    const keys = [...new Set(records.flatMap(Object.keys))];
    return [
      ["from", "to", ...keys],
      ...pairs.map(({ from, to, item }) => [
        from,
        to,
        ...keys.map((key) => (isFields(item) ? item[key] : null)),
      ]),
    ];
  }
  const unit = [name, ...unitsBeside(value)].find((text) => unitIn(wordsOf(text)) !== undefined);
  return [["from", "to", `rtt ${unit ?? ""}`], ...pairs.map(({ from, to, item }) => [from, to, item])];
}

/** Finds the object whose keys are sites, and returns it with its name. */
function findSites(
  value: Fields,
  name: string,
  isSiteMap: (value: Fields) => boolean,
): readonly [name: string, places: Fields] | undefined {
  if (isSiteMap(value)) return [name, value];
  for (const [key, inner] of fieldsIn(value)) {
    const found = findSites(inner, key, isSiteMap);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Returns true if a key of a nested object is also a top-level key. In a map of sites, this happens when a
 * site is both a source and a destination.
 */
function sharesNames(value: Fields): boolean {
  const inner = fieldsIn(value);
  const ends = new Set(inner.flatMap(([, there]) => Object.keys(there)));
  const hasLists = inner.some(([, there]) => Object.values(there).some(Array.isArray));
  return !hasLists && inner.some(([name]) => ends.has(name));
}

/** Returns true if an inner object holds a number. This also matches a map that has only one source site. */
const holdsNumbers = (value: Fields): boolean =>
  fieldsIn(value).some(([, there]) => Object.values(there).some((item) => /^\d/.test(String(item))));

/** Whether an object has data of its own, which its `unit` then describes. */
const hasOwnData = (fields: Fields): boolean =>
  "value" in fields || Object.values(fields).some(Array.isArray);

/**
 * Returns the values of the `unit` or `units` fields, at any depth.
 *
 * @param path the keys that lead to the list that is read. The units of other data are then left out.
 */
function unitsBeside(value: unknown, path?: readonly string[]): string[] {
  if (!isFields(value)) return [];
  return Object.entries(value).flatMap(([key, item]) => {
    if (!isFields(item)) return /^units?$/i.test(key) && typeof item === "string" ? [item] : [];
    if (path === undefined || key === path[0]) return unitsBeside(item, path?.slice(1));
    return hasOwnData(item) ? [] : unitsBeside(item, []);
  });
}

// Arrays of records, rows, or values.

/** Number of records inspected to determine the columns. */
const SAMPLE = 1000;

function* recordsOf(items: readonly unknown[]): Generator<JsonRecord> {
  for (const value of items) yield { line: 1, value };
}

/** Builds a sheet with one row per record. Unless it is read whole, only the first `SAMPLE` or so are kept in memory. */
function listSheet(path: string, name: string, records: () => Iterable<JsonRecord>, isWhole: boolean): Sheet {
  const sample = isWhole ? Number.POSITIVE_INFINITY : SAMPLE;
  const first: JsonRecord[] = [];
  for (const record of records()) if (first.push(record) > sample) break;
  if (first.length === 0) throw new DataError(`${path}:1: table must have rows, got none`);
  const columns = columnsIn(first.map(({ value }) => value));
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
  if (first.length <= sample) return jsonSheet(path, rows);
  return jsonSheet(path, rows, function* () {
    yield* top;
    for (const record of records()) yield row(record);
  });
}

const fieldOf = (value: unknown, key: string): unknown => (isFields(value) ? value[key] : undefined);

interface Column {
  readonly name: string;
  readonly path: readonly string[];
}

/**
 * Returns one column per field, flattening nested records. Returns undefined if any value is not a record.
 */
function columnsIn(values: readonly unknown[]): readonly Column[] | undefined {
  if (!values.every(isFields)) return undefined;
  const paths = new Map<string, readonly string[]>();
  const add = (value: Fields, above: readonly string[]): void => {
    for (const [key, item] of Object.entries(value)) {
      const path = [...above, key];
      if (isFields(item) && path.length < 4) add(item, path);
      else paths.set(path.join("."), path);
    }
  };
  for (const value of values) add(value, []);
  const all = [...paths.values()];
  // Name a column after the last segment of its path, unless another column's path ends with the same
  // segment.
  const isOnly = (name: string): boolean => all.filter((path) => path.at(-1) === name).length === 1;
  return all.map((path) => ({
    path,
    name: isOnly(path.at(-1) as string) ? `${path.at(-1)}` : path.join("."),
  }));
}

/** Converts a map of numbers, such as `{"1": 950, "2": 1780}`, to rows. */
function numbersByName(value: unknown): unknown[][] | undefined {
  const numbers = isFields(value) ? Object.entries(value).filter(([, item]) => typeof item === "number") : [];
  return numbers.length > 1 ? numbers : undefined;
}
