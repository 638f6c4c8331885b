/** Small multiples: a grid of line charts with one legend. */
import type { Annotations, Data, Layout, LayoutAxis, Shape } from "plotly-types";
import { checkNames, DomainError, show } from "../../core/errors.ts";
import {
  type Axis,
  type AxisInput,
  fractionAt,
  makeAxis,
  plotlyAxis,
  tickWidth,
  withoutOverlaps,
} from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import { nonEmpty } from "../checks.ts";
import {
  areaOf,
  baseLayout,
  CONFIG,
  type Figure,
  labelAnnotations,
  labelsHeight,
  type PlacedLabel,
  placeLabels,
} from "../figure.ts";
import type { FigureText, Framed, FrameText } from "../figure-text.ts";
import { isNarrow, titleSize, withEntries } from "../narrow.ts";
import { INK } from "../palette.ts";
import { joinLines, textWidth, wrap } from "../text.ts";
import { checkLevel, checkPoints } from "./series.ts";
import { type PanelInput, readLines, type SeriesLine, valuesOf } from "./series-input.ts";
import { legendTraces, withMarks } from "./series-legend.ts";
import { drawPanel, type Panel, type PointWord, styleLines } from "./series-traces.ts";

/** One panel of `smallMultiples`: a title, such as `payload 100 KiB`, and its lines. */
export interface PanelOfMany extends PanelInput {
  readonly title: string;
}

/** Input to `smallMultiples`. All values are in SI units. */
export interface SmallMultiplesInput extends FigureText {
  readonly x: AxisInput;
  readonly y: AxisInput;
  readonly panels: readonly PanelOfMany[];
  /** Number of panels per row, from 1 to 6. Defaults to at most 3. */
  readonly columns?: number;
  /** Whether the panels share the y axis even if that squeezes some of them. */
  readonly sharesY?: boolean;
  readonly seriesName?: string;
  /** Confidence level of the intervals, in percent. Defaults to 95. */
  readonly level?: number;
  /** The origin of the data points. Defaults to `simulated`. */
  readonly points?: PointWord;
}

const KEYS = ["x", "y", "panels", "columns", "sharesY", "seriesName", "level", "points", "colors"];
const PANEL_KEYS = ["title", "series", "knees", "target"];
const HEADING = 20;
const GAP = 22;

/** The panel grid. `x(i)` and `y(i)` return the extent of panel `i` as fractions of the plot. */
interface Grid {
  readonly columns: number;
  readonly rows: number;
  readonly panelWidth: number;
  readonly panelHeight: number;
  readonly x: (i: number) => readonly [number, number];
  readonly y: (i: number) => readonly [number, number];
}

/**
 * Draws a grid of line charts with shared units, colors, and legend. Use it to show one more swept parameter
 * than `seriesFigure` can. The panels share the range of an axis, unless that would squeeze the data of one
 * of them into less than half of it, or a quarter for rates. An axis with a `range` is always shared.
 *
 * @param input one panel per value of that parameter
 * @throws DomainError if there are more than 16 panels, or for a panel that `seriesFigure` would reject
 * @example
 * smallMultiples({ title: "Latency by size", x: { name: "nodes" }, y: { name: "latency", dimension: "time" }, panels: [{ title: "a", series: [{ model: [{ x: 3, y: 1 }] }] }, { title: "b", series: [{ model: [{ x: 3, y: 2 }] }] }] }).layout.xaxis2.matches; // => "x"
 */
export function smallMultiples(input: SmallMultiplesInput): Chart {
  return chart("smallMultiples", KEYS, input, draw);
}

function draw(where: string, input: Framed<SmallMultiplesInput>): Figure {
  const level = checkLevel(where, input.level);
  const points = checkPoints(where, input.points);
  const panels = readPanels(where, input);
  const values = panels.map((panel) => valuesOf([panel], input.y, input.x.scale));
  const x = axesOf(
    `${where}: x`,
    input.x,
    values.map(({ xs }) => xs),
    false,
  );
  const y = axesOf(
    `${where}: y`,
    input.y,
    values.map(({ ys }) => (input.sharesY ? values.flatMap((one) => one.ys) : ys)),
    true,
  );
  const all = panels.flatMap((panel) => panel.lines);
  const styling = styleLines(where, all, input);
  const draw = (domains: readonly (readonly [number, number])[]) =>
    panels.map((panel, i) =>
      drawPanel(
        panel.lines,
        panel.input,
        { x: x[i], y: y[i], ...axisNames(i), domain: domains[i], level, points },
        styling,
      ),
    );

  const keys = legendTraces(all, styling);
  const drawn = draw(panels.map(() => [0, 1] as const)).map(withoutManyLabels);
  const data: Data[] = [...withEntries(keys, input.width), ...drawn.flatMap((panel) => panel.data)];
  const { columns, rows, text } = dimensions(
    where,
    withMarks(input, all, styling, { level, points, form: "lines" }),
  );
  const width = Math.max(...y.map((axis) => tickWidth(axis, 12)));
  // A panel with its own range needs space for its own tick labels.
  const gap = isShared(y) ? GAP : Math.round(width) + GAP;
  const below = isShared(x) ? 14 : 30;
  const guess = areaOf(text, data, { tickWidth: width, above: HEADING });
  const panelWidth = (guess.width - guess.left - guess.right - gap * (columns - 1)) / columns;
  const placed = drawn.map((panel) => placeLabels(panel.labels, panelWidth));
  const highest = Math.max(...placed.map(labelsHeight));
  const header = HEADING + highest;
  const needs = {
    tickWidth: width,
    above: header,
    hasRows: rows > 1,
    shape: (rows * (0.7 * panelWidth + header + below)) / (panelWidth * columns),
  };
  const area = areaOf(text, data, needs);
  const plot = { width: area.width - area.left - area.right, height: area.height - area.top - area.bottom };
  const grid = gridOf(columns, rows, plot, { across: gap, down: header + below });
  const shapes = draw(panels.map((_, i) => grid.y(i))).flatMap((panel) => panel.shapes);
  return {
    data,
    layout: {
      ...withPanels(
        baseLayout(text, data, area, needs),
        { placed, labelsHeight: highest, shapes, grid },
        input.panels,
      ),
      ...panelAxes(x, y, grid),
    },
    config: CONFIG,
  };
}

/** Returns each panel's axis. The entries are the same object if the panels share their range. */
export function axesOf(
  where: string,
  input: AxisInput,
  values: readonly number[][],
  fromZero: boolean,
): Axis[] {
  const shared = makeAxis(where, input, values.flat(), { fromZero });
  const own = values.map((list) => makeAxis(where, { ...input, unit: shared.unit }, list, { fromZero }));
  // Readers compare capacities across panels, which needs one scale.
  const least = input.dimension === "rate" ? 0.25 : 0.499;
  const isSqueezed = ({ range: [low, high] }: Axis): boolean =>
    fractionAt(shared, high) - fractionAt(shared, low) < least;
  return own.some(isSqueezed) ? own : values.map(() => shared);
}

const isShared = (axes: readonly Axis[]): boolean => axes.every((axis) => axis === axes[0]);

function readPanels(
  where: string,
  input: Framed<SmallMultiplesInput>,
): { lines: SeriesLine[]; input: PanelOfMany }[] {
  const panels = nonEmpty(where, "panels", input.panels, "panel");
  if (panels.length > 16)
    throw new DomainError(`${where}: a figure can have at most 16 panels, got ${panels.length}`);
  return panels.map((panel, i) => {
    checkNames(where, `option of panels[${i}]`, Object.keys(panel), PANEL_KEYS);
    if (typeof panel.title !== "string" || panel.title === "")
      throw new DomainError(
        `${where}: panels[${i}].title must be a non-empty string, got ${show(panel.title)}`,
      );
    return { lines: readLines(`${where}: panels[${i}]`, panel, input.y?.scale), input: panel };
  });
}

function dimensions(
  where: string,
  input: Framed<SmallMultiplesInput>,
): { columns: number; rows: number; text: FrameText } {
  const count = input.panels.length;
  const narrow = isNarrow(input.width);
  const columns = input.columns ?? Math.min(count, count === 4 || narrow ? 2 : 3);
  if (!Number.isInteger(columns) || columns < 1 || columns > 6)
    throw new DomainError(`${where}: columns must be 1 to 6, got ${show(columns)}`);
  const rows = Math.ceil(count / columns);
  return { columns, rows, text: narrow ? input : { height: 150 + 230 * rows, ...input } };
}

/**
 * Drops a panel's saturation labels if it has several, because they would not fit. The crosses and lines
 * remain.
 */
export function withoutManyLabels(panel: Panel): Panel {
  const [regions, others] = [true, false].map((wanted) =>
    panel.labels.filter((label) => label.region === wanted),
  );
  return regions.length > 1 ? { ...panel, labels: others } : panel;
}

export function axisNames(i: number): { xref: string; yref: string } {
  const suffix = i === 0 ? "" : String(i + 1);
  return { xref: `x${suffix}`, yref: `y${suffix}` };
}

export function gridOf(
  columns: number,
  rows: number,
  plot: { width: number; height: number },
  gap: { across: number; down: number },
): Grid {
  const gapX = gap.across / plot.width;
  const gapY = gap.down / plot.height;
  const width = (1 - gapX * (columns - 1)) / columns;
  const height = (1 - gapY * (rows - 1)) / rows;
  return {
    columns,
    rows,
    panelWidth: width * plot.width,
    panelHeight: height * plot.height,
    x: (i) => {
      const left = (i % columns) * (width + gapX);
      return [left, Math.min(1, left + width)];
    },
    y: (i) => {
      const top = 1 - Math.floor(i / columns) * (height + gapY);
      return [Math.max(0, top - height), top];
    },
  };
}

/** Builds the axes of all panels. Only the left column and bottom row get titles, and labels for shared ticks. */
export function panelAxes(xs: readonly Axis[], ys: readonly Axis[], grid: Grid): Partial<Layout> {
  const count = xs.length;
  const axes: Record<string, Partial<LayoutAxis>> = {};
  const hasOneTitle = ys.every(({ title }) => title === ys[0].title);
  // If the y-axis title is longer than a panel's height, show the title only on the middle row to avoid
  // overlap.
  const titled =
    hasOneTitle && textWidth(ys[0].title, 13) > grid.panelHeight
      ? Math.floor((Math.ceil(count / grid.columns) - 1) / 2)
      : null;
  for (let i = 0; i < count; i++) {
    const suffix = i === 0 ? "" : String(i + 1);
    const x = withoutOverlaps(xs[i], grid.panelWidth);
    const y = ys[i];
    const lowest = i + grid.columns >= count;
    const leftmost = i % grid.columns === 0;
    axes[`xaxis${suffix}`] = {
      ...plotlyAxis(x, {
        title: lowest,
        labels: lowest || !isShared(xs),
        pixels: grid.panelWidth,
        each: tickWidth(x, 12) + 8,
      }),
      showgrid: false,
      domain: [...grid.x(i)],
      anchor: `y${suffix}` as "y",
      ...(i > 0 && isShared(xs) ? { matches: "x" } : {}),
    };
    axes[`yaxis${suffix}`] = {
      ...plotlyAxis(y, {
        title: leftmost && (titled === null || titled * grid.columns === i),
        labels: leftmost || !isShared(ys),
        ...(!hasOneTitle && { pixels: grid.panelHeight }),
      }),
      domain: [...grid.y(i)],
      anchor: `x${suffix}` as "x",
      ...(i > 0 && isShared(ys) ? { matches: "y" } : {}),
    };
  }
  return axes;
}

interface PlacedPanels {
  readonly placed: readonly PlacedLabel[][];
  readonly labelsHeight: number;
  readonly shapes: Partial<Shape>[];
  readonly grid: Grid;
}

function withPanels(
  layout: Partial<Layout>,
  panels: PlacedPanels,
  inputs: readonly PanelOfMany[],
): Partial<Layout> {
  const notes = inputs.flatMap((panel, i): Partial<Annotations>[] => {
    const top = panels.grid.y(i)[1];
    const labels = labelAnnotations(panels.placed[i], { xref: axisNames(i).xref, top });
    const size = titleSize(panel.title, panels.grid.panelWidth / 1.15, 12);
    const heading: Partial<Annotations> = {
      text: joinLines(wrap(panel.title, panels.grid.panelWidth, size, true).slice(0, 1)),
      showarrow: false,
      xref: "paper",
      yref: "paper",
      x: panels.grid.x(i)[0],
      xanchor: "left",
      y: top,
      yanchor: "bottom",
      xshift: 0,
      yshift: 4 + panels.labelsHeight,
      borderpad: 0,
      font: { size, color: INK.text, weight: "bold" },
    };
    return [heading, ...labels];
  });
  return {
    ...layout,
    annotations: [...(layout.annotations ?? []), ...notes],
    shapes: [...panels.shapes, ...(layout.shapes ?? [])],
  };
}
