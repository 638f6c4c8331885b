/** Latencies in a table: a row each, or a row per value with how often it was seen. */
import { type Distribution, empirical } from "../core/distributions.ts";
import { DataError, show } from "../core/errors.ts";
import { bareName, timeColumns, unitIn, wordsOf } from "./column-names.ts";
import {
  chooseColumn,
  columnNamed,
  columnsOf,
  NumberColumn,
  type NumberTable,
  nameOf,
  numberTable,
} from "./number-columns.ts";
import { numberIn } from "./numerals.ts";
import { type ChosenRows, rowsNamed, rowsOfOne } from "./row-groups.ts";
import type { Sheet, SheetRow } from "./sheet.ts";
import { toolTable } from "./tool-tables.ts";

/** Latencies that were measured. */
export interface MeasuredLatency {
  /** In seconds, tail included: for `network.lan({ nodes, rtt })`, a model, or a processor's time. */
  readonly distribution: Distribution;
  /** How many there were; null where the file does not say it. */
  readonly count: number | null;
  /** What the file is, and what was guessed. */
  readonly notes: readonly string[];
}

const MS = 1000;
/** `latency (1/1000 s)`, `ticks_10us`: a multiple of a unit. */
const PARTS_OF_UNITS = /(?:^|[\s_([])[\d^/*.-]*\d\s?(?:ns|us|µs|ms|s)\b/i;
/** Ten minutes: nobody waits as long for an answer, so the numbers are of a smaller unit. */
const LONGEST = 600;

/**
 * Reads the latencies of a table.
 *
 * @param wanted a column, or a value that the rows to take have in common, such as a host
 * @param given units a second
 */
export function latencyTable(
  sheet: Sheet,
  wanted: string | undefined,
  given: number | undefined,
): MeasuredLatency {
  const whole = numberTable(sheet);
  const chosen = wanted === undefined ? undefined : rowsNamed(whole, wanted);
  const isColumn = wanted !== undefined && chosen === undefined;
  const { table, notes }: ChosenRows = chosen ?? (isColumn ? { table: whole, notes: [] } : rowsOfOne(whole));
  const tool = toolTable(table.names);
  const column = isColumn ? columnNamed(table, wanted) : latencyColumn(table, tool?.latency[0]);
  const name = nameOf(table, column);
  const known = tool?.latency[0] === name ? tool.latency[1] : undefined;
  if (given === undefined && PARTS_OF_UNITS.test(name))
    throw new DataError(
      `${sheet.path}:${table.line}: unit of column ${show(name)} must be s, ms, us or ns; convert the numbers`,
    );
  const stated = given ?? unitIn(wordsOf(name)) ?? table.unit ?? known;
  const numbers = new NumberColumn(table, column);
  const counts = countColumn(table, column);
  const unit = numbers.inSeconds ? 1 : (stated ?? MS);
  const sample = counts === undefined ? new Sample() : new Histogram(table.names[counts], counts);
  numbers.forEach((value, row) => {
    sample.add(value / unit, row);
  });
  const { distribution, count } = sample;
  const isGuessed = !numbers.inSeconds && stated === undefined;
  if (isGuessed && distribution.quantile(0.5) > LONGEST)
    throw new DataError(
      `${sheet.path}: unit of column ${show(name)} must be given, for ${distribution.quantile(0.5) * MS} ms would be too long: ${sheet.path}#us or #ns`,
    );
  return {
    distribution,
    count,
    notes: [
      ...(table.width === 1 ? [] : [`column ${show(name)}`]),
      ...notes,
      ...numbers.notes,
      ...(isGuessed ? ["times in ms"] : []),
      ...sample.notes,
    ],
  };
}

/** The column of latencies: the only one, or the only one of numbers that is called like one. */
function latencyColumn(table: NumberTable, known: string | undefined): number {
  if (table.width === 1) return 0;
  if (known !== undefined) return table.names.indexOf(known);
  const numbers = columnsOf(table);
  const likely = timeColumns(table.names.map((name, column) => (numbers.includes(column) ? name : "")));
  if (likely.length === 1) return likely[0];
  const [first] = table.body;
  if (table.names.length === 0 && table.width === 2 && table.sheet.separator === ",")
    throw new DataError(
      `${table.sheet.path}:${first.line}: row may hold two columns or one number with a decimal comma, got ${show(first.cells.join(","))}; write a name such as latency_ms above the numbers, or choose ${table.sheet.path}#1 or #2`,
    );
  throw chooseColumn(table, "the latency", likely);
}

const COUNTS =
  /^(?:(?:cumulative )?(?:count|counts|frequency|freq|occurrences|hits|samples|anzahl|häufigkeit)|n)$/;

/** The column that says how often each value was seen: then the values ascend, none twice. */
function countColumn(table: NumberTable, values: number): number | undefined {
  const column = table.names.findIndex((name) => COUNTS.test(wordsOf(bareName(name)).join(" ")));
  if (column < 0 || column === values || table.body.length < 2) return undefined;
  const times = table.body.map(({ cells }) => Number.parseFloat((cells[values] ?? "").replace(",", ".")));
  return times.every((time, i) => i === 0 || time > times[i - 1]) ? column : undefined;
}

/** More values than this are rounded, and equal ones counted. */
const MOST_VALUES = 10_000;
const DIGITS = 4;

/** A sample; a large one is rounded and equal values are counted, so that memory, systems and results stay small. */
class Sample {
  count = 0;
  private exact: number[] = [];
  private readonly counts = new Map<number, number>();

  add(value: number): void {
    this.count++;
    if (this.counts.size > 0) this.addRounded(value);
    else if (this.exact.push(value) > MOST_VALUES) {
      for (const one of this.exact) this.addRounded(one);
      this.exact = [];
    }
  }

  private addRounded(value: number): void {
    const rounded = Number(value.toPrecision(DIGITS));
    this.counts.set(rounded, (this.counts.get(rounded) ?? 0) + 1);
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

/** Values with how often each was seen. */
class Histogram {
  count = 0;
  readonly notes: readonly string[];
  private readonly column: number;
  private readonly isCumulative: boolean;
  private readonly values: number[] = [];
  private readonly weights: number[] = [];

  constructor(name: string, column: number) {
    this.column = column;
    this.isCumulative = /cum/i.test(name);
    this.notes = [`counted by column ${show(name)}`];
  }

  add(value: number, { cells }: SheetRow): void {
    const count = numberIn((cells[this.column] ?? "").replace(/[ ,'’](?=\d{3}\b)/g, "")) ?? 0;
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
