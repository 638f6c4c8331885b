/** Computes estimates with confidence intervals from independent runs. */

import { unknownName } from "../../core/errors.ts";
import { SHARES } from "../../core/general-metrics.ts";
import type { Peers } from "../../core/math/peers.ts";
import { neverName, readRecoveryMetric, timeName } from "../../simulation/recovery-metric-names.ts";
import { readGroupMetric } from "../../simulation/request-groups.ts";
import { BucketCounts } from "../../statistics/bucket-counts.ts";
import type { BusiestEstimate } from "../../statistics/busiest.ts";
import { busiestEstimate } from "../../statistics/busiest.ts";
import { countedInterval, shareOfRuns } from "../../statistics/counted.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { quantileInterval } from "../../statistics/quantiles.ts";
import { sectionedQuantiles } from "../../statistics/sections.ts";
import { type Counts, SignedCounts } from "../../statistics/signed-counts.ts";
import { computedMetric } from "../metrics/computed-metrics.ts";
import { loadInfo } from "../metrics/load-metrics.ts";
import {
  type ByMeasure,
  isLatency,
  isLoad,
  isRequestShare,
  isScalar,
  LATENCY_NAMES,
  type LatencyName,
  MEASURES,
  type MeasureReference,
  quantileLabel,
  quantileOfLabel,
  SCALAR_NAMES,
  type ScalarName,
  SHARE_NAMES,
  type ShareName,
} from "../metrics/metrics.ts";
import { afterStopping, levelFor, levelForMean, type MarkedRuns } from "./added-runs.ts";
import { columnInterval } from "./column-values.ts";
import { inPairs } from "./paired-runs.ts";
import { type EndedRequests, requestsIn } from "./requests.ts";
import { latencyValues, ownValues, scalarValues } from "./run-values.ts";
import type { LatencySample, RunSummary } from "./task.ts";

/**
 * The estimate of a metric at one point: its mean with a confidence interval and, for latencies, its
 * quantiles. Values are in SI units.
 */
export interface Estimate extends Interval {
  /**
   * Quantiles by label, such as `p50` or `p99`. A quantile is omitted if any run has too few samples for it.
   */
  readonly quantiles: Readonly<Record<string, Interval>>;
}

/** The estimates of all metrics at one point, by metric name. */
export type Estimates = ByMeasure<Estimate>;

const NONE: Estimate["quantiles"] = Object.freeze({});

/**
 * Builds an estimate. Fields are copied one by one, because an object made by spreading uses three times as
 * much memory.
 */
export function estimateOf(
  { mean, low, high, halfWidth, level, n }: Interval,
  quantiles: Estimate["quantiles"] = NONE,
): Estimate {
  return { mean, low, high, halfWidth, level, n, quantiles };
}

/** Returns a run's sample of a latency or other observed metric, or undefined if it has no values. */
export const sampleOf = (summary: RunSummary, name: string): LatencySample | undefined =>
  summary.latencies[name as LatencyName] ?? summary.observed?.[name];

const decoded = new WeakMap<LatencySample, Counts>();

/** Returns a sample's histogram. It is decoded only once, because every precision check and the row read it. */
export function countsOf(sample: LatencySample): Counts {
  const known = decoded.get(sample);
  if (known !== undefined) return known;
  const positive = BucketCounts.fromJSON(sample.histogram);
  const counts = sample.negative
    ? new SignedCounts(positive, BucketCounts.fromJSON(sample.negative))
    : positive;
  decoded.set(sample, counts);
  return counts;
}

function quantilesOf(
  summaries: readonly RunSummary[],
  name: string,
  list: readonly number[],
  level: number,
): Record<string, Interval> {
  const samples = summaries.flatMap((r) => sampleOf(r, name) ?? []);
  if (samples.length < summaries.length) return {};
  const least = Math.min(...samples.map(({ moments }) => moments.count));
  const known = list.filter((p) => least * Math.min(p, 1 - p) >= 5 - 1e-9);
  if (known.length === 0) return {};
  const intervals = sectionedQuantiles("study", samples.map(countsOf), known, levelFor(summaries, level));
  return Object.fromEntries(known.map((p, i) => [quantileLabel(p), { ...intervals[i], level }]));
}

/** Estimates every metric. Requires at least 2 runs with successful operations. */
export function estimate(
  summaries: readonly RunSummary[],
  quantiles: readonly number[],
  level: number,
): Estimates {
  const all: Record<string, Estimate> = { ...estimateOwn(summaries, quantiles, level) };
  // If clients are colocated with the leader, both latencies share one sample, so estimate it only once.
  const sharesSample = summaries.every(
    ({ latencies }) => latencies.commitLatency === latencies.clientLatency,
  );
  for (const name of LATENCY_NAMES) {
    if (sharesSample && name !== LATENCY_NAMES[0]) {
      all[name] = all[LATENCY_NAMES[0]];
      continue;
    }
    const means = latencyValues(summaries, name);
    all[name] = estimateOf(
      meanOfRuns(summaries, means, level),
      quantilesOf(summaries, name, quantiles, level),
    );
  }
  for (const name of SCALAR_NAMES) {
    all[name] = estimateOf(scalarInterval(summaries, name, level));
  }
  return { ...all, ...estimateShares(summaries, level) } as Estimates;
}

/**
 * Estimates the fractions of failed and unanswered requests. This works even if no request succeeded. The
 * result is empty if there were no requests.
 */
export const estimateShares = (
  summaries: readonly EndedRequests[],
  level: number,
): Partial<Record<ShareName, Estimate>> =>
  Object.fromEntries(
    SHARE_NAMES.flatMap((name) => {
      const interval = requestShare(summaries, name, level);
      return interval === undefined ? [] : [[name, estimateOf(interval)]];
    }),
  );

const eventsOf = (run: EndedRequests, name: ShareName): number =>
  SHARES[name].events({ ok: run.ok, failed: run.failed, unanswered: run.unknown + run.open });

function requestShare(
  summaries: readonly EndedRequests[],
  name: ShareName,
  level: number,
): Interval | undefined {
  if (summaries.length < 2) return undefined;
  const runs = summaries.map((r) => ({ events: eventsOf(r, name), among: requestsIn(r) }));
  return afterStopping(summaries, level, (strict) => countedInterval(runs, { isShare: true }, strict));
}

/**
 * Returns the confidence interval of a per-run metric that all protocols have. Utilizations are capped at 1.
 */
export const scalarInterval = (summaries: readonly RunSummary[], name: ScalarName, level: number): Interval =>
  afterStopping(summaries, level, (strict) => {
    const most = MEASURES[name].isUtilization && 1;
    return loadInterval(scalarValues(summaries, name), rivalsIn(summaries, name), strict, most).interval;
  });

/** Returns each run's rivals for a metric that describes the busiest of many resources. */
export const rivalsIn = (runs: readonly RunSummary[], name: string): (Peers | undefined)[] =>
  runs.map(({ peers }) => peers?.[name]);

/**
 * Estimates the protocol-specific metrics that every run could measure, and the recovery times after faults.
 * For each recovery time, it estimates the fraction of runs that never recovered. It estimates the time
 * itself only if every run recovered.
 */
export function estimateOwn(
  summaries: readonly RunSummary[],
  quantiles: readonly number[],
  level: number,
): Record<string, Estimate> {
  const names = Object.keys(summaries[0]?.own ?? {});
  return Object.fromEntries(
    names.flatMap((name) => {
      if (readRecoveryMetric(name) !== undefined)
        return estimateRecoveryTime(summaries, name, quantiles, level);
      const interval = ownInterval(summaries, name, level);
      if (interval === undefined) return [];
      const values = summaries.map((r) => r.own[name]);
      if (isResult(summaries, name))
        return [[name, estimateOf(interval, quantilesOfRuns(values, quantiles, level))]];
      const sampled = withSamples(summaries, name);
      const isObserved = sampled.length > 1 && sampled[0].observed?.[name] !== undefined;
      return [[name, estimateOf(interval, isObserved ? quantilesOf(sampled, name, quantiles, level) : NONE)]];
    }),
  );
}

/**
 * Leaves out the runs that have no weight in a mean over events: any without a request of a group or a replicated write, and batches without an
 * observation. A whole run without an observation stays, because it may have ended too early for one.
 */
function withSamples(runs: readonly RunSummary[], name: string): readonly RunSummary[] {
  const sampled = runs.filter(({ observed }) => observed?.[name] !== undefined);
  const isComplete = runs[0]?.isBatch || runs[0]?.quantities?.[name] || readGroupMetric(name) || isLoad(name);
  return sampled.length > 0 && isComplete ? sampled : runs;
}

/**
 * Returns the confidence interval of a protocol-specific metric, or undefined if there is not enough data.
 * The interval of an event count stays valid for rare events and for zero events. Any other metric needs a
 * value from every run that `withSamples` keeps.
 */
function ownInterval(summaries: readonly RunSummary[], name: string, level: number): Interval | undefined {
  if (summaries.length < 2) return undefined;
  const tallies = summaries.flatMap((r) => r.tallies?.[name] ?? []);
  if (tallies.length === summaries.length)
    return afterStopping(summaries, level, (strict) => countedInterval(tallies, tallies[0], strict));
  const values = ownValues(withSamples(summaries, name), name);
  if (values.every((value) => value === undefined))
    throw unknownName("this system", "metric", name, [...SHARE_NAMES, ...Object.keys(summaries[0].own)]);
  if (values.some(Number.isNaN)) return undefined;
  // A plain result that is always 0, such as a number of lost items, may count a rare event.
  if (
    isResult(summaries, name) &&
    summaries[0].quantities?.[name].dimension === "one" &&
    !values.some(Boolean)
  )
    return countedInterval(
      values.map(() => ({ events: 0, among: 1 })),
      { isShare: false },
      level,
    );
  const most = loadInfo(name)?.isUtilization && values.every((one) => one <= 1) ? 1 : undefined;
  const rivals = rivalsIn(summaries, name);
  if (summaries[0].isPaired && !loadInfo(name) && values.length > 1)
    return meanOfRuns(summaries, values, level);
  if (values.length > 1)
    return afterStopping(summaries, level, (strict) => loadInterval(values, rivals, strict, most).interval);
  // One value has no spread, so report a relative half-width of 100%.
  const mean = values[0];
  const halfWidth = Math.abs(values[0]);
  return { mean, low: mean - halfWidth, high: mean + halfWidth, halfWidth, level, n: 1 };
}

/**
 * Returns the confidence interval of a mean over independent runs, clamped to the possible range. The lower
 * bound is clamped to 0 if no value is negative, as for a time, a rate, or a fraction.
 * @param most largest possible value, such as 1 for a fraction
 */
export function meanInterval(
  values: readonly number[],
  level: number,
  most = Number.POSITIVE_INFINITY,
): Interval {
  return clamped(replicationInterval(values, level), values, most);
}

/** Like `meanInterval`, but allows for the stopping rule that chose the number of `runs`. */
function meanOfRuns(runs: MarkedRuns, values: readonly number[], level: number): Interval {
  const sampled = inPairs(runs, values);
  return { ...meanInterval(sampled.values, levelForMean(sampled.runs, level)), level, n: values.length };
}

/** Like `meanInterval`, but allows for the choice of the busiest resource if every run knows its rivals. */
export function loadInterval(
  values: readonly number[],
  rivals: readonly (Peers | undefined)[],
  level: number,
  most = Number.POSITIVE_INFINITY,
): BusiestEstimate {
  const peers = rivals.flatMap((one) => one ?? []);
  if (peers.length !== values.length) return { values, interval: meanInterval(values, level, most) };
  const found = busiestEstimate(values, peers, level);
  return { ...found, interval: clamped(found.interval, values, most) };
}

function clamped(interval: Interval, values: readonly number[], most: number): Interval {
  const { low, high, mean } = interval;
  const needsClamp = (low < 0 && values.every((value) => value >= 0)) || high > most;
  return needsClamp
    ? { ...interval, low: Math.max(0, low), high: Math.max(mean, Math.min(high, most)) }
    : interval;
}

/**
 * Estimates a recovery time and the fraction of runs that never recovered. A run that ends before recovery is
 * right-censored. If any run is censored, the time is omitted, because the mean of the other runs would be
 * biased low.
 */
function estimateRecoveryTime(
  runs: readonly RunSummary[],
  name: string,
  quantiles: readonly number[],
  level: number,
): [string, Estimate][] {
  const sorted = sortedRecoveryTimes(runs, name);
  if (sorted.length < 2) return [];
  const never: [string, Estimate] = [neverName(name), estimateOf(censoredFractionInterval(sorted, level))];
  if (sorted[sorted.length - 1] === Number.POSITIVE_INFINITY) return [never];
  return [
    [name, estimateOf(meanOfRuns(runs, sorted, level), quantilesOfRuns(sorted, quantiles, level))],
    never,
  ];
}

/** Estimates those quantiles of a value per run for which there are enough runs. */
function quantilesOfRuns(
  values: readonly number[],
  quantiles: readonly number[],
  level: number,
): Estimate["quantiles"] {
  const sorted = [...values].sort((a, b) => a - b);
  const known = quantiles.filter((p) => hasQuantile(sorted.length, p, level));
  return Object.fromEntries(
    known.map((p) => [quantileLabel(p), intervalOnly(quantileInterval(sorted, p, level))]),
  );
}

/** Returns a quantile of too few runs to bound it. Its half-width of 100% or more asks for more runs. */
function unboundedQuantile(values: readonly number[], p: number, level: number): Interval {
  const sorted = [...values].sort((a, b) => a - b);
  const mean = sorted[Math.ceil(p * sorted.length) - 1];
  const halfWidth = Math.max(Math.abs(mean), sorted[sorted.length - 1] - sorted[0]);
  return { mean, low: -Infinity, high: Infinity, halfWidth, level, n: sorted.length };
}

/** Whether a quantity of processes is one number per run. */
export const isResult = ([first]: readonly RunSummary[], name: string): boolean =>
  first.quantities?.[name]?.kind === "result" && !first.quantities[name].isShare;

/** Returns the recovery times of the runs in which the fault occurred, in ascending order. */
const sortedRecoveryTimes = (runs: readonly RunSummary[], name: string): number[] =>
  runs
    .map(({ own }) => own[name] ?? Number.NaN)
    .filter((value) => !Number.isNaN(value))
    .sort((a, b) => a - b);

/**
 * Returns the confidence interval of the fraction of runs that never recovered. Requires at least one run.
 */
const censoredFractionInterval = (values: readonly number[], level: number): Interval =>
  shareOfRuns(
    values.map((value) => value === Number.POSITIVE_INFINITY),
    level,
  ) as Interval;

/**
 * Returns true if `count` independent values are enough for a two-sided confidence interval of the quantile
 * `p`.
 */
const hasQuantile = (count: number, p: number, level: number): boolean =>
  Math.max(p, 1 - p) ** count <= (1 - level) / 2;

/** Copies the fields of an interval, dropping extras such as ranks and quantiles. */
export const intervalOnly = ({ mean, low, high, halfWidth, level, n }: Interval): Interval => ({
  mean,
  low,
  high,
  halfWidth,
  level,
  n,
});

/**
 * Returns the confidence interval that the stopping rule uses for a recovery time. This is normally the
 * interval of the requested mean or quantile. If any run ended before recovering, it is instead the interval
 * of the fraction of runs that never recovered.
 */
function recoveryInterval(
  runs: readonly RunSummary[],
  { measure, statistic }: MeasureReference,
  level: number,
): Interval | undefined {
  const sorted = sortedRecoveryTimes(runs, timeName(measure));
  if (sorted.length < 2) return undefined;
  const isCensored = sorted[sorted.length - 1] === Number.POSITIVE_INFINITY;
  const n = runs.length; // Runs without the fault still count toward the limit on runs.
  if (isCensored || readRecoveryMetric(measure)?.never)
    return { ...censoredFractionInterval(sorted, level), n };
  const mean = meanOfRuns(runs, sorted, level);
  const p = quantileOfLabel(statistic);
  if (p === undefined) return { ...mean, n };
  // With too few runs to bound the quantile, report a relative half-width of 100%.
  const isBounded = hasQuantile(sorted.length, p, level);
  return { ...(isBounded ? quantileInterval(sorted, p, level) : { ...mean, halfWidth: mean.mean }), n };
}

/** Returns a computed column as a function of the metrics that it reads, at the point of some runs. */
export function columnIn(
  [run]: readonly RunSummary[],
  measure: string,
): { readonly reads: readonly MeasureReference[]; valueAt(values: readonly number[]): number } | undefined {
  const computation = computedMetric(measure)?.computation;
  const settings = run?.columnSettings?.[measure] ?? {};
  return (
    computation && { reads: computation.reads, valueAt: (values) => computation.valueAt(settings, values) }
  );
}

/** Returns the confidence interval of one metric or quantile, for use by the stopping rule. */
export function intervalOf(
  summaries: readonly RunSummary[],
  { measure, statistic }: MeasureReference,
  level: number,
): Interval | undefined {
  const column = columnIn(summaries, measure);
  if (column !== undefined) {
    const inputs = column.reads.flatMap((one) => intervalOf(summaries, one, level) ?? []);
    if (inputs.length < column.reads.length) return undefined;
    const interval = columnInterval(column.valueAt, inputs, level, summaries.length);
    return Number.isNaN(interval?.low) ? undefined : interval;
  }
  if (readRecoveryMetric(measure) !== undefined)
    return recoveryInterval(summaries, { measure, statistic }, level);
  if (statistic !== "mean") {
    const p = Number((Number(statistic.slice(1)) / 100).toPrecision(12));
    if (isResult(summaries, measure)) {
      const values = summaries.map(({ own }) => own[measure]);
      return (
        ownInterval(summaries, measure, level) &&
        (quantilesOfRuns(values, [p], level)[statistic] ?? unboundedQuantile(values, p, level))
      );
    }
    const sampled = withSamples(summaries, measure);
    return sampled.length < Math.min(2, summaries.length)
      ? undefined
      : quantilesOf(sampled, measure, [p], level)[statistic];
  }
  if (isRequestShare(measure)) return requestShare(summaries, measure, level);
  if (!isLatency(measure) && !isScalar(measure)) return ownInterval(summaries, measure, level);
  if (isLatency(measure) && summaries.every(({ latencies }) => latencies[measure].moments.count === 0))
    return undefined;
  const values = isLatency(measure) ? latencyValues(summaries, measure) : scalarValues(summaries, measure);
  if (values.some(Number.isNaN)) return undefined;
  return isLatency(measure)
    ? meanOfRuns(summaries, values, level)
    : scalarInterval(summaries, measure, level);
}

/**
 * Splits each run into eight consecutive batches and returns the batch means. Returns null if the metric is
 * not the latency that clients see, or if any run is too short.
 */
export function partsOf(summaries: readonly RunSummary[], measure: string): (readonly number[])[] | null {
  const isClientLatency = ({ latencies: { commitLatency, clientLatency } }: RunSummary): boolean =>
    measure === "clientLatency" ||
    (measure === "commitLatency" && commitLatency.moments.mean === clientLatency.moments.mean);
  const parts = summaries.flatMap((each) => (isClientLatency(each) && each.eighths ? [each.eighths] : []));
  return parts.length === summaries.length ? parts : null;
}

/** Returns the estimate of the given metric and statistic, or undefined if there is none. */
export function pickEstimate(
  estimates: Estimates | null,
  { measure, statistic }: MeasureReference,
): Interval | undefined {
  if (estimates === null) return undefined;
  return statistic === "mean" ? estimates[measure] : estimates[measure]?.quantiles[statistic];
}

/** Returns a metric's value in a single run, or NaN if the run had nothing to measure. */
export function valueIn(summary: RunSummary, { measure, statistic }: MeasureReference): number {
  const column = columnIn([summary], measure);
  if (column !== undefined) return column.valueAt(column.reads.map((one) => valueIn(summary, one)));
  const p = quantileOfLabel(statistic);
  if (p !== undefined) {
    const sample = sampleOf(summary, measure);
    return sample === undefined ? Number.NaN : countsOf(sample).quantile(p);
  }
  if (isLatency(measure)) return summary.latencies[measure].moments.mean;
  if (isRequestShare(measure)) return eventsOf(summary, measure) / requestsIn(summary);
  if (isScalar(measure)) return summary.scalars[measure];
  const value = summary.own[measure] ?? summary.own[timeName(measure)] ?? Number.NaN;
  // A run that never recovered has an infinite recovery time, and counts as 1 toward the "never" fraction.
  const isNever = readRecoveryMetric(measure)?.never === true && !Number.isNaN(value);
  return isNever ? Number(value === Number.POSITIVE_INFINITY) : value;
}
