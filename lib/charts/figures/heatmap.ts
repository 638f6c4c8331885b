/** Heatmaps over two swept parameters, showing either a model's error or a metric. */
import type { ColorBar, Data } from "plotly-types";
import { checkNames, DomainError, show, UsageError } from "../../core/errors.ts";
import {
  type Axis,
  type AxisInput,
  makeAxis,
  plotlyAxis,
  shortened,
  tickWidth,
  valueText,
  withTicks,
} from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import { finite, nonEmpty } from "../checks.ts";
import { inkOn } from "../color.ts";
import { areaOf, baseLayout, CONFIG, type Figure, legendHeight } from "../figure.ts";
import type { FigureText, Framed } from "../figure-text.ts";
import { isNarrow, withEntries } from "../narrow.ts";
import { colourAt, INK } from "../palette.ts";
import { escapeText, joinLines, textWidth, wrap } from "../text.ts";
import { digitsToTellApart, extent, tickText } from "../ticks.ts";
import { type ColourScale, colourScale } from "./heatmap-scale.ts";
import {
  bounds,
  type CellEdges,
  outline,
  outlinedVerdict,
  strips,
  type VerdictCell,
} from "./heatmap-verdicts.ts";

/** One heatmap cell. A cell without a value is gray and shows its note, such as `unstable`. */
export interface HeatmapCell {
  readonly x: number;
  readonly y: number;
  readonly value?: number;
  readonly verdict?: "agrees" | "differs" | "undecided";
  readonly note?: string;
}

/** The quantity that the color encodes. */
export interface HeatmapValue extends AxisInput {
  /**
   * Selects the color scale:
   * - `error`: signed relative error, (simulated - predicted) / predicted. Negative is blue and positive is
   *   orange, in classes that end at 10%, 25%, and 100%. A log scale uses the ratio simulated / predicted, so ÷2 and ×2 are equally intense.
   * - `amount`: a magnitude, from pale to dark.
   */
  readonly kind: "error" | "amount";
}

/** Input to `heatmapFigure`. Errors are fractions, and all other values are in SI units. */
export interface HeatmapFigureInput extends FigureText {
  readonly x: AxisInput;
  readonly y: AxisInput;
  readonly value: HeatmapValue;
  readonly cells: readonly HeatmapCell[];
}

const KEYS = ["x", "y", "value", "cells"];
const CELL_KEYS = ["x", "y", "value", "verdict", "note"];
const COLOR_BAR_WIDTH = 118;
const MIN_COLOR_BAR_HEIGHT = 130;

/** The cells, arranged in rows of increasing y. */
interface Grid {
  readonly xs: readonly number[];
  readonly ys: readonly number[];
  readonly rows: readonly (readonly (HeatmapCell | undefined)[])[];
}

/**
 * Draws a heatmap with each cell's value printed in it. Verdicts do not rely on color: an outline separates
 * `agrees` from `differs`, and `undecided` cells have a hatched strip.
 * Cells without a value are gray and show their note.
 *
 * @param input cells in any order; `x` and `y` are cell centers
 * @throws DomainError if there are no cells, a cell is duplicated, a value is not finite, or an error is
 *   below -1 on a log scale
 * @example
 * heatmapFigure({ title: "T", x: { name: "nodes" }, y: { name: "rate", dimension: "rate" }, value: { name: "error", kind: "error" }, cells: [{ x: 3, y: 10, value: 0.5 }] }).data[0].z; // => [[2]]
 */
export function heatmapFigure(input: HeatmapFigureInput): Chart {
  return chart("heatmapFigure", KEYS, input, draw);
}

function draw(where: string, input: Framed<HeatmapFigureInput>): Figure {
  const grid = readGrid(where, input);
  const values = grid.rows.flat().flatMap((cell) => (cell?.value === undefined ? [] : [cell.value]));
  const scale = colourScale(where, input.value, values);
  const edges: CellEdges = {
    x: bounds(grid.xs, input.x.scale === "log"),
    y: bounds(grid.ys, input.y.scale === "log"),
  };
  const y = cellAxis(`${where}: y`, input.y, grid.ys, edges.y);
  const x = cellAxis(`${where}: x`, input.x, grid.xs, edges.x);
  const verdicts = grid.rows.some((row) => row.some((cell) => cell?.verdict !== undefined));
  const cells = verdictCells(grid);
  const keys = withEntries(
    verdicts ? verdictKeys(grid, outlinedVerdict(cells, edges)) : [],
    input.width,
    COLOR_BAR_WIDTH,
  );
  const needs = { tickWidth: tickWidth(y, 12), right: COLOR_BAR_WIDTH, barHeight: MIN_COLOR_BAR_HEIGHT + 8 };
  const area = areaOf(input, keys, needs);
  const plot = { width: area.width - area.left - area.right, height: area.height - area.top - area.bottom };
  const inUnits = { x: edges.x.map((v) => v / x.factor), y: edges.y.map((v) => v / y.factor) };
  const size = cellTextSize(grid, scale, inUnits, { x, y }, plot);
  const bar = colourBar(
    input.value,
    scale,
    plot.height - (verdicts && !isNarrow(input.width) ? legendHeight(keys) + 8 : 0),
  );
  const marks = { edges: inUnits, x, y, plot };
  return {
    data: [
      heatmap(grid, scale, { x, y }, inUnits, bar),
      ...cellTexts(grid, scale, cellCenters(inUnits, { x, y }), size),
      ...strips(cells, marks),
      ...outline(cells, marks),
      ...keys,
    ],
    layout: {
      ...baseLayout(input, keys, area, needs),
      plot_bgcolor: INK.missing,
      xaxis: { ...plotlyAxis(thinTicks(x, plot.width)), showgrid: false },
      yaxis: { ...plotlyAxis(thinTicks(y, plot.height, 16)), showgrid: false },
    },
    config: CONFIG,
  };
}

function readGrid(where: string, input: HeatmapFigureInput): Grid {
  const cells = nonEmpty(where, "cells", input.cells, "cell");
  if (input.value?.kind !== "error" && input.value?.kind !== "amount")
    throw new UsageError(`${where}: value.kind must be error or amount, got ${show(input.value?.kind)}`);
  const distinct = (key: "x" | "y") => [...new Set(cells.map((cell) => cell[key]))].sort((a, b) => a - b);
  for (const [i, cell] of cells.entries()) {
    checkNames(where, `option of cells[${i}]`, Object.keys(cell), CELL_KEYS);
    for (const key of ["x", "y"] as const) {
      finite(where, `cells[${i}].${key}`, cell[key]);
      if (input[key].scale === "log" && !(cell[key] > 0))
        throw new DomainError(
          `${where}: cells[${i}].${key} must be > 0 on a log axis, got ${show(cell[key])}`,
        );
    }
    if (cell.value !== undefined) finite(where, `cells[${i}].value`, cell.value);
  }
  const xs = distinct("x");
  const ys = distinct("y");
  const rows: (HeatmapCell | undefined)[][] = ys.map(() => xs.map(() => undefined));
  for (const cell of cells) {
    const i = xs.indexOf(cell.x);
    const j = ys.indexOf(cell.y);
    if (rows[j][i] !== undefined)
      throw new DomainError(
        `${where}: each cell must occur once, got x ${show(cell.x)}, y ${show(cell.y)} twice`,
      );
    rows[j][i] = cell;
  }
  return { xs, ys, rows };
}

/** Builds an axis that spans all cells, with a tick at each cell center. */
function cellAxis(
  where: string,
  input: AxisInput,
  centres: readonly number[],
  edges: readonly number[],
): Axis {
  const [low, high] = extent(edges);
  const axis = makeAxis(where, { ...input, range: [low, high] }, centres);
  const shown = centres.map((centre) => centre / axis.factor);
  const digits = digitsToTellApart(shown, 3);
  const rounded = shown.map((at) => (digits > 3 ? Number(at.toPrecision(digits)) : shortened(at)));
  return withTicks(
    axis,
    shown.map((at, i) => ({ at, text: tickText(rounded[i], rounded) })),
  );
}

/** Keeps every nth tick, for the smallest n at which the labels do not overlap. */
function thinTicks(axis: Axis, pixels: number, height?: number): Axis {
  const spans = axis.ticks.map((tick) => height ?? textWidth(tick.text, 12) + 10);
  const coordinates = axis.ticks.map(({ at }) => (axis.log ? Math.log10(at) : at));
  const ends = axis.range.map((end) => (axis.log ? Math.log10(end) : end));
  const positions = coordinates.map((c) => ((c - ends[0]) / (ends[1] - ends[0])) * pixels);
  for (let every = 1; every < axis.ticks.length; every++) {
    const kept = axis.ticks.map((_, i) => i).filter((i) => i % every === 0);
    const clear = kept
      .slice(1)
      .every((i, k) => positions[i] - positions[kept[k]] >= (spans[i] + spans[kept[k]]) / 2);
    if (clear)
      return withTicks(
        axis,
        kept.map((i) => axis.ticks[i]),
      );
  }
  return withTicks(axis, axis.ticks.slice(0, 1));
}

/** Returns the largest font size from 8 to 12 at which every label fits its cell, or 0 if there is none. */
function cellTextSize(
  grid: Grid,
  scale: ColourScale,
  edges: CellEdges,
  axes: { x: Axis; y: Axis },
  plot: { width: number; height: number },
): number {
  const narrowest = (list: readonly number[], axis: Axis, pixels: number) => {
    const positions = list.map((v) => (axis.log ? Math.log10(v) : v));
    const whole = positions[positions.length - 1] - positions[0];
    return Math.min(...positions.slice(1).map((v, i) => ((v - positions[i]) / whole) * pixels));
  };
  const width = narrowest(edges.x, axes.x, plot.width) - 6;
  const height = narrowest(edges.y, axes.y, plot.height) - 4;
  const texts = grid.rows.flat().map((cell) => cellText(cell, scale));
  for (let size = 12; size >= 8; size--)
    if (height >= size * 1.3 && texts.every((text) => textWidth(text, size) <= width)) return size;
  return 0;
}

function cellText(cell: HeatmapCell | undefined, scale: ColourScale): string {
  return cell?.value === undefined ? (cell?.note ?? "–") : scale.text(cell.value);
}

function heatmap(
  grid: Grid,
  scale: ColourScale,
  axes: { x: Axis; y: Axis },
  edges: CellEdges,
  bar: Partial<ColorBar>,
): Data {
  const hover = (cell: HeatmapCell | undefined, i: number, j: number) =>
    [
      `${axes.x.name} ${valueText(axes.x, grid.xs[i])}`,
      `${axes.y.name} ${valueText(axes.y, grid.ys[j])}`,
      `${scale.name} ${cellText(cell, scale)}`,
      ...(cell?.verdict === undefined ? [] : [`model ${cell.verdict}`]),
    ]
      .map(escapeText)
      .join("<br>");
  return {
    type: "heatmap",
    name: scale.name,
    x: [...edges.x],
    y: [...edges.y],
    z: grid.rows.map((row) =>
      row.map((cell) => (cell?.value === undefined ? null : scale.place(cell.value))),
    ),
    hovertext: grid.rows.map((row, j) => row.map((cell, i) => hover(cell, i, j))),
    hoverinfo: "text",
    xaxis: "x",
    yaxis: "y",
    xgap: 1,
    ygap: 1,
    zmin: scale.low,
    zmax: scale.high,
    colorscale: scale.colours.map(([at, colour]) => [at, colour]),
    showscale: true,
    showlegend: false,
    colorbar: bar,
  } as unknown as Data; // Plotly's types lack 2D `hovertext`.
}

/**
 * Returns the midpoint of each cell as drawn. If the sweep's steps are uneven, the midpoint differs from the
 * cell's parameter value.
 */
function cellCenters(edges: CellEdges, axes: { x: Axis; y: Axis }): CellEdges {
  const between = (list: readonly number[], log: boolean) =>
    list.slice(1).map((v, i) => (log ? Math.sqrt(v * list[i]) : (v + list[i]) / 2));
  return { x: between(edges.x, axes.x.log), y: between(edges.y, axes.y.log) };
}

/**
 * Draws the cell labels as a text scatter trace, because Plotly's built-in labels are off-center on log axes.
 */
function cellTexts(grid: Grid, scale: ColourScale, at: CellEdges, size: number): Data[] {
  if (size === 0) return [];
  const cells = grid.rows.flatMap((row, j) => row.map((cell, i) => ({ cell, x: at.x[i], y: at.y[j] })));
  const ink = (cell: HeatmapCell | undefined) => {
    if (cell?.value === undefined) return INK.muted;
    const position = (scale.place(cell.value) - scale.low) / (scale.high - scale.low);
    return inkOn(colourAt(scale.colours, position));
  };
  return [
    {
      type: "scatter",
      mode: "text",
      name: scale.name,
      x: cells.map(({ x }) => x),
      y: cells.map(({ y }) => y),
      text: cells.map(({ cell }) => escapeText(cellText(cell, scale))),
      textposition: "middle center",
      textfont: { size, color: cells.map(({ cell }) => ink(cell)) },
      hoverinfo: "skip",
      showlegend: false,
      xaxis: "x",
      yaxis: "y",
    },
  ];
}

function colourBar(value: HeatmapValue, scale: ColourScale, length: number): Partial<ColorBar> {
  const title = scale.unit === "" ? value.name : `${value.name} [${scale.unit}]`;
  return {
    x: 1,
    xanchor: "left",
    xpad: 16,
    y: 0,
    yanchor: "bottom",
    ypad: 0,
    lenmode: "pixels",
    len: Math.round(Math.max(MIN_COLOR_BAR_HEIGHT, length)),
    thicknessmode: "pixels",
    thickness: 14,
    outlinewidth: 1,
    outlinecolor: INK.axis,
    tickmode: "array",
    tickvals: scale.ticks.map((tick) => tick.at),
    ticktext: scale.ticks.map((tick) => escapeText(tick.text)),
    tickfont: { size: 11 },
    ticks: "outside",
    ticklen: 4,
    title: { text: joinLines(wrap(title, COLOR_BAR_WIDTH - 24, 12)), font: { size: 12 }, side: "top" },
  };
}

function verdictCells(grid: Grid): VerdictCell[] {
  return grid.rows.flatMap((row, j) =>
    row.flatMap((cell, i) => (cell?.verdict === undefined ? [] : [{ i, j, verdict: cell.verdict }])),
  );
}

/** Returns legend entries for the verdicts that occur. */
function verdictKeys(grid: Grid, outlined: string): Data[] {
  const found = new Set(grid.rows.flat().map((cell) => cell?.verdict));
  const key = (name: string, shape: string, frame: number, first: boolean): Data =>
    ({
      type: "bar",
      x: [null],
      y: [null],
      name,
      ...(first ? { legendgrouptitle: { text: "model" } } : {}),
      legendgroup: name,
      showlegend: true,
      hoverinfo: "skip",
      xaxis: "x",
      yaxis: "y",
      marker: {
        color: shape === "" ? "#ffffff" : INK.text,
        line: { width: frame, color: "#000000" },
        ...(shape === ""
          ? {}
          : { pattern: { shape: [shape], fgcolor: INK.text, bgcolor: "#ffffff", size: 5, solidity: 0.3 } }),
      },
    }) as Data;
  const wanted = [
    ...(["agrees", "differs"] as const).map((one) =>
      one === outlined
        ? ([one, `${one}: outlined`, "", 2.5] as const)
        : ([one, `${one}: plain`, "", 0.5] as const),
    ),
    ["undecided", "undecided: hatched", "/", 0.5],
  ] as const;
  return wanted
    .filter(([verdict]) => found.has(verdict))
    .map(([, name, shape, frame], i) => key(name, shape, frame, i === 0));
}
