/** Draws one panel of a line chart: simulated points, confidence bands, model lines, and markers. */
import type { Dash, Data, Shape } from "plotly.js";
import { DomainError, show } from "../core/errors.ts";
import { type Axis, coordinate, fractionAt, valueText } from "./axis.ts";
import { withOpacity } from "./colour.ts";
import { legendName, type TopLabel } from "./figure.ts";
import { INK, type SeriesStyle, seriesStyles } from "./palette.ts";
import type { PanelInput, SeriesLine } from "./series-input.ts";
import { escapeText } from "./text.ts";

/**
 * The styles of a chart's lines. Color encodes the series, and marker fill encodes the metric. With a single
 * series, color encodes the metric instead.
 */
export interface Styling {
  readonly colours: ReadonlyMap<string, SeriesStyle>;
  readonly fills: ReadonlyMap<string, string>;
  /**
   * Dash pattern of each metric that has a model but no simulated points. These patterns apply only if other
   * metrics in the chart are simulated.
   */
  readonly extraDashes: ReadonlyMap<string, string>;
  readonly bySeries: boolean;
  /** True if any line has a model prediction. */
  readonly modelled: boolean;
}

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
}

/** Plotly symbol suffixes for the first, second, and third metric: filled, open, and open with a dot. */
const MARKER_FILLS = ["", "-open", "-open-dot"];

/** Dash patterns of the primary model and of additional models, in charts that compare several. */
export const PRIMARY_DASH = "7px,4px";
const EXTRA_DASHES = ["1.5px,3px", "10px,3px,1.5px,3px", "1.5px,6px"];

/** Legend text for each marker fill. */
export const FILL_NAMES: Readonly<Record<string, string>> = {
  "": "filled",
  "-open": "open",
  "-open-dot": "dotted",
};

/**
 * Assigns a style to each series and metric.
 *
 * @throws DomainError if there are more than 8 series, or several series with more than 3 metrics
 */
export function styleLines(where: string, lines: readonly SeriesLine[]): Styling {
  const series = [...new Set(lines.map((line) => line.series))];
  const measures = [...new Set(lines.map((line) => line.measure))];
  const bySeries = series.length > 1 || measures.length === 1;
  const simulated = measures.filter((measure) =>
    lines.some((line) => line.measure === measure && line.simulated.length > 0),
  );
  const further =
    bySeries && simulated.length > 0 ? measures.filter((measure) => !simulated.includes(measure)) : [];
  const filled = measures.filter((measure) => !further.includes(measure));
  for (const [most, list] of [
    [MARKER_FILLS.length, filled] as const,
    [EXTRA_DASHES.length, further] as const,
  ])
    if (bySeries && list.length > most)
      throw new DomainError(
        `${where}: a chart with several series can show at most ${most} metrics, got ${show(list)}`,
      );
  const named = bySeries ? series : measures;
  const styles = seriesStyles(named.length, where);
  const fills = bySeries ? filled : [""];
  return {
    bySeries,
    modelled: lines.some((line) => line.model.some((point) => !("unstable" in point))),
    colours: new Map(named.map((name, i) => [name, styles[i]])),
    fills: new Map(fills.map((name, i) => [name, MARKER_FILLS[i]])),
    extraDashes: new Map(further.map((name, i) => [name, EXTRA_DASHES[i]])),
  };
}

/** Returns a line's legend group, style, and marker fill. */
export function styleOf(
  styling: Styling,
  line: SeriesLine,
): { name: string; style: SeriesStyle; fill: string } {
  const name = styling.bySeries ? line.series : line.measure;
  const style = styling.colours.get(name);
  if (style === undefined) throw new Error(`charts: no style for ${name}`);
  return { name, style, fill: styling.fills.get(line.measure) ?? "" };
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
  const knees = (input.knees ?? []).map((knee) => ({
    at: knee.x / axes.x.factor,
    text: `${knee.label ?? "knee"}: ${valueText(axes.x, knee.x)}`,
  }));
  return {
    data: [
      ...lines.flatMap((line) => bandTraces(line, axes, styling)),
      ...lines.flatMap((line) => simulatedTrace(line, axes, styling)),
      ...lines.flatMap((line) => modelTrace(line, axes, styling)),
      ...lines.flatMap((line) => unstableMarks(line, axes, styling)),
      ...targetTrace(input, axes),
    ],
    labels: [
      ...regions.map(({ from, to, text, color }) => labelOver(axes.x, from, to, text, color)),
      ...knees.map(({ at, text }) => labelOver(axes.x, at, at, text, INK.text)),
    ],
    shapes: [
      ...regions.flatMap((region) => regionShapes(region, axes)),
      ...knees.map(({ at }) => verticalLine("knee", at, { color: INK.text, width: 1.4, dash: "dot" }, axes)),
    ],
  };
}

function labelOver(x: Axis, from: number, to: number, text: string, color: string): TopLabel {
  const position = (coordinate(x, from) + coordinate(x, to)) / 2;
  return {
    text,
    color,
    region: from !== to,
    fraction: (fractionAt(x, from) + fractionAt(x, to)) / 2,
    coordinate: position,
  };
}

/** Formats a point's tooltip. */
function hoverText(head: string, axes: PanelAxes, x: number, values: readonly string[]): string {
  const position = `${axes.x.name} ${valueText(axes.x, x)}`;
  return [head, position, ...values]
    .filter((line) => line !== "")
    .map(escapeText)
    .join("<br>");
}

function heading(line: SeriesLine, source: string): string {
  return [line.series, line.measure, source].filter((word) => word !== "").join(" · ");
}

/** Returns the inclusive index ranges of consecutive items that pass `test`. */
function runs<T>(items: readonly T[], test: (item: T) => boolean): { from: number; to: number }[] {
  const found: { from: number; to: number }[] = [];
  for (const [i, item] of items.entries()) {
    if (!test(item)) continue;
    const last = found[found.length - 1];
    if (last !== undefined && last.to === i - 1) last.to = i;
    else found.push({ from: i, to: i });
  }
  return found;
}

/** Draws confidence intervals as filled bands. An isolated point gets an error bar instead. */
function bandTraces(line: SeriesLine, axes: PanelAxes, styling: Styling): Data[] {
  const { name, style } = styleOf(styling, line);
  const [floor, ceiling] = axes.y.range;
  const clamp = (end: number) => Math.min(ceiling, Math.max(floor, end / axes.y.factor));
  return runs(line.simulated, (point) => point.low !== undefined && point.high !== undefined).map(
    ({ from, to }) => {
      const points = line.simulated.slice(from, to + 1);
      const xs = points.map((p) => p.x / axes.x.factor);
      const lows = points.map((p) => clamp(p.low ?? p.y));
      const highs = points.map((p) => clamp(p.high ?? p.y));
      const lone = points.length === 1;
      return {
        type: "scatter",
        mode: "lines",
        name: escapeText(heading(line, "interval")),
        x: lone ? [xs[0], xs[0]] : [...xs, ...xs.slice().reverse()],
        y: lone ? [lows[0], highs[0]] : [...highs, ...lows.slice().reverse()],
        xaxis: axes.xref,
        yaxis: axes.yref,
        legendgroup: name,
        showlegend: false,
        hoverinfo: "skip",
        line: { color: style.color, width: lone ? 2 : 0 },
        ...(lone ? {} : { fill: "toself", fillcolor: withOpacity(style.color, 0.2) }),
      } satisfies Data;
    },
  );
}

/**
 * Returns the color of the line that connects simulated points. It is pale if the chart has a model, so that
 * the model's dashes stay visible on top of it.
 */
export function connectorColor(styling: Styling, color: string): string {
  return styling.modelled ? withOpacity(color, 0.4) : color;
}

function simulatedTrace(line: SeriesLine, axes: PanelAxes, styling: Styling): Data[] {
  if (line.simulated.length === 0) return [];
  const { name, style, fill } = styleOf(styling, line);
  const color = connectorColor(styling, style.color);
  return [
    {
      type: "scatter",
      mode: "lines+markers",
      name: escapeText(heading(line, axes.points)),
      x: line.simulated.map((p) => p.x / axes.x.factor),
      y: line.simulated.map((p) => p.y / axes.y.factor),
      xaxis: axes.xref,
      yaxis: axes.yref,
      legendgroup: name,
      showlegend: false,
      line: { color, width: fill === "" ? 2 : 1.4 },
      marker: {
        symbol: `${style.symbol}${fill}`,
        size: style.size,
        color: style.color,
        line: { width: 1.5, color: style.color },
      },
      text: line.simulated.map((p) =>
        hoverText(heading(line, axes.points), axes, p.x, [
          `${axes.y.name} ${valueText(axes.y, p.y)}`,
          p.low === undefined || p.high === undefined
            ? "no interval"
            : `${axes.level}% interval ${valueText(axes.y, p.low)} to ${valueText(axes.y, p.high)}`,
          p.note ?? "",
        ]),
      ),
      hoverinfo: "text",
    },
  ];
}

/** Draws the model as a dashed line, with gaps where the model is unstable. */
function modelTrace(line: SeriesLine, axes: PanelAxes, styling: Styling): Data[] {
  if (!line.model.some((point) => !("unstable" in point))) return [];
  const { name, style } = styleOf(styling, line);
  const further = styling.extraDashes.get(line.measure);
  const first = styling.extraDashes.size > 0 ? PRIMARY_DASH : style.dash;
  return [
    {
      type: "scatter",
      mode: "lines",
      name: escapeText(heading(line, "model")),
      x: line.model.map((p) => p.x / axes.x.factor),
      y: line.model.map((p) => ("unstable" in p ? null : p.y / axes.y.factor)),
      xaxis: axes.xref,
      yaxis: axes.yref,
      legendgroup: name,
      showlegend: false,
      connectgaps: false,
      line: {
        color: style.color,
        width: further === undefined ? 2 : 1.5,
        dash: (further ?? first) as Dash,
      },
      text: line.model.map((p) =>
        "unstable" in p
          ? ""
          : hoverText(heading(line, "model"), axes, p.x, [`${axes.y.name} ${valueText(axes.y, p.y)}`]),
      ),
      hoverinfo: "text",
    },
  ];
}

/** Draws a cross on the top edge for each point at which the model is unstable. */
function unstableMarks(line: SeriesLine, axes: PanelAxes, styling: Styling): Data[] {
  const points = line.model.filter((p): p is { x: number; unstable: string } => "unstable" in p);
  if (points.length === 0) return [];
  const { name, style } = styleOf(styling, line);
  return [
    {
      type: "scatter",
      mode: "markers",
      name: escapeText(heading(line, "model unstable")),
      x: points.map((p) => p.x / axes.x.factor),
      y: points.map(() => axes.y.range[1]),
      xaxis: axes.xref,
      yaxis: axes.yref,
      legendgroup: name,
      showlegend: false,
      cliponaxis: false,
      marker: { symbol: "x", size: 7, color: style.color, line: { width: 0, color: style.color } },
      text: points.map((p) => hoverText(heading(line, "model"), axes, p.x, [`unstable: ${p.unstable}`])),
      hoverinfo: "text",
    },
  ];
}

interface Region {
  readonly from: number;
  readonly to: number;
  readonly text: string;
  readonly color: string;
}

/**
 * Returns the x ranges in which a model is unstable. Each range extends halfway to the neighboring stable
 * point, or to the edge of the plot.
 */
function unstableRegions(line: SeriesLine, axes: PanelAxes, styling: Styling): Region[] {
  const { style } = styleOf(styling, line);
  const several = styling.bySeries && styling.colours.size > 1;
  const at = (i: number) => line.model[i].x / axes.x.factor;
  const between = (a: number, b: number) => (axes.x.log ? Math.sqrt(a * b) : (a + b) / 2);
  return runs(line.model, (point) => "unstable" in point).map(({ from, to }) => {
    const open = from === 0;
    // Use the reason from the point adjacent to the stable range, where the model first breaks down.
    const edge = line.model[open && to < line.model.length - 1 ? to : from];
    const reason = "unstable" in edge ? edge.unstable : "";
    return {
      from: open ? axes.x.range[0] : between(at(from - 1), at(from)),
      to: to === line.model.length - 1 ? axes.x.range[1] : between(at(to), at(to + 1)),
      text: `${several && line.series !== "" ? `${line.series}: ` : ""}model unstable: ${reason}`,
      color: several ? style.color : INK.muted,
    };
  });
}

/**
 * Shades a region in translucent gray, so that overlaps are darker, and draws its edges in the series' color.
 */
function regionShapes(region: Region, axes: PanelAxes): Partial<Shape>[] {
  const shade: Partial<Shape> = {
    type: "rect",
    name: "unstable",
    xref: axes.xref as "x",
    yref: "paper",
    x0: region.from,
    x1: region.to,
    y0: axes.domain[0],
    y1: axes.domain[1],
    fillcolor: withOpacity(INK.muted, 0.07),
    line: { width: 0, color: INK.muted },
    layer: "below",
  };
  const edges = [region.from, region.to].filter((at) => at !== axes.x.range[0] && at !== axes.x.range[1]);
  return [
    shade,
    ...edges.map((at) => verticalLine("edge", at, { color: region.color, width: 1, dash: "solid" }, axes)),
  ];
}

function verticalLine(name: string, at: number, line: Shape["line"], axes: PanelAxes): Partial<Shape> {
  return {
    type: "line",
    name,
    xref: axes.xref as "x",
    yref: "paper",
    x0: at,
    x1: at,
    y0: axes.domain[0],
    y1: axes.domain[1],
    line,
    layer: "below",
  };
}

function targetTrace(input: PanelInput, axes: PanelAxes): Data[] {
  if (input.target === undefined) return [];
  const at = input.target.y / axes.y.factor;
  return [
    {
      type: "scatter",
      mode: "lines",
      name: legendName(`${input.target.label ?? "target"} ${valueText(axes.y, input.target.y)}`),
      x: [...axes.x.range],
      y: [at, at],
      xaxis: axes.xref,
      yaxis: axes.yref,
      legendgroup: "target",
      showlegend: axes.xref === "x",
      hoverinfo: "skip",
      line: { color: INK.muted, width: 1.5, dash: "longdashdot" },
    },
  ];
}
