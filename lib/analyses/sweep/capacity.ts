/**
 * Finds capacity limits ("knees"): the highest load, or the fewest servers, at which a latency target is met.
 *
 * In simulation, the limit lies between two points of the sweep: the last one whose whole confidence interval
 * meets the target, and the first one that is unstable or whose whole interval misses it. For a model, the
 * limit is found by bisection. If only intermediate values meet the target, as can happen for a timeout or a
 * batch size, there are two limits.
 */

import { checkNames, DomainError, messageOf, UsageError, unknownName } from "../../core/errors.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import { formatQuantity, parseQuantity } from "../../core/units.ts";
import { type CompareSpec, predict } from "../../measure/comparison/comparison.ts";
import { isIncomplete, unservedShare } from "../../measure/estimation/requests.ts";
import { withKnownCapacities } from "../../measure/execution/capacities.ts";
import type { MeasureReference } from "../../measure/metrics/metrics.ts";
import {
  hasQuantiles,
  isBare,
  LATENCY_NAMES,
  metricInfo,
  ownMetricsOf,
  protocolsOf,
  quantileLabel,
  quantileOfLabel,
  readMetric,
  referenceText,
  shownReference,
} from "../../measure/metrics/metrics.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { simulatedAt } from "../../results/row-estimates.ts";
import { buildsSameSystems, predictsAsBefore } from "../../results/unchanged.ts";
import type { Interval } from "../../statistics/interval.ts";
import { parameterNames } from "../../views/tables/estimate-tables.ts";
import { capacityText } from "./capacity-text.ts";

/**
 * The latency target for `StudyResult.capacity`, such as `{ p99: ms(200) }` or `{ mean: "5 ms", along: "rate"
 * }`.
 *
 * Give exactly one target: `mean`, or a percentile such as `p50`, `p99`, or `p99.9`.
 */
export interface KneeRequest<P = PointShape> {
  /** The swept parameter to search along. Defaults to `rate`, or else `load`. */
  readonly along?: keyof P & string;
  /**
   * A latency, or a metric of the system's own. Defaults to the study's main metric if that has quantiles, and otherwise to
   * `commitLatency`.
   */
  readonly measure?: string;
  readonly [target: string]: number | string | undefined;
}

/** The capacity limit that one model predicts. */
export interface ModelledKnee {
  readonly model: string;
  /** The limit in SI units, or null if the model gives none. */
  readonly value: number | null;
  /** Explains why the value is missing or is only a bound. Null otherwise. */
  readonly note: string | null;
}

/** The side of a capacity limit on which the target is met. */
export type KneeSide = "up to" | "from";

/** The simulated and predicted capacity limit for one combination of the other swept parameters. */
export interface KneeRow {
  /** The values of the other swept parameters. */
  readonly point: PointShape;
  readonly parameter: string;
  /** The target, such as `p99 of commitLatency <= 200 ms`. */
  readonly target: string;
  /**
   * The side of the capacity limit on which the target is met. The value is `up to` if low values meet the
   * target, as for a request rate. It is `from` if high values meet the target, as for a server count.
   */
  readonly side: KneeSide;
  readonly simulated: {
    /**
     * The last swept value that clearly meets the target, counting from the side where the target is met. At
     * this value and every earlier value, the whole confidence interval meets the target. Null if even the
     * first value does not clearly meet the target.
     */
    readonly meets: number | null;
    /**
     * The first swept value after `meets` that clearly misses the target. Its point is unstable, or its whole
     * confidence interval misses the target. Null if there is none.
     */
    readonly misses: number | null;
    /**
     * The limit, interpolated between the estimates of two steady points. Null if no such pair brackets the
     * target.
     */
    readonly value: number | null;
    readonly note: string | null;
  };
  readonly modelled: readonly ModelledKnee[];
  /** A one-line summary, such as `rate [1/s]: about 269, certainly between 214 and 336; model 269`. */
  readonly text: string;
}

interface Target {
  readonly reference: MeasureReference;
  readonly limit: number;
  readonly text: string;
}

/**
 * Finds the capacity limits of a result.
 *
 * @param method the public method's name, for error messages
 */
export function capacitiesOf(result: ResultData, request: KneeRequest): KneeRow[] {
  const where = "study: capacity";
  if (request === null || typeof request !== "object")
    throw new UsageError(`${where} needs a target such as { p99: ms(200) }`);
  const { rows } = result;
  const names = parameterNames(rows);
  const parameter = request.along ?? (names.includes("load") && !names.includes("rate") ? "load" : "rate");
  if (!names.includes(parameter)) throw unknownName(where, "parameter", parameter, names);
  if (!rows.every((row) => typeof row.point[parameter] === "number"))
    throw new DomainError(`${where}: ${parameter} must be a number at every point`);
  const target = readTarget(where, result, request);
  const parts = groupsOf(rows, parameter).flatMap((group) => sidesOf(group, target));
  // The points in a group may not show whether low or high values meet the target. Such a group takes the
  // direction from another group of the same sweep.
  const defaultSide = parts.find(({ side }) => side !== null)?.side ?? "up to";
  return parts.map(({ group, side = null }) => {
    const { [parameter]: _, ...point } = group[0].point;
    const isWhole = takesWholeNumbers(result, group, parameter);
    const search: Search = { parameter, target, side: side ?? defaultSide, isWhole };
    const found = {
      point,
      parameter,
      target: target.text,
      side: search.side,
      simulated: simulatedCapacity(group, search),
      modelled: result.study.compared.map((spec) =>
        withKnownCapacities(() => modeledCapacity(result, spec, group, search)),
      ),
    };
    return { ...found, text: capacityText(found, result.study.unitOf(parameter), isWhole) };
  });
}

function readTarget(where: string, result: ResultData, request: KneeRequest): Target {
  const main = result.mainMeasure.measure;
  const fallback = hasQuantiles(main) ? main : "commitLatency";
  const { measure: name } = readMetric(where, request.measure ?? fallback);
  const protocols = protocolsOf(result.rows);
  const isOwn = protocols.flatMap(ownMetricsOf).includes(name);
  if (!hasQuantiles(name) && !isOwn) throw unknownName(where, "latency", name, LATENCY_NAMES);
  const targets = Object.keys(request).filter((key) => key !== "along" && key !== "measure");
  const stray = targets.filter((key) => key !== "mean" && quantileOfLabel(key) === undefined);
  checkNames(where, "option", stray, ["along", "measure", "mean", "p50", "p99"]);
  if (targets.length !== 1)
    throw new UsageError(`${where} needs exactly one target such as { p99: ms(200) }, got ${targets.length}`);
  const [key] = targets;
  const statistic = key === "mean" ? key : quantileLabel(quantileOfLabel(key) as number);
  // A plain number takes the unit that the target states.
  const dimension =
    isBare(name) && Number.isNaN(Number(request[key])) ? "time" : metricInfo(name, protocols).dimension;
  const limit = parseQuantity(`${where}: ${key}`, request[key], dimension);
  if (!(limit > 0))
    throw new DomainError(`${where}: ${key} must be > 0${dimension === "time" ? " s" : ""}, got ${limit}`);
  const reference = readMetric(where, referenceText({ measure: name, statistic }));
  const known = result.rows.some((row) => simulatedAt(row as StudyRow, reference) !== undefined);
  if (!known && result.rows.some((row) => row.state === "steady"))
    throw new UsageError(
      `${where}: ${referenceText(reference)} was not measured; run the study with quantiles: [${quantileOfLabel(statistic)}]`,
    );
  const shown = shownReference({ measure: name, statistic: "mean" }, protocols);
  return { reference, limit, text: `${statistic} of ${shown} <= ${formatQuantity(limit, dimension)}` };
}

/** Groups rows that differ only in `parameter`, and sorts each group by it. */
export function groupsOf(rows: readonly StudyRow[], parameter: string): StudyRow[][] {
  const groups = Map.groupBy(rows, (row) => canonicalJson({ ...row.point, [parameter]: null }));
  const at = (row: StudyRow): number => row.point[parameter] as number;
  return [...groups.values()].map((group) => group.sort((a, b) => at(a) - at(b)));
}

/** The inputs of a search for a capacity limit. */
interface Search {
  readonly parameter: string;
  readonly target: Target;
  readonly side: KneeSide;
  /** Whether the parameter takes only integers, as a number of servers does. */
  readonly isWhole: boolean;
}

/**
 * A sequence of adjacent points that contains at most one capacity limit. `side` is null if the points do not
 * show whether low or high values meet the target.
 */
interface OneSide {
  readonly group: readonly StudyRow[];
  readonly side: KneeSide | null;
}

/** An estimate with the bounds of its confidence interval. */
type Span = Pick<Interval, "mean" | "low" | "high">;
const INFINITE_LATENCY: Span = { mean: Infinity, low: Infinity, high: Infinity };

/**
 * Returns a row's latency estimate. It counts as infinite if the point is unstable or too many requests went
 * unserved.
 */
function spanAt(row: StudyRow, { reference }: Target): Span | undefined {
  const isLost = row.state === "unstable" || isIncomplete(unservedShare(row, row.system), reference);
  return isLost ? INFINITE_LATENCY : simulatedAt(row, reference);
}

/**
 * Determines whether latency rises or falls as the swept parameter increases within a group of rows. If only
 * intermediate values meet the target, splits the group in two at its lowest latency.
 */
function sidesOf(group: readonly StudyRow[], target: Target): OneSide[] {
  const { limit } = target;
  const spans = group.map((row) => spanAt(row, target) ?? { ...INFINITE_LATENCY, low: 0 });
  const first = spans[0];
  const last = spans[spans.length - 1];
  const best = spans.reduce((least, span, i) => (span.mean < spans[least].mean ? i : least), 0);
  if (first.low > limit && last.low > limit && spans[best].high <= limit)
    return [
      { group: group.slice(0, best + 1), side: "from" },
      { group: group.slice(best), side: "up to" },
    ];
  const falls = first.low > last.high || (first.high > limit && last.high <= limit);
  const rises = last.low > first.high || (last.high > limit && first.high <= limit);
  return [{ group, side: falls ? "from" : rises ? "up to" : null }];
}

function takesWholeNumbers(result: ResultData, group: readonly StudyRow[], parameter: string): boolean {
  const { point } = group[0];
  if (!["one", "size"].includes(result.study.unitOf(parameter))) return false;
  if (!group.every((row) => Number.isInteger(row.point[parameter]))) return false;
  const between = { ...point, [parameter]: (point[parameter] as number) + 0.5 } as never;
  try {
    result.study.systemAt(between);
    result.study.workloadAt(between);
    return false;
  } catch {
    return true;
  }
}

function simulatedCapacity(rows: readonly StudyRow[], search: Search): KneeRow["simulated"] {
  const { parameter, target, side, isWhole } = search;
  // Order the points so that the side that meets the target comes first.
  const group = side === "from" ? [...rows].reverse() : rows;
  const x = (row: StudyRow): number => row.point[parameter] as number;
  const spans = group.map((row) => spanAt(row, target));
  const meets = spans.map((span) => span !== undefined && span.high <= target.limit);
  const misses = spans.map((span) => span !== undefined && span.low > target.limit);
  const firstNot = meets.indexOf(false);
  const last = firstNot < 0 ? group.length - 1 : firstNot - 1;
  const first = misses.indexOf(true, last + 1);
  const at = (i: number): number | null => (i < 0 ? null : x(group[i]));
  const value = crossing(group.map(x), spans, target.limit);
  return {
    meets: at(last),
    misses: at(first),
    value: value === null || !isWhole ? value : wholeValue(value, side),
    note: noteOf(last, first, group, search),
  };
}

/** Rounds a limit to an integer, toward the side that meets the target. */
const wholeValue = (value: number, side: KneeSide): number =>
  side === "from" ? Math.ceil(value - 1e-9) : Math.floor(value + 1e-9);

function noteOf(last: number, first: number, group: readonly StudyRow[], search: Search): string | null {
  const [near, far] = endsOf(search);
  if (last < 0) return first === 0 ? `${near} does not meet the target` : `undecided at ${near}`;
  if (first < 0) {
    if (last === group.length - 1) return `${far} still meets the target`;
    return "no point clearly misses the target";
  }
  return group[first].state === "unstable" ? "the first point that misses the target is unstable" : null;
}

/** Describes the two ends of the sweep, starting with the end on the side that meets the target. */
function endsOf({ parameter, side }: Search): readonly [near: string, far: string] {
  const ends = [`the lowest value of ${parameter}`, `the highest value of ${parameter}`] as const;
  return side === "from" ? [ends[1], ends[0]] : ends;
}

/**
 * Returns the swept value at which latency crosses `limit`, or null if no two steady points bracket the
 * crossing. Queueing latency is inversely proportional to spare capacity, so the reciprocal of the latency is
 * interpolated linearly.
 */
function crossing(xs: readonly number[], spans: readonly (Span | undefined)[], limit: number): number | null {
  const above = spans.findIndex((span) => span === undefined || span.mean > limit);
  const before = spans[above - 1]?.mean ?? 0;
  const after = spans[above]?.mean ?? Infinity;
  if (!(before > 0) || after === Infinity) return null;
  const share = (1 / before - 1 / limit) / (1 / before - 1 / after);
  return xs[above - 1] + share * (xs[above] - xs[above - 1]);
}

/** Maximum number of bisection steps, enough for full double precision. */
const MAX_BISECTIONS = 60;

/**
 * Finds a model output for a quantile by naming convention. For example, `commitLatencyP99` predicts
 * `commitLatency.p99`.
 */
function outputNamed({ model }: CompareSpec, { measure, statistic }: MeasureReference): string | undefined {
  const name = `${measure}${statistic.toUpperCase()}`;
  return Object.hasOwn(model.outputs, name) ? name : undefined;
}

function modeledCapacity(
  result: ResultData,
  spec: CompareSpec,
  group: readonly StudyRow[],
  search: Search,
): ModelledKnee {
  const { parameter, target, side, isWhole } = search;
  const model = spec.model.id;
  const wanted = referenceText(target.reference);
  const mapped = spec.map.find((m) => referenceText(m.reference) === wanted)?.output;
  const output = mapped ?? outputNamed(spec, target.reference);
  if (output === undefined)
    return {
      model,
      value: null,
      note: `does not predict ${shownReference(target.reference, protocolsOf(group))}`,
    };
  const isUnchanged =
    predictsAsBefore(spec, group) && buildsSameSystems({ study: result.study, rows: group });
  /**
   * Returns whether the model is stable and meets the target at `x`, or the reason that it does not apply
   * there.
   */
  const meets = (x: number): boolean | string => {
    const point = { ...group[0].point, [parameter]: x };
    const swept = group
      .find((row) => row.point[parameter] === x)
      ?.predictions.find((one) => one.model === model);
    if (swept === undefined && !isUnchanged)
      return "the model was loaded from a file, or has changed since the run";
    try {
      const prediction =
        swept ??
        predict(spec, {
          point,
          system: result.study.systemAt(point as never),
          workload: result.study.workloadAt(point as never),
        });
      if (prediction.inapplicable !== null) return prediction.inapplicable;
      return prediction.outputs !== null && prediction.outputs[output] <= target.limit;
    } catch (error) {
      return messageOf(error);
    }
  };
  const xs = group.map((row) => row.point[parameter] as number);
  const ends = [xs[0], xs[xs.length - 1]];
  let [good, bad] = side === "from" ? ends.reverse() : ends;
  const [near, far] = endsOf(search);
  const atBest = meets(good);
  if (typeof atBest === "string") return { model, value: null, note: atBest };
  if (!atBest) return { model, value: null, note: `${near} does not meet the target` };
  if (meets(bad) === true) return { model, value: bad, note: `${far} still meets the target` };
  const resolution = isWhole ? 1 : 1e-12 * Math.max(good, bad);
  for (let i = 0; i < MAX_BISECTIONS && Math.abs(bad - good) > resolution; i++) {
    const middle = isWhole ? Math.trunc((good + bad) / 2) : good + (bad - good) / 2;
    const outcome = meets(middle);
    if (typeof outcome === "string") {
      const value = (side === "from" ? Math.min : Math.max)(good, ...xs.filter((x) => meets(x) === true));
      return { model, value, note: `cannot be evaluated between the swept values: ${outcome}` };
    }
    if (outcome) good = middle;
    else bad = middle;
  }
  return { model, value: good, note: null };
}
