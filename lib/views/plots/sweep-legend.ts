/** The colors of a sweep's series, and the names of its metrics. */
import { nameAndUnit } from "../../charts/axis.ts";
import { MAX_SHADES, SERIES_COLOURS, shadesOf } from "../../charts/palette.ts";
import { chosenColor, lastingColors, namedStyles, refuseUnusedColors } from "../../charts/series-colors.ts";
import { dimensionTitle, pointLabel, unitTitle } from "./figure-text.ts";
import { groupRows, type PlotMetric, type PlotSource } from "./source.ts";
import type { SweepPlotOptions } from "./sweep-options.ts";

/** Assigns colors to all series of the result, so that leaving some out does not recolor the others. */
export function stableColors(
  where: string,
  source: PlotSource,
  series: readonly string[],
  options: SweepPlotOptions,
): Pick<SweepPlotOptions, "colors"> {
  const points = groupRows(source.all ?? source.rows, series).map(([{ point }]) => point);
  const [names, own] = [source, { unitOf: source.unitOf }].map((units) =>
    points.map((point) => pointLabel(units, point, series)),
  );
  const all = [...names, ...Object.keys(options.curves ?? {})];
  if (Array.isArray(options.colors) || names.length < 2 || all.length > SERIES_COLOURS.length) return {};
  refuseUnusedColors(where, [...all, ...own], options.colors);
  const variants = variantColors(where, { ...source, headings: {} }, series);
  const chosen = all.map(
    (name, i) =>
      chosenColor(where, options.colors, name, i) ??
      (own[i] && chosenColor(where, options.colors, own[i], i)),
  );
  // The colors of systems and designs last. Those of a setting's values follow their order.
  const isText = source.isOwn && typeof points[0][series[0]] === "string";
  const areNames = series.length === 1 && (isText || [source.series, "system", "design"].includes(series[0]));
  const usual = areNames
    ? lastingColors(where, own, variants)
    : namedStyles(where, own, Object.fromEntries(variants)).map(({ color }) => color);
  const given = all.flatMap((name, i) => {
    const color = chosen[i] ?? (chosen.includes(usual[i]) ? undefined : usual[i]);
    return color ? [[name, color] as const] : [];
  });
  const styles = namedStyles(where, all, Object.fromEntries(given));
  return { colors: Object.fromEntries(all.map((name, i) => [name, styles[i].color])) };
}

/**
 * Gives the variants of each protocol shades of its hue. The result is empty if the series have only one protocol,
 * or if one has too many variants.
 */
function variantColors(where: string, source: PlotSource, series: readonly string[]): Map<string, string> {
  const families = new Map<string, string[]>();
  for (const group of groupRows(source.all ?? source.rows, series)) {
    const [protocol, ...more] = new Set(group.map(({ study }) => study?.row.system.protocol));
    if (protocol === undefined || more.length > 0) return new Map();
    families.set(protocol, [...(families.get(protocol) ?? []), pointLabel(source, group[0].point, series)]);
  }
  const most = Math.max(...[...families.values()].map(({ length }) => length));
  if (families.size < 2 || most < 2 || most > MAX_SHADES) return new Map();
  const hues = namedStyles(where, [...families.keys()]).map(({ color }) => shadesOf(color));
  return new Map(
    [...families.values()].flatMap((names, i) => names.map((name, j) => [name, hues[i][j]] as const)),
  );
}

/** Names the y axis. With several metrics, it names their common part, and the legend tells them apart. */
export function axisTitle(metrics: readonly PlotMetric[]): string {
  if (metrics.length === 1) return metrics[0].title;
  const quantities = [...new Set(metrics.map(({ quantity }) => quantity))];
  if (quantities.length === 1) return quantities[0];
  const [{ unit }] = metrics;
  if (unit !== undefined && metrics.every((other) => other.unit?.text === unit.text))
    return `${dimensionTitle(unit.dimension)} [${unitTitle(unit)}]`;
  const nouns = new Set(
    metrics.map(({ label, quantity }) =>
      (label === undefined ? quantity : nameAndUnit(label)[0]).split(" ").at(-1),
    ),
  );
  const areMeans = metrics.every(
    ({ statistic, title, quantity }) => statistic === "mean" && title !== quantity,
  );
  return nouns.size === 1
    ? `${areMeans ? "mean " : ""}${[...nouns].join("")}`
    : dimensionTitle(metrics[0].dimension);
}

export function metricLabel({ quantity, statistic }: PlotMetric, metrics: readonly PlotMetric[]): string {
  if (metrics.length === 1) return "";
  if (metrics.every((other) => other.quantity === quantity)) return statistic;
  return metrics.every((other) => other.statistic === "mean") ? quantity : `${statistic} ${quantity}`;
}
