/** Charts a metric over a swept parameter, by converting result rows into input for the chart builders. */
import type { Chart } from "../../charts/chart.ts";
import { dotsFigure } from "../../charts/figures/dots.ts";
import { seriesFigure } from "../../charts/figures/series.ts";
import type { KneeInput, SeriesInput, TargetInput } from "../../charts/figures/series-input.ts";
import { refuseUnknown, UsageError } from "../../core/errors.ts";
import { hasMeans } from "../diagnosis/state.ts";
import {
  type MeasureReference,
  measureInfo,
  measureTitle,
  protocolsOf,
  readMeasure,
  referenceText,
  statisticTitle,
} from "../metrics/metrics.ts";
import { type PointValue, pointKey } from "../planning/points.ts";
import type { Measurement } from "../results/measurements.ts";
import type { ResultData } from "../results/result-data.ts";
import type { StudyRow } from "../results/row.ts";
import { parameterNames, simulatedAt } from "../tables/estimate-tables.ts";
import {
  axisUnit,
  barNotes,
  hiddenStarWarnings,
  markNotes,
  modelNotes,
  unsteadyNotes,
} from "./figure-notes.ts";
import {
  chartText,
  type FigureWords,
  type FixedValues,
  fixedText,
  parameterSymbol,
  parameterTitle,
  requireDistinct,
  requireParameter,
  rowsAt,
  scaleOf,
  studyTitle,
  valueLabel,
  valueText,
  WORD_KEYS,
} from "./figure-text.ts";
import { linesOf, titleAmong } from "./result-lines.ts";

export type { AttributionPlotOptions, ComparisonPlotOptions, ErrorMapOptions } from "./comparison-figures.ts";

/** Options of `StudyResult.plot`, which charts a metric over a swept parameter. */
export interface PlotOptions extends FigureWords {
  /**
   * The swept parameter for the x axis. A non-numeric parameter gives a dot plot with confidence intervals.
   */
  readonly x: string;
  /** The metric, such as `commitLatency` or `throughput`. Defaults to the study's main metric. */
  readonly y?: string;
  /**
   * The swept parameter that distinguishes the series. Defaults to the other varying parameter, if there is
   * exactly one.
   */
  readonly series?: string;
  /** Fixes the parameters other than `x` and `series`. */
  readonly at?: FixedValues;
  /** The statistics to plot, such as `mean`, `p50`, and `p99`. Defaults to the mean. */
  readonly quantiles?: readonly string[];
  readonly xScale?: "linear" | "log";
  readonly yScale?: "linear" | "log";
  readonly knees?: readonly KneeInput[];
  readonly target?: TargetInput;
  /** Set to false to hide the models' predictions. */
  readonly models?: boolean;
  /**
   * Also plots points that have no steady state, with a warning that their values depend on the run length.
   */
  readonly transient?: boolean;
}

const TRANSIENT = "the chart includes points without a steady state, whose values depend on the run length";

const PLOT_KEYS = [
  "x",
  "y",
  "series",
  "at",
  "quantiles",
  "xScale",
  "yScale",
  "knees",
  "target",
  "models",
  "transient",
];

/**
 * Charts a metric over a swept parameter.
 *
 * A numeric parameter gives points with error bars, and dashed curves for the models, which end where they
 * saturate. Any other parameter gives dots with confidence intervals, and short lines for the models.
 *
 * @param warnings further lines for the chart's banner
 */
export function plot(result: ResultData, options: PlotOptions, warnings: readonly string[] = []): Chart {
  const where = "study: plot";
  if (options === null || typeof options !== "object") throw new UsageError(`${where} needs { x, y }`);
  refuseUnknown(where, "option", Object.getOwnPropertyNames(options), [...PLOT_KEYS, ...WORD_KEYS]);
  const rows = rowsAt(where, result, options.at);
  const x = requireParameter(where, rows, options.x);
  const series = seriesName(where, rows, x, options);
  requireDistinct(where, rows, series === null ? [x] : [x, series]);
  const base = readMeasure(where, options.y ?? referenceText({ ...result.mainMeasure, statistic: "mean" }));
  const statistics = options.quantiles ?? [base.statistic];
  const references = statistics.map((statistic) => readMeasure(where, `${base.measure}.${statistic}`));
  const transient = options.transient ?? false;
  const { measurements, hidden } = measurementsAt(result, rows, options, series, references);
  const names = categoriesOf(where, result, [...rows, ...measurements], options);
  const xs = [...rows, ...measurements].map(({ point }) => point[x] as number);
  const xScale = options.xScale ?? scaleOf(xs);
  const request = { rows, measurements, x, names, series, references, transient };
  const { lines: drawn, curves } = linesOf(result, {
    ...request,
    log: xScale === "log",
    models: options.models ?? true,
  });
  if (drawn.length === 0)
    throw new UsageError(
      `${where}: ${referenceText(references[0])} must have a value for at least 1 point, got none`,
    );
  const { dimension } = measureInfo(base.measure, protocolsOf(rows));
  const title = titleOf(references, protocolsOf(rows));
  const level = Number((100 * result.facts.settings.level).toPrecision(6));
  const fixed = fixedText(result, rows, [x, series]);
  const titled = curves.map((curve) => ({ ...curve, title: titleAmong(curve.spec, curves) }));
  const along = axisUnit(result.study.unitOf(x), xScale, drawn, xs);
  const words = chartText(result, options, studyTitle(result, `${title} by ${parameterTitle(x)}`), fixed, {
    notes: [
      ...markNotes(drawn),
      ...modelNotes(titled, along),
      ...unsteadyNotes(rows, (row) => transient || references.some((one) => simulatedAt(row, one))),
    ],
    models: curves.map(({ spec }) => spec.model.id),
    method: (notes) => barNotes(notes, drawn, measurements),
    warning: [
      ...warnings,
      ...hidden,
      ...(transient && rows.some((row) => !hasMeans(row.state)) ? [TRANSIENT] : []),
    ],
  });
  const heading = series === null ? {} : { seriesName: parameterSymbol(series) };
  if (names !== null) {
    const measure = { name: title, dimension, scale: options.yScale ?? "linear" } as const;
    return dotsFigure({
      ...words,
      name: parameterTitle(x),
      names: names.map((value) => valueLabel(result.study, x, value)),
      x: measure,
      series: drawn,
      ...heading,
      level,
    });
  }
  return seriesFigure({
    ...words,
    x: { name: parameterTitle(x), ...along, scale: xScale },
    y: { name: title, dimension, scale: options.yScale ?? scaleOf(heights(drawn, xs)) },
    series: drawn,
    ...heading,
    level,
    ...(options.knees === undefined ? {} : { knees: options.knees }),
    ...(options.target === undefined ? {} : { target: options.target }),
  });
}

/**
 * Returns the axis title. If the chart shows one statistic, such as p99, the title names that statistic. If
 * the chart shows several statistics, the legend names them instead.
 */
const titleOf = (
  references: readonly MeasureReference[],
  protocols: ReturnType<typeof protocolsOf>,
): string =>
  references.length === 1
    ? statisticTitle(references[0], protocols)
    : measureTitle(references[0].measure, protocols);

/**
 * Returns the distinct values of a non-numeric x parameter in sweep order, or null if the parameter is
 * numeric.
 */
function categoriesOf(
  where: string,
  result: ResultData,
  rows: readonly Pick<StudyRow, "point">[],
  options: PlotOptions,
): readonly PointValue[] | null {
  const values = rows.map((row) => row.point[options.x]);
  if (values.every((value) => typeof value === "number")) return null;
  for (const name of ["xScale", "knees", "target"] as const)
    if (options[name] !== undefined)
      throw new UsageError(
        `${where}: ${name} needs a numeric x axis, got ${options.x} ${valueText(result, options.x, values[0])}`,
      );
  return [...new Set(values)];
}

function seriesName(
  where: string,
  rows: readonly StudyRow[],
  x: string,
  options: PlotOptions,
): string | null {
  if (options.series !== undefined) return requireParameter(where, rows, options.series);
  const varying = parameterNames(rows).filter(
    (name) => name !== x && new Set(rows.map((row) => row.point[name])).size > 1,
  );
  return varying.length === 1 ? varying[0] : null;
}

/**
 * Returns the measurements of the plotted statistics that agree with the chart's fixed parameters, and a
 * warning about the points that have only other metrics.
 */
function measurementsAt(
  result: ResultData,
  rows: readonly StudyRow[],
  { x, at = {} }: PlotOptions,
  series: string | null,
  references: readonly MeasureReference[],
): { measurements: Measurement[]; hidden: string[] } {
  const metrics = references.map(referenceText);
  const matches = ([name, value]: [string, PointValue]): boolean => {
    if (name in at) return [at[name]].flat().includes(value);
    return name === x || name === series || rows.some(({ point }) => point[name] === value);
  };
  const selected = result.measurements.filter(({ point }) => Object.entries(point).every(matches));
  const byPoint = new Map<string, string[]>();
  for (const { label, point, metric } of selected) {
    const key = `${label} ${pointKey(point)}`;
    byPoint.set(key, [...(byPoint.get(key) ?? []), metric]);
  }
  const protocols = protocolsOf(result.rows);
  const title = (metric: string): string => statisticTitle(readMeasure("study: plot", metric), protocols);
  const others = [...byPoint.values()].filter((own) => !own.some((metric) => metrics.includes(metric)));
  return {
    measurements: selected.filter(({ metric }) => metrics.includes(metric)),
    hidden: hiddenStarWarnings(
      others.map((own) => own.map(title)),
      byPoint.size,
      metrics.map(title).join(" or "),
    ),
  };
}

/** Returns the values that decide the scale of the y axis. Models count only at the swept values. */
function heights(lines: readonly SeriesInput[], xs: readonly number[]): number[] {
  const swept = new Set(xs);
  const observed = lines.flatMap(({ simulated = [], measured = [] }) => [...simulated, ...measured]);
  const predicted = lines.flatMap(({ model = [] }) =>
    model.flatMap((p) => ("y" in p && swept.has(p.x) ? [p] : [])),
  );
  return (observed.length > 0 ? observed : predicted).map((point) => point.y);
}
