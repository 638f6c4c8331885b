/** Compares repeated runs with a row that was stored without digests. */

import { estimateOwn, intervalOf } from "../../measure/estimation/estimates.ts";
import { quantitiesOf, withQuantities } from "../../measure/estimation/quantity-runs.ts";
import type { RunSummary } from "../../measure/estimation/task.ts";
import { LATENCY_NAMES } from "../../measure/metrics/metrics.ts";
import type { StudyRow } from "../../results/row.ts";
import type { Interval } from "../../statistics/interval.ts";

/** Relative difference up to which two numbers count as one. */
const ROUNDING = 1e-6;
/** Confidence level of the repeated runs' intervals. They may be only some of the runs, so it allows for chance. */
const LEVEL = 0.999;

const isAbove = (a: number, b: number): boolean => a - b > ROUNDING * Math.abs(b);

/**
 * The runs are the same if they give the row's means. They are different if one lies outside the row's range of single
 * runs, or if a mean is clearly another. Anything else is unknown, because a release may weight the same runs differently.
 */
export function likenessOf(row: StudyRow, repeated: readonly RunSummary[]): "same" | "different" | "unknown" {
  const quantities = quantitiesOf(repeated);
  const runs = repeated.flatMap((run) => run.batches ?? run).map((run) => withQuantities(run, quantities));
  const latencies = runs.length > 1 && runs.every(({ ok }) => ok > 0) ? LATENCY_NAMES : [];
  const leavesRange = latencies.some((name) => {
    const [low, high] = row.runRanges?.[name] ?? [Number.NaN, Number.NaN];
    return runs
      .map((run) => run.latencies[name].moments.mean)
      .some((mean) => isAbove(low, mean) || isAbove(mean, high));
  });
  const now = [
    ...latencies.map(
      (measure) => [measure, intervalOf(runs, { measure, statistic: "mean" }, LEVEL)] as const,
    ),
    ...Object.entries(estimateOwn(runs, [], LEVEL)).filter(
      ([name]) => name in quantities || latencies.length === 0,
    ),
  ];
  const stored: Readonly<Record<string, Interval | null>> = {
    ...row.measures,
    ...row.transient,
    ...row.unadjusted,
  };
  const isWhole = repeated.length === row.replications;
  const pairs = now.flatMap(([name, own]) => {
    const then = stored[name];
    return own && then ? { then, own: isWhole ? { ...own, low: own.mean, high: own.mean } : own } : [];
  });
  if (
    leavesRange ||
    pairs.some(({ own, then }) => isAbove(own.low, then.high) || isAbove(then.low, own.high))
  )
    return "different";
  const isEqual = pairs.every(
    ({ own, then }) => !isAbove(own.mean, then.mean) && !isAbove(then.mean, own.mean),
  );
  return isEqual && pairs.length > 0 ? "same" : "unknown";
}
