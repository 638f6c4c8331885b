/** Submits the runs of a point in rounds, the short pilot runs that prepare them, and the trials that follow. */

import { mapValues } from "../../core/collections/records.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { type CodePlaces, mapLocations } from "../../protocols/handler-error.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { runRetrying } from "../../runs/executor.ts";
import { type SeedPurpose, seedOfRun } from "../../runs/seeds.ts";
import { errorOf, type Outcome } from "../../runs/task.ts";
import { mser5 } from "../../statistics/warm-up.ts";
import { steadySystem, withoutStalls } from "../capacity/saturated-run.ts";
import type { Diagnosis } from "../diagnosis/diagnose.ts";
import type { Runs } from "../diagnosis/state.ts";
import { idealTransport } from "../diagnosis/transport.ts";
import { quantitiesOf, withQuantities } from "../estimation/quantity-runs.ts";
import { requestsIn } from "../estimation/requests.ts";
import type { Pilot, RunSummary, StudyTask } from "../estimation/task.ts";
import { runTrialsTask } from "../estimation/transport-trials.ts";
import { declaredColumns, simulatedMetrics } from "../metrics/computed-metrics.ts";
import { learnQuantities } from "../metrics/learned-metrics.ts";
import { loadAmong } from "../metrics/metrics.ts";
import { cyclesOf } from "../planning/cycles.ts";
import { firstFaultAt } from "../planning/fault-cycles.ts";
import { MIN_STEADY_OPERATIONS } from "../planning/options.ts";
import { type PointPlan, runTimeLimit, timesOf, withOperations } from "../planning/plan.ts";
import { plannedLengths } from "../planning/run-lengths.ts";
import { capacityRunOf, saturationOf, wantsCapacity } from "./capacities.ts";
import type { RunContext } from "./point-run.ts";

/**
 * Target number of operations per task. Large enough to amortize messaging, and small enough for regular
 * progress updates.
 */
const TASK_OPERATIONS = 25_000;
/** The same target in events. Before a run has shown its cost, a request counts as `EVENTS_PER_NODE` for each node. */
const TASK_EVENTS = 500_000;
const EVENTS_PER_NODE = 4;
/** Number of pilot runs used to estimate the warm-up. */
const WARM_UP_PILOTS = 5;
interface Round {
  readonly first: number;
  readonly count: number;
  readonly warmUp: number;
  /** Whether the stopping rule asked for these runs after it had seen earlier ones. */
  readonly isAdded?: boolean;
}

/**
 * Executes a round and appends its runs in order. Returns the error message if a run hit a limit, or null.
 */
export async function runRound(
  plan: PointPlan,
  context: RunContext,
  round: Round,
  summaries: RunSummary[],
): Promise<string | null> {
  const { executor, work, signal } = context;
  const each = plan.operations + round.warmUp;
  const events = summaries[0]?.events ?? EVENTS_PER_NODE * plan.system.network.placement.length * each;
  const size = Math.max(1, Math.floor(Math.min(TASK_OPERATIONS / each, TASK_EVENTS / events)));
  const tasks: StudyTask[] = [];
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
    if (outcome.is === "error") throw runError(outcome, plan, context, round.first + i, "replication");
    const run = withSourceLines(outcome.value as RunSummary, context.codes.get(plan.protocol));
    summaries.push(withColumnSettings(round.isAdded ? { ...run, isAdded: true } : run, plan));
  }
  const all = quantitiesOf(summaries);
  if (Object.keys(all).length > 0) {
    learnQuantities(protocolNamed(plan.protocol), all);
    for (const [i, run] of summaries.entries()) summaries[i] = withQuantities(run, all);
  }
  return null;
}

export function seedOf(
  plan: PointPlan,
  context: Pick<RunContext, "settings">,
  runIndex: number,
  purpose: SeedPurpose,
): number {
  const { seed, commonRandomNumbers } = context.settings;
  return seedOfRun(seed, commonRandomNumbers ? "" : plan.key, runIndex, purpose);
}

/** Returns the limit on a run's simulated time in seconds, or null for none. */
export const timeLimitOf = (
  plan: Pick<PointPlan, "system" | "workload" | "operations" | "horizon">,
  warmUp: number,
): number | null => (hasClients(plan.workload) ? runTimeLimit(plan, warmUp) : plan.horizon);

/** Describes some runs of a point for a worker. */
export function taskOf(
  plan: PointPlan,
  context: Pick<RunContext, "settings" | "codes" | "measures" | "shown">,
  round: Round,
  purpose: SeedPurpose,
): StudyTask {
  const { settings } = context;
  const code = context.codes.get(plan.protocol)?.text;
  const measures = simulatedMetrics(context.measures);
  const load = loadAmong([...measures, ...(context.shown ?? [])], plan.protocol);
  return {
    ...(code === undefined ? {} : { code }),
    kind: purpose === "pilot" ? "pilot" : "measure",
    system: plan.system,
    workload: plan.workload,
    point: plan.key,
    first: round.first,
    seeds: Array.from({ length: round.count }, (_, i) => seedOf(plan, context, round.first + i, purpose)),
    warmUp: round.warmUp,
    ...timesOf(plan),
    operations: plan.operations,
    ...(plan.batches && { batches: plan.batches }),
    attribution: settings.attribution,
    histories: settings.histories,
    ...(plan.moments.length === 0 || purpose === "pilot" ? {} : { moments: plan.moments }),
    ...(wantsCapacity(measures, plan.protocol) && {
      saturated: capacityRunOf(plan.system, plan.workload),
    }),
    ...(load.length > 0 && { load }),
    maxEvents: settings.maxEvents,
    maxSeconds: timeLimitOf(plan, round.warmUp),
  };
}

/** Builds the error for a failed run, with the point and seed needed to reproduce it. */
function runError(
  outcome: Extract<Outcome<unknown>, { is: "error" }>,
  plan: PointPlan,
  context: RunContext,
  runIndex: number,
  purpose: SeedPurpose,
): Error {
  const seed = seedOf(plan, context, runIndex, purpose);
  const code = context.codes.get(plan.protocol);
  const message = code === undefined ? outcome.message : mapLocations(outcome, code);
  const { name } = outcome;
  return errorOf({ name, message }, ` (point ${plan.key}, ${purpose} ${runIndex}, seed ${seed})`);
}

/**
 * Estimates a point's warm-up by applying MSER-5 to the average of pilot runs that start from an empty
 * system. All runs of the point use this warm-up, because truncating each run by its own data would bias the
 * estimate.
 */
export async function findWarmUp(plan: PointPlan, context: RunContext): Promise<number> {
  const round = { first: 0, count: WARM_UP_PILOTS, warmUp: 0 };
  const { executor, work, signal } = context;
  const outcomes = await runRetrying(executor, work, taskOf(plan, context, round, "pilot"), signal);
  context.finished(plan, WARM_UP_PILOTS * plan.operations, 0);
  const pilots = outcomes.map((outcome, i) => {
    if (outcome.is === "error") throw runError(outcome, plan, context, i, "pilot");
    return outcome.is === "done" ? (outcome.value as Pilot).latencies : [];
  });
  const length = Math.min(...pilots.map((latencies) => latencies.length));
  // Too few samples for MSER-5. The measured runs will reveal that the point is not in steady state.
  if (length < 50) return plan.operations;
  const average = Float64Array.from(
    { length },
    (_, i) => pilots.reduce((sum, latencies) => sum + latencies[i], 0) / pilots.length,
  );
  const { count, tooShort } = mser5(average);
  return tooShort ? plan.operations : count;
}

/** Number of operations in the probe run that shows which machines a point uses. */
const PROBE_OPERATIONS = 100;

/** Rejects machine settings that have no effect, if the study enables this check. */
export async function refuseIdle(
  plan: PointPlan,
  context: RunContext,
  summaries: readonly RunSummary[],
): Promise<void> {
  await context.idle?.refuse(plan, summaries, async (other) => {
    const tried: RunSummary[] = [];
    const brief = withOperations({ ...other, warmUpUntil: 0 }, Math.min(PROBE_OPERATIONS, other.operations));
    await runRound(brief, context, { first: 0, count: 1, warmUp: 0 }, tried);
    return tried[0] ?? null;
  });
}

/**
 * Completes the plan of a closed loop whose runs must last a certain time, or whose warm-up must end before a fault.
 * Its rate is unknown beforehand, so a short run of the undisturbed system measures it.
 */
export async function withMeasuredRate(plan: PointPlan, context: RunContext): Promise<PointPlan> {
  const { system, workload } = plan;
  const { settings } = context;
  const { arrivals } = workload;
  if (arrivals.process !== "closed" || !hasClients(workload)) return plan;
  if (plan.operations < MIN_STEADY_OPERATIONS || plan.warmUpUntil !== undefined) return plan;
  const isTimed =
    settings.operations === null && (settings.duration !== undefined || cyclesOf(system).length > 0);
  const mayHideFault = settings.warmUp === null && Number.isFinite(firstFaultAt(system));
  if (!isTimed && !mayHideFault) return plan;
  const operations = Math.max(PROBE_OPERATIONS, 4 * arrivals.clients);
  const pilot = {
    ...withOperations(plan, operations),
    system: withoutStalls(steadySystem(system)),
    moments: [],
  };
  const runs: RunSummary[] = [];
  await runRound(pilot, { ...context, measures: [] }, { first: 0, count: 1, warmUp: operations }, runs);
  // Requests that fail take time to simulate, too.
  const [run] = runs;
  const rate = run?.ok
    ? (run.scalars.throughput * requestsIn(run)) / run.ok
    : operations / (run?.seconds ?? 1);
  const lengths = plannedLengths(plan, settings, settings.quantiles, rate);
  if (!isTimed) return { ...plan, warmUp: lengths.warmUp };
  const isLonger = lengths.operations > plan.operations && lengths.duration === undefined;
  // Under random disturbances, a fixed number of requests would end most runs in an undisturbed phase.
  return { ...plan, ...lengths, ...(isLonger && { duration: lengths.operations / rate }) };
}

/** Runs the trials of a finished point on the workers, and adds their warnings. A failed trial adds none. */
export async function withTrials<Point extends { readonly plan: PointPlan; readonly diagnosis: Diagnosis }>(
  point: Point,
  context: Pick<RunContext, "executor" | "work" | "codes" | "signal">,
): Promise<Point> {
  const { diagnosis } = point;
  const { trials = [] } = diagnosis;
  if (trials.length === 0) return point;
  const { key, system, protocol } = point.plan;
  const code = context.codes.get(protocol)?.text;
  const work = { ...context.work, name: "runTrialsTask", run: runTrialsTask };
  const task = { kind: "trials", point: key, first: 0, seeds: [0], system, ...(code && { code }) };
  const found = await Promise.all(
    trials.map(async (one) => {
      const [outcome] = await runRetrying(context.executor, work, { ...task, ...one }, context.signal);
      if (outcome.is === "error" && outcome.name === "EngineError") throw errorOf(outcome);
      return outcome.is === "done" && outcome.value !== null ? [idealTransport(one, outcome.value)] : [];
    }),
  );
  return {
    ...point,
    diagnosis: { ...diagnosis, trials: [], warnings: [...diagnosis.warnings, ...found.flat()] },
  };
}

/** Collects the facts that the diagnosis of a point needs. If it has batches, they count as its runs. */
export function runsOf(
  plan: PointPlan,
  { measures: asked, settings: { precision, level } }: RunContext,
  summaries: readonly RunSummary[],
  warmUp: number,
  canLengthen: boolean,
): Runs {
  const measures = simulatedMetrics(asked);
  const { system, duration, isSpread, batches = 1, belowCapacity } = plan;
  const workload = belowCapacity ? { ...plan.workload, load: belowCapacity } : plan.workload;
  const operations = operationsIn({ ...plan, operations: Math.floor(plan.operations / batches) }, summaries);
  const lengths = {
    operations,
    warmUp,
    ...(duration && { duration: duration / batches }),
    ...(isSpread && { isSpread }),
  };
  const isSaturated = summaries.length > 0 && wantsCapacity(measures, plan.protocol);
  const capacity = isSaturated && { saturation: saturationOf(system, workload) };
  return { summaries, system, workload, ...lengths, ...capacity, measures, precision, level, canLengthen };
}

/** Returns the mean number of requests that a point's runs measure. */
export const operationsIn = ({ operations, duration }: PointPlan, runs: readonly RunSummary[]): number =>
  duration === undefined || runs.length === 0
    ? operations
    : Math.round(runs.reduce((sum, run) => sum + requestsIn(run), 0) / runs.length);

/** Rewrites the places in what a run found, from the copied code to the user's file or cell. */
function withSourceLines(run: RunSummary, code: CodePlaces | undefined): RunSummary {
  const { stuck, findings } = run;
  if (code === undefined || !(stuck ?? findings)) return run;
  const inSource = (message = ""): string => mapLocations({ name: "", message }, code);
  return {
    ...run,
    ...(stuck && { stuck: inSource(stuck) }),
    ...(findings && { findings: mapValues(findings, inSource) }),
  };
}

/** Gives a run the settings that the study's columns read, so that its summary alone decides their values. */
function withColumnSettings(run: RunSummary, plan: PointPlan): RunSummary {
  const columns = declaredColumns();
  if (columns.length === 0) return run;
  const columnSettings = Object.fromEntries(
    columns.map(({ name, computation }) => [name, computation.settingsAt(plan)]),
  );
  const batches = run.batches?.map((batch) => ({ ...batch, columnSettings }));
  return { ...run, columnSettings, ...(batches && { batches }) };
}
