/** Chooses the scales and units of a sweep's axes. */
import type { AxisInput } from "../../charts/axis.ts";
import type { SeriesInput } from "../../charts/figures/series-input.ts";
import { isFraction, protocolTitle, scaleOf } from "./figure-text.ts";
import { axisTitle } from "./sweep-legend.ts";
import type { SweepPlotOptions } from "./sweep-options.ts";
import type { SweepContext } from "./sweep-plot.ts";

/** Ratio between the ends of a line from which a log axis visibly bends it. */
const STEEP = 5;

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

/** Describes the axis of the metrics, given the values that decide its scale and those of each line. */
export function metricAxis(
  { metrics, options, categories, xScale }: SweepContext,
  heights: number[],
  lines: readonly number[][],
): AxisInput & { scale: "linear" | "log" } {
  const dimension = options.yDimension ?? metrics[0].dimension;
  // A log axis keeps several lines apart, but over a linear x, it would make a steady rise look like a plateau.
  const rises = lines.some((line) => Math.max(...line) > STEEP * Math.min(...line));
  const prefersLinear = dimension === "rate" || (rises && xScale === "linear");
  // One value near zero does not call for a log axis, which would flatten the others.
  const sorted = [...heights].sort((a, b) => a - b);
  const scaled = prefersLinear && lines.length === 1 && sorted.length > 3 ? sorted.slice(1) : heights;
  const isPlain = dimension === "one" && !options.transform && !options.baseline;
  return {
    name: axisTitle(metrics),
    dimension,
    scale: options.yScale ?? (categories === null ? scaleOf(scaled, dimension, prefersLinear) : "linear"),
    ...(isPlain && inPercent(metrics[0].key, heights, options, "y")),
    ...(options.yUnit && { unit: options.yUnit }),
  };
}

const MAX_BARS = 40;

/** Whether categories get bars. A bar needs a simulated value and an axis from zero. */
export const suitsBars = (
  { scale }: AxisInput,
  categories: number,
  series: readonly SeriesInput[],
): boolean =>
  scale === "linear" &&
  categories * series.length <= MAX_BARS &&
  series.some(({ simulated }) => simulated?.length);

/** The parameters of a scenario whose values need no axis title, unlike those of its settings. */
export const SELF_EXPLANATORY = ["system", "design", "placement", "variant", "site", "kind", "tag"];

/** Says what a chart shows, such as `latency by nodes`. Rows of categories have the metric on their x axis. */
export function subjectOfAxes(context: SweepContext, parameter: string, metric: string): string {
  const { xLabel, yLabel, bars } = context.options;
  const [by, of] = context.categories === null || bars === "vertical" ? [xLabel, yLabel] : [yLabel, xLabel];
  return `${of ?? metric} by ${by ?? titleOfX(context, parameter)}`;
}

/** Names the x parameter in a title. Several setups of one protocol are its variants. */
function titleOfX({ x, rows }: SweepContext, name: string): string {
  const [protocol, ...more] = new Set(rows.map(({ study }) => study?.row.system.protocol));
  return x === "system" && protocol && more.length === 0 ? `variant of ${protocolTitle(protocol)}` : name;
}
