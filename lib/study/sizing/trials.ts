/** Simulates one candidate in one scenario until it is clear whether it meets the targets. */
import { hasClients } from "../../core/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import type { Warning } from "../../core/warning.ts";
import type { ProtocolCode } from "../../runs/code/protocol-code.ts";
import type { Executor } from "../../runs/executor.ts";
import { atOnce } from "../../runs/turns.ts";
import { Moments } from "../../statistics/moments.ts";
import { overloadText, provenOverload } from "../diagnosis/demand.ts";
import type { Bottleneck, Diagnosis } from "../diagnosis/diagnose.ts";
import { hasMeans, type LoadState } from "../diagnosis/state.ts";
import { momentsAmong, quantileOfLabel } from "../estimation/measures.ts";
import { type PointOutcome, runPoint } from "../estimation/point-run.ts";
import { replications as work } from "../estimation/replication.ts";
import { type RunSettings, readRunOptions } from "../options.ts";
import { type PointPlan, planPoints } from "../plan.ts";
import type { PointShape } from "../points.ts";
import { countRequests, lostShare } from "../requests.ts";
import { type Judgement, judge, MOST_LOOKS } from "./judgement.ts";
import type { Requirement } from "./requirements.ts";
import type { Scenario } from "./scenarios.ts";
import type { ServiceLuck } from "./service-luck.ts";
import { rateOf, type Staged, stage } from "./staging.ts";

/** The result of one candidate in one scenario. */
export interface Trial {
  readonly point: PointShape;
  readonly scenario: Scenario;
  readonly isMet: boolean;
  /** Probability that `isMet` is wrong. */
  readonly doubt: number;
  /** Whether the rare events that matter to the targets, such as slow services, should have occurred often enough. */
  readonly isWhole: boolean;
  readonly judgements: readonly Judgement[];
  readonly state: LoadState;
  /** Why the candidate fails whatever its metrics show, such as an overload. Null if the metrics decide. */
  readonly failure: string | null;
  readonly bottleneck: Bottleneck | null;
  readonly warnings: readonly Warning[];
  /** Fraction of the requests that were rejected or got no reply. Null if nothing was simulated. */
  readonly lost: number | null;
  /** Timeouts, retries, and health checks that the scenario needed. */
  readonly added: readonly string[];
  /** Operations simulated, including warm-up. */
  readonly operations: number;
  /** Measured US dollars per month. Null without prices, or if nothing was simulated. */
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
  /** Highest probability that a clear verdict is wrong. */
  readonly error: number;
  /** Factor on the usual limit of runs per candidate. */
  readonly effort: number;
  readonly services: ServiceLuck;
  readonly executor: Executor;
  readonly codes: ReadonlyMap<string, ProtocolCode>;
  readonly signal: AbortSignal | undefined;
}

type Verdict = Pick<Trial, "isMet" | "doubt">;
type Measured = Omit<Trial, "point" | "scenario" | "added">;

/** The outlook on more load is not part of the result, so it may be less certain. */
const OUTLOOK_ERROR = 0.2;
const OUTLOOK_EFFORT = 1 / 8;
/** Doubt in a verdict from runs that missed rare events, reached a limit, or never settled. */
const UNSURE = 0.5;
const FIRST_LOOK = 8;
const MOST_REPLICATIONS = 512;
/** The shortest period after a deadline that is checked separately, in seconds and in requests. */
const LEAST_WINDOW = 1;
const LEAST_IN_WINDOW = 20;

/** Simulates a candidate until its verdict is clear or the effort is spent. */
export async function runTrial(
  from: TrialSystem,
  point: PointShape,
  scenario: Scenario,
  context: TrialContext,
): Promise<Trial> {
  const limits = context.requirements.flatMap(({ dimension, limit }) => (dimension === "time" ? limit : []));
  const staged = stage(scenario, from.systemAt(point), from.workloadAt(point), Math.max(0, ...limits));
  const outlook = { ...context, error: OUTLOOK_ERROR, effort: context.effort * OUTLOOK_EFFORT };
  const measured =
    overloaded(staged) ??
    (await simulated(point, staged, scenario.within, scenario.load === 1 ? context : outlook));
  return { point, scenario, added: staged.added, ...measured };
}

/** Rejects a candidate without simulating it, if demand reaches the capacity of one of its resources. */
export function overloaded({ system, workload }: Staged): Measured | null {
  // With a deadline the crash comes later, but the nodes stay down, so the same capacity remains in the end.
  const demand = provenOverload(system, workload, "end");
  if (demand === null) return null;
  const failure = overloadText(demand);
  return {
    isMet: false,
    doubt: 0,
    isWhole: true,
    judgements: [],
    state: "unstable",
    failure,
    bottleneck: { resource: demand.resource, utilization: null, demand: demand.utilization },
    warnings: [{ kind: "overload", message: failure }],
    lost: null,
    operations: 0,
    monthlyCost: null,
    serversInUse: Number.NaN,
  };
}

/**
 * With a deadline, the targets must hold in two periods that both begin at the deadline. The first is as long as the
 * deadline itself, so that a long run cannot dilute a late recovery. The second is a run of the usual length.
 */
async function simulated(
  point: PointShape,
  { system, workload, measureFrom }: Staged,
  within: number | null,
  context: TrialContext,
): Promise<Measured> {
  const settings = settingsOf(context);
  const moments = momentsAmong(context.requirements.map(({ reference }) => reference));
  const builder = { system: () => system, workload: () => workload };
  const [planned] = atOnce(planPoints([point], builder, settings, settings.quantiles, moments));
  if (measureFrom === 0 || !hasClients(workload)) return measure(planned, settings, context);
  const rate = rateOf(workload);
  const expected = measureFrom * rate;
  if (within === null) {
    const warmUp = (planned.warmUp ?? 0) + Math.ceil(expected);
    return measure({ ...planned, warmUp, warmUpUntil: measureFrom }, settings, context);
  }
  // The count stays below the requests that will have arrived, so that the time ends the warm-up.
  const warmUp = Math.max(0, Math.floor(expected - 6 * Math.sqrt(expected)));
  const fixed = (operations: number): Promise<Measured> =>
    measure(
      { ...planned, warmUp, warmUpUntil: measureFrom, operations },
      { ...settings, operations },
      context,
    );
  const window = Math.max(LEAST_IN_WINDOW, Math.ceil(rate * Math.max(within, LEAST_WINDOW)));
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
  const judgeAll = ({ replications, plan: used, warmUp, control }: PointOutcome): Judgement[] => {
    if (replications.length < 2) return [];
    const lateServices = (limit: number): readonly number[] | null =>
      services.shares(used, warmUp, limit, replications.length);
    return judge(
      { replications, system: used.system, operations: used.operations, control, lateServices },
      requirements,
    );
  };
  let operations = 0;
  let isWhole = true;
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
    isSettled(soFar, hasSeenRare) {
      const { state, isImproving = false, isAtCapacity } = soFar.diagnosis;
      if (failureOf(soFar.diagnosis) !== null && state !== "unsettled") return true;
      const { isMet, doubt } = combined(judgeAll(soFar));
      // Short runs look better than the steady state, unless they are still draining a backlog, such as that of a crash.
      const mayRecover = isImproving || (isAtCapacity && plan.warmUpUntil !== undefined);
      if (state === "unsettled" && (isMet || mayRecover) && soFar.canLengthen) return false;
      // Rare events that are still to come cannot repair a missed target.
      isWhole = hasSeenRare || !isMet;
      return isWhole && doubt < error / MOST_LOOKS;
    },
  });
  return { ...summaryOf(outcome, judgeAll(outcome), isWhole), operations };
}

function summaryOf(
  { diagnosis, replications }: PointOutcome,
  judgements: readonly Judgement[],
  isWhole: boolean,
): Omit<Measured, "operations"> {
  const { state, bottleneck, warnings, isImproving = false } = diagnosis;
  const failure = failureOf(diagnosis);
  const { isMet, doubt } = failure === null ? combined(judgements) : { isMet: false, doubt: 0 };
  const isShort = hasMeans(state) && warnings.some(({ kind }) => kind === "short-run");
  const isUnsure =
    !isWhole || isShort || state === "limit" || (state === "unsettled" && (isMet || isImproving));
  const average = (name: string): number => {
    const values = replications.map(({ own }) => own[name] ?? Number.NaN).filter(Number.isFinite);
    return values.length === 0 ? Number.NaN : Moments.of(values).mean;
  };
  const monthlyCost = average("monthlyCost");
  return {
    isMet,
    doubt: isUnsure ? Math.max(doubt, UNSURE) : doubt,
    isWhole,
    judgements,
    state,
    failure,
    bottleneck,
    warnings,
    lost: lostShare(countRequests(replications)),
    monthlyCost: Number.isNaN(monthlyCost) ? null : monthlyCost,
    serversInUse: average("serversInUse"),
  };
}

/** A system that cannot sustain its load meets no target, however good a short run looks. */
function failureOf({ state, reason, warnings, isAtCapacity, bottleneck }: Diagnosis): string | null {
  if (!hasMeans(state) && state !== "unsettled") return reason ?? state;
  if (state === "unsettled" && isAtCapacity)
    return `the ${bottleneck?.resource} is saturated, and the runs never reach a steady state`;
  return warnings.find(({ kind }) => kind === "overload")?.message ?? null;
}

/** Meeting all targets is as doubtful as all of them together. Missing is as doubtful as the clearest miss. */
export function combined(judgements: readonly Judgement[]): Verdict {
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

function settingsOf({ seed, effort, requirements }: TrialContext): RunSettings {
  const quantiles = requirements.flatMap(({ reference: { statistic } }) => quantileOfLabel(statistic) ?? []);
  const ofHistory = requirements.some(({ reference: { measure } }) => !/Latency$|throughput/.test(measure));
  return readRunOptions({
    seed,
    quantiles: quantiles.length > 0 ? quantiles : [0.5],
    minReplications: FIRST_LOOK,
    maxReplications: Math.max(FIRST_LOOK, Math.round(MOST_REPLICATIONS * effort)),
    commonRandomNumbers: true,
    controlVariate: true,
    histories: ofHistory,
  });
}
