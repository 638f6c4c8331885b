/** Shortens a study's table on a screen until it fits, by giving up what matters least. */
import type { TableColumn } from "./text-table.ts";

/** Widest default table, in characters. */
const MAX_WIDTH = 120;

/** What a wide table gives up, in that order. */
const SPARED = [
  "runs",
  "name of a model",
  "repeated state",
  "second latency",
  "unit of a model",
  "error of a load",
  "verdict on a load",
] as const;

export interface FittedColumn extends TableColumn {
  readonly cells: readonly string[];
  /** The step that drops the column, or that gives it its short heading. */
  readonly spared?: (typeof SPARED)[number];
  readonly shortHeading?: string;
}

export const widthOf = (columns: readonly FittedColumn[]): number =>
  columns.reduce(
    (all, { heading, cells }) =>
      all + 2 + cells.reduce((most, { length }) => Math.max(most, length), heading.length),
    -2,
  );

export function fittedColumns<Column extends FittedColumn>(given: readonly Column[]): readonly Column[] {
  return SPARED.reduce((columns, step) => {
    if (widthOf(columns) <= MAX_WIDTH) return columns;
    return columns.flatMap((column) => {
      if (column.spared !== step) return column;
      return column.shortHeading === undefined ? [] : { ...column, heading: column.shortHeading };
    });
  }, given);
}
