/** Charts a metric above a load, with the same colors and columns in both rows. */

import type { Chart } from "../../charts/chart.ts";
import { pairedMultiples } from "../../charts/figures/paired-multiples.ts";
import type { PanelInput } from "../../charts/figures/series-input.ts";
import { asNote } from "../../core/warning.ts";
import { UTILIZATION } from "../../measure/metrics/load-metrics.ts";
import { headingOf } from "./figure-text.ts";
import type { PlotSource } from "./source.ts";
import type { SweepPlotOptions } from "./sweep-options.ts";
import { type DerivedAxis, drawnOf, panelLabels, wordsOf } from "./sweep-plot.ts";

/** Leaves an overloaded point only its mark. A line to its 100% would cut the corner at the saturation. */
const withoutOverloaded = (panel: PanelInput): PanelInput => ({
  ...panel,
  series: panel.series.map(({ simulated = [], ...line }) => ({
    ...line,
    simulated: simulated.filter(({ x }) => !line.overloaded?.includes(x)),
  })),
});

/** Draws a metric above a load, over a numeric parameter. The load's axis is linear, so that ρ = λD is straight. */
export function pairedPlot(
  where: string,
  source: PlotSource,
  options: SweepPlotOptions,
  [metric, load]: readonly [string, string],
  derived?: DerivedAxis,
): Chart {
  const upper = drawnOf(where, source, { ...options, y: metric }, derived);
  const lower = drawnOf(where, source, { ...options, y: load, yScale: "linear" }, derived, upper.context);
  const ofLoad = lower.axisFor();
  const isPlain = load === UTILIZATION && headingOf(options, load) === undefined;
  const y = [upper.axisFor(), isPlain ? { ...ofLoad, name: UTILIZATION } : ofLoad] as const;
  // The axis has no room to say what is busy, and the caption names only a resource that all points share.
  const isNamed = lower.notes.map(asNote).some(({ code, brief }) => code === "busiest" && brief);
  const notes =
    isPlain && !isNamed ? [...lower.notes, "Utilization is of each point's busiest resource"] : lower.notes;
  return pairedMultiples({
    ...wordsOf(where, source, [upper, { ...lower, notes }], `${y[0].name} and ${y[1].name}`),
    x: upper.x,
    y,
    pairs: upper.points.map((point, i) => ({
      heading: panelLabels(upper.context, point),
      shortHeading: panelLabels(upper.context, point, true),
      panels: [
        upper.panels[i],
        withoutOverloaded(lower.panels[lower.titles.indexOf(upper.titles[i])] ?? { series: [] }),
      ],
    })),
  });
}
