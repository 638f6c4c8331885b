/** Runs a point once or a few times, and treats the consecutive batches of those runs as independent runs. */

import { diagnose } from "../diagnosis/diagnose.ts";
import { areCorrelated } from "../diagnosis/rules/batches.ts";
import type { Runs } from "../diagnosis/state.ts";
import { hasOpenLengths, widestOf } from "../estimation/short-runs.ts";
import type { RunSummary } from "../estimation/task.ts";
import { hasFixedDemand } from "../planning/fixed-demand.ts";
import { BATCHES, MIN_RUNS, type RunSettings } from "../planning/options.ts";
import type { PointPlan } from "../planning/plan.ts";
import { batchedLengths, MIN_WARM_UP } from "../planning/run-lengths.ts";
import type { PointOutcome, RunContext } from "./point-run.ts";
import { findWarmUp, refuseIdle, runRound, runsOf } from "./rounds.ts";

const STOPPED =
  "the run stopped before it had sent all its requests, so it has no batches; set runs to at least 5";

/** Runs a point at its planned length. `isCorrelated` says whether its intervals may be too narrow. */
export async function runInBatches(
  plan: PointPlan,
  context: RunContext,
  count: number,
  canLengthen: boolean,
): Promise<PointOutcome & { readonly isCorrelated: boolean; readonly relative: number }> {
  const { precision, level } = context.settings;
  const warmUp = plan.warmUp ?? (await findWarmUp(plan, context));
  const wholes: RunSummary[] = [];
  context.begins?.(plan, count);
  const reached = await runRound(plan, context, { first: 0, count, warmUp }, wholes);
  const limit = reached ?? (wholes.every(({ batches }) => batches) ? null : STOPPED);
  const summaries = limit === null ? wholes.flatMap(({ batches = [] }) => batches) : [];
  const runs: Runs = {
    ...runsOf(plan, context, summaries, warmUp, canLengthen),
    ...(!limit && { wholes }),
  };
  const diagnosis = diagnose(runs, limit);
  const isSteady = diagnosis.state === "steady";
  if (isSteady) await refuseIdle(plan, context, wholes);
  const relative = isSteady ? widestOf(summaries, context.measures, level) : Number.POSITIVE_INFINITY;
  return {
    plan,
    warmUp,
    summaries,
    wholes,
    diagnosis,
    relative,
    control: null,
    precisionReached: relative <= precision,
    isCorrelated: areCorrelated(runs),
  };
}

/**
 * Plans one long run in place of several, if long paths make each of them pay for a long warm-up. That is limited to
 * the replicated logs for which the coverage of its intervals was measured. Returns null otherwise.
 */
export function singleRunPlan(plan: PointPlan, settings: RunSettings): PointPlan | null {
  const { system, workload, warmUp } = plan;
  const isOpen =
    hasOpenLengths(settings) && settings.minReplications === MIN_RUNS && !settings.controlVariate;
  if (!isOpen || workload.arrivals.process !== "poisson" || (warmUp ?? 0) <= MIN_WARM_UP) return null;
  if (!hasFixedDemand(system, workload)) return null;
  return { ...plan, ...batchedLengths(system, workload, settings.quantiles, BATCHES), batches: BATCHES };
}
