/** Line charts of two quantities over one x axis: a pair of panels for each value of a parameter, and one legend. */
import type { Annotations, Layout, LayoutAxis } from "plotly-types";
import { sum } from "../../core/math/sum.ts";
import {
  type Axis,
  type AxisInput,
  longTitle,
  makeAxis,
  plotlyAxis,
  tickWidth,
  withoutOverlaps,
} from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import {
  areaOf,
  baseLayout,
  CONFIG,
  type Figure,
  labelAnnotations,
  labelsHeight,
  placeLabels,
} from "../figure.ts";
import type { FigureText, Framed } from "../figure-text.ts";
import { CAVEATS, SHORT_FORMS } from "../figure-text.ts";
import { isNarrow, withEntries } from "../narrow.ts";
import { INK } from "../palette.ts";
import { axisKey } from "../svg/view.ts";
import { joinLines, textWidth, wrap } from "../text.ts";
import { readingAids } from "./reading-aids.ts";
import { checkLevel, checkPoints } from "./series.ts";
import { type PanelInput, passesByPoints, readLines, valuesOf } from "./series-input.ts";
import { legendTraces, withMarks } from "./series-legend.ts";
import type { PanelAxes } from "./series-traces.ts";
import { drawPanel, type Panel, type PointWord, styleLines } from "./series-traces.ts";
import { axesOf, axisNames, withoutManyLabels } from "./small-multiples.ts";

type Both<Value> = readonly [upper: Value, lower: Value];

interface Pair {
  /** The parts of the heading, such as `bandwidth = 1 Gbit/s`. A single pair may have none. */
  readonly heading: readonly string[];
  /** The same parts for a narrow panel, such as `1 Gbit/s`. */
  readonly shortHeading: readonly string[];
  readonly panels: Both<PanelInput>;
}

/** Input to `pairedMultiples`. All values are in SI units. */
export interface PairedMultiplesInput extends FigureText {
  readonly x: AxisInput;
  readonly y: Both<AxisInput>;
  readonly pairs: readonly Pair[];
  readonly seriesName?: string;
  readonly level?: number;
  readonly points?: PointWord;
}

const KEYS = ["x", "y", "pairs", "seriesName", "level", "points", "colors"];
const HEADING_LINE = 16;
const GAP = 20;
/** Space for the tick labels of an x axis above another pair, in pixels. */
const TICKS = 34;
/** Space for the title of a y axis beside another panel, in pixels. */
const Y_TITLE = 52;
/** The heights of an upper and a lower panel, in pixels. A straight load needs less than a latency's knee. */
const HEIGHTS: Readonly<Record<"wide" | "narrow", Both<number>>> = { wide: [220, 150], narrow: [150, 105] };
const SIDE_BY_SIDE_HEIGHT = 250;
const NARROW_PANEL = 130;

/** Draws each pair's first panel above its second. The panels of a single pair stand side by side if the width allows. */
export function pairedMultiples(input: PairedMultiplesInput): Chart {
  return chart("pairedMultiples", KEYS, input, draw);
}

/** A panel's place in the grid. */
interface Cell {
  readonly pair: number;
  readonly side: 0 | 1;
  readonly column: number;
  readonly row: number;
}

/** Lists the cells row by row, which is the order of Plotly's axes. */
function cellsOf(count: number, width: number | undefined): Cell[] {
  const sides = [0, 1] as const;
  if (count === 1 && !isNarrow(width)) return sides.map((side) => ({ pair: 0, side, column: side, row: 0 }));
  const across = count > 3 && isNarrow(width) ? 2 : count;
  return Array.from({ length: count }, (_, pair) =>
    sides.map((side) => ({ pair, side, column: pair % across, row: 2 * Math.floor(pair / across) + side })),
  )
    .flat()
    .sort((a, b) => a.row - b.row || a.column - b.column);
}

/** Returns the extent of each row as fractions of the plot, after stretching the rows to fill it. */
function rowDomains(heights: readonly number[], gaps: readonly number[], total: number): [number, number][] {
  const stretch = (total - sum(gaps)) / sum(heights);
  let top = total;
  return heights.map((height, row) => {
    const upper = top - gaps[row];
    top = upper - stretch * height;
    return [Math.max(0, top / total), upper / total];
  });
}

function draw(where: string, input: Framed<PairedMultiplesInput>): Figure {
  const level = checkLevel(where, input.level);
  const points = checkPoints(where, input.points);
  const cells = cellsOf(input.pairs.length, input.width);
  const panels = cells.map(({ pair, side }) => {
    const given = input.pairs[pair].panels[side];
    const lines = given.series.length === 0 ? [] : readLines(where, given, input.y[side].scale);
    return { lines, input: given };
  });
  const values = panels.map((panel, i) => valuesOf([panel], input.y[cells[i].side], input.x.scale));
  const xs = axesOf(
    `${where}: x`,
    input.x,
    input.pairs.map((_, pair) => values.flatMap((one, i) => (cells[i].pair === pair ? one.xs : []))),
    false,
  );
  const ys = input.y.map((axis, side) => {
    const heights = values.flatMap((one, i) => (cells[i].side === side ? one.ys : []));
    return makeAxis(`${where}: y`, axis, heights, { fromZero: true });
  });
  const all = panels.flatMap(({ lines }) => lines);
  // Beside a curve that passes by the points, a straight line between them would look like its error.
  const isGuided = all.every((line) => !line.isBanded && passesByPoints(line));
  const usual = styleLines(where, all, input);
  const styling = { ...usual, joinsPoints: usual.joinsPoints && !isGuided };
  const axesAt = (i: number, domain: readonly [number, number]): PanelAxes => ({
    x: xs[cells[i].pair],
    y: ys[cells[i].side],
    ...axisNames(i),
    domain,
    level,
    points,
    isSmall: true,
  });
  const drawAt = (i: number, domain: readonly [number, number]): Panel => {
    const panel = withoutManyLabels(drawPanel(panels[i].lines, panels[i].input, axesAt(i, domain), styling));
    return cells[i].row % 2 === 0 ? panel : { ...panel, labels: [] };
  };
  const drawn = cells.map((_, i) => drawAt(i, [0, 1]));
  const data = [...withEntries(legendTraces(all, styling), input.width), ...drawn.flatMap((one) => one.data)];
  const aids = input.note
    ? readingAids(panels.map(({ lines }, i) => ({ lines, axes: axesAt(i, [0, 1]) })))
    : [];
  const explained = {
    ...input,
    [CAVEATS]: [...aids.map(([sentence]) => sentence), ...(input[CAVEATS] ?? [])],
    [SHORT_FORMS]: [...aids, ...(input[SHORT_FORMS] ?? [])],
  };
  const text = withMarks(explained, all, styling, { level, points, form: "lines" });

  const columns = 1 + Math.max(...cells.map(({ column }) => column));
  const rows = 1 + Math.max(...cells.map(({ row }) => row));
  const ticks = Math.max(...ys.map((axis) => tickWidth(axis, 12)));
  const across = rows === 1 ? GAP + ticks + Y_TITLE : GAP;
  const guess = areaOf(text, data, { tickWidth: ticks + HEADING_LINE / 2 });
  const plotWidth = guess.width - guess.left - guess.right;
  const panelWidth = (plotWidth - across * (columns - 1)) / columns;
  const headings = headingsOf(input.pairs, panelWidth + GAP / 2);
  const labels = drawn.map((panel) => placeLabels(panel.labels, panelWidth));
  const labelRoom = Math.max(...labels.map(labelsHeight));
  const header = 4 + labelRoom + HEADING_LINE * Math.max(...headings.map(({ lines }) => lines.length));
  const natural = HEIGHTS[isNarrow(input.width) ? "narrow" : "wide"];
  const heights = Array.from({ length: rows }, (_, row) =>
    rows === 1 ? SIDE_BY_SIDE_HEIGHT : natural[row % 2],
  );
  const gaps = heights.map((_, row) => (row === 0 ? 0 : row % 2 === 1 ? GAP : TICKS + header));
  const needs = { tickWidth: ticks + HEADING_LINE / 2, above: header };
  const frame = areaOf(text, data, needs);
  const sized = { height: Math.ceil(frame.top + sum(heights) + sum(gaps) + frame.bottom), ...text };
  const area = areaOf(sized, data, needs);
  const plotHeight = area.height - area.top - area.bottom;
  const domains = rowDomains(heights, gaps, plotHeight);
  const boxes = cells.map(({ column, row }): Box => {
    const left = (column * (panelWidth + across)) / plotWidth;
    const [bottom, top] = domains[row];
    const x = [left, Math.min(1, left + panelWidth / plotWidth)] as const;
    return { x, y: domains[row], width: panelWidth, height: (top - bottom) * plotHeight };
  });
  const notes = cells.flatMap(({ pair, side }, i) => [
    ...(side === 0 ? headingNotes(headings[pair], boxes[i], labelRoom) : []),
    ...labelAnnotations(labels[i], { xref: axisNames(i).xref, top: boxes[i].y[1] }),
  ]);
  const base = baseLayout(sized, data, area, needs);
  return {
    data,
    layout: {
      ...base,
      ...cellAxes(cells, boxes, xs, ys),
      annotations: [...(base.annotations ?? []), ...notes],
      shapes: [...boxes.flatMap((box, i) => drawAt(i, box.y).shapes), ...(base.shapes ?? [])],
    },
    config: CONFIG,
  };
}

/** A panel's extent as fractions of the plot, and its size in pixels. */
interface Box {
  readonly x: readonly [number, number];
  readonly y: readonly [number, number];
  readonly width: number;
  readonly height: number;
}

interface Heading {
  readonly lines: readonly string[];
  readonly size: number;
}

/** Gives all pairs the first form of heading that fits: one line, a line for each part, or the same with short parts. */
function headingsOf(pairs: readonly Pair[], pixels: number): Heading[] {
  const oneLine = (parts: readonly string[]): string[] => (parts.length === 0 ? [] : [parts.join(", ")]);
  const forms = [
    pairs.map(({ heading }) => oneLine(heading)),
    pairs.map(({ heading }) => heading),
    pairs.map(({ shortHeading }) => oneLine(shortHeading)),
    pairs.map(({ shortHeading }) => shortHeading),
  ];
  for (const form of forms) {
    const fits = (size: number): boolean =>
      form.flat().every((line) => textWidth(line, size, true) <= pixels);
    const size = [12, 11].find(fits);
    if (size !== undefined) return form.map((lines) => ({ lines, size }));
  }
  return forms[3].map((parts) => ({
    lines: parts.flatMap((part) => wrap(part, pixels, 10, true)),
    size: 10,
  }));
}

function headingNotes({ lines, size }: Heading, { x, y }: Box, labelRoom: number): Partial<Annotations>[] {
  if (lines.length === 0) return [];
  return [
    {
      text: joinLines(lines),
      showarrow: false,
      xref: "paper",
      yref: "paper",
      x: x[0],
      y: y[1],
      xanchor: "left",
      yanchor: "bottom",
      align: "left",
      xshift: 0,
      yshift: 4 + labelRoom,
      borderpad: 0,
      font: { size, color: INK.text, weight: "bold" },
    },
  ];
}

/** Builds the axes. Each matches the first that shows the same range, so that zooming moves them together. */
function cellAxes(
  cells: readonly Cell[],
  boxes: readonly Box[],
  xs: readonly Axis[],
  ys: readonly Axis[],
): Partial<Layout> {
  const lastRow = Math.max(...cells.map(({ row }) => row));
  const axes: Record<string, Partial<LayoutAxis>> = {};
  for (const [i, { pair, side, column, row }] of cells.entries()) {
    const { width, height, x, y } = boxes[i];
    const { xref, yref } = axisNames(i);
    const firstX = cells.findIndex((other) => xs[other.pair] === xs[pair]);
    const firstY = cells.findIndex((other) => other.side === side);
    // Plotly's own choice of ticks would overlap in a narrow panel.
    const along = withoutOverlaps(width < NARROW_PANEL ? { ...xs[pair], fixedTicks: true } : xs[pair], width);
    const isLeft = column === 0 || lastRow === 0;
    axes[axisKey(xref)] = {
      ...plotlyAxis(along, {
        title: row === lastRow,
        labels: side === 1 || lastRow === 0,
        pixels: width,
        each: tickWidth(along, 12) + 8,
      }),
      showgrid: false,
      domain: [...x],
      anchor: yref as "y",
      ...(firstX < i && { matches: axisNames(firstX).xref as "x" }),
    };
    axes[axisKey(yref)] = {
      ...plotlyAxis(ys[side], { title: isLeft, labels: isLeft, pixels: height + GAP }),
      ...(isLeft && longTitle(ys[side], height + GAP)),
      domain: [...y],
      anchor: xref as "x",
      ...(firstY < i && { matches: axisNames(firstY).yref as "y" }),
    };
  }
  return axes;
}
