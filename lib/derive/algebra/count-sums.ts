/** Adds counts exactly, and writes the sum the way that a paper would. */
import { isNumber, number, product, sum, type Term, termsIn, textOf } from "./terms.ts";

/** Multiplies out a number times a sum. */
export function summandsOf(term: Term): Term[] {
  return termsIn(term).flatMap((one) =>
    one.kind === "product" && one.under.length === 0 && one.over.length === 1 && one.over[0].kind === "sum"
      ? one.over[0].terms.flatMap((inner) => summandsOf(product([number(one.factor), inner])))
      : one,
  );
}

export const factorOf = (term: Term): number => (term.kind === "product" ? term.factor : 1);

/** Collects like terms, with the constant last. A common factor goes in front if it leaves a subtraction, as in 2 (n − 1). */
function collectedSum(terms: readonly Term[]): Term {
  const rankOf = (one: Term): number => (isNumber(one) ? 2 : Number(factorOf(one) < 0));
  const parts = termsIn(sum(terms.flatMap(summandsOf)))
    .filter((one) => Math.abs(factorOf(one)) > 1e-9)
    .sort((a, b) => rankOf(a) - rankOf(b));
  if (parts.length === 2 && isNumber(parts[1]) && factorOf(parts[0]) < 0) parts.reverse();
  const common = parts.length === 0 ? 1 : factorOf(parts[0]);
  const hasFactor =
    parts.length > 1 &&
    common > 0 &&
    !isNumber(parts[0]) &&
    parts.slice(1).every((one) => factorOf(one) < 0 && Number.isInteger(factorOf(one) / common));
  return hasFactor
    ? product([number(common), sum(parts.map((one) => product([one], [number(common)])))])
    : sum(parts);
}

/** Returns the sum of some counts. Fractions with the same denominator become one. */
export function sumOfCounts(counts: readonly Term[]): Term {
  const fractions = new Map<string, { readonly under: readonly Term[]; readonly above: Term[] }>();
  for (const one of counts.flatMap(summandsOf)) {
    const under = one.kind === "product" ? one.under : [];
    const key = under.map(textOf).join();
    const fraction = fractions.get(key) ?? { under, above: [] };
    fraction.above.push(one.kind === "product" ? product([{ ...one, under: [] }]) : one);
    fractions.set(key, fraction);
  }
  const parts = [...fractions.values()].map(({ under, above }) => product([collectedSum(above)], under));
  return parts.length === 1 ? parts[0] : collectedSum(parts);
}

export const negated = (term: Term): Term => product([number(-1), term]);

export const difference = (whole: Term, part: Term): Term => sumOfCounts([whole, negated(part)]);
