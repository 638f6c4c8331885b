/** From points of a study to their replications on the same random numbers: options, workers, progress. */

import { DomainError, refuseMisplaced, show, UsageError } from "../../core/errors.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import { rejectIdleSettings } from "../../protocols/idle-settings.ts";
import { protocolCodes } from "../../runs/code/protocol-code.ts";
import { inThisThread } from "../../runs/executor.ts";
import { inLanes } from "../../runs/lanes.ts";
import { openPlace, type Place } from "../../runs/places.ts";
import { atOnce } from "../../runs/turns.ts";
import { simultaneousLevel } from "../../statistics/interval.ts";
import { type MeasureReference, momentsAmong, protocolsOf, refuseForeign } from "../estimation/measures.ts";
import { type RunContext, runRound } from "../estimation/point-run.ts";
import { replications as work } from "../estimation/replication.ts";
import type { Replication } from "../estimation/task.ts";
import { IdleMachines } from "../idle-machines.ts";
import { JOB_KEYS, type JobOptions, readJournal, readOn } from "../job-options.ts";
import { quantilesWith, type RunSettings, readRunOptions } from "../options.ts";
import { type PointPlan, planPoints, refuseStrangeMoments } from "../plan.ts";
import type { PointShape } from "../points.ts";
import { ProgressMeter, progressListener } from "../progress.ts";
import { stopSignal } from "../stop-signal.ts";
import { type Look, type PairedPoint, runPaired } from "./paired-run.ts";

/** What is asked of differences. */
export interface DifferenceOptions extends JobOptions {
  /** Whole number from 0 to 2^53 − 1; the same seed gives the same answer. */
  readonly seed: number;
  /** `clientLatency`, `clientLatency.p99`, or several; default: the mean client latency. */
  readonly measure?: string | readonly string[];
  /**
   * Half of the width that a difference's interval may have, relative to the difference; default 0.1. A tenth of that relative
   * to the measure itself is always enough: differences below 1 % are not pursued.
   */
  readonly precision?: number;
  /** Level at which all intervals hold together; default 0.95. */
  readonly level?: number;
  /** Operations measured in a replication; default as in any study, more where that proves too short. */
  readonly operations?: number;
}

/** Their names. */
export const DIFFERENCE_KEYS = ["seed", "measure", "precision", "level", "operations"];

/** How to make a system and its load from a point. */
export interface PairedSystems {
  systemAt(point: PointShape): SystemSpec;
  workloadAt(point: PointShape): WorkloadSpec;
}

/** Replications before the first look: with fewer, differences that agree by chance would end the search. */
const LEAST = 10;

/** Checked options, as a run of points uses them. */
export interface Difference {
  readonly settings: RunSettings;
  readonly references: readonly MeasureReference[];
  /** Level at which all intervals hold together. */
  readonly level: number;
}

/**
 * Reads the options.
 *
 * @param intervals how many intervals must hold together
 * @param keys further options that are known
 */
export function readDifference(
  where: string,
  options: DifferenceOptions,
  intervals: number,
  keys: readonly string[] = [],
): Difference {
  if (options === null || typeof options !== "object")
    throw new UsageError(`${where} needs options with a seed, got ${show(options)}`);
  refuseMisplaced(where, "option", options, [...DIFFERENCE_KEYS, ...keys, ...JOB_KEYS]);
  const { seed, measure = "clientLatency", precision = 0.1, level = 0.95, workers, operations } = options;
  const stated = {
    seed,
    measure,
    precision,
    level,
    ...(workers === undefined ? {} : { workers }),
    ...(operations === undefined ? {} : { operations }),
  };
  const plain = readRunOptions({ ...stated, minReplications: LEAST, commonRandomNumbers: true });
  const references = plain.measures ?? [];
  // What clients saw is recorded where a measure is made of it: it takes as long as the simulation.
  const histories = references.some(({ measure: name }) => !/Latency$|throughput/.test(name));
  const settings = {
    ...plain,
    histories,
    quantiles: quantilesWith(plain, references),
    level: simultaneousLevel(level, Math.max(1, intervals * references.length)),
  };
  return { settings, references, level };
}

/** Points of one study, simulated in one place with the same options. */
export class Session {
  private readonly where: string;
  private readonly from: PairedSystems;
  private readonly difference: Difference;
  private readonly options: DifferenceOptions;
  private readonly place: Place;
  private readonly codes: RunContext["codes"];

  private constructor(
    where: string,
    from: PairedSystems,
    difference: Difference,
    options: DifferenceOptions,
    { place, codes }: { readonly place: Place; readonly codes: RunContext["codes"] },
  ) {
    this.where = where;
    this.from = from;
    this.difference = difference;
    this.options = options;
    this.place = place;
    this.codes = codes;
  }

  /**
   * Opens a place for points like these.
   *
   * @throws UsageError and DomainError for systems and measures that cannot be, before anything is simulated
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
    const protocols = protocolsOf(plans);
    refuseForeign(where, references, plans);
    refuseStrangeMoments(momentsAmong(references), plans);
    const { warn } = options;
    const [journal, on] = [readJournal(where, options), readOn(where, options)];
    const { codes, portable } = await protocolCodes("study", protocols, { journal, warn });
    const need = { work, on, workers: settings.workers, isShort: true, journal, warn };
    const place = await openPlace(need, portable ? null : inThisThread);
    return new Session(where, from, difference, options, { place, codes });
  }

  close(): Promise<void> {
    return this.place.close();
  }

  /** Simulates points on the same random numbers until their differences are precise enough. */
  async together(points: readonly PointShape[], look: Look): Promise<readonly PairedPoint[]> {
    const plans = plansOf(this.from, points, this.difference);
    return this.watched(plans, this.difference.settings.minReplications, (context) =>
      runPaired(plans, context, look),
    );
  }

  /** Simulates each point a few times, from a seed of its own. */
  async apart(
    points: readonly { readonly point: PointShape; readonly seed: number }[],
    count: number,
  ): Promise<readonly (readonly Replication[])[]> {
    const plans = plansOf(
      this.from,
      points.map(({ point }) => point),
      this.difference,
    );
    const found = plans.map((): Replication[] => []);
    await this.watched(plans, count, async (context) => {
      let next = 0;
      const run = async (at: number): Promise<void> => {
        const own = { ...context, settings: { ...context.settings, seed: points[at].seed } };
        const round = { first: 0, count, warmUp: plans[at].warmUp ?? 0 };
        const limit = await runRound(plans[at], own, round, found[at]);
        if (limit !== null) throw new DomainError(`${this.where}: ${limit} (point ${plans[at].key})`);
      };
      await inLanes(
        () => 2 * this.place.executor.workers,
        () => (next < plans.length ? run(next++) : undefined),
      );
    });
    return found;
  }

  private async watched<T>(
    plans: readonly PointPlan[],
    count: number,
    run: (context: RunContext) => Promise<T>,
  ): Promise<T> {
    const { settings, references } = this.difference;
    const meter = new ProgressMeter(plans, count, references[0]);
    const listener = progressListener(this.where, this.options);
    try {
      return await run({
        settings,
        idle: new IdleMachines(plans),
        measures: references,
        executor: this.place.executor,
        codes: this.codes,
        work,
        signal: stopSignal(this.options.signal),
        finished: (_plan, operations, replications) => {
          meter.finished(operations, replications);
          listener.update(meter.report());
        },
        looked: (plan, precision, expected) => meter.looked(plan, precision, expected),
      });
    } finally {
      listener.done(`${this.where}: ${plans.length} points`);
    }
  }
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
  const plans = atOnce(planPoints(points, builder, settings, settings.quantiles, momentsAmong(references)));
  rejectIdleSettings(plans);
  return plans;
}
