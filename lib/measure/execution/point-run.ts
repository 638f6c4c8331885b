/**
 * Runs one point of a study with sequential stopping.
 *
 * Runs are executed in rounds. After each round, the stopping rule sees all results so far, ordered by run
 * index. It never depends on wall-clock time or completion order, so the number of runs and the results are
 * identical for any number of workers.
 */

import { hasClients } from "../../core/spec/no-clients.ts";
import { findProtocol } from "../../protocols/index.ts";
import type { ProtocolCode } from "../../runs/code/protocol-code.ts";
import type { Executor } from "../../runs/executor.ts";
import type { Work } from "../../runs/task.ts";
import { profileOf } from "../../simulation/profile.ts";
import type { Interval } from "../../statistics/interval.ts";
import { type PrecisionPlan, precisionPlan } from "../../statistics/sequential.ts";
import { wantsCapacity } from "../capacity/saturation.ts";
import { exceedsCapacity, floodOf, provenOverload } from "../diagnosis/demand.ts";
import { type Diagnosis, diagnose, diagnosisOf, findingsOf, withMissedTails } from "../diagnosis/diagnose.ts";
import { evidenceOf } from "../diagnosis/evidence.ts";
import { heavyQueues, unseenHolds } from "../diagnosis/rules/holds.ts";
import { hasMeans, type Runs } from "../diagnosis/state.ts";
import {
  BRIEF_PRECISION_FACTOR,
  briefLength,
  canBeBrief,
  cautiousInterval,
} from "../estimation/brief-runs.ts";
import { ControlVariates, PILOT_RUNS, supportsControlVariates } from "../estimation/control-variates.ts";
import { operationsForTails, runsForRecovery } from "../estimation/rare-tails.ts";
import {
  coversRow,
  hasOpenLengths,
  isCalm,
  mayBePrecise,
  type ShortPlan,
  shortPlan,
  widestOf,
} from "../estimation/short-runs.ts";
import type { Pilot, RunSummary, StudyTask } from "../estimation/task.ts";
import { type MeasureReference, momentsAmong } from "../metrics/metrics.ts";
import { LOCKED_DISKS, settingsAt } from "../planning/batches.ts";
import { CHEAP_REQUESTS, costFactorOf, cyclesOf } from "../planning/cycles.ts";
import type { IdleMachines } from "../planning/idle-machines.ts";
import type { Covering } from "../planning/observed-cycle.ts";
import { hasFixedLength, MIN_RUNS, type RunSettings } from "../planning/options.ts";
import { built, lengthened, type PointPlan } from "../planning/plan.ts";
import { queuesOf } from "../planning/run-lengths.ts";
import { runInBatches, runOnlyOnce } from "./batched-run.ts";
import { findWarmUp, refuseIdle, runRound, runsOf, seedOf, withMeasuredRate, withTrials } from "./rounds.ts";
import { affordableRuns, asRough } from "./run-budget.ts";
import { stoppingInterval } from "./stopping-interval.ts";

/** The study-wide state needed to run a point. */
export interface RunContext {
  readonly settings: RunSettings;
  readonly measures: readonly MeasureReference[];
  readonly executor: Executor;
  /** Source code of user-defined protocols, by protocol name. */
  readonly codes: ReadonlyMap<string, ProtocolCode>;
  readonly work: Work<StudyTask, RunSummary | Pilot>;
  readonly signal: AbortSignal | undefined;
  /**
   * Called after each task with the number of operations simulated and the number of runs completed in that
   * task.
   */
  readonly finished: (plan: PointPlan, operations: number, replications: number) => void;
  /**
   * Called after each precision check with the largest relative half-width, the expected total number of
   * runs, and the limit on that number.
   */
  readonly looked: (plan: PointPlan, relative: number, expected: number, most?: number) => void;
  /** Called before runs with batches begin. Their length may differ from the planned one. */
  readonly begins?: (plan: PointPlan, runs: number) => void;
  /**
   * Custom stopping rule, called after each round. Returns true if the runs so far are conclusive, regardless
   * of their precision. It must depend only on its arguments, so that results are the same for any number of
   * workers.
   * @param isWhole whether the runs are expected to include enough of the rare events that affect the metrics
   */
  readonly isSettled?: (soFar: PointOutcome & { readonly canLengthen: boolean }, isWhole: boolean) => boolean;
  /** Returns whether short runs decide every comparison with a model. */
  readonly isDecided?: (outcome: PointOutcome) => boolean;
  /**
   * The check that rejects machine settings that have no effect. Absent in searches, which try many systems.
   */
  readonly idle?: IdleMachines;
}

/** The runs and diagnosis of a finished point. */
export interface PointOutcome {
  readonly plan: PointPlan;
  /** Number of warm-up operations discarded from each run. */
  readonly warmUp: number;
  /** The independent runs, or the batches that stand in for them. */
  readonly summaries: readonly RunSummary[];
  /** The runs that those batches come from. Absent without batches. */
  readonly wholes?: readonly RunSummary[];
  readonly diagnosis: Diagnosis;
  readonly precisionReached: boolean;
  /** Control variates for the mean latencies, or null if they are disabled or do not apply. */
  readonly control: ControlVariates | null;
}

/**
 * A relative precision that no point can reach. Requesting it leaves only the custom stopping rule and the
 * maximum number of runs to end a point.
 */
const UNREACHABLE_PRECISION = 1e-9;

/** Factor by which runs are lengthened if they prove too short and the user did not set their length. */
export const LENGTHEN = 4;
/** That factor for runs with batches, which cannot make up for their length by their number. */
const LENGTHEN_BATCHES = 8;
/** Number of operations to which such a run may be lengthened. It keeps the wait linear in the number of users. */
const MAX_BATCHED_OPERATIONS = 2e6;
/**
 * Number of times that runs may be lengthened. Runs of systems with many queues may be lengthened more often.
 */
export const LONGER_RUNS = 2;
/**
 * Runs may be lengthened until they have this many operations for each parallel queue. That is enough to
 * distinguish a queue that is still warming up from an overloaded one.
 */
const MAX_OPERATIONS_PER_QUEUE = 1000;
/**
 * Minimum number of runs before the first precision check, once runs have been lengthened. A point needs long
 * runs when rare congestion episodes dominate its mean. A few runs that all miss those episodes would agree
 * by chance and give too narrow a confidence interval.
 */
const MIN_LENGTHENED_RUNS = 13;

/**
 * Runs a point until it reaches the target precision, is found to have no steady state, or hits the limit on
 * runs. If the default run length proves too short, the point restarts with longer runs.
 */
export async function runPoint(planned: PointPlan, context: RunContext): Promise<PointOutcome> {
  const settings = settingsAt(planned, context.settings);
  const outcome = await withTrials(await runAsPlanned(planned, { ...context, settings }), context);
  if (settings === context.settings) return outcome;
  const { diagnosis } = outcome;
  return { ...outcome, diagnosis: { ...diagnosis, warnings: [...diagnosis.warnings, LOCKED_DISKS] } };
}

async function runAsPlanned(planned: PointPlan, context: RunContext): Promise<PointOutcome> {
  const plan = await withMeasuredRate(built(planned), context);
  const { settings } = context;
  if (floodOf(plan.system, plan.workload) !== null) {
    const warmUp = plan.warmUp ?? 0;
    const diagnosis = diagnose(runsOf(plan, context, [], warmUp, false));
    return { plan, warmUp, diagnosis, summaries: [], precisionReached: false, control: null };
  }
  const begun: RunSummary[] = [];
  // Searches have their own stopping rules, and runs that measure the capacity have their own length.
  const early =
    hasOpenLengths(settings) &&
    context.isSettled === undefined &&
    !wantsCapacity(context.measures, plan.protocol)
      ? ((await runShort(plan, context)) ??
        (await runOnlyOnce(plan, context)) ??
        (await runOverloaded(plan, context, begun)))
      : await runBriefly(plan, context);
  if (early !== null) return early;
  let current = plan;
  for (let [longer, isCovering] = [0, false]; ; longer++) {
    const isCheap =
      costFactorOf(plan.system, current.operations) < LENGTHEN &&
      (!plan.batches || LENGTHEN_BATCHES * current.operations <= MAX_BATCHED_OPERATIONS);
    const canLengthen =
      hasClients(plan.workload) &&
      !hasFixedLength(settings) &&
      longer < maxLengthenings(plan) + Number(isCovering) &&
      isCheap;
    const factor = Math.max(1, Math.floor(current.operations / plan.operations));
    const outcome = await (plan.batches
      ? runBatchesAtLength(current, context, longer > 0, canLengthen)
      : runAtLength(current, context, factor, canLengthen, begun.splice(0)));
    if ("plan" in outcome) return outcome;
    const warmUp =
      settings.warmUp === null && current.warmUp !== null
        ? longerWarmUp(current, current.warmUp)
        : plan.warmUp;
    // A slow event takes one more step, because the first only shows its period.
    isCovering = Number(outcome.needs?.operations) <= CHEAP_REQUESTS;
    current = outcome.needs
      ? covered(current, outcome.needs, settings)
      : { ...lengthened(current, plan.batches ? LENGTHEN_BATCHES : LENGTHEN), warmUp };
  }
}

/** Gives a plan the lengths that cover a slow event. A warm-up that the user has set stays. */
export const covered = (
  plan: PointPlan,
  { warmUpUntil, ...lengths }: Covering,
  settings: RunSettings,
): PointPlan => ({
  ...plan,
  ...lengths,
  ...(settings.warmUp === null && { warmUpUntil: Math.max(warmUpUntil, plan.warmUpUntil ?? 0) }),
});

/**
 * Like `runAtLength`, for a fixed number of runs with batches. A point that needed longer runs has rare episodes of
 * congestion. Its batches can agree by chance, so they must also reach the precision.
 */
async function runBatchesAtLength(
  plan: PointPlan,
  context: RunContext,
  isLengthened: boolean,
  canLengthen: boolean,
): Promise<PointOutcome | Diagnosis> {
  const outcome = await runInBatches(plan, context, context.settings.minReplications, canLengthen);
  const { state } = outcome.diagnosis;
  const isTooShort =
    state === "unsettled" || (state === "steady" && isLengthened && !outcome.precisionReached);
  return isTooShort && canLengthen ? outcome.diagnosis : outcome;
}

/**
 * A repeating schedule starts without a warm-up, and then gets one period. A run with batches warms up only once, so it
 * can afford more than one batch for that.
 */
function longerWarmUp({ workload: { arrivals }, operations, batches }: PointPlan, warmUp: number): number {
  if (batches) return Math.max(warmUp * LENGTHEN, operations);
  return warmUp === 0 && arrivals.process === "schedule" && arrivals.every !== null
    ? operations
    : warmUp * LENGTHEN;
}

/** Adds runs until there are `count` of them, and diagnoses them. */
async function runUpTo(
  count: number,
  plan: ShortPlan,
  context: RunContext,
  summaries: RunSummary[],
): Promise<PointOutcome> {
  const [{ warmUp }, first] = [plan, summaries.length];
  const limit = await runRound(plan, context, { first, count: count - first, warmUp }, summaries);
  const diagnosis = diagnose(runsOf(plan, context, summaries, warmUp, true), limit);
  return { plan, warmUp, summaries, diagnosis, precisionReached: false, control: null };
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
  if (relative > BRIEF_PRECISION_FACTOR * precision || !coversRow(short, runs, settings)) return null;
  if (context.isDecided?.(outcome) === false) return null;
  context.looked(short, relative, minReplications);
  await refuseIdle(plan, context, runs);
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
  const diagnosis = diagnose(runsOf(plan, context, runs, warmUp, true), limit);
  const isClear = (): boolean =>
    diagnosis.state === "unstable" &&
    widestOf(runs, [{ measure: "throughput", statistic: "mean" }], level) <= precision;
  if (limit === null && !isClear()) return null;
  return { plan, warmUp, summaries: runs, diagnosis, precisionReached: false, control: null };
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
  const stop = precisionPlan({
    precision: precision * BRIEF_PRECISION_FACTOR,
    level,
    minReplications,
    maxReplications: minReplications,
  });
  const check = checkPrecision(
    stop,
    measures.map((measure) => cautiousInterval(summaries, measure, level)),
  );
  context.looked(plan, check.relative, minReplications);
  if (!check.reached) return null;
  await refuseIdle(plan, context, summaries);
  return { ...outcome, precisionReached: true };
}

/** Least number of runs of processes without arrivals, unless they are expensive. */
const ONE_OFF_RUNS = 20;

/** Returns the number of runs expected to include enough of the rare events that affect the metrics. */
function runsForTails(
  plan: PointPlan,
  { measures, settings: { precision, level, maxReplications } }: RunContext,
  summaries: readonly RunSummary[],
): number {
  const isRecovery = momentsAmong(measures).some((moment) => plan.moments.includes(moment));
  // The results of processes may be small integers, on which a few runs can agree by chance.
  const isOneOff = !profileOf(findProtocol(plan.protocol)).hasArrivals;
  return Math.max(
    isOneOff ? Math.min(ONE_OFF_RUNS, runsForRecovery(summaries[0].events + 1), maxReplications) : 0,
    isRecovery ? Math.min(runsForRecovery(summaries[0].events), maxReplications) : 0,
    Math.ceil(operationsForTails(plan, summaries, measures, precision, level) / plan.operations),
  );
}

/** Returns the number of times that a point's runs may be lengthened. */
function maxLengthenings({ system, operations }: Pick<PointPlan, "system" | "operations">): number {
  const factor = (MAX_OPERATIONS_PER_QUEUE * queuesOf(system)) / operations;
  return Math.max(LONGER_RUNS, Math.ceil(Math.log(factor) / Math.log(LENGTHEN)));
}

/**
 * Tells the diagnosis which runs may follow. A search gets no such outlook, because it stops by its own rule.
 *
 * @param factor by which the runs have been lengthened
 */
export function outlookOf(
  plan: Pick<PointPlan, "system" | "operations">,
  { isSettled }: Pick<RunContext, "isSettled">,
  factor: number,
  maxRuns: number,
): Pick<Runs, "longest" | "areMany"> {
  if (isSettled !== undefined) return {};
  const operations = plan.operations / factor;
  return {
    longest: operations * LENGTHEN ** maxLengthenings({ ...plan, operations }),
    areMany: factor > 1 && maxRuns >= MIN_LENGTHENED_RUNS,
  };
}

/**
 * Runs a point at a fixed run length. Returns only the diagnosis if the runs are too short and may be lengthened.
 *
 * @param replications the first runs of this length, if some are done already
 */
async function runAtLength(
  plan: PointPlan,
  context: RunContext,
  factor: number,
  canLengthen: boolean,
  summaries: RunSummary[],
): Promise<PointOutcome | Diagnosis> {
  const { settings, isSettled } = context;
  const { minReplications, maxReplications, level } = settings;
  const precision = isSettled === undefined ? settings.precision : UNREACHABLE_PRECISION;
  const fewest = factor === 1 ? minReplications : Math.max(minReplications, MIN_LENGTHENED_RUNS);
  // When runs are longer, allow fewer of them, so that the maximum total number of operations stays the same.
  const cost = Math.max(factor, costFactorOf(plan.system, plan.operations));
  const most = Math.max(minReplications, Math.ceil(maxReplications / cost));
  const warmUp = plan.warmUp ?? (await findWarmUp(plan, context));
  const outlook = outlookOf(plan, context, factor, most);
  let [forTails, isHeavy] = [0, false];
  const control =
    settings.controlVariate && supportsControlVariates(plan)
      ? new ControlVariates(plan, warmUp, (runIndex) => seedOf(plan, context, runIndex, "replication"))
      : null;
  const done = (diagnosis: Diagnosis, precisionReached: boolean): PointOutcome => ({
    plan,
    warmUp,
    summaries,
    diagnosis,
    precisionReached,
    control,
  });
  for (let next = minReplications - summaries.length; ; ) {
    const round = { first: summaries.length, count: next, warmUp };
    const limit = await runRound(plan, context, round, summaries);
    const runs = runsOf(plan, context, summaries, warmUp, canLengthen);
    const evidence = evidenceOf({ ...runs, ...outlook }, limit);
    const diagnosis = diagnosisOf(evidence);
    if (!hasMeans(diagnosis.state) && diagnosis.state !== "unsettled") return done(diagnosis, false);
    // Check for machine settings without effect only after ruling out overload. An overloaded node may never
    // get to send a message, which would make its link settings look unused.
    if (summaries.length === minReplications) await refuseIdle(plan, context, summaries);
    control?.update(summaries);
    if (summaries.length === minReplications) forTails = runsForTails(plan, context, summaries);
    isHeavy ||= heavyQueues(evidence).length > 0;
    const isWhole = summaries.length >= forTails && findingsOf(unseenHolds, evidence).length === 0;
    if (isSettled?.({ ...done(diagnosis, true), canLengthen }, isWhole)) return done(diagnosis, true);
    if (diagnosis.state === "unsettled" && canLengthen)
      return diagnosis.isFinal ? done(diagnosis, false) : diagnosis;
    const affordable = isSettled === undefined ? affordableRuns(settings, summaries, warmUp) : most;
    const allowed = Math.min(most, Math.max(fewest, affordable));
    // With a heavy tail of unknown law, any earlier stop would favor the samples that lack its rare events.
    const least =
      isHeavy && isSettled === undefined ? allowed : Math.min(Math.max(forTails, fewest), allowed);
    if (summaries.length < least) {
      next = least - summaries.length;
      continue;
    }
    const check = checkPrecision(
      precisionPlan({ precision, level, minReplications, maxReplications: allowed }),
      context.measures.map(
        (measure) =>
          control?.stoppingInterval(summaries, measure, level) ??
          stoppingInterval(evidence, measure, allowed),
      ),
    );
    context.looked(plan, check.relative, summaries.length + check.next, allowed);
    const isReached = check.reached && isWhole;
    const isRough = !isReached && allowed < most && summaries.length >= allowed;
    if (check.done) {
      const last = isWhole ? diagnosis : withMissedTails(diagnosis, evidence);
      return done(isRough ? asRough(last, summaries.length) : last, isReached);
    }
    // With control variates, check the precision again at `PILOT_RUNS` runs. From then on, the narrower
    // confidence interval that control variates give is trusted, and that interval may already meet the
    // target.
    const isPilot = control?.isUsed && summaries.length < PILOT_RUNS;
    next = isPilot ? Math.min(check.next, PILOT_RUNS - summaries.length) : check.next;
  }
}

interface PrecisionCheck {
  readonly done: boolean;
  readonly reached: boolean;
  readonly next: number;
  readonly relative: number;
}

function checkPrecision(stop: PrecisionPlan, intervals: readonly (Interval | undefined)[]): PrecisionCheck {
  const missing = intervals.includes(undefined);
  // A constant metric is exact and needs no more runs. An example is disk utilization with no disk.
  const open = intervals.filter((i): i is Interval => i !== undefined && i.halfWidth > 0);
  const relative = Math.max(0, ...open.map((i) => (i.mean === 0 ? 1 : i.halfWidth / Math.abs(i.mean))));
  if (open.length === 0) return { done: true, reached: !missing, next: 0, relative };
  const decision = stop.decideAll(open);
  const reached = decision.reason === "precision reached" && !missing;
  return { done: decision.done, reached, next: decision.next, relative };
}
