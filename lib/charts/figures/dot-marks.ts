/** Draws the dots, bars, error bars, and model marks of one series in a chart of categories. */

import type { Dash, Data, PlotData } from "plotly-types";
import { type Axis, coordinate, fractionAt } from "../axis.ts";
import { withOpacity } from "../color.ts";
import { INK, type SeriesStyle } from "../palette.ts";
import { hatchLines } from "../svg/marks.ts";
import { escapeText } from "../text.ts";
import { boundMarks, overloadMarks } from "./overload-marks.ts";
import type { EstimatePoint, SeriesLine } from "./series-input.ts";
import { hasPoints } from "./series-style.ts";
import { byFitting, measuredMarker, rangeLine, type Styling, styleOf } from "./series-traces.ts";
import { valueLines } from "./tooltips.ts";
import { clamped, strokes, trace, whisker } from "./traces.ts";

/** Diameter of a dot, in pixels. */
export const SIZE = 8;
const HATCHINGS = ["", "/", "x", "\\"];
/** The patterns to draw in rows, whose axis points up. Turning rows into columns mirrors them back. */
const MIRRORED: Readonly<Record<string, string>> = { "": "", "/": "\\", x: "x", "\\": "/" };

/** The marks of one series, or its measurements, which have one position in each category. */
export interface Slot {
  readonly line: SeriesLine;
  readonly isMeasured: boolean;
  /** Whether the measurements share the position of the previous slot, which has their bars. */
  readonly isOnBar?: boolean;
}

export interface Rows {
  readonly x: Axis;
  /** The parameter whose values are the `names`. */
  readonly name: string;
  readonly names: readonly string[];
  readonly lines: readonly SeriesLine[];
  /** Confidence level in percent. */
  readonly level: number;
  readonly styling: Styling;
  readonly form: "dots" | "bars";
  /** Width of a slot. A category is 1 wide. */
  readonly width: number;
  /** Lengths of the metric's axis and of the categories' axis, in pixels. */
  readonly length: number;
  readonly across: number;
  readonly isUpright: boolean;
  readonly hasDiamonds: boolean;
  /** The text in place of a missing value. */
  readonly missingSign: string;
}

/** Returns the Plotly fill pattern that distinguishes a series' bars in grayscale. */
export const hatchingOf = ({ colours }: Styling, style: SeriesStyle): string =>
  HATCHINGS[[...colours.values()].indexOf(style) % HATCHINGS.length];

function dotOf({ symbol, color }: SeriesStyle, fill: string): object {
  const line = { width: fill === "" ? 1 : 1.5, color: fill === "" ? INK.paper : color };
  return { symbol: `${symbol}${fill}`, size: SIZE, color, line };
}

/** The marker that carries a bar's tooltip. */
const UNSEEN = { symbol: "circle", size: SIZE, color: "rgba(0,0,0,0)" };

const starOnBar = (isFitted: boolean): object => ({
  symbol: "star",
  size: 9,
  color: isFitted ? INK.paper : INK.text,
  line: { width: 0.8, color: isFitted ? INK.text : INK.paper },
});

/** Marks predictions on bars that are `width` pixels wide. */
const diamonds = (
  predictions: readonly { readonly x: number; readonly y: number }[],
  position: (row: number) => number,
  width: number,
): Partial<PlotData> => ({
  type: "scatter",
  mode: "markers",
  showlegend: false,
  hoverinfo: "skip",
  x: predictions.map(({ y }) => y),
  y: predictions.map(({ x }) => position(x)),
  marker: {
    symbol: "diamond",
    size: Math.min(6.5, 0.6 * width),
    color: INK.paper,
    line: { width: 1, color: INK.text },
  },
});

/** Draws the error bars, dots, and model marks of one series. */
export function tracesOf(
  { line, isMeasured, isOnBar }: Slot,
  position: (row: number) => number,
  rows: Rows,
): Data[] {
  const { x, names, styling, form, width, across } = rows;
  const { style, fill } = styleOf(styling, line);
  const clamp = (end: number): number => clamped(x, end);
  const values = valueLines(
    line,
    isMeasured ? [] : rows.lines,
    x,
    isMeasured ? "interval" : `${rows.level}% interval`,
  );
  const tooltip = (point: EstimatePoint): string => {
    const head = [point.settings ?? line.series, line.measure].filter((word) => word !== "").join(" · ");
    return [head, `${rows.name} ${names[point.x]}`.trim(), ...values(point)]
      .filter((part) => part !== "")
      .map(escapeText)
      .join("<br>");
  };
  const bars = line.simulated.filter((point) => point.low !== undefined && point.high !== undefined);
  const cap = form === "bars" ? Math.min(0.25 * width, (3.5 * names.length) / across) : 0;
  const dot = form === "bars" ? UNSEEN : dotOf(style, fill);
  const segments = bars.flatMap(({ x: row, low = 0, high = 0 }) =>
    whisker(clamp(low), clamp(high), position(row), cap),
  );
  const whiskers = (color: string, width: number): Data => strokes(segments, { line: { color, width } });
  const star = (isFitted = false): object =>
    isOnBar ? starOnBar(isFitted) : measuredMarker(styling, style, isFitted ? "-open" : fill);
  const model = modelMarks(line, position, rows);
  return [
    ...(form === "dots" ? [model] : []),
    missingMarks(line, position, rows),
    ...boundMarks(line, styling, {
      x: line.bounds.map(({ y }) => y / x.factor),
      y: line.bounds.map((point) => position(point.x)),
    }),
    ...overloadMarks(line, styling, {
      x: line.overloaded.map(() => x.range[1]),
      y: line.overloaded.map(position),
    }),
    ...line.simulated.flatMap(({ x: row, range }) =>
      range ? trace(range.map(clamp), [position(row), position(row)], { line: rangeLine(style.color) }) : [],
    ),
    // A pale edge keeps an error bar visible on a dark bar.
    ...(form === "bars"
      ? [whiskers(withOpacity(INK.paper, 0.7), 2.6), whiskers(INK.text, 1)]
      : [whiskers(style.color, 2)]),
    ...(isMeasured ? byFitting(line.simulated) : [line.simulated]).map(
      (points): Data => ({
        type: "scatter",
        showlegend: false,
        x: points.map((point) => point.y / x.factor),
        y: points.map((point) => position(point.x)),
        mode: "markers",
        marker: isMeasured ? star(points[0].fitted) : dot,
        hoverinfo: "text",
        hovertext: points.map(tooltip),
      }),
    ),
    ...(form === "bars" ? [model] : []),
  ].filter((trace) => (trace as { x: unknown[] }).x.length > 0) as Data[];
}

/** Draws the predictions of one series as diamonds or ticks. */
function modelMarks(line: SeriesLine, position: (row: number) => number, rows: Rows): object {
  const { x, names, styling, form, width, across } = rows;
  const { name, style } = styleOf(styling, line);
  const predictions = line.model.flatMap((point) =>
    "y" in point ? [{ ...point, y: point.y / x.factor }] : [],
  );
  if (rows.hasDiamonds) return diamonds(predictions, position, (width * across) / names.length);
  // A tick must show beside a dot that covers it, and must not reach into the next bar.
  const half = form === "bars" ? 0.45 * width : (7.5 * names.length) / across;
  const isBare = name !== "" && !hasPoints(line) && !styling.extraDashes.has(line.measure);
  const dash = (styling.extraDashes.get(line.measure) ?? "solid") as Dash;
  return strokes(
    predictions.map(({ x: row, y }) => [y, position(row) - half, y, position(row) + half]),
    { line: { color: isBare ? style.color : INK.text, width: 1.6, dash } },
  );
}

/** Converts a distance from the start of the metric's axis, in pixels, to a value in the axis's unit. */
function valueAt({ x, length }: Rows, pixels: number): number {
  const [low, high] = x.range.map((end) => coordinate(x, end));
  const at = low + (pixels / length) * (high - low);
  return x.log ? 10 ** at : at;
}

/** Writes a sign at the start of the axis in each category without a simulated value. */
function missingMarks(line: SeriesLine, position: (row: number) => number, rows: Rows): object {
  return {
    type: "scatter",
    mode: "text",
    showlegend: false,
    hoverinfo: "skip",
    x: line.missing.map(() => valueAt(rows, rows.isUpright ? 9 : 15)),
    y: line.missing.map(position),
    text: line.missing.map(() => rows.missingSign),
    textfont: { size: 11, color: styleOf(rows.styling, line).style.color },
  };
}

/** Draws the bars of one series, and their white hatching. */
export function barsOf(line: SeriesLine, position: (row: number) => number, rows: Rows): Data[] {
  const { x, names, styling, width, length, across } = rows;
  const { style, fill } = styleOf(styling, line);
  const start = Math.max(0, x.range[0]);
  const spans = line.simulated.map(({ x: row, y }) => ({
    end: y / x.factor,
    side: position(row) - 0.45 * width,
  }));
  // Hatch in pixels, so that the lines have the same angle and distance in every chart.
  const perRow = across / names.length;
  const hatching = spans.flatMap(({ end, side }) => {
    const [from, to] = [start, end].map((at) => fractionAt(x, at) * length).sort((a, b) => a - b);
    const box = { x: from, y: side * perRow, width: to - from, height: 0.9 * width * perRow };
    return hatchLines(
      box,
      6,
      rows.isUpright ? hatchingOf(styling, style) : MIRRORED[hatchingOf(styling, style)],
    ).map(([a, b]) => [valueAt(rows, a[0]), a[1] / perRow, valueAt(rows, b[0]), b[1] / perRow] as const);
  });
  const color = fill === "" ? style.color : withOpacity(style.color, fill === "-open" ? 0.55 : 0.3);
  return [
    ...spans.map(({ end, side }) => rectangle([start, end], [side, side + 0.9 * width], color)),
    ...(hatching.length === 0 ? [] : [strokes(hatching, { line: { color: INK.paper, width: 0.9 } })]),
  ];
}

/** Draws a filled rectangle between two x values and two y values. */
export const rectangle = (
  [x0, x1]: readonly number[],
  [y0, y1]: readonly number[],
  fillcolor: string,
): Data => trace([x0, x1, x1, x0], [y0, y0, y1, y1], { line: { width: 0 }, fill: "toself", fillcolor });
