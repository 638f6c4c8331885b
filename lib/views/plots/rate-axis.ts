/** Shows a sweep of `load` over the rates that result from it. */
import type { Chart } from "../../charts/chart.ts";
import { parameterTitle } from "./figure-text.ts";
import type { PlotSource } from "./source.ts";
import type { SweepPlotOptions } from "./sweep-options.ts";
import { type DerivedAxis, sweepPlot } from "./sweep-plot.ts";

/** The load from which a chart over the rate marks the capacity. */
const NEAR = 0.7;

/** Like `sweepPlot`, but also accepts `x: "rate"` for rows that swept `load`. */
export const loadOrRatePlot = (where: string, source: PlotSource, options: SweepPlotOptions): Chart =>
  sweepPlot(where, source, ...overRates(source, options));

/** Turns `x: "rate"` into the swept `load` and an axis of its rates. Other options stay as they are. */
export function overRates(source: PlotSource, options: SweepPlotOptions): [SweepPlotOptions, DerivedAxis?] {
  const isOfLoad =
    source.rows.length > 0 && source.rows.every(({ point, study }) => "load" in point && study?.row.rate);
  if (options?.x !== "rate" || !isOfLoad) return [options];
  const rates: DerivedAxis = {
    axis: { name: parameterTitle("rate"), dimension: "rate" },
    simulated: ({ study }) => study?.row.rate,
    predicted: ({ point, study }, changes) =>
      Number({ ...point, ...changes }.load) * (study?.row.workload.load?.capacity ?? 0),
  };
  // One system near its limit shows that limit. Several would need a line each.
  const loads = source.rows.flatMap(({ study }) => study?.row.workload.load ?? []);
  const isNear =
    new Set(loads.map(({ capacity }) => capacity)).size === 1 &&
    loads.some(({ fraction }) => fraction >= NEAR);
  const limit = isNear && !options.bars && { knees: [{ x: loads[0].capacity, label: "capacity" }] };
  return [{ ...limit, ...options, x: "load" }, rates];
}
