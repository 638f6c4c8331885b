/** Checks one sizing candidate against its targets over a whole day of load. */

import { unknownName } from "../../core/errors.ts";
import type { Interval } from "../../statistics/interval.ts";
import { simulateStaged, stageDay } from "../day/simulate-day.ts";
import { quantileOfLabel, referenceText } from "../estimation/measures.ts";
import type { PointShape } from "../points.ts";
import { SECONDS_PER_MONTH } from "../run-cost.ts";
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
import { combineVerdicts, overloaded, type Trial, type TrialSystem } from "./trials.ts";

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
): Promise<Trial> {
  const tail = requirements.find(
    ({ reference, isUpper }) =>
      isUpper && reference.measure === "clientLatency" && reference.statistic !== "mean",
  );
  const staged = stageDay(scenario, from.systemAt(point), from.workloadAt(point), tail?.limit ?? 0);
  const known = { point, scenario, added: staged.added };
  const overload = overloaded(staged);
  if (overload !== null) return { ...known, ...overload };
  const day = await simulateStaged(staged, {
    ...options,
    progress: false,
    ...(tail && { within: tail.limit }),
  });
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
