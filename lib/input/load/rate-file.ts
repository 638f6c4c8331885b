/** Reads a time-varying load from a table of rates, counts per interval, or values of a cumulative counter. */

import { DataError, show } from "../../core/errors.ts";
import { secondsPer } from "../../core/time-words.ts";
import { formatQuantity } from "../../core/units.ts";
import { counted } from "../../core/words.ts";
import { rangeSheet } from "../benchmarks/prometheus.ts";
import { rejectReport } from "../benchmarks/runs.ts";
import { choicesIn } from "../file-text.ts";
import { publishedNames } from "../published-table.ts";
import { cellsText } from "../tables/column-names.ts";
import { sheetIn } from "../tables/json-sheet.ts";
import { openTable, rowsWithinLimit } from "../tables/named-table.ts";
import {
  chooseColumn,
  columnNamed,
  columnsOf,
  type NumberTable,
  nameOf,
  numberTable,
} from "../tables/number-columns.ts";
import { rowsNamed } from "../tables/row-groups.ts";
import { type SheetRow, tooWide } from "../tables/sheet.ts";
import { isTime, type TimeColumns, timeColumnsOf, timesOf } from "./schedule-times.ts";
import { isAmount, loadColumn, MEANINGS, type Meaning, meaningOf } from "./schedule-values.ts";

/** A recorded request rate over time. */
export interface RecordedRates {
  /** Start of each interval in seconds, and its rate in requests per second. */
  readonly points: readonly { readonly at: number; readonly rate: number }[];
  /** Duration of the recording in seconds, after which it repeats. */
  readonly every: number;
  readonly notes: readonly string[];
}

/** A row's time in seconds and its value, which is NaN if it is missing. */
interface Sample {
  readonly at: number;
  readonly value: number;
  readonly row: SheetRow;
}

/** The selectors after a file name. */
interface Selection {
  table: NumberTable;
  column?: number;
  meaning?: Meaning;
  unit?: number;
  zeroGaps?: boolean;
  readonly notes: string[];
}

/**
 * Reads a schedule.
 *
 * @param path a file in the working directory or the project, or the name of a bundled table. Selectors may
 *   follow: a column or series (`#api`), the meaning of the values (`#per-second`, `#counts`, `#counter`), the
 *   unit of the times (`#ms`), and `#zero-gaps`.
 * @throws DataError if a column is missing, a time repeats, or the file is ambiguous
 */
export function recordedRates(path: string): RecordedRates {
  const [given, choices] = choicesIn(path);
  const file = publishedNames().includes(given) ? `data/published/${given}.csv` : given;
  const source = openTable(file);
  rejectReport(source, "a table of load over time");
  const range = rangeSheet(source);
  const sheet = range ?? sheetIn(source);
  const isQuery = range !== undefined;
  const whole = numberTable(
    sheet,
    (text) => isAmount(text) || isTime(text),
    "times and a column of requests",
  );
  const chosen = select({ ...whole, body: dataRows(whole) }, choices);
  const { table } = chosen;
  const timeColumns = timeColumnsOf(table);
  const column = chosen.column ?? loadColumnOf(table, timeColumns);
  const load = loadColumn(table, table.body, column);
  const { times, areDates, notes } = timesOf(table, table.body, timeColumns, chosen.unit);
  const unordered = table.body.map((row, i) => ({ at: times[i], value: load.values[i], row }));
  const samples = inOrder(table, unordered, areDates, [...timeColumns.all, column]);
  const known = samples.filter(({ value }) => !Number.isNaN(value));
  requireRows(file, known.length, 2);
  const interval = intervalOf(samples);
  const values = known.map(({ value }) => value);
  const stated = load.periods.length > 0 ? 1 : chosen.meaning;
  const { meaning, isAssumed } =
    stated === undefined
      ? meaningOf({ path: file, labels: labelsOf(table, column), values, interval, isQuery })
      : { meaning: stated, isAssumed: false };
  const rates =
    meaning === "counter"
      ? counterRates(file, known)
      : intervalRates(known, interval, meaning === "counts" ? interval : meaning, chosen.zeroGaps === true);
  const meanings: readonly Meaning[] = load.periods.length > 0 ? load.periods : [meaning];
  const outside = samples.filter(({ at }) => at < known[0].at || at > known[known.length - 1].at).length;
  return {
    ...rates,
    notes: [
      `column ${show(nameOf(table, column))} read as ${meanings.map((one) => meaningText(one, interval, isAssumed)).join(" or ")}`,
      ...new Set([...chosen.notes, ...table.sheet.notes, ...load.notes, ...notes]),
      ...(outside === 0 ? [] : [`${counted(outside, "row")} without a value at the start or end left out`]),
      ...rates.notes,
    ],
  };
}

const duration = (seconds: number): string =>
  seconds < 3600 && seconds % 60 === 0 ? `${seconds / 60} min` : formatQuantity(seconds, "time");

const PERIOD_NAMES: Readonly<Record<number, string>> = {
  1: "second",
  60: "minute",
  3600: "hour",
  86400: "day",
};

function meaningText(meaning: Meaning, interval: number, isAssumed: boolean): string {
  if (meaning === "counter") return "a cumulative counter";
  const period = meaning === "counts" ? interval : meaning;
  const text = `requests per ${PERIOD_NAMES[period] ?? duration(period)}`;
  if (!isAssumed || interval === 1) return text;
  return `${text} (otherwise, add ${meaning === "counts" ? "#per-second or #counter" : "#per-minute or #counts"} to the file name)`;
}

function requireRows(path: string, rows: number, least: number): void {
  if (rows < least)
    throw new DataError(
      `${path}: table must have a time and a number of requests in each of at least ${least} rows, got ${rows}`,
    );
}

/** Returns all data rows, without footnotes. */
function dataRows(table: NumberTable): SheetRow[] {
  const { sheet, names } = table;
  const rows = rowsWithinLimit(sheet.path, table.every());
  const wide = rows.find(({ cells }) => names.length > 0 && cells.length > names.length);
  if (wide !== undefined) throw tooWide(sheet.path, wide, names.length);
  return rows.filter(({ cells }) => cells.length > 1 || isTime(cells[0]));
}

/** Applies the selectors. The name of a column takes precedence over a keyword. */
function select(table: NumberTable, choices: readonly string[]): Selection {
  const chosen: Selection = { table, notes: [] };
  for (const choice of choices) {
    const unit = /^(?:[mµun]?s|min|h|d)$/.test(choice) ? secondsPer(choice) : undefined;
    if (table.names.includes(choice) && chosen.column === undefined)
      chosen.column = columnNamed(table, choice);
    else if (Object.hasOwn(MEANINGS, choice)) chosen.meaning = MEANINGS[choice];
    else if (choice === "zero-gaps") chosen.zeroGaps = true;
    else if (unit !== undefined) chosen.unit = unit;
    else {
      const rows = rowsNamed(chosen.table, choice);
      if (rows === undefined) chosen.column = columnNamed(table, choice);
      else chosen.table = rows.table;
      chosen.notes.push(...(rows?.notes ?? []));
    }
  }
  return chosen;
}

function loadColumnOf(table: NumberTable, times: TimeColumns): number {
  const isFree = (column: number): boolean => !times.all.includes(column);
  // Data frames are saved with an unnamed index column.
  const amounts = columnsOf(table, isAmount).filter((column) => isFree(column) && table.names[column] !== "");
  if (amounts.length === 1) return amounts[0];
  // If only one column is left, read it, so that the error names its first invalid cell.
  const others = Array.from({ length: table.width }, (_, column) => column).filter(isFree);
  if (others.length === 1) return others[0];
  throw chooseColumn(table, "requests", amounts);
}

/** Maximum length of a title or comment that is taken as a description of the values. */
const MAX_TITLE_LENGTH = 60;

/** Returns the column's name, the texts that all rows share, such as a series or a unit, and the title. */
function labelsOf(table: NumberTable, column: number): string[] {
  const { sheet, body, line } = table;
  const shared = body[0].cells.filter(
    (text, i) => /^\p{L}/u.test(text) && i !== column && body.every(({ cells }) => cells[i] === text),
  );
  const titles = [...sheet.comments, ...sheet.rows.flatMap((row) => (row.line < line ? row.cells : []))];
  return [table.rateNameOf(column), ...shared, ...titles.filter((text) => text.length <= MAX_TITLE_LENGTH)];
}

/**
 * Orders the samples by time. Dates may come in any order, and other times may come newest first.
 *
 * @param used the columns of the time and the load, which cannot name a series
 */
function inOrder(
  table: NumberTable,
  given: readonly Sample[],
  areDates: boolean,
  used: readonly number[],
): readonly Sample[] {
  const isReversed = given.length > 2 && given.every(({ at }, i) => i === 0 || at < given[i - 1].at);
  const samples = areDates || isReversed ? [...given].sort((a, b) => a.at - b.at) : given;
  const wrong = samples.findIndex(({ at }, i) => i > 0 && !(at > samples[i - 1].at));
  if (wrong < 0) return samples;
  const { path } = table.sheet;
  const before = samples[wrong - 1];
  const { at, row } = samples[wrong];
  const series = row.cells.findIndex(
    (text, i) => !used.includes(i) && !isAmount(text) && text !== before.row.cells[i],
  );
  if (series >= 0) {
    const names = [...new Set(table.body.map(({ cells }) => cells[series] ?? ""))];
    throw new DataError(`${path}: one series must be chosen (FILE#${names[0]}), got ${cellsText(names)}`);
  }
  if (at === before.at)
    throw new DataError(
      `${path}:${row.line}: each time must occur once, got the time of line ${before.row.line} again; add up such rows, or export the times in UTC if the clocks changed`,
    );
  const start = Math.min(at, given[0].at);
  throw new DataError(
    `${path}:${row.line}: times must increase from row to row, got ${at - start} s after ${before.at - start} s`,
  );
}

/** Returns the usual time between rows, even if most rows are missing. */
function intervalOf(samples: readonly Sample[]): number {
  const steps = samples
    .slice(1)
    .map(({ at }, i) => at - samples[i].at)
    .sort((a, b) => a - b);
  const shortest = steps[0];
  const median = steps[Math.floor((steps.length - 1) / 2)];
  const isGrid = steps.every((step) => Math.abs(step / shortest - Math.round(step / shortest)) < 1e-6);
  // Timestamps in whole seconds that jitter are all multiples of 1 s, so the shortest step must be common.
  return isGrid && steps[Math.floor(steps.length / 10)] === shortest && median <= 10 * shortest
    ? shortest
    : median;
}

/** A step between rows counts as a gap if it exceeds the usual step by this factor. */
const GAP_FACTOR = 1.5;

/**
 * Converts values to rates, and fills the gaps.
 *
 * @param period seconds that each value refers to
 * @param zeroGaps whether gaps have no requests. Otherwise, the rate is interpolated.
 */
function intervalRates(
  samples: readonly Sample[],
  interval: number,
  period: number,
  zeroGaps: boolean,
): RecordedRates {
  const start = samples[0].at;
  const points: { at: number; rate: number }[] = [];
  const gaps: { line: number; seconds: number; requests: number }[] = [];
  let early: SheetRow | undefined;
  for (const [i, { at, value, row }] of samples.entries()) {
    const before = samples[Math.max(0, i - 1)];
    if (i > 0 && at - before.at < interval / GAP_FACTOR) early ??= row;
    if (at - before.at > GAP_FACTOR * interval) {
      const seconds = at - before.at - interval;
      gaps.push({
        line: before.row.line,
        seconds,
        requests: (seconds * (before.value + value)) / 2 / period,
      });
      if (zeroGaps) points.push({ at: before.at + interval - start, rate: 0 });
      if (zeroGaps && seconds > interval) points.push({ at: at - interval - start, rate: 0 });
    }
    points.push({ at: at - start, rate: value / period });
  }
  const notes =
    early === undefined || period !== interval
      ? []
      : [`rows are unevenly spaced, first on line ${early.line}; each is read as ${duration(interval)}`];
  if (gaps.length > 0) {
    const sum = (part: "seconds" | "requests"): number => gaps.reduce((all, gap) => all + gap[part], 0);
    const longest = gaps.reduce((most, gap) => (gap.seconds > most.seconds ? gap : most));
    const missing =
      gaps.length === 1
        ? `gap of ${duration(longest.seconds)} after line ${longest.line}`
        : `${gaps.length} gaps of ${duration(sum("seconds"))} in total, the longest after line ${longest.line},`;
    notes.push(
      zeroGaps
        ? `${missing} read as no requests`
        : `${missing} filled by interpolation with ${Math.round(sum("requests")).toLocaleString("en-US")} requests (if there were none, add #zero-gaps to the file name)`,
    );
  }
  return { points, every: points[points.length - 1].at + interval, notes };
}

/** Converts a counter to rates. As in Prometheus, a decrease means that the counter restarted from 0. */
function counterRates(path: string, samples: readonly Sample[]): RecordedRates {
  requireRows(path, samples.length, 3);
  const start = samples[0].at;
  const interval = intervalOf(samples);
  const points: { at: number; rate: number }[] = [];
  const resets: number[] = [];
  const gaps: number[] = [];
  for (const [i, { at, value, row }] of samples.slice(1).entries()) {
    const before = samples[i];
    if (value < before.value) resets.push(row.line);
    const rate = (value < before.value ? value : value - before.value) / (at - before.at);
    points.push({ at: before.at - start, rate });
    if (at - before.at <= GAP_FACTOR * interval) continue;
    gaps.push(before.row.line);
    points.push({ at: at - interval - start, rate });
  }
  return {
    points,
    every: samples[samples.length - 1].at - start,
    notes: [
      ...(resets.length === 0
        ? []
        : [`${counted(resets.length, "counter reset")}, first on line ${resets[0]}`]),
      ...(gaps.length === 0
        ? []
        : [
            `${counted(gaps.length, "gap")}, first after line ${gaps[0]}, filled with the counter's mean rate`,
          ]),
    ],
  };
}
