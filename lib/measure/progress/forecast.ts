/**
 * Tells the user early on if a job will take more than a minute.
 *
 * The estimate divides the remaining work by the speed measured during the job's first seconds. Runs report
 * their progress while they execute, so no run needs to finish first. Unknown quantities are assumed to be
 * favorable, because a false alarm is worse than a late notice. In a browser, `browser-stubs.ts` replaces this file.
 */

import { hasClients } from "../../core/spec/no-clients.ts";
import { processors } from "../../runs/builtin.ts";
import type { Executor } from "../../runs/executor.ts";
import { reuseFolder } from "../../runs/reuse.ts";
import { type ProgressReport, withRunProgress } from "../../runs/run-progress.ts";
import type { Task } from "../../runs/task.ts";
import type { RunSettings } from "../planning/options.ts";
import type { PointPlan } from "../planning/plan.ts";
import { MIN_OPERATIONS } from "../planning/run-lengths.ts";
import { ROUGH_SPEED } from "../planning/study-size.ts";
import { isWorthNotice, longJobNotice, SETTLING_SECONDS } from "./progress.ts";
import {
  dayCorrection,
  isDraining,
  isHeldUp,
  lengthOf,
  manyPoints,
  type RunShape,
  reachedIn,
  relativeCost,
  slowCause,
} from "./run-shape.ts";

/** What is known about a job before it starts. */
export interface Outlook {
  readonly name: string;
  /** Receives the notice, at most once. */
  announce(notice: string): void;
  /** The points of a sweep. */
  readonly plans?: readonly PointPlan[];
  /** Returns a point with the shortest runs that may suffice for it. */
  readonly shortest?: (plan: PointPlan) => PointPlan;
  /** The limits on the number of runs per point. Absent if a search decides that number. */
  readonly settings?: Pick<RunSettings, "minReplications" | "maxReplications"> & {
    readonly precision?: number;
  };
  /** Returns the number of points that a search will probably simulate after the current one. */
  later?(): number;
  /** Returns the number of days like the current one that will follow it. */
  laterDays?(): number;
  /** True if a derivation follows the watched runs. */
  readonly isDerivation?: boolean;
}

/** Returns an executor whose tasks count toward a job's forecast. */
export type Watch = (executor: Executor) => Executor;

/** Watches the tasks that pass through `executor`. */
export interface Forecast {
  readonly executor: Executor;
  /** Watches the other executors of a job that opens several, one after the other. */
  readonly watch: Watch;
  /** Records the relative half-width of a point's confidence interval at a precision check, and its limit on runs. */
  looked(point: string, relative: number, most?: number): void;
  ended(point: string): void;
}

/** A point that has started. `submitted` and `expected` are numbers of runs. */
interface Point {
  shape: RunShape;
  /** Length of the first run that was not a short one. Longer runs lower the limit on their number. */
  readonly firstLength: number;
  submitted: number;
  expected: number;
}

/** A task that is queued or running. `reached` has the unit of `lengthOf`. */
interface Pending {
  readonly task: Task & RunShape;
  readonly executor: Executor;
  readonly length: number;
  reached: number;
}

/** Minimum length of an interval over which the speed is measured, in seconds. */
const INTERVAL = 1;
/**
 * Number of recent intervals, of which the fastest counts. The others may include compilation, the start of a
 * thread, or a pause.
 */
const INTERVALS = 3;
/** Number of unstarted points that stand in for all of them. */
const SAMPLED_POINTS = 24;
/** Unstarted points are assumed to need as few runs as the easiest of this many recent points. */
const RECENT_POINTS = 8;
/** The short runs of a derivation take about as long as this many events of a long run, or longer. */
const DERIVATION_EVENTS = 2e7;

/**
 * Starts watching a job.
 *
 * @param clock returns the wall-clock time in seconds
 */
export function forecast(
  executor: Executor,
  outlook: Outlook,
  clock: () => number = () => performance.now() / 1000,
): Forecast {
  return new Forecaster(executor, outlook, clock);
}

class Forecaster implements Forecast {
  readonly executor: Executor;
  private readonly outlook: Outlook;
  private readonly clock: () => number;
  private readonly begun: number;
  private readonly pending = new Set<Pending>();
  private readonly points = new Map<string, Point>();
  private readonly started = new Set<string>();
  private readonly recentRuns = new Map<string, number>();
  /** The start of the current interval, and the work done since. */
  private since: number | null = null;
  private work = 0;
  private speeds: number[] = [];
  private sample: readonly PointPlan[] | undefined;
  private latest: ProgressReport | null = null;
  /** The work that was submitted before any task ended. An easy trial of a search needs no more than this. */
  private firstRound = 0;
  private hasEnded = false;
  private isTold = false;

  constructor(inner: Executor, outlook: Outlook, clock: () => number) {
    [this.outlook, this.clock, this.begun] = [outlook, clock, clock()];
    this.executor = this.watch(inner);
  }

  readonly watch: Watch = (inner) => ({
    get workers() {
      return inner.workers;
    },
    reuse: inner.reuse,
    run: async (work, task, signal) => {
      // Trials and searches for a capacity are no runs of their point, and have no known length.
      if (this.isTold || task.kind === "trials" || task.kind === "capacity")
        return inner.run(work, task, signal);
      const one = this.submit(task, inner);
      try {
        const outcomes = await withRunProgress(
          (pulse) => this.advance(one, pulse.run * one.length + reachedIn(one.task, pulse), pulse),
          (pulses) => inner.run(work, { ...task, pulses }, signal),
        );
        this.hasEnded = true;
        this.advance(one, Math.max(one.reached, task.seeds.length * one.length), null);
        return outcomes;
      } finally {
        this.pending.delete(one);
      }
    },
  });

  looked(key: string, relative: number, most = Number.POSITIVE_INFINITY): void {
    const point = this.points.get(key);
    const { precision, maxReplications = 0 } = this.outlook.settings ?? {};
    if (point === undefined || precision === undefined || !Number.isFinite(relative)) return;
    const runs = point.submitted;
    // The width falls with the square root of the number of runs. A few runs often overstate the width.
    const needed = runs * (relative / precision) ** 2 * (runs / (runs + 8));
    const limit = maxReplications * Math.min(1, point.firstLength / lengthOf(point.shape));
    point.expected = Math.max(runs, Math.floor(Math.min(limit, most, needed)));
    this.remember(key, point.expected);
  }

  ended(key: string): void {
    const point = this.points.get(key);
    if (point !== undefined) this.remember(key, point.submitted);
    this.points.delete(key);
  }

  private remember(key: string, runs: number): void {
    this.recentRuns.set(key, runs);
    if (this.recentRuns.size > RECENT_POINTS) this.recentRuns.delete([...this.recentRuns.keys()][0]);
  }

  private submit(task: Task & RunShape, executor: Executor): Pending {
    const one = { task, executor, length: lengthOf(task), reached: 0 };
    if (!this.hasEnded) this.firstRound += task.seeds.length * one.length;
    this.pending.add(one);
    this.started.add(task.point);
    const submitted = task.kind === "pilot" ? 0 : task.first + task.seeds.length;
    const before = this.points.get(task.point);
    const expected = task.first === 0 ? undefined : before?.expected;
    this.points.set(task.point, {
      shape: task,
      firstLength:
        before === undefined || before.firstLength < MIN_OPERATIONS ? one.length : before.firstLength,
      submitted,
      expected: expected ?? this.outlook.settings?.minReplications ?? 0,
    });
    return one;
  }

  /** Counts a task's progress, and updates the estimate at the end of each interval. */
  private advance(one: Pending, reached: number, pulse: ProgressReport | null): void {
    // The time of this phase counts toward the next interval with progress.
    if (pulse !== null && reached === one.reached && isDraining(one.task, pulse)) return;
    // A task that moves to another thread starts again.
    this.work += reached < one.reached ? reached : reached - one.reached;
    one.reached = reached;
    this.latest = pulse ?? this.latest;
    const now = this.clock();
    if (this.since !== null && now - this.since < INTERVAL) return;
    const { workers } = one.executor;
    // Each worker may be almost done with a step whose progress is not visible.
    const unseen = workers * (pulse === null || one.length === 1 ? one.length : 1);
    if (this.since !== null)
      this.speeds = [...this.speeds.slice(1 - INTERVALS), (this.work + unseen) / (now - this.since)];
    this.since = now;
    this.work = 0;
    if (this.isTold || this.speeds.length < INTERVALS) return;
    // A run of unknown length takes at least as long as it has been running.
    const limit = one.length === 1 && pulse !== null ? workers / pulse.seconds : Number.POSITIVE_INFINITY;
    const speed = Math.min(Math.max(...this.speeds), limit);
    if (speed > 0) this.estimate(one, pulse, speed, now - this.begun);
  }

  /** Returns the work that will follow the current point, other than the points of a sweep. */
  private laterWork({ task, length }: Pending, runs: number): number {
    const { later, laterDays, isDerivation } = this.outlook;
    if (isDerivation)
      return this.latest === null ? 0 : (DERIVATION_EVENTS * this.latest.issued) / this.latest.events;
    const submitted = this.points.get(task.point)?.submitted ?? 0;
    const current = task.day?.total ?? Math.max(runs, submitted) * length;
    const trials = later?.() ?? 0;
    // Only a neighboring candidate is likely to be as hard as the current one.
    const easy = Math.min(current, this.firstRound);
    return (Math.min(1, trials) + (laterDays?.() ?? 0)) * current + Math.max(0, trials - 1) * easy;
  }

  private estimate(current: Pending, pulse: ProgressReport | null, speed: number, elapsed: number): void {
    const { task, length, executor } = current;
    const { name, plans = [], settings, later, isDerivation, shortest = (plan) => plan } = this.outlook;
    const costOf = (shape: RunShape): number => relativeCost(shape, task, this.latest?.idle ?? 0);
    const runs = Math.max(settings?.minReplications ?? 0, this.points.get(task.point)?.expected ?? 0);
    let left = this.laterWork(current, runs);
    for (const one of this.pending)
      left += costOf(one.task) * Math.max(0, one.task.seeds.length * one.length - one.reached);
    for (const point of this.points.values()) left += costOf(point.shape) * unsubmitted(point);
    // Copy the sampled plans, because a plan rebuilds its system on every access.
    const stride = Math.ceil(plans.length / SAMPLED_POINTS);
    this.sample ??= plans.filter((_, i) => i % stride === 0).map((plan) => shortest({ ...plan }));
    const unstarted = this.sample.filter(({ key }) => !this.started.has(key));
    const each = this.recentRuns.size === 0 ? runs : Math.min(...this.recentRuns.values());
    const weight = Math.max(0, plans.length - this.started.size) / unstarted.length;
    for (const plan of unstarted) left += weight * costOf(plan) * lengthOf(plan) * each;
    // A search that has taken long already usually takes at least as long again.
    const least = later === undefined ? 0 : elapsed;
    const seconds = elapsed + Math.max(least, (left * dayCorrection(task, this.latest)) / speed);
    if (!isWorthNotice(seconds, elapsed)) return;
    this.isTold = true;
    const isFixed = settings !== undefined && settings.minReplications === settings.maxReplications;
    const cause = slowCause({
      shape: task,
      pulse,
      seconds: (length * executor.workers) / speed,
      points: plans.length,
      runs,
      runsDecidedBy: isFixed ? "runs" : runs > (settings?.minReplications ?? runs) ? "precision" : null,
      purpose: later !== undefined ? "search" : isDerivation ? "derivation" : null,
    });
    const isGuess = later !== undefined || isDerivation || task.day !== undefined;
    const isKnown = isFixed && (length > 1 || pulse === null) && !isHeldUp(task, pulse);
    const certainty = isGuess ? "guess" : isKnown ? "known" : "bound";
    this.outlook.announce(longJobNotice(name, seconds, certainty, cause));
  }
}

/** Returns the work that a started point is expected to need beyond the tasks that it has submitted. */
function unsubmitted({ shape, submitted, expected }: Point): number {
  const { day } = shape;
  const all = day === undefined ? expected * lengthOf(shape) : day.probe + day.total;
  return Math.max(0, all - submitted * lengthOf(shape));
}

/** What is known about a sweep before its points are planned. */
export interface Planning extends Pick<Outlook, "name" | "announce"> {
  readonly points: number;
  /** Number of passes over all points that precede the first run. */
  readonly passes: number;
  readonly settings: Pick<RunSettings, "minReplications" | "minOperations" | "workers">;
  /** False if other machines or a journal may supply the runs. */
  readonly runsHere: boolean;
  planAt(index: number): PointPlan;
}

/** A speed that few systems exceed, in requests per second and thread. */
const HIGH_SPEED = 5 * ROUGH_SPEED;

/**
 * Watches the planning of a sweep, which takes many seconds if there are thousands of points.
 *
 * @returns a function that watches one pass. A pass must yield once per point.
 */
export function planningForecast(
  planning: Planning,
): <Result>(pass: Generator<void, Result>) => Generator<void, Result> {
  const { name, announce, points, passes } = planning;
  const begun = performance.now();
  let done = 0;
  let isTold = false;
  let simulating: number | undefined;
  return function* (pass) {
    for (let step = pass.next(); ; step = pass.next()) {
      if (step.done === true) return step.value;
      yield;
      done++;
      const elapsed = (performance.now() - begun) / 1000;
      if (isTold || elapsed < SETTLING_SECONDS || done <= SAMPLED_POINTS) continue;
      simulating ??= shortestSimulation(planning);
      // Running a point builds its system once more.
      const seconds = (elapsed / done) * points * (passes + 1) + simulating;
      isTold = isWorthNotice(seconds, elapsed);
      if (isTold) announce(longJobNotice(name, seconds, "guess", manyPoints(points)));
    }
  };
}

/** Returns the seconds that a sweep's runs take at a high speed, or 0 if they may be skipped or shortened. */
function shortestSimulation({ points, settings, runsHere, planAt }: Planning): number {
  if (!runsHere || reuseFolder() !== null || settings.minOperations !== undefined) return 0;
  let requests = 0;
  for (let i = 0; i < SAMPLED_POINTS; i++)
    try {
      const plan = planAt(Math.floor((i * points) / SAMPLED_POINTS));
      if (hasClients(plan.workload)) requests += (lengthOf(plan) * points) / SAMPLED_POINTS;
    } catch {
      // The planning will reject this point or an earlier one.
      return 0;
    }
  return (requests * settings.minReplications) / HIGH_SPEED / (settings.workers ?? processors());
}
