/** Expressions in a normal form, in which like terms are collected and common factors cancel. */

import { Memo } from "../../core/collections/memo.ts";
import { gather } from "../../core/math/gathering.ts";
import { md1WaitQuantile } from "../../core/math/md1-wait.ts";
import { FORMULA_STYLE, printed } from "./printer.ts";

export interface Product {
  readonly kind: "product";
  readonly factor: number;
  readonly over: readonly Term[];
  readonly under: readonly Term[];
}

/** A number is a product without parts. A sum has at least two terms, and none of them is a sum. */
export type Term =
  | Product
  | { readonly kind: "symbol"; readonly name: string }
  | { readonly kind: "sum"; readonly terms: readonly Term[] }
  | { readonly kind: "power"; readonly base: Term; readonly exponent: Term }
  | { readonly kind: "call"; readonly name: string; readonly args: readonly Term[] }
  /** A count without an exact law: a fit, a bound, or listed values. */
  | { readonly kind: "approximate"; readonly of: Term };

/** Numbers by their names. */
export type Values = Readonly<Record<string, number>>;

/** Shortening the equations evaluates them many times at the same loads. */
const quantiles = new Memo<number>(4096);

/** The functions of `formula` that `Math` lacks. Rounding allows for the error of a factor such as 1/100. */
const FUNCTIONS: Readonly<Record<string, (...values: number[]) => number>> = {
  floor: (value) => Math.floor(value + 1e-9),
  ceil: (value) => Math.ceil(value - 1e-9) || 0,
  listed: (size, ...pairs) =>
    pairs[pairs.findIndex((one, i) => i % 2 === 0 && one === size) + 1 || -1] ?? Number.NaN,
  gathered: (rate, delay, limit) => gather(rate, delay, limit).batch,
  waited: (rate, delay, limit) => gather(rate, delay, limit).wait,
  waitInServices: (load, p) =>
    load >= 0 && load < 1 ? quantiles.get(`${load} ${p}`, () => md1WaitQuantile(load, p)) : Number.NaN,
};

export const number = (factor: number): Product => ({ kind: "product", factor, over: [], under: [] });
export const symbol = (name: string): Term => ({ kind: "symbol", name });

export const isNumber = (term: Term): boolean =>
  term.kind === "product" && term.over.length + term.under.length === 0;

export const isZero = (term: Term): boolean => term.kind === "product" && term.factor === 0;
export const isOne = (term: Term): boolean => isNumber(term) && (term as Product).factor === 1;
export const ZERO = number(0);
export const ONE = number(1);
const asProduct = (term: Term): Product => (term.kind === "product" ? term : { ...number(1), over: [term] });

export const termsIn = (term: Term): readonly Term[] => (term.kind === "sum" ? term.terms : [term]);

export function product(over: readonly Term[], under: readonly Term[] = []): Term {
  const top = over.map(asProduct);
  const bottom = under.map(asProduct);
  const factorOf = (parts: readonly Product[]): number => parts.reduce((all, one) => all * one.factor, 1);
  const factor = factorOf(top) / factorOf(bottom);
  if (factor === 0) return number(0);
  const divisors = [...top.flatMap((one) => one.under), ...bottom.flatMap((one) => one.over)];
  const kept = [...top.flatMap((one) => one.over), ...bottom.flatMap((one) => one.under)].filter((one) => {
    const twin = divisors.findIndex((other) => textOf(other) === textOf(one));
    return twin < 0 || divisors.splice(twin, 1).length === 0;
  });
  const isBare = factor === 1 && kept.length === 1 && divisors.length === 0;
  return isBare ? kept[0] : { kind: "product", factor, over: kept, under: divisors };
}

export function sum(terms: readonly Term[]): Term {
  const collected = new Map<string, Product>();
  const add = (term: Term): void => {
    const one = asProduct(term);
    if (
      Math.abs(one.factor) === 1 &&
      one.over.length === 1 &&
      one.under.length === 0 &&
      one.over[0].kind === "sum"
    ) {
      for (const inner of one.over[0].terms) add(product([number(one.factor), inner]));
      return;
    }
    const key = textOf({ ...one, factor: 1 });
    collected.set(key, { ...one, factor: one.factor + (collected.get(key)?.factor ?? 0) });
  };
  terms.forEach(add);
  const left = [...collected.values()].filter(({ factor }) => factor !== 0).map((one) => product([one]));
  // A paper writes 2n − 2, and not −2 + 2n.
  if (left.length > 1 && isNumber(left[0]) && asProduct(left[0]).factor < 0) left.push(...left.splice(0, 1));
  return left.length > 1 ? { kind: "sum", terms: left } : (left[0] ?? number(0));
}

export function call(name: string, given: readonly Term[]): Term {
  const isChoice = name === "max" || name === "min";
  const flat = given.flatMap((one) =>
    isChoice && one.kind === "call" && one.name === name ? one.args : one,
  );
  const args = isChoice ? [...new Map(flat.map((one) => [textOf(one), one])).values()] : flat;
  if (isChoice && args.length === 1) return args[0];
  const term = { kind: "call", name, args } as const;
  const value = args.every(isNumber) ? valueAt(term, {}) : Number.NaN;
  return Number.isInteger(value) ? number(value) : term;
}

/** Marks a count that has no exact law. */
export const approximate = (of: Term): Term => (isZero(of) ? of : { kind: "approximate", of: unmarked(of) });

export function power(base: Term, exponent: Term): Term {
  const term = { kind: "power", base, exponent } as const;
  return isNumber(base) && isNumber(exponent) ? number(valueAt(term, {})) : term;
}

export function partsOf(term: Term): readonly Term[] {
  switch (term.kind) {
    case "symbol":
      return [];
    case "sum":
      return term.terms;
    case "product":
      return [...term.over, ...term.under];
    case "power":
      return [term.base, term.exponent];
    case "call":
      return term.args;
    case "approximate":
      return [term.of];
  }
}

/** Rebuilds a term from other parts, in the order of `partsOf`. */
export function withParts(term: Term, parts: readonly Term[]): Term {
  switch (term.kind) {
    case "symbol":
      return term;
    case "sum":
      return sum(parts);
    case "product":
      return product(
        [number(term.factor), ...parts.slice(0, term.over.length)],
        parts.slice(term.over.length),
      );
    case "power":
      return power(parts[0], parts[1]);
    case "call":
      return call(term.name, parts);
    case "approximate":
      return approximate(parts[0]);
  }
}

/** Lists the symbols of a term, once for each occurrence. */
export const namesIn = (term: Term): string[] =>
  term.kind === "symbol" ? [term.name] : partsOf(term).flatMap(namesIn);

/** Replaces each outermost part for which `by` returns a term. */
export const replaced = (term: Term, by: (part: Term) => Term | undefined): Term =>
  by(term) ??
  withParts(
    term,
    partsOf(term).map((part) => replaced(part, by)),
  );

export const substituted = (term: Term, by: Readonly<Record<string, Term | undefined>>): Term =>
  replaced(term, (part) =>
    part.kind === "symbol" && Object.hasOwn(by, part.name) ? by[part.name] : undefined,
  );

export function valueAt(term: Term, values: Values): number {
  const of = (part: Term): number => valueAt(part, values);
  switch (term.kind) {
    case "symbol":
      return values[term.name];
    case "sum":
      return term.terms.reduce((all, one) => all + of(one), 0);
    case "product":
      return term.under.reduce(
        (all, one) => all / of(one),
        term.over.reduce((all, one) => all * of(one), term.factor),
      );
    case "power":
      return of(term.base) ** of(term.exponent);
    case "call":
      return (FUNCTIONS[term.name] ?? Reflect.get(Math, term.name))(...term.args.map(of));
    case "approximate":
      return of(term.of);
  }
}

/** Writes a term in the syntax of `formula`, apart from the mark of an approximate count. */
export const textOf = (term: Term): string => printed(term, FORMULA_STYLE);

/** Whether a term contains a count without an exact law. */
export const isMarked = (term: Term): boolean => term.kind === "approximate" || partsOf(term).some(isMarked);

export const unmarked = (term: Term): Term =>
  isMarked(term) ? replaced(term, (part) => (part.kind === "approximate" ? part.of : undefined)) : term;
