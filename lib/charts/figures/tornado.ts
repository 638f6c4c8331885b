/**
 * Tornado charts: how far a metric moves from its baseline when one parameter at a time is set to its
 * extremes.
 */
import type { Data } from "plotly-types";
import { checkNames, DomainError, show } from "../../core/errors.ts";
import { type Axis, type AxisInput, axesIn, makeAxis, tickWidth, valueText, withTicks } from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import { finite, interval, nonEmpty } from "../checks.ts";
import { type Area, areaOf, baseLayout, CONFIG, type Figure } from "../figure.ts";
import type { FigureText, Framed } from "../figure-text.ts";
import { withEntries } from "../narrow.ts";
import { INK, seriesStyles } from "../palette.ts";
import { escapeText, textWidth } from "../text.ts";
import { checkLevel } from "./series.ts";
import { filled, legendEntry, strokes, trace, whisker } from "./traces.ts";

/** The metric's value when a parameter is at one end of its range. */
export interface TornadoEnd {
  /** The parameter's value at this end, such as `800/s`. */
  readonly label: string;
  /** The metric, in SI units. Omit it if the system has no steady state at this end. */
  readonly value?: number;
  /** `low` and `high` bound the confidence interval of `value`. */
  readonly low?: number;
  readonly high?: number;
}

/** One row of a tornado chart: a parameter and the results at both ends of its range. */
export interface TornadoBar {
  readonly name: string;
  /** Results at the parameter's low and high values, in that order. */
  readonly ends: readonly [TornadoEnd, TornadoEnd];
}

/** Input to `tornadoFigure`. Bars are listed from top to bottom. */
export interface TornadoFigureInput extends FigureText {
  /** The metric, which is plotted horizontally. */
  readonly x: AxisInput;
  /** The metric's baseline value, with no parameter changed. */
  readonly centre: number;
  readonly bars: readonly TornadoBar[];
  /** Confidence level of the intervals, in percent. Defaults to 95. */
  readonly level?: number;
}

const KEYS = ["x", "centre", "bars", "level"];
const BAR_KEYS = ["name", "ends"];
const END_KEYS = ["label", "value", "low", "high"];
/** Bar height as a fraction of the row height. */
const BAR_HEIGHT = 0.56;
const ROW = 34;
const TEXT = 11;
/** Pixels between a bar and its label. */
const GAP = 9;

/** One drawn bar. It runs from the baseline to `end.value`, and vertically from `bottom` to `top`. */
interface DrawnBar {
  readonly name: string;
  readonly end: TornadoEnd;
  readonly isHigh: boolean;
  readonly bottom: number;
  readonly top: number;
}

/**
 * Draws a tornado chart, with bars from a metric's baseline to its values at both ends of each parameter's
 * range.
 *
 * @throws DomainError if there are no bars, a value is not finite, or an interval does not contain its value
 * @example
 * tornadoFigure({ title: "T", x: { name: "latency", dimension: "time" }, centre: 0.01, bars: [{ name: "rate", ends: [{ label: "800 1/s", value: 0.008 }, { label: "1200 1/s", value: 0.015 }] }] }).layout.yaxis.ticktext; // => ["rate"]
 */
export function tornadoFigure(input: TornadoFigureInput): Chart {
  return chart("tornadoFigure", KEYS, input, (where, framed) => draw(where, framed, input.yLabel));
}

function draw(where: string, input: Framed<TornadoFigureInput>, rowTitle = ""): Figure {
  const level = checkLevel(where, input.level);
  const centre = finite(where, "centre", input.centre);
  const bars = nonEmpty(where, "bars", input.bars, "bar");
  const ends = bars.flatMap((bar, row) => readBar(where, bar, row, centre));
  const rows = withTicks(
    makeAxis(`${where}: name`, { name: "parameter", range: [0.5 - bars.length, 0.5] }, []),
    bars.map(({ name }, row) => ({ at: -row, text: name })),
  );
  const keys = withEntries(keysOf(ends, level), input.width);
  const needs = { tickWidth: tickWidth(rows, 12), shape: 0.12 + 0.1 * bars.length, hasRows: true };
  const guess = areaOf(input, keys, needs);
  const height = guess.top + guess.bottom + ROW * bars.length;
  const text = input.height === undefined ? { ...input, height } : input;
  const area = areaOf(text, keys, needs);
  const x = axisFor(where, input, ends, area);
  const layout = baseLayout(text, keys, area, needs);
  return {
    data: [...ends.flatMap((end) => barOf(end, centre, x)), labelsOf(ends, centre, x, area), ...keys],
    layout: {
      ...layout,
      ...withoutRowGrid(axesIn(area, x, { ...rows, title: rowTitle })),
      shapes: [...(layout.shapes ?? []), centreLine(centre / x.factor)],
    },
    config: CONFIG,
  };
}

/** Hides the horizontal grid lines, which would run through the labels. */
const withoutRowGrid = ({ xaxis, yaxis }: ReturnType<typeof axesIn>): ReturnType<typeof axesIn> => ({
  xaxis,
  yaxis: { ...yaxis, showgrid: false },
});

function readBar(where: string, bar: TornadoBar, row: number, centre: number): DrawnBar[] {
  const at = `bars[${row}]`;
  checkNames(where, `option of ${at}`, Object.keys(bar), BAR_KEYS);
  if (typeof bar.name !== "string" || bar.name === "")
    throw new DomainError(`${where}: ${at}.name must be a non-empty string, got ${show(bar.name)}`);
  if (!Array.isArray(bar.ends) || bar.ends.length !== 2)
    throw new DomainError(`${where}: ${at}.ends must be [low end, high end], got ${show(bar.ends)}`);
  const values = bar.ends.map((end, i) => {
    checkNames(where, `option of ${at}.ends[${i}]`, Object.keys(end), END_KEYS);
    const value = end.value === undefined ? centre : finite(where, `${at}.ends[${i}].value`, end.value);
    interval(where, `${at}.ends[${i}]`, value, end);
    return value;
  });
  // If the metric moves in the same direction at both ends of the parameter's range, the two bars would
  // overlap. Each bar then gets half the height.
  const isShared =
    (values[0] - centre) * (values[1] - centre) > 0 || bar.ends.some((end) => end.value === undefined);
  return bar.ends.map((end, i) => {
    const top = isShared && i === 1 ? 0 : BAR_HEIGHT / 2;
    const bottom = isShared && i === 0 ? 0 : -BAR_HEIGHT / 2;
    return { name: bar.name, end, isHigh: i === 1, bottom: bottom - row, top: top - row };
  });
}

/** Builds the x-axis, leaving space for the labels outside the bars. */
function axisFor(
  where: string,
  input: Framed<TornadoFigureInput>,
  ends: readonly DrawnBar[],
  area: Area,
): Axis {
  const values = [
    input.centre,
    ...ends.flatMap(({ end }) =>
      [end.value, end.low, end.high].filter((value): value is number => value !== undefined),
    ),
  ];
  if (input.x.range !== undefined) return makeAxis(`${where}: x`, input.x, values);
  const low = Math.min(...values);
  const high = Math.max(...values);
  const widest = Math.max(...ends.map(({ end }) => textWidth(textOf(end), TEXT)));
  const pixels = area.width - area.left - area.right;
  const margin = Math.min(0.3, (widest + 2 * GAP) / pixels);
  const span = (high - low || Math.abs(low) || 1) / (1 - 2 * margin);
  const range = [low - margin * span, high + margin * span] as const;
  return makeAxis(`${where}: x`, { ...input.x, range }, values);
}

const textOf = ({ label, value }: TornadoEnd): string =>
  value === undefined ? `${label}: no steady state` : label;

const DARK = seriesStyles(1)[0].color;
const LIGHT = "#f2c14e";
const colourOf = (isHigh: boolean): string => (isHigh ? DARK : LIGHT);

function barOf({ name, end, isHigh, bottom, top }: DrawnBar, centre: number, x: Axis): Data[] {
  if (end.value === undefined) return [];
  const from = centre / x.factor;
  const to = end.value / x.factor;
  const { low, high } = end;
  const middle = (bottom + top) / 2;
  const text = [name, `${end.label}: ${valueText(x, end.value)}`].map(escapeText).join("<br>");
  const area = { ...filled(colourOf(isHigh)), hoverinfo: "text", hoveron: "fills", text };
  const bar = trace([from, to, to, from, from], [bottom, bottom, top, top, bottom], area);
  if (low === undefined || high === undefined || low === high) return [bar];
  const segments = whisker(low / x.factor, high / x.factor, middle, (top - bottom) / 4);
  return [bar, strokes(segments, { line: { color: INK.text, width: 1.2 } })];
}

/** Labels the end of each bar with the parameter's value. */
function labelsOf(ends: readonly DrawnBar[], centre: number, x: Axis, area: Area): Data {
  const perPixel = (x.range[1] - x.range[0]) / (area.width - area.left - area.right);
  const labels = ends.map(({ end, bottom, top, isHigh }) => {
    const { value = centre, low = value, high = value } = end;
    const half = textWidth(textOf(end), TEXT) / 2 + GAP;
    // If the bar is missing or has zero length, the label starts at the baseline.
    const isRight = end.value === undefined || value > centre || (value === centre && isHigh);
    const at = isRight ? high / x.factor + half * perPixel : low / x.factor - half * perPixel;
    return { at, y: (bottom + top) / 2, text: escapeText(textOf(end)) };
  });
  return trace(
    labels.map(({ at }) => at),
    labels.map(({ y }) => y),
    {
      mode: "text",
      text: labels.map(({ text }) => text),
      textfont: { size: TEXT, color: INK.text },
      cliponaxis: false,
    },
  );
}

const centreLine = (at: number) =>
  ({
    type: "line",
    xref: "x",
    yref: "paper",
    x0: at,
    x1: at,
    y0: 0,
    y1: 1,
    line: { color: INK.text, width: 1 },
  }) as const;

function keysOf(ends: readonly DrawnBar[], level: number): Data[] {
  const hasIntervals = ends.some(({ end: { low, high } }) => low !== high);
  return [
    legendEntry("parameter low", filled(LIGHT)),
    legendEntry("parameter high", filled(DARK)),
    legendEntry("baseline", {
      mode: "markers",
      marker: { symbol: "line-ns-open", size: 12, color: INK.text, line: { width: 1, color: INK.text } },
    }),
    ...(hasIntervals ? [legendEntry(`${level}% interval`, { line: { color: INK.text, width: 1.6 } })] : []),
  ];
}
