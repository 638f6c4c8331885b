/** Combines runs that are spread over a cycle into their pairs, whose means lack most of the cycle's variation. */
import { PAIRED_RUNS } from "../planning/cycles.ts";
import type { MarkedRuns } from "./added-runs.ts";

export interface Sampled {
  readonly runs: MarkedRuns;
  readonly values: readonly number[];
}

/** Returns the mean of each pair, with the pair's first run. Other runs, and incomplete pairs, stay as they are. */
export function inPairs(runs: MarkedRuns, values: readonly number[]): Sampled {
  const areWhole = values.length === runs.length && runs.length % 2 === 0;
  if (!runs[0]?.isPaired || !areWhole || runs.length < PAIRED_RUNS) return { runs, values };
  const firsts = runs.filter((_, i) => i % 2 === 0);
  return { runs: firsts, values: firsts.map((_, pair) => (values[2 * pair] + values[2 * pair + 1]) / 2) };
}

/** Rounds a number of runs up to whole pairs, within a limit. */
export const inWholePairs = (count: number, most: number): number => Math.min(most, count + (count % 2));
