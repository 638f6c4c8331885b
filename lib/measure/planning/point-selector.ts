/** Selects some points of a sweep, by their values or with a function. */
import { withUnitTexts } from "../../core/cell-units.ts";
import { checkNames, show, UsageError } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import { callAtPoint } from "./point-function.ts";
import { type PointShape, type PointValue, withQuantities } from "./points.ts";

/** A predicate, or the value or values that each named parameter must have. */
export type PointSelector<P> =
  ((point: P) => boolean) | Readonly<Record<string, PointValue | readonly PointValue[]>>;

/**
 * Converts a selector to a predicate. Values may have units, such as `"4 KiB"`. The predicate throws a
 * UsageError if the selector names a parameter that the point does not have.
 */
export function readSelector<P>(
  where: string,
  selector: PointSelector<P>,
  unitOf: (parameter: string) => Dimension,
): (point: PointShape) => boolean {
  if (typeof selector === "function")
    return (point) => Boolean(callAtPoint("where", point, () => selector(point as P)));
  if (selector === null || typeof selector !== "object" || Array.isArray(selector))
    throw new UsageError(
      `${where} must be a function or values such as { protocol: "Raft" }, got ${show(selector)}`,
    );
  const written = Object.fromEntries(
    Object.entries(withUnitTexts(selector)).map(([name, values]) => [name, [values].flat()]),
  );
  const parsed = (name: string, value: PointValue): PointValue =>
    (withQuantities({ [name]: [value] }, unitOf)[name] as PointValue[])[0];
  const equal = (a: PointValue, b: PointValue): boolean =>
    a === b || (typeof a === "number" && typeof b === "number" && Math.abs(a - b) <= 1e-9 * Math.abs(a));
  return (point) => {
    checkNames(where, "swept parameter", Object.keys(written), Object.keys(point));
    return Object.keys(written).every((name) =>
      written[name].some((value) => value === point[name] || equal(parsed(name, value), point[name])),
    );
  };
}
