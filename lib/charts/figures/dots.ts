/** Dot plots: one row per category, with error bars and a short vertical line for the model's prediction. */

import type { Data, PlotData } from "plotly.js";
import { DomainError, show } from "../../core/errors.ts";
import { type Axis, type AxisInput, axesIn, makeAxis, tickWidth, valueText, withTicks } from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import { nonEmpty } from "../checks.ts";
import { withOpacity } from "../color.ts";
import { areaOf, baseLayout, CONFIG, type Figure } from "../figure.ts";
import type { FigureText, Framed } from "../figure-text.ts";
import { withEntries } from "../narrow.ts";
import { INK, type SeriesStyle } from "../palette.ts";
import { escapeText } from "../text.ts";
import { overloadMarks } from "./overload-marks.ts";
import { checkLevel } from "./series.ts";
import { readLines, type SeriesInput, type SeriesLine, valuesOf } from "./series-input.ts";
import { type LegendWords, legendTraces } from "./series-legend.ts";
import { measuredMarker, rangeLine, type Styling, styleLines, styleOf } from "./series-traces.ts";

/** Input to `dotsFigure`. All values are in SI units. */
export interface DotsFigureInput extends FigureText {
  /** Title of the category axis, such as `policy`. */
  readonly name: string;
  /** Category names, from top to bottom. */
  readonly names: readonly string[];
  /** The metric, which is plotted horizontally. */
  readonly x: AxisInput;
  /** The series to plot. In each point, `x` is an index into `names`, and `y` is the metric's value. */
  readonly series: readonly SeriesInput[];
  readonly seriesName?: string;
  /** Whether to draw a bar from zero to each dot. */
  readonly bars?: boolean;
  /** Confidence level of the intervals, in percent. Defaults to 95. */
  readonly level?: number;
}

const KEYS = ["name", "names", "x", "series", "seriesName", "level", "colors", "bars"];
/** Fraction of a row's height over which its dots are spread. */
const SPREAD = 0.6;
const ROW = 22;
const SIZE = 9;
const MAX_NAMES = 60;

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

function draw(where: string, input: Framed<DotsFigureInput>): Figure {
  const level = checkLevel(where, input.level);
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
  const { ys } = valuesOf([{ lines, input: { series: input.series } }], input.x);
  const x = makeAxis(`${where}: x`, input.x, input.bars && input.x.scale !== "log" ? [0, ...ys] : ys, {
    fromZero: true,
  });
  // Negate the positions so that the first name is at the top.
  const rows = withTicks(
    makeAxis(`${where}: name`, { name: input.name, range: [0.5 - names.length, 0.5] }, []),
    names.map((text, i) => ({ at: -i, text })),
  );
  const styling = styleLines(where, lines, input.colors);
  const keys = keysOf(lines, styling, { series: input.seriesName ?? "", level, points: "simulated" });
  // Measurements get a position of their own within each row.
  const marks = lines.flatMap((line) => [
    { line, isMeasured: false },
    ...(line.measured.length === 0
      ? []
      : [{ line: { ...line, simulated: line.measured, model: [], overloaded: [] }, isMeasured: true }]),
  ]);
  const data = [
    ...withEntries(keys, input.width),
    ...(input.bars ? marks : []).flatMap(({ line }, i) =>
      barsOf(line, i, marks.length, { x, names, styling }),
    ),
    ...marks.flatMap(({ line, isMeasured }, i) =>
      tracesOf(line, (i + 0.5) / marks.length - 0.5, { x, names, styling }, isMeasured),
    ),
  ];
  const needs = { tickWidth: tickWidth(rows, 12), shape: 0.2 + 0.06 * names.length };
  const guess = areaOf(input, data, needs);
  const height =
    guess.top + guess.bottom + ROW * names.length * Math.max(1, marks.length / (input.bars ? 0.8 : 2));
  const text = input.height === undefined && height > guess.height ? { ...input, height } : input;
  const area = areaOf(text, data, needs);
  return {
    data,
    layout: { ...baseLayout(text, data, area, needs), ...axesIn(area, x, rows) },
    config: CONFIG,
  };
}

/**
 * Returns the legend entries. A series that has only a model already shows the model's mark, so the general
 * entry for models appears only if another series needs it.
 */
function keysOf(lines: readonly SeriesLine[], styling: Styling, words: LegendWords): Data[] {
  const nameOf = (line: SeriesLine): string => styleOf(styling, line).name;
  const withDots = new Set(lines.filter(({ simulated }) => simulated.length > 0).map(nameOf));
  const needsModelKey = lines.some(
    (line) => line.model.length > 0 && (nameOf(line) === "" || withDots.has(nameOf(line))),
  );
  return legendTraces(lines, styling, words)
    .filter((key) => needsModelKey || (key as { legendgroup?: string }).legendgroup !== "key model")
    .map(asDots);
}

/** Restyles a legend entry for a dot plot: markers have no connecting line, and intervals are bars. */
function asDots(key: Data): Data {
  const trace = key as Data & { mode?: string; fill?: string; line?: object; marker?: object };
  if (trace.mode === "lines+markers")
    return { ...trace, mode: "markers", marker: { ...trace.marker, size: SIZE } } as Data;
  if (trace.mode === "markers" || (trace as { legendgroup?: string }).legendgroup === "key range") return key;
  if (trace.fill === undefined)
    return {
      ...trace,
      name: `${(trace as { name: string }).name} (vertical line)`,
      line: { color: INK.text, width: 1.6 },
    } as Data;
  const { fill: _, fillcolor: __, ...bar } = trace as typeof trace & { fillcolor?: string };
  return { ...bar, line: { ...trace.line, width: 2 } } as Data;
}

interface Rows {
  readonly x: Axis;
  readonly names: readonly string[];
  readonly styling: Styling;
}

function dotOf({ symbol, color }: SeriesStyle, fill: string): object {
  const line = { width: fill === "" ? 1 : 1.5, color: fill === "" ? INK.paper : color };
  return { symbol: `${symbol}${fill}`, size: SIZE, color, line };
}

/** Joins line segments into the coordinates of one trace. */
const strokes = (from: readonly (readonly [number, number, number, number])[]) => ({
  x: from.flatMap(([x0, , x1]) => [x0, x1, null]),
  y: from.flatMap(([, y0, , y1]) => [y0, y1, null]),
});

/** Draws the error bars, dots, and model marks of one series. */
function tracesOf(
  line: SeriesLine,
  offset: number,
  { x, names, styling }: Rows,
  isMeasured: boolean,
): Data[] {
  const { style, fill } = styleOf(styling, line);
  const position = (row: number): number => -row - offset * SPREAD;
  const [floor, ceiling] = x.range;
  const clamp = (end: number): number => Math.min(ceiling, Math.max(floor, end / x.factor));
  const head = [line.series, line.measure].filter((word) => word !== "").join(" · ");
  const text = (row: number, values: string): string =>
    [head, names[row], values]
      .filter((part) => part !== "")
      .map(escapeText)
      .join("<br>");
  const bars = line.simulated.filter((point) => point.low !== undefined && point.high !== undefined);
  const predictions = line.model.flatMap((point) => ("y" in point ? [point] : []));
  const common = { type: "scatter", showlegend: false } as const;
  // Make the model's mark taller than a dot, because the two may overlap.
  const half = 0.16;
  return [
    ...overloadMarks(line, styling, {
      x: line.overloaded.map(() => ceiling),
      y: line.overloaded.map(position),
    }),
    ...line.simulated.flatMap(({ x: row, range }) => rangeBar(range?.map(clamp), position(row), style)),
    {
      ...common,
      ...strokes(
        bars.map((point) => [
          clamp(point.low ?? 0),
          position(point.x),
          clamp(point.high ?? 0),
          position(point.x),
        ]),
      ),
      mode: "lines",
      line: { color: style.color, width: 2 },
      hoverinfo: "skip",
    },
    {
      ...common,
      x: line.simulated.map((point) => point.y / x.factor),
      y: line.simulated.map((point) => position(point.x)),
      mode: "markers",
      marker: isMeasured ? measuredMarker(styling, style, fill) : dotOf(style, fill),
      hoverinfo: "text",
      hovertext: line.simulated.map((point) =>
        text(
          point.x,
          `${valueText(x, point.y)}${point.low === undefined ? "" : ` (${valueText(x, point.low)} to ${valueText(x, point.high ?? point.y)})`}`,
        ),
      ),
    },
    {
      ...common,
      ...strokes(
        predictions.map(({ x: row, y }) => [
          y / x.factor,
          position(row) - half,
          y / x.factor,
          position(row) + half,
        ]),
      ),
      mode: "lines",
      line: { color: INK.text, width: 1.6 },
      hoverinfo: "skip",
    },
  ].filter((trace) => (trace as { x: unknown[] }).x.length > 0) as Data[];
}

/** Draws the bars of the series that has position `index` of `count` in each row. */
function barsOf(line: SeriesLine, index: number, count: number, { x, styling }: Rows): Data[] {
  const { style, fill } = styleOf(styling, line);
  const start = Math.max(0, x.range[0]);
  return line.simulated.map(({ x: row, y }) => {
    const [top, bottom] = [0.05, 0.95].map((edge) => -row - ((index + edge) / count - 0.5) * SPREAD);
    return rectangle([start, y / x.factor], [top, bottom], withOpacity(style.color, fill === "" ? 0.6 : 0.3));
  });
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
