/** Charts metrics over a parameter for any kind of result, with series, panels, and model curves. */
import type { AxisInput } from "../../charts/axis.ts";
import type { Chart } from "../../charts/chart.ts";
import { dotsFigure } from "../../charts/dots-figure.ts";
import { seriesFigure } from "../../charts/series-figure.ts";
import type { EstimatePoint, KneeInput, SeriesInput } from "../../charts/series-input.ts";
import { smallMultiples } from "../../charts/small-multiples.ts";
import { UsageError } from "../../core/errors.ts";
import type { PointShape, PointValue } from "../points.ts";
import { scaleOf } from "../results/figure-text.ts";
import { refine, sampleCurve, valueOrUnstable } from "./curve.ts";
import {
  groupRows,
  isNumeric,
  labelOf,
  type ModelValue,
  type PlotMetric,
  type PlotRow,
  type PlotSource,
  percentOf,
  textOf,
  varyingIn,
  wordsOf,
} from "./source.ts";
import { chooseSweep, type SweepChoice, type SweepPlotOptions } from "./sweep-options.ts";

/** An x axis that shows a quantity other than the swept parameter, such as the achieved throughput. */
export interface DerivedAxis {
  readonly axis: AxisInput;
  simulated(row: PlotRow): number | undefined;
  predicted(row: PlotRow, changes: PointShape): ModelValue;
}

interface Context extends SweepChoice {
  readonly source: PlotSource;
  readonly options: SweepPlotOptions;
  readonly derived: DerivedAxis | undefined;
  /** The values of a non-numeric x parameter. A point's position is the index of its value. */
  readonly categories: readonly PointValue[] | null;
  readonly xScale: "linear" | "log";
}

interface ModelSample {
  readonly x: number;
  readonly y: number;
  /** Whether the sample lies between the swept values. */
  readonly isBetween: boolean;
}

interface Line {
  readonly series: string;
  readonly measure: string;
  readonly simulated: readonly EstimatePoint[];
  readonly model: readonly ModelSample[];
  /** Positions at which the model becomes unstable. */
  readonly limits: readonly number[];
}

/** A model's curve ends at this multiple of the highest swept value, because it diverges at saturation. */
const CEILING = 2;

/** Draws a line chart, one line chart per panel, or a dot plot if the x parameter is not numeric. */
export function sweepPlot(
  where: string,
  source: PlotSource,
  options: SweepPlotOptions,
  derived?: DerivedAxis,
): Chart {
  const context = contextOf(where, source, options, derived);
  const { rows, x, metrics, categories, xScale } = context;
  const groups = groupRows(rows, context.panels);
  const lines = groups.map((group) => linesOf(context, group));
  const heights = lines
    .flat()
    .flatMap((line) => [...line.simulated, ...line.model.filter(isSwept)].map(({ y }) => y));
  if (heights.length === 0)
    throw new UsageError(`${where}: ${metrics[0].key} must have a value for at least 1 point, got none`);
  const y = {
    name: axisTitle(metrics),
    dimension: options.yDimension ?? metrics[0].dimension,
    scale: options.yScale ?? (categories === null ? scaleOf(heights) : "linear"),
  };
  const highest = heights.reduce((a, b) => Math.max(a, b));
  const fits = (sample: ModelSample): boolean =>
    (y.scale === "linear" || sample.y > 0) &&
    (isSwept(sample) || highest <= 0 || sample.y <= CEILING * highest);
  const panels = lines.map((own) => panelOf(own, fits, options));
  const modeled = options.models === false || options.model ? [] : metrics.map(({ key }) => key);
  const text = textOf(source, options, { quantity: y.name, rows, notes: source.notes(rows, modeled) });
  const common = { ...text, level: percentOf(source) };
  if (categories !== null) {
    const { series } = panels[0];
    return dotsFigure({ ...common, name: wordsOf(x), names: categories.map(String), x: y, series });
  }
  const axes = {
    x: { ...(derived?.axis ?? { name: wordsOf(x), dimension: source.unitOf(x) }), scale: xScale },
    y,
    ...(source.isMeasured ? { points: "measured" as const } : {}),
  };
  if (context.panels.length === 0) return seriesFigure({ ...common, ...axes, ...panels[0] });
  return smallMultiples({
    ...common,
    ...axes,
    ...(options.columns === undefined ? {} : { columns: options.columns }),
    panels: panels
      .map((panel, i) => ({ title: labelOf(source, groups[i][0].point, context.panels), ...panel }))
      .filter(({ series }) => series.length > 0),
  });
}

const isSwept = ({ isBetween }: ModelSample): boolean => !isBetween;

function contextOf(
  where: string,
  source: PlotSource,
  options: SweepPlotOptions,
  derived: DerivedAxis | undefined,
): Context {
  const choice = chooseSweep(where, source, options);
  const { rows, x } = choice;
  const values = rows.map(({ point }) => point[x]);
  if (values.includes(undefined as never))
    throw new UsageError(`${where}: every result must have the parameter ${x}, got one without it`);
  if (options.columns !== undefined && options.panels === undefined)
    throw new UsageError(`${where}: columns needs the "panels" option, got none`);
  if (isNumeric(rows, x)) {
    const positions = derived ? rows.flatMap((row) => derived.simulated(row) ?? []) : (values as number[]);
    const xScale = options.xScale ?? derived?.axis.scale ?? scaleOf(positions);
    return { ...choice, source, options, derived, categories: null, xScale };
  }
  for (const name of ["xScale", "knees", "target", "panels", "along", "curves"] as const)
    if (options[name] !== undefined)
      throw new UsageError(`${where}: ${name} needs a numeric x axis, got ${x} ${values[0]}`);
  if (derived !== undefined) throw new UsageError(`${where}: ${x} must be numeric, got ${values[0]}`);
  return { ...choice, source, options, derived, categories: [...new Set(values)], xScale: "linear" };
}

/** Names the y axis. With several metrics, it names their common part, and the legend tells them apart. */
function axisTitle(metrics: readonly PlotMetric[]): string {
  if (metrics.length === 1) return metrics[0].title;
  const quantities = [...new Set(metrics.map(({ quantity }) => quantity))];
  if (quantities.length === 1) return quantities[0];
  const nouns = new Set(quantities.map((quantity) => quantity.split(" ").at(-1)));
  return nouns.size === 1 ? [...nouns].join("") : metrics[0].dimension.replace(/^one$/, "value");
}

function metricLabel({ quantity, statistic }: PlotMetric, metrics: readonly PlotMetric[]): string {
  if (metrics.length === 1) return "";
  if (metrics.every((other) => other.quantity === quantity)) return statistic;
  return metrics.every((other) => other.statistic === "mean") ? quantity : `${statistic} ${quantity}`;
}

/** Builds the lines of one panel. */
function linesOf(context: Context, rows: readonly PlotRow[]): Line[] {
  const { source, options, metrics } = context;
  const { model, transform = (value: number): number => value } = options;
  const own = groupRows(rows, context.series).flatMap((group) =>
    metrics.map((metric): Line => {
      const evaluate = (row: PlotRow, changes: PointShape): ModelValue => {
        const point = { ...row.point, ...changes };
        if (model !== undefined) return valueOrUnstable(() => model(point, metric.key));
        const value = options.models === false ? undefined : row.predict?.(metric.key, changes);
        return typeof value === "number" ? valueOrUnstable(() => transform(value, point)) : value;
      };
      return {
        series: labelOf(source, group[0].point, context.series),
        measure: metricLabel(metric, metrics),
        simulated: group.flatMap((row) => estimatePoint(context, row, metric)),
        ...modelOf(context, group, evaluate),
      };
    }),
  );
  const perValue = groupRows(rows, [context.x]).map(([row]) => row);
  const curves = Object.entries(options.curves ?? {}).map(([series, curve]): Line => {
    const evaluate = (row: PlotRow, changes: PointShape): ModelValue =>
      valueOrUnstable(() => curve({ ...row.point, ...changes }));
    return { series, measure: own[0].measure, simulated: [], ...modelOf(context, perValue, evaluate, true) };
  });
  return [...own, ...curves];
}

function estimatePoint(context: Context, row: PlotRow, metric: PlotMetric): EstimatePoint[] {
  const { derived, categories, options } = context;
  const value = row.point[context.x];
  const x = derived ? derived.simulated(row) : (categories?.indexOf(value) ?? (value as number));
  const estimate = row.estimate(metric.key);
  if (x === undefined || estimate === undefined) return [];
  const convert = (given: number): number => options.transform?.(given, row.point) ?? given;
  const y = convert(estimate.mean);
  if (estimate.low === undefined || estimate.high === undefined) return [{ x, y }];
  const ends = [convert(estimate.low), convert(estimate.high)];
  return [{ x, y, low: Math.min(...ends), high: Math.max(...ends) }];
}

/**
 * Samples the model of one line. It is evaluated between the swept values only if no other parameter changes
 * along the line, because the values of that parameter would be unknown there.
 */
function modelOf(
  context: Context,
  rows: readonly PlotRow[],
  evaluate: (row: PlotRow, changes: PointShape) => ModelValue,
  dependsOnXOnly = false,
): Pick<Line, "model" | "limits"> {
  const { x, categories, derived, options } = context;
  const swept = new Map(
    rows.map((row) => [categories?.indexOf(row.point[x]) ?? (row.point[x] as number), row]),
  );
  const values = [...swept.keys()].sort((a, b) => a - b);
  const isFree = categories === null && (dependsOnXOnly || varyingIn(rows).every((name) => name === x));
  const isCount = ["one", "size"].includes(context.source.unitOf(x)) && values.every(Number.isInteger);
  const isLog = context.xScale === "log" && values[0] > 0;
  const along = options.along === "swept" ? values : options.along?.slice().sort((a, b) => a - b);
  const grid = along ?? (isFree ? refine({ values, isCount, isLog }) : values);
  const pointAt = (at: number): [PlotRow, PointShape] => {
    const row = swept.get(at);
    return row === undefined ? [rows[0], { [x]: at }] : [row, {}];
  };
  const position = (at: number): number[] => {
    const found = derived ? derived.predicted(...pointAt(at)) : at;
    return typeof found === "number" ? [found] : [];
  };
  const isSearched = isFree && !isCount && !along;
  const { points, limits } = sampleCurve(grid, (at) => evaluate(...pointAt(at)), isSearched);
  return {
    model: points.flatMap(([at, y]) =>
      position(at).map((x) => ({ x, y, isBetween: !along && !swept.has(at) })),
    ),
    // Without a search, only the first unstable value is known, which is not the saturation point.
    limits: isSearched ? limits.flatMap(position) : [],
  };
}

function panelOf(lines: readonly Line[], fits: (sample: ModelSample) => boolean, options: SweepPlotOptions) {
  const series: SeriesInput[] = lines
    .map(({ series, measure, simulated, model }) => ({
      series,
      measure,
      simulated,
      model: model.filter(fits).map(({ x, y }) => ({ x, y })),
    }))
    .filter(({ simulated, model }) => simulated.length + model.length > 0);
  const limits = new Map<string, KneeInput>();
  for (const line of lines)
    for (const x of line.limits)
      limits.set(`${line.series} ${x}`, { x, label: `${line.series || "model"} saturates` });
  const knees = [...limits.values(), ...(options.knees ?? [])];
  return { series, knees, ...(options.target === undefined ? {} : { target: options.target }) };
}
