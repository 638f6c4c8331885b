/** Decides which metrics each warning and note concerns, so that it appears only beside them. */

import { QUANTILE_FEATURES } from "../../core/spec/features.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Dimension } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { declared, type Scope } from "../../core/warning-codes.ts";
import { readRecoveryMetric } from "../../simulation/recovery-metric-names.ts";
import { computedMetric, simulatedMetrics } from "../metrics/computed-metrics.ts";
import { UTILIZATION } from "../metrics/load-metrics.ts";
import { isLatency, isLoad, LATENCY_NAMES, type MeasureReference, metricInfo } from "../metrics/metrics.ts";

/** A metric that an output shows. */
export interface ShownStatistic extends MeasureReference {
  readonly dimension: Dimension | undefined;
  /** Whether it comes from a closed loop, in which latency sets the throughput. */
  readonly isClosed: boolean;
}

interface Point {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
}

const isTime = ({ dimension }: ShownStatistic): boolean => dimension === "time";
const followsRate = ({ measure }: ShownStatistic): boolean => metricInfo(measure, [])?.followsRate === true;

const IS_IN: Readonly<
  Record<Scope | "utilization" | "lag" | "timeAverage", (shown: ShownStatistic) => boolean>
> = {
  tail: (shown) => isTime(shown) && shown.statistic !== "mean",
  mean: (shown) => isTime(shown) && shown.statistic === "mean",
  time: isTime,
  recovery: ({ measure }) => readRecoveryMetric(measure) !== undefined,
  throughput: ({ measure }) => measure === "throughput",
  rates: followsRate,
  utilization: ({ measure }) => measure === UTILIZATION && isLoad(measure),
  closed: (shown) => shown.isClosed && (shown.measure === "throughput" || followsRate(shown)),
  traffic: ({ measure }) => metricInfo(measure, [])?.watches === "traffic",
  lag: ({ measure }) => metricInfo(measure, [])?.watches === "lag",
  timeAverage: ({ measure }) => metricInfo(measure, [])?.meanWord !== undefined,
  outcomes: ({ measure }) => isLatency(measure) || measure === "failedShare",
  capacity: ({ measure }) => measure === "capacity",
  load: ({ measure }) => measure !== "capacity",
};

/** The other notes concern every metric. */
const NOTES: Readonly<Record<string, keyof typeof IS_IN>> = {
  "control-variates": "mean",
  "uneven-users": "mean",
  "lost-requests": "time",
  "offered-rate": "throughput",
  capacity: "capacity",
  busiest: "utilization",
  "time-average": "timeAverage",
  "lag-without-disk": "lag",
  censored: "recovery",
  load: "load",
};

/** Describes the metrics of an output whose points have these protocols and workloads. */
export function shownStatistics(
  references: readonly MeasureReference[],
  points: readonly Point[],
): ShownStatistic[] {
  const protocols = [...new Set(points.map(({ system }) => system.protocol))];
  const isClosed = points.some(({ workload }) => "clients" in workload.arrivals);
  return references.map((one) => ({
    ...one,
    dimension: metricInfo(one.measure, protocols)?.dimension,
    isClosed,
  }));
}

/** Returns the simulated metrics behind a shown one, which may be a computed column. */
const sourcesOf = (shown: ShownStatistic): ShownStatistic[] =>
  computedMetric(shown.measure)?.inputs.map((one) => ({
    ...shown,
    ...one,
    dimension: metricInfo(one.measure, [])?.dimension,
  })) ?? [shown];

/** Whether a warning concerns one of the metrics. A warning about a latency applies to every duration. */
export function concerns(warning: Warning, shown: readonly ShownStatistic[]): boolean {
  const { metrics } = warning;
  const { scope } = declared(warning);
  const isOfLatency = LATENCY_NAMES.some((name) => metrics?.includes(name));
  const isNamed = (one: ShownStatistic): boolean =>
    (metrics?.includes(one.measure) ?? true) || (isOfLatency && isTime(one));
  return shown.flatMap(sourcesOf).some((one) => scope?.some((name) => IS_IN[name](one)) ?? isNamed(one));
}

/** Returns the warnings for a table or a sentence. They keep every loss at the point's load, which no number shows. */
export const warningsAbout = (warnings: readonly Warning[], shown: readonly ShownStatistic[]): Warning[] =>
  warnings.filter((one) => concerns(one, shown) || (one.kind === "losses" && shown.some(IS_IN.load)));

export const noteConcerns = (code: string, shown: readonly ShownStatistic[]): boolean =>
  shown.flatMap(sourcesOf).some(IS_IN[NOTES[code]] ?? (() => true));

/** Returns the omissions of a model that concern some metrics. */
export const omissionsAbout = (
  omitted: readonly string[],
  shown: readonly Pick<MeasureReference, "statistic">[],
): string[] =>
  omitted.filter(
    (name) =>
      !QUANTILE_FEATURES.some((one) => one === name) || shown.some(({ statistic }) => statistic !== "mean"),
  );

/** Returns the warnings of a simulated point for an answer about some metrics. */
export const warningsFor = (
  {
    diagnosis,
    plan,
  }: { readonly diagnosis: { readonly warnings: readonly Warning[] }; readonly plan: Point },
  references: readonly MeasureReference[],
): Warning[] => warningsAbout(diagnosis.warnings, shownStatistics(references, [plan]));

/** Says why a metric has no mean although its point has means, or returns null. A column has none if an input has none. */
export function growthOf(
  {
    unbounded = [],
    warnings,
  }: { readonly unbounded?: readonly string[]; readonly warnings: readonly Warning[] },
  reference: MeasureReference,
): string | null {
  const found = simulatedMetrics([reference]).find(({ measure }) => unbounded.includes(measure));
  if (found === undefined) return null;
  const warning = warnings.find(
    ({ code, metrics }) => code === "growing-quantity" && metrics?.includes(found.measure),
  );
  return warning?.finding ?? `${found.measure} grows with the length of the runs`;
}
