/** Parses the range of a sizing search into a list of candidate values. */

import { DomainError, show, UsageError } from "../../core/errors.ts";
import { namesIn } from "../../core/settings/names-in.ts";
import { type Dimension, parseQuantity } from "../../core/units.ts";
import type { PointValue } from "../../measure/planning/points.ts";
import { dimensionOf } from "../sensitivity/ranges.ts";

/**
 * The values that a sizing search may try for one parameter.
 * - `[1, 200]` covers every integer from 1 to 200.
 * - Two times, rates, sizes, or non-integers cover that range in steps of about 2.4%.
 * - `{ values: [3, 5, 7] }`, or any other array, lists the values explicitly.
 */
export type Range<Value extends PointValue = PointValue> =
  readonly [from: number, to: number] | readonly Value[] | { readonly values: readonly Value[] };

/** The candidate values of one parameter, in search order. */
export interface Candidates {
  readonly name: string;
  readonly values: readonly PointValue[];
  /**
   * True for numbers, which are sorted and bisected. Other values, such as region names, are tried one by
   * one.
   */
  readonly isOrdered: boolean;
}

const MAX_VALUES = 1_000_000;

/** Validates a range and expands it into candidates. Only dimensionless ranges are expanded into integers. */
export function readCandidates(
  where: string,
  name: string,
  given: Range,
  dimension: Dimension = "one",
): Candidates {
  const list = Array.isArray(given) ? given : (given as { values?: unknown } | null)?.values;
  if (!Array.isArray(list) || list.length === 0)
    throw new UsageError(
      `${where}: ${name} must be a range such as [1, 200] or { values: [3, 5, 7] }, got ${show(given)}`,
    );
  const isOrdered = list.every((value) => typeof value === "number");
  if (isOrdered && !list.every(Number.isFinite))
    throw new DomainError(`${where}: ${name} must contain only finite numbers, got ${show(list)}`);
  const isRange = list === given && isOrdered && list.length === 2;
  const values = isRange
    ? expandRange(where, name, list[0], list[1], dimension)
    : [...new Set(list as PointValue[])];
  if (isOrdered) (values as number[]).sort((a, b) => a - b);
  return { name, values, isOrdered };
}

function expandRange(where: string, name: string, from: number, to: number, dimension: Dimension): number[] {
  if (!(from <= to))
    throw new DomainError(`${where}: ${name} must go from low to high, got ${from} to ${to}`);
  if (dimension === "one" && Number.isInteger(from) && Number.isInteger(to)) {
    if (to - from >= MAX_VALUES)
      throw new DomainError(`${where}: ${name} must have at most ${MAX_VALUES} values, got ${to - from + 1}`);
    return Array.from({ length: to - from + 1 }, (_, i) => from + i);
  }
  if (!(from > 0))
    throw new DomainError(
      `${where}: ${name} must start above 0 unless it is a range of integers, got ${from}`,
    );
  return geometricSteps(from, to);
}

/**
 * Steps per power of ten, so each value is about 2.4% above the previous one (the E96 series of IEC 60063).
 */
const STEPS_PER_DECADE = 96;

function geometricSteps(from: number, to: number): number[] {
  const values = new Set([from, to]);
  for (
    let step = Math.floor(STEPS_PER_DECADE * Math.log10(from));
    step <= STEPS_PER_DECADE * Math.log10(to);
    step++
  ) {
    const value = Number((10 ** (step / STEPS_PER_DECADE)).toPrecision(3));
    if (value > from && value < to) values.add(value);
  }
  return [...values];
}

/** Parses a range such as `1:200`, `2:64:2`, `10 ms:1 s`, or `Frankfurt,Tokyo`, and infers its dimension. */
export function parseRange(where: string, name: string, text: string): readonly [Range, Dimension] {
  const ends = text.split(":").map((part) => part.trim());
  const isRange = ends.length > 1 && /^[\d.+-]/.test(ends[0]);
  const values = isRange ? ends : namesIn(text, []);
  const dimension = dimensionOf(values[0]) ?? "one";
  const isNumber = (value: string): boolean =>
    dimension === "one" ? Number.isFinite(Number(value)) : dimensionOf(value) === dimension;
  const numbers =
    isRange || values.every(isNumber)
      ? values.map((value) => parseQuantity(`${where}: ${name}`, value, dimension))
      : null;
  if (values.length < 2 || (isRange && (ends.length > 3 || Number(numbers?.[2]) <= 0)))
    throw new UsageError(
      `${where}: ${name} must be FROM:TO, FROM:TO:STEP, or a list, such as 1:200, got ${show(text)}`,
    );
  if (numbers === null || !isRange)
    return [{ values: dimension === "one" ? (numbers ?? values) : values }, "one"];
  const [from, to, step] = numbers;
  if (step === undefined) return [[from, to], dimension];
  const length = Math.floor((to - from) / step + 1e-9) + 1;
  if (length > MAX_VALUES)
    throw new DomainError(`${where}: ${name} must have at most ${MAX_VALUES} values, got ${length}`);
  return [{ values: Array.from({ length }, (_, i) => from + i * step) }, dimension];
}

/** Returns the last value of a range. A malformed range gives 0 here, and `readCandidates` rejects it. */
export const lastOf = (range: Range): PointValue =>
  (Array.isArray(range) ? range : (range as { readonly values?: PointValue[] } | null)?.values)?.at?.(-1) ??
  0;
