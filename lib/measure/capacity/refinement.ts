/** Makes a capacity more precise with runs of other seeds. */

import { mean, sampleStandardDeviation } from "simple-statistics";
import { LimitError, orElse } from "../../core/errors.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import type { SaturatedResult, SaturatedRun } from "./saturated-run.ts";
import { capacityIn, runSaturated } from "./saturated-run.ts";
import type { Saturation } from "./saturation.ts";
import { CAPACITY_LEVEL } from "./saturation.ts";
import type { Subject } from "./trials.ts";
import { longer, MAX_EVENTS, MAX_OPERATIONS, MAX_RUNS } from "./trials.ts";

/** Standard error of the capacity, relative to its mean, at which the runs end. */
const STANDARD_ERROR = 0.004;
/** Factor on that error, and on the bias below, if the capacity only sets a rate. */
const SLACK_FOR_LOAD = 2.5;
const MIN_RUNS = 5;
/** Relative excess of the mean rate of short runs over the true rate, above which they are lengthened. */
const MAX_BIAS = 0.002;

/** Returns null if a run ends in rejections, on which its users may even spend all events in one instant. */
export function servingRun(
  { protocol, system }: Subject,
  run: SaturatedRun,
  seed: number,
): SaturatedResult | null {
  const result = orElse([LimitError], null, () => runSaturated(protocol, system, run, seed));
  return result?.load?.byArrival.lost.at(-1) === 1 ? null : result;
}

/**
 * Repeats the run with other seeds, because the search favors a run that was lucky.
 *
 * A run's rate is its requests over a random time, so the mean of the rates exceeds the total requests over the
 * total time by their relative variance. The runs are lengthened until that bias is negligible.
 */
export function refined(subject: Subject, found: Saturation): Saturation {
  const values: number[] = [];
  const errorOf = (all: number[]): number => sampleStandardDeviation(all) / mean(all) / Math.sqrt(all.length);
  const slack = subject.isForLoad ? SLACK_FOR_LOAD : 1;
  // A few runs can agree by chance, so they must agree more closely.
  const target = (): number => slack * STANDARD_ERROR * Math.min(1, values.length / MIN_RUNS);
  let events = 0;
  do {
    const result = servingRun(subject, found.run, values.length + 1);
    // More runs cannot refine a rate that ends in rejections. Its confirmation replaces it.
    if (result === null) return found;
    values.push(capacityIn(found.run, result));
    events += result.events;
  } while (
    (found.isRare && values.length < MIN_RUNS) ||
    (values.length < MAX_RUNS && events < MAX_EVENTS && errorOf([found.capacity, ...values]) > target())
  );
  const bias = errorOf([found.capacity, ...values]) ** 2 * (values.length + 1);
  const { operations } = found.run;
  const affordable = Math.min(MAX_OPERATIONS / operations, (values.length * MAX_EVENTS) / events / MIN_RUNS);
  const factor = Math.floor(Math.min((2 * bias) / (slack * MAX_BIAS), affordable));
  if (factor >= 2) {
    const run = longer(found.run, factor);
    const result = servingRun(subject, run, 0);
    return result === null ? found : refined(subject, { ...found, run, capacity: capacityIn(run, result) });
  }
  const { halfWidth } = replicationInterval([found.capacity, ...values], CAPACITY_LEVEL);
  return { ...found, capacity: mean(values), margin: halfWidth / mean(values) };
}
