/** An interval as people say it: `12 to 15 ms`. */
import { type Dimension, formatQuantity } from "../core/units.ts";

/** Relative width below which an interval shows only rounding errors. */
const ROUNDING = 1e-7;

/**
 * Both ends of an interval, rounded outwards to the digits that its width carries, so that it still covers:
 * 0.01234 to 0.01482 s becomes `12 to 15 ms`.
 *
 * @param low in SI units, as `high`
 */
export function spanText(low: number, high: number, dimension: Dimension): string {
  const step = 10 ** Math.floor(Math.log10((high - low) / 2));
  if (!(step > ROUNDING * Math.abs(low))) return formatQuantity(low, dimension);
  const rounded = (value: number, round: (x: number) => number): string => {
    // A value that is a whole number of steps stays as it is, whatever its last binary digit.
    const steps = round(Number((value / step).toPrecision(12)));
    return formatQuantity(steps * step, dimension, Math.max(3, String(Math.abs(steps)).length));
  };
  const [from, to] = [rounded(low, Math.floor), rounded(high, Math.ceil)];
  if (from === to) return from;
  const [number, unit] = from.split(" ");
  return unit !== undefined && to.endsWith(` ${unit}`) ? `${number} to ${to}` : `${from} to ${to}`;
}

/** Formats an interval of a fraction: "12% to 15%". */
export const percentSpan = (low: number, high: number): string =>
  `${spanText(100 * low, 100 * high, "one").replace(" to ", "% to ")}%`;
