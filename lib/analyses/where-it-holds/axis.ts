/** Reads the `over` option of a search: the parameters, their ranges, and the values to try. */
import type { AxisInput } from "../../charts/axis.ts";
import { DomainError, show, UsageError } from "../../core/errors.ts";
import { type Dimension, formatStated, parseQuantity } from "../../core/units.ts";
import { columnUnit } from "../../views/tables/text-table.ts";
import { dimensionOf } from "../sensitivity/ranges.ts";
import { parseRange } from "../sizing/candidates.ts";

/**
 * The range of one parameter.
 * - `[100, 900]`, `["1 KiB", "1 MiB"]`, or `"1KiB:1MiB"` gives the two ends.
 * - `{ values: [3, 5, 7] }` or `"3:31:2"` allows only these values.
 * - `"auto"` searches `rate` up to the system's capacity.
 */
export type SearchRange =
  readonly [from: number | string, to: number | string] | { readonly values: readonly number[] } | string;

/** The parameters to search, with their ranges. `"rate"` is short for `{ rate: "auto" }`. */
export type SearchRanges = "rate" | Readonly<Record<string, SearchRange>>;

/** A validated range, in SI units. */
export interface Span {
  readonly name: string;
  /** The dimension that the range's text states, if any. */
  readonly unit: Dimension | undefined;
  /** The two ends, or all allowed values in ascending order. Empty for a range up to capacity. */
  readonly values: readonly number[];
  readonly isList: boolean;
}

/** The values of one parameter that a search may try. */
export interface Axis extends AxisInput {
  readonly dimension: Dimension;
  readonly scale: "linear" | "log";
  /** The coarse grid, in ascending order. It includes both ends. */
  readonly grid: readonly number[];
  /** Returns a value halfway between two others, or null if they are as close as the search resolves. */
  between(low: number, high: number): number | null;
  /** Returns the allowed value that is closest to `value`. */
  nearest(value: number): number;
}

/** Number of values in the coarse grid, and number of steps into which each of its intervals may be split. */
export interface Fineness {
  readonly grid: number;
  readonly refine: number;
}

export const AUTO = "auto";
/** The fractions of capacity that an automatic range covers. Runs closer to capacity rarely settle. */
export const LOADS = [0.01, 0.95] as const;
/** Ratio of a range's ends from which it is searched on a log scale. */
const WIDE = 100;
/** Integer ranges up to this length are resolved to neighboring integers. */
const MAX_EXACT_INTEGERS = 1000;

/** Validates `over`. The rate comes first, because results are stated along the first parameter. */
export function readSpans(where: string, over: SearchRanges, most: 1 | 2): Span[] {
  const given: unknown = typeof over === "string" ? { [over]: AUTO } : over;
  const isObject = typeof given === "object" && given !== null && !Array.isArray(given);
  const entries = Object.entries(isObject ? given : {}) as [string, SearchRange][];
  if (entries.length === 0 || entries.length > most)
    throw new UsageError(
      `${where}: over must name ${most === 1 ? "one parameter" : "one or two parameters"}, such as { rate: [100, 900] }, got ${show(over)}`,
    );
  return entries
    .map(([name, range]) => readSpan(where, name, range))
    .sort((a, b) => Number(b.name === "rate") - Number(a.name === "rate"));
}

function readSpan(where: string, name: string, given: SearchRange): Span {
  if (given === AUTO) {
    if (name === "rate") return { name, unit: undefined, values: [], isList: false };
    throw new UsageError(`${where}: ${name} needs a range; only rate is searched up to capacity without one`);
  }
  const [range, stated] = typeof given === "string" ? parseRange(where, name, given) : [given];
  const list: unknown = Array.isArray(range) ? range : (range as { values?: unknown } | null)?.values;
  if (!Array.isArray(list) || list.length < 2)
    throw new UsageError(
      `${where}: ${name} must be a range such as [1, 200] or { values: [3, 5, 7] }, got ${show(given)}`,
    );
  const unit = list.map(dimensionOf).find((one) => one !== undefined) ?? stated;
  const values: number[] = list.map((value) =>
    typeof value === "string" ? parseQuantity(`${where}: ${name}`, value, unit ?? "one") : value,
  );
  if (!values.every(Number.isFinite))
    throw new DomainError(`${where}: ${name} must contain only finite numbers, got ${show(given)}`);
  const isList = list !== range || list.length > 2;
  const sorted = isList ? [...new Set(values)].sort((a, b) => a - b) : values;
  if (!(sorted[0] < sorted[1]))
    throw new DomainError(`${where}: ${name} must go from low to high, got ${show(given)}`);
  return { name, unit: unit === "one" ? undefined : unit, values: sorted, isList };
}

/**
 * Builds the axis of a range.
 * @param accepts whether the system can be built at a value. A parameter that rejects a fraction is an integer.
 */
export function axisOf(
  { name, values, isList }: Span,
  dimension: Dimension,
  fineness: Fineness,
  accepts: (value: number) => boolean,
): Axis {
  const from = values[0];
  const to = values[values.length - 1];
  const scale = from > 0 && to / from >= WIDE ? "log" : "linear";
  if (isList) return listAxis({ name, dimension, scale }, values, fineness.grid);
  const isInteger = values.every(Number.isInteger) && (dimension === "size" || !accepts(from + 0.5));
  return rangeAxis({ name, dimension, scale }, [from, to], fineness, isInteger);
}

type Named = Pick<Axis, "name" | "dimension" | "scale">;

const fractions = (count: number): number[] => Array.from({ length: count }, (_, i) => i / (count - 1));

function listAxis(named: Named, values: readonly number[], count: number): Axis {
  return {
    ...named,
    grid: [...new Set(fractions(count).map((at) => values[Math.round(at * (values.length - 1))]))],
    between(low, high) {
      const i = values.indexOf(low);
      const j = values.indexOf(high);
      return j - i > 1 ? values[Math.floor((i + j) / 2)] : null;
    },
    nearest: (value) => values.reduce((a, b) => (Math.abs(b - value) < Math.abs(a - value) ? b : a)),
  };
}

export function rangeAxis(
  named: Named,
  [from, to]: readonly [number, number],
  { grid, refine }: Fineness,
  isInteger = false,
): Axis {
  const isLog = named.scale === "log";
  const positionOf = (value: number): number =>
    isLog ? Math.log(value / from) / Math.log(to / from) : (value - from) / (to - from);
  const exactAt = (at: number): number => (isLog ? from * (to / from) ** at : from + at * (to - from));
  const step = 1 / ((grid - 1) * refine);
  const nearest = (value: number): number => {
    if (value <= from || value >= to) return value <= from ? from : to;
    if (isInteger) return Math.round(value);
    // Keep only as many digits as the resolution needs, so that the values are easy to read.
    const unit = 10 ** Math.floor(Math.log10((exactAt(positionOf(value) + step) - value) / 4));
    return Math.min(to, Math.max(from, Number((Math.round(value / unit) * unit).toPrecision(14))));
  };
  const inner = fractions(grid).slice(1, -1);
  const isExact = isInteger && to - from <= MAX_EXACT_INTEGERS;
  return {
    ...named,
    grid: [...new Set([from, ...inner.map((at) => nearest(exactAt(at))), to])],
    between(low, high) {
      if (!isExact && positionOf(high) - positionOf(low) < 1.5 * step) return null;
      const middle = nearest(exactAt((positionOf(low) + positionOf(high)) / 2));
      return middle > low && middle < high ? middle : null;
    },
    nearest,
  };
}

/** Formats a value with its unit, such as `38 KiB` or `7200/s`. */
export const quantityText = (value: number, dimension: Dimension, significant = 3): string =>
  formatStated(value, dimension, Number.isInteger(value) && dimension === "one" ? 15 : significant);

/** Formats two values with enough digits to tell them apart, such as `between 72 ms and 73 ms`. */
export function bracketText(a: number, b: number, dimension: Dimension): string {
  const texts = (significant: number): string[] =>
    [Math.min(a, b), Math.max(a, b)].map((value) => quantityText(value, dimension, significant));
  const [low, high] = [3, 4, 5, 6].map(texts).find(([one, other]) => one !== other) ?? texts(9);
  return `between ${low} and ${high}`;
}

/** Returns the part of an axis that a chart needs. Sizes use binary units, as the sentences do. */
export function chartAxis({ name, dimension, scale, grid }: Axis): AxisInput {
  const unit = dimension === "size" ? { unit: columnUnit(dimension, grid).unit } : {};
  return { name, dimension, scale, ...unit };
}
