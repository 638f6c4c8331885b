/** Reads measurements of a real system, so that tables and charts can show them beside a study's results. */
import { withUnitTexts } from "../../core/cell-units.ts";
import { Memo } from "../../core/collections/memo.ts";
import { checkNames, DataError, show, UsageError } from "../../core/errors.ts";
import { fileNotes, withFileNotes } from "../../core/spec/file-notes.ts";
import { readHeadedTable } from "../../input/tables/headed-table.ts";
import { readMetric, referenceText } from "../../measure/metrics/metrics.ts";
import { type PointShape, type PointValue, pointKey } from "../../measure/planning/points.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import {
  isMissing,
  lostUnitNotes,
  metricReader,
  parameterReader,
  type Table,
  tableOfFile,
  tableOfObjects,
  typedValue,
  type Value,
} from "./measurement-cells.ts";
import {
  type MeasuredScope,
  type MeasurementColumns,
  readMeasurementColumns,
  type Source,
} from "./measurement-columns.ts";
import { groupOfRow, metricOfGroup } from "./measurement-groups.ts";
import { meaningOf, resemblesThroughput, synonymOf } from "./measurement-names.ts";
import { checkOptions, type MeasurementOptions, remedy, skipping } from "./measurement-options.ts";
import { checkNumbering, filteredRows, HiddenSettings, pointText, type Row } from "./measurement-rows.ts";
import { rangeCheck, setupCheck } from "./measurement-setup.ts";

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
  /** True if costs were fitted to this value, so that it has no error. */
  readonly fitted?: true;
}

export type { MeasurementOptions } from "./measurement-options.ts";

/**
 * The path of a table, its rows as objects, or the measurements of another result. In an object, a number is
 * in SI units unless its key has a unit.
 */
export type MeasurementSource = string | readonly PointShape[] | readonly Measurement[];

/** Returns the values of the parameters that have no column: those in `at`, and those with a single value. */
function fixedValues(
  scope: MeasuredScope,
  { where, cells: headers }: Row,
  inColumns: readonly string[],
  at: PointShape,
): PointShape {
  const names = [...scope.swept.keys()].filter((name) => !inColumns.includes(name));
  checkNames("withMeasurements: at", "parameter without a column", Object.keys(at), names);
  const table = tableOfObjects([at]);
  return Object.fromEntries(
    names.map((name) => {
      const index = table.header.cells.indexOf(name);
      const row = { where: "withMeasurements: at", cells: Object.values(withUnitTexts(at)) };
      if (index >= 0)
        return [name, parameterReader(scope, table, name, { index, header: name, unit: undefined })(row)];
      const swept = scope.swept.get(name) ?? [];
      if (swept.length === 1) return [name, swept[0]];
      const rates = name === "load" ? headers[synonymOf(scope, "rate", headers.map(String))] : undefined;
      if (rates !== undefined)
        throw new DataError(
          `${where}: column ${show(rates)} has rates, but the study sweeps load, a fraction of the capacity; sweep rate instead`,
        );
      const throughput = headers
        .map(String)
        .find((one) => resemblesThroughput(one) && !meaningOf(scope, one));
      const renaming =
        name === "rate" && throughput ? ([throughput, "throughput"] as const) : (["HEADER", name] as const);
      throw new DataError(
        `${where}: the swept parameter ${name} needs a column; name one with ${remedy("rename", renaming)}, or, if all rows have one value, state it as with ${remedy("at", [name, typedValue(swept[0], scope.unitOf(name))])}`,
      );
    }),
  );
}

/** Returns the column of throughputs if it must stand for the swept rate, as in a latency-throughput curve. */
function throughputAsRate(
  scope: MeasuredScope,
  { parameters, metrics }: MeasurementColumns,
  at: PointShape,
): Source | undefined {
  const needsRate =
    (scope.swept.get("rate")?.length ?? 0) > 1 && !parameters.has("rate") && !Object.hasOwn(at, "rate");
  return needsRate && metrics.length > 1
    ? metrics.find(({ metric }) => metric === "throughput")?.value
    : undefined;
}

/** Returns a reader of each row's point and its key. Rows with the same cells share the result. */
function pointReader(
  scope: MeasuredScope,
  table: Table,
  parameters: ReadonlyMap<string, Source>,
  at: PointShape,
): (row: Row) => readonly [key: string, point: PointShape] {
  const fixed = fixedValues(scope, table.header, [...parameters.keys()], at);
  const readers = [...scope.swept.keys()].map((name): [string, (row: Row) => PointValue] => {
    const source = parameters.get(name);
    if (source === undefined) return [name, () => fixed[name]];
    const read = parameterReader(scope, table, name, source);
    const inRange = rangeCheck(scope, name, source);
    return [name, (row) => inRange(row, read(row))];
  });
  const sources = [...parameters.values()];
  const known = new Memo<readonly [string, PointShape]>(10_000);
  return (row) =>
    known.get(JSON.stringify(sources.map(({ index }) => row.cells[index])), () => {
      const point = Object.fromEntries(readers.map(([name, read]) => [name, read(row)]));
      return [pointKey(point), point];
    });
}

/** The rows of one metric at one point. Only their means are kept, so that a long table needs little memory. */
interface Repeats {
  readonly metric: string;
  readonly first: Value;
  readonly means: number[];
}

const statesError = ({ low, count }: Value): boolean => low !== null || count > 1;

/** Counts omissions by column, and formats them as in `2 in "p99", 1 in "mean"`. */
class Omissions extends Map<string, number> {
  add({ header }: Source): void {
    this.set(header, (this.get(header) ?? 0) + 1);
  }

  notes(what: string): string[] {
    const counts = [...this].map(([header, count]) => `${count} in ${show(header)}`);
    return counts.length === 0 ? [] : [`${what} left out: ${counts.join(", ")}`];
  }
}

/** Most points of a latency-throughput curve. A longer table is a time series or a log of requests. */
const MAX_CURVE_POINTS = 2000;

/** Averages the rows of each metric at a point. Metrics without a value leave holes, which `flatMap` skips. */
const meansOf = (
  point: PointShape,
  repeats: readonly Repeats[],
  label: string,
  level: number,
): Measurement[] =>
  repeats.flatMap(({ metric, first, means }): Measurement => {
    if (means.length === 1) return { point, metric, ...first, label };
    const { mean, low, high, n } = replicationInterval(means, level);
    return { point, metric, mean, low, high, count: n, label };
  });

/** Groups the rows by point, and returns the measurements with notes on what was left out. */
function averaged(
  scope: MeasuredScope,
  table: Table,
  columns: MeasurementColumns,
  { label = "measured", at = {}, columns: renamed = {} }: MeasurementOptions,
): { readonly measurements: Measurement[]; readonly notes: readonly string[] } {
  const { metrics } = columns;
  const curve = throughputAsRate(scope, columns, at);
  const parameters = new Map([...columns.parameters, ...(curve ? [["rate", curve] as const] : [])]);
  const pointOf = pointReader(scope, table, parameters, at);
  const readers = metrics.map((metric) => metricReader(scope, table, metric));
  const groups = new Map<string, { readonly point: PointShape; readonly repeats: Repeats[] }>();
  const emptyCells = new Omissions();
  const emptyRows = new Omissions();
  const partial = new Omissions();
  const hidden = new HiddenSettings(columns.leftOut, curve !== undefined);
  const checkSetup = setupCheck(scope, table, { ...columns, parameters });
  const keys = [...parameters.values()];
  for (const row of table.rows()) {
    const empty = keys.find((key) =>
      key === curve ? isMissing(row, key) : (row.cells[key.index] ?? "") === "",
    );
    if (empty !== undefined) {
      emptyRows.add(empty);
      continue;
    }
    const [swept, point] = pointOf(row);
    checkSetup(row, swept);
    const ofRow = groupOfRow(scope, columns.groups, row);
    const key = [swept, ...Object.values(ofRow)].join(" ");
    const { repeats } = groups.get(key) ?? { repeats: [] as Repeats[] };
    groups.set(key, { point, repeats });
    if (metrics.some(({ value }) => !isMissing(row, value)))
      hidden.see(curve ? pointKey({ ...point, ...ofRow, rate: 0 }) : key, row);
    if (curve && groups.size > MAX_CURVE_POINTS)
      throw new DataError(
        `${row.where}: a curve must have <= ${MAX_CURVE_POINTS} points, got more; if all rows have one rate, state it as with ${remedy("at", ["rate", point.rate])}`,
      );
    for (const [i, { metric: name, group, value: source, spreads }] of metrics.entries()) {
      const metric = metricOfGroup(row.where, scope, name, { ...ofRow, ...group });
      if (metric === undefined || isMissing(row, source)) {
        (metric === undefined ? partial : emptyCells).add(source);
        continue;
      }
      const value = readers[i](row);
      repeats[i] ??= { metric, first: value, means: [] };
      if (repeats[i].means.push(value.mean) === 1 || ![repeats[i].first, value].some(statesError)) continue;
      // A setting that tells the rows apart is the more likely cause.
      hidden.notes(skippedIn(renamed));
      const headers = Object.values(spreads).map(({ header }) => header);
      const advice = headers.length === 0 ? "" : `; average the rows with ${skipping(...headers)}`;
      throw new DataError(
        `${row.where}: a point with a stated error or count must have one row, got a second row for ${pointText(key)}${advice}`,
      );
    }
  }
  const measurements = [...groups.values()].flatMap((one) =>
    meansOf(one.point, one.repeats, label, scope.level),
  );
  const notes = [
    ...(curve ? ["the rate of each row is taken to be its throughput"] : []),
    ...emptyRows.notes("rows without a parameter's value"),
    ...emptyCells.notes("cells without a number"),
    ...partial.notes("a group's values other than latencies"),
    ...hidden.notes(skippedIn(renamed)),
  ];
  return { measurements, notes };
}

const skippedIn = (renamed: NonNullable<MeasurementOptions["columns"]>): string[] =>
  Object.keys(renamed).filter((header) => renamed[header] === null);

/** Reads a file's table. Throws a `DataError` if neither the file nor the options name its columns. */
function tableAt(path: string, scope: MeasuredScope, { columns = {}, at = {} }: MeasurementOptions): Table {
  const parameters = [...scope.swept.keys()];
  const table = readHeadedTable(path, (cells) =>
    parameters.some((name) => cells.includes(name) || synonymOf(scope, name, cells) >= 0),
  );
  const { line, cells } = table.header;
  if (!table.isNumbered || cells.some((number) => columns[number])) return tableOfFile(table);
  const needed = parameters.filter((name) => !Object.hasOwn(at, name)).slice(0, cells.length - 1);
  const example = [...needed, referenceText(scope.main[0])].map((name, i) => [cells[i], name] as const);
  throw new DataError(
    `${path}:${line}: table has no header; add one, or name its columns by number (1 to ${cells.length}), as with ${remedy("rename", ...example)}`,
  );
}

/** Reads a table's measurements. The list carries notes on what was left out. */
function measurementsIn(scope: MeasuredScope, whole: Table, options: MeasurementOptions): Measurement[] {
  const { columns: renamed = {}, select = [], where = {}, unit } = options;
  const { header } = whole;
  const headers = header.cells.map(String);
  const named = { columns: Object.keys(renamed), select, where: Object.keys(where) };
  for (const [option, names] of Object.entries(named))
    checkNames(`${header.where}: ${option}`, "column", names, headers);
  const columns = readMeasurementColumns(header.where, scope, headers, options);
  const filtered = filteredRows(header, whole.rows, where);
  const table = { ...whole, rows: filtered.rows, timeUnit: unit };
  for (const source of columns.numbering) checkNumbering(table.rows(), source);
  const read = [...columns.parameters.values(), ...columns.metrics.map(({ value }) => value)];
  const changed = read.flatMap((source) => lostUnitNotes(table, source));
  const { measurements, notes } = averaged(scope, table, columns, options);
  if (measurements.length === 0)
    throw new DataError(
      `${header.where}: table must have at least 1 measurement, got none (${notes.join("; ")})`,
    );
  const leftOut = columns.leftOut
    .filter((one) => !Object.hasOwn(where, one.header))
    .map((one) => show(one.header));
  const all = [
    ...columns.notes,
    ...changed,
    ...(leftOut.length === 0 ? [] : [`columns left out: ${leftOut.join(", ")}`]),
    ...filtered.notes,
    ...whole.notes,
    ...whole.numerals.flatMap(({ assumption }) => assumption ?? []),
    ...notes,
  ];
  return withFileNotes(
    measurements,
    all.map((note) => `${whole.name}: ${note}`),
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
  const metric = referenceText(readMetric(where, given.metric));
  return { point, metric, mean, low, high, count, label, ...(given.fitted === true && { fitted: true }) };
}

/**
 * Returns the earlier measurements followed by those in a file or a list. `fileNotes` of the result lists what was
 * left out.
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
  checkOptions(options);
  const { label } = options;
  const isList =
    Array.isArray(source) &&
    source.length > 0 &&
    source.every((row) => typeof row === "object" && row !== null);
  if (typeof source !== "string" && !isList)
    throw new UsageError(`withMeasurements needs the path of a table or a list of rows, got ${show(source)}`);
  const added =
    typeof source === "string"
      ? measurementsIn(scope, tableAt(source, scope, options), options)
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
  return withFileNotes(all, [...new Set([...fileNotes(earlier), ...fileNotes(added)])]);
}
