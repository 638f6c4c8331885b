/** Decides whether a model is within its tolerance at one point, with as few runs as that takes. */

import type { Warning } from "../../core/warning.ts";
import { percent } from "../../core/words.ts";
import { type Prediction, predict } from "../../measure/comparison/comparison.ts";
import { judgedState, mayBeTooShort } from "../../measure/comparison/verdicts.ts";
import { overloadText, provenOverload } from "../../measure/diagnosis/demand.ts";
import type { Bottleneck } from "../../measure/diagnosis/diagnose.ts";
import { growthOf, warningsFor } from "../../measure/diagnosis/relevance.ts";
import { hasMeans, type LoadState } from "../../measure/diagnosis/state.ts";
import { intervalOf, intervalOnly } from "../../measure/estimation/estimates.ts";
import { countRequests, isIncomplete, unservedShare } from "../../measure/estimation/requests.ts";
import { type PointOutcome, runPoint } from "../../measure/execution/point-run.ts";
import { simulatedMetrics } from "../../measure/metrics/computed-metrics.ts";
import { isLatency, type MeasureReference, referenceText } from "../../measure/metrics/metrics.ts";
import type { PointPlan } from "../../measure/planning/plan.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { Interval } from "../../statistics/interval.ts";
import { relativeError, type Tolerance, verdict } from "../../statistics/verdict.ts";
import type { Simulator } from "./simulator.ts";
import type { Predictor } from "./subject.ts";

/**
 * Where a point lies relative to the region in which a model holds.
 *
 * - `inside`: the whole confidence interval is within the tolerance.
 * - `outside`: the whole interval is beyond it, or only one of model and simulation has a steady state.
 * - `undecided`: the interval straddles the tolerance, or the runs did not settle or may be too short.
 * - `overloaded`: neither the model nor the simulation has a steady state.
 * - `inapplicable`: the model rejects the system.
 */
export type Agreement = "inside" | "outside" | "undecided" | "overloaded" | "inapplicable";

/** One point of a search for the region in which a model holds, in SI units. */
export interface ValidityRow {
  readonly point: PointShape;
  /** The rate as a fraction of the simulated capacity. Null unless the rate is searched up to capacity. */
  readonly load: number | null;
  readonly verdict: Agreement;
  /** Why the point has no relative error, or null if it has one. */
  readonly reason: string | null;
  /** Null if the model does not apply, because such a point is not simulated. */
  readonly state: LoadState | null;
  readonly predicted: number | null;
  readonly simulated: Interval | null;
  /** Relative error, (simulated − predicted)/|predicted|. It is positive if the model is too low. */
  readonly error: number | null;
  readonly bottleneck: Bottleneck | null;
  readonly runs: number;
  /** Number of operations simulated for this point, including warm-up. */
  readonly operations: number;
}

/** A row, with the facts that only the search needs. */
export interface Checked {
  readonly row: ValidityRow;
  readonly plan: PointPlan;
  readonly prediction: Prediction;
  readonly warnings: readonly Warning[];
}

/** The claim to check: a model's output is within a tolerance of a metric. */
export interface Claim extends Predictor {
  readonly reference: MeasureReference;
  readonly tolerance: Tolerance;
  /** Half-width, relative to the prediction, at which an undecided point gets no more runs. */
  readonly precision: number;
}

type Finding = Pick<ValidityRow, "verdict" | "reason" | "simulated" | "error">;

const without = (agreement: Agreement, reason: string): Finding => ({
  verdict: agreement,
  reason,
  simulated: null,
  error: null,
});

const overloaded = ({ unstable }: Prediction, reason: string): Finding =>
  unstable === null
    ? without("outside", `the model predicts a steady state, but ${reason}`)
    : without("overloaded", reason);

export async function checkPoint(
  on: Simulator,
  claim: Claim,
  point: PointShape,
  load: number | null,
): Promise<Checked> {
  const plan = on.plan(point);
  const prediction = predict(claim.spec, plan);
  const predicted = prediction.outputs?.[claim.output] ?? null;
  const unsimulated = (finding: Finding, state: LoadState | null): Checked => ({
    row: { point, load, ...finding, state, predicted, bottleneck: null, runs: 0, operations: 0 },
    plan,
    prediction,
    warnings: [],
  });
  if (prediction.inapplicable !== null)
    return unsimulated(without("inapplicable", prediction.inapplicable), null);
  if (prediction.outputs !== null && predicted === null)
    return unsimulated(
      without("inapplicable", `${prediction.model} does not predict ${referenceText(claim.reference)} here`),
      null,
    );
  const demand = provenOverload(plan.system, plan.workload);
  if (demand !== null) return unsimulated(overloaded(prediction, overloadText(demand)), "unstable");
  const { settings, finished } = on.context;
  const find = (outcome: PointOutcome): Finding => findingOf(claim, prediction, outcome, settings.level);
  let operations = 0;
  let isWhole = true;
  const outcome = await runPoint(plan, {
    ...on.context,
    finished(one, count, runs) {
      operations += count;
      finished(one, count, runs);
    },
    isSettled(soFar, hasSeenRare) {
      const { verdict: found, simulated, error } = find(soFar);
      // Rare events only add latency, so they cannot rescue a model that is already too low.
      isWhole = hasSeenRare || (found === "outside" && (error ?? 1) > 0);
      if (found !== "undecided") return isWhole;
      return (
        isWhole && simulated !== null && simulated.halfWidth <= claim.precision * Math.abs(predicted ?? 0)
      );
    },
  });
  const { state, bottleneck, warnings } = outcome.diagnosis;
  const found = find(outcome);
  const isTooShort =
    found.verdict === "outside" &&
    hasMeans(state) &&
    mayBeTooShort({ measure: claim.reference.measure, error: found.error }, warnings);
  const isSure = (isWhole && !isTooShort) || found.simulated === null;
  const finding: Finding = isSure ? found : { ...found, verdict: "undecided" };
  const runs = outcome.summaries.length;
  return {
    row: { point, load, ...finding, state, predicted, bottleneck, runs, operations },
    plan: { ...outcome.plan, warmUp: outcome.warmUp },
    prediction,
    warnings: hasMeans(state) ? warningsFor(outcome, [claim.reference]) : [],
  };
}

export function findingOf(
  { reference, output, tolerance }: Claim,
  prediction: Prediction,
  { diagnosis, summaries, control, plan }: PointOutcome,
  level: number,
): Finding {
  const state = judgedState({ ...diagnosis, ...plan });
  const { isImproving } = diagnosis;
  const reason = diagnosis.reason ?? state;
  if (state === "unstable") return overloaded(prediction, reason);
  if (!hasMeans(state) && state !== "unsettled") return without("undecided", reason);
  const growth = state === "unsettled" ? null : growthOf(diagnosis, reference);
  if (growth !== null) return overloaded(prediction, growth);
  const isOfRequests = simulatedMetrics([reference]).some(({ measure }) => isLatency(measure));
  const unserved = unservedShare(countRequests(summaries), plan.system);
  if (isOfRequests && isIncomplete(unserved, reference))
    return overloaded(prediction, `${percent(unserved)} of the requests are not served`);
  const adjusted = control?.stoppingInterval(summaries, reference, level);
  const interval = adjusted
    ? { ...adjusted, low: adjusted.mean - adjusted.halfWidth, high: adjusted.mean + adjusted.halfWidth }
    : intervalOf(summaries, reference, level);
  if (interval === undefined) return without("undecided", "some runs had nothing to measure");
  const simulated = intervalOnly(interval);
  if (prediction.outputs === null)
    return state === "unsettled"
      ? without("undecided", reason)
      : {
          ...without(
            "outside",
            `the model is unstable (${prediction.unstable}), but the simulation is steady`,
          ),
          simulated,
        };
  const error = relativeError(simulated.mean, prediction.outputs[output]);
  const found = verdict(simulated, prediction.outputs[output], tolerance);
  // A latency that is still rising is a lower bound, so it can show only that the model is too low.
  if (
    state === "unsettled" &&
    !(isLatency(reference.measure) && found === "differs" && error > 0 && !isImproving)
  )
    return without("undecided", reason);
  return {
    verdict: found === "agrees" ? "inside" : found === "differs" ? "outside" : found,
    reason: Number.isFinite(error) ? null : "the model predicts 0",
    simulated,
    error: Number.isFinite(error) ? error : null,
  };
}
