/** Chooses the scales and units of a sweep's axes. */
import type { AxisInput } from "../../charts/axis.ts";
import { isFraction, protocolTitle, scaleOf } from "./figure-text.ts";
import { axisTitle } from "./sweep-legend.ts";
import type { SweepPlotOptions } from "./sweep-options.ts";
import type { SweepContext } from "./sweep-plot.ts";

/** Returns the unit of an axis of fractions, unless the caller has named or changed the axis. */
export function inPercent(
  name: string,
  values: readonly number[],
  options: SweepPlotOptions,
  axis: "x" | "y",
): { unit?: string } {
  const isChanged = options[`${axis}Label`] !== undefined || `${axis}axis` in (options.layout ?? {});
  const fits = values.every((value) => value === 0 || (value >= 1e-5 && value <= 1));
  return isFraction(name) && fits && !isChanged ? { unit: "%" } : {};
}

/** Describes the axis of the metrics, given the values that decide its scale and the number of lines. */
export function metricAxis(
  { metrics, options, categories, xScale }: SweepContext,
  heights: number[],
  lines: number,
): AxisInput & { scale: "linear" | "log" } {
  const dimension = options.yDimension ?? metrics[0].dimension;
  // A log axis keeps several lines apart, but would bend a single one that grows in proportion to x.
  const prefersLinear = dimension === "rate" || (lines === 1 && xScale === "linear");
  const isPlain = dimension === "one" && !options.transform && !options.baseline;
  return {
    name: axisTitle(metrics),
    dimension,
    scale: options.yScale ?? (categories === null ? scaleOf(heights, dimension, prefersLinear) : "linear"),
    ...(isPlain && inPercent(metrics[0].key, heights, options, "y")),
    ...(options.yUnit && { unit: options.yUnit }),
  };
}

/** The parameters of a scenario whose values need no axis title, unlike those of its settings. */
export const SELF_EXPLANATORY = ["system", "design", "site", "kind", "tag"];

/** Names the x parameter in a title. Several setups of one protocol are its variants. */
export function titleOfX({ x, rows }: SweepContext, name: string): string {
  const [protocol, ...more] = new Set(rows.map(({ study }) => study?.row.system.protocol));
  return x === "system" && protocol && more.length === 0 ? `variant of ${protocolTitle(protocol)}` : name;
}
