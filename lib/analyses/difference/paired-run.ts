/**
 * Simulates several points with common random numbers to estimate the differences between them.
 *
 * All points get the same number of runs, and the same length unless they cover different cycles. The n-th run of every point has the same arrivals,
 * service times, and disk writes, so most of that noise cancels in the paired differences (A. M. Law,
 * Simulation Modeling and Analysis, 5th ed. 2015, §11.2).
 */

import { hasClients } from "../../core/spec/no-clients.ts";
import { type Diagnosis, diagnose, UNDIAGNOSED } from "../../measure/diagnosis/diagnose.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { ControlVariates, supportsControlVariates } from "../../measure/estimation/control-variates.ts";
import type { RunSummary } from "../../measure/estimation/task.ts";
import { covered, LENGTHEN, LONGER_RUNS, type RunContext } from "../../measure/execution/point-run.ts";
import {
  refuseIdle,
  runRound,
  runsOf,
  withMeasuredRate,
  withTrials,
} from "../../measure/execution/rounds.ts";
import { costFactorOf } from "../../measure/planning/cycles.ts";
import { hasFixedLength } from "../../measure/planning/options.ts";
import { lengthened, type PointPlan } from "../../measure/planning/plan.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import type { Interval } from "../../statistics/interval.ts";
import { precisionPlan } from "../../statistics/sequential.ts";

/** A point and its runs. Each run is paired with the run of the same index at every other point. */
export interface PairedPoint {
  readonly plan: PointPlan;
  readonly summaries: RunSummary[];
  /** Control variates for the latencies, or null if they do not apply. */
  readonly control: ControlVariates | null;
  /** The latest diagnosis. A point gets no more runs once it is found to have no steady state. */
  diagnosis: Diagnosis;
}

/** A difference and its target half-width. */
export interface PrecisionTarget {
  readonly difference: Interval;
  readonly targetHalfWidth: number;
}

/** Returns the current estimates of the requested differences, each with its target half-width. */
export type PrecisionTargets = (points: readonly PairedPoint[]) => readonly PrecisionTarget[];

/**
 * Smallest drift within a run that matters, relative to the mean. Equals the default precision of a study.
 */
const DRIFT = 0.05;
/**
 * Sets a lower bound on the target half-width of a difference, because a difference near zero can never be
 * estimated to a relative precision. The bound is this factor × the requested precision × the metric's value.
 */
const METRIC_FLOOR_FACTOR = 0.1;

/**
 * Returns the confidence interval half-width to which a difference must be estimated. The half-width is about
 * `precision` times the difference, but never less than `precision / 10` times the metric's value.
 */
export const targetHalfWidthOf = (precision: number, difference: number, measure: number): number =>
  precision * Math.max(Math.abs(difference) / (1 + precision), METRIC_FLOOR_FACTOR * Math.abs(measure)) ||
  Number.MIN_VALUE;

/** Simulates all points until every difference is precise enough or the limit on runs is reached. */
export async function runPaired(
  planned: readonly PointPlan[],
  context: RunContext,
  targetsOf: PrecisionTargets,
): Promise<readonly PairedPoint[]> {
  const plans = await Promise.all(planned.map((plan) => withMeasuredRate(plan, context)));
  const longest = (of: (plan: PointPlan) => number): number => Math.max(...plans.map(of));
  const operations = longest((plan) => plan.operations);
  const warmUp = longest((plan) => plan.warmUp ?? 0);
  // A point that is measured by time keeps its own whole cycles.
  let alike: PointPlan[] = plans.map((plan) => ({
    ...plan,
    warmUp,
    ...(plan.duration === undefined && { operations }),
  }));
  for (let longer = 0; ; longer++) {
    const factor = Math.max(...alike.map((plan) => plan.operations)) / operations;
    const cost = longest(({ system }) => costFactorOf(system, operations * factor));
    const canLengthen =
      hasClients(plans[0].workload) &&
      !hasFixedLength(context.settings) &&
      longer < LONGER_RUNS &&
      cost < LENGTHEN;
    const points = await runAtLength(alike, context, targetsOf, {
      factor: Math.max(factor, cost),
      canLengthen,
    });
    if (!(canLengthen && points.some(isTooShort)))
      return Promise.all(points.map((point) => withTrials(point, context)));
    const areKnown = points.some(({ diagnosis }) => diagnosis.needs);
    alike = points.map(({ plan, diagnosis: { needs } }) => {
      if (areKnown) return needs ? covered(plan, needs, context.settings) : plan;
      return lengthened({ ...plan, warmUp: Number(plan.warmUp) * LENGTHEN }, LENGTHEN);
    });
  }
}

const isTooShort = ({ diagnosis: { state } }: PairedPoint): boolean => state === "unsettled";

/**
 * Simulates the sweep points at a fixed run length. Stops early if the runs are too short for some point and
 * the caller is allowed to retry with longer runs.
 */
async function runAtLength(
  plans: readonly PointPlan[],
  context: RunContext,
  targetsOf: PrecisionTargets,
  { factor, canLengthen }: { readonly factor: number; readonly canLengthen: boolean },
): Promise<readonly PairedPoint[]> {
  const { level, minReplications, maxReplications } = context.settings;
  const stop = precisionPlan({
    // This relative precision has no effect, because the intervals that are checked against it are centered
    // on 0.
    precision: 0.5,
    absolute: 1,
    level,
    minReplications,
    maxReplications: Math.max(minReplications, Math.ceil(maxReplications / factor)),
  });
  const seedOf = (runIndex: number): number => seedOfRun(context.settings.seed, "", runIndex);
  const points = plans.map(
    (plan): PairedPoint => ({
      plan,
      summaries: [],
      control: supportsControlVariates(plan) ? new ControlVariates(plan, plan.warmUp ?? 0, seedOf) : null,
      diagnosis: UNDIAGNOSED,
    }),
  );
  for (let next = minReplications; ; ) {
    const open = points.filter(({ diagnosis: { state } }) => hasMeans(state) || state === "unsettled");
    await Promise.all(open.map((point) => extend(point, next, context, canLengthen)));
    if (canLengthen && points.some(isTooShort)) return points;
    const intervals = targetsOf(points).map(({ difference: { halfWidth, n }, targetHalfWidth }) => {
      const width = halfWidth / targetHalfWidth;
      return { mean: 0, low: -width, high: width, halfWidth: width, level, n };
    });
    if (intervals.length === 0) return points;
    const decision = stop.decideAll(intervals);
    if (decision.done) return points;
    next = decision.next;
  }
}

/** Adds runs to a point and updates its diagnosis. */
async function extend(
  point: PairedPoint,
  count: number,
  context: RunContext,
  canLengthen: boolean,
): Promise<void> {
  const { plan, summaries } = point;
  const isFirst = summaries.length === 0;
  const round = { first: summaries.length, count, warmUp: plan.warmUp ?? 0 };
  const limit = await runRound(plan, context, round, summaries);
  const runs = runsOf(plan, context, summaries, round.warmUp, canLengthen);
  point.diagnosis = diagnose({ ...runs, precision: DRIFT }, limit);
  const { state } = point.diagnosis;
  if (isFirst && state !== "limit" && state !== "no answers") await refuseIdle(plan, context, summaries);
  if (hasMeans(state)) point.control?.update(summaries);
}
