/** Converts print widths, such as columns, inches, and millimeters, to CSS pixels (96 per inch). */
import { DomainError, show, UsageError } from "../core/errors.ts";

/**
 * A figure's width: a number of pixels, `column` (3.5 in), `two columns` (7 in), or a length such as `89 mm`,
 * `3.5 in`, or `336 px`.
 */
export type FigureWidth = number | string;

/** Width of a figure that has none of its own, in pixels. */
export const DEFAULT_WIDTH = 860;

/** The width between the margins of a report on A4 paper, less some slack for rounding, in pixels. Letter is wider. */
export const PAPER_WIDTH = 660;

const INCH = 96;
const UNITS: Readonly<Record<string, number>> = {
  px: 1,
  in: INCH,
  inch: INCH,
  inches: INCH,
  cm: INCH / 2.54,
  mm: INCH / 25.4,
  pt: INCH / 72,
};
/** Widths of one and two columns on an IEEE or ACM page. */
const NAMED: Readonly<Record<string, number>> = { column: 3.5 * INCH, "two columns": 7 * INCH };

/**
 * Converts a width to pixels. Strings are rounded to whole pixels, so `"column"` is 336.
 *
 * @throws UsageError if a string cannot be parsed
 * @throws DomainError if the width is not positive
 */
export function pixelsOf(where: string, width: FigureWidth): number {
  const pixels = typeof width === "number" ? width : typeof width === "string" ? readWidth(where, width) : 0;
  if (Number.isFinite(pixels) && pixels > 0) return typeof width === "number" ? pixels : Math.round(pixels);
  throw new DomainError(`${where}: width must be a positive length, got ${show(width)}`);
}

function readWidth(where: string, text: string): number {
  const name = text
    .trim()
    .toLowerCase()
    .replace(/^(?:1|one) column$/, "column")
    .replace(/^2 /, "two ");
  if (Object.hasOwn(NAMED, name)) return NAMED[name];
  const [, number, unit] = /^([\d.]+)\s*([a-z]+)$/.exec(name) ?? [];
  if (unit !== undefined && Object.hasOwn(UNITS, unit)) return Number(number) * UNITS[unit];
  throw new UsageError(
    `${where}: width must be a number of pixels, "column", "two columns", or a length such as "89 mm" or "3.5 in", got ${show(text)}`,
  );
}
