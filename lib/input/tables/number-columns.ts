/** Locates the header and the numeric columns of a table, and reads their values. */

import { DataError, show, unknownName } from "../../core/errors.ts";
import { rateHeading } from "../../core/rates.ts";
import { quoted } from "../../core/shell-word.ts";
import { statisticOf } from "../latency/statistics-by-name.ts";
import { bareName, cellsText, timeColumns, unitIn, wordsOf } from "./column-names.ts";
import { isGap, type Numerals, numberAndUnit } from "./numerals.ts";
import { leftOutNotes } from "./remarks.ts";
import { type Sheet, type SheetRow, tooWide } from "./sheet.ts";
import { rateWritten, type TimeKind, unitStated } from "./stated-units.ts";
import { type NumeralsOf, tableNumerals } from "./table-numerals.ts";

/** A table of numbers, with an optional header. */
export interface NumberTable {
  readonly sheet: Sheet;
  /** Column names. Empty if there is no header. */
  readonly names: readonly string[];
  /** Line number of the header or, if there is none, of the first row. */
  readonly line: number;
  readonly width: number;
  /** Data rows. For a large file, this holds only the first rows. */
  readonly body: readonly SheetRow[];
  /** Iterates over all data rows. A large file is read again on each call. */
  readonly every: () => Iterable<SheetRow>;
  readonly numerals: NumeralsOf;
  /** Returns the time unit that a title or comment states for a column, as units per second (1000 for ms). */
  readonly unitOf: (column: number, kind?: TimeKind) => number | undefined;
  /** Returns the name of a column of rates. If it has no unit, the one that a title or comment states is added. */
  readonly rateNameOf: (column: number) => string;
}

const isNumeral = (text: string): boolean =>
  /^(?:< ?)?[+\-−]?[.,]?\d[\d.,'’ ]*(?:[eE][+-]?\d+)?[kKM]?$/.test(numberAndUnit(text)[0]);

/** Number of rows inspected to determine a column's content. */
const SAMPLE = 100;

/**
 * Returns the index of the first row from which some column holds values in consecutive rows. Requiring
 * consecutive values skips titles such as `200 requests`.
 */
function firstMeasured(rows: readonly SheetRow[], isValue: (text: string) => boolean): number {
  const continues = (row: number, column: number): boolean =>
    rows.slice(row + 1, row + 6).every(({ cells, isRemark }) => {
      const text = cells[column] ?? "";
      const repeatsHeader = text === rows[row - 1]?.cells[column];
      return isRemark || repeatsHeader || isValue(text) || isGap(text);
    });
  const found = rows
    .slice(0, SAMPLE)
    .findIndex(({ cells }, row) => cells.some((cell, column) => isValue(cell) && continues(row, column)));
  return found >= 0 ? found : rows.findIndex(({ cells }) => cells.some(isValue));
}

/** Returns true if the text is a one-word name of a latency column. */
const isTimeName = (text: string): boolean => /^\S+$/.test(text) && timeColumns([text]).length > 0;

/**
 * Searches the rows above the first number for a header such as `latency_us`, and returns the index of the
 * row below that header.
 *
 * The rows between the header and the first number hold non-numeric values such as `ERR`. Treating such a row
 * as the header would hide the unit, so these rows are kept as data and handled when the column is read.
 */
function belowTimeName(rows: readonly SheetRow[], first: number, column: number): number | undefined {
  for (let i = first - 1; i >= 0; i--) {
    const text = rows[i].cells[column] ?? "";
    const width = rows[i].cells.length;
    if (isTimeName(text)) return width < rows[i + 1].cells.length ? undefined : i + 1;
    // Stop at the second row of a two-row header, such as `max` below `latency_us`.
    if (statisticOf(text) !== undefined || timeColumns([text]).length > 0) return undefined;
  }
  return undefined;
}

/**
 * Returns the index of the first data row, including any rows of missing values, such as `read,timeout`, that
 * precede the first number.
 */
function firstDataRow(rows: readonly SheetRow[], first: number, isValue: (text: string) => boolean): number {
  const columns = rows[first].cells.flatMap((cell, i) => (isValue(cell) ? [i] : []));
  const below = columns.length === 1 ? belowTimeName(rows, first, columns[0]) : undefined;
  if (below !== undefined) return below;
  const measured = ({ cells }: SheetRow): string[] => columns.map((column) => cells[column] ?? "");
  let top = first;
  while (top > 0 && measured(rows[top - 1]).every(isGap)) top--;
  // A first row whose value cells are all empty is a title, not data.
  return top === 0 && first > 0 && measured(rows[0]).every((cell) => cell === "") ? 1 : top;
}

/**
 * Returns the most common of the given numbers. The table's width is taken to be the most common cell count,
 * not the largest, because a footer that contains commas can have more cells than the data rows.
 */
function modeOf(numbers: readonly number[]): number | undefined {
  const often = (number: number): number => numbers.filter((one) => one === number).length;
  return [...new Set(numbers)].sort((a, b) => often(b) - often(a))[0];
}

/**
 * Transposes a table that has a few long rows of values, such as `nodes,1,2,4`. Returns any other table
 * unchanged.
 */
function transposeIfWide(sheet: Sheet, isValue: (text: string) => boolean): Sheet {
  const width = Math.max(...sheet.rows.slice(0, 4).map(({ cells }) => cells.length));
  const areValues = (cells: readonly string[]): boolean =>
    cells.every((cell) => isValue(cell) || isGap(cell));
  const { rows } = sheet;
  const isList = rows.length === 1 && areValues(rows[0].cells);
  const isNamed = rows.every(({ cells }) => !isValue(cells[0]) && areValues(cells.slice(1)));
  if (width <= Math.max(2, rows.length) || rows.length > 3 || !(isList || isNamed)) return sheet;
  const transposed = Array.from({ length: width }, (_, i) => ({
    line: rows[0].line,
    cells: rows.map(({ cells }) => cells[i] ?? ""),
  }));
  return { ...sheet, rows: transposed, every: () => transposed };
}

/** Finds the first row with a number or a missing-value marker, and takes the row above it as the header. */
export function numberTable(
  given: Sheet,
  isValue: (text: string) => boolean = isNumeral,
  what = "numbers",
): NumberTable {
  const sheet = transposeIfWide(given, isValue);
  const { path, rows, comments } = sheet;
  const measured = firstMeasured(rows, isValue);
  if (measured < 0)
    throw new DataError(
      `${path}:${rows[0].line}: unknown format: a table must have a column of ${what}, got ${cellsText(rows[0].cells)}`,
    );
  const first = firstDataRow(rows, measured, isValue);
  const names = first === 0 ? [] : rows[first - 1].cells;
  const above = rows.slice(0, Math.max(0, first - 1));
  const preamble = [...comments, ...above.flatMap(({ cells }) => cells)];
  // Concatenated files repeat their header.
  const isHeader = ({ cells }: SheetRow): boolean =>
    cells[0] === names[0] && cells.length === names.length && cells.every((cell, i) => cell === names[i]);
  const isData = (row: SheetRow): boolean => !row.isRemark && !isHeader(row);
  const body = rows.slice(first).filter(isData);
  function* every(): Generator<SheetRow> {
    let i = 0;
    for (const row of sheet.every()) if (i++ >= first && isData(row)) yield row;
  }
  const widths = body.slice(0, SAMPLE).map(({ cells }) => cells.length);
  const skipped = leftOutNotes(above.filter(({ cells }) => cells.length > 1 && cells.some(isValue)));
  return {
    sheet: { ...sheet, notes: [...sheet.notes, ...skipped], omissions: [...sheet.omissions, ...skipped] },
    names,
    body,
    line: rows[Math.max(0, first - 1)].line,
    // The upper row of a two-row header may hold the unit, as with `latency_us` above `mean`.
    unitOf: (column, kind) =>
      unitStated(preamble, names, column, kind) ?? unitIn(preamble.filter(isTimeName).flatMap(wordsOf)),
    rateNameOf(column) {
      const name = nameOf(this, column);
      const { unit, unknown } = rateHeading(name);
      const others = names.filter((_, i) => i !== column);
      const stated = (unit ?? unknown) === undefined ? rateWritten(preamble, [name], others) : undefined;
      return stated === undefined ? name : `${name} (${stated})`;
    },
    width: names.length > 0 ? Math.max(names.length, ...widths) : (modeOf(widths) ?? 1),
    every,
    numerals: tableNumerals(sheet, names, every),
  };
}

/**
 * Finds a column by name, ignoring case and any unit suffix. If there is no header, columns are numbered from
 * 1.
 */
export function columnNamed({ sheet, names, width }: NumberTable, wanted: string): number {
  const all = names.length > 0 ? names : Array.from({ length: width }, (_, i) => String(i + 1));
  const words = (name: string): string => wordsOf(name).join(" ");
  const ways = [
    (name: string) => name === wanted,
    (name: string) => words(name) === words(wanted),
    (name: string) => words(bareName(name)) === words(wanted),
  ];
  const found = ways.map((matches) => all.findIndex(matches)).find((column) => column >= 0);
  if (found === undefined) throw unknownName(sheet.path, "column", wanted, all);
  return found;
}

/** Returns a column's name, or its one-based number if it has none. */
export const nameOf = ({ names }: NumberTable, column: number): string => names[column] ?? String(column + 1);

/** Returns the columns whose first rows hold mostly values. */
export const columnsOf = (
  { body, width }: NumberTable,
  isValue: (text: string) => boolean = isNumeral,
): number[] =>
  Array.from({ length: width }, (_, column) => column).filter((column) => {
    const cells = body
      .slice(0, SAMPLE)
      .flatMap((row) => (isGap(row.cells[column] ?? "") ? [] : row.cells[column]));
    // A column qualifies if most of its cells are values. Invalid cells are reported later, with their line
    // numbers.
    return cells.filter(isValue).length > cells.length / 2;
  });

/**
 * Returns the error for a table in which the user must choose a column.
 *
 * @param likely candidate columns. If there are fewer than two, the message lists all columns.
 */
export function chooseColumn(table: NumberTable, what: string, likely: readonly number[] = []): DataError {
  const { sheet, names, width, line } = table;
  const some = likely.length > 1 ? likely.map((column) => nameOf(table, column)) : names;
  const got =
    some.length > 0 ? cellsText(some) : `${width} without names (${quoted(sheet.path)}#1 is the first)`;
  return new DataError(
    `${sheet.path}:${line}: one column must be chosen for ${what} (FILE#COLUMN), got ${got}`,
  );
}

/** Returns the note that reports rows with missing values. */
export const leftOut = (rows: number): string =>
  rows === 1 ? "1 row without a number left out" : `${rows} rows without a number left out`;

/** The values of a column, and notes on how they were read. */
export interface Column {
  readonly values: readonly number[];
  /** The source row of each value. */
  readonly rows: readonly SheetRow[];
  /** True if the cells state their own units, in which case the values are in seconds. */
  readonly inSeconds: boolean;
  readonly notes: readonly string[];
  /** Those of the notes that concern this column and could change a conclusion. */
  readonly doubts: readonly string[];
}

/** Iterates over the cells of a column, skipping missing values. */
export class MeasuredCells {
  /** Number of missing values skipped in the latest iteration. */
  gaps = 0;
  private readonly table: NumberTable;
  private readonly column: number;

  constructor(table: NumberTable, column: number) {
    this.table = table;
    this.column = column;
  }

  /** @throws DataError if a row has more cells than the header */
  *[Symbol.iterator](): Generator<readonly [text: string, row: SheetRow]> {
    const { column, table } = this;
    const { sheet, names, width } = table;
    this.gaps = 0;
    for (const row of table.every()) {
      const { cells } = row;
      if (names.length > 0 && cells.length > names.length) throw tooWide(sheet.path, row, names.length);
      const text = cells[column] ?? "";
      const isFootnote = width > 1 && cells.length < 2 && !isNumeral(text);
      if (isFootnote || isGap(text)) this.gaps++;
      else yield [text, row];
    }
  }

  get notes(): readonly string[] {
    return this.gaps === 0 ? [] : [leftOut(this.gaps)];
  }
}

/** A numeric column that is read in two streaming passes: one to detect the format and one to parse. */
export class NumberColumn {
  /** True if the cells state their own units, in which case the values are in seconds. */
  readonly inSeconds: boolean;
  private readonly cells: MeasuredCells;
  private readonly numerals: Numerals;
  private readonly table: NumberTable;
  private readonly name: string;
  private readonly least: number;

  /**
   * Scans the column to detect its number format.
   *
   * @param least minimum allowed value
   * @throws DataError if a row is too wide or the column has no values
   */
  constructor(table: NumberTable, column: number, least = 0) {
    [this.table, this.name, this.least] = [table, nameOf(table, column), least];
    this.numerals = table.numerals();
    this.cells = new MeasuredCells(table, column);
    let count = 0;
    let inSeconds = false;
    for (const [text, { line }] of this.cells) {
      const [number, unit] = numberAndUnit(text);
      const isTime = unit !== "" && unitIn([unit]) !== undefined && !/\p{L}{2}/u.test(number);
      if (unit === "" || isTime) this.numerals.see(number, line, this.name);
      inSeconds ||= isTime;
      count++;
    }
    if (count === 0)
      throw new DataError(
        `${table.sheet.path}: column ${show(this.name)} must have at least 1 number, got none`,
      );
    this.inSeconds = inSeconds;
  }

  /** Calls `take` with each value. Throws a `DataError` if a cell is not a number or is below the minimum. */
  forEach(take: (value: number, row: SheetRow) => void): void {
    for (const [text, row] of this.cells) take(this.valueOf(text, row), row);
  }

  private valueOf(text: string, { line }: SheetRow): number {
    const { inSeconds, least, name, table } = this;
    const [number, unit] = numberAndUnit(text);
    const value = this.numerals.read(number);
    const perSecond = unit === "" ? 1 : unitIn([unit]);
    if (value !== undefined && value >= least && perSecond !== undefined && (unit !== "" || !inSeconds))
      return value / perSecond;
    const plain = least === Number.NEGATIVE_INFINITY ? "a number" : `a number >= ${least}`;
    const rule = inSeconds ? "a number with its unit" : plain;
    // In locales with decimal commas, spreadsheets turn 1.5 into May 1.
    const isDate = /^(?:\d{1,2}[. -]+\p{L}{3,}\.?|\p{L}{3}[- ]\d\d)$/u.test(text);
    const hint = isDate ? " (did a spreadsheet convert a number to a date?)" : "";
    throw new DataError(
      `${table.sheet.path}:${line}: column ${show(name)} must be ${rule}, got ${show(text)}${hint}`,
    );
  }

  /** Notes on missing values and on a borrowed decimal mark. Complete only after `forEach`. */
  get doubts(): readonly string[] {
    const { assumption } = this.numerals;
    return [...(assumption === undefined ? [] : [assumption]), ...this.cells.notes];
  }

  /** Notes on how the column was read. Complete only after `forEach`. */
  get notes(): readonly string[] {
    return [...this.table.sheet.notes, ...this.numerals.notes, ...this.cells.notes];
  }
}

/** Returns the parser of a column's numbers, for a reader that handles its cells itself. */
export function numeralsIn(table: NumberTable, column: number): Numerals {
  const numerals = table.numerals();
  const name = nameOf(table, column);
  for (const { cells, line } of table.every())
    numerals.see(numberAndUnit(cells[column] ?? "")[0], line, name);
  return numerals;
}

/**
 * Reads all numbers in a column, skipping missing values.
 *
 * @throws DataError in the same cases as `NumberColumn`
 */
export function numbersIn(table: NumberTable, column: number, least = 0): Column {
  const numbers = new NumberColumn(table, column, least);
  const values: number[] = [];
  const rows: SheetRow[] = [];
  numbers.forEach((value, row) => {
    values.push(value);
    rows.push(row);
  });
  return { values, rows, inSeconds: numbers.inSeconds, notes: numbers.notes, doubts: numbers.doubts };
}
