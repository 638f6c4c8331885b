/** Finds the time of each row in a table of load over time. */

import { DataError, show } from "../../core/errors.ts";
import { secondsPer } from "../../core/time-words.ts";
import { cellsText, wordsOf } from "../tables/column-names.ts";
import { clockTime, instantOf, isDay, isInstant, ORDERS } from "../tables/dates.ts";
import { columnsOf, type NumberTable, nameOf } from "../tables/number-columns.ts";
import { type Numerals, numberAndUnit } from "../tables/numerals.ts";
import type { SheetRow } from "../tables/sheet.ts";
import { unixUnitOf } from "../tables/unix-times.ts";

const DAY = 86_400;

/** Returns the first unit in a column's name, so that `hour_of_day` is in hours. */
const unitOfName = (name: string): number | undefined =>
  wordsOf(name)
    .map(secondsPer)
    .find((seconds) => seconds !== undefined);

const TIME_WORDS = /^(?:time|timestamp|ts|t|epoch|unix|unixtime|date|datetime|elapsed|offset|zeit|datum)$/;
const QUALIFIERS = /^(?:of|the|in|since|start|stamp|utc|local)$/;

/** Returns true for names such as `time_ms` and `hour of day`, but not `response time` or `requests/s`. */
function isTimeName(name: string): boolean {
  const words = wordsOf(name).filter((word) => !QUALIFIERS.test(word));
  return words.length > 0 && words.every((word) => TIME_WORDS.test(word) || secondsPer(word) !== undefined);
}

const isClock = (text: string): boolean => clockTime(text) !== undefined || /^24:00(?::00)?$/.test(text);

function isDuration(text: string): boolean {
  const [number, unit] = numberAndUnit(text);
  return /^[+-]?\d[\d.,' ]*(?:e[+-]?\d+)?$/i.test(number) && (unit === "" || secondsPer(unit) !== undefined);
}

/** Returns true if a cell holds a date, a time of day, or a duration. */
export const isTime = (text: string): boolean =>
  isDuration(text) || isInstant(text) || isDay(text) || isClock(text);

/** The columns that hold a row's time. */
export interface TimeColumns {
  /** The columns whose sum is the time, such as a date and an hour. */
  readonly parts: readonly number[];
  /** All columns that describe the time, including redundant ones. */
  readonly all: readonly number[];
}

/** Finds the time columns by their content or name. Falls back to the first column. */
export function timeColumnsOf(table: NumberTable): TimeColumns {
  const [instants, days, clocks] = [isInstant, isDay, isClock].map((is) => columnsOf(table, is));
  const named = columnsOf(table, isDuration).filter((column) => isTimeName(table.names[column] ?? ""));
  const all = [...new Set([...instants, ...days, ...clocks, ...named])];
  if (instants.length > 0) return { parts: [instants[0]], all };
  const withUnit = (seconds: number): number[] =>
    named.filter((column) => unitOfName(table.names[column]) === seconds).slice(0, 1);
  const day = days.length > 0 ? [days[0]] : withUnit(DAY);
  const within = clocks.length > 0 ? [clocks[0]] : [...withUnit(3600), ...withUnit(60)];
  const stamps = named.filter((column) => unitOfName(table.names[column]) === undefined);
  const seconds = within.length > 0 && clocks.length === 0 ? withUnit(1) : [];
  // A spreadsheet's serial date may have the hour in a second column.
  const serial = stamps.filter((column) => /^dat(?:e|um)$/i.test(table.names[column]));
  const parts = [...(day.length > 0 ? day : serial.slice(0, 1)), ...within, ...seconds];
  const isStamped = stamps.length > serial.length && days.length + clocks.length === 0;
  if (parts.length > 0 && !isStamped) return { parts, all };
  if (named.length > 0) return { parts: [stamps[0] ?? named[0]], all };
  if (columnsOf(table, isDuration).includes(0)) return { parts: [0], all: [0] };
  throw new DataError(
    `${table.sheet.path}:${table.line}: table must have a column of times, such as 2026-10-13 09:00:00 or a number of minutes, got ${cellsText(table.body[0].cells)}`,
  );
}

/** The time of each row, in seconds. */
export interface RowTimes {
  readonly times: readonly number[];
  /** True if the times are dates, which identify a row regardless of its position. */
  readonly areDates: boolean;
  readonly notes: readonly string[];
}

/** The cells of one column, and a way to report an invalid one. */
interface TimeCells {
  readonly texts: readonly string[];
  readonly error: (row: number, problem: string, advice?: string) => DataError;
}

/**
 * Reads the time of each row.
 *
 * @param unit seconds per unit of a numeric time, if the user chose one
 * @throws DataError if a time is missing, invalid, or ambiguous
 */
export function timesOf(
  table: NumberTable,
  rows: readonly SheetRow[],
  { parts }: TimeColumns,
  unit: number | undefined,
): RowTimes {
  const read = parts.map((column): RowTimes => {
    const name = nameOf(table, column);
    const texts = rows.map(({ cells }) => cells[column] ?? "");
    const error: TimeCells["error"] = (row, problem, advice) =>
      new DataError(
        `${table.sheet.path}:${rows[row].line}: column ${show(name)} ${problem}, got ${show(texts[row])}${advice === undefined ? "" : `; ${advice}`}`,
      );
    if (isInstant(texts[0]) || isDay(texts[0])) return readDates({ texts, error });
    if (isClock(texts[0])) return readClocks({ texts, error }, parts.length === 1);
    const numerals = table.numerals();
    for (const [i, text] of texts.entries()) numerals.see(numberAndUnit(text)[0], rows[i].line, name);
    const stated = (parts.length === 1 ? unit : undefined) ?? unitOfName(name);
    const perSecond = table.unitOf(column, "instant");
    const titled = perSecond === undefined ? undefined : 1 / perSecond;
    return readNumbers({ texts, error }, numerals, stated ?? titled, /dat[eu]/i.test(name));
  });
  return {
    times: rows.map((_, i) => read.reduce((sum, { times }) => sum + times[i], 0)),
    areDates: read[0].areDates,
    notes: read.flatMap(({ notes }) => notes),
  };
}

function readDates({ texts, error }: TimeCells): RowTimes {
  const orders = /^\d{4}/.test(texts[0]) ? ORDERS.slice(0, 1) : ORDERS;
  const readings = orders.map((order) =>
    texts.map((text) => (instantOf(text, order) ?? instantOf(`${text} 00:00`, order) ?? Number.NaN) / 1000),
  );
  const valid = readings.filter((times) => !times.some(Number.isNaN));
  if (valid.length === 0)
    throw error(Math.max(...readings.map((times) => times.findIndex(Number.isNaN))), "must be a date");
  const [times, other = times] = valid;
  // The order of day and month does not matter if all rows have the same date.
  const differs = times.findIndex((time, i) => Math.abs(time - times[0] - (other[i] - other[0])) > 1);
  if (differs >= 0)
    throw error(differs, "may have the day or the month first", "write the year first, as in 2026-10-13");
  return { times, areDates: true, notes: [] };
}

/** Reads times of day. Without a date, a backward jump of more than 12 hours is taken as crossing midnight. */
function readClocks({ texts, error }: TimeCells, isAlone: boolean): RowTimes {
  let days = 0;
  let before = 0;
  const times = texts.map((text, i) => {
    if (!isClock(text)) throw error(i, "must be a time of day");
    const time = clockTime(text) ?? DAY;
    if (isAlone && time < before - DAY / 2) days++;
    before = time;
    return days * DAY + time;
  });
  const isShort = isAlone && /^\d+:\d\d$/.test(texts[0]);
  return { times, areDates: false, notes: isShort ? ["times read as hours and minutes"] : [] };
}

function readNumbers(
  { texts, error }: TimeCells,
  numerals: Numerals,
  stated: number | undefined,
  isNamedDate: boolean,
): RowTimes {
  const hasUnits = texts.some((text) => numberAndUnit(text)[1] !== "");
  const values = texts.map((text, i) => {
    const [number, unit] = numberAndUnit(text);
    const value = (numerals.read(number) ?? Number.NaN) * (hasUnits ? (secondsPer(unit) ?? Number.NaN) : 1);
    if (Number.isNaN(value) && !(hasUnits && text === "0")) throw error(i, "must be a time");
    return value || 0;
  });
  // Subtract before scaling, and round to microseconds, so that equal steps stay equal.
  const scaled = (seconds: number, areDates: boolean, ...notes: string[]): RowTimes => ({
    times: values.map((value) => Math.round((value - values[0]) * seconds * 1e6) / 1e6),
    areDates,
    notes,
  });
  if (hasUnits) return scaled(1, false);
  const epoch = unixUnitOf(values[0]);
  // A column named `hour` may hold the Unix time at which each hour starts.
  if (epoch !== undefined && (stated === undefined || stated > 1))
    return scaled(epoch.seconds, true, `Unix times in ${epoch.name}`);
  if (stated !== undefined) return scaled(stated, epoch !== undefined);
  const second = Math.max(
    0,
    values.findIndex((value) => value !== values[0]),
  );
  const step = Math.abs(values[second] - values[0]);
  // Spreadsheets count days from 1899, so these values are dates from 1982 to 2064.
  if (values.every((value) => value > 30_000 && value < 60_000) && (step < 1 || isNamedDate)) {
    const times = values.map((value) => Math.round((value - values[0]) * DAY));
    return { times, areDates: true, notes: ["times read as spreadsheet serial dates"] };
  }
  if (/^20\d\d[01]\d[0-3]\d$/.test(texts[0]))
    return readDates({ texts: texts.map((text) => text.replace(/^(\d{4})(\d\d)/, "$1-$2-")), error });
  if (step > 0 && step % 1000 === 0 && step % DAY !== 0)
    throw error(second, "may be in seconds or milliseconds", "add #s or #ms to the file name");
  return scaled(1, false, "times in s");
}
