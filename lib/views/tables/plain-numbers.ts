/** Formats a column of numbers that have no confidence intervals. */
import { digits } from "./text-table.ts";

/** Numbers that agree in this many digits differ only by floating-point noise. */
const MAX_DIGITS = 12;

function rounded(value: number, significant: number): string {
  const size = Math.abs(value);
  return size >= 1000 && size >= 10 ** (significant - 1) ? value.toFixed(0) : digits(value, significant);
}

/** Rounds a number, with more digits if it would otherwise be rounded up to 1, or to 100%. */
function withNines(value: number, significant: number): string {
  const text = rounded(value, significant);
  const hidesNines = ["1", "100"].includes(text) && value < Number(text);
  return hidesNines && significant < MAX_DIGITS ? withNines(value, significant + 1) : text;
}

/** Returns a column's format. It has `least` significant digits, or as many as tell the column's values apart. */
export function columnFormat(values: readonly number[], least: number): (value: number) => string {
  const distinct = new Set(
    values.filter(Number.isFinite).map((value) => Number(value.toPrecision(MAX_DIGITS))),
  );
  const collide = (significant: number): boolean =>
    new Set([...distinct].map((value) => Number(rounded(value, significant)))).size < distinct.size;
  let needed = least;
  while (needed < MAX_DIGITS && collide(needed)) needed++;
  return (value) => withNines(value, needed);
}

/** Returns a value in a unit with all its digits, except for the noise of the conversion. */
export const exactText = (value: number, factor: number): string =>
  String(factor === 1 ? value : Number((value / factor).toPrecision(15)));
