/**
 * Limits the runs of a point whose simulation is expensive. The usual limit of 200 runs bounds the number of requests,
 * but not the events that no request causes, such as those of a week of mining. The budget counts events and never
 * reads a clock, so a seed gives the same result on every machine.
 */

import { warningOf } from "../../core/warning-codes.ts";
import type { Diagnosis } from "../diagnosis/diagnose.ts";
import { hasMeans } from "../diagnosis/state.ts";
import { requestsIn } from "../estimation/requests.ts";
import type { RunSummary } from "../estimation/task.ts";
import { hasFixedLength, type RunSettings, readRunOptions } from "../planning/options.ts";

/** Number of events that all runs of a point may take, which is about 6 s of CPU time. */
const EVENT_BUDGET = 8e6;
/** Number of events per request that do not count against the budget. Most small clusters need fewer. */
const FREE_EVENTS = 100;

/**
 * Returns the number of runs that the budget allows. It is infinite if the user chose the precision, the limit on
 * runs, or their length.
 *
 * @param warmUp number of requests that each run discarded
 */
export function affordableRuns(settings: RunSettings, runs: readonly RunSummary[], warmUp: number): number {
  const usual = readRunOptions({ seed: 0 });
  const isDefault =
    settings.precision === usual.precision &&
    settings.maxReplications === usual.maxReplications &&
    !hasFixedLength(settings);
  const counted = runs.reduce((sum, run) => sum + run.events - FREE_EVENTS * (requestsIn(run) + warmUp), 0);
  return isDefault && counted > 0
    ? Math.floor((EVENT_BUDGET * runs.length) / counted)
    : Number.POSITIVE_INFINITY;
}

/** Adds the warning that the budget ended a point. Four times as many runs halve an interval. */
export function asRough(diagnosis: Diagnosis, runs: number): Diagnosis {
  if (!hasMeans(diagnosis.state)) return diagnosis;
  const finding = `the result is rough, because it comes from only ${runs} expensive runs`;
  const message = `${finding}; set runs=${4 * runs} to halve its confidence intervals`;
  const warning = warningOf("rough-result", message, { finding });
  return { ...diagnosis, warnings: [...diagnosis.warnings, warning] };
}
