/** Charts of model error. */

import type { Chart } from "../../charts/chart.ts";
import { type ComparisonPoint, comparisonFigure } from "../../charts/figures/comparison.ts";
import { dotsFigure } from "../../charts/figures/dots.ts";
import { type HeatmapCell, heatmapFigure } from "../../charts/figures/heatmap.ts";
import { toleranceName } from "../../charts/figures/reference-traces.ts";
import type { SeriesInput } from "../../charts/figures/series-input.ts";
import { SERIES_COLOURS } from "../../charts/palette.ts";
import { DomainError, show, UsageError, unknownName } from "../../core/errors.ts";
import { type Note, notesOn } from "../../core/warning.ts";
import type { Comparison } from "../../measure/comparison/comparison.ts";
import { usersFirst } from "../../measure/comparison/model-names.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import {
  type MeasureReference,
  protocolsOf,
  readMetric,
  referenceText,
  statisticTitle,
} from "../../measure/metrics/metrics.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { simulatedAt } from "../../results/row-estimates.ts";
import { withAllModels } from "../../results/shown-models.ts";
import { parameterNames } from "../tables/estimate-tables.ts";
import { notesOf } from "../tables/table-notes.ts";
import { noneSeenNotes } from "./figure-notes.ts";
import {
  atExample,
  type FigureWords,
  type FixedValues,
  introduced,
  modelTitle,
  parameterTitle,
  pointLabel,
  pointList,
  protocolTitle,
  scaleOf,
} from "./figure-text.ts";
import {
  checkParameter,
  countLines,
  countValues,
  groupRows,
  isNumeric,
  type PlotRow,
  type PlotSource,
  plainMetric,
  type RowOrigin,
  textOf,
  varyingIn,
} from "./source.ts";
import { studyRows } from "./standard-plots.ts";
import { ignoredSettingNotes, studyNotes, studySource } from "./study-source.ts";
import { checkOptions, defaultX } from "./sweep-options.ts";
import { sweepPlot } from "./sweep-plot.ts";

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
  const compared = usersFirst(result.study.compared);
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

/** Returns the source of a chart of errors, which do not depend on whether the systems are comparable. */
function errorSource(result: ResultData): PlotSource {
  const source = studySource(result);
  const rows = source.rows.map((row) => ({
    ...row,
    warnings: (row.warnings ?? []).filter(({ kind }) => kind !== "unfair"),
  }));
  return { ...source, rows, measured: [] };
}

/** Describes the runs behind some rows, and the tolerance of one model or of all. */
function errorNotes(result: ResultData, rows: readonly PlotRow[], metric: string, model?: string): Note[] {
  const runs = studyNotes(rows, [], [metric]);
  const models = notesOf(result, ({ title }) => `“${title}”`).filter(
    (note) => note.code === "tolerance" && note.model === (model ?? note.model),
  );
  return [
    ...runs.map((note) => (note.code === "intervals" ? introduced("Estimates have", note) : note)),
    ...models,
  ];
}

/** Draws a heatmap of a model's relative error over two swept parameters. */
export function errorMap(result: ResultData, options: ErrorMapOptions): Chart {
  const where = "study: errorMap";
  if (options === null || typeof options !== "object") throw new UsageError(`${where} needs { x, y }`);
  checkOptions(where, options, ["x", "y", "at", "model", "measure"]);
  const source = errorSource(result);
  const shown = studyRows(where, source, options.at);
  const rows = shown.map(({ study }) => withAllModels(study.row));
  const [x, y] = [options.x, options.y].map((name) => checkParameter(where, rows, name));
  for (const name of [x, y])
    if (!isNumeric(rows, name))
      throw new DomainError(
        `${where}: ${name} must be numeric to be used as an axis, got ${show(rows[0].point[name])}`,
      );
  const others = parameterNames(rows).filter((name) => name !== x && name !== y);
  if (groupRows(rows, [x, y]).length < rows.length)
    throw new UsageError(
      `${where}: the "at" option must select one value of ${others.join(", ")}, for example ${atExample(rows[0].point, others)}`,
    );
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
  const quantity = `error of “${modelTitle(result, model)}” in predicting ${statisticTitle(reference, protocolsOf(rows))}`;
  const notes = errorNotes(result, shown, wanted, model);
  const plotted = [source.metric(where, wanted)];
  return heatmapFigure({
    ...textOf(source, options, { quantity, rows: shown, notes, plotted, parameters: others }),
    x: axis(x),
    y: axis(y),
    value: { name: "relative error", kind: "error" },
    cells,
  });
}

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

const ERRORS = "Errors are those of the simulation relative to the model";

/** A row that has a simulated value and a prediction. */
interface Compared {
  readonly row: PlotRow;
  /** The row of the study, with all its models. */
  readonly whole: StudyRow;
  readonly model: string;
  readonly point: ComparisonPoint;
}

/** Plots the relative error, or the simulated against the predicted value, of every steady point with a prediction. */
export function comparisonPlot(result: ResultData, options: ComparisonPlotOptions): Chart {
  const where = "study: comparisonPlot";
  checkOptions(where, options, ["view", "model", "measure"]);
  const { view, model: _, measure: __, ...words } = options;
  const { model, reference, tolerance } = chooseComparison(where, result, options);
  const source = errorSource(result);
  const metric = source.metric(where, referenceText(reference));
  const only = options.model === undefined && takeTurns(result) ? undefined : model;
  const shown = comparisonsIn(source, reference, only, (row) => row);
  // A model that the table omits gets a chart only if no other remains.
  const found = shown.length > 0 ? shown : comparisonsIn(source, reference, only, withAllModels);
  if (found.length === 0)
    throw new UsageError(`${where} needs a steady point with a prediction of ${metric.key}, got none`);
  const points = found.map(({ point }) => point);
  const hasErrors = points.every(({ predicted }) => predicted !== 0);
  const values = sideBySide(points);
  const notes = [
    ...(hasErrors ? [{ code: "errors", text: ERRORS, brief: ERRORS }] : noneSeenNotes([values])),
    ...missingPointNotes(result, found, reference),
    ...ignoredSettingNotes(
      found.map(({ whole, model }) => [whole, model]),
      shown.length === 0,
    ),
    ...errorNotes(result, source.rows, metric.key, only),
  ];
  const quantity = `${modelsText(result, only)} versus simulation`;
  const name = statisticTitle(reference, protocolsOf(result.rows));
  const { dimension } = metric;
  const rows = found.map(errorRow);
  const x = defaultX(rows) ?? "";
  const formsLines =
    isNumeric(rows, x) && countValues(rows, x) > 2 && countLines(rows, x) <= SERIES_COLOURS.length;
  if (hasErrors && view === undefined && rows.length > MAX_ROWS.numeric && formsLines) {
    const errors: PlotSource = {
      ...source,
      rows,
      all: source.rows,
      subject: quantity,
      about: [metric],
      hasLegendHeading: true,
      tolerance: { label: toleranceName(tolerance), edge: [{ x: Number(rows[0].point[x]), y: tolerance }] },
      metric: () => plainMetric(metric.key, `error in ${name}`, "one"),
      notes: () => notes.map((note) => (note.code === "intervals" ? { ...note, code: "runs" } : note)),
    };
    return sweepPlot(where, errors, { ...words, x, yScale: "linear", yUnit: "%" });
  }
  const text = textOf(source, words, { quantity, rows: source.rows, notes, plotted: [metric] });
  const areFew = points.length <= MAX_ROWS.other;
  if (!hasErrors && view === undefined && areFew) {
    const by = varyingIn(result.rows).map(parameterTitle).join(", ") || "system";
    const names = points.map(({ label }) => label);
    return dotsFigure({ ...text, name: by, names, x: { name, dimension }, series: [values] });
  }
  const scale = scaleOf(points.flatMap((point) => [point.simulated, point.predicted]));
  const form = view ?? (hasErrors && areFew ? "error" : "scatter");
  return comparisonFigure({ ...text, quantity: { name, dimension, scale }, points, tolerance, view: form });
}

/** Names one model, or all, in a title. Only the method names a default model, whose title may mention another metric. */
function modelsText(result: ResultData, model: string | undefined): string {
  const [{ protocols }, ...others] = result.study.compared;
  if (model === undefined) return protocolsOf(result.rows).length > 1 ? "each system's model" : "the model";
  return protocols !== undefined && others.length === 0 ? "the model" : `“${modelTitle(result, model)}”`;
}

/**
 * Finds each row's simulated value and its comparison with one model, or with any. Skips rows that lack either.
 *
 * @param withModels returns a row with the models to consider
 */
function comparisonsIn(
  source: PlotSource,
  reference: MeasureReference,
  only: string | undefined,
  withModels: (row: StudyRow) => StudyRow,
): Compared[] {
  const varying = varyingIn(source.rows);
  return source.rows.flatMap((row) => {
    const { row: own, result } = row.study as RowOrigin;
    const comparison = withModels(own).comparisons.find(
      (one) =>
        one.model === (only ?? one.model) &&
        one.measure === referenceText(reference) &&
        one.prediction !== null &&
        one.verdict !== null,
    );
    const estimate = simulatedAt(own, reference);
    if (comparison === undefined || estimate === undefined) return [];
    const { model, prediction, verdict } = comparison;
    const { mean, low, high } = estimate;
    const label = pointLabel(source, row.point, varying) || protocolTitle(result.study.name);
    const point = { label, simulated: mean, low, high, predicted: prediction, verdict } as ComparisonPoint;
    return { row, whole: withAllModels(own), model, point };
  });
}

/** Returns a row whose value is the relative error of the simulation. */
function errorRow({
  row,
  point: { simulated, low = simulated, high = simulated, predicted },
}: Compared): PlotRow {
  const error = (value: number): number => (value - predicted) / Math.abs(predicted);
  const estimate = { mean: error(simulated), low: error(low), high: error(high) };
  return { ...row, estimate: () => estimate, predict: () => undefined, modelTitle: () => undefined };
}

/** Gives each point a row with both of its values, for predictions of 0, which have no relative error. */
const sideBySide = (points: readonly ComparisonPoint[]): SeriesInput => ({
  simulated: points.map(({ simulated: y, low = y, high = y }, x) => ({ x, y, low, high })),
  model: points.map(({ predicted: y }, x) => ({ x, y })),
});

/** Says which steady points a comparison lacks, because they have no simulated value or no prediction. */
function missingPointNotes(
  { rows, study }: ResultData,
  found: readonly Compared[],
  reference: MeasureReference,
): Note[] {
  const varying = varyingIn(rows);
  const omitted = rows.filter(
    (row) => hasMeans(row.state) && !found.some(({ whole }) => whole.key === row.key),
  );
  return ["simulated value", "prediction"].flatMap((what, i) => {
    const labels = omitted
      .filter((row) => Number(!!simulatedAt(row, reference)) === i)
      .map(({ point }) => pointLabel(study, point, varying));
    return notesOn(
      "unsteady",
      labels.length === 0 ? [] : [`No ${what} at ${pointList(labels, rows.length)}`],
    );
  });
}
