/** Thins out a sweep that has too many points to plot. */
import type { ResultData } from "../../results/result-data.ts";
import { parameterNames } from "../tables/estimate-tables.ts";
import { valuesOf } from "./source.ts";

const MAX_POINTS = 5000;
const MAX_VALUES = 250;

/**
 * Downsamples a result that has too many points to plot. It takes the swept parameter with the most values
 * and keeps an evenly spaced subset of them.
 */
export function downsample(result: ResultData): ResultData {
  const { rows } = result;
  if (rows.length <= MAX_POINTS) return result;
  const lists = parameterNames(rows).map((name) => [name, valuesOf(rows, name)] as const);
  const [finest, values] = lists.reduce((a, b) => (b[1].length > a[1].length ? b : a));
  const step = (values.length - 1) / (MAX_VALUES - 1);
  const kept = new Set(
    step <= 1 ? values : Array.from({ length: MAX_VALUES }, (_, i) => values[Math.round(i * step)]),
  );
  // Inherit everything from the result except its rows.
  return Object.create(result, {
    rows: { value: rows.filter((row) => kept.has(row.point[finest])) },
  }) as ResultData;
}
