/**
 * Expands a sweep into points: a grid of independent and zipped axes, reduced by filters.
 *
 * A point is plain data, and its canonical JSON is its key. Results are identified by this key and seeds are
 * derived from it, so adding or removing other points does not change a point's results.
 */

import { DomainError, show, UsageError } from "../../core/errors.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import { type Dimension, parseQuantity } from "../../core/units.ts";
import { callAtPoint } from "./point-function.ts";

/** The value of a swept parameter: a number in SI units, a string, or a boolean. */
export type PointValue = number | string | boolean;
/** A point of a sweep, as a value for each parameter. */
export type PointShape = Readonly<Record<string, PointValue>>;
/** A point whose parameters are all numbers. */
export type NumericPoint = Readonly<Record<string, number>>;
/** The values to sweep for each parameter. */
export type Axes<P> = { readonly [K in keyof P]?: readonly P[K][] };

/** One dimension of the grid: a single parameter, or several zipped parameters that vary together. */
export interface GridFactor {
  readonly names: readonly string[];
  /** The values of each parameter in `names`. All lists have the same length. */
  readonly values: readonly (readonly PointValue[])[];
}

/** Default of the `maxPoints` option. */
export const MAX_POINTS = 1_000_000;

const NAME = /^[A-Za-z][\w-]*(?:\.[\w-]+)*$/;
/** Names that are reserved for result columns. */
const RESERVED_NAMES = [
  "point",
  "state",
  "reason",
  "replications",
  "operations",
  "ok",
  "failed",
  "unknown",
  "warmUp",
];

function checkAxes(verb: "sweep" | "zip", axes: unknown): void {
  if (axes === null || typeof axes !== "object" || Array.isArray(axes))
    throw new UsageError(
      `study: ${verb} needs a list of values for each parameter, such as { rate: [100, 200] }, got ${show(axes)}`,
    );
}

/** Validates the axes of a `sweep` call and returns one factor per parameter. */
export function gridFactors(axes: Readonly<Record<string, unknown>>): GridFactor[] {
  checkAxes("sweep", axes);
  return Object.entries(axes).map(([name, values]) => ({
    names: [name],
    values: [axis("sweep", name, values)],
  }));
}

/** Validates the axes of a `zip` call and combines them into one factor. */
export function zipFactor(axes: Readonly<Record<string, unknown>>): GridFactor {
  checkAxes("zip", axes);
  const names = Object.keys(axes);
  if (names.length === 0) throw new UsageError("study: zip must name at least 1 parameter, got {}");
  const values = names.map((name) => axis("zip", name, axes[name]));
  const odd = values.findIndex((list) => list.length !== values[0].length);
  if (odd >= 0) {
    throw new DomainError(
      `study: zip lists must have equal lengths, got ${values[0].length} for ${names[0]} and ${values[odd].length} for ${names[odd]}`,
    );
  }
  return { names, values };
}

/** Matches a path into a deployment's description, such as `stock.replicas`. */
const PATH = /^[^.=,]+\.[^=,]+$/;

function axis(verb: "sweep" | "zip", name: string, given: unknown): readonly PointValue[] {
  if (!(NAME.test(name) || PATH.test(name)) || RESERVED_NAMES.includes(name))
    throw new DomainError(
      `study: ${verb} parameter must be a name of letters and digits that is not reserved (${RESERVED_NAMES.join(", ")}), got ${show(name)}`,
    );
  if (!Array.isArray(given))
    throw new DomainError(`study: ${verb} ${name} must be a list of values, got ${show(given)}`);
  if (given.length === 0) throw new DomainError(`study: ${verb} ${name} must have at least 1 value, got []`);
  // Skip the duplicate check for huge lists. `expandPoints` still detects duplicate points.
  const isHuge = given.length > MAX_POINTS;
  const seen = new Set<unknown>();
  for (const value of given) {
    const isValid = typeof value === "string" || typeof value === "boolean" || Number.isFinite(value);
    if (!isValid)
      throw new DomainError(
        `study: ${verb} ${name} must contain only finite numbers, strings, or booleans, got ${show(value)}`,
      );
    // A zipped parameter may repeat a value, as long as the resulting points differ.
    if (isHuge) continue;
    if (verb === "sweep" && seen.has(value))
      throw new DomainError(`study: ${verb} ${name} must not repeat a value, got ${show(value)} twice`);
    seen.add(value);
  }
  return isHuge ? given : [...(given as PointValue[])];
}

/** Returns the number of points in the grid, before filtering. */
export function gridSize(factors: readonly GridFactor[]): number {
  return factors.reduce((product, factor) => product * factor.values[0].length, 1);
}

/**
 * Returns all points that pass the filters, with the first factor varying slowest. With no factors, the
 * result is a single empty point. Yields once per point, so that the caller can stay responsive.
 *
 * @throws UsageError if a parameter is swept twice
 * @throws DomainError if no point passes the filters, or if two points are equal
 */
export function* expandPoints(
  factors: readonly GridFactor[],
  filters: readonly ((point: PointShape) => boolean)[],
): Generator<void, PointShape[]> {
  const names = factors.flatMap((factor) => factor.names);
  const twice = names.find((name, i) => names.indexOf(name) !== i);
  if (twice !== undefined) throw new UsageError(`study: parameter ${twice} must be swept once, got it twice`);
  const kept: PointShape[] = [];
  const keys = new Set<string>();
  const size = gridSize(factors);
  for (let i = 0; i < size; i++) {
    yield;
    const point = pointAt(factors, i, size);
    if (!filters.every((keep) => callAtPoint("filter", point, () => keep(point)))) continue;
    const key = pointKey(point);
    if (keys.has(key)) throw new DomainError(`study: points must be distinct, got ${key} twice`);
    keys.add(key);
    kept.push(point);
  }
  if (kept.length === 0) throw new DomainError(`study: filter must leave at least 1 point, got 0 of ${size}`);
  return kept;
}

/** Returns the point at index `i` of the grid. */
function pointAt(factors: readonly GridFactor[], i: number, size: number): PointShape {
  const point: Record<string, PointValue> = {};
  let rest = i;
  let block = size;
  for (const { names, values } of factors) {
    block /= values[0].length;
    const at = Math.floor(rest / block);
    rest -= at * block;
    for (const [j, name] of names.entries()) point[name] = values[j][at];
  }
  return point;
}

/** Returns a point's key: its JSON with the parameters in alphabetical order. */
export function pointKey(point: PointShape): string {
  return canonicalJson(point);
}

/** Returns the distinct values of a parameter, in order of first appearance. */
export function valuesOfParameter(points: readonly PointShape[], name: string): PointValue[] {
  return [...new Set(points.map((point) => point[name]))];
}

/**
 * Parses strings such as "10 ms" and "true" into SI numbers and booleans. A list is left unchanged if any of
 * its strings cannot be parsed.
 */
export function withQuantities(
  axes: Readonly<Record<string, unknown>>,
  unitOf: (name: string) => Dimension,
): Record<string, unknown> {
  checkAxes("sweep", axes);
  const read = (name: string, value: unknown): unknown => {
    if (typeof value !== "string") return value;
    return value === "true" || value === "false"
      ? value === "true"
      : parseQuantity(name, value, unitOf(name));
  };
  return Object.fromEntries(
    Object.entries(axes).map(([name, values]) => {
      try {
        return [name, (values as unknown[]).map((value) => read(name, value))];
      } catch {
        return [name, values];
      }
    }),
  );
}

/**
 * Replaces or adds axes of a sweep. A parameter that is zipped with others cannot be replaced on its own.
 * Instead, only the zipped combinations in which that parameter has one of the new values are kept.
 */
export function replaceAxes(factors: readonly GridFactor[], axes: readonly GridFactor[]): GridFactor[] {
  const result = [...factors];
  for (const axis of axes) {
    const [name] = axis.names;
    const [wanted] = axis.values;
    const at = result.findIndex(({ names }) => names.includes(name));
    if (at < 0) result.push(axis);
    else if (result[at].names.length === 1) result[at] = axis;
    else {
      const { names, values } = result[at];
      const own = values[names.indexOf(name)];
      if (!wanted.every((value) => own.includes(value)))
        throw new DomainError(
          `study: ${name} is zipped with other parameters, so it must be among ${own.join(", ")}, got ${wanted.join(", ")}`,
        );
      result[at] = { names, values: values.map((list) => list.filter((_, i) => wanted.includes(own[i]))) };
    }
  }
  return result;
}
