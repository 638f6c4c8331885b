/** Shows the load beside its prediction in a study's table, without a verdict, and says where a user's model misses it. */
import type { Note } from "../../core/warning.ts";
import type { Comparison, Prediction } from "../../measure/comparison/comparison.ts";
import { modelLabel } from "../../measure/comparison/model-names.ts";
import { IMPLIED_LOAD } from "../../measure/comparison/predicted-metrics.ts";
import { UTILIZATION } from "../../measure/metrics/load-metrics.ts";
import {
  isInPercent,
  loadAmong,
  type MeasureReference,
  metricInfo,
  protocolsOf,
  readMetric,
  referenceText,
} from "../../measure/metrics/metrics.ts";
import { statedMetrics, withLoadModels } from "../../results/load-models.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { simulatedAt } from "../../results/row-estimates.ts";
import type { FittedColumn } from "./table-fit.ts";
import { columnUnit, digits, headed, intervalText, PERCENT, signedPercent } from "./text-table.ts";

/** The predictions of a load by one model, or by whichever default model applies to each row. */
interface Predicted {
  readonly heading: string;
  readonly values: readonly (number | undefined)[];
}

/** Returns a load's simulated values and its predictions. It returns nothing if the runs found no such load. */
function columnsOf(rows: readonly StudyRow[], metric: string, models: readonly Predicted[]): FittedColumn[] {
  const reference = readMetric("study: table", metric);
  const simulated = rows.map((row) => simulatedAt(row, reference));
  if (!simulated.some((one) => one?.mean)) return [];
  const isShare = isInPercent(reference.measure, protocolsOf(rows));
  const { dimension } = metricInfo(reference.measure, protocolsOf(rows));
  const unit = isShare
    ? PERCENT
    : columnUnit(
        dimension,
        simulated.map((one) => one?.mean ?? 0),
      );
  return [
    {
      heading: headed(metric, unit),
      cells: simulated.map((one) => (one ? intervalText(one, unit, isShare) : "")),
    },
    ...models.map(({ heading, values }) => ({
      heading: headed(heading, unit),
      shortHeading: heading,
      spared: "unit of a model" as const,
      cells: values.map((one) => (one === undefined ? "" : digits(one / unit.factor, 3))),
    })),
  ].filter(({ cells }) => cells.some(Boolean));
}

function statedColumns({ study }: ResultData, rows: readonly StudyRow[], metric: string): FittedColumn[] {
  const models = study.compared.map(({ model }) => ({
    heading: study.compared.length === 1 ? "model" : modelLabel(model),
    values: rows.map(({ predictions }) => predictions.find((one) => one.model === model.id)?.loads?.[metric]),
  }));
  return columnsOf(rows, metric, models);
}

function usualColumns({ facts: { settings } }: ResultData, rows: readonly StudyRow[]): FittedColumn[] {
  const isGeneral = rows.every(
    ({ system }) => loadAmong([{ measure: UTILIZATION, statistic: "mean" }], system.protocol).length > 0,
  );
  if (settings.measures !== null || !isGeneral) return [];
  const implied = ({ outputs }: Prediction): number[] | number => outputs?.[IMPLIED_LOAD] ?? [];
  const values = rows.map(({ predictions }) => predictions.flatMap(implied).at(0));
  return columnsOf(rows, UTILIZATION, [{ heading: "model", values }]);
}

/**
 * Returns the loads that a user's models state. The utilization is added if the user has named no metric.
 *
 * @param shown the metrics of the other columns
 */
export function loadColumns(
  result: ResultData,
  rows: readonly StudyRow[],
  shown: readonly MeasureReference[],
): FittedColumn[] {
  const metrics = statedMetrics(rows).filter((metric) => !shown.map(referenceText).includes(metric));
  const stated = metrics.flatMap((metric) => statedColumns(result, rows, metric));
  const hasUtilization = [...metrics, ...shown.map(referenceText)].includes(UTILIZATION);
  const usual = hasUtilization ? [] : usualColumns(result, rows);
  return [...usual, ...stated];
}

function missText(name: string, metric: string, found: readonly Comparison[]): string[] {
  // A load of 0 means that the system has no such resource, so the name is the user's own.
  const misses = found.filter(({ verdict, error }) => verdict === "differs" && error !== -1);
  if (misses.length === 0) return [];
  const errors = misses.flatMap(({ error }) => error ?? []).sort((a, b) => Math.abs(b) - Math.abs(a));
  const worst = errors.length === 0 ? "" : ` (largest error ${signedPercent(errors[0])})`;
  const count = `${misses.length} of ${found.length} points${worst}`;
  return [`${name} misses ${metric} at ${count}, but was not judged on it; add ${metric} to measure`];
}

/** Returns a line for each load that a user's model misses without a verdict, or that the runs did not measure. */
export function unjudgedNotes(result: ResultData): Note[] {
  const metrics = statedMetrics(result.rows);
  const { rows } = withLoadModels(result, metrics);
  const texts = result.study.compared.flatMap(({ model, map }) =>
    metrics.flatMap((metric) => {
      const states = ({ model: id, loads = {} }: Prediction): boolean => id === model.id && metric in loads;
      const isJudged = map.some(({ reference }) => referenceText(reference) === metric);
      if (isJudged || !rows.some(({ predictions }) => predictions.some(states))) return [];
      const found = rows.flatMap(({ comparisons }) =>
        comparisons.filter((one) => one.model === model.id && one.measure === metric),
      );
      return found.length > 0
        ? missText(modelLabel(model), metric, found)
        : `${modelLabel(model)} was not judged on ${metric}, which the runs did not measure`;
    }),
  );
  return texts.map((text) => ({ code: "unjudged-load", text }));
}
