/** Reads the estimates of a finished row. */
import type { Estimates } from "../measure/estimation/estimates.ts";
import { pickEstimate } from "../measure/estimation/estimates.ts";
import type { MeasureReference } from "../measure/metrics/metrics.ts";
import type { Interval } from "../statistics/interval.ts";
import type { StudyRow } from "./row.ts";

export const estimatesOf = ({ measures }: StudyRow): Estimates =>
  Object.fromEntries(Object.entries(measures).filter(([, one]) => one !== null)) as Estimates;

/**
 * Returns a row's estimate of a metric, or undefined if it has none, such as a latency without a steady
 * state.
 */
export function simulatedAt(row: StudyRow, reference: MeasureReference): Interval | undefined {
  const estimate = row.measures[reference.measure];
  return estimate == null ? undefined : pickEstimate({ [reference.measure]: estimate } as never, reference);
}
