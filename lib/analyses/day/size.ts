/** Estimates how many requests a day simulates, for the notice of a long job. */
import type { DaySize } from "../../measure/progress/run-shape.ts";
import { requestsOf } from "./parts.ts";
import type { DayPlan } from "./plan.ts";
import { probeRequests } from "./probe.ts";
import type { DaySetup } from "./setup.ts";

/** A plan that exceeds its budget by this factor would not shrink with a lower effort. */
const OVER_BUDGET = 1.5;

/** Returns the size of the task that runs a plan. */
export function sizeOfRuns({ day, pieces, budget }: DaySetup, plan: DayPlan, lead: number): DaySize {
  const requestsIn = (indexes: readonly number[]): number =>
    requestsOf(indexes.map((index) => pieces[index]));
  // The last stratum holds the required pieces.
  const sampled = plan.strata.slice(0, -1).reduce((sum, one) => sum + requestsIn(one) / one.length, 0);
  const requests = Math.ceil(requestsIn(plan.required) + sampled * (1 + lead / pieces[0].to));
  const total = plan.runs * requests;
  const decidedBy = total <= OVER_BUDGET * budget ? "effort" : plan.strata.length > 0 ? "piece" : "schedule";
  return { requests, probe: 0, total, rate: day.whole / day.length, decidedBy };
}

/** Returns the size of the probe, given the plan that would follow if the probe found no backlog. */
export function sizeOfProbe(setup: DaySetup, plan: DayPlan): DaySize {
  const highest = Math.max(...setup.pieces.map(({ peak }) => peak));
  const requests = Math.ceil(probeRequests(Math.min(highest, setup.overloadRate ?? highest), setup));
  return { ...sizeOfRuns(setup, plan, setup.lead), requests, probe: requests };
}
