/** The columns that `withColumn` has added. They are metrics only within the questions of their study, and the views of their result. */
import { Ambient } from "../../core/ambient.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { PointShape } from "../planning/points.ts";
import type { Metric } from "./metric.ts";

/** A metric and its statistic. */
interface Input {
  readonly measure: string;
  readonly statistic: string;
}

/** The part of a column's record that a result stores. Its `meaning` holds its equations. */
export interface ComputedMetric extends Pick<Metric, "dimension" | "unit" | "title" | "meaning" | "better"> {
  /** The simulated metrics behind it, whose warnings it inherits. */
  readonly inputs: readonly Input[];
}

/** The settings that a column reads. One is undefined if the point has no single value for it. */
export type ColumnSettings = Readonly<Record<string, number | undefined>>;

export interface Computation {
  /** The metrics in its equations, which may be other columns. */
  readonly reads: readonly Input[];
  settingsAt(at: {
    readonly point: PointShape;
    readonly system: SystemSpec;
    readonly workload: WorkloadSpec;
  }): ColumnSettings;
  /** Returns the column in SI units, given the values of `reads`. It is NaN if it has no value there. */
  valueAt(settings: ColumnSettings, values: readonly number[]): number;
}

export interface Column extends ComputedMetric {
  readonly name: string;
  readonly computation: Computation;
}

export type ComputedMetrics = Readonly<Record<string, ComputedMetric>>;

/** The columns in scope. Those of a result have no computation. */
export const computedMetrics = new Ambient<ReadonlyMap<string, ComputedMetric & Partial<Column>>>({
  spansAwaits: true,
});

export function computedMetric(name: string): (ComputedMetric & Partial<Column> & Metric) | undefined {
  const column = computedMetrics.value?.get(name);
  return column && { ...column, source: "column" };
}

/** Lists the columns of the study that is being asked. */
export const declaredColumns = (): Column[] =>
  [...(computedMetrics.value?.values() ?? [])].filter((one): one is Column => one.computation !== undefined);

/** Replaces each column with the simulated metrics behind it. */
export const simulatedMetrics = (references: readonly Input[]): readonly Input[] =>
  computedMetrics.value?.size
    ? references.flatMap((one) => computedMetric(one.measure)?.inputs ?? one)
    : references;

/** Lists the study's columns as metrics. The last that was declared is the main one, so it comes first. */
export const columnMetrics = (): Input[] =>
  declaredColumns()
    .map(({ name }) => ({ measure: name, statistic: "mean" }))
    .reverse();
