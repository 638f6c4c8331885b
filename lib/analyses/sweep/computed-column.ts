/** Adds a computed column to the rows and the facts of a sweep. */

import { DomainError, UsageError } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import type { Note } from "../../core/warning.ts";
import type { CompareSpec } from "../../measure/comparison/comparison.ts";
import { compareAll, withDoubts } from "../../measure/comparison/verdicts.ts";
import { columnInterval } from "../../measure/estimation/column-values.ts";
import { type Estimate, estimateOf } from "../../measure/estimation/estimates.ts";
import type { Column } from "../../measure/metrics/computed-metrics.ts";
import {
  hasQuantiles,
  type MeasureReference,
  protocolsOf,
  referenceText,
} from "../../measure/metrics/metrics.ts";
import type { ResultData, RunFacts } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { estimatesOf, simulatedAt } from "../../results/row-estimates.ts";
import type { Interval } from "../../statistics/interval.ts";
import {
  type ColumnOptions,
  type ColumnScope,
  checkColumn,
  readColumn,
  readColumns,
  WHERE,
} from "./read-column.ts";

type Units = Readonly<Record<string, Dimension>>;

interface WithColumn {
  readonly rows: StudyRow[];
  readonly facts: RunFacts;
}

const scopeOf = (rows: readonly StudyRow[], units: Units): ColumnScope => ({
  parameters: Object.keys(rows[0].point),
  protocols: protocolsOf(rows),
  units,
  metrics: Object.keys(rows[0].measures),
  hasMetric: (measure) => rows.some(({ measures }) => measure in measures),
});

/** Reads the columns of a result again, which keeps only their equations. */
export function columnsOf({ rows, facts: { columns = {} } }: ResultData, units: Units): Map<string, Column> {
  const scope = scopeOf(rows, units);
  return readColumns(
    { ...scope, hasMetric: (measure) => !(measure in columns) && scope.hasMetric(measure) },
    Object.values(columns).map(({ meaning }) => [meaning, {}]),
  );
}

/** Returns a metric's estimate. A distribution that still drifts has none, as in charts. */
const inputAt = (row: StudyRow, reference: MeasureReference): Interval | undefined =>
  row.state === "unsettled" && hasQuantiles(reference.measure) ? undefined : simulatedAt(row, reference);

/** Returns null if an input is missing. The bounds are NaN if no valid interval is known. */
function estimateAt({ computation }: Column, row: StudyRow, level: number): Estimate | null {
  const settings = computation.settingsAt(row);
  const inputs = computation.reads.flatMap((reference) => inputAt(row, reference) ?? []);
  if (inputs.length < computation.reads.length) return null;
  const interval = columnInterval(
    (values) => computation.valueAt(settings, values),
    inputs,
    level,
    row.replications,
  );
  return interval ? estimateOf(interval) : null;
}

function noValues({ name, computation }: Column, [row]: readonly StudyRow[]): DomainError {
  const [lacking] = [
    ...Object.entries(computation.settingsAt(row)).flatMap(([key, value]) =>
      value === undefined ? key : [],
    ),
    ...computation.reads.filter((reference) => !inputAt(row, reference)).map(referenceText),
  ];
  const cause =
    lacking === undefined
      ? "it is not a finite number"
      : `${lacking} has no single value or estimate; a metric needs a steady state, and a percentile enough operations`;
  return new DomainError(`${WHERE}: ${name} must have a value for at least 1 point, but ${cause}`);
}

/** Adds a column's estimates. It becomes the main metric, unless `measure` has given it another place. */
function withEstimates(
  { rows, facts }: Pick<ResultData, "rows" | "facts">,
  column: Column,
  keepsPlace: boolean,
): WithColumn {
  const { name, computation: _, ...record } = column;
  const estimates = rows.map((row) => estimateAt(column, row, facts.settings.level));
  const bare = estimates.filter((one) => Number.isNaN(one?.low)).length;
  const text = `Computed as ${record.meaning}${bare === 0 ? "" : `, with no valid confidence interval at ${bare} of ${estimates.length} points`}`;
  const notes: Note[] = [...(facts.notes ?? []), { code: "column", text, brief: text, metric: name }];
  const shown = facts.settings.measures === null ? facts.measures.slice(0, 1) : facts.measures;
  const others = shown.filter(({ measure }) => measure !== name);
  const measures =
    keepsPlace && others.length < shown.length ? shown : [{ measure: name, statistic: "mean" }, ...others];
  return {
    rows: rows.map((row, i) => ({ ...row, measures: { ...row.measures, [name]: estimates[i] } })),
    facts: {
      ...facts,
      measures,
      notes,
      modelNotes: notes.map((note) => note.text),
      settings: { ...facts.settings, measures },
      columns: { ...facts.columns, [name]: record },
    },
  };
}

/** Returns the rows and the facts of `StudyResult.withColumn`. */
export function withComputedColumn(
  result: ResultData,
  given: string,
  options: ColumnOptions,
  units: Units,
): WithColumn {
  checkColumn(given, options);
  if (result.rows.length === 0) throw new UsageError(`${WHERE} needs at least 1 finished point, got 0`);
  const column = readColumn(scopeOf(result.rows, units), given, options);
  const { rows, facts } = withEstimates(result, column, false);
  if (!rows.some(({ measures }) => measures[column.name])) throw noValues(column, result.rows);
  // The column may replace a metric of load, on which models were judged.
  const isOther = ({ measure }: { readonly measure: string }): boolean => measure !== column.name;
  return { rows: rows.map((row) => ({ ...row, comparisons: row.comparisons.filter(isOther) })), facts };
}

/** Adds the columns of a study to its finished rows, and judges the models that predict them. */
export function withDeclaredColumns(
  simulated: Pick<ResultData, "rows" | "facts">,
  columns: readonly Column[],
  compared: readonly CompareSpec[],
): Pick<ResultData, "rows" | "facts"> {
  if (columns.length === 0) return simulated;
  const { rows, facts } = columns.reduce((soFar, column) => withEstimates(soFar, column, true), simulated);
  const judged = rows.map((row) => {
    const found = { state: row.state, workload: row.workload, estimates: estimatesOf(row), unserved: 0 };
    const again = compareAll(compared, row.predictions, found);
    const comparisons = row.comparisons.map((one, i) =>
      columns.some(({ name }) => name === one.measure) ? withDoubts(again[i], row) : one,
    );
    return { ...row, comparisons };
  });
  return { rows: judged, facts };
}
