/** Reads tables of quantiles, with either one row per quantile or one column per quantile. */
import { DataError, show } from "../../core/errors.ts";
import { bareName, cellsText, timeColumns, unitIn, wordsOf } from "../tables/column-names.ts";
import { isGap, type Numerals, numberAndUnit } from "../tables/numerals.ts";
import type { Sheet, SheetRow } from "../tables/sheet.ts";
import { unitStated } from "../tables/stated-units.ts";
import { tableNumerals } from "../tables/table-numerals.ts";
import { type Measurement, numbered, type Recorded, type ToolOutput } from "./output.ts";
import {
  areUsualPercentiles,
  type Entry,
  nameOfStatistic,
  statisticsOf,
  summaryOf,
} from "./statistics-by-name.ts";

/** Number of rows searched for a header. */
const SAMPLE = 20;

/** Matches the name of a row that aggregates all operations. */
const OVERALL = /^(?:all|all requests|aggregated?|overall|totals?)$/i;

/** The location of a cell that holds a named statistic. */
interface StatisticCell {
  readonly name: string;
  readonly row: SheetRow;
  readonly column: number;
  readonly numerals: Numerals;
  /** The column's name, which may include the unit. */
  readonly title: string;
  /** The unit that a comment states for this cell, as units per second. */
  readonly unit: number | undefined;
}

/**
 * Parses a table of quantiles. Returns undefined for any other table.
 *
 * @param wanted the name of a measurement or a column
 * @param isWhole whether `sheet.rows` has all rows. A longer list of quantiles is left to the reader of CDFs.
 */
export function quantileTable(
  sheet: Sheet,
  unit: number | undefined,
  wanted: string | undefined,
  isWhole: boolean,
): ToolOutput | undefined {
  const byColumn = inColumns(sheet);
  // A column of such a table, as in `FILE#p99`, is a list of samples.
  const isColumn =
    wanted !== undefined &&
    !byColumn?.some(({ name }) => name === wanted) &&
    sheet.rows.slice(0, SAMPLE).some(({ cells }) => cells.includes(wanted));
  if (byColumn === undefined ? !isWhole : isColumn) return undefined;
  const found = byColumn ?? inRows(sheet, wanted);
  if (found === undefined) return undefined;
  const names = numbered(found.map(({ name }) => name));
  const usual = names[found.findIndex(({ isOverall }) => isOverall)];
  return {
    tool: "a table of quantiles",
    kind: "row",
    measurements: found.map(
      (one, i): Measurement => ({ name: names[i], read: () => read(sheet, one, unit) }),
    ),
    ...(usual === undefined ? {} : { usual }),
  };
}

interface Found {
  readonly name: string;
  readonly isOverall: boolean;
  readonly stated: readonly StatisticCell[];
  readonly notes?: readonly string[];
}

/** Returns the parser of each column's numbers. */
function numeralsByColumn(sheet: Sheet, names: readonly string[], rows: readonly SheetRow[]): Numerals[] {
  const numerals = tableNumerals(sheet, names, () => rows);
  const columns: Numerals[] = [];
  for (const { cells, line } of rows)
    for (const [i, cell] of cells.entries()) {
      columns[i] ??= numerals();
      columns[i].see(numberAndUnit(cell)[0], line, names[i] ?? String(i + 1));
    }
  return columns;
}

/** Reads a table such as `op,mean,p50,p99`. Each row is one measurement, named by its text cells. */
function inColumns(sheet: Sheet): Found[] | undefined {
  const top = sheet.rows.slice(0, SAMPLE).findIndex(({ cells }) => {
    const statistics = statisticsOf(cells, false);
    return (
      statistics.some((one) => typeof one === "number") &&
      statistics.filter((one) => one !== undefined).length > 1
    );
  });
  if (top < 0) return undefined;
  const names = sheet.rows[top].cells;
  const statistics = statisticsOf(names, false);
  const columns = names.flatMap((_, i) => (statistics[i] === undefined ? [] : [i]));
  const units = names.map((_, column) => unitStated(sheet.comments, names, column));
  const rows = [...sheet.rows.slice(top + 1), ...sheet.totals].filter(({ cells }) => cells.length > 1);
  const numerals = numeralsByColumn(sheet, names, rows);
  const textsOf = ({ cells }: SheetRow): string =>
    cells.filter((cell, i) => !columns.includes(i) && /\p{L}/u.test(cell)).join(" ");
  return rows.length === 0
    ? undefined
    : rows.map((row) => ({
        name: textsOf(row),
        isOverall: row.cells.some((cell) => OVERALL.test(cell)),
        stated: columns.map((column) => ({
          name: nameOfStatistic(statistics[column] ?? "count"),
          row,
          column,
          numerals: numerals[column],
          title: names[column],
          unit: units[column],
        })),
      }));
}

/** The rows of a table with one row per quantile, and the column of their labels. */
interface Labeled {
  readonly header: readonly string[];
  readonly rows: readonly SheetRow[];
  readonly column: number;
  readonly isBare: boolean | undefined;
}

const statisticsIn = ({ rows, column, isBare }: Labeled): ReturnType<typeof statisticsOf> =>
  statisticsOf(
    rows.map(({ cells }) => cells[column] ?? ""),
    isBare,
  );

/** Returns true if most labels name statistics, including two quantiles, or if any name the median and the tail once. */
function hasQuantiles(labeled: Labeled): boolean {
  const known = statisticsIn(labeled).filter((one) => one !== undefined);
  const quantiles = known.filter((one): one is number => typeof one === "number");
  const isUsual =
    new Set(quantiles).size === quantiles.length &&
    quantiles.includes(0.5) &&
    quantiles.some((p) => p >= 0.9);
  return (
    quantiles.length > 1 && (known.length > labeled.rows.length / 2 || (labeled.isBare === false && isUsual))
  );
}

/**
 * Returns true if a first column of plain numbers may be something other than percentiles. It may be the index of
 * a trace, whose latencies are unsorted, or the latencies of a CDF in the second column.
 */
function mayBeTraceOrCdf(rows: readonly SheetRow[]): boolean {
  const pairs = rows.map(({ cells }) => cells.map((cell) => cell.replace(",", ".")));
  const labels = pairs.map(([label]) => Number(label));
  if (labels.some(Number.isNaN)) return false;
  const values = pairs.sort((a, b) => Number(a[0]) - Number(b[0])).map(([, value]) => Number(value));
  const last = values[values.length - 1];
  const endsAsCdf = [1, 100].some((whole) => last >= 0.99 * whole && last <= whole);
  // The comma of `1,200` may separate thousands, so such cells say nothing about the order.
  const falls =
    values.some((value, i) => value < values[i - 1]) &&
    !rows.some(({ cells }) => /^[1-9]\d*,\d{3}\b/.test(cells[1]));
  return falls || (endsAsCdf && !areUsualPercentiles(labels));
}

/** Finds the column of labels, such as `p99`, or `99` under a `percentile` header. */
function labeledRows({ path, rows: all }: Sheet): Labeled | undefined {
  const rows = all.filter(({ cells }) => cells.length > 1);
  // A short name such as `p` counts only above the usual percentiles.
  const isPercentile = (name: string, column: number): boolean =>
    /^(?:(?:latency[ _-]?)?(?:percentile|quantile)|percentage|pctl|pctile|%[ -]?t?ile)\D*$/i.test(name) ||
    (/^(?:p|q|pct|perc|%)$/i.test(name) &&
      rows
        .slice(1)
        .every(({ cells }) => /^(?:0\.(?:25|50?|75|9[059]*)|25|50|75|9[059](?:\.9+)?)$/.test(cells[column])));
  const top = rows.slice(0, SAMPLE).findIndex(({ cells }) => cells.some(isPercentile));
  if (top >= 0) {
    const header = rows[top].cells;
    const labeled = {
      header,
      rows: rows.slice(top + 1),
      column: header.findIndex(isPercentile),
      isBare: true,
    };
    if (hasQuantiles(labeled)) return labeled;
    const odd = labeled.rows[statisticsIn(labeled).indexOf(undefined)];
    if (odd === undefined || !/^(?:percentile|quantile)s?$/i.test(header[labeled.column])) return undefined;
    throw new DataError(
      `${path}:${odd.line}: column ${show(header[labeled.column])} must hold percentiles such as 99 or p99, got ${show(odd.cells[labeled.column] ?? "")}`,
    );
  }
  // Without a `percentile` column, the first row may be either data or a header.
  const header = rows[0]?.cells ?? [];
  const bare = { header: [], rows, column: 0, isBare: undefined };
  if (hasQuantiles(bare) && !statisticsIn(bare).includes(undefined))
    return mayBeTraceOrCdf(rows) ? undefined : bare;
  // Beyond the first column, a percentage is more often a utilization than a label.
  const isLabel = (column: number): boolean => /\p{L}/u.test(rows[1]?.cells[column] ?? "");
  return header
    .map((_, column) => ({ header, rows: rows.slice(1), column, isBare: false }))
    .find((labeled) => (labeled.column === 0 || isLabel(labeled.column)) && hasQuantiles(labeled));
}

/** Returns the column of latencies: the wanted one, the one with a latency's name, or the only one with numbers. */
function timeColumn(path: string, { header, rows, column }: Labeled, wanted: string | undefined): number {
  if (header.length <= 2) return 1 - column;
  const others = header.map((name, i) => (i === column ? "" : name));
  const numbers = [...others.keys()].filter((i) => i !== column && /^[\d.]/.test(rows[0].cells[i] ?? ""));
  const chosen = numbers.find((i) => [header[i], bareName(header[i])].some((name) => name === wanted));
  const likely = timeColumns(others);
  const candidates = chosen !== undefined ? [chosen] : likely.length > 0 ? likely : numbers;
  if (candidates.length === 1) return candidates[0];
  throw new DataError(
    `${path}: one column must be chosen for the latency (FILE#COLUMN), got ${cellsText(candidates.map((i) => header[i]))}`,
  );
}

/** Reads a table with one row per quantile. If quantiles repeat, the other columns name the measurements. */
function inRows(sheet: Sheet, wanted: string | undefined): Found[] | undefined {
  const labeled = labeledRows(sheet);
  if (labeled === undefined) return undefined;
  const { header, rows, column } = labeled;
  const time = timeColumn(sheet.path, labeled, wanted);
  const statistics = statisticsIn(labeled);
  const countIn = (i: number): number => new Set(rows.map(({ cells }) => cells[i])).size;
  const isKey = (i: number): boolean => i !== column && i !== time && countIn(i) <= rows.length / 2;
  const keys = countIn(column) < 0.75 * rows.length ? [...header.keys()].filter(isKey) : [];
  const unit = unitStated(sheet.comments, header, time);
  const unknown = rows.filter((_, i) => statistics[i] === undefined).map(({ cells }) => cells[column]);
  const notes = unknown.length === 0 ? [] : [`rows left out: ${cellsText([...new Set(unknown)])}`];
  const isChosen = [header[time], bareName(header[time] ?? ""), `${time + 1}`].some(
    (name) => name === wanted,
  );
  const numerals = numeralsByColumn(sheet, header, rows)[time];
  const groups = new Map<string, StatisticCell[]>();
  for (const [i, row] of rows.entries()) {
    const statistic = statistics[i];
    if (statistic === undefined) continue;
    const name = keys.map((key) => row.cells[key]).join(" ") || (isChosen ? (wanted ?? "") : "");
    const title = `${header[time] ?? ""} ${row.cells[column]}`;
    const stated = groups.get(name) ?? [];
    stated.push({ name: nameOfStatistic(statistic), row, column: time, numerals, title, unit });
    groups.set(name, stated);
  }
  return [...groups].map(([name, stated]) => ({ name, isOverall: OVERALL.test(name), stated, notes }));
}

function read(sheet: Sheet, { stated, notes: left = [] }: Found, given: number | undefined): Recorded {
  const measured = stated.filter(({ row, column }) => !isGap(row.cells[column] ?? ""));
  let isGuessed = false;
  const entries = measured.map(({ name, row, column, numerals, title, unit: inComment }): Entry => {
    const [number, own] = numberAndUnit(row.cells[column]);
    const value = numerals.read(number) ?? Number.NaN;
    if (name === "count") return [name, value];
    const unit = given ?? unitIn([own]) ?? unitIn(wordsOf(title)) ?? inComment;
    isGuessed ||= unit === undefined;
    return [name, value / (unit ?? 1000)];
  });
  const summary = summaryOf(entries);
  const assumptions = new Set(measured.flatMap(({ numerals }) => numerals.assumption ?? []));
  // A row of totals is a measurement here.
  const omissions = sheet.omissions.slice(sheet.totals.length);
  const notes = [...left, ...omissions, ...assumptions, ...(isGuessed ? ["times in ms"] : [])];
  return summary === undefined ? { notes } : { summary, notes };
}
