/** Reads a table setting, such as a trace of LLM requests, from CSV, JSON, or JSON Lines. */

import { checkNames, DataError, show } from "../core/errors.ts";
import { LIMITS } from "../core/limits.ts";
import type { TableParameter } from "../core/settings/data-settings.ts";
import { readParameter } from "../core/settings/parameters.ts";
import { failedRowTest } from "./benchmarks/failed-requests.ts";
import { readFileText } from "./file-text.ts";
import { arrivalsByRow, type ParsedTimes } from "./load/arrival-file.ts";
import { cellsText } from "./tables/column-names.ts";
import { parseJson } from "./tables/json-records.ts";
import { sheetIn } from "./tables/json-sheet.ts";
import { columnNumerals, type NamedTable, namedTable, nameKey, openTable } from "./tables/named-table.ts";
import { isGap, type Numerals } from "./tables/numerals.ts";
import type { Sheet } from "./tables/sheet.ts";

/** The records of a file as a JSON list, and notes on how they were read. */
export interface FileRecords {
  readonly json: string;
  readonly notes: readonly string[];
  /** The arrival time of each record, in ascending order, if the replayed file has one for each row. */
  readonly arrivals?: ParsedTimes;
}

/**
 * Reads the records of a table setting.
 *
 * @param replay the file of arrival times, if a trace is replayed
 * @throws DataError if a column or a value is missing, or several columns could hold a field
 */
export function recordsIn(path: string, setting: TableParameter, replay?: string): FileRecords {
  const source = openTable(path);
  // A JSON list of settings may have nested values, which a table cannot hold.
  if ((setting.columns === undefined ? /^\s*\[\s*[{\]]/ : /^\s*\[\s*\]/).test(source.start))
    return { json: readFileText(path), notes: [] };
  const sheet = sheetIn(source);
  return setting.columns === undefined ? plainRecords(sheet, setting) : traceRecords(sheet, setting, replay);
}

/** The kinds of fields whose cells are names, even if they look like numbers. */
const TEXT_KINDS: readonly (string | undefined)[] = ["text", "choice"];

/** Splits a cell such as `1,5 MB/s` after its digits. The first part is empty for any other text. */
function quantityParts(text: string): readonly [numeral: string, unit: string] {
  const [, numeral = "", unit = ""] = /^([\d.,'’ ]*\d)( ?[\p{L}%/]*)$/u.exec(text) ?? [];
  return [numeral, unit];
}

/** Rewrites a cell such as `1,5 ms` as a setting is written. Returns any other text as it is. */
function withDecimalPoint(text: string, numerals: Numerals): string {
  const [numeral, unit] = quantityParts(text);
  const value = numerals.read(numeral);
  return value === undefined ? text : `${value}${unit}`;
}

const assumptionsOf = (columns: readonly Numerals[]): string[] =>
  columns.flatMap(({ assumption }) => assumption ?? []);

/** Reads a table whose columns are named like the fields. Empty cells take the field's default. */
function plainRecords(sheet: Sheet, { fields }: TableParameter): FileRecords {
  const { path } = sheet;
  const fieldOf = (name: string): string =>
    Object.keys(fields).find((field) => nameKey(field) === nameKey(name)) ?? name;
  const table = namedTable(sheet, {
    [`named ${Object.keys(fields).join(" or ")}`]: (name) => Object.hasOwn(fields, fieldOf(name)),
  });
  const { header, rows } = table;
  const names = header.cells.map(fieldOf);
  checkNames(`${path}:${header.line}`, "column", names, Object.keys(fields));
  const numerals = names.map((_, i) => columnNumerals(table, i, (text) => quantityParts(text)[0]));
  const empty = new Map<string, number>();
  const records = rows.map(({ cells, line }) => {
    const entries = names.flatMap((name, i) => {
      const text = cells[i] ?? "";
      if (text === "") empty.set(name, empty.get(name) ?? line);
      if (text === "") return [];
      const given = /^[[{]/.test(text) ? parseJson(path, text, line) : text;
      const isList = fields[name].kind === "list" && !Array.isArray(given);
      const value = isList ? parseJson(path, `[${text}]`, line) : given;
      const plain =
        value === text && !TEXT_KINDS.includes(fields[name].kind)
          ? withDecimalPoint(text, numerals[i])
          : value;
      return [[name, readParameter(`${path}:${line}`, name, plain, fields[name], true)]];
    });
    return Object.fromEntries(entries);
  });
  const notes = [...empty].map(
    ([name, line]) => `empty cells in column ${show(name)}, first on line ${line}, take the default`,
  );
  return { json: JSON.stringify(records), notes: [...sheet.notes, ...assumptionsOf(numerals), ...notes] };
}

/** Reads the numeric columns of a trace. Leaves out requests with a failed status or a length of 0. */
function traceRecords(sheet: Sheet, { fields, columns = {} }: TableParameter, replay?: string): FileRecords {
  const { path } = sheet;
  const names = Object.keys(columns);
  const matches = (field: string) => (name: string) =>
    [field, ...columns[field]].some((known) => nameKey(known) === nameKey(name));
  const table = namedTable(
    sheet,
    Object.fromEntries(names.map((field) => [`named ${field} or ${columns[field][0]}`, matches(field)])),
  );
  const { header, rows } = table;
  const used = names.map((field) => columnFor(path, table, field, matches(field)));
  const numerals = used.map((i) => columnNumerals(table, i));
  const hasFailed = failedRowTest({ names: header.cells }) ?? (() => false);
  const failed = rows.filter(({ cells }) => hasFailed(cells)).length;
  if (failed > 0 && failed === rows.length)
    throw new DataError(`${path}: table must have a request without a failed status, got none`);
  const records = rows.flatMap(({ cells, line }, row) => {
    if (hasFailed(cells)) return [];
    const values = used.map((i, field) => {
      const text = cells[i] ?? "";
      const value = numerals[field].read(text);
      if (value !== undefined) return value;
      const got = isGap(text)
        ? `${text === "" ? "none" : show(text)}; fill it in or remove the row`
        : show(text);
      throw new DataError(
        `${path}:${line}: column ${show(header.cells[i])} of row ${row + 1} must be a number, got ${got}`,
      );
    });
    if (values.includes(0)) return [];
    const entries = names.map((field, i) => [
      field,
      readParameter(`${path}:${line}`, header.cells[used[i]], values[i], fields[field]),
    ]);
    return [{ row, record: Object.fromEntries(entries) }];
  });
  if (records.length === 0) throw new DataError(`${path}: table must have a row without a 0, got none`);
  const ignored = header.cells.filter(
    (name, i) => !used.includes(i) && name !== "" && failedRowTest({ names: [name] }) === undefined,
  );
  const hasTimes = replay === undefined && ignored.some((name) => /time_?stamp|arriv/i.test(name));
  const left = rows.length - records.length - failed;
  const arrivals = replay === undefined ? undefined : arrivalsByRow(replay, {}, LIMITS.arrivals);
  const times = arrivals?.times ?? [];
  // Each request keeps its own arrival time, even if rows are left out or are not in order of time.
  const isPaired = times.length === rows.length && records.length > 1;
  if (isPaired) records.sort((a, b) => times[a.row] - times[b.row]);
  const paired = (): number[] => records.map(({ row }) => times[row] - times[records[0].row]);
  return {
    json: JSON.stringify(records.map(({ record }) => record)),
    ...(isPaired ? { arrivals: { times: paired(), notes: arrivals?.notes ?? [] } } : {}),
    notes: [
      ...(arrivals === undefined || isPaired
        ? []
        : [
            `lengths are not matched to arrivals, because replay has ${times.length} times for ${rows.length} rows`,
          ]),
      ...names.flatMap((field, i) =>
        header.cells[used[i]] === field ? [] : [`${field} from column ${show(header.cells[used[i]])}`],
      ),
      ...sheet.omissions,
      ...assumptionsOf(numerals),
      ...leftOut(failed, rows.length, "their status is a failure"),
      ...leftOut(left, rows.length, "they have a length of 0"),
      ...(ignored.length === 0
        ? []
        : [`ignored ${cellsText(ignored)}${hasTimes ? " (the replay setting reads arrival times)" : ""}`]),
    ],
  };
}

/** Picks a field's column. A trace may have both the text of a prompt and its length, so numbers win. */
function columnFor(
  path: string,
  { header, rows }: NamedTable,
  field: string,
  matches: (name: string) => boolean,
): number {
  const named = header.cells.flatMap((name, i) => (matches(name) ? [i] : []));
  const numeric = named.filter((i) =>
    rows.slice(0, 100).every(({ cells }) => !/\p{L}{2}/u.test(isGap(cells[i] ?? "") ? "" : cells[i])),
  );
  if (numeric.length < 2) return numeric[0] ?? named[0];
  throw new DataError(
    `${path}:${header.line}: one column must hold ${field}, got ${cellsText(numeric.map((i) => header.cells[i]))}; remove or rename the others`,
  );
}

/** Returns a note on the rows that were left out for one reason, or nothing if there are none. */
const leftOut = (count: number, total: number, reason: string): string[] =>
  count === 0 ? [] : [`${count} of ${total} rows left out, because ${reason}`];
