/** Reads the values of one swept setting from text: `3,5,7`, `3..9`, `2:10:2`, or `log(1k,20k,8)`. */
import { DomainError, show, UsageError } from "../core/errors.ts";
import { type Dimension, parseQuantity } from "../core/units.ts";
import type { PointValue } from "../measure/planning/points.ts";

const MAX_VALUES = 10_000;
/**
 * Interior values of a `log` or `lin` range are rounded to this many significant digits, for readable tables.
 */
const DIGITS = 4;

/**
 * Parses the values to sweep. Returns numbers in SI units if all are quantities, and strings otherwise.
 *
 * @param where the setting's name, for errors
 * @param isInteger whether to round the values of a `log` or `lin` range to integers
 */
export function readAxis(
  where: string,
  text: string,
  dimension: Dimension,
  isInteger: boolean,
): PointValue[] {
  const quantity = (part: string): number => parseQuantity(where, part, dimension);
  const isQuantity = (part: string): boolean => {
    try {
      return Number.isFinite(quantity(part));
    } catch {
      return false;
    }
  };
  const [, spacing, inside] = /^(log|lin)\((.*)\)$/.exec(text) ?? [];
  if (inside !== undefined) {
    const parts = itemsOf(inside);
    if (parts.length !== 3)
      throw new UsageError(`${where} must be ${spacing}(FROM,TO,COUNT), got ${show(text)}`);
    const values = spaced(where, spacing === "log", parts.slice(0, 2).map(quantity), Number(parts[2]));
    return [...new Set(isInteger ? values.map(Math.round) : values)];
  }
  const ends = text.split(/:|\.{2,3}|(?<=^\d+)-(?=[1-9]\d*$)/).map((end) => end.trim());
  if (ends.length > 1 && ends.every(isQuantity)) return stepped(where, text, ends.map(quantity), dimension);
  const items = itemsOf(text.replace(/^\[([\d.,\s]+)\]$/, "$1"));
  if (items.includes("")) throw new UsageError(`${where} must list values, such as 3,5,7, got ${show(text)}`);
  return items.every(isQuantity) ? items.map(quantity) : items;
}

export const isRange = (text: string): boolean => /^(?:log|lin)\(|:/.test(text);

/** Splits at semicolons if there are any, and otherwise at the commas outside parentheses. */
const itemsOf = (text: string): string[] =>
  text.split(text.includes(";") ? ";" : /,(?![^(]*\))/).map((item) => item.trim());

function spaced(where: string, isLog: boolean, [from, to]: readonly number[], count: number): number[] {
  if (!Number.isInteger(count) || count < 2 || count > MAX_VALUES)
    throw new DomainError(`${where} must have a count from 2 to ${MAX_VALUES}, got ${count}`);
  if (isLog && !(from > 0 && to > 0))
    throw new DomainError(`${where} must have FROM and TO > 0 in a log range, got ${from} and ${to}`);
  const at = (fraction: number): number =>
    isLog ? from * (to / from) ** fraction : from + fraction * (to - from);
  const exact = Array.from({ length: count - 2 }, (_, i) => at((i + 1) / (count - 1)));
  const rounded = [from, ...exact.map((value) => Number(value.toPrecision(DIGITS))), to];
  return new Set(rounded).size === count ? rounded : [from, ...exact, to];
}

function stepped(where: string, text: string, ends: readonly number[], dimension: Dimension): number[] {
  const [from, to, step = dimension === "one" ? 1 : 0] = ends;
  const count = Math.floor((to - from) / step + 1e-9) + 1;
  if (ends.length > 3 || !(step > 0 && count >= 2 && count <= MAX_VALUES))
    throw new UsageError(`${where} must be FROM:TO:STEP with 2 to ${MAX_VALUES} values, got ${show(text)}`);
  return Array.from({ length: count }, (_, i) => Number((from + i * step).toPrecision(12)));
}
