/**
 * Applies a user's layout changes to a figure. A builder fixes ticks, font sizes, and margins, so this module
 * recomputes those that depend on a change.
 */

import type { Data, Layout, LayoutAxis } from "plotly-types";
import { type Fields, isFields } from "../core/collections/records.ts";
import { DomainError, show } from "../core/errors.ts";
import { type Axis, makeAxis, plotlyAxis, tickWidth, withoutOverlaps } from "./axis.ts";
import type { Figure } from "./figure.ts";
import { AS_PANEL, type FrameText } from "./figure-text.ts";
import { isAxisKey, type LayoutChanges, mergeLayout } from "./layout-changes.ts";
import { withLineLabels } from "./line-labels.ts";
import { DEFAULT_WIDTH } from "./page-width.ts";
import { placeLegend } from "./svg/keys.ts";
import { axisKey, viewOf } from "./svg/view.ts";
import { extent, tickText } from "./ticks.ts";

/** The font size that builders use, in pixels. */
const BASE_SIZE = 12;

/** Draws a figure and applies the changes, which `checkLayout` must have accepted. */
export function drawAdjusted(
  where: string,
  text: FrameText,
  given: LayoutChanges,
  drawPlain: (text: FrameText) => Figure,
): Figure {
  // Labels at the lines are placed for the builder's own scales.
  const keepsLegend =
    text[AS_PANEL] !== undefined ||
    Object.entries(given).some(
      ([key, part]) =>
        key.endsWith("legend") || (isAxisKey(key) && isFields(part) && (part["range"] ?? part["type"])),
    );
  const draw = (frame: FrameText): Figure => withLineLabels(frame, keepsLegend, drawPlain);
  if (Object.keys(given).length === 0) return draw(text);
  const { font, legend = {}, showlegend } = given as Partial<Layout>;
  const isMoved = [legend.x, legend.y, legend.orientation].some((value) => value !== undefined);
  const frame = { ...text, floatingLegend: text.floatingLegend || isMoved || showlegend === false };
  let figure = withFontScale(frame, Number(font?.size ?? BASE_SIZE) / BASE_SIZE, draw);
  const changes = withMatchingAxes(where, figure, given as Fields);
  for (const [key, axis] of Object.entries(changes))
    if (isAxisKey(key) && isFields(axis)) figure = withAxis(`${where}: layout.${key}`, figure, key, axis);
  // Plotly's default position for a horizontal legend is below the plot.
  const below = legend.orientation === "h" ? { legend: { x: 0, y: -0.2 } } : {};
  figure = { ...figure, layout: mergeLayout(mergeLayout(figure.layout, below), changes) };
  return isMoved && showlegend !== false ? withLegendInside(figure) : figure;
}

/** The layout attributes that are lengths in pixels. */
const LENGTHS = new Set(["size", "l", "r", "t", "b", "xshift", "yshift", "standoff"]);

/** Lays the figure out on a smaller or larger canvas, and scales its text and margins to the full size. */
function withFontScale(text: FrameText, factor: number, draw: (text: FrameText) => Figure): Figure {
  if (factor === 1) return draw(text);
  const { width = DEFAULT_WIDTH, height } = text;
  const canvas = { width: width / factor, ...(height === undefined ? {} : { height: height / factor }) };
  const figure = draw({ ...text, ...canvas });
  const scaled = (value: unknown, key: string, parent: Fields): unknown => {
    if (Array.isArray(value)) return value.map((item) => scaled(item, "", {}));
    if (isFields(value))
      return Object.fromEntries(
        Object.entries(value).map(([name, part]) => [name, scaled(part, name, value)]),
      );
    if (typeof value !== "number") return value;
    // The sample before a legend entry keeps its width of 45 pixels.
    if (key === "entrywidth") return (value + 45) * factor - 45;
    const isPixels = LENGTHS.has(key) || (parent["ysizemode"] === "pixel" && /^y[01]$/.test(key));
    return isPixels ? value * factor : value;
  };
  const size = { width, height: Math.round((figure.layout.height ?? 500) * factor) };
  return { ...figure, layout: { ...(scaled(figure.layout, "", {}) as Partial<Layout>), ...size } };
}

/** Copies the range and type of an axis to the axes of other panels that match it. */
function withMatchingAxes(where: string, { layout }: Figure, changes: Fields): Fields {
  const axes = Object.entries(layout).filter(([key]) => isAxisKey(key)) as [string, Partial<LayoutAxis>][];
  const unknown = Object.keys(changes).find((key) => isAxisKey(key) && !(key in layout));
  if (unknown !== undefined)
    throw new DomainError(
      `${where}: layout.${unknown} must be one of ${axes.map(([key]) => key).join(", ")}`,
    );
  const copies = axes.flatMap(([key, { matches }]) => {
    const source = matches === undefined ? undefined : changes[axisKey(matches)];
    return isFields(source) ? [[key, { range: source["range"], type: source["type"] }]] : [];
  });
  return mergeLayout(Object.fromEntries(copies), changes);
}

/** Recomputes the range and the ticks of an axis for a new range, type, or list of ticks. */
function withAxis(where: string, figure: Figure, key: string, change: Partial<LayoutAxis>): Figure {
  const old = (figure.layout as Fields)[key] as Partial<LayoutAxis>;
  const hasNames = old.ticktext?.some((label) => /[a-z]{2}/i.test(label)) === true;
  const isRescaled = !hasNames && (change.range !== undefined || (change.type ?? old.type) !== old.type);
  const adjusted = isRescaled ? rescaled(where, figure, key, change) : figure;
  if (hasNames && change.tickvals === undefined) return adjusted;
  const axis = { ...((adjusted.layout as Fields)[key] as Partial<LayoutAxis>), ...change };
  const tickvals =
    change.tickvals ?? (typeof change.dtick === "number" ? steppedTicks(where, axis) : undefined);
  // Only Plotly knows steps such as "D1", and it uses them only in this mode.
  if (tickvals === undefined)
    return change.dtick === undefined
      ? adjusted
      : { ...adjusted, layout: mergeLayout(adjusted.layout, { [key]: { tickmode: "linear" } }) };
  const ticktext = tickvals.map((at, _, all) => tickText(Number(at), all.map(Number)));
  const ticks = { tickmode: "array", tickvals, ticktext };
  return { ...adjusted, layout: mergeLayout(adjusted.layout, { [key]: ticks }) };
}

const MAX_TICKS = 100;

/** Returns the ticks that `dtick` and `tick0` describe. On a log axis, both are powers of ten, as the range is. */
function steppedTicks(where: string, { dtick, tick0 = 0, range = [], type }: Partial<LayoutAxis>): number[] {
  const step = Number(dtick);
  const origin = Number(tick0);
  const [low, high] = extent(range.map((end) => (Number(end) - origin) / step));
  const first = Math.ceil(low - 1e-9);
  const length = Math.floor(high + 1e-9) - first + 1;
  if (!(step > 0 && length <= MAX_TICKS))
    throw new DomainError(
      `${where}.dtick must be a positive number that gives <= ${MAX_TICKS} ticks, got ${show(dtick)}`,
    );
  const positions = Array.from({ length }, (_, i) => Number((origin + (first + i) * step).toPrecision(12)));
  return type === "log" ? positions.map((power) => 10 ** power) : positions;
}

/** Factor by which a log axis may outgrow its values. A range beyond that was not meant as exponents. */
const MAX_STRETCH = 1e6;

/** The attributes of an axis that follow from its type and range. */
const SCALE_KEYS = ["type", "range", "tickmode", "tickvals", "ticktext", "nticks", "exponentformat"];

function rescaled(where: string, figure: Figure, key: string, change: Partial<LayoutAxis>): Figure {
  const { layout } = figure;
  const view = viewOf(figure);
  const old = (layout as Fields)[key] as Partial<LayoutAxis>;
  const scale = (change.type ?? old.type) === "log" ? "log" : "linear";
  const toValue = (type: unknown, at: unknown): number => (type === "log" ? 10 ** Number(at) : Number(at));
  const [low, high] = extent(
    (change.range ?? old.range ?? []).map((end) => toValue(change.range ? scale : old.type, end)),
  );
  const letter = key[0] as "x" | "y";
  const oldTop = toValue(old.type, old.range?.[1]);
  if (
    !Number.isFinite(high) ||
    (scale === "log" && change.range !== undefined && high > MAX_STRETCH * oldTop)
  )
    throw new DomainError(
      `${where}.range must be powers of ten on a log axis, such as [0, 2] for 1 to 100, got ${show(change.range)}; the option ${letter}Range of plot takes values with units`,
    );
  const values = view.traces
    .filter((trace) => [key, axisKey(old.matches ?? "")].includes(axisKey(trace[`${letter}axis`])))
    .flatMap((trace) => trace[letter])
    .filter((value): value is number => value !== null && (scale === "linear" || value > 0))
    .map((value) => Math.min(high, Math.max(low, value)));
  const fitted = (): Axis => makeAxis(where, { name: key, scale }, values, { fromZero: letter === "y" });
  const range = change.range === undefined ? fitted().range : ([low, high] as const);
  const axis = makeAxis(where, { name: key, scale, range }, []);
  const { width, height, margin } = view.layout;
  const [from, to] = old.domain ?? [0, 1];
  const pixels = (to - from) * (letter === "x" ? width - margin.l - margin.r : height - margin.t - margin.b);
  const size = Number(old.tickfont?.size ?? BASE_SIZE);
  const fresh =
    letter === "x"
      ? plotlyAxis(withoutOverlaps(axis, pixels, size), { pixels, each: tickWidth(axis, size) + 8 })
      : plotlyAxis(axis, { pixels });
  const parts = [
    ...Object.entries(old).filter(([name]) => !SCALE_KEYS.includes(name)),
    ...Object.entries(fresh).filter(([name]) => SCALE_KEYS.includes(name)),
  ];
  // Plotly positions annotations on a log axis by their logarithm.
  const annotations = (layout.annotations ?? []).map((note) => {
    if (axisKey(note[`${letter}ref`] ?? "") !== key) return note;
    const at = toValue(old.type, note[letter]);
    return { ...note, [letter]: scale === "log" ? Math.log10(Math.max(at, 1e-300)) : at };
  });
  const l = key === "yaxis" ? Math.max(margin.l, Math.round(tickWidth(axis, size) + 46)) : margin.l;
  const data = figure.data.map((trace, i) => {
    const { y, yaxis } = view.traces[i];
    const isAtEdge =
      "cliponaxis" in trace &&
      axisKey(yaxis) === key &&
      y.every((at) => Math.abs(Number(at) / oldTop - 1) < 1e-9);
    return isAtEdge ? ({ ...trace, y: y.map(() => range[1]) } as Data) : trace;
  });
  return {
    ...figure,
    data,
    layout: { ...layout, [key]: Object.fromEntries(parts), annotations, margin: { ...layout.margin, l } },
  };
}

/** Widens the margins until a legend that the user positioned fits into the figure. */
function withLegendInside(figure: Figure): Figure {
  const { traces, layout } = viewOf(figure);
  const { width, height } = layout;
  const margin = { ...layout.margin };
  // A wider margin shrinks the plot and so moves the legend, which a few rounds correct.
  for (let round = 0; round < 4; round++) {
    const { l, r, t, b } = margin;
    const plot = { left: l, top: t, width: width - l - r, height: height - t - b };
    const { box } = placeLegend(traces, plot, layout);
    const excess = (pixels: number): number => Math.max(0, Math.ceil(pixels));
    margin.l += excess(-box.left);
    margin.r += excess(box.left + box.width - width);
    margin.t += excess(-box.top);
    margin.b += excess(box.top + box.height - height);
  }
  return { ...figure, layout: { ...figure.layout, margin } };
}
