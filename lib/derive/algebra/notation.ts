/** The style of papers: short symbols, as plain text and as LaTeX. */

import { paperLatex } from "../../formula/equation.ts";
import type { SymbolInfo, Symbols } from "../../formula/field-symbols.ts";
import type { Written } from "../../formula/item-list.ts";
import { printed, type Style } from "./printer.ts";
import {
  number,
  ONE,
  partsOf,
  power,
  product,
  replaced,
  substituted,
  sum,
  symbol,
  type Term,
  textOf,
  unmarked,
  withParts,
} from "./terms.ts";

/** The equations have the one-way delay, but printed formulas have the round trip. */
export const ROUND_TRIP_SYMBOL: SymbolInfo = {
  text: "R",
  tex: "R",
  dimension: "time",
  meaning: "round-trip time between nodes, with any cpuDelay",
};

/** The opening and closing text of functions that have their own notation. */
const BRACKETS: Readonly<Record<string, readonly [string, string]>> = {
  floor: ["⌊", "⌋"],
  ceil: ["⌈", "⌉"],
  sqrt: ["√(", ")"],
  log: ["ln(", ")"],
};

const SUPERSCRIPTS: Readonly<Record<string, string>> = { 2: "²", 3: "³" };

function callText(name: string, [first, ...others]: readonly string[]): string {
  const every = (start: number): string => others.filter((_, i) => i % 2 === start).join(", ");
  if (name === "listed") return `${every(1)} at ${first} = ${every(0)}`;
  if (name === "logBase") return `log_${others[0]}(${first})`;
  const [open, close] = BRACKETS[name] ?? [`${name}(`, ")"];
  return `${open}${[first, ...others].join(", ")}${close}`;
}

/** Joins two factors. They need a dot unless a number or a parenthesis tells them apart. */
function timesText(left: string, right: string): string {
  const followsNumber = /^[\d.]+$/.test(left) && !/^\d|^[a-z]{2}|^\w_/i.test(right);
  const opensSum = right.startsWith("(") && !/\w\w$/.test(left);
  return followsNumber || opensSum ? left + right : `${left}·${right}`;
}

const paperStyle = (symbols: Symbols): Style => ({
  symbol: (name) => symbols[name].text,
  minus: "−",
  over: "/",
  times: timesText,
  power: (base, exponent) => base + (SUPERSCRIPTS[exponent] ?? `^${exponent}`),
  call: callText,
});

const logarithmOf = (term: Term | undefined): Term | undefined =>
  term?.kind === "call" && term.name === "log" ? term.args[0] : undefined;

/** Turns each ratio of two logarithms into a logarithm with a base. */
const withBases = (whole: Term): Term =>
  replaced(whole, (term) => {
    if (term.kind !== "product" || term.factor !== 1 || term.over.length + term.under.length !== 2)
      return undefined;
    const argument = logarithmOf(term.over[0]);
    const base = logarithmOf(term.under[0]);
    return argument && base && { kind: "call", name: "logBase", args: [argument, base] };
  });

/** Joins the repeated factors of each product, as in λ²·D³. */
function withPowers(whole: Term): Term {
  const term = withParts(whole, partsOf(whole).map(withPowers));
  if (term.kind !== "product") return term;
  const baseOf = (factor: Term): Term => (factor.kind === "power" ? factor.base : factor);
  const exponentOf = (factor: Term): Term => (factor.kind === "power" ? factor.exponent : ONE);
  const alike = [...Map.groupBy(term.over, (factor) => textOf(baseOf(factor))).values()];
  return {
    ...term,
    over: alike.map((same) =>
      same.length === 1 ? same[0] : power(baseOf(same[0]), sum(same.map(exponentOf))),
    ),
  };
}

/** Writes a term with short symbols. Sizes and bandwidths have the same unit, so no factor 8 appears. */
export function typeset(term: Term, given: Symbols): Written {
  const symbols: Symbols = { ...given, delay: ROUND_TRIP_SYMBOL };
  const shown = withPowers(substituted(unmarked(term), { delay: product([number(0.5), symbol("delay")]) }));
  return {
    text: printed(withBases(shown), paperStyle(symbols)),
    latex: paperLatex(textOf(shown), { symbol: (name) => symbols[name].tex, call: () => "" }),
  };
}
