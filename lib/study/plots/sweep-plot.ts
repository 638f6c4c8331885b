/** Charts metrics over a parameter for any kind of result, with series, panels, and model curves. */

import type { AxisInput } from "../../charts/axis.ts";
import type { Chart } from "../../charts/chart.ts";
import { BARS_NOTE, LEVEL_NOTE } from "../../charts/figure-text.ts";
import { dotsFigure } from "../../charts/figures/dots.ts";
import { seriesFigure } from "../../charts/figures/series.ts";
import {
  type EstimatePoint,
  hasPrediction,
  limitsOf,
  type ModelPoint,
  type SeriesInput,
} from "../../charts/figures/series-input.ts";
import { smallMultiples } from "../../charts/figures/small-multiples.ts";
import { refuseRowColors } from "../../charts/series-colors.ts";
import { UnstableError, UsageError } from "../../core/errors.ts";
import { asNote, type Note } from "../../core/warning.ts";
import { hasMeans } from "../diagnosis/state.ts";
import type { PointShape, PointValue } from "../planning/points.ts";
import { relativeTo } from "./baseline.ts";
import {
  axisUnit,
  barNotes,
  hiddenStarWarnings,
  type ModelLine,
  modelNotes,
  noneSeenNotes,
  overlapNotes,
  starNotes,
} from "./figure-notes.ts";
import { axisName, parameterSymbol, parameterTitle, pointLabel, scaleOf, valueLabel } from "./figure-text.ts";
import { curveOf, denseSamples, type Sample } from "./model-curve.ts";
import { type Rival, rivalsOf, rowsFor } from "./rival-models.ts";
import {
  groupRows,
  isNumeric,
  type ModelValue,
  type PlotMetric,
  type PlotRow,
  type PlotSource,
  parametersOf,
  percentOf,
  selectMeasured,
  textOf,
  varyingIn,
  warnedRows,
} from "./source.ts";
import { inPercent, metricAxis, SELF_EXPLANATORY, subjectOfAxes, suitsBars } from "./sweep-axes.ts";
import { metricLabel, stableColors } from "./sweep-legend.ts";
import { chooseSweep, type SweepChoice, type SweepPlotOptions } from "./sweep-options.ts";
import { estimatePoint, gapsOf, whiskerOf } from "./sweep-points.ts";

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

/** A line of the chart, and the facts that its caption and its axes need. */
interface Line {
  readonly input: SeriesInput;
  /** The name of the series in the caption, such as `n = 3`. */
  readonly label?: string;
  /** The title of the line's model, or of each category's model if they differ in a dot plot. */
  readonly titles?: readonly { readonly title: string; readonly category?: string }[];
  /** The model's values at the swept points. The values between them may diverge. */
  readonly swept: readonly number[];
}

const CLUSTER_SIZES = ["nodes", "n", "replicas", "members"];

function levelNote(method: readonly Note[]): string | undefined {
  const intervals = method.find(({ code }) => code === "intervals");
  return intervals?.brief ?? intervals?.text;
}

const TRANSIENT = "the chart includes points without a steady state, whose values depend on the run length";

/** Draws a line chart, one line chart per panel, or bars if the x parameter is not numeric. */
export function sweepPlot(
  where: string,
  given: PlotSource,
  options: SweepPlotOptions,
  derived?: DerivedAxis,
): Chart {
  const source = options?.baseline === undefined ? given : relativeTo(where, given, options.baseline);
  const context = contextOf(where, source, options, derived);
  const { rows, x, metrics, categories, xScale, warned, warnings } = context;
  const groups = groupRows([...rows, ...context.measured], context.panels);
  const titles = groups.map(([{ point }]) => pointLabel(source, point, context.panels));
  const lines = groups.map((group) => linesOf(context, group));
  const heights = heightsOf(lines.flat());
  if (heights.length === 0 && !lines.flat().some(({ input }) => input.model?.length))
    throw noValues(where, metrics[0]);
  const y = metricAxis(context, heights, lines.flat().map(heightsOfLine));
  const panels = lines.map((own) => panelOf(own, y.scale, options));
  const xAxis = derived?.axis ?? { name: parameterTitle(x), dimension: source.unitOf(x) };
  const drawn = panels.flatMap(({ series }) => series);
  const swept = rows.map(({ point }) => point[x] as number);
  const percent = derived ? {} : inPercent(x, swept, options, "x");
  const along = { ...axisUnit(xAxis.dimension ?? "one", xScale, drawn, swept), ...percent };
  const [method, heading] = [methodNotes(context), legendParameter(context)];
  const stars = context.measured.flatMap((row) => metrics.flatMap(({ key }) => row.estimate(key) ?? []));
  const models = lines.flatMap((own, i) => modelLines(own, titles[i]));
  const notes = [
    ...starNotes(source.isMeasured ? [] : context.measured.flatMap(({ experiment }) => experiment ?? [])),
    ...(derived?.notes?.(context.measured) ?? []),
    ...modelNotes(models, along),
    ...(categories === null && panels.length === 1 ? overlapNotes(drawn, y.scale) : []),
    ...noneSeenNotes(drawn),
    ...barNotes(method, drawn, stars),
  ];
  const quantity = source.subject ?? subjectOfAxes(context, xAxis.name, y.name);
  const parameters = (rows[0].study ? parametersOf(rows) : varyingIn(source.rows)).filter(
    (name) => name !== x && !context.series.includes(name),
  );
  const plotted = metrics.map(({ key }) => given.metric(where, key));
  const isCircled = categories === null && warned.size > 0;
  const shown = { quantity, rows, notes, parameters, plotted, warnings, isCircled };
  const common = {
    ...textOf(source, options, shown),
    ...stableColors(where, source, context.series, options),
    level: percentOf(source),
    [LEVEL_NOTE]: levelNote(method),
    [BARS_NOTE]: options.whisker && `Whiskers: ${options.whisker}`,
    ...(heading && { seriesName: parameterSymbol(heading) }),
  };
  if (categories !== null) {
    const [{ series }, names] = [panels[0], categories.map((value) => valueLabel(source, x, value))];
    if (context.series.length === 0) refuseRowColors(where, x, names, options.colors);
    const bars = options.bars ?? (stars.length === 0 && suitsBars(y, names.length, series));
    const showsName = !SELF_EXPLANATORY.includes(x) && rows.every(({ study }) => study?.result.facts.setup);
    return dotsFigure({ ...common, name: xAxis.name, showsName, names, x: y, series, bars });
  }
  const axes = {
    x: { ...xAxis, ...along, name: axisName(xAxis.name, along.dimension), scale: xScale },
    y,
    ...(source.isMeasured ? { points: "measured" as const } : {}),
  };
  if (context.panels.length === 0) return seriesFigure({ ...common, ...axes, ...panels[0] });
  return smallMultiples({
    ...common,
    ...axes,
    ...(options.columns === undefined ? {} : { columns: options.columns }),
    panels: panels
      .map((panel, i) => ({ title: titles[i], ...panel }))
      .filter(({ series }) => series.length > 0),
  });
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

/** Returns the parameter that heads the legend, if every series is one of its values. */
const legendParameter = ({ source, series, options }: SweepContext): string | undefined =>
  source.hasLegendHeading && series.length === 1 && options.curves === undefined ? series[0] : undefined;

/** Describes the runs behind the lines that are drawn. */
function methodNotes({ source, options, rows, metrics, rivals, derived }: SweepContext): Note[] {
  const keys = metrics.map(({ key }) => key);
  const modeled = options.models === false || options.model ? [] : keys;
  const byRival = [...rivals.values()].flat().flatMap((rival) => rowsFor(rival, rows));
  const notes = source.notes([...rows, ...byRival], modeled, keys).map(asNote);
  return notes.map((note) => {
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
      scaleOf(positions, derived?.axis.dimension ?? source.unitOf(x));
    return { ...choice, source, options, derived, categories: null, xScale };
  }
  for (const name of ["xScale", "knees", "target", "panels", "along", "curves"] as const)
    if (options[name] !== undefined)
      throw new UsageError(
        `${where}: ${name} needs a numeric x axis, got ${options.bars ? "bars" : `${x} ${values[0]}`}`,
      );
  if (derived !== undefined) throw new UsageError(`${where}: ${x} must be numeric, got ${values[0]}`);
  return { ...choice, source, options, derived, categories: [...new Set(values)], xScale: "linear" };
}

/** Calls a user's function. Calling a model that has no steady state throws, which counts as unstable. */
function valueOrUnstable(evaluate: () => number | null | undefined): ModelValue {
  try {
    const value = evaluate();
    return typeof value === "number" && Number.isFinite(value) ? value : undefined;
  } catch (error) {
    if (error instanceof UnstableError) return "unstable";
    throw error;
  }
}

function unstableReason(value: ModelValue): string | null {
  if (typeof value !== "string" || value === "inapplicable") return null;
  return value === "unstable" ? "no steady state" : value;
}

const isSimulated = ({ experiment }: PlotRow): boolean => experiment === undefined;

/** Builds the lines of one panel from its simulated and measured rows. */
function linesOf(context: SweepContext, rows: readonly PlotRow[]): Line[] {
  const own = groupRows(rows, context.series).flatMap((group) =>
    context.metrics.flatMap((metric) => metricLines(context, group, metric)),
  );
  const perValue = groupRows(rows.filter(isSimulated), [context.x]).map(([row]) => row);
  const curves = Object.entries(context.options.curves ?? {}).map(([series, curve]): Line => {
    const evaluate = (row: PlotRow, changes: PointShape): ModelValue =>
      valueOrUnstable(() => curve({ ...row.point, ...changes }));
    const { swept, ...model } = modelOf(context, perValue, evaluate, true);
    return { input: { series, measure: own[0].input.measure ?? "", ...model }, swept };
  });
  return [...own, ...curves];
}

/** Builds the line of one series and metric. Each model and experiment after the first gets a separate line. */
function metricLines(context: SweepContext, group: readonly PlotRow[], metric: PlotMetric): Line[] {
  const { source, options, metrics } = context;
  const { model, transform = (value: number): number => value } = options;
  const evaluate = (row: PlotRow, changes: PointShape): ModelValue => {
    const point = { ...row.point, ...changes };
    if (model !== undefined) return valueOrUnstable(() => model(point, metric.key));
    const value = options.models === false ? undefined : row.predict?.(metric.key, changes);
    return typeof value === "number" ? valueOrUnstable(() => transform(value, point)) : value;
  };
  // On a derived axis, a curve may bend back, so its points are connected in the order of the swept values.
  const swept = ({ point }: PlotRow): number => Number(point[context.x]);
  const inOrder = context.derived ? [...group].sort((a, b) => swept(a) - swept(b)) : group;
  const pointsOf = (name?: string): EstimatePoint[] =>
    inOrder
      .filter((row) => row.experiment === name)
      .flatMap((row) =>
        estimatePoint(context, row, metric).map((one) => (row.isFitted ? { ...one, fitted: true } : one)),
      );
  const [first, ...further] = [...new Set(group.flatMap(({ experiment }) => experiment ?? []))]
    .map((measuredName) => ({ measuredName, measured: pointsOf(measuredName) }))
    .filter(({ measured }) => measured.length > 0);
  const [{ point }] = group;
  const label = pointLabel(source, point, context.series);
  const heading = legendParameter(context);
  const series = heading === undefined ? label : valueLabel(source, heading, point[heading]);
  const measure = metricLabel(metric, metrics);
  const withModel = (input: SeriesInput, rival?: Rival): Line => {
    const { swept, ...curve } = modelOf(context, rival ? rowsFor(rival, group) : group, evaluate);
    const titles = rival ? [rival] : modelTitles(context, group, metric);
    return { input: { series, ...input, ...curve }, label, titles: model ? [] : titles, swept };
  };
  const [primary, ...others] = context.rivals.get(metric.key) ?? [];
  return [
    withModel(
      {
        measure,
        simulated: pointsOf(),
        keepsOrder: context.derived !== undefined,
        ...gapsOf(context, group, metric),
        ...first,
        ...(primary && { modelName: primary.title }),
      },
      primary,
    ),
    ...others.map((rival) => withModel({ measure: `${measure} ${rival.title}`.trim() }, rival)),
    ...further.map((one) => ({
      input: { series, measure: `${measure} ${one.measuredName}`.trim(), ...one },
      swept: [],
    })),
  ];
}

function modelTitles(
  { source, categories, x }: SweepContext,
  group: readonly PlotRow[],
  { key }: PlotMetric,
): NonNullable<Line["titles"]> {
  const each = group.flatMap((row) => {
    const title = row.modelTitle?.(key);
    return title === undefined ? [] : [{ title, category: pointLabel(source, row.point, [x]) }];
  });
  const distinct = [...new Set(each.map(({ title }) => title))];
  if (categories !== null && distinct.length > 1) return each;
  return distinct.length === 0 ? [] : [{ title: distinct.join("” or “") }];
}

/**
 * Samples the model of one line. It is evaluated between the swept values only if no other parameter changes
 * along the line, because the values of that parameter would be unknown there.
 */
function modelOf(
  context: SweepContext,
  group: readonly PlotRow[],
  evaluate: (row: PlotRow, changes: PointShape) => ModelValue,
  dependsOnXOnly = false,
): ReturnType<typeof curveOf> & Pick<Line, "swept"> {
  const { x, categories, derived, options, source } = context;
  const { along } = options;
  const positionOf = ({ point }: PlotRow): number => categories?.indexOf(point[x]) ?? (point[x] as number);
  const rows = group.filter(isSimulated);
  if (rows.length === 0) return { model: [], modelGaps: [], swept: [] };
  const byValue = new Map(rows.map((row) => [positionOf(row), row]));
  const base = rows.find((row) => context.metrics.some(({ key }) => row.modelTitle?.(key))) ?? rows[0];
  const pointAt = (at: number): [PlotRow, PointShape] => {
    const row = byValue.get(at);
    return row === undefined ? [base, { [x]: at }] : [row, {}];
  };
  const sampleAt = (at: number): Sample[] => {
    const y = evaluate(...pointAt(at));
    const prediction = {
      outputs: typeof y === "number" ? { y } : null,
      unstable: unstableReason(y),
    };
    return y === undefined ? [] : [{ x: at, prediction }];
  };
  const given = [...(typeof along === "object" ? along : byValue.keys())]
    .sort((a, b) => a - b)
    .flatMap(sampleAt);
  const isFree = categories === null && (dependsOnXOnly || varyingIn(rows).every((name) => name === x));
  const reach = group.filter((row) => !isSimulated(row)).map(positionOf);
  const axis = {
    dimension: source.unitOf(x),
    log: context.xScale === "log",
    reach,
    isClusterSize: CLUSTER_SIZES.includes(x),
  };
  const curve = curveOf(isFree && along === undefined ? denseSamples(given, axis, sampleAt) : given, "y");
  const swept = given.flatMap(({ prediction }) => prediction.outputs?.y ?? []);
  // A model that applies to only one point of a line would be a stray dash.
  if (categories === null && curve.model.length === 1 && curve.modelGaps.length > 1)
    return { model: [], modelGaps: [], swept: [] };
  if (derived === undefined) return { ...curve, swept };
  const position = (at: number): number[] =>
    [derived.predicted(...pointAt(at))].filter((to): to is number => typeof to === "number");
  // A load beyond the saturation point is never achieved, so it must not stretch the axis.
  const limits = limitsOf(curve.model);
  const reached = curve.model.filter((point) => "y" in point || limits.includes(point.x));
  return {
    model: reached.flatMap((point) => position(point.x).map((x): ModelPoint => ({ ...point, x }))),
    modelGaps: curve.modelGaps.flatMap(position),
    swept,
  };
}

function panelOf(lines: readonly Line[], scale: "linear" | "log", { knees, target }: SweepPlotOptions) {
  const fits = (point: ModelPoint): boolean => scale === "linear" || !("y" in point) || point.y > 0;
  const series: SeriesInput[] = lines
    .map(({ input }) => ({ ...input, model: input.model?.filter(fits) ?? [] }))
    .filter(({ simulated = [], measured = [], overloaded = [], missing = [], model }) =>
      [simulated, measured, overloaded, missing, model].some(({ length }) => length > 0),
    );
  return { series, ...(knees === undefined ? {} : { knees }), ...(target === undefined ? {} : { target }) };
}
