/** Columns of numbers: where they begin, what they are called, and their values. */
import { DataError, show, unknownName } from "../core/errors.ts";
import { bareName, timeColumns, unitIn, unitStated, wordsOf } from "./column-names.ts";
import { isGap, Numerals, numberAndUnit } from "./numerals.ts";
import { cellsText, type Sheet, type SheetRow, tooWide } from "./sheet.ts";
import { statisticOf } from "./statistics-by-name.ts";

/** A table of numbers below a header, or without one. */
export interface NumberTable {
  readonly sheet: Sheet;
  /** Names of the columns; none without a header. */
  readonly names: readonly string[];
  /** Where they stand, or the first row. */
  readonly line: number;
  readonly width: number;
  /** The rows below the header; of a large file the first. */
  readonly body: readonly SheetRow[];
  /** All of them, read again with each call where the file is large. */
  readonly every: () => Iterable<SheetRow>;
  /** A unit in the title or a remark, as units a second. */
  readonly unit: number | undefined;
}

const isNumeral = (text: string): boolean =>
  /^(?:< ?)?[+\-−]?[.,]?\d[\d.,'’ ]*(?:e[+-]?\d+)?$/i.test(numberAndUnit(text)[0]);

/** Rows that show what a column holds. */
const SAMPLE = 100;

/** The first row with a value in a column that goes on with values; a title such as `200 requests` does not. */
function firstMeasured(rows: readonly SheetRow[], isValue: (text: string) => boolean): number {
  const continues = (row: number, column: number): boolean =>
    rows
      .slice(row + 1, row + 6)
      .every(({ cells }) => isValue(cells[column] ?? "") || isGap(cells[column] ?? ""));
  const found = rows
    .slice(0, SAMPLE)
    .findIndex(({ cells }, row) => cells.some((cell, column) => isValue(cell) && continues(row, column)));
  return found >= 0 ? found : rows.findIndex(({ cells }) => cells.some(isValue));
}

/** Whether a text names a column of times; a sentence is a title. */
const isTimeName = (text: string): boolean => /^\S+$/.test(text) && timeColumns([text]).length > 0;

/**
 * The row below a name such as `latency_us`, where the rows from there on to the first number hold values that are none, such
 * as `ERR`. They are refused later with their line; a header made of them would hide the unit.
 */
function belowTimeName(rows: readonly SheetRow[], first: number, column: number): number | undefined {
  for (let i = first - 1; i >= 0; i--) {
    const [text, width] = [rows[i].cells[column] ?? "", rows[i].cells.length];
    if (isTimeName(text)) return width < rows[i + 1].cells.length ? undefined : i + 1;
    // A name of another kind: the second row of a header may have `max` below `latency_us`.
    if (statisticOf(text) !== undefined || timeColumns([text]).length > 0) return undefined;
  }
  return undefined;
}

/**
 * Rows above the first number that are measurements too, such as `read,timeout`: nothing was measured in any column that has
 * a number in the row below.
 */
function missingAbove(rows: readonly SheetRow[], first: number, isValue: (text: string) => boolean): number {
  const columns = rows[first].cells.flatMap((cell, i) => (isValue(cell) ? [i] : []));
  const below = columns.length === 1 ? belowTimeName(rows, first, columns[0]) : undefined;
  if (below !== undefined) return below;
  const measured = ({ cells }: SheetRow): string[] => columns.map((column) => cells[column] ?? "");
  let top = first;
  while (top > 0 && measured(rows[top - 1]).every(isGap)) top--;
  // A title is as short as a row whose last cells are empty.
  return top === 0 && first > 0 && measured(rows[0]).every((cell) => cell === "") ? 1 : top;
}

/** The commonest number: a remark below a list has commas, too. */
function usualOf(numbers: readonly number[]): number | undefined {
  const often = (number: number): number => numbers.filter((one) => one === number).length;
  return [...new Set(numbers)].sort((a, b) => often(b) - often(a))[0];
}

/** A few long rows of numbers, each after its name, as columns: `nodes,1,2,4`. */
function upright(sheet: Sheet, isValue: (text: string) => boolean): Sheet {
  const width = Math.max(...sheet.rows.slice(0, 4).map(({ cells }) => cells.length));
  const areValues = (cells: readonly string[]): boolean =>
    cells.every((cell) => isValue(cell) || isGap(cell));
  const { rows } = sheet;
  const isList = rows.length === 1 && areValues(rows[0].cells);
  const isNamed = rows.every(({ cells }) => !isValue(cells[0]) && areValues(cells.slice(1)));
  if (width <= Math.max(2, rows.length) || rows.length > 3 || !(isList || isNamed)) return sheet;
  const turned = Array.from({ length: width }, (_, i) => ({
    line: rows[0].line,
    cells: rows.map(({ cells }) => cells[i] ?? ""),
  }));
  return { ...sheet, rows: turned, every: () => turned };
}

/** Finds the first row with a number, or with a word for a missing one; the row above it is the header. */
export function numberTable(
  given: Sheet,
  isValue: (text: string) => boolean = isNumeral,
  what = "numbers",
): NumberTable {
  const sheet = upright(given, isValue);
  const { path, rows, comments } = sheet;
  const measured = firstMeasured(rows, isValue);
  if (measured < 0)
    throw new DataError(
      `${path}:${rows[0].line}: table must have a column of ${what}, got ${cellsText(rows[0].cells)}`,
    );
  const first = missingAbove(rows, measured, isValue);
  const names = first === 0 ? [] : rows[first - 1].cells;
  const said = [...comments, ...rows.slice(0, Math.max(0, first - 1)).flatMap(({ cells }) => cells)];
  // Files that were put together have their header in several places.
  const isHeader = ({ cells }: SheetRow): boolean =>
    cells[0] === names[0] && cells.length === names.length && cells.every((cell, i) => cell === names[i]);
  const body = rows.slice(first).filter((row) => !isHeader(row));
  const widths = body.slice(0, SAMPLE).map(({ cells }) => cells.length);
  return {
    sheet,
    names,
    body,
    line: rows[Math.max(0, first - 1)].line,
    // The upper one of two rows of names may have the unit: `latency_us` above `mean`.
    unit: unitStated(said) ?? unitIn(said.filter(isTimeName).flatMap(wordsOf)),
    width: names.length > 0 ? Math.max(names.length, ...widths) : (usualOf(widths) ?? 1),
    *every() {
      let i = 0;
      for (const row of sheet.every()) if (i++ >= first && !isHeader(row)) yield row;
    },
  };
}

/** The column that a caller names, however it is capitalised and with or without its unit, or numbers where none has a name. */
export function columnNamed({ sheet, names, width }: NumberTable, wanted: string): number {
  const all = names.length > 0 ? names : Array.from({ length: width }, (_, i) => String(i + 1));
  const words = (name: string): string => wordsOf(name).join(" ");
  const ways = [
    (name: string) => name === wanted,
    (name: string) => words(name) === words(wanted),
    (name: string) => words(bareName(name)) === words(wanted),
  ];
  const found = ways.map((isMeant) => all.findIndex(isMeant)).find((column) => column >= 0);
  if (found === undefined) throw unknownName(sheet.path, "column", wanted, all);
  return found;
}

/** What a column is called in messages. */
export const nameOf = ({ names }: NumberTable, column: number): string => names[column] ?? String(column + 1);

/** Columns that hold values, as far as the first rows show. */
export const columnsOf = (
  { body, width }: NumberTable,
  isValue: (text: string) => boolean = isNumeral,
): number[] =>
  Array.from({ length: width }, (_, column) => column).filter((column) => {
    const cells = body
      .slice(0, SAMPLE)
      .flatMap((row) => (isGap(row.cells[column] ?? "") ? [] : row.cells[column]));
    // One wrong cell is named later, with its line.
    return cells.filter(isValue).length > cells.length / 2;
  });

/**
 * The error for a table where one column must be chosen.
 *
 * @param likely the columns that may be meant; none: any
 */
export function chooseColumn(table: NumberTable, what: string, likely: readonly number[] = []): DataError {
  const { sheet, names, width, line } = table;
  const some = likely.length > 1 ? likely.map((column) => nameOf(table, column)) : names;
  const got = some.length > 0 ? cellsText(some) : `${width} without names (${sheet.path}#1 is the first)`;
  return new DataError(
    `${sheet.path}:${line}: one column must be chosen as that of ${what} (FILE#COLUMN), got ${got}`,
  );
}

/** The note about cells in which nothing was measured. */
export const leftOut = (rows: number): string =>
  rows === 1 ? "1 row without a number left out" : `${rows} rows without a number left out`;

/** Values of a column with what was guessed. */
export interface Column {
  readonly values: readonly number[];
  /** The row of each value. */
  readonly rows: readonly SheetRow[];
  /** Whether the cells said their unit; the values are then in seconds. */
  readonly inSeconds: boolean;
  readonly notes: readonly string[];
}

/** Cells of a column in which something was measured. */
export class MeasuredCells {
  /** Rows in which nothing was measured. */
  gaps = 0;
  private readonly table: NumberTable;
  private readonly column: number;

  constructor(table: NumberTable, column: number) {
    [this.table, this.column] = [table, column];
  }

  /** @throws DataError for a row with more cells than the header */
  *[Symbol.iterator](): Generator<readonly [text: string, row: SheetRow]> {
    const { column, table } = this;
    const { sheet, names, width } = table;
    this.gaps = 0;
    for (const row of table.every()) {
      const { cells } = row;
      if (names.length > 0 && cells.length > names.length) throw tooWide(sheet.path, row, names.length);
      // Remarks below a table stand in its first column.
      if (width > 1 && cells.length < 2) continue;
      const text = cells[column] ?? "";
      if (isGap(text)) this.gaps++;
      else yield [text, row];
    }
  }

  get notes(): readonly string[] {
    return this.gaps === 0 ? [] : [leftOut(this.gaps)];
  }
}

/** A column of numbers whose rows are gone through twice, so that they need not be held. */
export class NumberColumn {
  /** Whether the cells said their unit; the values are then in seconds. */
  readonly inSeconds: boolean;
  private readonly cells: MeasuredCells;
  private readonly numerals: Numerals;
  private readonly table: NumberTable;
  private readonly name: string;
  private readonly least: number;

  /**
   * Finds out how the numbers are written.
   *
   * @param least what a value must reach
   * @throws DataError for a row that is too wide, and a column without numbers
   */
  constructor(table: NumberTable, column: number, least = 0) {
    [this.table, this.name, this.least] = [table, nameOf(table, column), least];
    this.numerals = new Numerals(table.sheet);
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

  /** Passes every number on. @throws DataError with the line for a cell that is no number, or a smaller one */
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
    // 1.5 becomes the first of May where numbers have a decimal comma.
    const isDate = /^(?:\d{1,2}[. -]+\p{L}{3,}\.?|\p{L}{3}[- ]\d\d)$/u.test(text);
    const hint = isDate ? " (a date that a spreadsheet made of a number?)" : "";
    throw new DataError(
      `${table.sheet.path}:${line}: column ${show(name)} must be ${rule}, got ${show(text)}${hint}`,
    );
  }

  /** What was guessed, once the numbers have been read. */
  get notes(): readonly string[] {
    return [...this.table.sheet.notes, ...this.numerals.notes, ...this.cells.notes];
  }
}

/**
 * The numbers of a column; cells that say that nothing was measured are left out.
 *
 * @throws DataError as `NumberColumn` does
 */
export function numbersIn(table: NumberTable, column: number, least = 0): Column {
  const numbers = new NumberColumn(table, column, least);
  const [values, rows]: [number[], SheetRow[]] = [[], []];
  numbers.forEach((value, row) => {
    values.push(value);
    rows.push(row);
  });
  return { values, rows, inSeconds: numbers.inSeconds, notes: numbers.notes };
}
