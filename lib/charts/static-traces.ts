/** Traces for the static SVG renderer: lines, bands, markers, text, stacked bars, and heatmap cells. */
import { UsageError } from "../core/errors.ts";
import { colourAt, INK } from "./palette.ts";
import type { PanelView } from "./static-axes.ts";
import { pick, type TraceView } from "./static-view.ts";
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
} from "./svg-marks.ts";
import { plainLines } from "./text.ts";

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

function scatter(trace: TraceView, { toX, toY }: PanelView): string {
  const points = trace.x.map((x, i) => {
    const y = trace.y[i];
    return x === null || y === null || y === undefined ? undefined : ([toX(x), toY(y)] as const);
  });
  if (!points.some((point) => point !== undefined)) return "";
  const parts: string[] = [];
  if (trace.fill === "toself") {
    const { color, opacity } = paint(trace.fillcolor ?? INK.grid);
    parts.push(element("path", { d: pathOf(points, true), fill: color, "fill-opacity": opacity }));
  }
  if (trace.mode.includes("lines") && trace.line.width > 0)
    parts.push(
      element("path", {
        d: pathOf(points),
        fill: "none",
        stroke: trace.line.color,
        "stroke-width": trace.line.width,
        "stroke-dasharray": dashArray(trace.line.dash, trace.line.width),
        "stroke-linejoin": "round",
      }),
    );
  for (const [i, point] of points.entries()) {
    if (point === undefined) continue;
    if (trace.mode.includes("markers")) parts.push(markerAt(point, markerStyle(trace, i)));
    if (trace.mode.includes("text")) parts.push(label(trace, i, point));
  }
  return parts.join("");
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

function bars(trace: TraceView, { toX, toY }: PanelView, heights: Map<number, number>): string {
  const { color, line } = trace.marker;
  return trace.x
    .map((x, i) => {
      const y = trace.y[i];
      if (x === null || y === null || y === undefined || y === 0) return "";
      const from = heights.get(x) ?? 0;
      heights.set(x, from + y);
      const left = toX(x - trace.width / 2);
      return element("rect", {
        x: left,
        y: toY(from + y),
        width: toX(x + trace.width / 2) - left,
        height: toY(from) - toY(from + y),
        fill: pick(color, i),
        stroke: pick(line.color, i),
        "stroke-width": line.width,
      });
    })
    .join("");
}

/** Draws heatmap cells with a one-pixel gap. `x` and `y` hold the cell boundaries. */
function cells(trace: TraceView, { toX, toY }: PanelView): string {
  const { x, y, z, zmin, zmax, colorscale } = trace;
  return z
    .flatMap((row, j) =>
      row.map((value, i) => {
        if (value === null) return "";
        const [left, right] = [toX(x[i] ?? 0), toX(x[i + 1] ?? 0)];
        const [low, high] = [toY(y[j] ?? 0), toY(y[j + 1] ?? 0)];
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
