/** Legend and color bar for the static SVG renderer. */
import { colourAt, INK } from "../palette.ts";
import { plainLines, textWidth } from "../text.ts";
import type { Box } from "./axes.ts";
import { dashArray, element, hatch, markerAt, num, paint, textAt, textHeight } from "./marks.ts";
import { markerStyle } from "./traces.ts";
import { type LayoutView, pick, type TraceView } from "./view.ts";

const GAP = 6;
const SAMPLE = 35;

/** A legend entry or a heading, positioned relative to the legend's top left corner. */
interface Entry {
  readonly trace: TraceView | null;
  readonly text: string;
  readonly left: number;
  readonly top: number;
  /** Vertical position of the sample. */
  readonly middle: number;
}

/** Draws the legend in trace order, either as a column or as rows. */
export function legend(traces: readonly TraceView[], plot: Box, layout: LayoutView): string {
  const { box, entries } = placeLegend(traces, plot, layout);
  const { size } = layout.legend.font;
  const { color, opacity } = paint(layout.legend.bgcolor ?? "rgba(0,0,0,0)");
  const frame = { x: box.left, y: box.top, width: box.width, height: box.height };
  const background = opacity === 0 ? "" : element("rect", { ...frame, fill: color, "fill-opacity": opacity });
  const parts = entries.map(({ trace, text, left, top, middle }) => {
    const x = box.left + left;
    const y = box.top + top + size;
    if (trace === null)
      return textAt(text, x, y, { size: layout.legend.title ? size : size + 1, color: INK.text });
    return sample(trace, x, box.top + middle) + textAt(text, x + SAMPLE + 5, y, { size, color: INK.text });
  });
  return background + parts.join("");
}

/** Returns the legend's bounding box, in pixels, and its entries. */
export function placeLegend(
  traces: readonly TraceView[],
  plot: Box,
  { legend }: LayoutView,
): { box: Box; entries: Entry[] } {
  const shown = traces.filter((trace) => trace.showlegend);
  const { size } = legend.font;
  const row = (size * 4) / 3;
  const widthOf = (text: string): number =>
    Math.max(...plainLines(text).map((line) => textWidth(line, size)));
  const step = (legend.entrywidth ?? Math.max(0, ...shown.map(({ name }) => widthOf(name)))) + SAMPLE + 10;
  // Wrap like Plotly, which lets a row extend to the right edge of the plot.
  const available = legend.x < 0 ? plot.left + plot.width : plot.width;
  const keys =
    legend.orientation === "h"
      ? rows(shown, row, step, Math.max(1, Math.ceil((available + 5) / step) - 1))
      : column(shown, row);
  const entries = legend.title ? belowTitle(keys, legend.title.text, row) : keys;
  const width = Math.max(0, ...entries.map(({ left, text }) => left + SAMPLE + 5 + widthOf(text)));
  const height = Math.max(0, ...entries.map(({ top, text }) => top + row * plainLines(text).length + 3));
  const before = (anchor: string | undefined, at: number): number => {
    if (anchor === "auto") return at < 1 / 3 ? 0 : at < 2 / 3 ? 0.5 : 1;
    return { center: 0.5, middle: 0.5, right: 1, bottom: 1 }[anchor ?? ""] ?? 0;
  };
  const left = plot.left + plot.width * legend.x - width * before(legend.xanchor, legend.x);
  const top = plot.top + plot.height * (1 - legend.y) - height * before(legend.yanchor, 1 - legend.y);
  return { box: { left, top, width, height }, entries };
}

const belowTitle = (entries: readonly Entry[], text: string, row: number): Entry[] => [
  { trace: null, text, left: 0, top: GAP / 2, middle: 0 },
  ...entries.map((entry) => ({ ...entry, top: entry.top + row, middle: entry.middle + row })),
];

/** Lays out a horizontal legend with equal-width entries, matching Plotly's layout. */
function rows(shown: readonly TraceView[], row: number, step: number, columns: number): Entry[] {
  const entries: Entry[] = [];
  let top = GAP;
  for (let i = 0; i < shown.length; i += columns) {
    const line = shown.slice(i, i + columns);
    for (const [k, trace] of line.entries())
      entries.push({ trace, text: trace.name, left: k * step, top, middle: top + row / 2 });
    top += row * Math.max(...line.map((trace) => plainLines(trace.name).length)) + 3;
  }
  return entries;
}

function column(shown: readonly TraceView[], row: number): Entry[] {
  const entries: Entry[] = [];
  let top = GAP;
  const add = (trace: TraceView | null, text: string): void => {
    const height = row * plainLines(text).length;
    entries.push({ trace, text, left: 4, top, middle: top + height / 2 });
    top += height + GAP;
  };
  for (const trace of shown) {
    if (trace.legendgrouptitle !== undefined) add(null, trace.legendgrouptitle.text);
    add(trace, trace.name);
  }
  return entries;
}

/** Draws the line, band, marker, or bar that precedes a legend entry's name. */
function sample(trace: TraceView, x: number, y: number): string {
  if (trace.type === "bar") return barSample(trace, { x: x + 11, y: y - 6, width: 12, height: 12 });
  const parts: string[] = [];
  if (trace.fill === "toself") {
    const { color, opacity } = paint(trace.fillcolor ?? INK.grid);
    parts.push(
      element("rect", { x, y: y - 4, width: SAMPLE, height: 8, fill: color, "fill-opacity": opacity }),
    );
  }
  if (trace.mode.includes("lines") && trace.line.width > 0)
    parts.push(
      element("path", {
        d: `M${num(x)},${num(y)}h${SAMPLE}`,
        stroke: trace.line.color,
        "stroke-width": trace.line.width,
        "stroke-dasharray": dashArray(trace.line.dash, trace.line.width),
      }),
    );
  if (trace.mode.includes("markers")) parts.push(markerAt([x + SAMPLE / 2, y], markerStyle(trace, 0)));
  return parts.join("");
}

function barSample(
  { marker }: TraceView,
  box: { x: number; y: number; width: number; height: number },
): string {
  const hatched = (marker.pattern?.shape[0] ?? "") !== "";
  const color = pick(marker.color, 0);
  if (marker.pattern?.fillmode === "overlay")
    return (
      element("rect", { ...box, fill: color }) +
      element("path", { d: hatch(box, 6, marker.pattern.shape[0]), stroke: INK.paper, "stroke-width": 0.9 })
    );
  const frame = {
    stroke: hatched ? color : pick(marker.line.color, 0),
    "stroke-width": Math.max(0.5, marker.line.width),
  };
  const body = element("rect", { ...box, fill: hatched ? "#ffffff" : color, ...frame });
  return hatched ? body + element("path", { d: hatch(box, 5), stroke: color, "stroke-width": 1.5 }) : body;
}

const STEPS = 64;

/** Draws a heatmap's color bar, with its title above it. */
export function colourBar({ colorbar: bar, colorscale, zmin, zmax }: TraceView, plot: Box): string {
  if (bar === undefined) return "";
  const x = plot.left + bar.x * plot.width + bar.xpad;
  const bottom = plot.top + (1 - bar.y) * plot.height;
  const { size } = bar.title.font;
  const titleHeight = textHeight(bar.title.text, size) + 8;
  const height = bar.len - titleHeight;
  const swatches = Array.from({ length: STEPS }, (_, i) =>
    element("rect", {
      x,
      y: bottom - (height * (i + 1)) / STEPS,
      width: bar.thickness,
      // Overlap adjacent swatches slightly to avoid visible seams.
      height: height / STEPS + (i === 0 ? 0 : 0.5),
      fill: colourAt(colorscale, (i + 0.5) / STEPS),
    }),
  );
  const ticks = bar.tickvals.map((at, i) => {
    const y = bottom - (height * (at - zmin)) / (zmax - zmin);
    const mark = element("path", { d: `M${num(x + bar.thickness)},${num(y)}h4`, stroke: INK.axis });
    return mark + textAt(bar.ticktext[i] ?? "", x + bar.thickness + 7, y + 4, { size: 11, color: INK.text });
  });
  const frame = { x, y: bottom - height, width: bar.thickness, height, fill: "none", stroke: INK.axis };
  const title = textAt(bar.title.text, x, bottom - bar.len + size, { size, color: INK.text });
  return [...swatches, element("rect", frame), ...ticks, title].join("");
}
