/** Charts the distribution of latency, as a result keeps it or from replayed runs. */

import { makeAxis } from "../../charts/axis.ts";
import type { Chart } from "../../charts/chart.ts";
import type { FigureText } from "../../charts/figure-text.ts";
import { type CdfFigureInput, type CdfSeries, cdfFigure } from "../../charts/figures/cdf.ts";
import { panels } from "../../charts/figures/panels.ts";
import { SERIES_COLOURS } from "../../charts/palette.ts";
import { extent } from "../../charts/ticks.ts";
import { UsageError } from "../../core/errors.ts";
import { asNote, type Note } from "../../core/warning.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { isIncomplete, lostShare } from "../../measure/estimation/requests.ts";
import { computedMetric } from "../../measure/metrics/computed-metrics.ts";
import {
  hasQuantiles,
  isLatency,
  metricIn,
  metricInfo,
  quantileLabel,
  quantileOfLabel,
} from "../../measure/metrics/metrics.ts";
import { distributionAt } from "../../results/kept-runs.ts";
import { metricBehind } from "../../results/row-parts.ts";
import { stepsOf } from "../../statistics/compact-distribution.ts";
import { doubtsOf, Replayer } from "../replay/replayer.ts";
import { samplesIn } from "../replay/samples.ts";
import { seedText } from "../tables/table-notes.ts";
import { countRange, modelNotes, starNotes } from "./figure-notes.ts";
import { type FigureWords, type FixedValues, pointLabel, protocolTitle } from "./figure-text.ts";
import { refuseCrowded, runsToReplay } from "./replays.ts";
import {
  countValues,
  groupRows,
  type PlotRow,
  type PlotSource,
  selectMeasured,
  textOf,
  varyingIn,
} from "./source.ts";
import { percentilesOf, studyRows } from "./standard-plots.ts";
import { checkOptions } from "./sweep-options.ts";

/** Options of the charts that replay runs. */
export interface ReplayPlotOptions extends FigureWords {
  /** Keeps only the points with these parameter values. */
  readonly at?: FixedValues;
  /** Number of runs to replay per point. Defaults to 5, and is limited to the runs that the study made. */
  readonly runs?: number;
}

/** Options of `cdfPlot`. */
export interface CdfPlotOptions extends ReplayPlotOptions {
  /** Number of runs to replay per point. By default, the chart shows the stored distribution of all runs. */
  readonly runs?: number;
  /** Any metric that has percentiles, such as a role's latency. Defaults to the main latency, or the main quantity of processes. */
  readonly y?: string;
  /** Whether to plot the fraction of slower requests on a log axis, which shows the tail. */
  readonly tail?: boolean;
  readonly xScale?: "linear" | "log";
  /** Set to false to hide the compared models. */
  readonly models?: boolean;
}

export type SimulatedRow = ReturnType<typeof studyRows>[number];

const MAX_PANELS = 8;
const PANEL_HEIGHT = 180;
/** The probabilities at which a model's distribution is drawn. */
const PROBABILITIES = [
  0.001,
  0.01,
  ...Array.from({ length: 19 }, (_, i) => (i + 1) / 20),
  0.97,
  0.98,
  0.99,
  0.995,
  0.999,
];

/** Whether a point is unsettled while a few of its requests wait for a long job. The others still have a distribution. */
const isHeldUp = ({ study: { row } }: SimulatedRow): boolean =>
  row.state === "unsettled" &&
  row.warnings.some(({ code }) => code === "stuck-process") &&
  !isIncomplete(lostShare(row), { statistic: "mean" });

export function steadyRows(
  where: string,
  rows: readonly SimulatedRow[],
  isAlsoDrawn?: typeof isHeldUp,
): SimulatedRow[] {
  const steady = rows.filter((row) => hasMeans(row.study.row.state) || isAlsoDrawn?.(row));
  if (steady.length === 0) throw new UsageError(`${where} needs a steady point, got none`);
  return steady;
}

/** Returns the label of each row, or an empty one if there is a single row. */
export const labelsOf = (source: PlotSource, rows: readonly PlotRow[]): string[] =>
  rows.map(({ point }) => pointLabel(source, point, varyingIn(rows)));

/** Returns the notes of a study with the part about error bars replaced by a chart's own sentences. */
export const notesWith = (
  own: readonly (Note | string)[],
  rows: readonly SimulatedRow[],
  notes: readonly (Note | string)[],
): (Note | string)[] => [
  ...own,
  ...notes
    .map(asNote)
    .map((note) =>
      note.code === "intervals"
        ? { code: "seed", text: seedText(rows.map(({ study }) => study.result)) }
        : note,
    ),
];

/** Returns the measurements at a row's point. */
export const measuredAt = (source: PlotSource, row: PlotRow): PlotRow[] => selectMeasured(source, [row], []);

/** Returns the main latency or recorded quantity. A computed column has no samples, so its first input stands for it. */
function sampledMetric({ mainMetric, rows }: PlotSource): string {
  const main = computedMetric(mainMetric)?.inputs[0]?.measure ?? metricIn(mainMetric);
  const isRecorded = rows.some(({ study }) => study?.row.quantities?.[main]) && hasQuantiles(main);
  return isRecorded || metricInfo(main, [])?.source === "samples" ? main : "clientLatency";
}

/** Charts the latency distribution of the successful requests at each point. */
export function cdfPlot(source: PlotSource, options: CdfPlotOptions = {}): Chart {
  const where = "cdfPlot";
  checkOptions(where, options, ["at", "runs", "y", "tail", "xScale", "models"]);
  const { key, quantity: title, dimension } = source.metric(where, options.y ?? sampledMetric(source));
  if (!hasQuantiles(key))
    throw new UsageError(`${where}: y must have a value for each request, like clientLatency, got ${key}`);
  const selected = studyRows(where, source, options.at);
  const rows = steadyRows(where, selected, isHeldUp).filter(
    (row) => isLatency(metricBehind(row.study.row, key)) || row.estimate(key, true),
  );
  if (rows.length === 0)
    throw new UsageError(`${where}: ${key} must have a value for at least 1 point, got none`);
  // Points that are too many for one chart get a panel for each value of the first parameter.
  const [outer, ...inner] = varyingIn(rows);
  const isSplit =
    rows.length > SERIES_COLOURS.length && inner.length > 0 && countValues(rows, outer) <= MAX_PANELS;
  for (const group of groupRows(rows, isSplit ? [outer] : [])) refuseCrowded(where, group);
  const labels = isSplit ? rows.map(({ point }) => pointLabel(source, point, inner)) : labelsOf(source, rows);
  const curves = rows.map(({ study }) => curveOf(where, study, key, options.runs));
  const series = rows.map((row, i) => {
    const name = labels[i] || protocolTitle(row.study.row.system.protocol);
    const measured = measuredPercentiles(measuredAt(source, row), key);
    return {
      name,
      ...curves[i].drawn,
      measured,
      ...(options.models === false ? {} : predictedCdf(row, key)),
    };
  });
  const count = countRange(curves.map((curve) => curve.count));
  const { kind } = rows[0].study.row.quantities?.[key] ?? {};
  const items = kind === undefined ? "requests" : kind === "result" ? "runs" : "samples";
  const modeled = options.models === false ? [] : [`${key}.p50`, `${key}.p99`];
  const modelLines = rows.flatMap((row, i) => {
    const title = modeled.map((metric) => row.modelTitle?.(metric)).find(Boolean);
    return title === undefined ? [] : [{ title, label: labels[i], model: [] }];
  });
  const stars = rows
    .flatMap((row) => measuredAt(source, row))
    .filter((one) => percentilesOf(one, key).length > 0);
  const notes = notesWith(
    [
      `Each curve has ${count} simulated ${kind ? items : "successful requests"}`,
      ...doubtsOf(curves),
      ...(rows.some(isHeldUp) ? ["Requests that still waited at the end of a run are left out"] : []),
      ...starNotes(stars.flatMap(({ experiment }) => experiment ?? [])),
      ...modelNotes(
        modelLines,
        undefined,
        series.some(({ model }) => model) ? "Dashed lines" : "Open markers",
      ),
    ],
    selected,
    source
      .notes(selected, modeled)
      .filter((note) => rows.length < selected.length || asNote(note).code !== "unsteady"),
  );
  const means = rows.flatMap((row) => row.estimate(key)?.mean ?? []);
  const [lowest, highest] = extent(endsOf(series));
  const scale = options.xScale ?? (lowest > 0 && highest > 20 * Math.min(...means) ? "log" : "linear");
  const text = textOf(source, options, { quantity: `distribution of ${title}`, rows, notes });
  const { tail = false } = options;
  const yLabel = options.yLabel ?? `fraction of ${tail ? (kind ? "larger " : "slower ") : ""}${items}`;
  const figure = { yLabel, x: { name: title, dimension, scale }, series, tail };
  if (!isSplit) return cdfFigure({ ...text, ...figure });
  const titles = rows.map(({ point }) => pointLabel(source, point, [outer]));
  return cdfPanels({ ...figure, ...(options.xLabel && { xLabel: options.xLabel }) }, titles, text);
}

/**
 * Spreads distributions over panels that share the range of their x axis.
 *
 * @param titles the title of each series' panel
 */
function cdfPanels(figure: CdfFigureInput, titles: readonly string[], text: FigureText): Chart {
  const ends = endsOf(figure.series);
  const { range, factor, unit } = makeAxis("cdfPlot", figure.x, ends);
  const x = { ...figure.x, unit, range: [range[0] * factor, range[1] * factor] as const };
  const distinct = [...new Set(titles)];
  const charts = distinct.map((title) =>
    cdfFigure({
      ...figure,
      x,
      height: PANEL_HEIGHT,
      series: figure.series.filter((_, i) => titles[i] === title),
    }),
  );
  return panels(charts, { ...text, titles: distinct });
}

const endsOf = (series: readonly CdfSeries[]): number[] =>
  series.flatMap(({ samples = [], steps }) => extent(steps?.map(({ x }) => x) ?? Array.from(samples)));

interface Curve extends Pick<Replayer, "doubts"> {
  readonly drawn: Pick<CdfSeries, "samples" | "steps">;
  readonly count: number;
}

/** Returns the distribution that a row keeps. It replays the first runs if they are asked for, or if the row is older. */
function curveOf(where: string, study: SimulatedRow["study"], metric: string, runs?: number): Curve {
  const kept = distributionAt(study.row, metric);
  if (study.row.kept && !kept)
    throw new UsageError(`${where}: ${metric} must have samples, got none; choose another metric with y`);
  if (kept && runs === undefined) return { drawn: { steps: stepsOf(kept) }, count: kept.count, doubts: [] };
  const indexes = runsToReplay(where, study, runs);
  const replayer = new Replayer(where, study);
  const samples = indexes.flatMap((run) => samplesIn(replayer, run, metricBehind(study.row, metric)));
  return { drawn: { samples }, count: samples.length, doubts: replayer.doubts };
}

/** Returns a model's whole distribution, or single percentiles if it predicts no more than those. */
function predictedCdf(row: PlotRow, key: string): Pick<CdfSeries, "model" | "percentiles"> {
  const points = PROBABILITIES.flatMap((p) => {
    const x = row.predict?.(`${key}.${quantileLabel(p)}`, {});
    return typeof x === "number" && x > 0 ? [{ x, p }] : [];
  });
  return points.length > PROBABILITIES.length / 2 ? { model: points } : { percentiles: points };
}

const measuredPercentiles = (rows: ReturnType<typeof measuredAt>, key: string): { x: number; p: number }[] =>
  rows.flatMap((one) =>
    percentilesOf(one, key).map((label) => ({
      x: one.estimate(`${key}.${label}`)?.mean as number,
      p: quantileOfLabel(label) as number,
    })),
  );
