/** Simulates the points that a search picks, on one backend and with common random numbers. */

import { checkKeys, LimitError, show, UsageError } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import { boundsOf, CAPACITY_LEVEL } from "../../measure/capacity/saturation.ts";
import { type Diagnosis, diagnose } from "../../measure/diagnosis/diagnose.ts";
import { capacityWarning } from "../../measure/diagnosis/rules/capacity.ts";
import { studyRuns as work } from "../../measure/estimation/single-run.ts";
import type { RunSummary } from "../../measure/estimation/task.ts";
import { openRunner } from "../../measure/execution/backend.ts";
import { capacityRunOf, saturationOn } from "../../measure/execution/capacities.ts";
import type { RunContext } from "../../measure/execution/point-run.ts";
import { findWarmUp, runRound, runsOf } from "../../measure/execution/rounds.ts";
import {
  type MeasureReference,
  momentsAmong,
  protocolsOf,
  refuseForeign,
} from "../../measure/metrics/metrics.ts";
import {
  needsHistory,
  readAnalysisOptions,
  SHARED_RUN_KEYS,
  type SharedRunOptions,
} from "../../measure/planning/analysis-options.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../../measure/planning/job-options.ts";
import {
  MIN_RUNS,
  MIN_STEADY_OPERATIONS,
  quantilesWith,
  type RunOptions,
  type RunSettings,
} from "../../measure/planning/options.ts";
import { type PointPlan, planPoints, withOperations } from "../../measure/planning/plan.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { isShortStudy } from "../../measure/planning/study-size.ts";
import { forecast } from "../../measure/progress/forecast.ts";
import { progressLine } from "../../measure/progress/progress-line.ts";
import { stopSignal } from "../../measure/progress/stop-signal.ts";
import { rejectIdleSettings } from "../../protocols/idle-settings.ts";
import { allowManyListeners } from "../../runs/builtin.ts";
import { atOnce } from "../../runs/yielding.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import type { PairedSystems } from "../difference/session.ts";
import { requireSamples } from "../sweep/default-metrics.ts";
import type { Fineness, SearchRanges } from "./axis.ts";

/** The options that `whereItHolds` and `crossover` share. */
export interface SearchOptions extends JobOptions, SharedRunOptions, Pick<RunOptions, "seed"> {
  /** The parameters to search, such as `{ payload: ["1 KiB", "1 MiB"] }` or `"rate"`. */
  readonly over: SearchRanges;
  /**
   * Confidence level of each interval. Defaults to 0.99, because a search checks many intervals, and checks
   * each again as runs are added. The interval of a capacity always has 0.95.
   */
  readonly level?: number;
  /**
   * Half-width, relative to the metric, at which a point that is still undecided gets no more runs. Defaults to
   * a tenth of the tolerance for `whereItHolds`, and to 0.002 for `crossover`.
   */
  readonly precision?: number;
  /** Number of values per parameter that are always simulated. A feature between two of them can be missed. */
  readonly grid?: number;
  /** Number of steps into which bisection may split an interval of the grid. */
  readonly refine?: number;
}

const KEYS = ["over", "seed", "measure", "precision", ...SHARED_RUN_KEYS];
const MAX_RUNS = 100;
const CAPACITY = { measure: "capacity", statistic: "mean" };

/** Rejects options that are not an object, and unknown option names. */
export function checkOptions(where: string, options: SearchOptions, own: readonly string[]): void {
  if (options === null || typeof options !== "object")
    throw new UsageError(`${where} needs options such as { over: "rate", seed: 1 }, got ${show(options)}`);
  checkKeys(where, "option", options, [...KEYS, "grid", "refine", ...own, ...JOB_KEYS]);
  checkListeners(where, options);
  if (options.seed === undefined)
    throw new UsageError(`${where}: seed is missing (an integer from 0 to 2^53 - 1)`);
  if (options.precision !== undefined) checkFraction(where, "precision", options.precision);
}

export const checkFraction = (where: string, name: string, value: unknown): number =>
  checkNumber(where, name, value, { dimension: "one", above: 0, below: 1 });

export function readFineness(where: string, options: SearchOptions, usual: Fineness): Fineness {
  const count = (name: keyof Fineness, min: number): number =>
    checkNumber(where, name, options[name] ?? usual[name], {
      dimension: "one",
      integer: true,
      min,
      max: 1024,
    });
  return { grid: count("grid", 2), refine: count("refine", 1) };
}

/** Returns the settings of every run of a search. */
export function settingsOf(
  where: string,
  options: Omit<SearchOptions, "over"> & { readonly over?: unknown },
  reference: MeasureReference,
  minRuns: number,
  system?: Pick<SystemSpec, "settings">,
): RunSettings {
  const usual = { seed: options.seed, level: 0.99, minRuns, maxRuns: MAX_RUNS, quantiles: [] };
  const settings = readAnalysisOptions(where, options, usual, system);
  const quantiles = quantilesWith(settings, [reference]);
  return { ...settings, measures: [reference], quantiles, histories: needsHistory(reference) };
}

/** What a search needs to simulate. */
export interface Simulator {
  readonly context: RunContext;
  /** Number of operations simulated so far, including warm-up. */
  operations(): number;
  plan(point: PointShape, from?: PairedSystems): PointPlan;
  /** Simulates a fixed number of runs. */
  sample(plan: PointPlan, count: number, attribution?: boolean): Promise<Sampled>;
  /** Measures the capacity as `measure: "capacity"` does. */
  capacity(plan: PointPlan): Promise<Capacity>;
}

/** A capacity in requests per second, with its confidence interval. */
export type Capacity = Pick<Interval, "mean" | "low" | "high"> & { readonly warnings?: readonly Warning[] };

export interface Sampled {
  readonly summaries: readonly RunSummary[];
  readonly diagnosis: Diagnosis;
}

/** The inputs of `withSimulator`. */
export interface Setup {
  readonly where: string;
  readonly from: PairedSystems;
  /** Points to validate before the backend opens. They must include every protocol of the search. */
  readonly points: readonly PointShape[];
  readonly settings: RunSettings;
  readonly options: JobOptions;
}

/** Opens a backend, runs a search on it, and closes it. An error or the abort signal stops all pending runs. */
export async function withSimulator<T>(setup: Setup, search: (on: Simulator) => Promise<T>): Promise<T> {
  const { where, settings, options } = setup;
  const measures = settings.measures ?? [];
  const plan = (point: PointShape, from = setup.from): PointPlan => {
    const builder = { system: from.systemAt, workload: from.workloadAt };
    return atOnce(planPoints([point], builder, settings, settings.quantiles, momentsAmong(measures)))[0];
  };
  const plans = setup.points.map((point) => plan(point));
  refuseForeign(where, measures, plans);
  for (const one of plans) requireSamples(where, measures, one);
  rejectIdleSettings(plans);
  const given = stopSignal(options.signal);
  given?.throwIfAborted();
  const job = { work, protocols: protocolsOf(plans), isShort: isShortStudy(plans, settings) };
  const runner = await openRunner(where, options, job);
  const stop = new AbortController();
  allowManyListeners(stop.signal);
  const abort = (): void => stop.abort(given?.reason);
  if (given?.aborted) abort();
  given?.addEventListener("abort", abort, { once: true });
  const meter = meterOf(setup);
  const unlimited = { minReplications: settings.minReplications, maxReplications: Number.POSITIVE_INFINITY };
  const context: RunContext = {
    settings,
    measures,
    executor: forecast(runner.executor, { name: where, announce: meter.announce, plans, settings: unlimited })
      .executor,
    codes: runner.codes,
    work,
    signal: stop.signal,
    finished: (_plan, operations, runs) => meter.add(operations, runs),
    looked: () => {},
  };
  const sample = async (one: PointPlan, count: number, attribution = false): Promise<Sampled> => {
    const summaries: RunSummary[] = [];
    const own = { ...context, settings: { ...settings, attribution } };
    const warmUp = one.warmUp ?? (await findWarmUp(one, own));
    const limit = await runRound(one, own, { first: 0, count, warmUp }, summaries);
    return { summaries, diagnosis: diagnose(runsOf(one, own, summaries, warmUp, false), limit) };
  };
  try {
    return await search({
      context,
      operations: meter.operations,
      plan,
      sample,
      capacity: (one) => capacityOf(one, context),
    });
  } catch (error) {
    throw given?.aborted ? given.reason : error;
  } finally {
    given?.removeEventListener("abort", abort);
    stop.abort();
    meter.end(given?.aborted === true);
    await runner.close();
  }
}

async function capacityOf(plan: PointPlan, context: RunContext): Promise<Capacity> {
  const { system, workload } = plan;
  const found = await saturationOn(context, system, workload);
  const warnings = found.doubt ? [capacityWarning(found.doubt)] : [];
  if (!capacityRunOf(system, workload).recurs) return { ...boundsOf(found), warnings };
  // The search leaves out recurring faults. Each of these runs has a second one that includes them.
  const runs = [] as RunSummary[];
  const own = { ...context, measures: [CAPACITY] };
  const brief = withOperations({ ...plan, warmUpUntil: 0 }, MIN_STEADY_OPERATIONS);
  const limit = await runRound(brief, own, { first: 0, count: MIN_RUNS, warmUp: 0 }, runs);
  if (limit !== null) throw new LimitError(limit);
  const { mean, halfWidth } = replicationInterval(
    runs.map((run) => run.own.capacity),
    CAPACITY_LEVEL,
  );
  return { ...boundsOf({ ...found, capacity: mean, margin: halfWidth / mean }), warnings };
}

interface Meter {
  add(operations: number, runs: number): void;
  operations(): number;
  announce(notice: string): void;
  end(isStopped: boolean): void;
}

/** Counts the work and reports progress. The total is a guess, because a search picks points as it goes. */
function meterOf({ where, points, settings, options: { onProgress, progress } }: Setup): Meter {
  const line = onProgress === undefined && progress !== false ? progressLine() : undefined;
  const expected = 3 * points.length * settings.minReplications;
  let operations = 0;
  let done = 0;
  const text = (): string => `${where}: ${done} runs, ${operations.toLocaleString("en-US")} operations`;
  return {
    add(more, runs) {
      operations += more;
      done += runs;
      onProgress?.({ done, total: Math.max(expected, Math.ceil(1.2 * done)), secondsLeft: null });
      line?.update(text());
    },
    operations: () => operations,
    announce(notice) {
      onProgress?.({ done, total: expected, secondsLeft: null, notice });
      line?.note?.(notice);
    },
    end: (isStopped) => line?.done(`${text()}${isStopped ? ", stopped" : ""}`),
  };
}
