/** Describes a point for the progress of a sweep, before the table exists. */
import { formatQuantity } from "../core/units.ts";
import type { Estimates } from "../measure/estimation/estimates.ts";
import { pickEstimate } from "../measure/estimation/estimates.ts";
import { type MeasureReference, metricInfo, statisticTitle } from "../measure/metrics/metrics.ts";
import type { StudyDescription } from "./result-data.ts";
import type { StudyRow } from "./row.ts";
import { pointText } from "./row-warnings.ts";

/** Describes a finished point by its main metric. */
export function finishedText(study: StudyDescription, main: MeasureReference, row: StudyRow): string {
  const protocols = [row.system.protocol];
  const estimate = pickEstimate(row.measures as Estimates, main);
  const { dimension } = metricInfo(main.measure, protocols);
  const text = (value: number, digits: number): string =>
    formatQuantity(Number(value.toPrecision(digits)), dimension);
  const value = estimate
    ? `${statisticTitle(main, protocols)} ${text(estimate.mean, 4)} ± ${text(Math.max(estimate.mean - estimate.low, estimate.high - estimate.mean), 2)}`
    : row.state;
  return `${pointText({ study }, row.point)}: ${value}`;
}
