/** Carries confidence intervals through a function of several estimates. */

interface Bounds {
  readonly low: number;
  readonly high: number;
}

/** About how many values of the function are computed, and the most along one argument. */
const GRID_POINTS = 1000;
const MAX_STEPS = 33;

/**
 * Returns the range of a function while each argument stays within its interval. For one estimate, that range has the
 * interval's coverage. For several, it allows for any correlation between them, because the standard error of a sum
 * is at most the sum of the standard errors.
 *
 * @returns undefined if the function is undefined somewhere on a grid, or turns around, as it does at a pole
 */
export function intervalImage(
  of: (values: readonly number[]) => number,
  intervals: readonly Bounds[],
): Bounds | undefined {
  const steps = Math.min(MAX_STEPS, Math.max(3, Math.floor(GRID_POINTS ** (1 / intervals.length))));
  const stepOf = (index: number, axis: number): number => Math.floor(index / steps ** axis) % steps;
  const values = Array.from({ length: steps ** intervals.length }, (_, index) =>
    of(intervals.map(({ low, high }, axis) => low + ((high - low) * stepOf(index, axis)) / (steps - 1))),
  );
  const [low, high] = [Math.min, Math.max].map((pick) => values.reduce((a, b) => pick(a, b)));
  const turnsAt = (value: number, index: number): boolean =>
    intervals.some((_, axis) => {
      const before = values[index - steps ** axis];
      const after = values[index + steps ** axis];
      return (
        stepOf(index, axis) % (steps - 1) > 0 && (before - value) * (after - value) > (1e-12 * value) ** 2
      );
    });
  return Number.isFinite(high - low) && !values.some(turnsAt) ? { low, high } : undefined;
}

/** Gives an estimate without an interval null for its bounds, as files and printed tables need. */
export const withKnownBounds = <Given extends Bounds | null | undefined>(estimate: Given): Given =>
  Number.isNaN(estimate?.low) ? { ...estimate, low: null, high: null, halfWidth: null } : estimate;
