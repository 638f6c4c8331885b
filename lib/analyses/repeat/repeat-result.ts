/** The result of `repeat`, with the records, tables, and charts that a study's result has. */
import type { Chart } from "../../charts/chart.ts";
import { inspect, RICH_DISPLAY } from "../../charts/display-symbols.ts";
import { checkNames, UsageError } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import { pointText } from "../../measure/planning/point-function.ts";
import { type PointSelector, readSelector } from "../../measure/planning/point-selector.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { unitByName } from "../../measure/planning/units-by-name.ts";
import { countRange } from "../../views/plots/figure-notes.ts";
import { parameterTitle } from "../../views/plots/figure-text.ts";
import { metricTable, type PlotRow, plainSource } from "../../views/plots/source.ts";
import type { SweepPlotOptions } from "../../views/plots/sweep-options.ts";
import { sweepPlot } from "../../views/plots/sweep-plot.ts";
import { parameterColumns } from "../../views/tables/estimate-tables.ts";
import { format } from "../../views/tables/format.ts";
import { MISSING } from "../../views/tables/table-text.ts";
import {
  boundsOf,
  type ColumnUnit,
  columnUnit,
  digits,
  headed,
  intervalText,
  PERCENT,
  plusMinus,
  type TableColumn,
  TextTable,
} from "../../views/tables/text-table.ts";
import type { RepeatOptions } from "./repeat.ts";
import { DEFAULT_TOLERANCE, dimensionOf, type RepeatRecord, type RepeatUnit } from "./repeat-record.ts";

/** A point, with a record for each metric. */
export type RepeatRow<P, Metric extends string> = P & Readonly<Record<Metric, RepeatRecord>>;

/** Selects some points and metrics. Both default to all. */
export interface RepeatSelection<P, Metric> {
  readonly where?: PointSelector<P>;
  readonly metrics?: Metric | readonly Metric[];
}

interface Facts<P> extends RepeatOptions<P> {
  readonly points: readonly (P & PointShape)[];
  readonly metrics: Readonly<Record<string, RepeatUnit>>;
  readonly level: number;
}

interface Line<P, Metric extends string> {
  readonly point: P & PointShape;
  readonly row: RepeatRow<P, Metric>;
}

const WHERE = "repeat";
const UNSEEN =
  ' The bound of a fraction that is always 0 depends only on the number of runs; return a "count" for a tighter one.';
const ALL_ZERO =
  ' A metric that is 0 in every run has no interval; give it the unit "count" or "fraction" to get an upper bound.';

/** The estimates of `repeat`. It displays as a table. */
export class RepeatResult<P, Metric extends string> {
  /** One row per point. The first parameter varies slowest. */
  readonly rows: readonly RepeatRow<P, Metric>[];
  readonly #facts: Facts<P>;

  constructor(rows: readonly RepeatRow<P, Metric>[], facts: Facts<P>) {
    this.rows = rows;
    this.#facts = facts;
  }

  /** Returns the only row that has these values. */
  at(point: Partial<P> = {}): RepeatRow<P, Metric> {
    const { lines } = this.#select({ where: point as PointShape });
    if (lines.length === 1) return lines[0].row;
    throw new UsageError(
      `${WHERE}: at must select 1 point, got ${lines.length}${pointText(point as PointShape)}`,
    );
  }

  /** Returns one flat record per point and metric. A parameter that is named like a field gets the prefix `setting.`. */
  records(selection: RepeatSelection<P, Metric> = {}): (P & RepeatRecord)[] {
    const { lines, metrics } = this.#select(selection);
    return lines.flatMap(({ point, row }) =>
      metrics.map((metric) => {
        const settings = Object.entries(point).map(([key, value]) => [
          key in row[metric] ? `setting.${key}` : key,
          value,
        ]);
        return Object.defineProperties(
          Object.fromEntries(settings),
          Object.getOwnPropertyDescriptors(row[metric]),
        );
      }),
    );
  }

  /** Whether every selected prediction has the verdict `agrees`. */
  agrees(selection: RepeatSelection<P, Metric> = {}): boolean {
    return this.#verdicts(selection).every((verdict) => verdict === "agrees");
  }

  /** Whether any selected prediction has the verdict `differs`. */
  differs(selection: RepeatSelection<P, Metric> = {}): boolean {
    return this.#verdicts(selection).includes("differs");
  }

  /** Returns a table of the estimates, each followed by its prediction and verdict. */
  table(selection: RepeatSelection<P, Metric> = {}): TextTable {
    return this.#table(selection, false);
  }

  #table(selection: RepeatSelection<P, Metric>, isForPrint: boolean): TextTable {
    const { lines, metrics } = this.#select(selection);
    const { model = {}, tolerance = {} } = this.#facts;
    const columns = [
      ...parameterColumns({ study: { unitOf: (name) => this.#unitOf(name) } }, lines).map((column) => ({
        ...column,
        heading: parameterTitle(column.heading),
        isKey: true,
      })),
      ...metrics.flatMap((metric) =>
        this.#columns(
          metric,
          lines.map(({ row }) => row[metric]),
          isForPrint,
        ),
      ),
    ];
    const tolerances = metrics
      .filter((metric) => metric in model)
      .map((metric) => {
        const fraction = typeof tolerance === "object" ? (tolerance[metric] ?? DEFAULT_TOLERANCE) : tolerance;
        return ` The tolerance for “${parameterTitle(metric)}” is ${format.percent(fraction)}.`;
      });
    const cells = lines.map((_, i) => columns.map((column) => column.cells[i]));
    const records = this.records(selection);
    const isUnseen = ({ metric, estimate }: RepeatRecord): boolean =>
      estimate === 0 && this.#facts.units?.[metric] === "fraction";
    const zeros =
      (records.some(({ low }) => Number.isNaN(low)) ? ALL_ZERO : "") + (records.some(isUnseen) ? UNSEEN : "");
    const footnote = `Estimates have ${this.#method(lines.map(({ row }) => row))}.${tolerances.join("")}${zeros}`;
    const forPrint = (): TextTable => this.#table(selection, true);
    return new TextTable(columns, cells, records, [footnote], { footnote, ...(!isForPrint && { forPrint }) });
  }

  /** Charts metrics over a parameter, with their models. Defaults to the first metric. */
  plot(options: SweepPlotOptions = {}): Chart {
    const { points, metrics, level, model = {} } = this.#facts;
    const names = Object.keys(metrics);
    const rows = points.map(
      (point, i): PlotRow => ({
        point,
        estimate: (metric) => {
          const { estimate: mean, low, high } = this.rows[i][metric as Metric];
          return Number.isNaN(low) ? { mean, low: mean, high: mean } : { mean, low, high };
        },
        predict: (metric, changes) =>
          metric in model ? predicted(model[metric], { ...point, ...changes }) : undefined,
      }),
    );
    const titles = metricTable(names, (name) => [parameterTitle(name), dimensionOf(metrics[name])]);
    const source = plainSource(rows, titles, {
      level,
      unitOf: (name) => this.#unitOf(name),
      notes: () => [{ code: "intervals", text: this.#method(this.rows) }],
    });
    const areFractions = [options.y ?? names[0]].flat().every((name) => metrics[name] === "fraction");
    const isPercent = areFractions && !options.transform && !options.baseline;
    return sweepPlot(`${WHERE}: plot`, source, { ...(isPercent && { yUnit: "%" }), ...options });
  }

  toString(): string {
    return this.table().toString();
  }

  [inspect.custom](): string {
    return this.toString();
  }

  [RICH_DISPLAY](): Readonly<Record<string, unknown>> {
    return this.table()[RICH_DISPLAY]();
  }

  #unitOf(parameter: string): Dimension {
    return dimensionOf(this.#facts.units?.[parameter] ?? unitByName(parameter));
  }

  #select(selection: RepeatSelection<P, Metric>): { lines: Line<P, Metric>[]; metrics: Metric[] } {
    checkNames(WHERE, "option", Object.keys(selection), ["where", "metrics"]);
    const all = Object.keys(this.#facts.metrics);
    const metrics = [selection.metrics ?? all].flat() as Metric[];
    checkNames(WHERE, "metric", metrics, all);
    const keeps = readSelector(WHERE, selection.where ?? {}, (name) => this.#unitOf(name));
    const lines = this.#facts.points.flatMap((point, i) =>
      keeps(point) ? [{ point, row: this.rows[i] }] : [],
    );
    if (lines.length * metrics.length > 0) return { lines, metrics };
    throw new UsageError(`${WHERE}: no point and metric match ${JSON.stringify(selection)}`);
  }

  #verdicts(selection: RepeatSelection<P, Metric>): string[] {
    const verdicts = this.records(selection).flatMap(({ verdict }) => verdict ?? []);
    if (verdicts.length > 0) return verdicts;
    throw new UsageError(`${WHERE}: no selected point has a prediction; add one with the option model`);
  }

  #method(rows: readonly RepeatRow<P, Metric>[]): string {
    const { metrics, level } = this.#facts;
    const runs = rows.map((row) => row[Object.keys(metrics)[0] as Metric].values.length);
    return `${format.percent(level, 4)} confidence intervals over ${countRange(runs)} runs`;
  }

  #columns(
    metric: string,
    records: readonly RepeatRecord[],
    isForPrint: boolean,
  ): (TableColumn & { readonly cells: string[] })[] {
    const { metrics } = this.#facts;
    const isFraction = metrics[metric] === "fraction";
    const sizes = records.map(({ estimate }) => estimate);
    const unit = isFraction ? PERCENT : columnUnit(dimensionOf(metrics[metric]), sizes);
    const title = parameterTitle(metric);
    const cells = isForPrint
      ? printCells(records, unit)
      : records.map((one) => screenCell(one, unit, isFraction));
    const estimates = { heading: headed(title, unit), cells };
    if (records.every(({ verdict }) => verdict === null)) return [estimates];
    return [
      estimates,
      {
        heading: "model",
        fullHeading: headed(`${title}, model`, unit),
        cells: records.map(({ verdict, prediction }) =>
          !verdict ? MISSING : prediction === Infinity ? "∞" : digits(prediction / unit.factor),
        ),
      },
      {
        heading: "verdict",
        fullHeading: `${title}, verdict`,
        align: "left",
        cells: records.map(({ verdict }) => verdict ?? MISSING),
      },
    ];
  }
}

const isSymmetric = ({ estimate, low, high }: RepeatRecord): boolean =>
  Math.abs(low + high - 2 * estimate) <= 1e-9 * Math.max(Math.abs(low), Math.abs(high));

function screenCell(record: RepeatRecord, unit: ColumnUnit, isFraction: boolean): string {
  const { estimate: mean, low, high } = record;
  if (!(low < high)) return `${digits(mean / unit.factor)} in every run`;
  return intervalText({ mean, low, high }, unit, isFraction);
}

/** Formats a column in one form, so that CSV gets a number in each of its parts. */
function printCells(records: readonly RepeatRecord[], unit: ColumnUnit): string[] {
  const hasBrackets = records.some((one) => one.low < one.high && !isSymmetric(one));
  return records.map(({ estimate: mean, low, high }) => {
    if (!(low < high)) return digits(mean / unit.factor);
    const [value, from, to] = boundsOf({ mean, low, high }, unit);
    return hasBrackets ? `${value} [${from}, ${to}]` : plusMinus({ mean, low, high }, unit);
  });
}

/** Evaluates a model for a chart. The model need not accept the values between the swept ones. */
function predicted<P>(model: (point: P) => number | null, point: P): number | "inapplicable" | undefined {
  try {
    const value = model(point);
    return value === null || value === Infinity ? "inapplicable" : value;
  } catch {
    return undefined;
  }
}
