/** Axes for the static SVG renderer: the scales, grid, ticks, and titles of one panel. */

import { INK } from "../palette.ts";
import { plainLines, textWidth } from "../text.ts";
import { linearTicks, tickText } from "../ticks.ts";
import { element, num, textAt, textHeight } from "./marks.ts";
import type { AxisView, LayoutView } from "./view.ts";

/** A rectangle in pixels. */
export interface Box {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

/** A pair of axes, with their bounding box and their scales from values to pixels. */
export interface PanelView {
  readonly x: AxisView;
  readonly y: AxisView;
  readonly box: Box;
  readonly toX: (value: number) => number;
  readonly toY: (value: number) => number;
}

/** Builds the panel for a pair of axes within the plot area. */
export function panelOf(x: AxisView, y: AxisView, plot: Box): PanelView {
  const [x0, x1] = x.domain;
  const [y0, y1] = y.domain;
  const box = {
    left: plot.left + x0 * plot.width,
    width: (x1 - x0) * plot.width,
    top: plot.top + (1 - y1) * plot.height,
    height: (y1 - y0) * plot.height,
  };
  const part = (axis: AxisView, value: number) =>
    // A value <= 0 lies far outside a log axis.
    ((axis.type === "log" ? Math.log10(Math.max(value, 1e-300)) : value) - axis.range[0]) /
    (axis.range[1] - axis.range[0]);
  return {
    x,
    y,
    box,
    toX: (value) => box.left + part(x, value) * box.width,
    toY: (value) => box.top + (1 - part(y, value)) * box.height,
  };
}

/** Returns the ticks within an axis's range: its fixed ticks if it has any, and otherwise round numbers. */
function ticksOf(axis: AxisView): { at: number; text: string }[] {
  const [low, high] = axis.type === "log" ? axis.range.map((end) => 10 ** end) : axis.range;
  const slack = 1e-9 * Math.abs(high - low);
  if (axis.tickmode === "array")
    return axis.tickvals
      .map((at, i) => ({ at, text: axis.ticktext[i] ?? "" }))
      .filter(({ at }) => at >= low - slack && at <= high + slack);
  const positions = linearTicks([low, high], axis.nticks);
  return positions.map((at) => ({ at, text: tickText(at, positions) }));
}

/** Draws the background and grid. */
export function backdrop({ x, y, box, toX, toY }: PanelView, layout: LayoutView): string {
  const along = (positions: readonly number[]) =>
    positions.map((at) => `M${num(toX(at))},${num(box.top)}v${num(box.height)}`);
  const across = (positions: readonly number[]) =>
    positions.map((at) => `M${num(box.left)},${num(toY(at))}h${num(box.width)}`);
  const grid = (axis: AxisView, strokes: (positions: readonly number[]) => string[]) => {
    if (axis.showgrid === false) return "";
    const lines = strokes(ticksOf(axis).map((tick) => tick.at));
    return lines.length > 0 ? element("path", { d: lines.join(""), stroke: INK.grid }) : "";
  };
  const background = {
    x: box.left,
    y: box.top,
    width: box.width,
    height: box.height,
    fill: layout.plot_bgcolor,
  };
  return element("rect", background) + grid(x, along) + grid(y, across);
}

/** Draws the axis lines, ticks, tick labels, and titles. */
export function drawAxes(panel: PanelView): string {
  const { x, y, box, toX, toY } = panel;
  const bottom = box.top + box.height;
  const marks = [
    `M${num(box.left)},${num(box.top)}V${num(bottom)}H${num(box.left + box.width)}`,
    ...tickMarks(x).map((at) => `M${num(toX(at))},${num(bottom)}v5`),
    ...tickMarks(y).map((at) => `M${num(box.left)},${num(toY(at))}h-5`),
  ];
  return (
    element("path", { d: marks.join(""), stroke: INK.axis, fill: "none" }) + xTexts(panel) + yTexts(panel)
  );
}

const tickMarks = (axis: AxisView): number[] =>
  axis.ticks === "outside" ? ticksOf(axis).map(({ at }) => at) : [];

const TITLE = { color: INK.text, anchor: "middle" } as const;
const TITLE_SIZE = 13;

function xTexts({ x, box, toX }: PanelView): string {
  const bottom = box.top + box.height;
  const { size } = x.tickfont;
  const ticks = x.showticklabels ? ticksOf(x) : [];
  const style = { size, color: INK.text, anchor: "middle" } as const;
  const lines = Math.max(1, ...ticks.map((tick) => plainLines(tick.text).length));
  const baseline =
    bottom + 8 + size * (1 + 1.3 * (lines - 1)) + 8 + Math.max(TITLE_SIZE, x.title?.font?.size ?? 0);
  return [
    ...ticks.map((tick) => textAt(tick.text, toX(tick.at), bottom + 8 + size, style)),
    x.title === undefined
      ? ""
      : textAt(x.title.text, box.left + box.width / 2, baseline, {
          ...TITLE,
          size: x.title.font?.size ?? TITLE_SIZE,
        }),
  ].join("");
}

function yTexts({ y, box, toY }: PanelView): string {
  const { size } = y.tickfont;
  const ticks = y.showticklabels ? ticksOf(y) : [];
  const style = { size, color: INK.text, anchor: "end" } as const;
  const widest = Math.max(
    0,
    ...ticks.flatMap((tick) => plainLines(tick.text).map((line) => textWidth(line, size))),
  );
  const baseline = box.left - 8 - widest - (plainLines(y.title?.text ?? "").length > 1 ? 19 : 14);
  return [
    ...ticks.map(({ text, at }) =>
      textAt(text, box.left - 8, toY(at) + size - textHeight(text, size) / 2, style),
    ),
    y.title === undefined
      ? ""
      : textAt(y.title.text, baseline, box.top + box.height / 2, {
          ...TITLE,
          size: y.title.font?.size ?? TITLE_SIZE,
          turn: -90,
        }),
  ].join("");
}
