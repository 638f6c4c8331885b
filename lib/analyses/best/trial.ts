/** Simulates one value of a setting beside some others, on common random numbers. */
import type { Direction } from "../../core/general-metrics.ts";
import type { MeasureReference } from "../../measure/metrics/metrics.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { type Bounds, type Contest, capacityContest, pairedContest } from "../crossover/duel.ts";
import type { PairedSystems } from "../difference/session.ts";
import type { Simulator } from "../where-it-holds/simulator.ts";

export interface Goal {
  readonly reference: MeasureReference;
  readonly better: Direction;
  readonly tolerance: number;
}

/** Returns the factor that turns a metric into a cost, of which less is better. */
export const signOf = (better: Direction): number => (better === "higher" ? -1 : 1);

/** Returns by how much each other point is better than the first, as a fraction of the first one's metric. */
export function leadsIn(
  { simulated, overloaded, differences }: Omit<Contest, "warnings">,
  better: Direction,
): (Pick<Bounds, "low" | "high"> | null)[] {
  return differences.map((difference, i) => {
    const survivor = [0, i + 1].find((one) => simulated[one] !== null && overloaded[i + 1 - one]);
    const decided = survivor === 0 ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
    if (survivor !== undefined) return { low: decided, high: decided };
    if (difference === null) return null;
    const scale = -signOf(better) / (Math.abs(simulated[0]?.mean ?? 0) || Number.MIN_VALUE ** 0.5);
    const ends = [difference.low * scale, difference.high * scale];
    return { low: Math.min(...ends), high: Math.max(...ends) };
  });
}

/** @param points the preferred one first */
export function trialOf(
  on: Simulator,
  from: PairedSystems,
  points: readonly PointShape[],
  { reference, better, tolerance }: Goal,
): Promise<Contest> {
  // Runs are added until a difference is clearly on one side of the tolerance, or is known to a quarter of it.
  const halfWidthFor = ({ mean, low, high }: Bounds, size: number): number | undefined => {
    const limit = -signOf(better) * tolerance * size;
    return low < limit && limit < high
      ? Math.max((tolerance * size) / 4, Math.abs(mean - limit) / 2)
      : undefined;
  };
  return reference.measure === "capacity"
    ? capacityContest(on, from, points)
    : pairedContest(on, points, reference, halfWidthFor);
}
