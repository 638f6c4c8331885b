/** Draws stretches of time as bars, in one lane for each process. */
import type { Data } from "plotly-types";
import { type AxisInput, axesIn, makeAxis, rowName, tickWidth, withTicks } from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import { areaOf, baseLayout, CONFIG, type Figure } from "../figure.ts";
import type { FigureText, Framed } from "../figure-text.ts";
import { withEntries } from "../narrow.ts";
import { SERIES_COLOURS } from "../palette.ts";
import { escapeText } from "../text.ts";

/** The line width of each form, in the order of drawing. The widths tell the forms apart in gray. */
const WIDTHS = { thick: 10, medium: 4, thin: 1.2, cross: 0 } as const;
const LANE_HEIGHT = 17;

export interface LaneBar {
  readonly lane: string;
  readonly from: number;
  readonly to: number;
  /** Its name in the legend. */
  readonly kind: string;
  readonly form: keyof typeof WIDTHS;
  /** Bars of one group share a color. Those without a group are black. */
  readonly group: string;
}

export interface LanesInput extends FigureText {
  readonly x: AxisInput;
  readonly bars: readonly LaneBar[];
}

function draw(where: string, input: Framed<LanesInput>): Figure {
  const { bars, width } = input;
  const [lanes, groups] = (["lane", "group"] as const).map((key) =>
    [...new Set(bars.map((bar) => bar[key]))].filter(Boolean),
  );
  const x = makeAxis(
    `${where}: x`,
    input.x,
    bars.flatMap(({ from, to }) => [from, to]),
  );
  const ticks = lanes.map((lane, i) => ({ at: -i, text: rowName(lane, width) }));
  const y = {
    ...withTicks(makeAxis(where, { name: "lane", range: [0.4 - lanes.length, 0.6] }, []), ticks),
    title: "",
  };
  const kinds = [...Map.groupBy(bars, ({ kind }) => kind).values()].sort(
    ([a], [b]) => WIDTHS[b.form] - WIDTHS[a.form],
  );
  const traces = kinds.map((own, rank): Data => {
    const [{ kind, form, group }] = own;
    const color = group === "" ? "#222222" : SERIES_COLOURS[groups.indexOf(group) % SERIES_COLOURS.length];
    // A slot that is taken while another is held must leave that one visible.
    const thickness = form === "thick" ? Math.max(6, WIDTHS.thick + 2 - 3 * rank) : WIDTHS[form];
    return {
      type: "scatter",
      name: escapeText(kind),
      showlegend: true,
      x: own.flatMap(({ from, to }) => [from / x.factor, to / x.factor, null]),
      y: own.flatMap(({ lane }) => [-lanes.indexOf(lane), -lanes.indexOf(lane), null]),
      ...(form === "cross"
        ? { mode: "markers", marker: { color, symbol: "x", size: 8 } }
        : { mode: "lines", line: { color, width: thickness } }),
    } as Data;
  });
  const data = withEntries(traces, width);
  const needs = { tickWidth: tickWidth(y, 12) - 24 };
  const { top, bottom } = areaOf(input, data, needs);
  const text = {
    ...input,
    height: input.height ?? top + bottom + LANE_HEIGHT * Math.max(lanes.length, kinds.length + 3),
  };
  const area = areaOf(text, data, needs);
  return {
    data,
    layout: { ...baseLayout(text, data, area, needs), ...axesIn(area, x, y, "x") },
    config: CONFIG,
  };
}

export const lanesFigure = (input: LanesInput): Chart => chart("plot", ["x", "bars"], input, draw);
