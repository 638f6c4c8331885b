/** Traces for the static SVG renderer: lines, bands, markers, text, stacked bars, and heatmap cells. */
import { UsageError } from "../../core/errors.ts";
import { colourAt, INK } from "../palette.ts";
import { plainLines } from "../text.ts";
import type { PanelView } from "./axes.ts";
import { clampTo, clipLine, isInside } from "./clip.ts";
import {
  attributes,
  dashArray,
  element,
  escapeXml,
  type MarkerStyle,
  markerAt,
  paint,
  pathOf,
  textAt,
} from "./marks.ts";
import { pick, type TraceView } from "./view.ts";

/**
 * Draws one panel's traces in order.
 *
 * @param tips whether to add tooltips to the points
 */
export function drawTraces(traces: readonly TraceView[], panel: PanelView, tips = false): string {
  // Current height of the bar stack at each x.
  const heights = new Map<number, number>();
  return traces
    .map((trace) => {
      if (trace.type === "scatter") return scatter(trace, panel) + (tips ? tipsOf(trace, panel) : "");
      if (trace.type === "bar") return bars(trace, panel, heights);
      if (trace.type === "heatmap") return cells(trace, panel);
      throw new UsageError(`staticSvg: trace must be scatter, bar or heatmap, got ${trace.type}`);
    })
    .join("");
}

function scatter(trace: TraceView, panel: PanelView): string {
  const { toX, toY, box } = panel;
  const points = trace.x.map((x, i) => {
    const y = trace.y[i];
    return x === null || y === null || y === undefined ? undefined : ([toX(x), toY(y)] as const);
  });
  if (!points.some((point) => point !== undefined)) return "";
  const parts: string[] = [];
  if (trace.fill === "toself") {
    const { color, opacity } = paint(trace.fillcolor ?? INK.grid);
    parts.push(
      element("path", {
        d: pathOf(
          points.map((point) => point && clampTo(box, point)),
          true,
        ),
        fill: color,
        "fill-opacity": opacity,
      }),
    );
  }
  if (trace.mode.includes("lines") && trace.line.width > 0)
    parts.push(
      element("path", {
        d: pathOf(clipLine(box, points)),
        fill: "none",
        stroke: trace.line.color,
        "stroke-width": trace.line.width,
        "stroke-dasharray": dashArray(trace.line.dash, trace.line.width),
        "stroke-linejoin": "round",
      }),
    );
  parts.push(errorBars(trace, panel));
  for (const [i, point] of points.entries()) {
    if (point === undefined) continue;
    // Labels and edge marks may lie just outside the plot.
    if (!isInside(box, point, trace.cliponaxis === false || trace.mode.includes("text") ? 30 : 1)) continue;
    if (trace.mode.includes("markers")) parts.push(markerAt(point, markerStyle(trace, i)));
    if (trace.mode.includes("text")) parts.push(label(trace, i, point));
  }
  return parts.join("");
}

/** Draws vertical error bars. A bar that leaves the plot has no cap at that end. */
function errorBars({ x, y, error_y: bars, marker }: TraceView, { toX, toY, box }: PanelView): string {
  if (bars?.array === undefined) return "";
  const { array, arrayminus = array, width = 4, thickness = 2, color = pick(marker.color, 0) } = bars;
  const strokes = x.flatMap((at, i) => {
    const value = y[i];
    if (at === null || value === null || !(array[i] + arrayminus[i] > 0)) return [];
    const ends = [value - arrayminus[i], value + array[i]].map((end) => [toX(at), toY(end)] as const);
    const caps = ends.filter((end) => isInside(box, end, -0.01));
    return [
      pathOf(clipLine(box, ends)),
      ...caps.map(([across, down]) =>
        pathOf([
          [across - width, down],
          [across + width, down],
        ]),
      ),
    ];
  });
  const d = strokes.join("");
  return d === "" ? "" : element("path", { d, fill: "none", stroke: color, "stroke-width": thickness });
}

/** Radius of a point's hover area, in pixels. */
const TIP_RADIUS = 10;

/** Draws an invisible circle over each marker, with Plotly's hover text as its tooltip. */
function tipsOf({ mode, x, y, text }: TraceView, { toX, toY }: PanelView): string {
  if (!mode.includes("markers")) return "";
  const circles = x.map((at, i) => {
    const value = y[i];
    const tooltip = text[i];
    if (at === null || value === null || value === undefined || tooltip === undefined) return "";
    const attrs = attributes({
      cx: toX(at),
      cy: toY(value),
      r: TIP_RADIUS,
      fill: "#ffffff",
      "fill-opacity": 0,
    });
    return `<circle${attrs}><title>${plainLines(tooltip).map(escapeXml).join("\n")}</title></circle>`;
  });
  return circles.join("");
}

function label(trace: TraceView, i: number, [x, y]: readonly [number, number]): string {
  const { size, color } = trace.textfont;
  const lift = trace.textposition === "top center" ? -6 : size * 0.35;
  return textAt(trace.text[i] ?? "", x, y + lift, { size, color: pick(color, i), anchor: "middle" });
}

/** Returns the marker style of a trace's point `i`. */
export function markerStyle({ marker }: TraceView, i: number): MarkerStyle {
  const { symbol, size, color, line } = marker;
  return {
    symbol: pick(symbol, i),
    size,
    color: pick(color, i),
    lineWidth: line.width,
    lineColor: pick(line.color, i),
  };
}

function bars(trace: TraceView, { toX, toY, box }: PanelView, heights: Map<number, number>): string {
  const { color, line } = trace.marker;
  return trace.x
    .map((x, i) => {
      const y = trace.y[i];
      if (x === null || y === null || y === undefined || y === 0) return "";
      const from = heights.get(x) ?? 0;
      heights.set(x, from + y);
      const [left, top] = clampTo(box, [toX(x - trace.width / 2), toY(from + y)]);
      const [right, bottom] = clampTo(box, [toX(x + trace.width / 2), toY(from)]);
      return element("rect", {
        x: left,
        y: top,
        width: right - left,
        height: bottom - top,
        fill: pick(color, i),
        stroke: pick(line.color, i),
        "stroke-width": line.width,
      });
    })
    .join("");
}

/** Draws heatmap cells with a one-pixel gap. `x` and `y` hold the cell boundaries. */
function cells(trace: TraceView, { toX, toY, box }: PanelView): string {
  const { x, y, z, zmin, zmax, colorscale } = trace;
  return z
    .flatMap((row, j) =>
      row.map((value, i) => {
        if (value === null) return "";
        const [left, low] = clampTo(box, [toX(x[i] ?? 0), toY(y[j] ?? 0)]);
        const [right, high] = clampTo(box, [toX(x[i + 1] ?? 0), toY(y[j + 1] ?? 0)]);
        if (right - left < 1 || low - high < 1) return "";
        const fill = colourAt(colorscale, (value - zmin) / (zmax - zmin));
        return element("rect", {
          x: left + 0.5,
          y: high + 0.5,
          width: right - left - 1,
          height: low - high - 1,
          fill,
        });
      }),
    )
    .join("");
}
