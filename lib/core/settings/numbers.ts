/** Numeric parameters: declaration, validation, and descriptions of their valid ranges. */
import { checkNames, DomainError, show, UsageError } from "../errors.ts";
import { type Dimension, parseQuantity, SI_UNIT } from "../units.ts";

/**
 * Declares a numeric parameter. Bounds are in SI units: `min` and `max` are inclusive, `above` and `below`
 * exclusive.
 */
export interface NumberParameter {
  readonly kind?: "number";
  readonly dimension: Dimension;
  readonly meaning: string;
  readonly default?: number;
  readonly integer?: boolean;
  readonly min?: number;
  readonly above?: number;
  readonly max?: number;
  readonly below?: number;
  /** LaTeX symbol for the parameter in equations. */
  readonly tex?: string;
  /** Source of the default value. */
  readonly source?: string;
}

/** The valid values of a number. A parameter is one such range. */
export type NumberRange = Omit<NumberParameter, "meaning"> & { readonly meaning?: string };

/** Describes a parameter's valid range, such as `an integer >= 1`, `> 0 s`, or `>= 0 and <= 1`. */
export function domainText(p: NumberRange): string {
  const unit = p.dimension === "one" ? "" : ` ${SI_UNIT[p.dimension]}`;
  const bounds = [
    p.min === undefined ? "" : `>= ${p.min}${unit}`,
    p.above === undefined ? "" : `> ${p.above}${unit}`,
    p.max === undefined ? "" : `<= ${p.max}${unit}`,
    p.below === undefined ? "" : `< ${p.below}${unit}`,
  ].filter((text) => text !== "");
  if (p.integer) return ["an integer", bounds.join(" and ")].filter((t) => t !== "").join(" ");
  return bounds.length === 0 ? "finite" : bounds.join(" and ");
}

/**
 * Checks that a value is a finite number within a parameter's range, and returns it.
 *
 * @param where prefix for the error message, such as the model's name
 * @throws DomainError if the value is not a finite number or is out of range
 */
export function checkNumber(where: string, name: string, value: unknown, p: NumberRange): number {
  const ok =
    typeof value === "number" &&
    Number.isFinite(value) &&
    (!p.integer || Number.isInteger(value)) &&
    (p.min === undefined || value >= p.min) &&
    (p.above === undefined || value > p.above) &&
    (p.max === undefined || value <= p.max) &&
    (p.below === undefined || value < p.below);
  if (!ok) throw new DomainError(`${where}: ${name} must be ${domainText(p)}, got ${show(value)}`);
  return value as number;
}

/**
 * Parses and validates a number or a string with a unit.
 *
 * @param text true if values come from a command line, where even plain numbers are strings
 */
export function readNumber(
  where: string,
  name: string,
  given: unknown,
  p: NumberRange,
  text = false,
): number {
  // In code, a string for a dimensionless parameter is likely a mistake, unless it is a percentage.
  const isQuantity = typeof given === "string" && (text || p.dimension !== "one" || given.endsWith("%"));
  return checkNumber(
    where,
    name,
    isQuantity ? parseQuantity(`${where}: ${name}`, given, p.dimension) : given,
    p,
  );
}

/**
 * Returns a value for each parameter in `table`, taken from `given` or else from its default.
 *
 * @param read parses and validates one given value
 * @throws UsageError if a name is unknown or a required value is missing
 */
export function fillTable<P extends { readonly meaning: string; readonly default?: unknown }>(
  where: string,
  table: Readonly<Record<string, P>>,
  given: Readonly<Record<string, unknown>>,
  read: (name: string, value: unknown, parameter: P) => unknown,
): Record<string, unknown> {
  checkNames(where, "parameter", Object.getOwnPropertyNames(given), Object.keys(table));
  const filled: Record<string, unknown> = {};
  for (const [name, p] of Object.entries(table)) {
    const value = Object.hasOwn(given, name) ? given[name] : undefined;
    if (value === undefined && p.default === undefined) {
      const rule = "dimension" in p ? domainText(p as unknown as NumberParameter) : "given";
      throw new UsageError(`${where}: ${name} is missing (${p.meaning}; must be ${rule})`);
    }
    filled[name] = value === undefined ? p.default : read(name, value, p);
  }
  return filled;
}
