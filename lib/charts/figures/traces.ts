/** The Plotly traces from which all figures are built. Coordinates are in the units of the axes. */
import type { Data } from "plotly-types";
import type { Axis } from "../axis.ts";
import { withOpacity } from "../color.ts";
import { legendName } from "../figure.ts";

type Coordinates = readonly (number | null)[];

/** Builds a line without a tooltip or a legend entry, unless `parts` add them. */
export const trace = (x: Coordinates, y: Coordinates, parts: object): Data =>
  ({
    type: "scatter",
    mode: "lines",
    x: [...x],
    y: [...y],
    showlegend: false,
    ...(!("hovertemplate" in parts) && { hoverinfo: "skip" }),
    ...parts,
  }) as Data;

/** Builds a legend entry, which is a trace without data. */
export const legendEntry = (name: string, parts: object): Data =>
  trace([null], [null], { name: legendName(name), showlegend: true, ...parts });

/** Returns the style of an area without an outline. */
export const filled = (color: string, opacity?: number): object => ({
  fill: "toself",
  fillcolor: opacity === undefined ? color : withOpacity(color, opacity),
  line: { width: 0, color },
});

export type Segment = readonly [x0: number, y0: number, x1: number, y1: number];

/** Joins line segments into one trace. */
export const strokes = (segments: readonly Segment[], parts: object): Data =>
  trace(
    segments.flatMap(([x0, , x1]) => [x0, x1, null]),
    segments.flatMap(([, y0, , y1]) => [y0, y1, null]),
    parts,
  );

/** Returns the segments of a horizontal error bar, with caps that reach `cap` to either side. */
export const whisker = (low: number, high: number, y: number, cap: number): Segment[] => [
  [low, y, high, y],
  ...(cap === 0 ? [] : [low, high]).map((end): Segment => [end, y - cap, end, y + cap]),
];

/** Converts a value in SI units to the unit of an axis, and keeps it within the axis's range. */
export const clamped = ({ range: [low, high], factor }: Axis, value: number): number =>
  Math.min(high, Math.max(low, value / factor));

/** Fills the area between the ends of intervals, which are in SI units. */
export function band(
  points: readonly { readonly x: number; readonly low?: number; readonly high?: number }[],
  axes: Readonly<Record<"x" | "y", Axis>>,
  parts: object,
): Data {
  const back = [...points].reverse();
  return trace(
    [...points, ...back].map(({ x }) => x / axes.x.factor),
    [...points.map(({ high }) => high), ...back.map(({ low }) => low)].map((end = 0) => clamped(axes.y, end)),
    parts,
  );
}
