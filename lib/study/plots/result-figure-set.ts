/** Chooses the default charts for a result, based on its swept parameters. */

import { chooseUnit } from "../../charts/axis.ts";
import type { Chart } from "../../charts/chart.ts";
import { SERIES_COLOURS } from "../../charts/palette.ts";
import { extent } from "../../charts/ticks.ts";
import { DomainError, UsageError } from "../../core/errors.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import { listed } from "../../core/words.ts";
import { readRecoveryMetric } from "../../simulation/recovery-metric-names.ts";
import { predictedMetrics } from "../comparison/predicted-metrics.ts";
import { hasQuantiles, metricIn, referenceText } from "../metrics/metrics.ts";
import type { PointShape, PointValue } from "../planning/points.ts";
import { plotEstimates } from "../presentation/common.ts";
import type { ResultData } from "../results/result-data.ts";
import type { StudyRow } from "../results/row.ts";
import { defaultColumns } from "../tables/default-columns.ts";
import { parameterNames, simulatedAt } from "../tables/estimate-tables.ts";
import { attributionPlot, comparisonPlot, takeTurns } from "./comparison-figures.ts";
import { downsample, valuesOf } from "./downsample.ts";
import {
  type FigureWords,
  type FixedValues,
  parameterTitle,
  pointLabel,
  rowsAt,
  studyTitle,
  WORD_KEYS,
} from "./figure-text.ts";
import { loadOrRatePlot } from "./rate-axis.ts";
import { cdfPlot } from "./replayed-plots.ts";
import { splitFor } from "./split-rows.ts";
import { latencyThroughputPlot, mainLatency } from "./standard-plots.ts";
import { studyMetric, studySource } from "./study-source.ts";
import { chooseMetrics, type PlotOptions, type SweepPlotOptions } from "./sweep-options.ts";
import { timelinePlot } from "./timeline-plot.ts";

const MAX_FIGURES = 12;
const MAX_PANELS = 4;
const MAX_BARS = 12;

/**
 * A chart's name and a function that draws it. The function returns null if there is nothing to draw. An optional
 * chart may reject points that are too many for it, or have nothing to show.
 */
type Suggestion = readonly [name: string, draw: () => Chart | null, need?: "optional"];

type OnError = (name: string, error: unknown) => void;

/**
 * Draws the default charts of a result:
 *
 * - The main metric over one parameter, with a second parameter as the series. Each combination of the
 *   remaining parameters gets its own chart, and a panel in a chart of the whole sweep.
 * - The latency of each group and its distribution, if latencies are split.
 * - The throughput of a scenario's closed loop, and the outage and the timeline of its fault.
 * - Latency against throughput, if the users were swept, or if both were measured and the load was swept.
 * - The errors of each model in the main metric. The default models of several systems share a chart.
 * - The latency breakdown, if attribution was enabled.
 *
 * @param onFailure called if a chart cannot be drawn. Without it, the error is thrown.
 * @param onOmitted called with the reason if an optional chart does not suit the result
 */
export function defaultFigures(
  result: ResultData,
  onFailure?: OnError,
  onOmitted?: OnError,
): Record<string, Chart> {
  const shown = downsample(result);
  const suggestions = [
    ...alongParameters(shown),
    ...overRate(shown),
    ...ofGroups(shown),
    ...throughputs(shown),
    ...outages(shown),
    ...timelines(result),
    ...loadCurves(shown),
    ...comparisons(shown, result.study.compared, takeTurns(result)).slice(
      0,
      takeTurns(result) ? 1 : undefined,
    ),
    ...attributions(result),
  ];
  return drawAll(suggestions, onFailure, onOmitted);
}

/**
 * Draws the charts that a release exported and that are no longer defaults, because papers include them by name.
 *
 * @param released the result with the default models of all releases
 */
export function releasedFigures(
  result: ResultData,
  released: ResultData,
  onFailure: OnError,
): Record<string, Chart> {
  const [first, second] = result.facts.measures;
  const leadsAtClient = first.measure === "clientLatency" && second?.measure === "commitLatency";
  const atLeader = Object.create(result, { mainMeasure: { value: second } }) as ResultData;
  const replaced = released.study.compared.slice(result.study.compared.length);
  const suggestions = [
    ...(leadsAtClient ? alongParameters(downsample(atLeader)) : []),
    ...(takeTurns(result) ? comparisons(downsample(result), result.study.compared, true).slice(1) : []),
    ...replaced.map((spec): Suggestion => {
      const [errors] = comparisons(downsample(released), [spec], false, {
        subtitle: "not the default model",
      });
      const subtitle = `${spec.model.title} has no prediction to compare`;
      return errors ?? [`comparison-${spec.model.id}`, () => studyPlot(result, { subtitle }), "optional"];
    }),
  ];
  return drawAll(suggestions, onFailure);
}

function drawAll(
  suggestions: readonly Suggestion[],
  onFailure?: OnError,
  onOmitted?: OnError,
): Record<string, Chart> {
  const figures: Record<string, Chart> = {};
  for (const [name, draw, need] of suggestions) {
    try {
      const chart = draw();
      if (chart !== null) figures[name] = chart;
    } catch (error) {
      const isRejected = error instanceof UsageError || error instanceof DomainError;
      if (need === "optional" && isRejected) onOmitted?.(name, error);
      else if (onFailure === undefined) throw error;
      else onFailure(name, error);
    }
  }
  return figures;
}

/** Options that assign the swept parameters to axes, series, and panels. */
const LAYOUT_KEYS = ["x", "series", "panels", "at"] as const;
/** Options that select or convert the plotted values. */
const VALUE_KEYS = [
  "y",
  "quantiles",
  "model",
  "curves",
  "transform",
  "yDimension",
  "bars",
  "whisker",
  "unequal",
  "baseline",
] as const;

/**
 * Implements `StudyResult.plot`. Options for text and style keep the default chart's data. With options that
 * select parameters or values, the chart shows only the requested statistics, by default the mean.
 */
export function studyPlot(result: ResultData, options: SweepPlotOptions = {}): Chart {
  const sets = (keys: readonly (keyof SweepPlotOptions)[]): boolean =>
    keys.some((key) => options[key] !== undefined);
  if (typeof options !== "object" || options === null) return plot(result, options);
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  const shown = downsample(result);
  const groupings = (result.facts.settings.by ?? []).filter((name) => valuesOf(shown.rows, name).length > 1);
  if (groupings.length > 0 && !sets(["series", "panels"]))
    return plot(shown, {
      ...groupLayout(rowsAt("study: plot", shown, options.at), groupings[0], options.x),
      ...given,
    });
  const parts = sweepParts(shown);
  if (parts.length === 0) return sets(LAYOUT_KEYS) ? plot(result, given) : unsweptFigure(result, given);
  if (!sets(LAYOUT_KEYS) && !sets(VALUE_KEYS)) return wholeSweep(shown, parts, given);
  // Explicit choices need the default layout only if their lines would be too many for one chart.
  const { x = parts[0].x } = options;
  const along = x === "rate" && parts[0].x === "load" ? "load" : x;
  const keepsLayout = along === parts[0].x && !sets(["series", "panels", "at"]);
  if (!keepsLayout || parts.length === 1 || fitsPalette(shown.rows, along)) return plot(result, given);
  return wholeSweep(
    shown,
    parts.map((part) => ({ ...part, x })),
    given,
  );
}

/** Makes the groups rows of dots, or lines along a numeric axis. If other lines are needed, each group gets a panel. */
function groupLayout(rows: readonly StudyRow[], grouping: string, x: string | undefined): SweepPlotOptions {
  const others = parameterNames(rows).filter((name) => name !== grouping && valuesOf(rows, name).length > 1);
  const isNumeric = (name: string): boolean => typeof rows[0].point[name] === "number";
  if (!(x === undefined ? others : [x]).some(isNumeric)) return { x: grouping };
  // Tags differ between systems. Without an explicit series, the legend would omit the systems.
  const named = grouping === "tag" &&
    others.length === 2 &&
    others.includes("system") && { series: "system" };
  return others.length > 1 ? { panels: grouping, yScale: "linear", ...named } : { series: grouping };
}

const plot = (result: ResultData, options: SweepPlotOptions, warnings: readonly Warning[] = []): Chart =>
  loadOrRatePlot(
    "study: plot",
    { ...studySource(result, { everyModel: true }), hasLegendHeading: true, warnings },
    options,
  );

/** Charts the statistics of metrics as dots, for a result without a sweep. Both scales apply to the values. */
function unsweptFigure(result: ResultData, options: SweepPlotOptions): Chart {
  const { rows, warnings } = result;
  const { y, quantiles, xScale, yScale = xScale, transient, models, ...words } = options;
  const selects = y !== undefined || quantiles !== undefined;
  const needsSweep = Object.keys(words).some((key) => !WORD_KEYS.includes(key));
  if (needsSweep || (rows.length !== 1 && selects)) return plot(result, options);
  const source = studySource(result);
  const metrics = chooseMetrics("study: plot", source, { y: result.mainMeasure.measure, ...options });
  const [{ key, quantity, dimension, statistic }] = metrics;
  const [row] = rows.length === 1 ? source.rows : [];
  const labels = Object.keys(rows[0]?.measures[metricIn(key)]?.quantiles ?? {});
  const isWhole = metrics.length === 1 && statistic === "mean" && quantiles === undefined;
  const entries = isWhole
    ? [["mean", key], ...labels.map((label) => [label, `${metricIn(key)}.${label}`])]
    : metrics.map((metric) => [metric.title, metric.key]);
  const name = metrics.every((metric) => metric.quantity === quantity) ? quantity : "value";
  return plotEstimates(
    {
      title: studyTitle(result, name),
      name: "statistic",
      metric: { name, dimension, ...(yScale && { scale: yScale }) },
      entries: entries.map(([label, metric]) => {
        const estimate = row?.estimate(metric, transient) ?? { mean: Number.NaN };
        const { mean, low = estimate.mean, high = estimate.mean } = estimate;
        return [label, Number.isNaN(mean) ? null : { mean, low, high, level: result.facts.settings.level }];
      }),
      model: entries.flatMap(([, metric], x) => {
        const y = models === false ? undefined : row?.predict?.(metric, {});
        return typeof y === "number" ? [{ x, y }] : [];
      }),
      warnings,
    },
    words,
  );
}

/** Draws all parts of a sweep as panels or as series. If they do not fit, it draws the first and says so. */
function wholeSweep(result: ResultData, parts: readonly PlotOptions[], given: SweepPlotOptions): Chart {
  const first = { ...parts[0], ...given, x: parts[0].x };
  if (parts.length === 1) return plot(result, first);
  const { rows } = result;
  const { at = {}, x, y = "" } = first;
  const panels = given.bars ? undefined : panelLayout(rows, parts);
  if (panels !== undefined) return plot(result, { ...panels, ...given });
  if (fitsPalette(rows, x)) return plot(result, { x, y, ...given });
  const count = rowsAt("study: plot", result, at).length;
  const message = `only ${count} of ${rows.length} points are shown; other values of ${listed(splitBy(rows, at).map(parameterTitle))} are left out`;
  return plot(result, first, [{ kind: "assumption", code: "hidden-points", message }]);
}

/** Lists the parameters of which `at` leaves out some values. */
const splitBy = (rows: readonly StudyRow[], at: FixedValues): string[] =>
  Object.keys(at).filter((name) => [at[name]].flat().length < valuesOf(rows, name).length);

/** Returns the options that draw all parts of a sweep as panels, or undefined if they do not fit. */
function panelLayout(rows: readonly StudyRow[], parts: readonly PlotOptions[]): SweepPlotOptions | undefined {
  const [{ at = {}, ...options }] = parts;
  const { x, series = "" } = options;
  const [panels, ...more] = splitBy(rows, at);
  const isNumeric = (name: string): boolean =>
    rows.every(
      ({ point, rate }) => typeof (name === "rate" ? (rate ?? point.rate) : point[name]) === "number",
    );
  if (!isNumeric(x) || more.length > 0 || panels === series || parts.length > MAX_PANELS) return undefined;
  // Each line has its own capacity, which only an axis of rates shows.
  const overRates = x === "load" && rows.every(({ rate }) => rate !== undefined);
  const swaps = isNumeric(series) && valuesOf(rows, series).length < parts.length;
  return {
    ...options,
    ...(swaps ? { series: panels, panels: series } : { panels }),
    ...(overRates && { x: "rate" }),
  };
}

/** Whether every line along `x` can have its own color. */
const fitsPalette = (rows: readonly StudyRow[], x: string): boolean =>
  new Set(rows.map(({ point }) => canonicalJson({ ...point, [x]: null }))).size <= SERIES_COLOURS.length;

/**
 * Whether a numeric x axis has too little to show for lines. That is so with two values for several series, and with a
 * zero among values that need a log axis.
 */
function isCoarse(rows: readonly StudyRow[], { x, series }: PlotOptions): boolean {
  const values = valuesOf(rows, x).map(Number);
  if (values.length === 2) return series !== undefined;
  const [low, high] = extent(values.filter(Boolean));
  return values.length <= MAX_BARS / 2 && values.includes(0) && high > 20 * low;
}

function alongParameters(result: ResultData): Suggestion[] {
  const parts = sweepParts(result);
  const { measure } = result.mainMeasure;
  const { rows } = result;
  if (parts.length < 2)
    return parts.map((part) => [
      measure,
      () => plot(result, { ...part, ...(isCoarse(rows, part) && { bars: true }) }),
    ]);
  const means = rows.flatMap(({ measures }) => measures[measure]?.mean ?? []);
  const yUnit = chooseUnit(means, studyMetric("study: plot", measure, rows).dimension);
  const labeled = ({ at = {}, ...part }: PlotOptions): Chart => {
    const fixed = Object.keys(at).filter((name) => name !== part.series);
    const title = pointLabel(result.study, at as PointShape, fixed);
    return plot(result, { ...part, at, yUnit, ...(title && { title, subtitle: false }) });
  };
  const panels = panelLayout(rows, parts);
  return [
    [measure, () => (panels ? plot(result, { ...panels, x: parts[0].x, yUnit }) : null)],
    ...parts.slice(0, MAX_FIGURES).map((part, i): Suggestion => [`${measure}-${i + 1}`, () => labeled(part)]),
  ];
}

/** Least distance between a p99 and its mean, as a fraction of the largest p99, at which a marker does not hide the mean. */
const DISTINCT_TAIL = 0.05;

function hasOwnTail(rows: readonly StudyRow[], measure: string): boolean {
  const pairs = rows.flatMap((row) => {
    const [mean, p99] = ["mean", "p99"].map((statistic) => simulatedAt(row, { measure, statistic })?.mean);
    return mean === undefined || p99 === undefined ? [] : [{ mean, p99 }];
  });
  const [, top] = extent(pairs.map(({ p99 }) => p99));
  return pairs.some(({ mean, p99 }) => Math.abs(p99 - mean) > DISTINCT_TAIL * top);
}

/** Splits a sweep into charts of the main metric, each with one parameter for x and one for the series. */
function sweepParts(result: ResultData): PlotOptions[] {
  const { rows } = result;
  const reference = { ...result.mainMeasure, statistic: "mean" };
  const { measure } = reference;
  const varying = parameterNames(rows).filter((name) => valuesOf(rows, name).length > 1);
  const numeric = varying.filter((name) => rows.every((row) => typeof row.point[name] === "number"));
  // The x axis is the rate or the load if it is swept. Otherwise, it is the parameter with the most values,
  // preferably a numeric one.
  const finest = (names: readonly string[]): string | undefined =>
    [...names].sort((a, b) => valuesOf(rows, b).length - valuesOf(rows, a).length)[0];
  const x = ["rate", "load"].find((name) => numeric.includes(name)) ?? finest(numeric) ?? finest(varying);
  if (x === undefined || !rows.some((row) => simulatedAt(row, reference) !== undefined)) return [];
  const [series, ...fixed] = varying.filter((name) => name !== x);
  // The p99 would double several series, and a measured mean could be mistaken for it. Beside a user's model
  // of the mean alone, it would squeeze the gap.
  const chosen = result.study.compared.filter(({ protocols }) => protocols === undefined);
  const p99 =
    series === undefined &&
    chosen.every(({ model }) => `${measure}.p99` in predictedMetrics(model)) &&
    result.measurements.every(({ metric }) => metric !== measure) &&
    hasQuantiles(measure) &&
    hasOwnTail(rows, measure);
  const combinations = new Map<string, Record<string, PointValue>>();
  for (const row of rows) {
    const at = Object.fromEntries(fixed.map((name) => [name, row.point[name]]));
    combinations.set(canonicalJson(at), at);
  }
  const parts =
    series === undefined ? [{}] : splitByPalette(valuesOf(rows, series)).map((list) => ({ [series]: list }));
  const all: FixedValues[] = [...combinations.values()].flatMap((at) =>
    parts.map((part) => ({ ...at, ...part })),
  );
  return all.map((at) => ({
    x,
    y: measure,
    ...(series === undefined ? {} : { series }),
    at,
    ...(p99 ? { quantiles: ["mean", "p99"] } : {}),
  }));
}

/**
 * Splits the series into groups of similar size, one per chart. It uses as few groups as possible such that
 * every series in a group gets its own color.
 */
function splitByPalette(values: readonly PointValue[]): PointValue[][] {
  const size = Math.ceil(values.length / Math.ceil(values.length / SERIES_COLOURS.length));
  return Array.from({ length: Math.ceil(values.length / size) }, (_, i) =>
    values.slice(i * size, (i + 1) * size),
  );
}

function ofGroups(result: ResultData): Suggestion[] {
  const { by } = result.facts.settings;
  if (by === undefined) return [];
  const y = result.mainMeasure.measure === "commitLatency" ? "commitLatency" : "clientLatency";
  const [split] = splitFor(result, { y });
  const ending = `by-${by.join("-")}`;
  return [
    [`${y}-${ending}`, () => studyPlot(split, { y }), "optional"],
    [`cdf-${ending}`, () => cdfPlot(studySource(split), { y }), "optional"],
  ];
}

const overRate = (result: ResultData): Suggestion[] =>
  result.rows.every(({ rate }) => rate !== undefined) && valuesOf(result.rows, "load").length > 1
    ? [[`${result.mainMeasure.measure}-by-rate`, () => studyPlot(result, { x: "rate" }), "optional"]]
    : [];

const throughputs = (result: ResultData): Suggestion[] =>
  result.facts.setup !== undefined &&
  result.mainMeasure.measure !== "throughput" &&
  result.rows.length > 1 &&
  result.rows.every(({ workload, operations }) => workload.arrivals.process === "closed" && operations > 0)
    ? [["throughput", () => studyPlot(result, { y: "throughput" }), "optional"]]
    : [];

function outages(result: ResultData): Suggestion[] {
  const y = defaultColumns(result).find(
    (name) => readRecoveryMetric(name) && result.rows.some(({ measures }) => measures[name]),
  );
  const isNew = y !== undefined && y !== result.mainMeasure.measure && result.rows.length > 1;
  if (!isNew) return [];
  const subtitle = `The outage is the ${studyMetric("study: plot", y, result.rows).title}`;
  return [["outage", () => studyPlot(result, { y, yLabel: "outage", subtitle }), "optional"]];
}

const timelines = (result: ResultData): Suggestion[] =>
  result.facts.setup !== undefined && result.rows.every(({ system }) => system.faults?.length)
    ? [["timeline", () => timelinePlot(studySource(result)), "optional"]]
    : [];

function loadCurves(result: ResultData): Suggestion[] {
  const { rows, measurements } = result;
  const isMeasured = (name: string): boolean => measurements.some(({ metric }) => metric === name);
  if (!isMeasured("throughput")) {
    if (result.facts.setup === undefined || valuesOf(rows, "users").length < 2) return [];
    const draw = (): Chart => latencyThroughputPlot(studySource(result), { load: "users" });
    return [["latency-throughput", draw, "optional"]];
  }
  const source = studySource(result);
  const [load] = ["rate", "arrivals", "users", "clients"].filter((name) => {
    const values = valuesOf(rows, name);
    return values.length > 1 && values.every((value) => /^(?:closed:)?[\d.]+$/.test(String(value)));
  });
  const lines = new Set(rows.map(({ point }) => canonicalJson({ ...point, [load]: null })));
  const isDrawable =
    load !== undefined && lines.size <= SERIES_COLOURS.length && isMeasured(mainLatency(source));
  return isDrawable ? [["latency-throughput", () => latencyThroughputPlot(source, { load })]] : [];
}

/** @param isJoint whether each model's chart also shows the models of the other systems */
function comparisons(
  result: ResultData,
  specs: ResultData["study"]["compared"],
  isJoint = false,
  words: FigureWords = {},
): Suggestion[] {
  const leading = result.facts.measures.map(referenceText);
  return specs.flatMap(({ model, map }): Suggestion[] => {
    const isCompared = (name: string): boolean =>
      result.rows.some((row) =>
        row.comparisons.some((one) => one.model === model.id && one.measure === name && one.error !== null),
      );
    const measure = [...leading, ...map.map(({ reference }) => referenceText(reference))].find(isCompared);
    if (measure === undefined) return [];
    const draw = (): Chart =>
      comparisonPlot(result, { ...words, measure, ...(!isJoint && { model: model.id }) });
    return [[`comparison-${model.id}`, draw]];
  });
}

function attributions(result: ResultData): Suggestion[] {
  const traced = result.rows.filter((row) => row.attribution !== null);
  return traced.length > 0 && traced.length <= MAX_BARS
    ? [["attribution", () => attributionPlot(result, {})]]
    : [];
}
