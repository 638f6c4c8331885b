/** The columns that `StudyResult.withColumn` has added. They are metrics only within the views of their result. */
import { Ambient } from "../../core/ambient.ts";
import type { Metric } from "./metric.ts";

export interface ComputedMetric extends Pick<Metric, "dimension" | "unit" | "title" | "meaning" | "better"> {
  /** The simulated metrics behind it, whose warnings it inherits. */
  readonly inputs: readonly { readonly measure: string; readonly statistic: string }[];
}

export type ComputedMetrics = Readonly<Record<string, ComputedMetric>>;

export const computedMetrics = new Ambient<ReadonlyMap<string, ComputedMetric>>();

export function computedMetric(name: string): (ComputedMetric & Metric) | undefined {
  const column = computedMetrics.value?.get(name);
  return column && { ...column, source: "column" };
}
