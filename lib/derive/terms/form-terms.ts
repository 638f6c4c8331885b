/** Writes counts and forms as short expressions in the syntax of `defineModel`. */
import { loadMathjs } from "../../formula/mathjs.ts";
import { type Count, type CountFinder, ZERO } from "../laws/fitted-counts.ts";
import type { Form } from "../laws/forms.ts";
import { BANDWIDTHS } from "../trace/costs.ts";

/** Returns whether an expression is a sum or a difference at its top level. */
function isSum(text: string): boolean {
  let depth = 0;
  for (const character of text) {
    depth += character === "(" ? 1 : character === ")" ? -1 : 0;
    if (depth === 0 && (character === "+" || character === "-")) return true;
  }
  return false;
}

export const grouped = (text: string): string => (isSum(text) ? `(${text})` : text);

export const product = (a: string, b: string): string =>
  a === "1" ? b : b === "1" ? a : `${grouped(a)} * ${grouped(b)}`;

export const sum = (terms: readonly string[]): string =>
  terms
    .filter((term) => term !== "0")
    .join(" + ")
    .replaceAll("+ -", "- ") || "0";

export const call = (name: "max" | "min", terms: readonly string[]): string =>
  terms.length === 1 ? terms[0] : `${name}(${terms.join(", ")})`;

const LINEAR = /^(1|[A-Za-z]\w*( - \d)?)$/;
const collected = new Map<string, string>();

function scaled(factor: number, term: string): string {
  const size = String(Number(Math.abs(factor).toPrecision(4)));
  const text = term.startsWith("1 / ") ? `${size}${term.slice(1)}` : product(size, term);
  return factor < 0 ? `-${grouped(text)}` : text;
}

/** Writes a count. Linear terms are collected, so that (n − 1) + 3 becomes n + 2. */
export function countText({ parts, total }: Count): string {
  if (total !== undefined) return `${grouped(countText(total))} / nodes`;
  const linear = parts.filter(({ term, factor }) => LINEAR.test(term) && Number.isInteger(factor));
  const rest = parts.filter((part) => linear.length < 2 || !linear.includes(part));
  const texts = [...rest]
    .sort((a, b) => Number(a.factor < 0) - Number(b.factor < 0))
    .map(({ factor, term }) => scaled(factor, term));
  if (linear.length < 2) return sum(texts);
  const polynomial = linear.map(({ factor, term }) => `(${factor}) * (${term})`).join(" + ");
  const simple =
    collected.get(polynomial) ?? loadMathjs().rationalize(polynomial).toString({ implicit: "show" });
  collected.set(polynomial, simple);
  return sum(simple.startsWith("-") ? [...texts, simple] : [simple, ...texts]);
}

/** A product of a count and a time. */
type Product = readonly [count: string, time: string];

export class FormWriter {
  private readonly finder: CountFinder;

  constructor(finder: CountFinder) {
    this.finder = finder;
  }

  /** Writes the number of bytes to which a cost per byte applies, as a count and a size. */
  private size(form: Form, cost: string): Product {
    const [count, size] = this.sizeWithoutFields(form, cost);
    const fields = countText(form[`${cost}:field`] ?? ZERO);
    if (fields === "0") return [count, size];
    if (count === "0") return [fields, "fieldSize"];
    return fields === count
      ? [count, sum([size, "fieldSize"])]
      : ["1", sum([product(count, size), product(fields, "fieldSize")])];
  }

  private sizeWithoutFields(form: Form, cost: string): Product {
    const payloads = form[`${cost}:payload`] ?? ZERO;
    const headers = form[`${cost}:header`] ?? ZERO;
    if (headers.parts.length === 0) return [countText(payloads), "payload"];
    if (payloads.parts.length === 0) return [countText(headers), "header"];
    const more = this.finder.difference(headers, payloads);
    if (more.parts.length === 0) return [countText(payloads), "payload + header"];
    const isShorter = this.finder.isAtMost(ZERO, more) && countText(more).length < countText(headers).length;
    if (this.finder.difference(more, payloads).parts.length === 0)
      return [countText(payloads), "payload + 2 * header"];
    const [first, second] = isShorter ? ["payload + header", more] : ["payload", headers];
    const fixed = countText(second);
    const headerPart = /^-[\d.]+$/.test(fixed)
      ? `-${product(fixed.slice(1), "header")}`
      : product(fixed, "header");
    return ["1", sum([product(countText(payloads), first), headerPart])];
  }

  /** Writes the bytes that a link or disk carries. */
  bytes(form: Form, cost = "bandwidth"): string {
    return Object.keys(form).length === 0 ? "0" : product(...this.size(form, cost));
  }

  private products(form: Form): Product[] {
    const costs = [...new Set(Object.keys(form).map((atom) => atom.split(":")[0]))];
    return costs.map((cost): Product => {
      if (form[cost] !== undefined) return [countText(form[cost]), cost];
      const [count, size] = this.size(form, cost);
      return [
        count,
        BANDWIDTHS.includes(cost) ? `${grouped(size)} * bitsPerByte / ${cost}` : product(size, cost),
      ];
    });
  }

  /** Writes a form. CPU times with equal counts share one factor, as in 2·(send + receive). */
  time(form: Form): string {
    const groups = new Map<string, { readonly count: string; readonly times: string[] }>();
    for (const [count, time] of this.products(form)) {
      const key = count !== "1" && time.startsWith("cpu") ? count : time;
      groups.set(key, { count, times: [...(groups.get(key)?.times ?? []), time] });
    }
    return sum([...groups.values()].map(({ count, times }) => product(count, sum(times))));
  }

  /** Writes the maximum of several forms, with everything that they share in front. */
  maximum(forms: readonly Form[]): string {
    if (forms.length === 1) return this.time(forms[0]);
    const common = this.common(forms);
    // Paths that cross the network belong together. A path through one busy node stands beside them.
    const crossing = forms.filter((form) => form["delay"] !== undefined);
    if (crossing.length > 0 && crossing.length < forms.length)
      return call(
        "max",
        [crossing, forms.filter((form) => !crossing.includes(form))].map((group) => this.maximum(group)),
      );
    const rests = forms.map((form) => this.without(form, common));
    return sum([this.time(common), this.maximumOfRests(rests)]);
  }

  private maximumOfRests(rests: readonly Form[]): string {
    const products = rests.map((rest) => this.products(rest));
    const [count] = products[0][0] ?? [];
    if (products.every((list) => list.length === 1 && list[0][0] === count))
      return product(
        count,
        call(
          "max",
          products.map(([[, time]]) => time),
        ),
      );
    const sharing = Object.keys(Object.assign({}, ...rests))
      .map((atom) => rests.filter((rest) => rest[atom] !== undefined))
      .filter(
        (group) =>
          group.length > 1 && group.length < rests.length && Object.keys(this.common(group)).length > 0,
      )
      .sort((a, b) => b.length - a.length)[0];
    if (sharing === undefined)
      return call(
        "max",
        rests.map((rest) => this.time(rest)),
      );
    return call("max", [
      this.maximum(sharing),
      ...rests.filter((rest) => !sharing.includes(rest)).map((rest) => this.time(rest)),
    ]);
  }

  /** Returns, for each atom of all forms, the count that is the smallest at every shape, if there is one. */
  private common(forms: readonly Form[]): Form {
    const shared = Object.keys(forms[0]).flatMap((atom) => {
      const counts = forms.map((form) => form[atom] ?? ZERO);
      const least = counts.find((count) => counts.every((other) => this.finder.isAtMost(count, other)));
      return least === undefined || least.parts.length === 0 ? [] : [[atom, least] as const];
    });
    return Object.fromEntries(shared);
  }

  private without(form: Form, part: Form): Form {
    const rest = Object.keys({ ...form, ...part }).map((atom) => {
      const own = form[atom] ?? ZERO;
      return [atom, part[atom] === undefined ? own : this.finder.difference(own, part[atom])] as const;
    });
    return Object.fromEntries(rest.filter(([, { parts }]) => parts.length > 0));
  }
}
