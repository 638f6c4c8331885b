/**
 * Renders figures as static SVG, deterministically and without a browser. Notebooks show the static SVG in
 * viewers that do not run scripts.
 *
 * The renderer supports only the Plotly features that Protolab's figure builders use: lines, bands, markers,
 * error bars, text, stacked bars, heatmaps, linear and log axes, legends, annotations, and shapes.
 */
import { UsageError } from "../../core/errors.ts";
import { captionParts, sentences } from "../caption.ts";
import { type Figure, titlePad } from "../figure.ts";
import { FONT_FAMILY, plainLines } from "../text.ts";
import { type Box, backdrop, drawAxes, type PanelView, panelOf } from "./axes.ts";
import { colourBar, legend } from "./keys.ts";
import { dashArray, element, escapeXml, num, paint, pathOf, textAt, textHeight } from "./marks.ts";
import { drawTraces } from "./traces.ts";
import { axisKey, type LayoutView, plotBox, type TraceView, viewOf } from "./view.ts";

/**
 * Renders a Protolab figure as SVG without a browser.
 *
 * @param figure the result of a figure builder
 * @returns a complete SVG document that uses only shapes, text, and presentation attributes
 * @throws UsageError for a trace type or axis that the builders never produce
 * @example
 * staticSvg(cdfFigure({ title: "T", x: { name: "latency", dimension: "time" }, series: [{ name: "a", samples: [0.001, 0.002] }] })).startsWith("<svg "); // => true
 */
export function staticSvg(figure: Figure): string {
  return drawSvg(figure, false);
}

/** Like `staticSvg`, but adds tooltips to the points. */
export const svgWithTips = (figure: Figure): string => drawSvg(figure, true);

function drawSvg(figure: Figure, tips: boolean): string {
  const { traces, layout } = viewOf(figure);
  const { width, height } = layout;
  const plot = plotBox(layout);
  const panels = panelsOf(traces, layout, plot);
  const shapes = (below: boolean) =>
    layout.shapes
      .filter((shape) => (shape.layer === "below") === below)
      .map((shape) => shapeOf(shape, layout, panels, plot));
  const ofPanel = (key: string) => traces.filter((trace) => keyOf(trace) === key);
  const parts = [
    element("rect", { x: 0, y: 0, width, height, fill: layout.paper_bgcolor }),
    ...[...panels.values()].map((panel) => backdrop(panel, layout)),
    ...shapes(true),
    ...[...panels].map(([key, panel]) => drawTraces(ofPanel(key), panel, tips)),
    ...[...panels.values()].map(drawAxes),
    ...shapes(false),
    ...traces.filter((trace) => trace.showscale === true).map((trace) => colourBar(trace, plot)),
    ...layout.annotations.map((note) => annotation(note, panels, plot)),
    layout.showlegend ? legend(traces, plot, layout) : "",
    title(layout),
  ];
  const name = escapeXml(plainLines(layout.title.text).join(" "));
  const size = `width="${num(width)}" height="${num(height)}" viewBox="0 0 ${num(width)} ${num(height)}"`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="${FONT_FAMILY}" role="img" aria-label="${name}">`,
    `<title>${name}</title>`,
    ...descriptions(figure),
    ...parts.filter((part) => part !== ""),
    "</svg>",
    "",
  ].join("\n");
}

/** Keeps the caption's explanation and its warnings with the image, for screen readers and for checks. */
function descriptions(figure: Figure): string[] {
  const { note, marks, caveats, warnings } = captionParts(figure);
  const texts = [
    ["caption", sentences([note, ...marks])],
    ["caveat", sentences(caveats)],
    ...warnings.map((text) => ["warning", text]),
  ];
  return texts.map(([kind, text]) => text && `<desc class="${kind}">${escapeXml(text)}</desc>`);
}

function keyOf(trace: TraceView): string {
  return `${trace.xaxis} ${trace.yaxis}`;
}

function panelsOf(traces: readonly TraceView[], layout: LayoutView, plot: Box): Map<string, PanelView> {
  const panels = new Map<string, PanelView>();
  for (const trace of traces) {
    const key = keyOf(trace);
    if (panels.has(key)) continue;
    const x = layout.axes[axisKey(trace.xaxis)];
    const y = layout.axes[axisKey(trace.yaxis)];
    if (x === undefined || y === undefined)
      throw new UsageError(`staticSvg: figure must have axes for each trace, got none for ${key}`);
    panels.set(key, panelOf(x, y, plot));
  }
  return panels;
}

type ShapeView = LayoutView["shapes"][number];
type NoteView = LayoutView["annotations"][number];

const panelAt = (ref: string, panels: ReadonlyMap<string, PanelView>): PanelView | undefined =>
  [...panels].find(([key]) => key.split(" ").includes(ref))?.[1];

/** Converts an x value in axis or paper coordinates to pixels. */
function xOf(ref: string, value: number, panels: ReadonlyMap<string, PanelView>, plot: Box): number {
  const panel = panelAt(ref, panels);
  return ref === "paper" || panel === undefined ? plot.left + value * plot.width : panel.toX(value);
}

function shapeOf(
  shape: ShapeView,
  layout: LayoutView,
  panels: ReadonlyMap<string, PanelView>,
  plot: Box,
): string {
  const toY = (y: number) =>
    shape.ysizemode === "pixel"
      ? plot.top + (1 - (shape.yanchor ?? 0)) * plot.height - y
      : plot.top + (1 - y) * plot.height;
  const ends = [shape.x0, shape.x1].map((x) => xOf(shape.xref, x, panels, plot));
  const { left, width: across } = panelAt(shape.xref, panels)?.box ?? { left: 0, width: layout.width };
  if (ends.every((x) => x < left - 1) || ends.every((x) => x > left + across + 1)) return "";
  const [x0, x1] = ends.map((x) => Math.min(left + across, Math.max(left, x)));
  const [y0, y1] = [shape.y0, shape.y1].map(toY);
  if (shape.type === "line") {
    const { color, width, dash } = shape.line;
    const ends = [[x0, y0] as const, [x1, y1] as const];
    return element("path", {
      d: pathOf(ends),
      stroke: color,
      "stroke-width": width,
      "stroke-dasharray": dashArray(dash, width),
    });
  }
  const { color, opacity } = paint(shape.fillcolor ?? layout.paper_bgcolor);
  const box = {
    x: Math.min(x0, x1),
    y: Math.min(y0, y1),
    width: Math.abs(x1 - x0),
    height: Math.abs(y1 - y0),
  };
  return element("rect", { ...box, fill: color, "fill-opacity": opacity, class: shape.name });
}

function annotation(note: NoteView, panels: ReadonlyMap<string, PanelView>, plot: Box): string {
  const panel = panelAt(note.xref, panels);
  if (panel !== undefined && (note.x < panel.x.range[0] || note.x > panel.x.range[1])) return "";
  // On a log axis, Plotly positions annotations by their logarithm but shapes by their value.
  const x = xOf(note.xref, panel?.x.type === "log" ? 10 ** note.x : note.x, panels, plot) + note.xshift;
  const { size, color, weight } = note.font;
  const scaled = panelAt(note.yref ?? "paper", panels);
  const [low, high] = scaled?.y.range ?? [0, 1];
  if (scaled !== undefined && (note.y < low || note.y > high)) return "";
  const box = scaled?.box ?? plot;
  const above = { top: 0, middle: 0.5 }[note.yanchor ?? ""] ?? 1;
  const y = box.top + (1 - (note.y - low) / (high - low)) * box.height;
  const top = y - note.yshift - above * textHeight(note.text, size);
  const anchor = note.xanchor === "left" ? "start" : note.xanchor === "right" ? "end" : "middle";
  return textAt(note.text, x, top + size, { size, color, anchor, bold: weight === "bold" });
}

function title({ title: { text, font, pad } }: LayoutView): string {
  // Undo the extra padding that `titlePad` adds for multi-line titles. Only Plotly needs that padding.
  const baseline = pad.t + titlePad(1) - titlePad(plainLines(text).length, font.size) + 0.72 * font.size;
  return textAt(text, pad.l, baseline, { size: font.size, color: font.color, bold: true });
}
