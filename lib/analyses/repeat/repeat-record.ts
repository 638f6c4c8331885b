/** Summarizes the runs of one metric at one point of `repeat`. */

import { DomainError, show } from "../../core/errors.ts";
import { type Dimension, SI_UNIT } from "../../core/units.ts";
import { rateInterval } from "../../statistics/counted.ts";
import { type Interval, proportionInterval, replicationInterval } from "../../statistics/interval.ts";
import { relativeError, type Verdict, verdict } from "../../statistics/verdict.ts";
import { estimateText } from "../../views/tables/format.ts";
import { withMethods } from "../../views/tables/record-methods.ts";
import type { ResultRecord } from "../../views/tables/records.ts";

/**
 * A dimension, or one of two kinds of plain number. A `fraction` lies between 0 and 1, and prints as a percentage.
 * A `count` of events gets a confidence interval that also covers rare events.
 */
export type RepeatUnit = Dimension | "fraction" | "count";

/** One metric at one point, in SI units. */
export interface RepeatRecord
  extends Omit<ResultRecord, "model" | "measured" | "measuredError" | "state" | "run" | "value"> {
  /** The value of each run, with 1 for true. Equal positions at two points have equal seeds. */
  readonly values: readonly number[];
}

/** A model's prediction, and its relative tolerance. */
export interface Expectation {
  readonly prediction: number;
  readonly tolerance: number;
}

export const DEFAULT_TOLERANCE = 0.05;

export const dimensionOf = (unit: RepeatUnit): Dimension =>
  unit === "fraction" || unit === "count" ? "one" : unit;

export function expectationOf(
  metric: string,
  prediction: number | null,
  tolerance = DEFAULT_TOLERANCE,
): Expectation | undefined {
  if (!(Number.isFinite(tolerance) && tolerance >= 0))
    throw new DomainError(`repeat: tolerance must be a number >= 0, such as 0.05, got ${show(tolerance)}`);
  if (prediction === null) return undefined;
  if (Number.isFinite(prediction) || prediction === Infinity) return { prediction, tolerance };
  throw new DomainError(
    `repeat: the model of ${metric} must return a number, Infinity, or null, got ${show(prediction)}`,
  );
}

/** Rejects a value that has no mean. Leaving such a run out would bias the estimate. */
export function checkValue(metric: string, value: number | boolean, unit: RepeatUnit): void {
  const number = unit === "fraction" && typeof value === "boolean" ? Number(value) : (value as number);
  const reject = (wanted: string): never => {
    throw new DomainError(`repeat: ${metric} must be ${wanted}, got ${show(value)}`);
  };
  if (!Number.isFinite(number)) reject("a finite number in every run, or a boolean in every run");
  if (unit === "fraction" && (number < 0 || number > 1)) reject("a fraction from 0 to 1");
  if (unit === "count" && (number < 0 || !Number.isInteger(number))) reject("a whole number >= 0");
}

type Bounds = Pick<Interval, "mean" | "low" | "high">;

/** Returns the confidence interval. Its ends are NaN if the runs say nothing about the size of a rare event. */
function intervalOf(values: readonly number[], isBoolean: boolean, unit: RepeatUnit, level: number): Bounds {
  if (isBoolean) return proportionInterval(values.filter(Boolean).length, values.length, level);
  if (unit === "count")
    return rateInterval(
      values,
      values.map(() => 1),
      level,
    );
  const { mean, low, high } = replicationInterval(values, level);
  const [first] = values;
  const areEqual = values.every((value) => value === first);
  if (unit !== "fraction")
    return areEqual && first === 0 ? { mean: 0, low: Number.NaN, high: Number.NaN } : { mean, low, high };
  if (!areEqual) return { mean, low: Math.max(0, low), high: Math.min(1, high) };
  // The number of equal runs bounds the probability of a different one, whose value lies between 0 and 1.
  const unseen = proportionInterval(0, values.length, level).high;
  return { mean: first, low: first * (1 - unseen), high: first + (1 - first) * unseen };
}

/** Compares an interval with a prediction. A finite run can neither confirm nor refute an infinite one. */
function verdictOf(bounds: Bounds, { prediction, tolerance }: Expectation): Verdict {
  if (Number.isNaN(bounds.low)) return prediction === 0 ? "agrees" : "undecided";
  return prediction === Infinity ? "undecided" : verdict(bounds, prediction, tolerance);
}

interface Metric {
  readonly metric: string;
  readonly unit: RepeatUnit;
  readonly level: number;
  readonly expected: Expectation | undefined;
}

export function recordOfRuns(
  runs: readonly (number | boolean)[],
  { metric, unit, level, expected }: Metric,
): RepeatRecord {
  const values = runs.map(Number);
  const { mean, low, high } = intervalOf(
    values,
    runs.every((one) => typeof one === "boolean"),
    unit,
    level,
  );
  const fields = {
    metric,
    unit: SI_UNIT[dimensionOf(unit)],
    estimate: mean,
    low,
    high,
    prediction: expected?.prediction ?? Number.NaN,
    error:
      expected && expected.prediction !== Infinity ? relativeError(mean, expected.prediction) : Number.NaN,
    verdict: expected ? verdictOf({ mean, low, high }, expected) : null,
  };
  const record = withMethods(fields, () => estimateText(fields, dimensionOf(unit), unit === "fraction"));
  return Object.defineProperty(record, "values", { value: values }) as RepeatRecord;
}
