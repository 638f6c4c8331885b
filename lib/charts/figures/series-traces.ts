/** Draws one panel of a line chart: simulated and measured points, their intervals, and model lines. */

import type { Dash, Data, Shape } from "plotly-types";
import { type Axis, coordinate, fractionAt, valueText } from "../axis.ts";
import { paler, withOpacity } from "../color.ts";
import type { TopLabel } from "../figure.ts";
import type { LineLabel } from "../line-labels.ts";
import { INK, type SeriesStyle } from "../palette.ts";
import { escapeText } from "../text.ts";
import { atTop, boundMarks, edgeWords, overloadMarks } from "./overload-marks.ts";
import { targetTrace, toleranceTraces } from "./reference-traces.ts";
import {
  type EstimatePoint,
  hasPrediction,
  limitsOf,
  type PanelInput,
  runs,
  type SeriesLine,
  type Support,
  stretchesOf,
  supportAt,
} from "./series-input.ts";
import { hasSeveralSeries, labelOf, type Styling, styleOf } from "./series-style.ts";
import type { ValueLines } from "./tooltips.ts";
import { valueLines } from "./tooltips.ts";
import { band, filled, trace } from "./traces.ts";
import { LIMIT_LINE, shade, unstableRegions, verticalLine } from "./unstable-regions.ts";

export { type Styling, styleLines, styleOf } from "./series-style.ts";

/** The traces, labels, and shapes of one panel. */
export interface Panel {
  readonly data: Data[];
  readonly labels: TopLabel[];
  readonly shapes: Partial<Shape>[];
}

/** The legend's label for data points. */
export type PointWord = "simulated" | "measured";

/** A panel's axes and their Plotly IDs. */
export interface PanelAxes {
  readonly x: Axis;
  readonly y: Axis;
  readonly xref: string;
  readonly yref: string;
  /** Vertical extent of the panel in paper coordinates, for drawing vertical lines. */
  readonly domain: readonly [number, number];
  /** Confidence level in percent, shown in tooltips. */
  readonly level: number;
  readonly points: PointWord;
  /** Whether the panel is too small for rings around coinciding markers. The lower ones then only peek out. */
  readonly isSmall?: boolean;
}

/** Draws one panel. Bands are drawn first, so that they do not cover the points of other series. */
export function drawPanel(
  lines: readonly SeriesLine[],
  input: PanelInput,
  axes: PanelAxes,
  styling: Styling,
): Panel {
  const all = lines.flatMap((line) => unstableRegions(line, axes, styling));
  const regions = all.filter(
    (region, i) => all.findIndex((r) => r.text === region.text && r.from === region.from) === i,
  );
  // With several series, shading one model's unstable range would cover the valid points of the others.
  const shaded = hasSeveralSeries(styling) ? [] : regions;
  const knees = (input.knees ?? []).map((knee) => ({
    at: knee.x / axes.x.factor,
    text: `${knee.label ?? "knee"}: ${valueText(axes.x, knee.x)}`,
  }));
  const rankOf = (i: number): number =>
    lines[i].isBanded || lines[i].isScatter || input.tolerance
      ? 0
      : Math.min(2, hiddenBy(lines[i], lines.slice(i + 1), axes));
  // Errors all lie near zero, so their series stand side by side.
  const spacingOf = (i: number): Spacing => ({
    rank: rankOf(i),
    isOnTop: !axes.isSmall && lines.some((_, earlier) => earlier < i && rankOf(earlier) > 0),
    shift: input.tolerance ? Math.min(SHIFT, 0.07 / lines.length) * (i - (lines.length - 1) / 2) : 0,
  });
  return {
    data: [
      ...toleranceTraces(input, axes),
      ...lines.flatMap(stretchesOf).flatMap((line) => bandTraces(line, axes, styling)),
      ...lines.flatMap((line) => rangeTraces(line, axes, styling)),
      ...lines.flatMap((line) => modelTrace(line, axes, styling)),
      ...lines.flatMap((line) => measuredTrace(line, axes, styling)),
      ...lines.flatMap((line, i) =>
        stretchesOf(line).flatMap((part) =>
          simulatedTrace(
            part,
            axes,
            styling,
            spacingOf(i),
            valueLines(line, lines, axes.y, `${axes.level}% interval`),
          ),
        ),
      ),
      ...lines.flatMap((line) => warningMarks(line, axes, styling)),
      ...lines.flatMap((line) => unstableMarks(line, axes, styling)),
      ...lines.flatMap((line, i) =>
        overloadMarks(line, styling, atTop(line.overloaded, axes), lines.slice(i + 1)),
      ),
      ...lines.flatMap((line, i) =>
        boundMarks(line, styling, atPoints(line.bounds, axes), lines.slice(i + 1)),
      ),
      ...edgeWords(lines, styling, axes),
      ...targetTrace(input, axes),
    ],
    labels: [
      ...regions.flatMap(({ from, to, limits, text, color }) => {
        if (text === "") return [];
        const [left, right] = limits.length > 0 ? [limits[0], limits[0]] : [from, to];
        return [{ ...labelOver(axes.x, left, right, text, color), region: true }];
      }),
      ...knees.map(({ at, text }) => labelOver(axes.x, at, at, text, INK.text)),
    ],
    shapes: [
      ...shaded.map((region) => shade(region, axes)),
      ...regions.flatMap(({ limits, color }) =>
        limits.map((at) => verticalLine("saturation", at, { ...LIMIT_LINE, color }, axes)),
      ),
      ...knees.map(({ at }) => verticalLine("knee", at, { color: INK.text, width: 1.4, dash: "dot" }, axes)),
    ],
  };
}

function labelOver(x: Axis, from: number, to: number, text: string, color: string): TopLabel {
  const position = (coordinate(x, from) + coordinate(x, to)) / 2;
  return {
    text,
    color,
    region: false,
    fraction: (fractionAt(x, from) + fractionAt(x, to)) / 2,
    coordinate: position,
  };
}

/** Formats a point's tooltip. */
function hoverText(
  head: string,
  axes: PanelAxes,
  x: number,
  values: readonly string[],
  settings = "",
): string {
  const position = `${axes.x.name} ${valueText(axes.x, x)}`;
  return [head, settings, position, ...values]
    .filter((line) => line !== "")
    .map(escapeText)
    .join("<br>");
}

function heading(line: SeriesLine, source: string): string {
  return [line.series, line.measure, source].filter((word) => word !== "").join(" · ");
}

/** Returns the name, the axes, and the legend group of one of a line's traces. */
const partOf = (line: SeriesLine, source: string, axes: PanelAxes, styling: Styling): object => ({
  name: escapeText(heading(line, source)),
  xaxis: axes.xref,
  yaxis: axes.yref,
  legendgroup: styleOf(styling, line).name,
});

/** Draws the confidence intervals of a long line as filled bands. An isolated interval is a bar. */
function bandTraces(line: SeriesLine, axes: PanelAxes, styling: Styling): Data[] {
  if (!line.isBanded) return [];
  const { color } = styleOf(styling, line).style;
  return runs(line.simulated, ({ low, high }) => low !== undefined && high !== undefined).map(
    ({ from, to }) =>
      band(line.simulated.slice(from, to + 1), axes, {
        ...partOf(line, "interval", axes, styling),
        ...(from === to ? { line: { color, width: 2 } } : filled(color, 0.2)),
      }),
  );
}

/** Returns the line style of the bar that shows the range of single runs. */
export const rangeLine = (color: string): { color: string; width: number } => ({
  color: withOpacity(color, 0.25),
  width: 9,
});

/** Draws the range of single runs as a pale bar behind each simulated point that has one. */
function rangeTraces(line: SeriesLine, axes: PanelAxes, styling: Styling): Data[] {
  const { color } = styleOf(styling, line).style;
  const parts = { ...partOf(line, "single runs", axes, styling), line: rangeLine(color) };
  return line.simulated.flatMap(({ x, range }) =>
    range === undefined
      ? []
      : trace(
          range.map(() => x / axes.x.factor),
          range.map((end) => end / axes.y.factor),
          parts,
        ),
  );
}

/** Returns the style of the line that connects simulated points. It has no width if the models pass through them. */
export function connectorOf(line: SeriesLine, styling: Styling): { color: string; width: number } {
  const { color } = styleOf(styling, line).style;
  return { color, width: line.simulated.length < 2 || line.isScatter || !styling.joinsPoints ? 0 : 1.8 };
}

/** Requests a line's label. With several metrics, it names any but the mean. */
function labelFor(line: SeriesLine, styling: Styling): { meta?: LineLabel } {
  const { name, style } = styleOf(styling, line);
  const measure = styling.fills.size > 1 && line.measure !== "mean" ? line.measure : "";
  const label = `${labelOf(name, styling)} ${measure}`.trim();
  return label === "" ? {} : { meta: { label, color: style.color } };
}

/** Returns the Plotly marker with the given symbol. */
export function markerOf(symbol: string, color: string, size = 6): object {
  return { symbol, size, color, line: { width: 1.2, color } };
}

/**
 * Returns the marker of measurements. Its shape differs from all simulated markers, and between series. It is
 * pale and drawn behind them, so that both show where they coincide.
 */
export function measuredMarker(styling: Styling, style: SeriesStyle, fill = ""): object {
  const symbol = MEASURED_SYMBOLS[[...styling.colours.values()].indexOf(style) % MEASURED_SYMBOLS.length];
  const color = fill === "" ? paler(style.color, 0.45) : style.color;
  // A fitted point lies on the simulation's dot, so its hollow star must be larger than that.
  return {
    ...markerOf(`${symbol}${fill}`, color, fill === "-open" ? 17 : 12),
    line: { width: 0.8, color: INK.text },
  };
}

const MEASURED_SYMBOLS = ["star", "hexagram", "star-diamond", "star-square"];

/** Returns Plotly's error bars for the points. Infinite bounds end at the edge of the plot. */
function errorBars(points: readonly EstimatePoint[], { y }: PanelAxes, color: string): object {
  if (points.every((point) => point.low === undefined)) return {};
  const length = (point: EstimatePoint, end: number | undefined, edge: number): number => {
    if (end === undefined) return 0;
    const isDrawable = Number.isFinite(end) && (!y.log || end > 0);
    return Math.abs((isDrawable ? end / y.factor : edge) - point.y / y.factor);
  };
  const array = points.map((point) => length(point, point.high, y.range[1]));
  const arrayminus = points.map((point) => length(point, point.low, y.range[0]));
  return { error_y: { type: "data", symmetric: false, array, arrayminus, color, thickness: 1, width: 3 } };
}

const atPoints = (points: readonly EstimatePoint[], axes: PanelAxes): object => ({
  x: points.map((p) => p.x / axes.x.factor),
  y: points.map((p) => p.y / axes.y.factor),
  xaxis: axes.xref,
  yaxis: axes.yref,
});

/** Returns the positions and tooltips of a trace of points. Their settings name the series, if they have any. */
function pointsTrace(
  line: SeriesLine,
  source: string,
  points: readonly EstimatePoint[],
  axes: PanelAxes,
  values: ValueLines,
  origin: string = source,
): object {
  const headOf = ({ settings }: EstimatePoint): string =>
    heading(settings === undefined ? line : { ...line, series: "" }, origin);
  return {
    type: "scatter",
    name: escapeText(heading(line, source)),
    ...atPoints(points, axes),
    showlegend: false,
    text: points.map((point) => hoverText(headOf(point), axes, point.x, values(point), point.settings)),
    hoverinfo: "text",
  };
}

/** Number of points from which markers are small, so that they do not merge. */
const CROWDED = 25;

/** Distance between series that stand side by side, as a fraction of the x axis. */
const SHIFT = 0.023;

/** Keeps the markers of coinciding lines visible. */
interface Spacing {
  /** The number of smaller markers that are drawn inside this one. */
  readonly rank: number;
  /** Whether the marker may lie on a larger one. It then gets a white edge. */
  readonly isOnTop: boolean;
  /** Sideways offset, as a fraction of the x axis. */
  readonly shift: number;
}

function simulatedTrace(
  line: SeriesLine,
  axes: PanelAxes,
  styling: Styling,
  { rank, isOnTop, shift }: Spacing,
  values: ValueLines,
): Data[] {
  if (line.simulated.length === 0) return [];
  const { name, style, fill } = styleOf(styling, line);
  const connector = connectorOf(line, styling);
  return [
    {
      ...pointsTrace(
        line,
        axes.points,
        line.simulated,
        axes,
        values,
        styling.isOfAnyOrigin ? "" : axes.points,
      ),
      ...(line.isBanded ? {} : errorBars(line.simulated, axes, style.color)),
      mode: connector.width === 0 ? "markers" : line.isBanded ? "lines" : "lines+markers",
      legendgroup: name,
      line: connector,
      ...labelFor(line, styling),
      ...(shift !== 0 && { x: line.simulated.map(({ x }) => shifted(axes.x, x / axes.x.factor, shift)) }),
      marker: {
        ...markerOf(
          `${style.symbol}${fill}`,
          style.color,
          (line.simulated.length < CROWDED ? 6 : 3) + (axes.isSmall ? 2.5 : 5) * rank,
        ),
        ...(isOnTop && fill === "" && { line: { width: 0.9, color: INK.paper } }),
      },
    } as Data,
  ];
}

const shifted = ({ log, range: [low, high] }: Axis, at: number, fraction: number): number =>
  log ? at * (high / low) ** fraction : at + fraction * (high - low);

function measuredTrace(line: SeriesLine, axes: PanelAxes, styling: Styling): Data[] {
  const { name, style, fill } = styleOf(styling, line);
  return byFitting(line.measured).map(
    (points, i) =>
      ({
        ...pointsTrace(line, line.measuredName, points, axes, valueLines(line, [], axes.y, "interval")),
        ...errorBars(points, axes, INK.text),
        mode: "markers",
        legendgroup: name,
        marker: measuredMarker(styling, style, points[0].fitted ? "-open" : fill),
        ...(i === 0 && line.simulated.length === 0 && labelFor(line, styling)),
      }) as Data,
  );
}

/** Separates the fitted points from the others, which need another marker. Omits an empty group. */
export const byFitting = (points: readonly EstimatePoint[]): EstimatePoint[][] =>
  [false, true]
    .map((is) => points.filter(({ fitted = false }) => fitted === is))
    .filter(({ length }) => length > 0);

/** The dash pattern of a model that does not pass through all points. */
export const MODEL_DASH = "3px,2.5px";

/** Returns the style of a model's line. It is solid only if it stands for the simulated points, or if there are none. */
export function modelStroke(
  line: SeriesLine,
  styling: Styling,
): { color: string; width: number; dash: Dash } {
  const { name, style } = styleOf(styling, line);
  const usual = styling.followsModels ? "solid" : MODEL_DASH;
  const dash = (styling.extraDashes.get(line.measure) ?? styling.dashes.get(name) ?? usual) as Dash;
  return { color: style.color, width: dash === "solid" ? 2 : styling.followsModels ? 1.5 : 1.2, dash };
}

/** Cuts a model's points into stretches with the same support. Neighboring stretches share a point. */
function bySupport<Point extends { readonly x: number }>(points: Point[], support: Support | undefined) {
  if (support === undefined || points.length < 2) return [{ kind: "simulated" as const, part: points }];
  const kinds = points.slice(1).map(({ x }, i) => supportAt(support, (points[i].x + x) / 2));
  const starts = [...kinds.keys()].filter((i) => kinds[i] !== kinds[i - 1]);
  return starts.map((from, i) => ({
    kind: kinds[from],
    part: points.slice(from, (starts[i + 1] ?? kinds.length) + 1),
  }));
}

/**
 * Draws the model as a line, with gaps where it is unstable or does not apply. A prediction without a neighbor is
 * a short horizontal stroke.
 */
function modelTrace(line: SeriesLine, axes: PanelAxes, styling: Styling): Data[] {
  if (!hasPrediction(line)) return [];
  const { style } = styleOf(styling, line);
  const points = [
    ...line.model.map((p) => ({ x: p.x, y: "unstable" in p ? null : p.y })),
    ...line.modelGaps.map((x) => ({ x, y: null })),
  ].sort((a, b) => a.x - b.x);
  const head = heading(line, "model");
  const stroke = modelStroke(line, styling);
  const traceOf = (part: typeof points): Data =>
    trace(
      part.map((p) => p.x / axes.x.factor),
      part.map((p) => (p.y === null ? null : p.y / axes.y.factor)),
      {
        ...partOf(line, "model", axes, styling),
        text: part.map(({ x, y }) =>
          y === null ? "" : hoverText(head, axes, x, [`${axes.y.name} ${valueText(axes.y, y)}`]),
        ),
        hoverinfo: "text",
      },
    );
  const isolated = runs(points, (p) => p.y !== null).flatMap(({ from, to }) =>
    from === to ? [points[from]] : [],
  );
  const isLabeled =
    !styling.joinsPoints || !(line.simulated.length > 0 || styling.extraDashes.has(line.measure));
  const strokes = {
    simulated: stroke,
    confirmed: { ...stroke, width: 0.9, dash: "solid" },
    neither: { ...stroke, width: 1.2, dash: "1px,3px" },
  };
  const { support } = line;
  const traced = points.filter(({ x }) => support?.confirmed.includes(x) && !support.simulated.includes(x));
  return [
    ...bySupport(points, support).map(({ kind, part }, i, all) => ({
      ...traceOf(part),
      connectgaps: false,
      line: strokes[kind],
      ...(isLabeled && i === all.length - 1 && labelFor(line, styling)),
    })),
    ...(traced.length === 0
      ? []
      : [{ ...traceOf(traced), mode: "markers", marker: markerOf("diamond-open", style.color, 7) }]),
    ...(isolated.length === 0
      ? []
      : [{ ...traceOf(isolated), mode: "markers", marker: markerOf("line-ew-open", style.color, 14) }]),
  ] as Data[];
}

/** Returns the unstable points of a model whose saturation point is unknown. Each gets a cross. */
export function crossesOf({ model, overloaded }: SeriesLine): { x: number; unstable: string }[] {
  const unmarked = model.filter(({ x }) => !overloaded.includes(x));
  return limitsOf(model).length > 0 ? [] : unmarked.flatMap((point) => ("unstable" in point ? [point] : []));
}

/** Draws crosses on the top edge. Their tooltips give the reason why the model is unstable. */
function unstableMarks(line: SeriesLine, axes: PanelAxes, styling: Styling): Data[] {
  const points = crossesOf(line);
  if (points.length === 0) return [];
  const { color } = styleOf(styling, line).style;
  const xs = points.map((p) => p.x);
  return [
    trace([], [], {
      ...partOf(line, "model unstable", axes, styling),
      ...atTop(xs, axes),
      mode: "markers",
      cliponaxis: false,
      marker: { symbol: "x", size: 7, color, line: { width: 0, color } },
      text: points.map((p) => hoverText(heading(line, "model"), axes, p.x, [`unstable: ${p.unstable}`])),
      hoverinfo: "text",
    }),
  ];
}

/** Circles the points that a warning concerns. */
function warningMarks(line: SeriesLine, axes: PanelAxes, styling: Styling): Data[] {
  const points = line.simulated.filter(({ warned }) => warned);
  const marker = {
    symbol: "circle",
    size: 13,
    color: "rgba(0,0,0,0)",
    line: { width: 0.8, color: INK.text },
  };
  const parts = { mode: "markers", marker, hoverinfo: "skip", legendgroup: styleOf(styling, line).name };
  return points.length === 0
    ? []
    : [{ type: "scatter", name: "warning", showlegend: false, ...atPoints(points, axes), ...parts } as Data];
}

/** Distance within which one marker hides another, as a fraction of each axis. */
const HIDING = 0.012;

/** Counts the later lines that hide at least three quarters of the points of a line. The line then gets larger marks, which show around theirs. */
export function hiddenBy({ simulated }: SeriesLine, later: readonly SeriesLine[], axes: PanelAxes): number {
  const isNear = (a: EstimatePoint, b: EstimatePoint): boolean =>
    (["x", "y"] as const).every((key) => {
      const [one, other] = [a, b].map((point) => fractionAt(axes[key], point[key] / axes[key].factor));
      return Math.abs(one - other) < HIDING;
    });
  return later.filter(
    (other) =>
      simulated.filter((a) => other.simulated.some((b) => isNear(a, b))).length >=
      0.75 * (simulated.length || 1),
  ).length;
}
