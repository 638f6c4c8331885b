/** Estimates a computed column from the estimates of the metrics that it reads. */
import { average } from "../../core/math/sum.ts";
import type { Interval } from "../../statistics/interval.ts";
import { intervalImage } from "../../statistics/interval-image.ts";

type ValueAt = (values: readonly number[]) => number;

/**
 * Returns a column's value at its inputs' estimates, and its range over their intervals. The bounds are NaN if no valid
 * interval is known.
 *
 * @param runs the number of runs, for a column that reads no metric
 */
export function columnInterval(
  valueAt: ValueAt,
  inputs: readonly Interval[],
  level: number,
  runs: number,
): Interval | undefined {
  const mean = valueAt(inputs.map((input) => input.mean));
  if (!Number.isFinite(mean)) return undefined;
  const image = intervalImage(valueAt, inputs) ?? { low: Number.NaN, high: Number.NaN };
  const low = Math.min(mean, image.low);
  const high = Math.max(mean, image.high);
  return { mean, low, high, halfWidth: (high - low) / 2, level, n: inputs[0]?.n ?? runs };
}

/**
 * Returns one value per run, for paired differences. Their mean is the column at its inputs' means, and their variance
 * is that of the jackknife. The mean of the runs' own values would be biased, as for a ratio.
 *
 * @param inputs for each input, its value in each run
 */
export function columnValues(
  valueAt: ValueAt,
  inputs: readonly (readonly number[])[],
  runs: number,
): number[] {
  const means = inputs.map(average);
  const without = Array.from({ length: runs }, (_, run) =>
    valueAt(means.map((mean, i) => mean + (mean - inputs[i][run]) / (runs - 1))),
  );
  const whole = valueAt(means);
  const center = average(without);
  return without.map((value) => whole + (runs - 1) * (center - value));
}
