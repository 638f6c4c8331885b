/** Simulates one candidate for as long as its targets are undecided, and says whether it meets them. */
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import type { ProtocolCode } from "../../runs/code/protocol-code.ts";
import type { Executor } from "../../runs/executor.ts";
import { atOnce } from "../../runs/turns.ts";
import { Moments } from "../../statistics/moments.ts";
import { overloadText, provenOverload } from "../diagnosis/demand.ts";
import type { LoadState } from "../diagnosis/state.ts";
import type { ControlVariates } from "../estimation/control-variates.ts";
import { momentsAmong, quantileOfLabel } from "../estimation/measures.ts";
import { runPoint } from "../estimation/point-run.ts";
import { replications as work } from "../estimation/replication.ts";
import type { Replication } from "../estimation/task.ts";
import { type RunSettings, readRunOptions } from "../options.ts";
import { type PointPlan, planPoints } from "../plan.ts";
import type { PointShape } from "../points.ts";
import { type Judgement, judge, MOST_LOOKS } from "./judgement.ts";
import type { Requirement } from "./requirements.ts";
import { loadIn, type Scenario, systemIn, unmeasured } from "./scenarios.ts";
import type { ServiceLuck } from "./service-luck.ts";

/** One candidate under one scenario. */
export interface Trial {
  readonly point: PointShape;
  readonly scenario: Scenario;
  readonly isMet: boolean;
  /** Chance that `isMet` is wrong. */
  readonly doubt: number;
  /** Whether the rare events that matter to the targets, such as slow services, are expected to have come often enough. */
  readonly isWhole: boolean;
  readonly judgements: readonly Judgement[];
  readonly state: LoadState;
  /** Why there is no steady state; null where there is. */
  readonly reason: string | null;
  /** Operations simulated for it, warm-up included. */
  readonly operations: number;
  /** Measured US dollars a month; null where the system has no prices, or nothing was simulated. */
  readonly monthlyCost: number | null;
}

/** A candidate that is given more than it can do: there is nothing to simulate. */
const UNSERVED = {
  isMet: false,
  doubt: 0,
  isWhole: true,
  judgements: [],
  state: "unstable",
  operations: 0,
  monthlyCost: null,
} as const;

/** How to make a system and its load from a candidate. */
export interface TrialSystem {
  systemAt(point: PointShape): SystemSpec;
  workloadAt(point: PointShape): WorkloadSpec;
}

export interface TrialContext {
  readonly requirements: readonly Requirement[];
  readonly seed: number;
  /** Chance that a clear answer is wrong, at most. */
  readonly error: number;
  /** How many times the usual number of replications may be spent on one candidate. */
  readonly effort: number;
  readonly services: ServiceLuck;
  readonly executor: Executor;
  readonly codes: ReadonlyMap<string, ProtocolCode>;
  readonly signal: AbortSignal | undefined;
  readonly onOperations: (operations: number) => void;
}

/** What more load would need is an outlook, and no part of the answer. */
const OUTLOOK_ERROR = 0.2;
/** Doubt in a target that is met while rare events have hardly come. */
const UNSEEN = 0.5;
const FIRST_LOOK = 8;
const MOST_REPLICATIONS = 512;

/** Whether all targets are met; met as a whole it is as doubtful as all of them, missed as the clearest miss. */
function combined(judgements: readonly Judgement[]): Pick<Trial, "isMet" | "doubt"> {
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

/** Simulates a candidate until its answer is clear or the effort is spent. */
export async function runTrial(
  from: TrialSystem,
  point: PointShape,
  scenario: Scenario,
  context: TrialContext,
): Promise<Trial> {
  const { requirements, executor, codes, signal } = context;
  const settings = settingsOf(context);
  const references = requirements.map(({ reference }) => reference);
  const builder = {
    system: () => systemIn(scenario, from.systemAt(point), from.workloadAt(point)),
    workload: () =>
      loadIn(scenario, from.workloadAt(point), from.systemAt(point), longestLatency(requirements)),
  };
  const endless = provenOverload(builder.system(), builder.workload());
  if (endless !== null) return { ...UNSERVED, point, scenario, reason: overloadText(endless) };
  const moments = momentsAmong(references);
  const [planned] = atOnce(planPoints([point], builder, settings, settings.quantiles, moments));
  const first = unmeasured(scenario, planned.system, planned.workload);
  const plan = { ...planned, warmUp: Math.max(planned.warmUp ?? 0, first) };
  const error = scenario.load === 1 ? context.error : OUTLOOK_ERROR;
  let operations = 0;
  const judgeAll = (
    replications: readonly Replication[],
    length: PointPlan,
    warmUp: number,
    control: ControlVariates | null,
  ): Judgement[] => {
    const lateServices = (limit: number): readonly number[] | null =>
      context.services.shares(length, warmUp, limit, replications.length);
    return requirements.map((requirement) =>
      judge(replications, length.operations, requirement, { control, lateServices }),
    );
  };
  let isWhole = true;
  const outcome = await runPoint(plan, {
    settings,
    measures: references,
    executor,
    codes,
    work,
    signal,
    finished: (_plan, count) => {
      operations += count;
      context.onOperations(count);
    },
    looked: () => {},
    isSettled: ({ replications: runs, plan: length, warmUp, control }, hasSeenRare) => {
      const { isMet, doubt } = combined(judgeAll(runs, length, warmUp, control));
      // What is still to come makes no missed target better.
      isWhole = hasSeenRare || !isMet;
      return isWhole && doubt < error / MOST_LOOKS;
    },
  });
  const { state, reason } = outcome.diagnosis;
  const judgements =
    outcome.replications.length < 2
      ? []
      : judgeAll(outcome.replications, outcome.plan, outcome.warmUp, outcome.control);
  // Under more load than is served, latency grows for as long as the run lasts: no target is met, whatever it shows.
  const isCarried = state === "steady" || state === "unsettled";
  const verdict = isCarried && judgements.length > 0 ? combined(judgements) : { isMet: false, doubt: 0 };
  const costs = outcome.replications.flatMap(({ own }) => own.monthlyCost ?? []);
  const monthlyCost = costs.length === 0 ? null : Moments.of(costs).mean;
  const doubt = isWhole ? verdict.doubt : Math.max(verdict.doubt, UNSEEN);
  return { point, scenario, ...verdict, doubt, isWhole, judgements, state, reason, operations, monthlyCost };
}

/** Seconds; 0 where no target limits a time. */
const longestLatency = (requirements: readonly Requirement[]): number =>
  Math.max(0, ...requirements.flatMap(({ dimension, limit }) => (dimension === "time" ? limit : [])));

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
