/**
 * Runs a group of points with sequential stopping. A sweep's group has one point.
 *
 * The points of a group get the same number of runs, and the same length unless they cover different cycles. With common
 * random numbers, most of the noise then cancels in their differences (A. M. Law, Simulation Modeling and Analysis,
 * 5th ed. 2015, §11.2).
 *
 * Runs are executed in rounds. After each round, the stopping rule sees all results so far, ordered by run
 * index. It never depends on wall-clock time or completion order, so the number of runs and the results are
 * identical for any number of workers.
 */

import { hasClients } from "../../core/spec/no-clients.ts";
import type { Warning } from "../../core/warning.ts";
import type { ProtocolCode } from "../../runs/code/protocol-code.ts";
import type { Executor } from "../../runs/executor.ts";
import type { Work } from "../../runs/task.ts";
import type { Interval } from "../../statistics/interval.ts";
import { floodOf } from "../diagnosis/demand.ts";
import { type Diagnosis, diagnosisOf, findingsOf, withMissedTails } from "../diagnosis/diagnose.ts";
import { type Evidence, evidenceOf } from "../diagnosis/evidence.ts";
import { heavyQueues, unseenHolds } from "../diagnosis/rules/holds.ts";
import { hasFewDraws, identicalDifferences, identicalRuns } from "../diagnosis/rules/identical-runs.ts";
import { needsManyRuns } from "../diagnosis/rules/settling.ts";
import { hasMeans, type Runs } from "../diagnosis/state.ts";
import { columnInterval } from "../estimation/column-values.ts";
import { ControlVariates, PILOT_RUNS, supportsControlVariates } from "../estimation/control-variates.ts";
import { columnIn } from "../estimation/estimates.ts";
import { inWholePairs } from "../estimation/paired-runs.ts";
import { runsForRecovery } from "../estimation/rare-tails.ts";
import type { Pilot, RunSummary, StudyTask } from "../estimation/task.ts";
import { computedMetric, simulatedMetrics } from "../metrics/computed-metrics.ts";
import type { MeasureReference } from "../metrics/metrics.ts";
import { LOCKED_DISKS, settingsAt } from "../planning/batches.ts";
import { CHEAP_REQUESTS, costFactorOf, PAIRED_RUNS } from "../planning/cycles.ts";
import type { IdleMachines } from "../planning/idle-machines.ts";
import type { Covering } from "../planning/observed-cycle.ts";
import { hasFixedLength, type RunSettings } from "../planning/options.ts";
import { built, lengthened, type PointPlan } from "../planning/plan.ts";
import { queuesOf } from "../planning/run-lengths.ts";
import { runInBatches } from "./batched-run.ts";
import { plansBelowCapacity } from "./below-capacity.ts";
import { outcomeOf, runEarly } from "./early-runs.ts";
import { findWarmUp, refuseIdle, runRound, runsOf, seedOf, withMeasuredRate, withTrials } from "./rounds.ts";
import { affordableRuns, asRough } from "./run-budget.ts";
import { checkPrecision, runsForTails, stoppingFactor, stoppingInterval } from "./stopping-interval.ts";

/** The study-wide state needed to run a point. */
export interface RunContext {
  readonly settings: RunSettings;
  readonly measures: readonly MeasureReference[];
  readonly columns?: readonly MeasureReference[];
  /** Further loads to measure. They decide neither the length nor the number of the runs. */
  readonly shown?: readonly MeasureReference[] | undefined;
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
  /** Returns the differences within the group that must become precise, in place of each point's own metrics. */
  readonly targetsOf?: PrecisionTargets;
  /** Returns whether short runs decide every comparison with a model. */
  readonly isDecided?: (outcome: PointOutcome) => boolean;
  /**
   * The check that rejects machine settings that have no effect. Absent in searches, which try many systems.
   */
  readonly idle?: IdleMachines;
}

/** A difference and its target half-width. */
export interface PrecisionTarget {
  readonly difference: Interval;
  readonly targetHalfWidth: number;
}

export type PrecisionTargets = (points: readonly PointOutcome[]) => readonly PrecisionTarget[];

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
const LENGTHEN = 4;
/** That factor for runs with batches, which cannot make up for their length by their number. */
const LENGTHEN_BATCHES = 8;
/** Number of operations to which such a run may be lengthened. It keeps the wait linear in the number of users. */
const MAX_BATCHED_OPERATIONS = 2e6;
/**
 * Number of times that runs may be lengthened. Runs of systems with many queues may be lengthened more often.
 */
const LONGER_RUNS = 2;
/**
 * Runs may be lengthened until they have this many operations for each parallel queue. That is enough to
 * distinguish a queue that is still warming up from an overloaded one.
 */
const MAX_OPERATIONS_PER_QUEUE = 1000;
/**
 * Minimum number of runs before the first precision check, once runs have been lengthened or found correlated.
 * That happens when rare congestion episodes dominate its mean. A few runs that all miss those episodes would agree
 * by chance and give too narrow a confidence interval.
 */
const MANY_RUNS = 13;

/** Number of operations from which a run that was planned from the measured requests in flight is long. */
const LONG_RUN = 25_000;

/** Whether a point's runs are that long. They get no longer, and end after the first round if they stay unsettled. */
const isLong = ({ workload, operations, belowCapacity = workload.load }: PointPlan): boolean =>
  belowCapacity?.inFlight !== undefined && operations >= LONG_RUN;

/**
 * Number of runs while a mean of many requests, or a paired difference, has no variance. A setting without
 * effect looks the same as a rare event that has not occurred yet, so such points do not get all their runs.
 */
const TIED_RUNS = 50;

/**
 * Runs a point until it reaches the target precision, is found to have no steady state, or hits the limit on
 * runs. If the default run length proves too short, the point restarts with longer runs.
 */
export async function runPoint(planned: PointPlan, context: RunContext): Promise<PointOutcome> {
  const settings = settingsAt(planned, context.settings);
  const [outcome] = await runGroup([planned], { ...context, settings });
  if (settings === context.settings) return outcome;
  const { diagnosis } = outcome;
  return { ...outcome, diagnosis: { ...diagnosis, warnings: [...diagnosis.warnings, LOCKED_DISKS] } };
}

/** Runs points together, as `runPoint` runs one. A point gets no more runs once it is found to have no steady state. */
export async function runGroup(planned: readonly PointPlan[], asked: RunContext): Promise<PointOutcome[]> {
  // The runs measure the metrics behind a computed column. The precision applies to them and to the column.
  const inputs = simulatedMetrics(asked.measures);
  const columns = asked.measures.filter(({ measure }) => computedMetric(measure));
  const context = inputs.length > 0 ? { ...asked, measures: inputs, columns } : asked;
  const { targetsOf } = context;
  const plans = await Promise.all(planned.map((plan) => withMeasuredRate(built(plan), context)));
  // A load that is too high to simulate is diagnosed without runs.
  const floods = plans.map((plan) =>
    floodOf(plan.system, plan.workload) === null ? null : outcomeOf(plan, context, [], false),
  );
  const withFloods = ([...ran]: readonly PointOutcome[]): PointOutcome[] =>
    floods.map((flood) => flood ?? (ran.shift() as PointOutcome));
  const open = plans.filter((_, i) => floods[i] === null);
  const own: RunContext = targetsOf
    ? { ...context, targetsOf: (ran) => targetsOf(withFloods(ran)) }
    : context;
  const ran = open.length === 0 ? [] : await runAsPlanned(alike(open), own);
  return Promise.all(withFloods(ran).map((outcome) => withTrials(outcome, context)));
}

const highest = <Item>(items: readonly Item[], of: (item: Item, i: number) => number): number =>
  Math.max(...items.map(of));

/** Gives every plan the longest lengths. A point that is measured by time keeps its own whole cycles. */
const alike = (plans: readonly PointPlan[]): PointPlan[] =>
  plans.map((plan) => ({
    ...plan,
    ...(plan.warmUp !== null && { warmUp: highest(plans, ({ warmUp }) => warmUp ?? 0) }),
    ...(plan.duration === undefined && { operations: highest(plans, ({ operations }) => operations) }),
  }));

/**
 * One length of a group's runs. A group is in one of three states:
 *
 * - *early*: a lone point tries cheaper runs (`runEarly`). They end it, or leave runs that its first attempt keeps.
 * - *attempt*: all points run at this length. If one proves too short and `mayLengthen` holds, the next attempt begins.
 * - *final*: the outcomes of the last attempt are the result.
 *
 * If a point that seems overloaded proves to be below its capacity, the group begins again. That happens once per point.
 *
 * Invariants: no later attempt keeps a run of an earlier one, `plans` stays in the planned order, and `lengthenings`
 * rises by one each time, so its limit ends the loop.
 */
interface Attempt {
  readonly plans: readonly PointPlan[];
  /** Number of attempts before this one. */
  readonly lengthenings: number;
  /** Whether the previous attempt met a slow event. It only showed the event's period, which earns one more attempt. */
  readonly isCovering: boolean;
}

async function runAsPlanned(planned: readonly PointPlan[], context: RunContext): Promise<PointOutcome[]> {
  const { settings } = context;
  const [first] = planned;
  const begun: RunSummary[] = [];
  const early = planned.length === 1 ? await runEarly(first, context, begun) : null;
  let attempt: Attempt = { plans: planned, lengthenings: 0, isCovering: false };
  for (;;) {
    const { plans, lengthenings } = attempt;
    const canLengthen = mayLengthen(attempt, planned, settings);
    const factor = Math.max(
      1,
      Math.floor(highest(plans, (one, i) => one.operations / planned[i].operations)),
    );
    const lone =
      early ??
      (first.batches && (await runInBatches(plans[0], context, settings.minReplications, canLengthen)));
    const points = lone
      ? [lone]
      : await runAtLength(plans, context, factor, canLengthen, lengthenings === 0 ? begun : []);
    const below = await plansBelowCapacity(planned, points, context);
    if (below !== null) return runAsPlanned(alike(below), context);
    if (early || !canLengthen || !points.some((point) => isTooShort(point, lengthenings > 0))) return points;
    attempt = nextAttempt(attempt, points, settings);
  }
}

/** Whether another attempt may follow. The diagnosis must know that before the runs, to choose its verdict. */
function mayLengthen(
  { plans, lengthenings, isCovering }: Attempt,
  planned: readonly PointPlan[],
  settings: RunSettings,
): boolean {
  const isCheap = plans.every(
    ({ system, operations, batches }) =>
      costFactorOf(system, operations) < LENGTHEN &&
      (!batches || LENGTHEN_BATCHES * operations <= MAX_BATCHED_OPERATIONS),
  );
  return (
    hasClients(planned[0].workload) &&
    !hasFixedLength(settings) &&
    lengthenings < highest(planned, maxLengthenings) + Number(isCovering) &&
    isCheap &&
    !plans.some(isLong)
  );
}

/** Lengthens the points that need to cover a slow event, or all points if none does. */
function nextAttempt(attempt: Attempt, points: readonly PointOutcome[], settings: RunSettings): Attempt {
  const needs = points.map(({ diagnosis }) => diagnosis.needs);
  const plans = attempt.plans.map((plan, i) => {
    const need = needs[i];
    if (needs.some(Boolean)) return need ? covered(plan, need, settings) : plan;
    const warmUp =
      settings.warmUp === null && plan.warmUp !== null ? longerWarmUp(plan, plan.warmUp) : plan.warmUp;
    return { ...lengthened(plan, plan.batches ? LENGTHEN_BATCHES : LENGTHEN), warmUp };
  });
  const isCovering = needs.some((one) => Number(one?.operations) <= CHEAP_REQUESTS);
  return { plans, lengthenings: attempt.lengthenings + 1, isCovering };
}

/**
 * Whether longer runs could improve a point. One that already needed them has rare episodes of congestion. Its
 * batches can agree by chance, so they must also reach the precision.
 */
function isTooShort({ plan, diagnosis, precisionReached }: PointOutcome, isLengthened: boolean): boolean {
  const { state, isFinal } = diagnosis;
  if (precisionReached) return false;
  if (!plan.batches) return state === "unsettled" && !isFinal;
  return state === "unsettled" || (state === "steady" && isLengthened);
}

/** Gives a plan the lengths that cover a slow event. A warm-up that the user has set stays. */
const covered = (
  plan: PointPlan,
  { warmUpUntil, ...lengths }: Covering,
  settings: RunSettings,
): PointPlan => ({
  ...plan,
  ...lengths,
  ...(settings.warmUp === null && { warmUpUntil: Math.max(warmUpUntil, plan.warmUpUntil ?? 0) }),
});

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

/** Returns the number of times that a point's runs may be lengthened. */
function maxLengthenings({ system, operations }: Pick<PointPlan, "system" | "operations">): number {
  const factor = (MAX_OPERATIONS_PER_QUEUE * queuesOf(system)) / operations;
  return Math.max(LONGER_RUNS, Math.ceil(Math.log(factor) / Math.log(LENGTHEN)));
}

type Outlook = Pick<Runs, "longest" | "areMany" | "mayBeMany">;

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
): Outlook {
  if (isSettled !== undefined) return {};
  const operations = plan.operations / factor;
  const mayBeMany = maxRuns >= MANY_RUNS;
  return {
    longest: operations * LENGTHEN ** maxLengthenings({ ...plan, operations }),
    areMany: factor > 1 && mayBeMany,
    mayBeMany,
  };
}

/** A point at one length of its runs. */
class Sample {
  readonly plan: PointPlan;
  readonly warmUp: number;
  readonly summaries: RunSummary[];
  readonly control: ControlVariates | null;
  /** The evidence and the diagnosis of the runs so far. */
  evidence!: Evidence;
  diagnosis!: Diagnosis;
  /** Whether more runs can improve the point's estimates. */
  isOpen = true;
  forTails = 0;
  isHeavy = false;
  isCorrelated = false;
  /** The warnings about differences from the group's first point that are the same in every run. */
  ties: Warning[] = [];

  constructor(plan: PointPlan, context: RunContext, warmUp: number, summaries: RunSummary[]) {
    this.plan = plan;
    this.warmUp = warmUp;
    this.summaries = summaries;
    this.control =
      context.settings.controlVariate && supportsControlVariates(plan)
        ? new ControlVariates(plan, warmUp, (runIndex) => seedOf(plan, context, runIndex, "replication"))
        : null;
  }

  /** Adds runs until there are `count` of them, and diagnoses them. */
  async extendTo(count: number, context: RunContext, canLengthen: boolean, outlook: Outlook): Promise<void> {
    const { plan, warmUp, summaries } = this;
    const isAdded = count > context.settings.minReplications;
    const round = { first: summaries.length, count: count - summaries.length, warmUp, isAdded };
    const limit = await runRound(plan, context, round, summaries);
    this.evidence = evidenceOf(
      { ...runsOf(plan, context, summaries, warmUp, canLengthen), ...outlook },
      limit,
    );
    this.diagnosis = diagnosisOf(this.evidence);
    const { state } = this.diagnosis;
    this.isOpen = hasMeans(state) || state === "unsettled";
    if (!this.isOpen) return;
    if (count === context.settings.minReplications) {
      // Check for machine settings without effect only after ruling out overload. An overloaded node may never
      // get to send a message, which would make its link settings look unused.
      await refuseIdle(plan, context, summaries);
      this.forTails = runsForTails(plan, context, summaries);
    }
    this.control?.update(summaries);
    this.isHeavy ||= heavyQueues(this.evidence).length > 0;
    this.isCorrelated ||= needsManyRuns(this.evidence);
  }

  /** Whether the runs are expected to include enough of the rare events that affect the metrics. */
  get isWhole(): boolean {
    return this.summaries.length >= this.forTails && findingsOf(unseenHolds, this.evidence).length === 0;
  }

  /** Returns the number of runs before which the precision does not count. */
  leastRuns(all: number): number {
    const { plan, summaries, evidence, forTails } = this;
    const areSame = findingsOf(identicalRuns, evidence).length > 0;
    const isOneSample = !hasClients(plan.workload) || hasFewDraws(summaries);
    // With a heavy tail of unknown law, any earlier stop would favor the samples that lack its rare events.
    if (this.isHeavy || (areSame && isOneSample)) return all;
    const isTied = areSame || this.ties.length > 0;
    const forTies = isTied ? Math.min(TIED_RUNS, runsForRecovery(summaries[0].events)) : 0;
    return Math.max(forTails, forTies, plan.isSpread ? PAIRED_RUNS : 0);
  }

  outcome(precisionReached: boolean, found = this.diagnosis): PointOutcome {
    const { plan, warmUp, summaries, control } = this;
    const diagnosis = { ...found, warnings: [...found.warnings, ...this.ties] };
    return { plan, warmUp, summaries, diagnosis, precisionReached: precisionReached && this.isOpen, control };
  }

  /** Returns the last outcome. `isOverBudget` says whether the budget of events allowed no more runs. */
  finish(isPrecise: boolean, isOverBudget: boolean): PointOutcome {
    const { isWhole, diagnosis, evidence, summaries } = this;
    if (!this.isOpen || (isPrecise && isWhole)) return this.outcome(true);
    const last = isWhole ? diagnosis : withMissedTails(diagnosis, evidence);
    return this.outcome(false, isOverBudget ? asRough(last, summaries.length) : last);
  }
}

/**
 * The state of a group after a round of runs. Each round ends in exactly one:
 *
 * - `settled`: a search's own rule is satisfied, whatever the precision.
 * - `closed`: no point can use more runs of this length. None is open, all are long and unsettled, or one needs longer runs
 *   and may get them.
 * - `gathering`: the group has too few runs for their precision to count.
 * - `refining`: the precision was checked and missed, and more runs are allowed.
 * - `finished`: the precision is reached, or the limit on runs.
 *
 * Only `gathering` and `refining` lead to another round. Invariants: all open points have the same number of runs,
 * that number rises with each round and never exceeds the limit, and a closed point never opens again.
 */
type RoundEnd =
  | { readonly state: "settled" | "closed" }
  | { readonly state: "gathering" | "refining"; readonly nextCount: number }
  | { readonly state: "finished"; readonly isPrecise: boolean; readonly isOverBudget: boolean };

/** The points of an attempt, and the limits that hold for all its rounds. */
interface Group {
  readonly samples: readonly Sample[];
  readonly canLengthen: boolean;
  /** The bounds on the number of runs. */
  readonly fewest: number;
  readonly most: number;
}

const outcomesOf = ({ samples }: Group, isReached: boolean): PointOutcome[] =>
  samples.map((one) => one.outcome(isReached));

/**
 * Adds runs of one length until a group has enough of them, or until they prove too short.
 *
 * @param factor by which the runs have been lengthened
 * @param begun the first runs of a lone point, if some are done already
 */
async function runAtLength(
  plans: readonly PointPlan[],
  context: RunContext,
  factor: number,
  canLengthen: boolean,
  begun: readonly RunSummary[],
): Promise<PointOutcome[]> {
  const { minReplications, maxReplications } = context.settings;
  const fewest = factor === 1 ? minReplications : Math.max(minReplications, MANY_RUNS);
  // When runs are longer, allow fewer of them, so that the maximum total number of operations stays the same.
  const cost = Math.max(factor, ...plans.map(({ system, operations }) => costFactorOf(system, operations)));
  const most = Math.max(minReplications, Math.ceil(maxReplications / cost));
  const warmUp = Math.max(
    ...(await Promise.all(plans.map((plan) => plan.warmUp ?? findWarmUp(plan, context)))),
  );
  const samples = plans.map((plan) => new Sample(plan, context, warmUp, [...begun]));
  const group = { samples, canLengthen, fewest, most };
  for (let count = minReplications; ;) {
    await Promise.all(
      samples
        .filter(({ isOpen }) => isOpen)
        .map((one) => one.extendTo(count, context, canLengthen, outlookOf(one.plan, context, factor, most))),
    );
    const end = endRound(group, count, context);
    switch (end.state) {
      case "settled":
        return outcomesOf(group, true);
      case "closed":
        return outcomesOf(group, false);
      case "finished":
        return samples.map((one) => one.finish(end.isPrecise, end.isOverBudget));
      case "gathering":
      case "refining":
        count = plans.some(({ isSpread }) => isSpread) ? inWholePairs(end.nextCount, most) : end.nextCount;
    }
  }
}

/** Closes the points that more runs cannot improve, and decides the state of a group that has `count` runs. */
function endRound(group: Group, count: number, context: RunContext): RoundEnd {
  const { samples, canLengthen, most } = group;
  const { settings, isSettled, targetsOf } = context;
  const [first, ...others] = samples;
  if (first.isOpen && isSettled?.({ ...first.outcome(true), canLengthen }, first.isWhole))
    return { state: "settled" };
  for (const one of samples) one.isOpen &&= !(canLengthen && one.diagnosis.isFinal);
  for (const one of others)
    one.ties = one.isOpen && first.isOpen ? identicalDifferences(first.evidence, one.evidence) : [];
  const open = samples.filter(({ isOpen }) => isOpen);
  const isUnsettled = open.some(({ diagnosis }) => diagnosis.state === "unsettled");
  const isHopeless = open.every(({ diagnosis, plan }) => diagnosis.state === "unsettled" && isLong(plan));
  if (isHopeless || (canLengthen && isUnsettled)) return { state: "closed" };

  const fewest = Math.max(group.fewest, open.some(({ isCorrelated }) => isCorrelated) ? MANY_RUNS : 0);
  const affordable =
    isSettled || targetsOf ? most : affordableRuns(settings, open[0].summaries, first.warmUp);
  const allowed = Math.min(most, Math.max(fewest, affordable));
  const wanted = highest(open, (one) => (isSettled ? one.forTails : one.leastRuns(allowed)));
  const least = Math.min(Math.max(wanted, fewest), allowed);
  if (count < least) return { state: "gathering", nextCount: least };

  const precision = isSettled === undefined ? settings.precision : UNREACHABLE_PRECISION;
  const intervals = intervalsOf(open, targetsOf?.(outcomesOf(group, false)), context, allowed);
  const check = checkPrecision(intervals, precision, settings, allowed);
  for (const { plan } of open) context.looked(plan, check.relative, count + check.next, allowed);
  if (check.done)
    return { state: "finished", isPrecise: check.reached, isOverBudget: allowed < most && count >= allowed };
  // From `PILOT_RUNS` runs on, the narrower interval of control variates is trusted, and may already meet the target.
  const isPilot = !targetsOf && open[0].control?.isUsed && count < PILOT_RUNS;
  return { state: "refining", nextCount: Math.min(count + check.next, isPilot ? PILOT_RUNS : allowed) };
}

/** Returns the intervals that must reach the precision. That of a difference is scaled so that its own target does. */
function intervalsOf(
  open: readonly Sample[],
  targets: readonly PrecisionTarget[] | undefined,
  { measures, columns = [], settings: { precision, level } }: RunContext,
  allowed: number,
): (Interval | undefined)[] {
  const [{ control, summaries, evidence }] = open;
  const intervalFor = (one: MeasureReference): Interval | undefined => {
    const column = columnIn(summaries, one.measure);
    if (column === undefined)
      return control?.stoppingInterval(summaries, one, level) ?? stoppingInterval(evidence, one, allowed);
    const inputs = column.reads.flatMap((input) => intervalFor(input) ?? []);
    if (inputs.length < column.reads.length) return undefined;
    const interval = columnInterval(column.valueAt, inputs, level, summaries.length);
    return Number.isNaN(interval?.low) ? undefined : interval;
  };
  // More runs cannot give a value to a column that has none at this point.
  if (targets === undefined)
    return [...measures.map(intervalFor), ...columns.flatMap((one) => intervalFor(one) ?? [])];
  const points = open.map((point) => point.evidence);
  const caution = highest(measures, (one) => stoppingFactor(points, one, allowed));
  return targets.map(({ difference, targetHalfWidth }) => ({
    ...difference,
    mean: (1 + precision) / precision,
    halfWidth: (caution * difference.halfWidth) / targetHalfWidth,
  }));
}
