/** The subset of Plotly's figure schema that the static SVG renderer reads, with defaults filled in. */
import type { Figure } from "../figure.ts";
import type { LineLabel } from "../line-labels.ts";
import { INK, type Scale, SEQUENTIAL } from "../palette.ts";
import { FONT_FAMILY } from "../text.ts";
import type { Box } from "./axes.ts";

type Values = readonly (number | null)[];
/** Either one value for all points or one value per point. */
type PerPoint = string | readonly string[];

/** Returns the value for point `i`. */
export function pick(value: PerPoint, i: number): string {
  return typeof value === "string" ? value : (value[i] ?? "");
}

interface FontView {
  readonly size: number;
  readonly color: string;
  readonly weight?: string;
}

/** A scatter, bar, or heatmap trace. */
export interface TraceView {
  readonly type: string;
  readonly mode: string;
  readonly name: string;
  readonly x: Values;
  readonly y: Values;
  readonly z: readonly Values[];
  /** Per-point labels or hover text. */
  readonly text: readonly string[];
  readonly textfont: { readonly size: number; readonly color: PerPoint };
  readonly textposition?: string;
  readonly xaxis: string;
  readonly yaxis: string;
  readonly fill?: string;
  readonly fillcolor?: string;
  readonly line: {
    readonly color: string;
    readonly width: number;
    readonly dash?: string;
  };
  readonly marker: {
    readonly symbol: PerPoint;
    readonly color: PerPoint;
    readonly size: number;
    readonly line: { readonly width: number; readonly color: PerPoint };
    readonly pattern?: { readonly shape: readonly string[]; readonly fillmode?: string };
  };
  readonly error_y?: {
    readonly array: readonly number[];
    readonly arrayminus?: readonly number[];
    readonly color?: string;
    readonly thickness?: number;
    readonly width?: number;
  };
  /** False if markers outside the axis ranges are drawn too. */
  readonly cliponaxis?: boolean;
  readonly width: number;
  readonly showlegend: boolean;
  readonly legendgroup?: string;
  readonly meta?: LineLabel;
  readonly legendgrouptitle?: { readonly text: string };
  readonly showscale?: boolean;
  readonly colorscale: Scale;
  readonly zmin: number;
  readonly zmax: number;
  readonly colorbar?: {
    readonly x: number;
    readonly y: number;
    readonly xpad: number;
    readonly ypad: number;
    readonly len: number;
    readonly thickness: number;
    readonly tickvals: readonly number[];
    readonly ticktext: readonly string[];
    readonly title: { readonly text: string; readonly font: FontView };
  };
}

/** An axis. If its type is `log`, its range holds base-10 logarithms. */
export interface AxisView {
  readonly type: string;
  readonly range: readonly [number, number];
  readonly domain: readonly [number, number];
  readonly title?: {
    readonly text: string;
    readonly standoff?: number;
    readonly font?: { readonly size: number };
  };
  /** Maximum number of automatic ticks. */
  readonly nticks?: number;
  readonly tickmode?: string;
  readonly tickvals: readonly number[];
  readonly ticktext: readonly string[];
  readonly ticks: string;
  readonly showticklabels: boolean;
  readonly showgrid?: boolean;
  readonly tickfont: { readonly size: number };
}

export interface LayoutView {
  readonly width: number;
  readonly height: number;
  readonly margin: { readonly l: number; readonly r: number; readonly t: number; readonly b: number };
  readonly paper_bgcolor: string;
  readonly plot_bgcolor: string;
  readonly title: {
    readonly text: string;
    readonly font: FontView;
    readonly pad: { readonly l: number; readonly t: number };
  };
  readonly axes: Readonly<Record<string, AxisView | undefined>>;
  readonly showlegend: boolean;
  readonly legend: {
    readonly x: number;
    readonly y: number;
    readonly font: { readonly size: number };
    /** The legend's orientation. The value `h` lays the legend out in rows of equal-width entries. */
    readonly orientation?: string;
    readonly title?: { readonly text: string };
    readonly entrywidth?: number;
    readonly xanchor?: string;
    readonly yanchor?: string;
    readonly bgcolor?: string;
  };
  readonly annotations: readonly {
    readonly text: string;
    readonly x: number;
    readonly y: number;
    readonly xref: string;
    readonly yref?: string;
    readonly yanchor?: string;
    readonly xshift: number;
    readonly yshift: number;
    readonly xanchor: string;
    readonly font: FontView;
  }[];
  readonly shapes: readonly {
    readonly type: string;
    readonly name?: string;
    readonly layer?: string;
    readonly xref: string;
    readonly x0: number;
    readonly x1: number;
    readonly y0: number;
    readonly y1: number;
    readonly ysizemode?: string;
    readonly yanchor?: number;
    readonly fillcolor?: string;
    readonly line: { readonly color: string; readonly width: number; readonly dash?: string };
  }[];
}

/** Returns the area within a figure's margins, in pixels. */
export const plotBox = ({ width, height, margin }: LayoutView): Box => ({
  left: margin.l,
  top: margin.t,
  width: width - margin.l - margin.r,
  height: height - margin.t - margin.b,
});

/** An untyped part of a figure. The casts below assume that the figure came from a builder in this folder. */
type Loose = Readonly<Record<string, unknown>>;

/** Converts an axis reference to its layout key, such as `x2` to `xaxis2`. */
export function axisKey(ref: string): string {
  return `${ref[0]}axis${ref.slice(1)}`;
}

function traceView(trace: Loose): TraceView {
  const marker = (trace["marker"] ?? {}) as Partial<TraceView["marker"]>;
  return {
    type: "scatter",
    mode: "lines",
    name: "",
    x: [],
    y: [],
    z: [],
    xaxis: "x",
    yaxis: "y",
    width: 0.8,
    showlegend: false,
    colorscale: SEQUENTIAL,
    zmin: 0,
    zmax: 1,
    ...trace,
    text: Array.isArray(trace["text"]) ? trace["text"] : [],
    textfont: { size: 12, color: INK.text, ...(trace["textfont"] as object | undefined) },
    line: { color: INK.text, width: 2, ...(trace["line"] as object | undefined) },
    marker: {
      symbol: "circle",
      color: INK.text,
      size: 6,
      ...marker,
      line: { width: 0, color: marker.color ?? INK.text, ...marker.line },
    },
  } as TraceView;
}

function axisView(axis: Loose): AxisView {
  return {
    domain: [0, 1],
    range: [0, 1],
    tickvals: [],
    ticktext: [],
    ticks: "outside",
    showticklabels: true,
    tickfont: { size: 12 },
    ...axis,
  } as unknown as AxisView;
}

/** Fills in a figure's defaults for the static renderer. */
export function viewOf(figure: Figure): { traces: TraceView[]; layout: LayoutView } {
  const layout = figure.layout as Loose;
  const axes = Object.fromEntries(
    Object.entries(layout)
      .filter(([name]) => /^[xy]axis\d*$/.test(name))
      .map(([name, axis]) => [name, axisView(axis as Loose)]),
  );
  const complete = (note: unknown) => ({ xshift: 0, yshift: 0, ...(note as object) });
  const view = {
    paper_bgcolor: INK.paper,
    plot_bgcolor: INK.paper,
    showlegend: true,
    ...layout,
    legend: {
      x: 1.01,
      y: 1,
      font: { size: 12, family: FONT_FAMILY },
      ...(layout["legend"] as object | undefined),
    },
    axes,
    annotations: ((layout["annotations"] as unknown[] | undefined) ?? []).map(complete),
    shapes: (layout["shapes"] as unknown[] | undefined) ?? [],
  } as unknown as LayoutView;
  return { traces: figure.data.map((trace) => traceView(trace as Loose)), layout: view };
}
