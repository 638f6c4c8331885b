/**
 * Simulates one candidate system in one scenario until it is clear whether the candidate meets the targets.
 */

import { DomainError } from "../../core/errors.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { NodeId, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { overloadText, provenOverload } from "../../measure/diagnosis/demand.ts";
import type { Bottleneck, Diagnosis } from "../../measure/diagnosis/diagnose.ts";
import { warningsFor } from "../../measure/diagnosis/relevance.ts";
import { hasMeans, type LoadState } from "../../measure/diagnosis/state.ts";
import { countRequests, lostShare } from "../../measure/estimation/requests.ts";
import { studyRuns as work } from "../../measure/estimation/single-run.ts";
import { type PointOutcome, runPoint } from "../../measure/execution/point-run.ts";
import { simulatedMetrics } from "../../measure/metrics/computed-metrics.ts";
import { momentsAmong, quantileOfLabel } from "../../measure/metrics/metrics.ts";
import {
  needsHistory,
  readAnalysisOptions,
  type SharedRunOptions,
} from "../../measure/planning/analysis-options.ts";
import { offeredLoad } from "../../measure/planning/offered-load.ts";
import type { RunSettings } from "../../measure/planning/options.ts";
import { type PointPlan, planPoints, withOperations } from "../../measure/planning/plan.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { defaultLengths } from "../../measure/planning/run-lengths.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { ProtocolCode } from "../../runs/code/protocol-code.ts";
import type { Executor } from "../../runs/executor.ts";
import { atOnce } from "../../runs/yielding.ts";
import { profileOf } from "../../simulation/profile.ts";
import { Moments } from "../../statistics/moments.ts";
import { type Requirement, requirementText } from "./requirements.ts";
import type { Scenario } from "./scenarios.ts";
import type { ServiceTimeControl } from "./service-control.ts";
import { rateOf, type Staged, stage } from "./staging.ts";
import { checkTargets, MAX_INTERIM_CHECKS, type TargetVerdict } from "./target-verdict.ts";

/** The result of one candidate in one scenario. */
export interface Trial {
  readonly point: PointShape;
  readonly scenario: Scenario;
  readonly isMet: boolean;
  /** Estimated probability that `isMet` is wrong. */
  readonly doubt: number;
  /**
   * Whether the runs were long enough to include enough rare events, such as long service times. If false, a
   * passing verdict cannot be trusted.
   */
  readonly isWhole: boolean;
  readonly judgements: readonly TargetVerdict[];
  readonly state: LoadState;
  /**
   * The reason that the candidate fails regardless of its metrics, such as an overload. Null if there is
   * none.
   */
  readonly failure: string | null;
  readonly bottleneck: Bottleneck | null;
  readonly warnings: readonly Warning[];
  /** Fraction of the requests that were rejected or got no reply. Null if nothing was simulated. */
  readonly lost: number | null;
  /** Timeouts, retries, and health checks that were added to handle the failure. */
  readonly added: readonly string[];
  /** Number of operations simulated, including warm-up. */
  readonly operations: number;
  /** Measured cost in US dollars per month. Null without prices, or if nothing was simulated. */
  readonly monthlyCost: number | null;
  /** Mean size of an autoscaled fleet. NaN without an autoscaler. */
  readonly serversInUse: number;
}

/** Builds the system and the workload of a candidate. */
export interface TrialSystem {
  systemAt(point: PointShape): SystemSpec;
  workloadAt(point: PointShape): WorkloadSpec;
}

export interface TrialContext {
  readonly requirements: readonly Requirement[];
  readonly seed: number;
  /** Maximum error probability for a verdict to count as conclusive. */
  readonly error: number;
  /** Multiplier on the default maximum number of runs per candidate. */
  readonly effort: number;
  /** True for the headroom check, whose verdict does not decide the result. */
  readonly isAdvisory?: boolean;
  /** The number and the length of the runs, as far as the caller states them. */
  readonly stated?: SharedRunOptions;
  readonly services: ServiceTimeControl;
  readonly executor: Executor;
  readonly codes: ReadonlyMap<string, ProtocolCode>;
  readonly signal: AbortSignal | undefined;
}

type Verdict = Pick<Trial, "isMet" | "doubt">;
type Measured = Omit<Trial, "point" | "scenario" | "added">;

/**
 * Maximum error probability of the headroom check, which tests a candidate with extra load. That check is
 * only advisory, so it gets a looser error bound and fewer runs.
 */
export const HEADROOM_ERROR = 0.2;
export const HEADROOM_EFFORT = 1 / 8;
/**
 * Lower bound on the reported probability that a verdict is wrong if its runs are inconclusive. Runs are
 * inconclusive if they saw too few rare events, hit a limit, or never reached a steady state.
 */
const INCONCLUSIVE_DOUBT = 0.5;
const MIN_RUNS = 8;
const MAX_RUNS = 512;
/** Minimum length of the measurement window after a recovery deadline, in seconds and in requests. */
const MIN_WINDOW_SECONDS = 1;
const MIN_WINDOW_REQUESTS = 20;

/** Returns the number of operations in a trial whose first runs are conclusive. */
export function minTrialOperations(system: SystemSpec, workload: WorkloadSpec): number {
  const { warmUp, operations } = defaultLengths(system, workload);
  return MIN_RUNS * (warmUp + operations);
}

/** Simulates a candidate until its verdict is conclusive or the maximum number of runs is reached. */
export async function runTrial(
  from: TrialSystem,
  point: PointShape,
  scenario: Scenario,
  context: TrialContext,
): Promise<Trial> {
  const limits = context.requirements.flatMap(({ dimension, limit }) => (dimension === "time" ? limit : []));
  const staged = stage(scenario, from.systemAt(point), from.workloadAt(point), Math.max(0, ...limits));
  refuseTooRare(staged.system, context);
  const effort = context.effort * HEADROOM_EFFORT;
  const headroomContext = { ...context, error: HEADROOM_ERROR, effort, isAdvisory: true };
  const measured =
    overloaded(staged) ??
    (await simulateScenario(point, staged, scenario.within, scenario.load === 1 ? context : headroomContext));
  return { point, scenario, added: staged.added, ...measured };
}

/** Refuses a target on a fraction of runs that even runs without one event could not confirm. */
function refuseTooRare({ protocol }: SystemSpec, { requirements, effort, error }: TrialContext): void {
  const { quantities } = profileOf(protocolNamed(protocol));
  for (const requirement of requirements) {
    const { kind, isShare } = quantities[requirement.reference.measure] ?? {};
    const fraction = isShare ? requirement.limit : (quantileOfLabel(requirement.reference.statistic) ?? 0);
    const runs = Math.ceil(Math.log(error) / Math.log(Math.max(fraction, 1 - fraction)));
    if (kind === "result" && runs > MAX_RUNS * effort)
      throw new DomainError(
        `size: ${requirementText(requirement, [protocol])} needs ${runs} runs or more, because a run gives one value; set effort to ${Math.ceil(runs / MAX_RUNS)}, or record many values in each run`,
      );
  }
}

/** Names the services of a deployment that have no replica left when the nodes `down` have crashed. */
export function outageText({ protocol, settings }: SystemSpec, down: readonly NodeId[]): string | null {
  const services =
    down.length === 0 ? [] : (protocolNamed(protocol).deployment?.outages(settings, down) ?? []);
  if (services.length === 0) return null;
  return `${new Intl.ListFormat("en-US").format(services)} ${services.length === 1 ? "has" : "have"} no replica left`;
}

/**
 * Returns a failed result, without simulating, if the load saturates one of the resources or an essential role
 * has no node left. Otherwise, returns null.
 */
export function overloaded({ system, workload }: Staged): Measured | null {
  // Check the capacity at the end of the run. With a recovery deadline, the crash happens partway through.
  const demand = provenOverload(system, workload, "end");
  const load = offeredLoad(system, workload, "end");
  const failure =
    outageText(system, load?.down ?? []) ??
    (load && protocolNamed(system.protocol).outage?.(system.settings, load)) ??
    (demand && overloadText(demand));
  if (failure === null) return null;
  return {
    isMet: false,
    doubt: 0,
    isWhole: true,
    judgements: [],
    state: "unstable",
    failure,
    bottleneck: demand && { resource: demand.resource, utilization: null, demand: demand.utilization },
    warnings: [warningOf("unstable", failure)],
    lost: null,
    operations: 0,
    monthlyCost: null,
    serversInUse: Number.NaN,
  };
}

/**
 * Simulates a prepared scenario and checks the targets.
 *
 * With a recovery deadline, the targets must hold in two windows that both start at the deadline. The first
 * window is only as long as the time allowed for recovery, so that a long run cannot hide a slow recovery.
 * The second has the normal run length.
 */
async function simulateScenario(
  point: PointShape,
  { system, workload, measureFrom }: Staged,
  within: number | null,
  context: TrialContext,
): Promise<Measured> {
  // A recovery deadline needs windows of its own.
  const settings = settingsOf(context, within === null ? system : null);
  const measures = context.requirements.map(({ reference }) => reference);
  const moments = momentsAmong(measures);
  const builder = { system: () => system, workload: () => workload };
  const [planned] = atOnce(
    planPoints([point], builder, { ...settings, measures }, settings.quantiles, moments),
  );
  if (measureFrom === 0 || !hasClients(workload)) return measure(planned, settings, context);
  const rate = rateOf(workload);
  const expected = measureFrom * rate;
  if (within === null) {
    const warmUp = (planned.warmUp ?? 0) + Math.ceil(expected);
    return measure({ ...planned, warmUp, warmUpUntil: measureFrom }, settings, context);
  }
  // The warm-up ends once both its request count and the time `measureFrom` have been reached. Set the count
  // six standard deviations below the expected number of arrivals, so that the count is reached first and
  // `measureFrom` ends the warm-up.
  const warmUp = Math.max(0, Math.floor(expected - 6 * Math.sqrt(expected)));
  const fixed = (operations: number): Promise<Measured> =>
    measure(
      withOperations({ ...planned, warmUp, warmUpUntil: measureFrom }, operations),
      { ...settings, operations },
      context,
    );
  const window = Math.max(MIN_WINDOW_REQUESTS, Math.ceil(rate * Math.max(within, MIN_WINDOW_SECONDS)));
  const first = await fixed(window);
  if (!first.isMet || window >= planned.operations) return first;
  const later = await fixed(planned.operations);
  const operations = first.operations + later.operations;
  return later.isMet
    ? { ...first, doubt: Math.min(1, first.doubt + later.doubt), operations }
    : { ...later, operations };
}

async function measure(plan: PointPlan, settings: RunSettings, context: TrialContext): Promise<Measured> {
  const { requirements, executor, codes, signal, services, error } = context;
  const checkAll = ({ summaries, plan: used, warmUp, control }: PointOutcome): TargetVerdict[] => {
    if (summaries.length < 2) return [];
    const lateServices = (limit: number): readonly number[] | null =>
      services.shares(used, warmUp, limit, summaries.length);
    return checkTargets(
      {
        summaries,
        system: used.system,
        operations: used.operations,
        isTimed: used.duration !== undefined,
        control,
        lateServices,
      },
      requirements,
    );
  };
  let operations = 0;
  let isWhole = true;
  /** The verdicts from before the runs were last lengthened. */
  let shorter: readonly TargetVerdict[] = [];
  const outcome = await runPoint(plan, {
    settings,
    measures: requirements.map(({ reference }) => reference),
    executor,
    codes,
    work,
    signal,
    finished: (_plan, count) => {
      operations += count;
    },
    looked: () => {},
    isSettled(all, hasSeenRare) {
      const soFar = aboutTargets(all, requirements);
      const { state, isImproving = false, isAtCapacity } = soFar.diagnosis;
      if (failureOf(soFar.diagnosis) !== null && state !== "unsettled") return true;
      const verdicts = checkAll(soFar);
      const { isMet, doubt } = combineVerdicts(verdicts);
      // A run that has not reached a steady state usually looks better than the steady state would. If it
      // already misses a target, the miss is therefore final. The exception is a run that is still draining a
      // backlog, such as one left by a crash.
      const mayRecover = isImproving || (isAtCapacity && plan.warmUpUntil !== undefined);
      if (state === "unsettled" && soFar.canLengthen) {
        const isFinal = context.isAdvisory === true && hasConverged(soFar, shorter, verdicts);
        shorter = verdicts;
        if (mayRecover || (isMet && !isFinal)) return false;
      }
      // Rare events only make the metrics worse, so there is no need to wait for such events once a target is
      // missed.
      isWhole = hasSeenRare || !isMet;
      return isWhole && doubt < error / MAX_INTERIM_CHECKS;
    },
  });
  const summary = summaryOf(aboutTargets(outcome, requirements), checkAll(outcome), isWhole);
  const targets = summary.judgements.map(({ requirement }) => requirement.reference);
  // Every sizing limits the failed requests.
  const warnings = warningsFor(outcome, [...targets, { measure: "failedShare", statistic: "mean" }]);
  return { ...summary, ...(targets.length > 0 && { warnings }), operations };
}

/** Without requests, a run is the whole question, so the growth of another quantity fails no target. */
function aboutTargets<Outcome extends PointOutcome>(
  outcome: Outcome,
  requirements: readonly Requirement[],
): Outcome {
  if (profileOf(protocolNamed(outcome.plan.protocol)).hasArrivals) return outcome;
  const warnings = warningsFor(
    outcome,
    requirements.map(({ reference }) => reference),
  );
  return { ...outcome, diagnosis: { ...outcome.diagnosis, warnings } };
}

/** Relative precision to which runs of two lengths must agree for an estimate to count as converged. */
const CONVERGED = 0.005;
/** Utilization below which a resource clearly keeps up with its load. */
const SPARE_CAPACITY = 0.95;

/**
 * Returns whether lengthening the runs has left every estimate unchanged, so that lengthening them again
 * would not change a verdict. The change must also be smaller than the distance to the target.
 *
 * Returns false if a backlog could be growing without affecting these estimates. That is possible if a
 * resource is nearly saturated, or if the protocol observes metrics of its own, such as consumer lag.
 */
export function hasConverged(
  { diagnosis, summaries }: Pick<PointOutcome, "diagnosis" | "summaries">,
  shorter: readonly TargetVerdict[],
  longer: readonly TargetVerdict[],
): boolean {
  const isCalm =
    (diagnosis.bottleneck?.utilization?.mean ?? 1) < SPARE_CAPACITY &&
    summaries.every(({ observed }) => observed === undefined);
  return (
    isCalm &&
    longer.every(({ requirement, estimate: now }, i) => {
      const before = shorter[i]?.estimate;
      if (now === undefined || before === undefined) return false;
      const change = Math.abs(now.mean - before.mean);
      return (
        change + before.halfWidth + now.halfWidth <= CONVERGED * now.mean &&
        change < Math.abs(requirement.limit - now.mean)
      );
    })
  );
}

export function summaryOf(
  { diagnosis, summaries }: PointOutcome,
  judgements: readonly TargetVerdict[],
  isWhole: boolean,
): Omit<Measured, "operations"> {
  const { state, bottleneck, warnings, isImproving = false } = diagnosis;
  const failure = failureOf(diagnosis);
  const { isMet, doubt } = failure === null ? combineVerdicts(judgements) : { isMet: false, doubt: 0 };
  const isShort = hasMeans(state) && warnings.some(({ kind }) => kind === "short-run");
  const isUnsure =
    !isWhole || isShort || state === "limit" || (state === "unsettled" && (isMet || isImproving));
  const average = (name: string): number => {
    const values = summaries.map(({ own }) => own[name] ?? Number.NaN).filter(Number.isFinite);
    return values.length === 0 ? Number.NaN : Moments.of(values).mean;
  };
  const monthlyCost = average("monthlyCost");
  return {
    isMet,
    doubt: isUnsure ? Math.max(doubt, INCONCLUSIVE_DOUBT) : doubt,
    isWhole,
    judgements,
    state,
    failure,
    bottleneck,
    warnings,
    lost: lostShare(countRequests(summaries)),
    monthlyCost: Number.isNaN(monthlyCost) ? null : monthlyCost,
    serversInUse: average("serversInUse"),
  };
}

/** Returns the reason that the system cannot sustain its load, or null. Such a system fails every target. */
function failureOf(diagnosis: Diagnosis): string | null {
  const { state, reason, warnings, isAtCapacity, bottleneck, hidesStarvation } = diagnosis;
  if (!hasMeans(state) && state !== "unsettled") return reason ?? state;
  if (state === "unsettled" && isAtCapacity)
    return `the ${bottleneck?.resource} is saturated, and the runs never reach a steady state`;
  return (
    warnings.find(
      ({ kind, code }) =>
        kind === "overload" || code === "lower-bound" || (hidesStarvation && code === "starved"),
    )?.message ?? null
  );
}

/**
 * Combines the verdicts on all targets into one. If all targets are met, the probability that the verdict is
 * wrong is the sum of the individual error probabilities. Otherwise, it is the smallest error probability
 * among the missed targets.
 */
export function combineVerdicts(judgements: readonly TargetVerdict[]): Verdict {
  const missed = judgements.filter(({ isMet }) => !isMet);
  if (missed.length > 0) return { isMet: false, doubt: Math.min(...missed.map(({ doubt }) => doubt)) };
  return {
    isMet: true,
    doubt: Math.min(
      1,
      judgements.reduce((sum, { doubt }) => sum + doubt, 0),
    ),
  };
}

/** @param system may declare the length of its runs. With null, no stated length applies. */
function settingsOf(
  { seed, effort, requirements, stated }: TrialContext,
  system: SystemSpec | null,
): RunSettings {
  const references = requirements.map(({ reference }) => reference);
  const quantiles = simulatedMetrics(references).flatMap(({ statistic }) => quantileOfLabel(statistic) ?? []);
  // The verdicts on the targets have their own level.
  const { level: _, ...own } = stated ?? {};
  const { operations, duration, warmUp, ...counts } = own;
  const usual = {
    seed,
    quantiles: quantiles.length > 0 ? quantiles : [0.5],
    minRuns: MIN_RUNS,
    maxRuns: Math.max(MIN_RUNS, Math.round(MAX_RUNS * effort)),
  };
  const settings = readAnalysisOptions("size", system ? own : counts, usual, system ?? undefined);
  return { ...settings, histories: references.some(needsHistory) };
}
