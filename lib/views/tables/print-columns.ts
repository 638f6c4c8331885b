/** Builds the columns of one metric in a table for print: the simulation, the models, and the measurements. */

import type { Comparison } from "../../measure/comparison/comparison.ts";
import {
  type MeasureReference,
  metricTitle,
  protocolsOf,
  referenceText,
} from "../../measure/metrics/metrics.ts";
import type { ResultData } from "../../results/result-data.ts";
import { simulatedAt } from "../../results/row-estimates.ts";
import type { PredictedValue } from "../../results/unsimulated.ts";
import { withKnownBounds } from "../../statistics/interval-image.ts";
import { missingEstimateText, unitOfMeasure } from "./estimate-tables.ts";
import { isEstimated, missingPercentile } from "./measured-columns.ts";
import {
  decimalsOfValue,
  intervalFormat,
  type PrintValue,
  percentPoints,
  sharedDecimals,
  uncertaintyOf,
  visible,
} from "./print-numbers.ts";
import { type ComparedMeasurement, type Line, labelsOf, measuredAt } from "./table-lines.ts";
import { type ColumnUnit, PERCENT, roundedUp } from "./text-table.ts";

/** The kinds of columns that a metric can have. */
export const PARTS = ["simulated", "model", "measured", "error", "verdict"] as const;
export type Part = (typeof PARTS)[number];

/** A column below a metric's heading. A cell is empty if the line has no such value. */
export interface PrintColumn {
  /** The headings from the outermost to the innermost. */
  readonly path: readonly string[];
  /** Replaces the path and the metric's unit in formats with one row of headings. */
  readonly title?: string;
  /** Replaces the metric's unit in the outermost heading, such as `error (%)`. */
  readonly quantity?: string;
  readonly part: Part;
  readonly cell: (line: Line) => string;
}

/** The columns of a metric under their common heading, and the sentences that explain them. */
export interface MetricBlock {
  /** The heading without its unit. */
  readonly name: string;
  readonly heading: string;
  readonly columns: readonly PrintColumn[];
  readonly notes: readonly string[];
  /** The largest distance from an estimate to a bound of its interval, as a fraction of the estimate. */
  readonly uncertainty: number;
}

/** The inputs that all metrics of a table share. */
export interface PrintContext {
  readonly result: ResultData;
  readonly lines: readonly Line[];
  readonly references: readonly MeasureReference[];
  readonly headings: Readonly<Record<string, string>>;
  readonly intervals: boolean;
  /** Whether systems appear under their titles, such as `Raft`, or under the names that programs use. */
  readonly names: "titles" | "ids";
  /** The name of each model in headings, by ID. Null if no line has two models, which then share a column. */
  readonly modelNames: ReadonlyMap<string, string> | null;
}

/** Capitalizes the first word, unless it is a name with capitals of its own, such as `gRPC`. */
export const capitalized = (text: string): string =>
  /^\S+\p{Lu}/u.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1);

/** Returns a unit as it is printed, such as `µs`. */
export const unitText = ({ unit }: ColumnUnit): string => (unit === "us" ? "µs" : unit);

/** Appends a unit to a heading, as in `Latency (ms)`. */
export const withUnit = (heading: string, unit: ColumnUnit): string =>
  unit.unit === "" ? heading.replace(/ \[(.+)\]$/, " ($1)") : `${heading} (${unitText(unit)})`;

/** Returns a line's comparisons of a metric with the models that apply to it. */
export const applying = ({ row }: Line, metric: string): Comparison[] =>
  (row?.comparisons ?? []).filter(({ measure, verdict }) => measure === metric && verdict !== null);

/** A model's column. A column that all models share has no name. */
interface ModelColumn {
  readonly name: string | undefined;
  readonly at: (line: Line) => (PredictedValue & Partial<Comparison>) | undefined;
}

function modelColumns({ modelNames }: PrintContext, metric: string): ModelColumn[] {
  const valuesAt = (line: Line): PredictedValue[] =>
    line.predicted?.filter(({ measure }) => measure === metric) ?? applying(line, metric);
  if (modelNames === null) return [{ name: undefined, at: (line) => valuesAt(line)[0] }];
  return [...modelNames].map(([id, name]) => ({
    name,
    at: (line) => valuesAt(line).find(({ model }) => model === id),
  }));
}

const errorText = (error: number | null | undefined): string => (error == null ? "" : percentPoints(error));

/** Returns the columns of errors: against each experiment, or else of the simulation against each model. */
function errorColumns(
  models: readonly ModelColumn[],
  labels: readonly string[],
  metric: string,
): PrintColumn[] {
  const column = (
    path: readonly string[],
    title: string,
    error: (line: Line) => number | null | undefined,
  ): PrintColumn => ({
    path,
    title,
    part: "error",
    cell: (line) => errorText(error(line)),
  });
  if (labels.length === 0)
    return models.map(({ name, at }) =>
      column(
        ["Error (%)", ...(name === undefined ? [] : [name])],
        name === undefined ? "Error (%)" : `Error vs. ${name} (%)`,
        (line) => at(line)?.error,
      ),
    );
  return labels.flatMap((label) => {
    const suffix = labels.length === 1 ? "(%)" : `vs. ${label} (%)`;
    const found = (line: Line): ComparedMeasurement | undefined => measuredAt(line, metric, label);
    return [
      column(["Simulated"], `Simulation error ${suffix}`, (line) => found(line)?.error),
      ...models.map(({ name = "Model", at }) =>
        column(
          [name],
          `${name} error ${suffix}`,
          (line) => found(line)?.predictions.find(({ model }) => model === at(line)?.model)?.error,
        ),
      ),
    ].map((one, i) => ({
      ...one,
      quantity: `error ${suffix}`,
      cell: (line: Line) => (i === 0 && found(line)?.fitted ? "fitted" : one.cell(line)),
    }));
  });
}

function metricHeading({ measure, statistic }: MeasureReference, protocols: readonly string[]): string {
  const title = metricTitle(measure, protocols);
  return statistic === "mean" ? capitalized(title) : `${statistic === "p50" ? "Median" : statistic} ${title}`;
}

/** Whether an event never occurred, so that only an upper bound is known. */
const isUnseen = ({ mean, low, high }: PrintValue): boolean => mean === 0 && low === 0 && (high ?? 0) > 0;

/** Returns one note with the highest bound of all the events that never occurred. */
function unseenNotes(name: string, values: readonly PrintValue[], unit: ColumnUnit): string[] {
  const bound = values.filter(isUnseen).reduce((most, { high }) => Math.max(most, high ?? 0), 0);
  const suffix = unit === PERCENT ? "%" : ` ${unitText(unit)}`.trimEnd();
  return bound === 0
    ? []
    : [`${name}: 0 means none seen, at most ${roundedUp(bound / unit.factor)}${suffix}`];
}

const verdictColumn = ({ name, at }: ModelColumn): PrintColumn => ({
  path: ["Verdict", ...(name === undefined ? [] : [name])],
  part: "verdict",
  cell: (line) => at(line)?.verdict ?? "",
});

/** Maps values one at a time, so that a long table never holds a copy of all of them. */
function* mapped<From, To>(values: readonly From[], map: (value: From) => To): Generator<To> {
  for (const value of values) yield map(value);
}

/** Returns every column that a metric can have. The caller chooses among them. */
export function metricBlock(context: PrintContext, reference: MeasureReference): MetricBlock {
  const { result, lines, headings, intervals } = context;
  const metric = referenceText(reference);
  const protocols = protocolsOf(result.rows);
  const labels = labelsOf(lines, metric);
  const simulated = ({ row }: Line): PrintValue | undefined =>
    withKnownBounds(row && simulatedAt(row, reference));
  const sources = [simulated, ...labels.map((label) => (line: Line) => measuredAt(line, metric, label))];
  const valuesOf = (source: typeof simulated): PrintValue[] => lines.flatMap((line) => source(line) ?? []);
  const all = sources.flatMap(valuesOf);
  // One unit for all statistics lets a reader compare a mean with a percentile.
  const statistics = context.references.filter(({ measure }) => measure === reference.measure);
  const unit = unitOfMeasure(result, lines, statistics, context.names === "ids");
  const scaled = (value: PrintValue): PrintValue => dividedBy(value, unit.factor);
  const models = modelColumns(context, metric);
  const predicted = lines.flatMap((line) =>
    applying(line, metric).flatMap(({ prediction }) => prediction ?? []),
  );
  const decimals = sharedDecimals(
    mapped(all.length > 0 ? all : predicted.map((mean) => ({ mean, low: null, high: null })), scaled),
  );
  const decimalsAt = (line: Line): number =>
    decimalsOfValue(context.names === "titles" ? [simulated(line) ?? []].flat().map(scaled) : [], decimals);
  const estimates = (source: typeof simulated, missing: (line: Line) => string): PrintColumn["cell"] => {
    const format = intervalFormat(mapped(valuesOf(source), scaled), decimals);
    return (line) => {
      const value = source(line);
      if (value === undefined) return missing(line);
      return intervals && !isUnseen(value)
        ? format(scaled(value), decimalsAt(line))
        : visible(value.mean / unit.factor, decimalsAt(line));
    };
  };
  const prediction = (value: number | null | undefined, line: Line): string =>
    value === undefined ? "" : value === null ? "unstable" : visible(value / unit.factor, decimalsAt(line));
  const columns: PrintColumn[] = [
    {
      path: ["Simulated"],
      part: "simulated",
      cell: estimates(simulated, ({ row }) =>
        row && isEstimated(result, reference) ? missingEstimateText(row, reference) : "",
      ),
    },
    ...models.map(
      ({ name = "Model", at }): PrintColumn => ({
        path: [name],
        part: "model",
        cell: (line) => prediction(at(line)?.prediction, line),
      }),
    ),
    ...labels.map(
      (label, i): PrintColumn => ({
        path: [label === "measured" ? "Measured" : label],
        part: "measured",
        cell: estimates(sources[i + 1], () => ""),
      }),
    ),
    ...errorColumns(models, labels, metric),
    ...models.map(verdictColumn),
  ];
  const name = headings[metric] ?? metricHeading(reference, protocols);
  const missing = missingPercentile(result, reference);
  const notes = [
    ...unseenNotes(name, all, unit),
    ...(missing === undefined ? [] : [`${name} was not simulated, because ${missing.cause}`]),
  ];
  return { name, heading: withUnit(name, unit), columns, notes, uncertainty: uncertaintyOf(all) };
}

const dividedBy = ({ mean, low, high }: PrintValue, factor: number): PrintValue => ({
  mean: mean / factor,
  low: low === null ? null : low / factor,
  high: high === null ? null : high / factor,
});
