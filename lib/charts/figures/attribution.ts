/** Latency breakdown as stacked bars, with the simulation next to the model. */

import type { Annotations, Data, Shape } from "plotly-types";
import { checkNames, DomainError, show, UsageError } from "../../core/errors.ts";
import { type Axis, type AxisInput, makeAxis, plotlyAxis, tickWidth, valueText, withTicks } from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import { finite, interval, nonEmpty } from "../checks.ts";
import { areaOf, baseLayout, CONFIG, type Figure } from "../figure.ts";
import { AS_PANEL, type FigureText, type Framed } from "../figure-text.ts";
import { strokeIn } from "../line-labels.ts";
import { isNarrow } from "../narrow.ts";
import { DEFAULT_WIDTH } from "../page-width.ts";
import { INK } from "../palette.ts";
import { namedStyles } from "../series-colors.ts";
import type { Box } from "../svg/axes.ts";
import { hatchLines } from "../svg/marks.ts";
import { escapeText, joinLines, textWidth, wrap } from "../text.ts";
import { trace } from "./traces.ts";

/** The latency breakdown of one case, in SI units. */
export interface AttributionGroup {
  /** Label of the case, such as `1 MiB`. */
  readonly label: string;
  readonly simulated: Readonly<Record<string, number>>;
  /**
   * The latency components that the model predicts, with the same keys as `simulated`. Omit components that
   * the model lacks.
   */
  readonly model?: Readonly<Record<string, number>>;
  /** `low` and `high` bound the confidence interval of the simulated total. */
  readonly low?: number;
  readonly high?: number;
  /** Totals that were measured on a real system. They are drawn as stars beside the bar. */
  readonly measured?: readonly { readonly mean: number; readonly low?: number; readonly high?: number }[];
}

/** Input to `attributionFigure`: the latency components of several cases. */
export interface AttributionFigureInput extends FigureText {
  readonly y: AxisInput;
  readonly groups: readonly AttributionGroup[];
  /** Component names, from the bottom of the stack up. Defaults to the order of first appearance. */
  readonly components?: readonly string[];
  /** The parameter that varies between cases, such as `payload`. */
  readonly groupName?: string;
}

const KEYS = ["y", "groups", "components", "groupName", "colors"];
const GROUP_KEYS = ["label", "simulated", "model", "low", "high", "measured"];
/** Offset of each bar from the center of its group, and the bar width. A group is 1 unit wide. */
const BAR_OFFSET = 0.21;
const BAR_WIDTH = 0.36;
/** Font size and line height of the components' names, in pixels. */
const NAME = { size: 11, line: 14 } as const;
/** Pixels from the last bar to the end of a leader, and to the end of the swatch after it. */
const KEY = { leader: 13, swatch: 20 } as const;
/** Largest fraction of the figure's width that the names take. */
const MAX_NAMES_WIDTH = 0.3;

/** A component and its color. */
interface Component {
  readonly name: string;
  readonly color: string;
}

/** One stacked bar. `at` is the index of its group. */
interface Bar {
  readonly at: number;
  readonly model: boolean;
  readonly group: AttributionGroup;
  readonly parts: Readonly<Record<string, number>>;
  readonly total: number;
}

/**
 * Draws a latency breakdown as stacked bars, solid for the simulation and hatched for the model. Each
 * component has its own color and is named beside the last bar. Totals appear above the bars.
 *
 * @param input non-negative components, in SI units
 * @throws DomainError if there are no groups, a component is negative or not finite, or there are more than 8
 *   components
 * @throws UsageError if a component is missing from `components`, or if the y-axis is logarithmic
 * @example
 * attributionFigure({ title: "T", y: { name: "latency", dimension: "time" }, groups: [{ label: "1 KiB", simulated: { disk: 0.001, network: 0.002 } }] }).data.slice(0, 2).map((trace) => trace.y[0]); // => [1, 2]
 */
export function attributionFigure(input: AttributionFigureInput): Chart {
  // The colors that panels share are those of series, not of components.
  return chart("attributionFigure", KEYS, input, (where, framed) =>
    draw(where, framed[AS_PANEL] ? { ...framed, colors: input.colors ?? {} } : framed),
  );
}

function draw(where: string, input: Framed<AttributionFigureInput>): Figure {
  if (input.y?.scale === "log")
    throw new UsageError(
      `${where}: y.scale must be linear (stacked bars cannot be compared on a log axis), got "log"`,
    );
  const groups = nonEmpty(where, "groups", input.groups, "case");
  const names = componentNames(where, input);
  const bars = groups.flatMap((group, i) => readGroup(where, group, i, names));
  const tops = bars.flatMap((bar) => [bar.total, ...(bar.model ? [] : endsOf(bar.group))]);
  const measured = groups.flatMap(({ measured = [] }, i) =>
    measured.map(({ mean, high }) => Math.max(finite(where, `groups[${i}].measured`, mean), high ?? 0)),
  );
  const y = makeAxis(`${where}: y`, input.y, [...tops, ...measured], { fromZero: true, pad: 0.1 });
  const width = input.width ?? DEFAULT_WIDTH;
  const components = namedStyles(where, names, input.colors).map(({ color }, i) => ({
    name: names[i],
    color,
  }));
  const wrapped = names.map((name) => wrap(name, MAX_NAMES_WIDTH * width, NAME.size));
  const right = KEY.swatch + Math.max(...wrapped.flat().map((line) => textWidth(line, NAME.size)));
  const roughWidth = (width - 60 - right) / groups.length;
  const labels = groups.map((group) => wrap(group.label, roughWidth - 6, 12).slice(0, 2));
  const twoBars = bars.some((bar) => bar.model);
  const labelBars = roughWidth * BAR_OFFSET * 2 > 32;
  const needs = {
    tickWidth: tickWidth(y, 12),
    below:
      16 * (Math.max(...labels.map((lines) => lines.length)) + (twoBars && labelBars ? 1 : 0)) -
      (input.groupName ? 16 : 36),
    right,
    barHeight: (NAME.line + 2) * wrapped.flat().length,
    shape: isNarrow(width) ? 0.95 : 0.62,
  };
  const marks = [
    ...(twoBars && !labelBars ? ["Solid: simulation", "Hatched: model"] : []),
    ...(measured.length > 0 ? ["Stars: measured"] : []),
  ];
  const text = { ...input, marks };
  const area = areaOf(text, [], needs);
  const plot = { width: area.width - area.left - area.right, height: area.height - area.top - area.bottom };
  const { x, texts } = groupAxis(input, bars, labels, twoBars && labelBars);
  const lift = (3 / plot.height) * (y.range[1] - y.range[0]);
  const layout = baseLayout(text, [], area, needs);
  const keys = nameLabels(bars, components, wrapped, y, { left: 0, top: 0, ...plot });
  return {
    data: [
      ...componentTraces(bars, components, y),
      ...hatching(bars, components, y, plot),
      ...whiskers(bars, y),
      ...stars(bars, y),
      ...totals(bars, y, roughWidth, lift),
    ],
    layout: {
      ...layout,
      annotations: [...(layout.annotations ?? []), ...keys.map(({ note }) => note)],
      shapes: [...(layout.shapes ?? []), ...keys.flatMap(({ shapes }) => shapes)],
      barmode: "stack",
      xaxis: {
        ...plotlyAxis(x, { title: x.title !== "" }),
        ticktext: texts,
        ticks: "",
        tickangle: 0,
        showgrid: false,
      },
      yaxis: plotlyAxis(y),
    },
    config: CONFIG,
  };
}

function componentNames(where: string, input: Framed<AttributionFigureInput>): string[] {
  const found = new Set<string>();
  for (const group of input.groups)
    for (const name of Object.keys({ ...group.simulated, ...group.model })) found.add(name);
  const names = [...(input.components ?? found)];
  checkNames(where, "component", found, names);
  if (names.length < 1 || names.length > 8)
    throw new DomainError(`${where}: number of components must be 1 to 8, got ${names.length}`);
  return names;
}

function endsOf(group: AttributionGroup): number[] {
  return [group.low, group.high].filter((end): end is number => end !== undefined && Number.isFinite(end));
}

function readGroup(where: string, group: AttributionGroup, i: number, names: readonly string[]): Bar[] {
  const at = `groups[${i}]`;
  checkNames(where, `option of ${at}`, Object.keys(group), GROUP_KEYS);
  if (typeof group.label !== "string" || group.label === "")
    throw new DomainError(`${where}: ${at}.label must be a non-empty string, got ${show(group.label)}`);
  const bar = (source: "simulated" | "model", given: Readonly<Record<string, number>>): Bar => {
    let total = 0;
    for (const name of names) {
      const part = finite(where, `${at}.${source}.${name}`, given[name] ?? 0);
      if (part < 0)
        throw new DomainError(`${where}: ${at}.${source}.${name} must be >= 0, got ${show(part)}`);
      total += part;
    }
    return { at: i, model: source === "model", group, parts: given, total };
  };
  const simulated = bar("simulated", group.simulated);
  // The error bar is drawn on the stacked total, so the interval must contain it, up to rounding error.
  const slack = simulated.total * 1e-9;
  const { low, high } = group;
  interval(where, `${at} total`, simulated.total, {
    ...(low === undefined ? {} : { low: low - slack }),
    ...(high === undefined ? {} : { high: high + slack }),
  });
  return group.model === undefined ? [simulated] : [simulated, bar("model", group.model)];
}

/** Returns a bar's x position. The bar is centered if its group has no model. */
function barPosition(bar: Bar): number {
  if (bar.group.model === undefined) return bar.at;
  return bar.at + (bar.model ? BAR_OFFSET : -BAR_OFFSET);
}

function componentTraces(bars: readonly Bar[], components: readonly Component[], y: Axis): Data[] {
  return components.map(({ name, color }) => ({
    type: "bar",
    name: escapeText(name),
    x: bars.map(barPosition),
    y: bars.map((bar) => (bar.parts[name] ?? 0) / y.factor),
    xaxis: "x",
    yaxis: "y",
    width: BAR_WIDTH,
    legendgroup: name,
    showlegend: false,
    marker: {
      color: bars.map((bar) => (bar.model ? "#ffffff" : color)),
      line: { width: 1, color: bars.map((bar) => (bar.model ? color : "#ffffff")) },
    },
    text: bars.map((bar) =>
      [
        `${bar.group.label} · ${bar.model ? "model" : "simulated"}`,
        `${name} ${valueText(y, bar.parts[name] ?? 0)} of ${valueText(y, bar.total)}`,
      ]
        .map(escapeText)
        .join("<br>"),
    ),
    textposition: "none",
    hoverinfo: "text",
  }));
}

/**
 * Draws the hatching of the model's bars as separate lines, because Plotly's fill patterns make a PDF 100
 * times larger.
 */
function hatching(
  bars: readonly Bar[],
  components: readonly Component[],
  y: Axis,
  plot: { width: number; height: number },
): Data[] {
  const groups = new Set(bars.map((bar) => bar.at)).size;
  const across = plot.width / groups;
  const upwards = plot.height / (y.range[1] - y.range[0]);
  return components.flatMap(({ name, color }, n) => {
    const strokes = bars
      .filter((bar) => bar.model)
      .flatMap((bar) => {
        const below =
          components.slice(0, n).reduce((sum, other) => sum + (bar.parts[other.name] ?? 0), 0) / y.factor;
        const box = {
          x: (barPosition(bar) - BAR_WIDTH / 2) * across,
          y: below * upwards,
          width: BAR_WIDTH * across,
          height: ((bar.parts[name] ?? 0) / y.factor) * upwards,
        };
        return box.height === 0 ? [] : hatchLines(box, 7);
      });
    if (strokes.length === 0) return [];
    return trace(
      strokes.flatMap(([a, b]) => [a[0] / across, b[0] / across, null]),
      strokes.flatMap(([a, b]) => [a[1] / upwards, b[1] / upwards, null]),
      { name: escapeText(`${name} · model`), legendgroup: name, line: { color, width: 1.5 } },
    );
  });
}

/** Names each component beside its segment of the last bar. Names move apart in their order, and a leader ties each to its segment. */
function nameLabels(
  bars: readonly Bar[],
  components: readonly Component[],
  wrapped: readonly (readonly string[])[],
  y: Axis,
  plot: Box,
): { note: Partial<Annotations>; shapes: Partial<Shape>[] }[] {
  const { width, height } = plot;
  const middles: number[] = [];
  const last = bars[bars.length - 1];
  const halves = wrapped.map(({ length }) => (NAME.line * length) / 2 + 1);
  let top = 0;
  let floor = 0;
  let ceiling = height;
  const centers = components.map(({ name }, i) => {
    const size = (height * (last.parts[name] ?? 0)) / y.factor / (y.range[1] - y.range[0]);
    top += size;
    middles.push(top - size / 2);
    floor = Math.max(top - size / 2, floor + halves[i]) + halves[i];
    return floor - halves[i];
  });
  // Keep the names below the total, if they fit there.
  ceiling = Math.min(height, Math.max(top + NAME.line / 2, 2 * halves.reduce((sum, half) => sum + half)));
  for (let i = centers.length - 1; i >= 0; i--) {
    centers[i] = Math.min(centers[i], ceiling - halves[i]);
    ceiling = centers[i] - halves[i];
  }
  const edge = (width * (barPosition(last) + BAR_WIDTH / 2 + 0.5)) / (last.at + 1);
  return components.map(({ color }, i) => {
    const bend = [edge + KEY.leader, height - centers[i]] as const;
    const note = {
      name: "label",
      text: joinLines(wrapped[i]),
      font: { size: NAME.size, color: INK.text },
      xref: "paper",
      x: edge / width,
      xshift: KEY.swatch + 3,
      xanchor: "left",
      align: "left",
      yref: "paper",
      y: centers[i] / height,
      yanchor: "middle",
      showarrow: false,
      borderpad: 0,
    } as Partial<Annotations>;
    const leader = strokeIn(plot, [edge + 1, height - middles[i]], bend, INK.muted);
    return { note, shapes: [leader, strokeIn(plot, bend, [edge + KEY.swatch, bend[1]], color, 8)] };
  });
}

/** Draws the measured totals to the left of the simulated bars. */
function stars(bars: readonly Bar[], y: Axis): Data[] {
  const points = bars.flatMap((bar) =>
    bar.model
      ? []
      : (bar.group.measured ?? []).map((one) => ({ ...one, x: barPosition(bar) - BAR_WIDTH / 2 - 0.05 })),
  );
  if (points.length === 0) return [];
  return [
    {
      type: "scatter",
      mode: "markers",
      name: "measured",
      x: points.map(({ x }) => x),
      y: points.map(({ mean }) => mean / y.factor),
      error_y: {
        type: "data",
        symmetric: false,
        array: points.map(({ mean, high = mean }) => (high - mean) / y.factor),
        arrayminus: points.map(({ mean, low = mean }) => (mean - low) / y.factor),
        color: INK.text,
        thickness: 1,
        width: 2,
      },
      marker: { symbol: "star", size: 10, color: INK.text, line: { width: 0, color: INK.text } },
      xaxis: "x",
      yaxis: "y",
      hoverinfo: "y",
      showlegend: false,
    },
  ];
}

/** Draws the confidence intervals of the simulated totals. */
function whiskers(bars: readonly Bar[], y: Axis): Data[] {
  const own = bars.filter((bar) => !bar.model && endsOf(bar.group).length === 2);
  if (own.length === 0) return [];
  const cap = 0.05;
  const strokes = own.flatMap((bar) => {
    const [low, high] = endsOf(bar.group).map((end) => end / y.factor);
    const x = barPosition(bar);
    return [
      [x - cap, low],
      [x + cap, low],
      [x, low],
      [x, high],
      [x - cap, high],
      [x + cap, high],
      [null, null],
    ];
  });
  return [
    trace(
      strokes.map(([x]) => x),
      strokes.map(([, at]) => at),
      { name: "interval of the total", legendgroup: "interval", line: { color: "#000000", width: 1.5 } },
    ),
  ];
}

/**
 * Labels each bar with its total, unless the bars are too narrow. Each label is drawn `lift` above the top of
 * the bar, or above the error bar if there is one.
 */
function totals(bars: readonly Bar[], y: Axis, groupWidth: number, lift: number): Data[] {
  const room = groupWidth * (bars.some(({ model }) => model) ? 2 * BAR_OFFSET : 1);
  if (bars.some(({ total }) => textWidth(valueText(y, total), 11) > room)) return [];
  const top = (bar: Bar) => Math.max(bar.total, ...(bar.model ? [] : endsOf(bar.group)));
  return [
    {
      type: "scatter",
      mode: "text",
      name: "total",
      x: bars.map(barPosition),
      y: bars.map((bar) => top(bar) / y.factor + lift),
      text: bars.map((bar) => escapeText(valueText(y, bar.total))),
      textposition: "top center",
      textfont: { size: 11, color: INK.text },
      xaxis: "x",
      yaxis: "y",
      hoverinfo: "skip",
      showlegend: false,
      cliponaxis: false,
    },
  ];
}

/**
 * Builds the x-axis, with one label per group. If `labelBars` is true, each bar is also labeled "sim."
 * or "model". The returned `texts` are already escaped for Plotly.
 */
function groupAxis(
  input: Framed<AttributionFigureInput>,
  bars: readonly Bar[],
  labels: readonly (readonly string[])[],
  labelBars: boolean,
): { x: Axis; texts: string[] } {
  const range = [-0.5, labels.length - 0.5] as const;
  const axis = makeAxis("attributionFigure: x", { name: "case", range }, [0]);
  const ticks = [
    ...labels.map((lines, at) => ({ at, text: joinLines(labelBars ? ["", ...lines] : lines) })),
    ...(labelBars ? bars.map((bar) => ({ at: barPosition(bar), text: bar.model ? "model" : "sim." })) : []),
  ];
  return {
    x: { ...withTicks(axis, ticks), title: input.groupName ?? "" },
    texts: ticks.map((tick) => tick.text),
  };
}
