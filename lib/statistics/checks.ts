/**
 * Argument checks shared by the statistics module. Each throws a DomainError whose message starts with
 * `where`.
 */
import { DomainError, show } from "../core/errors.ts";

/** A sequence of numbers, as an array or a typed array. */
export type Series = ArrayLike<number>;

/** Checks that a confidence level is strictly between 0 and 1. */
export function checkLevel(where: string, level: number): void {
  if (!(typeof level === "number" && level > 0 && level < 1))
    throw new DomainError(`${where}: level must be > 0 and < 1, got ${show(level)}`);
}

/** Checks that a probability is in [0, 1]. */
export function checkProbability(where: string, name: string, p: number): void {
  if (!(typeof p === "number" && p >= 0 && p <= 1))
    throw new DomainError(`${where}: ${name} must be >= 0 and <= 1, got ${show(p)}`);
}

/** Checks that a value is a finite number. */
export function checkFinite(where: string, name: string, value: unknown): void {
  if (typeof value !== "number" || !Number.isFinite(value))
    throw new DomainError(`${where}: ${name} must be finite, got ${show(value)}`);
}

/** Checks that a value is an integer of at least `min` and, if given, at most `max`. */
export function checkInteger(where: string, name: string, value: unknown, min: number, max?: number): void {
  if (Number.isInteger(value) && (value as number) >= min && (max === undefined || (value as number) <= max))
    return;
  const upper = max === undefined ? "" : ` and <= ${max}`;
  throw new DomainError(`${where}: ${name} must be an integer >= ${min}${upper}, got ${show(value)}`);
}

/**
 * Checks that every value in a series is a finite number. The error names the index of the first one that is
 * not.
 */
export function checkSeries(where: string, name: string, values: Series): void {
  if (values === null || typeof values !== "object" || typeof values.length !== "number")
    throw new DomainError(`${where}: ${name} must be a list of numbers, got ${show(values)}`);
  for (let i = 0; i < values.length; i++) {
    // Build the name only on failure. Creating a string for each of 10^7 values would take seconds.
    if (!Number.isFinite(values[i])) checkFinite(where, `${name}[${i}]`, values[i]);
  }
}

/** Checks that `count` is at least `least`. The error reads like `where: needs at least 2 runs, got 1`. */
export function checkEnough(where: string, count: number, least: number, noun: string): void {
  if (count < least) throw new DomainError(`${where}: needs at least ${least} ${noun}, got ${count}`);
}
