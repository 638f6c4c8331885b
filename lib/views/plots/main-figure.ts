/** Decides what the main figure of a result shows: its quantity, the roles of the swept settings, and its form. */

import type { Chart } from "../../charts/chart.ts";
import { SERIES_COLOURS } from "../../charts/palette.ts";
import { extent } from "../../charts/ticks.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { listed } from "../../core/words.ts";
import { predictedMetrics } from "../../measure/comparison/predicted-metrics.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { hasQuantiles, metricIn, readMetric, referenceText } from "../../measure/metrics/metrics.ts";
import type { PointValue } from "../../measure/planning/points.ts";
import { withLoadModels } from "../../results/load-models.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { simulatedAt } from "../../results/row-estimates.ts";
import { readRecoveryMetric } from "../../simulation/recovery-metric-names.ts";
import { plotEstimates } from "../common.ts";
import { shownMetric } from "../highest-load.ts";
import { studyMetric } from "../study-metric.ts";
import { defaultColumns } from "../tables/default-columns.ts";
import { downsample } from "./downsample.ts";
import { type FixedValues, parameterTitle, studyTitle, WORD_KEYS } from "./figure-text.ts";
import { loadOrRatePlot } from "./rate-axis.ts";
import type { PlotSource } from "./source.ts";
import { countLines, countValues, groupRows, isNumeric, selectRows, valuesOf, varyingIn } from "./source.ts";
import { studySource } from "./study-source.ts";
import { sweepLayout } from "./sweep-layout.ts";
import { chooseMetrics, defaultX, type PlotOptions, type SweepPlotOptions } from "./sweep-options.ts";
import { NUMERIC_X_KEYS } from "./sweep-plot.ts";

/** Most statistics that the markers of several series can tell apart. */
const MAX_STATISTICS = 3;
/** Most values of a numeric setting that get a group of bars each. */
const MAX_GROUPS = 6;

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

/** Options that describe the main metric, so that a crash sweep does not lead with its outage. */
const METRIC_KEYS = [
  "yLabel",
  "yUnit",
  "yRange",
  "target",
  "transient",
  "headings",
  "layout",
  ...VALUE_KEYS,
] as const;

/**
 * Draws the main figure of a result, for `StudyResult.plot` and for the export. Options for text and style keep the
 * default chart's data. With options that select parameters or values, the chart shows only the requested statistics,
 * by default that of the main metric.
 */
export function studyPlot(result: ResultData, options: SweepPlotOptions = {}): Chart {
  const sets = (keys: readonly (keyof SweepPlotOptions)[]): boolean =>
    keys.some((key) => options[key] !== undefined);
  if (typeof options !== "object" || options === null) return plot(result, options);
  const compared = withLoadModels(result, [options.y ?? []].flat());
  if (compared !== result) return studyPlot(compared, options);
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  const describesMetric = sets(METRIC_KEYS) || Boolean(options.title);
  const outage =
    result.facts.settings.measures === null && !describesMetric ? outageOptions(result) : undefined;
  if (outage !== undefined) return studyPlot(result, { ...outage, ...given });
  const shown = downsample(result);
  const groupings = (result.facts.settings.by ?? []).filter((name) => countValues(shown.rows, name) > 1);
  if (groupings.length > 0 && !sets(["series", "panels"]))
    return plot(shown, {
      ...groupLayout(rowsAt(shown, options.at), groupings[0], options.x),
      ...given,
    });
  const parts = sweepParts(shown);
  if (parts.length === 0) return sets(LAYOUT_KEYS) ? plot(result, given) : unsweptFigure(result, given);
  const mayBeBars =
    parts.length === 1 &&
    shown.measurements.length === 0 &&
    !sets([...LAYOUT_KEYS, ...NUMERIC_X_KEYS, "bars", "layout"]);
  if (mayBeBars && isCoarse(shown.rows, parts[0])) given["bars"] = "vertical";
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

export const rowsAt = ({ rows, study }: ResultData, at?: FixedValues): StudyRow[] =>
  selectRows("study: plot", { rows, unitOf: (name) => study.unitOf(name) }, at);

/** Makes the groups rows of dots, or lines along a numeric axis. If other lines are needed, each group gets a panel. */
function groupLayout(rows: readonly StudyRow[], grouping: string, x: string | undefined): SweepPlotOptions {
  const others = varyingIn(rows).filter((name) => name !== grouping);
  if (!(x === undefined ? others : [x]).some((name) => isNumeric(rows, name))) return { x: grouping };
  // Tags differ between systems. Without an explicit series, the legend would omit the systems.
  const named = grouping === "tag" &&
    others.length === 2 &&
    others.includes("system") && { series: "system" };
  return others.length > 1 ? { panels: grouping, ...named } : { series: grouping };
}

export const plotSource = (result: ResultData, warnings: readonly Warning[] = []): PlotSource => ({
  ...studySource(result, { everyModel: true }),
  hasLegendHeading: true,
  warnings,
});

export const plot = (result: ResultData, options: SweepPlotOptions, warnings?: readonly Warning[]): Chart =>
  loadOrRatePlot("study: plot", plotSource(result, warnings), options);

/** Charts the statistics of metrics as dots, for a result without a sweep. Both scales apply to the values. */
function unsweptFigure(result: ResultData, options: SweepPlotOptions): Chart {
  const { rows, warnings } = result;
  const { y, quantiles, xScale, yScale = xScale, transient, models, ...words } = options;
  const selects = y !== undefined || quantiles !== undefined;
  const needsSweep = Object.keys(words).some((key) => !WORD_KEYS.includes(key));
  const isOverloaded = rows.some(({ state }) => state === "unstable");
  if (needsSweep || (rows.length !== 1 && (selects || isOverloaded))) return plot(result, options);
  const source = studySource(result);
  const metrics = chooseMetrics("study: plot", source, options);
  const [{ key, quantity, dimension, statistic }] = metrics;
  const [row] = rows.length === 1 ? source.rows : [];
  const labels = Object.keys(rows[0]?.measures[metricIn(key)]?.quantiles ?? {});
  const isWhole =
    metrics.length === 1 && (y === undefined || statistic === "mean") && quantiles === undefined;
  const entries = isWhole
    ? [["mean", metricIn(key)], ...labels.map((label) => [label, `${metricIn(key)}.${label}`])]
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
  const { quantiles: _, ...plain } = parts[0];
  const first = { ...(given.y === undefined ? parts[0] : plain), ...given, x: parts[0].x };
  if (parts.length === 1) return plot(result, first);
  const { rows } = result;
  const { at = {}, x, y = "", quantiles } = first;
  const panels = given.bars ? undefined : panelLayout(rows, given.y === undefined ? parts[0] : plain);
  if (panels !== undefined) return plot(result, { ...panels, ...given });
  if (fitsPalette(rows, x)) return plot(result, { x, y, ...(quantiles && { quantiles }), ...given });
  return plot(result, first, hiddenPoints(rows, rowsAt(result, at), at));
}

/** Returns a warning if a figure's own choice of values leaves out some rows. */
export function hiddenPoints(
  rows: readonly StudyRow[],
  shown: readonly StudyRow[],
  at: FixedValues,
): Warning[] {
  if (shown.length === rows.length) return [];
  const names = Object.keys(at).filter((name) => [at[name]].flat().length < countValues(rows, name));
  const message = `only ${shown.length} of ${rows.length} points are shown; other values of ${listed(names.map(parameterTitle))} are left out`;
  return [warningOf("hidden-points", message)];
}

/** Returns the options that draw a whole sweep as panels, or undefined if it does not fit. */
function panelLayout(
  rows: readonly StudyRow[],
  { at: _, ...options }: PlotOptions,
): SweepPlotOptions | undefined {
  const { x } = options;
  const { at, ...roles } = sweepLayout(rows, x);
  const hasRates = rows.every(({ rate }) => rate !== undefined);
  const isAxis = isNumeric(rows, x) || (x === "rate" && hasRates);
  if (!isAxis || roles.panels.length === 0 || Object.keys(at).length > 0) return undefined;
  // Each line has its own capacity, which only an axis of rates shows.
  return { ...options, ...roles, ...(x === "load" && hasRates && { x: "rate" }) };
}

/** Whether every line along `x` can have its own color. */
const fitsPalette = (rows: readonly StudyRow[], x: string): boolean =>
  countLines(rows, x) <= SERIES_COLOURS.length;

/**
 * Whether a numeric x axis has too little to show for lines. That is so with two values for several series, and with a
 * zero among values that need a log axis.
 */
function isCoarse(rows: readonly StudyRow[], { x, series }: PlotOptions): boolean {
  const values = valuesOf(rows, x).map(Number);
  if (values.some(Number.isNaN)) return false;
  if (values.length === 2) return series !== undefined;
  const [low, high] = extent(values.filter(Boolean));
  return values.length <= MAX_GROUPS && values.includes(0) && high > 20 * low;
}

/** Least distance between a p99 and its mean, as a fraction of the largest p99, at which a marker does not hide the mean. */
const DISTINCT_TAIL = 0.05;
/** Ratio of the largest p99 to the largest mean above which a gap between the mean and its model would be hard to see. */
const SQUEEZING_TAIL = 2.5;

function hasOwnTail(rows: readonly StudyRow[], measure: string): boolean {
  const pairs = rows.flatMap((row) => {
    const [mean, p99] = ["mean", "p99"].map((statistic) => simulatedAt(row, { measure, statistic })?.mean);
    return mean === undefined || p99 === undefined ? [] : [{ mean, p99 }];
  });
  const [, top] = extent(pairs.map(({ p99 }) => p99));
  if (top > SQUEEZING_TAIL * extent(pairs.map(({ mean }) => mean))[1]) return false;
  return pairs.some(({ mean, p99 }) => Math.abs(p99 - mean) > DISTINCT_TAIL * top);
}

/** Splits a sweep into charts of the main metric, each with one parameter for x and one for the series. */
export function sweepParts(result: ResultData): PlotOptions[] {
  const { rows } = result;
  const reference = readMetric("study: plot", shownMetric(result));
  const { measure } = reference;
  const x = defaultX(rows);
  const hasMarks =
    rows.some((row) => simulatedAt(row, reference)) || !rows.some(({ state }) => hasMeans(state));
  if (x === undefined || !hasMarks) return [];
  const [series, ...fixed] = varyingIn(rows).filter((name) => name !== x);
  // The p99 would double several series, and a measured mean could be mistaken for it. Beside a user's model
  // of the mean alone, it would squeeze the gap.
  const chosen = result.study.compared.filter(({ protocols }) => protocols === undefined);
  const p99 =
    series === undefined &&
    reference.statistic === "mean" &&
    chosen.every(({ model }) => `${measure}.p99` in predictedMetrics(model)) &&
    result.measurements.every(({ metric }) => metric !== measure) &&
    hasQuantiles(measure) &&
    hasOwnTail(rows, measure);
  const asked = (result.facts.settings.measures ?? [])
    .filter((one) => one.measure === measure && rows.some((row) => simulatedAt(row, one)))
    .map(({ statistic }) => statistic)
    .slice(0, series === undefined ? undefined : MAX_STATISTICS);
  const combinations = groupRows(rows, fixed).map(([{ point }]) =>
    Object.fromEntries(fixed.map((name) => [name, point[name]])),
  );
  const parts =
    series === undefined ? [{}] : splitByPalette(valuesOf(rows, series)).map((list) => ({ [series]: list }));
  const all: FixedValues[] = combinations.flatMap((at) => parts.map((part) => ({ ...at, ...part })));
  return all.map((at) => ({
    x,
    y: referenceText(reference),
    ...(series === undefined ? {} : { series }),
    at,
    ...(asked.length > 1 ? { quantiles: asked } : p99 ? { quantiles: ["mean", "p99"] } : {}),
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

/** Returns the options that chart the outage of a sweep with a fault, unless that is the main metric. */
export function outageOptions(result: ResultData): SweepPlotOptions | undefined {
  const y = defaultColumns(result).find(
    (name) => readRecoveryMetric(name) && result.rows.some(({ measures }) => measures[name]),
  );
  if (y === undefined || y === result.mainMeasure.measure || result.rows.length < 2) return undefined;
  const subtitle = `the outage is the ${studyMetric("study: plot", y, result.rows).title}`;
  return { y, headings: { [y]: "mean outage" }, subtitle };
}

/** Returns the metric of a result's main figure. */
export const leadingMetric = (result: ResultData): string =>
  `${(result.facts.settings.measures === null && outageOptions(result)?.y) || shownMetric(result)}`;
