/** Reads the numbers with units in a user's formula, such as `2 ms`, `1Gbit/s`, `500/s`, or `4 ms^2`. */
import { type Dimension, parseQuantity, SI_UNIT } from "../core/units.ts";

export interface Amount {
  readonly dimension: Dimension;
  /** The value in SI units. */
  readonly default: number;
}

export interface Literal extends Amount {
  readonly text: string;
  readonly tex: string;
  /** The extra factor that an exponent of the unit stands for: `4 ms^2` is `4 ms` times `1 ms` to the power of 1. */
  readonly times?: { readonly unit: Amount; readonly power: number };
}

const NUMBER = String.raw`(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?`;
const UNIT = String.raw`[a-zµμ]+(?:\/(?:s|B|KiB|MiB)\b)?|\/s\b`;
const EXPONENT = String.raw`\s*\^\s*(?:(-?${NUMBER})|\(\s*(-?${NUMBER})\s*\))`;
const LITERAL = new RegExp(
  String.raw`(?<![\w.])(${NUMBER})\s*(?:(${UNIT})(?![\w(])(?:${EXPONENT})?|%(?![\w(]))`,
  "gi",
);
const DIMENSIONS = Object.keys(SI_UNIT) as Dimension[];

/** Returns the dimension and the value of a quantity, or undefined if its unit is unknown. */
export function amountIn(text: string): Amount | undefined {
  for (const dimension of Number.isNaN(Number(text)) ? DIMENSIONS : (["one"] as const)) {
    try {
      return { dimension, default: parseQuantity("", text, dimension) };
    } catch {
      // The unit belongs to another dimension.
    }
  }
  return undefined;
}

function texOf(number: string, unit: string, exponent: string | undefined): string {
  const digits = number.replace(/e\+?(.+)/i, "\\times 10^{$1}");
  if (unit === "%") return `${digits}\\%`;
  const letters = unit.replace(/^[uµμ](?=s\b)/, "");
  const prefix = `${unit.startsWith("/") ? "" : "\\,"}${letters === unit ? "" : "\\mu"}`;
  return `${digits}${prefix}\\mathrm{${letters}}${exponent === undefined ? "" : `^{${exponent}}`}`;
}

/**
 * Replaces each number that has a unit. An exponent belongs to the last unit before it, so `4 ms^2` is 4 ms², and
 * `4/s^2` is 4 s⁻².
 */
export function replaceLiterals(text: string, replacement: (literal: Literal) => string): string {
  return text.replace(LITERAL, (whole, number: string, unit = "%", plain?: string, enclosed?: string) => {
    const amount = amountIn(`${number} ${unit}`);
    if (amount === undefined) return whole;
    const exponent = plain ?? enclosed;
    const literal = { ...amount, text: whole, tex: texOf(number, unit, exponent) };
    if (exponent === undefined) return replacement(literal);
    const [over, under] = (unit as string).split("/");
    const base = amountIn(`1 ${under ?? over}`) as Amount;
    const power = (Number(exponent) - 1) * (under === undefined ? 1 : -1);
    return replacement({ ...literal, times: { unit: base, power } });
  });
}
