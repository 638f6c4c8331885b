/** Solves an equation that is linear or quadratic in one symbol, once its denominators are cleared. */

import { factorOf, negated, sumOfCounts } from "../../derive/algebra/count-sums.ts";
import { collected } from "../../derive/algebra/shorten.ts";
import {
  call,
  isNumber,
  namesIn,
  number,
  partsOf,
  product,
  replaced,
  sum,
  type Term,
  termsIn,
  textOf,
  type Values,
  valueAt,
} from "../../derive/algebra/terms.ts";

/** Coefficients, with the constant first. */
type Polynomial = readonly Term[];
type Ratio = readonly [top: Polynomial, bottom: Polynomial];

const ONE: Polynomial = [number(1)];
/** A higher power could not cancel down to a square in any short formula. */
const MAX_EXPONENT = 4;

const plus = (a: Polynomial, b: Polynomial): Polynomial =>
  Array.from({ length: Math.max(a.length, b.length) }, (_, i) => sum([a[i] ?? number(0), b[i] ?? number(0)]));

const times = (a: Polynomial, b: Polynomial): Polynomial =>
  a
    .map(
      (one, i): Polynomial => [
        ...a.slice(0, i).map(() => number(0)),
        ...b.map((other) => product([one, other])),
      ],
    )
    .reduce(plus);

const added = ([a, b]: Ratio, [c, d]: Ratio): Ratio =>
  String(b.map(textOf)) === String(d.map(textOf))
    ? [plus(a, c), b]
    : [plus(times(a, d), times(c, b)), times(b, d)];

const multiplied = ([a, b]: Ratio, [c, d]: Ratio): Ratio => [times(a, c), times(b, d)];

const inverse = ([top, bottom]: Ratio): Ratio => [bottom, top];

/** Writes a term as a ratio of polynomials in a symbol. Returns nothing if a function or an exponent has the symbol. */
function ratioOf(term: Term, name: string): Ratio | undefined {
  if (!namesIn(term).includes(name)) return [[term], ONE];
  if (term.kind === "symbol") return [[number(0), number(1)], ONE];
  const parts = partsOf(term).flatMap((part) => [ratioOf(part, name)].filter((one) => one !== undefined));
  if (term.kind === "call" || term.kind === "approximate" || parts.length < partsOf(term).length)
    return undefined;
  if (term.kind === "sum") return parts.reduce(added);
  if (term.kind === "product") {
    // A divisor without the symbol stays in its coefficient.
    const divided = (part: Ratio, i: number): Ratio =>
      namesIn(term.under[i]).includes(name) ? inverse(part) : [[product([], [term.under[i]])], ONE];
    const factors = [...parts.slice(0, term.over.length), ...parts.slice(term.over.length).map(divided)];
    return factors.reduce(multiplied, [[number(term.factor)], ONE]);
  }
  const exponent = isNumber(term.exponent) ? valueAt(term.exponent, {}) : Number.NaN;
  if (!Number.isInteger(exponent) || Math.abs(exponent) > MAX_EXPONENT) return undefined;
  const base = exponent < 0 ? inverse(parts[0]) : parts[0];
  return Array.from({ length: Math.abs(exponent) }, () => base).reduce(multiplied, [ONE, ONE]);
}

/** Drops each rounding of a value that depends on a symbol. */
export const unrounded = (term: Term, name: string): Term =>
  replaced(term, (part) =>
    part.kind === "call" && ["ceil", "floor"].includes(part.name) && namesIn(part).includes(name)
      ? unrounded(part.args[0], name)
      : undefined,
  );

const squared = (base: Term): Term =>
  isNumber(base) ? product([base, base]) : { kind: "power", base, exponent: number(2) };

/** Takes a common fraction out of a sum, as in (n - 1) / 3. */
function withWholeFactors(term: Term): Term {
  const unit = Math.min(1, ...termsIn(term).map((one) => Math.abs(factorOf(one))));
  const scaled = termsIn(term).map((one) => product([one], [number(unit)]));
  const whole = scaled.map((one) =>
    one.kind === "product" ? { ...one, factor: Math.round(one.factor) } : one,
  );
  const isWhole = scaled.every((one, i) => Math.abs(factorOf(one) - factorOf(whole[i])) < 1e-9);
  return term.kind === "sum" && isWhole ? product([number(unit), sumOfCounts(whole)]) : term;
}

/** Moves a product's minus sign into one of its sums, and fractions out of them. */
function withPlainSums(term: Term): Term {
  if (term.kind !== "product") return term;
  const at = term.factor < 0 ? term.over.findIndex(({ kind }) => kind === "sum") : -1;
  const over = term.over.map((part, i) => withWholeFactors(i === at ? sum([negated(part)]) : part));
  return product([number(at < 0 ? term.factor : -term.factor), ...over], term.under.map(withWholeFactors));
}

function withoutCommonFactors(left: Term, right: Term): Term[] {
  if (textOf(right) === "0") return [left, right];
  const ratio = product([left], [right]);
  return ratio.kind === "product"
    ? [product([{ ...ratio, under: [] }]), product(ratio.under)]
    : [ratio, number(1)];
}

/**
 * Lists the solutions of `left = right` for a symbol. It is empty unless the equation is linear or quadratic.
 *
 * @param values those of all symbols near the solution. They decide the signs, and which terms cancel.
 * @param isCount whether a symbol has no unit
 * @param named may replace a coefficient of a full quadratic with a symbol
 */
export function solutionsOf(
  [left, right]: readonly [Term, Term],
  name: string,
  values: Values,
  isCount: (name: string) => boolean,
  named = (coefficient: Term): Term => coefficient,
): Term[] {
  const [first, second] = withoutCommonFactors(left, right).map((side) => ratioOf(side, name));
  if (first === undefined || second === undefined) return [];
  const tidy = (term: Term): Term => collected(sumOfCounts([term]), isCount);
  const [top, bottom] = multiplied(first, inverse(second));
  const all = plus(top, bottom.map(negated));
  const size = (term: Term = number(0)): number => Math.abs(valueAt(term, values));
  const powers = [...all.keys()].filter((i) => size(all[i]) > 1e-9 * (size(top[i]) + size(bottom[i])));
  const kept = all.slice(powers[0], powers[powers.length - 1] + 1);
  if (kept.length < 2 || kept.length > 3) return [];
  const sign = number(Math.sign(valueAt(kept[kept.length - 1], values)));
  const [c, b, a] = kept.map((term) => tidy(product([sign, term])));
  const minusC = tidy(negated(c));
  if (a === undefined) return [withPlainSums(product([minusC], [b]))];
  if (powers.length === 2)
    return [1, -1].map((one) => product([number(one), call("sqrt", [product([minusC], [a])])]));
  // A paper writes b - sqrt(…), and not -sqrt(…) - b with a negative b.
  const isFalling = valueAt(b, values) < 0;
  const [square, linear, constant] = [a, isFalling ? tidy(negated(b)) : b, minusC].map(named);
  const root = call("sqrt", [tidy(sum([squared(linear), product([number(4), square, constant])]))]);
  const topWith = (one: Term): Term => sum(isFalling ? [linear, one] : [one, negated(linear)]);
  return [root, negated(root)].map((one) => product([topWith(one)], [number(2), square]));
}
