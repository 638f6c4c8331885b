/**
 * One-at-a-time sensitivity: the change in a metric as one parameter spans its range and the others stay at
 * their base values.
 */
import { formatTyped } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { mergeWarnings } from "../../measure/diagnosis/warning-text.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { Interval } from "../../statistics/interval.ts";
import type { Outcomes } from "./evaluator.ts";
import type { UncertainParameter, UncertainPoint } from "./ranges.ts";

/** A metric's value with one parameter at an end of its range, in SI units. */
export interface RangeEnd {
  /** The parameter's value at this end. */
  readonly at: number;
  /** The metric's value, or null if there is no steady state. */
  readonly value: Interval | null;
  /**
   * The metric's value at this end of the range, minus its value when all parameters have their base values.
   */
  readonly change: Interval | null;
  /** Why `value` is null, or null if there is a value. */
  readonly reason: string | null;
}

/** The effect of one parameter on one metric. */
export interface ParameterEffect {
  readonly parameter: string;
  /** Name of the metric, such as `clientLatency.p99`. */
  readonly measure: string;
  readonly from: RangeEnd;
  readonly to: RangeEnd;
  /** Absolute change in the metric over the parameter's range. Null if either end has no steady state. */
  readonly swing: Interval | null;
}

/** Lists the points to evaluate: the base point, then the low and high ends of each parameter. */
export function pointsOf({ parameters, centre }: UncertainPoint): PointShape[] {
  return [
    centre,
    ...parameters.flatMap(({ name, from, to }) => [
      { ...centre, [name]: from },
      { ...centre, [name]: to },
    ]),
  ];
}

const BASE_POINT = 0;

/** Collects the warnings of the points that `pointsOf` lists, labeled by point. */
export function warningsOf(parameters: readonly UncertainParameter[], outcomes: Outcomes): Warning[] {
  const labels = parameters.flatMap(({ name, from, to, dimension }) =>
    [from, to].map((value) => `${name} ${formatTyped(value, dimension)}`),
  );
  return mergeWarnings(
    ["the base values", ...labels].map((label, point) => ({
      label,
      warnings: outcomes.warnings?.(point) ?? [],
    })),
  );
}

/** Returns the effect of each parameter on one metric. */
export function effectsOf(
  parameters: readonly UncertainParameter[],
  measure: string,
  outcomes: Outcomes,
): ParameterEffect[] {
  const endOf = (point: number, at: number): RangeEnd => ({
    at,
    value: outcomes.value(point),
    change: outcomes.change(BASE_POINT, point),
    reason: outcomes.reason(point),
  });
  return parameters.map(({ name: parameter, from, to }, i) => {
    const low = 1 + 2 * i;
    const high = 2 + 2 * i;
    const swing = swingOf(outcomes, [low, high]);
    return { parameter, measure, from: endOf(low, from), to: endOf(high, to), swing };
  });
}

/**
 * Returns the absolute change in a metric between the two ends of a parameter's range. If the metric is
 * significantly higher or lower at the parameter's base value than at both ends, instead returns the change
 * from the base value to the end that differs most.
 */
export function swingOf(outcomes: Outcomes, [from, to]: readonly [number, number]): Interval | null {
  const whole = outcomes.change(from, to);
  const before = outcomes.change(from, BASE_POINT);
  const after = outcomes.change(BASE_POINT, to);
  if (whole === null) return null;
  const isTurn = before !== null && after !== null && isSignificant(before) && isSignificant(after);
  const turned = isTurn && before.mean * after.mean < 0 ? [before, after] : [];
  const [largest] = [whole, ...turned].sort((a, b) => Math.abs(b.mean) - Math.abs(a.mean));
  return largest.mean < 0 ? negated(largest) : largest;
}

const isSignificant = ({ low, high }: Interval): boolean => low > 0 || high < 0;

const negated = (interval: Interval): Interval => ({
  ...interval,
  mean: -interval.mean,
  low: -interval.high,
  high: -interval.low,
});
