/** Formats numbers for sentences, such as the findings of a notebook. */
import { type Dimension, formatInline, formatQuantity } from "../../core/units.ts";

/** Formats a value in SI units with a readable unit. */
export function quantityText(value: number, dimension: Dimension, digits = 3): string {
  if (Number.isNaN(value)) return "unknown";
  const text = formatInline(value, dimension, digits);
  // A time that rounds up to 1000 belongs to the next unit.
  const rounded = /^1000 [num]s$/.test(text) ? formatQuantity(Number(value.toPrecision(1)), dimension) : text;
  return rounded.replace(" us", " µs");
}

/** Formats an estimate. It has two digits if its confidence interval exceeds ±2%. */
export const estimateText = (
  { estimate, low, high }: Readonly<Record<"estimate" | "low" | "high", number>>,
  dimension: Dimension,
  isFraction: boolean,
): string =>
  isFraction
    ? format.percent(estimate)
    : quantityText(estimate, dimension, high - low > 0.04 * Math.abs(estimate) ? 2 : 3);

type Value = number | { readonly estimate: number } | { readonly mean: number } | null | undefined;
type Formatter = (value: Value, digits?: number) => string;

function numberOf(value: Value): number {
  if (typeof value !== "object" || value === null) return value ?? Number.NaN;
  return "estimate" in value ? value.estimate : value.mean;
}

const formatter =
  (dimension: Dimension): Formatter =>
  (value, digits) =>
    quantityText(numberOf(value), dimension, digits);

/** Returns enough digits to keep an availability of 99.96%, or a load of 104%, from rounding to 100%. */
function percentDigits(fraction: number): number {
  if (fraction > 0.99 && fraction < 1 - 1e-9) return Math.ceil(-Math.log10(1 - fraction) - 1e-6);
  return Math.abs(fraction) >= 1 ? 3 : 2;
}

/**
 * Formats a number in SI units, a record, or an estimate. `digits` counts significant digits. It defaults to 2 for
 * a percentage below 100%, and to 3 otherwise. A missing value becomes `unknown`. `list` joins items as in a sentence.
 *
 * @example [format.time(0.01234), format.rate(2000), format.percent(0.0234)]; // => ["12.3 ms", "2000/s", "2.3%"]
 * format.percent(1.04); // => "104%"
 * format.time(0.00099999); // => "1 ms"
 */
export const format: Readonly<
  Record<"time" | "rate" | "size" | "bandwidth" | "number" | "percent", Formatter> & {
    list: (items: readonly unknown[]) => string;
  }
> = {
  time: formatter("time"),
  rate: formatter("rate"),
  size: formatter("size"),
  bandwidth: formatter("bandwidth"),
  number: formatter("one"),
  percent: (value, digits = percentDigits(numberOf(value))) =>
    quantityText(100 * numberOf(value), "one", digits).replace(/\d$/, "$&%"),
  list: (items) => new Intl.ListFormat("en-US").format(items.map(String)) || "none",
};
