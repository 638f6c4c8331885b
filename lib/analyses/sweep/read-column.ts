/** Reads the equations of a computed column, and gives it a metric's record. */

import {
  checkKeys,
  checkNames,
  DomainError,
  orElse,
  REJECTIONS,
  show,
  UsageError,
} from "../../core/errors.ts";
import { DIRECTIONS, type Direction, RESPONSE_TIME } from "../../core/general-metrics.ts";
import { LABELED_NAME } from "../../core/label-text.ts";
import { sharedRow } from "../../core/settings/shared-settings.ts";
import { type Dimension, dimensionOfSiUnit } from "../../core/units.ts";
import { identifiersOf } from "../../formula/defined-names.ts";
import { equationModel, isEquation } from "../../formula/short-equations.ts";
import { statementsOf } from "../../formula/statement-list.ts";
import { inputAt } from "../../measure/comparison/bound-inputs.ts";
import { vocabularyWith } from "../../measure/comparison/stated-model.ts";
import {
  type Column,
  type Computation,
  computedMetrics,
  simulatedMetrics,
} from "../../measure/metrics/computed-metrics.ts";
import {
  GENERAL_NAMES,
  isLoad,
  type MeasureReference,
  metricInfo,
  readMetric,
} from "../../measure/metrics/metrics.ts";
import { findProtocol } from "../../protocols/index.ts";
import { parameterTitle } from "../../views/plots/figure-text.ts";

/** Options of `withColumn`. */
export interface ColumnOptions {
  /** The direction in which the column improves. `crossover` needs it, and so does a target without an operator. */
  readonly better?: Direction;
}

/** The names that a column can read. */
export interface ColumnScope {
  /** The names of the swept parameters. */
  readonly parameters: readonly string[];
  readonly protocols: readonly string[];
  /** The dimensions of the parameters and the settings. */
  readonly units: Readonly<Record<string, Dimension>>;
  /** The metrics that an error may suggest. */
  readonly metrics: readonly string[];
  hasMetric(measure: string): boolean;
}

export const WHERE = "withColumn";
/** Matches a name with any label and statistic, such as `commitLatency.p99.9`, `clientLatency(Tokyo)`, or `sentDataRate(node=2)`. */
const NAME = new RegExp(String.raw`${LABELED_NAME}|(?<![\w.])[A-Za-z]\w*(?:\.\w+)*`, "g");
/** The cost of an interval triples with each further metric. */
const MAX_METRICS = 8;

/** Validates the arguments of `withColumn`, apart from the names in its equations. */
export function checkColumn(given: string, options: ColumnOptions): void {
  if (typeof given !== "string" || !isEquation(given))
    throw new UsageError(
      `${WHERE} needs an equation, such as "perNode = commitLatency / nodes", got ${show(given)}`,
    );
  checkKeys(WHERE, "option", options, ["better"]);
  checkNames(WHERE, "value of better", [String(options.better ?? "lower")], DIRECTIONS);
}

/**
 * Whether a name in a column is the user's, although a metric has it too. A metric of load gives way to any setting or
 * equation. Any other gives way to a parameter that the user named, unless the user's protocol also has that metric.
 */
function isUsersName(
  name: string,
  { parameters, protocols }: ColumnScope,
  defined: readonly string[],
): boolean {
  const owner = protocols.map(findProtocol).find((one) => Object.hasOwn(one?.parameters ?? {}, name));
  if (isLoad(name)) return owner !== undefined || parameters.includes(name) || defined.includes(name);
  if (owner !== undefined) return owner.isUserDefined === true && !Object.hasOwn(owner.measures ?? {}, name);
  return parameters.includes(name) && sharedRow(name) === undefined;
}

/** Replaces each metric in some equations with a plain name. Returns the metric of each such name. */
function withPlainNames(
  text: string,
  scope: ColumnScope,
): { readonly plain: string; readonly named: ReadonlyMap<string, MeasureReference> } {
  const named = new Map<string, MeasureReference>();
  const defined = statementsOf(text).flatMap((one) => /^(\w+)\s*=(?!=)/.exec(one)?.[1] ?? []);
  const keys = identifiersOf(text.match(NAME) ?? [], (key) => Object.hasOwn(scope.units, key));
  const plain = text.replace(NAME, (name) => {
    if (isUsersName(name, scope, defined)) return name;
    const reference = referenceIn(name, scope);
    if (!reference) return name;
    if (!scope.hasMetric(reference.measure)) {
      if (!isLoad(reference.measure) || Object.hasOwn(scope.units, name)) return name;
      throw new UsageError(`${WHERE}: the runs did not measure ${name}; add it to the option measure`);
    }
    const key = keys.get(name) ?? name;
    named.set(key, reference);
    return key;
  });
  return { plain, named };
}

/** Returns the metric that a name refers to. A model's call and a setting's statistic, as in `fsync.p99`, refer to none. */
function referenceIn(name: string, { units }: ColumnScope): MeasureReference | undefined {
  const isSetting = Object.hasOwn(vocabularyWith(units).settings, name.split(".")[0]);
  const mustBeMetric = name.includes(".") && !name.includes("(") && !isSetting;
  return mustBeMetric
    ? readMetric(WHERE, name)
    : orElse(REJECTIONS, undefined, () => readMetric(WHERE, name));
}

/** Reads a column, with the columns that are in scope. */
export function readColumn(scope: ColumnScope, given: string, { better }: ColumnOptions): Column {
  const meaning = statementsOf(given).join("; ");
  const { plain, named } = withPlainNames(meaning, scope);
  const dimensions = [...named].map(([key, { measure }]) => {
    const { dimension, unit = dimension } = metricInfo(measure, scope.protocols);
    return [key, unit];
  });
  const vocabulary = vocabularyWith({
    // A misspelled metric then gets the right suggestion.
    ...Object.fromEntries(scope.metrics.map((key) => [key, "one"])),
    ...Object.fromEntries(scope.parameters.map((key) => [key, "one"])),
    ...scope.units,
    ...Object.fromEntries(dimensions),
  });
  const model = equationModel(WHERE, plain, { ...vocabulary, metric: () => undefined, needsNoMetric: true });
  const [[name, { dimension: unit }]] = Object.entries(model.outputs);
  if (named.has(name) || [...scope.parameters, ...GENERAL_NAMES, RESPONSE_TIME.name].includes(name))
    throw new UsageError(`${WHERE}: ${name} is already a metric or a swept setting; choose another name`);
  if (
    [...(computedMetrics.value?.values() ?? [])].some(({ inputs }) =>
      inputs.some(({ measure }) => measure === name),
    )
  )
    throw new UsageError(`${WHERE}: ${name} is a metric that an earlier column reads; choose another name`);
  if (model.unknowns.length > 0)
    throw new UsageError(`${WHERE} cannot fit ${model.unknowns[0]}; use compareWith`);
  const metrics = [...named].filter(([key]) => key in model.inputs);
  if (metrics.length > MAX_METRICS)
    throw new UsageError(`${WHERE} can read at most ${MAX_METRICS} metrics, got ${metrics.length}`);
  const settings = Object.entries(model.inputs).filter(
    ([key, input]) => input.default === undefined && !named.has(key),
  );
  const isInBytes = unit === "B/s";
  const computation: Computation = {
    reads: metrics.map(([, reference]) => reference),
    settingsAt: (at) =>
      Object.fromEntries(
        settings.map(([key, input]) => {
          const value = at.point[key];
          const swept = typeof value === "number" ? value : undefined;
          return [key, inputAt(at, key, Reflect.get(input, "dimension")) ?? swept];
        }),
      ),
    valueAt(known, values) {
      if (Object.values(known).includes(undefined) || !values.every(Number.isFinite)) return Number.NaN;
      const inputs = { ...known, ...Object.fromEntries(metrics.map(([key], i) => [key, values[i]])) };
      const answer = orElse([DomainError], undefined, () => model.evaluate(inputs));
      return answer?.stable ? (isInBytes ? 8 : 1) * answer.outputs[name] : Number.NaN;
    },
  };
  const dimension = isInBytes ? "bandwidth" : dimensionOfSiUnit(unit);
  const isCompound = dimension === "one" && unit !== "1";
  return {
    name,
    computation,
    dimension,
    title: parameterTitle(name) + (isCompound ? ` [${unit}]` : ""),
    meaning,
    inputs: simulatedMetrics(computation.reads),
    ...(isCompound && { unit }),
    ...(better && { better }),
  };
}

/** Reads several columns, each with the ones before it. */
export function readColumns(
  scope: ColumnScope,
  given: readonly (readonly [equations: string, options: ColumnOptions])[],
): Map<string, Column> {
  const columns = new Map<string, Column>();
  const inner = {
    ...scope,
    hasMetric: (measure: string) => columns.has(measure) || scope.hasMetric(measure),
  };
  for (const [equations, options] of given) {
    const column = computedMetrics.during(columns, () => readColumn(inner, equations, options));
    columns.set(column.name, column);
  }
  return columns;
}
