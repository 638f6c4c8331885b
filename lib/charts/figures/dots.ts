/** Dot plots and grouped bars of categories, with error bars and a mark for the model's prediction. */

import type { Dash, Data, PlotData, Shape } from "plotly.js";
import { DomainError, show, UsageError } from "../../core/errors.ts";
import {
  type Axis,
  type AxisInput,
  axesIn,
  coordinate,
  fractionAt,
  makeAxis,
  plotlyAxis,
  rowHeight,
  rowName,
  tickWidth,
  valueText,
  withTicks,
} from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import { nonEmpty } from "../checks.ts";
import { withOpacity } from "../color.ts";
import { areaOf, baseLayout, CONFIG, type Figure } from "../figure.ts";
import type { FigureText, Framed } from "../figure-text.ts";
import { isBareValue, isNarrow, withEntries } from "../narrow.ts";
import { DEFAULT_WIDTH } from "../page-width.ts";
import { INK, type SeriesStyle } from "../palette.ts";
import { hatchLines } from "../svg/marks.ts";
import { escapeText, textWidth, wrap } from "../text.ts";
import { overloadMarks } from "./overload-marks.ts";
import { checkLevel } from "./series.ts";
import { readLines, type SeriesInput, type SeriesLine, valuesOf } from "./series-input.ts";
import { hasDiamonds, legendTraces, withMarks } from "./series-legend.ts";
import { hasPoints } from "./series-style.ts";
import {
  byFitting,
  markerOf,
  measuredMarker,
  rangeLine,
  type Styling,
  styleLines,
  styleOf,
} from "./series-traces.ts";

/** Input to `dotsFigure`. All values are in SI units. */
export interface DotsFigureInput extends FigureText {
  /** Title of the category axis, such as `nodes`. It is shown only if at least half of the names are bare values, such as `3`. */
  readonly name: string;
  /** Whether to show that title in any case. */
  readonly showsName?: boolean;
  /** Category names, from top to bottom. */
  readonly names: readonly string[];
  /** The metric, which is plotted horizontally. */
  readonly x: AxisInput;
  /** The series to plot. In each point, `x` is an index into `names`, and `y` is the metric's value. */
  readonly series: readonly SeriesInput[];
  readonly seriesName?: string;
  /**
   * Whether to draw bars instead of dots. With true, they are vertical if the names fit below them, and if no
   * option refers to the x or the y axis.
   */
  readonly bars?: boolean | "vertical" | "horizontal";
  /** Confidence level of the intervals, in percent. Defaults to 95. */
  readonly level?: number;
}

const KEYS = ["name", "showsName", "names", "x", "series", "seriesName", "level", "colors", "bars"];
/** Fraction of a category's width over which its dots or bars are spread. */
const SPREAD = { dots: 0.6, bars: 0.82 } as const;
/** Height that a dot or a horizontal bar needs, in pixels. */
const SLOT = { dots: 11, bars: 15 } as const;
const SIZE = 8;
const MAX_NAMES = 60;
/** Least space between the names of neighboring categories, in pixels. */
const NAME_GAP = 5;
const HATCHINGS = ["", "/", "x", "\\"];
/** The patterns to draw in rows, whose axis points up. Turning rows into columns mirrors them back. */
const MIRRORED: Readonly<Record<string, string>> = { "": "", "/": "\\", x: "x", "\\": "/" };

/**
 * Draws a dot plot of one metric across several categories.
 *
 * @throws DomainError if there are more than 60 names, or for input that `seriesFigure` rejects
 * @example
 * dotsFigure({ title: "T", name: "policy", names: ["random", "round-robin"], x: { name: "latency", dimension: "time" }, series: [{ simulated: [{ x: 0, y: 0.002 }, { x: 1, y: 0.001 }] }] }).layout.yaxis.ticktext; // => ["random", "round-robin"]
 */
export function dotsFigure(input: DotsFigureInput): Chart {
  return chart("dotsFigure", KEYS, input, draw);
}

function checkedLines(where: string, input: Framed<DotsFigureInput>): SeriesLine[] {
  const names = nonEmpty(where, "names", input.names, "name");
  if (names.length > MAX_NAMES)
    throw new DomainError(`${where}: names must have at most ${MAX_NAMES} entries, got ${names.length}`);
  // Drop the points at which the model is unstable, because they have no value to draw.
  const lines = readLines(where, { series: input.series }).map((line) => ({
    ...line,
    model: line.model.filter((point) => "y" in point),
  }));
  const indexes = lines.flatMap((line) =>
    [...line.simulated, ...line.measured, ...line.model].map((point) => point.x),
  );
  const invalid = indexes.find((at) => names[at] === undefined);
  if (invalid !== undefined)
    throw new DomainError(
      `${where}: x must be an index into names, 0 to ${names.length - 1}, got ${show(invalid)}`,
    );
  return lines;
}

function draw(where: string, input: Framed<DotsFigureInput>): Figure {
  const level = checkLevel(where, input.level);
  const { names } = input;
  const lines = checkedLines(where, input);
  const { ys } = valuesOf([{ lines, input: { series: input.series } }], input.x);
  const x = makeAxis(`${where}: x`, input.x, input.bars && input.x.scale !== "log" ? [0, ...ys] : ys, {
    fromZero: true,
  });
  const form = input.bars ? "bars" : "dots";
  const styling = styleLines(where, lines, input);
  // Measurements get a position of their own within each category.
  const slots = lines.flatMap((line): Slot[] => [
    { line, isMeasured: false },
    ...(line.measured.length === 0
      ? []
      : [{ line: { ...line, simulated: line.measured, model: [], overloaded: [] }, isMeasured: true }]),
  ]);
  const below = namesBelow(where, input);
  const categories = categoryAxis(where, input, below);
  const keys = withEntries(
    legendTraces(lines, styling).map((key) => restyled(key, styling, lines, form)),
    input.width,
  );
  const marked = withMarks(input, lines, styling, { level, points: "simulated", form });
  const extra = below ? rowHeight(categories) - 22 : 0;
  const needs = {
    tickWidth: below ? tickWidth(x, 12) : tickWidth(categories, 12) - (categories.title === "" ? 24 : 0),
    below: extra - (below && categories.title === "" ? 20 : 0),
    shape: below ? 0.45 : 0.2 + 0.06 * names.length,
    isFlat: true,
  };
  const guess = areaOf(marked, keys, needs);
  const height =
    guess.top + guess.bottom + names.length * Math.max(rowHeight(categories), SLOT[form] * slots.length + 8);
  const text = !below && input.height === undefined && height > guess.height ? { ...marked, height } : marked;
  const area = areaOf(text, keys, needs);
  const plot = [area.width - area.left - area.right, area.height - area.top - area.bottom];
  const [length, across] = below ? plot.reverse() : plot;
  const width = SPREAD[form] / slots.length;
  const rows: Rows = {
    ...{ x, names, styling, form, width, length, across },
    isUpright: below !== undefined,
    hasDiamonds: hasDiamonds(form, lines, styling),
  };
  const positionIn = (slot: number) => (row: number) => -row - offsetOf(slots, slot, row) * rows.width;
  const traces = [
    ...slots.flatMap(({ line, isMeasured }, i) =>
      input.bars && !isMeasured ? barsOf(line, positionIn(i), rows) : [],
    ),
    ...slots.flatMap((slot, i) => tracesOf(slot, positionIn(i), rows)),
  ];
  const axes = below ? axesIn(area, categories, x) : axesIn(area, x, categories, "x");
  const base = baseLayout(text, keys, area, needs);
  const unmarked = below && {
    ticks: "" as const,
    tickangle: 0,
    tickfont: { size: below.size },
    showgrid: false,
  };
  const named = unmarked && { xaxis: { ...plotlyAxis(categories), ...unmarked } };
  const shapes = [...(form === "dots" ? dividers(names.length) : []), ...(base.shapes ?? [])];
  const data = [...keys, ...(below ? traces.map(upright) : traces)];
  return { data, layout: { ...base, ...axes, ...named, shapes }, config: CONFIG };
}

/** Returns a slot's distance from the middle of a category, in slots. Those without a mark there take no space. */
function offsetOf(slots: readonly Slot[], slot: number, row: number): number {
  const used = slots.filter(
    ({ line }) =>
      line.overloaded.includes(row) || [...line.simulated, ...line.model].some(({ x }) => x === row),
  );
  return used.indexOf(slots[slot]) + 0.5 - used.length / 2;
}

/** The names below vertical bars, and their font size. */
interface NamesBelow {
  readonly texts: readonly string[];
  readonly size: number;
}

/** Wraps the names to fit side by side in two lines, in the largest size that allows it. Returns undefined for rows. */
function namesBelow(where: string, input: Framed<DotsFigureInput>): NamesBelow | undefined {
  const { bars = false, names, changedAxes = [] } = input;
  if (![true, false, "vertical", "horizontal"].includes(bars))
    throw new UsageError(`${where}: bars must be true, false, vertical, or horizontal, got ${show(bars)}`);
  if (bars !== "vertical" && (bars !== true || changedAxes.length > 0)) return undefined;
  const width =
    ((input.width ?? DEFAULT_WIDTH) - (isNarrow(input.width) ? 70 : 220)) / names.length - NAME_GAP;
  const fits = (size: number): boolean =>
    names.every(
      (name) =>
        wrap(name, width, size).length <= 2 &&
        name.split(" ").every((word) => textWidth(word, size) <= width),
    );
  const size = [12, 11, 10, 9].find(fits) ?? (bars === "vertical" ? 9 : undefined);
  return size === undefined
    ? undefined
    : { size, texts: names.map((name) => wrap(name, width, size).join("\n")) };
}

/** Builds the axis of the names. Rows have negative positions, so that the first is at the top. */
function categoryAxis(
  where: string,
  { name, showsName, names, width, changedAxes }: Framed<DotsFigureInput>,
  below?: NamesBelow,
): Axis {
  const range = below ? ([-0.5, names.length - 0.5] as const) : ([0.5 - names.length, 0.5] as const);
  const ticks = names.map((text, i) =>
    below ? { at: i, text: below.texts[i] } : { at: -i, text: rowName(text, width) },
  );
  const axis = withTicks(makeAxis(`${where}: name`, { name, range }, []), ticks);
  return showsName ||
    2 * names.filter((text) => isBareValue(text) || /^[a-z]$/.test(text)).length >= names.length ||
    changedAxes?.includes(below ? "x" : "y")
    ? axis
    : { ...axis, title: "" };
}

/** Draws the lines between rows, which tie each dot to its name. */
const dividers = (rows: number): Partial<Shape>[] =>
  Array.from({ length: rows - 1 }, (_, i) => ({
    ...{ type: "line", layer: "below", xref: "paper", yref: "paper", x0: 0, x1: 1 },
    ...{ y0: (i + 1) / rows, y1: (i + 1) / rows, line: { color: INK.grid, width: 1 } },
  }));

/** Turns a trace of rows into one of columns. */
function upright(trace: Data): Data {
  const { x, y } = trace as { x: (number | null)[]; y: (number | null)[] };
  return { ...trace, x: y.map((at) => at && -at), y: x } as Data;
}

/** Restyles a legend entry of a line chart as a dot, a swatch, or a tick. */
function restyled(key: Data, styling: Styling, lines: readonly SeriesLine[], form: Rows["form"]): Data {
  const { mode, legendgroup = "", marker, line, ...rest } = key as Partial<PlotData>;
  const style = styling.colours.get(legendgroup);
  if (style === undefined) return { ...key, line: { ...line, color: INK.text } } as Data;
  const dot = { ...rest, legendgroup, mode: "markers" };
  if (!lines.some((one) => styleOf(styling, one).name === legendgroup && hasPoints(one)))
    return { ...dot, marker: markerOf("line-ns-open", style.color, 10) } as Data;
  if (mode === "markers") return key;
  if (form === "dots") return { ...dot, marker: { ...marker, size: SIZE } } as Data;
  const shape = hatchingOf(styling, style);
  const pattern = {
    shape: [shape],
    fillmode: "overlay",
    fgcolor: INK.paper,
    fgopacity: 1,
    size: 5,
    solidity: 0.2,
  };
  const swatch = { color: style.color, line: { width: 0, color: style.color }, ...(shape && { pattern }) };
  return { ...rest, legendgroup, type: "bar", marker: swatch } as Data;
}

/** The marks of one series, or its measurements, which have one position in each category. */
interface Slot {
  readonly line: SeriesLine;
  readonly isMeasured: boolean;
}

interface Rows {
  readonly x: Axis;
  readonly names: readonly string[];
  readonly styling: Styling;
  readonly form: "dots" | "bars";
  /** Width of a slot. A category is 1 wide. */
  readonly width: number;
  /** Lengths of the metric's axis and of the categories' axis, in pixels. */
  readonly length: number;
  readonly across: number;
  readonly isUpright: boolean;
  readonly hasDiamonds: boolean;
}

/** Returns the Plotly fill pattern that distinguishes a series' bars in grayscale. */
const hatchingOf = ({ colours }: Styling, style: SeriesStyle): string =>
  HATCHINGS[[...colours.values()].indexOf(style) % HATCHINGS.length];

function dotOf({ symbol, color }: SeriesStyle, fill: string): object {
  const line = { width: fill === "" ? 1 : 1.5, color: fill === "" ? INK.paper : color };
  return { symbol: `${symbol}${fill}`, size: SIZE, color, line };
}

/** The marker that carries a bar's tooltip. */
const UNSEEN = { symbol: "circle", size: SIZE, color: "rgba(0,0,0,0)" };

/** Marks predictions on bars that are `width` pixels wide. */
const diamonds = (
  predictions: readonly { readonly x: number; readonly y: number }[],
  position: (row: number) => number,
  width: number,
): Partial<PlotData> => ({
  ...{ type: "scatter", mode: "markers", showlegend: false, hoverinfo: "skip" },
  x: predictions.map(({ y }) => y),
  y: predictions.map(({ x }) => position(x)),
  marker: {
    symbol: "diamond",
    size: Math.min(6.5, 0.6 * width),
    color: INK.paper,
    line: { width: 1, color: INK.text },
  },
});

type Segment = readonly [x0: number, y0: number, x1: number, y1: number];

/** Returns the segments of an error bar, with caps that reach `cap` to either side. */
const whisker = (low: number, high: number, y: number, cap: number): Segment[] => [
  [low, y, high, y],
  ...(cap === 0 ? [] : [low, high]).map((end): Segment => [end, y - cap, end, y + cap]),
];

/** Joins line segments into the coordinates of one trace. */
const strokes = (from: readonly Segment[]) => ({
  x: from.flatMap(([x0, , x1]) => [x0, x1, null]),
  y: from.flatMap(([, y0, , y1]) => [y0, y1, null]),
});

/** Draws the error bars, dots, and model marks of one series. */
function tracesOf(
  { line, isMeasured }: Slot,
  position: (row: number) => number,
  { x, names, styling, form, width, across, hasDiamonds }: Rows,
): Data[] {
  const { name, style, fill } = styleOf(styling, line);
  const [floor, ceiling] = x.range;
  const clamp = (end: number): number => Math.min(ceiling, Math.max(floor, end / x.factor));
  const head = [line.series, line.measure].filter((word) => word !== "").join(" · ");
  const text = (row: number, values: string): string =>
    [head, names[row], values]
      .filter((part) => part !== "")
      .map(escapeText)
      .join("<br>");
  const bars = line.simulated.filter((point) => point.low !== undefined && point.high !== undefined);
  const predictions = line.model.flatMap((point) =>
    "y" in point ? [{ ...point, y: point.y / x.factor }] : [],
  );
  const common = { type: "scatter", showlegend: false } as const;
  // A tick must show beside a dot that covers it, and must not reach into the next bar.
  const half = form === "bars" ? 0.45 * width : (7.5 * names.length) / across;
  const isBare = name !== "" && !hasPoints(line) && !styling.extraDashes.has(line.measure);
  const cap = form === "bars" ? Math.min(0.25 * width, (3.5 * names.length) / across) : 0;
  const dot = form === "bars" ? UNSEEN : dotOf(style, fill);
  const dash = (styling.extraDashes.get(line.measure) ?? "solid") as Dash;
  return [
    ...overloadMarks(line, styling, {
      x: line.overloaded.map(() => ceiling),
      y: line.overloaded.map(position),
    }),
    ...line.simulated.flatMap(({ x: row, range }) => rangeBar(range?.map(clamp), position(row), style)),
    {
      ...common,
      ...strokes(
        bars.flatMap(({ x: row, low = 0, high = 0 }) => whisker(clamp(low), clamp(high), position(row), cap)),
      ),
      mode: "lines",
      line: form === "bars" ? { color: INK.text, width: 1 } : { color: style.color, width: 2 },
      hoverinfo: "skip",
    },
    ...(isMeasured ? byFitting(line.simulated) : [line.simulated]).map(
      (points): Data => ({
        ...common,
        x: points.map((point) => point.y / x.factor),
        y: points.map((point) => position(point.x)),
        mode: "markers",
        marker: isMeasured ? measuredMarker(styling, style, points[0].fitted ? "-open" : fill) : dot,
        hoverinfo: "text",
        hovertext: points.map((point) =>
          text(
            point.x,
            `${valueText(x, point.y)}${point.low === undefined ? "" : ` (${valueText(x, point.low)} to ${valueText(x, point.high ?? point.y)})`}`,
          ),
        ),
      }),
    ),
    hasDiamonds
      ? diamonds(predictions, position, (width * across) / names.length)
      : {
          ...common,
          ...strokes(predictions.map(({ x: row, y }) => [y, position(row) - half, y, position(row) + half])),
          mode: "lines",
          line: { color: isBare ? style.color : INK.text, width: 1.6, dash },
          hoverinfo: "skip",
        },
  ].filter((trace) => (trace as { x: unknown[] }).x.length > 0) as Data[];
}

/** Draws the bars of one series, and their white hatching. */
function barsOf(line: SeriesLine, position: (row: number) => number, rows: Rows): Data[] {
  const { x, names, styling, width, length, across } = rows;
  const { style, fill } = styleOf(styling, line);
  const start = Math.max(0, x.range[0]);
  const spans = line.simulated.map(({ x: row, y }) => ({
    end: y / x.factor,
    side: position(row) - 0.45 * width,
  }));
  // Hatch in pixels, so that the lines have the same angle and distance in every chart.
  const [low, high] = x.range.map((end) => coordinate(x, end));
  const valueAt = (pixels: number): number => {
    const at = low + (pixels / length) * (high - low);
    return x.log ? 10 ** at : at;
  };
  const perRow = across / names.length;
  const hatching = spans.flatMap(({ end, side }) => {
    const [from, to] = [start, end].map((at) => fractionAt(x, at) * length).sort((a, b) => a - b);
    const box = { x: from, y: side * perRow, width: to - from, height: 0.9 * width * perRow };
    return hatchLines(
      box,
      6,
      rows.isUpright ? hatchingOf(styling, style) : MIRRORED[hatchingOf(styling, style)],
    ).map(([a, b]) => [valueAt(a[0]), a[1] / perRow, valueAt(b[0]), b[1] / perRow] as const);
  });
  const color = fill === "" ? style.color : withOpacity(style.color, fill === "-open" ? 0.55 : 0.3);
  const white = { type: "scatter", mode: "lines", line: { color: INK.paper, width: 0.9 }, showlegend: false };
  return [
    ...spans.map(({ end, side }) => rectangle([start, end], [side, side + 0.9 * width], color)),
    ...(hatching.length === 0 ? [] : [{ ...white, ...strokes(hatching), hoverinfo: "skip" } as Data]),
  ];
}

/** Draws a filled rectangle between two x values and two y values. */
export const rectangle = (
  [x0, x1]: readonly number[],
  [y0, y1]: readonly number[],
  fillcolor: string,
): Data => ({
  ...{ type: "scatter", mode: "lines", line: { width: 0 }, showlegend: false, hoverinfo: "skip" },
  ...{ x: [x0, x1, x1, x0], y: [y0, y0, y1, y1], fill: "toself", fillcolor },
});

/** Draws the range of single runs as a pale bar, if there is one. */
function rangeBar(
  x: number[] | undefined,
  y: number,
  { color }: SeriesStyle,
): (Partial<PlotData> & { x: number[] })[] {
  if (x === undefined) return [];
  const line = rangeLine(color);
  return [{ type: "scatter", mode: "lines", x, y: [y, y], line, showlegend: false, hoverinfo: "skip" }];
}
