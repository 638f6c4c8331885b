/** Joins charts of any kind into one figure with lettered panels, one legend, and one caption. */

import type { Annotations, Data, Layout, LayoutAxis, Shape } from "plotly-types";
import type { Fields } from "../../core/collections/records.ts";
import { DomainError, show, UsageError } from "../../core/errors.ts";
import { captionParts, sentences } from "../caption.ts";
import { type Chart, chart } from "../chart.ts";
import { nonEmpty } from "../checks.ts";
import { AXIS_USES, type Coordinated } from "../coordinates.ts";
import { isAsBuilt, REDRAW } from "../drawing.ts";
import { areaOf, baseLayout, CONFIG, type Figure } from "../figure.ts";
import {
  AS_PANEL,
  CAVEATS,
  DASHES_MODELS,
  type FigureText,
  type Framed,
  WARNINGS,
  withOverrides,
} from "../figure-text.ts";
import { isAxisKey } from "../layout-changes.ts";
import { EDGE, heightBelow, inColumns, isNarrow, legendBelow } from "../narrow.ts";
import { DEFAULT_WIDTH } from "../page-width.ts";
import { INK, SERIES_COLOURS } from "../palette.ts";
import { chosenColor, type SeriesColors } from "../series-colors.ts";
import type { Box } from "../svg/axes.ts";
import { axisKey, pick, plotBox, viewOf } from "../svg/view.ts";
import { joinLines, plainLines, wrap } from "../text.ts";
import { laidOut, plainChart } from "./plain-plotly.ts";
import { MODEL_DASH } from "./series-traces.ts";

/** Options of `panels`. */
export interface PanelsOptions extends FigureText {
  /** Number of panels per row. Defaults to 1 in a narrow figure, and otherwise to 2, or 3 for three or over four charts. */
  readonly columns?: number;
  /** The headings after the letters. They default to the charts' titles. */
  readonly titles?: readonly string[];
}

type Redraw = (changes: FigureText) => Figure;

interface PanelsInput extends PanelsOptions, Coordinated {
  readonly charts: readonly Redraw[];
}

const MAX_PANELS = 12;
const MIN_PANEL_WIDTH = 240;
const HEADING_LINE = 16;
/** Largest height of a plot relative to its width, unless its rows need more. */
const ASPECT_RATIO = 0.62;

/**
 * Joins charts into the panels (a), (b), and so on of one figure. Each panel keeps its own axes and warnings.
 * A series has the same color in all panels.
 *
 * @param charts up to 12 results of `plot` or of figure builders, or plain Plotly lines or bars
 * @throws UsageError for a chart whose JSON was edited, or that Protolab did not build
 * @throws DomainError if the panels would be narrower than 240 pixels
 * @example
 * panels([1, 2].map((s) => cdfFigure({ x: { name: "latency" }, series: [{ name: "a", samples: [s] }] }))).layout.xaxis2.anchor; // => "y2"
 */
export function panels(
  charts: readonly { readonly data: readonly object[]; readonly layout: object; readonly config?: object }[],
  options: PanelsOptions = {},
): Chart {
  const redraws = nonEmpty("panels", "charts", charts, "chart").map((given, i) => {
    const isPlain =
      Array.isArray(given?.data) &&
      given.data.length > 0 &&
      !(REDRAW in given) &&
      laidOut(given.data, given.layout);
    const one = isPlain ? plainChart("panels", given as Figure) : (given as Figure);
    const redraw = (one as { [REDRAW]?: Redraw } | null)?.[REDRAW];
    if (redraw !== undefined && isAsBuilt(one)) return redraw;
    throw new UsageError(
      `panels: charts[${i}] must come from a plot method or a figure builder, without edits that need a browser`,
    );
  });
  if (charts.length > MAX_PANELS)
    throw new DomainError(`panels: a figure can have at most ${MAX_PANELS} charts, got ${charts.length}`);
  const { titles } = options;
  if (titles !== undefined && !(Array.isArray(titles) && titles.length === charts.length))
    throw new DomainError(`panels: titles must be a list of ${charts.length} strings, got ${show(titles)}`);
  const parts = redraws.map((redraw) => captionParts(redraw(asPanel({}))));
  const [note, method] = (["note", "method"] as const).map((key) =>
    sentences(byPanel(parts.map((part) => part[key].split(/(?<=\.) (?=[A-Z])/)))),
  );
  const input = withOverrides<PanelsInput>({ note, method, charts: redraws }, options);
  return chart("panels", ["charts", "columns", "titles", "colors"], input, draw);
}

const asPanel = (colors: SeriesColors, size: FigureText = {}): FigureText =>
  ({ title: "", ...size, [AS_PANEL]: colors }) as FigureText;

const letter = (i: number): string => `(${String.fromCharCode(97 + i)})`;

/** Returns the first legend entry of each name, without its data. */
function sharedKeys(figures: readonly Figure[], width: number): Data[] {
  const all = figures.flatMap(({ data }) =>
    data.filter((trace) => "showlegend" in trace && trace.showlegend),
  );
  const names = all.map(({ name = "" }) => plainLines(name).join(" "));
  const distinct = all.filter((_, i) => names.indexOf(names[i]) === i);
  return inColumns(distinct, width).map(
    (key) => ({ ...key, x: [null], y: [null], xaxis: "x", yaxis: "y" }) as Data,
  );
}

/** Gives each series of all charts one color. A series keeps its first color, unless an earlier series has it. */
function sharedColors(
  where: string,
  figures: readonly Figure[],
  chosen?: SeriesColors,
): Record<string, string> {
  const colors = new Map<string, string>();
  for (const { showlegend, legendgroup = "", type, mode, line, marker } of figures.flatMap(
    (one) => viewOf(one).traces,
  )) {
    if (!showlegend || colors.has(legendgroup) || legendgroup.startsWith("key ")) continue;
    const own = type === "bar" || mode.includes("markers") ? pick(marker.color, 0) : line.color;
    const free = [own, ...SERIES_COLOURS].find((color) => ![...colors.values()].includes(color));
    colors.set(legendgroup, chosenColor(where, chosen, legendgroup, colors.size) ?? free ?? own);
  }
  // A series without a name must not look like one in the legend.
  return { ...(colors.size > 0 && { "": INK.muted }), ...Object.fromEntries(colors) };
}

function columnsOf(
  where: string,
  { charts: { length }, columns, width = DEFAULT_WIDTH }: Framed<PanelsInput>,
): number {
  const most = Math.floor(width / MIN_PANEL_WIDTH);
  const count = columns ?? Math.min(length, most, isNarrow(width) ? 1 : length === 3 || length > 4 ? 3 : 2);
  if (Number.isInteger(count) && count >= 1 && count <= most) return count;
  throw new DomainError(`${where}: columns must be 1 to ${most} at this width, got ${show(columns)}`);
}

/** A chart as it is drawn in its panel, and the panel's top left corner in pixels. */
interface Placed {
  readonly figure: Figure;
  readonly left: number;
  readonly top: number;
}

/** Adds the marks, caveats, and warnings of all charts to the figure's text. */
function withStatements(input: Framed<PanelsInput>, figures: readonly Figure[]): Framed<PanelsInput> {
  const joint = (key: "marks" | "caveats" | "warnings"): string[] =>
    byPanel(figures.map((one) => captionParts(one)[key]));
  return {
    ...input,
    marks: joint("marks"),
    [CAVEATS]: [...(input[CAVEATS] ?? []), ...joint("caveats")],
    [WARNINGS]: [...(input[WARNINGS] ?? []), ...joint("warnings")],
  };
}

/** Returns the uses of the joined figure's axes that concern the chart at an index. */
function usesOf(input: Framed<PanelsInput>, figures: readonly Figure[], index: number): Coordinated {
  const [before, last] = [index, index + 1].map(
    (end) => figures.slice(0, end).flatMap(({ layout }) => Object.keys(layout).filter(isAxisKey)).length / 2,
  );
  const own = (input[AXIS_USES] ?? []).filter(({ panel }) => panel > before && panel <= last);
  return { [AXIS_USES]: own.map((use) => ({ ...use, panel: use.panel - before })) };
}

function draw(where: string, input: Framed<PanelsInput>): Figure {
  const { charts, width = DEFAULT_WIDTH } = input;
  const columns = columnsOf(where, input);
  const cell = Math.floor(width / columns);
  // A narrow chart has moved its title into its caption, so read the titles at full width.
  const wide = charts.map((redraw) => redraw({ width: DEFAULT_WIDTH }));
  const colors = sharedColors(where, wide, input.colors);
  // The panels share a legend, so a solid line must mean the same in each.
  const strokes = {
    [DASHES_MODELS]: wide.some((one) => viewOf(one).traces.some(({ line }) => line.dash === MODEL_DASH)),
  };
  const drawAt = (i: number, size: FigureText = {}): Figure =>
    charts[i](asPanel(colors, { width: cell, ...size, ...strokes, ...usesOf(input, wide, i) }));
  const headings = wide.map(({ layout }, i) => {
    const title = input.titles?.[i] ?? plainLines(layout.title?.text ?? "").join(" ");
    return wrap(`${letter(i)} ${title}`, cell - EDGE, 12, true);
  });
  const natural = charts.map((_, i) => drawAt(i));
  const keys = sharedKeys(natural, width);
  const text = { ...withStatements(input, natural), width, floatingLegend: true };
  const top = areaOf(text, [], { tickWidth: 0 }).top - 8;
  const bottom = heightBelow(keys, width);
  const rows = Array.from({ length: Math.ceil(charts.length / columns) }, (_, row) => {
    const own = natural.slice(row * columns, (row + 1) * columns).map((one) => viewOf(one).layout);
    const heading = HEADING_LINE * Math.max(...own.map((_, i) => headings[row * columns + i].length));
    const [above, below] = (["t", "b"] as const).map((side) =>
      Math.max(...own.map(({ margin }) => margin[side])),
    );
    const plots = own.map((one) => Math.min(plotBox(one).height, isNarrow(cell) ? 1e4 : ASPECT_RATIO * cell));
    return { heading, above, below, plot: Math.max(...plots) };
  });
  const sum = (part: (row: (typeof rows)[number]) => number): number =>
    rows.reduce((all, row) => all + part(row), 0);
  const fixed = top + bottom + sum(({ heading, above, below }) => heading + above + below);
  const stretch = input.height === undefined ? 1 : (input.height - fixed) / sum(({ plot }) => plot);
  const notes: Partial<Annotations>[] = [];
  let y = top;
  const placed = rows.flatMap(({ heading, above, below, plot }, row) => {
    const start = y;
    const height = Math.max(100, Math.floor(plot * stretch));
    y += heading + above + height + below;
    return natural.slice(row * columns, (row + 1) * columns).map((one, column): Placed => {
      const i = row * columns + column;
      const { t, b } = viewOf(one).layout.margin;
      notes.push({ text: joinLines(headings[i]), xshift: column * cell, yshift: top - start });
      const figure = drawAt(i, { height: Math.ceil(Math.max(160, t + height + b)) });
      return { figure, left: column * cell, top: start + heading + above - t };
    });
  });
  const area = { width, height: Math.ceil(y + bottom), left: EDGE, right: EDGE, top, bottom };
  const base = baseLayout(text, keys, area, { tickWidth: 0 });
  const whole = { left: EDGE, top, width: width - 2 * EDGE, height: area.height - top - bottom };
  const joined = join(placed, whole);
  const heading = { ...HEADING, font: { size: 12, color: INK.text, weight: "bold" } } as const;
  return {
    data: [...keys, ...joined.data],
    layout: {
      ...base,
      ...joined.layout,
      barmode: "stack",
      legend: { ...base.legend, ...legendBelow(keys, area, { x: 0, y: 0 }) },
      annotations: [
        ...(base.annotations ?? []),
        ...notes.map((note) => ({ ...heading, ...note })),
        ...(joined.layout.annotations ?? []),
      ],
      shapes: [...(base.shapes ?? []), ...(joined.layout.shapes ?? [])],
    },
    config: CONFIG,
  };
}

const HEADING = {
  showarrow: false,
  xref: "paper",
  yref: "paper",
  x: 0,
  y: 1,
  xanchor: "left",
  yanchor: "top",
  align: "left",
  borderpad: 0,
} as Partial<Annotations>;

/** States once what all panels share, and names the panels of every other statement. */
function byPanel(texts: readonly (readonly string[])[]): string[] {
  const groups = new Map<string, string[]>([["", []]]);
  for (const text of new Set(texts.flat().filter(Boolean))) {
    const having = texts.flatMap((own, i) => (own.includes(text) ? [letter(i)] : []));
    const key = having.length === texts.length ? "" : `${having.join(", ")} `;
    groups.set(key, [...(groups.get(key) ?? []), text]);
  }
  return [...groups]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([key, own]) => own.map((text, i) => (i === 0 ? key + text : text)));
}

/** Moves the traces, axes, annotations, and shapes of each chart to its place within `whole`. */
function join(placed: readonly Placed[], whole: Box): { data: Data[]; layout: Partial<Layout> } {
  const data: Data[] = [];
  const annotations: Partial<Annotations>[] = [];
  const shapes: Partial<Shape>[] = [];
  const axes: Record<string, Partial<LayoutAxis>> = {};
  for (const { figure, left, top } of placed) {
    const box = plotBox(viewOf(figure).layout);
    const earlier = Object.keys(axes).length / 2;
    const rename = (ref: string): string => {
      const number = earlier + Number(ref.slice(1) || 1);
      return ref === "paper" ? ref : `${ref[0]}${number === 1 ? "" : number}`;
    };
    const toX = (at: unknown): number =>
      (left + box.left + Number(at) * box.width - whole.left) / whole.width;
    const toY = (at: unknown): number =>
      1 - (top + box.top + (1 - Number(at)) * box.height - whole.top) / whole.height;
    for (const [key, axis] of Object.entries(figure.layout) as [string, Partial<LayoutAxis>][]) {
      if (!isAxisKey(key)) continue;
      const isX = key[0] === "x";
      const number = key.slice(5);
      axes[axisKey(rename(key[0] + number))] = {
        ...axis,
        domain: (axis.domain ?? [0, 1]).map(isX ? toX : toY).map((at) => Math.min(1, Math.max(0, at))),
        anchor: rename((isX ? "y" : "x") + number),
        ...(axis.matches && { matches: rename(axis.matches) }),
      } as Partial<LayoutAxis>;
    }
    const moved = (item: Fields, xs: readonly string[], ys: readonly string[]): object => ({
      ...item,
      xref: rename(String(item["xref"])),
      yref: rename(String(item["yref"])),
      ...Object.fromEntries(item["xref"] === "paper" ? xs.map((key) => [key, toX(item[key])]) : []),
      ...Object.fromEntries(item["yref"] === "paper" ? ys.map((key) => [key, toY(item[key])]) : []),
    });
    for (const note of figure.layout.annotations ?? []) annotations.push(moved(note, ["x"], ["y"]));
    for (const shape of figure.layout.shapes ?? [])
      shapes.push(moved(shape, ["x0", "x1"], shape.ysizemode === "pixel" ? ["yanchor"] : ["y0", "y1"]));
    const { plot_bgcolor: fillcolor = INK.paper } = figure.layout;
    const backdrop = {
      type: "rect",
      layer: "below",
      xref: "paper",
      yref: "paper",
      x0: 0,
      x1: 1,
      y0: 0,
      y1: 1,
    };
    if (fillcolor !== INK.paper)
      shapes.push(moved({ ...backdrop, fillcolor, line: { width: 0 } }, ["x0", "x1"], ["y0", "y1"]));
    // The labels that a trace requests have been placed already.
    for (const { meta: _, ...trace } of figure.data as readonly Fields[]) {
      const bar = trace["colorbar"] as Fields | undefined;
      data.push({
        ...trace,
        xaxis: rename(String(trace["xaxis"] ?? "x")),
        yaxis: rename(String(trace["yaxis"] ?? "y")),
        showlegend: false,
        ...(bar && { colorbar: { ...bar, x: toX(bar["x"]), y: toY(bar["y"]) } }),
      } as Data);
    }
  }
  return { data, layout: { ...axes, annotations, shapes } };
}
