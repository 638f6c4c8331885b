/**
 * Builds one row of a result: a point, its simulated estimates, the models' predictions, and their
 * comparison.
 */

import { mapValues } from "../core/collections/records.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import type { Warning } from "../core/warning.ts";
import { warningOf } from "../core/warning-codes.ts";
import type { CompareSpec, Comparison, Prediction } from "../measure/comparison/comparison.ts";
import { compareAll, withDoubts } from "../measure/comparison/verdicts.ts";
import type { Bottleneck } from "../measure/diagnosis/diagnose.ts";
import { busiestUnderFaults } from "../measure/diagnosis/resources.ts";
import { hasMeans, type LoadState } from "../measure/diagnosis/state.ts";
import {
  type Estimate,
  type Estimates,
  estimate,
  estimateOf,
  estimateOwn,
  estimateShares,
  intervalOnly,
  scalarInterval,
} from "../measure/estimation/estimates.ts";
import { quantitiesOf } from "../measure/estimation/quantity-runs.ts";
import { countRequests, type RequestCounts, unservedShare } from "../measure/estimation/requests.ts";
import { type RunRange, runRangesOf } from "../measure/estimation/run-ranges.ts";
import type { PointOutcome } from "../measure/execution/point-run.ts";
import { operationsIn } from "../measure/execution/rounds.ts";
import {
  type ByMeasure,
  LATENCY_NAMES,
  metricInfo,
  SCALAR_NAMES,
  SHARE_NAMES,
} from "../measure/metrics/metrics.ts";
import { phaseErrorOf } from "../measure/planning/batches.ts";
import type { RunSettings } from "../measure/planning/options.ts";
import { timesOf } from "../measure/planning/plan.ts";
import type { PointShape } from "../measure/planning/points.ts";
import { protocolNamed } from "../protocols/index.ts";
import { measuresUnder } from "../simulation/deployment.ts";
import type { QuantityInfos } from "../simulation/processes/model.ts";
import { profileOf } from "../simulation/profile.ts";
import { readGroupMetric } from "../simulation/request-groups.ts";
import { PARTS, type Part } from "../simulation/timed/tracer.ts";
import { type Interval, replicationInterval } from "../statistics/interval.ts";
import { type Breakdown, breakdownsOf } from "./breakdowns.ts";
import { withCapacity } from "./capacity-estimate.ts";
import { type KeptRuns, keptRuns } from "./kept-runs.ts";
import type { PartOf } from "./row-parts.ts";

/** A point's latency, broken down into components. Times are means over all traced operations, in seconds. */
export interface RowAttribution {
  readonly parts: Readonly<Record<Part, Interval>>;
  /** The components that each compared model predicts, by model ID. */
  readonly model: Readonly<Record<string, Readonly<Partial<Record<Part, number>>>>>;
  /** Number of measured operations whose critical path could not be traced back to the request. */
  readonly untraced: number;
  /** Largest difference between any traced operation's latency and the sum of its components, in seconds. */
  readonly sumError: number;
}

/** The results for one point of a study, in SI units. */
export interface StudyRow<P = PointShape> extends RequestCounts {
  readonly point: P;
  readonly key: string;
  /** The requests per second that result from the setting `load`. Absent without that setting. */
  readonly rate?: number;
  /** The resource that limits the capacity. Absent unless the metric `capacity` was measured. */
  readonly limitedBy?: string;
  readonly state: LoadState;
  /** The reason that the state is not steady, or null if it is. */
  readonly reason: string | null;
  /** Warnings about the validity or interpretation of this row. */
  readonly warnings: readonly Warning[];
  /** The resource that is closest to its capacity. Null without clients, or if no resource takes time. */
  readonly bottleneck: Bottleneck | null;
  /** The resource that `utilization` describes. Absent unless a fault made it differ from the `bottleneck`. */
  readonly busiest?: string;
  /**
   * Number of measurements that were still in progress when their runs ended, by metric. Means exclude them.
   */
  readonly unfinished: Readonly<Record<string, number>>;
  /**
   * The estimate of each metric, with its confidence interval. Latencies cover only successful requests, and
   * are null without a steady state. Throughput and utilizations are reported even under overload, and so is the
   * latency of an endpoint that does not wait for the overloaded service.
   */
  readonly measures: ByMeasure<Estimate | null>;
  /**
   * Latency estimates for a point that has no steady state, also by group. If it is unstable, they also
   * include the durations that the protocol itself measures. All of these values depend on the run length.
   * Null if the point is steady or has too few successful requests.
   */
  readonly transient: Readonly<Record<(typeof LATENCY_NAMES)[number], Estimate>> | null;
  readonly replications: number;
  /** Number of consecutive batches, over all runs, from which the confidence intervals come. Absent if they come from the runs. */
  readonly batches?: number;
  /**
   * The lowest and highest value of any single run, or else of any batch, for the throughput and each latency statistic, such as
   * `clientLatency.p99`. Absent without a steady state.
   */
  readonly runRanges?: Readonly<Record<string, RunRange>>;
  /**
   * Mean latencies before the control variate adjustment. Present only if `measures` contains adjusted means.
   */
  readonly unadjusted?: Readonly<Record<(typeof LATENCY_NAMES)[number], Interval>>;
  /** Number of operations measured per run, after discarding `warmUp` operations. */
  readonly operations: number;
  /** Seconds for which each run measured, if the runs were measured by time. `operations` is then a mean. */
  readonly duration?: number;
  readonly warmUp: number;
  /** Simulated time in seconds before which nothing was measured, if that could extend the warm-up. */
  readonly warmUpUntil?: number;
  /** Present if the runs start at different phases of a cycle that is too long for one run. */
  readonly isSpread?: true;
  readonly precisionReached: boolean;
  /** True if the runs missed a fault or another event, so that they cannot judge a model. */
  readonly missesEvents?: true;
  /** Number of measured operations that ended in each outcome, summed over all runs. */
  readonly ended: { readonly ok: number; readonly failed: number; readonly unknown: number };
  readonly predictions: readonly Prediction[];
  readonly comparisons: readonly Comparison[];
  readonly attribution: RowAttribution | null;
  /** The same for each time that processes measure, by its metric. */
  readonly breakdowns?: Readonly<Record<string, Breakdown>>;
  /** Whether client histories were checked for consistency. */
  readonly judged: boolean;
  /** The protocol's `sometimes` conditions that occurred in at least one run. */
  readonly seen: readonly string[];
  /** Describes the metrics that processes reported. Absent for a protocol. */
  readonly quantities?: QuantityInfos;
  /** The facts about the runs that later views need. Absent if a stored result did not keep them. */
  readonly kept?: KeptRuns;
  /** Present if the row shows only one group of requests, or one value of a label. */
  readonly partOf?: PartOf;
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
}

/** Builds the row for a finished point. */
export const makeRow: typeof simulatedRow = (outcome, predictions, compared, settings) =>
  withCapacity(simulatedRow(outcome, predictions, compared, settings), compared);

/** Returns the values of a table, which are the only ones with utilizations if there are no clients. */
const shownOf = (measures: StudyRow["measures"]): Estimates =>
  Object.fromEntries(Object.entries(measures).filter(([, one]) => one !== null)) as Estimates;

const latencyIntervals = (of: Estimates): NonNullable<StudyRow["unadjusted"]> => ({
  commitLatency: intervalOnly(of.commitLatency),
  clientLatency: intervalOnly(of.clientLatency),
});

function simulatedRow(
  outcome: PointOutcome,
  predictions: readonly Prediction[],
  compared: readonly CompareSpec[],
  settings: Pick<RunSettings, "quantiles" | "level" | "histories">,
): StudyRow {
  const { plan, summaries, diagnosis } = outcome;
  const { state, reason, warnings, bottleneck, unfinished } = diagnosis;
  const busiest = busiestUnderFaults({
    system: plan.system,
    workload: plan.workload,
    summaries,
    level: settings.level,
  });
  const hasSuccesses = summaries.length >= 2 && summaries.every((r) => r.ok > 0);
  const hasWorkload = hasClients(plan.workload);
  const measured = hasSuccesses
    ? withPhaseError(estimate(summaries, settings.quantiles, settings.level), outcome)
    : null;
  const estimates = measured
    ? adjusted(measured, outcome, settings.level)
    : hasWorkload
      ? null
      : (estimateOwn(summaries, settings.quantiles, settings.level) as Estimates);
  const steady = hasMeans(state) && estimates !== null;
  const measures = measuresOf(estimates, steady, outcome, settings);
  const quantities = protocolNamed(plan.protocol).profile && quantitiesOf(summaries);
  const growing = unboundedAt(outcome).filter((name) => measures[name]);
  const requests = countRequests(outcome.wholes ?? summaries);
  const found = { state, unserved: unservedShare(requests, plan.system), workload: plan.workload };
  const shown = hasWorkload ? estimates : shownOf(measures);
  const bounded =
    shown &&
    (Object.fromEntries(Object.entries(shown).filter(([name]) => !growing.includes(name))) as Estimates);
  const judged = compareAll(compared, predictions, { ...found, estimates: bounded });
  return {
    point: plan.point,
    key: plan.key,
    ...rateAtLoad(plan.workload),
    state,
    reason,
    warnings: [...warnings, ...inputWarnings(predictions)],
    bottleneck,
    ...(busiest && busiest !== bottleneck?.resource && { busiest }),
    unfinished,
    measures: { ...measures, ...Object.fromEntries(growing.map((name) => [name, null])) },
    transient:
      steady || !hasSuccesses || estimates === null
        ? null
        : {
            commitLatency: estimates.commitLatency,
            clientLatency: estimates.clientLatency,
            ...Object.fromEntries(Object.entries(estimates).filter(([name]) => readGroupMetric(name))),
            ...Object.fromEntries(growing.map((name) => [name, measures[name]])),
          },
    replications: (outcome.wholes ?? summaries).length,
    ...(outcome.wholes && { batches: summaries.length }),
    ...(steady && measured !== null ? { runRanges: runRangesOf(summaries, settings.quantiles) } : {}),
    ...(measured !== estimates && measured !== null && { unadjusted: latencyIntervals(measured) }),
    ...lengthsOf(outcome),
    precisionReached: outcome.precisionReached,
    ...(diagnosis.missesEvents && { missesEvents: true }),
    ended: endedIn(outcome),
    ...requests,
    predictions,
    comparisons: judged.map((one) => withDoubts(one, diagnosis)),
    attribution: attributionOf(outcome, predictions, settings.level),
    judged: settings.histories,
    seen: [...new Set(summaries.flatMap((r) => r.seen))].sort((a, b) => (a < b ? -1 : 1)),
    ...(quantities && { quantities }),
    ...breakdownsOf(summaries, settings.level),
    kept: keptRuns(outcome),
    system: plan.system,
    workload: plan.workload,
  };
}

const lengthsOf = ({
  plan,
  summaries,
  wholes = summaries,
  warmUp,
}: PointOutcome): Pick<StudyRow, "operations" | "warmUp"> => ({
  operations: hasClients(plan.workload) ? operationsIn(plan, wholes) : 0,
  ...timesOf(plan),
  warmUp,
});

const inputWarnings = (predictions: readonly Prediction[]): Warning[] =>
  predictions.flatMap(({ contradictions = [] }) =>
    contradictions.map((message) => warningOf("contradicted-input", message)),
  );

const rateAtLoad = ({ load, arrivals }: WorkloadSpec): Pick<StudyRow, "rate"> =>
  load !== undefined && "rate" in arrivals ? { rate: arrivals.rate } : {};

/** Lists the metrics of a protocol that can grow. Like latencies, they have no mean under overload. */
const observedTimes = ({ protocol, settings }: SystemSpec): string[] =>
  Object.keys(measuresUnder(protocolNamed(protocol), settings)).filter(
    (name) => metricInfo(name, [protocol]).canGrow,
  );

/** Lists the own metrics that may grow with the length of a point's runs. */
const unboundedAt = ({
  plan,
  summaries,
  diagnosis: { state, isolated = [], unbounded = [] },
}: PointOutcome): readonly string[] => [
  ...unbounded,
  ...(state === "unstable" ? observedTimes(plan.system) : []).filter(
    (name) => !isolated.includes(name) && !summaries[0]?.quantities?.[name],
  ),
];

/**
 * Applies the control variate adjustment to the mean latencies. Returns the same object if there is no
 * adjustment.
 */
function adjusted(measured: Estimates, { control, summaries }: PointOutcome, level: number): Estimates {
  const better = LATENCY_NAMES.flatMap((name) => {
    const interval = control?.intervalOf(summaries, { measure: name, statistic: "mean" }, level);
    return interval ? [[name, estimateOf(interval, measured[name].quantiles)]] : [];
  });
  return better.length === 0 ? measured : { ...measured, ...Object.fromEntries(better) };
}

/**
 * Widens the times of a single run and their quantiles, because its batches share the phases of the disks. A time
 * that is shorter than an fsync includes none.
 */
function withPhaseError<All extends Readonly<Record<string, Estimate>>>(
  measured: All,
  { plan, wholes }: PointOutcome,
): All {
  const error = wholes?.length === 1 ? phaseErrorOf(plan) : 0;
  if (error === 0) return measured;
  const widened = (interval: Interval): Interval => ({
    ...interval,
    halfWidth: Math.hypot(interval.halfWidth, error),
    low: interval.mean - Math.hypot(interval.mean - interval.low, error),
    high: interval.mean + Math.hypot(interval.high - interval.mean, error),
  });
  const isTime = (name: string): boolean =>
    measured[name].mean > error && metricInfo(name, [plan.protocol]).dimension === "time";
  const wider = Object.keys(measured)
    .filter(isTime)
    .map((name) => [name, estimateOf(widened(measured[name]), mapValues(measured[name].quantiles, widened))]);
  return { ...measured, ...Object.fromEntries(wider) };
}

function measuresOf(
  estimates: Estimates | null,
  steady: boolean,
  outcome: PointOutcome,
  { quantiles, level }: Pick<RunSettings, "quantiles" | "level">,
): StudyRow["measures"] {
  const { summaries, plan } = outcome;
  const count = summaries.length;
  const all: Record<string, Estimate | null> = {};
  for (const name of LATENCY_NAMES) all[name] = (steady && (estimates as Estimates)[name]) || null;
  const hasNodes = profileOf(protocolNamed(plan.protocol)).hasNodes;
  for (const name of hasNodes ? SCALAR_NAMES : (["throughput"] as const)) {
    all[name] = estimates?.[name] ?? null;
    if (all[name] !== null) continue;
    const values = summaries.map((r) => r.scalars[name]);
    // Per-operation and per-second metrics are undefined for a run that completed no operations.
    const isKnown = count >= 2 && values.every(Number.isFinite);
    all[name] = isKnown ? estimateOf(scalarInterval(summaries, name, level)) : null;
  }
  const shares = estimateShares(summaries, level);
  for (const name of SHARE_NAMES) all[name] = shares[name] ?? null;
  for (const name of Object.keys(summaries[0]?.own ?? {})) all[name] = null;
  Object.assign(all, withPhaseError(estimateOwn(summaries, quantiles, level), outcome));
  if (!steady) for (const name of Object.keys(all).filter(readGroupMetric)) all[name] = null;
  return all as StudyRow["measures"];
}

function attributionOf(
  { summaries }: PointOutcome,
  predictions: readonly Prediction[],
  level: number,
): RowAttribution | null {
  const means = summaries.map((r) => r.parts).filter((parts): parts is readonly number[] => parts !== null);
  if (means.length < 2 || means.length < summaries.length) return null;
  const parts = Object.fromEntries(
    PARTS.map((part, i) => [
      part,
      replicationInterval(
        means.map((values) => values[i]),
        level,
      ),
    ]),
  ) as Record<Part, Interval>;
  return {
    parts,
    model: predictedParts(predictions),
    untraced: summaries.reduce((sum, r) => sum + r.untraced, 0),
    sumError: Math.max(...summaries.map((r) => r.partsError)),
  };
}

/** Returns the latency components that each model predicts, by model ID. */
export function predictedParts(predictions: readonly Prediction[]): RowAttribution["model"] {
  return Object.fromEntries(
    predictions.flatMap(({ model: id, outputs }) => {
      const terms = PARTS.filter((part) => outputs !== null && Object.hasOwn(outputs, part));
      return terms.length === 0
        ? []
        : [[id, Object.fromEntries(terms.map((part) => [part, outputs?.[part]]))]];
    }),
  ) as RowAttribution["model"];
}

function endedIn({ summaries }: PointOutcome): StudyRow["ended"] {
  const sum = (name: "ok" | "failed" | "unknown"): number =>
    summaries.reduce((total, r) => total + r[name], 0);
  return { ok: sum("ok"), failed: sum("failed"), unknown: sum("unknown") };
}
