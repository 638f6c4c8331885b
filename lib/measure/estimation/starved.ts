/** Decides from all runs of a point which clients starve. */
import { FAR_OVERDUE, OVERDUE, type Unserved } from "../../simulation/timed/clients/unserved.ts";
import type { RunSummary } from "./task.ts";

/**
 * Returns the starved clients of each run. An overdue request in a few runs can be an outlier, so it counts only if
 * most runs have one, or if it is far overdue. A run without any success singles out nobody.
 */
export function starvedIn(runs: readonly Pick<RunSummary, "ok" | "unserved">[]): Unserved[][] {
  const beyond = (multiple: number): Unserved[][] =>
    runs.map(({ ok, unserved = [] }) => unserved.filter(({ overdue }) => ok > 0 && overdue > multiple));
  const overdue = beyond(OVERDUE);
  return 2 * overdue.filter((run) => run.length > 0).length > runs.length ? overdue : beyond(FAR_OVERDUE);
}

/** Returns the mean of a quantity per run, summed over the clients' locations. */
export const perRun = (runs: readonly (readonly Unserved[])[], field: "users" | "fraction"): number =>
  runs.flat().reduce((sum, one) => sum + one[field], 0) / runs.length;
