/**
 * A study can start with a few short runs, which are enough to finish an easy point. This module decides
 * which points qualify, chooses the length of those runs, and computes their confidence intervals.
 */
import { changes } from "../../core/spec/features.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { Interval } from "../../statistics/interval.ts";
import { widenedByParts } from "../../statistics/parts-spread.ts";
import type { MeasureReference } from "../metrics/metrics.ts";
import type { PointPlan } from "../planning/plan.ts";
import { defaultLengths, MIN_OPERATIONS } from "../planning/run-lengths.ts";
import { intervalOf, partsOf } from "./estimates.ts";
import type { RunSummary } from "./task.ts";

/**
 * Short runs finish a point only if their confidence interval is at most this fraction of the requested
 * width. With a wider interval, the comparison with a slightly biased model would stay undecided, and the
 * requested precision might be met only by chance.
 */
export const BRIEF_PRECISION_FACTOR = 0.5;

/**
 * Returns true if short runs can replace long ones: all metrics are means, the client load is constant, and
 * there are no faults.
 */
export function canBeBrief({ system, workload }: PointPlan, measures: readonly MeasureReference[]): boolean {
  return (
    hasClients(workload) &&
    !changes(workload) &&
    (system.faults ?? []).length === 0 &&
    measures.every(({ statistic }) => statistic === "mean")
  );
}

/**
 * Returns the number of operations in a short run. The number is at least `least`, and is scaled up for
 * systems whose default run is longer (slow links, closed loops, or long bursts). It is also large enough to
 * leave at least 5 samples beyond each quantile.
 */
export function briefLength(plan: PointPlan, least: number, quantiles: readonly number[]): number {
  const { operations } = defaultLengths(plan.system, plan.workload);
  const beyond = quantiles.map((p) => 5 / Math.min(p, 1 - p) - 1e-9);
  return Math.ceil(Math.max((least * operations) / MIN_OPERATIONS, ...beyond));
}

/**
 * Returns the confidence interval of a mean. For a latency, the interval is widened if the means of
 * consecutive batches within the runs imply more uncertainty.
 */
export function cautiousInterval(
  summaries: readonly RunSummary[],
  reference: MeasureReference,
  level: number,
): Interval | undefined {
  const interval = intervalOf(summaries, reference, level);
  const parts = partsOf(summaries, reference.measure);
  return interval === undefined || parts === null ? interval : widenedByParts(interval, parts, level);
}
