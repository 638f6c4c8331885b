/**
 * The points of a sweep: a grid of axes, axes that go together, and what a filter leaves.
 *
 * A point is plain data. Its canonical text is its key: results are named by it and its random numbers derive from
 * it, so a point's numbers do not change when other points come or go.
 */

import { DomainError, show, UsageError } from "../core/errors.ts";
import { canonicalJson } from "../core/system.ts";
import { type Dimension, parseQuantity } from "../core/units.ts";
import { askedAt } from "./own-function.ts";

/** What may be swept: quantities as SI numbers, words and switches. */
export type PointValue = number | string | boolean;
/** The values of one point, by parameter. */
export type PointShape = Readonly<Record<string, PointValue>>;
/** Points whose parameters are all numbers: what a study has unless its functions say otherwise. */
export type NumericPoint = Readonly<Record<string, number>>;
/** Values to take for each parameter. */
export type Axes<P> = { readonly [K in keyof P]?: readonly P[K][] };

/** A factor of the grid: one axis, or several that go together, value by value. */
export interface GridFactor {
  readonly names: readonly string[];
  /** One list a name, all of one length. */
  readonly values: readonly (readonly PointValue[])[];
}

/** More points than this are refused: see `maxPoints`. */
export const MAX_POINTS = 1_000_000;

const NAME = /^[A-Za-z][\w-]*$/;
/** Names that columns of a result have. */
const TAKEN = ["point", "state", "reason", "replications", "operations", "ok", "failed", "unknown", "warmUp"];

function checkAxes(verb: "sweep" | "zip", axes: unknown): void {
  if (axes === null || typeof axes !== "object" || Array.isArray(axes))
    throw new UsageError(
      `study: ${verb} needs lists by parameter such as { rate: [100, 200] }, got ${show(axes)}`,
    );
}

/** Reads the axes of one `sweep` call: each is a factor of its own. */
export function gridFactors(axes: Readonly<Record<string, unknown>>): GridFactor[] {
  checkAxes("sweep", axes);
  return Object.entries(axes).map(([name, values]) => ({
    names: [name],
    values: [axis("sweep", name, values)],
  }));
}

/** Reads the axes of one `zip` call: together they are one factor. */
export function zipFactor(axes: Readonly<Record<string, unknown>>): GridFactor {
  checkAxes("zip", axes);
  const names = Object.keys(axes);
  if (names.length === 0) throw new UsageError("study: zip must name at least 1 parameter, got {}");
  const values = names.map((name) => axis("zip", name, axes[name]));
  const odd = values.findIndex((list) => list.length !== values[0].length);
  if (odd >= 0) {
    throw new DomainError(
      `study: zip lists must have equal lengths, got ${values[0].length} of ${names[0]} and ${values[odd].length} of ${names[odd]}`,
    );
  }
  return { names, values };
}

function axis(verb: "sweep" | "zip", name: string, given: unknown): readonly PointValue[] {
  if (!NAME.test(name) || TAKEN.includes(name))
    throw new DomainError(
      `study: ${verb} parameter must be a name of letters and digits other than ${TAKEN.join(", ")}, got ${show(name)}`,
    );
  if (!Array.isArray(given))
    throw new DomainError(`study: ${verb} ${name} must be a list of values, got ${show(given)}`);
  if (given.length === 0) throw new DomainError(`study: ${verb} ${name} must hold at least 1 value, got []`);
  // Of more than may be swept by default the points are compared, one by one.
  const isMany = given.length > MAX_POINTS;
  const seen = new Set<unknown>();
  for (const value of given) {
    const fine = typeof value === "string" || typeof value === "boolean" || Number.isFinite(value);
    if (!fine)
      throw new DomainError(
        `study: ${verb} ${name} must hold finite numbers, texts or switches, got ${show(value)}`,
      );
    // Values that go together may repeat one by one; the points are checked as wholes.
    if (isMany) continue;
    if (verb === "sweep" && seen.has(value))
      throw new DomainError(`study: ${verb} ${name} must hold each value once, got ${show(value)} twice`);
    seen.add(value);
  }
  return isMany ? given : [...(given as PointValue[])];
}

/** Number of points of the whole grid, before any filter. */
export function gridSize(factors: readonly GridFactor[]): number {
  return factors.reduce((product, factor) => product * factor.values[0].length, 1);
}

/**
 * All points, one step each: the first factor varies slowest. Without a factor, the one empty point.
 *
 * @throws DomainError when a parameter is named twice, a filter leaves nothing, or two points are equal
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
    if (!filters.every((keep) => askedAt("filter", point, () => keep(point)))) continue;
    const key = pointKey(point);
    if (keys.has(key)) throw new DomainError(`study: points must differ, got ${key} twice`);
    keys.add(key);
    kept.push(point);
  }
  if (kept.length === 0) throw new DomainError(`study: filter must leave at least 1 point, got 0 of ${size}`);
  return kept;
}

/** One point of a grid, by its number. */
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

/** The canonical text of a point: parameters in alphabetical order. */
export function pointKey(point: PointShape): string {
  return canonicalJson(point);
}

/** The distinct values of a parameter over some points, in order of appearance. */
export function valuesOfParameter(points: readonly PointShape[], name: string): PointValue[] {
  return [...new Set(points.map((point) => point[name]))];
}

/** Turns texts into SI numbers or booleans, in each list that consists only of such texts. */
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

/** Replaces or adds single axes. Of a zipped factor, it keeps the entries that have one of the new values. */
export function replaceAxes(factors: readonly GridFactor[], axes: readonly GridFactor[]): GridFactor[] {
  const result = [...factors];
  for (const axis of axes) {
    const [[name], [wanted]] = [axis.names, axis.values];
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
