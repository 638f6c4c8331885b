/** The columns that `StudyResult.withColumn` has added. They are metrics only within the views of their result. */
import { Ambient } from "../../core/ambient.ts";
import type { MetricInfo } from "../../core/general-metrics.ts";

export interface ComputedMetric extends MetricInfo {
  /** Its SI unit, such as `1/s^2`, if no dimension has that one. */
  readonly unit?: string;
  /** The simulated metrics behind it, whose warnings it inherits. */
  readonly inputs: readonly { readonly measure: string; readonly statistic: string }[];
}

export type ComputedMetrics = Readonly<Record<string, ComputedMetric>>;

export const computedMetrics = new Ambient<ReadonlyMap<string, ComputedMetric>>();

export const computedMetric = (name: string): ComputedMetric | undefined => computedMetrics.value?.get(name);
