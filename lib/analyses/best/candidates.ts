/** Lists the values of a setting among which `best` chooses at one point of a sweep. */
import { REJECTIONS, succeeds, UsageError } from "../../core/errors.ts";
import { type Case, numericSetting, settingAt } from "../../measure/comparison/bound-inputs.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { axisOf, type Span } from "../where-it-holds/axis.ts";
import { caseAt, type Subject } from "../where-it-holds/subject.ts";
import { type OpenEnd, openEndOf } from "./open-end.ts";
import { type Between, betweenIn } from "./optimum.ts";

export const WHERE = "best";

/** A range with up to this many integers has them all. Any other gets a grid. */
const MAX_INTEGERS = 1000;
const GRID = { grid: 33, refine: 1 };
/** The search of a count begins with the values below the cluster's size, or up to this multiple of a higher one. */
const REACH = 4;

/** Returns the ends with which the search of a count without a range begins, within the setting's own limits. */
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
  const lowest = Math.max(1, declared.min ?? 1);
  const highest = Math.max(lowest + 1, own < nodes ? nodes - 1 : REACH * own);
  return [lowest, Math.min(highest, declared.max ?? highest)];
}

export interface Candidates {
  /** The values that the system accepts, in ascending order. */
  readonly values: readonly number[];
  /** Finds further ones, if those are only a grid. */
  readonly between: Between;
  /** Absent if the user gave the range. */
  readonly end?: OpenEnd;
}

/**
 * @param span has no values if the user gave no range
 * @param highest replaces the usual end of such a range
 */
export function candidatesAt(from: Subject, point: PointShape, span: Span, highest?: number): Candidates {
  const { name, isList } = span;
  const usual = span.values.length > 0 ? undefined : usualEnds(from, point, name);
  const values = usual ? [usual[0], highest ?? usual[1]] : span.values;
  const build = (value: number): Case => caseAt(from, { ...point, [name]: value });
  const accepts = (value: number): boolean => succeeds(REJECTIONS, () => build(value));
  const nodesAt = (value: number): number => build(value).system.network.placement.length;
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
  return { values: accepted, between, ...(usual && { end: openEndOf(accepted, accepts, nodesAt) }) };
}
