/** Runs a point once or a few times, and treats the consecutive batches of those runs as independent runs. */
import { hasFixedDemand } from "../capacity/utilization-law.ts";
import { diagnose } from "../diagnosis/diagnose.ts";
import { areCorrelated } from "../diagnosis/rules/batches.ts";
import type { Runs } from "../diagnosis/state.ts";
import { BRIEF_PRECISION_FACTOR } from "../estimation/brief-runs.ts";
import { intervalOf } from "../estimation/estimates.ts";
import { hasOpenLengths, relativeWidth, widestOf } from "../estimation/short-runs.ts";
import type { RunSummary } from "../estimation/task.ts";
import { locksDisks } from "../planning/batches.ts";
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
    ...{ plan, warmUp, summaries, wholes, diagnosis, relative, control: null },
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

/** Utilization up to which runs as short as two batches show that a system keeps up. */
const CLEARLY_STABLE = 0.95;

/** Divides the length of one long run among independent runs. Returns null if they leave any doubt. */
async function runDivided(
  { batches: _, ...single }: PointPlan,
  context: RunContext,
): Promise<PointOutcome | null> {
  const { precision, level } = context.settings;
  const plan = { ...single, operations: Math.ceil(single.operations / MIN_RUNS) };
  const [warmUp, summaries] = [plan.warmUp ?? 0, [] as RunSummary[]];
  context.begins?.(plan, MIN_RUNS);
  const limit = await runRound(plan, context, { first: 0, count: MIN_RUNS, warmUp }, summaries);
  const diagnosis = diagnose(runsOf(plan, context, summaries, warmUp, false), limit);
  const busy = diagnosis.bottleneck?.utilization?.high ?? 1;
  const isShort = diagnosis.warnings.some(({ code }) => code === "few-busy-periods");
  if (diagnosis.state !== "steady" || busy > CLEARLY_STABLE || isShort) return null;
  // The last replies of so short a run come from the farthest sites, so its parts differ although the runs agree.
  const relative = Math.max(
    ...context.measures.map((one) => relativeWidth(intervalOf(summaries, one, level))),
  );
  if (relative > BRIEF_PRECISION_FACTOR * precision) return null;
  await refuseIdle(plan, context, summaries);
  context.looked(plan, relative, MIN_RUNS);
  return { plan, warmUp, summaries, diagnosis, precisionReached: true, control: null };
}

/** Tries to finish a point with the requests of one long run. Returns null if they leave any doubt. */
export async function runOnlyOnce(plan: PointPlan, context: RunContext): Promise<PointOutcome | null> {
  const single = singleRunPlan(plan, context.settings);
  if (single === null) return null;
  if (locksDisks(plan)) return runDivided(single, context);
  const { isCorrelated, relative, ...outcome } = await runInBatches(single, context, 1, true);
  const isPrecise = relative <= BRIEF_PRECISION_FACTOR * context.settings.precision;
  if (outcome.diagnosis.state !== "unstable" && (isCorrelated || !isPrecise)) return null;
  context.looked(single, isPrecise ? relative : 0, 1);
  return outcome;
}
