/** Bisects along one parameter wherever two neighboring points give different results. */
import type { Axis } from "./axis.ts";

/** A value of the parameter and the result there. */
export type Sample<Found> = readonly [value: number, found: Found];

/**
 * Evaluates the starting values, and then halves every interval that `isOpen` accepts until the axis resolves
 * no further. The values tried depend only on the results, never on the order in which they arrive.
 * @returns all samples, in ascending order
 */
export async function searchLine<Found>(
  axis: Pick<Axis, "between">,
  start: readonly number[],
  evaluate: (value: number) => Promise<Found>,
  isOpen: (low: Found, high: Found) => boolean,
): Promise<Sample<Found>[]> {
  const sample = async (value: number): Promise<Sample<Found>> => [value, await evaluate(value)];
  const inside = async (low: Sample<Found>, high: Sample<Found>): Promise<Sample<Found>[]> => {
    const value = isOpen(low[1], high[1]) ? axis.between(low[0], high[0]) : null;
    if (value === null) return [];
    const middle = await sample(value);
    const [below, above] = await Promise.all([inside(low, middle), inside(middle, high)]);
    return [...below, middle, ...above];
  };
  const coarse = await Promise.all([...new Set(start)].sort((a, b) => a - b).map(sample));
  const fine = await Promise.all(coarse.slice(1).map((high, i) => inside(coarse[i], high)));
  return coarse.flatMap((one, i) => [one, ...(fine[i] ?? [])]);
}
