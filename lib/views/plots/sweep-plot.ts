/** Charts metrics over a parameter for any kind of result, with series, panels, and model curves. */

import type { AxisInput } from "../../charts/axis.ts";
import type { Chart } from "../../charts/chart.ts";
import type { AxisUse } from "../../charts/coordinates.ts";
import type { FigureText } from "../../charts/figure-text.ts";
import {
  BARS_NOTE,
  LEVEL_NOTE,
  MISSING_NOTE,
  NAMES_SERIES,
  OF_ANY_ORIGIN,
} from "../../charts/figure-text.ts";
import { COLUMN_LABELS, type DotsFigureInput, dotsFigure } from "../../charts/figures/dots.ts";
import { seriesFigure } from "../../charts/figures/series.ts";
import type { PanelInput } from "../../charts/figures/series-input.ts";
import { hasPrediction, type ModelPoint, type SeriesInput } from "../../charts/figures/series-input.ts";
import { smallMultiples } from "../../charts/figures/small-multiples.ts";
import { refuseRowColors } from "../../charts/series-colors.ts";
import { UsageError } from "../../core/errors.ts";
import { asNote, type Note } from "../../core/warning.ts";
import { listed } from "../../core/words.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import { parameterNames } from "../tables/estimate-tables.ts";
import { relativeTo } from "./baseline.ts";
import {
  barNotes,
  hiddenStarWarnings,
  type ModelLine,
  modelNotes,
  noneSeenNotes,
  outOfRangeNotes,
  overlapNotes,
  starNotes,
} from "./figure-notes.ts";
import { headingOf, parameterSymbol, parameterTitle, pointLabel, valueLabel } from "./figure-text.ts";
import { referencesOf, withHeadings } from "./finishing.ts";
import { type Rival, rivalsOf, rowsFor } from "./rival-models.ts";
import {
  groupRows,
  isNumeric,
  type ModelValue,
  type PlotMetric,
  type PlotRow,
  type PlotSource,
  percentOf,
  selectMeasured,
  textOf,
  varyingIn,
  warnedRows,
} from "./source.ts";
import {
  type MetricAxis,
  metricAxis,
  needsName,
  parameterAxis,
  parameterScale,
  plainForCoordinates,
  subjectOfAxes,
  suitsBars,
} from "./sweep-axes.ts";
import { stableColors } from "./sweep-legend.ts";
import { type Line, legendParameter, linesOf } from "./sweep-lines.ts";
import { chooseSweep, type SweepChoice, type SweepPlotOptions } from "./sweep-options.ts";
import { lacksMeans, markedStates, missingCause, whiskerOf } from "./sweep-points.ts";

/** An x axis that shows a quantity other than the swept parameter, such as the achieved throughput. */
export interface DerivedAxis {
  readonly axis: AxisInput;
  /** Returns sentences for the caption, given the measurements that are drawn. */
  notes?(measured: readonly PlotRow[]): string[];
  simulated(row: PlotRow): number | undefined;
  predicted(row: PlotRow, changes: PointShape): ModelValue;
}

export interface SweepContext extends SweepChoice {
  readonly source: PlotSource;
  readonly options: SweepPlotOptions;
  readonly derived: DerivedAxis | undefined;
  readonly measured: readonly PlotRow[];
  /** Warnings about the measurements that cannot be drawn, and about transient values. */
  readonly warnings: readonly string[];
  /** The rows to circle, because a warning concerns them. */
  readonly warned: ReadonlySet<PlotRow>;
  readonly rivals: ReadonlyMap<string, readonly Rival[]>;
  /** The values of a non-numeric x parameter. A point's position is the index of its value. */
  readonly categories: readonly PointValue[] | null;
  readonly xScale: "linear" | "log";
}

/** Returns the parts of a builder's input that say what the error bars show. */
function intervalWords({ source, options: { whisker } }: SweepContext, method: readonly Note[]): object {
  const intervals = method.find(({ code }) => code === "intervals");
  const meaning = source.barsMeaning && ((marks: string): string => `${marks}: ${source.barsMeaning}`);
  return {
    level: percentOf(source),
    [LEVEL_NOTE]: intervals?.brief ?? intervals?.text,
    [BARS_NOTE]: whisker ? () => `Whiskers: ${whisker}` : meaning,
  };
}

/** The options that need a numeric x axis. */
export const NUMERIC_X_KEYS = ["xScale", "xRange", "knees", "target", "panels", "along", "curves"] as const;

const TRANSIENT = "the chart includes points without a steady state, whose values depend on the run length";

/** What a chart draws for the metrics of one y axis. */
interface Drawn {
  readonly context: SweepContext;
  /** A point of each panel. */
  readonly points: readonly PointShape[];
  readonly titles: readonly string[];
  readonly panels: readonly PanelInput[];
  readonly axisFor: (uses?: readonly AxisUse[]) => MetricAxis;
  readonly x: AxisInput;
  /** The x axis before it is fitted to the values. */
  readonly parameter: AxisInput;
  readonly notes: readonly (Note | string)[];
}

/** @param above the upper row, if this is the lower one. Only the upper row circles its doubtful points. */
export function drawnOf(
  where: string,
  given: PlotSource,
  options: SweepPlotOptions,
  derived?: DerivedAxis,
  above?: SweepContext,
): Drawn {
  const titled = options?.headings === undefined ? given : withHeadings(where, given, options);
  const source = options?.baseline === undefined ? titled : relativeTo(where, titled, options.baseline);
  const own = contextOf(where, source, options, derived);
  const context = above ? { ...own, warned: new Set<PlotRow>() } : own;
  const { rows, x, metrics, categories } = context;
  const groups = groupRows([...rows, ...context.measured], context.panels);
  const points = groups.map(([{ point }]) => point);
  const titles = points.map((point) => panelLabels(context, point).join(", "));
  const lines = groups.map((group) => linesOf(context, group));
  const heights = heightsOf(lines.flat());
  if (heights.length === 0 && !hasMarks(context, lines.flat())) throw noValues(where, metrics[0]);
  const axisFor = (uses?: readonly AxisUse[]): MetricAxis =>
    metricAxis(where, context, heights, lines.flat().map(heightsOfLine), uses);
  const y = axisFor();
  const parameter = derived?.axis ?? { name: titleOf(context, x), dimension: source.unitOf(x) };
  const references = referencesOf(where, context, parameter.dimension ?? "one", y.dimension ?? "one");
  const panels = lines.map((own) => ({ series: seriesOf(own, y.scale), ...references }));
  const drawn = panels.flatMap(({ series }) => series);
  const along = parameterAxis(where, context, parameter, drawn);
  const stars = context.measured.flatMap((row) => metrics.flatMap(({ key }) => row.estimate(key) ?? []));
  const models = lines.flatMap((own, i) => modelLines(own, titles[i]));
  const notes = [
    ...starNotes(source.isMeasured ? [] : context.measured.flatMap(({ experiment }) => experiment ?? [])),
    ...(derived?.notes?.(context.measured) ?? []),
    ...modelNotes(models, along),
    ...(categories === null && panels.length === 1 && !source.tolerance
      ? overlapNotes(drawn, y.scale, legendHeading(context))
      : []),
    ...(y.scale === "log" ? [] : noneSeenNotes(drawn)),
    ...seriesNotes(context),
    ...outOfRangeNotes(drawn, y.range),
    ...barNotes(methodNotes(context), drawn, stars),
  ];
  return {
    context: withCurveWarnings(context, lines.flat()),
    points,
    titles,
    panels,
    axisFor,
    x: along,
    parameter,
    notes,
  };
}

function legendHeading(context: SweepContext): string | undefined {
  const parameter = legendParameter(context);
  return parameter && (headingOf(context.source, parameter) ?? parameterSymbol(parameter));
}

/** Returns the parts of a builder's input that hold the text and the colors of one or two y axes. */
export function wordsOf(
  where: string,
  given: PlotSource,
  parts: readonly Drawn[],
  subject: string,
): FigureText {
  const [{ context, parameter }] = parts;
  const { source, options, rows, x, categories } = context;
  const named = rows[0].study ? parameterNames(rows) : varyingIn(source.rows);
  const notes = parts.flatMap((part) => part.notes);
  // Both rows come from the same runs, so one sentence explains their error bars.
  const texts = notes.map(asNote).map(({ code, text }) => (code === "intervals" ? code : text));
  // Measurements that one row shows are not missing, although the other row has none.
  const measured = parts.filter((part) => part.context.measured.length > 0);
  const shown = {
    quantity: source.subject ?? subjectOfAxes(context, parameter.name, subject),
    rows,
    notes: parts.length === 1 ? notes : notes.filter((_, i) => texts.indexOf(texts[i]) === i),
    parameters: named.filter((name) => name !== x && !context.series.includes(name)),
    plotted:
      source.about ??
      parts.flatMap((part) => part.context.metrics.map(({ key }) => given.metric(where, key))),
    warnings: [
      ...new Set((measured.length > 0 ? measured : [parts[0]]).flatMap((part) => part.context.warnings)),
    ],
    isCircled: categories === null && context.warned.size > 0,
  };
  const heading = legendHeading(context);
  const ofMarks = {
    [MISSING_NOTE]: missingCause(context),
    [OF_ANY_ORIGIN]: source.isOwn && !source.isMeasured,
  };
  return {
    ...textOf(source, options, shown),
    ...stableColors(where, source, context.series, options),
    ...intervalWords(context, methodNotes(context)),
    ...ofMarks,
    ...(heading && { seriesName: heading, [NAMES_SERIES]: needsName(context, context.series[0]) }),
  };
}

/** Draws a line chart, one line chart per panel, or bars if the x parameter is not numeric. */
export function sweepPlot(
  where: string,
  given: PlotSource,
  options: SweepPlotOptions,
  derived?: DerivedAxis,
): Chart {
  const drawn = drawnOf(where, given, options, derived);
  const { context, titles, panels, axisFor, x } = drawn;
  const { source } = context;
  const y = axisFor();
  const common = wordsOf(where, given, [drawn], y.name);
  if (context.categories !== null)
    return categoryFigure(source, { ...common, ...categoryInput(where, context, panels[0].series, axisFor) });
  const plain = plainForCoordinates(["y"], axisFor, (axis) => ({ y: axis }));
  const axes = { x, y, ...plain, ...(source.isMeasured ? { points: "measured" as const } : {}) };
  if (context.panels.length === 0) return seriesFigure({ ...common, ...axes, ...panels[0] });
  return smallMultiples({
    ...common,
    ...axes,
    sharesY: true,
    ...(options.columns === undefined ? {} : { columns: options.columns }),
    panels: panels
      .map((panel, i) => ({ title: titles[i], ...panel }))
      .filter(({ series }) => series.length > 0),
  });
}

function categoryFigure({ labelsColumns }: PlotSource, input: DotsFigureInput): Chart {
  const { xLabel, yLabel, ...others } = input;
  const labels = { [COLUMN_LABELS]: [xLabel, yLabel], ...(xLabel && { showsName: true }) };
  return dotsFigure(labelsColumns ? { ...others, ...labels } : input);
}

/** Returns the names, the axis, and the form of a chart of categories. */
function categoryInput(
  where: string,
  context: SweepContext,
  series: readonly SeriesInput[],
  axisFor: (uses?: readonly AxisUse[]) => MetricAxis,
): DotsFigureInput {
  const { source, options, x, categories, measured } = context;
  const names = (categories ?? []).map((value) => valueLabel(source, x, value));
  if (context.series.length === 0) refuseRowColors(where, x, names, options.colors);
  const formOn = (axis: MetricAxis): Pick<DotsFigureInput, "x" | "bars"> => ({
    x: axis,
    bars: options.bars ?? (measured.length === 0 && suitsBars(axis, names.length, series)),
  });
  const values = { ...formOn(axisFor()), ...plainForCoordinates(["x", "y"], axisFor, formOn) };
  return { name: titleOf(context, x), showsName: needsName(context, x), names, series, ...values };
}

/** Whether a chart without any value still shows something: a model, or the marks of points without a steady state. */
const hasMarks = (context: SweepContext, lines: readonly Line[]): boolean =>
  lines.some(({ input }) => input.model?.length) ||
  (context.rows.every(lacksMeans) && markedStates(context).length > 0);

/** Whether a point's label shows the value of a setting without its name. */
const lacksName = (context: SweepContext, point: PointShape, name: string): boolean =>
  needsName(context, name) &&
  pointLabel(context.source, point, [name]) === valueLabel(context.source, name, point[name] ?? "");

const titleOf = ({ source }: SweepContext, name: string): string =>
  headingOf(source, name) ?? parameterTitle(name);

/** @param isShort whether a value with a unit stands without its name */
export function panelLabels(context: SweepContext, point: PointShape, isShort = false): string[] {
  const { source } = context;
  return context.panels.flatMap((name) => {
    if (isShort && source.unitOf(name) !== "one") return valueLabel(source, name, point[name]);
    const label = pointLabel(source, point, [name]);
    return label && lacksName(context, point, name) ? `${titleOf(context, name)} = ${label}` : label || [];
  });
}

/** Says why a curve has no point in any panel, in the caption and on the console. */
function withCurveWarnings(context: SweepContext, lines: readonly Line[]): SweepContext {
  const warnings = Object.keys(context.options.curves ?? {}).flatMap((name) => {
    const own = lines.filter(({ curve }) => curve?.name === name);
    if (own.some(({ input }) => input.model?.length)) return [];
    return `the curve ${name} is not drawn, because ${own[0]?.curve?.failure ?? "it has a value at only one point"}`;
  });
  for (const warning of warnings) console.error(`plot: Warning: ${warning}`);
  return { ...context, warnings: [...context.warnings, ...warnings] };
}

/** Names the settings of the series, if their labels do not. */
function seriesNotes(context: SweepContext): string[] {
  const { rows, series } = context;
  const isNeeded =
    !legendParameter(context) &&
    series.some((name) => rows.some(({ point }) => lacksName(context, point, name)));
  return isNeeded ? [`Series: ${listed(series.map((name) => titleOf(context, name)))}`] : [];
}

const noValues = (where: string, { key, statistic }: PlotMetric): UsageError =>
  new UsageError(
    `${where}: ${key} must have a value for at least 1 point, got none${/^p\d/.test(statistic) ? "; a percentile needs a steady state and enough operations per run" : ""}`,
  );

/** Returns the values that decide the scale of the y axis. Compared models count only if nothing else does. */
function heightsOf(lines: readonly Line[]): number[] {
  const heights = lines.flatMap(({ input: { simulated = [], measured = [] }, titles = [], swept }) => [
    ...[...simulated, ...measured].map(({ y }) => y),
    ...(titles.length === 0 ? swept : []),
  ]);
  return heights.length > 0 ? heights : lines.flatMap(({ swept }) => swept);
}

const heightsOfLine = (line: Line): number[] => heightsOf([line]);

/** Labels the models of one panel for the caption. */
const modelLines = (lines: readonly Line[], panel: string): ModelLine[] =>
  lines.flatMap(({ input: { model = [] }, label, titles = [] }) =>
    (hasPrediction({ model }) ? titles : []).map(({ title, category }) => ({
      title,
      label: [category, label, panel].filter(Boolean).join(", "),
      model,
    })),
  );

/** Describes the runs behind the lines that are drawn. */
function methodNotes(context: SweepContext): Note[] {
  const { source, options, rows, metrics, rivals, derived } = context;
  const keys = metrics.map(({ key }) => key);
  const modeled = options.models === false || options.model ? [] : keys;
  const byRival = [...rivals.values()].flat().flatMap((rival) => rowsFor(rival, rows));
  const notes = source.notes([...rows, ...byRival], modeled, keys).map(asNote);
  return notes.map((note) => {
    // The caption explains the marks, so only the method lists their points.
    if (note.code === "unsteady" && markedStates(context).length > 0) return { ...note, code: "marked" };
    // Whiskers take the place of the error bars.
    if (options.whisker && note.code === "intervals")
      return { code: "runs", text: `Estimates have ${note.text}` };
    // An axis of rates already shows that equal loads are different rates.
    return derived && note.code === "load" ? { ...note, brief: "" } : note;
  });
}

function contextOf(
  where: string,
  source: PlotSource,
  options: SweepPlotOptions,
  derived: DerivedAxis | undefined,
): SweepContext {
  const chosen = chooseSweep(where, source, options);
  const { x, series, panels, metrics } = chosen;
  const rows = chosen.rows.map(
    (row): PlotRow => ({ ...row, estimate: (metric) => row.estimate(metric, options.transient) }),
  );
  const selected = selectMeasured(source, rows, [x, ...series, ...panels], options.at);
  const hasY = (row: PlotRow): boolean => metrics.some(({ key }) => row.estimate(key));
  const hasX = (row: PlotRow): boolean => !derived || derived.simulated(row) !== undefined;
  const measured = selected.filter((row) => hasY(row) && hasX(row));
  const warn = (lacks: (row: PlotRow) => boolean, needed: string): string[] =>
    hiddenStarWarnings(
      selected
        .filter(lacks)
        .map((row) => (row.metrics ?? []).map((name) => source.metric(where, name).title)),
      selected.length,
      needed,
    );
  const warnings = [
    ...warn((row) => !hasY(row), metrics.map(({ title }) => title).join(" or ")),
    ...warn((row) => hasY(row) && !hasX(row), derived?.axis.name ?? x),
    ...(options.transient && rows.some(({ study }) => study && !hasMeans(study.row.state))
      ? [TRANSIENT]
      : []),
  ];
  const whisker = options.whisker && source.metric(where, whiskerOf(metrics[0], options.whisker)).key;
  if (whisker && rows.some((row) => hasY(row) && !row.estimate(whisker)))
    throw new UsageError(
      `${where}: whisker needs ${whisker} at every point; a percentile needs enough operations per run`,
    );
  // The caller's curves take the place of further models.
  const rivals = options.models === false || options.model || options.curves ? new Map() : rivalsOf(chosen);
  const choice = { ...chosen, rows, measured, warnings, rivals, warned: warnedRows(rows, metrics) };
  const values = [...rows, ...measured].map(({ point }) => point[x]);
  if (values.includes(undefined as never))
    throw new UsageError(`${where}: every result must have the parameter ${x}, got one without it`);
  if (options.columns !== undefined && options.panels === undefined)
    throw new UsageError(`${where}: columns needs the "panels" option, got none`);
  if (isNumeric(rows, x) && !options.bars) {
    const positions = derived ? rows.flatMap((row) => derived.simulated(row) ?? []) : (values as number[]);
    const xScale =
      options.xScale ??
      derived?.axis.scale ??
      parameterScale(positions, derived?.axis.dimension ?? source.unitOf(x), options);
    return { ...choice, source, options, derived, categories: null, xScale };
  }
  for (const name of NUMERIC_X_KEYS)
    if (options[name] !== undefined)
      throw new UsageError(
        `${where}: ${name} needs a numeric x axis, got ${options.bars ? "bars" : `${x} ${values[0]}`}`,
      );
  if (derived !== undefined) throw new UsageError(`${where}: ${x} must be numeric, got ${values[0]}`);
  return { ...choice, source, options, derived, categories: [...new Set(values)], xScale: "linear" };
}

function seriesOf(lines: readonly Line[], scale: "linear" | "log"): SeriesInput[] {
  const fits = (point: ModelPoint): boolean => scale === "linear" || !("y" in point) || point.y > 0;
  return lines
    .map(({ input }) => ({ ...input, model: input.model?.filter(fits) ?? [] }))
    .filter(({ simulated = [], measured = [], overloaded = [], missing = [], model }) =>
      [simulated, measured, overloaded, missing, model].some(({ length }) => length > 0),
    );
}
