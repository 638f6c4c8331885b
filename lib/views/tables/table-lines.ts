/** Joins a result's simulated rows with its measurements, by point. */

import { pickEstimate } from "../../measure/estimation/estimates.ts";
import type { RunRange } from "../../measure/estimation/run-ranges.ts";
import { readMetric } from "../../measure/metrics/metrics.ts";
import { type PointShape, pointKey } from "../../measure/planning/points.ts";
import type { Measurement } from "../../results/measured/measurements.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { withAllModels } from "../../results/shown-models.ts";
import { type PredictedValue, predictedAt } from "../../results/unsimulated.ts";
import { relativeError } from "../../statistics/verdict.ts";

/** A measurement with the simulated and predicted values at its point. Errors are relative to the measurement. */
export interface ComparedMeasurement extends Measurement {
  /** Null if the point was not simulated or has no estimate of the metric. */
  readonly simulated: number | null;
  /** (simulated − measured)/|measured|. Null at a fitted point. */
  readonly error: number | null;
  /** The lowest and highest value of any single simulated run. Null if it is not known. */
  readonly runRange: RunRange | null;
  readonly predictions: readonly {
    readonly model: string;
    readonly prediction: number;
    /** (prediction − measured)/|measured|. */
    readonly error: number | null;
  }[];
}

/** A point that was simulated, measured, or both. */
export interface Line {
  readonly point: PointShape;
  readonly row: StudyRow | undefined;
  /** The values of the models, if there is no row. */
  readonly predicted?: readonly PredictedValue[];
  readonly measured: readonly ComparedMeasurement[];
}

function compared(measurement: Measurement, { row, predicted = [] }: Line): ComparedMeasurement {
  const errorOf = (value: number | null): number | null =>
    value === null || measurement.mean === 0 || measurement.fitted
      ? null
      : relativeError(value, measurement.mean);
  const reference = readMetric("measurement", measurement.metric);
  const estimates = row?.measures[reference.measure] == null ? null : row.measures;
  const simulated = pickEstimate(estimates as never, reference)?.mean ?? null;
  const predictions = (row?.comparisons ?? predicted).flatMap(({ model, measure, prediction }) =>
    measure === measurement.metric && prediction !== null
      ? [{ model, prediction, error: errorOf(prediction) }]
      : [],
  );
  const runRange = (simulated === null ? undefined : row?.runRanges?.[measurement.metric]) ?? null;
  return { ...measurement, simulated, error: errorOf(simulated), runRange, predictions };
}

/** Shared by the lines of a sweep without measurements, which may be very many. */
const NONE: Line["measured"] = [];

/** Returns a line for each row, in sweep order. A point that was only measured goes between its neighbors. */
export function linesOf(result: ResultData): Line[] {
  const { rows, measurements } = result;
  if (measurements.length === 0) return rows.map((row) => ({ point: row.point, row, measured: NONE }));
  const lines = rows.map((row): Line & { measured: ComparedMeasurement[] } => ({
    point: row.point,
    row,
    measured: [],
  }));
  const byKey = new Map(lines.map((line) => [pointKey(line.point), line]));
  const names = Object.keys(measurements[0].point);
  const orders = names.map((name) => [
    ...new Set([...rows, ...measurements].map(({ point }) => point[name])),
  ]);
  const comesAfter = (a: PointShape, b: PointShape): boolean => {
    const i = names.findIndex((name) => a[name] !== b[name]);
    const x = a[names[i]];
    const y = b[names[i]];
    return typeof x === "number" && typeof y === "number"
      ? x > y
      : orders[i].indexOf(x) > orders[i].indexOf(y);
  };
  for (const measurement of measurements) {
    const { point } = measurement;
    let line = byKey.get(pointKey(point));
    if (line === undefined) {
      line = { point, row: undefined, predicted: predictedAt(result, point), measured: [] };
      byKey.set(pointKey(point), line);
      const next = lines.findIndex((other) => comesAfter(other.point, point));
      lines.splice(next < 0 ? lines.length : next, 0, line);
    }
    line.measured.push(compared(measurement, line));
  }
  return lines;
}

/** Returns every measurement with the values that it is compared with, in the order of the table. */
export const comparedMeasurements = (result: ResultData): ComparedMeasurement[] =>
  linesOf(result).flatMap(({ measured }) => measured);

/** Returns a line's measurement of a metric in one experiment. */
export const measuredAt = (line: Line, metric: string, label: string): ComparedMeasurement | undefined =>
  line.measured.find((one) => one.metric === metric && one.label === label);

/** Returns the range of single runs at a line, if the metric was measured there. */
export const runRangeAt = ({ measured }: Line, metric: string): RunRange | null =>
  measured.find((one) => one.metric === metric)?.runRange ?? null;

/** Says how many runs of what length the ranges of single runs cover. Empty if there are no such ranges. */
export function runRangeText(
  rows: readonly Pick<StudyRow, "replications" | "operations" | "batches">[],
): string {
  if (rows.length === 0) return "";
  const span = (values: readonly number[]): string =>
    [...new Set([Math.min(...values), Math.max(...values)])].join(" to ");
  const runs = span(rows.map((row) => row.batches ?? row.replications));
  const length = span(
    rows.map((row) => Math.round((row.operations * row.replications) / (row.batches ?? row.replications))),
  );
  return `the range of ${runs} simulated ${rows.some(({ batches }) => batches) ? "batches" : "runs"} of ${length} requests`;
}

/** Lists the experiments that measured a metric. */
export const labelsOf = (lines: readonly Line[], metric: string): string[] => [
  ...new Set(
    lines.flatMap(({ measured }) =>
      measured.filter((one) => one.metric === metric).map(({ label }) => label),
    ),
  ),
];

/** Returns the data of a table's lines: each row, or the point alone, with any measurements. */
export const recordsOf = (lines: readonly Line[]): object[] =>
  lines.map(({ point, row, measured }) => {
    const data = row === undefined ? { point } : withAllModels(row);
    return measured.length === 0 ? data : { ...data, measurements: measured };
  });
