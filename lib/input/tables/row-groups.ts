/** Selects one group of rows from a table that mixes several hosts, metrics, or operations. */
import { DataError } from "../../core/errors.ts";
import { requestMetric } from "../benchmarks/tool-texts.ts";
import { cellsText, wordsOf } from "./column-names.ts";
import { columnsOf, type NumberTable, nameOf } from "./number-columns.ts";

/** Names of columns whose values identify separate series, which must not be pooled. */
const SERIES_COLUMNS =
  /^(?:metric|metric name|measurement|host|hostname|target|server|destination|dest|dst|peer|remote|to|dataset|system)$/;

interface Groups {
  readonly column: number;
  /** The column's distinct values, in file order. */
  readonly names: readonly string[];
}

/** The selected rows of a table, and notes on the selection. */
export interface ChosenRows {
  readonly table: NumberTable;
  readonly notes: readonly string[];
}

/** Returns the distinct values of each non-numeric column, based on the first rows. */
function textColumns(table: NumberTable): Groups[] {
  const numbers = new Set(columnsOf(table));
  return Array.from({ length: table.width }, (_, column) => column)
    .filter((column) => !numbers.has(column))
    .map((column) => ({
      column,
      names: [...new Set(table.body.map(({ cells }) => cells[column] ?? ""))].filter((name) => name !== ""),
    }));
}

/** Filters a table to the rows in which `column` equals `value`. */
const rowsWith = (table: NumberTable, column: number, value: string): NumberTable => ({
  ...table,
  body: table.body.filter(({ cells }) => cells[column] === value),
  *every() {
    for (const row of table.every()) if (row.cells[column] === value) yield row;
  },
});

/**
 * Selects the rows that contain a given cell value, such as `GET`. Returns undefined if there is no text
 * column in which only some of the rows have that value.
 */
export function rowsNamed(table: NumberTable, wanted: string): ChosenRows | undefined {
  for (const { column, names } of textColumns(table)) {
    const name = names.includes(wanted)
      ? wanted
      : names.find((one) => wordsOf(one).join(" ") === wordsOf(wanted).join(" "));
    if (name !== undefined && names.length > 1)
      return { table: rowsWith(table, column, name), notes: [`rows with ${nameOf(table, column)} ${name}`] };
  }
  return undefined;
}

/** Returns all values by which rows can be selected. */
export const namesOfRows = (table: NumberTable): string[] => textColumns(table).flatMap(({ names }) => names);

/**
 * Returns the column that splits the table into separate series, such as a column of hosts. A column
 * qualifies only if its values repeat.
 */
export const seriesColumn = (table: NumberTable): Groups | undefined =>
  textColumns(table).find(
    ({ column, names }) =>
      SERIES_COLUMNS.test(wordsOf(nameOf(table, column)).join(" ")) &&
      names.length > 1 &&
      names.length <= table.body.length / 2,
  );

/** Selects the request-duration rows from a table of several metrics. Returns other tables unchanged. */
export function requestRows(table: NumberTable): ChosenRows {
  const groups = seriesColumn(table);
  const usual = groups === undefined ? undefined : requestMetric(groups.names);
  if (groups === undefined || usual === undefined) return { table, notes: [] };
  const name = nameOf(table, groups.column);
  return { table: rowsWith(table, groups.column, usual), notes: [`rows with ${name} ${usual}`] };
}

/** Like `requestRows`, but throws a `DataError` if the table still mixes several series. */
export function singleSeries(table: NumberTable): ChosenRows {
  const chosen = requestRows(table);
  const groups = chosen.table === table ? seriesColumn(table) : undefined;
  if (groups === undefined) return chosen;
  const name = nameOf(table, groups.column);
  throw new DataError(
    `${table.sheet.path}: one ${name === "to" ? "destination" : name} must be chosen (FILE#${groups.names[0]}), got ${cellsText(groups.names)}`,
  );
}
