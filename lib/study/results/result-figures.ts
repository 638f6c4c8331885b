/** Charts a metric over a swept parameter, by converting result rows into input for the chart builders. */
import type { Chart } from "../../charts/chart.ts";
import { dotsFigure } from "../../charts/dots-figure.ts";
import { seriesFigure } from "../../charts/series-figure.ts";
import type {
  EstimatePoint,
  KneeInput,
  ModelPoint,
  SeriesInput,
  TargetInput,
} from "../../charts/series-input.ts";
import { refuseUnknown, UsageError } from "../../core/errors.ts";
import { hasMeans } from "../diagnosis/state.ts";
import {
  LATENCY_NAMES,
  type MeasureReference,
  measureInfo,
  measureTitle,
  protocolsOf,
  readMeasure,
  referenceText,
  statisticTitle,
} from "../estimation/measures.ts";
import type { PointValue } from "../points.ts";
import { sharesText } from "../requests.ts";
import {
  chartText,
  type FigureWords,
  type FixedValues,
  fixedText,
  requireDistinct,
  requireParameter,
  rowsAt,
  scaleOf,
  valueText,
  WORD_KEYS,
} from "./figure-text.ts";
import type { StudyResult } from "./result.ts";
import { parameterNames, simulatedAt, simulatedOrTransient } from "./result-tables.ts";
import type { StudyRow } from "./row.ts";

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
 * A numeric parameter gives lines with confidence bands, dashed lines for the models, and marks on unstable
 * regions. Any other parameter gives dots with confidence intervals, and short lines for the models.
 */
export function plot(result: StudyResult, options: PlotOptions): Chart {
  const where = "study: plot";
  if (options === null || typeof options !== "object") throw new UsageError(`${where} needs { x, y }`);
  refuseUnknown(where, "option", Object.getOwnPropertyNames(options), [...PLOT_KEYS, ...WORD_KEYS]);
  const rows = rowsAt(where, result, options.at);
  const x = requireParameter(where, rows, options.x);
  const names = categoriesOf(where, result, rows, options);
  const series = seriesName(where, rows, x, options);
  requireDistinct(where, rows, series === null ? [x] : [x, series]);
  const base = readMeasure(where, options.y ?? referenceText({ ...result.mainMeasure, statistic: "mean" }));
  const statistics = options.quantiles ?? [base.statistic];
  const references = statistics.map((statistic) => readMeasure(where, `${base.measure}.${statistic}`));
  const groups = series === null ? [rows] : groupBy(rows, series);
  const transient = options.transient ?? false;
  const lines = groups.flatMap((group) =>
    references.flatMap((reference) => {
      const name = series === null ? "" : valueText(result, series, group[0].point[series]);
      const measure = references.length > 1 ? reference.statistic : "";
      return linesOf(result, group, {
        x,
        name,
        measure,
        reference,
        models: options.models ?? true,
        transient,
        names,
      });
    }),
  );
  const drawn = lines.filter((line) => (line.simulated?.length ?? 0) + (line.model?.length ?? 0) > 0);
  if (drawn.length === 0)
    throw new UsageError(
      `${where}: ${referenceText(references[0])} must have a value for at least 1 point, got none`,
    );
  const { dimension } = measureInfo(base.measure, protocolsOf(rows));
  const title = titleOf(references, protocolsOf(rows));
  const level = Number((100 * result.facts.settings.level).toPrecision(6));
  const fixed = fixedText(result, rows, [x, series]);
  const words = chartText(result, options, `${result.study.title}: ${title}`, fixed, {
    notes: unsteadyNotes(rows, transient),
    warning:
      transient && rows.some((row) => !hasMeans(row.state))
        ? ["the chart includes points without a steady state, whose values depend on the run length"]
        : [],
  });
  const heading = series === null ? {} : { seriesName: series };
  if (names !== null) {
    const measure = { name: title, dimension, scale: options.yScale ?? "linear" } as const;
    return dotsFigure({
      ...words,
      name: x,
      names: names.map(String),
      x: measure,
      series: drawn,
      ...heading,
      level,
    });
  }
  const xs = rows.map((row) => row.point[x] as number);
  return seriesFigure({
    ...words,
    x: { name: x, dimension: result.study.unitOf(x), scale: options.xScale ?? scaleOf(xs) },
    y: { name: title, dimension, scale: options.yScale ?? scaleOf(heights(drawn)) },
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
  result: StudyResult,
  rows: readonly StudyRow[],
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

function groupBy(rows: readonly StudyRow[], name: string): StudyRow[][] {
  const values = [...new Set(rows.map((row) => row.point[name]))];
  return values.map((value) => rows.filter((row) => row.point[name] === value));
}

/** Returns a note that counts the points without a steady state, by state. */
function unsteadyNotes(rows: readonly StudyRow[], shown: boolean): string[] {
  const unsteady = rows.filter((row) => !hasMeans(row.state));
  if (unsteady.length === 0) return [];
  const states = [...new Set(unsteady.map((row) => row.state))].map(
    (state) => `${unsteady.filter((row) => row.state === state).length} ${state}`,
  );
  return [
    `No steady state at ${unsteady.length} of ${rows.length} points (${states.join(", ")})${shown ? "" : ", so their simulated values are not shown"}`,
  ];
}

function heights(lines: readonly SeriesInput[]): number[] {
  return lines.flatMap((line) => [
    ...(line.simulated ?? []).map((p) => p.y),
    ...(line.model ?? []).flatMap((p) => ("y" in p ? [p.y] : [])),
  ]);
}

interface LineRequest {
  readonly x: string;
  readonly name: string;
  readonly measure: string;
  readonly reference: MeasureReference;
  readonly models: boolean;
  readonly transient: boolean;
  /** The values of a non-numeric x parameter. A point's position is the index of its value. */
  readonly names: readonly PointValue[] | null;
}

const xPosition = (row: StudyRow, { x, names }: LineRequest): number =>
  names === null ? (row.point[x] as number) : names.indexOf(row.point[x]);

/**
 * Returns the chart's series. The first holds the simulated values and the first model's predictions. Each
 * further model gets a series of its own.
 */
function linesOf(result: StudyResult, rows: readonly StudyRow[], request: LineRequest): SeriesInput[] {
  const { name, measure, reference, transient } = request;
  const simulated = rows.flatMap((row): EstimatePoint[] => {
    const estimate = transient ? simulatedOrTransient(row, reference) : simulatedAt(row, reference);
    if (estimate === undefined) return [];
    const { mean: y, low, high } = estimate;
    const isLatency = (LATENCY_NAMES as string[]).includes(reference.measure);
    const note = isLatency ? sharesText(row) : "";
    return [{ x: xPosition(row, request), y, low, high, ...(note === "" ? {} : { note }) }];
  });
  const wanted = referenceText(reference);
  const specs = request.models
    ? result.study.compared.filter((spec) => spec.map.some((m) => referenceText(m.reference) === wanted))
    : [];
  const models = specs.map((spec) => ({
    id: spec.model.id,
    points: modelPoints(rows, request, spec.model.id, wanted),
  }));
  const [first, ...others] = models;
  const head = { series: name, measure };
  return [
    {
      ...head,
      simulated,
      ...(first === undefined ? {} : { model: first.points }),
      ...(others.length === 0 ? {} : { modelName: first.id }),
    },
    ...others.map(({ id, points }) => ({
      series: name,
      measure: [measure, id].filter((t) => t !== "").join(" "),
      model: points,
    })),
  ];
}

function modelPoints(
  rows: readonly StudyRow[],
  request: LineRequest,
  model: string,
  measure: string,
): ModelPoint[] {
  return rows.flatMap((row): ModelPoint[] => {
    const at = xPosition(row, request);
    const comparison = row.comparisons.find((c) => c.model === model && c.measure === measure);
    if (comparison === undefined) return [];
    if (comparison.unstable !== null)
      return [{ x: at, unstable: comparison.unstable.replace(/^unstable: /, "") }];
    return comparison.prediction === null ? [] : [{ x: at, y: comparison.prediction }];
  });
}
