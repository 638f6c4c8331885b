/** Shortens a system of equations by dropping whatever does not matter at some points. */
import { mapValues } from "../../core/collections/records.ts";
import type { Values } from "../inputs.ts";
import {
  call,
  isNumber,
  namesIn,
  partsOf,
  product,
  substituted,
  sum,
  type Term,
  valueAt,
  withParts,
} from "./algebra.ts";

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
 * Lists the terms that lack one summand, one argument of a maximum or minimum, or the digits of one fitted factor.
 *
 * @param isWhole whether a sum must keep its terms
 */
function shorter(term: Term, isWhole: (sum: Term) => boolean): Term[] {
  const parts = partsOf(term);
  const others = parts.map((_, i) => parts.filter((__, j) => j !== i));
  const own =
    term.kind === "sum" && !isWhole(term)
      ? others.map(sum)
      : term.kind === "call" && parts.length > 1
        ? others.map((args) => call(term.name, args))
        : term.kind === "product" && !isNumber(term)
          ? [Math.round(2 * term.factor) / 2, Number(term.factor.toPrecision(2))].flatMap((factor) =>
              factor === term.factor || factor === 0 ? [] : product([{ ...term, factor }]),
            )
          : [];
  const inner = parts.flatMap((part, i) =>
    shorter(part, isWhole).map((one) =>
      withParts(
        term,
        parts.map((other, j) => (j === i ? one : other)),
      ),
    ),
  );
  return [...own, ...inner];
}

/** The values of the results at one point. */
export interface Target {
  readonly inputs: Values;
  readonly results: Values;
}

/**
 * Drops terms, the least important first, while every result stays within `NEGLIGIBLE` of its target.
 *
 * @param isCount whether a symbol has no unit. Sums of such symbols and sums with a number, such as n − 1 and 1 − ρ, stay whole.
 */
export function pruned(
  given: System,
  results: readonly string[],
  targets: readonly Target[],
  isCount: (name: string) => boolean,
): System {
  const isWhole = (term: Term): boolean => partsOf(term).some(isNumber) || namesIn(term).every(isCount);
  const errorOf = (system: System, limit: number): number => {
    let worst = 0;
    for (const { inputs, results: wanted } of targets) {
      const values = solved(system, inputs);
      for (const [name, value] of Object.entries(wanted))
        if (name in system && values[name] !== value)
          worst = Math.max(worst, Math.abs(values[name] / value - 1));
      if (!(worst <= limit)) return Number.POSITIVE_INFINITY;
    }
    return worst;
  };
  for (let system = neededFor(given, results); ; ) {
    let [best, least] = [system, NEGLIGIBLE];
    for (const [name, term] of Object.entries(system))
      for (const one of shorter(term, isWhole)) {
        const candidate = { ...system, [name]: one };
        const error = best !== system && least === 0 ? Number.POSITIVE_INFINITY : errorOf(candidate, least);
        if (error < least || (error === least && best === system)) [best, least] = [candidate, error];
      }
    if (best === system) return system;
    system = neededFor(best, results);
  }
}

/** Replaces each symbol that `keeps` rejects with its right-hand side. `keeps` gets the number of its uses. */
export function inlined(given: System, keeps: (name: string, term: Term, uses: number) => boolean): System {
  return Object.keys(given).reduce((system, name) => {
    const uses = Object.values(system)
      .flatMap(namesIn)
      .filter((other) => other === name).length;
    const { [name]: term, ...others } = system;
    return keeps(name, term, uses) ? system : mapValues(others, (one) => substituted(one, { [name]: term }));
  }, given);
}
