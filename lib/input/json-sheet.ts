/** Rows from JSON: a list of records, lines of records, a table in lists, or places within places. */
import { DataError, show } from "../core/errors.ts";
import { unitIn, wordsOf } from "./column-names.ts";
import { readFileText, tidy } from "./file-text.ts";
import { type JsonRecord, jsonRecords, parseJson } from "./json-records.ts";
import { type Sheet, type SheetRow, sheetOf } from "./sheet.ts";
import { isJsonLines, type TextSource, wholeText } from "./text-source.ts";

type Fields = Readonly<Record<string, unknown>>;

/** Reads a table from a file that holds JSON, or columns, with all its rows. */
export function readSheet(path: string): Sheet {
  const sheet = sheetIn(wholeText(path, readFileText(path)));
  const rows = [...sheet.every()];
  return { ...sheet, rows, every: () => rows };
}

/** A table in a text; of a long one the first rows, and a way to the others. */
export function sheetIn(source: TextSource): Sheet {
  const { path, start } = source;
  // A web server's log begins with a bracket, too: [25/Dec/2026:09:00:00 +0000].
  const isList = /^\s*\[(?!\d+\/)/.test(start);
  if (!isList && !/^\s*\{/.test(start) && !/\.json$/i.test(path)) return sheetOf(source);
  if (isList || isJsonLines(start))
    return listSheet(path, "value", () => jsonRecords(path, source.pieces(), isList));
  const value = parseJson(path, start);
  const places = placeRows(value, sharesNames);
  const list = places === undefined ? listIn(value, "value") : undefined;
  const comments = unitsBeside(value).map((unit) => `in ${unit}`);
  if (list !== undefined) return { ...listSheet(path, list.name, () => recordsOf(list.items)), comments };
  const rows = places ?? placeRows(value, holdsNumbers) ?? numbersByName(value);
  if (rows !== undefined)
    return {
      ...jsonSheet(
        path,
        rows.map((cells) => rowOf(cells)),
      ),
      comments,
    };
  throw new DataError(
    `${path}: JSON must hold places within places, {"Oslo": {"Lima": 183}}, or a list of records, got ${show(value)}`,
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

const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const fieldsIn = (value: Fields): [string, Fields][] =>
  Object.entries(value).filter((entry): entry is [string, Fields] => isFields(entry[1]));

// ---- places within places -----------------------------------------------------------------------------------------

function placeRows(value: unknown, isPlaces: (value: Fields) => boolean): unknown[][] | undefined {
  if (!isFields(value)) return undefined;
  const found = placesIn(value, "", isPlaces);
  if (found === undefined) return undefined;
  const [name, places] = found;
  const pairs = fieldsIn(places).flatMap(([from, there]) =>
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

/** The object whose fields are places, and its name. */
function placesIn(
  value: Fields,
  name: string,
  isPlaces: (value: Fields) => boolean,
): readonly [name: string, places: Fields] | undefined {
  if (isPlaces(value)) return [name, value];
  for (const [key, inner] of fieldsIn(value)) {
    const found = placesIn(inner, key, isPlaces);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** What one leads to is also where another starts. */
function sharesNames(value: Fields): boolean {
  const inner = fieldsIn(value);
  const ends = new Set(inner.flatMap(([, there]) => Object.keys(there)));
  const hasLists = inner.some(([, there]) => Object.values(there).some(Array.isArray));
  return !hasLists && inner.some(([name]) => ends.has(name));
}

/** One start alone. */
const holdsNumbers = (value: Fields): boolean =>
  fieldsIn(value).some(([, there]) => Object.values(there).some((item) => /^\d/.test(String(item))));

/** `"unit": "ms"`, wherever it stands. */
function unitsBeside(value: unknown): string[] {
  if (!isFields(value)) return [];
  return Object.entries(value).flatMap(([key, item]) =>
    isFields(item) ? unitsBeside(item) : /^units?$/i.test(key) && typeof item === "string" ? [item] : [],
  );
}

// ---- lists --------------------------------------------------------------------------------------------------------

/** Elements that are rows, or values of a column that has a name. */
interface List {
  readonly name: string;
  readonly items: readonly unknown[];
}

/** Records whose fields show which columns there are. */
const SAMPLE = 1000;

function* recordsOf(items: readonly unknown[]): Generator<JsonRecord> {
  for (const value of items) yield { line: 1, value };
}

/** A row for each element of a list. Of a long one only the first are held. */
function listSheet(path: string, name: string, records: () => Iterable<JsonRecord>): Sheet {
  const first: JsonRecord[] = [];
  for (const record of records()) if (first.push(record) > SAMPLE) break;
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
  if (first.length <= SAMPLE) return jsonSheet(path, rows);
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

/** The fields of records, those of records within them too; undefined where some are none. */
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
  // By its last part alone where that is not the name of another.
  const isOnly = (name: string): boolean => all.filter((path) => path.at(-1) === name).length === 1;
  return all.map((path) => ({
    path,
    name: isOnly(path.at(-1) as string) ? `${path.at(-1)}` : path.join("."),
  }));
}

const isObject = (value: unknown): boolean => typeof value === "object" && value !== null;
const isTexts = (list: readonly unknown[]): boolean =>
  list.length > 0 && list.every((item) => typeof item === "string");

/** The first table in a value, looking through what wraps it. */
function listIn(value: unknown, name: string): List | undefined {
  if (Array.isArray(value))
    return (
      (value.length === 1 ? listIn(value[0], name) : undefined) ??
      (value.length === 0 ? undefined : { name, items: value })
    );
  if (!isFields(value)) return undefined;
  const lists = Object.entries(value).filter((entry): entry is [string, unknown[]] =>
    Array.isArray(entry[1]),
  );
  const texts = lists.find(([, list]) => isTexts(list))?.[1];
  const matrix = lists.find(([, list]) => list.length > 0 && list.every(Array.isArray))?.[1] as
    | unknown[][]
    | undefined;
  if (texts !== undefined && matrix !== undefined) {
    const isSquare = matrix.length === texts.length && matrix.every((row) => row.length === texts.length);
    return {
      name,
      items: isSquare ? [["", ...texts], ...matrix.map((row, i) => [texts[i], ...row])] : [texts, ...matrix],
    };
  }
  // {"Oslo": [{"to": "Lima", "ms": 183}]}
  if (lists.length > 1 && lists.every(([, list]) => list.length > 0 && list.every(isFields)))
    return {
      name,
      items: lists.flatMap(([from, list]) => list.map((record) => ({ from, ...(record as Fields) }))),
    };
  const columns = lists.filter(([, list]) => list.length > 0 && !list.some(isObject));
  if (columns.length > 1) {
    const longest = Math.max(...columns.map(([, list]) => list.length));
    const rows = Array.from({ length: longest }, (_, i) => columns.map(([, list]) => list[i]));
    return { name, items: [columns.map(([key]) => key), ...rows] };
  }
  for (const [key, item] of Object.entries(value)) {
    const found = listIn(item, key);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** `{"1": 950, "2": 1780}` */
function numbersByName(value: unknown): unknown[][] | undefined {
  const numbers = isFields(value) ? Object.entries(value).filter(([, item]) => typeof item === "number") : [];
  return numbers.length > 1 ? numbers : undefined;
}
