/** Rewrites derived equations in the names of a sweep's settings, the way that a paper would print them. */

import { mapValues } from "../../../core/collections/records.ts";
import { type Dimension, formatTyped } from "../../../core/units.ts";
import { collected, inlined, neededFor, type System } from "../../../derive/algebra/shorten.ts";
import { FACTORS, inputName, SETUP_INPUTS, TAIL_WAITS, WAITS } from "../../../derive/algebra/symbols.ts";
import {
  namesIn,
  number,
  partsOf,
  product,
  replaced,
  substituted,
  sum,
  symbol,
  type Term,
  textOf,
  valueAt,
  withParts,
} from "../../../derive/algebra/terms.ts";
import { LATENCIES, type ShortForms } from "../../../derive/waits/short-forms.ts";
import { type Case, inputAt, settingAt } from "../../../measure/comparison/bound-inputs.ts";

/** Inputs that are a multiple of a setting with another name. */
const MULTIPLES: Readonly<Record<string, readonly [setting: string, factor: number]>> = {
  header: ["headerBytes", 1],
  delay: ["rtt", 0.5],
  userCount: ["users", 1],
  thinkTime: ["think", 1],
  ...mapValues(SETUP_INPUTS, (name) => [name, 1] as const),
};

/** An input in terms of settings. `constant` is the value of a symbol that no setting holds. */
export interface Binding {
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
export function bindingOf(name: string, forms: ShortForms, cases: readonly Case[]): Binding | undefined {
  const { dimension, text } = forms.symbols[name];
  const values = forms.inputs.map((one) => one[name]);
  const own = Object.keys(cases[0].system.settings).find((key) => inputName(key) === name);
  const [setting, factor] = MULTIPLES[name] ?? [own ?? name, 1];
  const rests = cases.map((one, i) => {
    const stated = factor * (inputAt(one, setting, dimension) ?? Number.NaN);
    // Derivations and formulas have different numbers for an unlimited bandwidth.
    return isClose(stated, values[i]) || Math.min(stated, values[i]) >= 1e18 ? 0 : values[i] - stated;
  });
  const term = product([number(factor), symbol(setting)]);
  const isStated = rests.every((rest) => rest === 0);
  const swept =
    dimension === "one" && !(isStated && setting in cases[0].point) && inSweptCount(values, cases);
  if (swept) return swept;
  if (isStated) return { term, setting };
  // The setting omits the masters.
  if (name === "nodes" && rests.every((rest) => rest === rests[0]))
    return { term: sum([term, number(rests[0])]), setting };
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
  /** The equations, in which each count without an exact form still has its mark. */
  readonly system: System;
  /** The constants that were fitted to probes. */
  readonly fitted: Readonly<Record<string, number>>;
  /** The values of the symbols that no setting holds, with their units. */
  readonly constants: Readonly<Record<string, string>>;
  /** The dimension of each setting that the equations may read. */
  readonly settings: Readonly<Record<string, Dimension>>;
  readonly meanings: Readonly<Record<string, string>>;
  /** For each result that had to be left out, the meaning of an input that follows no setting. */
  readonly unbound: Readonly<Record<string, string>>;
}

/** The values that keep their names unless they are trivial, however rarely they are used. */
const NAMED = ["idleShare", "batchWait", "aloneLatency", "kneeWait", "wait"];
/** An intermediate value with at most this many symbols is written out wherever it is used. */
const TRIVIAL = 1;
/** One that is used only once keeps its name if it has more symbols than this, or than this in parentheses. */
const LONG = 7;
const LONG_IN_PARENTHESES = 4;

/** Returns the meaning of the wait, if its parts have no names of their own. */
function waitMeaning({ symbols }: ShortForms, wait: Term): string {
  const parts = namesIn(wait).filter((name) => WAITS.includes(name));
  return parts.map((name) => symbols[name].meaning).join(", plus the ") || symbols["wait"].meaning;
}

/** Gives a result the right-hand side of an intermediate value that it merely repeats. */
function withoutAliases(system: System, results: readonly string[]): System {
  return results.reduce((all, result) => {
    const { [result]: term, ...others } = all;
    if (term.kind !== "symbol" || !(term.name in all) || results.includes(term.name)) return all;
    const entries = Object.entries(others).map(([name, one]) => [
      name === term.name ? result : name,
      substituted(one, { [term.name]: symbol(result) }),
    ]);
    return Object.fromEntries(entries);
  }, system);
}

/**
 * @param wanted the results to keep
 * @param isCompact whether to write the wait as one equation, and to name no demand that is used once
 */
export function inSettings(
  forms: ShortForms,
  cases: readonly Case[],
  wanted: readonly string[],
  isCompact = false,
): InSettings {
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
  const needed = withoutAliases(
    neededFor(forms.system, results),
    results.filter((name) => LATENCIES.includes(name)),
  );
  const labels = mapValues(needed, (_, name) => {
    const text = name === "batchRequests" ? "meanBatch" : forms.symbols[name].text;
    return results.includes(name) || !/^\w+$/.test(text) ? name : text;
  });
  const countNames = forms.counts.map(({ name }) => name);
  const by = {
    ...mapValues(labels, symbol),
    ...Object.fromEntries(bound.map(([name, { term }]) => [name, term])),
  };
  const renamed = Object.entries(needed).map(([name, term]) => [labels[name], substituted(term, by)]);
  const isMeasured = (name: string): boolean =>
    name === "slots" && ![1, ...Object.values(forms.inputs[0])].includes(valueAt(needed[name], {}));
  const fitted = Object.keys(needed).filter((name) => FACTORS.includes(name) || isMeasured(name));
  const waits = Object.keys(needed).filter((name) => WAITS.includes(name));
  const hasOneWait = "wait" in needed && (isCompact || waits.length < 2);
  const nameOf = new Map(Object.entries(labels).map(([name, label]) => [label, name]));
  const system = inlined(Object.fromEntries(renamed), (label, term, { count, isSummand }) => {
    const name = String(nameOf.get(label));
    const size = namesIn(term).length;
    if ([...results, ...FACTORS, ...countNames, "batchRequests", "slots"].includes(name)) return true;
    if (waits.includes(name)) return !hasOneWait;
    if (TAIL_WAITS.includes(name)) return size > 0;
    if (NAMED.includes(name)) return size > (name === "wait" ? 0 : TRIVIAL);
    const isLong = term.kind === "sum" ? !isSummand && size > LONG_IN_PARENTHESES : size > LONG;
    return size > TRIVIAL && (count > 1 || isLong || (name.endsWith("Demand") && !isCompact));
  });
  const counts = bound.flatMap(([name, { setting }]) =>
    setting && forms.symbols[name].dimension === "one" && !(name in SETUP_INPUTS) ? setting : [],
  );
  return {
    system: mapValues(withResultsReused(system, results), (term) =>
      collected(term, (name) => [...counts, ...countNames].includes(name)),
    ),
    fitted: Object.fromEntries(fitted.map((name) => [labels[name], valueAt(needed[name], {})])),
    constants: Object.fromEntries(bound.flatMap(([, { constant }]) => (constant ? [constant] : []))),
    settings: Object.fromEntries(
      bound.flatMap(([name, { setting }]) => (setting ? [[setting, forms.symbols[name].dimension]] : [])),
    ),
    meanings: {
      ...Object.fromEntries(Object.keys(needed).map((name) => [labels[name], forms.symbols[name].meaning])),
      ...("batchRequests" in needed &&
        textOf(needed["batchRequests"]).includes("exp(") && {
          [labels["batchRequests"]]:
            `${forms.symbols["batchRequests"].meaning}: those that arrive during the previous one, or a single one if none does, whose probability is the exponential`,
        }),
      ...("batchRequests" in needed &&
        textOf(needed["batchRequests"]).includes("sqrt(") && {
          [labels["batchRequests"]]:
            `${forms.symbols["batchRequests"].meaning}: a smooth maximum of those that the timer gathers and those with which the bottleneck just keeps up`,
        }),
      ...(hasOneWait && { [labels["wait"]]: waitMeaning(forms, needed["wait"]) }),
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
  const hasAll = (whole: readonly Term[], parts: readonly Term[]): boolean =>
    parts.every((one) => whole.map(textOf).includes(textOf(one)));
  const named = (part: Term): Term | undefined => {
    if (textOf(part) === textOf(utilization)) return symbol("utilization");
    if (part.kind !== "product" || utilization.kind !== "product" || utilization.factor !== 1)
      return undefined;
    if (!hasAll(part.over, utilization.over) || !hasAll(part.under, utilization.under)) return undefined;
    const rest = product([part], [utilization]);
    const inner = partsOf(rest).map((one) => replaced(one, named));
    return product([withParts(rest, inner), symbol("utilization")]);
  };
  const earlier = Object.keys(neededFor(system, ["utilization"]));
  return mapValues(system, (term, name) => (earlier.includes(name) ? term : replaced(term, named)));
}
