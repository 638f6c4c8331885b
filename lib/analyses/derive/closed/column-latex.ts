/** Typesets equations so that they fit one column of a paper. */

import type { System } from "../../../derive/algebra/shorten.ts";
import {
  isMarked,
  partsOf,
  sum,
  type Term,
  termsIn,
  textOf,
  unmarked,
} from "../../../derive/algebra/terms.ts";
import { paperLatex } from "../../../formula/equation.ts";
import { BUILT_IN } from "../../../formula/expression.ts";

/** The LaTeX of each name. */
type Notation = Readonly<Record<string, string>>;

/** The width that a column of 240 pt leaves for a right-hand side at 10 pt, in ems. */
const COLUMN = 19.5;
/** Typical widths in ems. */
const EMS = { letter: 0.62, index: 0.38, operator: 1.25, brackets: 1.1, gap: 0.2 };

/** Returns the name under which a function is typeset. */
const printedName = (name: string): string => (name === "waitInServices" ? "wait" : name);

const total = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);

/** Estimates the printed width of a term, in ems. */
export function widthOf(term: Term, notation: Notation): number {
  const of = (part: Term): number => widthOf(part, notation);
  const factors = (parts: readonly Term[]): number =>
    total(parts.map((part) => of(part) + EMS.gap + (part.kind === "sum" ? EMS.brackets : 0)));
  switch (term.kind) {
    case "symbol": {
      const [stem, index = ""] = notation[term.name]
        .replace(/\\math\w\w|[{}]/g, "")
        .replace(/\\[a-z]+/g, "x")
        .split("_");
      return EMS.letter * stem.length + EMS.index * index.length;
    }
    case "sum":
      return total(term.terms.map(of)) + EMS.operator * (term.terms.length - 1);
    case "product": {
      const size = Math.abs(term.factor);
      const digitsOf = (value: number): number =>
        value === 1 ? 0 : 0.5 * String(Number(value.toPrecision(4))).length;
      const [above, below] = Number.isInteger(1 / size) ? [1, 1 / size] : [size, 1];
      const isFraction = term.under.length > 0 || below > 1;
      // A sum that is alone above or below a fraction's bar needs no brackets.
      const side = (parts: readonly Term[], factor: number): number =>
        isFraction && parts.length === 1 && factor === 1 ? of(parts[0]) : factors(parts) + digitsOf(factor);
      return (
        Math.max(side(term.over, above), side(term.under, below), EMS.letter) + (isFraction ? EMS.gap : 0)
      );
    }
    case "power":
      return (
        factors([term.base]) + (term.base.kind === "symbol" ? 0 : EMS.brackets) + 0.7 * of(term.exponent)
      );
    case "approximate":
      return of(term.of);
    case "call":
      // No part of a list is worth a name.
      if (term.name === "listed") return EMS.letter;
      return (
        total(term.args.map((arg) => of(arg) + 0.5)) +
        EMS.brackets +
        (["floor", "ceil"].includes(term.name) ? 0 : Math.max(2, 0.5 * printedName(term.name).length))
      );
  }
}

/** Whether every summand fits a line, so that the equation can be broken between them. */
export const fitsColumn = (term: Term, notation: Notation): boolean =>
  termsIn(term).every((one) => widthOf(one, notation) <= COLUMN - EMS.operator);

/** Returns the widest part of a term that fits a column and is worth a name of its own. */
export function partToName(term: Term, notation: Notation): Term | undefined {
  const [widest] = [...partsOf(term)].sort((a, b) => widthOf(b, notation) - widthOf(a, notation));
  if (widest === undefined || widest.kind === "symbol") return undefined;
  // The name of a fitted count keeps its mark.
  const whole = widest.kind === "approximate" ? widest.of : widest;
  return fitsColumn(whole, notation) ? widest : partToName(widest, notation);
}

/** Returns the lines of an `aligned` environment for each equation. A long sum continues on further lines. */
export function linesOf(system: System, notation: Notation): Record<string, string> {
  const latex = (terms: readonly Term[]): string =>
    paperLatex(textOf(sum(terms)), {
      symbol: (name) => notation[name],
      call: (name) => (Object.hasOwn(BUILT_IN, name) ? "" : `\\operatorname{${printedName(name)}}`),
    });
  const entries = Object.entries(system).map(([name, term]) => {
    const lines: Term[][] = [[]];
    for (const one of termsIn(unmarked(term))) {
      const last = lines[lines.length - 1];
      const indent = lines.length > 1 ? EMS.operator : 0;
      if (last.length > 0 && indent + widthOf(sum([...last, one]), notation) > COLUMN) lines.push([one]);
      else last.push(one);
    }
    const rest = lines.slice(1).map((terms) => {
      const isNegative = terms[0].kind === "product" && terms[0].factor < 0;
      return `&\\quad {} ${isNegative ? "" : "+ "}${latex(terms)}`;
    });
    return [
      name,
      [`${notation[name]} &${isMarked(term) ? "\\approx" : "="} ${latex(lines[0])}`, ...rest].join(" \\\\\n"),
    ];
  });
  return Object.fromEntries(entries);
}
