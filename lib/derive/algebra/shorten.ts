/** Shortens a system of equations by dropping whatever does not matter at some points. */

import { mapValues } from "../../core/collections/records.ts";
import { sumOfCounts } from "./count-sums.ts";
import {
  approximate,
  call,
  isNumber,
  namesIn,
  number,
  partsOf,
  product,
  substituted,
  sum,
  type Term,
  termsIn,
  textOf,
  type Values,
  valueAt,
  withParts,
} from "./terms.ts";

/** Right-hand sides by symbol, in the order of evaluation. */
export type System = Readonly<Record<string, Term>>;

/** All dropped terms together change no result by more than this fraction. */
export const NEGLIGIBLE = 0.01;

/** Returns the equations of some results and of the symbols that they need. */
export function neededFor(system: System, results: readonly string[]): System {
  const needed = new Set(results);
  for (const name of needed)
    for (const other of name in system ? namesIn(system[name]) : []) needed.add(other);
  return Object.fromEntries(Object.entries(system).filter(([name]) => needed.has(name)));
}

/** Returns the inputs and the value of every equation. */
export function solved(system: System, inputs: Values): Values {
  const values = { ...inputs };
  for (const [name, term] of Object.entries(system)) values[name] = valueAt(term, values);
  return values;
}

/**
 * Lists the terms that lack one summand, one argument of a maximum or minimum, the digits of one fitted factor, or
 * the growth of one approximate count.
 *
 * @param isWhole whether a sum, a minimum, or a maximum must keep its terms
 * @param typical the inputs at which a count that no longer grows takes its value
 * @param isFitted whether the term is a part of an approximate count. Any other factor is exact.
 */
function shorter(term: Term, isWhole: (sum: Term) => boolean, typical: Values, isFitted = false): Term[] {
  const parts = partsOf(term);
  const others = parts.map((_, i) => parts.filter((__, j) => j !== i));
  const own =
    term.kind === "sum" && !isWhole(term)
      ? others.map(sum)
      : term.kind === "call" && ["min", "max"].includes(term.name) && parts.length > 1 && !isWhole(term)
        ? others.map((args) => call(term.name, args))
        : term.kind === "product" && isFitted
          ? [Math.round(2 * term.factor) / 2, Number(term.factor.toPrecision(2))].flatMap((factor) =>
              factor === term.factor || factor === 0 ? [] : product([{ ...term, factor }]),
            )
          : [];
  const inner = parts.flatMap((part, i) =>
    shorter(part, isWhole, typical, term.kind === "approximate" || (isFitted && term.kind === "sum")).map(
      (one) =>
        withParts(
          term,
          parts.map((other, j) => (j === i ? one : other)),
        ),
    ),
  );
  const grows = term.kind === "approximate" && !isNumber(term.of);
  const constant = grows ? [approximate(number(Math.round(valueAt(term, typical))))] : [];
  return [...own, ...constant, ...inner];
}

/** The values of the results at one point. */
export interface Target {
  readonly inputs: Values;
  readonly results: Values;
  /** The fraction by which dropped terms may change them. */
  readonly tolerance: number;
}

/**
 * Drops terms, the least important first, while every result stays within the tolerance of its target.
 *
 * @param isCount whether a symbol has no unit. Expressions in such symbols, as min(k, n − 1) is, stay whole.
 *   So do sums with a number, such as 1 − ρ.
 * @param kept the equations that stay as they are
 */
export function pruned(
  given: System,
  results: readonly string[],
  targets: readonly Target[],
  isCount: (name: string) => boolean,
  kept: readonly string[] = [],
): System {
  const isWhole = (term: Term): boolean =>
    (term.kind === "sum" && term.terms.some(isNumber)) || namesIn(term).every(isCount);
  const errorOf = (system: System, limit: number): number => {
    let worst = 0;
    for (const { inputs, results: wanted, tolerance } of targets) {
      const values = solved(system, inputs);
      for (const [name, value] of Object.entries(wanted))
        if (name in system && values[name] !== value)
          worst = Math.max(worst, Math.abs(values[name] / value - 1) / tolerance);
      if (!(worst <= limit)) return Number.POSITIVE_INFINITY;
    }
    return worst;
  };
  for (let system = neededFor(given, results); ;) {
    let best = system;
    let least = 1;
    for (const [name, term] of Object.entries(system))
      for (const one of kept.includes(name) ? [] : shorter(term, isWhole, targets[0].inputs)) {
        const candidate = { ...system, [name]: one };
        const error = best !== system && least === 0 ? Number.POSITIVE_INFINITY : errorOf(candidate, least);
        if (error < least || (error === least && best === system)) {
          best = candidate;
          least = error;
        }
      }
    if (best === system) return system;
    system = neededFor(best, results);
  }
}

/** How the other equations use a symbol. */
export interface Uses {
  readonly count: number;
  /** Whether it occurs only as a summand, so that writing it out needs no parentheses. */
  readonly isSummand: boolean;
}

/** Replaces each symbol that `keeps` rejects with its right-hand side. */
export function inlined(given: System, keeps: (name: string, term: Term, uses: Uses) => boolean): System {
  return Object.keys(given).reduce((system, name) => {
    const terms = Object.values(system);
    const count = terms.flatMap(namesIn).filter((other) => other === name).length;
    const summands = terms.flatMap(termsIn).filter((one) => one.kind === "symbol" && one.name === name);
    const { [name]: term, ...others } = system;
    return keeps(name, term, { count, isSummand: summands.length === count })
      ? system
      : mapValues(others, (one) => substituted(one, { [name]: term }));
  }, given);
}

/** Moves a common whole factor out of a sum if that cancels a fraction: (2 a + 2) x / 2 is (a + 1) x. */
function withoutCommonFactor(term: Term): Term {
  if (term.kind !== "product" || Number.isInteger(term.factor)) return term;
  const divisor = 1 / term.factor;
  const isMultiple = (part: Term): boolean =>
    part.kind === "sum" && part.terms.every((one) => one.kind === "product" && one.factor % divisor === 0);
  const at = Number.isInteger(divisor) ? term.over.findIndex(isMultiple) : -1;
  if (at < 0) return term;
  const smaller = sum(termsIn(term.over[at]).map((one) => product([one, number(term.factor)])));
  return product(
    term.over.map((part, i) => (i === at ? smaller : part)),
    term.under,
  );
}

/** Joins the summands that differ only in their counts: (n − 2) x + x is (n − 1) x. */
export function collected(given: Term, isCount: (name: string) => boolean): Term {
  const term = withParts(
    given,
    partsOf(given).map((part) => collected(part, isCount)),
  );
  const isPlain = (part: Term): boolean => namesIn(part).every(isCount);
  const isNested = termsIn(term).some(
    (one) => partsOf(one).length === 1 && partsOf(one)[0].kind === "sum" && one.kind === "product",
  );
  if (term.kind === "sum" && isPlain(term) && isNested) return sumOfCounts([term]);
  if (term.kind !== "sum" || isPlain(term)) return withoutCommonFactor(term);
  const groups = new Map<string, { readonly cost: Term; readonly whole: Term[] }>();
  for (const one of term.terms) {
    const { over, under } = one.kind === "product" ? one : { over: [one], under: [] };
    const cost = product(
      ...([over, under].map((parts) => parts.filter((part) => !isPlain(part))) as [Term[], Term[]]),
    );
    const group = groups.get(textOf(cost)) ?? { cost, whole: [] };
    group.whole.push(one);
    groups.set(textOf(cost), group);
  }
  return sum(
    [...groups.values()].map(({ cost, whole }) => {
      if (whole.length === 1) return whole[0];
      const counts = whole.map((one) => product([one], [cost]));
      // A common fraction stays outside, as in (n - 1) * rtt / 2.
      const unit = Math.min(1, ...counts.map((one) => (one.kind === "product" ? Math.abs(one.factor) : 1)));
      const total = sum(counts.map((one) => product([one], [number(unit)])));
      return withoutCommonFactor(product([number(unit), total, cost]));
    }),
  );
}
