/** Finishes a lone point with fewer or shorter runs than usual, where those leave no doubt. */

import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { exceedsCapacity, provenOverload } from "../diagnosis/demand.ts";
import { diagnose } from "../diagnosis/diagnose.ts";
import {
  BRIEF_PRECISION_FACTOR,
  briefLength,
  canBeBrief,
  cautiousInterval,
} from "../estimation/brief-runs.ts";
import { intervalOf } from "../estimation/estimates.ts";
import {
  coversRow,
  hasOpenLengths,
  isCalm,
  mayBePrecise,
  relativeWidth,
  shortPlan,
  widestOf,
} from "../estimation/short-runs.ts";
import type { RunSummary } from "../estimation/task.ts";
import { UTILIZATION } from "../metrics/load-metrics.ts";
import { phaseErrorOf } from "../planning/batches.ts";
import { cyclesOf } from "../planning/cycles.ts";
import { MIN_RUNS } from "../planning/options.ts";
import type { PointPlan } from "../planning/plan.ts";
import { runInBatches, singleRunPlan } from "./batched-run.ts";
import { wantsCapacity } from "./capacities.ts";
import type { PointOutcome, RunContext } from "./point-run.ts";
import { refuseIdle, runRound, runsOf } from "./rounds.ts";
import { checkPrecision, runsForTails } from "./stopping-interval.ts";

/** Tries to finish a lone point with less than the usual runs. `begun` receives those that need not be repeated. */
export async function runEarly(
  plan: PointPlan,
  context: RunContext,
  begun: RunSummary[],
): Promise<PointOutcome | null> {
  // Searches have their own stopping rules, and runs that measure the capacity have their own length.
  const isOpen =
    hasOpenLengths(context.settings) &&
    context.isSettled === undefined &&
    !wantsCapacity(context.measures, plan.protocol);
  if (!isOpen) return runBriefly(plan, context);
  return (
    (await runShort(plan, context)) ??
    (await runOnlyOnce(plan, context)) ??
    runOverloaded(plan, context, begun)
  );
}

/** Diagnoses a point's runs so far. `limit` is the message of the limit that stopped one, if any. */
export function outcomeOf(
  plan: PointPlan,
  context: RunContext,
  summaries: readonly RunSummary[],
  canLengthen: boolean,
  limit: string | null = null,
): PointOutcome {
  const warmUp = plan.warmUp ?? 0;
  const diagnosis = diagnose(runsOf(plan, context, summaries, warmUp, canLengthen), limit);
  return { plan, warmUp, summaries, diagnosis, precisionReached: false, control: null };
}

/** Adds runs until there are `count` of them, and diagnoses them. */
async function runUpTo(
  count: number,
  plan: PointPlan,
  context: RunContext,
  runs: RunSummary[],
  canLengthen = true,
): Promise<PointOutcome> {
  const round = { first: runs.length, count: count - runs.length, warmUp: plan.warmUp ?? 0 };
  return outcomeOf(plan, context, runs, canLengthen, await runRound(plan, context, round, runs));
}

/**
 * Tries to finish a point with short runs. The first run shows whether the others are worth trying. Returns null
 * if runs of the default length are needed.
 */
async function runShort(plan: PointPlan, context: RunContext): Promise<PointOutcome | null> {
  const { settings, measures } = context;
  const { minReplications, precision, level } = settings;
  const short = shortPlan(plan, measures, settings.quantiles);
  if (short === null || provenOverload(plan.system, plan.workload) !== null) return null;
  const runs: RunSummary[] = [];
  await runRound(short, context, { first: 0, count: 1, warmUp: short.warmUp }, runs);
  if (runs.length === 0 || !isCalm(runs[0], short) || !mayBePrecise(runs[0], settings)) return null;
  const outcome = { ...(await runUpTo(minReplications, short, context, runs)), precisionReached: true };
  if (outcome.diagnosis.state !== "steady" || !runs.every((run) => isCalm(run, short))) return null;
  const relative = widestOf(runs, measures, level);
  // A utilization follows the number of arrivals. It hides no rare effect, so it needs no margin of precision.
  const others = measures.filter(({ measure }) => measure !== UTILIZATION);
  const isPrecise =
    relative <= precision && widestOf(runs, others, level) <= BRIEF_PRECISION_FACTOR * precision;
  if (!isPrecise || !coversRow(short, runs, settings)) return null;
  if (context.isDecided?.(outcome) === false) return null;
  context.looked(short, relative, minReplications);
  await refuseIdle(plan, context, runs);
  return outcome;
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
  context.begins?.(plan, MIN_RUNS);
  const outcome = await runUpTo(MIN_RUNS, plan, context, [], false);
  const { diagnosis, summaries } = outcome;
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
  return { ...outcome, precisionReached: true };
}

/** A latency of this many fsyncs depends so little on the phases of the disks that one run can measure it. */
const HIDES_PHASES = 100;

/** Tries to finish a point with the requests of one long run. Returns null if they leave any doubt. */
async function runOnlyOnce(plan: PointPlan, context: RunContext): Promise<PointOutcome | null> {
  const single = singleRunPlan(plan, context.settings);
  if (single === null) return null;
  const least = HIDES_PHASES * phaseErrorOf(plan);
  // The phases are a large share of the time at a disk, which an attribution shows.
  const showsPhases = least > 0 && context.settings.attribution;
  if (showsPhases || longestRtt(plan.system.network, "sites") < least) return runDivided(single, context);
  const { isCorrelated, relative, ...outcome } = await runInBatches(single, context, 1, true);
  if (outcome.summaries.some(({ latencies }) => latencies.commitLatency.moments.mean < least))
    return runDivided(single, context);
  const isPrecise = relative <= BRIEF_PRECISION_FACTOR * context.settings.precision;
  if (outcome.diagnosis.state !== "unstable" && (isCorrelated || !isPrecise)) return null;
  context.looked(single, isPrecise ? relative : 0, 1);
  return outcome;
}

/** Number of runs after which a clear overload ends a point. Fewer give too wide an interval for its throughput. */
const OVERLOAD_RUNS = 3;

/**
 * Ends a point after a few runs if its demand exceeds its capacity, and its throughput is precise. The runs have
 * the default length, because a backlog may grow for a while before batching absorbs the load.
 *
 * @param runs receives the runs, so that they are not repeated if the result is null
 */
async function runOverloaded(
  plan: PointPlan,
  context: RunContext,
  runs: RunSummary[],
): Promise<PointOutcome | null> {
  const { system, workload, warmUp } = plan;
  const { minReplications, precision, level } = context.settings;
  if (warmUp === null || minReplications > MIN_RUNS || (system.faults ?? []).length > 0) return null;
  if (!hasClients(workload) || workload.arrivals.process !== "poisson") return null;
  const { rate } = workload.arrivals;
  const limit = await runRound(plan, context, { first: 0, count: OVERLOAD_RUNS, warmUp }, runs);
  const isProven = provenOverload(system, workload) !== null;
  if (limit === null && !isProven && !runs.every((run) => exceedsCapacity(run, rate))) return null;
  const outcome = outcomeOf(plan, context, runs, true, limit);
  if (limit !== null) return outcome;
  if (outcome.diagnosis.state !== "unstable") return null;
  return widestOf(runs, [{ measure: "throughput", statistic: "mean" }], level) <= precision ? outcome : null;
}

/**
 * Tries to finish a point with a few short runs, if `minOperations` is set. Returns null if they are not
 * conclusive. Short runs cannot establish overload, so only a "steady" diagnosis is accepted.
 */
async function runBriefly(plan: PointPlan, context: RunContext): Promise<PointOutcome | null> {
  const { measures, settings } = context;
  const { minReplications, precision, level, quantiles, minOperations } = settings;
  const { warmUp } = plan;
  if (minOperations === undefined || warmUp === null || plan.batches || !canBeBrief(plan, measures))
    return null;
  const brief = { ...plan, warmUp, operations: briefLength(plan, minOperations, quantiles) };
  if (cyclesOf(plan.system).length > 0) return null;
  if (brief.operations >= plan.operations) return null;
  const summaries: RunSummary[] = [];
  const outcome = await runUpTo(minReplications, brief, context, summaries);
  if (outcome.diagnosis.state !== "steady") return null;
  if (runsForTails(brief, context, summaries) > minReplications) return null;
  const intervals = measures.map((measure) => cautiousInterval(summaries, measure, level));
  const check = checkPrecision(intervals, precision * BRIEF_PRECISION_FACTOR, settings, minReplications);
  context.looked(plan, check.relative, minReplications);
  if (!check.reached) return null;
  await refuseIdle(plan, context, summaries);
  return { ...outcome, precisionReached: true };
}
