/** The ranges of a line chart in which a model is unstable, and the vertical lines at their ends. */
import type { Shape } from "plotly-types";
import { valueText } from "../axis.ts";
import { withOpacity } from "../color.ts";
import { INK } from "../palette.ts";
import { limitsOf, runs, type SeriesLine } from "./series-input.ts";
import { hasSeveralSeries, type Styling, styleOf } from "./series-style.ts";
import type { PanelAxes } from "./series-traces.ts";

/** An x range in which a model is unstable, in display units. */
interface Region {
  readonly from: number;
  readonly to: number;
  /** The ends of the range that are saturation points. */
  readonly limits: readonly number[];
  readonly text: string;
  readonly color: string;
}

/** The style of the vertical line at a saturation point. */
export const LIMIT_LINE = { width: 0.8, dash: "solid" } as const;

/**
 * Returns the x ranges in which a model is known to be unstable. A range that includes the first or the last
 * point extends to the edge of the plot.
 */
export function unstableRegions(line: SeriesLine, axes: PanelAxes, styling: Styling): Region[] {
  const { model } = line;
  const { x } = axes;
  const several = hasSeveralSeries(styling);
  const known = limitsOf(model);
  return runs(model, (point) => "unstable" in point).map(({ from, to }) => {
    const limits = known.filter((at) => at === model[from].x || at === model[to].x);
    const value = limits.length === 0 ? "" : valueText(x, limits[0]);
    const alone = value === "" ? "model unstable" : `saturation: ${value}`;
    return {
      from: from === 0 ? x.range[0] : model[from].x / x.factor,
      to: to === model.length - 1 ? x.range[1] : model[to].x / x.factor,
      limits: limits.map((at) => at / x.factor),
      text: several ? value : alone,
      color: several ? styleOf(styling, line).style.color : INK.muted,
    };
  });
}

/** Shades a region in translucent gray. */
export function shade(region: Region, axes: PanelAxes): Partial<Shape> {
  return {
    type: "rect",
    name: "unstable",
    xref: axes.xref as "x",
    yref: "paper",
    x0: region.from,
    x1: region.to,
    y0: axes.domain[0],
    y1: axes.domain[1],
    fillcolor: withOpacity(INK.muted, 0.07),
    line: { width: 0, color: INK.muted },
    layer: "below",
  };
}

export function verticalLine(name: string, at: number, line: Shape["line"], axes: PanelAxes): Partial<Shape> {
  return {
    type: "line",
    name,
    xref: axes.xref as "x",
    yref: "paper",
    x0: at,
    x1: at,
    y0: axes.domain[0],
    y1: axes.domain[1],
    line,
    layer: "below",
  };
}
