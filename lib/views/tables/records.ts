/** A study's result as flat records in long form, for code, pandas, and R. */

import { checkNames, show, UsageError } from "../../core/errors.ts";
import { SI_UNIT } from "../../core/units.ts";
import type { CompareSpec, Comparison } from "../../measure/comparison/comparison.ts";
import {
  chosenModelId,
  claimedModels,
  type ModelChoice,
  usersFirst,
} from "../../measure/comparison/model-names.ts";
import { sampleOf, valueIn } from "../../measure/estimation/estimates.ts";
import type { RunSummary } from "../../measure/estimation/task.ts";
import { computedMetric } from "../../measure/metrics/computed-metrics.ts";
import {
  isInPercent,
  type MeasureReference,
  type MetricName,
  metricInfo,
  readMetric,
  referenceText,
} from "../../measure/metrics/metrics.ts";
import { type PointSelector, readSelector } from "../../measure/planning/point-selector.ts";
import { type PointShape, pointKey } from "../../measure/planning/points.ts";
import { withRecordOrigin } from "../../results/record-origin.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { simulatedAt } from "../../results/row-estimates.ts";
import { metricBehind } from "../../results/row-parts.ts";
import type { AnyPoint } from "../plots/sweep-options.ts";
import { Replayer } from "../replay/replayer.ts";
import { pageTable, rowTable } from "../rows/row-table.ts";
import { estimateText } from "./format.ts";
import { type RecordMethods, withMethods } from "./record-methods.ts";
import { shownAs } from "./text-table.ts";

/** Options of `StudyResult.records`. */
export interface RecordOptions<P = PointShape> {
  /** One metric or several. Defaults to the main metric. */
  readonly metrics?: MetricName | readonly MetricName[] | undefined;
  /** Keeps only some points, such as `{ nodes: [3, 5], bandwidth: "1 Gbit/s" }` or `(p) => p.nodes > 3`. */
  readonly where?: PointSelector<P>;
  /** The compared model that predicts, or its name or ID. Defaults to the first one that applies at each point, with yours before the default ones. */
  readonly model?: ModelChoice;
  /** Whether to return a record for each run, with `run` and `value`. The runs are simulated again. */
  readonly runs?: boolean;
}

/**
 * One metric at one point, in SI units. A record also has the swept and the fixed settings. A setting that is named
 * like a field below gets the prefix `setting.`. Missing numbers are NaN, which JSON writes as null.
 */
export interface ResultRecord extends RecordMethods {
  /** The system of a scenario. It is declared because the type of `{ ...record }` keeps only declared fields. */
  readonly system?: AnyPoint[string];
  readonly metric: string;
  readonly unit: string;
  readonly estimate: number;
  /** The lower end of the confidence interval. */
  readonly low: number;
  /** The upper end of the confidence interval. */
  readonly high: number;
  readonly model: string | null;
  readonly prediction: number;
  /** The model's relative error, (estimate − prediction)/|prediction|. */
  readonly error: number;
  readonly verdict: Comparison["verdict"];
  /** The value of the first experiment that `withMeasurements` added at this point. */
  readonly measured: number;
  /** The simulation's relative error against that experiment, estimate/measured − 1. */
  readonly measuredError: number;
  /** True if costs were fitted to that experiment. `measuredError` is then NaN. */
  readonly fitted?: true;
  readonly state: StudyRow["state"];
  /** True if the point is overloaded, but this time may still be finite. A warning says how to get it. */
  readonly isUnknown?: true;
  /** The index of the run. Present only with the option `runs`. */
  readonly run?: number;
  /** The metric in that run, before any control variate is applied. */
  readonly value?: number;
}

const WHERE = "study: records";

/** Returns a point's settings. With `load`, they include the `rate` and the `capacity` from which it results. */
function settingsOf({ facts }: ResultData, { point, kept, rate, workload: { load } }: StudyRow): PointShape {
  const fixed = (facts.setup ?? [])
    .filter(({ system = point.system, isComputed }) => !isComputed && system === point.system)
    .map(({ name, value, text }) => [name, value ?? text]);
  return {
    ...point,
    ...kept?.settings,
    ...Object.fromEntries(fixed),
    ...(load && { rate, capacity: load.capacity }),
    ...point,
  };
}

/** Puts settings before the fields of a record. One that is named like a field gets the prefix `setting.`. */
export const withSettings = <Fields extends object>(settings: PointShape, fields: Fields): Fields => ({
  ...Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [key in fields ? `setting.${key}` : key, value]),
  ),
  ...fields,
});

/** Returns a row's comparison of a metric with the first of some models that applies. */
function firstComparison(
  { comparisons }: StudyRow,
  metric: string,
  models: readonly CompareSpec[],
): Comparison | undefined {
  const judged = comparisons.filter(({ measure, verdict }) => measure === metric && verdict !== null);
  return models.flatMap(({ model: { id } }) => judged.filter(({ model }) => model === id))[0];
}

/** Builds the record of one metric in a row. */
export function recordOf(
  result: ResultData,
  row: StudyRow,
  name = referenceText(result.mainMeasure),
  model?: string,
  ofRun = {},
): ResultRecord {
  const reference = readMetric(WHERE, name);
  const metric = referenceText(reference);
  if (!result.rows.some(({ measures }) => reference.measure in measures))
    throw new UsageError(`${WHERE}: ${metric} was not measured; name it in the run's option measure`);
  const { dimension, unit = SI_UNIT[dimension] } = metricInfo(reference.measure, [row.system.protocol]);
  const { mean = Number.NaN, low = Number.NaN, high = Number.NaN } = simulatedAt(row, reference) ?? {};
  const compared =
    model === undefined
      ? firstComparison(row, metric, usersFirst(result.study.compared))
      : row.comparisons.find((one) => one.measure === metric && one.model === model);
  const measured = result.measurements.find(
    (one) => one.metric === metric && pointKey(one.point) === row.key,
  );
  const isUnknown =
    Number.isNaN(mean) &&
    row.warnings.some(({ code, metrics }) => code === "unknown-time" && metrics?.includes(reference.measure));
  const fields = {
    metric,
    unit,
    estimate: mean,
    low,
    high,
    model: compared?.model ?? null,
    prediction: compared?.prediction ?? Number.NaN,
    error: compared?.error ?? Number.NaN,
    verdict: compared?.verdict ?? null,
    measured: measured?.mean ?? Number.NaN,
    measuredError: measured === undefined || measured.fitted ? Number.NaN : mean / measured.mean - 1,
    ...(measured?.fitted && { fitted: true as const }),
    state: row.state,
    ...(isUnknown && { isUnknown }),
    ...ofRun,
  };
  const isShare = isInPercent(reference.measure, [row.system.protocol]);
  const record: ResultRecord = withMethods(withSettings(settingsOf(result, row), fields), () =>
    estimateText(fields, dimension, isShare),
  );
  return withRecordOrigin([record], result, row)[0];
}

/** Simulates the runs of a row again with their seeds, because a result does not keep them. */
function replayed(result: ResultData, row: StudyRow): RunSummary[] {
  const replayer = new Replayer(WHERE, { result, row });
  for (const doubt of replayer.doubts) console.error(`${WHERE}: ${doubt}`);
  return replayer.summaries(row.replications);
}

/** Returns a metric in one run, or NaN if the run has no sample of it. */
const runValue = (run: RunSummary, reference: MeasureReference): number =>
  sampleOf(run, reference.measure)?.moments.count === 0 ? Number.NaN : valueIn(run, reference);

/** Implements `StudyResult.records`. */
export function longRecords<P>(result: ResultData, options: RecordOptions<P>): ResultRecord[] {
  checkNames(WHERE, "option", Object.keys(options), ["metrics", "where", "model", "runs"]);
  const { metrics = referenceText(result.mainMeasure), where = {}, runs } = options;
  const model =
    options.model === undefined ? undefined : chosenModelId(WHERE, result.study.compared, options.model);
  const references = [metrics].flat().map((name) => readMetric(WHERE, name));
  const computed = runs && references.find(({ measure }) => computedMetric(measure));
  if (computed)
    throw new UsageError(
      `${WHERE}: ${computed.measure} is computed from estimates, so it has no runs; name its inputs in metrics`,
    );
  const keeps = readSelector(`${WHERE}: where`, where, (name) => result.study.unitOf(name));
  const rows = result.rows.filter(({ point }) => keeps(point));
  // Without any record, a claim about every record would hold.
  if (rows.length === 0 && typeof where === "object") {
    const swept = Object.keys(where).map(
      (name) => `${name} ${show([...new Set(result.rows.map(({ point }) => point[name]))])}`,
    );
    throw new UsageError(
      `${WHERE}: the options must select at least 1 point, got none for ${show(where)}; the sweep has ${swept.join(", ")}`,
    );
  }
  if (rows.length * references.length === 0)
    throw new UsageError(`${WHERE}: the options must select at least 1 point and metric, got none`);
  const records = rows.flatMap((row) =>
    (runs ? replayed(result, row) : [undefined]).flatMap((one, run) =>
      references.map((reference) =>
        recordOf(
          result,
          row,
          referenceText(reference),
          model,
          one && {
            run,
            value: runValue(one, { ...reference, measure: metricBehind(row, reference.measure) }),
          },
        ),
      ),
    ),
  );
  return shownAs(
    records,
    () => rowTable(records as never),
    () => pageTable(records as never),
  );
}

/** Returns the IDs of the models that a claim is about, and the metrics on which they have a verdict. */
function claimOf<P>(
  { study, rows }: ResultData,
  { model }: RecordOptions<P>,
): Record<"ids" | "metrics", string[]> {
  const ids =
    model === undefined
      ? claimedModels(study.compared).map((spec) => spec.model.id)
      : [chosenModelId(WHERE, study.compared, model)];
  const judged = rows
    .flatMap(({ comparisons }) => comparisons)
    .filter((one) => one.verdict !== null && ids.includes(one.model));
  return { ids, metrics: [...new Set(judged.map(({ measure }) => measure))] };
}

/** Returns the records of a claim. A default model stands in only for a metric that none of the claim's models predicts. */
function claimedRecords<P>(
  result: ResultData,
  options: RecordOptions<P>,
): Pick<ResultRecord, "verdict" | "error">[] {
  const { ids, metrics } = claimOf(result, options);
  return longRecords(result, options).map((record) =>
    metrics.includes(record.metric) && !ids.includes(String(record.model))
      ? { verdict: null, error: Number.NaN }
      : record,
  );
}

/** Returns the verdicts at the selected points, by default for all metrics on which the claimed models are judged. */
export function verdictsOf<P>(result: ResultData, options: RecordOptions<P>): ResultRecord["verdict"][] {
  const { metrics } = claimOf(result, options);
  const all = { ...(metrics.length > 0 && { metrics }), ...options };
  const verdicts = claimedRecords(result, all).map(({ verdict }) => verdict);
  if (verdicts.some(Boolean)) return verdicts;
  throw new UsageError("study: no model has a verdict at the selected points; add one with compareWith");
}

/** Implements `StudyResult.largestError`. The default metric is the first main one that the claimed models predict. */
export function largestErrorOf<P>(result: ResultData, options: RecordOptions<P>): number {
  const { metrics: judged } = claimOf(result, options);
  const metrics = result.facts.measures.map(referenceText).find((name) => judged.includes(name)) ?? judged[0];
  return claimedRecords(result, { metrics, ...options }).reduce(
    (most, { error }) => Math.max(most, Math.abs(error)),
    0,
  );
}
