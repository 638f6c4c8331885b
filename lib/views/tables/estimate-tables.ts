/**
 * Builds the main table of a study's result, and the notes that all its tables share.
 */

import { keysIn } from "../../core/collections/records.ts";
import { type Dimension, formatTyped } from "../../core/units.ts";
import { type Note, notesOn } from "../../core/warning.ts";
import type { ComparableModel, CompareSpec, Comparison } from "../../measure/comparison/comparison.ts";
import { ignoredBy } from "../../measure/comparison/comparison.ts";
import { typedName } from "../../measure/comparison/ignored-settings.ts";
import { hasInferredCoverage, omissionVerb } from "../../measure/comparison/inferred-coverage.ts";
import { modelLabel } from "../../measure/comparison/model-names.ts";
import { noteConcerns, omissionsAbout, shownStatistics } from "../../measure/diagnosis/relevance.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { warningSentences } from "../../measure/diagnosis/warning-text.ts";
import { pickEstimate } from "../../measure/estimation/estimates.ts";
import {
  isCountedShare,
  LATENCY_NAMES,
  type MeasureReference,
  metricInfo,
  metricTitle,
  protocolsOf,
  readMetric,
  referenceText,
  SHARE_NAMES,
  shownReference,
} from "../../measure/metrics/metrics.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import { faultNotes, unsafeNotes } from "../../results/fault-text.ts";
import { loadNotes, offeredRateNotes } from "../../results/load-notes.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { rowsBeside, warningsOf } from "../../results/row-warnings.ts";
import { runLengthText, samplesText } from "../../results/run-length-text.ts";
import { isHiddenAt } from "../../results/shown-models.ts";
import { neverName, readRecoveryMetric, timeName } from "../../simulation/recovery-metric-names.ts";
import { readGroupMetric } from "../../simulation/request-groups.ts";
import type { Interval } from "../../statistics/interval.ts";
import type { Tolerance } from "../../statistics/verdict.ts";
import { defaultColumns, limitColumn, rateColumn } from "./default-columns.ts";
import {
  type Comparisons,
  measuredColumns,
  measurementNotes,
  percentileNotes,
  predictionCells,
} from "./measured-columns.ts";
import { screenNotes } from "./screen-notes.ts";
import { type Line, recordsOf } from "./table-lines.ts";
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
  type TableColumn,
  TextTable,
} from "./text-table.ts";
import { SHARE_HEADINGS, unseenIn, unseenNotes } from "./unseen-shares.ts";

/** A column with one cell per row. */
export interface Column extends TableColumn {
  readonly cells: readonly string[];
  /** Returns the cell of a point that was only measured. */
  readonly unsimulated?: (line: Line) => string;
}

export const EMPTY = "";

/** Returns the names of the swept parameters, in sweep order. */
export function parameterNames(rows: readonly { readonly point: PointShape }[]): string[] {
  return keysIn(rows, "point");
}

/**
 * Returns a row's estimate of a metric, or undefined if it has none, such as a latency without a steady
 * state.
 */
export function simulatedAt(row: StudyRow, reference: MeasureReference): Interval | undefined {
  const estimate = row.measures[reference.measure];
  return estimate == null ? undefined : pickEstimate({ [reference.measure]: estimate } as never, reference);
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

/** Builds the main table: each point's estimates, with each model's prediction, error, and verdict. */
export function resultTable(
  result: ResultData,
  lines: readonly Line[],
  references: readonly MeasureReference[],
  forPrint: (names: "titles" | "ids") => TextTable,
  verbose = false,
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
  const columns = [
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
      return [
        spread(simulated, "not simulated"),
        ...others.map((column) => spread(column)),
        ...measuredColumns(lines, referenceText(reference), unit),
      ];
    }),
    ...[
      limitColumn(result, rows),
      stateColumn(rows) ?? [],
      { heading: "runs", cells: rows.map((row) => String(row.replications)) },
    ]
      .flat()
      .map((column) => spread(column)),
  ];
  const more = [
    ...percentileNotes(result, references),
    ...(firstLatency === undefined ? [] : unseenNotes(rows)),
  ];
  const notes = [...new Set([...tableNotes(result, references), ...more])];
  const screen = screenNotes(result, shownNotes(result, references), notes, verbose, references);
  return new TextTable(columns, transposed(columns), recordsOf(lines), notes, { forPrint, screen });
}

/** Chooses one display unit for some statistics of a metric, from their simulated, predicted, and measured values. */
export function unitOfMeasure(
  result: ResultData,
  lines: readonly Line[],
  references: readonly MeasureReference[],
): ColumnUnit {
  const [[{ measure }], protocols] = [references, protocolsOf(result.rows)];
  if (isCountedShare(measure, protocols)) return PERCENT;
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
  const title = group?.latency === "clientLatency" ? group.label : metricTitle(measure, protocolsOf(rows));
  return statistic === "mean" ? title : `${title} ${statistic}`;
}

/**
 * Returns the text of a table cell that has no estimate. For a recovery time, it shows the fraction of runs
 * that never recovered. For other metrics, it shows the row's state. If the row is steady and just did not
 * measure the metric, the cell is empty.
 */
export function missingEstimateText(
  { state, measures, warnings }: StudyRow,
  { measure }: MeasureReference,
): string {
  if (warnings.some(({ code, metrics }) => code === "growing-quantity" && metrics?.includes(measure)))
    return "grows";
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
  const columnsOf = (heading: string, list: Comparisons, none: string, id?: string): Column[] => [
    { heading: headed(heading, unit), ...predictionCells(list, unit, text, id) },
    { heading: "error", cells: list.map((c) => (c?.error == null ? EMPTY : signedPercent(c.error))) },
    { heading: "verdict", align: "left", cells: list.map((c) => c?.verdict ?? none) },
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
function stateColumn(rows: readonly StudyRow[]): Column | null {
  const cells = rows.map((row) => {
    if (row.state !== "steady") return row.state;
    return row.precisionReached ? EMPTY : "precision not reached";
  });
  return cells.every((cell) => cell === EMPTY) ? null : { heading: "state", align: "left", cells };
}

/** Returns the confidence level, such as `95%`. */
export const levelText = ({ facts }: ResultData): string =>
  `${Number((100 * facts.settings.level).toPrecision(4))}%`;

/** Lists the models that predict none of a table's metrics. */
const hiddenModels = ({ study }: ResultData, metrics?: readonly MeasureReference[]): string[] =>
  study.compared.flatMap(({ model, map }) =>
    map.some(({ reference }) => metrics?.map(referenceText).includes(referenceText(reference)) ?? true)
      ? []
      : model.id,
  );

/** Returns the notes on the runs and on the models of some metrics. */
export function shownNotes(result: ResultData, metrics?: readonly MeasureReference[]): Note[] {
  const shown = metrics && shownStatistics(metrics, result.rows);
  return notesOf(result, modelLabel, metrics)
    .filter(({ model }) => !hiddenModels(result, metrics).some((id) => id === model))
    .filter(({ code }) => shown === undefined || noteConcerns(code, shown))
    .map((note) => (note.code === "intervals" ? { ...note, text: `± ${note.text}` } : note));
}

/** Returns all notes of a table. Unlike a chart's notes, they also explain how input files were parsed. */
export const tableNotes = (result: ResultData, metrics?: readonly MeasureReference[]): string[] => [
  ...shownNotes(result, metrics).map(({ text }) => text),
  ...(result.facts.modelNotes ?? []),
  ...measurementNotes(result),
  ...warningSentences(warningsOf(result, rowsBeside(result.rows, metrics))),
  ...result.assumptions,
];

export const seedText = (results: readonly ResultData[]): string =>
  `seed ${[...new Set(results.map(({ facts }) => facts.settings.seed))].join(", ")}`;

/** Describes the runs behind some rows. The rows may come from several studies with the same confidence level. */
export function runNotes(rows: readonly StudyRow[], results: readonly ResultData[]): Note[] {
  const settings = results.map(({ facts }) => facts.settings);
  const lengths = runLengthText(rows, settings);
  const text = `${levelText(results[0])} confidence intervals over ${samplesText(rows)} ${lengths}; ${seedText(results)}`;
  const controlled = rows.filter((row) => row.unadjusted !== undefined).length;
  const control = `Control variates reduce the noise in the mean latencies of ${controlled} of ${rows.length} points; the rows also contain the unadjusted means`;
  return [
    {
      code: "intervals",
      text,
      brief: `${levelText(results[0])} confidence intervals over ${samplesText(rows)}`,
    },
    ...notesOn("control-variates", controlled > 0 ? [control] : []),
    ...loadNotes(rows),
    ...offeredRateNotes(
      results[0].facts.measures[0]?.measure,
      rows.map((row) => [row.workload, row.state, row.measures.throughput?.mean]),
    ),
  ];
}

/** Returns the notes about lost requests, censored times, injected faults, and unsafe settings. */
export const failureNotes = (rows: readonly StudyRow[]): Note[] => [
  ...(rows.some((row) => row.unanswered + row.refused > 0)
    ? [{ code: "lost-requests", text: "Latencies cover only successful requests" }]
    : []),
  ...notesOn("censored", censoringNotes(rows)),
  ...notesOn("faults", faultNotes(rows)),
  ...notesOn("unsafe", unsafeNotes(rows)),
];

/**
 * Returns the notes that a reader needs to interpret the results. By default, they name a model by its ID.
 *
 * @param metrics the shown metrics. Defaults to those with which each model is compared.
 */
export function notesOf(
  result: ResultData,
  nameOf: (model: ComparableModel) => string = modelLabel,
  metrics?: readonly MeasureReference[],
): Note[] {
  const { rows, facts } = result;
  const notes = runNotes(rows, [result]);
  for (const spec of result.study.compared) {
    const { model, tolerance, map } = spec;
    if (rows.length > 0 && rows.every((row) => isHiddenAt(row, model.id))) continue;
    const missing = new Set(
      rows.flatMap((row) =>
        ignoredBy(row.predictions.find((p) => p.model === model.id)).map((name) =>
          typedName(row.system, name),
        ),
      ),
    );
    const own = map
      .filter((entry) => entry.tolerance !== tolerance)
      .map(
        (entry) =>
          `, ${toleranceText(entry.tolerance)} for ${shownReference(entry.reference, protocolsOf(rows))}`,
      );
    const stated = `${toleranceText(tolerance)}${own.join("")}`;
    const differs = rows.some((row) =>
      row.comparisons.some((one) => one.model === model.id && one.verdict === "differs"),
    );
    // A short formula omits nearly everything, which matters only where it fails.
    const named =
      differs || !hasInferredCoverage(spec)
        ? omissionsAbout([...missing], metrics ?? map.map(({ reference }) => reference))
        : [];
    const shown = named.map((name) =>
      differs && name === "in-order links" ? `${name} (order=datagram has none)` : name,
    );
    const ignored =
      named.length === 0
        ? ""
        : `; the model ${differs ? "ignores" : omissionVerb(model)} ${shown.join(", ")}`;
    notes.push({
      code: "tolerance",
      model: model.id,
      text: `${nameOf(model)}: tolerance ${stated}${ignored}`,
    });
  }
  notes.push(...failureNotes(rows));
  if (!facts.complete)
    notes.push({ code: "stopped", text: `Stopped early: ${rows.length} of ${facts.points} points finished` });
  return notes;
}

/** Returns a note for each recovery condition that some runs did not reach. */
function censoringNotes(rows: readonly StudyRow[]): string[] {
  const censored = keysIn(rows, "measures").filter(
    (name) => readRecoveryMetric(name)?.never && rows.some(({ measures }) => (measures[name]?.mean ?? 0) > 0),
  );
  return censored.map(
    (name) =>
      `${metricInfo(timeName(name), []).title}: some runs ended before this event (right-censored), so the fraction of such runs is shown instead of a mean`,
  );
}

const toleranceText = (tolerance: Tolerance): string =>
  typeof tolerance === "number" ? `${Number((100 * tolerance).toPrecision(4))}%` : JSON.stringify(tolerance);
