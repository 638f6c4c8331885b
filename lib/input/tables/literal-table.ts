/** Reads a user's table without interpreting its columns. Whatever it leaves out or cannot be sure of, it says. */

import { checkNames, DataError, show } from "../../core/errors.ts";
import type { WrittenUnit } from "../../core/units.ts";
import { cellsText } from "./column-names.ts";
import { type HeadedTable, readHeadedTable } from "./headed-table.ts";
import { amountsIn, type NumericColumn, numbersIn, numericColumn, scaledCell } from "./literal-column.ts";
import type { Mark, Numerals } from "./numerals.ts";
import { leftOutNotes } from "./remarks.ts";
import { isTotal, type SheetRow } from "./sheet.ts";
import { type NumeralsOf, tableNumerals } from "./table-numerals.ts";
import { splitHeading, writtenUnit } from "./written-unit.ts";

export interface LiteralColumn {
  readonly heading: string;
  readonly values: readonly (number | string | boolean)[];
  /** The lower and the upper bounds, if a cell has them. */
  readonly bounds?: readonly (readonly number[])[];
  /** The unit that the cells or a row of units state. */
  readonly unit?: WrittenUnit | undefined;
  /** True if the first cell chose that unit, because neither the heading nor the caller names one. */
  readonly hasCellUnit?: boolean;
}

export interface LiteralTable {
  readonly columns: readonly LiteralColumn[];
  readonly notes: readonly string[];
}

/** Matches the gaps that say nothing but "no value," unlike `timeout` and `inf`. */
const PLAIN_GAP = /^(?:[-–—−]*|#?n\.?\/?a\.?|nan|null)$/i;

const textsOf = (rows: readonly SheetRow[], column: number): string[] =>
  rows.map(({ cells }) => cells[column] ?? "");

/** Removes the last rows if they are named like totals and would not fit as data. A row named `total` among names stays. */
function takeFooters(rows: SheetRow[]): SheetRow[] {
  let start = rows.length;
  while (start > 1 && isTotal(rows[start - 1])) start--;
  const isFooter = ({ cells }: SheetRow): boolean =>
    (cells.length === 1 && rows[0].cells.length > 1) ||
    numericColumn(textsOf(rows.slice(0, start), cells.findIndex(Boolean)), undefined) !== undefined;
  const last = rows.splice(start);
  const footers = last.filter(isFooter);
  for (const row of last) if (!footers.includes(row)) rows.push(row);
  return footers;
}

export interface LiteralOptions {
  /** The decimal mark, if the caller states it. */
  readonly decimal?: Mark | undefined;
  /** The units to which the cells of some columns are converted. */
  readonly units?: Readonly<Record<string, string>> | undefined;
  /** Whether the other columns stay text if their cells have units. */
  readonly keepUnits?: boolean | undefined;
}

class Reader {
  readonly notes: string[] = [];
  private readonly table: HeadedTable;
  private readonly rows: readonly SheetRow[];
  private readonly decimal: Mark | undefined;
  private readonly newNumerals: NumeralsOf;
  private readonly numeric: readonly (NumericColumn | undefined)[];
  /** The unit that each column's heading or the caller names. */
  private readonly named: readonly (WrittenUnit | undefined)[];

  constructor(
    table: HeadedTable,
    rows: readonly SheetRow[],
    { decimal, units = {}, keepUnits }: LiteralOptions,
  ) {
    this.table = table;
    this.rows = rows;
    this.decimal = decimal;
    const headings = table.header.cells;
    this.newNumerals = tableNumerals(table, headings, () => rows);
    this.named = headings.map((name) => {
      const { unit } = splitHeading(name);
      return Object.hasOwn(units, name) && !unit?.dimension ? writtenUnit(units[name]) : unit;
    });
    this.numeric = headings.map((name, i) => {
      const column = numericColumn(textsOf(rows, i), this.named[i]);
      const hasUnits = column !== undefined && (column.unit ?? scaledCell(column)) !== undefined;
      return keepUnits && hasUnits && !Object.hasOwn(units, name) ? undefined : column;
    });
  }

  private numeralsOf(column: number): Numerals {
    const numerals = this.newNumerals('pass { decimal: "." } or { decimal: "," } to readRows');
    if (this.decimal !== undefined) return numerals.withMark(this.decimal);
    for (const { cells, line } of this.rows)
      for (const [numeral] of this.numeric[column]?.cells.get(cells[column]) ?? [])
        numerals.see(numeral, line, this.table.header.cells[column]);
    return numerals;
  }

  column(index: number): LiteralColumn {
    const { header, units, isQuoted } = this.table;
    const heading = header.cells[index];
    const texts = textsOf(this.rows, index);
    const numeric = this.numeric[index];
    const asText = (): LiteralColumn => ({
      heading,
      values: texts.map((text) => (/^(?:true|false)$/i.test(text) ? /^t/i.test(text) : text)),
    });
    if (numeric === undefined) return asText();
    const numerals = this.numeralsOf(index);
    const numbers = new Map(
      [...new Set(texts)].map((text) => [
        text,
        numbersIn(numeric, text, (numeral) => numerals.read(numeral) ?? Number.NaN),
      ]),
    );
    if (numerals.assumption !== undefined)
      this.notes.push(`${numerals.assumption}; the option decimal changes that`);
    const withFactor = scaledCell(numeric);
    if (withFactor !== undefined)
      this.notes.push(
        `${show(withFactor)} in column ${show(heading)} is read as ${numbers.get(withFactor)?.[0]}; pass { keepUnits: true } to keep it as text`,
      );
    const plain = [...numeric.cells].flatMap(([text, [[numeral]]]) => (numeral === text ? text : []));
    const merged = [...Map.groupBy(plain, (text) => numbers.get(text)?.[0])].filter(
      ([, same]) => same.length > 1,
    );
    if (merged.some(([value = 0, same]) => same.some(isQuoted) || Math.abs(value) > Number.MAX_SAFE_INTEGER))
      return asText();
    if (merged.length > 0)
      this.notes.push(
        `${cellsText(merged[0][1])} in column ${show(heading)} are one number; quote them to keep them apart`,
      );
    const version = plain.find((text) => /^\d+\.10$/.test(text) && plain.includes(text.replace(/10$/, "9")));
    if (version && isQuoted(version)) return asText();
    if (version)
      this.notes.push(
        `${version} in column ${show(heading)} is read as a number; quote it if it is a version`,
      );
    const lost = [...numbers].flatMap(([text, [value]]) =>
      Number.isNaN(value) && !PLAIN_GAP.test(text) ? text : [],
    );
    if (lost.length > 0) this.notes.push(`column ${show(heading)} has NaN in place of ${cellsText(lost)}`);
    const part = (at: number): number[] => texts.map((text) => numbers.get(text)?.[at] ?? Number.NaN);
    const hasBounds = [...numbers.values()].some(({ length }) => length > 1);
    const below = /[\p{L}%][\p{L}/]*/u.exec(units?.[index] ?? "")?.[0];
    return {
      heading,
      values: part(0),
      ...(hasBounds && { bounds: [part(1), part(2)] }),
      unit: numeric.unit ?? (below ? writtenUnit(below) : undefined),
      hasCellUnit: numeric.unit !== undefined && numeric.unit.text !== this.named[index]?.text,
    };
  }
}

/** @throws DataError with the file and line, if the table cannot be read */
export function readLiteralTable(path: string, options: LiteralOptions = {}): LiteralTable {
  const { units = {} } = options;
  const skipped = new Map<number, SheetRow>();
  const table = readHeadedTable(
    path,
    () => false,
    (row) => skipped.set(row.line, row),
  );
  const rows = [...table.rows()];
  const leftOut = [...skipped.values(), ...(table.separator === "json" ? [] : takeFooters(rows))];
  const reader = new Reader(table, rows, options);
  const { cells: headings, line } = table.header;
  const columns = headings.map((_, i) => reader.column(i));
  checkNames(`${path}: units`, "column", Object.keys(units), headings);
  const unmet = columns.find(
    ({ heading, unit }) => Object.hasOwn(units, heading) && unit?.text !== units[heading],
  );
  if (unmet)
    throw new DataError(
      `${path}:${line}: column ${show(unmet.heading)} can be converted to ${units[unmet.heading]} only if its cells alone state such a unit`,
    );
  const mayBeData = !table.isNumbered && headings.some(amountsIn);
  const notes = [
    ...table.notes,
    ...leftOutNotes(leftOut),
    // Only a reader that knows which columns are times can apply a unit beside the records.
    ...(table.separator === "json"
      ? table.preamble.map((unit) => `the file's values are ${unit}, which no column states`)
      : []),
    ...(mayBeData ? [`line ${line} is read as the header: ${cellsText(headings)}`] : []),
  ];
  return { columns, notes: [...notes, ...reader.notes] };
}
