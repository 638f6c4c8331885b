/**
 * One point from its first replication to its row.
 *
 * Replications run in rounds. After a round the stopping rule looks at all values so far, in the order of the
 * replications' numbers, and at nothing else: not at the clock, not at who finished first. So the number of
 * replications, and every byte of the row, is the same for any number of workers.
 */
import { hasClients } from "../../core/no-clients.ts";
import { placed } from "../../protocols/handler-error.ts";
import type { ProtocolCode } from "../../runs/code/protocol-code.ts";
import { type Executor, runRetrying } from "../../runs/executor.ts";
import { replicationSeed, type SeedPurpose } from "../../runs/seeds.ts";
import { errorOf, type Outcome, type Work } from "../../runs/task.ts";
import type { Interval } from "../../statistics/interval.ts";
import { type PrecisionPlan, precisionPlan } from "../../statistics/sequential.ts";
import { mser5 } from "../../statistics/warm-up.ts";
import { floodOf } from "../diagnosis/demand.ts";
import { type Diagnosis, diagnose } from "../diagnosis/diagnose.ts";
import { hasMeans, type Runs } from "../diagnosis/state.ts";
import type { IdleMachines } from "../idle-machines.ts";
import type { RunSettings } from "../options.ts";
import { longestRun, type PointPlan, queuesOf } from "../plan.ts";
import { operationsForTails } from "../rare-tails.ts";
import { briefLength, canBeBrief, cautiousInterval } from "./brief-runs.ts";
import { ControlVariates, isHeard, PILOT } from "./control-variates.ts";
import { intervalOf } from "./estimates.ts";
import type { MeasureReference } from "./measures.ts";
import type { Pilot, Replication, ReplicationTask } from "./task.ts";

/** What running one point needs besides the point. */
export interface RunContext {
  readonly settings: RunSettings;
  readonly measures: readonly MeasureReference[];
  readonly executor: Executor;
  /** Code of the protocols that are users' own, by name. */
  readonly codes: ReadonlyMap<string, ProtocolCode>;
  readonly work: Work<ReplicationTask, Replication | Pilot>;
  readonly signal: AbortSignal | undefined;
  /** Told of every finished batch: operations simulated, and replications of the point now done. */
  readonly finished: (plan: PointPlan, operations: number, replications: number) => void;
  /** Told after every look: the widest interval, relative to its mean, and how many replications may come. */
  readonly looked: (plan: PointPlan, relative: number, expected: number) => void;
  /**
   * Asked after every round: whether the replications so far answer the question, whatever the precision. It must look at
   * nothing else, so that a point ends alike on any number of workers.
   *
   * @param isWhole whether the rare events that matter are expected to have come often enough
   */
  readonly isSettled?: (soFar: PointOutcome & { readonly canLengthen: boolean }, isWhole: boolean) => boolean;
  /** Refuses machines that change nothing; absent where many systems are tried. */
  readonly idle?: IdleMachines;
}

/** A finished point. */
export interface PointOutcome {
  readonly plan: PointPlan;
  /** Operations dropped before measuring. */
  readonly warmUp: number;
  readonly replications: readonly Replication[];
  readonly diagnosis: Diagnosis;
  readonly precisionReached: boolean;
  /** What the means of the latencies are adjusted by; null where they are as measured. */
  readonly control: ControlVariates | null;
}

/** Operations in a task: enough that messages cost nothing beside them, few enough that progress is seen. */
const TASK_OPERATIONS = 25_000;
const PILOTS = 5;
/** A precision that no point reaches: where a question decides, it alone ends the point, or the limit on replications. */
const NEVER = 1e-9;

/** By how much runs are lengthened, and how often, where they prove too short and no length was stated. */
export const LENGTHEN = 4;
export const LONGER_RUNS = 2;
/** Operations that each of several queues side by side may hear: enough to tell one that is filling from one that is given too much. */
const MOST_A_QUEUE = 1000;
/**
 * Replications before the first look at the precision of lengthened runs. Where they had to be long, crowds are rare and
 * decide; a handful that agrees by chance, mostly for having seen none, would end the point with too narrow an interval.
 */
const LEAST_LONG = 13;

/**
 * Runs a point until its intervals are narrow enough, its state is known, or its replications are used up. Where the
 * length of a replication was left to the study and proves too short, the point starts again with longer ones.
 */
export async function runPoint(plan: PointPlan, context: RunContext): Promise<PointOutcome> {
  const { settings } = context;
  if (floodOf(plan.system, plan.workload) !== null) {
    const warmUp = plan.warmUp ?? 0;
    const diagnosis = diagnose(runsOf(plan, context, [], warmUp, false));
    return { plan, warmUp, diagnosis, replications: [], precisionReached: false, control: null };
  }
  const brief = await runBriefly(plan, context);
  if (brief !== null) return brief;
  let current = plan;
  for (let longer = 0; ; longer++) {
    const canLengthen = settings.operations === null && longer < longerRuns(plan);
    const outcome = await runAtLength(current, context, LENGTHEN ** longer, canLengthen);
    if (outcome !== null) return outcome;
    const warmUp =
      settings.warmUp === null && current.warmUp !== null ? current.warmUp * LENGTHEN : plan.warmUp;
    current = { ...current, operations: current.operations * LENGTHEN, warmUp };
  }
}

/** Collects the facts that the diagnosis of a point needs. */
export function runsOf(
  { system, workload, operations }: PointPlan,
  { measures, settings: { precision, level } }: RunContext,
  replications: readonly Replication[],
  warmUp: number,
  canLengthen: boolean,
): Runs {
  return { replications, system, workload, operations, warmUp, measures, precision, level, canLengthen };
}

/**
 * Of the width asked for: what intervals of short replications must keep to. A model whose prediction lies beside the middle of a
 * wide one would be left undecided, and whoever is near the limit may be within it by chance.
 */
const BRIEF_SHARE = 0.5;

/**
 * A few short replications, where that is asked for; null where they do not tell all there is to tell. Whether a system
 * carries its load they are too short to say: only a steady state is taken from them.
 */
async function runBriefly(plan: PointPlan, context: RunContext): Promise<PointOutcome | null> {
  const { measures, settings } = context;
  const { minReplications, precision, level, quantiles, minOperations } = settings;
  const { warmUp } = plan;
  if (minOperations === undefined || warmUp === null || !canBeBrief(plan, measures)) return null;
  const brief = { ...plan, operations: briefLength(plan, minOperations, quantiles) };
  if (brief.operations >= plan.operations) return null;
  const replications: Replication[] = [];
  const limit = await runRound(brief, context, { first: 0, count: minReplications, warmUp }, replications);
  const diagnosis = diagnose(runsOf(brief, context, replications, warmUp, true), limit);
  if (diagnosis.state !== "steady") return null;
  if (replicationsForTails(brief, context, replications) > minReplications) return null;
  const stop = precisionPlan({
    precision: precision * BRIEF_SHARE,
    level,
    minReplications,
    maxReplications: minReplications,
  });
  const look = decide(
    stop,
    measures.map((measure) => cautiousInterval(replications, measure, level)),
  );
  context.looked(plan, look.relative, minReplications);
  if (!look.reached) return null;
  await refuseIdle(plan, context, replications);
  return { plan: brief, warmUp, replications, diagnosis, precisionReached: true, control: null };
}

/** Replications after which the rare events that matter to the measures are expected to have come often enough. */
const replicationsForTails = (
  plan: PointPlan,
  { measures, settings: { precision, level } }: RunContext,
  replications: readonly Replication[],
): number => Math.ceil(operationsForTails(plan, replications, measures, precision, level) / plan.operations);

/** How often the replications of a point may be lengthened. */
function longerRuns({ system, operations }: PointPlan): number {
  const factor = (MOST_A_QUEUE * queuesOf(system)) / operations;
  return Math.max(LONGER_RUNS, Math.ceil(Math.log(factor) / Math.log(LENGTHEN)));
}

/** One length of replications; null when they are too short and may be longer. */
async function runAtLength(
  plan: PointPlan,
  context: RunContext,
  factor: number,
  canLengthen: boolean,
): Promise<PointOutcome | null> {
  const { minReplications, maxReplications, precision, level } = context.settings;
  const stop = precisionPlan({
    precision: context.isSettled === undefined ? precision : NEVER,
    level,
    minReplications,
    // The same number of operations in all, whatever their length.
    maxReplications: Math.max(minReplications, Math.ceil(maxReplications / factor)),
  });
  const warmUp = plan.warmUp ?? (await findWarmUp(plan, context));
  const replications: Replication[] = [];
  let forTails = 0;
  const control =
    context.settings.controlVariate && isHeard(plan)
      ? new ControlVariates(plan, warmUp, (replication) => seedOf(plan, context, replication, "replication"))
      : null;
  const done = (diagnosis: Diagnosis, precisionReached: boolean): PointOutcome => ({
    plan,
    warmUp,
    replications,
    diagnosis,
    precisionReached,
    control,
  });
  for (let next = minReplications; ; ) {
    const round = { first: replications.length, count: next, warmUp };
    const limit = await runRound(plan, context, round, replications);
    const diagnosis = diagnose(runsOf(plan, context, replications, warmUp, canLengthen), limit);
    if (!hasMeans(diagnosis.state) && diagnosis.state !== "unsettled") return done(diagnosis, false);
    // Only of a load that is carried: in a flood of requests nothing may leave a node.
    if (replications.length === minReplications) await refuseIdle(plan, context, replications);
    control?.hear(replications);
    if (replications.length === minReplications) forTails = replicationsForTails(plan, context, replications);
    const isWhole = replications.length >= forTails;
    if (context.isSettled?.({ ...done(diagnosis, true), canLengthen }, isWhole)) return done(diagnosis, true);
    if (diagnosis.state === "unsettled" && canLengthen) return null;
    const first = Math.max(forTails, factor === 1 ? minReplications : LEAST_LONG);
    const least = Math.min(first, stop.target.maxReplications);
    if (replications.length < least) {
      next = least - replications.length;
      continue;
    }
    const look = decide(
      stop,
      context.measures.map(
        (measure) =>
          control?.lookAt(replications, measure, level) ?? intervalOf(replications, measure, level),
      ),
    );
    context.looked(plan, look.relative, replications.length + look.next);
    if (look.done) return done(diagnosis, look.reached && isWhole);
    // To as many as say by themselves how far apart they lie, and no further before.
    const isPilot = control?.isUsed && replications.length < PILOT;
    next = isPilot ? Math.min(look.next, PILOT - replications.length) : look.next;
  }
}

interface Look {
  readonly done: boolean;
  readonly reached: boolean;
  readonly next: number;
  readonly relative: number;
}

function decide(stop: PrecisionPlan, intervals: readonly (Interval | undefined)[]): Look {
  const missing = intervals.includes(undefined);
  // What never varies is known: a disk that is not there is busy for exactly 0 of the time.
  const open = intervals.filter((i): i is Interval => i !== undefined && i.halfWidth > 0);
  const relative = Math.max(0, ...open.map((i) => (i.mean === 0 ? 1 : i.halfWidth / Math.abs(i.mean))));
  if (open.length === 0) return { done: true, reached: !missing, next: 0, relative };
  const decision = stop.decideAll(open);
  const reached = decision.reason === "precision reached" && !missing;
  return { done: decision.done, reached, next: decision.next, relative };
}

interface Round {
  readonly first: number;
  readonly count: number;
  readonly warmUp: number;
}

/** Runs a round and appends its replications in order; returns the message of a limit that was reached, or null. */
export async function runRound(
  plan: PointPlan,
  context: RunContext,
  round: Round,
  replications: Replication[],
): Promise<string | null> {
  const { executor, work, signal } = context;
  const each = plan.operations + round.warmUp;
  const size = Math.max(1, Math.floor(TASK_OPERATIONS / each));
  const tasks: ReplicationTask[] = [];
  for (let first = round.first; first < round.first + round.count; first += size) {
    const count = Math.min(size, round.first + round.count - first);
    tasks.push(taskOf(plan, context, { first, count, warmUp: round.warmUp }, "replication"));
  }
  const results = await Promise.all(
    tasks.map(async (task) => {
      const result = await runRetrying(executor, work, task, signal);
      context.finished(plan, each * task.seeds.length, task.seeds.length);
      return result;
    }),
  );
  for (const [i, outcome] of results.flat().entries()) {
    if (outcome.is === "limit") return outcome.message;
    if (outcome.is === "error") throw failed(outcome, plan, context, round.first + i, "replication");
    replications.push(outcome.value as Replication);
  }
  return null;
}

function seedOf(plan: PointPlan, context: RunContext, replication: number, purpose: SeedPurpose): number {
  const { seed, commonRandomNumbers } = context.settings;
  return replicationSeed(seed, commonRandomNumbers ? "" : plan.key, replication, purpose);
}

function taskOf(plan: PointPlan, context: RunContext, round: Round, purpose: SeedPurpose): ReplicationTask {
  const { settings } = context;
  const code = context.codes.get(plan.protocol)?.text;
  return {
    ...(code === undefined ? {} : { code }),
    kind: purpose === "pilot" ? "pilot" : "measure",
    system: plan.system,
    workload: plan.workload,
    point: plan.key,
    first: round.first,
    seeds: Array.from({ length: round.count }, (_, i) => seedOf(plan, context, round.first + i, purpose)),
    warmUp: round.warmUp,
    ...(plan.warmUpUntil === undefined ? {} : { warmUpUntil: plan.warmUpUntil }),
    operations: plan.operations,
    attribution: settings.attribution,
    histories: settings.histories,
    ...(plan.moments.length === 0 || purpose === "pilot" ? {} : { moments: plan.moments }),
    maxEvents: settings.maxEvents,
    maxSeconds: hasClients(plan.workload) ? longestRun(plan, round.warmUp) : plan.horizon,
  };
}

/** An error of a run, with the point and the seed that show it again. */
function failed(
  outcome: Extract<Outcome<unknown>, { is: "error" }>,
  plan: PointPlan,
  context: RunContext,
  replication: number,
  purpose: SeedPurpose,
): Error {
  const seed = seedOf(plan, context, replication, purpose);
  const code = context.codes.get(plan.protocol);
  const message = code === undefined ? outcome.message : placed(outcome.message, code.text, code.place);
  const { name } = outcome;
  return errorOf({ name, message }, ` (point ${plan.key}, ${purpose} ${replication}, seed ${seed})`);
}

/**
 * The warm-up of a point by MSER-5: the truncation of the average of some pilots from the empty system on. It then
 * holds for all replications of the point, so that none is cut by its own luck.
 */
async function findWarmUp(plan: PointPlan, context: RunContext): Promise<number> {
  const round = { first: 0, count: PILOTS, warmUp: 0 };
  const { executor, work, signal } = context;
  const outcomes = await runRetrying(executor, work, taskOf(plan, context, round, "pilot"), signal);
  context.finished(plan, PILOTS * plan.operations, 0);
  const pilots = outcomes.map((outcome, i) => {
    if (outcome.is === "error") throw failed(outcome, plan, context, i, "pilot");
    return outcome.is === "done" ? (outcome.value as Pilot).latencies : [];
  });
  const length = Math.min(...pilots.map((latencies) => latencies.length));
  // With too few answers to say anything, the replications themselves will tell that the point is not steady.
  if (length < 50) return plan.operations;
  const average = Float64Array.from(
    { length },
    (_, i) => pilots.reduce((sum, latencies) => sum + latencies[i], 0) / pilots.length,
  );
  const { count, tooShort } = mser5(average);
  return tooShort ? plan.operations : count;
}

/** Operations that show which machines a point uses. */
const FEW = 100;

/** Refuses machines that change nothing, where a study asks for that. */
export async function refuseIdle(
  plan: PointPlan,
  context: RunContext,
  replications: readonly Replication[],
): Promise<void> {
  await context.idle?.refuse(plan, replications, async (other) => {
    const tried: Replication[] = [];
    const brief = { ...other, operations: Math.min(FEW, other.operations) };
    await runRound(brief, context, { first: 0, count: 1, warmUp: 0 }, tried);
    return tried[0] ?? null;
  });
}
