/** Draws a result's main metric above its load, with the same axis, colors, and columns for both. */

import type { Chart } from "../../charts/chart.ts";
import { type PanelsOptions, panels } from "../../charts/figures/panels.ts";
import { checkNames, UsageError } from "../../core/errors.ts";
import { UTILIZATION } from "../../measure/metrics/load-metrics.ts";
import { type MetricName, metricInfo, referenceText } from "../../measure/metrics/metrics.ts";
import { statedMetrics, withLoadModels } from "../../results/load-models.ts";
import type { ResultData } from "../../results/result-data.ts";
import { highestLoad } from "../highest-load.ts";
import { measuredRoles, ROLE, roleSource } from "../role-source.ts";
import { downsample } from "./downsample.ts";
import { WORD_KEYS } from "./figure-text.ts";
import { hiddenPoints, plotSource, rowsAt, studyPlot } from "./main-figure.ts";
import { pairedPlot } from "./paired-plot.ts";
import { loadOrRatePlot, overRates } from "./rate-axis.ts";
import { isNumeric, varyingIn } from "./source.ts";
import { sweepLayout } from "./sweep-layout.ts";
import { defaultX, type SweepPlotOptions } from "./sweep-options.ts";

const WHERE = "study: loadPlot";

/** The options that both panels take. */
const SHARED = [
  "x",
  "series",
  "panels",
  "at",
  "xScale",
  "xRange",
  "xLabel",
  "headings",
  "order",
  "models",
  "along",
] as const;
const OF_WHOLE = [...WORD_KEYS.filter((key) => !key.endsWith("Label")), "columns", "titles"];

/** Options of `loadPlot`. Those that it shares with `plot` apply to both rows. */
export interface LoadPlotOptions
  extends Omit<PanelsOptions, "xLabel" | "yLabel">,
    Pick<SweepPlotOptions, (typeof SHARED)[number]> {
  /** The metric of the upper row. Defaults to the first measured one that is no load. */
  readonly y?: MetricName;
  /** The metric of the lower row. Defaults to the first load in `measure` or in a formula, or else `utilization`. Among several roles, it is that of the busiest. */
  readonly load?: MetricName;
  /** Draws only the load, with a line for each role. The study must measure them, as with `utilization(role=*)`. */
  readonly by?: "role";
}

const isOfLoad = (measure: string): boolean =>
  ["resources", "traffic"].includes(String(metricInfo(measure, [])?.watches));

/** Returns the first metric that the study was asked for, among those of the load or among the others. */
function firstMeasured({ facts }: ResultData, ofLoad: boolean): string | undefined {
  const found = facts.measures.find(({ measure }) => isOfLoad(measure) === ofLoad);
  return found && referenceText(found);
}

/** Returns the first load in `measure`. Among the same load of several roles or nodes, it returns the highest. */
function measuredLoad(result: ResultData): string | undefined {
  const first = firstMeasured(result, true);
  return first && highestLoad(result, first);
}

/**
 * Returns the load that a result shows by default, or undefined if its runs have measured none. A capacity gets none,
 * because it comes from other runs than the load does.
 */
export function defaultLoad(result: ResultData): string | undefined {
  if (firstMeasured(result, false) === "capacity") return measuredLoad(result);
  const isMeasured = (metric: string): boolean => result.rows.some(({ measures }) => measures[metric]?.mean);
  return (
    measuredLoad(result) ?? [...statedMetrics(result.rows).filter(isOfLoad), UTILIZATION].find(isMeasured)
  );
}

/** Whether a result has several points with a load and another metric. */
export const hasLoadPlot = (result: ResultData): boolean =>
  result.rows.length > 1 && defaultLoad(result) !== undefined && firstMeasured(result, false) !== undefined;

/** Gives the colors to the roles, and a panel to each combination of the other parameters. */
function rolePlot(result: ResultData, { by, load, ...options }: LoadPlotOptions): Chart {
  checkNames(WHERE, "value of by", [String(by)], [ROLE]);
  const idle = (["y", "series", "titles"] as const).find((key) => options[key] !== undefined);
  if (idle !== undefined) throw new UsageError(`${WHERE}: ${idle} has no effect with by: "role"`);
  const { stem, roles, metrics } = measuredRoles(WHERE, result, load);
  const shown = downsample(withLoadModels(result, metrics));
  const rows = rowsAt(shown, options.at);
  const { x = defaultX(rows, [options.panels ?? []].flat()) } = options;
  const swept = x === "rate" && rows.every(({ point }) => "load" in point) ? "load" : x;
  const others = varyingIn(rows).filter((name) => name !== swept);
  const layout =
    x === undefined ? { x: ROLE } : { x, series: ROLE, ...(others.length > 0 && { panels: others }) };
  return loadOrRatePlot(WHERE, roleSource(plotSource(shown), stem, roles), {
    ...layout,
    ...options,
    y: stem,
  });
}

export function loadPlot(result: ResultData, options: LoadPlotOptions = {}): Chart {
  checkNames(WHERE, "option", Object.keys(options), [
    ...new Set([...SHARED, "y", "load", "by", ...OF_WHOLE]),
  ]);
  if (options.by !== undefined) return rolePlot(result, options);
  const { y = firstMeasured(result, false) ?? "clientLatency" } = options;
  const { load = defaultLoad(result) ?? UTILIZATION } = options;
  if (options.load === undefined && !result.rows.some(({ measures }) => load in measures))
    throw new UsageError(`${WHERE} needs a load; add "utilization" to the option measure`);
  const only = (keys: readonly string[]): SweepPlotOptions =>
    Object.fromEntries(
      Object.entries(options).filter(([key, value]) => keys.includes(key) && value !== undefined),
    );
  const shown = downsample(withLoadModels(result, [y, load]));
  const rows = rowsAt(shown, options.at);
  const sweepsLoad = new Set(rows.map(({ point }) => point["load"])).size > 1;
  // Against a fraction of the capacity, every utilization lies on the same diagonal.
  const { x = sweepsLoad ? "rate" : defaultX(rows, [options.series ?? [], options.panels ?? []].flat()) } =
    options;
  const swept = x === "rate" && sweepsLoad ? "load" : x;
  const shared = only(SHARED);
  const given = x === undefined ? shared : { ...shared, x };
  const isLettered = [options.titles, options.columns, options.layout].some((one) => one !== undefined);
  if (swept === undefined || !isNumeric(rows, swept) || isLettered)
    return panels(
      [y, load].map((metric) => studyPlot(result, { ...(sweepsLoad ? given : shared), y: metric })),
      only(OF_WHOLE),
    );
  const layout = options.panels === undefined ? sweepLayout(rows, swept, options.series) : { at: {} };
  const at = { ...options.at, ...layout.at };
  const source = plotSource(shown, hiddenPoints(rows, rowsAt(shown, at), layout.at));
  const [both, derived] = overRates(source, { ...only(OF_WHOLE), ...layout, ...given, at });
  return pairedPlot(WHERE, source, both, [y, load], derived);
}
