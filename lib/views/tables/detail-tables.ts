/** Builds the tables of a study's model comparisons and of its latency breakdown. */
import { UsageError } from "../../core/errors.ts";
import { formatQuantity } from "../../core/units.ts";
import { ignoredBy } from "../../measure/comparison/comparison.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import {
  metricInfo,
  metricTitle,
  protocolsOf,
  readMetric,
  shownReference,
} from "../../measure/metrics/metrics.ts";
import type { BreakdownPart } from "../../results/breakdowns.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { simulatedAt } from "../../results/row-estimates.ts";
import { PARTS } from "../../simulation/timed/tracer.ts";
import { breakdownAt } from "../replay/row-breakdown.ts";
import { type Column, EMPTY, parameterColumns, shareColumns, transposed } from "./estimate-tables.ts";
import { screenNotes } from "./screen-notes.ts";
import { shownNotes, tableNotes } from "./table-notes.ts";
import { columnUnit, headed, plusMinus, signedPercent, TextTable } from "./text-table.ts";

/** Builds a table with one row for each point, model, and compared metric. */
export function comparisonTable(result: ResultData): TextTable {
  const { rows } = result;
  const lines = rows.flatMap((row) =>
    row.comparisons.map((comparison) => ({ row, comparison, point: row.point })),
  );
  if (lines.length === 0)
    throw new UsageError("study: comparison needs a model to compare, got none; add one with compareWith");
  const references = lines.map(({ comparison }) => readMetric("study", comparison.measure));
  const protocols = protocolsOf(rows);
  const quantity = (value: number | null | undefined, i: number): string =>
    value == null ? EMPTY : formatQuantity(value, metricInfo(references[i].measure, protocols).dimension);
  const simulated = lines.map(({ row }, i) => simulatedAt(row, references[i]));
  const columns: Column[] = [
    ...parameterColumns(result, lines),
    {
      heading: "metric",
      align: "left",
      cells: lines.map(({ row }, i) => shownReference(references[i], [row.system.protocol])),
    },
    { heading: "simulated", cells: lines.map((l, i) => quantity(simulated[i]?.mean, i) || l.row.state) },
    { heading: "low", cells: lines.map((_, i) => quantity(simulated[i]?.low, i)) },
    { heading: "high", cells: lines.map((_, i) => quantity(simulated[i]?.high, i)) },
    ...shareColumns(lines.map(({ row }) => row)),
    { heading: "model", align: "left", cells: lines.map((l) => l.comparison.model) },
    {
      heading: "predicted",
      cells: lines.map(({ comparison: c }, i) =>
        c.unstable === null ? quantity(c.prediction, i) : "unstable",
      ),
    },
    {
      heading: "error",
      cells: lines.map(({ comparison: c }) => (c.error === null ? EMPTY : signedPercent(c.error))),
    },
    { heading: "verdict", align: "left", cells: lines.map((l) => l.comparison.verdict ?? "does not apply") },
    {
      heading: "not modeled",
      align: "left",
      cells: lines.map(({ row, comparison }) =>
        ignoredBy(row.predictions.find(({ model }) => model === comparison.model)).join(", "),
      ),
    },
  ];
  const records = lines.map(({ row, comparison }, i) => ({
    point: row.point,
    ...comparison,
    simulated: simulated[i] ?? null,
    state: row.state,
  }));
  return withNotes(result, columns, records);
}

/** Builds a table with a line for each point and each place at which processes spend time. */
function breakdownTable(result: ResultData, rows: readonly StudyRow[]): TextTable {
  const all = rows.map((row) => breakdownAt("attributionTable", result, row));
  const lines = all.flatMap(({ parts }, i) =>
    Object.entries(parts).map(([place, part]) => ({ point: rows[i].point, place, ...part })),
  );
  const unit = columnUnit(
    "time",
    all.map(({ total }) => total.mean),
  );
  const column = (key: keyof BreakdownPart, own = unit): Column => ({
    heading: headed(key, own),
    cells: lines.map(({ [key]: value }) =>
      value && value.mean > 1e-9 * own.factor ? plusMinus(value, own) : value ? "0" : EMPTY,
    ),
  });
  const columns: Column[] = [
    ...parameterColumns(result, lines),
    { heading: "place", align: "left", cells: lines.map(({ place }) => place) },
    column("waiting"),
    column("service"),
    column("visits", { unit: "", factor: 1 }),
    column("demand"),
  ];
  const [{ metric }] = all;
  const notes = [
    `Waiting and service are on the deciding path, and add up to the mean ${metricTitle(metric, protocolsOf(rows))}`,
    `Visits and demand, the time for which slots are held, are per ${rows[0].operations > 0 ? "request" : "sample"} and on any path`,
    ...tableNotes(result),
  ];
  return new TextTable(columns, transposed(columns), lines, notes);
}

/** Builds a table with one column per latency component. Omits components that are zero at every point. */
export function attributionTable(result: ResultData): TextTable {
  const ofProcesses = result.rows.filter((row) => row.breakdowns && hasMeans(row.state));
  if (ofProcesses.length > 0) return breakdownTable(result, ofProcesses);
  const rows = result.rows.filter((row) => row.attribution !== null && hasMeans(row.state));
  if (rows.length === 0)
    throw new UsageError(
      "study: attributionTable needs a steady point from a study run with attribution: true, got none",
    );
  const parts = PARTS.filter((part) => rows.some((row) => (row.attribution?.parts[part].mean ?? 0) !== 0));
  const all = rows.flatMap((row) => parts.map((part) => row.attribution?.parts[part].mean ?? 0));
  const unit = columnUnit("time", all);
  const columns: Column[] = [
    ...parameterColumns(result, rows),
    ...parts.map((part) => ({
      heading: headed(part, unit),
      cells: rows.map((row) => {
        const time = row.attribution?.parts[part];
        return time === undefined ? EMPTY : plusMinus(time, unit);
      }),
    })),
  ];
  const records = rows.map((row) => ({ point: row.point, ...row.attribution }));
  return withNotes(result, columns, records);
}

function withNotes(result: ResultData, columns: readonly Column[], records: readonly object[]): TextTable {
  const notes = tableNotes(result);
  const screen = screenNotes(result, shownNotes(result), notes, false);
  return new TextTable(columns, transposed(columns), records, notes, { screen });
}
