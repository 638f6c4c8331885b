/** Makes a capacity more precise with runs of other seeds. */

import { mean, sampleStandardDeviation } from "simple-statistics";
import { LimitError, orElse } from "../../core/errors.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import type { SaturatedResult, SaturatedRun } from "./saturated-run.ts";
import { capacityIn, runSaturated } from "./saturated-run.ts";
import type { Saturation } from "./saturation.ts";
import { CAPACITY_LEVEL } from "./saturation.ts";
import type { Subject } from "./trials.ts";
import { eventLimitOf, longer, MAX_EVENTS, MAX_OPERATIONS, MAX_RUNS } from "./trials.ts";

/** Standard error of the capacity, relative to its mean, at which the runs end. */
const STANDARD_ERROR = 0.004;
/** Factor on that error, and on the bias below, if the capacity only sets a rate. */
const SLACK_FOR_LOAD = 2.5;
const MIN_RUNS = 5;
/** Relative excess of the mean rate of short runs over the true rate, above which they are lengthened. */
const MAX_BIAS = 0.002;

/**
 * Returns null if a run ends in rejections, on which its users may even spend all events in one instant.
 *
 * @param eventsPerRequest the events per request in the same run with another seed, if known
 */
export function servingRun(
  { protocol, system }: Subject,
  run: SaturatedRun,
  seed: number,
  eventsPerRequest?: number,
): SaturatedResult | null {
  const limit = eventsPerRequest && eventLimitOf(run, eventsPerRequest);
  const result = orElse([LimitError], null, () => runSaturated(protocol, system, run, seed, limit));
  return result?.load?.byArrival.lost.at(-1) === 1 ? null : result;
}

/** The runs with other seeds so far. */
export interface Repeats {
  readonly capacities: readonly number[];
  readonly events: number;
}

/** Returns the standard error of the search's capacity and its repeats, relative to their mean. */
function errorOf(found: Saturation, { capacities }: Repeats): number {
  const all = [found.capacity, ...capacities];
  return sampleStandardDeviation(all) / mean(all) / Math.sqrt(all.length);
}

export function needsAnotherRun(found: Saturation, repeats: Repeats, slack: number): boolean {
  const runs = repeats.capacities.length;
  if (found.isRare && runs < MIN_RUNS) return true;
  // A few runs can underestimate the variance, so their target is stricter.
  const target = slack * STANDARD_ERROR * Math.min(1, runs / MIN_RUNS);
  return runs < MAX_RUNS && repeats.events < MAX_EVENTS && errorOf(found, repeats) > target;
}

/**
 * Returns the factor by which to lengthen the runs, so that their bias falls to half of its limit.
 * The limits on requests and events cap the factor.
 *
 * A run's rate is its requests over a random time, so the mean of the rates exceeds the total requests over the
 * total time by their relative variance.
 */
export function lengtheningOf(found: Saturation, repeats: Repeats, slack: number): number {
  const runs = repeats.capacities.length;
  const bias = errorOf(found, repeats) ** 2 * (runs + 1);
  const byRequests = MAX_OPERATIONS / found.run.operations;
  const byEvents = (runs * MAX_EVENTS) / repeats.events / MIN_RUNS;
  return Math.floor(Math.min((2 * bias) / (slack * MAX_BIAS), byRequests, byEvents));
}

/** Repeats the run with other seeds, because the search favors runs that sampling noise made faster. */
export function refined(subject: Subject, found: Saturation): Saturation {
  const slack = subject.isForLoad ? SLACK_FOR_LOAD : 1;
  const capacities: number[] = [];
  let events = 0;
  do {
    const result = servingRun(subject, found.run, capacities.length + 1, found.eventsPerRequest);
    // More runs cannot refine a rate that ends in rejections. Its confirmation replaces it.
    if (result === null) return found;
    capacities.push(capacityIn(found.run, result));
    events += result.events;
  } while (needsAnotherRun(found, { capacities, events }, slack));
  const factor = lengtheningOf(found, { capacities, events }, slack);
  if (factor >= 2) {
    const run = longer(found.run, factor);
    const result = servingRun(subject, run, 0, found.eventsPerRequest);
    return result === null ? found : refined(subject, { ...found, run, capacity: capacityIn(run, result) });
  }
  const { halfWidth } = replicationInterval([found.capacity, ...capacities], CAPACITY_LEVEL);
  return { ...found, capacity: mean(capacities), margin: halfWidth / mean(capacities) };
}
