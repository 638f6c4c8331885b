/** Formats columns of numbers for print. All cells of a column have the same form and number of decimals. */

import { type Bounded, covering } from "./text-table.ts";

/** An estimate in display units. The bounds are null for an exact value or a single measurement. */
export interface PrintValue {
  readonly mean: number;
  readonly low: number | null;
  readonly high: number | null;
}

const MAX_DECIMALS = 12;

/** Returns the number of decimals that shows a nonzero value with the given significant digits. */
const decimalsFor = (value: number, significant: number): number =>
  significant - 1 - Math.floor(Math.log10(Math.abs(Number(value.toPrecision(significant)))));

/** Returns the half-width, treating floating-point noise as zero. */
function halfWidthOf({ mean, low, high }: PrintValue): number {
  const half = ((high ?? 0) - (low ?? 0)) / 2;
  return half <= 1e-9 * Math.abs(mean) ? 0 : half;
}

/**
 * Returns the decimals for values that are compared with each other. The narrowest half-width keeps one
 * significant digit, and the median one is 2 to 19 units of the last digit. A value needs at most four
 * significant digits, or three if it has no interval.
 */
export function sharedDecimals(values: Iterable<PrintValue>): number {
  const wanted = (value: PrintValue, units: number): number => {
    const half = halfWidthOf(value);
    return half === 0
      ? decimalsFor(value.mean, 3)
      : Math.min(decimalsFor(value.mean, 4), decimalsFor(half / units, 1));
  };
  let narrowest = 0;
  const each: number[] = [];
  for (const value of values) {
    if (value.mean === 0) continue;
    narrowest = Math.max(narrowest, wanted(value, 1));
    each.push(wanted(value, 2));
  }
  const median = each.sort((a, b) => a - b).at((each.length - 1) >> 1) ?? 0;
  return Math.min(MAX_DECIMALS, Math.max(narrowest, median));
}

/** Returns a column's decimals, or fewer for values so far above the others that their intervals do not support them. */
export function decimalsOfValue(values: readonly PrintValue[], usual: number): number {
  const own = values.some(({ mean }) => mean !== 0) ? sharedDecimals(values) : usual;
  return own < usual - 1 ? own : usual;
}

/** Returns the largest distance from a nonzero estimate to one of its bounds, as a fraction of the estimate. */
export const uncertaintyOf = (values: readonly PrintValue[]): number =>
  values.reduce(
    (most, { mean, low, high }) =>
      mean === 0
        ? most
        : Math.max(most, Math.max(mean - (low ?? mean), (high ?? mean) - mean) / Math.abs(mean)),
    0,
  );

/** Like `toFixed`, but never prints a negative zero. */
export const fixed = (value: number, decimals: number): string =>
  value.toFixed(decimals).replace(/^-(?=[0.]+$)/, "");

/** Returns the given decimals, or more if a nonzero value would print as zero. */
const visibleDecimals = (value: number, decimals: number): number =>
  value === 0 || Number(value.toFixed(decimals)) !== 0
    ? decimals
    : Math.min(MAX_DECIMALS, decimalsFor(value, 1));

/** Like `fixed`, but a nonzero value keeps a digit. */
export const visible = (value: number, decimals: number): string =>
  fixed(value, visibleDecimals(value, decimals));

/**
 * Returns a formatter for a column's values. It writes `2.31 ± 0.04`, or `2.31 [2.28, 2.40]` if any interval
 * of the column is visibly asymmetric. The text covers the interval.
 */
export function intervalFormat(
  values: Iterable<PrintValue>,
  usual: number,
): (value: PrintValue, decimals?: number) => string {
  const isSkewed = (value: PrintValue): boolean =>
    value.low !== null &&
    value.high !== null &&
    value.mean !== 0 &&
    Math.abs((value.low + value.high) / 2 - value.mean) >
      Math.max(0.1 * halfWidthOf(value), 10 ** -usual / 2);
  let hasBrackets = false;
  for (const value of values) hasBrackets ||= isSkewed(value);
  return (value, least = usual) => {
    const decimals = visibleDecimals(value.mean, least);
    const mean = fixed(value.mean, decimals);
    const step = 10 ** -decimals;
    if (halfWidthOf(value) === 0) return mean;
    if (!hasBrackets) return covering(value as Bounded, decimals);
    const low = Math.floor((value.low ?? 0) / step + 1e-9);
    const high = Math.ceil((value.high ?? 0) / step - 1e-9);
    return `${mean} [${fixed(low * step, decimals)}, ${fixed(high * step, decimals)}]`;
  };
}

/** Formats a fraction as signed percentage points with one decimal, such as `+1.2`. */
export const percentPoints = (share: number): string =>
  fixed(100 * share, 1).replace(/^(?=[\d.]*[1-9])/, "+");

/** Returns the fewest decimals that show every value exactly, or to at least three significant digits. */
export function parameterDecimals(values: readonly number[]): number {
  const exact = (value: number): number =>
    (Number(value.toPrecision(10)).toFixed(MAX_DECIMALS).replace(/0+$/, "").split(".")[1] ?? "").length;
  const wanted = values.map((value) =>
    value === 0 ? 0 : exact(value) <= decimalsFor(value, 4) ? exact(value) : decimalsFor(value, 3),
  );
  let decimals = Math.min(
    MAX_DECIMALS,
    wanted.reduce((most, one) => Math.max(most, one), 0),
  );
  const distinct = new Set(values).size;
  while (decimals < MAX_DECIMALS && new Set(values.map((value) => value.toFixed(decimals))).size < distinct)
    decimals++;
  return decimals;
}
