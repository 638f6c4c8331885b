/** Marks the points at which a simulation has no value to draw, because it was overloaded or for another reason. */

import type { Data } from "plotly.js";
import type { Axis } from "../axis.ts";
import { escapeText } from "../text.ts";
import type { SeriesLine } from "./series-input.ts";
import { type Styling, styleOf } from "./series-style.ts";

/** @param rank the number of smaller marks that are drawn inside this one. */
export const overloadMarker = (color: string, rank = 0): object => ({
  symbol: "triangle-up-open",
  size: 9 + 7 * rank,
  color,
  line: { width: 1.4, color },
});

/**
 * Returns a function that draws one kind of marks of a line. It takes the coordinates and axes of the trace, and the
 * later lines, whose marks may have the same position.
 */
const edgeMarks =
  (kind: "overloaded" | "missing", word: string, markerOf: typeof overloadMarker) =>
  (line: SeriesLine, styling: Styling, position: object, later: readonly SeriesLine[] = []): Data[] => {
    if (line[kind].length === 0) return [];
    const { name, style } = styleOf(styling, line);
    const rank = later.filter((other) => other[kind].some((x) => line[kind].includes(x))).length;
    const trace = {
      type: "scatter",
      mode: "markers",
      name: escapeText(`${line.series} ${word}`.trim()),
      ...position,
      legendgroup: name,
      showlegend: false,
      cliponaxis: false,
      marker: markerOf(style.color, rank),
      hoverinfo: "name",
    };
    return [trace as Data];
  };

export const overloadMarks = edgeMarks("overloaded", "overloaded", overloadMarker);

export const missingMarks = edgeMarks("missing", "without a value", (color, rank = 0) => ({
  ...overloadMarker(color),
  symbol: "square-open",
  size: 7 + 5 * rank,
}));

/** Positions a trace's points on the top edge of a panel. */
export const atTop = (
  xs: readonly number[],
  { x, y, xref, yref }: Readonly<Record<"x" | "y", Axis> & Record<"xref" | "yref", string>>,
): object => ({
  x: xs.map((value) => value / x.factor),
  y: xs.map(() => y.range[1]),
  xaxis: xref,
  yaxis: yref,
});
