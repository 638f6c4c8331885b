/** Draws a result's main metric and its load as two panels over the same axis. */

import type { Chart } from "../../charts/chart.ts";
import { type PanelsOptions, panels } from "../../charts/figures/panels.ts";
import { checkNames, UsageError } from "../../core/errors.ts";
import { UTILIZATION } from "../../measure/metrics/load-metrics.ts";
import { type MetricName, metricInfo, referenceText } from "../../measure/metrics/metrics.ts";
import { statedMetrics } from "../../results/load-models.ts";
import type { ResultData } from "../../results/result-data.ts";
import { WORD_KEYS } from "./figure-text.ts";
import { studyPlot } from "./main-figure.ts";
import type { SweepPlotOptions } from "./sweep-options.ts";

/** The options that both panels take. */
const SHARED = ["x", "series", "at", "xScale", "xRange", "xLabel", "headings", "order", "models"] as const;

/** Options of `loadPlot`. Those that it shares with `plot` apply to both panels. */
export interface LoadPlotOptions
  extends Omit<PanelsOptions, "xLabel" | "yLabel">,
    Pick<SweepPlotOptions, (typeof SHARED)[number]> {
  /** The metric of the first panel. Defaults to the first measured one that is no load. */
  readonly y?: MetricName;
  /** The metric of the second panel. Defaults to the first load in `measure` or in a formula, or else `utilization`. */
  readonly load?: MetricName;
}

const isOfLoad = (measure: string): boolean =>
  ["resources", "traffic"].includes(String(metricInfo(measure, [])?.watches));

/** Returns the first metric that the study was asked for, among those of the load or among the others. */
export function firstMeasured({ facts }: ResultData, ofLoad: boolean): string | undefined {
  const found = facts.measures.find(({ measure }) => isOfLoad(measure) === ofLoad);
  return found && referenceText(found);
}

/** Returns the first load that a user's model states and that the runs have measured. */
const firstStated = ({ rows }: ResultData): string | undefined =>
  statedMetrics(rows).find((metric) => isOfLoad(metric) && rows.some(({ measures }) => metric in measures));

export function loadPlot(result: ResultData, options: LoadPlotOptions = {}): Chart {
  const whole = [...WORD_KEYS.filter((key) => !key.endsWith("Label")), "columns", "titles"];
  checkNames("study: loadPlot", "option", Object.keys(options), [
    ...new Set([...SHARED, "y", "load", ...whole]),
  ]);
  const { y = firstMeasured(result, false) ?? "clientLatency" } = options;
  const { load = firstMeasured(result, true) ?? firstStated(result) ?? UTILIZATION } = options;
  if (options.load === undefined && !result.rows.some(({ measures }) => load in measures))
    throw new UsageError('study: loadPlot needs a load; add "utilization" to the option measure');
  const only = (keys: readonly string[]): object =>
    Object.fromEntries(Object.entries(options).filter(([key]) => keys.includes(key)));
  // Against a fraction of the capacity, every utilization lies on the same diagonal.
  const x = new Set(result.rows.map(({ point }) => point["load"])).size > 1 && { x: "rate" };
  return panels(
    [y, load].map((metric) => studyPlot(result, { ...x, ...only(SHARED), y: metric })),
    only(whole),
  );
}
