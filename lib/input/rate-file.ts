/** Reads a time-varying load from a table of request counts per minute, hour, or other interval. */
import { DataError, show } from "../core/errors.ts";
import { recordedArrivals } from "./arrival-file.ts";
import { wordsOf } from "./column-names.ts";
import { withChoice } from "./file-text.ts";
import { readSheet } from "./json-sheet.ts";
import {
  chooseColumn,
  columnNamed,
  columnsOf,
  type NumberTable,
  nameOf,
  numbersIn,
  numberTable,
} from "./number-columns.ts";
import { publishedNames } from "./published-table.ts";

/** A recorded request rate over time. */
export interface RecordedRates {
  /** Start of each interval in seconds, and its rate in requests per second. */
  readonly points: readonly { readonly at: number; readonly rate: number }[];
  /** Duration of the recording in seconds, after which it repeats. */
  readonly every: number;
  readonly notes: readonly string[];
}

/** Seconds per unit for the names that a time column may use. */
const UNITS: readonly (readonly [words: RegExp, seconds: number])[] = [
  [/^(?:min|mins|minutes?|minuten?)$/, 60],
  [/^(?:h|hrs?|hours?|stunden?)$/, 3600],
  [/^(?:d|days?|tage?)$/, 86_400],
];

/**
 * Reads request counts per interval. The first column holds seconds, minutes, hours, days, or dates.
 *
 * @param path a file in the working directory or the project, or the name of a bundled table. `FILE#COLUMN`
 *   selects the column of counts.
 * @throws DataError if the columns are missing, several could hold the counts, or the times do not increase
 */
export function recordedRates(path: string): RecordedRates {
  const [given, { column }] = withChoice(path, {});
  const file = publishedNames().includes(given) ? `data/published/${given}.csv` : given;
  const table = numberTable(readSheet(file));
  const requests = requestColumn(table, column);
  const { values, notes } = numbersIn(table, requests);
  const times = timesOf(file, table);
  if (times.length !== values.length || times.length < 2)
    throw new DataError(
      `${file}: table must have a time and a number of requests in each of at least 2 rows, got ${times.length} times and ${values.length} numbers`,
    );
  const gaps = times.slice(1).map((time, i) => time - times[i]);
  const wrong = gaps.findIndex((gap) => !(gap > 0));
  if (wrong >= 0)
    throw new DataError(
      `${file}: times must increase from row to row, got ${times[wrong + 1]} s after ${times[wrong]} s`,
    );
  // Use the median gap, so that missing rows do not distort the interval.
  const interval = [...gaps].sort((a, b) => a - b)[Math.floor(gaps.length / 2)];
  return {
    points: times.map((time, i) => ({ at: time - times[0], rate: values[i] / interval })),
    every: times[times.length - 1] - times[0] + interval,
    notes: [`column ${show(nameOf(table, requests))}`, ...notes],
  };
}

function requestColumn(table: NumberTable, wanted: string | undefined): number {
  if (wanted !== undefined) return columnNamed(table, wanted);
  const others = columnsOf(table).filter((column) => column > 0);
  if (others.length !== 1) throw chooseColumn(table, "requests", others);
  return others[0];
}

function timesOf(file: string, table: NumberTable): readonly number[] {
  if (!columnsOf(table).includes(0))
    return [...recordedArrivals(file, { column: nameOf(table, 0) }).instants];
  const words = wordsOf(nameOf(table, 0));
  const unit = UNITS.find(([names]) => words.some((word) => names.test(word)))?.[1] ?? 1;
  return numbersIn(table, 0, Number.NEGATIVE_INFINITY).values.map((value) => value * unit);
}
