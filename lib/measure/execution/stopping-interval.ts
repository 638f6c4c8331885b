/** Decides whether intervals are precise enough, and keeps a study from stopping just because its first runs happen to agree. */
import { sum } from "../../core/math/sum.ts";
import { findProtocol } from "../../protocols/index.ts";
import { profileOf } from "../../simulation/profile.ts";
import { criticalValue } from "../../statistics/critical-value.ts";
import type { Interval } from "../../statistics/interval.ts";
import { varianceOfPart } from "../../statistics/parts-spread.ts";
import { precisionPlan } from "../../statistics/sequential.ts";
import type { Evidence } from "../diagnosis/evidence.ts";
import { hasFewDraws } from "../diagnosis/rules/identical-runs.ts";
import { intervalOf, partsOf } from "../estimation/estimates.ts";
import { operationsForTails, runsForRecovery } from "../estimation/rare-tails.ts";
import type { RunSummary } from "../estimation/task.ts";
import { type MeasureReference, momentsAmong } from "../metrics/metrics.ts";
import type { RunSettings } from "../planning/options.ts";
import type { PointPlan } from "../planning/plan.ts";
import type { RunContext } from "./point-run.ts";

/** Number of runs from which their own spread decides. */
const TRUSTED_RUNS = 12;
/** Relative half-width that rounding alone can cause. */
const ROUNDING = 1e-9;

type Sampled = Pick<Evidence, "summaries" | "level" | "regime">;

/**
 * Returns the interval that must reach the precision. For the first runs, it also allows for the spread of their parts.
 * Those are many more than the runs, and rarely agree by chance. Under faults or slow events, parts differ on purpose.
 *
 * @param allowed the most runs that the point may get
 */
export function stoppingInterval(
  { summaries, level, regime }: Sampled,
  reference: MeasureReference,
  allowed: number,
): Interval | undefined {
  const { measure, statistic } = reference;
  const interval = intervalOf(summaries, reference, level);
  const isEarly = summaries.length < Math.min(TRUSTED_RUNS, allowed);
  if (!interval || !isEarly || regime !== "constant" || statistic !== "mean") return interval;
  const parts = partsOf(summaries, measure) ?? summaries.map(({ quarters }) => quarters?.[measure] ?? []);
  if (parts.some(({ length }) => length === 0)) return interval;
  const variance = varianceOfPart(parts);
  const byParts = criticalValue(level, parts.length - 1) * Math.sqrt(variance / parts.flat().length);
  return { ...interval, halfWidth: Math.max(interval.halfWidth, byParts) };
}

/** Returns the factor by which `stoppingInterval` widens the intervals of some points together. */
export function stoppingFactor(
  points: readonly Sampled[],
  reference: MeasureReference,
  allowed: number,
): number {
  const total = (of: (point: Sampled) => Interval | undefined): number =>
    sum(
      points
        .flatMap((point) => of(point) ?? [])
        .map(({ halfWidth, mean }) => halfWidth + ROUNDING * Math.abs(mean)),
    );
  const plain = total(({ summaries, level }) => intervalOf(summaries, reference, level));
  return total((point) => stoppingInterval(point, reference, allowed)) / plain || 1;
}

/** Least number of runs of processes without arrivals, unless they are expensive. */
const ONE_OFF_RUNS = 20;

/** Returns the number of runs expected to include enough of the rare events that affect the metrics. */
export function runsForTails(
  plan: PointPlan,
  { measures, settings: { precision, level, maxReplications } }: RunContext,
  summaries: readonly RunSummary[],
): number {
  const isRecovery = momentsAmong(measures).some((moment) => plan.moments.includes(moment));
  // The results of processes may be small integers, on which a few runs can agree by chance.
  const isOneOff = !profileOf(findProtocol(plan.protocol)).hasArrivals;
  const affordable = Math.min(runsForRecovery(summaries[0].events + Number(isOneOff)), maxReplications);
  // As with a recovery, one rare draw can decide a run that has only a few.
  const hasRareRuns = isRecovery || (isOneOff && hasFewDraws(summaries));
  return Math.max(
    hasRareRuns ? affordable : Math.min(isOneOff ? ONE_OFF_RUNS : 0, affordable),
    Math.ceil(operationsForTails(plan, summaries, measures, precision, level) / plan.operations),
  );
}

interface PrecisionCheck {
  readonly done: boolean;
  readonly reached: boolean;
  readonly next: number;
  readonly relative: number;
}

/** Decides whether intervals reach a relative precision, and how many runs to add within `maxReplications`. */
export function checkPrecision(
  intervals: readonly (Interval | undefined)[],
  precision: number,
  { level, minReplications }: RunSettings,
  maxReplications: number,
): PrecisionCheck {
  const missing = intervals.includes(undefined);
  // A constant metric is exact and needs no more runs. An example is disk utilization with no disk.
  const open = intervals.filter((i): i is Interval => i !== undefined && i.halfWidth > 0);
  const relative = Math.max(0, ...open.map((i) => (i.mean === 0 ? 1 : i.halfWidth / Math.abs(i.mean))));
  if (open.length === 0) return { done: true, reached: !missing, next: 0, relative };
  const decision = precisionPlan({ precision, level, minReplications, maxReplications }).decideAll(open);
  const reached = decision.reason === "precision reached" && !missing;
  return { done: decision.done, reached, next: decision.next, relative };
}
