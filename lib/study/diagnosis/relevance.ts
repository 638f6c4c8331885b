/** Declares which metrics each warning and note concerns, so that it appears only beside them. */

import { QUANTILE_FEATURES } from "../../core/spec/features.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Dimension } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { readRecoveryMetric } from "../../simulation/recovery-metric-names.ts";
import { computedMetric } from "../metrics/computed-metrics.ts";
import {
  isLatency,
  LATENCY_NAMES,
  type MeasureReference,
  metricInfo,
  SCALAR_NAMES,
} from "../metrics/metrics.ts";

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

type Scope = (shown: ShownStatistic) => boolean;

const latency: Scope = ({ dimension }) => dimension === "time";
const tail: Scope = (shown) => latency(shown) && shown.statistic !== "mean";
const meanLatency: Scope = (shown) => latency(shown) && shown.statistic === "mean";
const throughput: Scope = ({ measure }) => measure === "throughput";
const capacity: Scope = ({ measure }) => measure === "capacity";
/** The metrics that change with the rate of requests, such as utilizations. */
const rate: Scope = ({ measure }) =>
  measure === "costPerMillion" ||
  (measure !== "messagesPerOperation" && SCALAR_NAMES.some((one) => one === measure));
const delay: Scope = (shown) => latency(shown) || (shown.isClosed && rate(shown));
const speed: Scope = (shown) => latency(shown) || rate(shown) || capacity(shown);
/** Everything that the runs at the point's own load measure. The capacity has runs of its own. */
const atLoad: Scope = (shown) => !capacity(shown);

const byCode = (scopes: readonly (readonly [Scope, readonly string[]])[]): ReadonlyMap<string, Scope> =>
  new Map(scopes.flatMap(([scope, codes]) => codes.map((code) => [code, scope] as const)));

/** The other warnings name their `metrics`, or concern every metric, as those on states and settings do. */
const WARNINGS = byCode([
  [tail, ["no-stalls"]],
  [latency, ["few-busy-periods", "near-saturation"]],
  [throughput, ["straggler"]],
  [
    (shown) =>
      isLatency(shown.measure) ||
      throughput(shown) ||
      shown.measure === "failedShare" ||
      readRecoveryMetric(shown.measure) !== undefined,
    ["counted-rejections"],
  ],
  [capacity, ["counted-at-capacity"]],
  [delay, ["packet-loss", "inflated-delays", "lockstep", "uneven-users"]],
  [speed, ["free-payloads", "free-bytes", "paced", "slow-reads", "unequal-costs"]],
  [(shown) => speed(shown) && (shown.isClosed || !throughput(shown)), ["instant-disk"]],
  [atLoad, ["inexact-load", "too-short", "short-warm-up", "correlated-batches", "few-runs", "more-runs"]],
  [atLoad, ["backlog", "growing-metric", "starved", "early-fault", "late-fault"]],
]);

const NOTES = byCode([
  [meanLatency, ["control-variates", "uneven-users"]],
  [latency, ["lost-requests"]],
  [throughput, ["offered-rate"]],
  [capacity, ["capacity"]],
  [({ measure }) => readRecoveryMetric(measure) !== undefined, ["censored"]],
  [atLoad, ["load"]],
]);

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
    dimension: metricInfo(one.measure)?.dimension,
  })) ?? [shown];

/** Whether a warning concerns one of the metrics. A warning about a latency applies to every duration. */
export function concerns({ code = "", metrics }: Warning, shown: readonly ShownStatistic[]): boolean {
  const isOfLatency = LATENCY_NAMES.some((name) => metrics?.includes(name));
  const named: Scope = (one) => (metrics?.includes(one.measure) ?? true) || (isOfLatency && latency(one));
  return shown.flatMap(sourcesOf).some(WARNINGS.get(code) ?? named);
}

/** Returns the warnings for a table or a sentence. They keep every loss at the point's load, which no number shows. */
export const warningsAbout = (warnings: readonly Warning[], shown: readonly ShownStatistic[]): Warning[] =>
  warnings.filter((one) => concerns(one, shown) || (one.kind === "losses" && shown.some(atLoad)));

export const noteConcerns = (code: string, shown: readonly ShownStatistic[]): boolean =>
  shown.flatMap(sourcesOf).some(NOTES.get(code) ?? (() => true));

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
