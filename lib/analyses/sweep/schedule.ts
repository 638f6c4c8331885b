/**
 * Runs a study's points on an executor, a few cheap ones first and then the most expensive. Stops all points if any point throws or the
 * study is canceled.
 */

import type { CompareSpec, Prediction } from "../../measure/comparison/comparison.ts";
import { hasOpenLengths, shortPlan } from "../../measure/estimation/short-runs.ts";
import type { Pilot, RunSummary, StudyTask } from "../../measure/estimation/task.ts";
import { singleRunPlan } from "../../measure/execution/batched-run.ts";
import { type PointOutcome, type RunContext, runPoint } from "../../measure/execution/point-run.ts";
import type { MeasureReference } from "../../measure/metrics/metrics.ts";
import { IdleMachines, type IdlePart } from "../../measure/planning/idle-machines.ts";
import { MIN_RUNS, type RunOptions, type RunSettings } from "../../measure/planning/options.ts";
import { costOf, type PointPlan } from "../../measure/planning/plan.ts";
import { type Forecast, forecast } from "../../measure/progress/forecast.ts";
import { ProgressMeter, progressListener } from "../../measure/progress/progress.ts";
import { stopSignal } from "../../measure/progress/stop-signal.ts";
import { finishedText } from "../../results/finished-text.ts";
import { type Preview, previewOf } from "../../results/preview.ts";
import type { StudyDescription } from "../../results/result-data.ts";
import { makeRow, type StudyRow } from "../../results/row.ts";
import { pointText } from "../../results/row-warnings.ts";
import { allowManyListeners } from "../../runs/builtin.ts";
import type { ProtocolCode } from "../../runs/code/protocol-code.ts";
import { runConcurrently } from "../../runs/concurrency.ts";
import { type Executor, NotDoneError, WorkerError } from "../../runs/executor.ts";
import type { Work } from "../../runs/task.ts";

/** The inputs of `runPlans`. */
/** Runs that were made ahead of a sweep. Its executor returns them at once, which says nothing about its pace. */
export interface EarlierRuns {
  readonly seconds: number;
  readonly isReplaying: boolean;
}

export interface Schedule {
  readonly name: string;
  /** The study to preview while it runs. */
  readonly study?: StudyDescription;
  readonly settings: RunSettings;
  readonly measures: readonly MeasureReference[];
  readonly shown?: RunContext["shown"];
  readonly compared: readonly CompareSpec[];
  /** Predictions, indexed by point and then by model. */
  readonly predictions: readonly (readonly Prediction[])[];
  /** Hardware settings that are defaults, and so are allowed to have no effect. */
  readonly defaultMachines?: readonly IdlePart[];
  readonly executor: Executor;
  /** Source code of user-defined protocols, by name. */
  readonly codes: ReadonlyMap<string, ProtocolCode>;
  readonly work: Work<StudyTask, RunSummary | Pilot>;
  /** True if the user has already been told that the study is long. */
  readonly isAnnounced?: boolean;
  readonly earlier?: EarlierRuns | undefined;
  readonly options: Pick<RunOptions, "signal" | "onProgress" | "progress">;
}

/** The rows of the finished points, in sweep order, and whether all points finished. */
export interface Scheduled {
  readonly rows: readonly StudyRow[];
  readonly complete: boolean;
  /** The first worker failure that caused a point to be dropped, if any. */
  readonly lost: WorkerError | undefined;
}

/**
 * After this many points are lost to worker failures, such as running out of memory, no new points are
 * started.
 */
const MAX_LOST_POINTS = 3;

/**
 * Concurrent points per worker. Several are needed to keep workers busy while a point waits for its batch of
 * runs.
 */
const POINTS_PER_WORKER = 3;

/**
 * Orders the points so that the first rows come early, and no expensive point is left for the end.
 *
 * @param first number of cheap points with which to start
 */
export function inOrderOfWork<Plan extends Parameters<typeof costOf>[0] & { readonly index: number }>(
  plans: readonly Plan[],
  first: number,
): Plan[] {
  const rising = [...plans].sort((a, b) => costOf(a) - costOf(b) || a.index - b.index);
  return [...rising.splice(0, first), ...rising.reverse()];
}

/** Sets up the progress reports and the notice of a long study. */
function progressOf(
  plans: readonly PointPlan[],
  schedule: Schedule,
): {
  meter: ProgressMeter;
  listener: ReturnType<typeof progressListener>;
  ahead: Forecast;
  report(row: StudyRow): void;
} {
  const { name, settings, measures } = schedule;
  const meter = new ProgressMeter(plans, settings.minReplications, measures[0], schedule.earlier?.seconds);
  const listener = progressListener(name, schedule.options);
  const announce = (notice: string): void => {
    if (schedule.isAnnounced !== true) listener.update({ ...meter.report(), notice });
  };
  const shortest = (plan: PointPlan): PointPlan => {
    const single = singleRunPlan(plan, settings);
    // The forecast expects the usual number of runs.
    if (single)
      return { ...plan, warmUp: 0, operations: ((single.warmUp ?? 0) + single.operations) / MIN_RUNS };
    return (hasOpenLengths(settings) ? shortPlan(plan, measures, settings.quantiles) : null) ?? plan;
  };
  const ahead = forecast(schedule.executor, { name, announce, plans, settings, shortest });
  const report = (row: StudyRow): void => {
    const { study, options } = schedule;
    if (study && options.onProgress && plans.length > 1)
      listener.update({ ...meter.report(), finished: finishedText(study, measures[0], row) });
  };
  return { meter, listener, ahead, report };
}

/** Returns a function that builds each outcome's row once. */
function rowMaker({ predictions, compared, settings }: Schedule): (outcome: PointOutcome) => StudyRow {
  const rows = new WeakMap<PointOutcome, StudyRow>();
  return (outcome) => {
    const row = rows.get(outcome) ?? makeRow(outcome, predictions[outcome.plan.index], compared, settings);
    rows.set(outcome, row);
    return row;
  };
}

/**
 * Simulates the points and returns their rows. A worker failure drops only the affected point. Cancellation
 * returns the finished rows.
 *
 * @throws the first error of any other kind
 */
export function runPlans(plans: readonly PointPlan[], schedule: Schedule): Promise<Scheduled> {
  const { study, options } = schedule;
  const isShown = study !== undefined && options.progress !== false && options.onProgress === undefined;
  const preview = isShown ? previewOf({ ...schedule, study, plans }) : undefined;
  return runAllPoints(plans, schedule, preview).finally(() => preview?.end());
}

async function runAllPoints(
  plans: readonly PointPlan[],
  schedule: Schedule,
  preview?: Preview,
): Promise<Scheduled> {
  const { name, settings, study } = schedule;
  const signal = stopSignal(schedule.options.signal);
  const stop = new AbortController();
  allowManyListeners(stop.signal);
  const abort = (): void => stop.abort(signal?.reason);
  if (signal?.aborted) abort();
  signal?.addEventListener("abort", abort, { once: true });
  const rows = new Array<StudyRow | undefined>(plans.length);
  const { meter, listener, ahead, report } = progressOf(plans, schedule);
  const rowOf = rowMaker(schedule);
  const context: RunContext = {
    settings,
    measures: schedule.measures,
    shown: schedule.shown,
    executor: ahead.executor,
    codes: schedule.codes,
    work: schedule.work,
    signal: stop.signal,
    idle: new IdleMachines(plans, schedule.defaultMachines),
    isDecided: (outcome) => rowOf(outcome).comparisons.every(({ verdict }) => verdict !== "undecided"),
    begins: (plan, runs) => meter.restarted(plan, runs),
    finished: (plan, operations, replications) => {
      meter.finished(plan, operations, replications);
      if (!schedule.earlier?.isReplaying) listener.update(meter.report());
    },
    looked: (plan, precision, expected, most) => {
      meter.checked(plan, precision, expected, study && pointText({ study }, plan.point));
      ahead.looked(plan.key, precision, most);
    },
  };
  const queue = inOrderOfWork(plans, schedule.executor.workers * POINTS_PER_WORKER);
  const lost: WorkerError[] = [];
  const run = async (plan: PointPlan): Promise<void> => {
    const outcome = await runPoint(plan, context).catch((error: unknown) => {
      if (error instanceof WorkerError) lost.push(error);
      else if (!(error instanceof NotDoneError)) throw error;
    });
    ahead.ended(plan.key);
    if (outcome === undefined) return;
    rows[plan.index] = rowOf(outcome);
    preview?.add(rowOf(outcome));
    meter.ended(outcome.plan, (outcome.wholes ?? outcome.summaries).length);
    report(rowOf(outcome));
  };
  const fail = (error: unknown): never => {
    stop.abort(error);
    throw error;
  };
  let next = 0;
  try {
    await runConcurrently(
      () => schedule.executor.workers * POINTS_PER_WORKER,
      () =>
        next < queue.length && lost.length < MAX_LOST_POINTS ? run(queue[next++]).catch(fail) : undefined,
    );
  } catch (error) {
    if (!signal?.aborted) throw error;
  } finally {
    signal?.removeEventListener("abort", abort);
  }
  const finished = rows.filter((row): row is StudyRow => row !== undefined);
  const complete = finished.length === plans.length;
  if (complete) listener.update(meter.report());
  listener.done(`${name}: ${finished.length} of ${plans.length} points${complete ? "" : ", stopped"}`);
  return { rows: finished, complete, lost: lost[0] };
}
