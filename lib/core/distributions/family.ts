/**
 * Declares a distribution family: its name, its parameters and their valid ranges, and its constructor.
 *
 * A distribution can be created by a factory function, from a spec object, or from a string. All three ways
 * use this declaration, so they report the same error for a bad value.
 */
import { UsageError } from "../errors.ts";
import { fillTable, type NumberParameter, readNumber } from "../settings/numbers.ts";
import type { Dimension } from "../units.ts";
import type { Distribution } from "./distribution.ts";

/** One parameterization of a family. `make` receives validated values in SI units. */
export interface Form {
  parameters(dimension: Dimension): Readonly<Record<string, NumberParameter>>;
  make(where: string, values: Readonly<Record<string, number>>): Distribution;
}

/**
 * Converts a component of a composite distribution (an object, spec, number, or string) to a distribution.
 */
export type Reader = (where: string, given: unknown) => Distribution;

/**
 * Builds a distribution whose parameters include lists or other distributions, which a `Form` cannot express.
 */
export type DataReader = (
  where: string,
  data: Readonly<Record<string, unknown>>,
  read: Reader,
  dimension: Dimension,
  /** True if numbers are given as strings. */
  text: boolean,
) => Distribution;

export interface Family {
  readonly name: string;
  /**
   * An example of the family's syntax, shown in errors and help. The example is in string syntax if the
   * family can be written as a string, and in TypeScript otherwise.
   */
  readonly example: string;
  readonly forms: readonly Form[];
  readonly fromData?: DataReader;
  /** Parses the whole string, for families whose arguments are not `name=value` pairs. */
  readonly fromText?: (where: string, text: string, read: Reader) => Distribution;
}

/**
 * Picks the parameterization that best matches the caller's input: the one for which `given` supplies the
 * largest fraction of the parameters.
 */
function formFor(family: Family, given: Readonly<Record<string, unknown>>, dimension: Dimension): Form {
  if (family.forms.length === 1) return family.forms[0];
  const score = (form: Form) => {
    const names = Object.keys(form.parameters(dimension));
    return names.filter((name) => Object.hasOwn(given, name)).length / names.length;
  };
  let best = family.forms[0];
  for (const form of family.forms) if (score(form) > score(best)) best = form;
  return best;
}

/**
 * Creates a distribution from named parameters, each a number or a string with a unit.
 *
 * @param text true if all values are strings, so that `"3"` is accepted as a number
 * @throws UsageError if a parameter is unknown or missing
 * @throws DomainError if a value is out of range
 */
export function make(
  where: string,
  family: Family,
  given: Readonly<Record<string, unknown>>,
  dimension: Dimension = "time",
  text = false,
): Distribution {
  if (given === null || typeof given !== "object")
    throw new UsageError(`${where}: parameters are missing (write ${family.example})`);
  const form = formFor(family, given, dimension);
  const values = fillTable(where, form.parameters(dimension), given, (name, value, parameter) =>
    readNumber(where, name, value, parameter, text),
  );
  return form.make(where, values as Readonly<Record<string, number>>);
}
