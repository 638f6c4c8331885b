/** Checks one sizing candidate against its targets over a whole day of load. */

import { DomainError, orElse, unknownName } from "../../core/errors.ts";
import { LoadSchedule } from "../../core/spec/load-schedule.ts";
import { SECONDS_PER_MONTH } from "../../measure/costs/run-cost.ts";
import { quantileOfLabel, referenceText } from "../../measure/metrics/metrics.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { Watch } from "../../measure/progress/forecast.ts";
import type { Interval } from "../../statistics/interval.ts";
import { QUANTILES } from "../day/measures.ts";
import { type DayOptions, setupOf } from "../day/setup.ts";
import { simulateStaged, stageDay } from "../day/simulate-day.ts";
import type { SizingProblem } from "./decide.ts";
import type { Requirement } from "./requirements.ts";
import type { Scenario } from "./scenarios.ts";
import type { SizingOptions } from "./smallest.ts";
import {
  checkInterval,
  compare,
  LOST,
  MAX_LOSS_WITH_MEAN_LATENCY,
  type TargetVerdict,
} from "./target-verdict.ts";
import {
  combineVerdicts,
  HEADROOM_EFFORT,
  HEADROOM_ERROR,
  overloaded,
  type Trial,
  type TrialSystem,
} from "./trials.ts";

const DEFAULT_LOSS_TARGET: Requirement = {
  reference: { measure: LOST, statistic: "mean" },
  dimension: "one",
  isUpper: true,
  limit: MAX_LOSS_WITH_MEAN_LATENCY,
};

const complement = (one: Interval): Interval => ({
  ...one,
  mean: 1 - one.mean,
  low: 1 - one.high,
  high: 1 - one.low,
});

/** Length of the headroom check's first samples, as a fraction of their default length. */
const HEADROOM_PIECE = 1 / 6;

/** Largest number of requests in a schedule that `size` simulates in full without comment. */
const MAX_FULL_SCHEDULE = 2e6;

/** How `size` handles a schedule that is too long to simulate in full for every run of every candidate. */
export interface LongSchedule {
  readonly isSampled: boolean;
  /** A sentence that tells the user what happens, and how to get a result sooner. */
  readonly note: string;
}

/** Decides whether to sample a long schedule. Returns null if the workload is not a long schedule. */
export function longScheduleOf(problem: SizingProblem): LongSchedule | null {
  const { arrivals } = problem.from.workloadAt(problem.points[0]);
  const requests = arrivals.process === "schedule" ? new LoadSchedule(arrivals).whole : 0;
  if (requests <= MAX_FULL_SCHEDULE) return null;
  const size = `${Number((requests / 1e6).toPrecision(3))} million requests`;
  const peak = 'To size for the highest rate, which is faster, set "during" to "peak".';
  const isSampled = canSample(problem);
  const note = isSampled
    ? `The targets apply to all ${size} of the schedule together, and were checked on samples of it.`
    : `Every run simulates all ${size} of the schedule, which can take hours.`;
  return { isSampled, note: `${note} ${peak}` };
}

/** Returns whether a sampled day supports the problem's targets, failures, and schedule. */
function canSample({ from, points, requirements, failures }: SizingProblem): boolean {
  const point = points[points.length - 1];
  const system = from.systemAt(point);
  const workload = from.workloadAt(point);
  const isReported = ({ reference: { measure, statistic } }: Requirement): boolean =>
    measure === "clientLatency" && (statistic === "mean" || statistic in QUANTILES);
  const hasDeadline = failures.some((failure) => failure(system).some(({ within }) => within !== null));
  if (hasDeadline || !requirements.every(isReported)) return false;
  return orElse([DomainError], false, () => !setupOf({ system, workload, seed: 0 }).hasEvents);
}

/**
 * Simulates a day for one candidate in one scenario, and checks the targets.
 *
 * An overload at the peak fails the candidate only if it causes enough latency or loss to miss a target. If
 * there are targets on percentiles of the client latency, lost requests count as late for the first such
 * target. If there is no such target, at most 0.5% of requests may be lost.
 */
export async function runDayTrial(
  from: TrialSystem,
  point: PointShape,
  scenario: Scenario,
  requirements: readonly Requirement[],
  { meet, survive, during, price, highest, confidence, onProgress, ...options }: SizingOptions,
  watch: Watch,
): Promise<Trial> {
  const runWith = (sampling: Pick<DayOptions, "piece" | "effort">): Promise<Trial> =>
    checkDay(from, point, scenario, requirements, { ...options, ...sampling }, watch);
  if (scenario.load === 1) return runWith({});
  // The headroom check is only advisory, so it first tries shorter samples. Each attempt gets half of the
  // allowed error probability.
  const { pieces } = setupOf({ system: from.systemAt(point), workload: from.workloadAt(point), seed: 0 });
  const effort = (options.effort ?? 1) * HEADROOM_EFFORT;
  const rough = await runWith({ piece: pieces[0].to * HEADROOM_PIECE, effort });
  if (rough.doubt < HEADROOM_ERROR / 2) return rough;
  const full = await runWith({});
  return { ...full, operations: rough.operations + full.operations };
}

async function checkDay(
  from: TrialSystem,
  point: PointShape,
  scenario: Scenario,
  requirements: readonly Requirement[],
  options: Omit<DayOptions, "system" | "workload">,
  watch: Watch,
): Promise<Trial> {
  const tail = requirements.find(
    ({ reference, isUpper }) =>
      isUpper && reference.measure === "clientLatency" && reference.statistic !== "mean",
  );
  const staged = stageDay(scenario, from.systemAt(point), from.workloadAt(point), tail?.limit ?? 0);
  const known = { point, scenario, added: staged.added };
  const overload = overloaded(staged);
  if (overload !== null) return { ...known, ...overload };
  const day = await simulateStaged(
    staged,
    {
      ...options,
      progress: false,
      ...(tail && { within: tail.limit }),
    },
    watch,
  );
  const { answeredShare, inTimeShare, serversInUse, totalCost, machineCost } = day.measures;
  const judgements = requirements.map((requirement): TargetVerdict => {
    const name = referenceText(requirement.reference);
    const estimate = day.measures[name];
    if (requirement === tail) {
      const late = complement(inTimeShare);
      const allowed = 1 - Number(quantileOfLabel(tail.reference.statistic));
      return { requirement, estimate, late, ...compare(late, allowed, true) };
    }
    if (estimate === undefined && answeredShare.mean > 0)
      throw unknownName("size", "day metric", name, Object.keys(day.measures));
    return checkInterval(requirement, estimate);
  });
  const lost = complement(answeredShare);
  if (tail === undefined && lost.mean > 0) judgements.push(checkInterval(DEFAULT_LOSS_TARGET, lost));
  const cost = totalCost ?? machineCost;
  return {
    ...known,
    ...combineVerdicts(judgements),
    isWhole: true,
    judgements,
    state: "steady",
    failure: null,
    bottleneck: null,
    warnings: day.warnings,
    lost: lost.mean,
    operations: day.simulated,
    monthlyCost: cost === undefined ? null : (cost.mean * SECONDS_PER_MONTH) / day.length,
    serversInUse: serversInUse?.mean ?? Number.NaN,
  };
}
