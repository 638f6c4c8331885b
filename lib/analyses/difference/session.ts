/** Manages the options, workers, and progress reports for simulating points with common random numbers. */

import { checkKeys, DomainError, show, UsageError } from "../../core/errors.ts";
import { readNumber } from "../../core/settings/numbers.ts";
import { domainOf } from "../../core/settings/shared-settings.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { studyRuns as work } from "../../measure/estimation/single-run.ts";
import type { RunSummary } from "../../measure/estimation/task.ts";
import { openRunner, type Runner } from "../../measure/execution/backend.ts";
import type { RunContext } from "../../measure/execution/point-run.ts";
import { type PointOutcome, type PrecisionTargets, runGroup } from "../../measure/execution/point-run.ts";
import { findWarmUp, runRound, withMeasuredRate } from "../../measure/execution/rounds.ts";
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
import { IdleMachines, type IdlePart } from "../../measure/planning/idle-machines.ts";
import { JOB_KEYS, type JobOptions } from "../../measure/planning/job-options.ts";
import { quantilesWith, type RunSettings } from "../../measure/planning/options.ts";
import { checkRecoveryMetrics, type PointPlan, planPoints } from "../../measure/planning/plan.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { isShortStudy } from "../../measure/planning/study-size.ts";
import { forecast } from "../../measure/progress/forecast.ts";
import { ProgressMeter, progressListener } from "../../measure/progress/progress.ts";
import { stopSignal } from "../../measure/progress/stop-signal.ts";
import { rejectIdleSettings } from "../../protocols/idle-settings.ts";
import { runConcurrently } from "../../runs/concurrency.ts";
import { atOnce } from "../../runs/yielding.ts";
import { simultaneousLevel } from "../../statistics/interval.ts";
import { mainMetricOf, requireSamples } from "../sweep/default-metrics.ts";

/** Options for estimating differences between simulated points. */
export interface DifferenceOptions extends JobOptions, SharedRunOptions {
  /** Random seed, an integer from 0 to 2^53 − 1. The same seed gives the same result. */
  readonly seed: number;
  /**
   * The metric or metrics to compare, such as `clientLatency` or `clientLatency.p99`. Defaults to the
   * system's main quantity, or else to the mean client latency.
   */
  readonly measure?: string | readonly string[];
  /**
   * Target half-width of each confidence interval, relative to the difference. Defaults to 0.1. A small
   * difference would need too many runs, so a half-width of `precision / 10` times the metric's own value is
   * always accepted. By default, differences below 1% of the metric are therefore not resolved.
   */
  readonly precision?: number;
  /** Simultaneous confidence level of all the intervals. Defaults to 0.95. */
  readonly level?: number;
}

/** Keys of `DifferenceOptions`, excluding the job options. */
export const DIFFERENCE_KEYS = ["seed", "measure", "precision", ...SHARED_RUN_KEYS];

/** Builds the system and the workload for a point. */
export interface PairedSystems {
  systemAt(point: PointShape): SystemSpec;
  workloadAt(point: PointShape): WorkloadSpec;
  /** Returns the hardware that the user left at its defaults, which is allowed to have no effect. */
  defaultMachines?(points: readonly PointShape[]): readonly IdlePart[];
}

/**
 * Minimum number of runs before the first precision check. With fewer runs, the per-run differences could
 * agree by chance and stop the sampling too early.
 */
const MIN_RUNS = 10;
const MAX_RUNS = 200;

/** Validated `DifferenceOptions`. */
export interface Difference {
  readonly settings: RunSettings;
  readonly references: readonly MeasureReference[];
  /** Simultaneous confidence level. `settings.level` is the stricter level of each single interval. */
  readonly level: number;
  /** The precision of the differences. `settings.precision` only decides which drifts and rare events matter. */
  readonly precision: number;
}

/**
 * Validates the options and fills in defaults.
 * @param intervals number of confidence intervals per metric that must hold simultaneously
 * @param keys additional option names to accept
 * @param subject gives the default metric and run lengths
 */
export function readDifference(
  where: string,
  options: DifferenceOptions,
  intervals: number,
  keys: readonly string[] = [],
  subject?: { readonly systems: readonly SystemSpec[]; readonly workload: WorkloadSpec },
): Difference {
  if (options === null || typeof options !== "object")
    throw new UsageError(`${where} needs options with a seed, got ${show(options)}`);
  checkKeys(where, "option", options, [...DIFFERENCE_KEYS, ...keys, ...JOB_KEYS]);
  const usual = subject ? mainMetricOf(subject.systems, subject.workload) : "clientLatency";
  const { seed, measure = usual } = options;
  const own = { seed, measure, minRuns: MIN_RUNS, maxRuns: MAX_RUNS };
  const plain = readAnalysisOptions(where, options, own, subject?.systems[0]);
  const precision = readNumber("study", "precision", options.precision ?? 0.1, domainOf("precision"), true);
  const references = plain.measures ?? [];
  const { level } = plain;
  const settings = {
    ...plain,
    histories: references.some(needsHistory),
    quantiles: quantilesWith(plain, references),
    level: simultaneousLevel(level, Math.max(1, intervals * references.length)),
  };
  return { settings, references, level, precision };
}

/** Simulates the points of one study on one backend with the same options. */
export class Session {
  private readonly where: string;
  private readonly from: PairedSystems;
  private readonly difference: Difference;
  private readonly options: DifferenceOptions;
  private readonly runner: Runner;

  private constructor(
    where: string,
    from: PairedSystems,
    difference: Difference,
    options: DifferenceOptions,
    runner: Runner,
  ) {
    this.where = where;
    this.from = from;
    this.difference = difference;
    this.options = options;
    this.runner = runner;
  }

  /**
   * Validates the points and opens a backend to run them.
   * @throws UsageError or DomainError if a system or metric is invalid, before any simulation starts
   */
  static async open(
    where: string,
    from: PairedSystems,
    points: readonly PointShape[],
    difference: Difference,
    options: DifferenceOptions,
  ): Promise<Session> {
    const { references, settings } = difference;
    const plans = plansOf(from, points, difference);
    refuseForeign(where, references, plans);
    requireSamples(where, references, plans[0]);
    checkRecoveryMetrics(momentsAmong(references), plans);
    rejectRecoveryQuantiles(where, references);
    const job = { work, protocols: protocolsOf(plans), isShort: isShortStudy(plans, settings) };
    return new Session(where, from, difference, options, await openRunner(where, options, job));
  }

  close(): Promise<void> {
    return this.runner.close();
  }

  /** Simulates points with common random numbers until their differences are precise enough. */
  async together(
    points: readonly PointShape[],
    targetsOf: PrecisionTargets,
  ): Promise<readonly PointOutcome[]> {
    const plans = plansOf(this.from, points, this.difference);
    return this.withProgress(plans, this.difference.settings.minReplications, (context) =>
      runGroup(plans, { ...context, targetsOf }),
    );
  }

  /** Simulates `count` runs of each point, using the seed given with that point. */
  async apart(
    points: readonly { readonly point: PointShape; readonly seed: number }[],
    count: number,
  ): Promise<readonly (readonly RunSummary[])[]> {
    const plans = plansOf(
      this.from,
      points.map(({ point }) => point),
      this.difference,
    );
    const found = plans.map((): RunSummary[] => []);
    await this.withProgress(plans, count, async (context) => {
      let next = 0;
      const run = async (at: number): Promise<void> => {
        const own = { ...context, settings: { ...context.settings, seed: points[at].seed } };
        const plan = await withMeasuredRate(plans[at], own);
        const round = { first: 0, count, warmUp: plan.warmUp ?? (await findWarmUp(plan, own)) };
        const limit = await runRound(plan, own, round, found[at]);
        if (limit !== null) throw new DomainError(`${this.where}: ${limit} (point ${plans[at].key})`);
      };
      await runConcurrently(
        () => 2 * this.runner.executor.workers,
        () => (next < plans.length ? run(next++) : undefined),
      );
    });
    return found;
  }

  private async withProgress<T>(
    plans: readonly PointPlan[],
    count: number,
    run: (context: RunContext) => Promise<T>,
  ): Promise<T> {
    const { settings, references } = this.difference;
    const meter = new ProgressMeter(plans, count, references[0]);
    const listener = progressListener(this.where, this.options);
    const { executor } = forecast(this.runner.executor, {
      name: this.where,
      announce: (notice) => listener.update({ ...meter.report(), notice }),
      plans,
      settings: { minReplications: count, maxReplications: Number.POSITIVE_INFINITY },
    });
    try {
      return await run({
        settings,
        idle: new IdleMachines(plans, this.from.defaultMachines?.(plans.map(({ point }) => point))),
        measures: references,
        executor,
        codes: this.runner.codes,
        work,
        signal: stopSignal(this.options.signal),
        finished: (plan, operations, replications) => {
          meter.finished(plan, operations, replications);
          listener.update(meter.report());
        },
        looked: (plan, precision, expected) => meter.checked(plan, precision, expected),
      });
    } finally {
      listener.done(`${this.where}: ${plans.length} points`);
    }
  }
}

/** Rejects quantiles of recovery times. A run has only one such time, so there are no quantiles to pair. */
function rejectRecoveryQuantiles(where: string, references: readonly MeasureReference[]): void {
  const found = references.find((one) => one.statistic !== "mean" && momentsAmong([one]).length > 0);
  if (found !== undefined)
    throw new DomainError(
      `${where}: statistic of ${found.measure} must be mean, because a run has only one recovery time, got ${found.statistic}`,
    );
}

function plansOf(
  from: PairedSystems,
  points: readonly PointShape[],
  { settings, references }: Difference,
): PointPlan[] {
  const builder = {
    system: (point: PointShape) => from.systemAt(point),
    workload: (point: PointShape) => from.workloadAt(point),
  };
  const asked = { ...settings, measures: references };
  const plans = atOnce(planPoints(points, builder, asked, settings.quantiles, momentsAmong(references)));
  rejectIdleSettings(plans);
  return plans;
}
