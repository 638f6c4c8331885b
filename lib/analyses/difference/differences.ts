/** Estimates the difference in a metric between two points simulated with common random numbers. */

import { afterStopping } from "../../measure/estimation/added-runs.ts";
import { columnValues } from "../../measure/estimation/column-values.ts";
import {
  columnIn,
  intervalOf,
  isResult,
  loadInterval,
  rivalsIn,
  sampleOf,
  valueIn,
} from "../../measure/estimation/estimates.ts";
import { latencyValues, scalarValues } from "../../measure/estimation/run-values.ts";
import type { RunSummary } from "../../measure/estimation/task.ts";
import type { PointOutcome } from "../../measure/execution/point-run.ts";
import { simulatedMetrics } from "../../measure/metrics/computed-metrics.ts";
import {
  isLatency,
  isScalar,
  type MeasureReference,
  quantileOfLabel,
} from "../../measure/metrics/metrics.ts";
import { BucketCounts } from "../../statistics/bucket-counts.ts";
import type { BusiestEstimate } from "../../statistics/busiest.ts";
import { LatencyHistogram } from "../../statistics/histogram.ts";
import { type PairedInterval, pairedDifference, replicationInterval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import { widenedByParts } from "../../statistics/parts-spread.ts";
import { quantileValues } from "../../statistics/quantile-values.ts";
import { adjustDifferences } from "./adjusted-differences.ts";

/** Returns one value per run, such that their mean estimates the metric. */
function valuesOf(
  summaries: readonly RunSummary[],
  reference: MeasureReference,
  level: number,
): readonly number[] {
  const { measure, statistic } = reference;
  const column = columnIn(summaries, measure);
  if (column !== undefined) {
    const inputs = column.reads.map((one) => valuesOf(summaries, one, level));
    return columnValues(column.valueAt, inputs, summaries.length);
  }
  if (summaries.some(({ peers }) => peers?.[measure])) return busiestIn(summaries, measure, level).values;
  const p = quantileOfLabel(statistic);
  if (p === undefined && isLatency(measure)) return latencyValues(summaries, measure);
  if (isScalar(measure)) return scalarValues(summaries, measure);
  const samples = summaries.flatMap((one) => sampleOf(one, measure) ?? []);
  if (p === undefined || samples.length < summaries.length)
    return summaries.map((one) => valueIn(one, reference));
  const counted = samples.map(({ histogram }) => BucketCounts.fromJSON(histogram));
  return quantileValues(counted, p);
}

const isConstant = (values: readonly number[]): boolean => values.every((value) => value === values[0]);

/** Relative allowance for floating-point error, for when the control variates explain all of the variance. */
const ROUNDING = 1e-9;

/**
 * Returns the confidence interval of a metric at `b` minus the metric at `a`, from paired runs.
 * @returns undefined if any run had nothing to measure
 */
export function differenceOf(
  a: PointOutcome,
  b: PointOutcome,
  reference: MeasureReference,
  level: number,
): PairedInterval | undefined {
  const { measure } = reference;
  const quantiles = simulatedMetrics([reference]).filter(({ statistic }) => statistic !== "mean");
  const isUnpaired = ({ summaries }: PointOutcome): boolean =>
    quantiles.some(
      (one) =>
        isResult(summaries, one.measure) || summaries.some((run) => sampleOf(run, one.measure)?.negative),
    );
  if ([a, b].some(isUnpaired)) return unpaired(a, b, reference, level);
  const [before, after] = [a, b].map(({ summaries }) => valuesOf(summaries, reference, level));
  if (![...before, ...after].every(Number.isFinite)) return undefined;
  const paired = afterStopping(a.summaries, level, (strict) => pairedDifference(after, before, strict));
  if (isConstant(before) && isConstant(after)) {
    // The paired interval has no width, although a rare event may only have failed to occur.
    const { low, high } = unpaired(a, b, reference, level) ?? paired;
    return widened(paired, low, high);
  }
  const differences = after.map((value, i) => value - before[i]);
  if (differences.every((value) => value === 0)) return paired;
  const interval = withControlVariates(a, b, reference, differences, paired);
  // Histograms resolve values to about 0.1%.
  const rounding = quantiles.length > 0 ? LatencyHistogram.relativeError : ROUNDING;
  const margin = rounding * (Math.abs(before[0]) + Math.abs(after[0]));
  const [ofA, ofB] = [a, b].map(({ summaries }) => biasOf(summaries, measure, level));
  return widened(interval, interval.low - margin - ofA, interval.high + margin + ofB);
}

const busiestIn = (summaries: readonly RunSummary[], measure: string, level: number): BusiestEstimate =>
  loadInterval(
    isScalar(measure) ? scalarValues(summaries, measure) : summaries.map(({ own }) => own[measure]),
    rivalsIn(summaries, measure),
    level,
  );

/** Returns how much too low the values of the busiest of many resources may be. It is 0 for any other metric. */
function biasOf(summaries: readonly RunSummary[], measure: string, level: number): number {
  if (!summaries.some(({ peers }) => peers?.[measure])) return 0;
  const { values, interval } = busiestIn(summaries, measure, level);
  return Math.max(0, interval.high - replicationInterval(values, level).high);
}

/**
 * Applies control variates to a paired difference if they remove enough variance. If the method of batch
 * means gives a wider confidence interval, the adjusted interval is widened to match.
 */
function withControlVariates(
  a: PointOutcome,
  b: PointOutcome,
  reference: MeasureReference,
  differences: readonly number[],
  paired: PairedInterval,
): PairedInterval {
  const adjusted = adjustDifferences(a, b, reference, differences);
  if (adjusted === null) return paired;
  const { values, parts } = adjusted;
  const { level } = paired;
  const interval = afterStopping(a.summaries, level, (strict) => replicationInterval(values, strict));
  const left = 1 - paired.varianceReduction;
  const variance = Moments.of(differences).variance;
  const varianceReduction = variance === 0 ? 0 : 1 - (left * Moments.of(values).variance) / variance;
  return {
    ...(parts === null ? interval : widenedByParts(interval, parts, level)),
    varianceReduction,
  };
}

/** Bounds a difference by the separate confidence intervals of the two points. */
function unpaired(
  a: PointOutcome,
  b: PointOutcome,
  reference: MeasureReference,
  level: number,
): PairedInterval | undefined {
  const [one, other] = [a, b].map(({ summaries }) => intervalOf(summaries, reference, level));
  if (one === undefined || other === undefined) return undefined;
  const mean = other.mean - one.mean;
  const low = other.low - one.high;
  const high = other.high - one.low;
  const halfWidth = one.halfWidth + other.halfWidth;
  return { mean, low, high, halfWidth, level, n: one.n, varianceReduction: 0 };
}

const widened = (interval: PairedInterval, low: number, high: number): PairedInterval => ({
  ...interval,
  low,
  high,
  halfWidth: (high - low) / 2,
});

/**
 * Sets a lower bound on the target half-width of a difference, because a difference near zero can never be
 * estimated to a relative precision. The bound is this factor × the requested precision × the metric's value.
 */
const METRIC_FLOOR_FACTOR = 0.1;

/**
 * Returns the confidence interval half-width to which a difference must be estimated. The half-width is about
 * `precision` times the difference, but never less than `precision / 10` times the metric's value.
 */
export const targetHalfWidthOf = (precision: number, difference: number, measure: number): number =>
  precision * Math.max(Math.abs(difference) / (1 + precision), METRIC_FLOOR_FACTOR * Math.abs(measure)) ||
  Number.MIN_VALUE;
