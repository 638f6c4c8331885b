/** Writes terms as text. A style chooses the symbols and the signs, and the equations are the same in each. */
import type { Product, Term } from "./terms.ts";

export interface Style {
  symbol(name: string): string;
  readonly minus: string;
  /** The sign of a division, with its spaces. */
  readonly over: string;
  times(left: string, right: string): string;
  power(base: string, exponent: string): string;
  call(name: string, args: readonly string[]): string;
}

/** The syntax of `formula`, in which symbols have their names. */
export const FORMULA_STYLE: Style = {
  symbol: (name) => name,
  minus: "-",
  over: " / ",
  times: (left, right) => `${left} * ${right}`,
  power: (base, exponent) => `${base}^${exponent}`,
  call: (name, args) => `${name}(${args.join(", ")})`,
};

/** The divisors that a factor shows as a fraction, as in `rtt / 2`. */
const DIVISORS = [1, 2, 3, 4];
/** It shows these only in place of more than two digits, as for 3/16. */
const RARE_DIVISORS = [6, 7, 8, 9, 11, 12, 16, 32, 64];
const PERCENT = 0.01;

const isWhole = (value: number): boolean => Math.abs(value - Math.round(value)) < 1e-9;

/** Returns the denominator with which a factor is written. */
function divisorOf(factor: number): number {
  if (Number.isInteger(factor)) return 1;
  const hasFewDigits = (value: number, digits: number): boolean =>
    Math.abs(Number(value.toPrecision(digits)) / value - 1) < 1e-9;
  const small = DIVISORS.find((one) => isWhole(factor * one));
  if (small !== undefined || (hasFewDigits(factor, 2) && factor !== PERCENT)) return small ?? 1;
  // A factor with many digits is a fraction, or the inverse of a fitted count.
  const inverse = Math.abs(1 / factor);
  return (
    RARE_DIVISORS.find((one) => isWhole(factor * one)) ??
    (hasFewDigits(inverse, 3) ? Number(inverse.toPrecision(3)) : 1)
  );
}

function productText({ factor, over, under }: Product, style: Style): string {
  const factorsOf = (size: number, parts: readonly Term[]): string[] => {
    const texts = parts.map((part) =>
      part.kind === "sum" ? `(${printed(part, style)})` : printed(part, style),
    );
    return size === 1 ? texts : [String(size), ...texts];
  };
  const divisor = divisorOf(factor);
  const top = factorsOf(Number(Math.abs(factor * divisor).toPrecision(6)), over);
  const bottom = factorsOf(divisor, under);
  const above = (factor < 0 ? style.minus : "") + (top.length === 0 ? "1" : top.reduce(style.times));
  if (bottom.length === 0) return above;
  return above + style.over + (bottom.length > 1 ? `(${bottom.reduce(style.times)})` : bottom[0]);
}

/** Writes the base or the exponent of a power. */
function operandText(term: Term, style: Style): string {
  const text = printed(term, style);
  return term.kind === "symbol" || term.kind === "call" || /^[\d.]+$/.test(text) ? text : `(${text})`;
}

export function printed(term: Term, style: Style): string {
  switch (term.kind) {
    case "symbol":
      return style.symbol(term.name);
    case "sum": {
      const summands = term.terms.map((one) => printed(one, style));
      return summands.join(" + ").replaceAll(`+ ${style.minus}`, `${style.minus} `);
    }
    case "product":
      return productText(term, style);
    case "power":
      return style.power(operandText(term.base, style), operandText(term.exponent, style));
    case "call":
      return style.call(
        term.name,
        term.args.map((one) => printed(one, style)),
      );
    case "approximate":
      return `≈(${printed(term.of, style)})`;
  }
}
