/**
 * Applies control variates to the difference between two latencies.
 *
 * Common random numbers cancel much of the noise that two designs share. They cannot cancel noise that only
 * one design has, such as that of random routing. The reference queues of `control-variates.ts` capture that
 * noise too, and their mean waits are known exactly.
 */

import { MIN_EXPLAINED_VARIANCE } from "../../measure/estimation/control-variates.ts";
import { partsOf } from "../../measure/estimation/estimates.ts";
import type { PointOutcome } from "../../measure/execution/point-run.ts";
import type { MeasureReference } from "../../measure/metrics/metrics.ts";
import {
  type ControlledParts,
  controlAdjustment,
  controlDeviations,
  controlLine,
  controlledValues,
} from "../../statistics/control-variate.ts";

/** Paired differences after adjustment by control variates. */
export interface AdjustedDifferences {
  /** One adjusted difference per run. */
  readonly values: readonly number[];
  /** Adjusted differences of each run's batch means. Null for a quantile. */
  readonly parts: readonly (readonly number[])[] | null;
}

/** Minimum number of runs for estimating the regression coefficients of a quantile. */
const MIN_RUNS_FOR_QUANTILE = 13;

/**
 * Adjusts paired differences with control variates.
 * @param differences for each run, the metric at `b` minus the metric at `a`
 * @returns null if the controls are unavailable or explain too little variance
 */
export function adjustDifferences(
  a: PointOutcome,
  b: PointOutcome,
  { measure, statistic }: MeasureReference,
  differences: readonly number[],
): AdjustedDifferences | null {
  const before = partsAt(a, measure);
  const after = partsAt(b, measure);
  if (before === null || after === null) return null;
  if (statistic !== "mean") return adjustQuantile(before, after, differences);
  const parts = after.map(({ values, controls }, i) => ({
    values: Array.from(values, (value, part) => value - before[i].values[part]),
    controls: controls.map((control, part) => [
      ...Array.from(control),
      ...Array.from(before[i].controls[part]),
    ]),
  }));
  const line = controlLine(parts);
  if (line.unexplained >= 1 - MIN_EXPLAINED_VARIANCE) return null;
  return {
    values: controlledValues(differences, parts),
    parts: parts.map(({ values, controls }) =>
      values.map((value, i) => value - controlAdjustment(line, controls[i])),
    ),
  };
}

/**
 * Returns each run's batch means of a latency with the matching control values, or null if either is
 * unavailable.
 */
function partsAt({ control, summaries }: PointOutcome, measure: string): ControlledParts[] | null {
  const controls = control?.controlsOf(summaries) ?? null;
  const values = partsOf(summaries, measure);
  return controls === null || values === null
    ? null
    : values.map((each, i) => ({ values: each, controls: controls[i] }));
}

/**
 * Applies control variates to the paired differences of a quantile. The controls are the adjustments that
 * were already made to the two designs' mean latencies. This works because the same noise shifts both means
 * and quantiles.
 */
function adjustQuantile(
  before: readonly ControlledParts[],
  after: readonly ControlledParts[],
  differences: readonly number[],
): AdjustedDifferences | null {
  if (differences.length < MIN_RUNS_FOR_QUANTILE) return null;
  const [adjustmentsBefore, adjustmentsAfter] = [before, after].map((parts) => {
    const line = controlLine(parts);
    return parts.map((one) => controlAdjustment(line, controlDeviations(one)));
  });
  const single = differences.map((value, i) => ({
    values: [value],
    controls: [[adjustmentsBefore[i], adjustmentsAfter[i]]],
  }));
  if (controlLine(single).unexplained >= 1 - MIN_EXPLAINED_VARIANCE) return null;
  return { values: controlledValues(differences, single), parts: null };
}
