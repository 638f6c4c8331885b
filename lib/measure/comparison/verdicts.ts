/** Compares the predictions at a point with its runs. */

import { hasClients } from "../../core/spec/no-clients.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import { declared } from "../../core/warning-codes.ts";
import { relativeError, type Verdict, verdict } from "../../statistics/verdict.ts";
import { hasMeans, type LoadState } from "../diagnosis/state.ts";
import { type Estimates, pickEstimate } from "../estimation/estimates.ts";
import { isIncomplete } from "../estimation/requests.ts";
import { simulatedMetrics } from "../metrics/computed-metrics.ts";
import { isLatency, isLoad, isScalar, referenceText } from "../metrics/metrics.ts";
import type { CompareSpec, Comparison, Prediction } from "./comparison.ts";

/** The simulation results at a point that a model is checked against. */
export interface Simulated {
  readonly state: LoadState;
  readonly estimates: Estimates | null;
  /** Fraction of requests that were not served. */
  readonly unserved: number;
  readonly workload?: WorkloadSpec;
}

/** Users cannot overload a system. If they outrun one of its queues, the runs only lack a steady state. */
export const judgedState = ({ state, workload }: Pick<Simulated, "state" | "workload">): LoadState =>
  state === "unstable" && workload?.arrivals.process === "closed" && hasClients(workload)
    ? "unsettled"
    : state;

/**
 * Returns the verdict on each metric that a model predicts at one point.
 *
 * A model predicts the latency of all requests, but the simulation measures only those that were served. If a
 * significant fraction was not served, the verdict is "differs" and the error is null.
 */
export function compare(
  spec: CompareSpec,
  prediction: Prediction,
  { estimates, unserved, ...point }: Simulated,
): Comparison[] {
  return spec.map.map(({ reference, output, tolerance }) => {
    const isCapacity = reference.measure === "capacity";
    const state = isCapacity ? "steady" : judgedState(point);
    const { notRepresented } = prediction;
    const unstable = isCapacity ? null : prediction.unstable;
    const base = { model: spec.model.id, measure: referenceText(reference), unstable, notRepresented };
    if (prediction.inapplicable !== null) return { ...base, prediction: null, error: null, verdict: null };
    if (prediction.outputs === null && !isCapacity)
      return { ...base, prediction: null, error: null, verdict: unstableVerdict(state) };
    const predicted = prediction.outputs?.[output] ?? prediction.capacity;
    if (predicted === undefined) return { ...base, prediction: null, error: null, verdict: null };
    const simulated = pickEstimate(estimates, reference);
    // An overloaded point still shows its throughput and its utilizations.
    const isShown =
      hasMeans(state) ||
      (state === "unstable" &&
        simulatedMetrics([reference]).every(({ measure }) => isScalar(measure) || isLoad(measure)));
    if (!isShown || simulated === undefined)
      return { ...base, prediction: predicted, error: null, verdict: steadyVerdict(state) };
    if (isLatency(reference.measure) && isIncomplete(unserved, reference))
      return { ...base, prediction: predicted, error: null, verdict: "differs" };
    const error = relativeError(simulated.mean, predicted);
    return {
      ...base,
      prediction: predicted,
      error: Number.isFinite(error) ? error : null,
      verdict: verdict(simulated, predicted, tolerance),
    };
  });
}

/** Compares all models at one point. Of the default models, only the first that applies predicts a metric. */
export function compareAll(
  specs: readonly CompareSpec[],
  predictions: readonly Prediction[],
  simulated: Simulated,
): Comparison[] {
  const predicted = new Set<string>();
  return specs.flatMap((spec, i) =>
    compare(spec, predictions[i], simulated).map((one) => {
      if (spec.protocols === undefined || one.verdict === null) return one;
      if (predicted.has(one.measure))
        return { ...one, prediction: null, unstable: null, error: null, verdict: null };
      predicted.add(one.measure);
      return one;
    }),
  );
}

/**
 * Returns the verdict when the model predicts instability. The verdict is agreement if the simulation is also
 * unstable.
 */
function unstableVerdict(state: LoadState): Verdict {
  if (state === "unstable") return "agrees";
  return hasMeans(state) ? "differs" : "undecided";
}

/** Returns the verdict when the model predicts a steady state but the simulation has no estimate. */
function steadyVerdict(state: LoadState): Verdict {
  return state === "unstable" ? "differs" : "undecided";
}

const isAbout = ({ metrics }: Warning, measure: string): boolean =>
  metrics === undefined ||
  simulatedMetrics([{ measure, statistic: "mean" }]).some((one) =>
    metrics.some((name) => `${one.measure}.`.startsWith(`${name}.`)),
  );

/**
 * Whether a warning about the length of the runs can explain why a model differs. Missed busy periods only lower the
 * waits, so they explain neither a prediction below the runs nor a difference in a rate or a count of messages. A
 * quantity that still grows may yet reach a higher prediction.
 */
export function mayBeTooShort(
  { measure, error }: Pick<Comparison, "measure" | "error">,
  warnings: readonly Warning[],
): boolean {
  const mayBeTooLow = (error === null || error < 0) && !isScalar(measure);
  return warnings.some((warning) => {
    const { doubts } = declared(warning);
    return doubts === "lower"
      ? mayBeTooLow && isAbout(warning, measure)
      : doubts === "differs" || (doubts === "all" && isAbout(warning, measure));
  });
}

/** Withdraws a verdict if the runs missed events or are not independent. Runs that may be too short for a steady state refute no model. */
export function withDoubts(
  one: Comparison,
  {
    missesEvents,
    warnings,
  }: { readonly missesEvents?: boolean | undefined; readonly warnings: readonly Warning[] },
): Comparison {
  // The capacity has its own runs.
  if (one.measure === "capacity")
    return one.verdict &&
      warnings.some(
        (w) => (w.kind === "short-run" || declared(w).doubts === "all") && w.metrics?.includes("capacity"),
      )
      ? { ...one, verdict: "undecided" }
      : one;
  // The model's overload may be that of a queue which grows although no client waits for it.
  const hasBacklog = one.unstable !== null && warnings.some(({ code }) => code === "backlog");
  const isExcused = one.verdict === "differs" && (hasBacklog || mayBeTooShort(one, warnings));
  const isInvalid =
    missesEvents ||
    warnings.some((warning) => declared(warning).doubts === "all" && isAbout(warning, one.measure));
  return isExcused || (isInvalid && one.verdict !== null) ? { ...one, verdict: "undecided" } : one;
}
