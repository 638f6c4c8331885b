/** Converts the cells of a table of measurements to parameter values and SI units. */

import { unitsOfCells, withUnitTexts } from "../../core/cell-units.ts";
import { Memo } from "../../core/collections/memo.ts";
import { DataError, show } from "../../core/errors.ts";
import { rateUnit } from "../../core/rates.ts";
import { type Dimension, formatQuantity, parseQuantity, SI_UNIT } from "../../core/units.ts";
import { type Failures, failuresText, MOSTLY_FAILED } from "../../input/benchmarks/failed-requests.ts";
import type { HeadedTable, TitledRow } from "../../input/tables/headed-table.ts";
import { FACTORS, isGap, type Numerals, scaled } from "../../input/tables/numerals.ts";
import type { SheetRow } from "../../input/tables/sheet.ts";
import { rateWritten, unitWritten } from "../../input/tables/stated-units.ts";
import { tableNumerals } from "../../input/tables/table-numerals.ts";
import { metricInfo, readMetric } from "../../measure/metrics/metrics.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import { studentInterval } from "../../statistics/interval.ts";
import type { MeasuredScope, MetricColumns, Source } from "./measurement-columns.ts";
import { countsClients, isRepetition, nameAndUnit, unitSize, unitSpelled } from "./measurement-names.ts";
import { remedy } from "./measurement-options.ts";
import type { Row } from "./measurement-rows.ts";

/** The rows of a file or a list. */
export interface Table {
  /** The file's path, or the method's name for a list. */
  readonly name: string;
  readonly header: Row;
  readonly rows: () => Iterable<Row>;
  /** The parser of each column's numbers. */
  readonly numerals: readonly Numerals[];
  /** The comments and titles above the header. */
  readonly preamble: readonly string[];
  /** The user's unit for times that state none. */
  readonly timeUnit?: string | undefined;
  readonly notes: readonly string[];
  /** The rows of a list, as they were given. */
  readonly objects?: readonly PointShape[];
}

/** Matches a number with an optional unit. The number may use any locale's separators. */
const QUANTITY =
  /^([+−-]?(?:\d[\d.,' ’]*?|[.,]\d+)(?:[eE][+-]?\d+)?)\s*((?<=\s)1\/\p{L}+|[\p{L}%/](?:[\p{L}/ ]|(?<=(?:x|\/|per )\d*)\d)*)?$/u;
const PLUS_MINUS = /\s*(?:±|\+\/?-)\s*/;

/**
 * Finds the runs of a load tester's report in which most requests failed, and writes a note on each run with failures.
 *
 * @throws DataError if no other run is left
 */
function failedRuns({ path, failures = new Map() }: HeadedTable): { rows: Set<SheetRow>; notes: string[] } {
  const runs = [...failures].map(([row, counts]: [SheetRow, Failures], i) => ({
    row,
    counts,
    text: `${failuresText(counts)} failed in run ${i + 1}`,
    isLost: counts.failed > MOSTLY_FAILED * counts.total,
  }));
  if (runs.length > 0 && runs.every(({ isLost }) => isLost))
    throw new DataError(
      `${path}:${runs[0].row.line}: at most ${100 * MOSTLY_FAILED}% of requests may fail, but ${runs[0].text}; repeat the benchmark, or pass its rows from readRows`,
    );
  return {
    rows: new Set(runs.flatMap(({ row, isLost }) => (isLost ? [row] : []))),
    notes: runs
      .filter(({ counts }) => counts.failed > 0)
      .map(({ text, isLost }) => `${text}, which ${isLost ? "is left out" : "may distort its latencies"}`),
  };
}

/** Whether a title only numbers a run, as `run 2` does. */
const numbersRun = (title: string): boolean => isRepetition(title.replace(/\s*#?\d+\W*$/, ""));

/** Reads a file's rows. If its blocks have different titles, a last column has them, so that they are not averaged unasked. */
export function tableOfFile(table: HeadedTable): Table {
  const { path, header, rows, preamble } = table;
  const failed = failedRuns(table);
  const names = header.cells;
  const firstTitle = preamble.at(-1)?.replace(/^#+ */, "") ?? "";
  const newNumerals = tableNumerals(table, names, rows);
  const numerals = names.map(() => newNumerals());
  let hasSections = false;
  for (const { cells, line, section } of rows()) {
    hasSections ||= section !== undefined && section !== firstTitle && !numbersRun(section);
    for (const [i, cell] of cells.entries())
      for (const part of cell.split(PLUS_MINUS))
        numerals[i].see(QUANTITY.exec(part)?.[1] ?? "", line, names[i]);
  }
  const cellsOf = ({ cells, section = firstTitle }: TitledRow): readonly string[] =>
    hasSections ? [...names.map((_, i) => cells[i] ?? ""), section] : cells;
  const added = names.includes("section") ? "section of the file" : "section";
  return {
    name: path,
    header: { where: `${path}:${header.line}`, cells: hasSections ? [...names, added] : names },
    *rows() {
      for (const row of rows())
        if (!failed.rows.has(row)) yield { where: `${path}:${row.line}`, cells: cellsOf(row) };
    },
    numerals: [...numerals, newNumerals()],
    preamble,
    notes: [...table.notes, ...failed.notes],
  };
}

export function tableOfObjects(objects: readonly PointShape[]): Table {
  const name = "withMeasurements";
  const names = [...new Set(objects.flatMap(Object.keys))];
  const cellsOf = (row: PointShape): PointValue[] => names.map((key) => row[key]);
  const rows = objects.map((row, i) => ({
    where: `${name}: row ${i + 1}`,
    cells: cellsOf(withUnitTexts(row)),
    bare: cellsOf(row),
  }));
  // The numbers of a list always have a decimal point.
  const newNumerals = tableNumerals({ path: name, separator: "json" }, names, () => []);
  const numerals = names.map(() => newNumerals());
  return {
    name,
    header: { where: name, cells: names },
    rows: () => rows,
    numerals,
    preamble: [],
    notes: [],
    objects,
  };
}

/**
 * Returns a note if the cells of a column that is read have lost the unit of their file.
 *
 * @throws DataError if only some have, because the column would then mix two units
 */
export function lostUnitNotes({ name, objects = [], timeUnit }: Table, { header, unit }: Source): string[] {
  const { kept, lost } = unitsOfCells(objects, header);
  const former = lost.find(({ dimension, factor }) => factor !== 1 && !(dimension === "time" && timeUnit));
  if (former === undefined || unit !== undefined) return [];
  const advice = `if it is still in ${former.text}, name it ${show(`${header} (${former.text})`)}`;
  if (kept.length === 0) return [`column ${show(header)} was changed, so it is read in SI units; ${advice}`];
  throw new DataError(
    `${name}: column ${show(header)} was changed in some rows, which then have no unit; ${advice}`,
  );
}

/** Returns true if a row has no value in a column, as with an empty cell or `NaN`. */
export const isMissing = ({ cells }: Row, { index }: Source): boolean => isGap(String(cells[index] ?? ""));

/**
 * Returns a column's unit: the one in its header, or the one that the user or a comment states.
 *
 * @param subject the parameter or metric that the column holds
 */
function unitOfColumn(
  table: Table,
  source: Source,
  subject: string,
  dimension: Dimension,
): string | undefined {
  const given = source.unit ?? (dimension === "time" ? table.timeUnit : undefined);
  if (given !== undefined || dimension === "one") return given;
  const headers = table.header.cells.map((header) => nameAndUnit(String(header))[0]);
  const others = [...headers.filter((_, i) => i !== source.index), "duration elapsed throughput"];
  const names = [source.header, subject];
  if (dimension === "rate") return rateWritten(table.preamble, names, others);
  return unitWritten(table.preamble, (word) => unitSize(word, dimension) > 0, names, others);
}

function cellOf(row: Row, { index, header }: Source): PointValue {
  const cell = row.cells[index] ?? "";
  if (cell === "")
    throw new DataError(`${row.where}: column ${show(header)} must have a value, got an empty cell`);
  return cell;
}

const unitSizes = new Memo<number>(64);

/** Converts a cell to SI units. A unit in the cell takes precedence over the column's unit. */
export function quantityOf(
  table: Table,
  row: Row,
  source: Source,
  dimension: Dimension,
  cell = cellOf(row, source),
): number {
  const where = (): string => `${row.where}: column ${show(source.header)}`;
  const [, numeral = "", written] = QUANTITY.exec(String(cell)) ?? [];
  const number = typeof cell === "number" ? cell : table.numerals[source.index].read(numeral);
  if (number === undefined || !Number.isFinite(number))
    throw new DataError(`${where()} must be a number, got ${show(cell)}`);
  const factor = dimension === "one" || dimension === "time" ? FACTORS.get(written ?? "") : undefined;
  if (factor !== undefined) return quantityOf(table, row, source, dimension, scaled(number, factor));
  const own = dimension === "rate" && written !== undefined ? rateUnit(written) : undefined;
  // In `222k`, the factor adds to the column's unit.
  if (own !== undefined && own.period === undefined)
    return quantityOf(table, row, source, dimension, number * own.scale);
  if (dimension === "rate" && written === undefined && source.unknownUnit !== undefined)
    throw new DataError(
      `${where()} has unknown unit ${show(source.unknownUnit)}; state a known one in its new name, such as "(1/s)" or "(k req/min)"`,
    );
  const unit = written ?? source.unit;
  if (unit === undefined) {
    if (typeof cell === "number" || dimension === "one" || dimension === "rate") return number;
    const advice =
      dimension === "time"
        ? '--unit ms (in code, unit: "ms")'
        : remedy("rename", [source.header, `${source.header} (${SI_UNIT[dimension]})`]);
    throw new DataError(
      `${where()} needs a unit, got ${show(cell)}; state it in the header, or as with ${advice}`,
    );
  }
  try {
    const size = unitSizes.get(`${dimension} ${unit}`, () => unitSize(unit, dimension));
    const value =
      size > 0 ? number * size : parseQuantity(where(), `${number} ${unitSpelled(unit)}`, dimension);
    // Rounding removes the error of the conversion, so that 3.1 ms becomes 0.0031.
    return Number(value.toPrecision(15));
  } catch (error) {
    throw new DataError((error as Error).message);
  }
}

/** Converts a swept value such as `"64 KiB"` to SI units. Returns NaN if it is not such a quantity. */
function sizeOf(value: PointValue, dimension: Dimension): number {
  // Text without a unit, such as the version "3.10", is a name.
  if (typeof value === "string" && dimension === "one") return Number.NaN;
  try {
    return parseQuantity("", value, dimension);
  } catch {
    return Number.NaN;
  }
}

const isClose = (a: number, b: number): boolean => Math.abs(a - b) <= 1e-9 * Math.abs(b);

/** Writes a quantity with a readable unit, or in SI units if that would round it. */
function quantityText(number: number, dimension: Dimension): string {
  const text = formatQuantity(number, dimension, 4);
  return isClose(sizeOf(text, dimension), number) ? text : `${number} ${SI_UNIT[dimension]}`;
}

/** Writes a swept value as a user would type it, such as `100us` for 0.0001. */
export function typedValue(value: PointValue, dimension: Dimension): PointValue {
  if (typeof value !== "number") return value;
  const rounded = Number(value.toPrecision(15));
  if (dimension === "one" || dimension === "rate") return rounded;
  return quantityText(rounded, dimension)
    .replace(/ (?!\d)/, "")
    .replace("µ", "u");
}

export const booleanIn = (cell: string): boolean | undefined =>
  /^(?:true|yes|on|1)$/i.test(cell) || (/^(?:false|no|off|0)$/i.test(cell) ? false : undefined);

function booleanOf(row: Row, source: Source): boolean {
  const cell = cellOf(row, source);
  const value = booleanIn(String(cell));
  if (value !== undefined) return value;
  throw new DataError(`${row.where}: column ${show(source.header)} must be true or false, got ${show(cell)}`);
}

/** Normalizes a name, so that `MultiPaxos` equals `multi-paxos`. */
const nameKey = (name: PointValue): string =>
  String(name)
    .toLowerCase()
    .replace(/(?<=\p{L})[ _-](?=\p{L})/gu, "");

/** Returns a reader of one parameter's values. A value that equals a swept one takes its exact form. */
export function parameterReader(
  scope: MeasuredScope,
  table: Table,
  name: string,
  given: Source,
): (row: Row) => PointValue {
  const swept = scope.swept.get(name) ?? [];
  if (swept.every((value) => typeof value === "boolean")) return (row) => booleanOf(row, given);
  const texts = swept.filter((value) => typeof value !== "number");
  const dimension =
    [scope.unitOf(name), ...(Object.keys(SI_UNIT) as Dimension[])].find((one) =>
      texts.some((text) => !Number.isNaN(sizeOf(text, one))),
    ) ?? scope.unitOf(name);
  const sizes = swept.map((value) => sizeOf(value, dimension));
  const stated = unitOfColumn(table, given, name, dimension);
  // A size without a unit is in bytes if it equals a swept value, which also covers counts such as batchSize.
  const isPlain = (): boolean => {
    if (dimension === "time" || dimension === "one" || dimension === "rate") return false;
    for (const { cells } of table.rows()) if (sizes.includes(Number(cells[given.index]))) return true;
    return false;
  };
  const source = { ...given, unit: stated ?? (isPlain() ? SI_UNIT[dimension] : undefined) };
  const isClients = countsClients(scope, name);
  const isAllText = texts.length === swept.length;
  return (row) => {
    const cell = cellOf(row, source);
    if (isClients && /^\d[\d.,'’ ]*[kKM]?$/.test(String(cell))) {
      const users = quantityOf(table, row, source, "one");
      if (Number.isInteger(users)) return `closed:${users}`;
    }
    const named =
      texts.find((value) => value === cell) ?? texts.find((value) => nameKey(value) === nameKey(cell));
    if (named !== undefined) return named;
    const isName = sizes.every(Number.isNaN) || (sizes.some(Number.isNaN) && !QUANTITY.test(String(cell)));
    if (isAllText && isName) return cell;
    const number = quantityOf(table, row, source, dimension);
    const found = swept.find((_, i) => isClose(sizes[i], number));
    return found ?? (isAllText ? quantityText(number, dimension) : number);
  };
}

/** One row's value of a metric, with the interval and the number of runs that the row states. */
export interface Value {
  readonly mean: number;
  readonly low: number | null;
  readonly high: number | null;
  readonly count: number;
}

/** Returns a reader of one metric's values. */
export function metricReader(
  scope: MeasuredScope,
  table: Table,
  columns: MetricColumns,
): (row: Row) => Value {
  const { measure } = readMetric(table.header.where, columns.metric);
  const { dimension } = metricInfo(measure, scope.protocols);
  const value = { ...columns.value, unit: unitOfColumn(table, columns.value, columns.metric, dimension) };
  const all = Object.entries(columns.spreads);
  return (row) => {
    const stated = all.filter(([, source]) => !isMissing(row, source));
    const spreads = stated.length === all.length ? columns.spreads : Object.fromEntries(stated);
    return valueIn(scope, table, row, { metric: measure, value, spreads }, dimension);
  };
}

function valueIn(
  scope: MeasuredScope,
  table: Table,
  row: Row,
  { metric: measure, value, spreads }: MetricColumns,
  dimension: Dimension,
): Value {
  const cell = cellOf(row, value);
  const [first, second, ...more] = typeof cell === "string" ? cell.split(PLUS_MINUS) : [cell];
  const unitOf = (part: PointValue | undefined): string | undefined => QUANTITY.exec(String(part ?? ""))?.[2];
  const own = unitOf(first) ?? unitOf(second);
  const hasNoPeriod = dimension === "rate" && rateUnit(own ?? "/s")?.period === undefined;
  const isFactor = (hasNoPeriod || FACTORS.has(own ?? "")) && unitOf(first) === own;
  const unit = isFactor ? value.unit : (own ?? value.unit);
  const read = (source: Source, part?: PointValue): number => {
    const number = quantityOf(table, row, { ...source, unit: source.unit ?? unit }, dimension, part);
    if (number >= 0 || source === spreads.low) return number;
    throw new DataError(
      `${row.where}: column ${show(source.header)} must be >= 0, got ${show(cellOf(row, source))}`,
    );
  };
  const mean = read({ ...value, unit }, more.length > 0 ? cell : first);
  if (mean > 1 && /Utilisation|Share$/.test(measure))
    throw new DataError(
      `${row.where}: column ${show(value.header)} must be a fraction or have the unit %, got ${show(cell)}`,
    );
  const deviation = spreads.count && (spreads.stddev ?? spreads.stderr);
  const count = spreads.count === undefined ? 1 : quantityOf(table, row, spreads.count, "one");
  const fewest = deviation === undefined ? 1 : 2;
  if (!Number.isInteger(count) || count < fewest)
    throw new DataError(
      `${row.where}: column ${show(spreads.count?.header)} must be an integer >= ${fewest}, got ${count}`,
    );
  const around = (half: number): Value => ({ mean, low: mean - half, high: mean + half, count });
  if (second !== undefined) return around(read({ ...value, unit }, second));
  if (spreads.halfWidth !== undefined) return around(read(spreads.halfWidth));
  if (deviation !== undefined) {
    const standardError = read(deviation) / (deviation === spreads.stddev ? Math.sqrt(count) : 1);
    const estimate = { mean, standardError, degrees: count - 1, n: count };
    return around(studentInterval(row.where, estimate, scope.level).halfWidth);
  }
  if (spreads.low === undefined || spreads.high === undefined) return { mean, low: null, high: null, count };
  const low = read(spreads.low);
  const high = read(spreads.high);
  if (low <= mean && mean <= high) return { mean, low, high, count };
  const [from, to] = [spreads.low, spreads.high].map((source) => cellOf(row, source));
  throw new DataError(
    `${row.where}: column ${show(value.header)} must be between its bounds ${from} and ${to}, got ${cell}`,
  );
}
