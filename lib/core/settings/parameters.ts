/**
 * Parameter tables, which declare settings once for protocols, models, and the command line.
 *
 * A table gives each parameter's dimension, range, default, meaning, and source. `readParameters` converts
 * user input (SI numbers, branded quantities, or strings with units) to a complete set of SI values. It
 * rejects unknown names, missing values, and out-of-range values with errors such as `mg1: serviceScv must be
 * >= 0, got -1`.
 */

import { withUnitTexts } from "../cell-units.ts";
import {
  type Distribution,
  type DistributionInput,
  distributionFrom,
  toDistribution,
} from "../distributions.ts";
import { checkNames, DomainError, show } from "../errors.ts";
import { type DataOf, type DataParameter, isData, readData } from "./data-settings.ts";
import { checkNumber, domainText, fillTable, type NumberParameter, readNumber } from "./numbers.ts";
import type { FlaggedParameter } from "./setting-flags.ts";

export { checkNumber, domainText, type NumberParameter };

/** Declares a boolean parameter. */
export interface BooleanParameter {
  readonly kind: "boolean";
  readonly meaning: string;
  readonly default: boolean;
  readonly source?: string;
}

/** Declares a parameter that takes one of a fixed list of strings. */
export interface ChoiceParameter {
  readonly kind: "choice";
  readonly choices: readonly string[];
  readonly meaning: string;
  readonly default: string;
  readonly source?: string;
}

/**
 * Declares a numeric parameter that also accepts a distribution. If a distribution is given, the parameter's
 * value is the distribution's mean.
 */
export interface VaryingParameter extends NumberParameter {
  readonly varies: true;
}

export type Parameter =
  NumberParameter | FlaggedParameter | VaryingParameter | BooleanParameter | ChoiceParameter | DataParameter;
export type ParameterTable = Readonly<Record<string, Parameter>>;

/** The type of a parameter's value. */
export type ValueOf<P extends Parameter> = P extends BooleanParameter
  ? boolean
  : P extends ChoiceParameter
    ? P["choices"][number]
    : P extends DataParameter
      ? DataOf<P>
      : number;
/** The values of all parameters in a table, with defaults filled in. */
export type ValuesOf<T extends ParameterTable> = { readonly [K in keyof T]: ValueOf<T[K]> };
/** Caller input for a table. Every entry is optional, and quantities may be numbers or strings with units. */
export type GivenFor<T extends ParameterTable> = {
  readonly [K in keyof T]?:
    | (ValueOf<T[K]> extends number ? number | string : ValueOf<T[K]>)
    | (T[K] extends VaryingParameter ? DistributionInput : never)
    | (T[K] extends DataParameter ? unknown : never);
};

const isVarying = (p: Parameter): p is VaryingParameter => "varies" in p && p.varies;

/** Describes the values that a parameter accepts, for help text and reference tables. */
export function valuesText(p: Parameter): string {
  if (p.kind === "boolean") return "true or false";
  if (p.kind === "choice") return p.choices.join(", ");
  if (p.kind === "text") return "a string";
  if (p.kind === "distribution") return "a distribution";
  if (p.kind === "list") return `a list, each ${valuesText(p.of)}`;
  if (p.kind === "table") return `a list of { ${Object.keys(p.fields).join(", ")} }`;
  return isVarying(p) ? `${domainText(p)}, or a distribution` : domainText(p);
}

/**
 * Parses and validates the value of one parameter.
 *
 * @param text true if values come from a command line, where `7` and `true` are strings
 * @throws DomainError if the value has the wrong type or is out of range
 * @throws UsageError if a choice is unknown
 */
export function readParameter(
  where: string,
  name: string,
  given: unknown,
  p: Parameter,
  text = false,
): number | boolean | string {
  if (isData(p)) return readData(where, name, given, p, readParameter) as string;
  if (p.kind === "boolean") {
    const value = text && given === "true" ? true : text && given === "false" ? false : given;
    if (typeof value !== "boolean")
      throw new DomainError(`${where}: ${name} must be true or false, got ${show(given)}`);
    return value;
  }
  if (p.kind === "choice") {
    if (typeof given !== "string")
      throw new DomainError(`${where}: ${name} must be one of ${p.choices.join(", ")}, got ${show(given)}`);
    if (!p.choices.includes(given)) checkNames(where, name, [given], p.choices);
    return given;
  }
  return readNumber(where, name, given, p, text);
}

/** Returns the key that stores a setting's full distribution. The setting's own key stores the mean. */
const distributionKey = (name: string): string => `${name}Law`;

/** Returns true if a value is a distribution: an object, or a string such as `exponential(mean=1 ms)`. */
const isDistributionInput = (given: unknown): boolean =>
  (typeof given === "object" && given !== null) || (typeof given === "string" && /[({]/.test(given));

/** Parses a distribution and checks that its mean is in range and that it has no negative values. */
function readDistribution(where: string, name: string, given: unknown, p: NumberParameter): Distribution {
  const distribution = toDistribution(`${where}: ${name}`, given as DistributionInput, p.dimension);
  checkNumber(where, `mean of ${name}`, distribution.mean, p);
  if (distribution.minimum < 0)
    throw new DomainError(`${where}: ${name} must never be negative, got ${show(given)}`);
  return distribution;
}

/** Returns the distribution that was given for a setting, or null if the setting is a plain number. */
export function lawOfSetting(settings: Readonly<Record<string, unknown>>, name: string): Distribution | null {
  const text = settings[distributionKey(name)];
  return typeof text === "string" ? distributionFrom(JSON.parse(text)) : null;
}

interface Presets {
  readonly implies?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/** Gives some choices of a parameter their own defaults for the table's other parameters. */
export const withPresets = <const P extends ChoiceParameter>(implies: Presets["implies"], p: P): P => ({
  implies,
  ...p,
});

/** Adds the values that the given choices imply, unless they are given too. */
function withImplied(table: ParameterTable, given: Readonly<Record<string, unknown>>): typeof given {
  const implied = Object.entries(table).flatMap(([key, p]) =>
    Object.entries((p as Presets).implies?.[String(given[key])] ?? {}),
  );
  const missing = implied.filter(([key]) => given[key] === undefined);
  return missing.length === 0 ? given : { ...given, ...Object.fromEntries(missing) };
}

/**
 * Parses and validates settings against a parameter table, and fills in the defaults.
 *
 * If a numeric setting is given as a distribution, its value is the mean. `lawOfSetting` returns the full
 * distribution.
 *
 * @throws UsageError if a name is unknown or a required value is missing
 * @throws DomainError if a value is out of range
 */
export function readParameters<T extends ParameterTable>(
  where: string,
  table: T,
  given: Readonly<Record<string, unknown>>,
  options: { readonly text?: boolean } = {},
): ValuesOf<T> {
  const { text = false } = options;
  const distributions: Record<string, string> = {};
  const stated = withImplied(table, withUnitTexts(given));
  const filled = fillTable<Parameter>(where, table, stated, (name, value, p) => {
    if (!isVarying(p) || !isDistributionInput(value)) return readParameter(where, name, value, p, text);
    const distribution = readDistribution(where, name, value, p);
    distributions[distributionKey(name)] = JSON.stringify(distribution.spec);
    return distribution.mean;
  });
  // Defaults of structured settings are written in user syntax, so they need parsing too.
  for (const [name, p] of Object.entries(table))
    if (isData(p) && filled[name] === p.default) filled[name] = readParameter(where, name, p.default, p);
  return { ...filled, ...distributions } as ValuesOf<T>;
}
