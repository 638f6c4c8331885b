/**
 * The layout shared by all figures: title, subtitle, warning banner, margins, legend, and caption.
 *
 * A figure is plain Plotly JSON, and building one needs no browser. All positions are computed in pixels up
 * front, so that nothing overlaps. From the top, a figure has its title, subtitle, warning banner, labels for
 * vertical lines, and plot. The legend is outside the plot. The caption is not drawn: it is stored in
 * `layout.meta`.
 */

import type { Annotations, Config, Data, Layout, Legend, Shape } from "plotly-types";
import { captionMeta, type ShortForm, sentences } from "./caption.ts";
import { AS_PANEL, CAVEATS, EXPLAINS_MARKS, type FrameText, SHORT_FORMS, WARNINGS } from "./figure-text.ts";
import { EDGE, heightBelow, isNarrow, legendBelow } from "./narrow.ts";
import { DEFAULT_WIDTH } from "./page-width.ts";
import { INK } from "./palette.ts";
import { FONT_FAMILY, joinLines, plainLines, textWidth, wrap, wrapEvenly } from "./text.ts";

/** A Plotly figure, as plain JSON. */
export interface Figure {
  readonly data: Data[];
  readonly layout: Partial<Layout>;
  readonly config: Partial<Config>;
}

/** A label above the plot, for a vertical line or a shaded region. */
export interface TopLabel {
  readonly text: string;
  readonly color: string;
  /**
   * True if the label names a shaded region, such as the range where a model is unstable. False if it names a
   * vertical line.
   */
  readonly region: boolean;
  /** Horizontal position within the panel, from 0 to 1. */
  readonly fraction: number;
  /** The label's horizontal position as a Plotly axis coordinate (log10 on a log axis). */
  readonly coordinate: number;
}

/** A label with its assigned row above the plot and its horizontal offset in pixels. */
export interface PlacedLabel extends TopLabel {
  readonly row: number;
  readonly shift: number;
}

/** The space that the margins must provide. */
export interface FrameNeeds {
  /** Width of the widest y-axis tick label, in pixels. */
  readonly tickWidth: number;
  readonly labels?: readonly TopLabel[];
  /** Extra space above the plot, not counting `labels`, in pixels. */
  readonly above?: number;
  /** True if marks on the top edge of the plot need a gap below the subtitle. */
  readonly hasTopMarks?: boolean;
  /** Extra space below the x-axis title, in pixels. */
  readonly below?: number;
  /** `right` and `barHeight` are the color bar's width and minimum height, in pixels. */
  readonly right?: number;
  readonly barHeight?: number;
  /** Aspect ratio (height / width) of the plot in a narrow figure with no explicit height. */
  readonly shape?: number;
  /** True if the plot has several rows, so that it keeps its shape however tall the figure becomes. */
  readonly hasRows?: boolean;
}

/** The figure's size and the margins around the plot, in pixels. */
export interface Area {
  readonly width: number;
  readonly height: number;
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/** Height reserved below the plot for the x axis, in pixels. Plotly's axis title needs all of it. */
const BELOW_AXIS = 52;
const DEFAULT_ASPECT_RATIO = 0.62;
/** The height that a narrow figure should not exceed: 3 in, or as much in proportion if it is wider than 3.5 in. */
const MAX_HEIGHT = { pixels: 288, ofWidth: 3 / 3.5 } as const;
/** Height of the flattest plot that is drawn to stay within that limit, relative to its width. */
const MIN_ASPECT_RATIO = 0.45;
const LEGEND_SIZE = 12;
const LEGEND_TEXT_WIDTH = 170;
const LABEL_SIZE = 11;
const LABEL_ROW = 16;
/** Gap between the lowest label and the plot. It leaves space for markers on the plot's top edge. */
const LABEL_GAP = 7;

interface Lines {
  readonly title: readonly string[];
  readonly subtitle: readonly string[];
  readonly warning: readonly string[];
}

/** Returns the title's font size, which is smaller in narrow figures. */
const titleSize = (width: number): number => (isNarrow(width) ? 14 : 17);

const subtitleSize = (width: number): number => (isNarrow(width) ? 11.5 : 13);

/** Returns the font size of the warning banner. Each of its lines is 4 pixels taller. */
const warningSize = (width: number): number => (isNarrow(width) ? 11 : 14);

const warningsOf = ({ warning = [] }: FrameText): string[] => [warning].flat().filter((line) => line !== "");

/**
 * Whether the subtitle explains all marks. The caption does so in a panel, and in a figure that has a note but is narrow
 * or has no title.
 */
const showsMarks = (text: FrameText): boolean =>
  !text[AS_PANEL] &&
  (text.note ? text.title !== "" && !isNarrow(text.width) : text[EXPLAINS_MARKS] !== false);

const showsBriefMarks = (text: FrameText): boolean => text[EXPLAINS_MARKS] ?? text.title !== "";

/** Returns the ways to shorten the caption. There are none without a method of its own to hold the full text. */
function shortFormsOf(text: FrameText): ShortForm[] {
  const repeated = (showsBriefMarks(text) && text.repeatedMarks) || [];
  const forms = [...repeated.map((mark): ShortForm => [mark, ""]), ...(text[SHORT_FORMS] ?? [])];
  return text.method && !text[AS_PANEL] ? forms : [];
}

function linesOf(text: FrameText, width: number, plotWidth: number): Lines {
  const full = width - 2 * EDGE;
  const marks = (showsMarks(text) ? text.marks : showsBriefMarks(text) && text.briefMarks) || [];
  return {
    title: wrapEvenly(text.title, full, titleSize(width), true),
    subtitle: wrap(
      marks.length > 0 ? sentences([text.subtitle, ...marks]) : (text.subtitle ?? ""),
      full,
      subtitleSize(width),
    ),
    warning: wrapEvenly(warningsOf(text).join(" · "), plotWidth - 16, warningSize(width), true),
  };
}

interface LegendParts {
  readonly legendgroup?: string;
  readonly legendgrouptitle?: { readonly text: string };
  readonly name?: string;
  readonly showlegend?: boolean;
}

/** Returns the names of all legend entries and their group headings. */
function legendTexts(data: readonly Data[]): string[] {
  return data
    .map((trace) => trace as LegendParts)
    .filter((trace) => trace.showlegend === true)
    .flatMap((trace) => [trace.name ?? "", trace.legendgrouptitle?.text ?? ""])
    .filter((text) => text !== "");
}

/** Wraps a name so that the legend stays narrow. */
export function legendName(name: string): string {
  return joinLines(wrap(name, LEGEND_TEXT_WIDTH, LEGEND_SIZE));
}

/** Returns the height of the legend as Plotly draws it, in pixels. */
export function legendHeight(data: readonly Data[]): number {
  return legendTexts(data).reduce((sum, text) => sum + 6 + 16 * plainLines(text).length, 14);
}

/** Assigns labels to rows so that they do not overlap, and shifts them to stay inside the panel. */
export function placeLabels(labels: readonly TopLabel[], panelWidth: number): PlacedLabel[] {
  const rows: [number, number][][] = [];
  return [...labels]
    .sort((a, b) => a.fraction - b.fraction)
    .map((label) => {
      const width = textWidth(label.text, LABEL_SIZE) + 10;
      const centre = label.fraction * panelWidth;
      const left = Math.max(0, Math.min(panelWidth - width, centre - width / 2));
      let row = rows.findIndex((taken) => taken.every(([a, b]) => left >= b || left + width <= a));
      if (row < 0) row = rows.push([]) - 1;
      rows[row].push([left, left + width]);
      return { ...label, row, shift: Math.round(left + width / 2 - centre) || 0 };
    });
}

/** Returns the height of the label rows above a panel, in pixels. */
export function labelsHeight(labels: readonly PlacedLabel[]): number {
  return labels.length === 0
    ? 0
    : (1 + Math.max(...labels.map((label) => label.row))) * LABEL_ROW + LABEL_GAP;
}

/**
 * Computes the figure's size and margins from the text and legend that must fit. If the legend is taller than
 * the plot, the figure is made taller, because Plotly would otherwise clip the legend.
 */
export function areaOf(text: FrameText, data: readonly Data[], needs: FrameNeeds): Area {
  const width = text.width ?? DEFAULT_WIDTH;
  const narrow = isNarrow(width);
  const keys = text.floatingLegend || text.labelRoom !== undefined ? [] : data;
  const names = narrow ? [] : legendTexts(keys).flatMap(plainLines);
  const legendWidth = names.length === 0 ? 0 : Math.max(...names.map((n) => textWidth(n, LEGEND_SIZE))) + 62;
  const left = Math.round(narrow ? Math.max(46, needs.tickWidth + 37) : Math.max(58, needs.tickWidth + 46));
  const right = Math.round(Math.max(narrow ? EDGE : 24, legendWidth, needs.right ?? 0, text.labelRoom ?? 0));
  const plotWidth = width - left - right;
  const lines = linesOf(text, width, plotWidth);
  const labels = labelsHeight(placeLabels(needs.labels ?? [], plotWidth));
  const top =
    (narrow && labels > 0 && lines.title.length + lines.subtitle.length === 0 ? 2 : 12) +
    lines.title.length * 22 +
    (lines.subtitle.length > 0 ? lines.subtitle.length * 17 + 4 : 0) +
    (lines.warning.length > 0 ? lines.warning.length * (warningSize(width) + 4) + 18 : 0) +
    Math.max(labels, needs.hasTopMarks && lines.subtitle.length > 0 ? LABEL_GAP + 2 : 0) +
    (needs.above ?? 0) +
    (lines.title.length > 0 ? 12 : 0);
  const legend = narrow ? heightBelow(keys, width, right, text.legendTitle) : 4;
  const bottom = BELOW_AXIS + (needs.below ?? 0) + legend;
  const beside = (narrow ? 0 : legendHeight(keys)) + (needs.barHeight ?? 0);
  const shaped = (plotWidth + (text.labelRoom ?? 0)) * (needs.shape ?? DEFAULT_ASPECT_RATIO);
  const free = Math.max(MAX_HEIGHT.pixels, MAX_HEIGHT.ofWidth * width) - top - bottom;
  const plotHeight = Math.round(
    needs.hasRows ? shaped : Math.min(shaped, Math.max(free, MIN_ASPECT_RATIO * plotWidth)),
  );
  const usual = narrow ? top + plotHeight + bottom : 500;
  const height = Math.max(text.height ?? usual, top + Math.max(beside, narrow ? 80 : 0) + bottom);
  return { width, height, left, right, top, bottom };
}

/**
 * Returns the title's top padding. Plotly draws a multi-line title about half a line higher, which would clip
 * the first line without extra padding.
 */
export function titlePad(lines: number, size = 17): number {
  return 16 + Math.min(1, lines - 1) * size * 0.65;
}

/** Returns an annotation positioned by a pixel offset from the plot. */
function pixelAnnotation(
  lines: readonly string[],
  place: { x: number; y: number; xshift: number; yshift: number; xanchor: "left" | "center" },
  font: { size: number; color: string; weight?: "bold" },
): Partial<Annotations> {
  return {
    text: joinLines(lines),
    showarrow: false,
    xref: "paper",
    yref: "paper",
    yanchor: "bottom",
    align: place.xanchor === "left" ? "left" : "center",
    borderpad: 0,
    ...place,
    font,
  };
}

/** Converts placed labels to annotations. `panel.top` is the panel's top edge in paper coordinates. */
export function labelAnnotations(
  labels: readonly PlacedLabel[],
  panel: { readonly xref: string; readonly top: number },
): Partial<Annotations>[] {
  return labels.map((label) => ({
    text: joinLines([label.text]),
    showarrow: false,
    xref: panel.xref as "x",
    yref: "paper",
    x: label.coordinate,
    xshift: label.shift,
    xanchor: "center",
    y: panel.top,
    yanchor: "bottom",
    yshift: LABEL_GAP + label.row * LABEL_ROW,
    borderpad: 0,
    font: { size: LABEL_SIZE, color: label.color },
  }));
}

function banner(
  lines: readonly string[],
  offset: number,
  size: number,
): { shapes: Partial<Shape>[]; annotations: Partial<Annotations>[] } {
  if (lines.length === 0) return { shapes: [], annotations: [] };
  const height = lines.length * (size + 4) + 8;
  const band: Partial<Shape> = {
    type: "rect",
    name: "warning",
    xref: "paper",
    yref: "paper",
    x0: 0,
    x1: 1,
    ysizemode: "pixel",
    yanchor: 1,
    y0: offset,
    y1: offset + height,
    fillcolor: INK.alarm,
    line: { width: 0, color: INK.alarm },
    layer: "above",
  };
  const annotation = pixelAnnotation(
    lines,
    { x: 0.5, y: 1, xshift: 0, yshift: offset + 4, xanchor: "center" },
    { size, color: "#ffffff", weight: "bold" },
  );
  return { shapes: [band], annotations: [annotation] };
}

/** Builds the Plotly layout for the given traces, except for the axes. */
export function baseLayout(
  text: FrameText,
  data: readonly Data[],
  area: Area,
  needs: FrameNeeds,
): Partial<Layout> {
  const lines = linesOf(text, area.width, area.width - area.left - area.right);
  const labels = labelsHeight(placeLabels(needs.labels ?? [], area.width - area.left - area.right));
  const warning = banner(lines.warning, labels + (needs.above ?? 0) + 6, warningSize(area.width));
  const outwards = -(area.left - EDGE);
  const annotations: Partial<Annotations>[] = [...warning.annotations];
  if (lines.subtitle.length > 0) {
    const yshift = area.top - 12 - lines.title.length * 22 - lines.subtitle.length * 17 - 2;
    const place = { x: 0, y: 1, xshift: outwards, yshift, xanchor: "left" as const };
    annotations.push(
      pixelAnnotation(lines.subtitle, place, { size: subtitleSize(area.width), color: INK.muted }),
    );
  }
  return {
    ...captionMeta(
      {
        marks: showsMarks(text) ? [] : (text.marks ?? []),
        note: sentences([text.note]),
        caveats: text[CAVEATS] ?? [],
        warnings: [...(isNarrow(area.width) ? warningsOf(text) : []), ...(text[WARNINGS] ?? [])],
        method: text.method ?? "",
      },
      shortFormsOf(text),
    ),
    width: area.width,
    height: area.height,
    margin: { l: area.left, r: area.right, t: area.top, b: area.bottom, pad: 0 },
    title: {
      text: joinLines(lines.title),
      font: { size: titleSize(area.width), color: INK.text, weight: "bold" },
      xref: "container",
      x: 0,
      xanchor: "left",
      yref: "container",
      y: 1,
      yanchor: "top",
      pad: { l: EDGE, t: titlePad(lines.title.length, titleSize(area.width)), r: 0, b: 0 },
    },
    font: { family: FONT_FAMILY, size: 12, color: INK.text },
    paper_bgcolor: INK.paper,
    plot_bgcolor: INK.paper,
    showlegend: text.labelRoom === undefined && legendTexts(data).length > 0,
    legend:
      isNarrow(area.width) && !text.floatingLegend
        ? bottomLegend(data, area, needs, text.legendTitle)
        : LEGEND,
    hovermode: "closest",
    hoverlabel: { align: "left", font: { size: 12 } },
    annotations,
    shapes: warning.shapes,
  };
}

/** Positions the legend below the x-axis title, aligned with the figure's left edge. */
function bottomLegend(data: readonly Data[], area: Area, needs: FrameNeeds, title = ""): Partial<Legend> {
  const plot = { width: area.width - area.left - area.right, height: area.height - area.top - area.bottom };
  const x = -(area.left - EDGE) / plot.width;
  const y = -(BELOW_AXIS + (needs.below ?? 0) - 4) / plot.height;
  const heading = { text: joinLines([title]), side: "top", font: { size: LEGEND_SIZE } } as const;
  return { ...LEGEND, ...legendBelow(data, area, { x, y }), ...(title !== "" && { title: heading }) };
}

const LEGEND: Partial<Legend> = {
  orientation: "v",
  x: 1.01,
  xanchor: "left",
  y: 1,
  yanchor: "top",
  font: { size: LEGEND_SIZE, color: INK.text, family: FONT_FAMILY },
  tracegroupgap: 3,
  bgcolor: "rgba(255,255,255,0)",
  itemsizing: "trace",
};

/**
 * Plotly config that disables the logo, cloud upload, and math typesetting, which would fetch remote scripts.
 */
export const CONFIG: Partial<Config> = {
  displaylogo: false,
  responsive: true,
  typesetMath: false,
  showSendToCloud: false,
  modeBarButtonsToRemove: ["select2d", "lasso2d", "autoScale2d"],
};
