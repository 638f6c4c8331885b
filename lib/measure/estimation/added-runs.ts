/** Corrects confidence intervals for a stopping rule that chose the number of runs from their own values. */
import type { Interval } from "../../statistics/interval.ts";
import { levelAfterStopping } from "../../statistics/sequential.ts";
import type { RunSummary } from "./task.ts";

export type MarkedRuns = readonly Pick<RunSummary, "isAdded">[];

/** Returns the level at which an interval for a fixed number of runs covers `level` of the time for these runs. */
export const levelFor = (runs: MarkedRuns, level: number): number =>
  levelAfterStopping(level, runs.length, runs.filter(({ isAdded }) => !isAdded).length);

/**
 * Returns an interval that has the confidence `level` for these runs.
 *
 * @param atLevel computes the interval as for a fixed number of runs, from the spread between them
 */
export function afterStopping<Found extends Interval | undefined>(
  runs: MarkedRuns,
  level: number,
  atLevel: (level: number) => Found,
): Found {
  const found = atLevel(levelFor(runs, level));
  return found && { ...found, level };
}
