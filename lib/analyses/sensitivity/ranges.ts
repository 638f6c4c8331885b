/** Parses the ranges of uncertain parameters, such as `[800, 1200]` or `"±20%"`. */

import { type Distribution, toDistribution } from "../../core/distributions.ts";
import { DomainError, orElse, REJECTIONS, show, UsageError } from "../../core/errors.ts";
import { type Dimension, parseQuantity, SI_UNIT } from "../../core/units.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";

/**
 * The range of an uncertain parameter. Give either both ends, as in `[800, 1200]` or `["8 ms", "12 ms"]`, or
 * a distance from the base value, as in `"±20%"` or `"±2 ms"`.
 */
export type UncertainRange = string | readonly [from: number | string, to: number | string];

/** A parameter with its parsed range, in SI units. */
export interface UncertainParameter {
  readonly name: string;
  readonly from: number;
  readonly to: number;
  readonly dimension: Dimension;
  /** True if the system accepts only integer values of this parameter. */
  readonly isWhole: boolean;
}

/** The parameters to vary and the base point around which they are varied. */
export interface UncertainPoint {
  readonly parameters: readonly UncertainParameter[];
  readonly centre: PointShape;
}

/** Returns true if a valid system can be built at a point. */
type Accepts = (point: PointShape) => boolean;

const AROUND = /^\s*(?:±|\+\/?-)\s*(.+?)\s*$/;
const PERCENT = /^(\d+(?:\.\d+)?|\.\d+)\s*%$/;

/**
 * Parses the ranges and determines the base point.
 *
 * @param at base values of the parameters. Relative ranges such as `"±20%"` refer to these values, and a
 *   parameter without a range stays at its base value.
 * @param unitOf returns the dimension that a parameter's name implies
 */
export function readRanges(
  where: string,
  ranges: Readonly<Record<string, UncertainRange>>,
  at: Readonly<Record<string, PointValue>>,
  unitOf: (name: string) => Dimension,
  accepts: Accepts,
): UncertainPoint {
  const isObject = ranges !== null && typeof ranges === "object" && !Array.isArray(ranges);
  if (!isObject || Object.keys(ranges).length === 0)
    throw new UsageError(
      `${where} needs a range for each uncertain parameter, such as { rate: [800, 1200] }, got ${show(ranges)}`,
    );
  const values = Object.fromEntries(
    Object.entries(at).map(([name, value]) => [
      name,
      quantityOf(`${where}: at.${name}`, value, unitOf(name)),
    ]),
  );
  const ends = Object.entries(ranges).map(([name, range]) => {
    const dimension = [range, at[name]].flat().flatMap((text) => dimensionOf(text) ?? [])[0] ?? unitOf(name);
    const isAround = typeof range === "string";
    return { name, dimension, isAround, ...endsOf(where, name, range, values[name], dimension) };
  });
  const middles = ends.map(({ name, from, to }) => [name, values[name] ?? (from + to) / 2] as const);
  const centre: Record<string, PointValue> = { ...values, ...Object.fromEntries(middles) };
  const parameters = ends.map((one) => wholeIfNeeded(where, one, centre, accepts));
  for (const { name, isWhole } of parameters)
    if (isWhole && values[name] === undefined) centre[name] = Math.round(Number(centre[name]));
  return { parameters, centre };
}

function endsOf(
  where: string,
  name: string,
  range: UncertainRange,
  value: PointValue | undefined,
  dimension: Dimension,
): { readonly from: number; readonly to: number } {
  const of = `${where}: ${name}`;
  if (typeof range === "string") return around(of, name, range, value, dimension);
  if (!Array.isArray(range) || range.length !== 2)
    throw new UsageError(`${of} must be a range such as [800, 1200] or "±20%", got ${show(range)}`);
  const [from, to] = range.map((end) => quantityOf(of, end, dimension));
  if (typeof from !== "number" || typeof to !== "number")
    throw new UsageError(
      `${of} must be two numbers, got ${show(range)}. Use compareDesigns for non-numeric alternatives`,
    );
  if (!(from < to)) throw new DomainError(`${of} must go from low to high, got ${show(from)} to ${show(to)}`);
  if (typeof value === "number" && !(from <= value && value <= to))
    throw new DomainError(
      `${of} must have its base value (set with the "at" option) between ${show(from)} and ${show(to)}, got ${show(value)}`,
    );
  return { from, to };
}

function around(
  of: string,
  name: string,
  text: string,
  value: PointValue | undefined,
  dimension: Dimension,
): { readonly from: number; readonly to: number } {
  const distance = AROUND.exec(text)?.[1];
  if (distance === undefined)
    throw new UsageError(`${of} must be a range such as [800, 1200] or "±20%", got ${show(text)}`);
  if (typeof value === "string")
    throw new DomainError(
      `${of} must have a number as its base value (set with the "at" option), got ${show(value)}`,
    );
  if (typeof value !== "number")
    throw new UsageError(
      `${of} has the range ${show(text)} but no base value. Set one with { at: { ${name}: … } }, or give both ends, such as [800, 1200]`,
    );
  const share = PERCENT.exec(distance)?.[1];
  const radius =
    share === undefined ? parseQuantity(of, distance, dimension) : (Math.abs(value) * Number(share)) / 100;
  if (!(radius > 0))
    throw new DomainError(
      `${of} must have a range of nonzero width, got ${show(text)} around ${show(value)}`,
    );
  return { from: value - radius, to: value + radius };
}

/** Converts a quantity to SI units. Values that are not quantities are returned unchanged. */
function quantityOf(where: string, value: PointValue, dimension: Dimension): PointValue {
  if (typeof value === "number" && !Number.isFinite(value))
    throw new DomainError(`${where} must be finite, got ${show(value)}`);
  if (typeof value !== "string") return value;
  const kind = dimensionOf(value) ?? (/^\s*[\d.+-]/.test(value) ? dimension : undefined);
  return kind === undefined ? value : parseQuantity(where, value, kind);
}

/** Returns the dimension implied by a quantity's unit, or undefined if it has no unit. */
export function dimensionOf(value: unknown): Dimension | undefined {
  const text = typeof value === "string" ? (AROUND.exec(value)?.[1] ?? value) : undefined;
  if (text === undefined) return undefined;
  return (Object.keys(SI_UNIT) as Dimension[]).find((dimension) => {
    if (dimension === "one") return false;
    try {
      parseQuantity("", text, dimension);
      return true;
    } catch {
      return false;
    }
  });
}

/**
 * Rounds the ends of a range inward if the system accepts only integers for the parameter, such as a number
 * of servers.
 */
function wholeIfNeeded(
  where: string,
  { isAround, ...given }: Omit<UncertainParameter, "isWhole"> & { readonly isAround: boolean },
  centre: PointShape,
  accepts: Accepts,
): UncertainParameter {
  const { name } = given;
  const middle = Math.round(Number(centre[name]));
  const isWhole = accepts({ ...centre, [name]: middle }) && !accepts({ ...centre, [name]: middle + 0.5 });
  if (!isWhole) return { ...given, isWhole };
  const from = Math.ceil(given.from - 1e-9);
  const to = Math.floor(given.to + 1e-9);
  if (from < to) return { ...given, from, to, isWhole };
  if (isAround) return { ...given, from: middle - 1, to: middle + 1, isWhole };
  throw new DomainError(
    `${where}: ${name} must have at least two integers in its range, got ${show(given.from)} to ${show(given.to)}`,
  );
}

/** Returns the distributions among the base values that have a range such as "±20%". Such a range scales them. */
export function lawsAround(
  ranges: Readonly<Record<string, UncertainRange>>,
  at: Readonly<Record<string, PointValue>> | undefined,
  unitOf: (name: string) => Dimension,
): Record<string, Distribution> {
  const entries = Object.entries(at ?? {}).flatMap(([name, text]) =>
    typeof ranges?.[name] === "string" && /[({]/.test(String(text))
      ? orElse(REJECTIONS, [], () => [[name, toDistribution(name, String(text), unitOf(name))] as const])
      : [],
  );
  return Object.fromEntries(entries);
}
