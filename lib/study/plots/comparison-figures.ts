/** Charts of model error and of latency attribution. */

import type { Chart } from "../../charts/chart.ts";
import type { FigureText } from "../../charts/figure-text.ts";
import { type AttributionGroup, attributionFigure } from "../../charts/figures/attribution.ts";
import { type ComparisonPoint, comparisonFigure } from "../../charts/figures/comparison.ts";
import { dotsFigure } from "../../charts/figures/dots.ts";
import { type HeatmapCell, heatmapFigure } from "../../charts/figures/heatmap.ts";
import { toleranceName } from "../../charts/figures/reference-traces.ts";
import { seriesFigure } from "../../charts/figures/series.ts";
import type { SeriesInput } from "../../charts/figures/series-input.ts";
import { SERIES_COLOURS } from "../../charts/palette.ts";
import { refuseUnknown, UsageError, unknownName } from "../../core/errors.ts";
import { notesOn } from "../../core/warning.ts";
import { PARTS, type Part } from "../../simulation/timed/tracer.ts";
import type { Comparison } from "../comparison/comparison.ts";
import { hasMeans } from "../diagnosis/state.ts";
import {
  type MeasureReference,
  metricInfo,
  protocolsOf,
  readMetric,
  referenceText,
  statisticTitle,
} from "../metrics/metrics.ts";
import type { ResultData } from "../results/result-data.ts";
import type { RowAttribution, StudyRow } from "../results/row.ts";
import { withAllModels, withShownModels } from "../results/shown-models.ts";
import { parameterNames, simulatedAt } from "../tables/estimate-tables.ts";
import { noneSeenNotes, unsteadyNotes } from "./figure-notes.ts";
import {
  axisName,
  chartText,
  type FigureWords,
  type FixedValues,
  fixedText,
  isFraction,
  modelTitle,
  parameterTitle,
  pointLabel,
  pointList,
  protocolTitle,
  requireDistinct,
  requireNumbers,
  rowsAt,
  scaleOf,
  studyTitle,
  valueLabel,
  WORD_KEYS,
} from "./figure-text.ts";
import { ignoredSettingNotes } from "./study-source.ts";

/** Selects the model and the metric that a chart compares. */
export interface ComparisonChoice {
  /** The model's ID. Defaults to the first compared model. `comparisonPlot` shows all default models together. */
  readonly model?: string;
  /**
   * The metric to compare. Defaults to the study's main metric if the model predicts that metric. Otherwise,
   * defaults to the first metric that the model predicts.
   */
  readonly measure?: string;
}

interface Chosen {
  readonly model: string;
  readonly reference: MeasureReference;
  readonly tolerance: number;
}

function chooseComparison(where: string, result: ResultData, choice: ComparisonChoice): Chosen {
  const { compared } = result.study;
  if (compared.length === 0)
    throw new UsageError(`${where} needs a model to compare, got none; add one with compareWith`);
  const ids = compared.map((spec) => spec.model.id);
  const requested =
    choice.measure === undefined ? undefined : referenceText(readMetric(where, choice.measure));
  const first = compared.find(({ map }) =>
    map.some(({ reference }) => referenceText(reference) === requested),
  );
  const spec = compared.find(({ model }) => model.id === (choice.model ?? first?.model.id ?? ids[0]));
  if (spec === undefined) throw unknownName(where, "model", String(choice.model), ids);
  const measures = spec.map.map((m) => referenceText(m.reference));
  const main = referenceText(result.mainMeasure);
  const wanted = requested ?? (measures.includes(main) ? main : measures[0]);
  if (!measures.includes(wanted)) throw unknownName(where, "compared metric", wanted, measures);
  const { tolerance } = spec.map[measures.indexOf(wanted)];
  const relative = typeof tolerance === "number" ? tolerance : (tolerance.relative ?? 0);
  return { model: spec.model.id, reference: readMetric(where, wanted), tolerance: relative };
}

/** Options of `StudyResult.errorMap`, which charts a model's error over two swept parameters. */
export interface ErrorMapOptions extends FigureWords, ComparisonChoice {
  readonly x: string;
  readonly y: string;
  readonly at?: FixedValues;
}

/** Returns the label of a cell that has no relative error. */
function noteOf({ state }: StudyRow, { unstable }: Comparison): string {
  if (unstable !== null) return "unstable";
  return state === "steady" ? "partly answered" : state;
}

/** Draws a heatmap of a model's relative error over two swept parameters. */
export function errorMap(result: ResultData, options: ErrorMapOptions): Chart {
  const where = "study: errorMap";
  if (options === null || typeof options !== "object") throw new UsageError(`${where} needs { x, y }`);
  refuseUnknown(where, "option", Object.getOwnPropertyNames(options), [
    "x",
    "y",
    "at",
    "model",
    "measure",
    ...WORD_KEYS,
  ]);
  const rows = rowsAt(where, result, options.at);
  const [x, y] = [requireNumbers(where, rows, options.x), requireNumbers(where, rows, options.y)];
  requireDistinct(where, rows, [x, y]);
  const { model, reference } = chooseComparison(where, result, options);
  const wanted = referenceText(reference);
  const cells = rows.map((row): HeatmapCell => {
    const place = { x: row.point[x] as number, y: row.point[y] as number };
    const comparison = row.comparisons.find((c) => c.model === model && c.measure === wanted);
    if (comparison === undefined || comparison.verdict === null) return { ...place, note: "does not apply" };
    const { verdict, error } = comparison;
    if (error !== null) return { ...place, value: error, verdict };
    return { ...place, verdict, note: noteOf(row, comparison) };
  });
  const axis = (name: string) => ({
    name: parameterTitle(name),
    dimension: result.study.unitOf(name),
    scale: scaleOf(rows.map((row) => row.point[name] as number)),
  });
  const title = studyTitle(
    result,
    `error of “${modelTitle(result, model)}” in predicting ${statisticTitle(reference, protocolsOf(rows))}`,
  );
  return heatmapFigure({
    ...chartText(result, options, title, fixedText(result, rows, [x, y]), {
      model,
      showsErrors: true,
      metrics: [reference],
    }),
    x: axis(x),
    y: axis(y),
    value: { name: "relative error", kind: "error" },
    cells,
  });
}

const varyingParameters = (rows: readonly StudyRow[]): string[] =>
  parameterNames(rows).filter((name) => new Set(rows.map((row) => row.point[name])).size > 1);

/** Options of `StudyResult.comparisonPlot`, which charts the errors of a model. */
export interface ComparisonPlotOptions extends FigureWords, ComparisonChoice {
  /**
   * `error` gives each point a row, and `scatter` plots simulated against predicted values. By default, the errors
   * are drawn over a numeric parameter, or else in rows if they are few.
   */
  readonly view?: "scatter" | "error";
}

/** Numbers of points that get a row each: if they could also form lines, and if they could not. */
const MAX_ROWS = { numeric: 4, other: 16 } as const;

/** Whether the compared models are the defaults of different systems, so that a point has only one of them. */
export const takeTurns = ({ study: { compared } }: ResultData): boolean =>
  compared.length > 1 && compared.every(({ protocols }) => protocols !== undefined);

type ComparedRow = readonly [row: StudyRow, model: string, point: ComparisonPoint];

/** Finds each row's simulated value and its comparison with one model, or with any. Skips rows that lack either. */
const comparisonsIn = (rows: readonly StudyRow[], reference: MeasureReference, model: string | undefined) =>
  rows.flatMap((row) => {
    const comparison = row.comparisons.find(
      (one) =>
        one.model === (model ?? one.model) &&
        one.measure === referenceText(reference) &&
        one.prediction !== null &&
        one.verdict !== null,
    );
    const simulated = simulatedAt(row, reference);
    return comparison && simulated ? [{ row, comparison, simulated }] : [];
  });

/** Plots the relative error, or the simulated against the predicted value, of every steady point with a prediction. */
export function comparisonPlot(result: ResultData, options: ComparisonPlotOptions): Chart {
  const where = "study: comparisonPlot";
  refuseUnknown(where, "option", Object.getOwnPropertyNames(options), [
    "view",
    "model",
    "measure",
    ...WORD_KEYS,
  ]);
  const { model, reference, tolerance } = chooseComparison(where, result, options);
  const wanted = referenceText(reference);
  const isJoint = options.model === undefined && takeTurns(result);
  const [shown, all] = [withShownModels(result), result].map(({ rows }) =>
    comparisonsIn(rows, reference, isJoint ? undefined : model),
  );
  // A model that the table omits gets a chart only if no other remains.
  const found = shown.length > 0 ? shown.map((one) => ({ ...one, row: withAllModels(one.row) })) : all;
  const isDefault = result.study.compared.every(({ protocols }) => protocols !== undefined);
  if (found.length === 0)
    throw new UsageError(`${where} needs a steady point with a prediction of ${wanted}, got none`);
  const varying = varyingParameters(result.rows);
  const compared = found.map(
    ({ row, comparison: { model, prediction, verdict }, simulated: { mean, low, high } }): ComparedRow => {
      const label = pointLabel(result.study, row.point, varying) || protocolTitle(result.study.name);
      return [
        row,
        model,
        { label, simulated: mean, low, high, predicted: prediction, verdict } as ComparisonPoint,
      ];
    },
  );
  const points = compared.map(([, , point]) => point);
  // The method names a default model, whose title may mention another metric than the axis.
  const subject =
    isJoint && protocolsOf(result.rows).length > 1
      ? "each system's model"
      : isJoint || (isDefault && result.study.compared.length === 1)
        ? "the model"
        : `“${modelTitle(result, model)}”`;
  const hasErrors = points.every(({ predicted }) => predicted !== 0);
  const values = sideBySide(points);
  const notes = [
    ...(hasErrors ? ["Errors are those of the simulation relative to the model"] : noneSeenNotes([values])),
    ...notesOn("unsteady", missingPointNotes(result, compared, reference)),
    ...ignoredSettingNotes(
      found.map(({ row, comparison }) => [row, comparison.model]),
      shown.length === 0,
    ),
  ];
  const title = studyTitle(result, `${subject} versus simulation`);
  const text = chartText(result, options, title, "", {
    notes,
    showsErrors: true,
    metrics: [reference],
    ...(!isJoint && { model }),
  });
  const name = statisticTitle(reference, protocolsOf(result.rows));
  const lines = hasErrors && options.view === undefined && errorLines(result, compared, tolerance);
  if (lines) return seriesFigure({ ...text, ...lines, y: { name: `error in ${name}`, unit: "%" } });
  const { dimension } = metricInfo(reference.measure, protocolsOf(result.rows));
  if (!hasErrors && options.view === undefined && points.length <= MAX_ROWS.other) {
    const rows = {
      name: varying.map(parameterTitle).join(", ") || "system",
      names: points.map(({ label }) => label),
    };
    return dotsFigure({ ...text, ...rows, x: { name, dimension }, series: [values] });
  }
  const scale = scaleOf(points.flatMap((point) => [point.simulated, point.predicted]));
  const view = options.view ?? (hasErrors && points.length <= MAX_ROWS.other ? "error" : "scatter");
  return comparisonFigure({ ...text, quantity: { name, dimension, scale }, points, tolerance, view });
}

/** Gives each point a row with both of its values, for predictions of 0, which have no relative error. */
const sideBySide = (points: readonly ComparisonPoint[]): SeriesInput => ({
  simulated: points.map(({ simulated: y, low = y, high = y }, x) => ({ x, y, low, high })),
  model: points.map(({ predicted: y }, x) => ({ x, y })),
});

/** Says which points a comparison lacks, because they have no simulated value or no prediction. */
function missingPointNotes(
  { rows, study }: ResultData,
  compared: readonly ComparedRow[],
  reference: MeasureReference,
): string[] {
  const varying = varyingParameters(rows);
  const isDrawn = (row: StudyRow): boolean => compared.some(([one]) => one === row);
  const labelOf = ({ point }: StudyRow): string => pointLabel(study, point, varying);
  const omitted = rows.filter((row) => hasMeans(row.state) && !isDrawn(row));
  const lacking = ["simulated value", "prediction"].flatMap((what, i) => {
    const labels = omitted.filter((row) => Number(!!simulatedAt(row, reference)) === i).map(labelOf);
    return labels.length === 0 ? [] : [`No ${what} at ${pointList(labels, rows.length)}`];
  });
  return [...unsteadyNotes(rows, isDrawn, labelOf), ...lacking];
}

/** Arranges the errors as lines over the numeric parameter with the most values. Returns undefined if rows suit them better. */
function errorLines(
  { study, facts }: ResultData,
  compared: readonly ComparedRow[],
  tolerance: number,
): Omit<Parameters<typeof seriesFigure>[0], "y"> | undefined {
  const rows = compared.map(([row]) => row);
  const varying = varyingParameters(rows);
  const count = (name: string): number => new Set(rows.map(({ point }) => point[name])).size;
  const [x] = varying
    .filter((name) => count(name) > 2 && rows.every(({ point }) => typeof point[name] === "number"))
    .sort((a, b) => count(b) - count(a));
  const labels = rows.map(({ point }) =>
    pointLabel(
      study,
      point,
      varying.filter((name) => name !== x),
    ),
  );
  const names = [...new Set(labels)];
  if (x === undefined || rows.length <= MAX_ROWS.numeric || names.length > SERIES_COLOURS.length)
    return undefined;
  const errors = compared.map(
    ([{ point }, , { simulated, low = simulated, high = simulated, predicted }]) => {
      const [y, from, to] = [simulated, low, high].map((value) => (value - predicted) / Math.abs(predicted));
      return { x: point[x] as number, y, low: from, high: to };
    },
  );
  const [xs, dimension] = [errors.map((error) => error.x), study.unitOf(x)];
  return {
    x: {
      name: axisName(x, dimension),
      dimension,
      scale: scaleOf(xs, dimension),
      ...(isFraction(x) && { unit: "%" }),
    },
    series: names.map((name) => ({ name, simulated: errors.filter((_, i) => labels[i] === name) })),
    tolerance: { label: toleranceName(tolerance), edge: [{ x: xs[0], y: tolerance }] },
    level: 100 * facts.settings.level,
  };
}

/** Options of `StudyResult.attributionPlot`, which charts the components of latency. */
export interface AttributionPlotOptions extends FigureWords {
  /** Restricts the chart to points with these parameter values. */
  readonly at?: FixedValues;
  /** The model to show beside the simulation. Defaults to the first one that predicts latency components. */
  readonly model?: string;
}

/**
 * The name and color of each latency component in `PARTS`. Dark and light alternate, so that neighbors differ in
 * gray. No color is that of a series, which may share the figure.
 */
const COMPONENTS: Readonly<Record<Part, readonly [name: string, color: string]>> = {
  clientPropagation: ["client round trip", "#7a68a6"],
  ingress: ["ingress link", "#d9c9a0"],
  cpuWait: ["CPU wait", "#7a3b2e"],
  cpu: ["CPU time", "#f2c14e"],
  egressWait: ["egress wait", "#1f4d3a"],
  egressTransmission: ["egress transmission", "#a5d6b4"],
  propagation: ["delay between nodes", "#4f8296"],
  quorumWait: ["rest of the quorum", "#b5dbe8"],
  diskWait: ["disk wait", "#4a2545"],
  disk: ["disk write", "#dd9bb5"],
  batchWait: ["batch or pipeline wait", "#33383d"],
};

/** Maximum number of components that a chart can distinguish. The smallest ones are merged into "other". */
const MAX_COMPONENTS = 8;
/** A component is a sliver if it is below this fraction of every bar. Several slivers are merged into "other". */
const SLIVER = 0.03;

/** Draws each point's latency as a stacked bar of components, beside the model's prediction of them. */
export function attributionPlot(result: ResultData, options: AttributionPlotOptions): Chart {
  const where = "study: attributionPlot";
  refuseUnknown(where, "option", Object.getOwnPropertyNames(options), ["at", "model", ...WORD_KEYS]);
  const rows = rowsAt(where, result, options.at).filter(
    (row) => row.attribution !== null && hasMeans(row.state),
  );
  if (rows.length === 0)
    throw new UsageError(`${where} needs a steady point from a study run with attribution: true, got none`);
  const ids = [...new Set(rows.flatMap((row) => Object.keys(row.attribution?.model ?? {})))];
  const model = options.model ?? ids[0];
  if (model !== undefined && !ids.includes(model))
    throw unknownName(where, "model with latency components", model, ids);
  const varying = varyingParameters(rows);
  const bars = rows.map((row) => ({
    label:
      varying.map((name) => valueLabel(result.study, name, row.point[name])).join(", ") ||
      protocolTitle(result.study.name),
    parts: (row.attribution as RowAttribution).parts,
    model: model === undefined ? undefined : row.attribution?.model[model],
  }));
  const title = studyTitle(result, "latency breakdown");
  return breakdownFigure(
    chartText(result, options, title, fixedText(result, rows, varying), {
      hasIntervals: false,
      metrics: [{ measure: "clientLatency", statistic: "mean" }],
    }),
    bars,
    varying.map(parameterTitle).join(", "),
  );
}

/** The simulated and the predicted latency components of one point, in seconds. */
export interface BreakdownBar {
  readonly label: string;
  readonly parts: Readonly<Record<Part, { readonly mean: number }>>;
  readonly model: Readonly<Partial<Record<Part, number>>> | undefined;
  /** Half-width of the confidence interval of the simulated total. */
  readonly halfWidth?: number | undefined;
  readonly measured?: AttributionGroup["measured"];
}

/** Draws stacked bars of latency components. */
export function breakdownFigure(text: FigureText, bars: readonly BreakdownBar[], groupName = ""): Chart {
  const share = (part: Part): number =>
    Math.max(
      ...bars.map(({ parts, model }) => {
        const total = PARTS.reduce((sum, one) => sum + parts[one].mean, 0);
        return Math.max(parts[part].mean, model?.[part] ?? 0) / (total || 1);
      }),
    );
  const present = PARTS.filter((part) => share(part) > 0);
  const large = present.filter((part) => share(part) >= SLIVER).sort((a, b) => share(b) - share(a));
  const isWhole = present.length <= Math.min(MAX_COMPONENTS, large.length + 1);
  const kept = isWhole
    ? present
    : present.filter((part) => large.slice(0, MAX_COMPONENTS - 1).includes(part));
  const labeledComponents = (given: (part: Part) => number): Record<string, number> => {
    // Rounding can make a component slightly negative.
    const value = (part: Part): number => Math.max(0, given(part));
    const parts: Record<string, number> = Object.fromEntries(
      kept.map((part) => [COMPONENTS[part][0], value(part)]),
    );
    const rest = present.filter((part) => !kept.includes(part));
    if (rest.length > 0) parts["other"] = rest.reduce((sum, part) => sum + value(part), 0);
    return parts;
  };
  return attributionFigure({
    colors: { ...Object.fromEntries(Object.values(COMPONENTS)), other: "#6e6e6e" },
    ...text,
    y: { name: "client latency", dimension: "time" },
    groups: bars.map(({ label, parts, model, halfWidth, measured = [] }) => {
      const simulated = labeledComponents((part) => parts[part].mean);
      const total = Object.values(simulated).reduce((sum, seconds) => sum + seconds, 0);
      return {
        label,
        simulated,
        measured,
        ...(model === undefined ? {} : { model: labeledComponents((part) => model[part] ?? 0) }),
        ...(halfWidth ? { low: Math.max(0, total - halfWidth), high: total + halfWidth } : {}),
      };
    }),
    ...(groupName === "" ? {} : { groupName }),
  });
}
