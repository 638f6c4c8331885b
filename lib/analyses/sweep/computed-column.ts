/** Adds a column to a result, from equations over its metrics and settings. */

import { DomainError, orElse, show, UsageError } from "../../core/errors.ts";
import { RESPONSE_TIME } from "../../core/general-metrics.ts";
import { sharedRow } from "../../core/settings/shared-settings.ts";
import { type Dimension, dimensionOfSiUnit } from "../../core/units.ts";
import type { Note } from "../../core/warning.ts";
import { type EquationModel, equationModel, isEquation } from "../../formula/short-equations.ts";
import { statementsOf } from "../../formula/statement-list.ts";
import { settingAt } from "../../measure/comparison/bound-inputs.ts";
import { metricNamed, vocabularyWith } from "../../measure/comparison/stated-model.ts";
import { type Estimate, estimateOf } from "../../measure/estimation/estimates.ts";
import { computedMetric } from "../../measure/metrics/computed-metrics.ts";
import {
  GENERAL_NAMES,
  hasQuantiles,
  isLoad,
  type MeasureReference,
  metricInfo,
  protocolsOf,
  readMetric,
  referenceText,
} from "../../measure/metrics/metrics.ts";
import { findProtocol } from "../../protocols/index.ts";
import type { ResultData, RunFacts } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import type { Interval } from "../../statistics/interval.ts";
import { intervalImage } from "../../statistics/interval-image.ts";
import { parameterTitle } from "../../views/plots/figure-text.ts";
import { simulatedAt } from "../../views/tables/estimate-tables.ts";

const WHERE = "withColumn";
/** Matches a name with any statistic, such as `commitLatency.p99.9`. */
const NAME = /(?<![\w.])[A-Za-z]\w*(?:\.\w+)*/g;
/** The cost of an interval triples with each further metric. */
const MAX_METRICS = 8;

interface Column {
  readonly name: string;
  readonly model: EquationModel;
  /** The metric that each of these inputs stands for. The other inputs are settings and constants. */
  readonly metrics: ReadonlyMap<string, MeasureReference>;
  /** Converts the model's value to the column's SI unit. */
  readonly factor: number;
}

/**
 * Whether a name in a column is the user's, although a metric has it too. A metric of load gives way to any setting or
 * equation. Any other gives way to a parameter that the user named, unless the user's protocol also has that metric.
 */
function isUsersName(name: string, { point, system }: StudyRow, defined: readonly string[]): boolean {
  const { parameters = {}, measures = {}, isUserDefined } = findProtocol(system.protocol) ?? {};
  const isSetting = Object.hasOwn(parameters, name);
  if (isLoad(name)) return isSetting || name in point || defined.includes(name);
  if (isSetting) return isUserDefined === true && !Object.hasOwn(measures, name);
  return name in point && sharedRow(name) === undefined;
}

function readColumn({ rows }: ResultData, text: string, units: Readonly<Record<string, Dimension>>): Column {
  const named = new Map<string, MeasureReference>();
  const defined = statementsOf(text).flatMap((one) => /^(\w+)\s*=(?!=)/.exec(one)?.[1] ?? []);
  const plain = text.replace(NAME, (name) => {
    if (isUsersName(name, rows[0], defined)) return name;
    const reference = (metricNamed(name) || isLoad(name)) && readMetric(WHERE, name);
    if (!reference || !rows.some(({ measures }) => reference.measure in measures)) return name;
    named.set(name.replaceAll(".", "_"), reference);
    return name.replaceAll(".", "_");
  });
  const dimensions = [...named].map(([key, { measure }]) => [
    key,
    computedMetric(measure)?.unit ?? metricInfo(measure, protocolsOf(rows)).dimension,
  ]);
  const swept = Object.keys(rows[0].point).map((key) => [key, units[key] ?? "one"]);
  // A misspelled metric then gets the right suggestion.
  const known = Object.keys(rows[0].measures).map((key) => [key, "one"]);
  const vocabulary = vocabularyWith({
    ...Object.fromEntries(known),
    ...units,
    ...Object.fromEntries([...swept, ...dimensions]),
  });
  const model = equationModel(WHERE, plain, { ...vocabulary, metric: () => undefined, needsNoMetric: true });
  const [[name, { dimension }]] = Object.entries(model.outputs);
  if (named.has(name) || name in rows[0].point || [...GENERAL_NAMES, RESPONSE_TIME.name].includes(name))
    throw new UsageError(`${WHERE}: ${name} is already a metric or a swept setting; choose another name`);
  if (model.unknowns.length > 0)
    throw new UsageError(`${WHERE} cannot fit ${model.unknowns[0]}; use compareWith`);
  const metrics = new Map([...named].filter(([key]) => key in model.inputs));
  if (metrics.size > MAX_METRICS)
    throw new UsageError(`${WHERE} can read at most ${MAX_METRICS} metrics, got ${metrics.size}`);
  return { name, model, metrics, factor: dimension === "B/s" ? 8 : 1 };
}

/** Returns the value of each setting that a column reads. It is undefined if the row has no single one. */
const settingsAt = ({ model: { inputs }, metrics }: Column, row: StudyRow): [string, number | undefined][] =>
  Object.entries(inputs)
    .filter(([key, input]) => input.default === undefined && !metrics.has(key))
    .map(([key, input]) => {
      const swept = row.point[key];
      return [
        key,
        settingAt(row, key, Reflect.get(input, "dimension")) ??
          (typeof swept === "number" ? swept : undefined),
      ];
    });

/** Returns a metric's estimate. A distribution that still drifts has none, as in charts. */
const inputAt = (row: StudyRow, reference: MeasureReference): Interval | undefined =>
  row.state === "unsettled" && hasQuantiles(reference.measure) ? undefined : simulatedAt(row, reference);

/** Returns null if an input is missing. The bounds are NaN if no valid interval is known. */
function estimateAt(column: Column, row: StudyRow, level: number): Estimate | null {
  const { name, model, metrics, factor } = column;
  const settings = settingsAt(column, row);
  const inputs = [...metrics.values()].flatMap((reference) => inputAt(row, reference) ?? []);
  if (inputs.length < metrics.size || settings.some(([, value]) => value === undefined)) return null;
  const valueAt = (values: readonly number[]): number => {
    const given = Object.fromEntries([...settings, ...[...metrics.keys()].map((key, i) => [key, values[i]])]);
    const answer = orElse([DomainError], undefined, () => model.evaluate(given));
    return answer?.stable ? factor * answer.outputs[name] : Number.NaN;
  };
  const mean = valueAt(inputs.map((input) => input.mean));
  if (!Number.isFinite(mean)) return null;
  const image = intervalImage(valueAt, inputs) ?? { low: Number.NaN, high: Number.NaN };
  const [low, high] = [Math.min(mean, image.low), Math.max(mean, image.high)];
  return estimateOf({
    mean,
    low,
    high,
    halfWidth: (high - low) / 2,
    level,
    n: inputs[0]?.n ?? row.replications,
  });
}

function noValues(column: Column, rows: readonly StudyRow[]): DomainError {
  const [lacking] = [
    ...settingsAt(column, rows[0]).flatMap(([key, value]) => (value === undefined ? key : [])),
    ...[...column.metrics.values()].filter((reference) => !inputAt(rows[0], reference)).map(referenceText),
  ];
  const cause =
    lacking === undefined
      ? "it is not a finite number"
      : `${lacking} has no single value or estimate; a metric needs a steady state, and a percentile enough operations`;
  return new DomainError(`${WHERE}: ${column.name} must have a value for at least 1 point, but ${cause}`);
}

/** Returns the rows and the facts of `StudyResult.withColumn`. */
export function withComputedColumn(
  result: ResultData,
  given: string,
  units: Readonly<Record<string, Dimension>>,
): { readonly rows: StudyRow[]; readonly facts: RunFacts } {
  if (typeof given !== "string" || !isEquation(given))
    throw new UsageError(
      `${WHERE} needs an equation, such as "perNode = commitLatency / nodes", got ${show(given)}`,
    );
  if (result.rows.length === 0) throw new UsageError(`${WHERE} needs at least 1 finished point, got 0`);
  const { facts } = result;
  const meaning = statementsOf(given).join("; ");
  const column = readColumn(result, meaning, units);
  const { name, model, metrics, factor } = column;
  const estimates = result.rows.map((row) => estimateAt(column, row, facts.settings.level));
  if (!estimates.some(Boolean)) throw noValues(column, result.rows);
  const unit = model.outputs[name].dimension;
  const dimension = factor === 1 ? dimensionOfSiUnit(unit) : "bandwidth";
  const isCompound = dimension === "one" && unit !== "1";
  const title = parameterTitle(name) + (isCompound ? ` [${unit}]` : "");
  const inputs = [...metrics.values()].flatMap((one) => computedMetric(one.measure)?.inputs ?? one);
  const bare = estimates.filter((one) => Number.isNaN(one?.low)).length;
  const text = `Computed as ${meaning}${bare === 0 ? "" : `, with no valid confidence interval at ${bare} of ${estimates.length} points`}`;
  const notes: Note[] = [...(facts.notes ?? []), { code: "column", text, brief: text, metric: name }];
  const shown = facts.settings.measures === null ? facts.measures.slice(0, 1) : facts.measures;
  const measures = [{ measure: name, statistic: "mean" }, ...shown.filter(({ measure }) => measure !== name)];
  return {
    rows: result.rows.map((row, i) => ({
      ...row,
      measures: { ...row.measures, [name]: estimates[i] },
      // The column may replace a metric of load, on which models were judged.
      comparisons: row.comparisons.filter(({ measure }) => measure !== name),
    })),
    facts: {
      ...{ ...facts, measures, notes, modelNotes: notes.map((note) => note.text) },
      settings: { ...facts.settings, measures },
      columns: {
        ...facts.columns,
        [name]: { dimension, title, meaning, inputs, ...(isCompound && { unit }) },
      },
    },
  };
}
