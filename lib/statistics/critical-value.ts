/** Critical values of Student's t distribution for confidence intervals. */
import { Memo } from "../core/collections/memo.ts";
import { studentQuantile } from "../core/math/special.ts";

/** Values by level and then by degrees of freedom. A study needs the same few values at every point. */
const known = new Memo<Memo<number>>(16);

/** Returns the half-width of a two-sided confidence interval, in standard errors. */
export function criticalValue(level: number, degrees: number): number {
  const byDegrees = known.get(level, () => new Memo(256));
  return byDegrees.get(degrees, () => studentQuantile((1 + level) / 2, degrees));
}
