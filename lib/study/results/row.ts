/** One row of a result: a point, what was simulated there, what was predicted, and how the two compare. */
import { hasClients } from "../../core/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import type { Warning } from "../../core/warning.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { observedNames } from "../../simulation/observations.ts";
import { PARTS, type Part } from "../../simulation/timed/tracer.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import type { Bottleneck } from "../diagnosis/diagnose.ts";
import { hasMeans, type LoadState } from "../diagnosis/state.ts";
import { type CompareSpec, type Comparison, compare, type Prediction } from "../estimation/comparison.ts";
import {
  type Estimate,
  type Estimates,
  estimate,
  estimateOf,
  estimateOwn,
  estimateShares,
  intervalOnly,
  scalarInterval,
} from "../estimation/estimates.ts";
import { type ByMeasure, LATENCY_NAMES, SCALAR_NAMES, SHARE_NAMES } from "../estimation/measures.ts";
import type { PointOutcome } from "../estimation/point-run.ts";
import type { RunSettings } from "../options.ts";
import type { PointShape } from "../points.ts";
import { countRequests, type RequestCounts, unservedShare } from "../requests.ts";

/** Where the time of the operations went. Seconds, means over all that were followed. */
export interface RowAttribution {
  readonly parts: Readonly<Record<Part, Interval>>;
  /** Terms of the same names that a compared model has, by model. */
  readonly model: Readonly<Record<string, Readonly<Partial<Record<Part, number>>>>>;
  /** Operations whose path could not be followed to its beginning, of all measured ones. */
  readonly untraced: number;
  /** Largest |sum of parts − latency| of any operation followed, in seconds. */
  readonly sumError: number;
}

/** A finished point. SI units throughout. */
export interface StudyRow<P = PointShape> extends RequestCounts {
  readonly point: P;
  readonly key: string;
  readonly state: LoadState;
  /** Why the state is not steady. */
  readonly reason: string | null;
  /** Reasons to distrust the numbers or to read them with care. Empty if there are none. */
  readonly warnings: readonly Warning[];
  /** The resource that is closest to its capacity. Null without clients, or if no resource takes time. */
  readonly bottleneck: Bottleneck | null;
  /** Measurements that had begun and not ended when their runs did, by metric. Means leave them out. */
  readonly unfinished: Readonly<Record<string, number>>;
  /**
   * Estimates by measure, each with its interval. A latency is that of answered requests; it is null where there is no steady
   * state to estimate. Throughput and utilisations then show what the overloaded system does.
   */
  readonly measures: ByMeasure<Estimate | null>;
  /**
   * Latencies of runs that are not steady, and the observed times of unstable runs. They depend on the length of the
   * run. Null if `measures` has them.
   */
  readonly transient: Readonly<Record<(typeof LATENCY_NAMES)[number], Estimate>> | null;
  readonly replications: number;
  /**
   * Where a control variate was used: the means of the latencies as they were measured. What stands in `measures` is adjusted by
   * what a queue tells that heard the same arrivals.
   */
  readonly unadjusted?: Readonly<Record<(typeof LATENCY_NAMES)[number], Interval>>;
  /** Operations measured in each replication, and dropped before. */
  readonly operations: number;
  readonly warmUp: number;
  readonly precisionReached: boolean;
  /** Measured operations of all replications that ended, by how. */
  readonly ended: { readonly ok: number; readonly failed: number; readonly unknown: number };
  readonly predictions: readonly Prediction[];
  readonly comparisons: readonly Comparison[];
  readonly attribution: RowAttribution | null;
  /** Whether what clients saw was judged. */
  readonly judged: boolean;
  /** Events of the protocol's `sometimes` that happened. */
  readonly seen: readonly string[];
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
}

/** Makes the row of a finished point. */
export function makeRow(
  outcome: PointOutcome,
  predictions: readonly Prediction[],
  compared: readonly CompareSpec[],
  settings: Pick<RunSettings, "quantiles" | "level" | "histories">,
): StudyRow {
  const { plan, replications, diagnosis, warmUp } = outcome;
  const { state, reason, warnings, bottleneck, unfinished } = diagnosis;
  const answered = replications.length >= 2 && replications.every((r) => r.ok > 0);
  const asked = hasClients(plan.workload);
  const measured = answered ? estimate(replications, settings.quantiles, settings.level) : null;
  const estimates = measured
    ? adjusted(measured, outcome, settings.level)
    : asked
      ? null
      : (estimateOwn(replications, settings.quantiles, settings.level) as Estimates);
  const steady = hasMeans(state) && estimates !== null;
  const measures = measuresOf(estimates, steady, outcome, settings);
  const growing = state === "unstable" ? observedTimes(plan.protocol).filter((name) => measures[name]) : [];
  const requests = countRequests(replications);
  const unserved = unservedShare(requests, plan.system);
  const sum = (name: "ok" | "failed" | "unknown"): number =>
    replications.reduce((total, r) => total + r[name], 0);
  return {
    point: plan.point,
    key: plan.key,
    state,
    reason,
    warnings,
    bottleneck,
    unfinished,
    measures: { ...measures, ...Object.fromEntries(growing.map((name) => [name, null])) },
    transient:
      steady || !answered || estimates === null
        ? null
        : {
            commitLatency: estimates.commitLatency,
            clientLatency: estimates.clientLatency,
            ...Object.fromEntries(growing.map((name) => [name, measures[name]])),
          },
    replications: replications.length,
    ...(measured === estimates || measured === null
      ? {}
      : {
          unadjusted: {
            commitLatency: intervalOnly(measured.commitLatency),
            clientLatency: intervalOnly(measured.clientLatency),
          },
        }),
    operations: asked ? plan.operations : 0,
    warmUp,
    precisionReached: outcome.precisionReached,
    ended: { ok: sum("ok"), failed: sum("failed"), unknown: sum("unknown") },
    ...requests,
    predictions,
    comparisons: compared.flatMap((spec, i) => compare(spec, predictions[i], { state, estimates, unserved })),
    attribution: attributionOf(outcome, predictions, settings.level),
    judged: settings.histories,
    seen: [...new Set(replications.flatMap((r) => r.seen))].sort((a, b) => (a < b ? -1 : 1)),
    system: plan.system,
    workload: plan.workload,
  };
}

/** Names of the times that a protocol observes itself. Like latencies, they have no mean under overload. */
function observedTimes(protocol: string): string[] {
  const { measures = {} } = protocolNamed(protocol);
  return observedNames(measures).filter((name) => measures[name].dimension === "time");
}

/** The estimates, with the means of the latencies adjusted where a control variate was used; else the very same. */
function adjusted(measured: Estimates, { control, replications }: PointOutcome, level: number): Estimates {
  const better = LATENCY_NAMES.flatMap((name) => {
    const interval = control?.intervalOf(replications, { measure: name, statistic: "mean" }, level);
    return interval ? [[name, estimateOf(interval, measured[name].quantiles)]] : [];
  });
  return better.length === 0 ? measured : { ...measured, ...Object.fromEntries(better) };
}

function measuresOf(
  estimates: Estimates | null,
  steady: boolean,
  { replications }: PointOutcome,
  { quantiles, level }: Pick<RunSettings, "quantiles" | "level">,
): StudyRow["measures"] {
  const count = replications.length;
  const all: Record<string, Estimate | null> = {};
  for (const name of LATENCY_NAMES) all[name] = (steady && (estimates as Estimates)[name]) || null;
  for (const name of SCALAR_NAMES) {
    all[name] = estimates?.[name] ?? null;
    if (all[name] !== null) continue;
    const values = replications.map((r) => r.scalars[name]);
    // Per operation, or per second of answers, there is nothing where there was none.
    const isKnown = count >= 2 && values.every(Number.isFinite);
    all[name] = isKnown ? estimateOf(scalarInterval(replications, name, level)) : null;
  }
  const shares = estimateShares(replications, level);
  for (const name of SHARE_NAMES) all[name] = shares[name] ?? null;
  for (const name of Object.keys(replications[0]?.own ?? {})) all[name] = null;
  Object.assign(all, estimateOwn(replications, quantiles, level));
  return all as StudyRow["measures"];
}

function attributionOf(
  { replications }: PointOutcome,
  predictions: readonly Prediction[],
  level: number,
): RowAttribution | null {
  const means = replications
    .map((r) => r.parts)
    .filter((parts): parts is readonly number[] => parts !== null);
  if (means.length < 2 || means.length < replications.length) return null;
  const parts = Object.fromEntries(
    PARTS.map((part, i) => [
      part,
      replicationInterval(
        means.map((values) => values[i]),
        level,
      ),
    ]),
  ) as Record<Part, Interval>;
  const model = Object.fromEntries(
    predictions.flatMap(({ model: id, outputs }) => {
      const terms = PARTS.filter((part) => outputs !== null && Object.hasOwn(outputs, part));
      return terms.length === 0
        ? []
        : [[id, Object.fromEntries(terms.map((part) => [part, outputs?.[part]]))]];
    }),
  ) as RowAttribution["model"];
  return {
    parts,
    model,
    untraced: replications.reduce((sum, r) => sum + r.untraced, 0),
    sumError: Math.max(...replications.map((r) => r.partsError)),
  };
}
