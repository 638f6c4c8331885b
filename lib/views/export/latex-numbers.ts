/**
 * Exports a result's numbers as LaTeX macros. For example, `\result{rate=5000}{commitLatency.p99}` prints
 * that estimate with its confidence interval.
 */

import { greekName, latexText } from "../../core/latex-text.ts";
import type { Dimension } from "../../core/units.ts";
import {
  isCountedShare,
  LATENCY_NAMES,
  metricIn,
  metricInfo,
  protocolsOf,
  quantileLabel,
  referenceText,
} from "../../measure/metrics/metrics.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { withKnownBounds } from "../../statistics/interval-image.ts";
import { valueText } from "../tables/measured-columns.ts";
import { type PrintValue, percentPoints } from "../tables/print-numbers.ts";
import { type Line, linesOf } from "../tables/table-lines.ts";
import { columnUnit } from "../tables/text-table.ts";

/**
 * Defines `\result`. Like an undefined reference in LaTeX, an unknown name prints "??" and logs a warning. The
 * box makes it work in math mode too.
 */
const MACRO = `\\providecommand{\\result}[2]{%
  \\ifcsname result:#1:#2\\endcsname\\mbox{\\csname result:#1:#2\\endcsname}%
  \\else\\textbf{??}\\GenericWarning{}{no result #2 at #1}\\fi}`;

/** The characters that cannot appear in a macro's argument, with the words that replace them. */
const RESERVED: Readonly<Record<string, string>> = {
  "%": "percent",
  "#": "hash",
  "~": "tilde",
  "\\": "backslash",
  "{": "(",
  "}": ")",
};

const spelledOut = (text: string): string =>
  text
    .replace(/\s+/g, " ")
    .replace(/[%#~\\{}]|[^ -~]/gu, (sign) => RESERVED[sign] ?? greekName(sign) ?? sign);

const shortened = (text: string): string => text.replace(/\s+/g, " ").replace(/[%#~\\{}]/g, "");

/**
 * Returns a function that lists the macro arguments for one of `texts`. The first spells out reserved characters
 * and Greek letters. The second drops the reserved characters, unless another text would get the same argument.
 */
function argumentsAmong(texts: readonly string[]): (text: string) => string[] {
  const uses = new Map<string, number>();
  const formsOf = (text: string): string[] => [...new Set([spelledOut(text), shortened(text)])];
  for (const form of [...new Set(texts)].flatMap(formsOf)) uses.set(form, (uses.get(form) ?? 0) + 1);
  return (text) => formsOf(text).filter((form, i) => i === 0 || uses.get(form) === 1);
}

/**
 * Formats a point in SI units, such as `rate=5000, nodes=3`. If a value has rounding noise, as `us(10)` does,
 * the second text has the value as the user would write it.
 */
function pointTexts(point: PointShape): string[] {
  const text = (shown: (value: number) => number): string =>
    Object.entries(point)
      .map(([name, value]) => `${name}=${typeof value === "number" ? shown(value) : value}`)
      .join(", ");
  return [...new Set([text((value) => value), text((value) => Number(value.toPrecision(15)))])];
}

function numberText(value: PrintValue, dimension: Dimension, isShare: boolean): string {
  // Round before choosing the unit, so that 0.9999999 ms is shown in milliseconds.
  const size = Number(value.mean.toPrecision(6));
  const unit = isShare ? { unit: "%", factor: 0.01 } : columnUnit(dimension, [size]);
  const text = valueText(value, unit, isShare);
  // A bound such as `at most 0.03%` already ends with its unit.
  const bare = unit.unit === "" || text.endsWith(unit.unit) ? text : `${text}\u00a0${unit.unit}`;
  const whole = bare.replace(/\s1\/s$/, "/s");
  return latexText(whole.replaceAll(" ± ", "\u00a0±\u00a0").replace(/\bus$/, "µs"));
}

/** The words that replace a latency in each state that has no estimate of it. */
const NO_ESTIMATE: Readonly<Record<string, string>> = {
  unstable: "no steady state",
  unsettled: "no steady state reached",
  limit: "no estimate (event limit reached)",
  "no answers": "no estimate (too few replies)",
};

/** Returns the name of each latency and percentile that a row lacks because of its state, with the reason. */
function missingLatencies(row: StudyRow, quantiles: readonly number[]): (readonly [string, string])[] {
  const text = NO_ESTIMATE[row.state];
  if (text === undefined) return [];
  return Object.keys(row.transient ?? {})
    .concat(row.transient === null ? LATENCY_NAMES : [])
    .filter((name) => row.measures[name] == null)
    .flatMap((name) => [name, ...quantiles.map((p) => `${name}.${quantileLabel(p)}`)])
    .map((name) => [name, text]);
}

/** Returns the name and LaTeX text of every number at a point. */
function numbersOf(
  { row, measured }: Line,
  protocols: readonly string[],
): (readonly [name: string, text: string])[] {
  const numbers: (readonly [string, string])[] = [];
  const add = (name: string, value: PrintValue): void => {
    const measure = metricIn(name);
    numbers.push([
      name,
      numberText(value, metricInfo(measure, protocols).dimension, isCountedShare(measure, protocols)),
    ]);
  };
  const addError = (name: string, error: number | null): void => {
    if (error !== null) numbers.push([`${name}.error`, latexText(`${percentPoints(error)}%`)]);
  };
  for (const [name, estimate] of Object.entries(row?.measures ?? {})) {
    if (estimate === null) continue;
    add(name, withKnownBounds(estimate));
    for (const [statistic, interval] of Object.entries(estimate.quantiles))
      add(`${name}.${statistic}`, interval);
  }
  for (const { measure, model, prediction, unstable, error } of row?.comparisons ?? []) {
    if (prediction !== null) add(`${measure}.${model}`, { mean: prediction, low: null, high: null });
    else if (unstable !== null) numbers.push([`${measure}.${model}`, NO_ESTIMATE.unstable]);
    addError(`${measure}.${model}`, error);
  }
  for (const one of measured) {
    const name = `${one.metric}.${one.label}`;
    add(name, one);
    addError(name, one.error);
    for (const { model, error } of one.predictions) addError(`${name}.${model}`, error);
  }
  return numbers;
}

/** Lists the keys of a point's default models. They stay defined where a model stops applying. */
const predictionNames = ({ study }: ResultData, { row }: Line): string[] =>
  study.compared
    .filter(({ protocols }) => row !== undefined && protocols?.includes(row.system.protocol))
    .flatMap(({ model, map }) => map.map(({ reference }) => `${referenceText(reference)}.${model.id}`))
    .flatMap((name) => [name, `${name}.error`]);

/**
 * Yields `numbers.tex` point by point, with a macro for every estimate, prediction, measurement, and error. A
 * large sweep has hundreds of megabytes of them.
 */
export function* latexNumbers(result: ResultData): Generator<string> {
  const protocols = protocolsOf(result.rows);
  yield `${MACRO}\n`;
  const lines = linesOf(result);
  const pointArguments = argumentsAmong(lines.flatMap(({ point }) => pointTexts(point)));
  for (const line of lines) {
    const missing = line.row ? missingLatencies(line.row, result.facts.settings.quantiles) : [];
    const own = numbersOf(line, protocols);
    const absent = predictionNames(result, line).filter((name) => !own.some(([known]) => known === name));
    const numbers = [...own, ...missing, ...absent.map((name) => [name, "n/a"] as const)];
    const nameArguments = argumentsAmong(numbers.map(([name]) => name));
    const named = numbers.flatMap(([name, text]) => nameArguments(name).map((key) => [key, text]));
    for (const point of pointTexts(line.point).flatMap(pointArguments))
      yield named
        .map(([name, text]) => `\\expandafter\\def\\csname result:${point}:${name}\\endcsname{${text}}\n`)
        .join("");
  }
}
