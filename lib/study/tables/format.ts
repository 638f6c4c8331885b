/** Formats numbers for sentences, such as the findings of a notebook. */
import { type Dimension, formatQuantity } from "../../core/units.ts";

/** Formats a value in SI units with a readable unit. */
export const quantityText = (value: number, dimension: Dimension, digits = 3): string =>
  Number.isNaN(value)
    ? "unknown"
    : formatQuantity(value, dimension, digits).replace(" 1/s", "/s").replace(" us", " µs");

type Formatter = (value: number, digits?: number) => string;

/**
 * Formats values in SI units. `digits` counts significant digits. It defaults to 2 for a percentage, and to 3
 * otherwise. A missing value (NaN) becomes `unknown`.
 *
 * @example [format.time(0.01234), format.rate(2000), format.percent(0.0234)]; // => ["12.3 ms", "2000/s", "2.3%"]
 */
export const format: Readonly<
  Record<"time" | "rate" | "size" | "bandwidth" | "number" | "percent", Formatter>
> = {
  time: (value, digits) => quantityText(value, "time", digits),
  rate: (value, digits) => quantityText(value, "rate", digits),
  size: (value, digits) => quantityText(value, "size", digits),
  bandwidth: (value, digits) => quantityText(value, "bandwidth", digits),
  number: (value, digits) => quantityText(value, "one", digits),
  percent: (value, digits = 2) => quantityText(100 * value, "one", digits).replace(/\d$/, "$&%"),
};
