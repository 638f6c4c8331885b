/** Builds the main table of a study's result. */

import { keysIn } from "../../core/collections/records.ts";
import { type Dimension, formatTyped } from "../../core/units.ts";
import type { CompareSpec, Comparison } from "../../measure/comparison/comparison.ts";
import { modelLabel } from "../../measure/comparison/model-names.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { pickEstimate } from "../../measure/estimation/estimates.ts";
import { simulatedMetrics } from "../../measure/metrics/computed-metrics.ts";
import { UTILIZATION } from "../../measure/metrics/load-metrics.ts";
import {
  isCountedShare,
  isInPercent,
  LATENCY_NAMES,
  type MeasureReference,
  meanTitle,
  metricInfo,
  metricTitle,
  protocolsOf,
  readMetric,
  referenceText,
  SHARE_NAMES,
} from "../../measure/metrics/metrics.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import { loadNotes } from "../../results/load-notes.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { simulatedAt } from "../../results/row-estimates.ts";
import { neverName, readRecoveryMetric } from "../../simulation/recovery-metric-names.ts";
import { readGroupMetric } from "../../simulation/request-groups.ts";
import type { Interval } from "../../statistics/interval.ts";
import { defaultColumns, leadsAtClient, limitColumn, rateColumn } from "./default-columns.ts";
import { hiddenVerdictNotes } from "./hidden-verdicts.ts";
import { loadColumns, unjudgedNotes } from "./load-columns.ts";
import { type Comparisons, measuredColumns, percentileNotes, predictionCells } from "./measured-columns.ts";
import { screenNotes } from "./screen-notes.ts";
import { type FittedColumn, fittedColumns } from "./table-fit.ts";
import { type Line, recordsOf } from "./table-lines.ts";
import { shownNotes, tableNotes } from "./table-notes.ts";
import {
  type ColumnUnit,
  columnUnit,
  digits,
  headed,
  intervalText,
  PERCENT,
  plusMinus,
  reachOf,
  signedPercent,
  TextTable,
} from "./text-table.ts";
import { SHARE_HEADINGS, unseenIn, unseenNotes } from "./unseen-shares.ts";

/** A column with one cell per row. */
export interface Column extends FittedColumn {
  /** Returns the cell of a point that was only measured. */
  readonly unsimulated?: (line: Line) => string;
}

export const EMPTY = "";

/** Returns the names of the swept parameters, in sweep order. */
export function parameterNames(rows: readonly { readonly point: PointShape }[]): string[] {
  return keysIn(rows, "point");
}

/** Like `simulatedAt`, but falls back to the transient estimate if the row has no steady state. */
export function simulatedOrTransient(row: StudyRow, reference: MeasureReference): Interval | undefined {
  return simulatedAt(row, reference) ?? pickEstimate(row.transient as never, reference);
}

export function parameterColumns(
  result: { readonly study: Pick<ResultData["study"], "unitOf"> },
  rows: readonly { readonly point: PointShape }[],
): Column[] {
  return parameterNames(rows).map((name) => {
    const values = rows.map((row) => row.point[name]);
    const numbers = values.filter((value): value is number => typeof value === "number");
    const dimension = result.study.unitOf(name);
    const unit = columnUnit(dimension, numbers);
    const text = (value: PointValue | undefined): string =>
      typeof value === "number" ? parameterText(value, dimension, unit) : String(value ?? EMPTY);
    const mixed = numbers.length === 0 || dimension === "size" || dimension === "bandwidth";
    const align = numbers.length === values.length ? "right" : "left";
    return { heading: mixed ? name : headed(name, unit), align, isKey: true, cells: values.map(text) };
  });
}

/**
 * Formats a parameter value. Sizes and bandwidths span orders of magnitude, so each value gets its own unit.
 */
function parameterText(value: number, dimension: Dimension, unit: ColumnUnit): string {
  if (dimension === "size" || dimension === "bandwidth") return formatTyped(value, dimension);
  return digits(value / unit.factor, Number.isInteger(value) ? 12 : 4);
}

/** Returns the metrics to show. By default, measured metrics come last. */
export function shownMeasures(
  result: ResultData,
  requested: readonly string[] | undefined,
): MeasureReference[] {
  const names = requested ?? [...defaultColumns(result), ...result.measurements.map(({ metric }) => metric)];
  return [...new Set(names)].map((text) => readMetric("study: table", text));
}

const differsIn =
  (reference: MeasureReference) =>
  ({ comparisons }: StudyRow): boolean =>
    comparisons.some(({ measure, verdict }) => measure === referenceText(reference) && verdict === "differs");

/** Builds the main table: each point's estimates, with each model's prediction, error, and verdict. */
export function resultTable(
  result: ResultData,
  lines: readonly Line[],
  references: readonly MeasureReference[],
  forPrint: () => TextTable,
  { verbose = false, measures }: { readonly verbose?: boolean; readonly measures?: unknown } = {},
): TextTable {
  const rows = lines.flatMap(({ row }) => row ?? []);
  // A point that was only measured has no row, so it gets `filler` in the columns of the simulation.
  const spread = (column: Column, filler = EMPTY): Column => {
    let next = 0;
    return {
      ...column,
      cells: lines.map((line) => (line.row ? column.cells[next++] : (column.unsimulated?.(line) ?? filler))),
    };
  };
  const firstLatency = references.find(({ measure }) => (LATENCY_NAMES as string[]).includes(measure));
  const first = [
    ...parameterColumns(result, lines),
    ...rateColumn(rows, references).map((column) => spread(column)),
    ...references.flatMap((reference) => {
      const unit = unitOfMeasure(result, lines, [reference]);
      const [simulated, ...others] = measureColumns(
        rows,
        reference,
        unit,
        reference === firstLatency,
        result.study.compared,
      );
      const measured = measuredColumns(lines, referenceText(reference), unit);
      const own = [
        spread(simulated, "not simulated"),
        ...others.map((column) => spread(column)),
        ...measured,
      ];
      const isSecond =
        measures === undefined && referenceText(reference) === "commitLatency" && leadsAtClient(result);
      const isSpare = isSecond && measured.length === 0 && !rows.some(differsIn(reference));
      return isSpare
        ? own.map(
            ({ heading, align, cells }): Column => ({
              heading,
              ...(align && { align }),
              cells,
              spared: "second latency",
            }),
          )
        : own;
    }),
  ];
  const last = [
    limitColumn(result, rows),
    stateColumn(rows, references[0]) ?? [],
    { heading: "runs", cells: rows.map((row) => String(row.replications)), spared: "runs" as const },
  ]
    .flat()
    .map((column) => spread(column));
  const load = measures === undefined ? loadColumns(result, rows, references) : [];
  const all = [...first, ...load.map((column) => spread(column)), ...last];
  const columns = verbose ? all : fittedColumns(all);
  const imprecise = rows.filter(
    ({ state, precisionReached }) => state === "steady" && !precisionReached,
  ).length;
  const hidesState = imprecise > 0 && !columns.some(({ spared }) => spared === "repeated state");
  const more = [
    ...percentileNotes(result, references),
    ...(firstLatency === undefined ? [] : unseenNotes(rows)),
    ...(hidesState && all.some(({ spared }) => spared === "repeated state")
      ? [`The precision was not reached at ${imprecise} of ${rows.length} points`]
      : []),
  ];
  const busiest = load.length === 0 ? [] : loadNotes(rows).filter(({ code }) => code === "busiest");
  const unjudgedLoads = columns.some(({ spared }) => spared === "verdict on a load")
    ? []
    : references.filter(({ measure }) => metricInfo(measure, protocolsOf(rows)).isUtilization);
  const unjudged = [...hiddenVerdictNotes(result, references, unjudgedLoads), ...unjudgedNotes(result)];
  const ofLoad = [...unjudged, ...busiest].map(({ text }) => text);
  const notes = [...new Set([...tableNotes(result, references), ...ofLoad, ...more])];
  const method = [...shownNotes(result, references), ...unjudged, ...busiest];
  const screen = screenNotes(result, method, notes, verbose, references);
  return new TextTable(columns, transposed(columns), recordsOf(lines), notes, { forPrint, screen });
}

/**
 * Chooses one display unit for some statistics of a metric, from their simulated, predicted, and measured values.
 *
 * @param isForCsv whether a utilization stays a fraction
 */
export function unitOfMeasure(
  result: ResultData,
  lines: readonly Line[],
  references: readonly MeasureReference[],
  isForCsv = false,
): ColumnUnit {
  const [{ measure }] = references;
  const protocols = protocolsOf(result.rows);
  if ((isForCsv ? isCountedShare : isInPercent)(measure, protocols)) return PERCENT;
  const texts = references.map(referenceText);
  const values = lines.flatMap(({ row, measured }) => [
    ...references.map((reference) => (row && simulatedAt(row, reference))?.mean ?? 0),
    ...(row?.comparisons ?? []).map((one) => (texts.includes(one.measure) && one.prediction) || 0),
    ...measured.map(({ metric, mean }) => (texts.includes(metric) ? mean : 0)),
  ]);
  return columnUnit(metricInfo(measure, protocols).dimension, values);
}

export function transposed(columns: readonly Column[]): string[][] {
  return (columns[0]?.cells ?? []).map((_, i) => columns.map((column) => column.cells[i]));
}

function titleOf({ measure, statistic }: MeasureReference, rows: readonly StudyRow[]): string {
  const group = readGroupMetric(measure);
  const whole = (statistic === "mean" ? meanTitle : metricTitle)(measure, protocolsOf(rows));
  const title = group?.latency === "clientLatency" ? group.label : measure === UTILIZATION ? measure : whole;
  return statistic === "mean" ? title : `${title} ${statistic}`;
}

/**
 * Returns the text of a table cell that has no estimate. For a recovery time, it shows the fraction of runs
 * that never recovered. For other metrics, it shows the row's state. If the row is steady and just did not
 * measure the metric, the cell is empty.
 */
export function missingEstimateText(
  { state, measures, warnings }: StudyRow,
  reference: MeasureReference,
): string {
  const { measure } = reference;
  const growing = warnings.flatMap(({ code, metrics = [] }) => (code === "growing-quantity" ? metrics : []));
  if (simulatedMetrics([reference]).some((one) => growing.includes(one.measure))) return "grows";
  const never = readRecoveryMetric(measure) === undefined ? null : measures[neverName(measure)];
  if (never == null || never.mean === 0) return hasMeans(state) ? EMPTY : state;
  const [mean, low, high] = [never.mean, never.low, never.high].map((share) => digits(100 * share, 2));
  return `never in ${mean}% of runs (${low} to ${high}%)`;
}

/**
 * Returns columns for the fractions of requests that got no reply or were rejected, which latencies exclude.
 * Omits a column that is zero in every row.
 */
export function shareColumns(rows: readonly StudyRow[]): Column[] {
  return SHARE_NAMES.flatMap((name): Column[] => {
    if (rows.every((row) => !row.measures[name]?.mean)) return [];
    const hasNote = unseenIn(rows, name).length > 0;
    const cells = rows.map(({ measures: { [name]: share } }) =>
      share == null ? EMPTY : share.mean === 0 && hasNote ? "0" : intervalText(share, PERCENT, true),
    );
    return [{ heading: headed(SHARE_HEADINGS[name], PERCENT), cells }];
  });
}

function measureColumns(
  rows: readonly StudyRow[],
  reference: MeasureReference,
  unit: ColumnUnit,
  withShares: boolean,
  specs: readonly CompareSpec[],
): Column[] {
  const labelOf = (id: string): string =>
    modelLabel(specs.find(({ model }) => model.id === id)?.model ?? { id });
  const text = referenceText(reference);
  const simulated = rows.map((row) => simulatedAt(row, reference));
  const models = [...new Set(rows.flatMap((row) => row.comparisons.map((c) => c.model)))];
  const found = (row: StudyRow, model: string): Comparison | undefined =>
    row.comparisons.find((c) => c.model === model && c.measure === text);
  const protocols = protocolsOf(rows);
  const simulatedColumn: Column = {
    heading: headed(titleOf(reference, rows), unit),
    cells: simulated.map((e, i) =>
      e === undefined ? missingEstimateText(rows[i], reference) : estimateCell(e, reference, unit, protocols),
    ),
  };
  const compared = models.filter((model) => rows.some((row) => found(row, model) !== undefined));
  const isLoadShare = metricInfo(reference.measure, protocols).isUtilization === true;
  const columnsOf = (heading: string, list: Comparisons, none: string, id?: string): Column[] => [
    {
      heading: headed(heading, unit),
      shortHeading: heading,
      spared: "unit of a model",
      ...predictionCells(list, unit, text, id),
    },
    {
      heading: "error",
      cells: list.map((c) => (c?.error == null ? EMPTY : signedPercent(c.error))),
      ...(isLoadShare && { spared: "error of a load" }),
    },
    {
      heading: "verdict",
      align: "left",
      cells: list.map((c) => c?.verdict ?? none),
      ...(isLoadShare && list.every((c) => c?.verdict !== "differs") && { spared: "verdict on a load" }),
    },
  ];
  const applying = rows.map((row) => row.comparisons.filter((c) => c.measure === text && c.verdict !== null));
  // If at most one model applies to each row, all models share one set of columns. They are named in a column only
  // if the rows of one protocol have different ones.
  const pairs = new Set(
    rows.flatMap(({ system }, i) => applying[i].map(({ model }) => `${system.protocol} ${model}`)),
  );
  const modeled = protocolsOf(rows.filter((_, i) => applying[i].length > 0));
  const names: Column[] =
    pairs.size > modeled.length
      ? [
          {
            heading: "model name",
            spared: "name of a model",
            align: "left",
            cells: applying.map(([c]) => (c ? labelOf(c.model) : EMPTY)),
          },
        ]
      : [];
  const modelColumns: Column[] =
    compared.length > 1 && applying.every(({ length }) => length <= 1)
      ? [
          ...names,
          ...columnsOf(
            "model",
            applying.map(([c]) => c),
            "no model",
          ),
        ]
      : compared.flatMap((model) =>
          columnsOf(
            compared.length === 1 ? "model" : labelOf(model),
            rows.map((row) => found(row, model)),
            "does not apply",
            model,
          ),
        );
  return [simulatedColumn, ...(withShares ? shareColumns(rows) : []), ...modelColumns];
}

/** Relative length of its longer side up to which a quantile's interval is written with ±, even if it is skewed. */
const NARROW = 0.05;

/** Formats an estimate. */
export const estimateCell = (
  estimate: Interval,
  { measure, statistic }: MeasureReference,
  unit: ColumnUnit,
  protocols: readonly string[],
): string =>
  statistic === "mean" || reachOf(estimate) > NARROW * estimate.mean
    ? intervalText(estimate, unit, isCountedShare(measure, protocols))
    : plusMinus(estimate, unit);

/** Returns the state column, or null if every point is steady and reached its precision. */
function stateColumn(rows: readonly StudyRow[], first: MeasureReference): Column | null {
  const cells = rows.map((row) => {
    if (row.state !== "steady") return row.state;
    return row.precisionReached ? EMPTY : "precision not reached";
  });
  // A cell without an estimate shows the state in its place.
  const isRepeated = rows.every(
    (row) => row.state === "steady" || (!hasMeans(row.state) && !simulatedAt(row, first)),
  );
  if (cells.every((cell) => cell === EMPTY)) return null;
  return { heading: "state", align: "left", cells, ...(isRepeated && { spared: "repeated state" }) };
}
