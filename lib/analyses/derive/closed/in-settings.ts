/** Rewrites derived equations in the names of a sweep's settings, the way that a paper would print them. */
import { mapValues } from "../../../core/collections/records.ts";
import { type Dimension, formatTyped } from "../../../core/units.ts";
import {
  namesIn,
  number,
  product,
  replaced,
  substituted,
  sum,
  symbol,
  type Term,
  textOf,
} from "../../../derive/closed/algebra.ts";
import type { ShortForms } from "../../../derive/closed/short-forms.ts";
import { inlined, neededFor, type System } from "../../../derive/closed/shorten.ts";
import { inputName } from "../../../derive/symbols.ts";
import { type Case, settingAt } from "../../../measure/comparison/bound-inputs.ts";

/** Inputs that are a multiple of a setting with another name. */
const MULTIPLES: Readonly<Record<string, readonly [setting: string, factor: number]>> = {
  header: ["headerBytes", 1],
  delay: ["rtt", 0.5],
};

/** An input in terms of settings. `constant` is the value of a symbol that no setting holds. */
interface Binding {
  readonly term: Term;
  readonly setting?: string;
  readonly constant?: readonly [name: string, text: string];
}

const isClose = (a: number, b: number): boolean =>
  Math.abs(a - b) <= 1e-6 * Math.max(Math.abs(a), Math.abs(b));

/** Writes a count as a whole multiple of a swept one plus a constant, such as `servers + 1`. */
function inSweptCount(values: readonly number[], cases: readonly Case[]): Binding | undefined {
  const other = values.findIndex((value) => value !== values[0]);
  for (const setting of other < 0 ? [] : Object.keys(cases[0].point)) {
    const swept = cases.map((one) => settingAt(one, setting, "one") ?? Number.NaN);
    const slope = (values[other] - values[0]) / (swept[other] - swept[0]);
    const rest = values[0] - slope * swept[0];
    if (Number.isInteger(slope) && values.every((value, i) => value === slope * swept[i] + rest))
      return { term: sum([product([number(slope), symbol(setting)]), number(rest)]), setting };
  }
  return undefined;
}

/** Finds the settings that give an input its value at every point, or else takes it as a constant if it is one. */
function bindingOf(name: string, forms: ShortForms, cases: readonly Case[]): Binding | undefined {
  const { dimension, text } = forms.symbols[name];
  const values = forms.inputs.map((one) => one[name]);
  const own = Object.keys(cases[0].system.settings).find((key) => inputName(key) === name);
  const [setting, factor] = MULTIPLES[name] ?? [own ?? name, 1];
  const rests = cases.map((one, i) => {
    const stated = factor * (settingAt(one, setting, dimension) ?? Number.NaN);
    // Derivations and formulas have different numbers for an unlimited bandwidth.
    return isClose(stated, values[i]) || Math.min(stated, values[i]) >= 1e18 ? 0 : values[i] - stated;
  });
  const term = product([number(factor), symbol(setting)]);
  const isStated = rests.every((rest) => rest === 0);
  const swept =
    dimension === "one" && !(isStated && setting in cases[0].point) && inSweptCount(values, cases);
  if (swept) return swept;
  if (isStated) return { term, setting };
  const constant = (label: string, value: number): NonNullable<Binding["constant"]> => [
    label,
    formatTyped(Number(value.toPrecision(4)), dimension),
  ];
  if (name === "delay" && rests.every((rest) => rest > 0 && isClose(rest, rests[0])))
    return { term: sum([term, symbol("t_delay")]), setting, constant: constant("t_delay", rests[0]) };
  if (!values.every((value) => isClose(value, values[0]))) return undefined;
  const label = /^\w+$/.test(text) ? text : name;
  return dimension === "one"
    ? { term: number(values[0]) }
    : { term: symbol(label), constant: constant(label, values[0]) };
}

export interface InSettings {
  readonly system: System;
  /** The values of the symbols that no setting holds, with their units. */
  readonly constants: Readonly<Record<string, string>>;
  /** The dimension of each setting that the equations may read. */
  readonly settings: Readonly<Record<string, Dimension>>;
  readonly meanings: Readonly<Record<string, string>>;
  /** For each result that had to be left out, the meaning of an input that follows no setting. */
  readonly unbound: Readonly<Record<string, string>>;
}

/** An intermediate value with at most this many symbols is written out wherever it is used. */
const TRIVIAL = 1;
/** One that is used only once keeps its name if it has more symbols than this. */
const LONG = 7;

/** @param wanted the results to keep */
export function inSettings(forms: ShortForms, cases: readonly Case[], wanted: readonly string[]): InSettings {
  const inputsOf = (result: string): string[] =>
    Object.values(neededFor(forms.system, [result]))
      .flatMap(namesIn)
      .filter((name) => !(name in forms.system));
  const bindings = new Map(
    [...new Set(wanted.flatMap(inputsOf))].map((name) => [name, bindingOf(name, forms, cases)]),
  );
  const unbound = wanted.flatMap((result) => {
    const lacking = inputsOf(result).find((name) => !bindings.get(name));
    return lacking === undefined ? [] : [[result, forms.symbols[lacking].meaning]];
  });
  const results = wanted.filter((result) => !unbound.some(([name]) => name === result));
  const bound = [...new Set(results.flatMap(inputsOf))].map(
    (name) => [name, bindings.get(name) as Binding] as const,
  );
  const needed = neededFor(forms.system, results);
  const labels = mapValues(needed, (_, name) =>
    results.includes(name) || !/^\w+$/.test(forms.symbols[name].text) ? name : forms.symbols[name].text,
  );
  const by = {
    ...mapValues(labels, symbol),
    ...Object.fromEntries(bound.map(([name, { term }]) => [name, term])),
  };
  const renamed = Object.entries(needed).map(([name, term]) => [labels[name], substituted(term, by)]);
  const isDemand = (label: string): boolean =>
    Object.keys(labels).some((name) => labels[name] === label && name.endsWith("Demand"));
  const system = inlined(Object.fromEntries(renamed), (name, term, uses) => {
    const size = namesIn(term).length;
    const isSum = term.kind === "sum" && name !== "W";
    return (
      results.includes(name) ||
      (size > TRIVIAL && (uses > 1 || isDemand(name) || name === "W" || (size > LONG && !isSum)))
    );
  });
  return {
    system: withResultsReused(system, results),
    constants: Object.fromEntries(bound.flatMap(([, { constant }]) => (constant ? [constant] : []))),
    settings: Object.fromEntries(
      bound.flatMap(([name, { setting }]) => (setting ? [[setting, forms.symbols[name].dimension]] : [])),
    ),
    meanings: {
      ...Object.fromEntries(Object.keys(needed).map((name) => [labels[name], forms.symbols[name].meaning])),
      ...Object.fromEntries(
        bound.flatMap(([name, { constant }]) =>
          constant
            ? [
                [
                  constant[0],
                  constant[0] === "t_delay" ? "software delay per message" : forms.symbols[name].meaning,
                ],
              ]
            : [],
        ),
      ),
    },
    unbound: Object.fromEntries(unbound),
  };
}

/** Writes the utilization by its name wherever a later equation repeats its right-hand side. */
function withResultsReused(system: System, results: readonly string[]): System {
  const { utilization } = system;
  if (utilization === undefined || !results.includes("utilization")) return system;
  const [plain, negative] = [1, -1].map((sign) => textOf(product([number(sign), utilization])));
  const named = (part: Term): Term | undefined =>
    [plain, negative].includes(textOf(part))
      ? product([number(textOf(part) === plain ? 1 : -1), symbol("utilization")])
      : undefined;
  const earlier = Object.keys(neededFor(system, ["utilization"]));
  return mapValues(system, (term, name) => (earlier.includes(name) ? term : replaced(term, named)));
}
