/** Formats intervals as ranges, such as `12 to 15 ms`. */
import { type Dimension, formatQuantity } from "../../core/units.ts";

/** Relative width below which an interval is treated as floating-point noise. */
const ROUNDING = 1e-7;

/**
 * Formats an interval in SI units as a range. The ends are rounded outward to as many digits as the width
 * justifies, so the range still contains the interval. For example, 0.01234 s to 0.01482 s becomes `12 to 15
 * ms`.
 */
export function spanText(low: number, high: number, dimension: Dimension): string {
  const step = 10 ** Math.floor(Math.log10((high - low) / 2));
  if (!(step > ROUNDING * Math.abs(low))) return formatQuantity(low, dimension);
  const rounded = (value: number, round: (x: number) => number): string => {
    // Remove floating-point noise first, so that an exact multiple of the step is not rounded outward.
    const steps = round(Number((value / step).toPrecision(12)));
    return formatQuantity(steps * step, dimension, Math.max(3, String(Math.abs(steps)).length));
  };
  const from = rounded(low, Math.floor);
  const to = rounded(high, Math.ceil);
  if (from === to) return from;
  const [number, unit] = from.split(" ");
  return unit !== undefined && to.endsWith(` ${unit}`) ? `${number} to ${to}` : `${from} to ${to}`;
}

/** Formats an interval of fractions as percentages, such as "12% to 15%". */
export const percentSpan = (low: number, high: number): string =>
  `${spanText(100 * low, 100 * high, "one").replace(" to ", "% to ")}%`;
