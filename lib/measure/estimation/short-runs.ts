/**
 * Decides where short runs can replace runs of the default length.
 *
 * Short runs that all miss a slow or rare effect agree closely, so a narrow confidence interval is not enough.
 * The description of the system must also rule out such effects.
 */
import { meanOf } from "../../core/distributions.ts";
import type { Parameter } from "../../core/settings/parameters.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { criticalValue } from "../../statistics/critical-value.ts";
import type { Interval } from "../../statistics/interval.ts";
import { UTILIZATION } from "../metrics/load-metrics.ts";
import { LATENCY_NAMES, type MeasureReference } from "../metrics/metrics.ts";
import { hasFixedLength, type RunSettings } from "../planning/options.ts";
import type { PointPlan } from "../planning/plan.ts";
import { defaultLengths } from "../planning/run-lengths.ts";
import { BRIEF_PRECISION_FACTOR, canBeBrief, cautiousInterval } from "./brief-runs.ts";
import { estimate, sampleOf } from "./estimates.ts";
import { operationsForTails } from "./rare-tails.ts";
import { requestsIn } from "./requests.ts";
import type { RunSummary } from "./task.ts";

/** Minimum lengths of a short run, in operations. */
const SHORT = { warmUp: 200, operations: 1000 };
/** Minimum number of samples beyond each quantile in a short run. */
const TAIL_SAMPLES = 10;
/** Highest utilization for short runs. Above it, too few busy periods reach p99, and its interval is too narrow. */
const LIGHT_LOAD = 0.45;
/** A short warm-up must last this many mean latencies. */
const WARM_UP_LATENCIES = 3;
/** Events that short runs rarely see may shift a mean by at most this fraction of its interval's half-width. */
export const UNSEEN_SHIFT = 0.5;

export type ShortPlan = PointPlan & { readonly warmUp: number };

/** Whether the user left the length and the number of runs open. Paired points need equal lengths. */
export const hasOpenLengths = (settings: RunSettings): boolean =>
  !hasFixedLength(settings) &&
  settings.warmUp === null &&
  settings.minOperations === undefined &&
  settings.minReplications < settings.maxReplications &&
  !settings.commonRandomNumbers;

/**
 * Converts each protocol setting to the number of operations after which it could first take effect, as a timer,
 * a count, or a number of bytes. Returns null if a user's code or a structured setting may hide such a threshold.
 */
function timeScalesOf({ system, workload }: PointPlan, rate: number): number[] | null {
  const protocol = protocolIndex.get(system.protocol);
  if (protocol === undefined) return null;
  const writes = 1 - workload.reads;
  const scales: number[] = [];
  for (const [name, parameter] of Object.entries<Parameter>(protocol.parameters)) {
    const value = system.settings[name];
    if (!value || parameter.kind === "boolean" || parameter.kind === "choice") continue;
    if (parameter.kind === "text" && value === parameter.default) continue;
    if (typeof value !== "number" || !("dimension" in parameter)) return null;
    if (parameter.dimension === "time") scales.push(value * rate);
    else if (parameter.dimension === "rate") scales.push(rate / value);
    else if (parameter.dimension === "size") scales.push(value / writes / meanOf(workload.payload));
    else scales.push(value, value / writes);
  }
  return scales;
}

/** Whether stalls or slowly varying delays can occur, or timeouts and retries can lead to a late collapse. */
const hasEpisodes = ({ system, workload }: PointPlan): boolean =>
  [system, ...(system.machines ?? [])].some(({ cpu }) => cpu?.stalls !== undefined) ||
  system.network.jitterPeriod !== undefined ||
  system.network.packetLoss !== undefined ||
  workload.timeout !== null ||
  workload.retry !== undefined;

/**
 * Plans short runs that span every time scale that a default run spans. Returns null if the point does not
 * qualify, or if they would save less than half of the work.
 */
export function shortPlan(
  plan: PointPlan,
  measures: readonly MeasureReference[],
  quantiles: readonly number[],
): ShortPlan | null {
  const { system, workload } = plan;
  const { arrivals } = workload;
  if (arrivals.process !== "poisson" || workload.roles !== undefined) return null;
  const scales = canBeBrief(plan, measures) && !hasEpisodes(plan) ? timeScalesOf(plan, arrivals.rate) : null;
  if (scales === null) return null;
  const full = plan.operations + (plan.warmUp ?? 0);
  const operations = Math.max(
    SHORT.operations,
    ...scales.filter((scale) => scale <= full),
    ...quantiles.map((p) => Math.round(TAIL_SAMPLES / Math.min(p, 1 - p))),
  );
  const lengths = defaultLengths(system, workload, [], { ...SHORT, operations });
  return lengths.operations + lengths.warmUp <= full / 2 ? { ...plan, ...lengths } : null;
}

/** Whether a short run served every request at a light load, after a sufficient warm-up. */
export function isCalm(run: RunSummary, plan: ShortPlan): boolean {
  const { load, ok, scalars, latencies } = run;
  const inFlight = scalars.throughput * latencies.clientLatency.moments.mean;
  const utilizations = [
    ...(load?.resources ?? []).filter(({ batches }) => !batches).map(({ utilization }) => utilization),
    ...Object.values(load?.serial ?? {}),
  ];
  return (
    ok === requestsIn(run) &&
    !run.cut &&
    WARM_UP_LATENCIES * inFlight <= plan.warmUp &&
    utilizations.every((utilization) => utilization <= LIGHT_LOAD)
  );
}

/**
 * Whether short runs could reach the precision if their latencies were independent. This rejects a noisy point
 * after one run, and thereby also keeps its runs from being accepted when they happen to agree.
 */
export function mayBePrecise({ latencies }: RunSummary, settings: RunSettings): boolean {
  const { mean, m2, count } = latencies.clientLatency.moments;
  const { level, precision, minReplications: runs } = settings;
  const halfWidth = (criticalValue(level, runs - 1) * Math.sqrt(m2 / runs)) / count;
  return halfWidth <= BRIEF_PRECISION_FACTOR * precision * mean;
}

export const relativeWidth = (interval: Interval | undefined): number =>
  interval === undefined ? Number.POSITIVE_INFINITY : interval.halfWidth / Math.abs(interval.mean) || 0;

/** Returns the largest relative half-width among the requested metrics. */
export const widestOf = (
  runs: readonly RunSummary[],
  measures: readonly MeasureReference[],
  level: number,
): number => Math.max(...measures.map((measure) => relativeWidth(cautiousInterval(runs, measure, level))));

/**
 * Whether short runs also suffice for the rest of a row: the other means, and the rare delays that the system's
 * distributions contain. A quantile that was not requested needs an interval, but no precision.
 */
export function coversRow(plan: PointPlan, runs: readonly RunSummary[], settings: RunSettings): boolean {
  const { quantiles, level, precision } = settings;
  const estimates = estimate(runs, quantiles, level);
  const isPrecise = (name: string): boolean => {
    const found = estimates[name];
    if (found === undefined) return runs.every(({ own }) => Number.isNaN(own[name]));
    const known = Object.values(found.quantiles);
    if (sampleOf(runs[0], name) !== undefined && known.length < quantiles.length) return false;
    return found.mean === 0 || relativeWidth(found) <= precision;
  };
  const seesTails = (measure: string): boolean => {
    const shift = UNSEEN_SHIFT * relativeWidth(estimates[measure]);
    const needed = operationsForTails(plan, runs, [{ measure, statistic: "mean" }], shift, level, true);
    return needed <= runs.length * plan.operations;
  };
  // Like the throughput, a utilization follows the arrivals, so it must be precise only if it was requested.
  const own = Object.keys(runs[0].own).filter((name) => name !== UTILIZATION);
  return [...LATENCY_NAMES, ...own].every(isPrecise) && LATENCY_NAMES.every(seesTails);
}
