/** A user's named equations, which are typeset, evaluated, plotted, and compared from one text. */

import type { Chart } from "../charts/chart.ts";
import { inspect } from "../charts/display-symbols.ts";
import { withUnitTexts } from "../core/cell-units.ts";
import { checkNames, nearest, show, UsageError } from "../core/errors.ts";
import { type Dimension, SI_UNIT } from "../core/units.ts";
import type { EquationModel } from "../formula/short-equations.ts";
import { isEquation } from "../formula/short-equations.ts";
import { statementsOf } from "../formula/statement-list.ts";
import { firstAccepted, likelyScopes, REREAD, readingsIn } from "../measure/comparison/formula-scope.ts";
import { namedEquations, vocabularyWith } from "../measure/comparison/stated-model.ts";
import { type PointValue, withQuantities } from "../measure/planning/points.ts";
import { protocolIndex, protocolNamed } from "../protocols/index.ts";
import { allOwnProtocols, ownProtocols } from "../protocols/registry.ts";
import { parameterTitle } from "../views/plots/figure-text.ts";
import { sweepModel } from "../views/plots/model-sweep.ts";
import type { SweepPlotOptions } from "../views/plots/sweep-options.ts";
import { dimensionsOf } from "./systems.ts";

type Units = Readonly<Record<string, Dimension>>;

export interface FormulaOptions {
  /** The LaTeX of any name, or its LaTeX and meaning, as in `{ busy: "\\rho", send: { meaning: "time per copy" } }`. */
  readonly symbols?: Readonly<Record<string, string | { readonly tex?: string; readonly meaning?: string }>>;
  /** The dimensions of swept parameters that are not settings, such as `{ copies: "one", wait: "time" }`. */
  readonly units?: Readonly<Record<string, Dimension>>;
}

/** Named equations. Call the formula with its settings to evaluate it, or pass it to `compareWith`. */
export interface Formula extends EquationModel {
  /**
   * Charts the formula alone, without a simulation.
   *
   * @param settings a value for each setting that the formula reads. The lists are swept.
   */
  plot(
    settings: Readonly<Record<string, PointValue | readonly PointValue[]>>,
    options?: SweepPlotOptions,
  ): Chart;
}

/** Longest meaning of a setting that fits in a list of symbols. */
const MAX_MEANING = 90;

/** Returns the meaning of a protocol's own setting, if it is short and no other protocol gives it another. */
function meaningAmong(systems: readonly string[], name: string): string | undefined {
  const [meaning, ...others] = new Set(
    systems.flatMap((one) => protocolNamed(one).parameters[name]?.meaning ?? []),
  );
  return others.length === 0 && meaning?.length <= MAX_MEANING ? meaning : undefined;
}

/**
 * Defines a formula over the names of settings. A cell that ends with it shows it typeset, with its symbols.
 *
 * Each line defines a metric or an intermediate value, or states a condition for a steady state. Numbers may have
 * units, and bytes convert to bits. `k = ? us` declares a constant that a sweep fits. A comment after `#`
 * gives the meaning of the name that its line defines. Without a metric, the last quantity is the result, which can be
 * evaluated and plotted.
 *
 * In a study, the names are those of its systems. Alone, a formula takes them from the simulation or protocol of
 * yours that declares the most of them, and else from the shipped protocols.
 *
 * @param name the name in tables and legends. It may be left out.
 * @throws DomainError for inconsistent units or an unknown name. A name that a protocol may still declare is
 *   rejected at the formula's first use.
 * @example
 * formula("Two copies", "commitLatency = rtt + 2 * payload / bandwidth")({ rtt: "1 ms", payload: "1 kB", bandwidth: "8 Mbit/s" }).commitLatency; // => 0.003
 */
export function formula(name: string, equations?: string, options: FormulaOptions = {}): Formula {
  const text = equations ?? name;
  if (typeof name !== "string" || typeof text !== "string" || !isEquation(text))
    throw new UsageError(
      `formula needs a name and equations, such as formula("One round trip", "commitLatency = rtt"), got ${show(text)}`,
    );
  checkNames("formula", "option", Object.keys(options), ["symbols", "units"]);
  checkNames("formula", "unit", Object.values(options.units ?? {}), Object.keys(SI_UNIT));
  let mayBeDeclaredLater = false;
  const read = (ofStudy: Units = {}): Formula =>
    formulaOf(text, equations === undefined ? undefined : name, options, ofStudy, (isTypo) => {
      mayBeDeclaredLater = !isTypo;
    });
  const built = (): Formula => {
    const [usual, ...others] = readingsIn(likelyScopes(text), read);
    return Object.assign(others.length === 0 ? usual : withOtherReadings(usual, others), { [REREAD]: read });
  };
  try {
    return built();
  } catch (error) {
    if (mayBeDeclaredLater) return atFirstUse(built);
    throw error;
  }
}

/** Returns a formula that is read when it is first used, by which time the file of its protocol has loaded. */
function atFirstUse(built: () => Formula): Formula {
  let known: Formula | undefined;
  const now = (): Formula => (known ??= built());
  // A console inspects the target of a proxy without its traps.
  const target = Object.assign(() => {}, { [inspect.custom]: () => String(now()) });
  return new Proxy(target, {
    apply: (_, self, given) => Reflect.apply(now(), self, given),
    get: (_, key) => Reflect.get(now(), key),
    has: (_, key) => Reflect.has(now(), key),
    ownKeys: () => Reflect.ownKeys(now()),
    getOwnPropertyDescriptor: (_, key) => Reflect.getOwnPropertyDescriptor(now(), key),
  }) as unknown as Formula;
}

/** Lets the settings of a call choose among the readings of a formula, if the usual one rejects their units. */
function withOtherReadings(usual: Formula, others: readonly Formula[]): Formula {
  const trying =
    (methodOf: (model: Formula) => (...given: never[]) => unknown) =>
    (...given: never[]): unknown =>
      firstAccepted([usual, ...others], (model) => methodOf(model)(...given));
  const call = Object.defineProperties(
    trying((model) => model),
    Object.getOwnPropertyDescriptors(usual),
  );
  return Object.assign(call as never, {
    evaluate: trying((model) => model.evaluate),
    plot: trying((model) => model.plot),
  });
}

/**
 * Reads a formula for the user's protocols that are in scope, and for the settings of a study.
 *
 * @param onUnknown called before an unknown name is rejected, with whether it resembles a known one
 */
function formulaOf(
  text: string,
  name: string | undefined,
  options: FormulaOptions,
  ofStudy: Units,
  onUnknown: (isTypo: boolean) => void,
): Formula {
  const { symbols = {}, units = {} } = options;
  const [others, own] = [allOwnProtocols(), ownProtocols()].map((all) =>
    all.map(({ protocol }) => protocol.name),
  );
  // If protocols give one name different dimensions, those in scope win, and then the first shipped one.
  const systems = [...[...protocolIndex.keys()].reverse(), ...own];
  const notation = Object.entries(symbols).map(([key, one]) => [
    key,
    typeof one === "string" ? { tex: one } : one,
  ]);
  const vocabulary = {
    ...vocabularyWith({ ...dimensionsOf(others), ...dimensionsOf(systems), ...ofStudy, ...units }),
    needsNoMetric: true,
    meaningOf: (key: string) =>
      key in units ? undefined : (meaningAmong(systems, key) ?? parameterTitle(key)),
    notation: Object.fromEntries(notation),
    advice(key: string): string {
      onUnknown(nearest(key, Object.keys(vocabulary.settings)) !== undefined);
      return `; for an input of your own, pass { units: { ${key}: "time" } }, or "rate" or "one"`;
    },
  };
  const model = namedEquations(text, vocabulary, [], name);
  checkNames(
    "formula",
    "symbol",
    Object.keys(symbols),
    model.symbols().map((row) => row.name),
  );
  const plot: Formula["plot"] = (settings = {}, plotOptions = {}) => {
    const entries = Object.entries(withUnitTexts(settings)).filter(
      ([key, value]) => key in model.inputs || Array.isArray(value),
    );
    const axes = Object.fromEntries(entries.filter(([, value]) => Array.isArray(value)));
    const needed = Object.keys(model.inputs).filter((key) => model.inputs[key].default === undefined);
    if (Object.keys(axes).length === 0 || needed.some((key) => !(key in settings)))
      throw new UsageError(
        `${model.id}: plot needs a value for each of ${needed.join(", ")}, and a list for the x axis, as in plot({ ${needed.map((key, i) => `${key}: ${i === 0 ? "[…]" : "…"}`).join(", ")} })`,
      );
    const swept = withQuantities(axes, (key) => vocabulary.settings[key] ?? "one") as Record<
      string,
      PointValue[]
    >;
    return sweepModel(model, swept, Object.fromEntries(entries)).plot(plotOptions);
  };
  const asText = (): string => [`${model.title}:`, ...statementsOf(text)].join("\n  ");
  return Object.assign(model, { plot, toString: asText, [inspect.custom]: asText });
}
