/**
 * Defines the columns of exported results. Each point is one row, and each metric has columns for its
 * estimate and the bounds of its confidence interval.
 *
 * CSV and Parquet files have the same columns, and `columns.json` describes them.
 */

import { keysIn } from "../../core/collections/records.ts";
import { DomainError, show } from "../../core/errors.ts";
import { type Dimension, SI_UNIT } from "../../core/units.ts";
import type { CompareSpec, Comparison, Prediction } from "../../measure/comparison/comparison.ts";
import { ignoredBy } from "../../measure/comparison/comparison.ts";
import {
  GENERAL_NAMES,
  LATENCIES,
  LATENCY_NAMES,
  metricInfo,
  protocolsOf,
  quantileLabel,
  SCALAR_NAMES,
  SHARE_NAMES,
} from "../../measure/metrics/metrics.ts";
import { faultText } from "../../results/fault-text.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { PARTS } from "../../simulation/timed/tracer.ts";
import type { Interval } from "../../statistics/interval.ts";
import { parameterNames } from "../tables/estimate-tables.ts";

export type CellValue = number | string | boolean | null;

/** The cells of a column, as an array or as an object that computes slices on demand. */
export interface CellValues {
  readonly length: number;
  slice(from?: number, to?: number): readonly CellValue[];
}

export interface DataColumn {
  readonly name: string;
  readonly type: "number" | "text" | "boolean";
  /** SI unit, or an empty string if the column has none. */
  readonly unit: string;
  readonly meaning: string;
  readonly values: CellValues;
}

/** Number of rows to compute per batch. */
const BATCH_ROWS = 1000;

/**
 * Returns cells that are computed on demand. Materializing all cells of a large result would double its
 * memory use.
 */
function cellsOf(rows: readonly StudyRow[], cell: (row: StudyRow) => CellValue): CellValues {
  return { length: rows.length, slice: (from, to) => rows.slice(from, to).map(cell) };
}

/**
 * Iterates over a table in batches of rows. Yields the index of each batch's first row, and its cells by
 * column.
 */
export function* rowBatches(
  columns: readonly DataColumn[],
): Generator<readonly [first: number, cells: readonly (readonly CellValue[])[]]> {
  const rows = columns[0]?.values.length ?? 0;
  for (let row = 0; row < rows; row += BATCH_ROWS)
    yield [row, columns.map(({ values }) => values.slice(row, row + BATCH_ROWS))];
}

/** Joins parts into a column name and replaces dots, as in `commitLatency_p99_9_low`. */
function columnName(...parts: readonly string[]): string {
  return parts.join("_").replaceAll(".", "_");
}

/** Checks that every cell is null or has the column's type, and that all numbers are finite. */
export function checkColumn(column: DataColumn): DataColumn {
  const kind = { number: "number", text: "string", boolean: "boolean" }[column.type];
  const isValid = (value: CellValue): boolean =>
    value === null || (typeof value === kind && (kind !== "number" || Number.isFinite(value)));
  for (const [first, [cells]] of rowBatches([column])) {
    const wrong = cells.findIndex((value) => !isValid(value));
    if (wrong < 0) continue;
    const rule = kind === "number" ? "a finite number or null" : `a ${kind} or null`;
    throw new DomainError(
      `export: column ${column.name} must be ${rule} at row ${first + wrong}, got ${show(cells[wrong])}`,
    );
  }
  return column;
}

/** Returns all columns of a result, validated. */
export function columnsOf(result: ResultData): DataColumn[] {
  const { rows } = result;
  const columns = [
    ...parameterColumns(result, rows),
    ...loadColumns(rows),
    ...stateColumns(rows),
    ...measureColumns(result, rows),
    ...comparisonColumns(result.study.compared, rows),
    ...attributionColumns(rows),
    ...unadjustedColumns(rows),
  ];
  const fixed = setupColumns(result).filter(({ name }) => !columns.some((other) => other.name === name));
  return [...columns, ...fixed].map(checkColumn);
}

/** Returns a column for each fixed setting, with the name and unit that it would have if it were swept. */
function setupColumns({ facts, rows }: ResultData): DataColumn[] {
  const setup = (facts.setup ?? []).filter(({ isComputed }) => !isComputed);
  const fixed = [...new Set(setup.map(({ name }) => name))].map((name): DataColumn => {
    const own = setup.filter((one) => one.name === name);
    const isNumber = own.every(({ value }) => value !== undefined);
    const cell = ({ point }: StudyRow): CellValue =>
      own.find(({ system = point.system }) => system === point.system)?.[isNumber ? "value" : "text"] ?? null;
    const [type, unit] = isNumber ? (["number", own[0].unit ?? ""] as const) : (["text", ""] as const);
    return { name, type, unit, meaning: "fixed setting", values: cellsOf(rows, cell) };
  });
  const texts: Record<string, (row: StudyRow) => CellValue> = {
    protocol: ({ system }) => system.protocol,
    faults: ({ system }) => system.faults?.map(faultText).join("; ") || null,
  };
  return Object.entries(fixed.length === 0 ? {} : texts)
    .map(
      ([name, cell]): DataColumn => ({
        name,
        type: "text",
        unit: "",
        meaning: `simulated ${name}`,
        values: cellsOf(rows, cell),
      }),
    )
    .filter(({ name }) => !setup.some((one) => one.name === name))
    .concat(fixed);
}

function parameterColumns(result: ResultData, rows: readonly StudyRow[]): DataColumn[] {
  return parameterNames(rows).map((name) => {
    const values = rows.map((row) => row.point[name]);
    const kinds = new Set(values.map((value) => typeof value));
    const [kind] = kinds.size === 1 ? kinds : ["string"];
    const type = kind === "number" ? "number" : kind === "boolean" ? "boolean" : "text";
    return {
      name,
      type,
      unit: type === "number" ? unitText(result.study.unitOf(name)) : "",
      meaning: "swept parameter",
      values: type === "text" ? values.map(String) : values,
    };
  });
}

function unitText(dimension: Dimension): string {
  return dimension === "one" ? "" : SI_UNIT[dimension];
}

/** Returns the rate that results from the setting `load`, and the resource that limits a measured capacity. */
function loadColumns(rows: readonly StudyRow[]): DataColumn[] {
  const columns = [
    { name: "rate", type: "number", unit: "1/s", meaning: "request rate at this load" },
    { name: "limitedBy", type: "text", unit: "", meaning: "resource that limits the capacity" },
  ] as const;
  return columns
    .filter(({ name }) => rows.some((row) => row[name] !== undefined))
    .map((column) => ({ ...column, values: cellsOf(rows, (row) => row[column.name] ?? null) }));
}

function stateColumns(rows: readonly StudyRow[]): DataColumn[] {
  const count = (name: string, meaning: string, value: (row: StudyRow) => number | null): DataColumn => ({
    name,
    type: "number",
    unit: "",
    meaning,
    values: cellsOf(rows, value),
  });
  const text = (name: string, meaning: string, value: (row: StudyRow) => string | null): DataColumn => ({
    name,
    type: "text",
    unit: "",
    meaning,
    values: cellsOf(rows, value),
  });
  return [
    text(
      "state",
      "steady, partly answered, unstable, unsettled, limit, or no answers; latencies are null except in the first two states",
      (r) => r.state,
    ),
    text("reason", "reason that the state is not steady", (r) => r.reason),
    count(
      "replications",
      "number of independent runs, which is the sample size of every confidence interval",
      (r) => r.replications,
    ),
    count("operations", "operations measured per run", (r) => r.operations),
    count("warmUp", "warm-up operations discarded per run", (r) => r.warmUp),
    {
      name: "precisionReached",
      type: "boolean",
      unit: "",
      meaning: "whether the main metrics reached the requested precision",
      values: cellsOf(rows, (row) => row.precisionReached),
    },
    count("ok", "measured operations that succeeded", (r) => r.ended.ok),
    count("failed", "measured operations that definitely failed", (r) => r.ended.failed),
    count(
      "unknown",
      "measured operations that timed out, so their outcome is unknown",
      (r) => r.ended.unknown,
    ),
    count("requests", "measured requests: answers + refused + unanswered", (r) => r.requests ?? null),
    count(
      "answers",
      "measured requests that succeeded; latencies cover only these",
      (r) => r.answers ?? null,
    ),
    count("refused", "measured requests that were rejected or aborted", (r) => r.refused ?? null),
    count(
      "unanswered",
      "measured requests that timed out or were still pending when the run ended",
      (r) => r.unanswered ?? null,
    ),
    text("bottleneck", "the resource that is closest to its capacity", (r) => r.bottleneck?.resource ?? null),
    text(
      "warnings",
      "warnings about the row, separated by ' | '",
      (r) => r.warnings?.map(({ message }) => message).join(" | ") || null,
    ),
  ];
}

/** Returns three columns: an estimate and the two bounds of its confidence interval. */
function intervalColumns(
  name: string,
  unit: string,
  meaning: string,
  rows: readonly StudyRow[],
  interval: (row: StudyRow) => Interval | null | undefined,
  estimate: string,
): DataColumn[] {
  const column = (part: "mean" | "low" | "high", suffix: string, words: string): DataColumn => ({
    name: suffix === "" ? name : columnName(name, suffix),
    type: "number",
    unit,
    meaning: `${meaning}: ${words}`,
    values: cellsOf(rows, (row) => {
      const value = interval(row)?.[part] ?? null;
      // A computed column may have no interval.
      return part !== "mean" && Number.isNaN(value) ? null : value;
    }),
  });
  return [
    column("mean", estimate, "estimate"),
    column("low", "low", "lower bound of the confidence interval"),
    column("high", "high", "upper bound of the confidence interval"),
  ];
}

function measureColumns(result: ResultData, rows: readonly StudyRow[]): DataColumn[] {
  const labels = result.facts.settings.quantiles.map(quantileLabel);
  const latencies = LATENCY_NAMES.flatMap((name) => {
    const { meaning } = LATENCIES[name];
    return [
      ...intervalColumns(name, "s", meaning, rows, (row) => row.measures[name], "mean"),
      ...labels.flatMap((label) =>
        intervalColumns(
          columnName(name, label),
          "s",
          `${label} of ${meaning}`,
          rows,
          (row) => row.measures[name]?.quantiles[label],
          "",
        ),
      ),
      ...intervalColumns(
        columnName(name, "transient"),
        "s",
        `${meaning}; measured in runs that have no steady state, so the value depends on the run length`,
        rows,
        (row) => row.transient?.[name],
        "mean",
      ),
    ];
  });
  const own = keysIn(rows, "measures").filter((name) => !GENERAL_NAMES.includes(name));
  // Processes without nodes have no utilizations of machines.
  const general = SCALAR_NAMES.filter(
    (name) => rows.length === 0 || rows.some(({ measures }) => name in measures),
  );
  const scalars = [...SHARE_NAMES, ...general, ...own].flatMap((name) => {
    const { dimension, meaning } = metricInfo(name, protocolsOf(rows));
    const unit = unitText(dimension);
    const known = labels.filter((label) => rows.some((row) => row.measures[name]?.quantiles[label]));
    return [
      ...intervalColumns(name, unit, meaning, rows, (row) => row.measures[name], "mean"),
      ...known.flatMap((label) =>
        intervalColumns(
          columnName(name, label),
          unit,
          `${label} of ${meaning}`,
          rows,
          (row) => row.measures[name]?.quantiles[label],
          "",
        ),
      ),
    ];
  });
  return [...latencies, ...scalars];
}

/**
 * Returns columns for the mean latencies before the control variate adjustment, or none if no row was
 * adjusted.
 */
function unadjustedColumns(rows: readonly StudyRow[]): DataColumn[] {
  if (rows.every((row) => row.unadjusted === undefined)) return [];
  return LATENCY_NAMES.flatMap((name) => {
    const meaning = `${LATENCIES[name].meaning}; before the control variate adjustment`;
    const column = columnName(name, "unadjusted");
    return intervalColumns(column, "s", meaning, rows, (row) => row.unadjusted?.[name], "mean");
  });
}

function comparisonColumns(compared: readonly CompareSpec[], rows: readonly StudyRow[]): DataColumn[] {
  return compared.flatMap(({ model, map }) => {
    const measures = map.map(({ reference }) => reference);
    const own = measures.flatMap((reference): DataColumn[] => {
      const text =
        reference.statistic === "mean" ? reference.measure : `${reference.measure}.${reference.statistic}`;
      const found = (cell: (comparison: Comparison, row: StudyRow) => CellValue): CellValues =>
        cellsOf(rows, (row) => {
          const comparison = row.comparisons.find((c) => c.model === model.id && c.measure === text);
          return comparison === undefined ? null : cell(comparison, row);
        });
      const unit = unitText(metricInfo(reference.measure, protocolsOf(rows)).dimension);
      const base = columnName(model.id, text);
      return [
        {
          name: columnName(base, "prediction"),
          type: "number",
          unit,
          meaning: `${text} as predicted by ${model.id}`,
          values: found((c) => c.prediction),
        },
        {
          name: columnName(base, "error"),
          type: "number",
          unit: "",
          meaning: "(simulated - predicted)/|predicted|",
          values: found((c) => c.error),
        },
        {
          name: columnName(base, "verdict"),
          type: "text",
          unit: "",
          meaning:
            "agrees, differs, or undecided, based on the tolerance set before the run; null if the model does not apply",
          values: found((c, { predictions }) =>
            predictions.find((p) => p.model === model.id)?.inapplicable ? null : c.verdict,
          ),
        },
      ];
    });
    const text = (name: string, meaning: string, cell: (of: Prediction) => string | null): DataColumn => ({
      name: columnName(model.id, name),
      type: "text",
      unit: "",
      meaning,
      values: cellsOf(rows, (row) => {
        const prediction = row.predictions.find((p) => p.model === model.id);
        return prediction === undefined ? null : cell(prediction);
      }),
    });
    return [
      ...own,
      text(
        "unstable",
        `reason that ${model.id} predicts no steady state`,
        (prediction) => prediction.unstable,
      ),
      text(
        "notRepresented",
        `features of the system that ${model.id} ignores`,
        (prediction) => ignoredBy(prediction).join(", ") || null,
      ),
    ];
  });
}

function attributionColumns(rows: readonly StudyRow[]): DataColumn[] {
  if (rows.every((row) => row.attribution === null)) return [];
  return PARTS.flatMap((part) =>
    intervalColumns(
      columnName("part", part),
      "s",
      `mean time per operation spent in ${part}`,
      rows,
      (row) => row.attribution?.parts[part],
      "mean",
    ),
  );
}
