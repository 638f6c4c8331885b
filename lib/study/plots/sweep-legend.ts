/** The colors of a sweep's series, and the names of its metrics. */
import { SERIES_COLOURS } from "../../charts/palette.ts";
import { namedStyles, refuseUnusedColors } from "../../charts/series-colors.ts";
import { parameterTitle, pointLabel } from "./figure-text.ts";
import type { PlotMetric, PlotSource } from "./source.ts";
import type { SweepPlotOptions } from "./sweep-options.ts";

/** Assigns colors to all series of the result, so that leaving some out does not recolor the others. */
export function stableColors(
  where: string,
  source: PlotSource,
  series: readonly string[],
  options: SweepPlotOptions,
): Pick<SweepPlotOptions, "colors"> {
  const names = [...new Set(source.rows.map(({ point }) => pointLabel(source, point, series)))];
  const all = [...names, ...Object.keys(options.curves ?? {})];
  if (Array.isArray(options.colors) || names.length < 2 || all.length > SERIES_COLOURS.length) return {};
  refuseUnusedColors(where, all, options.colors);
  const styles = namedStyles(where, all, options.colors);
  return { colors: Object.fromEntries(all.map((name, i) => [name, styles[i].color])) };
}

/** Names the y axis. With several metrics, it names their common part, and the legend tells them apart. */
export function axisTitle(metrics: readonly PlotMetric[]): string {
  if (metrics.length === 1) return metrics[0].title;
  const quantities = [...new Set(metrics.map(({ quantity }) => quantity))];
  if (quantities.length === 1) return quantities[0];
  const nouns = new Set(quantities.map((quantity) => quantity.split(" ").at(-1)));
  return nouns.size === 1
    ? [...nouns].join("")
    : parameterTitle(metrics[0].dimension.replace(/^one$/, "value"));
}

export function metricLabel({ quantity, statistic }: PlotMetric, metrics: readonly PlotMetric[]): string {
  if (metrics.length === 1) return "";
  if (metrics.every((other) => other.quantity === quantity)) return statistic;
  return metrics.every((other) => other.statistic === "mean") ? quantity : `${statistic} ${quantity}`;
}
