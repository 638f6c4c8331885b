/** Reads a user's table as a list of flat objects. */

import { readHeadedTable } from "../../input/tables/headed-table.ts";
import { isGap, Numerals } from "../../input/tables/numerals.ts";
import type { AnyPoint } from "../plots/sweep-options.ts";
import { unconverted } from "../tables/data-table.ts";

/** Matches a number with at most one decimal mark. Any other mark must separate thousands. */
const NUMERAL =
  /^[+−-]?(?:\d{1,3}([.,' \u00a0\u202f])\d{3}(?:\1\d{3})*(?!\1)|\d+|(?=[.,]\d))(?:[.,]\d*)?(?:e[+-]?\d+)?$/i;
/** Matches an IPv4 address, which may also look like a number with periods between its thousands. */
const ADDRESS = /^(?:(?:25[0-5]|2[0-4]\d|1?\d?\d)(?:\.|$)){4}$/;

/**
 * Whether a column holds numbers.
 *
 * @param isJson whether each number has only one spelling, so that `1.1` and `1.10` must be two strings
 */
function holdsNumbers(cells: readonly string[], isJson: boolean): boolean {
  const texts = [...new Set(cells)].filter((cell) => !isGap(cell));
  const values = isJson ? texts.map(Number).filter(Number.isFinite) : [];
  return (
    texts.every((text) => NUMERAL.test(text)) &&
    texts.some((text) => !ADDRESS.test(text)) &&
    new Set(values).size === values.length
  );
}

/**
 * Reads a CSV, TSV, Markdown, or JSON table into one object per row, for `plot` and for tables. A column of numbers
 * becomes numbers, with NaN for its gaps. They are not converted to other units. A heading such as `latency [ms]`
 * becomes `latency (ms)`, because `dataTable` takes the numbers under square brackets for seconds.
 *
 * @throws DataError with the file and line, if the table cannot be read
 * @example
 * readRows("data/rtt/ibm-cloud-zones-2026.csv").length > 0; // => true
 */
export function readRows(path: string): AnyPoint[] {
  const table = readHeadedTable(path, () => false);
  const rows = [...table.rows()];
  const names = table.header.cells.map((name, i, all) =>
    name === "" || all.indexOf(name) < i ? `${name || "column"} ${i + 1}` : unconverted(name),
  );
  const cellsOf = (i: number): string[] => rows.map(({ cells }) => cells[i] ?? "");
  const isNumeric = names.map((_, i) => holdsNumbers(cellsOf(i), table.separator === "json"));
  const numerals = new Numerals(table);
  for (const { cells, line } of rows)
    for (const [i, cell] of cells.entries()) if (isNumeric[i]) numerals.see(cell, line, names[i]);
  const read = (cell: string, i: number): unknown =>
    isNumeric[i]
      ? (numerals.read(cell) ?? Number.NaN)
      : /^(?:true|false)$/i.test(cell)
        ? /^t/i.test(cell)
        : cell;
  return rows.map(({ cells }) => Object.fromEntries(names.map((name, i) => [name, read(cells[i] ?? "", i)])));
}
