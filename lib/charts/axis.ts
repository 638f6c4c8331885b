/**
 * Chooses a readable unit, range, and ticks for values given in SI units.
 *
 * Each axis uses one unit, which appears in its title. For example, 0.012 s is drawn as 12 on an axis titled
 * `commit latency [ms]`.
 */

import type { Layout, LayoutAxis } from "plotly-types";
import { checkNames, DomainError, show, UsageError } from "../core/errors.ts";
import { type Dimension, parseQuantity, SI_UNIT } from "../core/units.ts";
import { titleSize } from "./narrow.ts";
import { DEFAULT_WIDTH } from "./page-width.ts";
import { INK } from "./palette.ts";
import { escapeText, joinLines, textWidth, wrapEvenly } from "./text.ts";
import { areNarrow, extent, linearTicks, logTicks, requestedTickCount, tickText } from "./ticks.ts";

/** Describes an axis. Values are in SI units: seconds, bytes, bits per second, or events per second. */
export interface AxisInput {
  /** Name of the quantity, such as `commit latency`. */
  readonly name: string;
  /** Dimension of the quantity, which determines the possible units. Defaults to `one` (dimensionless). */
  readonly dimension?: Dimension;
  /** Display unit. By default, it is chosen from the values. */
  readonly unit?: string;
  readonly scale?: "linear" | "log";
  /** Axis limits, in SI units. By default, they are chosen from the values. */
  readonly range?: readonly [number, number];
  /** Values that get the ticks, in SI units, if they are few and round in the display unit. */
  readonly ticks?: readonly number[];
}

/** A tick's position, in display units, and its label. */
export interface Tick {
  readonly at: number;
  readonly text: string;
}

/** An axis that is ready to draw. `factor` is the size of one display unit in SI units. */
export interface Axis {
  readonly name: string;
  readonly unit: string;
  readonly title: string;
  readonly log: boolean;
  readonly factor: number;
  /** Limits in display units. These are not logarithms, even on a log axis. */
  readonly range: readonly [number, number];
  readonly ticks: readonly Tick[];
  /**
   * Whether the ticks stay fixed on zoom. They do on log axes and on axes that show only a few integers. On
   * other axes, Plotly picks new ticks after each zoom.
   */
  readonly fixedTicks: boolean;
}

const KEYS = ["name", "dimension", "unit", "scale", "range", "ticks"];

/**
 * The display units of each dimension, largest first. Each unit is paired with a threshold in SI units, below
 * which a smaller unit is used.
 */
const UNIT_THRESHOLDS: { readonly [D in Dimension]: readonly (readonly [string, number])[] } = {
  time: [
    ["d", 864_000],
    ["h", 36_000],
    ["min", 6000],
    ["s", 1],
    ["ms", 1e-3],
    ["µs", 1e-6],
    ["ns", 0],
  ],
  size: [
    ["TB", 1e12],
    ["GB", 1e9],
    ["MB", 1e6],
    ["kB", 1e3],
    ["B", 0],
  ],
  bandwidth: [
    ["Tbit/s", 1e12],
    ["Gbit/s", 1e9],
    ["Mbit/s", 1e6],
    ["kbit/s", 1e3],
    ["bit/s", 0],
  ],
  rate: [["1/s", 0]],
  timePerByte: [
    ["s/B", 1],
    ["ms/B", 1e-3],
    ["µs/B", 1e-6],
    ["ns/B", 0],
  ],
  one: [["", 0]],
};

const BINARY_SIZES: readonly (readonly [string, number])[] = [
  ["TiB", 1024 ** 4],
  ["GiB", 1024 ** 3],
  ["MiB", 1024 ** 2],
  ["KiB", 1024],
  ["B", 0],
];

/**
 * Returns the units that an axis may use. Byte sizes use binary units (KiB, MiB) if every value of 1000 B or
 * more is a whole number of KiB.
 */
function candidateUnits(
  dimension: Dimension,
  values: readonly number[],
): readonly (readonly [string, number])[] {
  if (dimension !== "size") return UNIT_THRESHOLDS[dimension];
  const large = values.filter((v) => v >= 1000);
  return large.length > 0 && large.every((v) => v % 1024 === 0) ? BINARY_SIZES : UNIT_THRESHOLDS.size;
}

/**
 * Picks the most readable unit, based on the largest value for a linear axis or the geometric midpoint for a
 * log axis.
 */
export function chooseUnit(
  values: readonly number[],
  dimension: Dimension,
  scale: "linear" | "log" = "linear",
): string {
  const sizes = values.map(Math.abs).filter((v) => v > 0);
  if (sizes.length === 0) return UNIT_THRESHOLDS[dimension].find(([, least]) => least <= 1)?.[0] ?? "";
  const [low, high] = extent(sizes);
  const typical = (scale === "log" ? Math.sqrt(low) * Math.sqrt(high) : high) * (1 + 1e-9);
  const ladder = candidateUnits(dimension, sizes);
  return (ladder.find(([, least]) => typical >= least) ?? ladder[ladder.length - 1])[0];
}

/** Returns the size of `unit` in SI units. */
export function unitFactor(where: string, unit: string, dimension: Dimension): number {
  if (unit === "" || unit === SI_UNIT[dimension]) return 1;
  return parseQuantity(`${where}: unit`, `1 ${unit}`, dimension);
}

/**
 * Builds an axis for values in SI units.
 *
 * @param where prefix for error messages, naming the figure builder and the axis
 * @param values all values that the axis must cover; they must be finite
 * @throws DomainError if the name or range is empty, or if a value on a log axis is <= 0
 * @throws UsageError for an unknown option
 */
export function makeAxis(
  where: string,
  input: AxisInput,
  values: readonly number[],
  options: { fromZero?: boolean; pad?: number } = {},
): Axis {
  checkAxisInput(where, input);
  const dimension = input.dimension ?? "one";
  const log = input.scale === "log";
  for (const value of [...values, ...(input.range ?? [])]) {
    if (log && !(value > 0))
      throw new DomainError(`${where}: ${input.name} must be > 0 on a log axis, got ${show(value)}`);
  }
  const unit = input.unit ?? chooseUnit(values, dimension, log ? "log" : "linear");
  const factor = unitFactor(where, unit, dimension);
  const shown = values.map((v) => v / factor);
  const range = input.range
    ? ([input.range[0] / factor, input.range[1] / factor] as const)
    : log
      ? logRange(shown, options.pad ?? 0.04)
      : linearRange(
          shown,
          options.pad ?? 0.04,
          options.fromZero ?? (dimension === "rate" && startsLow(shown)),
        );
  const few =
    dimension === "rate" || (options.fromZero && areScattered(shown))
      ? undefined
      : fewIntegers(shown, dimension === "one" && !options.fromZero && !input.range ? 1 : 2);
  // Without any value the range is arbitrary, and ticks would give a value to the marks on its edge.
  const wanted = values.length === 0 && !input.range ? [] : roundTicks(input.ticks, factor, range);
  const positions = wanted ?? (log ? logTicks(range) : (few ?? linearTicks(range)));
  return {
    name: input.name,
    unit,
    factor,
    log,
    range,
    title: titleWithUnit(input.name, unit),
    ticks: positions.map((at, _, all) => ({ at, text: tickText(at, all) })),
    fixedTicks: log || (wanted ?? few) !== undefined || areNarrow(positions),
  };
}

const MAX_OWN_TICKS = 7;

function roundTicks(
  values: readonly number[] = [],
  factor: number,
  [low, high]: Axis["range"],
): number[] | undefined {
  const ticks = [...new Set(values)]
    .map((value) => Number((value / factor).toPrecision(12)))
    .sort((a, b) => a - b);
  const areRound = ticks.every((at) => at === shortened(at) && at >= low && at <= high);
  return areRound && ticks.length > 2 && ticks.length <= MAX_OWN_TICKS ? ticks : undefined;
}

/** Splits a name such as `latency [ms]` or `latency (ms)` into its words and the text in its final brackets. */
export function nameAndUnit(text: string): readonly [name: string, unit: string | undefined] {
  const [, name = text, unit] = /^(.*\S)\s*[[(]([^[\]()]+)[\])]$/.exec(text) ?? [];
  return [name, unit?.replace(/^[uμ]s$/, "µs")];
}

/** Appends a unit in brackets, unless the name has it, or spells it out as in `requests per second`. */
export const titleWithUnit = (name: string, unit: string): string =>
  unit === "" || nameAndUnit(name)[1] === unit || (unit === "1/s" && /per second$|\/s\)?$/.test(name))
    ? name
    : `${name} [${unit}]`;

/** Returns a copy of the axis with the given fixed ticks. */
export function withTicks(axis: Axis, ticks: readonly Tick[]): Axis {
  return { ...axis, ticks, fixedTicks: true };
}

/** Largest fraction of a figure's width that the names of its rows take. */
const MAX_NAMES_WIDTH = 0.42;

/** Wraps the name of a row, so that it leaves most of a figure to the plot. */
export const rowName = (text: string, figureWidth = DEFAULT_WIDTH): string =>
  wrapEvenly(text, MAX_NAMES_WIDTH * figureWidth, 12).join("\n");

/** Returns the height that each row needs for the names of an axis, in pixels. */
export const rowHeight = ({ ticks }: Axis): number =>
  6 + 16 * Math.max(1, ...ticks.map(({ text }) => text.split("\n").length));

/** Minimum gap between tick labels, in pixels. */
const LABEL_GAP = 8;

/**
 * Removes the text of fixed tick labels that would overlap on a horizontal axis that is `pixels` long. Where
 * two labels collide, the label with the rounder value is kept.
 */
export function withoutOverlaps(axis: Axis, pixels: number, size = 12): Axis {
  if (!axis.fixedTicks) return axis;
  const kept: { at: number; half: number }[] = [];
  const rounder = [...axis.ticks].sort((a, b) => roundnessRank(a.at) - roundnessRank(b.at) || a.at - b.at);
  const visible = new Set<Tick>();
  for (const tick of rounder) {
    const at = fractionAt(axis, tick.at) * pixels;
    const half = textWidth(tick.text, size) / 2;
    if (kept.some((other) => Math.abs(other.at - at) < half + other.half + LABEL_GAP)) continue;
    kept.push({ at, half });
    visible.add(tick);
  }
  return { ...axis, ticks: axis.ticks.map((tick) => (visible.has(tick) ? tick : { ...tick, text: "" })) };
}

/** Returns the Plotly layout of an x-axis that is `pixels` long. */
function axisBelow(axis: Axis, pixels: number): Partial<LayoutAxis> {
  return plotlyAxis(withoutOverlaps(axis, pixels), { pixels, each: tickWidth(axis, 12) + LABEL_GAP });
}

/** Returns the Plotly layout of both axes of a single-panel figure. Only the axis `grid` gets gridlines. */
export function axesIn(
  area: { width: number; height: number; left: number; right: number; top: number; bottom: number },
  x: Axis,
  y: Axis,
  grid: "x" | "y" = "y",
): Pick<Layout, "xaxis" | "yaxis"> {
  const height = area.height - area.top - area.bottom;
  return {
    xaxis: { ...axisBelow(x, area.width - area.left - area.right), showgrid: grid === "x" },
    yaxis: { ...plotlyAxis(y, { pixels: height }), ...longTitle(y, height), showgrid: grid === "y" },
  };
}

/** Ranks a number by roundness, lowest first: mantissa 1, then 5, then all others. */
function roundnessRank(value: number): number {
  const digits = Number(value.toExponential().split("e")[0]);
  return digits === 1 ? 0 : digits === 5 ? 1 : digits;
}

function checkAxisInput(where: string, input: AxisInput): void {
  if (input === null || typeof input !== "object")
    throw new DomainError(`${where}: axis must be { name, dimension, ... }, got ${show(input)}`);
  checkNames(where, "axis option", Object.keys(input), KEYS);
  if (typeof input.name !== "string" || input.name.trim() === "")
    throw new DomainError(`${where}: name must be a non-empty string, got ${show(input.name)}`);
  if (input.scale !== undefined && input.scale !== "linear" && input.scale !== "log")
    throw new UsageError(`${where}: scale must be linear or log, got ${show(input.scale)}`);
  if (input.dimension !== undefined && !Object.hasOwn(UNIT_THRESHOLDS, input.dimension))
    throw new UsageError(
      `${where}: dimension must be one of ${Object.keys(UNIT_THRESHOLDS).join(", ")}, got ${show(input.dimension)}`,
    );
  if (input.range !== undefined) {
    const [low, high] = input.range;
    if (!Number.isFinite(low) || !Number.isFinite(high) || !(low < high))
      throw new DomainError(
        `${where}: range must be two finite numbers, low < high, got ${show(input.range)}`,
      );
  }
}

/** Whether the values cover at least half of an axis that starts at zero. */
function startsLow(values: readonly number[]): boolean {
  const [low, high] = extent(values);
  return low <= high / 2;
}

function logRange(values: readonly number[], pad: number): [number, number] {
  const [low, high] = values.length === 0 ? [1, 10] : extent(values);
  const span = Math.max(Math.log10(high / low), 0.2);
  const padding = 10 ** (span * pad + (high / low < 1.5 ? 0.15 : 0));
  return [low / padding, high * padding];
}

function linearRange(values: readonly number[], pad: number, fromZero: boolean): [number, number] {
  let [low, high] = values.length === 0 ? [0, 1] : extent(values);
  const zero = fromZero && low >= 0;
  if (zero) low = 0;
  if (low === high) {
    const padding = low === 0 ? 1 : Math.abs(low) * 0.2;
    return zero ? [0, high === 0 ? 1 : high * 1.2] : [low - padding, high + padding];
  }
  const room = (high - low) * pad;
  return [zero ? 0 : low - room, high + room];
}

/** Whether values have unequal gaps, and reach so far that round ticks are integers. */
function areScattered(values: readonly number[]): boolean {
  const distinct = [...new Set(values)].sort((a, b) => a - b);
  const gaps = new Set(distinct.slice(1).map((value, i) => value - distinct[i]));
  return gaps.size > 1 && distinct[distinct.length - 1] >= 10;
}

/** Returns the distinct values if they are a few well-spaced integers, such as node counts. */
function fewIntegers(values: readonly number[], fewest: number): number[] | undefined {
  const distinct = [...new Set(values)].sort((a, b) => a - b);
  if (distinct.length < fewest || distinct.length > 9 || !distinct.every(Number.isInteger)) return undefined;
  const span = distinct[distinct.length - 1] - distinct[0];
  return distinct.slice(1).every((v, i) => v - distinct[i] >= span / 18) ? distinct : undefined;
}

/** Rounds to three significant digits. Values between 1,000 and 100,000 are rounded to an integer instead. */
export function shortened(value: number): number {
  const size = Math.abs(value);
  return size >= 1000 && size < 1e5 ? Math.round(value) : Number(value.toPrecision(3));
}

/** The most digits of a value in a tooltip. */
const MAX_DIGITS = 8;

/**
 * Formats an SI value in the axis's unit, for tooltips and labels.
 *
 * @param width the width of its confidence interval. The value then has the digits that show a tenth of it.
 */
export function valueText(axis: Axis, si: number, width = 0): string {
  if (!Number.isFinite(si)) return si > 0 ? "∞" : "−∞";
  const digits = width > 0 ? Math.floor(Math.log10(Math.abs(si))) - Math.floor(Math.log10(width)) + 2 : 0;
  const shown = si / axis.factor;
  const text = tickText(
    digits > 3 ? Number(shown.toPrecision(Math.min(digits, MAX_DIGITS))) : shortened(shown),
  );
  return axis.unit === "%" ? `${text}%` : `${text} ${axis.unit}`.trimEnd().replace(" 1/s", "/s");
}

/** Returns the width of the widest tick label, in pixels. */
export function tickWidth(axis: Axis, size: number): number {
  return Math.max(
    0,
    ...axis.ticks.flatMap(({ text }) => text.split("\n").map((line) => textWidth(line, size))),
  );
}

/** Converts a value to the coordinate that Plotly expects for ranges and annotations: log10 on a log axis. */
export function coordinate(axis: Axis, shown: number): number {
  return axis.log ? Math.log10(shown) : shown;
}

/** Returns a value's position along the axis, from 0 to 1. */
export function fractionAt(axis: Axis, shown: number): number {
  const [low, high] = axis.range.map((end) => coordinate(axis, end));
  return (coordinate(axis, shown) - low) / (high - low);
}

/** The key of an axis title's unit, which the user's label gets too. It is hidden, so that a figure stays plain JSON. */
export const TITLE_UNIT = Symbol("unit");

/** Gives a title the unit of its axis, or else the one that the caller wrote into the name. */
export const withUnit = <Title extends object>(title: Title, { name = "", unit }: Partial<Axis>): Title =>
  Object.defineProperty(title, TITLE_UNIT, { value: unit || /\[([^\]]*)\]$/.exec(name)?.[1] });

/**
 * Converts an axis to a Plotly layout axis.
 *
 * @param options.pixels length of the axis
 * @param options.each pixels needed per tick label; defaults to the height of one line of text
 */
export function plotlyAxis(
  axis: Axis,
  options: { title?: boolean; labels?: boolean; pixels?: number; each?: number } = {},
): Partial<LayoutAxis> {
  const { title = true, labels = true, pixels = Number.POSITIVE_INFINITY, each = 20 } = options;
  const size = titleSize(axis.title, pixels);
  return {
    type: axis.log ? "log" : "linear",
    range: axis.range.map((end) => coordinate(axis, end)),
    autorange: false,
    ...(title && axis.title !== ""
      ? { title: withUnit({ text: escapeText(axis.title), standoff: 10, font: { size } }, axis) }
      : {}),
    ...(axis.fixedTicks
      ? {
          tickmode: "array",
          tickvals: axis.ticks.map((tick) => tick.at),
          ticktext: axis.ticks.map((tick) => joinLines(tick.text.split("\n"))),
        }
      : {
          tickmode: "auto",
          nticks: requestedTickCount(
            axis.range,
            Math.max(3, Math.min(8, Math.floor(pixels / 55))),
            pixels / each,
          ),
          separatethousands: true,
          exponentformat: "SI",
          minexponent: 5,
        }),
    showticklabels: labels,
    ticks: "outside",
    ticklen: 5,
    tickcolor: INK.axis,
    tickfont: { size: 12 },
    showline: true,
    linecolor: INK.axis,
    linewidth: 1,
    gridcolor: INK.grid,
    zeroline: false,
    automargin: false,
  };
}

/** The smallest size of an axis title on one line. */
const MIN_TITLE_SIZE = 11;

/** Breaks the title of a vertical axis into two lines, if one line would need a smaller font. */
export function longTitle(axis: Pick<Axis, "title"> & Partial<Axis>, pixels: number): Partial<LayoutAxis> {
  const lines = wrapEvenly(axis.title, pixels, MIN_TITLE_SIZE);
  return lines.length === 2
    ? { title: withUnit({ text: joinLines(lines), standoff: 2, font: { size: MIN_TITLE_SIZE } }, axis) }
    : {};
}
