/** Reads request arrival times from tables and logs. */

import { checkNames, DataError, show } from "../../core/errors.ts";
import { namesRequestRate } from "../../core/rates.ts";
import { rejectReport } from "../benchmarks/runs.ts";
import { toolTable } from "../benchmarks/tool-tables.ts";
import { withChoice } from "../file-text.ts";
import { unitIn, unitNamed, wordsOf } from "../tables/column-names.ts";
import { clockTime, instantOf, isDay, isInstant, ORDERS, type Order } from "../tables/dates.ts";
import { sheetIn } from "../tables/json-sheet.ts";
import {
  chooseColumn,
  columnNamed,
  columnsOf,
  MeasuredCells,
  NumberColumn,
  type NumberTable,
  nameOf,
  numberTable,
} from "../tables/number-columns.ts";
import { isGap } from "../tables/numerals.ts";
import { requestRows, rowsNamed } from "../tables/row-groups.ts";
import type { Sheet, SheetRow } from "../tables/sheet.ts";
import { openText, rejectLongFile } from "../text-source.ts";
import { timesOfLog } from "./log-times.ts";

/** Selects the column and unit of the arrival times in a file. */
export interface ArrivalOptions {
  readonly column?: string;
  /**
   * `s`, `ms`, `us`, or `ns`, if the file does not state a unit. Defaults to `s`, except that the unit of a
   * Unix timestamp is inferred from its magnitude.
   */
  readonly unit?: string;
}

/**
 * Reads request arrival times from a file and returns them sorted, in seconds since the first arrival.
 *
 * The file may contain numbers, dates with times, or times of day.
 *
 * @param path file to look up in the working directory and then in the project. `FILE#COLUMN` and `FILE#ms`
 *   are alternatives to the options.
 * @throws DataError if the file has fewer than two arrival times, or several columns could hold them
 * @example
 * arrivalInstants("data/published/epaxos_wan_rtts.csv", { column: "value_ms" })[0]; // => 0
 */
export function arrivalInstants(path: string, options: ArrivalOptions = {}): Float64Array {
  return recordedArrivals(path, options).instants;
}

/**
 * Like `arrivalInstants`, but also returns notes on the assumptions made about the file.
 *
 * @param maxRows if given, a longer file is rejected before it is parsed
 */
export function recordedArrivals(
  path: string,
  options: ArrivalOptions = {},
  maxRows?: number,
): { readonly instants: Float64Array; readonly notes: readonly string[] } {
  const { times, notes } = arrivalsByRow(path, options, maxRows);
  const sorted = new Float64Array(times);
  // Sort only if necessary. Most files are already sorted, and sorting a long file takes seconds.
  if (!sorted.every((time, i) => i === 0 || time >= sorted[i - 1])) sorted.sort((a, b) => a - b);
  const [first] = sorted;
  for (let i = 0; i < sorted.length; i++) sorted[i] -= first;
  return { instants: sorted, notes };
}

/** Like `recordedArrivals`, but returns the times in file order and does not shift them to start at 0. */
export function arrivalsByRow(path: string, options: ArrivalOptions, maxRows?: number): ParsedTimes {
  const where = "arrivalInstants";
  checkNames(where, "option", Object.getOwnPropertyNames(options), ["column", "unit"]);
  const [file, chosen] = withChoice(path, options);
  const given = chosen.unit === undefined ? undefined : unitNamed(where, chosen.unit);
  const source = openText(file);
  rejectReport(source, "a list of arrival times");
  const sheet = sheetIn(timesOfLog(source));
  const { table: whole, kind } = arrivalTable(sheet);
  const named = chosen.column === undefined ? requestRows(whole) : rowsNamed(whole, chosen.column);
  const { table, notes: rows } = named ?? { table: whole, notes: [] };
  if (maxRows !== undefined && table === whole) rejectLongFile(source, maxRows);
  const column = instantColumn(table, kind, named === undefined ? chosen.column : undefined);
  const { times, notes } = kind === undefined ? numbersOf(table, column, given) : kind.read(table, column);
  if (times.length < 2)
    throw new DataError(`${file}: file must contain at least 2 arrival times, got ${times.length}`);
  return {
    times,
    notes: [
      ...(table.width === 1 ? [] : [`column ${show(nameOf(table, column))}`]),
      ...rows,
      ...new Set([...notes, ...table.sheet.omissions]),
    ],
  };
}

/** Number of rows inspected to detect dates. */
const SAMPLE = 1000;

export interface ParsedTimes {
  readonly times: readonly number[];
  readonly notes: readonly string[];
}

/** A non-numeric timestamp format. */
interface TimestampFormat {
  readonly is: (text: string) => boolean;
  /** Returns each cell in seconds, in file order. Throws a `DataError` if the format is ambiguous. */
  readonly read: (table: NumberTable, column: number) => ParsedTimes;
}

const DATES: TimestampFormat = { is: isInstant, read: readDates };
const CLOCKS: TimestampFormat = { is: (text) => clockTime(text) !== undefined, read: readClocks };

/** Parses the table and detects its timestamp format. Merges separate date and time columns into one. */
function arrivalTable(sheet: Sheet): {
  readonly table: NumberTable;
  readonly kind: TimestampFormat | undefined;
} {
  const kind = [DATES, CLOCKS].find(({ is }) =>
    sheet.rows.slice(0, SAMPLE).some(({ cells }) => cells.some(is)),
  );
  const table = numberTable(sheet, kind?.is, "numbers, or dates such as 2026-10-13 09:00:00");
  if (kind !== CLOCKS) return { table, kind };
  const [day] = columnsOf(table, isDay);
  const [time] = columnsOf(table, CLOCKS.is);
  if (day === undefined || time === undefined) return { table, kind };
  const joined = (row: SheetRow): SheetRow => ({
    line: row.line,
    cells: row.cells.map((cell, i) => (i === time && !isGap(cell) ? `${row.cells[day]} ${cell}` : cell)),
  });
  return {
    kind: DATES,
    table: {
      ...table,
      body: table.body.map(joined),
      *every() {
        for (const row of table.every()) yield joined(row);
      },
    },
  };
}

const cellLocation = (table: NumberTable, column: number, { line }: SheetRow): string =>
  `${table.sheet.path}:${line}: column ${show(nameOf(table, column))}`;

function readDates(table: NumberTable, column: number): ParsedTimes {
  const cells = new MeasuredCells(table, column);
  let orders: readonly Order[] = ORDERS;
  let unsure: readonly [text: string, row: SheetRow] | undefined;
  for (const [text, row] of cells) {
    const instants = ORDERS.map((order) => instantOf(text, order));
    const possible = orders.filter((order) => instants[ORDERS.indexOf(order)] !== undefined);
    if (possible.length === 0) {
      const rule = isInstant(text) ? "use a consistent order of day and month" : "be a date with a time";
      throw new DataError(`${cellLocation(table, column, row)} must ${rule}, got ${show(text)}`);
    }
    orders = possible;
    if (instants[0] !== instants[1]) unsure ??= [text, row];
  }
  if (orders.length > 1 && unsure !== undefined) {
    const [text, row] = unsure;
    const [first, second] = orders.map((order) =>
      new Date(instantOf(text, order) as number).toISOString().slice(0, 10),
    );
    throw new DataError(
      `${cellLocation(table, column, row)} may mean ${first} (month first) or ${second} (day first), got ${show(text)}; write the year first, as in ${second}`,
    );
  }
  const times: number[] = [];
  for (const [text] of cells) times.push((instantOf(text, orders[0]) as number) / 1000);
  return { times, notes: [...table.sheet.notes, ...cells.notes] };
}

const DAY = 86_400;

/** Reads times of day in file order. A backward jump of more than 12 hours is taken as crossing midnight. */
function readClocks(table: NumberTable, column: number): ParsedTimes {
  const cells = new MeasuredCells(table, column);
  const times: number[] = [];
  let days = 0;
  let before = 0;
  let isSure = false;
  let first: readonly [text: string, row: SheetRow] | undefined;
  for (const [text, row] of cells) {
    const time = clockTime(text);
    if (time === undefined)
      throw new DataError(`${cellLocation(table, column, row)} must be a time of day, got ${show(text)}`);
    first ??= [text, row];
    isSure ||= !/^\d{1,2}:\d\d$/.test(text);
    if (time < before - DAY / 2) days++;
    else if (time > before + DAY / 2 && days > 0) days--;
    before = time;
    times.push(days * DAY + time);
  }
  // If every value has the form 12:34, it could be hours and minutes or minutes and seconds.
  if (first !== undefined && !isSure) {
    const [text, row] = first;
    throw new DataError(
      `${cellLocation(table, column, row)} may mean hours and minutes or minutes and seconds, got ${show(text)}; write ${text}:00 or 00:${text}`,
    );
  }
  return { times, notes: [...table.sheet.notes, "times without a date", ...cells.notes] };
}

const ARRIVAL_WORDS =
  /^(?:time|times|timestamp|ts|stamp|epoch|arrival|arrivals|arrived|sent|submit|submitted|start|started|begin|received|created|instant|instants|date|datetime|when|at|offset|zeit|uhrzeit|t)$/;
/** Words that mark a column as some time other than the arrival. */
const END_WORDS = /^(?:end|ended|stop|stopped|finish|finished|done|completed|updated|closed|expires)$/;

/**
 * Picks the column of arrival times. Uses the column that the caller requested, or the table's only column.
 * Failing that, uses the column whose name or content suggests arrival times, provided that exactly one does.
 */
function instantColumn(
  table: NumberTable,
  kind: TimestampFormat | undefined,
  wanted: string | undefined,
): number {
  if (wanted !== undefined) return columnNamed(table, wanted);
  if (table.width === 1) return 0;
  const sent = table.names.indexOf(toolTable(table.names)?.sent ?? "");
  if (sent >= 0) return sent;
  const has = (column: number, words: RegExp): boolean =>
    wordsOf(nameOf(table, column)).some((word) => words.test(word));
  const all = columnsOf(table, kind?.is);
  const some = all.filter((column) => !has(column, END_WORDS));
  const named = some.filter((column) => has(column, ARRIVAL_WORDS) || has(column, GAPS));
  // Prefer a column named `time` to one named `responseTime`.
  const exact = named.filter((column) =>
    wordsOf(nameOf(table, column)).every((word) => ARRIVAL_WORDS.test(word)),
  );
  const found = kind !== undefined && some.length === 1 ? some : exact.length === 1 ? exact : named;
  if (found.length === 0) rejectNonTimestamps(table);
  if (found.length !== 1) throw chooseColumn(table, "arrivals", found);
  rejectCounts(table, found[0]);
  return found[0];
}

/** Throws if a column is named like a timestamp but holds something else. */
function rejectNonTimestamps(table: NumberTable): void {
  const column = table.names.findIndex((name) => wordsOf(name).some((word) => ARRIVAL_WORDS.test(word)));
  const wrong = table.body.find(({ cells }) => !isGap(cells[column] ?? ""));
  if (column < 0 || wrong === undefined) return;
  throw new DataError(
    `${cellLocation(table, column, wrong)} must be a number, or a date such as 2026-10-13 09:00:00, got ${show(wrong.cells[column])}`,
  );
}

const COUNTS = /^(?:(?:number of )?(?:count|counts|requests|arrivals|hits|calls|queries)|n)$/;

/** Throws if the table holds request counts per interval instead of individual arrivals. */
function rejectCounts(table: NumberTable, column: number): void {
  const isLoad = (name: string): boolean => COUNTS.test(wordsOf(name).join(" ")) || namesRequestRate(name);
  const counts = table.names.findIndex((name, i) => i !== column && isLoad(name));
  if (counts < 0 || !columnsOf(table).includes(counts)) return;
  throw new DataError(
    `${table.sheet.path}: table must have one row per arrival, got counts in column ${show(table.names[counts])}; for a rate that varies over time, use workload.schedule`,
  );
}

/** Words that mark a column of inter-arrival times. */
const GAPS = /^(?:interarrival|inter|gap|gaps|interval|intervals|delta)$/;

function numbersOf(table: NumberTable, column: number, given: number | undefined): ParsedTimes {
  const isGaps = wordsOf(nameOf(table, column)).some((word) => GAPS.test(word));
  const numbers = new NumberColumn(table, column, isGaps ? 0 : Number.NEGATIVE_INFINITY);
  const values: number[] = [];
  let sum = 0;
  numbers.forEach((value) => {
    sum += value;
    values.push(isGaps ? sum : value);
  });
  const notes = [...numbers.notes, ...(isGaps ? ["values read as inter-arrival times"] : [])];
  if (numbers.inSeconds) return { times: values, notes };
  const stated = given ?? unitIn(wordsOf(nameOf(table, column))) ?? table.unitOf(column, "instant");
  if (stated === undefined && !isGaps) {
    if (isMooncake(table.names))
      return {
        times: values.map((value) => value / 1000),
        notes: [...notes, "times in ms, as in Mooncake's traces (otherwise, add #s to the file name)"],
      };
    if (areSerialDates(values))
      return {
        // Round to milliseconds, the resolution of spreadsheet times.
        times: values.map((value) => Math.round(value * DAY * 1000) / 1000),
        notes: [...notes, "values read as spreadsheet serial dates"],
      };
    if (mayBeSerialDates(values))
      throw new DataError(
        `${table.sheet.path}:${table.body[0].line}: column ${show(nameOf(table, column))} could be seconds or spreadsheet serial dates (${dayText(values[0])}), got ${values[0]}; specify the unit (FILE#s) or save the column as dates`,
      );
  }
  const unit = stated ?? epochUnit(values[0]);
  const guessed = stated === undefined ? [`times in ${UNITS[unit]}`] : [];
  if (unit !== 1) for (let i = 0; i < values.length; i++) values[i] /= unit;
  return { times: values, notes: [...notes, ...guessed] };
}

/** Recognizes Mooncake's LLM traces. Qwen's traces have the same columns plus `chat_id`, and use seconds. */
const isMooncake = (names: readonly string[]): boolean =>
  ["timestamp", "input_length", "output_length", "hash_ids"].every((name) => names.includes(name)) &&
  !names.includes("chat_id");

const UNITS: Readonly<Record<number, string>> = { 1: "s", 1e3: "ms", 1e6: "us", 1e9: "ns" };

/**
 * Returns true if the values look like spreadsheet serial dates from 1954 to 2119. Requires more than six
 * decimal places, which timestamps in seconds rarely have.
 */
const areSerialDates = (values: readonly number[]): boolean =>
  values.every((value) => value > 20_000 && value < 80_000) &&
  values.some((value) => Math.abs(value * 1e6 - Math.round(value * 1e6)) > 1e-3);

/** Returns true if the values could be either seconds or fractional serial dates from 2009 to 2064. */
const mayBeSerialDates = (values: readonly number[]): boolean =>
  values.every((value) => value > 40_000 && value < 60_000) && !values.every(Number.isInteger);

/** Formats a spreadsheet serial date, which counts days from December 30, 1899. */
const dayText = (day: number): string =>
  new Date((day - 25_569) * DAY * 1000).toISOString().slice(0, 16).replace("T", " ");

/**
 * Infers a Unix timestamp's units per second from its number of digits: 13 for ms, 16 for µs, and 19 for ns.
 */
function epochUnit(instant: number): number {
  const digits = Math.floor(Math.log10(Math.abs(instant) || 1)) + 1;
  return ({ 13: 1e3, 16: 1e6, 19: 1e9 } as Readonly<Record<number, number>>)[digits] ?? 1;
}
