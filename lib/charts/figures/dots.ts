/** Dot plots and grouped bars of categories, with error bars and a mark for the model's prediction. */

import type { Data, PlotData, Shape } from "plotly-types";
import { DomainError, show, UsageError } from "../../core/errors.ts";
import {
  type Axis,
  type AxisInput,
  axesIn,
  makeAxis,
  plotlyAxis,
  rowHeight,
  rowName,
  tickWidth,
  withTicks,
} from "../axis.ts";
import { type Chart, chart, withAxisLabels } from "../chart.ts";
import { nonEmpty } from "../checks.ts";
import { areaOf, baseLayout, CONFIG, type Figure } from "../figure.ts";
import type { FigureText, Framed } from "../figure-text.ts";
import { isBareValue, isNarrow, withEntries } from "../narrow.ts";
import { DEFAULT_WIDTH } from "../page-width.ts";
import { INK } from "../palette.ts";
import { textWidth, wrap } from "../text.ts";
import { barsOf, hatchingOf, type Rows, SIZE, type Slot, tracesOf } from "./dot-marks.ts";
import { checkLevel } from "./series.ts";
import { hasPrediction, readLines, type SeriesInput, type SeriesLine, valuesOf } from "./series-input.ts";
import { hasDiamonds, legendTraces, withMarks } from "./series-legend.ts";
import { hasPoints } from "./series-style.ts";
import { markerOf, type Styling, styleLines, styleOf } from "./series-traces.ts";

/** The key of the titles of the names and of the values, which apply whichever way the bars point. */
export const COLUMN_LABELS = Symbol("column labels");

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
const MAX_NAMES = 60;
/** Number of bars up to which each is wide enough for a short word. */
const MAX_WORDED_SLOTS = 12;
/** Least space between the names of neighboring categories, in pixels. */
const NAME_GAP = 5;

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
  // An unstable model has no value to draw. A prediction without its simulated value would be read as that value.
  const lines = readLines(where, { series: input.series }, input.x?.scale).map((line) => ({
    ...line,
    model: line.model.filter((point) => "y" in point && !line.missing.includes(point.x)),
  }));
  const indexes = lines.flatMap((line) =>
    [...line.simulated, ...line.measured, ...line.model].map((point) => point.x).concat(line.missing),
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
  const hasBase = input.bars && input.x.scale !== "log" && ys.length > 0;
  const x = makeAxis(`${where}: x`, input.x, hasBase ? [0, ...ys] : ys, { fromZero: true });
  const form = input.bars ? "bars" : "dots";
  const styling = styleLines(where, lines, input);
  const slots = slotsOf(lines, form);
  const across = slots.filter(({ isOnBar }) => !isOnBar).length;
  const missingSign = across * names.length > MAX_WORDED_SLOTS ? "×" : "n/a";
  const below = namesBelow(where, input);
  const categories = categoryAxis(where, input, below);
  const keys = withEntries(
    legendTraces(lines, styling).map((key) => restyled(key, styling, lines, form)),
    input.width,
  );
  const marked = withMarks(input, lines, styling, { level, points: "simulated", form, missingSign });
  const extra = below ? rowHeight(categories) - 22 : 0;
  const needs = {
    tickWidth: below ? tickWidth(x, 12) : tickWidth(categories, 12) - (categories.title === "" ? 24 : 0),
    below: extra - (below && categories.title === "" ? 20 : 0),
    shape: below ? 0.45 : 0.2 + 0.06 * names.length,
  };
  const guess = areaOf(marked, keys, needs);
  const height =
    guess.top + guess.bottom + names.length * Math.max(rowHeight(categories), SLOT[form] * across + 8);
  const text = !below && input.height === undefined && height > guess.height ? { ...marked, height } : marked;
  const area = areaOf(text, keys, needs);
  const plot = [area.width - area.left - area.right, area.height - area.top - area.bottom];
  const [length, breadth] = below ? plot.reverse() : plot;
  const rows: Rows = {
    x,
    name: input.name ?? "",
    names,
    lines,
    level,
    styling,
    form,
    length,
    missingSign,
    width: SPREAD[form] / across,
    across: breadth,
    isUpright: below !== undefined,
    hasDiamonds: hasDiamonds(form, lines, styling),
  };
  const positionIn = (slot: number) => (row: number) => -row - offsetOf(slots, slot, row) * rows.width;
  // A click on a legend's entry hides its group.
  const grouped = (line: SeriesLine, parts: readonly Data[]): Data[] =>
    parts.map((part) => ({ ...part, legendgroup: styleOf(styling, line).name }));
  const traces = [
    ...slots.flatMap(({ line, isMeasured }, i) =>
      input.bars && !isMeasured ? grouped(line, barsOf(line, positionIn(i), rows)) : [],
    ),
    ...slots.flatMap((slot, i) => grouped(slot.line, tracesOf(slot, positionIn(i), rows))),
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
  const figure = { data, layout: { ...base, ...axes, ...named, shapes }, config: CONFIG };
  const labels: readonly (string | undefined)[] = Reflect.get(input, COLUMN_LABELS) ?? [];
  return withAxisLabels(figure, labels[Number(!below)], labels[Number(!!below)]);
}

/** Gives measurements a position of their own within each category, unless they can lie on their bars. */
function slotsOf(lines: readonly SeriesLine[], form: Rows["form"]): Slot[] {
  const isOnBar = form === "bars" && lines.every((line) => line.simulated.length > 0 && !hasPrediction(line));
  return lines.flatMap((line): Slot[] => {
    const stars = { ...line, simulated: line.measured, model: [], bounds: [], overloaded: [], missing: [] };
    return [
      { line, isMeasured: false },
      ...(line.measured.length === 0 ? [] : [{ line: stars, isMeasured: true, isOnBar }]),
    ];
  });
}

/** Returns a slot's distance from the middle of a category, in slots. Those without a mark there take no space. */
function offsetOf(slots: readonly Slot[], slot: number, row: number): number {
  const has = ({ line }: Slot): boolean =>
    [...line.overloaded, ...line.missing].includes(row) ||
    [...line.simulated, ...line.bounds, ...line.model].some(({ x }) => x === row);
  const ownerOf = (i: number): Slot => slots[slots[i].isOnBar ? i - 1 : i];
  const used = [...new Set(slots.flatMap((one, i) => (has(one) ? [ownerOf(i)] : [])))];
  return used.indexOf(ownerOf(slot)) + 0.5 - used.length / 2;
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
  // A single series loses nothing in rows, so it needs no small print.
  const size =
    (input.series.length > 1 ? [12, 11, 10, 9] : [12, 11, 10]).find(fits) ??
    (bars === "vertical" ? 9 : undefined);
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
    type: "line",
    layer: "below",
    xref: "paper",
    yref: "paper",
    x0: 0,
    x1: 1,
    y0: (i + 1) / rows,
    y1: (i + 1) / rows,
    line: { color: INK.grid, width: 1 },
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
