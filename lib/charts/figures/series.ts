/** Line charts of a sweep: simulated and measured points with error bars, and models as lines. */
import { DomainError, show, UsageError } from "../../core/errors.ts";
import { type AxisInput, axesIn, fractionAt, makeAxis, tickWidth } from "../axis.ts";
import { type Chart, chart } from "../chart.ts";
import { areaOf, baseLayout, CONFIG, type Figure, labelAnnotations, placeLabels } from "../figure.ts";
import type { FigureText, Framed } from "../figure-text.ts";
import { withEntries } from "../narrow.ts";
import { type PanelInput, readLines, valuesOf } from "./series-input.ts";
import { legendTraces, withMarks } from "./series-legend.ts";
import { drawPanel, type PointWord, styleLines } from "./series-traces.ts";

/** Input to `seriesFigure`. All values are in SI units. */
export interface SeriesFigureInput extends FigureText, PanelInput {
  readonly x: AxisInput;
  readonly y: AxisInput;
  /** The parameter that varies between series. With `n`, the series `3` is labeled `n = 3`. */
  readonly seriesName?: string;
  /** Confidence level of the intervals, in percent. Defaults to 95. */
  readonly level?: number;
  /** The origin of the data points. Defaults to `simulated`. */
  readonly points?: PointWord;
}

const KEYS = ["x", "y", "series", "seriesName", "level", "points", "knees", "target", "tolerance", "colors"];

/**
 * Draws a line chart of simulated points, measurements, and model predictions. Each series has its own color
 * and symbol, and a label at its line if all labels fit. A stable and an unstable model point within 0.1% of each other mark a saturation
 * point. `knees` are drawn as vertical lines and `target` as a horizontal line.
 *
 * @param input points in SI units; the axes pick display units such as ms, KiB, or Mbit/s
 * @throws DomainError if a series is empty, a value is not finite, an interval does not contain its estimate,
 *   or a value on a log axis is <= 0
 * @throws UsageError for an unknown option
 * @example
 * seriesFigure({ x: { name: "nodes" }, y: { name: "latency", dimension: "time" }, series: [{ simulated: [{ x: 3, y: 0.001 }, { x: 5, y: 0.002 }] }] }).layout.yaxis.title.text; // => "latency [ms]"
 */
export function seriesFigure(input: SeriesFigureInput): Chart {
  return chart("seriesFigure", KEYS, input, draw);
}

function draw(where: string, input: Framed<SeriesFigureInput>): Figure {
  const level = checkLevel(where, input.level);
  const points = checkPoints(where, input.points);
  const lines = readLines(where, input, input.y?.scale);
  const { xs, ys } = valuesOf([{ lines, input }], input.y, input.x.scale);
  const x = makeAxis(`${where}: x`, input.x, xs);
  const y = makeAxis(`${where}: y`, input.y, ys, { fromZero: true });
  const styling = styleLines(where, lines, input);
  const axes = { x, y, xref: "x", yref: "y", domain: [0, 1] as const, level, points };
  const panel = drawPanel(lines, input, axes, styling);
  const keys = legendTraces(lines, styling);
  const offset = input.tolerance && lines.length > 1 ? ["Series are offset sideways"] : [];
  const text = withMarks({ ...input, marks: [...offset, ...(input.marks ?? [])] }, lines, styling, {
    level,
    points,
    form: "lines",
  });
  const data = [...withEntries(keys, input.width), ...panel.data];
  // The label of a tick at the end of the axis reaches beyond the plot.
  const overhang = x.ticks.some(({ at }) => fractionAt(x, at) > 0.985) && { right: tickWidth(x, 12) / 2 + 2 };
  const hasTopMarks = lines.some(({ overloaded, missing }) => overloaded.length + missing.length > 0);
  const needs = { hasTopMarks, tickWidth: tickWidth(y, 12), labels: panel.labels, ...overhang };
  const area = areaOf(text, data, needs);
  const layout = baseLayout(text, data, area, needs);
  const placed = placeLabels(panel.labels, area.width - area.left - area.right);
  return {
    data,
    layout: {
      ...layout,
      ...axesIn(area, x, y),
      annotations: [...(layout.annotations ?? []), ...labelAnnotations(placed, { xref: "x", top: 1 })],
      shapes: [...panel.shapes, ...(layout.shapes ?? [])],
    },
    config: CONFIG,
  };
}

/** Validates the origin of the data points. Defaults to `simulated`. */
export function checkPoints(where: string, points: PointWord = "simulated"): PointWord {
  if (points !== "simulated" && points !== "measured")
    throw new UsageError(`${where}: points must be simulated or measured, got ${show(points)}`);
  return points;
}

/** Validates a confidence level given in percent. Defaults to 95. */
export function checkLevel(where: string, level = 95): number {
  if (!(level > 0 && level < 100))
    throw new DomainError(`${where}: level must be a percentage between 0 and 100, got ${show(level)}`);
  return level;
}
