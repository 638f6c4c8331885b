/** Compares and prints records, for the claims and findings of a notebook. */

import { DomainError, show } from "../../core/errors.ts";
import { dimensionOfSiUnit, parseQuantity } from "../../core/units.ts";

type Bounds = { readonly low: number; readonly high: number };

/**
 * The methods of a record. The latency of an overloaded point counts as infinite. Any other comparison with a
 * missing value is false.
 */
export interface RecordMethods {
  /** Whether the whole confidence interval is below a quantity, or below another interval. */
  isBelow(other: number | string | Bounds): boolean;
  /** Whether the whole confidence interval is above a quantity, or above another interval. */
  isAbove(other: number | string | Bounds): boolean;
  /** Whether the estimate is within a fraction of another value, which defaults to the prediction. */
  isWithin(fraction: number, other?: number | { readonly estimate: number }): boolean;
  /** Returns the estimate with its unit, such as `2.31 ms`. It has two digits if its interval exceeds ±2%. */
  toString(): string;
}

interface Fields extends Bounds {
  readonly estimate: number;
  readonly prediction: number;
  readonly unit: string;
  readonly state?: string;
  readonly isUnknown?: true;
}

const isUnbounded = ({ state, unit, low, isUnknown }: Partial<Fields>): boolean =>
  state === "unstable" && unit === "s" && Number.isNaN(low) && !isUnknown;

const numberOf = (one: Fields): number => (isUnbounded(one) ? Infinity : one.estimate);

/** Returns the interval of a value, which must have the given SI unit. */
function boundsOf(value: number | string | Bounds, unit: string): Bounds {
  if (typeof value !== "object") {
    const dimension = dimensionOfSiUnit(unit);
    const number =
      typeof value === "number" ? value : parseQuantity("record: the compared value", value, dimension);
    return { low: number, high: number };
  }
  if ("unit" in value && value.unit !== unit)
    throw new DomainError(
      `record: the compared value must have the unit ${show(unit)}, got ${show(value.unit)}`,
    );
  return isUnbounded(value) ? { low: Infinity, high: Infinity } : value;
}

/** Adds the methods. They are not enumerable, so that the record stays plain data. */
export function withMethods<R extends Fields>(fields: R, text: (value: number) => string): R & RecordMethods {
  const methods: RecordMethods = {
    isBelow: (other) => boundsOf(fields, fields.unit).high < boundsOf(other, fields.unit).low,
    isAbove: (other) => boundsOf(fields, fields.unit).low > boundsOf(other, fields.unit).high,
    isWithin(fraction, other = fields.prediction) {
      const value = typeof other === "number" ? other : other.estimate;
      return Number.isFinite(value) && Math.abs(fields.estimate - value) <= fraction * Math.abs(value);
    },
    toString: () =>
      fields.isUnknown
        ? "unknown (overloaded)"
        : isUnbounded(fields)
          ? "∞ (overloaded)"
          : text(fields.estimate),
  };
  for (const [name, value] of Object.entries(methods)) Object.defineProperty(fields, name, { value });
  // Without this, `a < b` would compare two texts.
  const primitive = (hint: string): number | string =>
    hint === "number" ? numberOf(fields) : methods.toString();
  Object.defineProperty(fields, Symbol.toPrimitive, { value: primitive });
  return fields as R & RecordMethods;
}

/** Returns the record with the lowest (−1) or highest (1) estimate. Records without an estimate come last. */
export function extremeOf<R extends Fields>(records: readonly R[], sign: -1 | 1): R {
  const rank = (one: R): number => sign * numberOf(one);
  return records.reduce((best, one) => (Number.isNaN(rank(best)) || rank(one) > rank(best) ? one : best));
}
