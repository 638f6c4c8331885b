/** Tracks a study's progress, and reports it to a callback or a progress line. */

import { type MeasureReference, statisticTitle } from "../metrics/metrics.ts";
import type { JobOptions, ProgressReport } from "../planning/job-options.ts";
import type { PointPlan } from "../planning/plan.ts";
import { progressLine } from "./progress-line.ts";

function duration(seconds: number): string {
  if (seconds < 1) return "< 1 s";
  if (seconds < 90) return `${Math.round(seconds)} s`;
  if (seconds < 5400) return `${Math.round(seconds / 60)} min`;
  return `${(seconds / 3600).toFixed(1)} h`;
}

/** Formats the remaining time as the end of a progress line. Returns "" if it is unknown or no time is left. */
export const timeLeft = (seconds: number | null): string => (seconds ? `, ${duration(seconds)} left` : "");

/** The largest fraction that an unfinished study reports. Any of its points may still need more runs. */
const NEARLY_DONE = 0.99;

/** Number of seconds above which a job announces its duration. */
export const LONG_SECONDS = 60;
/** Number of seconds for which a job is watched before its duration is estimated. */
export const SETTLING_SECONDS = 3;

/** Returns true if a job's estimated duration is long, and the job is not nearly done. */
export const isWorthNotice = (seconds: number, elapsed: number): boolean =>
  seconds >= LONG_SECONDS && seconds - elapsed >= LONG_SECONDS / 6;

/** The wording of a duration, by how well it is known. */
const WILL_TAKE = { known: "take about", bound: "take at least", guess: "probably take at least" } as const;
export type Certainty = keyof typeof WILL_TAKE;

/** Formats the notice of a long job. */
export function longJobNotice(name: string, seconds: number, certainty: Certainty, cause: string): string {
  const [size, unit] = seconds < 7200 ? [60, "min"] : seconds < 172_800 ? [3600, "h"] : [86_400, "days"];
  const value = (certainty === "known" ? Math.round : Math.floor)(seconds / size);
  const rounded = Number(value.toPrecision(2)).toLocaleString("en-US");
  return `${name}: this will ${WILL_TAKE[certainty]} ${rounded} ${unit}. ${cause}`;
}

/**
 * Formats a report, such as `study: 12 of 36 points, 410,000 operations/s, 9 s left; rate 100/s: commit
 * latency ± 7.1%`.
 */
export function progressText(report: ProgressReport, name: string): string {
  const { points, rate, secondsLeft, current } = report;
  const place = current?.label ? `${current.label}: ` : "";
  const at =
    current === null
      ? ""
      : `; ${place}${current.measure} ± ${Number((100 * current.precision).toPrecision(2))}%`;
  const perSecond = Math.round(rate).toLocaleString("en-US");
  return `${name}: ${points.done} of ${points.total} points, ${perSecond} operations/s${timeLeft(secondsLeft)}${at}`;
}

/** Returns the work of one run: its operations, including the warm-up, times its nodes. */
const lengthOf = (plan: PointPlan): number => (plan.operations + (plan.warmUp ?? 0)) * plan.nodes;

/** Counts finished work and estimates the remaining time of a study. */
export class ProgressMeter {
  private readonly started: number;
  private readonly expected = new Map<number, { readonly runs: number; readonly work: number }>();
  private readonly plannedLengths: ReadonlyMap<number, number>;
  private readonly points: number;
  /**
   * Expected number of runs, summed over the points whose precision has been checked. `knownWork` is the
   * work of those runs. `restWork` is the work of a single run, summed over the remaining points.
   */
  private known = 0;
  private knownWork = 0;
  private restWork: number;
  private readonly minRuns: number;
  private readonly measure: string;
  private replications = 0;
  private operations = 0;
  private spent = 0;
  private pointsDone = 0;
  private current: ProgressReport["current"] = null;

  /** @param earlier the seconds that some of the runs have already taken */
  constructor(plans: readonly PointPlan[], minReplications: number, measure: MeasureReference, earlier = 0) {
    this.started = performance.now() - 1000 * earlier;
    this.points = plans.length;
    this.plannedLengths = new Map(plans.map((plan) => [plan.index, lengthOf(plan)]));
    this.restWork = plans.reduce((sum, plan) => sum + lengthOf(plan), 0);
    const protocols = [...new Set(plans.map((plan) => plan.protocol))];
    this.minRuns = minReplications;
    this.measure = statisticTitle(measure, protocols);
  }

  finished({ nodes }: PointPlan, operations: number, replications: number): void {
    this.spent += operations * nodes;
    this.operations += operations;
    this.replications += replications;
  }

  /** @param label the point's swept values with their units */
  checked(plan: PointPlan, precision: number, expected: number, label = ""): void {
    this.expect(plan, expected);
    this.current = { point: plan.key, label, measure: this.measure, precision };
  }

  /** Expects other runs than before. The work that was expected so far has been spent. */
  restarted(plan: PointPlan, replications: number): void {
    this.knownWork += this.expected.get(plan.index)?.work ?? 0;
    this.expect(plan, replications);
  }

  ended(plan: PointPlan, replications: number): void {
    this.pointsDone++;
    this.expect(plan, replications);
  }

  /** @param plan the point with the run length that it uses, which may differ from the planned one */
  private expect(plan: PointPlan, replications: number): void {
    const before = this.expected.get(plan.index);
    if (before === undefined) this.restWork -= this.plannedLengths.get(plan.index) ?? 0;
    const work = replications * lengthOf(plan);
    this.known += replications - (before?.runs ?? 0);
    this.knownWork += work - (before?.work ?? 0);
    this.expected.set(plan.index, { runs: replications, work });
  }

  /**
   * Returns the current progress. Sweep points whose precision has not been checked yet need an unknown
   * number of runs. The estimate of the remaining time assumes that they need as many runs, on average, as
   * the checked points.
   */
  report(): ProgressReport {
    const count = this.expected.size;
    const mean = count === 0 ? this.minRuns : this.known / count;
    const total = this.known + (this.points - count) * mean;
    const work = this.knownWork + this.restWork * mean;
    const seconds = (performance.now() - this.started) / 1000;
    const rate = seconds > 0 ? this.operations / seconds : 0;
    const isDone = this.pointsDone === this.points;
    const left = isDone ? 0 : Math.max(0, work - this.spent);
    return {
      done: this.replications,
      total: Math.max(this.replications, Math.round(total)),
      points: { done: this.pointsDone, total: this.points },
      rate,
      fraction: isDone ? 1 : Math.min(NEARLY_DONE, this.spent / Math.max(1, work)),
      secondsLeft: rate > 0 ? (seconds * left) / this.spent : null,
      current: this.current,
    };
  }
}

/** Returns the receiver of progress reports: the caller's callback, a progress line, or a no-op. */
export function progressListener(
  name: string,
  options: { readonly onProgress?: (report: ProgressReport) => void; readonly progress?: boolean },
): { update(report: ProgressReport): void; done(text: string): void } {
  const { onProgress } = options;
  if (onProgress !== undefined) return { update: onProgress, done: () => {} };
  if (options.progress === false) return { update: () => {}, done: () => {} };
  const line = progressLine();
  return {
    update: (report) =>
      report.notice === undefined ? line.update(progressText(report, name)) : line.note?.(report.notice),
    done: (text) => line.done(text),
  };
}

/** Shows the notice of a long study that has not started to run. */
export function announceBeforeRuns(
  notice: string,
  points: number,
  runs: number,
  options: Parameters<typeof progressListener>[1],
): void {
  const counts = { done: 0, total: points * runs, points: { done: 0, total: points } };
  progressListener("", options).update({ ...counts, rate: 0, secondsLeft: null, current: null, notice });
}

const NOTICE_EVERY_MS = 5000;

/** Returns a function that shows the progress of a study's preparation, at most every few seconds. */
export function noticesBeforeRuns(
  points: number,
  options: Parameters<typeof progressListener>[1],
): (notice: string) => void {
  let last = performance.now();
  return (notice) => {
    if (performance.now() - last < NOTICE_EVERY_MS) return;
    last = performance.now();
    announceBeforeRuns(notice, points, 1, options);
  };
}

/**
 * Reports finished runs to the caller's callback, or to a progress line such as `elections: 400 of 1000, 3 s
 * left`.
 */
export function runCounter(
  name: string,
  total: number,
  { onProgress, progress }: Pick<JobOptions, "onProgress" | "progress">,
): { finished(done: number): void; announce(notice: string): void; end(): void } {
  const started = performance.now();
  const line = onProgress === undefined && progress !== false ? progressLine() : undefined;
  let count = 0;
  return {
    finished(done) {
      count = done;
      const secondsLeft = ((performance.now() - started) / 1000) * (total / done - 1);
      onProgress?.({ done, total, secondsLeft });
      line?.update(`${name}: ${done} of ${total}${timeLeft(secondsLeft)}`);
    },
    announce(notice) {
      onProgress?.({ done: count, total, secondsLeft: null, notice });
      line?.note?.(notice);
    },
    end: () => line?.done(`${name}: ${count} of ${total}${count === total ? "" : ", stopped"}`),
  };
}
