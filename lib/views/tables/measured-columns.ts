/** Shows measurements in a result's full table and in its exported files. */
import type { Comparison } from "../../measure/comparison/comparison.ts";
import {
  hasQuantiles,
  type MeasureReference,
  quantileLabel,
  quantileOfLabel,
  readMetric,
} from "../../measure/metrics/metrics.ts";
import { DEFAULT_QUANTILES, operationsFor } from "../../measure/planning/options.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { Column } from "./estimate-tables.ts";
import type { PrintValue } from "./print-numbers.ts";
import {
  comparedMeasurements,
  type Line,
  labelsOf,
  linesOf,
  measuredAt,
  runRangeAt,
  runRangeText,
} from "./table-lines.ts";
import { csvField } from "./table-text.ts";
import { type ColumnUnit, digits, headed, intervalText, signedPercent } from "./text-table.ts";

/** Formats a value with its interval, if it has one. */
export function valueText(value: PrintValue, unit: ColumnUnit, isShare = false): string {
  const { mean, low, high } = value;
  if (low === null || high === null) return digits(mean / unit.factor);
  return intervalText({ mean, low, high }, unit, isShare);
}

/** Returns a metric's measurements in each experiment, and the errors of the simulation and the models. */
export function measuredColumns(lines: readonly Line[], metric: string, unit: ColumnUnit): Column[] {
  const ranges = lines.map((line) => runRangeAt(line, metric)?.map((end) => digits(end / unit.factor)));
  const single = ranges.some(Boolean)
    ? [{ heading: headed("single runs", unit), cells: ranges.map((range) => range?.join(" to ") ?? "") }]
    : [];
  const compared = labelsOf(lines, metric).flatMap((label) => {
    const found = lines.map((line) => measuredAt(line, metric, label));
    const errors = (name: string, values: readonly (number | null | undefined)[]): Column[] =>
      values.every((error, i) => error == null && !(name === "simulation" && found[i]?.fitted))
        ? []
        : [
            {
              heading: `${name} vs ${label}`,
              cells: values.map((error, i) =>
                found[i]?.fitted ? "fitted" : error == null ? "" : signedPercent(error),
              ),
            },
          ];
    const models = [...new Set(found.flatMap((one) => one?.predictions.map(({ model }) => model) ?? []))];
    return [
      {
        heading: headed(label, unit),
        cells: found.map((one) => (one === undefined ? "" : valueText(one, unit))),
      },
      ...errors(
        "simulation",
        found.map((one) => one?.error),
      ),
      ...models.flatMap((id) =>
        errors(
          id,
          found.map((one) => one?.predictions.find(({ model }) => model === id)?.error),
        ),
      ),
    ];
  });
  return [...single, ...compared];
}

export type Comparisons = readonly (Comparison | undefined)[];

/** @param id the model of the column. Without it, a point that was only measured shows any model that applies. */
export const predictionCells = (
  list: Comparisons,
  unit: ColumnUnit,
  metric: string,
  id?: string,
): Pick<Column, "cells" | "unsimulated"> => ({
  cells: list.map((one) => predictionText(one, unit)),
  unsimulated: ({ predicted }) =>
    predictionText(
      predicted?.find(({ model, measure }) => measure === metric && model === (id ?? model)),
      unit,
    ),
});

function predictionText(comparison: Partial<Comparison> | undefined, unit: ColumnUnit): string {
  if (comparison === undefined) return "";
  if (comparison.unstable != null) return "unstable";
  return comparison.prediction == null ? "" : digits(comparison.prediction / unit.factor);
}

/** Whether a statistic is the mean or one of the quantiles that the study estimated. */
export const isEstimated = ({ facts }: ResultData, { statistic }: MeasureReference): boolean =>
  statistic === "mean" || facts.settings.quantiles.map(quantileLabel).includes(statistic);

/** Explains why no point has an estimate of a percentile. Returns undefined if there is nothing to explain. */
export function missingPercentile(
  result: ResultData,
  reference: MeasureReference,
): { readonly cause: string; readonly remedy: string } | undefined {
  const { measure, statistic } = reference;
  const p = quantileOfLabel(statistic);
  const estimates = result.rows.flatMap(({ measures }) => measures[measure] ?? []);
  if (p === undefined || estimates.some(({ quantiles }) => statistic in quantiles)) return undefined;
  const least = operationsFor(p);
  const { operations } = result.facts.settings;
  const raise = "raise the operations option of run";
  const add = `add ${digits(p, 12)} to the quantiles option`;
  if (hasQuantiles(measure) && operations !== null && operations < least)
    return {
      cause: `it needs runs of at least ${least} operations, and these had ${operations}`,
      remedy: DEFAULT_QUANTILES.map(quantileLabel).includes(statistic) ? raise : `${raise}, and ${add}`,
    };
  if (!isEstimated(result, reference))
    return { cause: "the study did not request it", remedy: `${add} of run` };
  if (estimates.length === 0 || !hasQuantiles(measure)) return undefined;
  return { cause: `it needs at least ${least} values in every run`, remedy: raise };
}

/** Returns a note for each of the percentiles that no point has an estimate of. */
export const percentileNotes = (result: ResultData, references: readonly MeasureReference[]): string[] => [
  ...new Set(
    references.flatMap((reference) => {
      const why = missingPercentile(result, reference);
      return why ? [`${reference.statistic} was not simulated, because ${why.cause}; ${why.remedy}`] : [];
    }),
  ),
];

/** Explains each experiment's errors, and names the measured percentiles that the study did not estimate. */
export function measurementNotes(result: ResultData): string[] {
  const { measurements } = result;
  if (measurements.length === 0) return [];
  const notes = [...new Set(measurements.flatMap(({ label, fitted }) => (fitted ? [] : label)))].map(
    (label) => {
      const own = measurements.filter((one) => one.label === label);
      const single = own.filter(({ low }) => low === null).length;
      const lacking =
        single === 0
          ? ""
          : `; ${single} of ${own.length} values have no interval, because they come from one row`;
      return `${label}: errors are (value - ${label})/${label}${lacking}`;
    },
  );
  const references = measurements.map(({ metric }) => readMetric("measurement", metric));
  const ranged = runRangeText(
    linesOf(result).flatMap(({ row, measured }) =>
      row && measured.some((one) => one.runRange) ? [row] : [],
    ),
  );
  if (ranged !== "") notes.push(`single runs: ${ranged}; set operations to the length of one measured run`);
  return [...notes, ...percentileNotes(result, references)];
}

/** The exported file of measurements. Its name avoids `measurements.csv`, which may be the user's input. */
export const MEASURED_FILE = "rows-measured.csv";

/** Returns one CSV row per measurement, in SI units, with the simulated and predicted values and their errors. */
export function measuredCsv(result: ResultData): string {
  const all = comparedMeasurements(result);
  const parameters = Object.keys(all[0].point);
  const marks = all.some(({ fitted }) => fitted) ? (["fitted"] as const) : [];
  const fields = ["label", "metric", "mean", "low", "high", "count", "simulated", "error", ...marks] as const;
  const models = result.study.compared.map(({ model }) => model.id);
  const rows = all.map((one) => [
    ...parameters.map((name) => one.point[name]),
    ...fields.map((name) => one[name] ?? null),
    ...models.flatMap((id) => {
      const found = one.predictions.find(({ model }) => model === id);
      return [found?.prediction ?? null, found?.error ?? null];
    }),
  ]);
  const header = [...parameters, ...fields, ...models.flatMap((id) => [`${id}_prediction`, `${id}_error`])];
  return [header, ...rows].map((row) => `${row.map(csvField).join(",")}\r\n`).join("");
}
