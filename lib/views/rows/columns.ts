import { extent } from "../../charts/ticks.ts";
import { carriedBy, type Meaning } from "../../core/cell-units.ts";
import { Memo } from "../../core/collections/memo.ts";
import { isFields } from "../../core/collections/records.ts";
import { wordsOf } from "../../input/tables/column-names.ts";
import { unixUnitOf } from "../../input/tables/unix-times.ts";
import { converted, splitHeading } from "../../input/tables/written-unit.ts";
import { withOriginOf } from "../../results/record-origin.ts";
import type { PlotEstimate } from "../plots/source.ts";

/** One row of data, such as a record with further columns. */
export type Row = Readonly<Record<string, unknown>>;

/** The fields of a record that hold its metric in the metric's unit. */
export const VALUE_FIELDS = ["estimate", "low", "high", "prediction", "measured", "value"];
/** The fields of a record that hold a relative error. */
export const ERROR_FIELDS = ["error", "measuredError"];
/** The fields of a record that follow from its point and metric. */
export const RESULT_FIELDS = [
  ...VALUE_FIELDS,
  "unit",
  "model",
  ...ERROR_FIELDS,
  "verdict",
  "fitted",
  "state",
];

const isPlain = (value: unknown): value is Row =>
  isFields(value) && Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null;

export const isDate = (cell: unknown): cell is Date =>
  Object.prototype.toString.call(cell) === "[object Date]";

export const isEstimate = (cell: unknown): boolean =>
  isPlain(cell) && typeof (cell["estimate"] ?? cell["mean"]) === "number";

/** Whether a cell is a word, a truth value, or a date. */
export const isLabel = (cell: unknown): boolean =>
  ["string", "boolean"].includes(typeof cell) || isDate(cell);

const isCell = (cell: unknown): boolean =>
  cell == null || isLabel(cell) || typeof cell === "number" || isEstimate(cell);

/** Whether a value is a list of flat objects. A cell may also be an estimate with its interval. */
export const isRows = (value: unknown): value is readonly Row[] =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.every((row) => isPlain(row) && Object.keys(row).length > 0 && Object.values(row).every(isCell));

export function namesOf(rows: readonly Row[]): string[] {
  const names = new Set<string>();
  for (const row of rows) for (const name of Object.keys(row)) names.add(name);
  return [...names];
}

export const valuesIn = (rows: readonly Row[], name: string): unknown[] => [
  ...new Set(rows.map((row) => row[name])),
];

export const isNumber = (value: unknown): value is number => Number.isFinite(value);

/** Whether rows are records or samples, possibly with further columns. */
export const areRecords = (rows: readonly Row[]): boolean =>
  rows.every(
    (row) =>
      typeof row["metric"] === "string" &&
      "unit" in row &&
      ("estimate" in row || ("run" in row && "value" in row)),
  );

/** Whether a column holds one end of the intervals of another. */
export const isBound = (name: string): boolean => /(?:^|[._])(?:low|high)$|(?:Low|High)$/.test(name);

const boundNames = new Memo<readonly (readonly string[])[]>(1000);

/** Lists the columns that may hold the lower bounds of a column, and those for its upper bounds. */
const boundsOf = (name: string): readonly (readonly string[])[] =>
  boundNames.get(name, () =>
    Object.entries({ low: "Low", high: "High" }).map(([end, capital]) => [
      `${name}.${end}`,
      `${name.replace(/_mean$/, "")}_${end}`,
      name + capital,
      `${name}.${end}`.replace(/^(?:estimate|mean)\./, ""),
    ]),
  );

/** Returns the number in a cell, or the mean of its estimate. */
export function numberIn(row: Row, name: string): number | undefined {
  const cell = row[name];
  const mean = typeof cell === "object" && isPlain(cell) ? (cell["estimate"] ?? cell["mean"]) : cell;
  return isNumber(mean) ? mean : undefined;
}

/** Returns the number in a cell with its interval, which may be in the cell or in the columns beside it. */
export function estimateIn(row: Row, name: string): PlotEstimate | undefined {
  const cell = row[name];
  const mean = numberIn(row, name);
  if (mean === undefined) return undefined;
  const boundIn = (columns: readonly string[]): unknown => {
    const column = columns.find((one) => row[one] !== undefined);
    // Each column of a file takes its unit from its own first cell.
    const unit = column && isNumber(row[column]) && carriedBy(row, name)?.unit;
    return unit
      ? converted(row[column] as number, carriedBy(row, column)?.unit, unit)
      : column && row[column];
  };
  const [low, high] = isPlain(cell) ? [cell["low"], cell["high"]] : boundsOf(name).map(boundIn);
  const covers = typeof low === "number" && typeof high === "number" && low <= mean && mean <= high;
  return covers ? { mean, low, high } : { mean };
}

export const numbersIn = (rows: readonly Row[], name: string): number[] =>
  rows.map((row) => numberIn(row, name)).filter(isNumber);

/** Whether a column holds only numbers, estimates, and gaps, and at least one value. */
export const isQuantity = (rows: readonly Row[], name: string): boolean =>
  !rows.some((row) => isLabel(row[name])) && rows.some((row) => numberIn(row, name) !== undefined);

/** Returns a cell's time in seconds since 1970 if it is a date or an ISO timestamp. */
function timestampIn(cell: unknown): number {
  const text = String(isDate(cell) ? cell.toJSON() : cell);
  // A time without a zone is read as UTC, so that a figure is the same everywhere.
  const zoned = text.replace(/[T ][\d:.]+$/, "$&Z");
  return /^\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d|$)/.test(text) ? Date.parse(zoned) / 1000 : Number.NaN;
}

export const isTimestamp = (rows: readonly Row[], name: string): boolean =>
  rows.every((row) => isNumber(timestampIn(row[name])));

/** Returns the seconds per unit of a column whose heading says that it holds Unix times. Its numbers alone never do. */
function unixSeconds(rows: readonly Row[], name: string): number | undefined {
  if (!wordsOf(name).some((word) => /^(?:unix|unixtime|epoch)$/.test(word))) return undefined;
  const units = new Set(
    rows.map((row) => (isNumber(row[name]) ? unixUnitOf(row[name])?.seconds : undefined)),
  );
  const [seconds] = units;
  const stated = splitHeading(name).unit?.factor ?? seconds;
  return units.size === 1 && stated === seconds ? seconds : undefined;
}

/**
 * Replaces a column of timestamps with the seconds since the minute of the first one, and returns its new meaning.
 *
 * @param keepsNumbers whether Unix times stay as they are, because the call refers to their values
 */
export function withElapsedTime(
  rows: readonly Row[],
  name: string,
  keepsNumbers: boolean,
): [readonly Row[], Record<string, Meaning>] {
  const unix = keepsNumbers ? undefined : unixSeconds(rows, name);
  if (unix === undefined && !isTimestamp(rows, name)) return [rows, {}];
  const perSecond = Math.round(1 / (unix ?? 1));
  const times = rows.map((row) => (unix === undefined ? timestampIn(row[name]) : (row[name] as number)));
  const start = 60 * Math.floor(extent(times)[0] / perSecond / 60);
  const title = `time since ${new Date(1000 * start).toISOString().slice(0, 16).replace("T", " ")} UTC`;
  return [
    rows.map((row, i) => withOriginOf(row, { ...row, [name]: (times[i] - start * perSecond) / perSecond })),
    { [name]: { title, dimension: "time" } },
  ];
}
