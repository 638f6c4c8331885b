/**
 * Descriptive statistics: wrappers around simple-statistics that validate their input.
 *
 * These functions of version 8.0 are deliberately not exposed:
 *
 * - `probit` has only seven correct digits. Use `normalQuantile`.
 * - `cumulativeStdNormalProbability` uses a table with steps of 0.01. Use `normalCdf`.
 * - `variance` and `standardDeviation` divide by n rather than n - 1.
 * - `tTest` returns a statistic without a p-value.
 * - `linearRegression` returns a slope of 0 for a single point. `fitLine` rejects that case.
 * - `sample`, `shuffle`, and `permutationTest` use the global random generator.
 */
import * as simple from "simple-statistics";
import { DomainError } from "../core/errors.ts";
import { checkEnough, checkSeries, type Series } from "./checks.ts";

function read(where: string, name: string, values: Series, least: number): number[] {
  checkSeries(where, name, values);
  checkEnough(where, values.length, least, `${least === 1 ? "value" : "values"} in ${name}`);
  return Array.isArray(values) ? values : Array.from(values);
}

/**
 * Returns the arithmetic mean, using compensated summation.
 *
 * @throws DomainError if the list is empty or a value is not finite
 * @example
 * sampleMean([1, 2, 6]); // => 3
 */
export function sampleMean(values: Series): number {
  return simple.mean(read("sampleMean", "values", values, 1));
}

/**
 * Returns the sample variance, with divisor n - 1.
 *
 * @throws DomainError if there are fewer than 2 values or a value is not finite
 * @example
 * sampleVariance([1, 2, 3, 4]); // => 5 / 3
 */
export function sampleVariance(values: Series): number {
  return simple.sampleVariance(read("sampleVariance", "values", values, 2));
}

/**
 * Returns the sample standard deviation, with divisor n - 1.
 *
 * @throws DomainError if there are fewer than 2 values or a value is not finite
 * @example
 * sampleStandardDeviation([1, 2, 3]); // => 1
 */
export function sampleStandardDeviation(values: Series): number {
  return simple.sampleStandardDeviation(read("sampleStandardDeviation", "values", values, 2));
}

function readPair(where: string, x: Series, y: Series): readonly [number[], number[]] {
  const pair = [read(where, "x", x, 2), read(where, "y", y, 2)] as const;
  if (x.length !== y.length)
    throw new DomainError(`${where}: x and y must have equal length, got ${x.length} and ${y.length}`);
  return pair;
}

function checkVaries(where: string, name: string, values: Series): void {
  for (let i = 1; i < values.length; i++) if (values[i] !== values[0]) return;
  throw new DomainError(
    `${where}: ${name} must not be constant, got ${values.length} copies of ${values[0]}`,
  );
}

/**
 * Returns the Pearson correlation coefficient of two lists, from -1 to 1.
 *
 * @throws DomainError if the lists differ in length, have fewer than 2 values, contain a value that is not
 *   finite, or if either is constant
 * @example
 * sampleCorrelation([1, 2, 3], [2, 4, 6]); // => 1
 */
export function sampleCorrelation(x: Series, y: Series): number {
  const where = "sampleCorrelation";
  const [a, b] = readPair(where, x, y);
  checkVaries(where, "x", a);
  checkVaries(where, "y", b);
  return Math.max(-1, Math.min(1, simple.sampleCorrelation(a, b)));
}

/** A straight line y = intercept + slope · x. */
export interface Line {
  /** Change in y per unit of x. */
  readonly slope: number;
  /** Value of y at x = 0. */
  readonly intercept: number;
}

/**
 * Fits a straight line to points by least squares.
 *
 * @throws DomainError if the lists differ in length, have fewer than 2 values, contain a value that is not
 *   finite, or if x is constant
 * @example
 * fitLine([0, 1, 2], [1, 3, 5]); // => { slope: 2, intercept: 1 }
 */
export function fitLine(x: Series, y: Series): Line {
  const where = "fitLine";
  const [a, b] = readPair(where, x, y);
  checkVaries(where, "x", a);
  const { m, b: intercept } = simple.linearRegression(a.map((value, i) => [value, b[i]]));
  return { slope: m, intercept };
}
