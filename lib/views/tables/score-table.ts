/** The table of a modeling paper: each measurement with the model, the simulation, and their errors. */

import { UsageError } from "../../core/errors.ts";
import { sum } from "../../core/math/sum.ts";
import { modelLabel } from "../../measure/comparison/model-names.ts";
import { readMetric, referenceText } from "../../measure/metrics/metrics.ts";
import { calibrationNotes } from "../../results/calibration.ts";
import type { ResultData } from "../../results/result-data.ts";
import { withShownModels } from "../../results/shown-models.ts";
import { defaultValuesAt } from "../../results/unsimulated.ts";
import { relativeError } from "../../statistics/verdict.ts";
import { studyMetric } from "../study-metric.ts";
import { type Column, parameterColumns, transposed, unitOfMeasure } from "./estimate-tables.ts";
import { valueText } from "./measured-columns.ts";
import { scoreLayouts } from "./score-layouts.ts";
import { type ComparedMeasurement, type Line, linesOf } from "./table-lines.ts";
import { type ColumnUnit, digits, headed, signedPercent, TextTable } from "./text-table.ts";

/** The errors of one model, or of the simulation, in one metric. Fitted points are left out. */
export interface Score {
  /** The name of the model, or `simulation`. */
  readonly source: string;
  readonly metric: string;
  /** Number of measurements that were scored. */
  readonly points: number;
  /** The mean and the largest magnitude of the errors, relative to the measurements. */
  readonly meanError: number;
  readonly largestError: number;
}

export type ScoreTable = TextTable & { readonly summary: readonly Score[] };

/** A model or the simulation. Its value at a measurement is null if it is unstable there, and undefined if it has none. */
interface Source {
  readonly name: string;
  readonly values: ReadonlyMap<ComparedMeasurement, number | null | undefined>;
}

const DEFAULT = "model";
/** Fitted points that miss by more than this were probably measured on another setup. */
const FITTED_MISS = 0.1;

/** Lists the sources that have a value. Default models never overlap, so they count as one. */
function sourcesOf(result: ResultData, lines: readonly Line[]): Source[] {
  const { compared } = result.study;
  const names = new Map(
    compared.map(({ model, protocols }) => [model.id, protocols ? DEFAULT : modelLabel(model)]),
  );
  const comparedMetrics = compared.flatMap(({ map }) => map.map(({ reference }) => referenceText(reference)));
  const predictionAt = (
    { point, row, predicted = [] }: Line,
    metric: string,
    name: string,
  ): number | null | undefined => {
    if (name === DEFAULT && !comparedMetrics.includes(metric))
      return defaultValuesAt(result, point, metric)[0]?.prediction;
    const known = row?.comparisons.filter(({ verdict }) => verdict !== null) ?? predicted;
    return known.find(({ model, measure }) => measure === metric && names.get(model) === name)?.prediction;
  };
  const sourceOf = (
    name: string,
    at: (line: Line, one: ComparedMeasurement) => number | null | undefined,
  ): Source => ({
    name,
    values: new Map(lines.flatMap((line) => line.measured.map((one) => [one, at(line, one)]))),
  });
  return [
    ...[...new Set(names.values())].map((name) =>
      sourceOf(name, (line, { metric }) => predictionAt(line, metric, name)),
    ),
    sourceOf(
      "simulation",
      ({ row }, { simulated }) => simulated ?? (row?.state === "unstable" ? null : undefined),
    ),
  ].filter(({ values }) => [...values.values()].some((value) => value !== undefined));
}

function errorAt({ values }: Source, one: ComparedMeasurement): number | undefined {
  const value = values.get(one);
  return value == null || one.mean === 0 ? undefined : relativeError(value, one.mean);
}

function errorText(source: Source, one: ComparedMeasurement): string {
  const error = errorAt(source, one);
  if (!one.fitted) return error === undefined ? "" : signedPercent(error);
  return Math.abs(error ?? 0) > FITTED_MISS ? `fitted, ${signedPercent(Number(error))}` : "fitted";
}

function scoreOf(source: Source, metric: string, unfitted: readonly ComparedMeasurement[]): Score[] {
  const errors = unfitted.flatMap((one) => errorAt(source, one) ?? []).map(Math.abs);
  if (errors.length === 0) return [];
  const meanError = sum(errors) / errors.length;
  return [
    { source: source.name, metric, points: errors.length, meanError, largestError: Math.max(...errors) },
  ];
}

const percent = (error: number): string => `${digits(100 * error, 3)}%`;

function summaryText(source: Source, metric: string, unfitted: readonly ComparedMeasurement[]): string[] {
  const unstable = unfitted.filter((one) => source.values.get(one) === null).length;
  const scored = scoreOf(source, metric, unfitted).map(
    ({ points, meanError, largestError }) =>
      `mean error ${percent(meanError)}, largest ${percent(largestError)}, at ${points}`,
  );
  const parts = [...scored, ...(unstable > 0 ? [`no steady state at ${unstable}`] : [])];
  if (parts.length === 0)
    return unfitted.length > 0 && source.name === DEFAULT ? [`No default model predicts ${metric} here`] : [];
  return [`${source.name}: ${parts.join(", and ")} of ${unfitted.length} measurements of ${metric}`];
}

/** Compares the sources at the measurements that all of them predict, if some predict more. */
function sharedText(
  sources: readonly Source[],
  metric: string,
  unfitted: readonly ComparedMeasurement[],
): string[] {
  const scored = sources.filter((source) => scoreOf(source, metric, unfitted).length > 0);
  const countAt = (one: ComparedMeasurement): number =>
    scored.filter((source) => errorAt(source, one) !== undefined).length;
  const predicted = unfitted.filter((one) => countAt(one) > 0);
  const shared = predicted.filter((one) => countAt(one) === scored.length);
  if (shared.length === predicted.length) return [];
  if (shared.length === 0)
    return [`These errors of ${metric} are not comparable, because no measurement has all of them`];
  const errors = scored
    .flatMap((source) => scoreOf(source, metric, shared))
    .map(({ source, meanError }) => `${source} ${percent(meanError)}`);
  const noun = shared.length === 1 ? "measurement" : "measurements";
  return [`Mean error at the ${shared.length} shared ${noun} of ${metric}: ${errors.join(", ")}`];
}

/** @throws UsageError if the result has no measurements */
export function scoreTable(given: ResultData): ScoreTable {
  const result = withShownModels(given);
  const lines = linesOf(result);
  const all = lines.flatMap(({ measured }) => measured);
  if (all.length === 0)
    throw new UsageError("study: score needs measurements; add them with withMeasurements");
  const metrics = [...new Set(all.map(({ metric }) => metric))];
  const units = metrics.map((metric) => unitOfMeasure(result, lines, [readMetric("score", metric)]));
  const unitOf = ({ metric }: ComparedMeasurement): ColumnUnit => units[metrics.indexOf(metric)];
  const ifVarying = (heading: string, cellOf: (one: ComparedMeasurement) => string): Column[] =>
    new Set(all.map(cellOf)).size > 1
      ? [{ heading, cells: all.map(cellOf), align: "left", isKey: true }]
      : [];
  const keysWith = (nameOf: (metric: string) => string): Column[] => [
    ...parameterColumns(result, all),
    ...ifVarying("experiment", ({ label }) => label),
    ...ifVarying("metric", (one) => headed(nameOf(one.metric), unitOf(one))),
  ];
  const withUnit = (name: string): string => (metrics.length > 1 ? name : headed(name, units[0]));
  const sources = sourcesOf(result, lines);
  const measured = all.map((one) => valueText(one, unitOf(one)));
  const predictions = sources.map((source) => ({
    name: source.name,
    values: all.map((one) => {
      const value = source.values.get(one);
      return value === undefined ? "" : value === null ? "unstable" : digits(value / unitOf(one).factor);
    }),
    errors: all.map((one) => errorText(source, one)),
  }));
  const columns: Column[] = [
    ...keysWith(String),
    { heading: withUnit("measured"), cells: measured },
    ...predictions.map(({ name, values }) => ({ heading: withUnit(name), cells: values })),
    ...predictions.map(({ name, errors }) => ({ heading: `${name} error`, cells: errors })),
  ];
  const unfitted = (metric: string): ComparedMeasurement[] =>
    all.filter((one) => one.metric === metric && !one.fitted);
  const summary = metrics.flatMap((metric) =>
    sources.flatMap((source) => scoreOf(source, metric, unfitted(metric))),
  );
  const fitted = all.filter((one) => one.fitted).length;
  const findingsWith = (nameOf: (metric: string) => string): string[] => [
    ...metrics.flatMap((metric) => [
      ...sources.flatMap((source) => summaryText(source, nameOf(metric), unfitted(metric))),
      ...sharedText(sources, nameOf(metric), unfitted(metric)),
    ]),
    ...(sources.some(({ name }) => name !== "simulation") ? [] : ["No model predicts these measurements"]),
    `Errors are (value - measured)/measured${fitted > 0 ? `. The summary leaves out ${fitted} fitted` : ""}`,
  ];
  const notes = [
    ...new Set([
      ...findingsWith(String),
      ...calibrationNotes(result).map(({ text }) => text),
      ...result.warnings.map(({ message }) => message),
      ...result.assumptions,
    ]),
  ];
  const titleOf = (metric: string): string => studyMetric("score", metric, result.rows).title;
  const forLatex = (): TextTable[] =>
    scoreLayouts({ keys: keysWith(titleOf), measured, predictions, withUnit }, findingsWith(titleOf), notes);
  return Object.assign(new TextTable(columns, transposed(columns), all, notes, { forLatex }), { summary });
}
