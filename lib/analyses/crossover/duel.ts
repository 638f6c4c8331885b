/** Simulates rival points on common random numbers, and decides which side of a crossover is better. */

import type { Direction } from "../../core/general-metrics.ts";
import type { Warning } from "../../core/warning.ts";
import { provenOverload } from "../../measure/diagnosis/demand.ts";
import { growthOf, warningsFor } from "../../measure/diagnosis/relevance.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { intervalOf } from "../../measure/estimation/estimates.ts";
import { countRequests, isIncomplete, unservedShare } from "../../measure/estimation/requests.ts";
import { type PointOutcome, type PrecisionTarget, runGroup } from "../../measure/execution/point-run.ts";
import type { MeasureReference } from "../../measure/metrics/metrics.ts";
import { isRequestShare } from "../../measure/metrics/metrics.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { Interval } from "../../statistics/interval.ts";
import { differenceOf } from "../difference/differences.ts";
import type { PairedSystems } from "../difference/session.ts";
import { simulatedCapacity } from "../where-it-holds/capacity.ts";
import type { Simulator } from "../where-it-holds/simulator.ts";

/** An estimate and its confidence interval, in SI units. */
export type Bounds = Pick<Interval, "mean" | "low" | "high">;

/** The index of the better side, or null if neither is. */
export type Winner = 0 | 1 | null;

export interface Duel {
  readonly winner: Winner;
  /** The estimate of each side, or null if it has no steady state. */
  readonly simulated: readonly (Bounds | null)[];
  /** Whether each side fails to serve its load. */
  readonly overloaded: readonly boolean[];
  /** The second side's value minus the first side's. */
  readonly difference: Bounds | null;
  readonly warnings: readonly (readonly Warning[])[];
}

/** The outcome of any number of rivals. */
export interface Contest extends Pick<Duel, "simulated" | "overloaded" | "warnings"> {
  /** Each later rival's value minus the first one's. */
  readonly differences: readonly (Bounds | null)[];
}

const boundsOf = (interval: Bounds | undefined): Bounds | null =>
  interval === undefined ? null : { mean: interval.mean, low: interval.low, high: interval.high };

/** Returns the side that a difference clearly favors. */
function betterOf(difference: Bounds | null, better: Direction): Winner {
  if (difference === null || !(difference.low > 0 || difference.high < 0)) return null;
  return difference.low > 0 === (better === "higher") ? 1 : 0;
}

/**
 * Estimates a metric at each point by paired runs.
 *
 * @param halfWidthFor returns the precision that a difference still needs, given the size of the first point's metric
 */
export async function pairedContest(
  on: Simulator,
  points: readonly PointShape[],
  reference: MeasureReference,
  halfWidthFor: (difference: Bounds, size: number) => number | undefined,
): Promise<Contest> {
  const { level } = on.context.settings;
  const plans = points.map((point) => on.plan(point));
  const runnable = plans.filter(({ system, workload }) => provenOverload(system, workload) === null);
  // Lost requests make a time or a load look better than it is. A throughput or a fraction of requests counts them.
  const countsLosses = reference.measure === "throughput" || isRequestShare(reference.measure);
  const fails = ({ diagnosis, summaries, plan }: PointOutcome): boolean => {
    const { state } = diagnosis;
    if (!hasMeans(state)) return state === "unstable" || state === "no answers";
    const unserved = countsLosses ? 0 : unservedShare(countRequests(summaries), plan.system);
    return isIncomplete(unserved, reference) || growthOf(diagnosis, reference) !== null;
  };
  const estimate = (one: PointOutcome | undefined): Interval | undefined =>
    one !== undefined && hasMeans(one.diagnosis.state) && !fails(one)
      ? (one.control?.intervalOf(one.summaries, reference, level) ??
        intervalOf(one.summaries, reference, level))
      : undefined;
  const differenceIn = ([a, b]: readonly (PointOutcome | undefined)[]): Interval | undefined =>
    a && b && estimate(a) && estimate(b) ? differenceOf(a, b, reference, level) : undefined;
  const inOrder = (ran: readonly PointOutcome[]): (PointOutcome | undefined)[] =>
    plans.map((plan) => ran[runnable.indexOf(plan)]);
  const targetsOf = (soFar: readonly PointOutcome[]): PrecisionTarget[] => {
    const [first, ...others] = inOrder(soFar);
    return others.flatMap((other) => {
      const difference = differenceIn([first, other]);
      const wanted = difference && halfWidthFor(difference, Math.abs(estimate(first)?.mean ?? 0));
      return difference && wanted !== undefined
        ? { difference, targetHalfWidth: Math.max(wanted, Number.MIN_VALUE) }
        : [];
    });
  };
  const sides = inOrder(await runGroup(runnable, { ...on.context, targetsOf }));
  const overloaded = sides.map((one) => one === undefined || fails(one));
  return {
    simulated: sides.map((one) => boundsOf(estimate(one))),
    overloaded,
    differences: sides.slice(1).map((other) => boundsOf(differenceIn([sides[0], other]))),
    warnings: sides.map((one, i) => (overloaded[i] || !one ? [] : warningsFor(one, [reference]))),
  };
}

/** Measures the capacity at each point. A difference is as wide as both intervals together. */
export async function capacityContest(
  on: Simulator,
  from: PairedSystems,
  points: readonly PointShape[],
): Promise<Contest> {
  const all = await Promise.all(points.map((point) => simulatedCapacity(on, from, point)));
  const [a, ...others] = all;
  return {
    simulated: all.map(boundsOf),
    overloaded: all.map(() => false),
    differences: others.map((b) => ({ mean: b.mean - a.mean, low: b.low - a.high, high: b.high - a.low })),
    warnings: all.map(({ warnings = [] }) => warnings),
  };
}

/** A side that serves its load beats one that does not, and one whose metric has a mean beats one where it grows. */
function duelOf(
  { differences: [difference], simulated, overloaded, warnings }: Contest,
  better: Direction,
): Duel {
  const survivor = ([0, 1] as const).find((i) => simulated[i] !== null && overloaded[1 - i]);
  return { winner: survivor ?? betterOf(difference, better), simulated, overloaded, difference, warnings };
}

/**
 * Compares a metric by paired runs, which are added until the difference has a clear sign.
 * @param precision half-width, relative to the metric, at which a tie gets no more runs
 */
export async function pairedDuel(
  on: Simulator,
  points: readonly PointShape[],
  reference: MeasureReference,
  precision: number,
  better: Direction = "lower",
): Promise<Duel> {
  const halfWidthFor = (difference: Bounds, size: number): number | undefined =>
    betterOf(difference, better) === null
      ? Math.max(precision * size, Math.abs(difference.mean) / 2)
      : undefined;
  return duelOf(await pairedContest(on, points, reference, halfWidthFor), better);
}

/** Compares capacities. A side wins if its whole interval lies above the other's. */
export const capacityDuel = async (
  on: Simulator,
  from: PairedSystems,
  points: readonly PointShape[],
): Promise<Duel> => duelOf(await capacityContest(on, from, points), "higher");
