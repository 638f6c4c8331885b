/** Reads latencies from a table that has one row per sample, or one row per value with a count or a probability. */

import { type Distribution, empirical } from "../../core/distributions.ts";
import { DataError, show } from "../../core/errors.ts";
import { quoted } from "../../core/shell-word.ts";
import { type Failures, failedRowTest } from "../benchmarks/failed-requests.ts";
import { toolTable } from "../benchmarks/tool-tables.ts";
import { bareName, timeColumns, unitIn, wordsOf } from "../tables/column-names.ts";
import {
  chooseColumn,
  columnNamed,
  columnsOf,
  leftOut,
  NumberColumn,
  type NumberTable,
  nameOf,
  numberTable,
  numeralsIn,
} from "../tables/number-columns.ts";
import { isGap, type Numerals, numberAndUnit } from "../tables/numerals.ts";
import { type ChosenRows, rowsNamed, singleSeries } from "../tables/row-groups.ts";
import type { Sheet, SheetRow } from "../tables/sheet.ts";
import { isRanked, type ProbabilityColumns, probabilityColumns, readCdf, summaryOfCdf } from "./cdf-table.ts";
import { fromSummary } from "./summary.ts";

/** Latencies read from a file. */
export interface MeasuredLatency {
  /** The distribution, in seconds. Use it as a round-trip time, a CPU time, or the input to a model. */
  readonly distribution: Distribution;
  /** Number of samples, or null if the file does not state it. */
  readonly count: number | null;
  /** The detected file format and any assumptions made while reading it. */
  readonly notes: readonly string[];
}

/** Latencies, and the failed requests that their file reports. */
export interface ParsedLatency extends MeasuredLatency {
  readonly failures: Failures | undefined;
  /** The reason why these are not the latencies of the real requests. */
  readonly flaw?: string | undefined;
}

const MS = 1000;
/** Matches a scaled unit, as in `latency (1/1000 s)` or `ticks_10us`. */
const SCALED_UNIT = /(?:^|[\s_([])[\d^/*.-]*\d\s?(?:ns|us|µs|ms|s)\b/i;
/**
 * Largest plausible median latency, in seconds. If assuming milliseconds gives a larger median, the file must
 * be in a smaller unit.
 */
const MAX_PLAUSIBLE_MEDIAN = 600;

/**
 * Reads the latencies in a table.
 *
 * @param wanted a column name, or a cell value, such as a host, that selects rows
 * @param given the unit, as units per second
 */
export function latencyTable(
  sheet: Sheet,
  wanted: string | undefined,
  given: number | undefined,
): ParsedLatency {
  const whole = numberTable(sheet);
  const chosen = wanted === undefined ? undefined : rowsNamed(whole, wanted);
  const isColumn = wanted !== undefined && chosen === undefined;
  const { table, notes }: ChosenRows =
    chosen ?? (isColumn ? { table: whole, notes: [] } : singleSeries(whole));
  const tool = toolTable(table.names);
  const named = isColumn ? columnNamed(table, wanted) : undefined;
  const isPlain = tool !== undefined || isHistogram(table, named);
  const cdf = isPlain ? undefined : probabilityColumns(table, named);
  const column = cdf?.latency ?? named ?? latencyColumn(table, tool?.latency[0]);
  const name = nameOf(table, column);
  const known = tool?.latency[0] === name ? tool.latency[1] : undefined;
  if (given === undefined && SCALED_UNIT.test(name))
    throw new DataError(
      `${sheet.path}:${table.line}: unit of column ${show(name)} must be s, ms, us or ns; convert the numbers`,
    );
  const stated = given ?? unitIn(wordsOf(name)) ?? table.unitOf(column) ?? known;
  const numbers = new NumberColumn(table, column);
  const counts = cdf === undefined ? countColumn(table, column) : undefined;
  const unit = numbers.inSeconds ? 1 : (stated ?? MS);
  const sample = counts === undefined ? new Sample() : new Histogram(table, counts);
  const hasFailed = counts === undefined ? failedRowTest(table) : undefined;
  let failed = 0;
  const described = cdf === undefined ? undefined : fromProbabilities(table, cdf, numbers, unit);
  if (described === undefined)
    numbers.forEach((value, row) => {
      sample.add(value / unit, row);
      if (hasFailed?.(row.cells)) failed++;
    });
  const { distribution, count, notes: ownNotes } = described ?? sample;
  const isGuessed = !numbers.inSeconds && stated === undefined;
  if (isGuessed && distribution.quantile(0.5) > MAX_PLAUSIBLE_MEDIAN)
    throw new DataError(
      `${sheet.path}: unit of column ${show(name)} must be given, because a median of ${distribution.quantile(0.5) * MS} ms is implausible; use ${quoted(sheet.path)}#us or #ns`,
    );
  return {
    distribution,
    count,
    failures: count === null ? undefined : { failed, total: count },
    notes: [
      ...(table.width === 1 ? [] : [`column ${show(name)}`]),
      ...notes,
      ...numbers.notes,
      ...(isGuessed ? ["times in ms"] : []),
      ...ownNotes,
      ...(cdf === undefined && wordsOf(name).some((word) => /^(?:avg|mean|average|median)$/.test(word))
        ? ["each value is an average by its column's name, so the tail of single requests is unknown"]
        : []),
    ],
  };
}

/** A CDF with more rows than this is fine enough to need no interpolation. */
const MAX_INTERPOLATED_ROWS = 2000;

/** Builds the distribution that a column of probabilities describes. Returns undefined if each row is a sample. */
function fromProbabilities(
  table: NumberTable,
  columns: ProbabilityColumns,
  numbers: NumberColumn,
  unit: number,
): MeasuredLatency | undefined {
  const cdf = readCdf(table, columns, numbers);
  if (isRanked(cdf)) return undefined;
  const { probabilities } = cdf;
  const times = cdf.times.map((time) => time / unit);
  const note = `probabilities from column ${show(nameOf(table, columns.probability))}`;
  if (columns.isCumulative && times.length <= MAX_INTERPOLATED_ROWS) {
    const distribution = fromSummary(summaryOfCdf({ times, probabilities }));
    if (distribution !== undefined)
      return { distribution, count: null, notes: [`interpolated ${note}`, ...cdf.notes] };
  }
  const weights = new Map<number, number>();
  for (const [i, time] of times.entries()) {
    const weight = (i === times.length - 1 ? 1 : probabilities[i]) - (probabilities[i - 1] ?? 0);
    if (weight > 0) weights.set(rounded(time), (weights.get(rounded(time)) ?? 0) + weight);
  }
  const distribution = empirical({ values: [...weights.keys()], weights: [...weights.values()] });
  return { distribution, count: null, notes: [note, ...cdf.notes] };
}

/** Returns true if a table has counts beside its latencies. They are more exact than a CDF of the same rows. */
function isHistogram(table: NumberTable, named: number | undefined): boolean {
  const [column, other] = named === undefined ? timeColumns(table.names) : [named];
  return column !== undefined && other === undefined && countColumn(table, column) !== undefined;
}

/**
 * Picks the latency column. This is the table's only column, or the column in which the detected tool reports
 * latency. Failing that, it is the only numeric column whose name suggests a latency.
 */
function latencyColumn(table: NumberTable, known: string | undefined): number {
  if (table.width === 1) return 0;
  if (known !== undefined) return table.names.indexOf(known);
  const numbers = columnsOf(table);
  const likely = timeColumns(table.names.map((name, column) => (numbers.includes(column) ? name : "")));
  if (likely.length === 1) return likely[0];
  const [first] = table.body;
  if (table.names.length === 0 && table.width === 2 && table.sheet.separator === ",")
    throw new DataError(
      `${table.sheet.path}:${first.line}: row could be two columns or one number with a decimal comma, got ${show(first.cells.join(","))}; add a header such as latency_ms, or choose ${quoted(table.sheet.path)}#1 or #2`,
    );
  throw chooseColumn(table, "the latency", likely);
}

const COUNTS =
  /^(?:(?:cumulative )?(?:count|counts|frequency|freq|occurrences|hits|samples|anzahl|häufigkeit)|n)$/;

/**
 * Returns the index of the column of counts if the table is a histogram, and undefined otherwise. A table
 * counts as a histogram only if its latencies are strictly increasing.
 */
function countColumn(table: NumberTable, values: number): number | undefined {
  const column = table.names.findIndex((name) => COUNTS.test(wordsOf(bareName(name)).join(" ")));
  if (column < 0 || column === values || table.body.length < 2) return undefined;
  const numerals = numeralsIn(table, values);
  const times = table.body.map(
    ({ cells }) => numerals.read(numberAndUnit(cells[values] ?? "")[0]) ?? Number.NaN,
  );
  return times.every((time, i) => i === 0 || time > times[i - 1]) ? column : undefined;
}

/**
 * Maximum number of samples that are stored exactly. If there are more, the samples are rounded, and each
 * distinct value is stored once with a count.
 */
const MAX_EXACT_VALUES = 10_000;
const DIGITS = 4;
const rounded = (value: number): number => Number(value.toPrecision(DIGITS));

/**
 * Accumulates latency samples. If there are many, they are rounded and stored as values with counts, to keep
 * memory use, specs, and results small.
 */
class Sample {
  count = 0;
  private exact: number[] = [];
  private readonly counts = new Map<number, number>();

  add(value: number): void {
    this.count++;
    if (this.counts.size > 0) this.addRounded(value);
    else if (this.exact.push(value) > MAX_EXACT_VALUES) {
      for (const one of this.exact) this.addRounded(one);
      this.exact = [];
    }
  }

  private addRounded(value: number): void {
    const key = rounded(value);
    this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
  }

  get distribution(): Distribution {
    const { counts, exact } = this;
    return counts.size === 0
      ? empirical(exact)
      : empirical({ values: [...counts.keys()], weights: [...counts.values()] });
  }

  get notes(): readonly string[] {
    return this.counts.size === 0 ? [] : [`values rounded to ${DIGITS} digits`];
  }
}

/** Accumulates values with their counts, which may be cumulative. */
class Histogram {
  count = 0;
  private readonly table: NumberTable;
  private gaps = 0;
  private readonly column: number;
  private readonly numerals: Numerals;
  private readonly isCumulative: boolean;
  private readonly values: number[] = [];
  private readonly weights: number[] = [];

  constructor(table: NumberTable, column: number) {
    this.table = table;
    this.column = column;
    this.numerals = numeralsIn(table, column);
    this.isCumulative = /cum/i.test(table.names[column]);
  }

  get notes(): readonly string[] {
    const { table, column, gaps } = this;
    return [`counts from column ${show(table.names[column])}`, ...(gaps === 0 ? [] : [leftOut(gaps)])];
  }

  add(value: number, { cells, line }: SheetRow): void {
    const { table, column } = this;
    const text = cells[column] ?? "";
    if (isGap(text)) {
      this.gaps++;
      return;
    }
    const count = this.numerals.read(text);
    if (count === undefined || count < 0)
      throw new DataError(
        `${table.sheet.path}:${line}: column ${show(table.names[column])} must be a number >= 0, got ${show(text)}`,
      );
    const weight = this.isCumulative ? count - this.count : count;
    this.count += weight;
    if (weight <= 0) return;
    this.values.push(value);
    this.weights.push(weight);
  }

  get distribution(): Distribution {
    return empirical({ values: this.values, weights: this.weights });
  }
}
