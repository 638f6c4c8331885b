/** Reads measurements of a real system, so that tables and charts can show them beside a study's results. */
import { DataError, refuseUnknown, show, UsageError } from "../../core/errors.ts";
import { type Dimension, formatQuantity, parseQuantity, SI_UNIT } from "../../core/units.ts";
import { Numerals } from "../../input/tables/numerals.ts";
import { type HeadedTable, readHeadedTable } from "../../input/tables/text-table.ts";
import { replicationInterval, studentInterval } from "../../statistics/interval.ts";
import { metricInfo, readMetric, referenceText } from "../metrics/metrics.ts";
import { type PointShape, type PointValue, pointKey } from "../planning/points.ts";
import {
  type MeasuredScope,
  type MetricColumns,
  readMeasurementColumns,
  type Source,
  unitSpelled,
} from "./measurement-columns.ts";
import { checkNumbering, type Row } from "./measurement-rows.ts";

/** One metric of a real system at one point, in SI units. */
export interface Measurement {
  /** A value for every swept parameter. The values need not be among the swept ones. */
  readonly point: PointShape;
  /** Name of the metric, such as `clientLatency` or `clientLatency.p99`. */
  readonly metric: string;
  readonly mean: number;
  /** Bounds of the confidence interval. Null for a single value without a stated error. */
  readonly low: number | null;
  readonly high: number | null;
  /** Number of runs behind the mean. It is 1 for a single row that does not state the number. */
  readonly count: number;
  /** Name of the experiment in tables and legends. */
  readonly label: string;
}

/** Options of `StudyResult.withMeasurements`. */
export interface MeasurementOptions {
  /** Name of the experiment in tables and legends. Defaults to `measured`. */
  readonly label?: string;
  /** Replacement headers, such as `{ load: "rate", lat: "clientLatency.p99 (ms)" }`. Null skips a column. */
  readonly columns?: Readonly<Record<string, string | null>>;
  /** Values of swept parameters that have no column, such as `{ protocol: "Hermes" }`. */
  readonly at?: PointShape;
}

/**
 * The path of a table, its rows as objects, or the measurements of another result. In an object, a number is
 * in SI units unless its key has a unit.
 */
export type MeasurementSource = string | readonly PointShape[] | readonly Measurement[];

interface Table {
  readonly header: Row;
  readonly rows: readonly Row[];
  readonly numerals: Numerals;
  readonly timeUnit?: string | undefined;
}

/** Matches a number with an optional unit. The number may use any locale's separators. */
const QUANTITY =
  /^([+−-]?(?:\d[\d.,' ’]*?|[.,]\d+)(?:[eE][+-]?\d+)?)\s*((?<=\s)1\/\p{L}+|[\p{L}%/][\p{L}/ ]*)?$/u;
const PLUS_MINUS = /\s*(?:±|\+\/?-)\s*/;

function tableOfFile({ path, separator, header, rows, timeUnit }: HeadedTable): Table {
  const numerals = new Numerals({ path, separator });
  for (const { line, cells } of rows)
    for (const [i, cell] of cells.entries())
      for (const part of cell.split(PLUS_MINUS))
        numerals.see(QUANTITY.exec(part)?.[1] ?? "", line, header.cells[i]);
  const [first, ...rest] = [header, ...rows].map(({ line, cells }) => ({ where: `${path}:${line}`, cells }));
  return { header: first, rows: rest, numerals, timeUnit };
}

function tableOfObjects(objects: readonly PointShape[]): Table {
  const names = [...new Set(objects.flatMap(Object.keys))];
  return {
    header: { where: "withMeasurements", cells: names },
    rows: objects.map((row, i) => ({
      where: `withMeasurements: row ${i + 1}`,
      cells: names.map((name) => row[name]),
    })),
    numerals: new Numerals({ path: "withMeasurements", separator: "json" }),
  };
}

function cellOf(row: Row, { index, header }: Source): PointValue {
  const cell = row.cells[index] ?? "";
  if (cell === "")
    throw new DataError(`${row.where}: column ${show(header)} must have a value, got an empty cell`);
  return cell;
}

/** Converts a cell to SI units. A unit in the cell takes precedence over the column's unit. */
function quantityOf(
  table: Table,
  row: Row,
  source: Source,
  dimension: Dimension,
  cell = cellOf(row, source),
): number {
  const where = `${row.where}: column ${show(source.header)}`;
  const [, numeral = "", written] = QUANTITY.exec(String(cell)) ?? [];
  const number = typeof cell === "number" ? cell : table.numerals.read(numeral);
  if (number === undefined || !Number.isFinite(number))
    throw new DataError(`${where} must be a number, got ${show(cell)}`);
  const unit = written ?? source.unit ?? (dimension === "time" ? table.timeUnit : undefined);
  if (unit === undefined) {
    if (typeof cell === "number" || dimension === "one" || dimension === "rate") return number;
    const example = `${source.header} (${dimension === "time" ? "ms" : SI_UNIT[dimension]})`;
    throw new DataError(
      `${where} needs a unit in its cells or its header, such as ${show(example)}, got ${show(cell)}`,
    );
  }
  try {
    // Rounding removes the error of the conversion, so that 3.1 ms becomes 0.0031.
    return Number(parseQuantity(where, `${number} ${unitSpelled(unit)}`, dimension).toPrecision(15));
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

function booleanOf(row: Row, source: Source): boolean {
  const cell = cellOf(row, source);
  if (/^(?:true|yes|on|1)$/i.test(String(cell))) return true;
  if (/^(?:false|no|off|0)$/i.test(String(cell))) return false;
  throw new DataError(`${row.where}: column ${show(source.header)} must be true or false, got ${show(cell)}`);
}

/** Returns a reader of one parameter's values. A value that equals a swept one takes its exact form. */
function parameterReader(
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
  // A size without a unit is in bytes if it equals a swept value, which also covers counts such as batchSize.
  const isPlain =
    dimension !== "time" &&
    dimension !== "one" &&
    table.rows.some(({ cells }) => sizes.includes(Number(cells[given.index])));
  const source = { ...given, unit: given.unit ?? (isPlain ? SI_UNIT[dimension] : undefined) };
  const isAllText = texts.length === swept.length;
  return (row) => {
    const cell = cellOf(row, source);
    const text = String(cell).toLowerCase();
    const named =
      texts.find((value) => value === cell) ?? texts.find((value) => String(value).toLowerCase() === text);
    if (named !== undefined) return named;
    const isName = sizes.every(Number.isNaN) || (sizes.some(Number.isNaN) && !QUANTITY.test(String(cell)));
    if (isAllText && isName) return cell;
    const number = quantityOf(table, row, source, dimension);
    const found = swept.find((_, i) => isClose(sizes[i], number));
    return found ?? (isAllText ? quantityText(number, dimension) : number);
  };
}

type Value = Pick<Measurement, "mean" | "low" | "high" | "count">;

/** Reads one row's value of a metric, with the interval that the row states. */
function valueIn(
  scope: MeasuredScope,
  table: Table,
  row: Row,
  { metric, value, spreads }: MetricColumns,
): Value {
  const { measure } = readMetric(row.where, metric);
  const { dimension } = metricInfo(measure, scope.protocols);
  const cell = cellOf(row, value);
  const [first, second, ...more] = typeof cell === "string" ? cell.split(PLUS_MINUS) : [cell];
  const unitOf = (part: PointValue | undefined): string | undefined => QUANTITY.exec(String(part))?.[2];
  const unit = unitOf(first) ?? unitOf(second) ?? value.unit;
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
  const deviation = spreads.stddev ?? spreads.stderr;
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
  const [low, high] = [read(spreads.low), read(spreads.high)];
  if (low <= mean && mean <= high) return { mean, low, high, count };
  const [from, to] = [spreads.low, spreads.high].map((source) => cellOf(row, source));
  throw new DataError(
    `${row.where}: column ${show(value.header)} must be between its bounds ${from} and ${to}, got ${cell}`,
  );
}

/** Returns the values of the parameters that have no column: those in `at`, and those with a single value. */
function fixedValues(
  scope: MeasuredScope,
  where: string,
  inColumns: readonly string[],
  at: PointShape,
): PointShape {
  const names = [...scope.swept.keys()].filter((name) => !inColumns.includes(name));
  refuseUnknown("withMeasurements: at", "parameter without a column", Object.keys(at), names);
  const table = tableOfObjects([at]);
  return Object.fromEntries(
    names.map((name) => {
      const index = table.header.cells.indexOf(name);
      const row = { ...table.rows[0], where: "withMeasurements: at" };
      if (index >= 0)
        return [name, parameterReader(scope, table, name, { index, header: name, unit: undefined })(row)];
      const swept = scope.swept.get(name) ?? [];
      if (swept.length === 1) return [name, swept[0]];
      throw new DataError(
        `${where}: the swept parameter ${name} needs a column, or a value such as { at: { ${name}: ${show(swept[0])} } }`,
      );
    }),
  );
}

function measurementsIn(scope: MeasuredScope, table: Table, options: MeasurementOptions): Measurement[] {
  const { label = "measured", columns = {}, at = {} } = options;
  const headers = table.header.cells.map(String);
  refuseUnknown(`${table.header.where}: columns`, "column", Object.keys(columns), headers);
  const { parameters, metrics, numbering } = readMeasurementColumns(
    table.header.where,
    scope,
    headers,
    columns,
  );
  for (const source of numbering) checkNumbering(table.rows, source);
  const fixed = fixedValues(scope, table.header.where, [...parameters.keys()], at);
  const readers = [...scope.swept.keys()].map((name) => {
    const source = parameters.get(name);
    return [
      name,
      source === undefined ? () => fixed[name] : parameterReader(scope, table, name, source),
    ] as const;
  });
  const groups = new Map<string, { readonly point: PointShape; readonly values: Value[][] }>();
  for (const row of table.rows) {
    const point = Object.fromEntries(readers.map(([name, read]) => [name, read(row)]));
    const group = groups.get(pointKey(point)) ?? { point, values: [] };
    groups.set(pointKey(point), group);
    const values = metrics.map((metric) => valueIn(scope, table, row, metric));
    group.values.push(values);
    if (
      group.values.length > 1 &&
      [...group.values[0], ...values].some(({ low, count }) => low !== null || count > 1)
    )
      throw new DataError(
        `${row.where}: a point with a stated error or count must have one row, got a second row for ${pointKey(point)}`,
      );
  }
  return [...groups.values()].flatMap(({ point, values }) =>
    metrics.map(({ metric }, i) => {
      if (values.length === 1) return { point, metric, ...values[0][i], label };
      const { mean, low, high, n } = replicationInterval(
        values.map((row) => row[i].mean),
        scope.level,
      );
      return { point, metric, mean, low, high, count: n, label };
    }),
  );
}

/** Validates measurements that are already in their final form, such as those of a stored result. */
export function checkedMeasurement(
  where: string,
  parameters: readonly string[],
  given: Measurement,
): Measurement {
  const { point, mean, low = null, high = null, count = 1, label = "measured" } = given ?? {};
  const isInterval = low === null ? high === null : high !== null && low <= mean && mean <= high;
  const names = Object.keys(point ?? {});
  const hasParameters =
    names.length === parameters.length && names.every((name) => parameters.includes(name));
  if (!Number.isFinite(mean) || !isInterval || !hasParameters || typeof label !== "string")
    throw new DataError(
      `${where} must have a point with { ${parameters.join(", ")} }, a metric, and low <= mean <= high, got ${show(given)}`,
    );
  return { point, metric: referenceText(readMetric(where, given.metric)), mean, low, high, count, label };
}

/**
 * Returns the earlier measurements followed by those in a file or a list.
 *
 * @throws DataError with the file and line, for a column or cell that cannot be read without guessing
 * @throws UsageError for an invalid option, or if a label already has a measurement of that metric and point
 */
export function addMeasurements(
  scope: MeasuredScope,
  earlier: readonly Measurement[],
  source: MeasurementSource,
  options: MeasurementOptions,
): Measurement[] {
  refuseUnknown("withMeasurements", "option", Object.keys(options), ["label", "columns", "at"]);
  const { label, columns = {} } = options;
  if (label !== undefined && (typeof label !== "string" || label.trim() === ""))
    throw new UsageError(`withMeasurements: label must be a nonempty string, got ${show(label)}`);
  if (Object.values(columns).some((name) => name !== null && typeof name !== "string"))
    throw new UsageError(
      `withMeasurements: columns must map each header to a name or null, got ${show(columns)}`,
    );
  const isList =
    Array.isArray(source) &&
    source.length > 0 &&
    source.every((row) => typeof row === "object" && row !== null);
  if (typeof source !== "string" && !isList)
    throw new UsageError(`withMeasurements needs the path of a table or a list of rows, got ${show(source)}`);
  const added =
    typeof source === "string"
      ? measurementsIn(scope, tableOfFile(readHeadedTable(source)), options)
      : "point" in source[0]
        ? (source as readonly Measurement[]).map((one, i) =>
            checkedMeasurement(`withMeasurements: row ${i + 1}`, [...scope.swept.keys()], {
              ...one,
              label: label ?? one.label,
            }),
          )
        : measurementsIn(scope, tableOfObjects(source as readonly PointShape[]), options);
  const all = [...earlier, ...added];
  const seen = new Set<string>();
  for (const one of all) {
    const name = `${one.metric} at ${pointKey(one.point)} with the label ${show(one.label)}`;
    if (seen.has(name))
      throw new UsageError(`withMeasurements: got ${name} twice; give each experiment its own label`);
    seen.add(name);
  }
  return all;
}
