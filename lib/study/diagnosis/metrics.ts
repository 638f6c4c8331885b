/** Checks the metrics that a protocol observes itself, such as consumer lag, for growth and for unfinished work. */

import { hasClients } from "../../core/spec/no-clients.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { percent } from "../../core/words.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { OwnMeasure } from "../../simulation/custom-metrics.ts";
import { measuresUnder } from "../../simulation/deployment.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import type { RunSummary } from "../estimation/task.ts";
import { grows } from "./resources.ts";
import { type Runs, type Steadiness, unsettled } from "./state.ts";

/**
 * A metric indicates overload if it rises by this fraction from the second quarter of a run to the last
 * quarter. For comparison, a metric that grows linearly rises by a fraction of at least 0.36.
 */
const OVERLOAD_RISE = 0.2;
/**
 * Threshold for detecting a backlog when too few measurements have finished for a trend test. A growing
 * number of unfinished measurements is then reported only if every run ends with at least this many.
 */
const MANY_PENDING = 100;
/**
 * Threshold for metrics that measure a duration. If such a metric's mean exceeds this fraction of the run's
 * duration, the mean is too low, because the longest measurements do not finish before the run ends.
 */
const LONG_VALUE = 0.2;
/**
 * Fraction of all measurements that may be unfinished at the end of a run before a warning is given. In a
 * steady state, an allowance for the measurements that are normally in progress is subtracted first.
 */
const NOTABLE_UNFINISHED = 0.01;

const metricsOf = ({ system }: Pick<Runs, "system">): [string, OwnMeasure][] =>
  Object.entries(measuresUnder(protocolNamed(system.protocol), system.settings));

/** Processes have checks of their own, because one growing quantity need not mean that the system is overloaded. */
const observedOf = (runs: Runs): [string, OwnMeasure][] =>
  metricsOf(runs).filter(([name, { isObserved }]) => isObserved && !runs.summaries[0]?.quantities?.[name]);

const isRequested = ({ measures }: Runs, name: string): boolean =>
  measures.some(({ measure }) => measure === name);

/** Averages over the runs that have a value. NaN if none has. */
function average({ summaries }: Runs, of: (run: RunSummary) => number): number {
  const values = summaries.map(of).filter(Number.isFinite);
  return values.length === 0 ? Number.NaN : Moments.of(values).mean;
}

/** Returns a metric's four batch means in each run, or null if any run has too few values. */
function quartersOf({ summaries }: Runs, name: string): (readonly number[])[] | null {
  const quarters = summaries.flatMap((run) => (run.quarters?.[name] ? [run.quarters[name]] : []));
  return quarters.length === summaries.length ? quarters : null;
}

/**
 * Describes a metric that grows through the whole run, or returns null.
 * @param isSaturated whether a worker is never idle. Any significant rise then counts, because batching makes
 *   growth uneven.
 */
export function growingMetric(runs: Runs, isSaturated = false): string | null {
  for (const [name, { title, dimension }] of observedOf(runs)) {
    const quarters = quartersOf(runs, name);
    const open = runs.summaries.flatMap(({ load }) => (load?.open[name] ? [load.open[name]] : []));
    if (quarters === null) {
      const isMany = open.every(([, , end]) => end >= MANY_PENDING);
      if (isMany && grows(open, runs.level))
        return `the number of unfinished measurements of the ${title} keeps growing`;
      continue;
    }
    const values = quarters.map(([, second, third, last]) => [second, third, last] as const);
    // If the metric times an activity from start to finish, the number of unfinished measurements must grow
    // too. A metric whose values the protocol reports directly has no unfinished measurements.
    const pilesUp = open.every(([, , end]) => end === 0) || grows(open, runs.level, 0);
    const rise = replicationInterval(
      quarters.map(([, second, , last]) => last - (1 + OVERLOAD_RISE) * second),
      runs.level,
    );
    if (!(isSaturated && rise.low > 0) && !(pilesUp && grows(values, runs.level, OVERLOAD_RISE))) continue;
    const [from, to] = [0, 3].map((at) => Moments.of(quarters.map((one) => one[at])).mean);
    const [first, last] = [from, to].map((value) => formatQuantity(value, dimension, 2));
    return `the ${title} grows through the run, from ${first} in the first quarter to ${last} in the last`;
  }
  return null;
}

/** Whether the runs measured a metric throughout, and show neither a large rise nor a significant one. */
export function staysLevel(runs: Runs, name: string): boolean {
  const quarters = quartersOf(runs, name);
  if (quarters === null || quarters.length < 2) return false;
  const [second, last] = [1, 3].map((at) => Moments.of(quarters.map((one) => one[at])).mean);
  const drift = replicationInterval(
    quarters.map(([a, b, c, d]) => (c + d - a - b) / 4),
    runs.level,
  );
  return last <= (1 + OVERLOAD_RISE) * second && drift.low <= runs.precision * second;
}

/** Lists the requested metrics that every run observed in each of its quarters. */
export function requestedQuarters(
  runs: Runs,
): { name: string; title: string; quarters: readonly (readonly number[])[] }[] {
  return observedOf(runs).flatMap(([name, { title }]) => {
    const quarters = isRequested(runs, name) ? quartersOf(runs, name) : null;
    return quarters === null ? [] : { name, title, quarters };
  });
}

/** Checks the requested metrics for drift, which shows that the runs are too short. */
export function unsettledMetric(runs: Runs): Steadiness | null {
  for (const { name, title, quarters } of requestedQuarters(runs)) {
    const mean = average(runs, (run) => run.own[name]);
    const drift = replicationInterval(
      quarters.map(([a, b, c, d]) => (c + d - a - b) / 4),
      runs.level,
    );
    const band = runs.precision * Math.abs(mean);
    if (drift.low > band || drift.high < -band)
      return unsettled(`the ${title} drifts by ${percent(drift.mean / mean)} of its mean`, drift.mean < 0);
  }
  return null;
}

/** Describes a requested metric whose durations are long compared with the runs, or returns null. */
export function outlastingMetric(runs: Runs): string | null {
  const seconds = average(runs, ({ load }) => (load ? load.to - load.from : Number.NaN));
  for (const [name, { title, dimension }] of observedOf(runs)) {
    if (dimension !== "time" || !isRequested(runs, name) || !(average(runs, (run) => pending(run, name)) > 0))
      continue;
    if (average(runs, (run) => run.own[name]) <= LONG_VALUE * seconds || !(seconds > 0)) continue;
    return `the runs last ${formatQuantity(seconds, "time", 2)}, which is too short to measure the ${title}`;
  }
  return null;
}

const pending = (run: RunSummary, name: string): number => run.unfinished?.[name] ?? 0;

/** Counts the measurements still in progress when the runs ended, by metric. Omits zeros. */
export function unfinishedOf(runs: Runs): Record<string, number> {
  const counts = observedOf(runs).map(
    ([name]) => [name, runs.summaries.reduce((sum, run) => sum + pending(run, name), 0)] as const,
  );
  return Object.fromEntries(counts.filter(([, count]) => count > 0));
}

/**
 * Warns if a metric's mean leaves out too many measurements because they never finished. The measurements
 * that are normally in progress at the end of a run do not cause a warning.
 */
export function unfinishedWarnings(runs: Runs, isSteady: boolean): Warning[] {
  // Without clients, an unfinished measurement is a valid outcome, such as an alert that never fires.
  if (!hasClients(runs.workload)) return [];
  return observedOf(runs).flatMap(([name, { title }]): Warning[] => {
    const open = average(runs, (run) => pending(run, name));
    const ended = average(runs, (run) => run.observed?.[name]?.moments.count ?? 0);
    // By Little's law, the mean number in progress is the rate of measurements times their mean duration.
    const usual = average(runs, ({ load, own, seconds = 0 }) => {
      const duration = load ? load.to - load.from : seconds;
      return duration > 0 && own[name] > 0 ? ((open + ended) * own[name]) / duration : 0;
    });
    const excess = isSteady ? open - 2 * usual - 1 : open;
    if (!(excess > NOTABLE_UNFINISHED * (open + ended))) return [];
    const fraction = open / (open + ended);
    const message = `${percent(fraction)} of the measurements of the ${title} never finished, and its mean leaves them out`;
    return [{ kind: "unfinished", code: "unfinished-measurements", metrics: [name], fraction, message }];
  });
}

/** Warns of work that was lost after clients saw it succeed. */
export const lostWorkWarnings = (runs: Runs): Warning[] =>
  lostWorkOf(runs.system, (name) => average(runs, (run) => run.own[name] || 0));

/**
 * Warns of each loss metric with a nonzero mean.
 * @param meanOf returns the mean of a metric per run
 */
export function lostWorkOf(system: SystemSpec, meanOf: (name: string) => number): Warning[] {
  return metricsOf({ system }).flatMap(([name, { isLoss, title, dimension, of }]): Warning[] => {
    const mean = isLoss ? meanOf(name) : 0;
    if (!(mean > 0)) return [];
    const isShare = "isShare" in of && of.isShare === true;
    const amount = isShare ? percent(mean) : `${formatQuantity(mean, dimension)} per run`;
    const message = `work was lost although clients saw it succeed (${title}: ${amount})`;
    const size = isShare && { fraction: mean };
    return [{ kind: "losses", code: "lost-work", metrics: [name], ...size, message }];
  });
}
