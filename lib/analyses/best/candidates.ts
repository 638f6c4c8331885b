/** Lists the values of a setting among which `best` chooses at one point of a sweep. */
import { REJECTIONS, succeeds, UsageError } from "../../core/errors.ts";
import { numericSetting, settingAt } from "../../measure/comparison/bound-inputs.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { axisOf, type Span } from "../where-it-holds/axis.ts";
import { caseAt, type Subject } from "../where-it-holds/subject.ts";
import { type Between, betweenIn } from "./optimum.ts";

export const WHERE = "best";

/** A range with up to this many integers has them all. Any other gets a grid. */
const MAX_INTEGERS = 1000;
const GRID = { grid: 33, refine: 1 };
/** A count that is not below the cluster's size is searched up to this multiple of its value. */
const REACH = 4;

/** Returns the ends for a count without a range: from 1 to one less than the nodes, within the setting's own limits. */
function usualEnds(from: Subject, point: PointShape, name: string): number[] {
  // A scenario rejects an unknown name here, and lists the known ones.
  const at = caseAt(from, point);
  const declared = numericSetting(at.system.protocol, name);
  if (declared === undefined) caseAt(from, { ...point, [name]: 1 });
  if (!declared?.integer || name === "nodes")
    throw new UsageError(
      `${WHERE}: ${name} needs a range, such as { ${name}: "FROM:TO" } or --find ${name}=FROM:TO`,
    );
  const nodes = at.system.network.placement.length;
  const own = settingAt(at, name, "one") ?? 0;
  const highest = own < nodes ? nodes - 1 : REACH * own;
  return [Math.max(1, declared.min ?? 1), Math.min(highest, declared.max ?? highest)];
}

export interface Candidates {
  /** The values that the system accepts, in ascending order. */
  readonly values: readonly number[];
  /** Finds further ones, if those are only a grid. */
  readonly between: Between;
}

/** @param span has no values if the user gave no range */
export function candidatesAt(from: Subject, point: PointShape, span: Span): Candidates {
  const { name, isList } = span;
  const values = span.values.length > 0 ? span.values : usualEnds(from, point, name);
  const build = (value: number): unknown => caseAt(from, { ...point, [name]: value });
  const accepts = (value: number): boolean => succeeds(REJECTIONS, () => build(value));
  const [low, high] = values;
  const dimension = from.unitOf(name);
  const isCount = dimension === "one" && values.every(Number.isInteger) && !accepts(low + 0.5);
  const all = isList
    ? values
    : isCount && high - low < MAX_INTEGERS
      ? Array.from({ length: high - low + 1 }, (_, i) => low + i)
      : axisOf({ ...span, values }, dimension, GRID, accepts).grid;
  const accepted = all.filter(accepts);
  if (accepted.length === 0) build(all[0] ?? low);
  if (accepted.length < 2)
    throw new UsageError(`${WHERE}: ${name} must have at least 2 valid values, got ${accepted.length}`);
  const isInteger = isCount || dimension === "size";
  const middleOf = betweenIn(low, high, isInteger);
  const between: Between = (...gap) => {
    const middle = isList ? undefined : middleOf(...gap);
    return middle !== undefined && accepts(middle) ? middle : undefined;
  };
  return { values: accepted, between };
}
