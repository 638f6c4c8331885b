/** Reads tables of quantiles, with either one row per quantile or one column per quantile. */
import { timeColumns, unitIn, unitStated, wordsOf } from "../tables/column-names.ts";
import { isGap, Numerals, numberAndUnit } from "../tables/numerals.ts";
import type { Sheet, SheetRow } from "../tables/sheet.ts";
import { type Measurement, numbered, type Recorded, type ToolOutput } from "./output.ts";
import { type Entry, nameOfStatistic, statisticsOf, summaryOf } from "./statistics-by-name.ts";

/** Number of rows searched for a header. */
const SAMPLE = 20;

/** Matches the name of a row that aggregates all operations. */
const OVERALL = /^(?:all|all requests|aggregated?|overall|totals?)$/i;

/** The location of a cell that holds a named statistic. */
interface StatisticCell {
  readonly name: string;
  readonly row: SheetRow;
  readonly column: number;
  /** The column's name, which may include the unit. */
  readonly title: string;
}

/** Parses a table of quantiles. Returns undefined for any other table. */
export function quantileTable(sheet: Sheet, unit: number | undefined): ToolOutput | undefined {
  const found = inColumns(sheet) ?? inRows(sheet);
  if (found === undefined) return undefined;
  const names = numbered(found.map(({ name }) => name));
  const usual = names[found.findIndex(({ isOverall }) => isOverall)];
  return {
    tool: "a table of quantiles",
    kind: "row",
    measurements: found.map(
      ({ stated }, i): Measurement => ({ name: names[i], read: () => read(sheet, stated, unit) }),
    ),
    ...(usual === undefined ? {} : { usual }),
  };
}

interface Found {
  readonly name: string;
  readonly isOverall: boolean;
  readonly stated: readonly StatisticCell[];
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
  const rows = [...sheet.rows.slice(top + 1), ...sheet.totals].filter(({ cells }) => cells.length > 1);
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
          title: names[column],
        })),
      }));
}

/** Reads a table with one row per quantile, such as `p99,3.4`, or `99,3.4` under a `percentile` header. */
function inRows(sheet: Sheet): Found[] | undefined {
  const rows = sheet.rows.filter(({ cells }) => cells.length > 1);
  const isPercentile = (name: string): boolean => /^(?:percentile|quantile|percentage)\D*$/i.test(name);
  const top = rows.slice(0, SAMPLE).findIndex(({ cells }) => cells.some(isPercentile));
  const column = Math.max(0, (rows[top]?.cells ?? []).findIndex(isPercentile));
  // Without a `percentile` column, the first row may be either data or a header.
  for (const start of top < 0 ? [0, 1] : [top + 1]) {
    const below = rows.slice(start);
    const isBare = top >= 0 ? true : start > 0 ? false : undefined;
    const statistics = statisticsOf(
      below.map(({ cells }) => cells[column]),
      isBare,
    );
    if (statistics.includes(undefined) || statistics.filter((one) => typeof one === "number").length < 2)
      continue;
    const header = start === 0 ? [] : rows[start - 1].cells;
    const others = header.map((name, i) => (i === column ? "" : name));
    const [time] = header.length > 2 ? timeColumns(others) : [1 - column];
    if (time === undefined) return undefined;
    const stated = below.map((row, i) => ({
      name: nameOfStatistic(statistics[i] ?? "count"),
      row,
      column: time,
      title: `${header[time] ?? ""} ${row.cells[column]}`,
    }));
    return [{ name: "", isOverall: false, stated }];
  }
  return undefined;
}

function read(sheet: Sheet, stated: readonly StatisticCell[], given: number | undefined): Recorded {
  const numerals = new Numerals(sheet);
  const measured = stated.filter(({ row, column }) => !isGap(row.cells[column] ?? ""));
  for (const { row, column, title } of measured)
    numerals.see(numberAndUnit(row.cells[column])[0], row.line, title);
  let isGuessed = false;
  const entries = measured.map(({ name, row, column, title }): Entry => {
    const [number, own] = numberAndUnit(row.cells[column]);
    const value = numerals.read(number) ?? Number.NaN;
    if (name === "count") return [name, value];
    const unit = given ?? unitIn([own]) ?? unitIn(wordsOf(title)) ?? unitStated(sheet.comments);
    isGuessed ||= unit === undefined;
    return [name, value / (unit ?? 1000)];
  });
  const summary = summaryOf(entries);
  const notes = isGuessed ? ["times in ms"] : [];
  return summary === undefined ? { notes } : { summary, notes };
}
