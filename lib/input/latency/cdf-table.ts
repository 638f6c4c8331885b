/** Recognizes tables that give a probability for each latency, so that their rows are not read as samples. */
import { DataError, show } from "../../core/errors.ts";
import { timeColumns, wordsOf } from "../tables/column-names.ts";
import {
  chooseColumn,
  columnsOf,
  leftOut,
  type NumberColumn,
  type NumberTable,
  nameOf,
} from "../tables/number-columns.ts";
import { isGap, numberIn } from "../tables/numerals.ts";
import { namesOfRows } from "../tables/row-groups.ts";
import type { SheetRow } from "../tables/sheet.ts";
import { areUsualPercentiles } from "./statistics-by-name.ts";
import type { LatencySummary } from "./summary.ts";

/** Names that always mean a distribution function. */
const CUMULATIVE =
  /\b(?:[ec]{0,2}cdf|survival|(?:cum|cumul|cumulative) ?(?:prob|frac|perc|pct|dist|share|prop)\w*)\b|^(?:percentile|quantile)$/;
const DENSITY = /\b(?:pdf|pmf|density)\b/;
/** Names that mean a probability if the values fit. */
const PROBABILITY =
  /^(?:\d*|y|[pfq](?: x)*)$|\b(?:prob|probability|frac|fraction|percent|percentage|pct|proportion|share|cum|cumulative|freq|frequency|weight)\b/;
/** Names of columns that may rise from 0 to 1 beside samples. */
const POSITION = /\b(?:time|timestamp|ts?|start|end|sent|offset|elapsed|secs?|seconds?|s|id|index|seq)\b/;

const wordsAt = (table: NumberTable, column: number): string => wordsOf(table.names[column] ?? "").join(" ");

const numberAt = ({ cells }: SheetRow, column: number): number =>
  numberIn((cells[column] ?? "").replace(",", ".").replace(/ ?%$/, "")) ?? Number.NaN;

/** The first and last value of a column, and their sum. */
interface Trend {
  readonly first: number;
  readonly last: number;
  readonly sum: number;
  /** Whether the values never rise or never fall, and change at least twice. */
  readonly isSorted: boolean;
}

/** Summarizes a column. It stops early if the values are neither sorted nor small enough to be probabilities. */
function trendOf(table: NumberTable, column: number): Trend {
  let first = Number.NaN;
  let last = Number.NaN;
  let sum = 0;
  let rises = 0;
  let falls = 0;
  for (const row of table.every()) {
    const value = numberAt(row, column);
    if (Number.isNaN(value)) continue;
    if (Number.isNaN(first)) first = value;
    if (value > last) rises++;
    if (value < last) falls++;
    last = value;
    sum += value;
    if (rises > 0 && falls > 0 && sum > 102) break;
  }
  return { first, last, sum, isSorted: Math.min(rises, falls) === 0 && rises + falls > 1 };
}

const isNear = (value: number, target: number): boolean => Math.abs(value / target - 1) < 0.02;

/** Returns true if a column of a table without a header holds only values such as 50, 90, and 99. */
const hasUsualPercentiles = (table: NumberTable, column: number): boolean =>
  table.names.length === 0 &&
  areUsualPercentiles(table.body.map((row) => numberAt(row, column)).filter(Number.isFinite));

const hasCertainName = (table: NumberTable, column: number): boolean =>
  [CUMULATIVE, DENSITY].some((one) => one.test(wordsAt(table, column)));

/** Returns the kind of probabilities in a column, judged by its name and its values. */
function kindOf(table: NumberTable, column: number): "cumulative" | "weights" | "unclear" | undefined {
  const name = wordsAt(table, column);
  if (CUMULATIVE.test(name)) return "cumulative";
  if (DENSITY.test(name)) return "weights";
  if (POSITION.test(name) || timeColumns([name]).length > 0) return undefined;
  const { first, last, sum, isSorted } = trendOf(table, column);
  const low = Math.min(first, last);
  const high = Math.max(first, last);
  const whole = high <= 1.001 ? 1 : 100;
  // A CDF rises to almost 1, and its complement falls to almost 0.
  const isCdf = (margin: number): boolean =>
    isSorted &&
    low >= 0 &&
    high <= 1.001 * whole &&
    (first < last ? high >= (1 - margin) * whole : low <= margin * whole && high >= 0.2 * whole);
  const header = table.names[column] ?? "";
  const isNamed = (PROBABILITY.test(name) && /\p{L}/u.test(header)) || header.includes("%");
  if (isNamed && (isNear(sum, 1) || isNear(sum, 100)) && !isNear(last, sum)) return "weights";
  if (isNamed) return isCdf(0.1) || (isSorted && /\bcum/.test(name)) ? "cumulative" : undefined;
  // Without such a name, small counts must not pass for percentages.
  if (!isCdf(0.1)) return undefined;
  if (whole === 100 && !(first < last && isCdf(0.01)) && !hasUsualPercentiles(table, column))
    return undefined;
  return PROBABILITY.test(name) ? "cumulative" : "unclear";
}

/**
 * Picks the latencies if every column looks like probabilities, as latencies that end near 1 or 100 do.
 *
 * @throws DataError if a table has no header and nothing tells its two columns apart
 */
function latencyAmong(table: NumberTable, columns: readonly number[], wanted?: number): number | undefined {
  const signs: readonly ((column: number) => boolean)[] = [
    (column) => !hasCertainName(table, column),
    (column) => kindOf(table, column) === "unclear",
    (column) => column === wanted,
    (column) => !hasUsualPercentiles(table, column),
  ];
  const found = signs.map((sign) => columns.filter(sign)).find(({ length }) => length === 1);
  if (found !== undefined || table.names.length > 0 || columns.length > 2) return found?.[0];
  const choices = columns.map((column) => `FILE#${nameOf(table, column)}`).join(" or ");
  throw new DataError(
    `${table.sheet.path}:${table.line}: table has no header, and either column may be a CDF; choose the latency with ${choices}`,
  );
}

/** The columns of a table that describes a distribution. */
export interface ProbabilityColumns {
  readonly latency: number;
  readonly probability: number;
  readonly isCumulative: boolean;
}

/**
 * Finds a column of probabilities and the latencies that it belongs to. Returns undefined for a table of samples.
 *
 * @param wanted either of the two columns, if the user chose one
 * @throws DataError if several columns fit, or if a column may or may not be a CDF
 */
export function probabilityColumns(table: NumberTable, wanted?: number): ProbabilityColumns | undefined {
  const numbers = columnsOf(table, (text) => /^[<.]?\d/.test(text));
  if (numbers.length < 2) return undefined;
  const kinds = new Map(numbers.map((column) => [column, kindOf(table, column)]));
  const fitting = numbers.filter((column) => kinds.get(column) !== undefined);
  const lookalike = fitting.length === numbers.length ? latencyAmong(table, numbers, wanted) : undefined;
  const found = fitting.filter((column) => column !== lookalike);
  const rest = numbers.filter((column) => !found.includes(column));
  const named = timeColumns(table.names.map((name, column) => (rest.includes(column) ? name : "")));
  const times = wanted !== undefined && rest.includes(wanted) ? [wanted] : named.length > 0 ? named : rest;
  // Unless its name leaves no doubt, a column counts only beside sorted latencies.
  const certain = found.filter((column) => hasCertainName(table, column));
  const isSorted = found.length > 0 && times.some((column) => trendOf(table, column).isSorted);
  const likely = isSorted
    ? found.filter((column) => kinds.get(column) !== "unclear" || column === wanted)
    : [];
  const candidates = certain.length > 0 ? certain : likely;
  if (candidates.length === 0 && isSorted && wanted === undefined) {
    const [name, time] = [found[0], times[0]].map((column) => nameOf(table, column));
    throw new DataError(
      `${table.sheet.path}:${table.line}: column ${show(name)} may be a CDF; use FILE#${name} if it is, or FILE#${time} if the rows are samples`,
    );
  }
  if (candidates.length === 0 || times.length === 0) return undefined;
  const cumulative = candidates.filter((column) => kinds.get(column) !== "weights");
  const all = cumulative.length > 0 && !candidates.includes(wanted ?? -1) ? cumulative : candidates;
  // Several distributions share a column of latencies or of probabilities, or each has both.
  const pairs = (
    all.length === rest.length
      ? all.map((probability, i) => [rest[i], probability])
      : all.flatMap((probability) => times.map((latency) => [latency, probability]))
  ).filter((pair) => wanted === undefined || pair.includes(wanted));
  if (pairs.length !== 1) throw chooseColumn(table, "the distribution", all.length > 1 ? all : times);
  const [[latency, probability]] = pairs;
  return { latency, probability, isCumulative: kinds.get(probability) !== "weights" };
}

/** Latencies in ascending order, in the file's unit, each with the probability of not exceeding it. */
export interface Cdf {
  readonly times: Float64Array;
  readonly probabilities: Float64Array;
}

/**
 * Reads a CDF, a complementary CDF, or the probabilities of single latencies.
 *
 * @throws DataError if the values are not those of one distribution
 */
export function readCdf(
  table: NumberTable,
  columns: ProbabilityColumns,
  latencies: NumberColumn,
): Cdf & { readonly notes: readonly string[] } {
  const { probability, isCumulative } = columns;
  const where = `${table.sheet.path}: column ${show(nameOf(table, probability))}`;
  const times: number[] = [];
  const values: number[] = [];
  let rows = 0;
  latencies.forEach((time, row) => {
    rows++;
    if (isGap(row.cells[probability] ?? "")) return;
    const value = numberAt(row, probability);
    if (!(value >= 0))
      throw new DataError(
        `${where} must be a number >= 0, got ${show(row.cells[probability])} on line ${row.line}`,
      );
    times.push(time);
    values.push(value);
  });
  const order = Uint32Array.from(times.keys()).sort((a, b) => times[a] - times[b]);
  const direction = values[order[0]] > values[order[order.length - 1]] && isCumulative ? -1 : 1;
  order.sort((a, b) => times[a] - times[b] || direction * (values[a] - values[b]));
  const sorted = Float64Array.from(order, (i) => values[i]);
  if (!isCumulative) for (let i = 1; i < sorted.length; i++) sorted[i] += sorted[i - 1];
  const highest = Math.max(sorted[0], sorted[sorted.length - 1]);
  if (!(highest > 0) || sorted.some((value, i) => direction * (value - sorted[i - 1]) < 0)) {
    const [series] = namesOfRows(table);
    const remedy =
      series === undefined ? "keep the rows of one distribution" : `choose one, as in FILE#${series}`;
    throw new DataError(`${where} must rise or fall with the latency, as one CDF does; ${remedy}`);
  }
  const whole = !isCumulative || highest > 100 ? highest : highest > 1.001 ? 100 : Math.max(1, highest);
  return {
    times: Float64Array.from(order, (i) => times[i]),
    probabilities: sorted.map((value) => (direction > 0 ? value / whole : 1 - value / whole)),
    notes: rows === times.length ? [] : [leftOut(rows - times.length)],
  };
}

/** Returns true if the probabilities rise in equal steps to 1, so that each row is one sample. */
export function isRanked({ probabilities }: Cdf): boolean {
  const { length } = probabilities;
  // The percentiles 1 to 99 also rise in equal steps, but they leave out both ends.
  if (Math.min(probabilities[0], 1 - probabilities[length - 1]) > 0.75 / length) return false;
  // Rounding and counting from 0 shift the ranks slightly.
  const tolerance = length < 20 ? 0.005 : 1 / length + 1e-4;
  return probabilities.every((p, i) => Math.abs(p - (i + 1) / length) <= tolerance);
}

/** Converts a CDF to quantiles and extremes. Both ends of a flat part are kept, so that a gap stays empty. */
export function summaryOfCdf({ times, probabilities }: Cdf): LatencySummary {
  const points = [...probabilities].map((p, i) => [p, times[i]] as const);
  const least = points.filter(([p]) => p === 0).at(-1)?.[1];
  const most = points.find(([p]) => p === 1)?.[1];
  // Extrapolating beyond the first or last row needs two different probabilities.
  const isOuter = (p: number): boolean => p === probabilities[0] || p === probabilities.at(-1);
  const isCorner = (p: number, i: number): boolean =>
    p !== probabilities[i - 1] || (p !== probabilities[i + 1] && !isOuter(p));
  return {
    quantiles: points.filter(([p], i) => p > 0 && p < 1 && isCorner(p, i)),
    ...(least === undefined ? {} : { least }),
    ...(most === undefined ? {} : { most }),
  };
}
