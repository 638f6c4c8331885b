/** Critical values of Student's t distribution for confidence intervals. */
import { studentQuantile } from "../core/special.ts";

/** Cache of the last result. A study needs the same value for every metric at every point. */
let last = { level: Number.NaN, degrees: Number.NaN, value: Number.NaN };

/** Returns the half-width of a two-sided confidence interval, in standard errors. */
export function criticalValue(level: number, degrees: number): number {
  if (last.level !== level || last.degrees !== degrees)
    last = { level, degrees, value: studentQuantile((1 + level) / 2, degrees) };
  return last.value;
}
