/** Corrects confidence intervals for a stopping rule that chose the number of runs from their own values. */
import type { Interval } from "../../statistics/interval.ts";
import { levelAfterStopping } from "../../statistics/sequential.ts";
import type { RunSummary } from "./task.ts";

export type MarkedRuns = readonly Pick<RunSummary, "isAdded" | "isBatch" | "isPaired">[];

/** Returns the level at which an interval for a fixed number of runs covers `level` of the time for these runs. */
export const levelFor = (runs: MarkedRuns, level: number): number =>
  levelAfterStopping(level, runs.length, runs.filter(({ isAdded }) => !isAdded).length);

/**
 * Like `levelFor`, for the mean of a sampled value. Neighboring batches are somewhat alike, and count only if they look
 * steady, so they spread too little. They lose degrees of freedom as added runs do.
 */
export const levelForMean = (runs: MarkedRuns, level: number): number =>
  runs[0]?.isBatch ? levelAfterStopping(level, runs.length, 1) : levelFor(runs, level);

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
