/** Builds a table from values that the caller computed, with one unit per column. */
import { checkNames, DomainError, show } from "../../core/errors.ts";
import { parseQuantity } from "../../core/units.ts";
import type { Interval } from "../../statistics/interval.ts";
import { areRecords, isNumber } from "../rows/columns.ts";
import { forTable, headingOf, rowTable } from "../rows/row-table.ts";
import { columnFormat, exactText } from "./plain-numbers.ts";
import { MISSING } from "./table-text.ts";
import { type ColumnUnit, intervalText, PERCENT, TextTable } from "./text-table.ts";

/** A cell of `dataTable`: text, a number, a boolean, an estimate with its confidence interval, a record, or nothing. */
export type DataCell =
  | string
  | number
  | boolean
  | Pick<Interval, "mean" | "low" | "high">
  | Readonly<Record<"estimate" | "low" | "high", number>>
  | null
  | undefined;

const WHERE = "dataTable";

/** Returns the unit in a heading's brackets. Other units than `%` and those of time leave values as they are. */
function unitOf(heading: string): ColumnUnit {
  const unit = /\[([^\]]+)\]$/.exec(heading)?.[1] ?? "";
  if (unit === "%") return PERCENT;
  const isTime = /^(?:[nuµm]?s|min|h|d|yr)$/.test(unit);
  return { unit, factor: isTime ? parseQuantity(WHERE, `1 ${unit}`, "time") : 1 };
}

/** Returns a heading under which `dataTable` leaves the values as they are, such as `latency (ms)` for `latency [ms]`. */
export const unconverted = (heading: string): string =>
  unitOf(heading).factor === 1 ? heading : heading.replace(/\[([^\]]+)\]$/, "($1)");

function cellText(cell: DataCell, heading: string, format: (value: number) => string): string {
  if (cell == null || Number.isNaN(cell)) return MISSING;
  if (typeof cell === "string") return cell;
  if (typeof cell === "boolean") return cell ? "yes" : "no";
  if (typeof cell === "object" && !("mean" in cell) && "estimate" in cell) {
    const { estimate: mean, low, high } = cell;
    return Number.isNaN(mean)
      ? MISSING
      : cellText(Number.isNaN(low) ? mean : { mean, low, high }, heading, format);
  }
  const unit = unitOf(heading);
  const numbers = typeof cell === "number" ? [cell] : [cell.mean, cell.low, cell.high];
  if (!numbers.every(Number.isFinite))
    throw new DomainError(
      `${WHERE}: column ${show(heading)} must hold text, finite numbers, or { mean, low, high }, got ${show(cell)}`,
    );
  if (typeof cell !== "number") return intervalText(cell, unit, unit === PERCENT);
  return format(cell / unit.factor);
}

/**
 * Builds a table with one row per object and one column per key. It displays like the table of a study. Records omit their fixed settings.
 *
 * A heading that ends in `[%]` or in a time unit, such as `[ms]`, converts its column from fractions or
 * seconds, so 2.5 under `latency [ms]` prints as 2500. `plot` and a cell that ends with rows do not convert it. For
 * numbers that are in milliseconds already, write `latency (ms)`.
 *
 * Numbers are rounded to three significant digits, or to whole numbers from 1000 up. A column gets more digits if
 * its values would look alike, 0.99999 never becomes 1, and CSV has all digits. An estimate is rounded to the precision of its confidence interval.
 *
 * @throws DomainError if there are no rows, or if a number is infinite. NaN prints as a dash.
 * @example
 * dataTable([{ policy: "random", "latency [ms]": 0.012345 }]).cells; // => [["random", "12.3"]]
 */
export function dataTable(
  rows:
    | readonly Readonly<Record<string, DataCell>>[]
    | readonly { readonly metric: string; readonly estimate: number }[],
  options: { readonly notes?: readonly string[] } = {},
): TextTable {
  checkNames(WHERE, "option", Object.keys(options), ["notes"]);
  if (!Array.isArray(rows) || rows.length === 0)
    throw new DomainError(`${WHERE}: rows must be a list of at least one object, got ${show(rows)}`);
  const own = rows as readonly Readonly<Record<string, DataCell>>[];
  if (areRecords(own) && "state" in own[0]) return rowTable(own, options);
  const headings = [...new Set(own.flatMap((row) => Object.keys(row)))];
  const columns = headings.map((heading) => {
    const isText = own.every((row) => ["string", "boolean"].includes(typeof (row[heading] ?? "")));
    return { heading: headingOf(own, heading), align: isText ? "left" : "right" } as const;
  });
  const values = (forTable(own) as typeof own).map((row) => headings.map((heading) => row[heading]));
  const factors = headings.map((heading) => unitOf(heading).factor);
  const formats = factors.map((factor, i) =>
    columnFormat(
      values.flatMap(({ [i]: cell }) => (typeof cell === "number" ? cell / factor : [])),
      3,
    ),
  );
  const cells = values.map((row) => row.map((cell, i) => cellText(cell, headings[i], formats[i])));
  const exact = values.map((row) =>
    row.map((cell, i) => (isNumber(cell) ? exactText(cell, factors[i]) : undefined)),
  );
  return new TextTable(columns, cells, own, options.notes, { exact });
}
