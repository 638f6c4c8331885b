/** By how much a measure moves when one parameter moves over its range and all others keep their value. */
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import type { Interval } from "../../statistics/interval.ts";
import { mergeWarnings } from "../diagnosis/warning-text.ts";
import type { PointShape } from "../points.ts";
import type { UncertainParameter, UncertainPoint } from "./ranges.ts";
import type { Outcomes } from "./respondent.ts";

/** The measure where a parameter is at one end of its range; SI units. */
export interface RangeEnd {
  /** The parameter there. */
  readonly at: number;
  /** The measure; null without a steady state. */
  readonly value: Interval | null;
  /** The measure less what it is where no parameter is moved. */
  readonly change: Interval | null;
  /** Why there is no value; null where there is one. */
  readonly reason: string | null;
}

/** One parameter and one measure. */
export interface ParameterEffect {
  readonly parameter: string;
  /** `clientLatency.p99`. */
  readonly measure: string;
  readonly from: RangeEnd;
  readonly to: RangeEnd;
  /** How far the measure moves over the range, as a positive number; null where an end has no steady state. */
  readonly swing: Interval | null;
}

/** The centre first, then both ends of each parameter. */
export function pointsOf({ parameters, centre }: UncertainPoint): PointShape[] {
  return [
    centre,
    ...parameters.flatMap(({ name, from, to }) => [
      { ...centre, [name]: from },
      { ...centre, [name]: to },
    ]),
  ];
}

const CENTRE = 0;

/** Collects the warnings of the points that `pointsOf` lists, each with its point. */
export function warningsOf(parameters: readonly UncertainParameter[], outcomes: Outcomes): Warning[] {
  const labels = parameters.flatMap(({ name, from, to, dimension }) =>
    [from, to].map((value) => `${name} ${formatQuantity(value, dimension)}`),
  );
  return mergeWarnings(
    ["the base values", ...labels].map((label, point) => ({
      label,
      warnings: outcomes.warnings?.(point) ?? [],
    })),
  );
}

/** The effect of every parameter on one measure. */
export function effectsOf(
  parameters: readonly UncertainParameter[],
  measure: string,
  outcomes: Outcomes,
): ParameterEffect[] {
  const endOf = (point: number, at: number): RangeEnd => ({
    at,
    value: outcomes.value(point),
    change: outcomes.change(CENTRE, point),
    reason: outcomes.reason(point),
  });
  return parameters.map(({ name: parameter, from, to }, i) => {
    const [low, high] = [1 + 2 * i, 2 + 2 * i];
    const swing = swingOf(outcomes, [low, high]);
    return { parameter, measure, from: endOf(low, from), to: endOf(high, to), swing };
  });
}

/** From one end to the other; where the measure has a peak or a valley between them, from there to the further end. */
export function swingOf(outcomes: Outcomes, [from, to]: readonly [number, number]): Interval | null {
  const whole = outcomes.change(from, to);
  const [before, after] = [outcomes.change(from, CENTRE), outcomes.change(CENTRE, to)];
  if (whole === null) return null;
  const isTurn = before !== null && after !== null && isClear(before) && isClear(after);
  const turned = isTurn && before.mean * after.mean < 0 ? [before, after] : [];
  const [largest] = [whole, ...turned].sort((a, b) => Math.abs(b.mean) - Math.abs(a.mean));
  return largest.mean < 0 ? mirrored(largest) : largest;
}

const isClear = ({ low, high }: Interval): boolean => low > 0 || high < 0;

const mirrored = (interval: Interval): Interval => ({
  ...interval,
  mean: -interval.mean,
  low: -interval.high,
  high: -interval.low,
});
