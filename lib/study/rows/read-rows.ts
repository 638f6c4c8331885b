/** Reads a user's table as a list of flat objects. */
import { checkNames } from "../../core/errors.ts";
import { readLiteralTable } from "../../input/tables/literal-table.ts";
import { exportedColumns } from "../export/exported-columns.ts";
import type { AnyPoint } from "../plots/sweep-options.ts";
import { type Meaning, unitConflicts, withMeanings } from "../results/record-origin.ts";
import { unconverted } from "../tables/data-table.ts";

/** Options of `readRows`. */
export interface ReadRowsOptions {
  /** The decimal mark, for a table in which `1,125` could mean two numbers. */
  readonly decimal?: "." | ",";
  /** The unit to which the cells of a column are converted, such as `{ latency: "ms" }`. Defaults to the first cell's. */
  readonly units?: Readonly<Record<string, string>>;
  /** Receives a line about any rows or cells that were left out. Defaults to printing it to standard error. */
  readonly warn?: (line: string) => void;
}

/**
 * Reads a CSV, TSV, Markdown, or JSON table into one object per row, for `plot` and for tables. A column of numbers
 * becomes numbers, with NaN for its gaps. Cells such as `12.5 ms` get the unit of the heading, or else that of the first
 * cell. A cell such as `8.9 ± 0.6` adds the columns `NAME.low` and `NAME.high`. A heading such as `latency [ms]`
 * becomes `latency (ms)`, because `dataTable` takes the numbers under square brackets for seconds.
 *
 * @param options may be the index that `paths.map(readRows)` passes
 * @throws DataError with the file and line, if the table cannot be read
 * @example
 * readRows("data/rtt/ibm-cloud-zones-2026.csv").length > 0; // => true
 */
export function readRows(path: string, options: ReadRowsOptions | number = {}): AnyPoint[] {
  checkNames("readRows", "option", Object.keys(options), ["decimal", "units", "warn"]);
  const { decimal, units, warn = console.error } = options as ReadRowsOptions;
  checkNames("readRows", "decimal mark", [decimal ?? "."], [".", ","]);
  const { columns, notes } = readLiteralTable(path, decimal, units);
  for (const note of [...notes, ...unitConflicts(path, columns)]) warn(`${path}: ${note}`);
  const headings = columns.map(({ heading }) => unconverted(heading));
  const named = columns.flatMap(({ values, bounds = [], unit }, i) => {
    const heading = headings[i];
    const name =
      heading === "" || headings.indexOf(heading) < i ? `${heading || "column"} ${i + 1}` : heading;
    return [values, ...bounds].map((cells, part) => ({
      name: name + ["", ".low", ".high"][part],
      cells,
      unit,
    }));
  });
  const rows = named[0].cells.map((_, i) =>
    Object.fromEntries(named.map(({ name, cells }) => [name, cells[i]])),
  );
  const written = named.map(({ name, unit }) => [name, { unit }] as const);
  return withMeanings(rows, new Map<string, Meaning>([...written, ...exportedColumns(path, headings)]), path);
}
