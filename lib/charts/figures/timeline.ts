/** Timelines: stacked panels that share a time axis, with an event marked across all of them. */

import type { Dash, Data, Layout, Shape } from "plotly-types";
import { type Axis, type AxisInput, fractionAt, makeAxis, tickWidth } from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import { withOpacity } from "../color.ts";
import {
  areaOf,
  baseLayout,
  CONFIG,
  type Figure,
  labelAnnotations,
  legendName,
  placeLabels,
} from "../figure.ts";
import type { FigureText, Framed } from "../figure-text.ts";
import { withEntries } from "../narrow.ts";
import { DASHES, INK, type SeriesStyle } from "../palette.ts";
import { namedStyles } from "../series-colors.ts";
import { type EstimatePoint, runs } from "./series-input.ts";
import { axisNames, gridOf, panelAxes } from "./small-multiples.ts";
import { band, filled } from "./traces.ts";

/** The points of one line in time order. A null interrupts the line. */
type Course = readonly (EstimatePoint | null)[];

/** Input to `timelineFigure`. All values are in SI units. */
export interface TimelineFigureInput extends FigureText {
  readonly x: AxisInput;
  /** Legend labels. Every panel has one line per name. An empty name gets no legend entry. */
  readonly names: readonly string[];
  /** The panels, from top to bottom. */
  readonly panels: readonly { readonly y: AxisInput; readonly lines: readonly Course[] }[];
  /** The event, which is shaded if it ends within the range of the x axis. */
  readonly event: { readonly label: string; readonly from: number; readonly to: number };
}

/** Gap between two panels, as a fraction of the plot's height. */
const GAP = 0.06;

/** Draws several metrics over time, each in a panel with its own y axis. */
export function timelineFigure(input: TimelineFigureInput): Chart {
  return chart("timelineFigure", ["x", "names", "panels", "event", "colors"], input, draw);
}

const pointsOf = (lines: readonly Course[]): EstimatePoint[] =>
  lines.flat().filter((point): point is EstimatePoint => point !== null);

function draw(where: string, input: Framed<TimelineFigureInput>): Figure {
  const { names, panels, event } = input;
  const times = panels.flatMap(({ lines }) => pointsOf(lines).map((point) => point.x));
  const x = makeAxis(`${where}: x`, input.x, times);
  // The bands of several lines would hide each other.
  const hasBands = names.length === 1;
  const ys = panels.map(({ y, lines }) =>
    makeAxis(
      `${where}: y`,
      y,
      pointsOf(lines).flatMap(({ y, high = y }) => (hasBands ? [y, high] : y)),
      { fromZero: true, pad: 0.08 },
    ),
  );
  const styles = namedStyles(where, names, input.colors);
  const traces = panels.flatMap(({ lines }, panel) => {
    const { xref: xaxis, yref: yaxis } = axisNames(panel);
    const bands = hasBands ? bandsOf(lines[0], x, ys[panel], styles[0]) : [];
    const curves = lines.map((line, i) => ({
      ...curveOf(line, x, ys[panel], styles[i], i),
      name: legendName(names[i]),
      legendgroup: names[i],
      showlegend: panel === 0 && names[i] !== "",
    }));
    return [...bands, ...curves].map((trace) => ({ ...trace, xaxis, yaxis }) as Data);
  });
  const data = withEntries(traces, input.width);
  const from = event.from / x.factor;
  const to = event.to / x.factor > x.range[1] ? from : event.to / x.factor;
  const middle = (from + to) / 2;
  const label = {
    text: event.label,
    color: INK.text,
    region: false,
    fraction: fractionAt(x, middle),
    coordinate: middle,
  };
  const needs = {
    tickWidth: Math.max(...ys.map((y) => tickWidth(y, 12))),
    labels: [label],
    // The last tick may lie on the edge of the plot.
    right: tickWidth(x, 12) / 2 + 2,
    shape: 0.45 * panels.length,
    hasRows: panels.length > 1,
  };
  const area = areaOf(input, data, needs);
  const base = baseLayout(input, data, area, needs);
  const width = area.width - area.left - area.right;
  const height = area.height - area.top - area.bottom;
  const grid = gridOf(1, ys.length, { width, height }, { across: 0, down: GAP * height });
  const layout: Partial<Layout> = {
    ...base,
    ...panelAxes(Array(ys.length).fill(x), ys, grid),
    annotations: [
      ...(base.annotations ?? []),
      ...labelAnnotations(placeLabels([label], width), { xref: "x", top: 1 }),
    ],
    shapes: [...eventShapes(from, to), ...(base.shapes ?? [])],
  };
  return { data, layout, config: CONFIG };
}

/** Draws one line. All lines but the first are dashed, so that they differ in grayscale. */
function curveOf(line: Course, x: Axis, y: Axis, style: SeriesStyle, index: number): Partial<Data> {
  return {
    type: "scatter",
    // Markers keep a point between two gaps visible.
    mode: line.some((point, i) => point && !line[i - 1] && !line[i + 1]) ? "lines+markers" : "lines",
    x: line.map((point) => point && point.x / x.factor),
    y: line.map((point) => point && point.y / y.factor),
    connectgaps: false,
    line: { color: style.color, width: 1.6, dash: (DASHES[index - 1] ?? "solid") as Dash },
    marker: { symbol: style.symbol, size: 3.5, color: style.color, line: { width: 0, color: style.color } },
  };
}

/** Draws a confidence band for each stretch of points that have an interval. */
const bandsOf = (line: Course, x: Axis, y: Axis, { color }: SeriesStyle): Data[] =>
  runs(line, (point) => point?.low !== undefined)
    .filter(({ from, to }) => from < to)
    .map(({ from, to }) => band(pointsOf([line.slice(from, to + 1)]), { x, y }, filled(color, 0.15)));

function eventShapes(from: number, to: number): Partial<Shape>[] {
  const common = { name: "fault", xref: "x", yref: "paper", y0: 0, y1: 1, x0: from, layer: "below" } as const;
  const start: Partial<Shape> = {
    ...common,
    type: "line",
    x1: from,
    line: { color: INK.text, width: 1.2, dash: "dot" },
  };
  if (to === from) return [start];
  const fillcolor = withOpacity(INK.muted, 0.12);
  return [{ ...common, type: "rect", x1: to, fillcolor, line: { width: 0, color: INK.muted } }, start];
}
