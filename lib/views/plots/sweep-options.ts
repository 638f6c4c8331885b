/** The options of a chart of metrics over a parameter, and the choice of what the caller left open. */

import type { KneeInput, TargetInput } from "../../charts/figures/series-input.ts";
import { SERIES_COLOURS } from "../../charts/palette.ts";
import { checkNames, show, UsageError } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import { listed } from "../../core/words.ts";
import type { MetricName } from "../../measure/metrics/metrics.ts";
import { metricIn } from "../../measure/metrics/metrics.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import { parameterNames } from "../tables/estimate-tables.ts";
import type { Curve } from "./curves.ts";
import { atExample, type FigureWords, type FixedValues, valueLabel, WORD_KEYS } from "./figure-text.ts";
import {
  checkParameter,
  countValues,
  groupRows,
  isNumeric,
  type Located,
  type PlotMetric,
  type PlotRow,
  type PlotSource,
  selectRows,
  sortedBy,
  varyingIn,
} from "./source.ts";

/** A point whose parameters have no declared types. */
// biome-ignore lint/suspicious/noExplicitAny: no other type allows both `p.n * 2` and `p.name === "Zab"`
export type AnyPoint = Readonly<Record<string, any>>;

type WithUnit<Input, Key extends string> = Omit<Input, Key> & { readonly [K in Key]: number | string };

/** Options of a chart of metrics over a parameter. */
export interface SweepPlotOptions extends FigureWords {
  /**
   * The parameter for the x axis. Defaults to the numeric one with the most values. A non-numeric parameter
   * gives bars.
   */
  readonly x?: string;
  /** The metric, or several metrics of the same dimension. Defaults to the main metric. */
  readonly y?: MetricName | readonly MetricName[];
  /** The statistics to plot, such as `mean`, `p50`, and `p99`. */
  readonly quantiles?: readonly string[];
  /** The parameter that distinguishes the series. Defaults to those needed to tell points apart. */
  readonly series?: string;
  /** A parameter whose values get one panel each. With several, each combination gets one. */
  readonly panels?: string | readonly string[];
  /** Number of panels per row. */
  readonly columns?: number;
  /** Keeps only the points with these parameter values. */
  readonly at?: FixedValues;
  readonly xScale?: "linear" | "log";
  readonly yScale?: "linear" | "log";
  /** The limits of the x axis, in SI units or with units, such as `["100/s", "5000/s"]`. */
  readonly xRange?: readonly [number | string, number | string];
  /** The limits of the metric's axis, such as `["0.5 ms", "5 ms"]`. */
  readonly yRange?: readonly [number | string, number | string];
  /** Other names for parameters, their values, metrics, and models, such as `{ raft: "Baseline", rate: "load" }`. */
  readonly headings?: Readonly<Record<string, string>>;
  /** The values that come first among the series, categories, or panels, such as `["chain", "raft"]`. */
  readonly order?: readonly PointValue[];
  /** The unit of the metric's axis, such as `ms`. By default, it is chosen from the values. */
  readonly yUnit?: string;
  /**
   * Whether to draw bars, with one group for each value of `x`. With true, they are vertical if the names fit
   * below them, and if no option such as `xLabel` refers to an axis. With false, a non-numeric `x` gets dots.
   */
  readonly bars?: boolean | "vertical" | "horizontal";
  /** A percentile such as `p99`. A whisker from each value to it replaces the confidence interval. */
  readonly whisker?: string;
  /** Divides each value by that of the same point with these parameters, such as `{ system: "raft" }`. */
  readonly baseline?: PointShape;
  /** Whether the systems differ in their guarantees on purpose. The caption then states that as a plain fact, or the method if `note` is given. */
  readonly unequal?: boolean;
  /** Vertical lines, such as `[{ x: "800/s", label: "capacity" }]`. */
  readonly knees?: readonly WithUnit<KneeInput, "x">[];
  /** A horizontal line, such as `{ y: "2 ms", label: "SLO" }`. */
  readonly target?: WithUnit<TargetInput, "y">;
  /** Set to false to hide the compared models. */
  readonly models?: boolean;
  /**
   * Predicts the plotted value for every series, in place of the compared models. It is also called between
   * the swept values. Return null where there is no prediction.
   */
  readonly model?: (point: AnyPoint, metric: string) => number | null | undefined;
  /**
   * Further lines, such as bounds or fits, by legend label. Each is a `formula`, or a function that takes and returns
   * the columns' own units. One whose values differ between the series gets a line for each.
   */
  readonly curves?: Readonly<Record<string, Curve>>;
  /**
   * The x values at which to evaluate models and curves. Defaults to a fine grid over the swept range. For a
   * slow model, `"swept"` uses only the swept values.
   */
  readonly along?: readonly number[] | "swept";
  /**
   * Converts each estimate, its confidence interval, and each compared model's value, for example to a
   * speedup. The function must be monotonic. Name the result with `yLabel`.
   */
  readonly transform?: (value: number, point: AnyPoint) => number;
  /** Dimension of the plotted values, if `transform` changes it. */
  readonly yDimension?: Dimension;
  /**
   * Also plots points that have no steady state, with a warning that their values depend on the run length.
   */
  readonly transient?: boolean;
}

/** Options of `StudyResult.plot` that name the x axis and at most one metric. */
export interface PlotOptions
  extends Omit<
    SweepPlotOptions,
    "panels" | "columns" | "model" | "curves" | "along" | "transform" | "yDimension"
  > {
  readonly x: string;
  readonly y?: MetricName;
}

const KEYS = [
  "x",
  "y",
  "quantiles",
  "series",
  "panels",
  "columns",
  "at",
  "xScale",
  "yScale",
  "knees",
  "target",
  "models",
  "model",
  "curves",
  "along",
  "transform",
  "yDimension",
  "transient",
  "yUnit",
  "bars",
  "whisker",
  "baseline",
  "unequal",
  "xRange",
  "yRange",
  "headings",
  "order",
];

/** The rows, parameters, and metrics of a chart. */
export interface SweepChoice {
  readonly rows: readonly PlotRow[];
  readonly x: string;
  readonly series: readonly string[];
  readonly panels: readonly string[];
  readonly metrics: readonly PlotMetric[];
}

/** Rejects anything but an object of known options. `own` lists the options besides text and size. */
export function checkOptions(where: string, options: unknown, own: readonly string[]): void {
  if (options === null || typeof options !== "object")
    throw new UsageError(`${where}: options must be an object, got ${show(options)}`);
  checkNames(where, "option", Object.getOwnPropertyNames(options), [...own, ...WORD_KEYS]);
}

const AVERAGE = "; series: false averages them instead";

/** Validates the options, and fills in the x axis, the series, and the metrics. */
export function chooseSweep(where: string, source: PlotSource, options: SweepPlotOptions): SweepChoice {
  checkOptions(where, options, KEYS);
  const { model, transform, curves = {}, along } = options;
  for (const [name, given] of [...Object.entries({ model, transform }), ...Object.entries(curves)])
    if (given !== undefined && typeof given !== "function")
      throw new UsageError(`${where}: ${name} must be a function of the point, got ${show(given)}`);
  const isList = Array.isArray(along) && along.length > 0 && along.every(Number.isFinite);
  if (along !== undefined && along !== "swept" && !isList)
    throw new UsageError(`${where}: along must be a list of numbers or "swept", got ${show(along)}`);
  const rows = inOrder(where, source, selectRows(where, source, options.at), options.order);
  const named = (names: string | readonly string[] = []): string[] =>
    [names].flat().map((name) => checkParameter(where, rows, name));
  const panels = named(options.panels);
  const given = named(options.series);
  const used = [...panels, ...given];
  const [x = defaultX(rows, used) ?? defaultX(source.rows, used)] = named(options.x);
  if (x === undefined) throw new UsageError(`${where} needs a swept parameter for the x axis, got none`);
  const others = varyingIn(rows).filter((name) => name !== x && !panels.includes(name));
  const isDistinct = (series: readonly string[]): boolean =>
    groupRows(rows, [x, ...panels, ...series]).length === rows.length;
  // Two systems may be swept over different ranges of x. Their points are distinct, but must not share a line.
  const isGrouping = (name: string): boolean =>
    source.isOwn
      ? given.length === 0 && groupRows(rows, others).length <= SERIES_COLOURS.length
      : used.length === 0 &&
        others.length === 1 &&
        rows[0].study !== undefined &&
        countValues(rows, name) <= Math.min(rows.length - 1, SERIES_COLOURS.length);
  const first = [
    ...new Set([...others.filter((name) => name === source.series || isGrouping(name)), ...given]),
  ];
  const more = given.length > 0 ? [] : others.map((name) => [...first, name]);
  const fitsPalette = given.length === 0 && groupRows(rows, others).length <= SERIES_COLOURS.length;
  const series = [first, ...more, ...(fitsPalette ? [[...new Set([...first, ...others])]] : [])].find(
    isDistinct,
  );
  if (series === undefined) {
    const open = others.filter((name) => !first.includes(name));
    throw new UsageError(
      !isDistinct([...first, ...others])
        ? `${where}: several results have the same parameter values; give each result its own name`
        : `${where}: the chart cannot tell apart points that differ in ${listed(open)}; select values with "at"${isNumeric(rows, x) ? ', or use "panels"' : ""}; for example, ${atExample(rows[0].point, open)}${source.isOwn ? AVERAGE : ""}`,
    );
  }
  if (
    source.isOwn &&
    groupRows(rows, panels).some((panel) => groupRows(panel, series).length > SERIES_COLOURS.length)
  )
    throw new UsageError(
      `${where}: a chart can have ${SERIES_COLOURS.length} series, got ${groupRows(rows, series).length} for ${listed(series)}; select some with "at"${AVERAGE}`,
    );
  return { rows, x, series, panels, metrics: chooseMetrics(where, source, options) };
}

/** Sorts the rows so that the listed values come first. A value may be given by its label. */
function inOrder(
  where: string,
  source: PlotSource,
  rows: PlotRow[],
  order: SweepPlotOptions["order"] = [],
): PlotRow[] {
  if (!Array.isArray(order))
    throw new UsageError(`${where}: order must be a list of values, got ${show(order)}`);
  if (order.length === 0) return rows;
  const names = parameterNames(rows);
  const wanted = order.map(String);
  const spellings = ({ point }: PlotRow, name: string): string[] => [
    `${point[name]}`,
    valueLabel(source, name, point[name]),
  ];
  const known = source.rows.flatMap((row) => names.flatMap((name) => spellings(row, name)));
  checkNames(`${where}: order`, "value", wanted, [...new Set(known)]);
  const rankIn =
    (name: string) =>
    (row: PlotRow): number => {
      const rank = wanted.findIndex((value) => spellings(row, name).includes(value));
      return rank < 0 ? wanted.length : rank;
    };
  return sortedBy(rows, names.map(rankIn));
}

/** Chooses the x axis: the load or the time, or else the parameter with the most values, preferably a numeric one. */
export function defaultX(rows: readonly Located[], used: readonly string[] = []): string | undefined {
  const free = varyingIn(rows)
    .filter((name) => !used.includes(name))
    .sort((a, b) => countValues(rows, b) - countValues(rows, a));
  const numeric = free.filter((name) => isNumeric(rows, name));
  return ["rate", "load", "time"].find((name) => numeric.includes(name)) ?? numeric[0] ?? free[0];
}

/** Returns the metrics that `y` and `quantiles` select. They must have the same dimension. */
export function chooseMetrics(where: string, source: PlotSource, options: SweepPlotOptions): PlotMetric[] {
  const { y = source.mainMetric, quantiles } = options;
  const metrics = [y].flat().flatMap((name) => {
    const metric = source.metric(where, name);
    const measure = metricIn(metric.key);
    return (
      quantiles?.map((one) => source.metric(where, one === "mean" ? measure : `${measure}.${one}`)) ?? metric
    );
  });
  if (metrics.length === 0) throw new UsageError(`${where}: y must name at least 1 metric, got none`);
  const odd = metrics.find(({ dimension }) => dimension !== metrics[0].dimension);
  if (odd !== undefined)
    throw new UsageError(
      `${where}: the metrics on one axis must have the same dimension, got ${metrics[0].key} (${metrics[0].dimension}) and ${odd.key} (${odd.dimension})`,
    );
  return metrics;
}
