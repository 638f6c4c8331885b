/**
 * Several points on the same random numbers, for the differences between them.
 *
 * All points have as many replications as one another, of the same length. The n-th replication of each has the same arrivals,
 * service times and disk writes, so that a difference taken pair by pair has little of their noise (A. M. Law, Simulation
 * Modeling and Analysis, 5th ed. 2015, §11.2).
 */
import { replicationSeed } from "../../runs/seeds.ts";
import type { Interval } from "../../statistics/interval.ts";
import { precisionPlan } from "../../statistics/sequential.ts";
import { type Diagnosis, diagnose, UNDIAGNOSED } from "../diagnosis/diagnose.ts";
import { hasMeans } from "../diagnosis/state.ts";
import { ControlVariates, isHeard } from "../estimation/control-variates.ts";
import {
  LENGTHEN,
  LONGER_RUNS,
  type RunContext,
  refuseIdle,
  runRound,
  runsOf,
} from "../estimation/point-run.ts";
import type { Replication } from "../estimation/task.ts";
import type { PointPlan } from "../plan.ts";

/** A point with its replications, which belong to those of the other points one by one. */
export interface PairedPoint {
  readonly plan: PointPlan;
  readonly replications: Replication[];
  /** What is known about the luck of arrivals and services; null where nothing is. */
  readonly control: ControlVariates | null;
  /** Of a point without a steady state nothing more is simulated. */
  diagnosis: Diagnosis;
}

/** A difference, and the half-width at which it is known well enough. */
export interface Pursued {
  readonly difference: Interval;
  readonly enough: number;
}

/** The differences that are asked for, as far as they are known. */
export type Look = (points: readonly PairedPoint[]) => readonly Pursued[];

/** Drift along the run that matters, relative to the mean; as in any study. */
const DRIFT = 0.05;
/** Of the precision asked of a difference: what is enough relative to the measure itself, however small the difference. */
const OF_MEASURE = 0.1;

/** The half-width that is enough: relative to a difference, or a tenth of that relative to the measure itself. */
export const enoughFor = (precision: number, difference: number, measure: number): number =>
  precision * Math.max(Math.abs(difference) / (1 + precision), OF_MEASURE * Math.abs(measure)) ||
  Number.MIN_VALUE;

/** Simulates all points until every difference is precise enough, or the replications are used up. */
export async function runPaired(
  plans: readonly PointPlan[],
  context: RunContext,
  look: Look,
): Promise<readonly PairedPoint[]> {
  const longest = (of: (plan: PointPlan) => number): number => Math.max(...plans.map(of));
  const operations = longest((plan) => plan.operations);
  const warmUp = longest((plan) => plan.warmUp ?? 0);
  for (let longer = 0; ; longer++) {
    const factor = LENGTHEN ** longer;
    const lengths = { operations: operations * factor, warmUp: warmUp * factor };
    const canLengthen = context.settings.operations === null && longer < LONGER_RUNS;
    const alike = plans.map((plan) => ({ ...plan, ...lengths }));
    const points = await runAtLength(alike, context, look, { factor, canLengthen });
    if (points !== null) return points;
  }
}

/** One length of replications; null when they are too short for some point and may be longer. */
async function runAtLength(
  plans: readonly PointPlan[],
  context: RunContext,
  look: Look,
  { factor, canLengthen }: { readonly factor: number; readonly canLengthen: boolean },
): Promise<readonly PairedPoint[] | null> {
  const { level, minReplications, maxReplications } = context.settings;
  const stop = precisionPlan({
    precision: 0.5, // of nothing: the intervals below lie about 0
    absolute: 1,
    level,
    minReplications,
    maxReplications: Math.max(minReplications, Math.ceil(maxReplications / factor)),
  });
  const seedOf = (replication: number): number => replicationSeed(context.settings.seed, "", replication);
  const points = plans.map(
    (plan): PairedPoint => ({
      plan,
      replications: [],
      control: isHeard(plan) ? new ControlVariates(plan, plan.warmUp ?? 0, seedOf) : null,
      diagnosis: UNDIAGNOSED,
    }),
  );
  for (let next = minReplications; ; ) {
    const open = points.filter(({ diagnosis: { state } }) => hasMeans(state) || state === "unsettled");
    await Promise.all(open.map((point) => extend(point, next, context, canLengthen)));
    if (canLengthen && points.some(({ diagnosis: { state } }) => state === "unsettled")) return null;
    const intervals = look(points).map(({ difference: { halfWidth, n }, enough }) => {
      const width = halfWidth / enough;
      return { mean: 0, low: -width, high: width, halfWidth: width, level, n };
    });
    if (intervals.length === 0) return points;
    const decision = stop.decideAll(intervals);
    if (decision.done) return points;
    next = decision.next;
  }
}

/** Runs further replications of a point and judges all it has. */
async function extend(
  point: PairedPoint,
  count: number,
  context: RunContext,
  canLengthen: boolean,
): Promise<void> {
  const { plan, replications } = point;
  const isFirst = replications.length === 0;
  const round = { first: replications.length, count, warmUp: plan.warmUp ?? 0 };
  const limit = await runRound(plan, context, round, replications);
  const runs = runsOf(plan, context, replications, round.warmUp, canLengthen);
  point.diagnosis = diagnose({ ...runs, precision: DRIFT }, limit);
  const { state } = point.diagnosis;
  if (isFirst && state !== "limit" && state !== "no answers") await refuseIdle(plan, context, replications);
  if (hasMeans(state)) point.control?.hear(replications);
}
